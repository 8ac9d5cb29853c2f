#include "labs/analysis/subject/telemetry.h"

#include <algorithm>
#include <cmath>

#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace subject {
namespace {

Row log_line_row(const core::RequestView& line) {
  return {.name = line.node,
          .note = strings::format_time(line.start),
          .tone = line.failed ? Tone::bad : Tone::plain,
          .text = line.endpoint + " " + line.key + ": " + line.status + " in " +
                  strings::format_duration(line.latency),
          .caption = "trace=" + line.trace + "  " + line.reason};
}

std::vector<Tile> objective_tiles(const core::ObjectiveView& slo) {
  if (!slo.good) return {{.text = "no requests seen", .tone = Tone::pending}};
  const double left = std::max(slo.budget_left, 0.0);
  return {{.text = strings::format_percent(*slo.good, 2), .tone = Tone::plain},
          {.text = core::text(std::round(slo.burn_rate * 10) / 10) + "x",
           .tone = !slo.alert.empty()  ? Tone::bad
                   : slo.burn_rate > 1 ? Tone::pending
                                       : Tone::plain,
           .caption = slo.alert},
          {.text = left >= 0.995 && left < 1 ? ">99 %" : strings::format_percent(left, 0),
           .tone = left > 0.5 ? Tone::good
                   : left > 0 ? Tone::pending
                              : Tone::bad}};
}

}  // namespace

Board search_board(const core::Picture& picture) {
  if (!picture.search) return {.summary = "It stores no logs."};
  const core::SearchResult& found = *picture.search;
  Board board{.summary = "Found " + strings::format_integer(found.matches) + " of " +
                         strings::format_count(found.searched, "line") + "."};
  for (const core::RequestView& line : found.newest) board.rows.push_back(log_line_row(line));
  for (const auto& [value, count] : found.counts) {
    const double length =
        static_cast<double>(count) / std::max(1.0, static_cast<double>(found.counts[0].second));
    board.rows.push_back({.name = value,
                          .note = strings::format_count(count, "line"),
                          .bars = {{.to = length, .tone = Tone::strong}}});
  }
  return board;
}

Board trace_board(const core::Picture& picture) {
  constexpr std::uint32_t kMaxIndent = 6;
  if (picture.trace.empty()) return {.summary = "No stored trace matches."};
  const auto start_ms = [](const core::RequestView& span) {
    return core::to_ms(span.start.time_since_epoch());
  };
  double first = start_ms(picture.trace[0]), last = first;
  for (const core::RequestView& span : picture.trace) {
    first = std::min(first, start_ms(span));
    last = std::max(last, start_ms(span) + core::to_ms(span.latency));
  }
  const double length = std::max(last - first, 1e-6);
  Board board{.summary = "Trace " + picture.trace[0].trace + " has " +
                         strings::format_count(picture.trace.size(), "span") + "."};
  for (const core::RequestView& span : picture.trace) {
    const double from = (start_ms(span) - first) / length;
    const double to = from + core::to_ms(span.latency) / length;
    const Tone tone = span.failed ? Tone::bad : Tone::strong;
    const std::string indent(2 * std::min(span.depth, kMaxIndent), ' ');
    board.rows.push_back({.name = indent + span.node,
                          .note = indent + span.endpoint,
                          .tone = span.failed ? Tone::bad : Tone::plain,
                          .bars = {{.from = from, .to = to, .tone = tone}},
                          .marks = {{.at = to,
                                     .label = (span.failed ? span.status + ", " : "") +
                                              strings::format_duration(span.latency),
                                     .tone = tone}}});
  }
  return board;
}

Board objectives_board(const core::Picture& picture) {
  if (picture.objectives.empty()) return {.summary = "No objective is measured yet."};
  Board board{.summary = "No alert is firing.",
              .columns = {{.text = "good"}, {.text = "burn rate"}, {.text = "budget left"}}};
  for (const core::ObjectiveView& slo : picture.objectives) {
    board.rows.push_back({.name = slo.endpoint,
                          .note = slo.target,
                          .tone = slo.alert.empty() ? Tone::plain : Tone::bad,
                          .tiles = objective_tiles(slo)});
    if (!slo.alert.empty() && board.tone != Tone::bad)
      board.summarize("A " + slo.alert + " is firing for " + slo.endpoint + ".", Tone::bad);
  }
  return board;
}

}  // namespace subject
