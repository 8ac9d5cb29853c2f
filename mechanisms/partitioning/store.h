// One shard's data: rows ordered by point, their total size, and where it could be split.
//
// Guarantees
//   1. bytes() always equals the sum over all rows.
//   2. split_off and merge_from neither lose nor duplicate rows.
#pragma once
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/partitioning/table.h"

namespace partitioning {

// A row as stored, sent and logged. No value means a delete.
struct Row {
  std::string point{};
  std::optional<std::string> value{};
  FIELDS(Row, point, value)
  std::uint64_t bytes() const { return point.size() + (value ? core::full_size(*value) : 0); }
};

class Store {
 public:
  const std::string* get(std::string_view point) const;
  void put(const Row& row);
  // The rows of a range in order, at most `limit` of them.
  std::vector<Row> scan(const Range& range, std::size_t limit) const;
  // The rows of a range in order, until they total at least `bytes`. Returns at least one row if
  // any exists.
  std::vector<Row> scan_bytes(const Range& range, std::uint64_t bytes) const;

  std::size_t size() const { return rows_.size(); }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t bytes(const Range& range) const;
  // The first valid cut under `order` after half of the bytes; empty if there is none.
  std::string median_point(KeyOrder order) const;

  // Removes and returns the rows from `point` onward.
  Store split_off(std::string_view point);
  // Takes all rows of another store, whose points must not overlap.
  void merge_from(Store other);

  FIELDS(Store, rows_, bytes_)

 private:
  std::map<std::string, std::string> rows_;
  std::uint64_t bytes_ = 0;
};

}  // namespace partitioning
