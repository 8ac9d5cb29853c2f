#include "labs/catalog/kinds/families.h"
#include "mechanisms/serving/client.h"
#include "mechanisms/serving/descriptors.h"
#include "mechanisms/serving/proxy.h"
#include "mechanisms/serving/service.h"
#include "mechanisms/serving/users.h"
#include "mechanisms/traffic/flood/descriptors.h"
#include "mechanisms/traffic/flood/flood.h"

namespace catalog {

KindList serving_kinds() {
  KindList list;
  add<serving::Users>(list, descriptors::kUsers);
  add<serving::Proxy>(list, descriptors::kProxy);
  add<serving::Service>(list, descriptors::kService);
  add_quorum_store(list);
  add_range_store(list);
  add<serving::Client>(list, descriptors::kServiceClient);
  add<flood::Node>(list, descriptors::kFlood);
  return list;
}

}  // namespace catalog
