#include "labs/catalog/kinds/families.h"
#include "mechanisms/transactions/index/client.h"
#include "mechanisms/transactions/index/descriptors.h"
#include "mechanisms/transactions/index/shard.h"

namespace catalog {

void add_index_kinds(KindList& list) {
  add<indexes::Shard>(list, descriptors::kTable);
  add<indexes::Client>(list, descriptors::kTableClient);
}

}  // namespace catalog
