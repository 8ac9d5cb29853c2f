#include "mechanisms/membership/swim_agent.h"

#include <algorithm>

namespace membership {
namespace {

Settings settings_for(const JoinSwim& m) {
  using namespace std::chrono_literals;
  if (m.interval < 1ms || m.interval > 1h || m.timeout < 0s)
    throw core::Malformed("the timing of SWIM is out of range");
  Settings settings;
  settings.detector = DetectorType::swim;
  settings.interval = m.interval;
  settings.swim.ping_timeout = m.interval / 3;
  settings.swim.suspicion = std::min(core::to_ms(m.timeout) / core::to_ms(m.interval), 1000.0);
  settings.swim.self_awareness = settings.swim.dogpile = settings.swim.buddy = m.lifeguard;
  return settings;
}

}  // namespace

void SwimAgent::join_group(core::Step& step, const JoinSwim& m) {
  const Settings settings = settings_for(m);
  if (const Member* const member = find(0)) {
    if (member->settings() != settings)
      with_part(step, 0, [&](Member& item) { item.on_settings(step, settings); });
    return;
  }
  std::set<core::NodeId> members(m.members.begin(), m.members.end());
  members.insert(id_);
  members.erase(core::kNobody);
  add(step, 0, Member({id_, {members.begin(), members.end()}, {}, names_}, settings, saved_));
}

void SwimAgent::invite_members(core::Step& step, const FailureDetector::Settings& chosen,
                               core::Duration interval, core::Duration timeout,
                               std::vector<core::NodeId> own_group,
                               const std::vector<core::NodeId>& watched) {
  if (!chosen.runs_swim()) return;
  JoinSwim m{.members = std::move(own_group),
             .interval = interval,
             .timeout = timeout,
             .lifeguard = chosen.detector == FailureDetector::Method::lifeguard};
  m.members.insert(m.members.end(), watched.begin(), watched.end());
  join_group(step, m);
  for (const core::NodeId node : watched) step.send(node, m);
}

bool SwimAgent::considers_alive(const FailureDetector::Settings& chosen, core::NodeId node) const {
  const Member* const member = find(0);
  if (!chosen.runs_swim() || member == nullptr) return false;
  const auto peer = member->peers().find(node);
  return peer != member->peers().end() && peer->second.belief != Belief::dead;
}

}  // namespace membership
