// A session's thread: it executes requests, advances time in slices, and reports its progress.
#include "labs/engine/session/worker.h"

#include <time.h>

#include <algorithm>
#include <utility>

#include "labs/engine/record/run_file.h"
#include "labs/engine/world/loopback/loopback.h"

namespace session {
namespace {

constexpr auto kPublish = std::chrono::milliseconds(5);
constexpr auto kCostly = std::chrono::milliseconds(2);
constexpr auto kMeasure = std::chrono::milliseconds(200);
core::Duration used_by_this_thread() {
  timespec used{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

record::RunHeader header_of(const Origin& origin, const world::World& world) {
  record::RunHeader header;
  header.program = origin.program;
  header.lab = origin.lab.name, header.lab_text = origin.lab.text;
  header.world = origin.loopback ? "loopback" : "simulated";
  header.seed = origin.seed, header.settings = origin.settings;
  header.nodes = world.nodes();
  return header;
}

}  // namespace

void Witness::on_event(const record::Event& event, core::BytesView body) {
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

Session::Worker::Worker(const Origin& origin, std::optional<Past> past)
    : past_(std::move(past)), first_step_(std::min(origin.first_step, origin.lab.steps.size())), limit_(origin.lab.limit) {
  world::System system = origin.lab.system;
  guide::apply_settings(system, origin.settings);
  if (origin.loopback) {
    // A recorded run keeps its disks next to its file.
    auto loopback =
        std::make_unique<world::LoopbackWorld>(system, origin.seed, origin.path.empty() ? "" : origin.path + ".disks");
    gateways_.emplace(*loopback, system.gateway);
    world_ = std::move(loopback);
  } else {
    auto simulated = std::make_unique<world::SimulatedWorld>(system, origin.seed);
    simulated_ = simulated.get();
    world_ = std::move(simulated);
  }
  live_ = std::make_shared<record::Recording>(header_of(origin, *world_), origin.memory);
  live_->began(std::chrono::system_clock::now());
  recording_ = live_;
  facts_ = std::make_unique<guide::Facts>(world_->nodes());
  // The window may keep such a world open indefinitely, with real clients connected.
  if (origin.loopback && !guide::checks_promises(origin.lab)) facts_->keep_little();
  lesson_.emplace(origin.lab, *facts_);
  if (origin.challenge && *origin.challenge < origin.lab.challenges.size())
    attempt_.emplace(origin.lab.challenges[*origin.challenge], origin.seed, *facts_);
  if (origin.path.empty()) spill_ = std::make_unique<record::Spill>(*live_);
  else store_ = std::make_unique<record::RunStore>(*live_, origin.path, record::RunStore::Options{.space = origin.disk_space});
  world_->listen(facts_.get());
  world_->listen(live_.get());
  world_->listen(&witness_);
  if (past_ || first_step_ > 0) rebuilding_ = 0;
  status_.live = status_.working = true;
  status_.rebuilding = rebuilding_;
  // Before the world starts, the status must already show the challenge rather than the lab's first step, and the run file.
  if (attempt_) status_.attempt = attempt_->status();
  status_.file = store_ ? store_->status() : spill_->status();
  thread_ = std::thread([this] { work(); });
}

Session::Worker::Worker(std::shared_ptr<const record::Recording> loaded, std::string path)
    : path_(std::move(path)), recording_(std::move(loaded)) {
  try {
    status_.now = recording_->end();
  } catch (const record::BadRun& bad) { status_.trouble = bad.what(); }
  status_.events = status_.stored = recording_->size();
  thread_ = std::thread([this] {
    read_through();
    keep_bookmarks();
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

void Session::Worker::request(Request wanted) {
  if (!live_) return;
  {
    const std::lock_guard lock(mutex_);
    const bool until = std::holds_alternative<Until>(wanted);
    if (until && unseen_stop_) return;
    // The window sends a new target time every frame, and only the latest counts.
    if (until && !requests_.empty() && std::holds_alternative<Until>(requests_.back())) requests_.pop_back();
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

void Session::Worker::work() {
  try {
    if (past_) do_past_again();
    else begin_world();
  } catch (const std::exception& error) {
    fail(error.what());
    const std::lock_guard lock(mutex_);
    why_no_past_ = error.what();
  }
  past_.reset();
  rebuilding_ = 1;
  noticed_violation_ = witness_.violated.has_value();
  while (!ended_) {
    try {
      do_requests();
      give_due();
      if (may_go_on()) go_on();
      if (!may_go_on()) check_at_end();
    } catch (const std::exception& error) { fail(error.what()); }
    if (may_go_on()) {
      publish_now_and_then();
    } else {
      publish();
      wait();
    }
  }
}

void Session::Worker::begin_world() {
  measured_ = Wall::now();
  if (!finish_moment()) return;
  facts_->at(world_->now());
  lesson_->begin(attempt_ ? static_cast<std::size_t>(-1) : 0);
  lesson_->judge();
  check_attempt();
  do_steps_before();
}

// A user who resumes a lab finds the cluster as the earlier steps leave it.
void Session::Worker::do_steps_before() {
  for (std::size_t step = 0; step < first_step_; ++step) {
    if (!do_step_at_once()) return;
    lesson_->next();
    rebuilding_ = static_cast<double>(step + 1) / static_cast<double>(first_step_ + 1);
  }
  lesson_->judge();
}

// Uses the step's own commands, as run_lab does. False: the session ended meanwhile.
bool Session::Worker::do_step_at_once() {
  const core::Time begin = world_->now();
  lesson_->do_commands();
  for (;;) {
    give_due();
    if (lesson_->judge() || (!lesson_->due() && world_->now() >= begin + limit_)) return true;
    core::Time end = world_->now() + kSlice;
    if (const auto due = lesson_->due()) end = std::min(end, *due);
    if (simulated_ == nullptr) world_->run_until(end);
    else simulated_->run_until(end, [this] { return ended_.load(std::memory_order_relaxed); });
    if (ended_) return false;
    facts_->at(world_->now());
    publish_now_and_then();
  }
}

// An exception may have been thrown in the middle of a step, so the world's state is unknown.
void Session::Worker::fail(const std::string& why) {
  trouble_ = why;
  dead_ = true;
}

void Session::Worker::do_requests() {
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
    look();
  }
}

void Session::Worker::operator()(const Until& until) {
  steps_.clear();
  step_begun_ = false;
  target_ = until.target;
}

void Session::Worker::operator()(Unit unit) {
  if (dead_) return;
  target_ = world_->now();
  steps_.push_back(unit);
}

// A command runs after everything due at its time, so that the commands and their times alone reproduce the run. False: the
// session ended meanwhile.
bool Session::Worker::finish_moment() {
  if (simulated_) return simulated_->run_until(world_->now(), [this] { return ended_.load(std::memory_order_relaxed); });
  world_->run_until(world_->now());
  return true;
}

void Session::Worker::operator()(const world::Command& command) {
  if (allows({command})) apply(command);
}

// Enforces a challenge's rules. All commands of one gesture count as one.
bool Session::Worker::allows(const std::vector<world::Command>& gesture) {
  for (const auto& command : gesture) {
    const std::string why = attempt_ ? attempt_->refusal(command, *world_, gestures_given()) : "";
    if (why.empty()) continue;
    refused_.push_back({world_->now(), world::command_text(command), why});
    return false;
  }
  return true;
}

std::size_t Session::Worker::gestures_given() const {
  std::size_t given = witness_.own_commands;
  for (const auto& gesture : past_ ? past_->gestures : gestures_)
    if (gesture.first < witness_.own_commands) given -= std::min(gesture.count, witness_.own_commands - gesture.first) - 1;
  return given;
}

// True: it has just been won or lost.
bool Session::Worker::check_attempt() { return attempt_ && attempt_->judge(*facts_, gestures_given()); }

void Session::Worker::apply(const world::Command& command) {
  try {
    if (dead_) throw world::BadCommand("the run has stopped: " + trouble_);
    if (!finish_moment()) return;
  } catch (const world::BadCommand& bad) {
    if (!dead_) fail(bad.what());  // Simulated time is stuck.
    refused_.push_back({world_->now(), world::command_text(command), bad.what()});
    return;
  }
  try {
    facts_->at(world_->now());
    lesson_->before_command();
    world_->apply(command);
    lesson_->acted(command);
  } catch (const world::BadCommand& bad) { refused_.push_back({world_->now(), world::command_text(command), bad.what()}); }
  facts_->at(world_->now());
}

void Session::Worker::operator()(const OpenGateway& gateway) {
  try {
    if (!gateways_) throw world::BadCommand("a gateway needs real sockets, but this run is simulated");
    gateways_->open(gateways::parse_request(gateway.where));
  } catch (const std::exception& why) { refused_.push_back({world_->now(), "gateway " + gateway.where, why.what()}); }
}

void Session::Worker::operator()(const CloseGateway& gateway) {
  if (gateways_) gateways_->close(gateway.protocol);
}

void Session::Worker::operator()(const Together& gesture) {
  if (!allows(gesture.commands)) return;
  const std::size_t before = witness_.own_commands;
  for (const auto& command : gesture.commands) apply(command);
  if (const auto count = witness_.own_commands - before; count > 1) gestures_.push_back({before, count});
}

void Session::Worker::give_due() {
  for (auto due = lesson_->due(); due && *due <= world_->now() && !ended_; due = lesson_->due()) {
    (*this)(lesson_->take());
    look();
  }
}

void Session::Worker::go_on() {
  if (!steps_.empty()) {
    if (one_step(steps_.front())) {
      steps_.pop_front();
      step_begun_ = false;
    }
    target_ = world_->now();
  } else {
    core::Time end = std::min(world_->now() + kSlice, target_);
    if (const auto due = lesson_->due()) end = std::min(end, *due);
    pass(end);
  }
  facts_->at(world_->now());
  judge();
  look();
}

// Called after each slice. A percentile of a million samples, or a linearizability check of a long history, is slow; the world
// then runs for four times as long before the next evaluation.
void Session::Worker::judge() {
  const auto began = Wall::now();
  unjudged_ = began < check_again_;
  if (unjudged_) return;
  const bool before = std::exchange(judging_seems_costly_, false);
  const auto used = before ? used_by_this_thread() : core::Duration{};
  if (check_attempt() || (lesson_->judge() && stop_when_done_)) stop_by_itself();
  // Wall time includes waiting for other threads, so the second time the work itself is measured.
  judging_seems_costly_ = Wall::now() - began > kCostly;
  if (!before || !judging_seems_costly_) return;
  if (const auto took = used_by_this_thread() - used; took > kCostly) check_again_ = Wall::now() + 4 * took;
}

void Session::Worker::pass(core::Time end) {
  if (!simulated_) return world_->run_until(end);
  simulated_->run_until(end, [&, n = 0u, late = Wall::now() + kWallSlice]() mutable {
    if (witness_.violated && !noticed_violation_) return true;
    return ++n % kSeldom == 0 && (interrupted() || Wall::now() >= late);
  });
}

// True if the requested step has happened, or nothing is left to happen.
bool Session::Worker::one_step(Unit unit) {
  const auto count = [&] { return unit == Unit::event ? world_->events() : witness_.deliveries; };
  if (!std::exchange(step_begun_, true)) step_from_ = count();
  if (!simulated_) {
    world_->run_until(world_->now() + std::chrono::milliseconds(1));
    return count() > step_from_;
  }
  const auto late = Wall::now() + kWallSlice;
  // The lab's own commands run at their time, even if nothing happens until then.
  if (const auto due = lesson_->due()) {
    simulated_->run_until(*due, [&, n = 0u]() mutable {
      return count() > step_from_ || (++n % kSeldom == 0 && (interrupted() || Wall::now() >= late));
    });
    return count() > step_from_;
  }
  for (unsigned n = 1; count() == step_from_; ++n) {
    if (!simulated_->run_one()) return true;
    if (n % kSeldom == 0 && (interrupted() || Wall::now() >= late)) return count() > step_from_;
  }
  return true;
}

// A paused world must show the current state of its conditions.
void Session::Worker::check_at_end() {
  if (!unjudged_) return;
  check_again_ = {};
  judge();
}

// Checks whether an invariant was just violated.
void Session::Worker::look() {
  if (!witness_.violated || noticed_violation_) return;
  noticed_violation_ = true;
  if (stop_at_violation_) stop_by_itself();
}

// Earlier requests to continue were made without knowing about this pause.
void Session::Worker::stop_by_itself() {
  (*this)(Until{world_->now()});
  const std::lock_guard lock(mutex_);
  unseen_stop_ = true;
  std::erase_if(requests_, [](const Request& one) { return std::holds_alternative<Until>(one); });
}

// Waits for a request, and meanwhile keeps reporting the progress of storing.
void Session::Worker::wait() {
  const bool storing = store_ && store_->stored() < live_->size();
  std::unique_lock lock(mutex_);
  const auto ready = [this] { return ended_ || !requests_.empty(); };
  if (storing || speed_ > 0) {
    wake_.wait_for(lock, std::chrono::milliseconds(100), ready);
    return;
  }
  wake_.wait(lock, ready);
  measured_ = Wall::now();
}

void Session::Worker::measure_speed(Status& status) {
  const auto now = Wall::now();
  if (const std::chrono::duration<double> passed = now - measured_; passed >= kMeasure) {
    speed_ = std::chrono::duration<double>(world_->now() - measured_now_).count() / passed.count();
    events_per_second_ = static_cast<double>(world_->events() - measured_events_) / passed.count();
    measured_ = now, measured_now_ = world_->now(), measured_events_ = world_->events();
  }
  status.speed = speed_, status.events_per_second = events_per_second_;
}

void Session::Worker::publish_now_and_then() {
  if (Wall::now() - published_ >= kPublish) publish();
}

void Session::Worker::publish() {
  published_ = Wall::now();
  Status next;
  next.now = world_->now(), next.events = world_->events();
  next.live = true;
  next.rebuilding = rebuilding_;
  next.violated = witness_.violated, next.violation = witness_.violation;
  next.guide = lesson_->status();
  if (attempt_) next.attempt = attempt_->status();
  next.refused = refused_;
  next.own_commands = witness_.own_commands, next.replayed_commands = replayed_commands_, next.gestures = gestures_;
  if (gateways_) next.gateways = gateways_->seen();
  next.file = store_ ? store_->status() : spill_->status();
  next.trouble = !trouble_.empty() ? trouble_ : store_ ? store_->trouble() : spill_->trouble();
  if (store_) next.stored = store_->stored();
  if (std::string notice = store_ ? store_->take_notice() : ""; !notice.empty()) notices_.push_back(std::move(notice));
  next.notices = notices_;
  measure_speed(next);
  std::function<void()> call;
  {
    const std::lock_guard lock(mutex_);
    next.version = status_.version + 1;
    next.working = rebuilding_ < 1 || may_go_on() || !requests_.empty();
    status_ = std::move(next);
    begun_ = lesson_->begun();
    call = on_change_;
  }
  if (call) call();
}

// A loaded run is static, so its Status is computed once.
void Session::Worker::read_through() {
  std::string trouble;
  try {
    for (std::size_t row = 0; row < recording_->size() && !ended_; row += record::kChunkRows)
      recording_->visit(row, std::min(row + record::kChunkRows, recording_->size()),
                        [&](const record::Event& event, core::BytesView body) { witness_.on_event(event, body); });
  } catch (const record::BadRun& bad) { trouble = bad.what(); }
  std::function<void()> call;
  {
    const std::lock_guard lock(mutex_);
    status_.violated = witness_.violated, status_.violation = witness_.violation;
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
void Session::Worker::keep_bookmarks() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return ended_ || bookmarks_changed_; });
    if (!std::exchange(bookmarks_changed_, false)) return;
    if (path_.empty()) continue;
    lock.unlock();
    std::string trouble;
    try {
      record::keep_bookmarks(path_, *recording_->bookmarks());
    } catch (const std::exception& error) { trouble = error.what(); }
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
