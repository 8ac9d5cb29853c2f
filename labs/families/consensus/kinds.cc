#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/broadcast/descriptors.h"
#include "mechanisms/consensus/broadcast/process.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/pbft/descriptors.h"
#include "mechanisms/consensus/pbft/invariants.h"
#include "mechanisms/consensus/pbft/library.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/descriptors.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/consensus/store/library.h"
#include "mechanisms/consensus/synod/descriptors.h"
#include "mechanisms/consensus/synod/synod.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<consensus::StoreServer<raft::Server>, consensus::Library>(kinds, descriptors::kRaft);
  catalog::add<consensus::StoreServer<paxos::Server>, consensus::Library>(kinds,
                                                                          descriptors::kPaxos);
  catalog::add<pbft::Replica, pbft::Library>(kinds, descriptors::kPbft);
  catalog::add<synod::Process>(kinds, descriptors::kSynod);
  catalog::add<broadcast::Process>(kinds, descriptors::kBroadcast);
}
