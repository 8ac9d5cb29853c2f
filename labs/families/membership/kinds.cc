#include "labs/engine/catalog/family.h"
#include "mechanisms/membership/descriptors.h"
#include "mechanisms/membership/discovery/descriptors.h"
#include "mechanisms/membership/discovery/registry.h"
#include "mechanisms/membership/gossip/descriptors.h"
#include "mechanisms/membership/gossip/invariants.h"
#include "mechanisms/membership/invariants.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<membership::Member>(kinds, descriptors::kMember);
  catalog::add<gossip::Gossiper>(kinds, descriptors::kGossip);
  catalog::add<discovery::Registry>(kinds, descriptors::kRegistry);
}
