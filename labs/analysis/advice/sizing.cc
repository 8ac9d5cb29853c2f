#include "labs/analysis/advice/sizing.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace advice {
namespace {

// At the peak. It leaves room for the loss of one place in three.
constexpr double kTargetUtilization = 0.6;
// A system has at most 1,000 nodes.
constexpr std::size_t kMaxStoreNodes = 360, kMaxTierNodes = 90;

std::size_t units_for(double utilization) {
  return static_cast<std::size_t>(std::max(1.0, std::ceil(utilization / kTargetUtilization)));
}

std::string place_list(const std::vector<core::Location>& places) {
  std::vector<std::string> texts;
  for (const core::Location place : places) texts.push_back(core::location_text(place));
  return "[\"" + strings::join(texts, "\", \"") + "\"]";
}

std::string describe_places(const std::vector<core::Location>& places) {
  std::vector<std::string> titles;
  for (const core::Location place : places)
    if (std::ranges::count(titles, title_of(place.region)) == 0)
      titles.emplace_back(title_of(place.region));
  return (titles.size() == 1 && places.size() > 1 ? "three zones of " : "") +
         strings::join_list(titles);
}

// One in each zone, or two in each region: losing one must not send its users overseas. A second one
// is in another zone, and there may be no time to go there.
std::size_t tier_nodes(const std::vector<core::Location>& places, const Needs& needs) {
  const auto& latency = needs.requirements.latency;
  const bool is_hurried = latency && latency->limit <= std::chrono::milliseconds(20);
  return places.size() * (places.front().zone == core::Zone::any && !is_hurried ? 2 : 1);
}

core::Duration longest_round_trip(const std::vector<core::Location>& from,
                                  const std::vector<core::Location>& to) {
  core::Duration longest{};
  for (const core::Location a : from)
    for (const core::Location b : to)
      longest = std::max(longest, round_trip_between(a.region, b.region));
  return longest;
}

// A first guess, which the review then tests: each request passes each tier once. A tier grows by one
// node in each of its places at a time. One that is nearly idle gets small machines.
void fit_tiers_to_peak(world::System& system, const Needs& needs) {
  for (world::Group& group : system.groups) {
    if (!group.owner.empty()) group.change_machine("size", "tiny");  // Such as a monitor.
    const double workers = number_of(group, group.kind->descriptor.workers.count);
    if (workers == 0 || !group.kind->calls_interfaces()) continue;
    const core::Duration time = service_time(group) + 4 * group.kind->descriptor.costs.message;
    const double cores = needs.requirements.peak * core::to_ms(time) / 1000;
    const std::size_t places = std::max<std::size_t>(group.place.size(), 1);
    // Users go to the nearest region, and may all have the same one.
    const double spread = spans_regions(system) && group.place.front().zone == core::Zone::any
                              ? 1
                              : static_cast<double>(places);
    const double per_node = std::min<double>(workers, world::MachineSpec{}.cores);
    std::size_t in_each_place = units_for(cores / per_node / spread);
    // The last node of a region keeps all its users, however full it is.
    if (spread == 1 && needs.has(Need::copies) && in_each_place > 1) ++in_each_place;
    group.count = std::clamp(places * in_each_place, group.count, kMaxTierNodes);
    if (cores < (is_cache(group) ? 0.1 : 1)) group.change_machine("size", "small");
  }
}

// A node does nothing else while it reads a page. Unless that would take only a small part of its time,
// it needs memory for all its data, and some more for what is written.
double memory_for(double bytes, double rate) {
  constexpr double kReadingShare = 0.25;
  const double always_reading = rate * core::to_ms(world::MachineSpec{}.page_read.mean()) / 1000;
  return always_reading > kReadingShare ? 1.1 * bytes : 0;
}

// How many groups of its size the store needs for the peak, and for its data on the largest machines.
std::size_t groups_for(const Blueprint& blueprint, const Needs& needs) {
  const double microseconds =
      (1 - needs.write_share) * blueprint.read_cpu + needs.write_share * blueprint.write_cpu;
  const world::MachineSpec largest = world::MachineSpec::of_size(world::MachineSize::huge);
  const double peak = needs.requirements.peak, data = needs.requirements.data_bytes;
  const std::size_t most =
      kMaxStoreNodes / (needs.places(blueprint.layout).size() * blueprint.nodes_per_place);
  const auto lacks_memory = [&](double groups) {
    return memory_for(data / groups, peak / groups) > static_cast<double>(largest.memory);
  };
  std::size_t groups = units_for(std::max(peak * microseconds / 1e6 / world::MachineSpec{}.cores,
                                          data / static_cast<double>(largest.disk)));
  while (groups < most && lacks_memory(static_cast<double>(groups))) ++groups;
  return std::min(groups, most);
}

// More memory and a larger disk are cheaper and simpler than more shards.
void fit_machines_to_data(world::System& system, const Needs& needs) {
  const world::MachineSpec usual, largest = world::MachineSpec::of_size(world::MachineSize::huge);
  const world::MachineSpec small = world::MachineSpec::of_size(world::MachineSize::small);
  constexpr double kLightLoad = 200;  // Requests a second.
  for (world::Group& store : system.groups) {
    if (!store.kind->has_local_store) continue;
    const double share = store.copies() / static_cast<double>(store.count);
    const double bytes = share * needs.requirements.data_bytes;
    if (needs.requirements.peak <= kLightLoad &&
        bytes / kTargetUtilization <= static_cast<double>(small.disk))
      store.change_machine("size", "small");
    const auto enlarge = [&](const std::string& setting, auto member, double needed) {
      std::uint64_t size = usual.*member;
      while (static_cast<double>(size) < needed && size < largest.*member) size *= 2;
      if (size > usual.*member)
        store.change_machine(setting, std::to_string(size / 1'000'000'000) + "GB");
    };
    enlarge("memory", &world::MachineSpec::memory,
            memory_for(bytes, share * needs.requirements.peak));
    enlarge("disk", &world::MachineSpec::disk, bytes / kTargetUtilization);
  }
}

}  // namespace

std::size_t nodes_for_data(const Needs& needs) {
  return 3 *
         units_for(needs.requirements.data_bytes /
                   static_cast<double>(world::MachineSpec::of_size(world::MachineSize::huge).disk));
}

bool fits_in_a_system(const Needs& needs) { return nodes_for_data(needs) <= kMaxStoreNodes; }

std::size_t shards_for(const Blueprint& blueprint, const Needs& needs) {
  return needs.has(Need::transactions) ? 1 : groups_for(blueprint, needs);  // None can span shards.
}

std::string fill_in(std::string text, const Blueprint& blueprint, const Needs& needs) {
  using std::chrono::milliseconds;
  constexpr double kMaxRate = 1000;  // For a run by hand. A review sets its own rates.
  const std::vector<core::Location> places = needs.places(blueprint.layout);
  std::vector<core::Location> tiers = places;
  tiers.erase(std::unique(tiers.begin(), tiers.end()), tiers.end());
  std::vector<core::Location> users;
  for (const core::Region region : needs.users) users.push_back({.region = region});
  const core::Duration among_nodes = longest_round_trip(places, places);
  const core::Duration election = std::max<core::Duration>(milliseconds(150), 4 * among_nodes);
  const double rate =
      std::min(needs.requirements.load, kMaxRate) / static_cast<double>(users.size());
  const core::Duration call = longest_round_trip(users, places) + among_nodes + milliseconds(246);
  // Users who must see no errors retry for ten seconds.
  const double recent_writes = std::clamp(10 * needs.requirements.peak * needs.write_share /
                                              static_cast<double>(shards_for(blueprint, needs)),
                                          1024.0, 1e6);
  const std::pair<std::string_view, std::string> variables[] = {
      {"$user_places", place_list(users)},
      {"$user_nodes", std::to_string(users.size())},
      {"$rate", core::text(std::ceil(rate))},
      {"$reads", core::text(std::round(1e4 * (1 - needs.write_share)) / 1e4)},
      {"$home", std::string(name_of(needs.home))},
      {"$places", place_list(places)},
      {"$tier_places", place_list(needs.has(Need::one_zone) ? std::vector{tiers.front()} : tiers)},
      {"$tier_nodes", std::to_string(tier_nodes(tiers, needs))},
      {"$where", describe_places(places)},
      {"$nodes", std::to_string(places.size() * blueprint.nodes_per_place)},
      {"$all_but_one", std::to_string(places.size() * blueprint.nodes_per_place - 1)},
      {"$all_nodes",
       std::to_string(places.size() * blueprint.nodes_per_place * groups_for(blueprint, needs))},
      {"$shards", std::to_string(shards_for(blueprint, needs))},
      {"$ranges",
       std::to_string(shards_for(blueprint, needs) == 1 ? 1 : 4 * shards_for(blueprint, needs))},
      {"$recent_writes", std::to_string(std::lround(recent_writes))},
      {"$election", core::text(election) + ".." + core::text(2 * election)},
      {"$peer_timeout", core::text(among_nodes + milliseconds(48))},
      {"$probe_timeout",
       core::text(longest_round_trip(users, places) + among_nodes + milliseconds(96))},
      {"$call_timeout", core::text(call)},
      {"$app_timeout", core::text(call + milliseconds(150))},
      {"$user_timeout", core::text(2 * call + milliseconds(300))}};
  for (const auto& [name, value] : variables)
    text = strings::replace_all(std::move(text), name, value);
  return text;
}

std::string build_system(const Blueprint& blueprint, const Needs& needs) {
  world::System system = guide::parse_system_toml(fill_in(blueprint.system, blueprint, needs),
                                                  catalog::kind_resolver());
  std::vector<std::string> settings;
  for (const std::string& setting : blueprint.settings)
    settings.push_back(fill_in(setting, blueprint, needs));
  guide::apply_settings(system, settings);
  fit_tiers_to_peak(system, needs);
  fit_machines_to_data(system, needs);
  return guide::format_system_toml(std::move(system));
}

}  // namespace advice
