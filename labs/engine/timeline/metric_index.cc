#include "labs/engine/timeline/metric_index.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "labs/engine/timeline/chunk_cache.h"
#include "labs/engine/timeline/percentile.h"

namespace timeline {
namespace {

// With this few samples, the percentile is computed exactly.
constexpr std::size_t kFew = 64;

// This few samples of one series are added individually.
constexpr std::size_t kLoose = 48;

}  // namespace

void MetricIndex::add_sample(core::NodeId node, core::NodeId peer, record::NameId name,
                             std::int64_t at, double value) {
  const std::uint32_t number = numbers_.intern(pack_key(node, name));
  if (number == series_.size()) {
    series_.push_back(std::make_unique<Series>());
    series_.back()->node = node;
    series_.back()->name = name;
    series_.back()->peer = peer;
    quantiles_.emplace_back();
  }
  series_.data()[number]->samples.append(time_from_nanos(at), value);
  quantiles_.data()[number].append(value);
}

const Series* MetricIndex::find(core::NodeId node, record::NameId name) const {
  const std::uint32_t number = numbers_.find(pack_key(node, name));
  return number == KeyInterner::kUnknown ? nullptr : series_[number].get();
}

record::NameId MetricIndex::id_of(std::string_view name, const record::Recording& recording) {
  for (; named_ < series_.size(); ++named_)
    ids_.try_emplace(recording.name(series_[named_]->name), series_[named_]->name);
  const auto found = ids_.find(name);
  return found == ids_.end() ? 0 : found->second;
}

void MetricIndex::percentile(record::NameId metric, core::NodeId node, double part,
                             const TimeBuckets& parts, std::vector<double>& out) const {
  std::vector<Cursor> cursors;
  for (std::size_t i = 0; i < series_.size(); ++i) {
    if (series_[i]->name != metric || (node != core::kNobody && series_[i]->node != node)) continue;
    const std::size_t first =
        series_[i]->samples.first_at_or_after(time_from_nanos(parts.begin(0)));
    cursors.push_back({&series_[i]->samples, &quantiles_[i], first, first});
  }
  QuantileIndex::RangeSet stretches;
  std::vector<double> few;
  for (std::size_t i = 0; i < out.size(); ++i) {
    const core::Time end = time_from_nanos(parts.begin(i + 1));
    for (Cursor& cursor : cursors) {
      const std::size_t guess = cursor.end + (cursor.end - cursor.begin);
      cursor.begin = cursor.end;
      cursor.end = cursor.samples->first_at_or_after(end, cursor.begin, guess);
    }
    out[i] = percentile(cursors, part, stretches, few);
  }
}

double MetricIndex::percentile(std::vector<Cursor>& cursors, double part,
                               QuantileIndex::RangeSet& stretches, std::vector<double>& few) const {
  constexpr double infinity = std::numeric_limits<double>::infinity();
  std::size_t count = 0;
  for (const Cursor& c : cursors) count += c.end - c.begin;
  if (count <= kFew) {
    few.clear();
    for (const Cursor& c : cursors)
      for (std::size_t i = c.begin; i < c.end; ++i)
        if (!std::isnan(c.samples->value(i))) few.push_back(c.samples->value(i));
    if (few.empty()) return std::numeric_limits<double>::quiet_NaN();
    return timeline::percentile(few, part);
  }
  stretches.clear();
  bool nans = false;
  double least = infinity, greatest = -infinity;
  for (const Cursor& c : cursors) {
    nans |= c.quantiles->has_nan();
    if (c.end - c.begin > kLoose) {
      stretches.add(*c.quantiles, c.begin, c.end);
      c.samples->bounds(c.begin, c.end, least, greatest);
      continue;
    }
    for (std::size_t i = c.begin; i < c.end; ++i) {
      const double value = c.samples->value(i);
      stretches.add(value);
      least = value < least ? value : least;
      greatest = value > greatest ? value : greatest;
    }
  }
  if (nans) count -= stretches.count_nans();
  if (count == 0) return std::numeric_limits<double>::quiet_NaN();
  // A key also represents nearby values, so clamp to the actual minimum and maximum.
  return std::clamp(QuantileIndex::value_of(stretches.select_kth(percentile_index(part, count))),
                    least, greatest);
}

std::size_t MetricIndex::memory_usage() const {
  std::size_t bytes = numbers_.memory_usage();
  for (const auto& series : series_) bytes += sizeof(Series) + series->samples.memory_usage();
  for (const auto& quantiles : quantiles_)
    bytes += sizeof(QuantileIndex) + quantiles.memory_usage();
  return bytes;
}

}  // namespace timeline
