#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/time/ntp/invariants.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/database/descriptors.h"
#include "mechanisms/transactions/database/invariants.h"
#include "mechanisms/transactions/database/library.h"
#include "mechanisms/transactions/index/descriptors.h"
#include "mechanisms/transactions/index/library.h"
#include "mechanisms/transactions/index/shard.h"
#include "mechanisms/transactions/saga/descriptors.h"
#include "mechanisms/transactions/saga/invariants.h"
#include "mechanisms/transactions/spanner/descriptors.h"
#include "mechanisms/transactions/spanner/invariants.h"

void add_replicated_kinds(catalog::KindList& kinds);  // replicated.cc

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<transactions::Database, transactions::Library>(kinds, descriptors::kDatabase);
  catalog::add<saga::Service, transactions::Library>(kinds, descriptors::kSaga);
  catalog::add<spanner::Spanner, transactions::Library>(kinds, descriptors::kSpanner);
  catalog::add<indexes::Shard, indexes::Library>(kinds, descriptors::kTable);
  add_replicated_kinds(kinds);
}
