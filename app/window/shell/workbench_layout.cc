// Which panels the workbench shows beside the guide, and where. The stage has all the room that
// nothing else was asked for: by the lab's step (labs/guide/direction.h), or by the person.
#include <algorithm>
#include <utility>

#include "app/window/shell/workbench.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kMinPlot = 70, kMinBelow = 110, kMinStageHeight = 160;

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

// A step opens its own tab once. After that, the person decides.
void Workbench::choose_tab(const Frame& frame) {
  const Scene scene{frame.mode, frame.view.status.guide.step};
  if (std::exchange(scene_, scene) != scene && frame.mode != Mode::all_panels)
    tab_ = frame.mode == Mode::lesson && frame.show != nullptr ? tab_named(frame.show->view)
                                                               : Tab::none;
  if (requested_tab_) tab_ = *std::exchange(requested_tab_, std::nullopt);
  // When the window grows, these panels return to their own places.
  if ((tab_ == Tab::cluster && !low_) ||
      ((tab_ == Tab::plots || tab_ == Tab::inspector) && !narrow_))
    tab_ = Tab::none;
  const bool needs_tab =
      frame.mode == Mode::all_panels || is_enlarged(frame.preferences, Panel::tabs);
  if (tab_ == Tab::none && needs_tab)
    tab_ = low_ ? Tab::cluster : narrow_ ? Tab::plots : Tab::space_time;
}

// A panel that appears takes room from the stage, which must not move during a drag or between the
// two clicks of a double-click.
void Workbench::open_panels_at_rest(bool has_step_plots) {
  const ImGuiIO& io = ImGui::GetIO();
  const bool may_click_again =
      ImGui::GetTime() - io.MouseClickedTime[0] <= static_cast<double>(io.MouseDoubleClickTime);
  if (!io.MouseDown[0]) {
    has_step_plots_ = has_step_plots;
    if (wanted_details_ != Details::selection || details_ != Details::none || !may_click_again)
      details_ = wanted_details_;
  }
  is_settling_ = details_ != wanted_details_;
}

Workbench::PlotsPlace Workbench::place_of_plots(const Frame& frame, bool has_tab) const {
  if (!frame.shows(Panel::plots) || (frame.has_step_plots() && !has_step_plots_))
    return PlotsPlace::none;
  if (!has_tab) return frame.shows(Panel::stage) ? PlotsPlace::below : PlotsPlace::side;
  // The tab takes their place, so that the stage keeps the whole width.
  if (frame.mode == Mode::free_play || narrow_) return PlotsPlace::none;
  // A subject needs the room beside the stage.
  return subjects.empty() || frame.step_plots.size() > 2 ? PlotsPlace::side
                                                         : PlotsPlace::beside_tab;
}

void Workbench::draw_panels(Frame& frame, Region rest) {
  library::Preferences& preferences = frame.preferences;
  if (frame.has_step_plots())
    frame.step_plots = plots_with_samples(frame.view, *frame.show, step_plots_.size());
  open_panels_at_rest(!frame.step_plots.empty());
  const bool has_tab = tab_ != Tab::none && frame.shows(Panel::tabs);
  if (!has_tab || tab_ != Tab::requests) frame.selection.way.clear();
  if (low_ && has_tab) return draw_tab(frame, rest);
  const bool has_stage = frame.shows(Panel::stage);
  const bool has_details =
      is_enlarged(preferences, Panel::inspector) ||
      (details_ != Details::none && frame.shows(Panel::inspector) && !(narrow_ && has_tab));
  const PlotsPlace place = place_of_plots(frame, has_tab);
  // The last panel gets all that is left.
  const auto take = [&](bool is_last, const Borders::Split& how) {
    return is_last ? rest : frame.borders.split(rest, how);
  };
  const auto column = [&](const char* border, float* share) {
    return Borders::Split{border, Edge::right, share, frame.size.x, kMinColumn, kMinStage};
  };

  std::optional<Region> details_at, plots_at, tab_at;
  // A tab keeps its width when one of its events is selected.
  if (has_details && !has_tab)
    details_at = take(!has_stage && place == PlotsPlace::none,
                      column("border:details", &preferences.details));
  const bool has_side = place == PlotsPlace::side || (has_details && has_tab);
  if (has_tab || place == PlotsPlace::below)
    (has_tab ? tab_at : plots_at) =
        take(!has_stage && !has_side, {"border:below", Edge::bottom, share_below(frame, has_tab),
                                       frame.size.y, kMinBelow, kMinStageHeight});
  if (place == PlotsPlace::beside_tab)
    plots_at = frame.borders.split(*tab_at, column("border:plots", &preferences.right));
  if (has_side) {
    float* const share = place == PlotsPlace::side ? &preferences.right : &preferences.details;
    (has_details && has_tab ? details_at : plots_at) =
        take(!has_stage, column("border:side", share));
  }

  if (has_stage) draw_topology(frame.view, frame.selection, frame.actions, rest.at, rest.size);
  if (details_at) draw_details(frame, *details_at);
  if (plots_at)
    draw_plots(frame, *plots_at, place == PlotsPlace::below ? Edge::right : Edge::bottom);
  if (tab_at) draw_tab(frame, *tab_at);
  if (has_stage || details_at || plots_at || tab_at) return;
  if (begin_region("nothing", rest.at, rest.size, theme().ground, {0, 0}))
    empty("There is nothing to show here. Choose what to see under Panels.");
  ImGui::EndChild();
}

// A step's one or two plots are its evidence, and get more height than a dashboard.
float* Workbench::share_below(const Frame& frame, bool has_tab) {
  if (has_tab) return &frame.preferences.bottom;
  const bool is_evidence =
      frame.mode == Mode::lesson && frame.has_step_plots() && frame.show->plots.size() <= 2;
  return is_evidence ? &frame.preferences.lesson_plots : &frame.preferences.plot_strip;
}

void Workbench::draw_plots(Frame& frame, Region rest, Edge towards) {
  if (!frame.has_step_plots()) {
    if (begin_region("plots", rest.at, rest.size, theme().ground, {0, 0}))
      plots.draw(frame.view, frame.selection, frame.actions);
    return ImGui::EndChild();
  }
  constexpr std::array kBorders{"border:last plot", "border:last 2 plots", "border:last 3 plots"};
  const float least = towards == Edge::right ? 2 * kMinPlot : kMinPlot;
  std::size_t remaining = frame.step_plots.size();
  for (const std::size_t i : frame.step_plots) {
    Region place = rest;
    if (--remaining > 0)
      rest = frame.borders.split(
          place, {kBorders[remaining - 1], towards, &frame.preferences.step_plots[remaining - 1],
                  towards == Edge::right ? place.size.x : place.size.y,
                  least * static_cast<float>(remaining), least});
    const guide::Direction::Item& plot = frame.show->plots[i];
    step_plots_[i].veiled = plots.veiled;
    if (begin_region(("plot " + std::to_string(i)).c_str(), place.at, place.size, theme().ground,
                     {0, 0}))
      step_plots_[i].draw_one(charts::plot_spec_of(plot), plot.words, frame.view, frame.selection,
                              frame.actions);
    ImGui::EndChild();
  }
}

}  // namespace window
