#include "labs/engine/catalog/family.h"
#include "mechanisms/time/board/descriptors.h"
#include "mechanisms/time/board/invariants.h"
#include "mechanisms/time/ntp/daemon.h"
#include "mechanisms/time/ntp/descriptors.h"
#include "mechanisms/time/ntp/invariants.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<board::Board>(kinds, descriptors::kBoard);
  catalog::add<ntp::Daemon>(kinds, descriptors::kNtp);
}
