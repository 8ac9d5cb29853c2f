#include "app/window/panels/guide/guide.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "app/window/shell/step_milestones.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// After a step is done, so that the plots show its effect and not only the start of it.
constexpr core::Duration kAftermath = std::chrono::milliseconds(500);
constexpr core::Duration kShortestFrame = std::chrono::seconds(4);

// Four labeled bars in fixed positions.
void draw_phase_bars(const GuidePage& page) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float space = px(6), wide = (ImGui::GetContentRegionAvail().x - 3 * space) / 4;
  const float tall = px(3), text_height = ui().fonts.small->FontSize;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (std::size_t i = 0; i < names(GuidePhase{}).size(); ++i) {
    const auto moment = static_cast<GuidePhase>(i);
    const bool present = moment == page.moment, before = moment < page.moment && page.has[i];
    const float x = at.x + static_cast<float>(i) * (wide + space);
    list.AddRectFilled({x, at.y}, {x + wide, at.y + tall},
                       present  ? theme().accent
                       : before ? theme().good
                                : theme().raised,
                       px(2));
    const std::string name = ellipsize_to_width(names(GuidePhase{})[i], wide, ui().fonts.small);
    draw_text(list, {x, at.y + px(7)}, name,
              present       ? theme().text
              : page.has[i] ? theme().muted
                            : theme().faint,
              ui().fonts.small);
    if (present)
      add_test_probe("moment:" + std::string(names(GuidePhase{})[i]), {x, at.y},
                     {x + wide, at.y + px(7) + text_height});
  }
  ImGui::Dummy({0, px(7) + text_height + px(8)});
}

// Every question with its answer and the user's prediction, under a link back to its step.
void draw_question_recap(const GuidePage& page, const guide::Lab& lab, GuideAnswers& memory) {
  if (page.ending->lessons.empty()) return;
  gap(10);
  section_heading("What you found out");
  int id = 0;
  for (const auto& lesson : page.ending->lessons) {
    const ImVec2 top = ImGui::GetCursorScreenPos();
    const bool missed = !lesson.right && !lesson.expected.empty();
    draw_status_icon(*ImGui::GetWindowDrawList(), {top.x + px(8), top.y + px(10)},
                     lesson.right ? StatusIcon::check
                     : missed     ? StatusIcon::cross
                                  : StatusIcon::open);
    ImGui::Indent(px(26));
    ImGui::PushID(id++);  // A step with two questions appears twice.
    if (flat_button(ellipsize_to_width(lab.steps[lesson.step].title,
                                       ImGui::GetContentRegionAvail().x, ui().fonts.small),
                    "Read this step again"))
      memory.reading = lesson.step;
    ImGui::PopID();
    draw_markdown(lesson.question);
    ImGui::PushID(id);
    draw_bold_with_terms(lesson.happens);
    ImGui::PopID();
    if (missed)
      paragraph(
          "You expected: " + lesson.expected + (lesson.certain ? ", and you were certain." : "."),
          theme().warn, ui().fonts.small);
    ImGui::Unindent(px(26));
    gap(4);
  }
}

// Fades out the bottom of the current region, whose text goes on.
void draw_bottom_fade() {
  const ImVec2 least = ImGui::GetWindowPos(), size = ImGui::GetWindowSize();
  const ImVec2 end{least.x + size.x - ImGui::GetStyle().ScrollbarSize, least.y + size.y};
  const Color clear = faded(theme().ground, 0), ground = theme().ground;
  ImGui::GetWindowDrawList()->AddRectFilledMultiColor({least.x, end.y - px(20)}, end, clear, clear,
                                                      ground, ground);
}

bool read_on_button() {
  const ImVec2 at = ImGui::GetCursorScreenPos(), tip{at.x + px(5), at.y + px(14)};
  ImGui::GetWindowDrawList()->AddTriangleFilled(
      {tip.x - px(4), tip.y - px(6)}, {tip.x + px(4), tip.y - px(6)}, tip, theme().accent);
  ImGui::SetCursorScreenPos({at.x + px(14), at.y});
  return flat_button("Read on");
}

void draw_prediction(const GuidePage& page) {
  for (const auto& q : page.questions) {
    if (!q.answered) continue;
    gap(8);
    const Card card;
    text("Your prediction", theme().muted, ui().fonts.small);
    paragraph(q.ask->choices[q.choice].text + " \u00b7 " + std::string(kSureWords[q.sure]),
              theme().text, ui().fonts.body);
  }
}

void draw_answer(const guide::Choice& choice, const char* state) {
  const ImVec2 top = ImGui::GetCursorScreenPos();
  draw_bold_with_terms(choice.text);
  add_test_probe(std::string(state) + choice.text, top, ImGui::GetItemRectMax());
  draw_markdown(choice.explanation);
}

void draw_prediction_result(const GuidePage::Question& q) {
  const auto& choices = q.ask->choices;
  const auto right =
      std::find_if(choices.begin(), choices.end(), [](const auto& choice) { return choice.right; });
  gap(8);
  const Color color = !q.answered ? theme().accent : q.right ? theme().good : theme().warn;
  const Card card({.edge = color});
  paragraph(q.ask->question, theme().muted, ui().fonts.body);
  gap(4);
  text(!q.answered ? "What happened"
       : q.right   ? "You were right"
                   : "Not what happened",
       color, ui().fonts.strong);
  if (q.answered && !q.right) {
    draw_answer(choices[q.choice], "wrong:");
    gap(6);
    text("What happened", theme().good, ui().fonts.strong);
  }
  draw_answer(*right, "right:");
}

void draw_other_answers(const GuidePage::Question& q) {
  const auto& choices = q.ask->choices;
  if (choices.size() < (q.answered && !q.right ? 3u : 2u)) return;
  gap(8);
  section_heading("Why not the others?");
  for (const std::size_t i : q.order)
    if (!choices[i].right && !(q.answered && i == q.choice)) {
      draw_answer(choices[i], "other:");
      gap(4);
    }
}

// Slow motion shows the run a little behind the world. A goal is met, and the step is done, once
// that was seen.
session::GuideStatus displayed_status(const RunView& view) {
  session::GuideStatus status = view.status.guide;
  if (!view.live || status.step >= status.done_at.size()) return status;
  if (status.done_at[status.step] > view.at) {
    status.step_done = false;
    status.done_at[status.step].reset();
  }
  for (const session::StepMilestone& moment : status.moments) {
    const bool unseen = moment.kind == session::StepMilestone::Kind::met &&
                        moment.step == status.step && moment.at > view.at;
    if (unseen && moment.condition < status.lines.size())
      status.lines[moment.condition].done = status.lines[moment.condition].holds = false;
  }
  return status;
}

}  // namespace

SpoilerMask GuidePanel::spoiler_mask(const RunView& view,
                                     const library::LabProgress& progress) const {
  return view.status.live && !view.status.attempt
             ? make_spoiler_mask(view.lab, view.status.guide, progress, answers_for_run(view))
             : SpoilerMask{};
}

GuideAnswers GuidePanel::answers_for_run(const RunView& view) const {
  GuideAnswers memory = memory_;
  memory.seed = view.seed;
  memory.started = view.end > core::kStart && !view.loopback;  // Real time passes by itself.
  return memory;
}

// If a step has nothing to do, time alone answers its question. So the run waits for the
// prediction, as it does at its start.
void GuidePanel::pause_for_prediction(const GuidePage& page, bool entered, const RunView& view,
                                      const library::LabProgress& progress, ActionQueue& actions) {
  if (!page.veiled) return;
  if (entered && view.playing && page.commands.empty()) {
    paused_for_prediction_ = true;
    actions.enqueue(Play{false});
  }
  if (view.playing || (!paused_for_prediction_ && view.end > core::kStart)) return;
  if (!build_guide_page(view.lab, view.status.guide, view.status.live, progress, memory_).veiled) {
    paused_for_prediction_ = false;
    actions.enqueue(Play{true});
  }
}

// Once a step is done, the run waits and the plots show the whole step, so that the evidence does
// not scroll away during reading. It goes on with the next step, or with a command to try.
void GuidePanel::pause_for_explanation(const GuidePage& page, const RunView& view,
                                       Selection& selection, ActionQueue& actions) {
  const session::GuideStatus& status = view.status.guide;
  if (explaining_) {
    // Once the person has resumed, any later pause is theirs, and stays.
    if (view.playing) explaining_->paused = false;
    const bool has_tried = view.status.own_commands != explaining_->commands;
    if (status.step_done && !has_tried) return;
    // A step that waits for its prediction starts the run itself.
    if (std::exchange(explaining_->paused, false)) {
      paused_for_prediction_ = page.veiled && page.commands.empty();
      if (!paused_for_prediction_) actions.enqueue(Play{true});
    }
    if (status.step_done) return;
    if (selection.follow) selection.to = selection.from + explaining_->span;
    return explaining_.reset();
  }
  if (!page.done || !view.live || !view.slowed.empty()) return;
  if (!view.status.gateways.empty()) return;  // Real clients would time out.
  if (view.playing && view.at < *status.done_at[status.step] + kAftermath) return;
  // While the index of a paused run catches up, the time shown is not yet the end of the step.
  if (!view.playing && view.line.rows() < view.run.size()) return;
  explaining_ = {view.status.own_commands, selection.to - selection.from, view.playing};
  if (view.playing) actions.enqueue(Play{false});
  if (!selection.follow) return;
  const core::Duration span =
      std::max((view.at - step_action_time(status)) * 3 / 2, kShortestFrame);
  selection.from = std::max(core::kStart, view.at - span * 4 / 5);
  selection.to = selection.from + span;
}

void GuidePanel::begin_section(const char* id, ImVec2 at, ImVec2 size, ImVec2 margin) {
  ImGui::SetCursorScreenPos(at);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, margin);
  ImGui::BeginChild(id, {std::max(1.0f, size.x), std::max(1.0f, size.y)}, false,
                    ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleVar();
}

void GuidePanel::draw(const RunView& view, const library::LabProgress& progress,
                      Selection& selection, ActionQueue& actions) {
  if (view.status.attempt) {
    draw_challenge(view, progress, actions);
    return guard_resting_mouse();
  }
  memory_ = answers_for_run(view);
  const bool entered = view.status.guide.step != last_step_;
  if (entered) {
    last_step_ = view.status.guide.step;
    memory_.reading.reset();
    commands_shown_ = task_again_ = paused_for_prediction_ = plays_freely_ = false;
    picked_.reset();
    best_.reset();  // It described the run before a step restart.
  }
  const GuidePage page =
      build_guide_page(view.lab, displayed_status(view), view.status.live, progress, memory_);
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const bool has_task = page.ending || page.step < page.pips.size();
  const float task =
      has_task ? task_height(task_state(page), at, {at.x + size.x, at.y + size.y}) : 0;

  // If the step's text goes on below the task, a row between the two says so.
  const float room = size.y - task,
              more = has_task && text_below_ > px(4) && room > px(120) ? px(24) : 0;
  begin_section("lesson", at, {size.x, room - more}, px(20, 18));
  if (std::exchange(read_on_, false))
    ImGui::SetScrollY(ImGui::GetScrollY() + std::min(text_below_ + px(8), room - px(80)));
  if (const std::pair shown{page.step, page.moment}; shown != shown_) {
    shown_ = shown;
    ImGui::SetScrollY(0);
  }
  draw_text(page, view, progress, selection, actions);
  text_below_ = ImGui::GetCursorScreenPos().y - ImGui::GetStyle().ItemSpacing.y - (at.y + room);
  if (page.step == 0 && !page.intro && !page.questions.empty() &&
      view.lab.prose.find_first_not_of(" \n") != std::string::npos) {
    gap(24);
    section_heading("What this lab is about");
    draw_markdown(view.lab.prose, theme().muted);
  }
  if (!page.history.empty()) {
    gap(20);
    section_heading("Progress");
    paragraph(page.history, theme().muted, ui().fonts.body);
  }
  if (more > 0) draw_bottom_fade();
  ImGui::EndChild();
  add_test_probe("guide text", at, {at.x + size.x, at.y + room - more});
  if (more > 0) {
    begin_section("more", {at.x, at.y + room - more}, {size.x, more}, px(20, 0));
    read_on_ = read_on_button();
    ImGui::EndChild();
  }
  if (has_task) {
    begin_section("task", {at.x, at.y + size.y - task}, {size.x, task}, px(20, 14));
    draw_task(page, view, actions);
    task_tall_ = ImGui::GetCursorPosY() - ImGui::GetStyle().ItemSpacing.y + px(14);
    ImGui::EndChild();
    add_test_probe("task", {at.x, at.y + size.y - task}, {at.x + size.x, at.y + size.y});
    ImGui::GetWindowDrawList()->AddLine({at.x, at.y + size.y - task},
                                        {at.x + size.x, at.y + size.y - task}, theme().line);
  }
  guard_resting_mouse();
  pause_for_prediction(page, entered, view, progress, actions);
  pause_for_explanation(page, view, selection, actions);
}

void GuidePanel::draw_text(const GuidePage& page, const RunView& view,
                           const library::LabProgress& progress, Selection& selection,
                           ActionQueue& actions) {
  draw_header(page, view);
  if (page.ending) return draw_lab_summary(page, view, progress, actions);
  if (page.intro) return draw_intro(view);
  if (page.step < page.pips.size()) return draw_step(page, view, selection, actions);
  gap(6);
  draw_markdown(page.prose.empty()
                    ? "This experiment has no steps. Change something and see what happens."
                    : page.prose);
  gap(6);
  section_heading("What you can do");
  draw_markdown(
      "- Draw a line across links to cut them.\n- Right-click a node or a link to see every fault "
      "it can have.\n"
      "- Click a node or a line to change its settings while it runs.\n"
      "- Go back in time and give a command there: that starts a branch.");
}

void GuidePanel::draw_header(const GuidePage& page, const RunView& view) {
  // A short window has room for the lab's title only at its start and end.
  const bool in_step = !page.intro && page.step < page.pips.size();
  if (in_step && ImGui::GetIO().DisplaySize.y < px(560)) return draw_step_dots(page, view);
  section_heading((page.number > 0 ? "Lab " + std::to_string(page.number) : std::string("Lab")) +
                  " \u00b7 " + page.family);
  if (text_size(page.title, ui().fonts.title).x <= ImGui::GetContentRegionAvail().x)
    text(page.title, theme().text, ui().fonts.title);
  else paragraph(page.title, theme().text, ui().fonts.title);
  if (!page.pips.empty() && !page.intro) draw_step_dots(page, view);
}

// The steps as numbered stops on a line, so that they don't look like the bars of the four moments.
void GuidePanel::draw_step_dots(const GuidePage& page, const RunView& view) {
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(3));
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  const float stride = std::min(px(34), width / static_cast<float>(page.pips.size())),
              radius = std::min(px(10), stride / 2);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Theme& t = theme();
  ImFont* const font = ui().fonts.small;
  for (std::size_t i = 0; i < page.pips.size(); ++i) {
    const ImVec2 center{at.x + radius + static_cast<float>(i) * stride, at.y + radius};
    ImGui::SetCursorScreenPos({center.x - radius, at.y});
    ImGui::PushID(static_cast<int>(i));
    if (invisible_button("pip", {2 * radius, 2 * radius})) {
      memory_.reading = i;
      if (i == view.status.guide.step && view.status.live) memory_.reading.reset();
    }
    ImGui::PopID();
    const bool done = page.pips[i] == GuidePage::StepDotState::done,
               present = page.pips[i] == GuidePage::StepDotState::present;
    const Color color = done ? t.good : present ? t.accent : t.strong_line;
    const bool shown = i == page.step;
    if (i > 0)
      list.AddLine({center.x - stride + radius, center.y}, {center.x - radius, center.y}, t.line,
                   px(1.5f));
    list.AddCircleFilled(center, radius,
                         shown                    ? color
                         : ImGui::IsItemHovered() ? t.hovered
                                                  : t.ground);
    list.AddCircle(center, radius, color, 0, px(1.3f));
    const std::string number = std::to_string(i + 1);
    window::draw_text(list, {center.x, center.y - font->FontSize / 2}, number,
                      shown             ? t.ground
                      : done || present ? color
                                        : t.muted,
                      font, 0.5f);
    add_test_probe("pip:" + number, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    // A later step's title may tell how this one ends.
    if (view.status.live && !done && i > view.status.guide.step) tooltip("Step " + number);
    else tooltip("Step " + number + ": " + view.lab.steps[i].title + (done ? " (done)" : ""));
  }
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy({width, 2 * radius + px(4)});
}

// A page of its own, because a small window has no room for the introduction, the first step and
// its question together.
void GuidePanel::draw_intro(const RunView& view) {
  const guide::Lab& lab = view.lab;
  text(strings::format_count(lab.steps.size(), "step") +
           (lab.minutes > 0 ? " \u00b7 about " + strings::format_count(lab.minutes, "minute") : ""),
       theme().muted, ui().fonts.small);
  gap(4);
  draw_markdown(lab.prose, theme().text);
}

// The current phase's text. Its task is drawn separately.
void GuidePanel::draw_step(const GuidePage& page, const RunView& view, Selection& selection,
                           ActionQueue& actions) {
  draw_phase_bars(page);
  paragraph(page.heading, theme().text, ui().fonts.strong);
  if (page.unopened) return void(draw_markdown(page.prose));
  // Without a page of its own, the introduction comes first at the start. Later it moves below the
  // task, which must stay visible.
  const bool introduces = page.step == 0 && page.questions.empty() &&
                          page.moment < GuidePhase::explain && !view.lab.prose.empty();
  const bool first = std::find(page.has.begin(), page.has.end(), true) - page.has.begin() >=
                     static_cast<int>(page.moment);
  if (introduces && first) {
    draw_markdown(view.lab.prose, theme().muted);
    gap(4);
  }
  // After one of several commands, the user still needs to find the others.
  const bool more = page.moment == GuidePhase::watch && page.commands.size() > 1;
  const bool act = page.moment == GuidePhase::act || task_again_ || more,
             whole = !page.under_way && !page.veiled;
  const bool watch = page.moment == GuidePhase::watch && !page.watch.empty();
  // The user read the situation before predicting. Afterwards the task comes first, since a short
  // window may fit nothing else.
  const bool recalled = act && !page.questions.empty();
  const bool verdict_first =
      page.moment == GuidePhase::explain && !whole && !page.questions.empty();
  if (!recalled && !verdict_first && (whole || !watch || act))
    draw_markdown(page.prose, page.moment == GuidePhase::predict ? theme().text : Color{});
  if ((whole || act) && !page.act.empty()) {
    gap(4);
    if (const std::string command =
            draw_markdown(page.act, theme().text, page.under_way, page.given);
        !command.empty())
      actions.issue_command(command);
  }
  if ((whole || watch) && !page.watch.empty()) {
    gap(4);
    draw_markdown(page.watch, theme().text);
  }
  const bool has_controls = draw_controls && page.under_way && !page.veiled;
  if (has_controls && page.moment != GuidePhase::explain) draw_controls();
  if (recalled) {
    gap(4);
    draw_markdown(page.prose);
  }
  if (page.moment == GuidePhase::act || page.moment == GuidePhase::watch) draw_prediction(page);
  if (introduces && !first) {
    gap(10);
    section_heading("What this lab is about");
    draw_markdown(view.lab.prose, theme().muted);
  }
  if (page.moment != GuidePhase::explain) return;
  if (!page.detour.empty())
    draw_markdown("Your run also had `" + page.detour + "`, so it may differ from this text.",
                  theme().warn);
  for (const auto& question : page.questions) draw_prediction_result(question);
  if (!page.explain.empty()) {
    gap(10);
    draw_markdown(page.explain, theme().text);
  }
  if (has_controls) draw_controls();
  draw_step_milestones(page, view, selection, actions);
  for (const auto& question : page.questions) draw_other_answers(question);
}

// The step's commands and their effects. A click on a line goes back to its event and selects it.
void GuidePanel::draw_step_milestones(const GuidePage& page, const RunView& view,
                                      Selection& selection, ActionQueue& actions) {
  int id = 0;
  for (const session::StepMilestone& moment : view.status.guide.moments) {
    const std::string text = describe_milestone(view.lab, moment);
    if (moment.step != page.step || text.empty()) continue;
    if (id == 0) {
      gap(10);
      section_heading("In your run");
    }
    const bool command = moment.kind == session::StepMilestone::Kind::command;
    const std::string time = strings::format_time(moment.at);
    ImFont *const font = command ? ui().fonts.small_mono : ui().fonts.small, *const mono =
                                                                                 ui().fonts
                                                                                     .small_mono;
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float width = ImGui::GetContentRegionAvail().x,
                wrap = std::max(px(40), width - text_size(time, mono).x - px(10));
    const float tall = font->CalcTextSizeA(font->FontSize, FLT_MAX, wrap, text.c_str()).y + px(2);
    ImGui::PushID(id++);
    const bool pressed = invisible_button("step moment", {width, tall}),
               hovered = ImGui::IsItemHovered();
    ImGui::PopID();
    ImDrawList& list = *ImGui::GetWindowDrawList();
    list.AddText(font, font->FontSize, at, hovered ? theme().text : theme().accent, text.c_str(),
                 nullptr, wrap);
    window::draw_text(list, {at.x + width, at.y}, time, theme().muted, mono, 1);
    add_test_probe("happened:" + text, at, {at.x + width, at.y + tall});
    if (hovered) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    tooltip("Go back to this moment");
    if (!pressed) continue;
    selection.row = milestone_event(view.lab, moment, view.run);
    actions.enqueue(
        Seek{selection.row == timeline::kNone ? moment.at : view.run.at(selection.row).event.at});
  }
}

// Compares the user's run with the lab's own solution.
void GuidePanel::draw_solution_comparison(const RunView& view) {
  const auto& done_at = view.status.guide.done_at;
  if (!best_ && view.shared && !view.loopback && !done_at.empty() && done_at.back())
    best_ = std::make_unique<library::BackgroundTask<std::vector<ComparedStatistic>>>(
        [lab = view.lab, seed = view.seed, run = view.shared, end = *done_at.back(),
         commands = view.status.own_commands](library::Task& task) {
          return compare_with_solution(lab, seed, *run, end, commands, task);
        });
  const std::vector<ComparedStatistic>* const numbers = best_ ? best_->result() : nullptr;
  if (numbers == nullptr || numbers->empty()) return;
  gap(10);
  section_heading("Your run in numbers");
  const float width = ImGui::GetContentRegionAvail().x, other = width * 0.78f;
  const auto row = [&](const std::string& name, const std::string& yours, const std::string& best,
                       Color color, ImFont* font) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImDrawList& list = *ImGui::GetWindowDrawList();
    window::draw_text(list, {at.x + other, at.y}, yours, color, font, 1);
    window::draw_text(list, {at.x + width, at.y}, best, theme().muted, font, 1);
    fitted_text(name, other - text_size(yours, font).x - px(12), theme().muted, ui().fonts.body);
    add_test_probe("number:" + name + ":" + yours + ":" + best, at,
                   {at.x + width, at.y + font->FontSize});
  };
  row("", "you", "the lab", theme().muted, ui().fonts.small);
  for (const ComparedStatistic& statistic : *numbers)
    row(statistic.name, statistic.own, statistic.best, theme().text, ui().fonts.mono);
}

void GuidePanel::draw_lab_summary(const GuidePage& page, const RunView& view,
                                  const library::LabProgress& progress, ActionQueue& actions) {
  const GuidePage::LabSummary& e = *page.ending;
  gap(4);
  {
    const Card card;
    const ImVec2 center = indent_for_icon();
    draw_status_icon(*ImGui::GetWindowDrawList(), center, StatusIcon::check);
    paragraph("Lab complete", theme().text, ui().fonts.strong);
    const auto line = [](const std::string& text) {
      paragraph(text, theme().text, ui().fonts.body);
    };
    line(std::to_string(e.steps) + " of " + std::to_string(page.pips.size()) + " steps");
    line(e.hints == 0 ? "no hint used"
                      : std::to_string(e.hints) + (e.hints == 1 ? " hint used" : " hints used"));
    if (e.asked > 0)
      line(std::to_string(e.right) + " of " + std::to_string(e.asked) + " predictions right");
    ImGui::Unindent(px(26));
  }
  draw_challenges(view, progress, actions);
  draw_question_recap(page, view.lab, memory_);
  draw_solution_comparison(view);  // It arrives late, and would move whatever came after it.
}

}  // namespace window
