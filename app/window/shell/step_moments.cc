#include "app/window/shell/step_moments.h"

#include <algorithm>

#include "app/window/panels/guide/words.h"
#include "labs/engine/session/lesson.h"

namespace window {
namespace {

using guide::Condition;
using session::StepMoment;

constexpr core::Duration kBeforeViolation = std::chrono::milliseconds(100);  // Two seconds of watching.

// Most steps also wait for some normal traffic, or check that nothing else goes wrong. That is not what they are about.
bool is_routine(const Condition& c) {
  using Term = Condition::Term;
  if (c.kind == Condition::Kind::violation) return c.negated;
  if (c.kind == Condition::Kind::promise) return !c.negated;
  if (c.kind != Condition::Kind::compare) return false;
  const Term term = c.left.term;
  const bool counts = term == Term::gained || term == Term::ops || term == Term::sent || term == Term::dropped;
  const bool timing = term == Term::p50 || term == Term::p99;  // Its first fast sample meets an upper limit.
  const bool stays_low =
      c.op == Condition::Op::lt || c.op == Condition::Op::le || (c.op == Condition::Op::eq && c.right.value == 0);
  return term == Term::elapsed || (term == Term::ops && c.left.outcome == core::Outcome::ok) || ((counts || timing) && stays_low);
}

bool is_decisive(const guide::LabStep& step, const StepMoment& moment) {
  const Condition& condition = step.until[moment.condition];
  if (condition.kind == Condition::Kind::violation) return false;  // It has a cue of its own.
  // The first lost message is worth watching; the tenth is not.
  if (moment.kind == StepMoment::Kind::met && session::waits_for_many(condition)) return false;
  return !is_routine(condition) || std::all_of(step.until.begin(), step.until.end(), is_routine);
}

// Whether an event is one of those that a condition is about. `type` and `body` are the event's.
bool is_about(const Condition& c, const record::Event& event, std::string_view type, std::string_view body) {
  using record::EventKind;
  using Term = Condition::Term;
  const auto takes_role = [&](const std::string& role) {
    return role == "down" ? event.kind == EventKind::crash : event.kind == EventKind::show && type == role;
  };
  switch (c.kind) {
    case Condition::Kind::violation:
      return event.kind == EventKind::violation;
    case Condition::Kind::heard:
      return (event.kind == EventKind::note || event.kind == EventKind::refuse) && body.find(c.what) != body.npos;
    case Condition::Kind::read:
      return event.kind == EventKind::complete && body.find(c.what) != body.npos;
    case Condition::Kind::is_role:
      return !c.negated && takes_role(c.what);
    case Condition::Kind::promise:
      return false;
    case Condition::Kind::compare:
      break;
  }
  const std::string& what = c.left.what;
  if (c.left.term == Term::count) return takes_role(what);
  if (c.left.term == Term::ops) return event.kind == EventKind::complete && type == what;
  if (c.left.term == Term::sent) return event.kind == EventKind::send && (what == "any" || type == what);
  if (c.left.term == Term::dropped) return event.kind == EventKind::drop && (what == "any" || type == what);
  return event.kind == EventKind::metric && type == what;
}

// Beside its node, `1 node is the leader` is better said as `S5 is the leader`.
std::string cue_words(const guide::Lab& lab, const StepMoment& moment, const record::NodeInfo* node) {
  Condition c = lab.steps[moment.step].until[moment.condition];
  const bool one = c.kind == Condition::Kind::compare && c.left.term == Condition::Term::count && c.right.value == 1 &&
                   (c.op == Condition::Op::eq || c.op == Condition::Op::ge);
  if (!one || node == nullptr) return moment_words(lab, moment);
  c.kind = Condition::Kind::is_role, c.node = node->name, c.what = c.left.what;
  return condition_words(lab, c);
}

core::NodeId violator(const record::Recording& run, core::Time at) {
  core::NodeId node = core::kNobody;
  run.visit(run.first_at_or_after(at), run.first_at_or_after(at + core::Duration(1)),
            [&](const record::Event& event, core::BytesView) {
              if (event.kind == record::EventKind::violation && node == core::kNobody) node = event.node;
            });
  return node;
}

}  // namespace

std::vector<Cue> cues_of(const guide::Lab& lab, const session::Status& status, const record::Recording& run, core::Time after) {
  std::vector<Cue> cues;
  core::Time commanded = core::Time::min();
  for (const StepMoment& moment : status.guide.moments) {
    if (moment.kind == StepMoment::Kind::command) commanded = moment.at;
    // What a command does at once is no surprise.
    if (moment.at == commanded || moment.at <= after || !is_decisive(lab.steps[moment.step], moment)) continue;
    const std::size_t row = event_of(lab, moment, run);
    const core::NodeId node = row == timeline::kNone ? core::kNobody : run.at(row).event.node;
    const std::string words = cue_words(lab, moment, run.node(node));
    cues.push_back({moment.at, SlowMotion::kBefore, "next: " + words, words, node});
  }
  if (status.violated && *status.violated > after)
    cues.push_back({*status.violated, kBeforeViolation, "a promise is about to break", "a promise is broken",
                    violator(run, *status.violated)});
  return cues;
}

std::string moment_words(const guide::Lab& lab, const StepMoment& moment) {
  if (moment.kind == StepMoment::Kind::command) return moment.command;
  const Condition& condition = lab.steps[moment.step].until[moment.condition];
  return moment.kind == StepMoment::Kind::first ? first_words(lab, condition.left) : condition_words(lab, condition);
}

std::size_t event_of(const guide::Lab& lab, const StepMoment& moment, const record::Recording& run) {
  const Condition* const condition =
      moment.kind == StepMoment::Kind::command ? nullptr : &lab.steps[moment.step].until[moment.condition];
  std::string node;  // The one that the condition names. A role may be any node's.
  if (condition != nullptr)
    for (const auto& info : run.header().nodes)
      if (info.name == condition->node || info.name == condition->left.node) node = info.name;
  // What happened at `from` itself was seen by the check before.
  std::size_t row = run.first_at_or_after(std::min(moment.from + core::Duration(1), moment.at)), found = timeline::kNone;
  run.visit(row, run.first_at_or_after(moment.at + core::Duration(1)), [&](const record::Event& event, core::BytesView bytes) {
    const std::string_view body(reinterpret_cast<const char*>(bytes.data()), bytes.size());
    const auto* const at = run.node(event.node);
    const bool fits = condition == nullptr ? event.kind == record::EventKind::command && body == moment.command
                                           : (node.empty() || (at != nullptr && at->name == node)) &&
                                                 is_about(*condition, event, run.name(event.type), body);
    if (fits && found == timeline::kNone) found = row;
    ++row;
  });
  return found;
}

}  // namespace window
