// Emits one row for each thing that begins and ends (a message or an operation), when it ends. Each
// segment of a run emits the rows that both begin and end in it, so segments can be processed in
// parallel. Rows that span segments are emitted when the segments are joined.
#pragma once
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace exports {

// `Row` appends a row to a string: row(out, id, begun, end). Either may be null if the start or the
// end is unknown.
template <class Begun, class End>
class SpanMatcher {
 public:
  void begin(std::uint64_t id, Begun begun) { open_.emplace(id, std::move(begun)); }
  template <class Row>
  void end(std::uint64_t id, End end, const Row& row) {
    const auto it = open_.find(id);
    if (it == open_.end()) return early_.push_back({rows_.size(), id, std::move(end)});
    row(rows_, id, &it->second, &end);
    open_.erase(it);
  }
  // Appends all rows of the following segment to `out`.
  template <class Row>
  void merge_next_segment(SpanMatcher next, std::string& out, const Row& row) {
    std::size_t told = 0;
    for (const auto& item : next.early_) {
      out.append(next.rows_, told, item.at - told);
      told = item.at;
      const auto it = open_.find(item.id);
      row(out, item.id, it == open_.end() ? nullptr : &it->second, &item.end);
      if (it != open_.end()) open_.erase(it);
    }
    out.append(next.rows_, told);
    open_.merge(next.open_);
  }
  // Emits the rows that have not ended.
  template <class Row>
  void flush_open(std::string& out, const Row& row) const {
    std::vector<std::uint64_t> ids;
    for (const auto& [id, begun] : open_) ids.push_back(id);
    std::sort(ids.begin(), ids.end());
    for (const std::uint64_t id : ids) row(out, id, &open_.at(id), nullptr);
  }

 private:
  // It began before this segment; its row goes before this byte offset of the other rows.
  struct UnmatchedEnd {
    std::size_t at;
    std::uint64_t id;
    End end;
  };
  std::string rows_;
  std::vector<UnmatchedEnd> early_;
  std::unordered_map<std::uint64_t, Begun> open_;
};

}  // namespace exports
