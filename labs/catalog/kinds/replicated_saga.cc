#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/transactions/database/database.h"
#include "mechanisms/transactions/replicated/descriptors.h"
#include "mechanisms/transactions/replicated/invariants.h"
#include "mechanisms/transactions/saga/invariants.h"

namespace catalog {

void add_replicated_saga(KindList& list) {
  add<replicated::Server<saga::Service, transactions::TransactionRequest>>(list, descriptors::kReplicatedSaga);
}

}  // namespace catalog
