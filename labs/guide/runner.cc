#include "labs/guide/runner.h"

#include <algorithm>

#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/challenge_attempt.h"

namespace guide {

StepProgress::StepProgress(const LabStep& step, LabState& facts)
    : conditions_(step.until), since_(step.until.size(), core::Time::max()) {
  facts.begin_step();
  for (const auto& condition : conditions_)
    lines_.push_back({condition.text, "", false, false, {}, condition.hold});
}

bool StepProgress::update(const LabState& facts) {
  bool all_met = true;
  const auto judge = [&](std::size_t i) {
    const ConditionState state = evaluate(conditions_[i], facts);
    GoalStatus& line = lines_[i];
    line.now = state.now;
    line.holds = state.holds;
    if (!state.holds) since_[i] = core::Time::max();
    if (state.holds && since_[i] == core::Time::max()) since_[i] = facts.now();
    line.held = state.holds ? facts.now() - since_[i] : core::Duration{};
    line.done = state.holds && line.held >= line.needed;
    all_met = all_met && line.done;
  };
  const auto costly = [&](std::size_t i) {
    return conditions_[i].kind == Condition::Kind::promise;
  };
  for (std::size_t i = 0; i < conditions_.size(); ++i)
    if (!costly(i)) judge(i);
  if (!all_met) return false;
  const bool due = facts.now() >= next_costly_;
  for (std::size_t i = 0; i < conditions_.size(); ++i) {
    if (!costly(i)) continue;
    if (due) judge(i);
    all_met = all_met && lines_[i].done;
    if (due) next_costly_ = facts.now() + std::chrono::milliseconds(250);
  }
  return all_met;
}

bool LabResult::passed() const {
  return !stopped && refused.empty() && (violation.empty() || violation_expected) &&
         std::all_of(steps.begin(), steps.end(), [](const StepResult& step) { return step.done; });
}

std::string LabResult::failure_reason() const {
  if (passed()) return {};
  if (!violation.empty() && !violation_expected) return "an invariant was violated: " + violation;
  if (stopped) return "it was stopped";
  if (!refused.empty()) return "a command failed: " + refused.front();
  const auto step = std::find_if(steps.begin(), steps.end(),
                                 [](const StepResult& step_result) { return !step_result.done; });
  return "`" + step->title + "` is not done";
}

namespace {

// Gives commands at their times while time passes in slices.
class ScriptPlayer {
 public:
  ScriptPlayer(world::World& world, LabState& facts, const RunOptions& options, LabResult& result)
      : world_(world), facts_(facts), options_(options), result_(result) {}

  // Runs until `done()` or the limit; false if stopped. `script` runs meanwhile; `begins` is called
  // before its first command.
  template <class Done>
  bool run(
      const std::vector<world::ScriptLine>& script, core::Duration limit, const Done& done,
      const std::function<void()>& begins = [] {}) {
    const core::Time begin = world_.now(),
                     end = options_.until ? core::kStart + *options_.until : core::Time::max();
    std::size_t next = 0;
    core::Time due = begin + (script.empty() ? core::Duration{} : script[0].wait);
    for (;;) {
      while (next < script.size() && due <= world_.now()) {
        if (next == 0) {
          facts_.advance_time(world_.now());
          begins();
        }
        apply_line(script[next]);
        if (++next < script.size()) due += script[next].wait;
      }
      facts_.advance_time(world_.now());
      if (options_.watch && !options_.watch(facts_)) return false;
      if (next == script.size() && done()) return true;
      if (world_.now() >= begin + limit && next == script.size()) return true;
      if (world_.now() >= end) return true;
      core::Time until = std::min(world_.now() + options_.slice, end);
      if (next < script.size()) until = std::min(until, due);
      run_slice(std::max(until, world_.now() + core::Duration(1)));
    }
  }

 private:
  void run_slice(core::Time end) {
    if (!options_.interrupted) return world_.run_until(end);
    if (auto* const loopback = dynamic_cast<world::LoopbackWorld*>(&world_))
      return loopback->run_until(end, options_.interrupted);
    auto* const simulated = dynamic_cast<world::SimulatedWorld*>(&world_);
    if (simulated == nullptr) return world_.run_until(end);
    constexpr unsigned kEventsPerLook = 32;
    simulated->run_until(end, [this, events = 0u]() mutable {
      return ++events % kEventsPerLook == 0 && options_.interrupted();
    });
  }

  void apply_line(const world::ScriptLine& line) {
    try {
      // After everything due at this time, so that the commands and their times alone reproduce the
      // run.
      world_.run_until(world_.now());
      if (const std::string why = options_.refuse ? options_.refuse(line.command) : "";
          !why.empty())
        throw world::BadCommand(why);
      world_.apply(line.command);
    } catch (const world::BadCommand& bad) {
      result_.refused.push_back(bad.what());
    }
  }

  world::World& world_;
  LabState& facts_;
  const RunOptions& options_;
  LabResult& result_;
};

LabResult run_incident(const Lab& lab, world::World& world, LabState& facts,
                       const RunOptions& options) {
  const AttemptResult attempt =
      run_challenge(lab.challenges.front(), options.seed.value_or(lab.seed), world, facts, options);
  return {.steps = {{.title = attempt.status.title,
                     .done = attempt.won(),
                     .ended = world.now(),
                     .lines = attempt.status.goals}},
          .violation = facts.violation(),
          .refused = attempt.refused,
          .stopped = attempt.stopped};
}

}  // namespace

LabResult run_lab(const Lab& lab, world::World& world, LabState& facts, const RunOptions& options) {
  if (lab.is_incident()) return run_incident(lab, world, facts, options);
  LabResult result;
  world.run_until(world.now());  // Start the nodes, or they would all appear to be down.
  ScriptPlayer walk(world, facts, options, result);
  const std::vector<world::ScriptLine> none;
  const bool own_script = !options.script.empty();
  for (std::size_t i = 0; i < lab.steps.size() && !result.stopped; ++i) {
    const LabStep& step = lab.steps[i];
    StepProgress progress(step, facts);
    StepResult& outcome = result.steps.emplace_back();
    outcome.title = step.title;
    const auto& script = own_script            ? (i == 0 ? options.script : none)
                         : options.do_commands ? step.commands
                                               : none;
    const auto done = [&] { return outcome.done = progress.update(facts); };
    const auto count_from_here = [&] {
      if (!step.commands.empty()) progress = StepProgress(step, facts);
    };
    result.stopped = !walk.run(script, lab.limit, done, count_from_here);
    outcome.ended = world.now();
    outcome.lines = progress.goal_statuses();
    for (const auto& condition : step.until)
      if (condition.kind == Condition::Kind::violation && !condition.negated)
        result.violation_expected = true;
    // Later steps make no sense unless this one is done.
    if (!outcome.done) break;
  }
  if (!lab.steps.empty()) facts.on_last_check();
  if (lab.steps.empty() && own_script)
    result.stopped = !walk.run(options.script, {}, [] { return true; });
  if (!result.stopped && world.now().time_since_epoch() < options.until)
    result.stopped =
        !walk.run(none, *options.until - world.now().time_since_epoch(), [] { return false; });
  for (std::size_t i = result.steps.size(); i < lab.steps.size(); ++i)
    result.steps.push_back({lab.steps[i].title, false, {}, {}});
  result.violation = facts.violation();
  // The search that found this lab skips commands without a target, such as `resume all` when no
  // node is paused.
  if (lab.family == "found") result.refused.clear();
  return result;
}

}  // namespace guide
