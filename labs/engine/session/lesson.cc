#include "labs/engine/session/lesson.h"

#include <algorithm>

namespace session {
namespace {

using guide::Condition;

// Of a step. The status is copied for every frame.
constexpr std::ptrdiff_t kMaxCommandsNoted = 12;

// Time that passes and a promise that is kept are not events.
bool waits_for_event(const Condition& c) {
  if (c.kind == Condition::Kind::promise) return c.negated;
  return c.kind != Condition::Kind::compare || c.left.term != Condition::Term::elapsed;
}

}  // namespace

bool needs_multiple_events(const Condition& c) {
  using Term = Condition::Term;
  const Term term = c.left.term;
  if (term != Term::gained && term != Term::ops && term != Term::sent && term != Term::dropped)
    return false;
  if (c.right.term != Term::number) return false;
  return c.op == Condition::Op::gt ? c.right.value >= 1
                                   : c.op == Condition::Op::ge && c.right.value > 1;
}

Lesson::Lesson(const guide::Lab& lab, guide::LabState& facts) : lab_(lab), facts_(facts) {
  status_.done_at.resize(lab.steps.size());
}

void Lesson::begin(std::size_t step) {
  status_.step = std::min(step, lab_.steps.size());
  status_.began = facts_.now();
  status_.acted = status_.step_done = status_.over = status_.doing = false;
  status_.detour.clear();
  begun_.emplace_back(facts_.now(), status_.step);
  progress_.reset();
  if (!in_progress()) return;
  status_.done_at[status_.step].reset();
  std::erase_if(status_.moments,
                [&](const StepMilestone& moment) { return moment.step == status_.step; });
  reset_counters();
  evaluate_step(false);
}

void Lesson::reset_counters() {
  counts_from_ = looked_at_ = facts_.now();
  progress_.emplace(lab_.steps[status_.step], facts_);
  was_met_.clear();
  for (const Condition& condition : lab_.steps[status_.step].until)
    was_met_.push_back(condition.kind != Condition::Kind::promise &&
                       guide::evaluate(condition, facts_).holds);
}

// `judged`: the progress is up to date. Otherwise promises are left out, because checking them is
// expensive.
void Lesson::record_milestones(bool judged) {
  const auto& until = lab_.steps[status_.step].until;
  for (std::size_t i = 0; i < until.size(); ++i) {
    const Condition& condition = until[i];
    if (!waits_for_event(condition) || (!judged && condition.kind == Condition::Kind::promise))
      continue;
    const bool holds =
        judged ? progress_->goal_statuses()[i].holds : guide::evaluate(condition, facts_).holds;
    if (needs_multiple_events(condition) && guide::evaluate_operand(condition.left, facts_) > 0)
      record_milestone_once(StepMilestone::Kind::first, i);
    if (holds && !was_met_[i]) record_milestone_once(StepMilestone::Kind::met, i);
    was_met_[i] = holds;
  }
  looked_at_ = facts_.now();
}

void Lesson::record_milestone_once(StepMilestone::Kind kind, std::size_t condition) {
  const auto same = [&](const StepMilestone& m) {
    return m.step == status_.step && m.kind == kind && m.condition == condition;
  };
  if (std::none_of(status_.moments.begin(), status_.moments.end(), same))
    status_.moments.push_back({kind, status_.step, looked_at_, facts_.now(), condition, ""});
}

void Lesson::restore_progress(std::vector<StepStart> begun,
                              std::vector<std::optional<core::Time>> done_at,
                              std::vector<StepMilestone> moments) {
  begun_ = std::move(begun);
  begun_.pop_back();
  status_.done_at = std::move(done_at);
  status_.moments = std::move(moments);
}

void Lesson::schedule_commands() {
  if (!in_progress() || status_.doing || lab_.steps[status_.step].commands.empty()) return;
  status_.doing = true;
  next_command_ = 0;
  due_ = facts_.now() + lab_.steps[status_.step].commands[0].wait;
}

std::optional<core::Time> Lesson::next_command_time() const {
  return status_.doing ? std::optional(due_) : std::nullopt;
}

world::Command Lesson::pop_command() {
  const auto& commands = lab_.steps[status_.step].commands;
  const world::Command command = commands[next_command_].command;
  status_.doing = ++next_command_ < commands.size();
  if (status_.doing) due_ += commands[next_command_].wait;
  return command;
}

Act Lesson::before_command(const world::Command& command, const world::World& world) {
  if (!progress_) return Act::harmless;
  const Act act = classify_act(lab_.steps[status_.step], command, world);
  if (act == Act::asked && !status_.acted) reset_counters();
  return act;
}

void Lesson::on_command(const world::Command& command, Act act) {
  if (!progress_ || status_.step_done) return;
  status_.acted = status_.acted || act == Act::asked;
  if (act == Act::detour) status_.detour = world::command_text(command);
  const auto given = [&](const StepMilestone& m) {
    return m.step == status_.step && m.kind == StepMilestone::Kind::command;
  };
  if (std::count_if(status_.moments.begin(), status_.moments.end(), given) < kMaxCommandsNoted)
    status_.moments.push_back({StepMilestone::Kind::command, status_.step, facts_.now(),
                               facts_.now(), 0, world::command_text(command)});
  if (status_.acted || lab_.steps[status_.step].commands.empty()) record_milestones(false);
}

bool Lesson::evaluate_step(bool may_be_done) {
  if (!in_progress() || status_.step_done) return false;
  const bool all_met = progress_->update(facts_);
  const bool idle = !status_.acted && !lab_.steps[status_.step].commands.empty();
  if (!idle) record_milestones(true);
  if (all_met && may_be_done && !idle && !status_.doing) {
    status_.step_done = true;
    status_.done_at[status_.step] = facts_.now();
  }
  status_.over = !status_.step_done && facts_.now() >= counts_from_ + lab_.limit;
  return status_.step_done;
}

GuideStatus Lesson::status() const {
  GuideStatus status = status_;
  if (progress_) status.lines = progress_->goal_statuses();
  return status;
}

}  // namespace session
