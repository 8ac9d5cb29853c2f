#include "app/window/panels/insides/insides.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/editors/document_view.h"
#include "app/window/panels/subject/paint_board.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/subject/scene.h"
#include "labs/analysis/subject/telemetry.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

std::string format_x_of_y(std::uint64_t some, std::uint64_t total) {
  return std::to_string(some) + " of " + std::to_string(total);
}

// `limit`: the fraction that should not be exceeded; 0: warn when the bar is nearly full.
void draw_bar(const std::string& label, std::uint64_t some, std::uint64_t total,
              const std::string& text, float limit = 0) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(22);
  ImFont* const mono = ui().fonts.mono;
  const float width = ImGui::GetContentRegionAvail().x, number = text_size(text, mono).x + px(10);
  const float from = at.x + std::max(px(96), text_size(label).x + px(10)),
              to = at.x + width - std::max(px(96), number);
  const float part = total == 0
                         ? 0
                         : std::min(1.0f, static_cast<float>(some) / static_cast<float>(total)),
              y = at.y + px(7);
  const bool bad = total > 0 && part >= (limit > 0 ? limit : 0.9f);
  draw_text(list, at, label, t.muted);
  if (to > from) {
    list.AddRectFilled({from, y}, {to, y + px(8)}, faded(t.strong_line, 0.3f), px(3));
    if (some > 0)
      list.AddRectFilled({from, y}, {from + std::max(px(3), (to - from) * part), y + px(8)},
                         bad ? t.bad : t.accent, px(3));
    if (limit > 0 && limit < 1) {
      const float mark = from + (to - from) * limit;
      list.AddLine({mark, y - px(3)}, {mark, y + px(11)}, t.text, px(1.6f));
    }
  }
  draw_text(list, {at.x + width, at.y}, text, bad ? t.bad : t.text, mono, 1);
  add_test_probe("picture:" + label + ":" + text, at, {at.x + width, at.y + px(20)});
}

void draw_workers(const core::WorkerStats& work, const std::string& whose) {
  draw_bar(whose + "workers", work.busy, work.count, format_x_of_y(work.busy, work.count));
  if (work.room > 0)
    draw_bar(whose + "queue", work.queued, work.room, format_x_of_y(work.queued, work.room));
}

// A breaker's window, with the failure rate at which it opens.
void draw_breaker_window(const RunView& view, const core::BreakerCallStats& recent,
                         const std::string& whose) {
  const std::string to = whose + (recent.to == core::kNobody
                                      ? "so far"
                                      : "calls to " + guarded_name(view, recent.to, recent.all));
  const auto percent = recent.calls == 0 ? 0 : recent.failed * 100 / recent.calls;
  draw_bar(to, recent.failed, recent.calls,
           std::to_string(percent) + " % of " + std::to_string(recent.calls) + " failed",
           static_cast<float>(recent.limit) / 100);
}

void draw_admission_limit(const RunView& view, const core::AdmissionLimit& gate,
                          const std::string& whose) {
  if (gate.a_second)
    return draw_caption_line(whose + "admits at most " + strings::format_count(gate.room) +
                                 " requests/s" + (gate.kept_out > 0 ? ", rejecting the rest" : ""),
                             gate.kept_out > 0 ? theme().bad : theme().muted);
  const std::string label =
      gate.to == core::kNobody ? "limit" : "bulkhead to " + node_name(view.run, gate.to);
  draw_bar(whose + label, gate.inside, gate.room, format_x_of_y(gate.inside, gate.room));
}

// True time in the center, the node's clock next to it, and its error bound.
void draw_clock_skew(const NodeInsides& node, const std::string& whose) {
  const Theme& t = theme();
  const core::ClockCorrection& clock = *node.picture.clock;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(48);
  const float width = ImGui::GetContentRegionAvail().x, middle = at.x + width / 2,
              y = at.y + px(12);
  const core::Duration true_off = node.skew + clock.correction;
  const auto off = static_cast<double>(true_off.count()),
             error = static_cast<double>(std::abs(clock.error.count()));
  const double scale = (width / 2 - px(20)) / std::max(1e5, std::abs(off) + error);
  const float hand = middle + static_cast<float>(off * scale),
              band = std::max(px(3), static_cast<float>(error * scale));
  const bool wrong = std::abs(off) > error && std::abs(off) >= 5e6;
  const Color ink = wrong ? t.warn : t.accent;
  list.AddLine({at.x, y}, {at.x + width, y}, t.line, px(1));
  list.AddLine({middle, y - px(6)}, {middle, y + px(6)}, t.muted, px(1));
  list.AddRectFilled({hand - band, y - px(7)}, {hand + band, y + px(7)}, faded(ink, 0.3f), px(3));
  list.AddLine({hand, y - px(10)}, {hand, y + px(10)}, ink, px(2));
  std::string text = whose + strings::format_duration(core::Duration(std::abs(true_off.count()))) +
                     (off < 0 ? " behind" : " ahead") + ", corrected by " +
                     strings::format_duration(clock.correction);
  if (clock.error != core::Duration{})
    text += ", estimated error at most " + strings::format_duration(clock.error);
  draw_text(list, {at.x, at.y + px(28)}, ellipsize_to_width(text, width, ui().fonts.small),
            wrong ? t.warn : t.muted, ui().fonts.small);
  add_test_probe("picture:clock:" + text, at, {at.x + width, at.y + px(44)});
}

void draw_error_bar(const core::ErrorBar& bar) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(44);
  const float width = ImGui::GetContentRegionAvail().x, y = at.y + px(30);
  const double end = 1.2 * std::max({bar.value + bar.error, 1.5 * bar.truth, 1e-9});
  const auto x = [&](double value) {
    return at.x + width * static_cast<float>(std::clamp(value / end, 0.0, 1.0));
  };
  const Color ink = std::abs(bar.value - bar.truth) > bar.error ? t.warn : t.accent;
  list.AddLine({at.x, y}, {at.x + width, y}, t.line, px(1));
  list.AddRectFilled({x(bar.value - bar.error), y - px(6)}, {x(bar.value + bar.error), y + px(6)},
                     faded(ink, 0.35f), px(3));
  list.AddCircleFilled({x(bar.value), y}, px(4), ink);
  list.AddLine({x(bar.truth), y - px(11)}, {x(bar.truth), y + px(11)}, t.text, px(1.6f));
  const auto tenths = [](double value) { return core::text(std::round(value * 10) / 10); };
  draw_text(list, {x(bar.truth), at.y}, "true: " + tenths(bar.truth) + " " + bar.unit, t.text,
            ui().fonts.small, (x(bar.truth) - at.x) / width);
  draw_caption_line(
      "estimate: " + tenths(bar.value) + " \u00b1 " + tenths(bar.error) + " " + bar.unit, ink);
}

void draw_inline_board(const subject::Board& board, const std::string& title) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const ImVec2 size{ImGui::GetContentRegionAvail().x, board_height(board.rows.size())};
  paint_board(board, title, {{at.x, at.y}, {at.x + size.x, at.y + size.y}}, 0);
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy(size);
}

// They scroll, so that what follows them stays within reach.
void draw_search_results(const NodeInsides& node) {
  constexpr std::size_t kRowsInView = 10;
  const subject::Board board = subject::search_board(node.picture);
  if (ImGui::BeginChild(node.name.c_str(),
                        {0, board_height(std::min(board.rows.size(), kRowsInView))}))
    draw_inline_board(board, "Logs");
  ImGui::EndChild();
}

void draw_comparisons(const RunView& view, const core::Picture& picture) {
  const std::vector<std::string> no_keys;
  const subject::Scene scene{.run = view.run,
                             .moment = view.moment,
                             .since = core::kStart,
                             .keys = no_keys,
                             .nodes = {{.row = {}, .picture = picture}}};
  draw_inline_board(subject::comparisons_board(scene), "Latest trial");
}

void draw_data_structures(const NodeInsides& node, bool named) {
  const core::Picture& picture = node.picture;
  if (named &&
      (picture.tree || picture.windows || !picture.locks.empty() || !picture.strips.empty()))
    draw_caption_line(node.name, theme().text);
  draw_locks(picture.locks);
  draw_wait_for_graph(picture.waits);
  if (picture.tree) draw_search_tree(*picture.tree);
  for (const core::LogOverview& strip : picture.strips) draw_log_with_readers(strip);
  if (picture.windows) draw_time_windows(*picture.windows);
  if (picture.search) draw_search_results(node);
  if (picture.estimate) draw_error_bar(*picture.estimate);
  if (!picture.trace.empty())
    draw_inline_board(subject::trace_board(picture), "Newest matching trace");
  if (!picture.objectives.empty())
    draw_inline_board(subject::objectives_board(picture), "Objectives");
  if (picture.document) DocumentView::draw(*picture.document);
}

}  // namespace

ImVec2 reserve_area(float tall) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::Dummy({ImGui::GetContentRegionAvail().x, px(tall)});
  return at;
}

void draw_caption_line(std::string_view text, Color color) {
  ImGui::PushTextWrapPos(0);
  paragraph(text, color);
  ImGui::PopTextWrapPos();
  add_test_probe("picture:" + std::string(text), ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
}

std::string draw_insides(const RunView& view, const std::vector<NodeInsides>& nodes) {
  const auto whose = [&](const NodeInsides& node) {
    return nodes.size() > 1 ? node.name + ": " : std::string();
  };
  for (const auto& node : nodes)
    if (node.picture.workers) draw_workers(*node.picture.workers, whose(node));
  draw_logs(nodes);
  std::string clicked = draw_keys(view, nodes);
  for (const auto& node : nodes) {
    for (const auto& gate : node.picture.gates) draw_admission_limit(view, gate, whose(node));
    draw_breakers(view, node.picture, whose(node));
    for (const auto& recent : node.picture.results) draw_breaker_window(view, recent, whose(node));
    if (node.picture.clock) draw_clock_skew(node, whose(node));
    if (!node.picture.comparisons.empty()) draw_comparisons(view, node.picture);
    draw_data_structures(node, nodes.size() > 1);
  }
  // Two nodes of one cluster see the same ring, so draw it once.
  const auto ring = std::find_if(nodes.begin(), nodes.end(), [](const NodeInsides& node) {
    return node.picture.ring && !node.picture.ring->shares.empty();
  });
  if (ring != nodes.end()) draw_hash_ring(view, *ring);
  return clicked;
}

}  // namespace window
