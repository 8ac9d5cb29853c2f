#include "mechanisms/time/ntp/invariants.h"

#include <algorithm>

#include "mechanisms/core/text.h"

namespace ntp {

std::string check_majority_agrees(const Client& client) {
  const auto& candidates = client.candidates();
  // The interval in which a majority could be right. select() looks for the largest agreement; this
  // only needs a majority.
  core::Duration low = core::Duration::max(), high = core::Duration::min();
  for (const Candidate& candidate : candidates)
    for (const core::Duration point : {candidate.low(), candidate.high()}) {
      const auto holds = [&](const Candidate& other) {
        return other.low() <= point && point <= other.high();
      };
      if (2 * std::count_if(candidates.begin(), candidates.end(), holds) <=
          static_cast<std::ptrdiff_t>(candidates.size()))
        continue;
      low = std::min(low, point);
      high = std::max(high, point);
    }
  for (const Candidate& candidate : client.survivors())
    if (candidate.low() > high || candidate.high() < low)
      return "Majority: it trusts server " + std::to_string(candidate.server) + ", which " +
             (low > high ? "no majority agrees with" : "a majority contradicts");
  return "";
}

std::string check_best_sample(const Client& client) {
  for (const auto& server : client.servers()) {
    if (server.filter.empty()) continue;
    const core::Duration chosen = client.chosen_sample(server).delay;
    for (const Sample& sample : server.filter.samples())
      if (sample.delay < chosen)
        return "Clock filter: for server " + std::to_string(server.id) +
               " it uses a sample with delay " + core::text(chosen) + " although it has one with " +
               core::text(sample.delay);
  }
  return "";
}

std::string check_clock_rate(const ClockReadings& before, const ClockReadings& after) {
  const core::Duration local_elapsed = after.own - before.own;
  // If the local clock was set back externally, the adjusted clock follows it.
  if (!before.known || before.steps != after.steps || local_elapsed < core::Duration{}) return "";
  const core::Duration gained = (after.kept - before.kept) - local_elapsed;
  const core::Duration most =
      scale_ppb(local_elapsed, std::max(before.slew_ppb, after.slew_ppb) +
                                   std::max(std::abs(before.drift_ppb), std::abs(after.drift_ppb)));
  // Divisions round by a nanosecond each.
  if (std::chrono::abs(gained) <= most + core::Duration(4)) return "";
  return "Slewing: in " + core::text(local_elapsed) +
         " of local time the adjusted clock advanced " + core::text(local_elapsed + gained) +
         " without a step";
}

namespace {

AssumptionTracker::ClockSample server_clock(core::NodeId id, const core::GroundTruth& truth) {
  return {truth.clock_change_count(id), std::chrono::abs(truth.clock(id) - truth.now())};
}

// The dispersion that the server claimed; measure() added the rest. A server takes no time, so the
// delay is the elapsed time.
core::Duration server_dispersion(const Sample& sample, std::int64_t max_drift_ppb) {
  return sample.dispersion - scale_ppb(sample.delay, max_drift_ppb) - core::Duration(2);
}

}  // namespace

void AssumptionTracker::observe_clock(const core::GroundTruth& truth) {
  const std::uint64_t times_set = truth.clock_change_count(id_);
  epoch_ += times_set != times_set_;
  times_set_ = times_set;
}

void AssumptionTracker::observe(const Client& client, const core::GroundTruth& truth) {
  if (id_ == core::kNobody) {
    id_ = client.id();
    max_drift_ppb_ = client.max_drift_ppb();
  }
  observe_clock(truth);
  epoch_ += client.max_drift_ppb() != max_drift_ppb_;
  max_drift_ppb_ = client.max_drift_ppb();
  for (const auto& server : client.servers()) observe_server(server, truth);

  // While no server is trusted, the previous bound keeps growing.
  if (client.survivors().empty()) return;
  std::size_t exact = 0;
  for (const Candidate& candidate : client.candidates()) {
    const auto server = std::find_if(client.servers().begin(), client.servers().end(),
                                     [&](const auto& s) { return s.id == candidate.server; });
    const auto& samples = lines_.at(candidate.server).samples;
    const auto it = samples.find(server->used);
    exact += it != samples.end() && it->second.exact && it->second.epoch == epoch_;
  }
  sound_ = 2 * exact > client.candidates().size() &&
           std::abs(truth.drift_ppm(id_)) <= std::int64_t{client.settings().max_drift_ppm};
  sound_since_ = epoch_;
}

// A restarted client has no samples, but the state before its first request is kept here.
void AssumptionTracker::on_client_down(const core::GroundTruth& truth) {
  sound_ = false;
  if (id_ == core::kNobody) return;
  observe_clock(truth);
  for (auto& [server, line] : lines_) line = {server_clock(server, truth), epoch_, {}, {}, 0, {}};
}

void AssumptionTracker::observe_server(const Client::ServerState& server,
                                       const core::GroundTruth& truth) {
  ServerState& line = lines_[server.id];
  const ClockSample now = server_clock(server.id, truth);
  if (server.filter.empty()) line.samples.clear();
  if (!server.filter.empty() && line.samples.count(server.filter.newest().taken) == 0) {
    const Sample& sample = server.filter.newest();
    const core::Duration reported = server_dispersion(sample, max_drift_ppb_);
    // A request that was not observed being sent was sent since the client's last check.
    const ClockSample& before = line.asked ? line.before : line.last;
    // The world knows only local clocks, so it cannot vouch for a server of a higher stratum.
    const bool exact = server.is_primary && before.times_set == now.times_set &&
                       before.off <= reported && now.off <= reported;
    line.samples[sample.taken] = {exact, line.asked ? line.before_epoch : line.last_epoch};
    const core::Time oldest = server.filter.samples().front().taken;
    std::erase_if(line.samples, [&](const auto& entry) { return entry.first < oldest; });
  }
  if (server.asked && server.asked != line.asked) {
    line.before = line.last;
    line.before_epoch = line.last_epoch;
  }
  line.asked = server.asked;
  line.last = now;
  line.last_epoch = epoch_;
}

std::string check_error_bound(const Client& client, const core::GroundTruth& truth) {
  const core::Time local_time = truth.clock(client.id());
  const core::Duration off = std::chrono::abs(client.adjusted_time(local_time) - truth.now());
  const auto bound = client.error_bound(local_time);
  // Clocks and divisions round by a nanosecond each.
  if (!bound || off <= *bound + core::Duration(8)) return "";
  return "Error bound: the adjusted clock is " + core::text(off) +
         " from the true time, but claims to be off by " + core::text(*bound) + " at most";
}

std::string Invariants::after(std::span<const Client* const> clients, std::size_t stepped,
                              const core::GroundTruth& truth) {
  watched_.resize(clients.size());
  ClockReadings& before = watched_[stepped].reading;
  AssumptionTracker& premises = watched_[stepped].premises;
  const Client* client = clients[stepped];
  if (client == nullptr) {
    before = {};
    premises.on_client_down(truth);
    return "";
  }
  const core::Time local_time = client->last_local_time();
  const ClockReadings now{true,
                          local_time,
                          client->adjusted_time(local_time),
                          client->clock_step_count(),
                          std::int64_t{client->settings().slew_ppm} * 1000,
                          client->discipline().drift_ppb()};
  std::string broken = check_clock_rate(before, now);
  before = now;
  if (broken.empty()) broken = check_majority_agrees(*client);
  if (broken.empty()) broken = check_best_sample(*client);
  premises.observe(*client, truth);
  if (broken.empty() && premises.assumptions_hold()) broken = check_error_bound(*client, truth);
  return broken;
}

}  // namespace ntp
