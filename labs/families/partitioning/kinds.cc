#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/partitioning/cells/descriptors.h"
#include "mechanisms/partitioning/cells/router.h"
#include "mechanisms/partitioning/chord/descriptors.h"
#include "mechanisms/partitioning/chord/peer.h"
#include "mechanisms/partitioning/ranges/descriptors.h"
#include "mechanisms/partitioning/ranges/range_store.h"
#include "mechanisms/partitioning/shards/descriptors.h"
#include "mechanisms/partitioning/shards/placement_driver.h"
#include "mechanisms/partitioning/shards/server_invariants.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<sharding::Server>(kinds, descriptors::kShard);
  catalog::add<sharding::PlacementDriver>(kinds, descriptors::kPlacement);
  catalog::add<serving::RangeStore>(kinds, descriptors::kRanges);
  catalog::add<cells::Router>(kinds, descriptors::kCellRouter);
  catalog::add<chord::Peer>(kinds, descriptors::kChord);
}
