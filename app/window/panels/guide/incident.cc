// An incident in the lab panel: the briefing, then alerts and actions, then the postmortem. The
// actions never move, and the row below them, which starts an attempt, is never one of them.
#include <algorithm>

#include "app/window/panels/guide/guide.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/guide/playbook.h"
#include "labs/guide/postmortem.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

std::string whole_seconds(core::Duration time) {
  return std::to_string(std::chrono::round<std::chrono::seconds>(time).count()) + " s";
}

void draw_figure(const std::string& name, const std::string& value) {
  const float width = ImGui::GetContentRegionAvail().x;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  draw_text(*ImGui::GetWindowDrawList(), {at.x + width, at.y}, value, theme().text,
            ui().fonts.strong, 1);
  fitted_text(name, width - text_size(value, ui().fonts.strong).x - px(8), theme().muted);
}

void draw_harm(const guide::Challenge& challenge, const guide::IncidentStatus& incident) {
  for (std::size_t i = 0; i < incident.harm.size(); ++i)
    draw_figure(challenge.harm[i].goal, guide::harm_text(challenge.harm[i], incident.harm[i]));
}

// All of them, since one that is quiet is evidence too.
void draw_alerts(const guide::Challenge& challenge, const guide::IncidentStatus& incident) {
  const auto firing =
      std::ranges::count(incident.alerts, true, &guide::IncidentStatus::Alert::firing);
  const Card card({.edge = firing > 0 ? theme().bad : Color{}, .padding = 12});
  text(firing > 0 ? strings::format_count(static_cast<std::size_t>(firing), "alert") + " firing"
                  : "No alert is firing",
       firing > 0 ? theme().bad : theme().good, ui().fonts.strong);
  for (std::size_t i = 0; i < incident.alerts.size(); ++i) {
    const bool fires = incident.alerts[i].firing;
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::GetWindowDrawList()->AddCircleFilled(
        {at.x + px(4), at.y + ui().fonts.body->FontSize / 2 + px(1)}, px(4),
        fires ? theme().bad : theme().strong_line);
    ImGui::Indent(px(16));
    paragraph(challenge.alerts[i].goal, fires ? theme().text : theme().faint, ui().fonts.body);
    ImGui::Unindent(px(16));
    if (fires) add_test_probe("alert:" + challenge.alerts[i].goal, at, ImGui::GetItemRectMax());
  }
}

// An entry stays once its alert has fired, so that it does not vanish while it is being read.
void draw_playbook(const guide::Challenge& challenge, const guide::IncidentStatus& incident) {
  if (!incident.paged) return;
  bool is_first = true;
  for (std::size_t i = 0; i < incident.alerts.size(); ++i) {
    const guide::PlaybookEntry* const entry = guide::find_playbook_entry(challenge.alerts[i].goal);
    if (entry == nullptr || !incident.alerts[i].fired) continue;
    if (std::exchange(is_first, false)) section_heading("Playbook");
    draw_markdown("**" + entry->alert.goal + ".** " + entry->steps, theme().text);
    gap(6);
  }
}

void draw_briefing(const RunView& view, const guide::Challenge& challenge,
                   const library::LabProgress& progress) {
  draw_markdown(view.lab.prose, theme().text);
  gap(6);
  draw_markdown(challenge.prose, theme().text);
  gap(6);
  paragraph(
      "The cause changes with each try. Your score is the time to recovery and the harm done. You "
      "can pause to think.",
      theme().muted, ui().fonts.body);
  gap(6);
  text(strings::capitalize(format_best_score(challenge, progress)), theme().muted);
}

void draw_incident_score(const guide::Challenge& challenge, const guide::AttemptStatus& attempt,
                         const library::LabProgress& progress) {
  const bool won = attempt.state == guide::AttemptStatus::State::won;
  const double seconds =
      std::chrono::duration<double>(attempt.ended - attempt.incident->paged.value_or(attempt.ended))
          .count();
  const Color color = won ? theme().good : theme().warn;
  const Card card({.edge = color, .padding = 12});
  text(won ? "Recovered in " +
                 guide::score_text({.kind = guide::ScoringRule::Kind::time, .value = {}}, seconds)
           : "Not recovered",
       color, ui().fonts.strong);
  add_test_probe(won ? "challenge:won" : "challenge:lost", ImGui::GetItemRectMin(),
                 ImGui::GetItemRectMax());
  if (!won) paragraph(attempt.why, theme().text, ui().fonts.body);
  draw_harm(challenge, *attempt.incident);
  text(strings::capitalize(format_best_score(challenge, progress)), theme().muted,
       ui().fonts.small);
}

void draw_postmortem(const RunView& view, const guide::Challenge& challenge) {
  const guide::Bug& cause = challenge.bugs[guide::bug_for_seed(challenge, view.seed)];
  gap(8);
  section_heading(challenge.question);
  paragraph(cause.text, theme().text, ui().fonts.strong);
  add_test_probe("cause:" + cause.text, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  draw_markdown(cause.explanation + "\n\n**The remedy:** " + cause.remedy + ".", theme().text);
  gap(10);
  section_heading("Timeline");
  for (const auto& [at, entry] :
       guide::incident_timeline(challenge, view.seed, *view.status.attempt->incident)) {
    draw_text(*ImGui::GetWindowDrawList(), ImGui::GetCursorScreenPos(),
              whole_seconds(at - core::kStart), theme().muted, ui().fonts.body);
    ImGui::Indent(px(40));
    paragraph(entry, theme().text, ui().fonts.body);
    ImGui::Unindent(px(40));
  }
  if (challenge.postmortem.empty()) return;
  gap(10);
  section_heading("Lessons");
  draw_markdown(challenge.postmortem, theme().text);
}

void draw_incident_actions(const RunView& view, const guide::Challenge& challenge,
                           ActionQueue& actions) {
  const guide::IncidentStatus& incident = *view.status.attempt->incident;
  const std::string why_not = guide::why_no_action(challenge, incident, view.end);
  const float width = ImGui::GetContentRegionAvail().x;
  section_heading(challenge.commands == 0
                      ? "Actions"
                      : "Actions \u00b7 " +
                            std::to_string(challenge.commands - incident.taken.size()) + " left");
  for (const guide::IncidentAction& action : challenge.actions) {
    core::Duration takes{};
    for (const world::ScriptLine& line : action.script) takes += line.wait;
    if (!button(action.label, {.enabled = why_not.empty(), .width = width},
                why_not.empty() ? "Takes " + whole_seconds(takes) : strings::capitalize(why_not)))
      continue;
    if (!view.live) actions.enqueue(GoLive{});
    actions.issue_command(world::command_text(world::MarkCommand{action.label}));
    actions.enqueue(Play{true});
  }
  const float bottom = ImGui::GetCursorPosY() + px(34);
  if (!incident.taken.empty()) {
    const auto& [action, began, ends] = incident.taken.back();
    const bool is_done = view.end >= ends;
    fitted_text((is_done ? "Done: " : "") + challenge.actions[action].label, width, theme().muted,
                ui().fonts.small);
    if (!is_done)
      progress_bar(std::chrono::duration<double>(view.end - began) / (ends - began), width);
  }
  ImGui::SetCursorPosY(bottom);
  ImGui::Dummy({0, 0});
}

}  // namespace

void GuidePanel::draw_incident(const RunView& view, const guide::Challenge& challenge,
                               const library::LabProgress& progress, ActionQueue& actions) {
  const guide::AttemptStatus& attempt = *view.status.attempt;
  const bool is_over = !attempt.is_open_incident();
  const bool is_on_call = !is_over && (view.end > core::kStart || view.playing);
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const float task =
      task_height({.again = is_on_call, .attempt = 1 + static_cast<std::size_t>(attempt.state)}, at,
                  {at.x + size.x, at.y + size.y});
  const ImVec2 task_at{at.x, at.y + size.y - task};
  // Each has its own scroll position.
  const char* const page = is_over ? "Postmortem" : is_on_call ? "On call" : "Incident";
  begin_section(page, at, {size.x, size.y - task}, px(20, 18));
  section_heading(page);
  paragraph(challenge.title, theme().text, ui().fonts.title);
  gap(4);
  if (is_over) {
    draw_incident_score(challenge, attempt, progress);
    draw_postmortem(view, challenge);
  } else if (is_on_call) {
    draw_alerts(challenge, *attempt.incident);
    draw_figure("Time left", whole_seconds(core::kStart + challenge.time - view.end));
    draw_harm(challenge, *attempt.incident);
    gap(8);
    draw_goals(goal_rows(view.lab, challenge.until, attempt.goals), "Recovered when");
    draw_goals(goal_rows(view.lab, challenge.never, attempt.limits), "Must not happen");
    draw_playbook(challenge, *attempt.incident);
    section_heading("The system");
    draw_markdown(view.lab.prose, theme().muted);
  } else {
    draw_briefing(view, challenge, progress);
  }
  ImGui::EndChild();
  add_test_probe("guide text", at, {at.x + size.x, task_at.y});
  begin_section("task", task_at, {size.x, task}, px(20, 14));
  const ButtonStyle wide{.primary = true, .width = ImGui::GetContentRegionAvail().x};
  if (is_on_call) {
    draw_incident_actions(view, challenge, actions);
  } else if (button(is_over ? "Take another page" : "Take the page", wide)) {
    if (is_over) actions.enqueue(RestartLab{});
    actions.enqueue(Play{true});
  }
  task_tall_ = ImGui::GetCursorPosY() - ImGui::GetStyle().ItemSpacing.y + px(14);
  ImGui::EndChild();
  ImGui::GetWindowDrawList()->AddLine(task_at, {at.x + size.x, task_at.y}, theme().line);
}

}  // namespace window
