#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/coordination/client.h"
#include "mechanisms/coordination/descriptors.h"
#include "mechanisms/coordination/invariants.h"

namespace catalog {

KindList coordination_kinds() {
  KindList list;
  add<coordination::Server<raft::Server>>(list, descriptors::kCoordination);
  add<coordination::Server<paxos::Server>>(list, descriptors::kCoordinationPaxos);
  add<coordination::Client>(list, descriptors::kCoordinationClient);
  add_lock_kinds(list);
  return list;
}

}  // namespace catalog
