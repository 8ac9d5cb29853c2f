#include "labs/engine/world/links.h"

#include <algorithm>

namespace world {

std::string parse_link_delay(std::string_view text, core::Duration& fixed,
                             std::string& distribution) try {
  if (text.find_first_not_of(' ') == text.npos) return "expected a duration such as 20ms";
  core::Duration time{};
  if (core::parse(text, time) && time < core::Duration{})
    return "a delay cannot be negative: expected a duration such as 20ms, not `" +
           std::string(text) + "`";
  // How long a fixed delay may be is up to the caller.
  const core::Distribution delay = time > core::Duration{} ? time : core::Distribution(text);
  fixed = delay.fixed_part();
  distribution = delay.random_part();
  return "";
} catch (const core::BadDistribution& why) {
  return why.what();
}

std::string delay_text(core::Duration fixed, const std::string& distribution) {
  if (distribution.empty()) return core::text(fixed);
  return (fixed == core::Duration{} ? "" : core::text(fixed) + "+") + distribution;
}

Links::Links(std::uint64_t seed, std::size_t nodes, const LinkConfig& shape)
    : seed_(seed),
      shape_(shape),
      drawn_(shape.distribution),
      plain_(shape.bandwidth == 0 && drawn_.is_fixed()),
      by_sender_(nodes + 1) {}

Links::Link& Links::add_link(core::NodeId from, core::NodeId to) {
  return by_sender_[from].insert(
      {.id = to, .rng = core::Rng(core::derive_seed(seed_, "link", from, to))});
}

void Links::set_locations(core::Locations locations) {
  locations_ = std::move(locations);
  plain_ = plain_ && locations_.empty();
}

void Links::colocate(core::NodeId a, core::NodeId b) {
  neighbors_.resize(by_sender_.size());
  neighbors_[a] = b;
  neighbors_[b] = a;
  plain_ = false;
}

void Links::reseed(std::uint64_t seed) {
  seed_ = seed;
  for (core::NodeId from = 1; from < by_sender_.size(); ++from)
    for (const Link& link : by_sender_[from].sorted())
      link_between(from, link.id).rng = core::Rng(core::derive_seed(seed, "link", from, link.id));
}

void Links::set_faults(core::NodeId from, core::NodeId to, const LinkFaults& faults) {
  std::uint32_t& faulty = link_between(from, to).faults;
  if (faults == LinkFaults{}) {
    if (faulty != 0) free_faults_.push_back(faulty);
    faulty = 0;
    return;
  }
  if (faulty == 0) {
    if (free_faults_.empty()) {
      faulty = static_cast<std::uint32_t>(faults_.size());
      faults_.emplace_back();
    } else {
      faulty = free_faults_.back();
      free_faults_.pop_back();
    }
  }
  faults_[faulty] = {faults, core::Distribution(faults.distribution)};
}

// A message waits until earlier ones have left, and then takes size / bandwidth to transmit.
core::Time Links::transmission_end(Link& link, std::uint64_t bandwidth, std::size_t bytes,
                                   core::Time now) {
  if (bandwidth == 0) return now;
  constexpr core::Duration kLongest = std::chrono::hours(24);  // So that no time overflows.
  const double ns = std::min(1e9 * static_cast<double>(bytes) / static_cast<double>(bandwidth),
                             static_cast<double>(kLongest.count()));
  const core::Duration length(static_cast<core::Duration::rep>(ns));
  link.busy_until = std::min(std::max(link.busy_until, now) + length, now + kLongest);
  return link.busy_until;
}

TransitResult Links::transmit_slow_path(core::NodeId from, Link& link, std::size_t bytes,
                                        core::Time now) {
  const core::NodeId to = link.id;
  const FaultEntry& faulty = faults_[link.faults];
  const LinkFaults& faults = faulty.faults;
  if (faults.cut) return {TransitResult::Outcome::cut, now, {}};
  if (link.rng.chance(faults.loss)) return {TransitResult::Outcome::lost, now, {}};
  const core::Location here = locations_.of(from), there = locations_.of(to);
  std::uint64_t bandwidth = faults.bandwidth != 0 ? faults.bandwidth : shape_.bandwidth;
  if (here.region != there.region && (bandwidth == 0 || bandwidth > shape_.regions.bandwidth))
    bandwidth = shape_.regions.bandwidth;
  const bool is_local = are_colocated(from, to);
  const core::Duration jitter = is_local ? faults.jitter : shape_.jitter + faults.jitter;
  // One draw per statement: within an expression, the order would depend on the compiler.
  const auto travel = [&] {
    core::Duration time = faults.delay;
    if (!is_local) time += shape_.delay + core::round_trip(here, there) / 2 + drawn_.draw(link.rng);
    time += faulty.drawn.draw(link.rng);
    return time + link.rng.between({}, jitter);
  };

  TransitResult passage;
  const core::Time free = std::max(link.busy_until, now);
  passage.sent = transmission_end(link, bandwidth, bytes, now);
  if (bandwidth > 0) passage.occupies = passage.sent - free;
  passage.arrival = passage.sent + travel();
  if (link.rng.chance(faults.reorder)) {
    // To be overtaken, a reordered message is delayed by up to its travel time again.
    passage.arrival += link.rng.between(
        {}, std::max<core::Duration>(passage.arrival - now, std::chrono::milliseconds(1)));
  } else {
    passage.arrival = link.last_arrival = std::max(passage.arrival, link.last_arrival);
  }
  if (link.rng.chance(faults.duplicate))
    passage.duplicate = passage.arrival + travel() + core::Duration(1);
  if (link.rng.chance(faults.corrupt)) passage.fate = TransitResult::Outcome::corrupt;
  if (faults.clogged) passage.fate = TransitResult::Outcome::held;
  return passage;
}

}  // namespace world
