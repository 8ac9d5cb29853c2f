// Replaces labs/catalog/kinds.cc in sanitizer builds: two node kinds are enough to read labs and runs, and the others take
// minutes to compile.
#include "labs/catalog/kinds.h"
#include "labs/world/kind_of.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/client.h"
#include "mechanisms/consensus/store/invariants.h"

namespace catalog {

const std::vector<const world::Kind*>& kinds() {
  static const world::KindOf<consensus::StoreServer<raft::Server>> server({.name = "raft"});
  static const world::KindOf<consensus::Client> client({.name = "kv-client"});
  static const std::vector<const world::Kind*> both{&server, &client};
  return both;
}

const world::Kind* find_kind(std::string_view name) {
  for (const world::Kind* kind : kinds())
    if (kind->name == name) return kind;
  return nullptr;
}

}  // namespace catalog
