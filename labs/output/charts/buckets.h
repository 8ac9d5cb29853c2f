// A series summarized in equal time buckets (pieces). They are aligned to multiples of their length
// from the start of the run, not to window pixels, so they stay stable while the view scrolls:
// nothing flickers, and only new data must be read. Columns caches them across frames.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace charts {

// One piece; all NaN: no data.
struct Bucket {
  double least, greatest;
  double last;  // The value at its end.
};
extern const Bucket kNoCell;

struct OutcomePiece {
  double value = 0;      // NaN: no data.
  bool is_open = false;  // Some of its requests have not ended, so it may still change.
};

struct BucketGrid {
  core::Duration step{1};
  std::int64_t first = 0, end = 0;  // Pieces [first, end): piece k is the time from k * step on.
  core::Time bucket_start_time(std::int64_t k) const { return core::kStart + step * k; }
  std::size_t count() const { return static_cast<std::size_t>(end - first); }
};
// The pieces that cover a time range, each about `step` long. Pieces before the start of the run
// are omitted.
BucketGrid grid_of(core::Time from, core::Time to, core::Duration step);

// Caches the columns of series. A piece that was complete when it was read is never read again.
class ColumnCache {
 public:
  // For [grid.first, grid.end); valid until the next call for the same series.
  const timeline::ColumnSummary* columns_for(const timeline::Timeline& line,
                                             const timeline::Series& series,
                                             const BucketGrid& grid);
  // A percentile per piece, for one node or all; NaN where there is no sample.
  const double* percentiles(const timeline::Timeline& line, record::NameId metric,
                            core::NodeId node, double part, const BucketGrid& grid);
  // The same for one range. Takes milliseconds for a hundred nodes over a long range, so it is
  // recomputed only when the run grows.
  double percentile(const timeline::Timeline& line, record::NameId metric, core::NodeId node,
                    double part, core::Time from, core::Time to);
  // What `read(from, count)` says about each piece. `name` tells it from the run's other outcomes.
  using ReadOutcomes = std::function<std::vector<OutcomePiece>(core::Time from, std::size_t count)>;
  const OutcomePiece* outcomes(const timeline::Timeline& line, const std::string& name,
                               const BucketGrid& grid, const ReadOutcomes& read);
  // Call once per frame. Evicts entries unused for about a second; the delay helps because users
  // often zoom back out.
  void end_frame();
  std::size_t entry_count() const {
    return columns_.size() + percentiles_.size() + stretches_.size() + outcomes_.size();
  }
  std::uint64_t buckets_read() const { return pieces_read_; }  // The total so far, for tests.

 private:
  static constexpr int kKept = 60;
  // (timeline, node, metric, piece length, percentile). Uses the timeline's id, because its address
  // may be reused.
  using Key = std::tuple<std::uint64_t, core::NodeId, record::NameId, std::int64_t, double>;
  template <class T>
  struct CacheEntry {
    std::int64_t first = 0, closed = 0;  // Pieces [first, closed) can no longer change.
    std::vector<T> pieces;               // From `first` on; the open ones as they were when
    std::size_t rows = 0;                // this many rows were known.
    int idle = 0;                        // Frames since it was last used.
  };
  using RangeKey =
      std::tuple<std::uint64_t, core::NodeId, record::NameId, double, core::Time, core::Time>;
  struct RangeEntry {
    double value = 0;
    std::size_t rows = timeline::kNone;  // The row count when it was computed.
    int idle = 0;
  };
  using OutcomeKey = std::tuple<std::uint64_t, std::string, std::int64_t>;
  template <class K, class T, class Read>
  const T* get_or_read(std::map<K, CacheEntry<T>>& cache, const K& key,
                       const timeline::Timeline& line, const BucketGrid& grid, const Read& read);

  std::map<Key, CacheEntry<timeline::ColumnSummary>> columns_;
  std::map<Key, CacheEntry<double>> percentiles_;
  std::map<RangeKey, RangeEntry> stretches_;
  std::map<OutcomeKey, CacheEntry<OutcomePiece>> outcomes_;
  std::vector<timeline::ColumnSummary> some_columns_;
  std::vector<double> some_numbers_;
  std::uint64_t pieces_read_ = 0;
};

// A time range in which a node was down.
struct Downtime {
  core::Time from{}, to{};
};
std::vector<Downtime> downtimes_of(const timeline::Timeline& line, core::NodeId node,
                                   core::Time from, core::Time to);

// A gauge: each piece has the current value, unless the node is down, has no value yet, or the
// piece is after `until`.
void gauge_buckets(const timeline::Series& series, const timeline::ColumnSummary* columns,
                   const BucketGrid& grid, const std::vector<Downtime>& downs, core::Time until,
                   std::vector<Bucket>& out);
// A counter's increase per second. A reset to 0 on restart does not count as a decrease.
void rate_buckets(const timeline::Series& series, const timeline::ColumnSummary* columns,
                  const BucketGrid& grid, core::Time until, std::vector<Bucket>& out);
// How much a counter rose during a column, starting from `before`.
double counter_increase(const timeline::ColumnSummary& column, double before);
// Joins the samples of a rare event into a line. A gap of more pieces is an outage, and stays.
void bridge_gaps(std::vector<Bucket>& cells, std::size_t longest);
// Raw samples: the minimum and maximum of each non-empty piece.
void min_max_buckets(const timeline::ColumnSummary* columns, const BucketGrid& grid,
                     std::vector<Bucket>& out);

}  // namespace charts
