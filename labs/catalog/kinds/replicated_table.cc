#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/transactions/index/shard.h"
#include "mechanisms/transactions/replicated/descriptors.h"
#include "mechanisms/transactions/replicated/invariants.h"

namespace catalog {

void add_replicated_table(KindList& list) {
  add<replicated::Server<indexes::Shard, indexes::Query>>(list, descriptors::kReplicatedTable);
}

}  // namespace catalog
