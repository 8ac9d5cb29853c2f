#include "labs/engine/catalog/family.h"
#include "mechanisms/caching/server/cache_server_invariants.h"
#include "mechanisms/caching/server/descriptors.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<serving::CacheServer>(kinds, descriptors::kCache);
}
