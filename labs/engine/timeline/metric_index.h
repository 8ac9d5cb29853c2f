// The samples of every metric at every node.
#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/engine/timeline/key_interner.h"
#include "labs/engine/timeline/quantile_index.h"
#include "labs/engine/timeline/time_buckets.h"
#include "labs/engine/timeline/timeline.h"

namespace timeline {

class MetricIndex {
 public:
  void add_sample(core::NodeId node, core::NodeId peer, record::NameId name, std::int64_t at,
                  double value);
  const std::vector<std::unique_ptr<Series>>& series() const { return series_; }
  const Series* find(core::NodeId node, record::NameId name) const;
  record::NameId id_of(std::string_view name, const record::Recording& recording);
  void percentile(record::NameId metric, core::NodeId node, double part, const TimeBuckets& parts,
                  std::vector<double>& out) const;
  std::size_t memory_usage() const;

 private:
  // Walks a series' samples, one part at a time.
  struct Cursor {
    const MinMaxPyramid* samples;
    const QuantileIndex* quantiles;
    std::size_t begin, end;
  };
  double percentile(std::vector<Cursor>& cursors, double part, QuantileIndex::RangeSet& stretches,
                    std::vector<double>& few) const;

  static std::uint64_t pack_key(core::NodeId node, record::NameId name) {
    return std::uint64_t{node} << 32 | name;
  }
  KeyInterner numbers_;                          // Numbers each (node, name).
  std::vector<std::unique_ptr<Series>> series_;  // By number.
  std::vector<QuantileIndex> quantiles_;         // The same.
  std::map<std::string, record::NameId, std::less<>> ids_;
  std::size_t named_ = 0;  // How many series have their name in `ids_`.
};

}  // namespace timeline
