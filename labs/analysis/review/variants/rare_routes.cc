#include "labs/analysis/review/variants/rare_routes.h"

#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace review {
namespace {

constexpr double kEnough = 5;  // Requests in a trial, for a route to count as tried.

using Setting = core::SettingValues::value_type;

std::optional<routes::Route> route_in(const Setting& setting) {
  routes::Route route;
  if (!setting.first.starts_with(routes::kSettingPrefix) ||
      !parse_route(setting.second, route).empty())
    return std::nullopt;
  return route;
}

// Nullopt unless that setting is a route for one key. Its limit is not meant for everyone.
std::optional<routes::Route> widened_route(const Setting& setting,
                                           const std::set<std::string>& named_keys) {
  std::optional<routes::Route> route = route_in(setting);
  if (!route) return std::nullopt;
  const auto segments = strings::split_nonempty<std::string>(route->path, '/');
  if (segments.size() < 2 ||
      !(can_be_same_key(segments.back(), "{key}") || named_keys.contains(segments.back())))
    return std::nullopt;
  route->path.erase(route->path.rfind("/" + segments.back()));
  route->limit = 0;
  return route;
}

// Those with a name of their own that the trial has hardly met.
std::set<std::string> rare_named_keys(const LoadResult& usual) {
  std::set<std::string> keys;
  for (const world::Group& users : usual.system.groups) {
    if (!is_users(users)) continue;
    const std::set<std::string> named = unusual_keys_of(users);
    const double share = number_of(users, controls_of(users).key_skew.back());
    if (share * static_cast<double>(usual.outcome.all.ended()) <
        kEnough * static_cast<double>(named.size()))
      keys.insert_range(named);
  }
  return keys;
}

// A route for one key in thousands is never taken in a short run.
void add_widened_routes(const Design& design, const LoadResult& usual,
                        std::vector<WorstCase>& cases) {
  const std::set<std::string> named = rare_named_keys(usual);
  for (std::size_t i = 0; i < design.system.groups.size(); ++i)
    for (const auto& setting : design.system.groups[i].settings) {
      const std::optional<routes::Route> route = widened_route(setting, named);
      if (!route) continue;
      world::System system = design.system;
      std::erase_if(system.groups[i].settings,
                    [&](const Setting& other) { return widened_route(other, named).has_value(); });
      system.groups[i].settings.emplace_back(setting.first, format_route(*route));
      cases.push_back({with_system(design, system),
                       "But " + wording::group(system.groups[i].name + "." + setting.first) +
                           " is for one key, which short runs may miss. If all keys take it, this "
                           "is no longer met. Give the case an endpoint of its own."});
    }
}

// Nor does it meet the copy of one in a hundred rare requests.
void add_whole_mirrors(const Design& design, const LoadResult& usual,
                       std::vector<WorstCase>& cases) {
  for (std::size_t i = 0; i < design.system.groups.size(); ++i)
    for (const Setting& setting : design.system.groups[i].settings) {
      std::optional<routes::Route> route = route_in(setting);
      if (!route || route->mirror.empty() || route->mirror_percent % 100 == 0) continue;
      const std::string endpoint = setting.first.substr(routes::kSettingPrefix.size());
      const auto is_hardly_mirrored = [&](const outcome::Endpoint& other) {
        return (other.name == endpoint || route->has_conditions()) &&
               static_cast<double>(other.requests.ended()) * route->mirror_percent < 100 * kEnough;
      };
      if (usual.outcome.endpoint(endpoint).ended() > 0 &&
          std::ranges::none_of(usual.outcome.endpoints, is_hardly_mirrored))
        continue;
      world::System system = design.system;
      route->mirror_percent = 100;
      change_settings(system.groups[i], {{setting.first, format_route(*route)}});
      cases.push_back({with_system(design, system),
                       "But short runs seldom meet the mirror of " +
                           wording::group(system.groups[i].name + "." + setting.first) +
                           ". If it gets all those requests, this is no longer met. Remove its "
                           "share to see why."});
    }
}

}  // namespace

std::vector<WorstCase> with_rare_routes(const Design& design, const LoadResult& usual) {
  std::vector<WorstCase> cases;
  add_widened_routes(design, usual, cases);
  add_whole_mirrors(design, usual, cases);
  return cases;
}

}  // namespace review
