#include "labs/catalog/kinds/families.h"
#include "mechanisms/gossip/descriptors.h"
#include "mechanisms/gossip/invariants.h"
#include "mechanisms/membership/descriptors.h"
#include "mechanisms/membership/invariants.h"

namespace catalog {

KindList membership_kinds() {
  KindList list;
  add<membership::Member>(list, descriptors::kMember);
  add<gossip::Gossiper>(list, descriptors::kGossip);
  return list;
}

}  // namespace catalog
