// The kinds of nodes in this family, one line each.
#include "descriptors.h"
#include "labs/engine/catalog/family.h"
#include "token_ring.h"

void faultline_kinds(catalog::KindList& kinds) {
  // Labs refer to a kind by the name in its descriptor.
  catalog::add<token_ring::Node>(kinds, descriptors::kTokenRing);
}
