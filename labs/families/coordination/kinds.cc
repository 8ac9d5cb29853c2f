#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/coordination/descriptors.h"
#include "mechanisms/coordination/election/descriptors.h"
#include "mechanisms/coordination/election/elector.h"
#include "mechanisms/coordination/election/lease_elector.h"
#include "mechanisms/coordination/election/lease_library.h"
#include "mechanisms/coordination/invariants.h"
#include "mechanisms/coordination/library.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<election::Elector>(kinds, descriptors::kElector);
  catalog::add<election::LeaseElector, election::LeaseLibrary>(kinds, descriptors::kLeaseElector);
  catalog::add<coordination::Server, coordination::Library>(kinds, descriptors::kCoordination);
}
