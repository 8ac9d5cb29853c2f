#include "labs/engine/catalog/family.h"
#include "mechanisms/security/encryption/descriptors.h"
#include "mechanisms/security/encryption/key_service.h"
#include "mechanisms/security/oauth/descriptors.h"
#include "mechanisms/security/oauth/library.h"
#include "mechanisms/security/oauth/server.h"

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<oauth::Server, oauth::Library>(kinds, descriptors::kAuthServer);
  catalog::add<encryption::KeyService>(kinds, descriptors::kKeyService);
}
