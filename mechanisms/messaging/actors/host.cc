#include "mechanisms/messaging/actors/host.h"

#include "mechanisms/core/fingerprint.h"
#include "mechanisms/messaging/arrivals.h"

namespace actors {

static void drop_letter(core::Step& step, const ActorMessage& letter) {
  step.count(kDeadLetters);
  if (letter.caller != core::kNobody) step.send(letter.caller, ActorReply{.number = letter.number});
}

core::Contract HostSettings::contract(const core::GroupContext& group) const {
  core::Offer offer = group.declared;
  offer.endpoints = {"ask"};
  for (core::Guarantee& guarantee : offer.guarantees) {
    guarantee.endpoint = offer.endpoints[0];
    if (guarantee.property == core::Property::durable) guarantee.holds = persistent;
  }
  return {.offer = std::move(offer)};
}

Host::Host(const core::Roster& roster, const Settings& settings, const Durable& durable)
    : roster_(roster), settings_(settings) {
  for (const auto& [id, record] : durable.records) actors_.emplace(id, Actor{record});
}

void Host::start(core::Step& step) {
  for (const auto& [id, actor] : actors_) send_handoff(step, actor);
  on_settings(step, settings_);
}

void Host::on_settings(core::Step& step, const Settings& settings) {
  if (std::exchange(settings_, settings).persistent != settings.persistent)
    for (const auto& [id, actor] : actors_)
      if (is_local(actor)) save(step, actor);
  for (ActorId id = 1; id <= settings_.actors; ++id) find(id);
  messaging::schedule_arrival(step, TimerKind::send, settings_.rate);
  schedule_actors(step);
}

Host::Actor& Host::find(ActorId id) {
  if (id < 1 || id > kMaxActors) throw core::Malformed("no such actor");
  const auto [entry, added] = actors_.try_emplace(id);
  if (added) entry->second.location = {id, 0, roster_.peers[(id - 1) % roster_.peers.size()]};
  return entry->second;
}

void Host::save(core::Step& step, const Actor& actor) const {
  if (!is_local(actor) && settings_.flaws.forget_move) return;
  step.persist(ActorRecord{.location = actor.location,
                           .count = settings_.persistent ? actor.count : 0,
                           .leaving = actor.leaving});
}

void Host::on_timer(core::Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::send) {
    const auto to = static_cast<ActorId>(
        step.rng->chance(settings_.hot) ? 1 : 1 + step.rng->below(settings_.actors));
    route(step, {to, step.rng->chance(settings_.poison)});
    return messaging::schedule_arrival(step, TimerKind::send, settings_.rate);
  }
  Actor& actor = find(static_cast<ActorId>(timer.key));
  if (timer.kind == TimerKind::handoff) return send_handoff(step, actor);
  if (std::exchange(actor.activity, Activity::idle) == Activity::running)
    process_next_message(step, actor);
  schedule_actors(step);
}

std::string Host::on_admin_command(core::Step& step, std::string_view text) {
  if (text == "revive") {
    supervisor_ = {};
    schedule_actors(step);
    return "";
  }
  const auto tokens = core::split_words(text);
  const bool moves = tokens.size() == 3 && tokens[0] == "move",
             sends = tokens.size() == 2 && (tokens[0] == "send" || tokens[0] == "poison");
  if (!moves && !sends)
    return "expected `send ACTOR`, `poison ACTOR`, `move ACTOR NODE` or `revive`";
  ActorId id = 0;
  if (!tokens[1].starts_with('a') || !core::parse(tokens[1].substr(1), id) || !actors_.contains(id))
    return "the actors are a1 to " + name(settings_.actors);
  if (moves) return start_migration(step, find(id), roster_.names.find(tokens[2]));
  route(step, {id, tokens[0] == "poison"});
  return "";
}

void Host::on_message(core::Step& step, core::NodeId from, const AskActor& m) {
  const auto to = static_cast<ActorId>(1 + core::fingerprint(0, m.key) % settings_.actors);
  route(step, {.to = to, .caller = from, .number = m.number});
}

void Host::route(core::Step& step, ActorMessage letter) {
  Actor& actor = find(letter.to);
  if (!is_local(actor) && !actor.leaving) {
    if (letter.hops >= kMaxHops) return drop_letter(step, letter);
    if (letter.hops++ > 0) step.count(kForwarded);
    return step.send(actor.location.host, letter);
  }
  if (actor.mailbox.size() >= settings_.mailbox || (is_local(actor) && supervisor_.gave_up()))
    return drop_letter(step, letter);
  actor.mailbox.push_back(letter);
  ++actor.unread;
  schedule_actors(step);
}

// A free thread goes to the least recently run actor, so that a busy actor cannot starve the
// others.
void Host::schedule_actors(core::Step& step) {
  const core::WorkerStats load = thread_stats();
  step.gauge(kMailboxes, load.busy + load.queued);
  for (std::uint32_t busy = load.busy; busy < settings_.threads && !supervisor_.gave_up(); ++busy) {
    Actor* next = nullptr;
    for (auto& [id, actor] : actors_) {
      const bool ready =
          is_local(actor) && actor.activity == Activity::idle && !actor.mailbox.empty();
      if (ready && (next == nullptr || actor.last_turn < next->last_turn)) next = &actor;
    }
    if (next == nullptr) return;
    next->activity = Activity::running;
    next->last_turn = ++turns_;
    step.work(TimerKind::processed, next->location.actor, settings_.work.draw(*step.rng));
  }
}

// A letter that crashes its actor is not tried again.
void Host::process_next_message(core::Step& step, Actor& actor) {
  const ActorMessage letter = actor.mailbox.front();
  actor.mailbox.pop_front();
  --actor.unread;
  if (letter.poison) return handle_actor_crash(step, actor.location.actor);
  ++actor.count;
  step.count(kProcessed);
  if (settings_.persistent) save(step, actor);
  if (letter.caller != core::kNobody)
    step.send(letter.caller, ActorReply{.number = letter.number, .count = actor.count});
}

void Host::handle_actor_crash(core::Step& step, ActorId crashed) {
  supervisor_.on_crash(settings_.supervisor, step.now);
  step.refuse(name(crashed) +
              (supervisor_.gave_up() ? " crashed, and the supervisor gives up" : " crashed"));
  for (auto& [id, actor] : actors_) {
    if (!is_local(actor) || !supervisor_.should_terminate(settings_.supervisor, crashed, id))
      continue;
    cancel_processing(step, actor);
    if (!settings_.persistent) actor.count = 0;
    if (supervisor_.gave_up()) continue;
    actor.activity = Activity::restarting;
    step.set_timer(TimerKind::restart, id, settings_.supervisor.backoff);
    step.count(kRestarts);
    step.log("restarts " + name(id) + " with count " + std::to_string(actor.count));
  }
}

void Host::cancel_processing(core::Step& step, Actor& actor) const {
  actor.activity = Activity::idle;
  step.cancel_timer(TimerKind::processed, actor.location.actor);
  step.cancel_timer(TimerKind::restart, actor.location.actor);
}

core::WorkerStats Host::thread_stats() const {
  core::WorkerStats load{0, settings_.threads, 0, 0};
  for (const auto& [id, actor] : actors_) {
    if (actor.activity == Activity::running) ++load.busy;
    if (is_local(actor) || actor.leaving) load.room += settings_.mailbox;
    load.queued += static_cast<std::uint32_t>(actor.mailbox.size());
  }
  load.queued -= load.busy;
  return load;
}

Host::Insides Host::insides() const {
  Insides shown{0, thread_stats()};
  for (const auto& [id, actor] : actors_)
    if (is_local(actor) && ++shown.actors <= 8)
      shown.counters.push_back(
          {name(id), actor.count, {{std::to_string(actor.count), core::kNobody, actor.count}}});
  return shown;
}

core::RoleInfo Host::role_info() const {
  const bool moving = std::any_of(actors_.begin(), actors_.end(), [](const auto& entry) {
    return entry.second.leaving.has_value();
  });
  return {moving ? "moving" : supervisor_.gave_up() ? "stopped" : "host"};
}

}  // namespace actors
