#include "labs/engine/catalog/family.h"
#include "mechanisms/security/encryption/descriptors.h"
#include "mechanisms/security/encryption/key_service.h"
#include "mechanisms/security/oauth/descriptors.h"
#include "mechanisms/security/oauth/library.h"
#include "mechanisms/security/oauth/server.h"

void add_replicated_kinds(catalog::KindList& kinds);  // replicated.cc

void faultline_kinds(catalog::KindList& kinds) {
  catalog::add<oauth::Server, oauth::Library>(kinds, descriptors::kAuthServer);
  catalog::add<encryption::KeyService>(kinds, descriptors::kKeyService);
  add_replicated_kinds(kinds);
}
