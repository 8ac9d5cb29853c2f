// Moving an actor. The old host gives it up durably before the new one hears of it, and repeats the
// handoff until it is acknowledged.
#include "mechanisms/messaging/actors/host.h"

namespace actors {

std::string Host::start_migration(core::Step& step, Actor& actor, core::NodeId to) {
  if (!is_local(actor))
    return name(actor.location.actor) + " was last seen on " +
           roster_.names.display_name(actor.location.host);
  if (!is_peer(to) || to == roster_.self) return "expected another host of this group";
  cancel_processing(step, actor);
  ++actor.location.epoch;
  actor.location.host = to;
  actor.leaving =
      Handoff{.to = actor.location, .count = actor.count, .unread = std::exchange(actor.unread, 0)};
  if (!settings_.flaws.leave_mailbox)
    actor.leaving->mailbox.assign(actor.mailbox.begin(), actor.mailbox.end());
  actor.mailbox.clear();
  save(step, actor);
  send_handoff(step, actor);
  schedule_actors(step);
  return "";
}

void Host::send_handoff(core::Step& step, const Actor& actor) const {
  if (!actor.leaving) return;
  step.send(actor.location.host, *actor.leaving);
  step.set_timer(TimerKind::handoff, actor.location.actor, std::chrono::milliseconds(100));
}

void Host::on_message(core::Step& step, core::NodeId from, const Handoff& m) {
  if (m.to.host != roster_.self) return;
  Actor& actor = find(m.to.actor);
  if (is_local(actor) ||
      (m.to.epoch <= actor.location.epoch && !settings_.flaws.accept_old_handoff))
    return step.send(from, m.to);
  actor.location = m.to;
  actor.count = m.count;
  actor.leaving.reset();
  actor.mailbox.insert(actor.mailbox.begin(), m.mailbox.begin(), m.mailbox.end());
  actor.unread += m.unread;
  save(step, actor);
  step.count(kMoves);
  step.log(name(m.to.actor) + " arrives with count " + std::to_string(m.count) + " and " +
           std::to_string(m.mailbox.size()) + " in its mailbox");
  // A host that misses this keeps sending to the old one, which forwards.
  for (const core::NodeId peer : roster_.peers)
    if (peer != roster_.self) step.send(peer, m.to);
  schedule_actors(step);
}

void Host::on_message(core::Step& step, core::NodeId, const Location& m) {
  Actor& actor = find(m.actor);
  if (is_local(actor) || m.epoch < actor.location.epoch || m.host == roster_.self ||
      !is_peer(m.host))
    return;
  actor.location = m;
  actor.leaving.reset();
  actor.unread = 0;
  save(step, actor);
  for (const ActorMessage& letter : std::exchange(actor.mailbox, {})) route(step, letter);
  schedule_actors(step);
}

std::string Host::Invariants::after(std::span<const Host* const> hosts, std::size_t stepped) {
  const Host* const host = hosts[stepped];
  if (host == nullptr) return "";
  for (const auto& [id, actor] : host->actors_) {
    if (!host->is_local(actor)) continue;
    if (actor.unread != actor.mailbox.size())
      return "A mailbox moves with its actor: " + name(id) + " has " +
             std::to_string(actor.mailbox.size()) + " of its " + std::to_string(actor.unread) +
             " letters";
    for (const Host* other : hosts) {
      if (other == nullptr || other == host) continue;
      const core::NodeNames& names = host->roster_.names;
      if (const auto twin = other->actors_.find(id);
          twin != other->actors_.end() && other->is_local(twin->second))
        return "An actor lives on one host: " + name(id) + " runs on " +
               names.display_name(host->roster_.self) + " and " +
               names.display_name(other->roster_.self);
    }
  }
  return "";
}

}  // namespace actors
