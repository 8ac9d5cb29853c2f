// Tooltips for the space-time diagram: an event and its outcome, a command, a node's role and its
// duration, and the current time.
#include <cmath>

#include "app/window/panels/events/event_menu.h"
#include "app/window/panels/space_time/bands.h"
#include "app/window/panels/space_time/space_time.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

std::string event_tooltip_text(const timeline::Timeline& line, const SpaceTimeShapes& shapes,
                               const timeline::CausalCone& cone, std::uint32_t row) {
  if (row >= line.rows()) return "";
  const record::Row at = line.recording().at(row);
  using Kind = record::EventKind;
  std::string text = describe_event(line, at.event);
  // Only these have words as their body. The others have fields, which the inspector shows.
  for (const Kind kind : {Kind::command, Kind::note, Kind::refuse, Kind::crash, Kind::violation})
    if (at.event.kind == kind && !at.body.empty())
      text += ": " + sent_message_text(line, at.event, at.body);
  text = strings::truncate(text, 110) + ".\nThis happens at " + strings::format_time(at.event.at) +
         ", at Lamport time " + std::to_string(at.event.stamp) + ".";
  if (const std::string outcome = outcome_text(line, shapes, row); !outcome.empty())
    text += "\nIt " + outcome + ".";
  if (const std::string order = causal_order_text(cone, at.event.node, row); !order.empty())
    text += "\n" + order + ".";
  return text + "\nClick to see its details and its causes." +
         wall_time_tooltip(line.recording(), at.event.at);
}

// The role of a lane's node at that time.
std::string role_tooltip_text(const RunView& view, const Lane& lane, const TimeAxis& time,
                              core::Time at) {
  for (const RoleRow& row : role_rows(view.line, lane.group, time, view.end)) {
    if (row.node != lane.nodes.front()) continue;
    for (const RoleBar& bar : row.bars)
      if (at >= bar.from && at < bar.to) return role_text(row, bar);
  }
  return "";
}

// What the band of a lane shows at that time.
std::string insides_tooltip_text(const RunView& view, const Lane& lane,
                                 const std::vector<const charts::StateSlice*>& slices,
                                 core::Time at) {
  for (const charts::StateSlice* slice : slices)
    if (const auto& node = slice->nodes[lane.nodes.front() - 1];
        slice->from <= at && at < slice->to && !node.reading.label.empty())
      return lane.name + " " + charts::indicator_text(view.run, node.row) + ".";
  return "";
}

}  // namespace

std::string SpaceTimePanel::tooltip_at(const RunView& view, ImVec2 mouse,
                                       const PanelLayout& at) const {
  if (hovered_ != kNoRow) return event_tooltip_text(view.line, shapes_, cone_, hovered_);
  for (const MarkGlyph& glyph : merge_marks_into_glyphs(view.line.marks(), time_, px(5)))
    if (std::abs(mouse.x - glyph.x) < px(4)) return glyph_text(view.line, glyph);
  const bool on_moment = std::abs(mouse.x - time_.x(view.at)) < (mouse.y < at.top ? px(40) : px(4));
  if (on_moment)
    return "Current time\n" + strings::format_exact_time(view.at) +
           wall_time_tooltip(view.run, view.at);
  const core::Time then = time_.time_at(mouse.x);
  if (mouse.y > at.bottom || then < core::kStart || then > view.end) return "";
  for (const Lane& lane : lanes_.all)
    if (!lane.folded && std::abs(mouse.y - lane.y) < px(5))
      if (const std::string text = role_tooltip_text(view, lane, time_, then); !text.empty())
        return text;
  std::string text;
  for (const FaultBand& band : faults_.bands(view.line, time_, view.end))
    if (band.node == core::kNobody && then >= band.from && then < band.to && mouse.y > at.top)
      text += (text.empty() ? "" : "\n") + band_text(band, view.end);
  return text;
}

void SpaceTimePanel::draw_tooltip(const RunView& view, const PanelLayout& at,
                                  const std::vector<const charts::StateSlice*>& insides) {
  if (hold_ != DragMode::nothing || ImGui::IsPopupOpen("space-time menu")) return;
  const ImVec2 mouse = ImGui::GetIO().MousePos;
  if (!ImGui::IsWindowHovered() || mouse.x < at.names || mouse.y < at.label_y - px(6)) return;
  std::string text = tooltip_at(view, mouse, at);
  for (const Lane& lane : lanes_.all)
    if (hovered_ == kNoRow && mouse.y < lane.y - px(5) && mouse.y > lane.y - band_height(lane))
      if (const std::string state =
              insides_tooltip_text(view, lane, insides, time_.time_at(mouse.x));
          !state.empty())
        text += (text.empty() ? "" : "\n") + state;
  if (!text.empty()) draw_tooltip_with_heading(text);
}

}  // namespace window
