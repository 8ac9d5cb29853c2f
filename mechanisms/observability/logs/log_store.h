// The log lines on a collector's disk, and how far it has got with each node that ships them.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/observability/logs/record.h"

namespace observability {

// A place in what a node has sent. Numbers start again with each boot, and later boots are greater.
struct Position {
  std::uint64_t boot{}, number{};
  FIELDS(Position, boot, number)
  friend std::strong_ordering operator<=>(const Position&, const Position&) = default;
};

// One write, or a crash could keep the lines and forget that they have arrived.
struct AppendLines {
  std::vector<Record> lines{};
  std::map<core::NodeId, Position> next{};
  FIELDS(AppendLines, lines, next)
};
struct ExpireLines {
  std::uint64_t count{};
  FIELDS(ExpireLines, count)
};

struct LogStore {
  using Writes = core::Types<AppendLines, ExpireLines>;

  std::deque<Record> lines{};  // In the order of their arrival.
  std::map<core::NodeId, Position> next{};
  friend bool operator==(const LogStore&, const LogStore&) = default;

  void apply(const AppendLines& write) {
    lines.insert(lines.end(), write.lines.begin(), write.lines.end());
    for (const auto& [node, position] : write.next) next[node] = position;
  }
  void apply(const ExpireLines& write) {
    for (std::uint64_t i = 0; i < write.count && !lines.empty(); ++i) lines.pop_front();
  }
  void write_snapshot(core::Step& step) const {
    step.persist(AppendLines{.lines = {lines.begin(), lines.end()}, .next = next});
  }
};

}  // namespace observability
