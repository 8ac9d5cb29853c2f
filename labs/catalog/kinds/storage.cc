#include "labs/catalog/kinds/families.h"
#include "mechanisms/discovery/descriptors.h"
#include "mechanisms/discovery/registry.h"
#include "mechanisms/serving/cache_server_invariants.h"
#include "mechanisms/serving/descriptors.h"
#include "mechanisms/sharding/descriptors.h"
#include "mechanisms/sharding/placement_driver.h"
#include "mechanisms/sharding/server_invariants.h"

namespace catalog {

KindList storage_kinds() {
  KindList list;
  add<serving::CacheServer>(list, descriptors::kCache);
  add<sharding::Server>(list, descriptors::kShard);
  add<sharding::PlacementDriver>(list, descriptors::kPlacement);
  add<discovery::Registry>(list, descriptors::kRegistry);
  return list;
}

}  // namespace catalog
