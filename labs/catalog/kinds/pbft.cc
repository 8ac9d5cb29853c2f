#include "labs/catalog/kinds/families.h"
#include "mechanisms/consensus/pbft/client.h"
#include "mechanisms/consensus/pbft/descriptors.h"
#include "mechanisms/consensus/pbft/invariants.h"

namespace catalog {

void add_pbft_kinds(KindList& list) {
  add<pbft::Replica>(list, descriptors::kPbft);
  add<pbft::Client>(list, descriptors::kPbftClient);
}

}  // namespace catalog
