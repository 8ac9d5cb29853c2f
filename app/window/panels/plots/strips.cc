// A plot that is rows of bars: who leads each shard, the roles of nodes, or the states of a gauge.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr float kStripTitle = 24, kListRow = 15, kLowestNamedRow = 14, kHighestRow = 34;
constexpr std::size_t kMaxListRows = 100;

// An overlaid run's row, as thin bars below those of this run.
void paint_overlaid_row(charts::Painter& painter, const RoleRow& row, const PlotSource& source,
                        const TimeAxis& time, const Area& strip, bool hovered) {
  for (const RoleBar& bar : row.bars) {
    const core::Time from = std::max(bar.from + source.shift, source.from);
    const Area at{std::max(strip.left, std::floor(time.x(from))), strip.top,
                  std::min(strip.right, std::floor(time.x(bar.to + source.shift))), strip.bottom};
    if (at.right <= at.left) continue;
    charts::paint_role_bar(painter, bar, at, false);
    if (hovered && at.contains(ImGui::GetIO().MousePos))
      tooltip(source.name + "\n" + role_text(row, bar));
  }
}

// `runs`: the rows of each source.
void paint_row_of_runs(const RoleRow& row, const std::vector<std::vector<RoleRow>>& runs,
                       const std::vector<PlotSource>& sources, const TimeAxis& time,
                       const Area& strip, bool hovered) {
  DrawListPainter painter(*ImGui::GetWindowDrawList());
  painter.push_clip(strip);
  const float height = strip.bottom - strip.top;
  const float split = strip.top + (runs.size() == 1 ? height : std::floor(height * 0.6f));
  const Area upper{strip.left, strip.top, strip.right, split};
  charts::paint_role_strip(painter, row, time, upper, split - strip.top >= px(kLowestNamedRow - 3));
  for (const RoleBar& bar : row.bars)
    if (hovered && charts::role_bar_rect(bar, time, upper).contains(ImGui::GetIO().MousePos))
      tooltip(role_text(row, bar));
  for (std::size_t s = 1; s < runs.size(); ++s) {
    const float part = (strip.bottom - split - 1) / static_cast<float>(runs.size() - 1);
    const float top = split + 1 + part * static_cast<float>(s - 1);
    const auto same = std::ranges::find(runs[s], row.name, &RoleRow::name);
    if (same != runs[s].end())
      paint_overlaid_row(painter, *same, sources[s], time,
                         {strip.left, top, strip.right, top + part}, hovered);
  }
  painter.pop_clip();
}

float widest_row_name(const std::vector<RoleRow>& rows) {
  float width = 0;
  for (const RoleRow& row : rows) width = std::max(width, text_size(row.name, ui().fonts.small).x);
  return width == 0 ? 0 : std::min(width, px(88)) + px(8);
}

}  // namespace

// In a list the rows have a fixed height. Otherwise they share the room down to `bottom`.
void PlotsPanel::draw_role_strips(FrameContext& frame, std::size_t i, float bottom) {
  PlotState& plot_state = plots[i];
  const bool is_listed = !is_single() && !is_compact_;
  const float top = plot_state.whole.top + px(kStripTitle), left = plot_state.whole.left + px(18);
  const float room = std::max(px(kLowestNamedRow), bottom - top);
  std::size_t max_rows =
      is_listed ? kMaxListRows : static_cast<std::size_t>(room / px(kLowestNamedRow));
  // A small plot has room for the state of a group, but not for that of each node.
  // Only in a single cluster with its clients are the roles of the nodes the subject.
  const bool is_one_cluster = frame.view.lab.system.groups.size() <= 2;
  if (is_compact_ && (plot_state.spec.what == PlotSpec::Kind::metric || !is_one_cluster))
    max_rows = 1;
  plot_state.leaders.resize(frame.sources.size());
  std::vector<std::vector<RoleRow>> runs;
  for (std::size_t s = 0; s < frame.sources.size(); ++s) {
    const PlotSource& source = frame.sources[s];
    TimeAxis axis = frame.time;
    axis.shown = {axis.shown.from - source.shift, axis.shown.to - source.shift};
    runs.push_back(charts::strip_rows(*source.line, plot_state.spec, metrics_, axis,
                                      s == 0 ? frame.view.end : source.line->end(), max_rows,
                                      plot_state.leaders[s]));
  }
  const std::vector<RoleRow>& rows = runs[0];
  const auto count = static_cast<float>(std::max<std::size_t>(rows.size(), 1));
  const float pitch =
      std::floor(is_listed ? px(kListRow) * static_cast<float>(plot_state.spec.tall) + px(3)
                           : std::clamp(room / count, px(2), px(kHighestRow + 6)));
  const float height = pitch - std::floor(pitch / 6);
  const bool has_names = pitch >= px(kLowestNamedRow - 2);
  if (is_compact_)
    set_time_area(frame, {std::floor(left + (has_names ? widest_row_name(rows) : 0)), top,
                          frame.area.right, bottom});
  plot_state.area = {frame.area.left, top, frame.area.right,
                     is_compact_ ? bottom : top + count * pitch};
  draw_strip_title(frame, i, rows);
  handle_input(frame, "area", plot_state.area, i);
  const bool hovered = ImGui::IsItemHovered();
  add_test_probe("area:" + plot_state.folded.title, {plot_state.area.left, plot_state.area.top},
                 {plot_state.area.right, plot_state.area.bottom});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = ui().fonts.small;
  float y = std::floor((top + plot_state.area.bottom - count * pitch + pitch - height) / 2);
  for (const RoleRow& row : rows) {
    if (has_names && !row.name.empty())
      draw_text(list, {left, y + (height - font->FontSize) / 2},
                ellipsize_to_width(row.name, frame.area.left - left - px(2), font), theme().muted,
                font);
    paint_row_of_runs(row, runs, frame.sources, frame.time,
                      {frame.area.left, y, frame.area.right, y + height}, hovered);
    y += pitch;
  }
  DrawListPainter painter(list);
  charts::paint_mark_lines(painter, frame.view.line, frame.marks, plot_state.area);
  plot_state.whole.bottom = plot_state.area.bottom + px(20);
}

void PlotsPanel::draw_strip_title(FrameContext& frame, std::size_t i,
                                  const std::vector<RoleRow>& rows) {
  PlotState& plot_state = plots[i];
  const RunView& view = frame.view;
  const MetricInfo* const info = charts::metric_of(plot_state.spec, metrics_);
  // Copying and exporting a gauge use its values.
  if (info != nullptr) fold(frame, plot_state);
  plot_state.folded.title = charts::plot_title(view.line, plot_state.spec, metrics_);
  auto figure = info != nullptr
                    ? charts::plot_figure(view.line, plot_state.spec, metrics_, view.at)
                    : charts::leader_figure(plot_state.leaders[0], frame.time.shown.from, view.at);
  if (info == nullptr && plot_state.leaders[0].shards().empty() && rows.size() == 1)
    for (const RoleBar& bar : rows[0].bars)
      if (bar.from <= frame.at) figure = charts::PlotFigure{bar.role, {}};
  if (!figure || !hues.empty()) figure = charts::PlotFigure{};
  std::string help = "Each node's role over time. A stale leader has its own color.";
  if (!rows.empty() && !rows[0].shard.empty()) help = "The leader of each shard over time.";
  draw_title(frame, i, plot_state.folded.title, figure->value, info != nullptr ? info->help : help,
             health_color(figure->health));
}

}  // namespace window
