#include "labs/engine/catalog/kinds.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <unordered_map>

#include "labs/engine/catalog/libraries.h"
#include "labs/engine/world/attacker/capture.h"
#include "labs/engine/world/machine/machine.h"
#include "labs/engine/world/regions/traffic_meter.h"
#include "mechanisms/core/picture.h"

namespace catalog {
namespace {

// Never changed or freed once it is published, so that readers need no lock. There is one for each
// time that families were added.
struct KindRegistry {
  const KindRegistry* previous = nullptr;
  std::map<std::string, KindList> families{};
  std::vector<const world::Kind*> kinds{}, kinds_and_forms{};
  std::unordered_map<std::string_view, const world::Kind*> by_name{};
  std::unordered_map<std::string_view, const core::Metric*> metrics{};
};
std::atomic<const KindRegistry*> latest{nullptr};

void build_indexes(KindRegistry& snapshot) {
  for (const Library& family : libraries())
    if (const auto loaded = snapshot.families.find(family.name); loaded != snapshot.families.end())
      for (const ListedKind& listed : loaded->second) snapshot.kinds.push_back(listed.kind);
  std::ranges::stable_sort(snapshot.kinds, {}, [](const world::Kind* kind) {
    return std::pair(kind->descriptor.purpose, !kind->descriptor.common);
  });
  snapshot.kinds_and_forms = snapshot.kinds;
  for (const world::Kind* kind : snapshot.kinds) snapshot.by_name.emplace(kind->name, kind);
  std::erase_if(snapshot.kinds, [](const world::Kind* kind) { return kind->unreplicated; });
  for (const world::Kind* kind : snapshot.kinds_and_forms)
    for (const world::Kind* source : {kind, kind->library})
      if (source != nullptr)
        for (const core::Metric* metric : source->metrics)
          snapshot.metrics.emplace(metric->name, metric);
  for (const core::Metric* metric : core::concat_metrics(
           world::kMachineMetrics, world::kNetworkMetrics, world::kAttackerMetrics))
    snapshot.metrics.emplace(metric->name, metric);
}

const KindRegistry& current_registry() {
  if (latest.load(std::memory_order_acquire) == nullptr) load_new_families();
  return *latest.load(std::memory_order_acquire);
}

// The stage asks this several times for each node in each frame.
const world::Kind* find_loaded_kind(std::string_view name) {
  const auto& by_name = current_registry().by_name;
  const auto found = by_name.find(name);
  return found == by_name.end() ? nullptr : found->second;
}

// `range 7 / paxos` -> `range / paxos / `
std::string unnumbered_part_prefix(std::string_view part) {
  std::string prefix;
  for (const char c : part)
    if (c < '0' || c > '9') prefix += c;
    else if (prefix.ends_with(' ')) prefix.pop_back();
  return prefix += core::kInside;
}

}  // namespace

bool load_new_families() {
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  KindRegistry next{.previous = latest.load()};
  if (next.previous != nullptr) next.families = next.previous->families;
  for (const Library& family : libraries())
    if (!family.kinds.empty() && !next.families.contains(family.name) && is_ready(family.name))
      entry_point<void(KindList&)>(family.name, "faultline_kinds")(next.families[family.name]);
  if (next.previous != nullptr && next.families.size() == next.previous->families.size())
    return false;
  build_indexes(next);
  latest.store(new KindRegistry(std::move(next)), std::memory_order_release);
  return true;
}

const std::vector<const world::Kind*>& kinds() { return current_registry().kinds; }

const std::vector<const world::Kind*>& kinds_and_forms() {
  return current_registry().kinds_and_forms;
}

core::Descriptor replicated_descriptor(const core::Descriptor& plain) {
  static auto& texts = *new std::deque<std::string>();  // They live as long as the kinds.
  core::Descriptor form = plain;
  form.name = texts.emplace_back(std::string(kReplicatedPrefix) + std::string(plain.name));
  form.title = texts.emplace_back(std::string(plain.title) + ", replicated");
  form.nodes = 3;
  form.guarantees[1] = plain.guarantees[plain.guarantees[2].empty() ? 1 : 2];
  form.guarantees[form.guarantees[1].empty() ? 1 : 2] =
      plain.provides.contains(core::Interface::store) || plain.nodes > 1
          ? "A shard works while a majority of its copies can talk to each other"
          : "It works while a majority of its copies can talk to each other";
  form.usual_role = "follower";
  if (form.main_settings[0].empty()) form.main_settings[0] = "copies";
  form.properties.insert(core::Property::available);
  return form;
}

const world::Kind* find_kind(std::string_view name) {
  if (const world::Kind* const kind = find_loaded_kind(name)) return kind;
  const Library* const family = family_of(name);
  if (family == nullptr || !ensure_built(family->name)) return nullptr;
  load_new_families();
  return find_loaded_kind(name);
}

const world::Kind* require_kind(std::string_view name) {
  const world::Kind* const kind = find_kind(name);
  const Library* const family = kind == nullptr ? family_of(name) : nullptr;
  if (family != nullptr) throw LibraryNotReady(why_not_ready(family->name));
  return kind;
}

std::vector<std::string> missing_families(const std::vector<std::string>& kind_names) {
  std::vector<std::string> missing;
  for (const std::string& name : kind_names) {
    const Library* const family = family_of(name);
    if (family != nullptr && std::ranges::count(missing, family->name) == 0 &&
        !is_ready(family->name))
      missing.push_back(family->name);
  }
  return missing;
}

bool all_families_ready() {
  return std::ranges::all_of(libraries(), [](const Library& family) {
    return family.kinds.empty() || is_ready(family.name);
  });
}

const core::Metric* find_metric(std::string_view name) {
  if (const auto part = name.rfind(core::kInside); part != name.npos)
    name.remove_prefix(part + core::kInside.size());
  const auto& metrics = current_registry().metrics;
  const auto found = metrics.find(name);
  return found == metrics.end() ? nullptr : found->second;
}

core::Picture part_picture(const world::Kind& kind, std::string_view part, core::BytesView bytes) {
  const std::string prefix = unnumbered_part_prefix(part);
  if (auto picture = kind.unconnected().layer_picture(part, bytes)) return std::move(*picture);
  try {
    for (const auto& [name, family] : current_registry().families)
      for (const ListedKind& listed : family)
        for (const ListedKind::Part& candidate : listed.parts)
          if (listed.kind == &kind.unconnected() && candidate.prefix == prefix)
            return candidate.picture(bytes);
  } catch (const core::Malformed&) {}
  return {};
}

}  // namespace catalog
