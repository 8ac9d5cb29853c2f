#include "labs/output/charts/traffic_bands.h"

#include <algorithm>

namespace charts {
namespace {

// A message may be lost some time after it was sent, so its slice is recounted until then.
constexpr core::Duration kSettled = std::chrono::seconds(1);
constexpr std::size_t kMostSlices = 4096;

}  // namespace

const std::vector<const TrafficSlice*>& TrafficBands::slices(const timeline::Timeline& line, const Stretch& shown,
                                                             core::Duration least) {
  const core::Duration length = round_up(std::max(least, core::Duration(1)));
  if (line_ != line.identity() || length_ != length || known_.size() > kMostSlices) known_.clear();
  line_ = line.identity(), length_ = length;
  shown_.clear();
  const core::Time end = std::min(shown.to, line.end() + core::Duration(1));
  for (std::int64_t i = (std::max(shown.from, core::kStart) - core::kStart) / length; core::kStart + length * i < end; ++i) {
    auto known = known_.find(i);
    const bool open = known != known_.end() && known->second.to + kSettled > line.end();
    if (known == known_.end() || open) known = known_.insert_or_assign(i, count(line, core::kStart + length * i)).first;
    shown_.push_back(&known->second);
  }
  return shown_;
}

TrafficSlice TrafficBands::count(const timeline::Timeline& line, core::Time from) {
  ++counted_;
  TrafficSlice slice{from, from + length_, {}};
  slice.nodes.resize(line.recording().header().nodes.size());
  for (const timeline::Flow& flow : line.flows(slice.from, slice.to))
    for (const core::NodeId node : {flow.from, flow.to}) {
      if (node - 1 >= slice.nodes.size()) continue;
      slice.nodes[node - 1].all += flow.sent;
      slice.nodes[node - 1].failed += std::min(flow.sent, flow.lost + flow.failed);
    }
  return slice;
}

}  // namespace charts
