// The workbench while a lab directs it (labs/guide/direction.h): the stage, the step's plots and at
// most one other panel.
#include <algorithm>
#include <cmath>

#include "app/window/shell/workbench.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kFooter = 34;
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> kViewLinks{
    {{"space-time", "Space-time"},
     {"requests", "Requests"},
     {"events", "Events"},
     {"checks", "Checks"},
     {"sql", "SQL"}}};

PlotSpec plot_spec_of(const guide::Direction::Item& plot) {
  const bool is_roles = plot.what.starts_with("roles ");
  return parse_plot_spec(is_roles ? plot.what : "metric " + plot.what).value_or(PlotSpec{});
}

}  // namespace

// After the last step, its picture stays.
const guide::Direction* Workbench::direction_of(const RunView& view) {
  const std::vector<guide::LabStep>& steps = view.lab.steps;
  if (steps.empty() || !view.status.live || view.status.attempt) return nullptr;
  const guide::Direction& show = steps[std::min(view.status.guide.step, steps.size() - 1)].show;
  return show.empty() ? nullptr : &show;
}

void Workbench::draw_lesson(const RunView& view, const guide::Direction& show,
                            library::Preferences& preferences, Selection& selection,
                            ActionQueue& actions, ImVec2 at, ImVec2 size) {
  if (std::exchange(lesson_step_, view.status.guide.step) != view.status.guide.step)
    lesson_view_ = requested_view_.value_or(show.view);
  else if (requested_view_) lesson_view_ = *requested_view_;
  requested_view_.reset();
  const bool is_picked = selection.node != core::kNobody || selection.link_from != core::kNobody ||
                         selection.row != timeline::kNone;
  // The inspector takes room from the stage, which must not move during a drag or a double-click.
  const ImGuiIO& io = ImGui::GetIO();
  if (!io.MouseDown[0] &&
      ImGui::GetTime() - io.MouseClickedTime[0] > static_cast<double>(io.MouseDoubleClickTime))
    inspects_ = is_picked;
  is_settling_ = inspects_ != is_picked;
  const bool inspects = inspects_;
  // The plots stand beside the stage if another panel has the room below it, or if they are many.
  const bool has_view = !lesson_view_.empty(), is_dashboard = show.plots.size() > 2;
  const float strip = px(46) + Scrubber::branches_height(view), footer = px(kFooter);
  const float below =
      has_view
          ? std::floor(std::clamp(size.y * preferences.bottom - px(44), px(170), size.y * 0.6f))
      : is_dashboard
          ? 0
          : std::floor(std::clamp(size.y * preferences.lesson_plots, px(150), size.y * 0.6f));
  const float top = size.y - below - strip - footer;
  const bool has_side = inspects || is_dashboard || (has_view && !show.plots.empty());
  const float side =
      has_side ? std::floor(std::clamp(size.x * preferences.right * 1.2f, px(220), size.x / 2)) : 0;

  draw_topology(view, selection, actions, at, {size.x - side, top});
  const ImVec2 side_at{at.x + size.x - side, at.y}, below_at{at.x, at.y + top};
  if (inspects) draw_inspector(view, selection, actions, side_at, {side, top});
  else if (has_side) draw_lesson_plots(view, show, selection, actions, side_at, {side, top}, true);
  if (has_view)
    draw_tab(tab_named(lesson_view_), view, selection, actions, below_at, {size.x, below});
  else if (!is_dashboard)
    draw_lesson_plots(view, show, selection, actions, below_at, {size.x, below}, false);
  if (!has_view) selection.way.clear();
  draw_scrubber(view, selection, actions, {at.x, at.y + top + below}, {size.x, strip});
  draw_lesson_footer(view, actions, {at.x, at.y + size.y - footer}, {size.x, footer});
  if (has_side)
    draw_splitter("right edge", side_at, {0, top}, true, size.x * 1.2f, -1, preferences.right);
  if (below > 0)
    draw_splitter("bottom edge", below_at, {size.x, 0}, false, size.y, -1,
                  has_view ? preferences.bottom : preferences.lesson_plots);
}

void Workbench::draw_lesson_plots(const RunView& view, const guide::Direction& show,
                                  Selection& selection, ActionQueue& actions, ImVec2 at,
                                  ImVec2 size, bool stacked) {
  const float count = static_cast<float>(std::max<std::size_t>(show.plots.size(), 1));
  const ImVec2 each = stacked ? ImVec2(size.x, std::floor(size.y / count))
                              : ImVec2(std::floor(size.x / count), size.y);
  for (std::size_t i = 0; i < std::min(show.plots.size(), lesson_plots_.size()); ++i) {
    lesson_plots_[i].veiled = plots.veiled;
    if (begin_region(("plot " + std::to_string(i)).c_str(), at, each, theme().ground, {0, 0}))
      lesson_plots_[i].draw_one(plot_spec_of(show.plots[i]), show.plots[i].words, view, selection,
                                actions);
    ImGui::EndChild();
    at = stacked ? ImVec2(at.x, at.y + each.y) : ImVec2(at.x + each.x, at.y);
  }
}

void Workbench::draw_lesson_footer(const RunView& view, ActionQueue& actions, ImVec2 at,
                                   ImVec2 size) {
  if (begin_region("footer", at, size, theme().ground, px(12, 1))) {
    for (const auto& [name, label] : kViewLinks) {
      const bool is_shown = lesson_view_ == name;
      std::size_t chosen = is_shown ? 0 : 1;
      segmented_control(name, {std::string(label)}, chosen);
      if (ImGui::IsItemClicked()) requested_view_ = is_shown ? "" : name;
      if (name == "checks") {
        const ImVec2 least = ImGui::GetItemRectMin(), greatest = ImGui::GetItemRectMax();
        if (!is_shown || veiled_) checks.poll_checks(view);
        if (!veiled_)
          checks.draw_tab_status_icon(view, {greatest.x + px(8), (least.y + greatest.y) / 2});
      }
      ImGui::SameLine(0, px(name == "checks" ? 28 : 4));
    }
    draw_layout_switch("Show all panels", actions);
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
