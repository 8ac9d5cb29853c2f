// Replaces kinds.cc and libraries.cc of labs/engine/catalog in sanitizer builds, which are linked
// statically and load nothing. Two node kinds are enough to read labs and runs, and the others take
// minutes to compile.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/libraries.h"
#include "labs/engine/world/kind_of.h"
#include "labs/gateways/gateways.h"
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "mechanisms/consensus/store/library.h"
#include "mechanisms/serving/descriptors.h"
#include "mechanisms/serving/users.h"

namespace catalog {

const std::vector<const world::Kind*>& kinds() {
  static world::KindOf<consensus::StoreServer<raft::Server>> server(descriptors::kRaft);
  static const world::KindOf<consensus::Library> library({.name = "this connection"});
  static const world::KindOf<serving::Users> users(descriptors::kUsers);
  static const std::vector<const world::Kind*> both = [] {
    server.library = &library;
    return std::vector<const world::Kind*>{&server, &users};
  }();
  return both;
}

const std::vector<const world::Kind*>& kinds_and_forms() { return kinds(); }

const world::Kind* find_kind(std::string_view name) {
  for (const world::Kind* kind : kinds())
    if (kind->name == name) return kind;
  return nullptr;
}

const core::Metric* find_metric(std::string_view name) {
  if (const auto part = name.rfind(core::kInside); part != name.npos)
    name.remove_prefix(part + core::kInside.size());
  for (const world::Kind* kind : kinds())
    for (const core::Metric* metric : kind->metrics)
      if (metric->name == name) return metric;
  return nullptr;
}

const std::vector<Library>& libraries() {
  static const std::vector<Library> all{
      {.name = "consensus", .path = "", .kinds = {"raft", "users"}}};
  return all;
}

const Library* family_of(std::string_view kind) {
  return find_kind(kind) == nullptr ? nullptr : &libraries().front();
}

std::string why_not_ready(std::string_view library) {
  return "the library `" + std::string(library) + "` is not in this build";
}

void* find_symbol(std::string_view library, const char* symbol) {
  if (std::string_view(symbol) != "faultline_open_gateway")
    throw LibraryNotReady(why_not_ready(library));
  return reinterpret_cast<void*>(&gateways::faultline_open_gateway);
}

}  // namespace catalog
