// Apart from the other kinds, because together they take too much memory to compile.
#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/replicated/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/database/invariants.h"
#include "mechanisms/transactions/database/library.h"
#include "mechanisms/transactions/index/library.h"
#include "mechanisms/transactions/index/shard.h"
#include "mechanisms/transactions/saga/descriptors.h"
#include "mechanisms/transactions/saga/invariants.h"

void add_replicated_kinds(catalog::KindList& kinds) {
  catalog::add_replicated<
      replicated::Server<transactions::Database, transactions::TransactionRequest>,
      transactions::Library>(kinds, descriptors::kDatabase);
  catalog::add_replicated<replicated::Server<saga::Service, transactions::TransactionRequest>,
                          transactions::Library>(kinds, descriptors::kSaga);
  catalog::add_replicated<replicated::Server<indexes::Shard, indexes::Query>, indexes::Library>(
      kinds, descriptors::kTable);
}
