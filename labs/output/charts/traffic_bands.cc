#include "labs/output/charts/traffic_bands.h"

#include <algorithm>

namespace charts {
namespace {

// A message may be lost some time after it was sent, so its slice is recounted until then.
constexpr core::Duration kSettled = std::chrono::seconds(1);
constexpr std::size_t kMaxSlices = 4096;

}  // namespace

const std::vector<const TrafficSlice*>& TrafficBands::slices(const timeline::Timeline& line,
                                                             const TimeRange& shown,
                                                             core::Duration least) {
  const core::Duration length = round_up_nice(std::max(least, core::Duration(1)));
  if (line_ != line.unique_id() || length_ != length || cache_.size() > kMaxSlices) cache_.clear();
  line_ = line.unique_id();
  length_ = length;
  visible_.clear();
  const core::Time end = std::min(shown.to, line.end() + core::Duration(1));
  for (std::int64_t i = (std::max(shown.from, core::kStart) - core::kStart) / length;
       core::kStart + length * i < end; ++i) {
    auto cached = cache_.find(i);
    const bool open = cached != cache_.end() && cached->second.to + kSettled > line.end();
    if (cached == cache_.end() || open)
      cached = cache_.insert_or_assign(i, build_slice(line, core::kStart + length * i)).first;
    visible_.push_back(&cached->second);
  }
  return visible_;
}

TrafficSlice TrafficBands::build_slice(const timeline::Timeline& line, core::Time from) {
  ++counted_;
  TrafficSlice slice{from, from + length_, {}};
  slice.nodes.resize(line.recording().header().nodes.size());
  for (const timeline::LinkTraffic& flow : line.traffic_between(slice.from, slice.to))
    for (const core::NodeId node : {flow.from, flow.to}) {
      if (node - 1 >= slice.nodes.size()) continue;
      slice.nodes[node - 1].all += flow.sent;
      slice.nodes[node - 1].failed += std::min(flow.sent, flow.lost + flow.failed);
    }
  return slice;
}

}  // namespace charts
