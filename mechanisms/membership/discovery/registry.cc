#include "mechanisms/membership/discovery/registry.h"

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
  return healthy && !deregistered_.nodes.contains(node) ? core::Belief::alive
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
    const bool was_listed =
        std::find(listing_.healthy.begin(), listing_.healthy.end(), node) != listing_.healthy.end();
    if (was_listed != (belief == core::Belief::alive))
      step.log((was_listed ? "removes " : "lists ") + roster_.names.of(node));
  }
  // Callers that asked during the first round of checks got only part of the list.
  if (next.healthy != listing_.healthy && !next.healthy.empty() && (settings_.push || rounds_ == 1))
    for (const core::NodeId caller : callers_)
      step.send(caller, serving::Instances{.healthy = next.healthy, .ttl = next.ttl});
  next.listed = next.healthy.size();
  listing_ = std::move(next);
  step.gauge(kListed, static_cast<double>(listing_.listed));
}

void Registry::on_message(Step& step, core::NodeId from, const serving::Lookup&) {
  refresh_instances(step);
  callers_.insert(from);
  // It has just started, or is cut off. An empty list would take all servers away from a caller
  // that can still reach them.
  if (listing_.healthy.empty()) return step.refuse("knows of no healthy instance");
  step.count(kLookups);
  step.send(from, serving::Instances{.healthy = listing_.healthy, .ttl = listing_.ttl});
}

// From a caller that does not know yet that this is a registry.
void Registry::on_message(Step& step, core::NodeId from, const serving::Request& m) {
  on_message(step, from, serving::Lookup{});
  serving::Reply reply;
  reply.id = m.id;
  reply.status = listing_.healthy.empty() ? serving::Status::unavailable : serving::Status::moved;
  step.send(from, reply);
}

void Registry::on_settings(Step& step, const Settings& settings) {
  const Settings before = std::exchange(settings_, settings);
  if (settings.detection != before.detection || settings.check_every != before.check_every ||
      settings.lease != before.lease)
    for (auto& [node, health] : health_) health.detector = new_detector(health.heard);
  on_timer(step, {});
}

std::string Registry::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  if (tokens.size() != 2 || (tokens[0] != "register" && tokens[0] != "deregister"))
    return "expected register NODE or deregister NODE";
  const auto instances = roster_.servers();
  const core::NodeId node = roster_.names.find(tokens[1]);
  if (std::find(instances.begin(), instances.end(), node) == instances.end())
    return tokens[1] + " is not one of its instances";
  if (tokens[0] == "register") deregistered_.nodes.erase(node);
  else deregistered_.nodes.insert(node);
  step.persist(deregistered_);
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
  return "";
}

}  // namespace discovery
