#include "app/window/shell/step_milestones.h"

#include <algorithm>

#include "labs/engine/session/lesson.h"

namespace window {
namespace {

using guide::Condition;
using session::StepMilestone;

// Two seconds of watching.
constexpr core::Duration kBeforeViolation = std::chrono::milliseconds(100);

// Most steps also wait for some normal traffic, or check that nothing else goes wrong. That is not
// what they are about.
bool is_routine_condition(const Condition& c) {
  using Term = Condition::Term;
  if (c.kind == Condition::Kind::violation) return c.negated;
  if (c.kind == Condition::Kind::promise) return !c.negated;
  if (c.kind != Condition::Kind::compare) return false;
  const Term term = c.left.term;
  const bool counts =
      term == Term::gained || term == Term::ops || term == Term::sent || term == Term::dropped;
  // Its first fast sample meets an upper limit.
  const bool timing = term == Term::p50 || term == Term::p99;
  const bool stays_low = c.op == Condition::Op::lt || c.op == Condition::Op::le ||
                         (c.op == Condition::Op::eq && c.right.value == 0);
  return term == Term::elapsed || (term == Term::ops && c.left.outcome == core::Outcome::ok) ||
         ((counts || timing) && stays_low);
}

bool is_decisive(const guide::LabStep& step, const StepMilestone& moment) {
  const Condition& condition = step.until[moment.condition];
  if (condition.kind == Condition::Kind::violation) return false;  // It has a cue of its own.
  // The first lost message is worth watching; the tenth is not.
  if (moment.kind == StepMilestone::Kind::met && session::needs_multiple_events(condition))
    return false;
  return !is_routine_condition(condition) ||
         std::all_of(step.until.begin(), step.until.end(), is_routine_condition);
}

// Whether an event is one of those that a condition is about. `type` and `body` are the event's.
bool condition_matches(const Condition& c, const record::Event& event, std::string_view type,
                       std::string_view body) {
  using record::EventKind;
  using Term = Condition::Term;
  const auto takes_role = [&](const std::string& role) {
    return role == "down" ? event.kind == EventKind::crash
                          : event.kind == EventKind::show && type == role;
  };
  switch (c.kind) {
    case Condition::Kind::violation:
      return event.kind == EventKind::violation;
    case Condition::Kind::heard:
      return (event.kind == EventKind::note || event.kind == EventKind::refuse) &&
             body.find(c.what) != body.npos;
    case Condition::Kind::read:
      return event.kind == EventKind::complete && body.find(c.what) != body.npos;
    case Condition::Kind::is_role:
      return !c.negated && takes_role(c.what);
    case Condition::Kind::promise:
      return false;
    case Condition::Kind::compare:
      break;
  }
  const std::string& subject = c.left.what;
  if (c.left.term == Term::count) return takes_role(subject);
  if (c.left.term == Term::ops) return event.kind == EventKind::complete && type == subject;
  if (subject == guide::kSuccess || subject == guide::kFailures)
    return event.kind == EventKind::complete;
  if (c.left.term == Term::sent)
    return event.kind == EventKind::send && (subject == "any" || type == subject);
  if (c.left.term == Term::dropped)
    return event.kind == EventKind::drop && (subject == "any" || type == subject);
  return event.kind == EventKind::metric && type == subject;
}

// Empty for a condition that is only a part of a goal.
std::string words_of(const guide::LabStep& step, std::size_t condition) {
  const Condition& c = step.until[condition];
  return c.goal.empty() && step.until[0].goal.empty() ? c.text : c.goal;
}

core::NodeId violating_node(const record::Recording& run, core::Time at) {
  core::NodeId node = core::kNobody;
  run.visit(run.first_at_or_after(at), run.first_at_or_after(at + core::Duration(1)),
            [&](const record::Event& event, core::BytesView) {
              if (event.kind == record::EventKind::violation && node == core::kNobody)
                node = event.node;
            });
  return node;
}

}  // namespace

std::vector<SlowMotionCue> slow_motion_cues(const guide::Lab& lab, const session::Status& status,
                                            const record::Recording& run, core::Time after) {
  std::vector<SlowMotionCue> cues;
  core::Time commanded = core::Time::min();
  for (const StepMilestone& moment : status.guide.moments) {
    if (moment.kind == StepMilestone::Kind::command) commanded = moment.at;
    // What a command does at once is no surprise.
    if (moment.at == commanded || moment.at <= after ||
        !is_decisive(lab.steps[moment.step], moment))
      continue;
    const std::string text = words_of(lab.steps[moment.step], moment.condition);
    if (text.empty()) continue;
    const std::size_t row = milestone_event(lab, moment, run);
    const core::NodeId node = row == timeline::kNone ? core::kNobody : run.at(row).event.node;
    cues.push_back({moment.at, SlowMotion::kBefore, "next: " + text, text, node});
  }
  if (status.violated && *status.violated > after)
    cues.push_back({*status.violated, kBeforeViolation, "a guarantee is about to break",
                    "a guarantee is broken", violating_node(run, *status.violated)});
  return cues;
}

std::string describe_milestone(const guide::Lab& lab, const StepMilestone& moment) {
  if (moment.kind == StepMilestone::Kind::command) return moment.command;
  const std::string words = words_of(lab.steps[moment.step], moment.condition);
  return moment.kind == StepMilestone::Kind::first && !words.empty() ? "First sign: " + words
                                                                     : words;
}

std::size_t milestone_event(const guide::Lab& lab, const StepMilestone& moment,
                            const record::Recording& run) {
  const Condition* const condition = moment.kind == StepMilestone::Kind::command
                                         ? nullptr
                                         : &lab.steps[moment.step].until[moment.condition];
  std::string node;  // The one that the condition names. A role may be any node's.
  if (condition != nullptr)
    for (const auto& info : run.header().nodes)
      if (info.name == condition->node || info.name == condition->left.node) node = info.name;
  // What happened at `from` itself was seen by the check before.
  std::size_t row = run.first_at_or_after(std::min(moment.from + core::Duration(1), moment.at)),
              found = timeline::kNone;
  run.visit(row, run.first_at_or_after(moment.at + core::Duration(1)),
            [&](const record::Event& event, core::BytesView bytes) {
              const std::string_view body(reinterpret_cast<const char*>(bytes.data()),
                                          bytes.size());
              const auto* const at = run.node(event.node);
              const bool fits =
                  condition == nullptr
                      ? event.kind == record::EventKind::command && body == moment.command
                      : (node.empty() || (at != nullptr && at->name == node)) &&
                            condition_matches(*condition, event, run.name(event.type), body);
              if (fits && found == timeline::kNone) found = row;
              ++row;
            });
  return found;
}

core::Time step_action_time(const session::GuideStatus& status) {
  for (const session::StepMilestone& moment : status.moments)
    if (moment.step == status.step && moment.kind == session::StepMilestone::Kind::command)
      return moment.at;
  return status.began;
}

}  // namespace window
