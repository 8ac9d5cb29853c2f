// The workbench while a lab directs it (labs/guide/direction.h): the stage, the step's plots and at
// most one other panel.
#include <algorithm>
#include <cmath>

#include "app/window/shell/workbench.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kFooter = 34, kMinPlotHeight = 70;
constexpr float kViewHeight = 0.85f;  // Without a bar of tabs, the panel below needs less.

// Those of the step's plots that have something to draw.
std::vector<std::size_t> plots_with_samples(const RunView& view, const guide::Direction& show,
                                            std::size_t at_most) {
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < std::min(show.plots.size(), at_most); ++i)
    if (charts::has_samples(view.line, charts::plot_spec_of(show.plots[i]))) shown.push_back(i);
  return shown;
}

}  // namespace

// After the last step, its picture stays.
const guide::Direction* Workbench::direction_of(const RunView& view) {
  if (const guide::Challenge* const challenge = current_challenge(view))
    return challenge->show.empty() ? nullptr : &challenge->show;
  const std::vector<guide::LabStep>& steps = view.lab.steps;
  if (steps.empty() || !view.status.live) return nullptr;
  const guide::Direction& show = steps[std::min(view.status.guide.step, steps.size() - 1)].show;
  return show.empty() ? nullptr : &show;
}

void Workbench::draw_lesson(Frame& frame, const guide::Direction& show, Region rest) {
  const RunView& view = frame.view;
  library::Preferences& preferences = frame.preferences;
  if (std::exchange(lesson_step_, view.status.guide.step) != view.status.guide.step)
    lesson_view_ = requested_view_.value_or(show.view);
  else if (requested_view_) lesson_view_ = *requested_view_;
  requested_view_.reset();
  if (lesson_view_.empty() && is_enlarged(preferences, Panel::tabs)) lesson_view_ = "space-time";
  const auto shown = plots_with_samples(view, show, lesson_plots_.size());
  // These two take room from the stage, which must not move during a drag or a double-click.
  const ImGuiIO& io = ImGui::GetIO();
  if (!io.MouseDown[0]) {
    has_lesson_plots_ = !shown.empty();
    if (ImGui::GetTime() - io.MouseClickedTime[0] > static_cast<double>(io.MouseDoubleClickTime))
      inspects_ = wants_inspector_;
  }
  is_settling_ = inspects_ != wants_inspector_;
  const bool inspects =
      (inspects_ && frame.shows(Panel::inspector)) || is_enlarged(preferences, Panel::inspector);
  const bool has_view = !lesson_view_.empty() && frame.shows(Panel::tabs);
  const bool has_plots = has_lesson_plots_ && frame.shows(Panel::plots);
  // The plots stand beside the stage if they are many, or if another panel has the room below it
  // and no subject needs the room beside it.
  const bool stacked =
      (has_view && subjects.empty()) || show.plots.size() > 2 || !frame.shows(Panel::stage);

  draw_lesson_footer(frame, rest.cut(Edge::bottom, px(kFooter)));
  draw_scrubber(frame, rest);
  float* const below_share = has_view                ? &preferences.bottom
                             : has_plots && !stacked ? &preferences.lesson_plots
                                                     : nullptr;
  if (has_view) frame.size.y *= kViewHeight;
  auto [stage, side, below] = arrange(frame, rest, inspects || (has_plots && stacked), below_share);
  if (stage) draw_topology(view, frame.selection, frame.actions, stage->at, stage->size);
  if (inspects) draw_inspector(view, frame.selection, frame.actions, side->at, side->size);
  else if (side) draw_lesson_plots(frame, show, shown, *side, true);
  if (has_view && has_plots && !stacked)
    draw_lesson_plots(frame, show, shown,
                      frame.borders.split(*below, {"border:plots", Edge::right, &preferences.right,
                                                   frame.size.x, 200, 300}),
                      true);
  if (has_view)
    draw_tab(tab_named(lesson_view_), view, frame.selection, frame.actions, below->at, below->size);
  else if (below) draw_lesson_plots(frame, show, shown, *below, false);
  if (!has_view) frame.selection.way.clear();
}

void Workbench::draw_lesson_plots(Frame& frame, const guide::Direction& show,
                                  const std::vector<std::size_t>& shown, Region rest,
                                  bool stacked) {
  constexpr std::array kBorders{"border:last plot", "border:last 2 plots", "border:last 3 plots"};
  std::size_t remaining = shown.size();
  for (const std::size_t i : shown) {
    Region place = rest;
    --remaining;
    if (remaining > 0 && stacked)
      rest = frame.borders.split(
          place,
          {kBorders[remaining - 1], Edge::bottom, &frame.preferences.stacked_plots[remaining - 1],
           place.size.y, kMinPlotHeight * static_cast<float>(remaining), kMinPlotHeight});
    else if (remaining > 0)
      place = frame.borders.split(
          rest, {"border:plots", Edge::left, &frame.preferences.first_plot, rest.size.x, 200, 200});
    lesson_plots_[i].veiled = plots.veiled;
    if (begin_region(("plot " + std::to_string(i)).c_str(), place.at, place.size, theme().ground,
                     {0, 0}))
      lesson_plots_[i].draw_one(charts::plot_spec_of(show.plots[i]), show.plots[i].words,
                                frame.view, frame.selection, frame.actions);
    ImGui::EndChild();
  }
}

void Workbench::draw_lesson_footer(Frame& frame, Region place) {
  if (begin_region("footer", place.at, place.size, theme().ground, px(12, 1))) {
    for (const char* name : {"space-time", "requests", "events", "checks", "sql", "editors"}) {
      const bool is_open = lesson_view_ == name && frame.shows(Panel::tabs);
      if (!draw_tab_button(tab_named(name), is_open, frame.view)) continue;
      requested_view_ = is_open ? "" : name;
      revealed_ = Panel::tabs;
    }
    draw_layout_switch("Show all panels", frame.actions);
  }
  ImGui::EndChild();
}

// At the right end of the current line, if there is room.
void Workbench::draw_layout_switch(const std::string& label, ActionQueue& actions) {
  const std::string text = label + " (P)";
  const float left = region_max().x - text_size(text, ui().fonts.small).x - px(20);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  if (left < at.x) return ImGui::NewLine();
  ImGui::SetCursorScreenPos({left, at.y + px(4)});
  if (flat_button(text, "Switch between what the step shows and all panels"))
    actions.enqueue(ToggleAllPanels{});
}

}  // namespace window
