#include "app/window/panels/plots/plots.h"

#include <algorithm>
#include <cmath>

#include "app/window/shell/keys.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/outcome/account.h"
#include "labs/output/overview/paint.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kGutter = 52;  // Space for the value labels.
constexpr float kRightEdge = 18;
constexpr float kPlotHead = 40, kLane = 32, kLaneMarks = 23;
// Below these heights, a list of plots or a single one becomes compact.
constexpr float kLowList = 280, kLowPlot = 160;

TimeRange visible_range(const Selection& selection) { return {selection.from, selection.to}; }

// The names of a strip's rows stand where other plots have their values.
float row_names_width(const RunView& view, const PlotsPanel::PlotState& plot,
                      const std::vector<MetricInfo>& metrics) {
  const PlotSpec& spec = plot.spec;
  if (!charts::is_strip(spec, metrics) || !spec.to.empty()) return 0;
  const MetricInfo* const info = charts::metric_of(spec, metrics);
  float width = 0;
  for (const record::NodeInfo& node : view.run.header().nodes)
    if (info == nullptr ? node.group == spec.name : std::ranges::count(info->nodes, node.id) > 0)
      width = std::max(width, text_size(node.name, ui().fonts.small).x);
  if (!plot.leaders.empty() && plot.leaders[0].shards().size() > 1)
    width = text_size(plot.leaders[0].shards().back().label, ui().fonts.small).x;
  return std::min(width, px(88));
}

// A step with more than two plots is read at a glance, and not studied.
bool shows_dashboard(const RunView& view) {
  const std::vector<guide::LabStep>& steps = view.lab.steps;
  return !steps.empty() &&
         steps[std::min(view.status.guide.step, steps.size() - 1)].show.plots.size() > 2;
}

}  // namespace

// Without the scrubber below it, as in a comparison or an exported picture, a wide list has to say
// itself what was done.
float PlotsPanel::lane_labels_height() const {
  if (!hues.empty()) return px(overview::kLaneHeight * static_cast<float>(hues.size()) + 4);
  return region_max().x - region_min().x > px(900) ? px(16) : 0;
}

Color health_color(outcome::Health health) {
  if (health == outcome::Health::normal) return theme().accent;
  return health == outcome::Health::degraded ? theme().warn : theme().bad;
}

void follow_playhead(const RunView& view, Selection& selection) {
  if (!selection.follow) return;
  const TimeRange now = scrolled_to_follow(visible_range(selection), view.at);
  selection.from = now.from;
  selection.to = now.to;
}

std::vector<std::string> PlotsPanel::plot_spec_lines() const {
  std::vector<std::string> lines;
  if (!by_hand_) return lines;
  for (const PlotState& plot_state : plots) lines.push_back(text_of(plot_state.spec));
  if (lines.empty()) lines.emplace_back("none");
  return lines;
}

void PlotsPanel::add_plot(const std::string& metric) {
  PlotSpec spec;
  spec.name = metric;
  const bool there = std::any_of(plots.begin(), plots.end(), [&](const PlotState& plot_state) {
    return plot_state.spec.what == spec.what && plot_state.spec.name == metric;
  });
  if (there) return;
  plots.push_back({std::move(spec)});
  by_hand_ = true;
  scroll_ = 1e6f;  // Scroll to the new plot.
}

void PlotsPanel::set_plot_spec_lines(const std::vector<std::string>& lines) {
  plots.clear();
  by_hand_ = !lines.empty();
  chosen_at_ = static_cast<std::size_t>(-1);
  for (const auto& line : lines)
    if (const auto spec = parse_plot_spec(line)) plots.push_back({*spec});
  // None that this version can read.
  if (plots.empty() && !(lines.size() == 1 && lines[0] == "none")) by_hand_ = false;
}

// A plot that the person has not asked for appears with its first sample, and then stays.
void PlotsPanel::choose_default_plots(const RunView& view) {
  const outcome::Account& account = view.line.account();
  const std::size_t known = view.line.series().size() + account.endpoint_names().size() +
                            account.subscriptions().size() + (view.line.end() > core::kStart);
  if (line_ == view.line.unique_id() && known == chosen_at_) return;
  line_ = view.line.unique_id();
  chosen_at_ = known;
  metrics_ = metrics_of(view.line);
  if (by_hand_) return;
  std::vector<PlotState> wanted;
  for (const PlotSpec& spec : charts::default_plots(view.line, metrics_, view.lab)) {
    const auto had = std::ranges::find(plots, spec, &PlotState::spec);
    if (had != plots.end()) wanted.push_back(std::move(*had));
    else if (charts::has_samples(view.line, spec)) wanted.push_back({spec});
  }
  plots = std::move(wanted);
}

PlotsPanel::FrameContext PlotsPanel::begin_frame(const RunView& view, Selection& selection,
                                                 ActionQueue& actions) {
  FrameContext frame{view, selection, actions, {}, {}, {}, {}, {}, {}, view.at};
  frame.sources.push_back(
      {&view.line, hues.empty() ? "this run" : view.branches[view.branch].name, {}, {}});
  if (view.status.live && view.line.rows() == view.run.size())
    frame.sources[0].quiet_until = view.end;
  for (const OverlaidRun& overlay : view.overlays)
    if (overlay.line != nullptr)
      frame.sources.push_back(
          {overlay.line, overlay.name, overlay.shift, overlay.from, {}, overlay.is_earlier});
  if (hovers_) frame.at = hovered_;
  if (is_compact_) return frame;
  const ImVec2 least = region_min(), greatest = region_max();
  Area area{std::floor(least.x + px(kGutter)),
            std::floor(least.y + px(is_single() ? 8 : kPlotHead)),
            std::floor(greatest.x - px(kRightEdge)), greatest.y};
  for (const PlotState& plot : plots)
    area.left =
        std::max(area.left, std::floor(least.x + px(22) + row_names_width(view, plot, metrics_)));
  set_time_area(frame, area);
  if (!hues.empty()) return frame;  // No run's marks stand for all.
  frame.bands = faults_.bands(view.line, frame.time, view.end);
  frame.marks = merge_marks_into_glyphs(view.line.marks(), frame.time, px(3));
  return frame;
}

void PlotsPanel::set_time_area(FrameContext& frame, const Area& area) {
  frame.area = area;
  frame.time = {visible_range(frame.selection), area.left, std::max(area.left + 8, area.right)};
  if (!hues.empty()) return;
  frame.action_marks =
      charts::place_marks(log_.actions(), frame.time, px(is_compact_ ? 14 : kActionDotDistance));
}

void PlotsPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  choose_default_plots(view);
  if (view.line.rows() == 0 && !is_single())
    return empty("Nothing has happened yet. Press Play to see the metrics of this run.");
  follow_playhead(view, selection);
  faults_.catch_up(view.line);
  log_.catch_up(view.line);
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = greatest.x - least.x, height = greatest.y - least.y;
  is_compact_ = is_single() ? height < px(shows_dashboard(view) ? kLowList : kLowPlot)
                            : height < px(kLowList) && width > 2 * height && hues.empty();
  FrameContext frame = begin_frame(view, selection, actions);
  over_area_ = false;
  if (is_compact_) {
    draw_side_by_side(frame);
  } else {
    if (!is_single()) draw_header(frame);
    if (!is_single()) draw_time_axis(frame);
    draw_list(frame);
  }
  handle_wheel(frame);
  const bool writes =
      ImGui::GetIO().WantTextInput ||
      ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopupId | ImGuiPopupFlags_AnyPopupLevel);
  if (selection.range && !writes && key_pressed(kEscape, false)) selection.range.reset();
  draw_add_menu(frame);
  draw_menu(frame);
  hovers_ = over_area_;
  if (hovers_) hovered_ = under_mouse_;
  columns_.end_frame();
}

void PlotsPanel::draw_one(const PlotSpec& spec, const std::string& title, const RunView& view,
                          Selection& selection, ActionQueue& actions) {
  if (plots.size() != 1 || plots[0].spec.name != spec.name || plots[0].spec.group != spec.group ||
      title != single_title_)
    plots = {{spec}};
  by_hand_ = true;
  single_title_ = title;
  draw(view, selection, actions);
}

// The visible duration, and the controls that apply to all plots.
void PlotsPanel::draw_header(FrameContext& frame) {
  const ImVec2 least = region_min(), greatest = region_max();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  Selection& selection = frame.selection;
  const float frame_height = ImGui::GetFrameHeight();
  const float y = std::floor(least.y + (px(kPlotHead) - frame_height) / 2 + px(2));
  const auto width = [&](std::string_view label) {
    return text_size(label).x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
  };
  const float add = width("+ plot"), fit = width("Fit"), follow = width("Follow"), between = px(4);
  const float buttons = greatest.x - px(kRightEdge) - add - fit - follow - 2 * between;
  const auto length = strings::format_duration(frame.time.shown.length());
  const std::string text =
      selection.range
          ? strings::format_duration(selection.range->second - selection.range->first) + " marked"
          : length + " shown";
  if (least.x + px(18) + text_size(text).x < buttons - px(6))
    draw_text(list, {least.x + px(18), y + (frame_height - ImGui::GetFontSize()) / 2}, text,
              selection.range ? theme().accent : theme().muted);
  ImGui::SetCursorScreenPos({std::floor(buttons), y});
  ButtonStyle look;
  look.selected = selection.follow;
  if (button("Follow", look, "Keep the current time in view during playback")) {
    selection.follow = !selection.follow;
    if (selection.follow) follow_playhead(frame.view, selection);
  }
  ImGui::SameLine(0, between);
  if (button("Fit", {}, "Show the whole run  Double-click a plot")) {
    const TimeRange whole_run = full_range(frame.view.end);
    selection.from = whole_run.from;
    selection.to = whole_run.to;
    selection.follow = false;
  }
  ImGui::SameLine(0, between);
  if (button("+ plot", {}, "Add a plot of any metric")) open_add_ = true;
}

// The time axis, command marks and the current time.
void PlotsPanel::draw_time_axis(FrameContext& frame) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Area lane{frame.area.left, frame.area.top, frame.area.right, frame.area.top + px(kLane)};
  const float middle = std::floor(lane.top + px(kLaneMarks));
  handle_input(frame, "time axis", lane, kNoPlot);
  ImFont* const font = ui().fonts.small_mono;
  list.PushClipRect({lane.left - px(8), lane.top - px(4)}, {lane.right + px(14), lane.bottom},
                    true);
  DrawListPainter painter(list);
  charts::paint_bands(painter, frame.bands, frame.time, frame.view.end,
                      {lane.left, middle - px(1.5f), lane.right, middle + px(1.5f)}, 0.55f);
  const float pill = text_size(strings::format_time(frame.view.at), font).x / 2 + px(8);
  const float now = safe_clamp(frame.time.x(frame.view.at), lane.left - px(40) + pill,
                               lane.right + px(10) - pill);
  for (const TimeTick& tick :
       time_ticks(frame.time.shown,
                  static_cast<std::size_t>(std::max(1.0f, (lane.right - lane.left) / px(64))))) {
    const float x = std::floor(frame.time.x(tick.at));
    const float half = text_size(tick.text, font).x / 2;
    const float center = safe_clamp(x, lane.left + half - px(6), lane.right - half + px(6));
    if (std::abs(center - now) < half + pill) continue;  // The current time's label is there.
    draw_text(list, {center, lane.top - px(1)}, tick.text, theme().faint, font, 0.5f);
  }
  draw_lane_marks(frame, lane, ImGui::IsItemHovered());
  if (frame.selection.range) {
    const auto [from, to] = *frame.selection.range;
    const float left = std::max(lane.left, frame.time.x(from)),
                right = std::min(lane.right, frame.time.x(to));
    if (right > left)
      list.AddRectFilled({left, lane.bottom - px(2)}, {right, lane.bottom}, theme().accent);
    add_test_probe("range", {left, lane.top}, {right, lane.bottom});
  }
  list.PopClipRect();
  if (!hues.empty()) draw_lanes_of_runs(frame, lane.bottom);
  else if (lane_labels_height() > 0)
    paint_action_labels(list, frame.view.line, log_.actions(), frame.action_marks, frame.time,
                        lane.bottom + px(2));
}

void PlotsPanel::draw_lanes_of_runs(FrameContext& frame, float top) {
  DrawListPainter painter(*ImGui::GetWindowDrawList());
  for (std::size_t s = 0; s < frame.sources.size(); ++s, top += px(overview::kLaneHeight)) {
    const PlotSource& source = frame.sources[s];
    const auto [lane, is_new] = lanes_.try_emplace(source.line->unique_id());
    if (is_new) lane->second = overview::lane_of(*source.line, {core::kStart, source.line->end()});
    TimeAxis time = frame.time;
    time.shown = {time.shown.from - source.shift, time.shown.to - source.shift};
    const Color color = overview::run_color(theme(), hues[s]);
    painter.text({time.left - px(8), top}, overview::run_letter(hues[s]), color,
                 charts::Font::small, 1);
    overview::paint_lane(painter, lane->second, time, top, color);
  }
}

void PlotsPanel::draw_lane_marks(FrameContext& frame, const Area& lane, bool hovered) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float middle = std::floor(lane.top + px(kLaneMarks));
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  const charts::ActionMark* const action =
      hovered ? action_mark_at(frame.action_marks, mouse.x) : nullptr;
  bool tooltip_shown = action != nullptr;
  if (action != nullptr) tooltip(charts::mark_tooltip(frame.view.line, log_.actions(), *action));
  for (const MarkGlyph& glyph : frame.marks) {
    if (glyph.kind == timeline::Mark::Kind::command) continue;
    const ImVec2 center{std::floor(glyph.x) + 0.5f, middle};
    paint_event_marker(list, glyph.kind, center, px(4));
    const std::string kind(core::name_of(glyph.kind));
    add_test_probe("mark:" + kind, {center.x - px(5), middle - px(5)},
                   {center.x + px(5), middle + px(5)});
    if (hovered && !tooltip_shown && std::abs(mouse.x - center.x) < px(5)) {
      tooltip(glyph_text(frame.view.line, glyph));
      tooltip_shown = true;
    }
  }
  for (const FaultBand& band : frame.bands) {
    const float left = std::max(lane.left, frame.time.x(band.from)),
                right = std::min(lane.right, frame.time.x(std::min(band.to, frame.view.end)));
    add_test_probe("band:" + band.text, {left, middle - px(3)}, {right, middle + px(3)});
    if (hovered && !tooltip_shown && mouse.x >= left && mouse.x < right) {
      tooltip(band_text(band, frame.view.end) + wall_time_tooltip(frame.view.run, band.from));
      tooltip_shown = true;
    }
  }
  if (hovered && !tooltip_shown && frame.time.time_at(mouse.x) <= frame.view.end)
    tooltip(strings::format_exact_time(frame.time.time_at(mouse.x)) +
            wall_time_tooltip(frame.view.run, frame.time.time_at(mouse.x)));
  paint_action_dots(list, frame.action_marks, middle);
}

std::string PlotsPanel::empty_list_text() const {
  if (metrics_.empty()) return "This lab has no metrics.";
  return by_hand_ ? "No plots. Add one with the + button." : "Nothing has been measured yet.";
}

void PlotsPanel::draw_list(FrameContext& frame) {
  const ImVec2 least = region_min(), greatest = region_max();
  const float top = frame.area.top + (is_single() ? 0 : px(kLane) + lane_labels_height());
  ImGui::SetCursorScreenPos({least.x, top});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  ImGui::BeginChild(
      "plots list", {greatest.x - least.x, std::max(1.0f, greatest.y - top)}, false,
      ImGuiWindowFlags_NoScrollWithMouse | (is_single() ? ImGuiWindowFlags_NoScrollbar : 0));
  ImGui::PopStyleVar();
  if (scroll_ != 0) ImGui::SetScrollY(ImGui::GetScrollY() + std::exchange(scroll_, 0.0f));
  if (plots.empty()) window::empty(empty_list_text());
  frame.area.top = top;
  frame.area.bottom = greatest.y;
  for (std::size_t i = 0; i < plots.size(); ++i) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    // Skip plots that are scrolled out of view.
    const bool visible =
        plots[i].height == 0 || ImGui::IsRectVisible(at, {greatest.x, at.y + plots[i].height});
    ImGui::PushID(static_cast<int>(i));
    if (visible) draw_plot(frame, i);
    ImGui::SetCursorScreenPos(at);
    ImGui::Dummy({1, std::max(0.0f, plots[i].height - ImGui::GetStyle().ItemSpacing.y)});
    ImGui::PopID();
  }
  draw_time_markers(frame);
  ImGui::EndChild();
}

// Only a list has a lane for the times. Other plots show them at their lower edge.
float PlotsPanel::time_label_top(const Area& area) const {
  if (is_compact_) return area.bottom - px(20);
  if (is_single() && !plots.empty()) return plots[0].area.bottom - px(20);
  return area.top - px(kLane) - lane_labels_height() - px(1);
}

// Draws the current time, the cursor and the marked range through all plots, skipping the text
// between them.
void PlotsPanel::draw_time_markers(FrameContext& frame) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Area& area = frame.area;
  const auto through = [&](float left, float right, Color color) {
    left = std::max(std::floor(left), area.left);
    right = std::min(std::max(std::floor(right), left + 1), area.right + 1);
    for (const PlotState& plot_state : plots)
      if (right > left && plot_state.area.left == area.left && plot_state.area.bottom > area.top &&
          plot_state.area.top < area.bottom)
        list.AddRectFilled({left, plot_state.area.top - px(2)},
                           {right, plot_state.area.bottom + px(2)}, color);
  };
  if (frame.selection.range) {
    const float left = frame.time.x(frame.selection.range->first),
                right = frame.time.x(frame.selection.range->second);
    if (right > area.left && left < area.right) through(left, right, faded(theme().accent, 0.12f));
    for (const float x : {left, right})
      if (x >= area.left && x <= area.right) through(x, x + 1, faded(theme().accent, 0.8f));
  }
  const float top = time_label_top(area), left = area.left - px(40), right = area.right + px(10);
  const auto pill = [&](float x, const std::string& text, Color back, Color front) {
    // It is drawn in the lane above.
    list.PushClipRect({left, top}, {right + px(4), area.bottom}, false);
    const Area box = paint_pill(list, x, top, left, right, text, back, front);
    list.PopClipRect();
    return box;
  };
  const float now = frame.time.x(frame.view.at);
  if (now >= area.left - 1 && now <= area.right + 1) {
    through(now, now + std::max(1.0f, std::round(px(1))),
            faded(theme().text, is_single() || is_compact_ ? 0.25f : 0.75f));
    if (!is_single() && !is_compact_) {
      const Area box = pill(now, strings::format_time(frame.view.at), theme().text, theme().ground);
      add_test_probe("moment", {box.left, box.top}, {box.right, box.bottom});
    }
  }
  const float at = frame.time.x(hovered_);
  if (hovers_ && drag_ != Drag::pan && at >= area.left && at < area.right) {
    through(at, at + 1, faded(theme().muted, 0.6f));
    pill(at, strings::format_time(hovered_), theme().pressed, theme().text);
  }
}

}  // namespace window
