#include "labs/catalog/kinds/families.h"
#include "mechanisms/coordination/recipes/descriptors.h"
#include "mechanisms/coordination/recipes/lock_client.h"
#include "mechanisms/coordination/recipes/locked_store.h"

namespace catalog {

void add_lock_kinds(KindList& list) {
  add<coordination::LockClient>(list, descriptors::kLockClient);
  add<coordination::LockedStore>(list, descriptors::kLockedStore);
}

}  // namespace catalog
