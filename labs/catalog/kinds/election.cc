#include "labs/catalog/kinds/families.h"
#include "mechanisms/election/descriptors.h"
#include "mechanisms/election/elector.h"
#include "mechanisms/election/lease_elector.h"

namespace catalog {

KindList election_kinds() {
  KindList list;
  add<election::Elector>(list, descriptors::kElector);
  add<election::LeaseElector>(list, descriptors::kLeaseElector);
  return list;
}

}  // namespace catalog
