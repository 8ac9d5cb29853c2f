#include "labs/output/charts/buckets.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>
#include <optional>

namespace charts {

using core::Duration;
using core::Time;
using timeline::ColumnSummary;

namespace {

constexpr double kNan = std::numeric_limits<double>::quiet_NaN();
// No picture is wider.
constexpr std::int64_t kMaxPieces = 20'000;

}  // namespace

const Bucket kNoCell{kNan, kNan, kNan};

BucketGrid grid_of(Time from, Time to, Duration step) {
  BucketGrid grid;
  grid.step = std::max(step, Duration(1));
  grid.first = std::max<std::int64_t>(0, from.time_since_epoch().count() / grid.step.count());
  grid.end = std::max(grid.first, to.time_since_epoch().count() / grid.step.count() + 1);
  grid.end = std::min(grid.end, grid.first + kMaxPieces);
  return grid;
}

// Reuses the grid's cached pieces and reads the rest: the earlier ones, and those from the first
// open piece on.
template <class K, class T, class Read>
const T* ColumnCache::get_or_read(std::map<K, CacheEntry<T>>& cache, const K& key,
                                  const timeline::Timeline& line, const BucketGrid& grid,
                                  const Read& read) {
  CacheEntry<T>& entry = cache[key];
  entry.idle = 0;
  // Nothing has happened since, so even the open pieces are unchanged.
  const bool same = entry.rows == line.rows() && grid.first >= entry.first &&
                    grid.end - entry.first <= static_cast<std::int64_t>(entry.pieces.size());
  if (same) return entry.pieces.data() + (grid.first - entry.first);
  entry.rows = line.rows();
  const std::int64_t closed =
      std::clamp(line.end().time_since_epoch().count() / grid.step.count(), grid.first, grid.end);
  if (grid.end < entry.first || grid.first > entry.closed) {
    entry.first = entry.closed = grid.first;
    entry.pieces.clear();
  }
  entry.pieces.resize(static_cast<std::size_t>(entry.closed - entry.first));
  if (grid.first < entry.first) {
    read(grid.first, entry.first, entry.pieces, entry.pieces.begin());
    pieces_read_ += static_cast<std::uint64_t>(entry.first - grid.first);
    entry.first = grid.first;
  }
  const auto most = static_cast<std::int64_t>(4 * grid.count() + 64);
  if (grid.first - entry.first > most) {  // The view has scrolled far forward or back.
    entry.pieces.erase(entry.pieces.begin(), entry.pieces.begin() + static_cast<std::ptrdiff_t>(
                                                                        grid.first - entry.first));
    entry.first = grid.first;
  }
  if (entry.closed - grid.end > most) {
    entry.closed = grid.end;
    entry.pieces.resize(static_cast<std::size_t>(entry.closed - entry.first));
  }
  if (entry.closed < grid.end) {
    read(entry.closed, grid.end, entry.pieces, entry.pieces.end());
    pieces_read_ += static_cast<std::uint64_t>(grid.end - entry.closed);
    entry.closed = std::max(entry.closed, closed);
  }
  return entry.pieces.data() + (grid.first - entry.first);
}

const ColumnSummary* ColumnCache::columns_for(const timeline::Timeline& line,
                                              const timeline::Series& series,
                                              const BucketGrid& grid) {
  const Key key{line.unique_id(), series.node, series.name, grid.step.count(), -1};
  return get_or_read(
      columns_, key, line, grid,
      [&](std::int64_t begin, std::int64_t end, std::vector<ColumnSummary>& pieces, auto where) {
        some_columns_.resize(static_cast<std::size_t>(end - begin));
        series.samples.summarize_columns(grid.bucket_start_time(begin), grid.bucket_start_time(end),
                                         some_columns_);
        pieces.insert(where, some_columns_.begin(), some_columns_.end());
      });
}

const double* ColumnCache::percentiles(const timeline::Timeline& line, record::NameId metric,
                                       core::NodeId node, double part, const BucketGrid& grid) {
  const Key key{line.unique_id(), node, metric, grid.step.count(), part};
  return get_or_read(
      percentiles_, key, line, grid,
      [&](std::int64_t begin, std::int64_t end, std::vector<double>& pieces, auto where) {
        some_numbers_.resize(static_cast<std::size_t>(end - begin));
        line.percentile(metric, node, part, grid.bucket_start_time(begin),
                        grid.bucket_start_time(end), some_numbers_);
        pieces.insert(where, some_numbers_.begin(), some_numbers_.end());
      });
}

double ColumnCache::percentile(const timeline::Timeline& line, record::NameId metric,
                               core::NodeId node, double part, Time from, Time to) {
  RangeEntry& of = stretches_[{line.unique_id(), node, metric, part, from, to}];
  of.idle = 0;
  if (of.rows == line.rows()) return of.value;
  some_numbers_.resize(1);
  line.percentile(metric, node, part, from, to, some_numbers_);
  of.value = some_numbers_[0];
  of.rows = line.rows();
  return of.value;
}

const OutcomePiece* ColumnCache::outcomes(const timeline::Timeline& line, const std::string& name,
                                          const BucketGrid& grid, const ReadOutcomes& read) {
  const OutcomeKey key{line.unique_id(), name, grid.step.count()};
  const OutcomePiece* const result = get_or_read(
      outcomes_, key, line, grid,
      [&](std::int64_t begin, std::int64_t end, std::vector<OutcomePiece>& pieces, auto where) {
        const auto fresh =
            read(grid.bucket_start_time(begin), static_cast<std::size_t>(end - begin));
        pieces.insert(where, fresh.begin(), fresh.end());
      });
  // A request belongs to the moment when it was made, so its timeout changes the past.
  CacheEntry<OutcomePiece>& entry = outcomes_[key];
  const auto open = std::ranges::find_if(entry.pieces, &OutcomePiece::is_open);
  entry.closed = std::min(entry.closed, entry.first + (open - entry.pieces.begin()));
  return result;
}

void ColumnCache::end_frame() {
  const auto forget = [](auto& cache) {
    for (auto entry = cache.begin(); entry != cache.end();)
      entry = ++entry->second.idle > kKept ? cache.erase(entry) : std::next(entry);
  };
  forget(columns_);
  forget(percentiles_);
  forget(stretches_);
  forget(outcomes_);
}

std::vector<Downtime> downtimes_of(const timeline::Timeline& line, core::NodeId node, Time from,
                                   Time to) {
  std::vector<Downtime> downs;
  const auto& spells = line.state_intervals(node);
  auto spell =
      std::upper_bound(spells.begin(), spells.end(), from,
                       [](Time at, const timeline::StateInterval& s) { return at < s.since; });
  if (spell != spells.begin()) --spell;
  for (; spell != spells.end() && spell->since < to; ++spell) {
    if (spell->up) continue;
    const auto next = spell + 1;
    const Time until = next == spells.end() ? Time::max() : next->since;
    if (!downs.empty() && downs.back().to == spell->since) downs.back().to = until;
    else downs.push_back({spell->since, until});
  }
  return downs;
}

void gauge_buckets(const timeline::Series& series, const ColumnSummary* columns,
                   const BucketGrid& grid, const std::vector<Downtime>& downs, Time until,
                   std::vector<Bucket>& out) {
  out.assign(grid.count(), kNoCell);
  double now = kNan;
  if (!series.samples.value_at(grid.bucket_start_time(grid.first) - Duration(1), now)) now = kNan;
  auto down = downs.begin();
  for (std::size_t i = 0; i < out.size(); ++i) {
    const Time begin = grid.bucket_start_time(grid.first + static_cast<std::int64_t>(i)),
               end = begin + grid.step;
    if (begin > until) return;
    while (down != downs.end() && down->to <= begin) ++down;
    const ColumnSummary& column = columns[i];
    if (column.samples > 0) {
      out[i] = {std::isnan(now) ? column.least : std::min(now, column.least),
                std::isnan(now) ? column.greatest : std::max(now, column.greatest), column.last};
      now = column.last;
    } else if (down != downs.end() && down->from <= begin && down->to >= end) {
      now = kNan;  // The value from before the crash no longer applies.
    } else {
      out[i] = {now, now, now};
    }
  }
}

// A drop below `before` means that the node restarted.
double counter_increase(const ColumnSummary& column, double before) {
  if (column.least >= before) return column.last - before;
  const double until_crash = column.greatest > column.last ? column.greatest : column.first;
  return std::max(0.0, until_crash - before) + column.last;
}

void rate_buckets(const timeline::Series& series, const ColumnSummary* columns,
                  const BucketGrid& grid, Time until, std::vector<Bucket>& out) {
  out.assign(grid.count(), kNoCell);
  double before = 0;
  if (!series.samples.value_at(grid.bucket_start_time(grid.first) - Duration(1), before))
    before = 0;
  const double seconds = static_cast<double>(grid.step.count()) / 1e9;
  for (std::size_t i = 0; i < out.size(); ++i) {
    // An incomplete piece would look like a drop.
    if (grid.bucket_start_time(grid.first + static_cast<std::int64_t>(i) + 1) > until) return;
    double rate = 0;
    if (columns[i].samples > 0) {
      rate = counter_increase(columns[i], before) / seconds;
      before = columns[i].last;
    }
    out[i] = {rate, rate, rate};
  }
}

void bridge_gaps(std::vector<Bucket>& cells, std::size_t longest) {
  std::optional<std::size_t> last;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (std::isnan(cells[i].last)) continue;
    if (last && i - *last - 1 <= longest)
      std::fill_n(&cells[*last + 1], i - *last - 1, cells[*last]);
    last = i;
  }
}

void min_max_buckets(const ColumnSummary* columns, const BucketGrid& grid,
                     std::vector<Bucket>& out) {
  out.assign(grid.count(), kNoCell);
  for (std::size_t i = 0; i < out.size(); ++i)
    if (columns[i].samples > 0) out[i] = {columns[i].least, columns[i].greatest, columns[i].last};
}

}  // namespace charts
