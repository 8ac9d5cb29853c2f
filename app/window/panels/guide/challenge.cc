// A challenge in the lab panel: the goal, the rules, the remaining budget and the attempt's result.
// It does not reveal the solution.
#include <algorithm>
#include <cmath>

#include "app/window/panels/guide/condition_text.h"
#include "app/window/panels/guide/guide.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using AttemptState = guide::AttemptStatus::State;

std::string describe_scoring_rule(const guide::ScoringRule& score) {
  if (score.kind == guide::ScoringRule::Kind::commands) return "Fewest commands";
  if (score.kind == guide::ScoringRule::Kind::time) return "Shortest time";
  using Term = guide::Condition::Term;
  const guide::Condition::Operand& value = score.value;
  if (value.what.empty()) return strings::capitalize(score.text);
  return (score.most ? "Highest " : "Lowest ") + metric_display_name(value.what) +
         (value.node.empty() ? "" : " at " + value.node) +
         (value.term == Term::p99   ? ", slowest 1 %"
          : value.term == Term::p50 ? ", median"
                                    : "");
}

// A name on the left, the amount used on the right, and a bar.
void draw_budget(std::string_view name, const std::string& used, double part) {
  const float width = ImGui::GetContentRegionAvail().x;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  text(name, theme().muted);
  draw_text(*ImGui::GetWindowDrawList(), {at.x + width, at.y}, used, theme().text, ui().fonts.body,
            1);
  add_test_probe("budget:" + std::string(name) + ":" + used, at,
                 {at.x + width, at.y + ui().fonts.body->FontSize});
  progress_bar(std::clamp(part, 0.0, 1.0), width, part < 1 ? theme().accent : theme().warn);
  gap(4);
}

// Turns the rules of a challenge into sentences, such as "You may change the cache." for
// `set cache.`.
std::string describe_permissions(const std::vector<std::string>& rules, const std::string& opening,
                                 const char* conjunction) {
  std::vector<std::string> settings, commands;
  for (const std::string& rule : rules) {
    if (rule == "set") settings.emplace_back("settings");
    else if (!rule.starts_with("set ") || rule.contains('=')) commands.push_back('"' + rule + '"');
    else if (rule.ends_with('.')) settings.push_back("the " + rule.substr(4, rule.size() - 5));
    else settings.push_back(rule.substr(4));
  }
  std::vector<std::string> sentences;
  if (!settings.empty())
    sentences.push_back(opening + "change " + strings::join_list(settings, conjunction) + ".");
  if (!commands.empty())
    sentences.push_back(opening + "use " + strings::join_list(commands, conjunction) + ".");
  return strings::join(sentences, " ");
}

}  // namespace

const guide::Challenge* current_challenge(const RunView& view) {
  if (!view.status.attempt) return nullptr;
  const auto it = std::find_if(
      view.lab.challenges.begin(), view.lab.challenges.end(),
      [&](const guide::Challenge& c) { return c.title == view.status.attempt->title; });
  return it == view.lab.challenges.end() ? nullptr : &*it;
}

std::string format_best_score(const guide::Challenge& challenge,
                              const library::LabProgress& progress) {
  const auto it = progress.challenges.find(challenge.title);
  if (it == progress.challenges.end() || it->second.tries == 0) return "";
  const auto& best = it->second;
  if (!best.won)
    return std::to_string(best.tries) + (best.tries == 1 ? " try" : " tries") + ", not won yet";
  if (best.score != challenge.score.text) return "won";
  return "your best: " + guide::score_text(challenge.score, best.best);
}

bool challenge_hides_settings(const RunView& view) {
  const auto* const challenge = current_challenge(view);
  return challenge != nullptr && !challenge->bugs.empty() &&
         view.status.attempt->state == AttemptState::open;
}

void GuidePanel::draw_challenge(const RunView& view, const library::LabProgress& progress,
                                ActionQueue& actions) {
  const guide::Challenge* const challenge = current_challenge(view);
  if (challenge == nullptr) return empty("This lab has no such challenge.");
  if (challenge->is_incident()) return draw_incident(view, *challenge, progress, actions);
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  TaskState now;
  now.attempt = 1 + static_cast<std::size_t>(view.status.attempt->state);
  now.again = view.end > core::kStart;
  const float task = task_height(now, at, {at.x + size.x, at.y + size.y});
  begin_section("lesson", at, {size.x, size.y - task}, px(20, 18));
  section_heading("Challenge");
  paragraph(challenge->title, theme().text, ui().fonts.title);
  draw_markdown(challenge->prose, theme().text);
  gap(8);
  draw_rules(view, *challenge, progress);
  if (draw_controls && !challenge_hides_settings(view)) draw_controls();
  ImGui::EndChild();
  begin_section("task", {at.x, at.y + size.y - task}, {size.x, task}, px(20, 14));
  draw_attempt(view, *challenge, actions);
  task_tall_ = ImGui::GetCursorPosY() - ImGui::GetStyle().ItemSpacing.y + px(14);
  ImGui::EndChild();
  ImGui::GetWindowDrawList()->AddLine({at.x, at.y + size.y - task},
                                      {at.x + size.x, at.y + size.y - task}, theme().line);
}

void GuidePanel::draw_rules(const RunView& view, const guide::Challenge& challenge,
                            const library::LabProgress& progress) {
  const guide::AttemptStatus& attempt = *view.status.attempt;
  const core::Time now = attempt.state == AttemptState::open ? view.end : attempt.ended;
  const double part = static_cast<double>(now.time_since_epoch().count()) /
                      static_cast<double>(challenge.time.count());
  draw_budget("Time",
              strings::format_duration(now.time_since_epoch()) + " of " +
                  strings::format_duration(challenge.time),
              part);
  const auto given = static_cast<double>(attempt.commands);
  if (challenge.commands > 0)
    draw_budget("Commands",
                std::to_string(attempt.commands) + " of " + std::to_string(challenge.commands),
                given / static_cast<double>(challenge.commands));
  const auto line = [](const std::string& name, const std::string& text) {
    if (!text.empty()) paragraph(name + text, theme().muted, ui().fonts.body);
  };
  line("", describe_permissions(challenge.allowed, "You may ", "and"));
  line("", describe_permissions(challenge.forbidden, "You may not ", "or"));
  const std::string best = format_best_score(challenge, progress);
  line("Score: ", describe_scoring_rule(challenge.score) + (best.empty() ? "" : " \u00b7 " + best));
  const auto it = progress.challenges.find(challenge.title);
  const bool failed = it != progress.challenges.end() && !it->second.won && it->second.tries > 0;
  if (!failed || challenge.hint.empty()) return;
  gap(6);
  const Card card;
  text("Hint", theme().accent, ui().fonts.strong);
  draw_markdown(challenge.hint, theme().text);
}

void GuidePanel::draw_attempt(const RunView& view, const guide::Challenge& challenge,
                              ActionQueue& actions) {
  const guide::AttemptStatus& attempt = *view.status.attempt;
  if (attempt.state != AttemptState::open) {
    const bool won = attempt.state == AttemptState::won;
    const Card card({.edge = won ? theme().good : theme().warn});
    text(won ? "You did it" : "Not this time", won ? theme().good : theme().warn,
         ui().fonts.strong);
    if (won && attempt.score)
      paragraph("Score: " + guide::score_text(challenge.score, *attempt.score), theme().text);
    else if (!won) paragraph(attempt.why, theme().text);
    add_test_probe(won ? "challenge:won" : "challenge:lost", ImGui::GetItemRectMin(),
                   ImGui::GetItemRectMax());
  }
  if (!challenge.bugs.empty()) draw_bug_choices(view, challenge, actions);
  draw_goals(goal_rows(view.lab, challenge.until, attempt.goals), "Goal");
  draw_goals(goal_rows(view.lab, challenge.never, attempt.limits), "Must not happen");
  const bool begins = view.end == core::kStart && !view.playing;
  if (attempt.state == AttemptState::open && begins) {
    if (button("Start", {.primary = true}, "Starts the clock")) actions.enqueue(Play{true});
    return;
  }
  if (button("Start again", {.primary = attempt.state != AttemptState::open},
             "From the beginning. This run is kept."))
    actions.enqueue(RestartLab{});
  ImGui::SameLine(0, px(8));
  if (button("All labs")) actions.enqueue(GoToPage{Page::labs});
}

void GuidePanel::draw_bug_choices(const RunView& view, const guide::Challenge& challenge,
                                  ActionQueue& actions) {
  const guide::AttemptStatus& attempt = *view.status.attempt;
  const auto is = guide::bug_for_seed(challenge, view.seed);
  paragraph(challenge.question, theme().text, ui().fonts.strong);
  gap(4);
  if (attempt.state != AttemptState::open) {
    paragraph(challenge.bugs[is].text, theme().text, ui().fonts.strong);
    draw_markdown(challenge.bugs[is].explanation);
    gap(8);
    return;
  }
  for (std::size_t i = 0; i < challenge.bugs.size(); ++i)
    if (radio(challenge.bugs[i].text, picked_ == i)) picked_ = i;
  gap(4);
  const bool chosen = picked_ && *picked_ < challenge.bugs.size();
  if (button("This is the bug", {.enabled = chosen}, "You get one attempt.") && chosen) {
    actions.enqueue(GuessBug{*picked_});
    picked_.reset();
  }
  gap(8);
}

// Shown at the end of a lab.
void GuidePanel::draw_challenges(const RunView& view, const library::LabProgress& progress,
                                 ActionQueue& actions) {
  if (view.lab.challenges.empty()) return;
  gap(10);
  section_heading(view.lab.challenges.size() == 1 ? "Challenge" : "Challenges");
  for (std::size_t i = 0; i < view.lab.challenges.size(); ++i) {
    const guide::Challenge& challenge = view.lab.challenges[i];
    const Card card;
    paragraph(challenge.title, theme().text, ui().fonts.strong);
    draw_markdown(challenge.prose);
    const std::string best = format_best_score(challenge, progress);
    if (!best.empty()) text(best, theme().muted);
    ImGui::PushID(static_cast<int>(i));
    if (button(best.empty() ? "Try it" : "Try again", {}, challenge.title))
      actions.enqueue(StartChallenge{i});
    ImGui::PopID();
  }
}

}  // namespace window
