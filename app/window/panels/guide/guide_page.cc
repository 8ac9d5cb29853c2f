#include "app/window/panels/guide/guide_page.h"

#include <algorithm>
#include <numeric>

#include "app/window/panels/guide/condition_text.h"
#include "app/window/panels/guide/hint.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/markdown.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using session::GuideStatus;

// This session's answer, or else the saved one.
std::optional<std::size_t> answer_to(const library::LabProgress& progress,
                                     const GuideAnswers& memory, std::size_t step,
                                     std::size_t ask) {
  if (const auto it = memory.answers.find({step, ask}); it != memory.answers.end())
    return it->second;
  if (const auto it = progress.answers.find({step, ask}); it != progress.answers.end())
    return it->second;
  return std::nullopt;
}

void build_questions(GuidePage& page, const guide::LabStep& step,
                     const library::LabProgress& progress, const GuideAnswers& memory) {
  for (std::size_t i = 0; i < step.asks.size(); ++i) {
    GuidePage::Question& q = page.questions.emplace_back();
    q.index = i;
    q.ask = &step.asks[i];
    q.order = shuffled_indices(q.ask->choices.size(), memory.seed * 1000 + page.step * 10 + i);
    const auto answer = answer_to(progress, memory, page.step, i);
    q.skipped = answer == GuideAnswers::kSkipped;
    // The saved progress may be from an older version of the lab with more choices.
    q.answered = answer && *answer < q.ask->choices.size();
    if (q.answered) {
      q.choice = *answer;
      q.right = q.ask->choices[q.choice].right;
    }
    const auto& sure = memory.sure.contains({page.step, i}) ? memory.sure : progress.sure;
    if (const auto it = sure.find({page.step, i}); it != sure.end())
      q.sure = std::min(it->second, kSureWords.size() - 1);
    page.veiled = page.veiled || (!q.answered && !q.skipped);
  }
}

// Whether the current step's outcome may be on the screen already.
bool outcome_may_be_visible(const GuideStatus& status, const GuideAnswers& memory) {
  return status.acted || !status.detour.empty() || (status.step == 0 && memory.started);
}

// A goal shows the progress of the first of its conditions that is not done.
void add_condition(GuidePage::Goal& goal, const guide::Lab& lab, const guide::Condition& condition,
                   const guide::StepProgress::GoalStatus* line) {
  using State = GuidePage::Goal::State;
  goal.conditions.push_back(condition.text);
  const State state = line == nullptr ? State::waits
                      : line->done    ? State::done
                      : line->holds   ? State::holding
                                      : State::waits;
  if (state >= goal.state) return;
  goal.state = state;
  goal.progress.clear();
  goal.part.reset();
  if (line == nullptr) return;
  if (state == State::holding && line->needed > core::Duration{}) {
    const core::Duration held = std::min(line->held, line->needed);
    goal.part = static_cast<double>(held.count()) / static_cast<double>(line->needed.count());
    goal.progress =
        "for " + strings::format_duration(held) + " of " + describe_duration(line->needed);
    return;
  }
  // The figure of a condition without words would be taken for that of the goal.
  const ConditionProgress progress = condition_progress(lab, condition, line->now);
  if (goal.conditions.size() == 1) goal.progress = progress.text;
  goal.part = progress.part;
}

// A command as the author wrote it, to match the prose: `isolate leader`, not
// `partition leader | rest`.
std::string command_as_written(const guide::Lab& lab, const world::ScriptLine& command) {
  std::string_view rest = lab.text;
  for (int line = 1; line < command.line && !rest.empty(); ++line)
    rest.remove_prefix(std::min(rest.find('\n'), rest.size() - 1) + 1);
  const std::string text(rest.substr(0, rest.find('\n')));
  try {
    if (world::parse_command(text) == command.command) return text;
  } catch (const world::BadCommand&) {
    // The line starts with a time, or the lab's text is unavailable.
  }
  return world::command_text(command.command);
}

// The explanation of a wrong choice may name a real bug: `set raft.flaw.forget_vote=on`.
std::string find_flaw_command(const guide::LabStep& step) {
  std::string text = step.explain;
  for (const auto& ask : step.asks)
    for (const auto& choice : ask.choices) text += "\n" + choice.explanation;
  for (std::size_t at = text.find("`set "); at != std::string::npos;
       at = text.find("`set ", at + 1)) {
    const std::string command = text.substr(at + 1, text.find('`', at + 1) - at - 1);
    if (command.contains(".flaw.") && command.ends_with("=on")) return command;
  }
  return {};
}

// Whether the user has yet to see how a step turns out. The lab's last page gives all answers.
bool awaits_outcome(const guide::Lab& lab, std::size_t step, const GuideStatus& status,
                    const library::LabProgress& progress) {
  if (step >= status.done_at.size())
    return progress.pending_steps.contains(step);  // A recorded run.
  if (status.done_at[step] || status.step >= lab.steps.size()) return false;
  return step == status.step || progress.pending_steps.contains(step);
}

// The results of the predictions whose outcome the user has seen.
struct Score {
  std::size_t right = 0, asked = 0;
};
Score prediction_score(const guide::Lab& lab, const GuideStatus& status,
                       const library::LabProgress& progress, const GuideAnswers& memory) {
  Score score;
  for (std::size_t s = 0; s < lab.steps.size(); ++s)
    for (std::size_t a = 0; a < lab.steps[s].asks.size(); ++a) {
      const auto answer = answer_to(progress, memory, s, a);
      const auto& choices = lab.steps[s].asks[a].choices;
      if (!answer || *answer >= choices.size()) continue;
      if (awaits_outcome(lab, s, status, progress)) continue;
      ++score.asked;
      score.right += choices[*answer].right ? 1 : 0;
    }
  return score;
}

std::vector<GuidePage::LabSummary::QuestionRecap> collect_question_recaps(
    const guide::Lab& lab, const library::LabProgress& progress, const GuideAnswers& memory) {
  std::vector<GuidePage::LabSummary::QuestionRecap> lessons;
  for (std::size_t s = 0; s < lab.steps.size(); ++s) {
    GuidePage page;
    page.step = s;
    build_questions(page, lab.steps[s], progress, memory);
    for (const auto& q : page.questions) {
      const auto& choices = q.ask->choices;
      const auto right =
          std::find_if(choices.begin(), choices.end(), [](const auto& item) { return item.right; });
      lessons.push_back({s, q.ask->question, right->text, q.answered ? choices[q.choice].text : "",
                         q.right, q.sure + 1 == kSureWords.size()});
    }
  }
  return lessons;
}

// The user's next phase. A step that is being re-read shows everything.
GuidePhase pending_phase(const GuidePage& page, const guide::LabStep& step,
                         const GuideStatus& status) {
  if (page.veiled || page.unopened) return GuidePhase::predict;
  if (!page.under_way || page.done) return GuidePhase::explain;
  return step.commands.empty() || status.acted ? GuidePhase::watch : GuidePhase::act;
}

void build_step(GuidePage& page, const guide::Lab& lab, const GuideStatus& status, bool live,
                const library::LabProgress& progress, const GuideAnswers& memory) {
  const guide::LabStep& step = lab.steps[page.step];
  page.heading = step.title;
  page.prose = step.prose;
  page.act = step.act;
  page.watch = step.watch;
  page.explain = step.explain;
  build_questions(page, step, progress, memory);
  page.unopened = live && page.step > status.step && !page.past && page.veiled;
  if (!page.under_way && progress.pending_steps.contains(page.step))
    page.unopened = awaits_outcome(lab, page.step, status, progress);
  page.passed_over = page.under_way && page.veiled && outcome_may_be_visible(status, memory);
  page.veiled = page.veiled && page.under_way && !page.passed_over;
  page.intro = page.veiled && page.step == 0 && !memory.intro_read &&
               !guide::read_markdown(lab.prose).empty();
  // Goals count only once the user has acted; before that they are neither met nor missed.
  const bool counts = page.under_way && (status.acted || step.commands.empty());
  page.goals = goal_rows(lab, step.until,
                         counts ? status.lines : std::vector<guide::StepProgress::GoalStatus>{});
  page.done = page.under_way && status.step_done;
  page.over = page.under_way && status.over && !status.step_done;
  page.doing = page.under_way && status.doing;
  if (page.under_way) page.detour = status.detour;
  const bool predicted = std::any_of(page.questions.begin(), page.questions.end(),
                                     [](const auto& q) { return q.answered; });
  page.moment = pending_phase(page, step, status);
  page.goals_wait = predicted && page.moment == GuidePhase::act;
  page.has = {!step.asks.empty(), !step.commands.empty(), !step.until.empty(), true};
  for (const auto& line : step.commands) {
    if (line.wait > core::Duration{}) page.commands.push_back("wait " + core::text(line.wait));
    page.commands.push_back(command_as_written(lab, line));
  }
  for (const session::StepMilestone& moment : status.moments)
    if (moment.step == page.step && moment.kind == session::StepMilestone::Kind::command)
      page.given.push_back(moment.command);
  page.bug = find_flaw_command(step);
  const bool asked = memory.hints.contains(page.step);
  const std::string hint = step.hint.empty() ? default_hint(step) : step.hint;
  if (asked) page.hint = hint;
  page.can_hint = !hint.empty() && !asked;
  if (page.step + 1 < lab.steps.size()) page.next = lab.steps[page.step + 1].title;
}

}  // namespace

std::vector<std::size_t> shuffled_indices(std::size_t count, std::uint64_t seed) {
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), std::size_t{0});
  core::Rng rng(seed);
  for (std::size_t i = count; i > 1; --i) std::swap(order[i - 1], order[rng.below(i)]);
  return order;
}

SpoilerMask make_spoiler_mask(const guide::Lab& lab, const GuideStatus& status,
                              const library::LabProgress& progress, const GuideAnswers& memory) {
  // A person who goes on without predicting is experimenting on their own, and needs to see the
  // results.
  if (status.step >= lab.steps.size() || outcome_may_be_visible(status, memory)) return {};
  const guide::LabStep& step = lab.steps[status.step];
  GuidePage page;
  page.step = status.step;
  build_questions(page, step, progress, memory);
  if (!page.veiled) return {};
  std::string shown = step.prose;
  for (const auto& ask : step.asks) shown += ask.question;
  SpoilerMask veil{true, {}};
  const auto hide = [&](const std::string& name) {
    if (!name.empty() && !shown.contains("`" + name + "`")) veil.metrics.insert(name);
  };
  for (const auto& condition : step.until) {
    hide(condition.left.what);
    hide(condition.right.what);
  }
  for (const Block& block : guide::read_markdown(step.watch))
    for (const Span& span : block.spans)
      if (span.style == Span::Style::code) hide(span.text);
  return veil;
}

std::vector<GuidePage::Goal> goal_rows(const guide::Lab& lab,
                                       const std::vector<guide::Condition>& conditions,
                                       const std::vector<guide::StepProgress::GoalStatus>& lines) {
  std::vector<GuidePage::Goal> goals;
  const bool has_words = !conditions.empty() && !conditions[0].goal.empty();
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    const guide::Condition& condition = conditions[i];
    if (!has_words || !condition.goal.empty()) {
      goals.emplace_back().words = condition.goal.empty() ? condition.text : condition.goal;
      goals.back().state = GuidePage::Goal::State::done;
    }
    add_condition(goals.back(), lab, condition, i < lines.size() ? &lines[i] : nullptr);
  }
  return goals;
}

GuidePage build_guide_page(const guide::Lab& lab, const GuideStatus& status, bool live,
                           const library::LabProgress& progress, const GuideAnswers& memory) {
  GuidePage page;
  page.family = lab.family;
  page.title = lab.title;
  page.number = lab.number;
  const std::size_t steps = lab.steps.size();
  const std::size_t present = std::min(status.step, steps);
  page.step = std::min(memory.reading.value_or(present), steps);
  page.under_way = live && page.step == present && present < steps;
  std::size_t done = 0;
  for (std::size_t i = 0; i < steps; ++i) {
    const bool was_done = i < status.done_at.size() && status.done_at[i].has_value();
    done += was_done ? 1 : 0;
    page.pips.push_back(was_done       ? GuidePage::StepDotState::done
                        : i == present ? GuidePage::StepDotState::present
                                       : GuidePage::StepDotState::rest);
  }
  page.past =
      page.step < steps && !page.under_way && page.pips[page.step] == GuidePage::StepDotState::done;
  const Score score = prediction_score(lab, status, progress, memory);
  const std::size_t hints = std::max(progress.hints, memory.hints.size());
  if (steps == 0 || page.step == steps) {
    page.prose = lab.prose;
    if (steps > 0 && present == steps)
      page.ending = GuidePage::LabSummary{done, hints, score.right, score.asked,
                                          collect_question_recaps(lab, progress, memory)};
  } else {
    build_step(page, lab, status, live, progress, memory);
  }
  if (steps == 0) return page;
  page.history = strings::format_count(done, "step") + " done";
  if (hints > 0) page.history += " \u00b7 " + strings::format_count(hints, "hint") + " used";
  if (score.asked > 0)
    page.history += " \u00b7 prediction score " + std::to_string(score.right) + " of " +
                    std::to_string(score.asked);
  return page;
}

namespace {

// Extracts just the title, since parsing the whole lab is too slow for a frame.
std::string parse_title(std::string_view text) {
  const std::size_t begin = text.find("# ");
  return begin == std::string_view::npos
             ? ""
             : std::string(text.substr(begin + 2, text.find('\n', begin) - begin - 2));
}
std::string parse_family(std::string_view text) {
  const std::size_t begin = text.find("family = \"");
  if (begin == std::string_view::npos) return "";
  return std::string(text.substr(begin + 10, text.find('"', begin + 10) - begin - 10));
}

bool has_prerequisite(std::string_view text, const std::string& name) {
  const std::size_t begin = text.find("\nbuilds_on = [");
  if (begin == std::string_view::npos) return false;
  return text.substr(begin + 1, text.find(']', begin) - begin).find("\"" + name + "\"") !=
         std::string_view::npos;
}

}  // namespace

std::optional<NextLab> next_lab(const std::string& name) {
  const auto& files = catalog::lab_files();
  const auto here =
      std::find_if(files.begin(), files.end(), [&](const auto& file) { return file.name == name; });
  if (here == files.end()) return std::nullopt;
  const std::string family = parse_family(here->text);
  // Prefer a lab that builds on this one; otherwise take the next.
  auto next = std::find_if(here + 1, files.end(),
                           [&](const auto& file) { return has_prerequisite(file.text, name); });
  if (next == files.end())
    next = std::find_if(here + 1, files.end(),
                        [&](const auto& file) { return parse_family(file.text) == family; });
  if (next == files.end()) next = here + 1;
  if (next == files.end()) return std::nullopt;
  return NextLab{std::string(next->name), parse_title(next->text)};
}

}  // namespace window
