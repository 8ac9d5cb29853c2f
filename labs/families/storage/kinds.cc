#include "labs/engine/catalog/family.h"
#include "mechanisms/storage/backup/descriptors.h"
#include "mechanisms/storage/backup/server.h"
#include "mechanisms/storage/feed/descriptors.h"
#include "mechanisms/storage/feed/relay.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<backup::Server>(kinds, descriptors::kBackup);
  catalog::add<feed::Relay>(kinds, descriptors::kChangeRelay);
}
