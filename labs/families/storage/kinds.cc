#include "labs/engine/catalog/family.h"
#include "mechanisms/storage/backup/descriptors.h"
#include "mechanisms/storage/backup/server.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<backup::Server>(kinds, descriptors::kBackup);
}
