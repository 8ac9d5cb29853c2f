#include "labs/analysis/review/runs/repeats.h"

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/engine/world/mesh/mesh.h"

namespace review {
namespace {

constexpr char kHedging[] = "hedge.on=true";  // Of every connection.

bool tries_once(const world::Group& caller, const world::Group& callee) {
  const core::SettingValues::value_type single{
      world::connection_prefix(callee.name) + kAttemptsSetting, "1"};
  return std::ranges::count(caller.settings, single) > 0;
}

// A sidecar retries without being told to.
bool is_retried_by_sidecar(const world::System& system, const Hop& hop) {
  const world::Group* const sidecar =
      hop.caller != nullptr ? world::sidecar_of(system, *hop.caller) : nullptr;
  if (sidecar == nullptr || hop.callee == nullptr || !world::is_called_through_sidecar(*hop.callee))
    return false;
  return mentions(sidecar->kind->descriptor.direct_defaults, kAttemptsSetting) &&
         !tries_once(*sidecar, *hop.callee);
}

// So do the callers of some stores. One that recognizes retries may have forgotten the first attempt.
bool is_retried_unnoticed(const Hop& hop) {
  if (hop.caller == nullptr || hop.callee == nullptr) return false;
  const core::Descriptor& callee = hop.callee->kind->descriptor;
  return mentions(callee.connection_defaults, kAttemptsSetting) &&
         (!callee.recognizes_retries || !callee.data.write_ids.empty()) &&
         !tries_once(*hop.caller, *hop.callee);
}

// A store's client library has retries of its own, which the store recognizes. Those of a connection are
// new calls.
bool is_retried(const Hop& hop, const std::vector<OwnSetting>& settings) {
  return std::ranges::any_of(settings, [&](const OwnSetting& own) {
    const bool is_on_the_way =
        own.group->kind->descriptor.is_auxiliary() ||
        (own.group == hop.caller && (own.callee == nullptr || own.callee == hop.callee));
    return is_on_the_way && own.turns_on_retries();
  });
}

// A get may be sent twice, although the handler that it reaches may write.
bool is_hedged(const world::System& system, const std::vector<Hop>& path, std::size_t index) {
  const Hop& hop = path[index];
  if (index + 1 == path.size() || path[index + 1].request != handlers::kRead ||
      hop.caller == nullptr || hop.callee == nullptr)
    return false;
  const world::Group* const sidecar = world::sidecar_of(system, *hop.caller);
  return has_any_setting(*hop.caller, *hop.callee, kHedging) ||
         (sidecar != nullptr && has_any_setting(*sidecar, *hop.callee, kHedging));
}

}  // namespace

std::vector<std::size_t> repeats_of(const world::System& system, const std::vector<Hop>& path) {
  const std::vector<OwnSetting> settings = own_settings(system);
  std::vector<std::size_t> lengths;
  for (std::size_t i = 0; i < path.size(); ++i)
    if (!path[i].is_awaited || path[i].is_manifold || is_retried(path[i], settings) ||
        is_retried_by_sidecar(system, path[i]) || is_retried_unnoticed(path[i]) ||
        is_hedged(system, path, i))
      lengths.push_back(i + 1);
  return lengths;
}

const Hop* first_retry(const world::System& system, const std::vector<Hop>& path) {
  const std::vector<OwnSetting> settings = own_settings(system);
  for (const Hop& hop : path)
    if (hop.callee != nullptr && !hop.callee->kind->descriptor.recognizes_retries &&
        (is_retried(hop, settings) || is_retried_by_sidecar(system, hop)))
      return &hop;
  return nullptr;
}

}  // namespace review
