// What sets a lesson's plot apart: its value beside the title, its times below, and each fault and
// command named where it begins.
#include <algorithm>
#include <cmath>

#include "app/window/panels/plots/plots.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// Whether the lines spend most of their time in the upper half of the plot.
bool runs_high(const PlotData& data) {
  const double middle = (data.greatest + (data.from_zero ? 0 : data.least)) / 2;
  int balance = 0;
  for (const PlotLine& line : data.lines)
    for (const Bucket& cell : line.cells)
      if (!std::isnan(cell.last)) balance += cell.last > middle ? 1 : -1;
  return balance > 0;
}

struct Annotation {
  core::Time at{};
  std::string text;
  Color color{};
};

// A mark changes nothing, and matters only in an incident, where it stands for an action.
std::string command_label(const RunView& view, const std::string& text) try {
  const world::Command command = world::parse_command(text);
  const auto* const mark = std::get_if<world::MarkCommand>(&command);
  return mark == nullptr ? text : view.status.attempt ? mark->text : "";
} catch (const world::BadCommand&) {
  return "";
}

// The faults, the alerts, and the commands that no fault names. The latest come first.
std::vector<Annotation> annotations_of(const RunView& view, const std::vector<FaultBand>& bands,
                                       const std::vector<MarkGlyph>& glyphs) {
  using enum timeline::Mark::Kind;
  constexpr std::size_t kMostAtOnce = 6;
  std::vector<Annotation> all;
  for (const FaultBand& band : bands)
    all.push_back({band.from, band.text,
                   band.what == FaultBand::Kind::disturbed ? theme().warn : theme().bad});
  const std::vector<timeline::Mark>& marks = view.line.marks();
  for (const MarkGlyph& glyph : glyphs)
    for (std::size_t i = glyph.first; i < glyph.first + std::min(glyph.count, kMostAtOnce); ++i) {
      const bool crashes =
          i + 1 < marks.size() && marks[i + 1].kind == crash && marks[i + 1].at == marks[i].at;
      const record::Row row = view.run.at(marks[i].row);
      if (marks[i].kind == alert)
        all.push_back({marks[i].at, {row.body.begin(), row.body.end()}, theme().bad});
      if (marks[i].kind != command || crashes) continue;
      const std::string text = command_label(view, {row.body.begin(), row.body.end()});
      if (row.event.type == 0 && !text.empty() &&
          std::ranges::count(bands, text, &FaultBand::text) == 0)
        all.push_back({marks[i].at, text, theme().text});
    }
  std::ranges::stable_sort(all, std::greater<>(), &Annotation::at);
  return all;
}

// Each goes on the first line that has room for it. Most of the plot stays free.
void draw_annotations(const std::vector<Annotation>& all, const TimeAxis& time, const Area& area,
                      bool from_below) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = ui().fonts.small;
  const float lines = std::clamp((area.bottom - area.top) / px(38), 1.0f, 3.0f);
  std::vector<float> free_until(static_cast<std::size_t>(lines), area.right);
  for (const Annotation& annotation : all) {
    const std::string label =
        ellipsize_to_width(annotation.text, (area.right - area.left) * 0.7f, font);
    const ImVec2 size = text_size(label, font);
    const float left =
        safe_clamp(time.x(annotation.at) + px(5), area.left + px(5), area.right - size.x - px(1));
    const auto line =
        std::ranges::find_if(free_until, [&](float right) { return left + size.x <= right; });
    if (line == free_until.end()) continue;
    const float inset = px(8) + px(16) * static_cast<float>(line - free_until.begin());
    const ImVec2 at{left, from_below ? area.bottom - inset - size.y : area.top + inset};
    list.AddRectFilled({at.x - px(2), at.y}, {at.x + size.x + px(2), at.y + size.y},
                       faded(theme().ground, 0.8f), px(3));
    draw_text(list, at, label, annotation.color, font);
    add_test_probe("annotation:" + annotation.text, at, {at.x + size.x, at.y + size.y});
    *line = left - px(8);
  }
}

// Joins the samples of a rare event into a line. A longer gap is an outage, and stays.
void bridge_short_gaps(std::vector<charts::Bucket>& cells) {
  constexpr std::size_t kLongestGap = 3;
  std::optional<std::size_t> last;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (std::isnan(cells[i].last)) continue;
    if (last && i - *last <= kLongestGap)
      std::fill_n(&cells[*last + 1], i - *last - 1, cells[*last]);
    last = i;
  }
}

}  // namespace

// Leaves out the nodes that have never reported the metric. Shares and times begin at zero, so
// that their noise stays small.
void PlotsPanel::simplify_for_lesson(PlotData& data) {
  std::erase_if(data.lines, [](const PlotLine& line) { return line.cells.empty(); });
  if (data.kind == core::Metric::Kind::timing)
    for (PlotLine& line : data.lines) bridge_short_gaps(line.cells);
  if (data.lines.size() == 1) {
    data.lines[0].look = 0;
    data.looks = 1;
  }
  if ((data.unit == "percent" || data.unit == "ms") && data.least >= 0) data.from_zero = true;
}

std::string PlotsPanel::headline_value(const FrameContext& frame, const PlotState& plot_state) {
  const PlotData& data = plot_state.folded;
  if (data.lines.size() != 1 || frame.sources.size() != 1 || !plot_state.hidden.empty()) return "";
  const std::string value = legend_items(frame, plot_state).front().value;
  // A marked range has its own summary, and the title says what a counter counts.
  if (frame.selection.range || value.find_first_of("0123456789") == value.npos) return value;
  if (data.kind == core::Metric::Kind::counter) return data.rate ? value + "/s" : value;
  return data.unit.empty() ? value : value + " " + (data.unit == "percent" ? "%" : data.unit);
}

void PlotsPanel::draw_lesson_marks(FrameContext& frame, const Area& area) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const font = ui().fonts.small;
  const auto count = static_cast<std::size_t>(std::max(2.0f, (area.right - area.left) / px(70)));
  for (const TimeTick& tick : time_ticks(frame.time.shown, count)) {
    const float half = text_size(tick.text, font).x / 2;
    const float x = safe_clamp(frame.time.x(tick.at), area.left + half, area.right + px(12) - half);
    draw_text(list, {x, area.bottom + px(3)}, tick.text, theme().faint, font, 0.5f);
  }
  // Strips have words of their own.
  const MetricInfo* const info = find_metric(metrics_, plots[0].spec.name);
  if (info == nullptr || !info->states.empty() || std::isnan(plots[0].folded.least)) return;
  draw_annotations(annotations_of(frame.view, frame.bands, frame.marks), frame.time, area,
                   runs_high(plots[0].folded));
}

}  // namespace window
