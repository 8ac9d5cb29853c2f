#include "labs/engine/catalog/family.h"
#include "mechanisms/serving/descriptors.h"
#include "mechanisms/serving/gateway/proxy.h"
#include "mechanisms/serving/service/service.h"
#include "mechanisms/serving/users.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<serving::Users>(kinds, descriptors::kUsers);
  catalog::add<serving::Proxy>(kinds, descriptors::kProxy);
  catalog::add<serving::Service>(kinds, descriptors::kService);
}
