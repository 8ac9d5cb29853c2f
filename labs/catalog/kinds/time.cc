#include "labs/catalog/kinds/families.h"
#include "mechanisms/time/board/descriptors.h"
#include "mechanisms/time/board/invariants.h"
#include "mechanisms/time/ntp/descriptors.h"
#include "mechanisms/time/ntp/invariants.h"
#include "mechanisms/time/ntp/server.h"

namespace catalog {

KindList time_kinds() {
  KindList list;
  add<board::Board>(list, descriptors::kBoard);
  add<ntp::Server>(list, descriptors::kNtpServer);
  add<ntp::Client>(list, descriptors::kNtpClient);
  return list;
}

}  // namespace catalog
