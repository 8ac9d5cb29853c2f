// A step's task at the bottom of the lab panel: a question, an action or something to watch, plus
// the buttons. It stays visible however long the text is, and never shifts under the mouse.
#include <algorithm>
#include <cmath>
#include <tuple>

#include "app/window/panels/guide/guide.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kMaxOfPanel = 0.62f;  // The rest is for the text.
constexpr float kRoomForInstructions = 280;
constexpr double kSecondsToNotice = 0.5;

// One at a time, because the next question may reveal the previous answer.
const GuidePage::Question* next_question(const GuidePage& page) {
  const auto next = std::find_if(page.questions.begin(), page.questions.end(),
                                 [](const auto& q) { return !q.answered && !q.skipped; });
  return page.veiled && next != page.questions.end() ? &*next : nullptr;
}

void same_line_if_it_fits(std::string_view link) {
  const float end = ImGui::GetItemRectMax().x + px(12) + text_size(link, ui().fonts.small).x;
  if (end < ImGui::GetWindowPos().x + ImGui::GetWindowContentRegionMax().x)
    ImGui::SameLine(0, px(10));
}

// A quiet button on the line of the previous button.
bool inline_link(std::string_view label, std::string_view tip) {
  const float lower = (ImGui::GetItemRectSize().y - ui().fonts.small->FontSize - px(6)) / 2;
  ImGui::SameLine(0, px(12));
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + std::floor(lower));
  return flat_button(label, tip);
}

// At the right end of the line. The buttons of the phases before and after are at the left, so a
// second click on one of those does not land here.
bool button_at_right(std::string_view label, const ButtonStyle& how, std::string_view tip) {
  ButtonStyle style = how;
  style.width = px(104);
  ImGui::SetCursorPosX(ImGui::GetCursorPosX() +
                       std::max(0.0f, ImGui::GetContentRegionAvail().x - style.width));
  return button(label, style, tip);
}

// A bar and a figure, on one line.
void draw_goal_progress(const GuidePage::Goal& goal) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = ui().fonts.small;
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float room = ImGui::GetContentRegionAvail().x, bar = goal.part ? room * 0.45f : 0;
  const float y = std::floor(at.y + font->FontSize / 2), text_left = goal.part ? bar + px(8) : 0;
  if (goal.part) {
    const float filled = bar * static_cast<float>(std::clamp(*goal.part, 0.0, 1.0));
    list.AddRectFilled({at.x, y - px(2)}, {at.x + bar, y + px(2)}, theme().raised, px(2));
    list.AddRectFilled({at.x, y - px(2)}, {at.x + filled, y + px(2)}, theme().accent, px(2));
  }
  draw_text(list, {at.x + text_left, at.y},
            ellipsize_to_width(goal.progress, room - text_left, font), theme().muted, font);
  add_test_probe("progress:" + goal.progress, at, {at.x + room, at.y + font->FontSize});
  ImGui::Dummy({room, font->FontSize - px(2)});
}

}  // namespace

GuidePanel::TaskState GuidePanel::task_state(const GuidePage& page) const {
  const auto* const question = next_question(page);
  return {page.step,
          page.moment,
          question != nullptr ? question->index : 0,
          !page.hint.empty(),
          commands_shown_,
          task_again_,
          0,
          page.intro,
          page.goals_wait,
          !page.detour.empty() && !plays_freely_};
}

// The height follows the content only while the mouse is elsewhere, or after a click has changed
// the content.
float GuidePanel::task_height(const TaskState& now, ImVec2 least, ImVec2 greatest) {
  const auto subject = [](const TaskState& task) {
    return std::tuple(task.step, task.moment, task.question, task.intro, task.attempt);
  };
  if (subject(now) != subject(task_state_)) {
    resting_at_ = ImGui::GetIO().MousePos;
    changed_at_ = ui().clock;
  }
  if (now != task_state_) {
    task_state_ = now;
    settling_ = kFramesToSettle;
  }
  const bool hovered = ImGui::IsMouseHoveringRect(least, greatest, false);
  if (settling_ > 0 || !hovered) task_room_ = task_tall_;
  settling_ = std::max(0, settling_ - 1);
  // While the user acts, the instructions matter more than the goals. In a short window, they would
  // get no room at all.
  const float height = greatest.y - least.y;
  const float most =
      now.moment == GuidePhase::act ? std::max(height - px(kRoomForInstructions), px(100)) : height;
  return std::floor(std::min({task_room_, height * kMaxOfPanel, most}));
}

// A click on a button that has just appeared under a resting mouse was meant for what was there
// before. Call it after the panel is drawn.
void GuidePanel::guard_resting_mouse() {
  if (!resting_at_) return;
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  const bool has_moved = std::hypot(mouse.x - resting_at_->x, mouse.y - resting_at_->y) > px(4);
  if (has_moved || ui().clock - changed_at_ > kSecondsToNotice) return resting_at_.reset();
  if (ImGui::IsMouseClicked(0) && ImGui::IsMouseHoveringRect(region_min(), region_max(), false))
    ImGui::ClearActiveID();
}

void GuidePanel::draw_task(const GuidePage& page, const RunView& view, ActionQueue& actions) {
  if (page.ending) return draw_next_lab(view, actions);
  if (page.intro) return draw_start_button(view);
  if (const auto* const question = next_question(page)) {
    draw_question(page, *question, view, actions);
  } else if (!page.under_way) {
    if (!page.unopened) draw_goals(page.goals);
    draw_browsed_step_controls(page, view, actions);
  } else if (page.moment == GuidePhase::explain) {
    draw_next_button(page, view, actions);
  } else {
    if (!page.detour.empty()) draw_detour(page, view, actions);
    if (!page.goals_wait) draw_goals(page.goals);
    if (page.moment == GuidePhase::act) draw_hint_controls(page, actions);
    else draw_watch_phase(page, view, actions);
  }
  if (page.under_way && view.end > core::kStart) draw_back_links(page, view, actions);
  draw_step_notices(page, view);
}

void GuidePanel::draw_start_button(const RunView& view) {
  if (button("Start", {.primary = true}, "Go to the first question")) memory_.intro_read = true;
  if (inline_link("Skip", "Start the cluster without a prediction"))
    for (std::size_t i = 0; i < view.lab.steps[0].asks.size(); ++i)
      memory_.answers.insert({{0, i}, GuideAnswers::kSkipped});
}

void GuidePanel::draw_next_lab(const RunView& view, ActionQueue& actions) {
  if (const auto next = next_lab(view.lab.name)) {
    section_heading("Next");
    paragraph(next->title, theme().text, ui().fonts.strong);
    if (button("Open it", {.primary = true}, next->title))
      actions.enqueue(OpenLab{next->name, {}, false, {}});
    ImGui::SameLine(0, px(8));
  }
  if (button("All labs")) actions.enqueue(GoToPage{Page::labs});
  if (flat_button("Play freely", "Hides the guide, and lets this system run on")) {
    actions.enqueue(ShowPanel{"free-play"});
    actions.enqueue(Play{true});
  }
}

void GuidePanel::draw_question(const GuidePage& page, const GuidePage::Question& q,
                               const RunView& view, ActionQueue& actions) {
  ImGui::PushID(static_cast<int>(page.step * 64 + q.index));
  draw_bold_with_terms(q.ask->question);
  gap(4);
  for (const std::size_t i : q.order)
    if (radio(q.ask->choices[i].text, picked_ == i)) picked_ = i;
  gap(6);
  text("How sure are you?", theme().muted);
  for (std::size_t i = 0; i < kSureWords.size(); ++i) {
    if (i > 0) ImGui::SameLine(0, px(6));
    if (button(kSureWords[i], {.selected = sure_ == i})) sure_ = i;
  }
  gap(8);
  const bool chosen = picked_ && *picked_ < q.ask->choices.size();
  const std::pair question{page.step, q.index};
  if (button("Lock it in", {.primary = true, .enabled = chosen},
             chosen ? "" : "Choose an answer first.") &&
      chosen) {
    memory_.answers[question] = *picked_;
    memory_.sure[question] = sure_;
    actions.enqueue(RecordAnswer{page.step, q.index, *picked_, sure_});
    picked_.reset();
    sure_ = 1;
  }
  if (inline_link("Skip", "Continue without a prediction. It is not scored.")) {
    memory_.answers[question] = GuideAnswers::kSkipped;
    picked_.reset();
  }
  if (view.end == core::kStart || paused_for_prediction_)
    paragraph("The cluster waits for your prediction.", theme().muted, ui().fonts.small);
  ImGui::PopID();
}

// Each goal takes the same space in every state.
void GuidePanel::draw_goals(const std::vector<GuidePage::Goal>& goals, std::string_view title) {
  if (goals.empty()) return;
  section_heading(title);
  for (const auto& goal : goals) {
    const ImVec2 top = ImGui::GetCursorScreenPos();
    const bool done = goal.state == GuidePage::Goal::State::done,
               holding = goal.state == GuidePage::Goal::State::holding;
    draw_status_icon(*ImGui::GetWindowDrawList(),
                     {top.x + px(8), top.y + std::floor(ui().fonts.body->FontSize / 2) + px(1)},
                     done      ? StatusIcon::check
                     : holding ? StatusIcon::filling
                               : StatusIcon::open,
                     goal.part.value_or(0));
    ImGui::Indent(px(26));
    paragraph(goal.words, done ? theme().muted : theme().text);
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() - px(4));
    draw_goal_progress(goal);
    ImGui::Unindent(px(26));
    const ImVec2 below = ImGui::GetCursorScreenPos();
    const ImVec2 end{top.x + ImGui::GetContentRegionAvail().x, below.y - px(6)};
    add_test_probe("goal:" + goal.conditions[0] +
                       (done      ? ":done"
                        : holding ? ":holding"
                                  : ":waits"),
                   top, end);
    ImGui::SetCursorScreenPos(top);
    ImGui::Dummy({end.x - top.x, end.y - top.y});
    tooltip(strings::join(goal.conditions, "\n"));
    ImGui::SetCursorScreenPos(below);
  }
  gap(4);
}

// Three levels of help: where to look, what to do, and doing it automatically.
void GuidePanel::draw_hint_controls(const GuidePage& page, ActionQueue& actions) {
  if (!page.can_hint && page.hint.empty() && page.commands.empty()) return;
  const ImVec2 at = ImGui::GetCursorScreenPos();  // On the baseline of the links.
  window::draw_text(*ImGui::GetWindowDrawList(), {at.x, at.y + px(3)}, "Stuck?", theme().muted,
                    ui().fonts.small);
  ImGui::Dummy(text_size("Stuck?", ui().fonts.small));
  if (page.can_hint || !page.hint.empty()) {
    ImGui::SameLine(0, px(10));
    if (flat_button("Hint", page.can_hint ? "Where to look" : "Shown below") && page.can_hint) {
      memory_.hints.insert(page.step);
      actions.enqueue(RecordHint{page.step});
    }
  }
  const std::string_view show = commands_shown_ ? "Hide the commands" : "Show the commands";
  if (!page.commands.empty()) {
    same_line_if_it_fits(show);
    if (flat_button(show, "What to do")) commands_shown_ = !commands_shown_;
    std::string tip = "Runs these commands:";
    for (const auto& line : page.commands) tip += "\n" + line;
    if (button_at_right(page.doing ? "Running" : "Do it for me", {.enabled = !page.doing}, tip))
      actions.enqueue(GuideSolveStep{});
  }
  if (!page.hint.empty()) {
    gap(4);
    const Card card;
    if (const std::string command = draw_markdown(page.hint, theme().text, true, page.given);
        !command.empty())
      actions.issue_command(command);
  }
  if (page.commands.empty() || (!commands_shown_ && !page.doing)) return;
  gap(4);
  const Card card;
  for (const auto& line : page.commands)
    fitted_text(line, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
}

void GuidePanel::draw_watch_phase(const GuidePage& page, const RunView& view,
                                  ActionQueue& actions) {
  if (view.playing) ImGui::Dummy({0, ImGui::GetFrameHeight()});
  else if (button_at_right("Resume", {}, "Space")) actions.enqueue(Play{true});
  if (page.commands.empty()) return;
  const std::string_view again = task_again_ ? "Hide the task" : "Show the task again";
  if (flat_button(again)) task_again_ = !task_again_;
  if (task_again_) draw_hint_controls(page, actions);
}

void GuidePanel::draw_detour(const GuidePage& page, const RunView& view, ActionQueue& actions) {
  if (plays_freely_) {
    if (flat_button("Skip this step", "Goes on with the system as it is now"))
      actions.enqueue(GuideNext{});
    return;
  }
  const Card card({.edge = theme().warn});
  draw_markdown("`" + page.detour + "` is not what this step asks for.", theme().text);
  if (button("Rewind", {.enabled = !view.loopback},
             "Starts a branch where this step began. This run is kept.")) {
    actions.enqueue(GuideRestartStep{page.step});
    actions.enqueue(Play{true});
  }
  ImGui::SameLine(0, px(8));
  if (button("Play freely", {}, "Hides the guide. The step waits for you.")) {
    plays_freely_ = true;
    actions.enqueue(ShowPanel{"free-play"});
  }
}

void GuidePanel::draw_next_button(const GuidePage& page, const RunView& view,
                                  ActionQueue& actions) {
  if (button(page.next.empty() ? "Finish" : "Next step", {.primary = true},
             page.next.empty() ? "See how you did" : page.next)) {
    // After a look back, the next command would otherwise start a branch in the past.
    if (!view.live) actions.enqueue(GoLive{});
    actions.enqueue(GuideNext{});
  }
  const auto& done_at = view.status.guide.done_at;
  if (page.step < done_at.size() && done_at[page.step]) {
    if (inline_link("See the moment", "Go back to when the step was completed"))
      actions.enqueue(Seek{*done_at[page.step]});
  }
  if (!view.loopback &&
      button("What if \u2026", {}, "Repeat this run with one change, and compare"))
    actions.enqueue(OpenDialog{"what if"});
  if (!page.bug.empty() && !view.loopback) {
    ImGui::SameLine(0, px(8));
    if (button("Try the bug", {},
               "Starts this step again in a branch, with a known bug:\n" + page.bug)) {
      actions.enqueue(GuideRestartStep{page.step});
      actions.issue_command(page.bug);
    }
  }
  if (!page.next.empty())
    fitted_text("Next: " + page.next, ImGui::GetContentRegionAvail().x, theme().muted);
}

// For the current step: re-read the previous one, or restart if the outcome was unexpected.
void GuidePanel::draw_back_links(const GuidePage& page, const RunView& view, ActionQueue& actions) {
  if (page.step > 0) {
    if (flat_button("Back", "Read the previous step: " + view.lab.steps[page.step - 1].title))
      memory_.reading = page.step - 1;
    if (!view.loopback) ImGui::SameLine(0, px(16));
  }
  // Loopback runs cannot be repeated.
  if (!view.loopback &&
      flat_button("Restart this step", "Starts a branch where this step began. This run is kept."))
    actions.enqueue(GuideRestartStep{page.step});
}

// A step other than the current one: re-read, read ahead, or from a recorded run.
void GuidePanel::draw_browsed_step_controls(const GuidePage& page, const RunView& view,
                                            ActionQueue& actions) {
  if (!view.status.live) {
    paragraph("A recorded run: you can read its steps, but they are not checked again.",
              theme().faint, ui().fonts.small);
  } else if (page.past) {
    if (button("Restart from here", {},
               "Starts a branch where this step began. This run is kept.")) {
      actions.enqueue(GuideRestartStep{page.step});
      memory_.reading.reset();
    }
  } else {
    if (button("Begin here", {}, "Skips to this step, with the cluster as it is now.")) {
      actions.enqueue(GuideJumpToStep{page.step});
      memory_.reading.reset();
    }
  }
  if (view.status.live && flat_button("Back to the current step")) memory_.reading.reset();
}

// Remarks that appear on their own come last, so that they shift nothing.
void GuidePanel::draw_step_notices(const GuidePage& page, const RunView& view) {
  if (page.passed_over && page.moment != GuidePhase::explain)
    paragraph(std::string("You went on without a prediction.") +
                  (view.loopback ? "" : " Restart this step to make one."),
              theme().muted, ui().fonts.small);
  if (page.over && page.moment != GuidePhase::predict) {
    const char* const help = page.commands.empty()            ? "."
                             : page.moment == GuidePhase::act ? ", or press `Do it for me`."
                                                              : ", or look at the task again.";
    paragraph(std::string("This step is taking longer than usual. Take your time") + help,
              theme().warn, ui().fonts.small);
  }
  if (!view.live && page.under_way && page.moment != GuidePhase::explain)
    paragraph("These goals apply to the end of the run, " + strings::format_time(view.end) +
                  ". You are looking at " + strings::format_time(view.at) + ".",
              theme().faint, ui().fonts.small);
}

}  // namespace window
