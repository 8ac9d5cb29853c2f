// What a job computes: filter, map, group by key and window, optionally join, then count and sum.
#pragma once
#include <compare>
#include <map>
#include <optional>

#include "mechanisms/streams/processing/event_log.h"

namespace streams {

enum class WindowType : std::uint8_t { tumbling, sliding, session };
constexpr auto names(WindowType) {
  return std::array<std::string_view, 3>{"tumbling", "sliding", "session"};
}

struct Query {
  std::uint32_t min_amount = 1, multiply = 1;
  WindowType window = WindowType::tumbling;
  core::Duration size = 500ms, slide = 250ms, gap = 50ms;
  bool join = false;
  core::Duration tolerance = 100ms;
  FIELDS(Query, min_amount, multiply, window, size, slide, gap, join, tolerance)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"min_amount", "1", "100", "",
                    "Filter: skip events with a smaller amount. Amounts range from 1 to 100."},
      core::Setting{"multiply", "1", "1000", "", "Map: multiply each amount by this factor."},
      core::Setting{"window", "", "", "",
                    "How events are grouped in time. Changing it discards the open windows."},
      core::Setting{"size", "10ms", "1m", "", "The length of a tumbling or sliding window."},
      core::Setting{"slide", "10ms", "1m", "", "How often a sliding window starts."},
      core::Setting{"gap", "1ms", "1m", "",
                    "A session ends when its key has had no event for this long."},
      core::Setting{
          "join", "", "", "",
          "Join odd-numbered sources with even-numbered ones by key and window, and count pairs."},
      core::Setting{"tolerance", "0s", "1m", "",
                    "How far the watermark trails the newest event. Older events are late."}};
  std::string conflict() const {
    return window == WindowType::sliding && size > slide * 50
               ? "size must be at most 50 times slide"
               : "";
  }
  // For a query that came in a message.
  bool valid() const {
    return size >= 1ms && size <= 1min && slide >= 1ms && slide <= 1min && conflict().empty();
  }
};

struct Window {
  std::uint32_t key{};
  Millis from{}, until{};
  FIELDS(Window, key, from, until)
  friend auto operator<=>(const Window&, const Window&) = default;
};

// One result of the job.
struct ResultRow {
  Window window;
  std::uint64_t count{}, sum{};
  FIELDS(ResultRow, window, count, sum)
};

// The contents of an open window, for each side of the join.
struct Aggregate {
  std::array<std::uint64_t, 2> count{}, sum{};
  FIELDS(Aggregate, count, sum)

  void add(std::size_t source, std::uint32_t amount) {
    ++count[source % 2];
    sum[source % 2] += amount;
  }
  void merge(const Aggregate& other) {
    for (const std::size_t side : {0, 1}) {
      count[side] += other.count[side];
      sum[side] += other.sum[side];
    }
  }
  std::uint64_t event_count() const { return count[0] + count[1]; }
  // An inner join pairs every event with each one of the other side. A pair's amount is the sum of
  // both.
  std::optional<ResultRow> result(const Window& window, bool join) const {
    if (!join) return ResultRow{window, event_count(), sum[0] + sum[1]};
    if (count[0] == 0 || count[1] == 0) return std::nullopt;
    return ResultRow{window, count[0] * count[1], sum[0] * count[1] + sum[1] * count[0]};
  }
};
using WindowState = std::map<Window, Aggregate>;

constexpr std::size_t task_of(std::uint32_t key, std::size_t tasks) { return key % tasks; }

}  // namespace streams
