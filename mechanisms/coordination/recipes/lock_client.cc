#include "mechanisms/coordination/recipes/lock_client.h"

#include "mechanisms/core/check.h"

namespace coordination {

LockClient::LockClient(const core::Roster& roster, const Settings& settings, Durable)
    : id_(roster.self),
      names_(roster.names),
      services_(roster.servers()),
      settings_(settings),
      session_(services_, 0) {
  CHECK(!services_.empty());
}

void LockClient::on_settings(Step& step, const Settings& settings) {
  settings_ = settings;
  session_.set(settings.session);
  if (settings_.active && stage_ == Stage::idle) become_idle(step);
}

void LockClient::become_idle(Step& step) {
  stage_ = Stage::idle;
  lock_node_.clear();
  // Otherwise it would hold its first lock forever.
  if (!std::exchange(retained_nodes_, {}).empty()) session_.close(step);
  if (settings_.active) step.set_timer(TimerKind::queue_up, settings_.think);
}

void LockClient::request_lock(Step& step) {
  if (session_.session_id() == 0)
    session_.open(step, settings_.session,
                  static_cast<SessionId>(id_) << kSessionBits | step.numbers->take());
  std::uint64_t first = step.rng->below(settings_.locks);
  second_.clear();
  if (settings_.nesting != NestedLockMode::none && settings_.recipe == Recipe::lock &&
      settings_.locks > 1) {
    std::uint64_t second = (first + 1 + step.rng->below(settings_.locks - 1)) % settings_.locks;
    if (settings_.nesting == NestedLockMode::ascending && second < first) std::swap(first, second);
    second_ = "/locks/L" + std::to_string(1 + second);
  }
  lock_ = "/locks/L" + std::to_string(1 + first);
  reads_ = settings_.recipe == Recipe::read_write_lock && step.rng->chance(settings_.readers);
  queued_ = step.now;
  create_lock_node(step);
}

void LockClient::create_lock_node(Step& step) {
  stage_ = Stage::queueing;
  Change create{ChangeType::create, lock_ + "/" + std::string(reads_ ? kReader : kWriter),
                names_.of(id_)};
  create.ephemeral = create.sequential = true;
  session_.submit(step, std::vector<Change>{std::move(create)});
}

// A client that watches the whole queue rereads it on every change, so each departure from a queue
// of n causes n reads: the herd effect.
void LockClient::list_queue(Step& step) {
  stage_ = Stage::looking;
  const bool by_number =
      settings_.recipe == Recipe::semaphore || settings_.recipe == Recipe::barrier;
  session_.submit(step, Read{.line = {},
                             .path = lock_,
                             .sync = false,
                             .list = true,
                             .watch = settings_.watch_all || by_number,
                             .at = 0});
}

void LockClient::on_message(Step& step, core::NodeId from, const SessionReply& m) {
  const auto answer = session_.on_receive(step, from, m);
  const bool changed = !session_.take_events().empty();
  if (answer && (answer->status == Status::expired || answer->status == Status::denied)) {
    if (holds_lock()) return on_lock_lost(step, "its session has ended");
    return become_idle(step);
  }
  if (answer) on_answer(step, *answer);
  // The awaited change may have happened before the reply that set the watch arrived.
  if (changed && stage_ == Stage::waiting) list_queue(step);
}

void LockClient::on_answer(Step& step, const SessionReply& m) {
  switch (stage_) {
    case Stage::queueing:
      if (m.status == Status::no_node) {
        stage_ = Stage::making;
        return session_.submit(step, std::vector<Change>{{ChangeType::put, lock_}});
      }
      if (m.status != Status::ok || m.done.empty()) {
        step.refuse("cannot queue up: " + std::string(core::name_of(m.status)));
        return become_idle(step);
      }
      lock_node_ = m.done.front().path;
      token_ = m.done.front().stat.created;
      return list_queue(step);
    case Stage::making:
      return create_lock_node(step);
    case Stage::looking:
      return m.found ? on_queue_listed(step, *m.found) : become_idle(step);
    case Stage::asking:
      if (m.status == Status::ok) stage_ = Stage::waiting;
      else list_queue(step);
      return;
    case Stage::announcing:
      if (m.status != Status::ok || m.done.empty()) return release_lock(step);
      retained_nodes_.push_back(m.done.back().path);
      stage_ = Stage::checking;
      return session_.submit(
          step,
          Read{.line = {}, .path = "/waits", .sync = false, .list = true, .watch = false, .at = 0});
    case Stage::checking:
      return m.found ? check_deadlock(step, *m.found) : release_lock(step);
    case Stage::leaving:
      return become_idle(step);
    default:
      return;
  }
}

void LockClient::on_queue_listed(Step& step, const ReadResult& queue) {
  const QueueStatus turn =
      queue_status(std::string(base_name(lock_node_)), queue.children, queue.stat.came,
                   settings_.recipe, std::max(settings_.permits, 1u));
  if (!turn.there) return become_idle(step);
  if (turn.go) return second_.empty() ? on_lock_acquired(step) : request_second_lock(step);
  if (settings_.watch_all || turn.wait_for.empty()) {
    stage_ = Stage::waiting;
    return;
  }
  stage_ = Stage::asking;
  session_.submit(step, Read{.line = {},
                             .path = lock_ + "/" + turn.wait_for,
                             .sync = false,
                             .list = false,
                             .watch = true,
                             .at = 0});
}

void LockClient::request_second_lock(Step& step) {
  Change wait{ChangeType::create, "/waits/" + wait_edge_name(base_name(lock_), base_name(second_))};
  wait.ephemeral = wait.sequential = true;
  step.log("holds " + std::string(base_name(lock_)) + ", wants " + std::string(base_name(second_)));
  retained_nodes_ = {std::exchange(lock_node_, "")};
  lock_ = std::exchange(second_, "");
  if (settings_.nesting != NestedLockMode::detect) return create_lock_node(step);
  stage_ = Stage::announcing;
  session_.submit(step, std::vector<Change>{{ChangeType::put, "/waits"}, std::move(wait)});
}

void LockClient::check_deadlock(Step& step, const ReadResult& waits) {
  if (!closes_cycle(base_name(retained_nodes_.back()), waits.children))
    return create_lock_node(step);
  step.log("backs off: waiting for " + std::string(base_name(lock_)) + " would be a deadlock");
  step.count(kDeadlocks);
  release_lock(step);
}

void LockClient::on_lock_acquired(Step& step) {
  stage_ = Stage::holding;
  ++acquired_;
  step.count(kAcquired);
  step.timing(kWait, core::to_ms(step.now - queued_));
  step.set_timer(TimerKind::let_go, settings_.hold);
  check_lease(step);
}

core::Time LockClient::lease_end() const {
  const auto& lease = session_.lease();
  if (!settings_.check_lease) return core::Time::max();
  if (!lease) return core::Time::min();  // A skewed clock may read earlier than the start.
  if (settings_.flaws.trust_service_clock) return lease->ends;
  // By its own clock, which may run slow while the service's runs fast.
  const double share = (1 - settings_.max_drift) / (1 + settings_.max_drift);
  return lease->sent + core::Duration(static_cast<core::Duration::rep>(
                           static_cast<double>(lease->length.count()) * share));
}

void LockClient::check_lease(Step& step) {
  if (session_.lease() && step.now >= lease_end())
    return on_lock_lost(step, "its session may have ended");
  step.set_timer(TimerKind::check_lease, settings_.check_every);
}

void LockClient::release_lock(Step& step) {
  step.cancel_timer(TimerKind::check_lease);
  step.cancel_timer(TimerKind::let_go);
  stage_ = Stage::leaving;
  if (!lock_node_.empty()) retained_nodes_.push_back(lock_node_);
  std::vector<Change> changes;
  for (const std::string& path : std::exchange(retained_nodes_, {}))
    changes.push_back({ChangeType::remove, path});
  session_.submit(step, std::move(changes));
}

// It does not know who holds the lock now. A new session is independent of whatever this one left
// behind.
void LockClient::on_lock_lost(Step& step, const std::string& why) {
  step.log("loses " + std::string(base_name(lock_)) + ": " + why);
  step.count(kLost);
  ++lost_;
  step.cancel_timer(TimerKind::check_lease);
  step.cancel_timer(TimerKind::let_go);
  session_.close(step);
  become_idle(step);
}

void LockClient::on_timer(Step& step, core::Timer<TimerKind> timer) {
  switch (timer.kind) {
    case TimerKind::queue_up:
      if (stage_ == Stage::idle && settings_.active) request_lock(step);
      return;
    case TimerKind::check_lease:
      return holds_lock() ? check_lease(step) : void();
    case TimerKind::let_go:
      return holds_lock() ? release_lock(step) : void();
  }
}

std::string LockClient::on_admin_command(Step& step, std::string_view command_line) {
  if (command_line != "release") return clients::format_expected_commands(kAdminCommands);
  if (!holds_lock()) return "it does not hold a lock";
  release_lock(step);
  return "";
}

core::RoleInfo LockClient::role_info() const {
  if (holds_lock()) return {"holder", token_};
  return {stage_ == Stage::idle || stage_ == Stage::leaving ? "idle" : "waiting", 0};
}

LockClient::Insides LockClient::insides() const {
  return {std::string(base_name(lock_)),
          std::string(base_name(lock_node_)),
          holds_lock() ? token_ : 0,
          acquired_,
          lost_,
          session_.session_id(),
          session_.server()};
}

std::string LockClient::Invariants::after(std::span<const LockClient* const> nodes,
                                          std::size_t stepped, const core::GroundTruth& truth) {
  const bool promised = clocks_are_steady(nodes, truth);
  const LockClient* const lock_client = nodes[stepped];
  const auto believes = [&](const LockClient* client) {
    return client != nullptr && client->settings_.recipe == Recipe::lock &&
           client->settings_.check_lease && client->assumes_lock_at(truth.clock(client->id_));
  };
  if (!promised || !believes(lock_client)) return "";
  for (const LockClient* other : nodes)
    if (other != lock_client && believes(other) && other->lock_ == lock_client->lock_)
      return lock_client->names_.display_name(lock_client->id_) + " and " +
             other->names_.display_name(other->id_) + " both have the lock " +
             std::string(base_name(lock_client->lock_));
  return "";
}

// Setting a clock, or drift beyond the allowed rate, voids all leases measured by that clock.
bool LockClient::Invariants::clocks_are_steady(std::span<const LockClient* const> nodes,
                                               const core::GroundTruth& truth) {
  core::Duration longest{};
  const auto look_at = [&](core::NodeId node, double max_drift) {
    const std::uint64_t set = truth.clock_change_count(node);
    const double drift = static_cast<double>(std::abs(truth.drift_ppm(node))) / 1e6;
    if (std::exchange(times_set_[node], set) != set || drift > max_drift) disturbed_ = truth.now();
  };
  for (const LockClient* client : nodes) {
    if (client == nullptr) continue;
    look_at(client->id_, client->settings_.max_drift);
    for (const core::NodeId service : client->services_)
      look_at(service, client->settings_.max_drift);
    longest = std::max(longest, client->settings_.session.session_timeout);
  }
  return !disturbed_ || truth.now() > *disturbed_ + 2 * longest;
}

}  // namespace coordination
