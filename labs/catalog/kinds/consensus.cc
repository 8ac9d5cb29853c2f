#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/client.h"
#include "mechanisms/consensus/store/descriptors.h"
#include "mechanisms/consensus/store/invariants.h"

namespace catalog {

KindList consensus_kinds() {
  KindList list;
  add<consensus::StoreServer<raft::Server>>(list, descriptors::kRaft);
  add<consensus::StoreServer<paxos::Server>>(list, descriptors::kPaxos);
  add<consensus::Client>(list, descriptors::kKvClient);
  add_pbft_kinds(list);
  add_synod_and_broadcast(list);
  return list;
}

}  // namespace catalog
