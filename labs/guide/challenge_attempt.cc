#include "labs/guide/challenge_attempt.h"

#include <algorithm>
#include <cmath>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/guide/command_rules.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

LabStep step_with_goals(std::vector<Condition> until) {
  LabStep step;
  step.until = std::move(until);
  return step;
}

}  // namespace

ChallengeAttempt::ChallengeAttempt(const Challenge& challenge, std::uint64_t seed, RunStats& facts)
    : challenge_(challenge),
      bug_(bug_for_seed(challenge, seed)),
      goal_(step_with_goals(challenge.until), facts) {
  status_.title = challenge.title;
  for (const auto& item : challenge.never) never_.emplace_back(step_with_goals({item}), facts);
}

std::string ChallengeAttempt::why_forbidden(const world::Command& command,
                                            const world::World& world, std::size_t commands) const {
  if (status_.state != State::open) return {};
  const std::string text = world::command_text(command);
  if ((!challenge_.allowed.empty() && !rules_cover_all(challenge_.allowed, command, world)) ||
      rules_cover_any(challenge_.forbidden, command, world))
    return "this challenge does not allow `" + text + "`";
  if (!challenge_.bugs.empty() && text.starts_with("set ") &&
      text.find("flaw.") != std::string::npos)
    return "bugs cannot be switched on or off in this challenge";
  if (challenge_.commands > 0 && commands >= challenge_.commands)
    return "this challenge allows " + core::text(challenge_.commands) +
           (challenge_.commands == 1 ? " command" : " commands") + ", and you have used them all";
  return {};
}

void ChallengeAttempt::end(State state, std::string why, const RunStats& facts) {
  status_.state = state;
  status_.why = std::move(why);
  status_.ended = facts.now();
}

bool ChallengeAttempt::update(const RunStats& facts, std::size_t commands) {
  if (status_.state != State::open) return false;
  status_.commands = commands;
  switch (challenge_.score.kind) {
    case ScoringRule::Kind::commands:
      status_.score = static_cast<double>(commands);
      break;
    case ScoringRule::Kind::time:
      status_.score = std::chrono::duration<double>(facts.now().time_since_epoch()).count();
      break;
    case ScoringRule::Kind::value:
      status_.score = evaluate_operand(challenge_.score.value, facts);
      break;
  }
  status_.limits.clear();
  for (StepProgress& step_progress : never_) {
    const bool holds = step_progress.update(facts);
    status_.limits.push_back(step_progress.goal_statuses()[0]);
    if (holds && status_.state == State::open)
      end(State::lost, "Failure condition met: " + step_progress.goal_statuses()[0].text, facts);
  }
  const bool reached = challenge_.bugs.empty() && goal_.update(facts);
  status_.goals = goal_.goal_statuses();
  if (status_.state != State::open) return true;
  if (reached) end(State::won, "", facts);
  else if (facts.now().time_since_epoch() >= challenge_.time)
    end(State::lost, "Time is up.", facts);
  return status_.state != State::open;
}

void ChallengeAttempt::guess_bug(std::size_t bug, const RunStats& facts) {
  if (status_.state != State::open || bug >= challenge_.bugs.size()) return;
  status_.answer = bug;
  if (bug == bug_) end(State::won, "", facts);
  else end(State::lost, "It was a different bug.", facts);
}

AttemptResult run_challenge(const Challenge& challenge, std::uint64_t seed, world::World& world,
                            RunStats& facts, RunOptions options) {
  AttemptResult result;
  ChallengeAttempt attempt(challenge, seed, facts);
  std::size_t given = 0;
  const auto open = [&] { return attempt.status().state == AttemptStatus::State::open; };
  // Name the first bug seen after the solution starts. When time runs out, name the one that has no
  // symptom.
  std::vector<StepProgress> progress;
  for (const auto& bug : challenge.bugs)
    progress.emplace_back(
        step_with_goals(bug.seen ? std::vector{*bug.seen} : std::vector<Condition>{}), facts);
  const auto name_bug = [&](const RunStats& now) {
    const core::Duration since = now.now().time_since_epoch();
    if (challenge.bugs.empty() || since < challenge.solution.front().wait) return;
    const bool late = since + 2 * options.slice >= challenge.time;
    for (std::size_t i = 0; i < challenge.bugs.size() && open(); ++i)
      if (challenge.bugs[i].seen ? progress[i].update(now) : late) attempt.guess_bug(i, now);
  };
  options.refuse = [&](const world::Command& command) {
    const std::string why = attempt.why_forbidden(command, world, given);
    given += why.empty() ? 1 : 0;
    return why;
  };
  options.watch = [&, watch = options.watch](const RunStats& now) {
    attempt.update(now, given);
    name_bug(now);
    result.stopped = watch && !watch(now);
    return open() && !result.stopped;
  };
  if (options.script.empty() && options.do_commands) options.script = challenge.solution;
  options.until = options.until.value_or(challenge.time + options.slice);
  Lab plain;  // Without steps: the script, and then the rest of the time.
  result.refused = run_lab(plain, world, facts, options).refused;
  result.status = attempt.status();
  return result;
}

std::string score_text(const ScoringRule& score, double value) {
  if (score.kind == ScoringRule::Kind::commands)
    return core::text(static_cast<std::int64_t>(value)) + (value == 1 ? " command" : " commands");
  const std::string number = core::text(std::round(value * 100) / 100);
  if (score.kind == ScoringRule::Kind::time) return number + " s";
  return number + (catalog::is_in_milliseconds(score.value.what) ? " ms" : "");
}

}  // namespace guide
