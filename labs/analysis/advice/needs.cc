#include "labs/analysis/advice/needs.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace advice {
namespace {

using review::Disaster;

constexpr double kUsualWriteShare = 0.1;
constexpr double kBusyRate = 2000, kLargeRate = 10'000, kMuchData = 4e12;
// For hops within a region, and queues.
constexpr core::Duration kLocalDelays = std::chrono::milliseconds(14);

core::Duration farthest(core::Region from, const std::vector<core::Region>& regions) {
  core::Duration longest{};
  for (const core::Region region : regions)
    longest = std::max(longest, round_trip_between(from, region));
  return longest;
}

// The largest unit whose failures the system cannot afford to wait out. The smallest has two nodes.
Disaster disaster_for_availability(double availability, const review::Assumptions& assumed) {
  constexpr double kMargin = 1.2;  // For failovers, and for the confidence interval.
  constexpr std::chrono::duration<double> kYear = std::chrono::days(365);
  double outages = (1 - availability) * (kYear / assumed.repair_time) / kMargin;
  for (const auto& [disaster, per_year] : {std::pair(Disaster::region, assumed.region_failures),
                                           std::pair(Disaster::zone, assumed.zone_failures),
                                           std::pair(Disaster::node, 2 * assumed.node_failures)}) {
    outages -= per_year;
    if (outages < 0) return disaster;
  }
  return Disaster::restart;
}

}  // namespace

core::Duration round_trip_between(core::Region a, core::Region b) {
  return core::round_trip({a, core::Zone::a}, {b, core::Zone::b});
}

std::vector<core::Region> regions_around(core::Region from) {
  std::vector<core::Region> regions;
  for (std::size_t i = 1; i < names(from).size(); ++i)
    regions.push_back(static_cast<core::Region>(i));
  std::ranges::stable_sort(regions, {},
                           [&](core::Region to) { return round_trip_between(from, to); });
  return regions;
}

Needs::Needs(const review::Requirements& given, const review::Assumptions& assumed)
    : requirements(given),
      assumptions(assumed),
      users(given.users.empty() ? std::vector{core::Region::virginia} : given.users),
      home(std::ranges::min(users, {}, [&](core::Region from) { return farthest(from, users); })),
      write_share(given.write_share.value_or(kUsualWriteShare)) {
  const auto need_if = [&](Need need, bool applies) {
    if (applies) all.insert(need);
  };
  using review::Consistency;
  need_if(Need::sessions, given.consistency > Consistency::eventual);
  need_if(Need::causal, given.consistency >= Consistency::causal);
  need_if(Need::strong, given.consistency >= Consistency::linearizable);
  need_if(Need::transactions, given.consistency == Consistency::serializable);

  const auto survival = given.survival.value_or(review::Requirements::Survival{});
  need_if(Need::partitions, survival.disaster == Disaster::partition);
  const Disaster worst =
      std::max(has(Need::partitions) ? Disaster::node : survival.disaster,
               disaster_for_availability(given.availability.value_or(0), assumed));
  need_if(Need::copies, worst >= Disaster::node);
  need_if(Need::zones, worst >= Disaster::zone);
  need_if(Need::regions, worst >= Disaster::region);
  need_if(Need::durability, given.survival && !survival.may_lose_writes);
  need_if(Need::safe_writes, has(Need::durability) && survival.disaster != Disaster::restart);
  need_if(Need::remote_writes, has(Need::safe_writes) && survival.disaster == Disaster::region);
  need_if(Need::no_errors, survival.within == core::Duration{});
  need_if(Need::four_nines, given.availability > 0.99985);

  need_if(Need::busy, given.peak > kBusyRate);
  need_if(Need::large, given.peak > kLargeRate);
  need_if(Need::mostly_reads, write_share < 0.25);
  need_if(Need::mostly_writes, write_share > 0.75);
  need_if(Need::global, users.size() > 1);
  need_if(Need::much_data, given.data_bytes > kMuchData);
  // Under a light load, a replica in each region does as well, and costs less.
  const bool reads_repeat = given.peak >= 1000 || write_share < 0.015;
  need_if(Need::cache,
          write_share < 0.11 && ((has(Need::global) && reads_repeat) || has(Need::busy)));
  need_if(Need::one_zone, given.latency && given.latency->limit < kLocalDelays &&
                              !has(Need::zones) && !has(Need::global) && !has(Need::partitions));
  const bool is_wait_cheap = !has(Need::global) && !has(Need::regions) &&
                             (!given.latency || given.latency->limit > 2 * kLocalDelays);
  need_if(Need::standby, has(Need::durability) || has(Need::sessions) || is_wait_cheap);
  if (!given.latency || (!has(Need::global) && !has(Need::regions))) return;
  const core::Duration read = farthest(home, users) + kLocalDelays;
  const core::Duration write = read + round_trip_between(home, places(Layout::majority)[1].region);
  const double tail = 1 - given.latency->share;
  need_if(Need::nearby_reads,
          has(Need::global) && read > given.latency->limit && 1 - timed_write_share() > tail);
  need_if(Need::nearby_writes, write > given.latency->limit && timed_write_share() > tail);
}

double Needs::timed_write_share() const {
  using Of = review::Requirements::Latency::Of;
  const Of of = requirements.latency->of;
  return of == Of::requests ? write_share : of == Of::writes ? 1 : 0;
}

bool Needs::satisfy(std::string_view condition) const {
  bool earlier_holds = false, holds = true, is_negated = false;
  for (const std::string& word : core::split_words(condition)) {
    if (word == "or") {
      earlier_holds = std::exchange(holds, true) || earlier_holds;
    } else if (word != "and" && word != "not") {
      Need need{};
      CHECK(core::parse(word, need));
      holds = holds && has(need) != is_negated;
    }
    is_negated = word == "not";
  }
  return earlier_holds || holds;
}

std::vector<core::Location> Needs::places(Layout layout) const {
  if (layout == Layout::single) return {{home, core::Zone::a}};
  std::vector<core::Location> found{{.region = home}};
  const auto add = [&](core::Region region) {
    if (std::ranges::count(found, region, &core::Location::region) == 0)
      found.push_back({.region = region});
  };
  if (layout != Layout::majority) std::ranges::for_each(users, add);
  const std::size_t least = layout >= Layout::everywhere ? 2 : 3;
  for (const core::Region region : regions_around(home))
    if ((has(Need::regions) || layout == Layout::regional) && found.size() < least) add(region);
  if (found.size() == 1)
    return {{home, core::Zone::a}, {home, core::Zone::b}, {home, core::Zone::c}};
  if (found.size() < least) found.insert(found.begin(), {.region = home});
  return found;
}

}  // namespace advice
