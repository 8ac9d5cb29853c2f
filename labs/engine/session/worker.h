// A session's thread. It owns the world and all its listeners; other threads submit requests and
// copy a Status. past.cc replays a fork's history first.
#pragma once
#include <atomic>
#include <chrono>
#include <deque>
#include <variant>

#include "labs/engine/record/run_store.h"
#include "labs/engine/record/spill.h"
#include "labs/engine/session/lesson.h"
#include "labs/engine/session/session.h"
#include "labs/engine/session/symptoms.h"
#include "labs/engine/session/top_speed_meter.h"
#include "labs/engine/world/simulated.h"
#include "labs/gateways/gateways.h"

namespace session {

// Time passes in slices, as in guide::run_lab,
inline constexpr auto kSlice = std::chrono::milliseconds(10);
// each limited to this much wall time, however much happens in it.
inline constexpr auto kWallSlice = std::chrono::milliseconds(8);
// The clock is read once per this many events.
inline constexpr unsigned kSeldom = 64;

// The history that a fork replays before it accepts requests.
struct Session::ForkHistory {
  std::shared_ptr<const record::Recording> of;
  std::size_t rows = 0;  // The number of its rows that belong to the history.
  core::Time until{};
  std::size_t commands = 0;            // The maximum number of its own commands,
  std::vector<CommandBatch> gestures;  // and the gestures among them.
  // The user's progress in the lab, if known: when each step began, the last step so far, and which
  // were done.
  std::vector<Lesson::StepStart> begun;
  std::vector<std::optional<core::Time>> done_at;
  std::vector<StepMilestone> moments;
  std::optional<std::size_t> named;  // The bug that the user chose.
  bool same_system = true;           // Otherwise the replay is expected to differ.
};

// The user's commands in the first `rows` of a recording.
std::vector<TimedCommand> commands_before(const record::Recording& recording, std::size_t rows);

// Collects the parts of a Status that come from the recording.
class StatusObserver : public record::Listener {
 public:
  std::optional<core::Time> violated;
  std::string violation;
  std::size_t own_commands = 0;
  std::uint64_t deliveries = 0;

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;
};

struct Session::Worker {
  Worker(const SessionConfig& origin, std::optional<ForkHistory> past);
  Worker(std::shared_ptr<const record::Recording> loaded, std::string path);
  ~Worker();

  struct RunUntil {
    core::Time target;
  };
  struct StopAtViolation {
    bool on;
  };
  struct StopWhenDone {
    bool on;
  };
  struct ApplyBatch {
    std::vector<world::Command> commands;
  };
  struct NextStep {};
  struct BeginStep {
    std::size_t step;
  };
  struct RunStepCommands {};
  struct GuessBug {
    std::size_t bug;
  };
  struct OpenGateway {
    std::string where;
  };
  struct CloseGateway {
    std::string protocol;
  };
  using Request =
      std::variant<RunUntil, StepUnit, StopAtViolation, StopWhenDone, world::Command, ApplyBatch,
                   NextStep, BeginStep, RunStepCommands, GuessBug, OpenGateway, CloseGateway>;

  // Thread-safe.
  void post_request(Request wanted);
  Status status();
  void on_change(std::function<void()> call);
  void set_file_limit(std::uint64_t bytes) {
    if (store_) store_->set_size_limit(bytes);
  }
  // A live run's bookmarks are saved by its store.
  void bookmarks_changed();
  // What a fork needs to know. Throws world::BadCommand if that is not available yet.
  ForkHistory fork_history(core::Time at, std::size_t commands);
  std::shared_ptr<const record::Recording> recording() const { return recording_; }
  std::shared_ptr<const record::Recording> symptoms() const {
    return symptoms_ ? symptoms_->recording() : nullptr;
  }

  // Request handlers; all run on the worker's thread.
  void operator()(const RunUntil& until);
  void operator()(StepUnit unit);
  void operator()(const StopAtViolation& stop) { stop_at_violation_ = stop.on; }
  void operator()(const StopWhenDone& stop) { stop_when_done_ = stop.on; }
  void operator()(const world::Command& command);
  void operator()(const ApplyBatch& gesture);
  void operator()(const NextStep&) { lesson_->next_step(); }
  void operator()(const BeginStep& step) { lesson_->begin(step.step); }
  void operator()(const RunStepCommands&) { lesson_->schedule_commands(); }
  void operator()(const GuessBug& named) {
    if (attempt_) attempt_->guess_bug(named.bug, *facts_);
  }
  void operator()(const OpenGateway& gateway);
  void operator()(const CloseGateway& gateway);

 private:
  using WallClock = std::chrono::steady_clock;

  void main_loop();
  void scan_recording();
  void bookmark_save_loop();
  void start_world();
  void run_earlier_steps();
  bool fast_forward_step();
  bool run_due_events();
  void apply(const world::Command& command);
  bool challenge_allows(const std::vector<world::Command>& gesture);
  std::size_t user_action_count() const;
  bool update_challenge_attempt();
  void replay_history();
  void verify_replay();
  bool replay_until(core::Time until);
  bool step_done_in_history() const;
  void process_requests();
  std::optional<core::Time> next_command_time() const;
  void apply_due_commands();
  void run_slice();
  void advance_to(core::Time end);
  bool single_step(StepUnit unit);
  void evaluate_goals();
  void evaluate_on_pause();
  void check_for_violation();
  void auto_pause();
  bool can_advance() const { return !dead_ && (!steps_.empty() || world_->now() < target_); }
  void wait_for_request();
  bool should_yield() const {
    return ended_.load(std::memory_order_relaxed) || has_requests_.load(std::memory_order_relaxed);
  }
  void stop_with_error(const std::string& why);
  void publish_status();
  void publish_if_due();
  void measure_speed(Status& status);

  // Used only by the worker's thread.
  const std::string path_;                   // For a loaded run.
  std::optional<ForkHistory> past_;          // Only until it has been replayed.
  std::shared_ptr<record::Recording> live_;  // Null: the run was loaded.
  std::shared_ptr<const record::Recording> recording_;
  std::unique_ptr<world::World> world_;
  world::SimulatedWorld* simulated_ = nullptr;
  std::optional<gateways::Gateways> gateways_;  // For a loopback world.
  std::unique_ptr<guide::LabState> facts_;
  std::optional<Lesson> lesson_;
  // For a challenge, instead of the lesson's steps.
  std::optional<guide::ChallengeAttempt> attempt_;
  std::optional<SymptomRecorder> symptoms_;  // For an incident.
  std::size_t first_step_ = 0;               // Earlier steps are completed when the world starts,
  core::Duration limit_{};                   // or abandoned after this long each.
  StatusObserver witness_;
  std::unique_ptr<record::RunStore> store_;
  std::unique_ptr<record::Spill> spill_;
  core::Time target_{};
  std::deque<StepUnit> steps_;   // Pending steps; the first is in progress.
  std::uint64_t step_from_ = 0;  // Events, or deliveries, when it began.
  bool step_begun_ = false;
  bool lesson_begun_ = false;
  bool stop_at_violation_ = true, stop_when_done_ = false;
  bool noticed_violation_ = false;
  bool dead_ = false;  // The world threw an exception, and is stopped for good.
  std::string error_;  // Why.
  std::vector<RejectedCommand> refused_;
  std::vector<std::string> notices_;
  std::vector<CommandBatch> gestures_;
  std::size_t replayed_commands_ = 0;
  double rebuilding_ = 1;
  WallClock::time_point published_{}, measured_{};
  core::Time measured_now_{};
  std::uint64_t measured_events_ = 0;
  double speed_ = 0, events_per_second_ = 0;
  TopSpeedMeter top_speed_;
  bool judging_seems_costly_ = false;
  // No evaluation before this, because the last was expensive.
  WallClock::time_point check_again_{};
  bool unjudged_ = false;  // Time has passed since the conditions were evaluated.

  // Everybody's.
  std::mutex mutex_;  // Guards everything below; held to copy, never while the world runs.
  std::condition_variable wake_;
  std::deque<Request> requests_;
  bool bookmarks_changed_ = false;  // For a loaded run: not yet saved to its file.
  Status status_;
  std::vector<Lesson::StepStart> begun_;
  std::function<void()> on_change_;
  std::string why_no_past_;   // Set if replaying its parent failed, so it cannot be forked.
  bool unseen_stop_ = false;  // It paused automatically, and status() has not reported that yet.
  std::atomic<bool> has_requests_{false}, ended_{false};

  std::thread thread_;
};

}  // namespace session
