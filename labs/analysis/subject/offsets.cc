// `offsets`: logs with their high watermark and their readers' positions.
#include <algorithm>
#include <map>

#include "labs/analysis/subject/scene.h"
#include "labs/text/format.h"

namespace subject {
namespace {

struct LogCopy {
  const SceneNode* node;
  const core::LogOverview* log;
};

// Every copy of a single log. Of several logs, the copy of each that is furthest ahead.
std::vector<LogCopy> log_copies_to_show(const Scene& scene) {
  const auto rank = [](const LogCopy& copy) {
    return std::pair(!copy.node->row.is_down, copy.log->readable);
  };
  std::vector<LogCopy> copies;
  std::map<std::string, LogCopy> best;
  for (const SceneNode& node : scene.nodes)
    for (const core::LogOverview& log : node.picture.strips) {
      copies.push_back({&node, &log});
      LogCopy& known = best.try_emplace(log.name, copies.back()).first->second;
      if (rank(copies.back()) > rank(known)) known = copies.back();
    }
  if (best.size() == 1) return copies;
  copies.clear();
  for (const auto& [name, copy] : best) copies.push_back(copy);
  return copies;
}

// The offsets from a little before the slowest reader to the end of the longest log.
class OffsetScale {
 public:
  explicit OffsetScale(const std::vector<LogCopy>& copies) {
    constexpr double kShortest = 100;
    double low = 1e30;
    for (const auto& [node, log] : copies) {
      end_ = std::max(end_, static_cast<double>(log->end));
      low = std::min(low, static_cast<double>(log->readable));
      for (const core::ReaderCursor& cursor : log->cursors)
        low = std::min(low, static_cast<double>(cursor.at));
    }
    length_ = std::min(end_, std::max(kShortest, 1.5 * (end_ - low)));
  }
  double operator()(std::uint64_t offset) const {
    return 1 - (end_ - static_cast<double>(offset)) / length_;
  }

 private:
  double end_ = 1, length_ = 1;
};

}  // namespace

Board offsets_board(const Scene& scene) {
  const std::vector<LogCopy> copies = log_copies_to_show(scene);
  if (copies.empty()) return {.summary = "There is no log yet."};
  const OffsetScale scale(copies);
  const bool is_one_log = copies.front().log->name == copies.back().log->name;
  Board board;
  std::uint64_t worst_lag = 0;
  for (const auto& [node, log] : copies) {
    Row& row = board.rows.emplace_back(
        is_one_log ? node->row : Row{.name = log->name, .note = "on " + node->row.name});
    row.bars = {{scale(log->start), scale(log->readable), Tone::plain}};
    std::string label = "high watermark " + strings::format_integer(log->readable);
    if (log->end > log->readable) {
      row.bars.push_back({scale(log->readable), scale(log->end), Tone::pending});
      label += ", end " + strings::format_integer(log->end);
    }
    row.marks = {{scale(log->readable), label, Tone::strong}};
    for (const auto& [reader, at] : log->cursors) {
      row.marks.push_back({scale(at), reader + " at " + strings::format_integer(at), Tone::good});
      if (row.is_down || at + worst_lag >= log->readable) continue;
      worst_lag = log->readable - at;
      board.summarize("The largest lag is " + strings::format_integer(worst_lag) + ".");
    }
  }
  return board;
}

}  // namespace subject
