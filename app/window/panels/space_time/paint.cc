#include "app/window/panels/space_time/paint.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "app/window/panels/space_time/bands.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

class SpaceTimePainter {
 public:
  SpaceTimePainter(ImDrawList& list, const SpaceTimePaintInput& p)
      : list_(list), p_(p), line_(p.view.line), run_(p.view.run) {}

  void paint() {
    const auto bands = charts::only_network_faults(p_.faults.bands(line_, p_.time, p_.view.end));
    const auto labeled = charts::labeled_marks(line_, p_.time, px(5));
    const auto marked_box = turning_point_label_box();
    charts::SpaceTimeChart chart{.line = line_,
                                 .lanes = p_.lanes,
                                 .shapes = p_.shapes,
                                 .bands = bands,
                                 .marks = labeled,
                                 .time = p_.time,
                                 .end = p_.view.end,
                                 .top = p_.top,
                                 .bottom = p_.bottom,
                                 .clip_top = p_.label_y - px(6),
                                 .show_density = p_.traffic == nullptr};
    chart.under_lanes = [&] {
      if (p_.traffic != nullptr) traffic();
      if (p_.insides != nullptr) paint_insides_bands(list_, p_);
    };
    chart.on_role = [](const RoleRow& row, const RoleBar& bar, const charts::Area& at) {
      add_test_probe("role:" + row.name + " " + bar.role, {at.left, at.top}, {at.right, at.bottom});
    };
    chart.before_names = [&](LabelPlacer& space) {
      if (marked_box)
        space.try_reserve({marked_box->x, marked_box->y, marked_box->z, marked_box->w});
      if (p_.insides != nullptr) label_insides_bands(list_, p_, space);
    };
    chart.under_marks = [&] {
      highlight_selected_events();
      dim_future();
    };
    if (ui().probes != nullptr) add_shape_test_probes(bands);
    DrawListPainter painter(list_);
    painter.push_clip({p_.time.left, chart.clip_top, p_.time.right, p_.bottom + px(20)});
    charts::paint_space_time(painter, chart);
    label_marks(labeled);
    paint_marked_range();
    paint_playhead();
    paint_turning_point(marked_box);
    painter.pop_clip();
  }

 private:
  float clamp_x(float x) const { return safe_clamp(x, p_.time.left, p_.time.right); }

  void add_shape_test_probes(const std::vector<FaultBand>& bands) const {
    for (const FaultBand& band : bands) {
      const float x0 = clamp_x(p_.time.x(band.from)),
                  x1 = clamp_x(p_.time.x(std::min(band.to, p_.view.end)));
      if (x1 > x0) add_test_probe("band:" + band.text, {x0, p_.top}, {x1, p_.bottom});
    }
    if (p_.shapes.detail <= 0) return;
    for (const Arrow& a : p_.shapes.arrows)
      if (a.end != kNoRow)
        add_test_probe("event:" + std::to_string(a.end), {a.x1 - 3, a.y1 - 3},
                       {a.x1 + 3, a.y1 + 3});
    for (const EventMarker& s : p_.shapes.signs)
      add_test_probe("event:" + std::to_string(s.row), {s.x - 3, s.y - 3}, {s.x + 3, s.y + 3});
  }

  // A band of boxes below each lane: stronger for more messages, and red for failures.
  void traffic() {
    if (p_.shapes.detail >= 1) return;
    const float part = 1 - p_.shapes.detail;
    const auto count_of = [](const Lane& lane, const TrafficSlice& slice) {
      TrafficSlice::Count sum;
      for (const core::NodeId node : lane.nodes)
        if (node - 1 < slice.nodes.size()) {
          sum.all += slice.nodes[node - 1].all;
          sum.failed += slice.nodes[node - 1].failed;
        }
      return sum;
    };
    std::uint64_t most = 1;
    for (const Lane& lane : p_.lanes.all)
      for (const TrafficSlice* slice : *p_.traffic)
        most = std::max(most, count_of(lane, *slice).all);
    for (const Lane& lane : p_.lanes.all) {
      const float top = std::floor(lane.y + px(5)),
                  bottom =
                      std::floor(top + std::max(px(3), std::min(px(16), lane.height - px(11))));
      for (const TrafficSlice* slice : *p_.traffic) {
        const TrafficSlice::Count count = count_of(lane, *slice);
        if (count.all == 0) continue;
        const float x0 = clamp_x(p_.time.x(slice->from)),
                    x1 = clamp_x(p_.time.x(std::min(slice->to, p_.view.end))) - 1;
        if (x1 > x0) paint_traffic_box(lane, count, most, {x0, top}, {x1, bottom}, part);
      }
    }
  }
  void paint_traffic_box(const Lane& lane, const TrafficSlice::Count& count, std::uint64_t most,
                         ImVec2 least, ImVec2 greatest, float part) {
    // Use the square root so that rare traffic is visible next to constant traffic.
    const float rate = std::sqrt(static_cast<float>(count.all) / static_cast<float>(most));
    const float failed = static_cast<float>(count.failed) / static_cast<float>(count.all);
    list_.AddRectFilled(least, greatest, faded(theme().accent, (0.08f + 0.34f * rate) * part),
                        px(2));
    if (count.failed > 0) {
      const float tall = std::max(px(2), (greatest.y - least.y) * failed);
      list_.AddRectFilled({least.x, greatest.y - tall}, greatest, faded(theme().bad, 0.75f * part),
                          px(2));
    }
    ImFont* const font = ui().fonts.small;
    const std::string text = strings::format_count(static_cast<double>(count.all));
    const float room = greatest.x - least.x - px(6), tall = greatest.y - least.y;
    if (tall >= font->FontSize && text_size(text, font).x <= room)
      draw_text(list_,
                {(least.x + greatest.x) / 2, (least.y + greatest.y - font->FontSize) / 2 - 1}, text,
                faded(theme().text, part), font, 0.5f);
    add_test_probe(
        "traffic:" + lane.name + ":" + text +
            (count.failed > 0 ? ", " + strings::format_integer(count.failed) + " failed" : ""),
        least, greatest);
  }

  bool turning_point_in_view() const {
    return p_.marked != nullptr && p_.marked->at >= p_.time.shown.from &&
           p_.marked->at <= p_.time.shown.to;
  }
  bool turning_point_has_lane() const { return p_.marked->node - 1 < p_.lanes.of_node.size(); }
  ImVec2 turning_point_position() const {
    return {p_.time.x(p_.marked->at),
            turning_point_has_lane() ? p_.lanes.y(p_.marked->node) : (p_.top + p_.bottom) / 2};
  }

  // Where the marked moment's label goes, if there is room for it.
  std::optional<ImVec4> turning_point_label_box() const {
    if (!turning_point_in_view()) return std::nullopt;
    const ImVec2 at = turning_point_position(),
                 size = text_size(p_.marked->text, ui().fonts.strong);
    const float wide = size.x + px(16),
                left = at.x + px(14) + wide <= p_.time.right ? at.x + px(14) : at.x - px(14) - wide;
    if (left < p_.time.left || at.y < p_.top || at.y > p_.bottom) return std::nullopt;
    return ImVec4{left, at.y - size.y / 2 - px(3), left + wide, at.y + size.y / 2 + px(3)};
  }

  // Points out what a close-up is about. Much of that, such as the start of a lag, is not a message
  // and would be invisible.
  void paint_turning_point(const std::optional<ImVec4>& box) {
    if (!turning_point_in_view()) return;
    const Theme& t = theme();
    const ImVec2 at = turning_point_position();
    list_.AddLine({at.x, p_.top}, {at.x, p_.bottom}, faded(t.text, 0.35f), px(1));
    if (turning_point_has_lane()) list_.AddCircle(at, px(9), t.text, 0, px(2));
    if (!box) return;
    const ImVec2 least{box->x, box->y}, greatest{box->z, box->w};
    list_.AddRectFilled(least, greatest, t.raised, px(5));
    list_.AddRect(least, greatest, t.strong_line, px(5));
    draw_text(list_, {least.x + px(8), least.y + px(3)}, p_.marked->text, t.text,
              ui().fonts.strong);
    add_test_probe("marked:" + p_.marked->text, least, greatest);
  }

  // Marks the selected and hovered events, even those without a shape of their own.
  void highlight_selected_events() {
    for (const bool chosen : {false, true}) {
      std::size_t row = chosen                 ? p_.selection.row
                        : p_.hovered != kNoRow ? p_.hovered
                                               : p_.selection.hovered_row;
      if (row == timeline::kNone || row >= line_.rows()) continue;
      const auto event = run_.at(row).event;
      if (event.node == core::kNobody) continue;
      const ImVec2 at{p_.time.x(event.at), p_.lanes.y(event.node)};
      if (at.x < p_.time.left || at.x > p_.time.right) continue;
      list_.AddCircle(at, px(chosen ? 7 : 5.5f), chosen ? theme().text : theme().muted, 20,
                      px(chosen ? 2 : 1.3f));
      if (chosen)
        add_test_probe("picked:" + std::to_string(row), {at.x - px(7), at.y - px(7)},
                       {at.x + px(7), at.y + px(7)});
    }
  }

  // Fades everything after the current time.
  void dim_future() {
    const float x0 = clamp_x(p_.time.x(p_.view.at)), x1 = clamp_x(p_.time.x(p_.view.end));
    if (x1 - x0 > 1)
      list_.AddRectFilled({x0, p_.top}, {p_.time.right, p_.bottom}, faded(theme().ground, 0.5f));
  }

  void label_marks(const std::vector<charts::LabeledMark>& marks) {
    const float pill = text_size("00:00.000", ui().fonts.small_mono).x / 2 + px(12);
    const float moment =
        safe_clamp(p_.time.x(p_.view.at), p_.time.left + pill, p_.time.right - pill);
    float free_from = p_.time.left;
    for (const auto& [glyph, text] : marks) {
      const Color color =
          glyph.kind == timeline::Mark::Kind::violation ? theme().bad : theme().warn;
      const float x = std::floor(glyph.x) + 0.5f;
      add_test_probe("mark:" + glyph_text(line_, glyph, 1), {x - px(4), p_.label_y},
                     {x + px(4), p_.bottom});
      const float width = text_size(text, ui().fonts.small).x;
      const float at = std::max(p_.time.left, std::min(x - px(2), p_.time.right - width));
      const bool meets_pill = at < moment + pill && at + width > moment - pill;
      if (at < free_from || width > (p_.time.right - p_.time.left) / 3 || meets_pill) continue;
      draw_text(list_, {at, p_.label_y}, text, color, ui().fonts.small);
      free_from = at + width + px(12);
    }
  }

  void paint_marked_range() {
    if (!p_.selection.range) return;
    const auto [from, to] = *p_.selection.range;
    const float x0 = clamp_x(p_.time.x(from)), x1 = clamp_x(p_.time.x(to));
    list_.AddRectFilled({x0, p_.top}, {x1, p_.bottom}, faded(theme().accent, 0.12f));
    for (const float x : {x0, x1})
      list_.AddLine({x, p_.top}, {x, p_.bottom}, theme().accent, px(1));
    const std::size_t rows = line_.first_row_after(to) - line_.first_row_after(from);
    const std::string text = strings::format_duration(to - from) + " \u00b7 " +
                             strings::format_count(static_cast<double>(rows)) + " events";
    const float half = text_size(text, ui().fonts.small).x / 2 + px(8);
    if (x1 - x0 < half) return;
    const float middle = (x0 + x1) / 2;
    list_.AddRectFilled({middle - half, p_.bottom - px(22)}, {middle + half, p_.bottom - px(4)},
                        theme().raised, px(4));
    draw_text(list_, {middle, p_.bottom - px(20)}, text, theme().text, ui().fonts.small, 0.5f);
  }

  void paint_playhead() {
    const float x = p_.time.x(p_.view.at);
    if (x < p_.time.left || x > p_.time.right) return;
    list_.AddLine({x, p_.label_y + px(10)}, {x, p_.bottom}, theme().text, px(1.5f));
    const std::string text = strings::format_time(p_.view.at);
    ImFont* const font = ui().fonts.small_mono;
    const ImVec2 size = text_size(text, font);
    const float left =
        safe_clamp(x - size.x / 2 - px(7), p_.time.left, p_.time.right - size.x - px(14));
    const ImVec2 least{std::floor(left), p_.label_y - px(2)},
        greatest{std::floor(left + size.x + px(14)), p_.label_y + size.y + px(3)};
    list_.AddRectFilled(least, greatest, theme().text, px(3));
    draw_text(list_, {least.x + px(7), p_.label_y}, text, theme().ground, font);
    add_test_probe("moment", least, greatest);
  }

  ImDrawList& list_;
  const SpaceTimePaintInput& p_;
  const timeline::Timeline& line_;
  const record::Recording& run_;
};

}  // namespace

void paint_space_time(ImDrawList& list, const SpaceTimePaintInput& picture) {
  SpaceTimePainter(list, picture).paint();
}

}  // namespace window
