#include "mechanisms/membership/discovery/registry.h"

#include <algorithm>

namespace discovery {

void Registry::on_timer(Step& step, core::Timer<TimerKind>) {
  ++rounds_;
  swim_.invite_members(step, settings_.detection, settings_.check_every, settings_.lease,
                       roster_.peers, roster_.servers());
  for (const core::NodeId node : roster_.servers()) step.send(node, serving::Probe{rounds_});
  step.set_timer(TimerKind::check, settings_.check_every);
  refresh_instances(step);
}

void Registry::on_message(Step& step, core::NodeId from, const serving::ProbeReply& m) {
  const auto [it, first] = health_.try_emplace(from);
  Health& health = it->second;
  if (first) health.detector = new_detector(step.now);
  else health.detector.on_heartbeat(step.now);
  health.heard = step.now;
  health.passed = m.healthy;
  refresh_instances(step);
}

core::Belief Registry::belief_about(core::NodeId node) const {
  const auto it = health_.find(node);
  if (it == health_.end()) return core::Belief::dead;
  const Health& health = it->second;
  const bool silent =
      listed_at_ >= health.heard + settings_.lease || health.detector.suspects(listed_at_);
  if (silent && !health.vouched && !settings_.flaws.never_expire) return core::Belief::dead;
  const bool healthy = health.passed || settings_.flaws.ignore_health;
  return healthy && !overrides_.deregistered.contains(node) ? core::Belief::alive
                                                            : core::Belief::suspected;
}

void Registry::refresh_instances(Step& step) {
  listed_at_ = step.now;
  for (auto& [node, health] : health_)
    health.vouched = swim_.considers_alive(settings_.detection, node);
  ServiceListing next{0, roster_.upstream.empty() ? "" : roster_.upstream.front().group,
                      settings_.ttl};
  for (const core::NodeId node : roster_.servers()) {
    const core::Belief belief = belief_about(node);
    if (belief == core::Belief::alive) next.healthy.push_back(node);
    else if (rounds_ > 1) next.unlisted.push_back({node, belief});
    const bool was_listed = std::ranges::contains(listing_.healthy, node);
    if (was_listed != (belief == core::Belief::alive))
      step.log((was_listed ? "removes " : "lists ") + roster_.names.of(node));
  }
  const bool has_changed = next.healthy != listing_.healthy;
  next.listed = next.healthy.size();
  listing_ = std::move(next);
  if (has_changed) push_instances(step);
  step.gauge(kListed, static_cast<double>(listing_.listed));
}

bool Registry::send_instances(Step& step, core::NodeId caller) {
  const Deployment deployment{
      .instances = roster_.servers(), .healthy = listing_.healthy, .weights = overrides_.weights};
  last_decision_ = {
      .policy = settings_.steering,
      .caller = caller,
      .deployment = deployment,
      .locations = step.locations,
      .answer = steer(step, settings_.steering, caller, deployment, settings_.flaws.steering)};
  const serving::Instances answer{.healthy = last_decision_.answer,
                                  .ttl = listing_.ttl,
                                  .is_route = settings_.steering == Steering::anycast};
  // It has just started, or is cut off. An empty list would take all servers away from a caller
  // that can still reach them.
  if (!answer.healthy.empty()) step.send(caller, answer);
  return !answer.healthy.empty();
}

// Callers that asked during the first round of checks got only part of the list.
void Registry::push_instances(Step& step) {
  if (settings_.push || settings_.steering == Steering::anycast || rounds_ == 1)
    for (const core::NodeId caller : callers_) send_instances(step, caller);
}

bool Registry::answer_lookup(Step& step, core::NodeId caller) {
  refresh_instances(step);
  callers_.insert(caller);
  const bool answered = send_instances(step, caller);
  if (answered) step.count(kLookups);
  else step.refuse("knows of no healthy instance");
  return answered;
}

// From a caller that does not know yet that this is a registry.
void Registry::on_message(Step& step, core::NodeId from, const serving::Request& m) {
  serving::Reply reply;
  reply.id = m.id;
  reply.status = answer_lookup(step, from) ? serving::Status::moved : serving::Status::unavailable;
  step.send(from, reply);
}

void Registry::on_settings(Step& step, const Settings& settings) {
  const Settings before = std::exchange(settings_, settings);
  if (settings.detection != before.detection || settings.check_every != before.check_every ||
      settings.lease != before.lease)
    for (auto& [node, health] : health_) health.detector = new_detector(health.heard);
  on_timer(step, {});
  if (settings.steering != before.steering) push_instances(step);
}

std::string Registry::weigh_region(Step& step, const std::string& name,
                                   const std::string& weight_text) {
  core::Location place;
  std::uint32_t weight = 0;
  if (std::string error = core::parse_location(name, place); !error.empty()) return error;
  if (place.zone != core::Zone::any || !core::parse(weight_text, weight))
    return "expected a region and a whole number, such as: weigh eu-west-1 3";
  overrides_.weights[place.region] = weight;
  step.persist(overrides_);
  step.log("gives " + name + " the weight " + std::to_string(weight));
  push_instances(step);
  return "";
}

std::string Registry::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  if (tokens.size() == 3 && tokens[0] == "weigh") return weigh_region(step, tokens[1], tokens[2]);
  if (tokens.size() != 2 || (tokens[0] != "register" && tokens[0] != "deregister"))
    return "expected register NODE, deregister NODE or weigh REGION WEIGHT";
  const auto instances = roster_.servers();
  const core::NodeId node = roster_.names.find(tokens[1]);
  if (!std::ranges::contains(instances, node)) return tokens[1] + " is not one of its instances";
  if (tokens[0] == "register") overrides_.deregistered.erase(node);
  else overrides_.deregistered.insert(node);
  step.persist(overrides_);
  refresh_instances(step);
  return "";
}

std::string Registry::Invariants::after(std::span<const Registry* const> nodes,
                                        std::size_t stepped) {
  const Registry* const registry = nodes[stepped];
  if (registry == nullptr) return "";
  for (const core::NodeId node : registry->listing_.healthy) {
    const Health& health = registry->health_.at(node);
    if (health.passed &&
        (health.vouched || registry->listed_at_ < health.heard + registry->settings_.lease))
      continue;
    return "Only healthy instances are listed: " + registry->roster_.names.of(node) +
           (health.passed ? " is listed after its lease has run out"
                          : " has failed its health check");
  }
  return registry->last_decision_.violation(registry->roster_.names);
}

}  // namespace discovery
