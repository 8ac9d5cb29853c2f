// Apart from the other kinds, because together they take too much memory to compile.
#include "labs/engine/catalog/family.h"
#include "mechanisms/consensus/paxos/invariants.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/replicated/invariants.h"
#include "mechanisms/consensus/store/ranges_invariants.h"
#include "mechanisms/security/encryption/descriptors.h"
#include "mechanisms/security/encryption/key_service.h"
#include "mechanisms/security/oauth/descriptors.h"
#include "mechanisms/security/oauth/library.h"
#include "mechanisms/security/oauth/server.h"

void add_replicated_kinds(catalog::KindList& kinds) {
  catalog::add_replicated<replicated::Server<oauth::Server>, oauth::Library>(
      kinds, descriptors::kAuthServer);
  catalog::add_replicated<replicated::Server<encryption::KeyService>>(kinds,
                                                                      descriptors::kKeyService);
}
