// A world that runs on its own thread while its recording is viewed: live, forked from another
// session's history, or loaded from a file and static. The window submits requests, which are
// executed in order between slices of world time, and reads the recording and a copied Status. No
// lock is held while the world runs.
//
// The window controls the speed: each frame, it advances the time that the world may run to
// (`run_until`).
#pragma once
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "labs/engine/record/recording.h"
#include "labs/engine/record/run_store.h"
#include "labs/gateways/gateway_status.h"
#include "labs/guide/challenge_attempt.h"

namespace session {

// The inputs of a session.
struct SessionConfig {
  guide::Lab lab;
  std::uint64_t seed = 1;
  std::vector<std::string> settings;  // name=value overrides of the lab file.
  bool loopback = false;
  std::string program;  // "faultline 0.1.0"
  // The run file to record into; empty: kept in memory, spilled when that is full.
  std::string path;
  std::size_t memory = record::Recording::kDefaultBudget;
  // Measures the disk that `path` is on.
  std::function<record::DiskSpace(const std::string&)> disk_space = record::disk_space;
  // The lab step to start at. Earlier steps are completed immediately, using their own commands.
  std::size_t first_step = 0;
  // The challenge being attempted, instead of the steps. Its settings are included in those above.
  std::optional<std::size_t> challenge;
};

// Something that happened in a step: a command was given, the first of the events that a condition
// counts occurred, or a condition became true for the first time.
struct StepMilestone {
  enum class Kind : std::uint8_t { command, first, met } kind{};
  std::size_t step = 0;
  // Conditions are checked between slices of time: it happened between these two.
  core::Time from{}, at{};
  std::size_t condition = 0;  // Index into the step's `until`.
  std::string command;
};

// The user's progress in the lab.
struct GuideStatus {
  std::size_t step = 0;  // The current step; lab.steps.size(): all are done.
  core::Time began{};    // When it began.
  std::vector<guide::StepProgress::GoalStatus> lines;  // One per condition.
  bool acted = false;                                  // What it asks for was done.
  std::string detour;      // The latest command that it did not ask for.
  bool step_done = false;  // It waits for `next_lab_step`.
  bool over = false;       // Its time limit has passed.
  bool doing = false;      // `run_step_commands` still has commands to give.
  std::vector<std::optional<core::Time>> done_at;  // Of each step.
  std::vector<StepMilestone> moments;              // Of all steps, in order of time.
};

struct RejectedCommand {  // A command that failed.
  core::Time at{};
  std::string command, why;
};

// The commands produced by one gesture, as a range of the run's own commands. They are undone
// together.
struct CommandBatch {
  std::size_t first = 0, count = 0;
};

struct Status {
  std::uint64_t version = 0;  // Incremented whenever anything below, or the recording, changes.
  core::Time now{};           // The world's current time.
  std::uint64_t events = 0;
  bool live = false;     // There is a world; otherwise the run was loaded and is static.
  bool working = false;  // It has not reached its target time yet.
  double speed = 0;      // Recent world seconds per real second.
  double events_per_second = 0;
  // Its speed over the last second, if the simulation has not reached its target in that time.
  std::optional<double> top_speed;
  double rebuilding = 1;               // Below 1: the fraction of its history replayed so far.
  std::optional<core::Time> violated;  // When the first promise broke ...
  std::string violation;               // ... and why.
  GuideStatus guide;
  std::optional<guide::AttemptStatus> attempt;  // For a challenge.
  std::vector<RejectedCommand> refused;         // All so far.
  // Commands given so far, not counting what composites and `stop` did.
  std::size_t own_commands = 0;
  std::size_t replayed_commands = 0;   // Those of them that came from its history.
  std::vector<CommandBatch> gestures;  // Gestures with several commands. Unknown for a loaded run.
  std::string trouble;                 // A socket or disk failure; empty if there is none.
  std::size_t stored = 0;              // Rows that the run file holds.
  record::StoreStatus file;  // For the run file, or the temporary file that a long run spills to.
  std::vector<std::string> notices;               // All repaired file problems so far.
  std::vector<gateways::GatewayStatus> gateways;  // The open gateways.
};

// A command and when it was given: the input for replaying a run.
struct TimedCommand {
  core::Time at{};
  world::Command command;
};
// A recording's commands in order, excluding those generated by composites and `stop`.
std::vector<TimedCommand> commands_of(const record::Recording& recording,
                                      core::Time until = core::Time::max());
// A script that repeats them at the same times, for `faultline run --script`.
std::string to_script(const std::vector<TimedCommand>& given);

class Session {
 public:
  enum class StepUnit { event, message };

  // A new world, paused at its start. Throws guide::BadLab, world::Trouble, record::StoreError.
  explicit Session(SessionConfig origin);
  // A loaded run, which no longer changes. It can be forked if it is simulated. `path`: its file,
  // where bookmarks are saved; if empty, they stay in memory.
  explicit Session(std::shared_ptr<const record::Recording> loaded, std::string path = {});
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  const record::Recording& recording() const { return *recording_; }
  // For readers that outlive the session, such as an export.
  std::shared_ptr<const record::Recording> shared_recording() const { return recording_; }
  // For an incident: the recording without its cause (symptoms.h), until it is over. Else null.
  std::shared_ptr<const record::Recording> symptoms() const;
  const SessionConfig& config() const { return origin_; }
  Status status() const;
  // Called on the worker's thread after each change; must be quick. Set before anything else.
  void on_change(std::function<void()> call);

  // Lets the world run until `target`, then pause. `run_at_max_speed` has no end. After an
  // automatic pause (on a violation or a finished step), both are ignored until status() has
  // reported it, because the caller does not know about it yet.
  void run_until(core::Time target);
  void run_at_max_speed();
  void pause();              // Pauses at the end of the current slice.
  void step(StepUnit unit);  // One event, or up to the next delivery. Multiple steps are queued.
  void stop_at_violation(bool on);     // Pause on the first violation. On by default.
  void pause_when_step_done(bool on);  // Pause when a lab step is done. Off by default.
  void submit(world::Command command);
  void submit(std::vector<world::Command> of_one_gesture);  // All at the same time.

  // For a loopback world: opens a gateway for real clients (`resp` or `resp:6379@C1`, as for
  // gateways::parse_request), or closes it. Failures appear in status().refused.
  void open_gateway(std::string where);
  void close_gateway(std::string protocol);
  void set_file_limit(std::uint64_t bytes);  // See record::RunStore::set_limit.
  // Replaces the recording's bookmarks, also in its file.
  void set_bookmarks(record::Bookmarks bookmarks);

  void next_lab_step();                   // Advances the lab, even if this step is not done.
  void begin_lab_step(std::size_t step);  // Evaluates this step from now on.
  void run_step_commands();               // Gives the step's own commands, at their times.
  void guess_bug(std::size_t bug);        // Answers a challenge with a hidden bug.

  // A new session with the same history and bookmarks up to `at`, which then continues
  // independently. Its world is rebuilt by replaying; status().rebuilding reports the progress, and
  // requests wait until it is done. `commands` limits how many of the earlier commands are replayed
  // (for undo). Throws world::BadCommand if forking is impossible, as for a real-time run or an
  // open incident. The fork of an incident that is over is an ordinary run.
  std::unique_ptr<Session> fork(core::Time at, std::string path = {},
                                std::size_t commands = static_cast<std::size_t>(-1)) const;
  // Like fork(), but for a changed system: the commands up to `at` are given to the system of
  // `changed`, so the history differs from the start. Commands that no longer fit are refused.
  // Throws like fork() and the constructor.
  std::unique_ptr<Session> rerun_with_config(SessionConfig changed, core::Time at) const;
  core::Time forked_at() const { return forked_at_; }  // kStart: not a fork.

 private:
  struct ForkHistory;
  struct Worker;
  Session(SessionConfig origin, ForkHistory past);

  // For a loaded run, from its header; has no steps if its lab cannot be read.
  SessionConfig origin_;
  core::Time forked_at_{};
  std::shared_ptr<const record::Recording> recording_;
  std::unique_ptr<Worker> worker_;
};

}  // namespace session
