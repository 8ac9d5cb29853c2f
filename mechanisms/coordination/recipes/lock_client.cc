#include "mechanisms/coordination/recipes/lock_client.h"

#include "mechanisms/core/check.h"
#include "mechanisms/core/fingerprint.h"

namespace coordination {

LockClient::LockClient(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self),
      names_(roster.names),
      services_(roster.upstream.empty() ? std::vector<core::NodeId>{} : roster.upstream[0].nodes),
      stores_(roster.upstream.size() < 2 ? std::vector<core::NodeId>{} : roster.upstream[1].nodes),
      settings_(settings),
      session_(services_, 0) {
  CHECK(!services_.empty());
}

void LockClient::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  session_.set(settings.session);
  if (settings_.active && stage_ == Stage::idle) rest(step);
}

void LockClient::rest(Step& step) {
  stage_ = Stage::idle;
  own_.clear();
  if (!std::exchange(kept_, {}).empty()) session_.close(step);  // Otherwise it would hold its first lock forever.
  if (settings_.active) step.set_timer(Alarm::queue_up, settings_.think);
}

void LockClient::queue_up(Step& step) {
  if (session_.session() == 0)
    session_.open(step, settings_.session, static_cast<SessionId>(id_) << kSessionBits | step.numbers->take());
  std::uint64_t first = step.rng->below(settings_.locks);
  second_.clear();
  if (settings_.nesting != Nesting::none && settings_.recipe == Recipe::lock && settings_.locks > 1) {
    std::uint64_t second = (first + 1 + step.rng->below(settings_.locks - 1)) % settings_.locks;
    if (settings_.nesting == Nesting::ascending && second < first) std::swap(first, second);
    second_ = "/locks/L" + std::to_string(1 + second);
  }
  lock_ = "/locks/L" + std::to_string(1 + first);
  reads_ = settings_.recipe == Recipe::read_write_lock && step.rng->chance(settings_.readers);
  queued_ = step.now;
  create_own(step);
}

void LockClient::create_own(Step& step) {
  stage_ = Stage::queueing;
  Change create{Verb::create, lock_ + "/" + std::string(reads_ ? kReader : kWriter), names_.of(id_)};
  create.ephemeral = create.sequential = true;
  session_.ask(step, std::vector<Change>{std::move(create)});
}

// A client that watches the whole queue rereads it on every change, so each departure from a queue of n causes n reads: the herd
// effect.
void LockClient::look(Step& step) {
  stage_ = Stage::looking;
  const bool by_number = settings_.recipe == Recipe::semaphore || settings_.recipe == Recipe::barrier;
  session_.ask(step, Read{{}, lock_, false, true, settings_.herd || by_number, 0});
}

void LockClient::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  const auto answer = session_.hear(step, from, m);
  const bool changed = !session_.take_events().empty();
  if (answer && (answer->status == Status::expired || answer->status == Status::denied)) {
    if (holds()) return lose(step, "its session has ended");
    return rest(step);
  }
  if (answer) on_answer(step, *answer);
  // The awaited change may have happened before the reply that set the watch arrived.
  if (changed && stage_ == Stage::waiting) look(step);
}

void LockClient::on_answer(Step& step, const SessionReply& m) {
  switch (stage_) {
    case Stage::queueing:
      if (m.status == Status::no_node) {
        stage_ = Stage::making;
        return session_.ask(step, std::vector<Change>{{Verb::put, lock_}});
      }
      if (m.status != Status::ok || m.done.empty()) {
        step.refuse("cannot queue up: " + std::string(core::name_of(m.status)));
        return rest(step);
      }
      own_ = m.done.front().path;
      token_ = m.done.front().stat.created;
      return look(step);
    case Stage::making:
      return create_own(step);
    case Stage::looking:
      return m.found ? take_turn(step, *m.found) : rest(step);
    case Stage::asking:
      if (m.status == Status::ok) stage_ = Stage::waiting;
      else look(step);
      return;
    case Stage::announcing:
      if (m.status != Status::ok || m.done.empty()) return let_go(step);
      kept_.push_back(m.done.back().path);
      stage_ = Stage::checking;
      return session_.ask(step, Read{{}, "/waits", false, true, false, 0});
    case Stage::checking:
      return m.found ? check_waits(step, *m.found) : let_go(step);
    case Stage::leaving:
      return rest(step);
    default:
      return;
  }
}

void LockClient::take_turn(Step& step, const Found& queue) {
  const Turn turn =
      turn_of(std::string(name_in(own_)), queue.children, queue.stat.came, settings_.recipe, std::max(settings_.places, 1u));
  if (!turn.there) return rest(step);
  if (turn.go) return second_.empty() ? hold(step) : take_second(step);
  if (settings_.herd || turn.wait_for.empty()) {
    stage_ = Stage::waiting;
    return;
  }
  stage_ = Stage::asking;
  session_.ask(step, Read{{}, lock_ + "/" + turn.wait_for, false, false, true, 0});
}

void LockClient::take_second(Step& step) {
  Change wait{Verb::create, "/waits/" + wait_name(name_in(lock_), name_in(second_))};
  wait.ephemeral = wait.sequential = true;
  step.log("holds " + std::string(name_in(lock_)) + ", wants " + std::string(name_in(second_)));
  kept_ = {std::exchange(own_, "")};
  lock_ = std::exchange(second_, "");
  if (settings_.nesting != Nesting::detect) return create_own(step);
  stage_ = Stage::announcing;
  session_.ask(step, std::vector<Change>{{Verb::put, "/waits"}, std::move(wait)});
}

void LockClient::check_waits(Step& step, const Found& waits) {
  if (!closes_cycle(name_in(kept_.back()), waits.children)) return create_own(step);
  step.log("backs off: waiting for " + std::string(name_in(lock_)) + " would be a deadlock");
  step.count(kDeadlocks);
  let_go(step);
}

void LockClient::hold(Step& step) {
  stage_ = Stage::holding;
  ++acquired_;
  step.count(kAcquired);
  step.timing(kWait, core::in_ms(step.now - queued_));
  step.set_timer(Alarm::let_go, settings_.hold);
  write(step);
}

core::Time LockClient::lease_end() const {
  const auto& lease = session_.lease();
  if (!settings_.check_lease) return core::Time::max();
  if (!lease) return core::Time::min();  // A skewed clock may read earlier than the start.
  if (settings_.flaws.trust_service_clock) return lease->ends;
  // By its own clock, which may run slow while the service's runs fast.
  const double share = (1 - settings_.max_drift) / (1 + settings_.max_drift);
  return lease->sent + core::Duration(static_cast<core::Duration::rep>(static_cast<double>(lease->length.count()) * share));
}

void LockClient::write(Step& step) {
  if (session_.lease() && step.now >= lease_end()) return lose(step, "its session may have ended");
  step.set_timer(Alarm::write, settings_.write_every);
  const bool sure = session_.lease().has_value() || !settings_.check_lease;
  if (stores_.empty() || reads_ || !sure) return;
  const std::string file(name_in(lock_));
  step.send(stores_[core::fingerprint(0, file) % stores_.size()],
            WriteFile{++last_write_, file, token_, names_.of(id_) + "." + std::to_string(last_write_)});
}

void LockClient::on_message(Step& step, core::NodeId, const FileWritten& m) {
  if (holds() && !m.accepted && m.newest > token_) lose(step, "another client has written since");
}

void LockClient::let_go(Step& step) {
  step.cancel_timer(Alarm::write), step.cancel_timer(Alarm::let_go);
  stage_ = Stage::leaving;
  if (!own_.empty()) kept_.push_back(own_);
  std::vector<Change> changes;
  for (const std::string& path : std::exchange(kept_, {})) changes.push_back({Verb::remove, path});
  session_.ask(step, std::move(changes));
}

// It does not know who holds the lock now. A new session is independent of whatever this one left behind.
void LockClient::lose(Step& step, const std::string& why) {
  step.log("loses " + std::string(name_in(lock_)) + ": " + why);
  step.count(kLost);
  ++lost_;
  step.cancel_timer(Alarm::write), step.cancel_timer(Alarm::let_go);
  session_.close(step);
  rest(step);
}

void LockClient::on_timer(Step& step, core::Timer<Alarm> timer) {
  switch (timer.kind) {
    case Alarm::queue_up:
      if (stage_ == Stage::idle && settings_.active) queue_up(step);
      return;
    case Alarm::write:
      return holds() ? write(step) : void();
    case Alarm::let_go:
      return holds() ? let_go(step) : void();
  }
}

std::string LockClient::on_admin_command(Step& step, std::string_view words) {
  if (words != "release") return clients::expected_one_of(kAdminCommands);
  if (!holds()) return "it does not hold a lock";
  let_go(step);
  return "";
}

core::RoleInfo LockClient::role_info() const {
  if (holds()) return {"holder", token_};
  return {stage_ == Stage::idle || stage_ == Stage::leaving ? "idle" : "waiting", 0};
}

LockClient::Insides LockClient::insides() const {
  return {std::string(name_in(lock_)), std::string(name_in(own_)), holds() ? token_ : 0, acquired_, lost_,
          session_.session(),          session_.server()};
}

std::string LockClient::Invariants::after(std::span<const LockClient* const> all, std::size_t stepped,
                                          const core::GroundTruth& truth) {
  const bool promised = clocks_are_even(all, truth);
  const LockClient* const one = all[stepped];
  const auto believes = [&](const LockClient* client) {
    return client != nullptr && client->settings_.recipe == Recipe::lock && client->settings_.check_lease &&
           client->believes_at(truth.clock(client->id_));
  };
  if (!promised || !believes(one)) return "";
  for (const LockClient* other : all)
    if (other != one && believes(other) && other->lock_ == one->lock_)
      return one->names_.in_words(one->id_) + " and " + other->names_.in_words(other->id_) + " both have the lock " +
             std::string(name_in(one->lock_));
  return "";
}

// Setting a clock, or drift beyond the allowed rate, voids all leases measured by that clock.
bool LockClient::Invariants::clocks_are_even(std::span<const LockClient* const> all, const core::GroundTruth& truth) {
  core::Duration longest{};
  const auto look_at = [&](core::NodeId node, double max_drift) {
    const std::uint64_t set = truth.times_set(node);
    const double drift = static_cast<double>(std::abs(truth.drift_ppm(node))) / 1e6;
    if (std::exchange(times_set_[node], set) != set || drift > max_drift) disturbed_ = truth.now();
  };
  for (const LockClient* client : all) {
    if (client == nullptr) continue;
    look_at(client->id_, client->settings_.max_drift);
    for (const core::NodeId service : client->services_) look_at(service, client->settings_.max_drift);
    longest = std::max(longest, client->settings_.session.session_timeout);
  }
  return !disturbed_ || truth.now() > *disturbed_ + 2 * longest;
}

}  // namespace coordination
