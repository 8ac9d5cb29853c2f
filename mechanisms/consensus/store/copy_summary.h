// What a node shows of its copies of ranges. It is updated whenever one of them takes a step, so that showing it does not visit them all.
#pragma once
#include <vector>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/picture.h"

namespace consensus {

class CopySummary {
 public:
  struct Entry {
    RangeId range{};
    core::CopyRole role{};
    core::NodeId leader{};
    partitioning::Epoch epoch{};
    std::uint32_t load{};
    std::size_t keys{};
    friend bool operator==(const Entry&, const Entry&) = default;
  };

  void update(const Entry& entry);
  void erase(RangeId range);

  std::size_t size() const { return entries_.size(); }
  std::size_t key_count() const { return keys_; }
  std::vector<core::ShardCopy> placement() const;
  std::uint64_t change_count() const { return changes_; }
  std::uint64_t route_change_count() const { return route_changes_; }  // Of a leader or an epoch.
  friend bool operator==(const CopySummary&, const CopySummary&) = default;

 private:
  std::vector<Entry> entries_;  // Sorted by range.
  std::size_t keys_ = 0;
  std::uint64_t changes_ = 0, route_changes_ = 0;
};

}  // namespace consensus
