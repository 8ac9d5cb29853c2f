// The kinds of nodes, from the libraries of their families (libraries.h).
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/any_node.h"

namespace catalog {

// A kind as its family lists it (family.h).
struct ListedKind {
  struct Part {
    std::string prefix;                         // `range / `
    core::Picture (*picture)(core::BytesView);  // Throws core::Malformed.
  };
  world::Kind* kind = nullptr;  // Lives as long as the program.
  std::vector<Part> parts{};
};
using KindList = std::vector<ListedKind>;

// Those of the families that are loaded, by purpose, and within a purpose the common ones first. A
// list that was returned stays valid, and does not change.
const std::vector<const world::Kind*>& kinds();
// With the replicated forms of those that have one.
const std::vector<const world::Kind*>& kinds_and_forms();
// Recordings call the replicated form of `database` `replicated-database`.
inline constexpr std::string_view kReplicatedPrefix = "replicated-";
core::Descriptor replicated_descriptor(const core::Descriptor& plain);
// Loads its family if need be. Null if there is no such kind, or if its family is not built.
const world::Kind* find_kind(std::string_view name);
// The same, but throws NotReady (libraries.h) if its family is not built.
const world::Kind* require_kind(std::string_view name);
// The families of these kinds that are not ready, each once. Neither this nor the next asks for a
// build.
std::vector<std::string> missing_families(const std::vector<std::string>& kind_names);
bool all_families_ready();
// Adds the families that were built since the last call. False: there are none.
bool load_new_families();

// Also for the metric of a part, such as `range 7 / consensus_term`. Null if no kind declares it. A
// name means the same in every kind.
const core::Metric* find_metric(std::string_view name);
// The picture of a part, such as `range 7`; empty for an unknown part or malformed bytes.
core::Picture part_picture(const world::Kind& kind, std::string_view part, core::BytesView bytes);

}  // namespace catalog
