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

// The action that this command starts, if any.
std::optional<std::size_t> action_of(const Challenge& challenge, const world::Command& command) {
  const auto* const mark = std::get_if<world::MarkCommand>(&command);
  for (std::size_t i = 0; mark != nullptr && i < challenge.actions.size(); ++i)
    if (challenge.actions[i].label == mark->text) return i;
  return std::nullopt;
}

// A recovery must hold after the last action, which may have kept the load away while it ran.
core::Time earliest_win(const Challenge& challenge, const AttemptStatus& status) {
  if (!status.incident || status.incident->taken.empty()) return core::kStart;
  return status.incident->taken.back().ends +
         std::ranges::max_element(challenge.until, {}, &Condition::hold)->hold;
}

void apply_scheduled_commands(ChallengeAttempt& attempt, world::World& world,
                              std::vector<std::string>& refused) {
  while (attempt.next_command_time().value_or(core::Time::max()) <= world.now()) {
    world.run_until(world.now());
    try {
      world.apply(attempt.pop_command());
    } catch (const world::BadCommand& bad) {
      refused.emplace_back(bad.what());
    }
  }
}

}  // namespace

std::string why_no_action(const Challenge& challenge, const IncidentStatus& incident,
                          core::Time now) {
  if (!incident.paged) return "no alert has fired yet";
  if (incident.taken.empty()) return {};
  if (now < incident.taken.back().ends) return "an action is in progress";
  return incident.taken.size() == challenge.commands ? "you have no actions left" : "";
}

ChallengeAttempt::ChallengeAttempt(const Challenge& challenge, std::uint64_t seed, LabState& facts)
    : challenge_(challenge),
      bug_(bug_for_seed(challenge, seed)),
      goal_(step_with_goals(challenge.until), facts) {
  status_.title = challenge.title;
  for (const auto& item : challenge.never) never_.emplace_back(step_with_goals({item}), facts);
  if (!challenge.is_incident()) return;
  for (const auto& alert : challenge.alerts) alerts_.emplace_back(step_with_goals({alert}), facts);
  status_.incident.emplace();
  status_.incident->alerts.resize(challenge.alerts.size());
  status_.incident->harm.resize(challenge.harm.size());
  schedule(challenge.bugs[bug_].faults, core::kStart);
}

core::Time ChallengeAttempt::schedule(const std::vector<world::ScriptLine>& script,
                                      core::Time from) {
  for (const world::ScriptLine& line : script) {
    from += line.wait;
    scheduled_.emplace(from, line.command);
  }
  return from;
}

void ChallengeAttempt::on_command(const world::Command& command, core::Time now) {
  const auto action = action_of(challenge_, command);
  if (!action || status_.state != State::open) return;
  const core::Time ends = schedule(challenge_.actions[*action].script, now);
  status_.incident->taken.push_back({.action = *action, .began = now, .ends = ends});
}

std::optional<core::Time> ChallengeAttempt::next_command_time() const {
  return scheduled_.empty() ? std::nullopt : std::optional(scheduled_.begin()->first);
}

world::Command ChallengeAttempt::pop_command() {
  return scheduled_.extract(scheduled_.begin()).mapped();
}

void ChallengeAttempt::update_incident(const LabState& facts) {
  // A system that is still starting up pages nobody.
  if (facts.now() < core::kStart + challenge_.bugs[bug_].faults.front().wait) return;
  IncidentStatus& incident = *status_.incident;
  for (std::size_t i = 0; i < alerts_.size(); ++i) {
    IncidentStatus::Alert& alert = incident.alerts[i];
    alert.firing = alerts_[i].update(facts);
    if (!alert.firing) continue;
    alert.fired = alert.fired.value_or(facts.now());
    incident.paged = incident.paged.value_or(facts.now());
  }
  for (std::size_t i = 0; i < incident.harm.size(); ++i)
    incident.harm[i] =
        std::max(incident.harm[i], evaluate_operand(challenge_.harm[i].left, facts).value_or(0));
}

std::string ChallengeAttempt::why_forbidden(const world::Command& command,
                                            const world::World& world, std::size_t commands) const {
  if (status_.state != State::open) return {};
  if (status_.incident)
    return action_of(challenge_, command)
               ? why_no_action(challenge_, *status_.incident, world.now())
               : "only the listed actions are possible during an incident";
  const std::string text = world::command_text(command);
  if ((!challenge_.allowed.empty() && !rules_cover_all(challenge_.allowed, command, world)) ||
      rules_cover_any(challenge_.forbidden, command, world))
    return "this challenge does not allow `" + text + "`";
  if (!challenge_.bugs.empty() && text.starts_with("set ") && text.contains("flaw."))
    return "bugs cannot be switched on or off in this challenge";
  if (challenge_.commands > 0 && commands >= challenge_.commands)
    return "this challenge allows " + core::text(challenge_.commands) +
           (challenge_.commands == 1 ? " command" : " commands") + ", and you have used them all";
  return {};
}

void ChallengeAttempt::end(State state, std::string why, const LabState& facts) {
  status_.state = state;
  status_.why = std::move(why);
  status_.ended = facts.now();
}

bool ChallengeAttempt::update(const LabState& facts, std::size_t commands) {
  if (status_.state != State::open) return false;
  const std::optional<IncidentStatus>& incident = status_.incident;
  if (incident) update_incident(facts);
  const core::Time began = incident ? incident->paged.value_or(facts.now()) : core::kStart;
  status_.commands = incident ? incident->taken.size() : commands;
  switch (challenge_.score.kind) {
    case ScoringRule::Kind::commands:
      status_.score = static_cast<double>(status_.commands);
      break;
    case ScoringRule::Kind::time:
      status_.score = std::chrono::duration<double>(facts.now() - began).count();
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
  const bool has_goal = incident ? incident->paged.has_value() : challenge_.bugs.empty();
  const bool reached =
      has_goal && goal_.update(facts) && facts.now() >= earliest_win(challenge_, status_);
  status_.goals = goal_.goal_statuses();
  if (status_.state != State::open) return true;
  if (reached) end(State::won, "", facts);
  else if (facts.now().time_since_epoch() >= challenge_.time)
    end(State::lost, "Time is up.", facts);
  return status_.state != State::open;
}

void ChallengeAttempt::guess_bug(std::size_t bug, const LabState& facts) {
  if (status_.state != State::open || status_.incident || bug >= challenge_.bugs.size()) return;
  status_.answer = bug;
  if (bug == bug_) end(State::won, "", facts);
  else end(State::lost, "It was a different bug.", facts);
}

AttemptResult run_challenge(const Challenge& challenge, std::uint64_t seed, world::World& world,
                            LabState& facts, RunOptions options) {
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
  const auto name_bug = [&](const LabState& now) {
    const core::Duration since = now.now().time_since_epoch();
    if (challenge.bugs.empty() || challenge.is_incident()) return;
    if (since < challenge.solution.front().wait) return;
    const bool late = since + 2 * options.slice >= challenge.time;
    for (std::size_t i = 0; i < challenge.bugs.size() && open(); ++i)
      if (challenge.bugs[i].seen ? progress[i].update(now) : late) attempt.guess_bug(i, now);
  };
  options.refuse = [&](const world::Command& command) {
    const std::string why = attempt.why_forbidden(command, world, given);
    if (why.empty()) {
      ++given;
      attempt.on_command(command, world.now());
    }
    return why;
  };
  options.watch = [&, watch = options.watch](const LabState& now) {
    apply_scheduled_commands(attempt, world, result.refused);
    attempt.update(now, given);
    name_bug(now);
    result.stopped = watch && !watch(now);
    return open() && !result.stopped;
  };
  if (options.script.empty() && options.do_commands) options.script = solution_of(challenge, seed);
  options.until = options.until.value_or(challenge.time + options.slice);
  Lab plain;  // Without steps: the script, and then the rest of the time.
  for (const std::string& why : run_lab(plain, world, facts, options).refused)
    result.refused.push_back(why);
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
