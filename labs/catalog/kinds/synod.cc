#include "mechanisms/consensus/synod/synod.h"

#include "labs/catalog/kinds/families.h"
#include "mechanisms/broadcast/descriptors.h"
#include "mechanisms/broadcast/process.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/synod/descriptors.h"

namespace catalog {

void add_synod_and_broadcast(KindList& list) {
  add<synod::Proposer>(list, descriptors::kProposer);
  add<synod::Acceptor>(list, descriptors::kAcceptor);
  add<synod::Learner>(list, descriptors::kLearner);
  add<broadcast::Process>(list, descriptors::kBroadcast);
}

}  // namespace catalog
