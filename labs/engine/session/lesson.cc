#include "labs/engine/session/lesson.h"

#include <algorithm>

namespace session {
namespace {

using guide::Condition;

constexpr std::ptrdiff_t kMostCommandsNoted = 12;  // Of a step. The status is copied for every frame.

// Time that passes and a promise that is kept are not events.
bool is_event(const Condition& c) {
  if (c.kind == Condition::Kind::promise) return c.negated;
  return c.kind != Condition::Kind::compare || c.left.term != Condition::Term::elapsed;
}

}  // namespace

bool waits_for_many(const Condition& c) {
  using Term = Condition::Term;
  const Term term = c.left.term;
  if (term != Term::gained && term != Term::ops && term != Term::sent && term != Term::dropped) return false;
  if (c.right.term != Term::number) return false;
  return c.op == Condition::Op::gt ? c.right.value >= 1 : c.op == Condition::Op::ge && c.right.value > 1;
}

Lesson::Lesson(const guide::Lab& lab, guide::Facts& facts) : lab_(lab), facts_(facts) {
  status_.done_at.resize(lab.steps.size());
}

void Lesson::begin(std::size_t step) {
  status_.step = std::min(step, lab_.steps.size());
  status_.began = facts_.now();
  status_.acted = status_.step_done = status_.over = status_.doing = false;
  begun_.emplace_back(facts_.now(), status_.step);
  progress_.reset();
  if (!under_way()) return;
  status_.done_at[status_.step].reset();
  std::erase_if(status_.moments, [&](const StepMoment& moment) { return moment.step == status_.step; });
  count_from_here();
  judge(false);
}

void Lesson::count_from_here() {
  counts_from_ = looked_at_ = facts_.now();
  progress_.emplace(lab_.steps[status_.step], facts_);
  held_.clear();
  for (const Condition& condition : lab_.steps[status_.step].until)
    held_.push_back(condition.kind != Condition::Kind::promise && guide::evaluate(condition, facts_).holds);
}

// `judged`: the progress is up to date. Otherwise promises are left out, because checking them is expensive.
void Lesson::note_moments(bool judged) {
  const auto& until = lab_.steps[status_.step].until;
  for (std::size_t i = 0; i < until.size(); ++i) {
    const Condition& condition = until[i];
    if (!is_event(condition) || (!judged && condition.kind == Condition::Kind::promise)) continue;
    const bool holds = judged ? progress_->lines()[i].holds : guide::evaluate(condition, facts_).holds;
    if (waits_for_many(condition) && guide::measure(condition.left, facts_) > 0) note_once(StepMoment::Kind::first, i);
    if (holds && !held_[i]) note_once(StepMoment::Kind::met, i);
    held_[i] = holds;
  }
  looked_at_ = facts_.now();
}

void Lesson::note_once(StepMoment::Kind kind, std::size_t condition) {
  const auto same = [&](const StepMoment& m) { return m.step == status_.step && m.kind == kind && m.condition == condition; };
  if (std::none_of(status_.moments.begin(), status_.moments.end(), same))
    status_.moments.push_back({kind, status_.step, looked_at_, facts_.now(), condition, ""});
}

void Lesson::take_over(std::vector<Begun> begun, std::vector<std::optional<core::Time>> done_at,
                       std::vector<StepMoment> moments) {
  begun_ = std::move(begun);
  begun_.pop_back();
  status_.done_at = std::move(done_at);
  status_.moments = std::move(moments);
}

void Lesson::do_commands() {
  if (!under_way() || status_.doing || lab_.steps[status_.step].commands.empty()) return;
  status_.doing = true;
  next_command_ = 0;
  due_ = facts_.now() + lab_.steps[status_.step].commands[0].wait;
}

std::optional<core::Time> Lesson::due() const { return status_.doing ? std::optional(due_) : std::nullopt; }

world::Command Lesson::take() {
  const auto& commands = lab_.steps[status_.step].commands;
  const world::Command command = commands[next_command_].command;
  status_.doing = ++next_command_ < commands.size();
  if (status_.doing) due_ += commands[next_command_].wait;
  return command;
}

void Lesson::before_command() {
  if (!progress_ || status_.acted || lab_.steps[status_.step].commands.empty()) return;
  count_from_here();
}

void Lesson::acted(const world::Command& command) {
  status_.acted = true;
  if (!progress_ || status_.step_done) return;
  const auto given = [&](const StepMoment& m) { return m.step == status_.step && m.kind == StepMoment::Kind::command; };
  if (std::count_if(status_.moments.begin(), status_.moments.end(), given) < kMostCommandsNoted)
    status_.moments.push_back(
        {StepMoment::Kind::command, status_.step, facts_.now(), facts_.now(), 0, world::command_text(command)});
  note_moments(false);
}

bool Lesson::judge(bool may_be_done) {
  if (!under_way() || status_.step_done) return false;
  const bool all = progress_->update(facts_);
  const bool idle = !status_.acted && !lab_.steps[status_.step].commands.empty();
  if (!idle) note_moments(true);
  if (all && may_be_done && !idle && !status_.doing) {
    status_.step_done = true;
    status_.done_at[status_.step] = facts_.now();
  }
  status_.over = !status_.step_done && facts_.now() >= counts_from_ + lab_.limit;
  return status_.step_done;
}

GuideStatus Lesson::status() const {
  GuideStatus status = status_;
  if (progress_) status.lines = progress_->lines();
  return status;
}

}  // namespace session
