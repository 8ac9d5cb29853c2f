// A session's thread: it executes requests, advances time in slices, and reports its progress.
#include "labs/engine/session/worker.h"

#include <time.h>

#include <algorithm>
#include <utility>

#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/world/loopback/loopback.h"

namespace session {
namespace {

constexpr auto kPublish = std::chrono::milliseconds(5);
constexpr auto kCostly = std::chrono::milliseconds(2);
constexpr auto kMeasure = std::chrono::milliseconds(200);
core::Duration thread_cpu_time() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

record::RunHeader header_of(const SessionConfig& origin, const world::World& world) {
  record::RunHeader header;
  header.program = origin.program;
  header.lab = origin.lab.name;
  header.lab_text = origin.lab.text;
  header.world = origin.loopback ? "loopback" : "simulated";
  header.seed = origin.seed;
  header.settings = origin.settings;
  header.nodes = world.nodes();
  return header;
}

}  // namespace

void StatusObserver::on_event(const record::Event& event, core::BytesView body) {
  switch (event.kind) {
    case record::EventKind::violation:
      if (violated) break;
      violated = event.at;
      violation.assign(body.begin(), body.end());
      break;
    case record::EventKind::command:
      own_commands += event.type == 0;
      break;
    case record::EventKind::deliver:
      ++deliveries;
      break;
    default:
      break;
  }
}

Session::Worker::Worker(const SessionConfig& origin, std::optional<ForkHistory> past)
    : past_(std::move(past)),
      first_step_(std::min(origin.first_step, origin.lab.steps.size())),
      limit_(origin.lab.limit) {
  world::System system = origin.lab.system;
  guide::apply_settings(system, origin.settings);
  if (origin.loopback) {
    // A recorded run keeps its disks next to its file.
    auto loopback = std::make_unique<world::LoopbackWorld>(
        system, origin.seed, origin.path.empty() ? "" : origin.path + ".disks");
    gateways_.emplace(*loopback, system.gateway);
    world_ = std::move(loopback);
  } else {
    auto simulated = std::make_unique<world::SimulatedWorld>(system, origin.seed);
    simulated_ = simulated.get();
    world_ = std::move(simulated);
  }
  live_ = std::make_shared<record::Recording>(header_of(origin, *world_), origin.memory);
  live_->wall_start(std::chrono::system_clock::now());
  recording_ = live_;
  facts_ = std::make_unique<guide::LabState>(world_->nodes());
  const bool is_challenge = origin.challenge && *origin.challenge < origin.lab.challenges.size();
  const auto* const challenge = is_challenge ? &origin.lab.challenges[*origin.challenge] : nullptr;
  facts_->limit_retention(guide::retention_for(origin.lab, challenge));
  lesson_.emplace(origin.lab, *facts_);
  if (is_challenge) attempt_.emplace(*challenge, origin.seed, *facts_);
  if (origin.path.empty()) spill_ = std::make_unique<record::Spill>(*live_);
  else
    store_ = std::make_unique<record::RunStore>(
        *live_, origin.path,
        record::RunStore::Options{.space = origin.disk_space,
                                  .tables = outcome::make_table_builder});
  world_->add_listener(facts_.get());
  world_->add_listener(live_.get());
  world_->add_listener(&witness_);
  if (attempt_ && attempt_->status().incident) world_->add_listener(&symptoms_.emplace(*live_));
  if (past_ || first_step_ > 0) rebuilding_ = 0;
  status_.live = status_.working = true;
  status_.rebuilding = rebuilding_;
  // Before the world starts, the status must already show the challenge rather than the lab's first
  // step, and the run file.
  if (attempt_) status_.attempt = attempt_->status();
  status_.file = store_ ? store_->status() : spill_->status();
  thread_ = std::thread([this] { main_loop(); });
}

Session::Worker::Worker(std::shared_ptr<const record::Recording> loaded, std::string path)
    : path_(std::move(path)), recording_(std::move(loaded)) {
  try {
    status_.now = recording_->end();
  } catch (const record::BadRun& bad) {
    status_.trouble = bad.what();
  }
  status_.events = status_.stored = recording_->size();
  thread_ = std::thread([this] {
    scan_recording();
    bookmark_save_loop();
  });
}

Session::Worker::~Worker() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void Session::Worker::post_request(Request wanted) {
  if (!live_) return;
  {
    const std::lock_guard lock(mutex_);
    const bool until = std::holds_alternative<RunUntil>(wanted);
    if (until && unseen_stop_) return;
    // The window sends a new target time every frame, and only the latest counts.
    if (until && !requests_.empty() && std::holds_alternative<RunUntil>(requests_.back()))
      requests_.pop_back();
    requests_.push_back(std::move(wanted));
    status_.working = true;
    ++status_.version;
    has_requests_ = true;
  }
  wake_.notify_all();
}

Status Session::Worker::status() {
  const std::lock_guard lock(mutex_);
  // The reason for the pause counts as reported once it is published.
  if (!status_.working) unseen_stop_ = false;
  return status_;
}

void Session::Worker::on_change(std::function<void()> call) {
  const std::lock_guard lock(mutex_);
  on_change_ = std::move(call);
}

void Session::Worker::main_loop() {
  try {
    if (past_) replay_history();
    else start_world();
  } catch (const std::exception& error) {
    stop_with_error(error.what());
    const std::lock_guard lock(mutex_);
    why_no_past_ = error.what();
  }
  past_.reset();
  rebuilding_ = 1;
  noticed_violation_ = witness_.violated.has_value();
  while (!ended_) {
    try {
      process_requests();
      apply_due_commands();
      if (can_advance()) run_slice();
      if (!can_advance()) evaluate_on_pause();
    } catch (const std::exception& error) {
      stop_with_error(error.what());
    }
    if (can_advance()) {
      publish_if_due();
    } else {
      publish_status();
      wait_for_request();
    }
  }
}

void Session::Worker::start_world() {
  measured_ = WallClock::now();
  if (!run_due_events()) return;
  facts_->advance_time(world_->now());
  lesson_->begin(attempt_ ? static_cast<std::size_t>(-1) : 0);
  lesson_->evaluate_step();
  update_challenge_attempt();
  run_earlier_steps();
}

// A user who resumes a lab finds the cluster as the earlier steps leave it.
void Session::Worker::run_earlier_steps() {
  for (std::size_t step = 0; step < first_step_; ++step) {
    if (!fast_forward_step()) return;
    lesson_->next_step();
    rebuilding_ = static_cast<double>(step + 1) / static_cast<double>(first_step_ + 1);
  }
  lesson_->evaluate_step();
}

// Uses the step's own commands, as run_lab does. False: the session ended meanwhile.
bool Session::Worker::fast_forward_step() {
  const core::Time begin = world_->now();
  lesson_->schedule_commands();
  for (;;) {
    apply_due_commands();
    if (lesson_->evaluate_step() ||
        (!lesson_->next_command_time() && world_->now() >= begin + limit_))
      return true;
    core::Time end = world_->now() + kSlice;
    if (const auto due = next_command_time()) end = std::min(end, *due);
    if (simulated_ == nullptr) world_->run_until(end);
    else simulated_->run_until(end, [this] { return ended_.load(std::memory_order_relaxed); });
    if (ended_) return false;
    facts_->advance_time(world_->now());
    publish_if_due();
  }
}

// An exception may have been thrown in the middle of a step, so the world's state is unknown.
void Session::Worker::stop_with_error(const std::string& why) {
  error_ = why;
  dead_ = true;
}

void Session::Worker::process_requests() {
  while (has_requests_) {
    Request next;
    {
      const std::lock_guard lock(mutex_);
      has_requests_ = !requests_.empty();
      if (requests_.empty() || ended_) return;
      next = std::move(requests_.front());
      requests_.pop_front();
    }
    std::visit(*this, next);
    check_for_violation();
  }
}

void Session::Worker::operator()(const RunUntil& until) {
  steps_.clear();
  step_begun_ = false;
  target_ = until.target;
}

void Session::Worker::operator()(StepUnit unit) {
  if (dead_) return;
  target_ = world_->now();
  steps_.push_back(unit);
}

// A command runs after everything due at its time, so that the commands and their times alone
// reproduce the run. False: the session ended meanwhile.
bool Session::Worker::run_due_events() {
  if (simulated_)
    return simulated_->run_until(world_->now(),
                                 [this] { return ended_.load(std::memory_order_relaxed); });
  world_->run_until(world_->now());
  return true;
}

void Session::Worker::operator()(const world::Command& command) {
  if (challenge_allows({command})) apply(command);
}

// Enforces a challenge's rules. All commands of one gesture count as one.
bool Session::Worker::challenge_allows(const std::vector<world::Command>& gesture) {
  for (const auto& command : gesture) {
    const std::string why =
        attempt_ ? attempt_->why_forbidden(command, *world_, user_action_count()) : "";
    if (why.empty()) continue;
    refused_.push_back({world_->now(), world::command_text(command), why});
    return false;
  }
  return true;
}

std::size_t Session::Worker::user_action_count() const {
  std::size_t given = witness_.own_commands;
  for (const auto& gesture : past_ ? past_->gestures : gestures_)
    if (gesture.first < witness_.own_commands)
      given -= std::min(gesture.count, witness_.own_commands - gesture.first) - 1;
  return given;
}

// True: it has just been won or lost.
bool Session::Worker::update_challenge_attempt() {
  if (!attempt_ || !attempt_->update(*facts_, user_action_count())) return false;
  if (symptoms_) world_->remove_listener(&*symptoms_);
  return true;
}

void Session::Worker::apply(const world::Command& command) {
  try {
    if (dead_) throw world::BadCommand("the run has stopped: " + error_);
    if (!run_due_events()) return;
  } catch (const world::BadCommand& bad) {
    if (!dead_) stop_with_error(bad.what());  // Simulated time is stuck.
    refused_.push_back({world_->now(), world::command_text(command), bad.what()});
    return;
  }
  try {
    facts_->advance_time(world_->now());
    const Act act = lesson_->before_command(command, *world_);
    world_->apply(command);
    lesson_->on_command(command, act);
    if (attempt_) attempt_->on_command(command, world_->now());
  } catch (const world::BadCommand& bad) {
    refused_.push_back({world_->now(), world::command_text(command), bad.what()});
  }
  facts_->advance_time(world_->now());
}

void Session::Worker::operator()(const OpenGateway& gateway) {
  try {
    if (!gateways_)
      throw world::BadCommand("a gateway needs real sockets, but this run is simulated");
    gateways_->open(gateways::parse_open_request(gateway.where));
  } catch (const std::exception& why) {
    refused_.push_back({world_->now(), "gateway " + gateway.where, why.what()});
  }
}

void Session::Worker::operator()(const CloseGateway& gateway) {
  if (gateways_) gateways_->close(gateway.protocol);
}

void Session::Worker::operator()(const ApplyBatch& gesture) {
  if (!challenge_allows(gesture.commands)) return;
  const std::size_t before = witness_.own_commands;
  for (const auto& command : gesture.commands) apply(command);
  if (const auto count = witness_.own_commands - before; count > 1)
    gestures_.push_back({before, count});
}

std::optional<core::Time> Session::Worker::next_command_time() const {
  return attempt_ ? attempt_->next_command_time() : lesson_->next_command_time();
}

void Session::Worker::apply_due_commands() {
  for (auto due = next_command_time(); due && *due <= world_->now() && !ended_;
       due = next_command_time()) {
    apply(attempt_ ? attempt_->pop_command() : lesson_->pop_command());
    check_for_violation();
  }
}

void Session::Worker::run_slice() {
  if (!steps_.empty()) {
    if (single_step(steps_.front())) {
      steps_.pop_front();
      step_begun_ = false;
    }
    target_ = world_->now();
  } else {
    core::Time end = std::min(world_->now() + kSlice, target_);
    if (const auto due = next_command_time()) end = std::min(end, *due);
    advance_to(end);
  }
  facts_->advance_time(world_->now());
  evaluate_goals();
  check_for_violation();
}

// Called after each slice. A percentile of a million samples, or a linearizability check of a long
// history, is slow; the world then runs for four times as long before the next evaluation.
void Session::Worker::evaluate_goals() {
  const auto began = WallClock::now();
  unjudged_ = began < check_again_;
  if (unjudged_) return;
  const bool before = std::exchange(judging_seems_costly_, false);
  const auto used = before ? thread_cpu_time() : core::Duration{};
  if (update_challenge_attempt() || (lesson_->evaluate_step() && stop_when_done_)) auto_pause();
  // Wall time includes waiting for other threads, so the second time the work itself is measured.
  judging_seems_costly_ = WallClock::now() - began > kCostly;
  if (!before || !judging_seems_costly_) return;
  if (const auto took = thread_cpu_time() - used; took > kCostly)
    check_again_ = WallClock::now() + 4 * took;
}

void Session::Worker::advance_to(core::Time end) {
  if (auto* const loopback = dynamic_cast<world::LoopbackWorld*>(world_.get()))
    return loopback->run_until(end, [this] { return should_yield(); });
  simulated_->run_until(end, [&, n = 0u, late = WallClock::now() + kWallSlice]() mutable {
    if (witness_.violated && !noticed_violation_) return true;
    return ++n % kSeldom == 0 && (should_yield() || WallClock::now() >= late);
  });
}

// True if the requested step has happened, or nothing is left to happen.
bool Session::Worker::single_step(StepUnit unit) {
  const auto count = [&] {
    return unit == StepUnit::event ? world_->event_count() : witness_.deliveries;
  };
  if (!std::exchange(step_begun_, true)) step_from_ = count();
  if (!simulated_) {
    advance_to(world_->now() + std::chrono::milliseconds(1));
    return count() > step_from_;
  }
  const auto late = WallClock::now() + kWallSlice;
  // The lab's own commands run at their time, even if nothing happens until then.
  if (const auto due = next_command_time()) {
    simulated_->run_until(*due, [&, n = 0u]() mutable {
      return count() > step_from_ ||
             (++n % kSeldom == 0 && (should_yield() || WallClock::now() >= late));
    });
    return count() > step_from_;
  }
  for (unsigned n = 1; count() == step_from_; ++n) {
    if (!simulated_->run_one()) return true;
    if (n % kSeldom == 0 && (should_yield() || WallClock::now() >= late))
      return count() > step_from_;
  }
  return true;
}

// A paused world must show the current state of its conditions.
void Session::Worker::evaluate_on_pause() {
  if (!unjudged_) return;
  check_again_ = {};
  evaluate_goals();
}

// Checks whether an invariant was just violated.
void Session::Worker::check_for_violation() {
  if (!witness_.violated || noticed_violation_) return;
  noticed_violation_ = true;
  if (stop_at_violation_) auto_pause();
}

// Earlier requests to continue were made without knowing about this pause.
void Session::Worker::auto_pause() {
  (*this)(RunUntil{world_->now()});
  const std::lock_guard lock(mutex_);
  unseen_stop_ = true;
  std::erase_if(requests_,
                [](const Request& request) { return std::holds_alternative<RunUntil>(request); });
}

// Waits for a request, and meanwhile keeps reporting the progress of storing.
void Session::Worker::wait_for_request() {
  const bool storing = store_ && store_->stored_rows() < live_->size();
  std::unique_lock lock(mutex_);
  const auto ready = [this] { return ended_ || !requests_.empty(); };
  if (storing || speed_ > 0) {
    wake_.wait_for(lock, std::chrono::milliseconds(100), ready);
    return;
  }
  wake_.wait(lock, ready);
  measured_ = WallClock::now();
}

void Session::Worker::measure_speed(Status& status) {
  const auto now = WallClock::now();
  if (const std::chrono::duration<double> passed = now - measured_; passed >= kMeasure) {
    speed_ = std::chrono::duration<double>(world_->now() - measured_now_).count() / passed.count();
    events_per_second_ =
        static_cast<double>(world_->event_count() - measured_events_) / passed.count();
    measured_ = now;
    measured_now_ = world_->now();
    measured_events_ = world_->event_count();
  }
  status.speed = speed_;
  status.top_speed = top_speed_.update(now, world_->now(), simulated_ && can_advance());
  status.events_per_second = events_per_second_;
}

void Session::Worker::publish_if_due() {
  if (WallClock::now() - published_ >= kPublish) publish_status();
}

void Session::Worker::publish_status() {
  published_ = WallClock::now();
  Status next;
  next.now = world_->now();
  next.events = world_->event_count();
  next.live = true;
  next.rebuilding = rebuilding_;
  next.violated = witness_.violated;
  next.violation = witness_.violation;
  next.guide = lesson_->status();
  if (attempt_) next.attempt = attempt_->status();
  next.refused = refused_;
  next.own_commands = witness_.own_commands;
  next.replayed_commands = replayed_commands_;
  next.gestures = gestures_;
  if (gateways_) next.gateways = gateways_->status();
  next.file = store_ ? store_->status() : spill_->status();
  next.trouble = !error_.empty() ? error_
                 : store_        ? store_->error_message()
                                 : spill_->error_message();
  if (store_) next.stored = store_->stored_rows();
  if (std::string notice = store_ ? store_->take_repair_notice() : ""; !notice.empty())
    notices_.push_back(std::move(notice));
  next.notices = notices_;
  measure_speed(next);
  std::function<void()> call;
  {
    const std::lock_guard lock(mutex_);
    next.version = status_.version + 1;
    next.working = rebuilding_ < 1 || can_advance() || !requests_.empty();
    status_ = std::move(next);
    begun_ = lesson_->step_starts();
    call = on_change_;
  }
  if (call) call();
}

// A loaded run is static, so its Status is computed once.
void Session::Worker::scan_recording() {
  std::string trouble;
  try {
    for (std::size_t row = 0; row < recording_->size() && !ended_; row += record::kChunkRows)
      recording_->visit(row, std::min(row + record::kChunkRows, recording_->size()),
                        [&](const record::Event& event, core::BytesView body) {
                          witness_.on_event(event, body);
                        });
  } catch (const record::BadRun& bad) {
    trouble = bad.what();
  }
  std::function<void()> call;
  {
    const std::lock_guard lock(mutex_);
    status_.violated = witness_.violated;
    status_.violation = witness_.violation;
    status_.own_commands = witness_.own_commands;
    if (!trouble.empty()) status_.trouble = trouble;
    ++status_.version;
    call = on_change_;
  }
  if (call) call();
}

void Session::Worker::bookmarks_changed() {
  {
    const std::lock_guard lock(mutex_);
    bookmarks_changed_ = true;
    ++status_.version;
  }
  wake_.notify_all();
}

// Saves bookmarks until the session ends, including the last change.
void Session::Worker::bookmark_save_loop() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return ended_ || bookmarks_changed_; });
    if (!std::exchange(bookmarks_changed_, false)) return;
    if (path_.empty()) continue;
    lock.unlock();
    std::string trouble;
    try {
      record::save_bookmarks(path_, *recording_->bookmarks());
    } catch (const std::exception& error) {
      trouble = error.what();
    }
    lock.lock();
    if (trouble.empty()) continue;
    status_.refused.push_back({status_.now, "bookmark", "not saved in the file: " + trouble});
    ++status_.version;
    if (const auto call = on_change_; call) {
      lock.unlock();
      call();
      lock.lock();
    }
  }
}

}  // namespace session
