#include "mechanisms/serving/quorum_store.h"

#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/serving/descriptors.h"

namespace catalog {

void add_quorum_store(KindList& list) { add<serving::QuorumStore>(list, descriptors::kQuorumStore); }

}  // namespace catalog
