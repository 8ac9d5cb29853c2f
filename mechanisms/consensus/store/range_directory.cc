#include "mechanisms/consensus/store/range_directory.h"

#include <algorithm>
#include <tuple>

namespace consensus {
namespace {

// Unreachable in practice; reports with higher numbers are rejected.
constexpr std::uint64_t kLast = std::uint64_t{1} << 62;

auto report_version(const RangeReport& report) {
  return std::tuple(report.version, report.term, report.config);
}

}  // namespace

void RangeDirectory::start(core::Time now) {
  for (const core::NodeId node : nodes_) node_reports_[node].heard = now;
}

bool RangeDirectory::is_valid(const RangeReport& report) const {
  const auto is_member = [&](core::NodeId node) { return std::ranges::contains(nodes_, node); };
  return report.version > 0 && report.version < kLast && report.term < kLast && report.id < kLast &&
         !report.span.empty() && !report.nodes.empty() &&
         std::all_of(report.nodes.begin(), report.nodes.end(), is_member);
}

bool RangeDirectory::on_report(core::Time now, core::NodeId from, const NodeReport& report) {
  const auto node = node_reports_.find(from);
  if (node == node_reports_.end()) return false;
  node->second.heard = now;
  node->second.copies = report.copies;
  bool is_reshaped = false;
  for (const RangeReport& range_report : report.led) {
    if (!is_valid(range_report)) continue;
    RangeInfo& info = ranges_[range_report.id];
    if (report_version(range_report) < report_version(info.report)) continue;
    info.leader = from;
    if (report_version(range_report) == report_version(info.report)) {
      info.report.load = range_report.load;
      info.report.keys = range_report.keys;
      continue;
    }
    if (range_report.version != info.report.version) info.changed = now;
    is_reshaped = is_reshaped || range_report.config != info.report.config ||
                  range_report.version > std::max<std::uint64_t>(info.report.version, 1);
    info.report = range_report;
    partitioning::Shard shard{range_report.id,
                              range_report.span,
                              from,
                              range_report.nodes,
                              {range_report.version, range_report.term + 1}};
    std::erase(shard.replicas, from);
    update_route(shard);
  }
  return is_reshaped;
}

const partitioning::Shard* RangeDirectory::range_ending_at(const std::string& point) const {
  const auto next = std::ranges::partition_point(
      table_.shards, [&](const partitioning::Shard& shard) { return shard.range.from < point; });
  return next == table_.shards.begin() ? nullptr : &*(next - 1);
}

bool RangeDirectory::was_merged(RangeId id, const std::string& from, std::uint64_t version) const {
  const partitioning::Shard* const there = table_.find(from);
  return there != nullptr && there->id != id && there->epoch.version > version;
}

bool RangeDirectory::was_merged(RangeId id) const {
  const auto it = ranges_.find(id);
  return it != ranges_.end() &&
         was_merged(id, it->second.report.span.from, it->second.report.version);
}

bool RangeDirectory::has_reported_since(core::NodeId node, core::Time since) const {
  const auto it = node_reports_.find(node);
  return it != node_reports_.end() && it->second.heard >= since;
}

bool RangeDirectory::has_copy(core::NodeId node, RangeId id) const {
  const auto it = node_reports_.find(node);
  return it != node_reports_.end() && std::ranges::count(it->second.copies, id) > 0;
}

std::map<core::NodeId, std::size_t> RangeDirectory::copies_per_node(core::Time since) const {
  std::map<core::NodeId, std::size_t> counts;
  for (const auto& [node, is] : node_reports_)
    if (is.heard >= since) counts[node] = 0;
  for (const auto& [id, info] : ranges_)
    if (!was_merged(id, info.report.span.from, info.report.version))
      for (const core::NodeId node : info.report.nodes)
        if (const auto it = counts.find(node); it != counts.end()) ++it->second;
  return counts;
}

RangeId RangeDirectory::next_unused_id() const {
  RangeId greatest = 0;
  for (const auto& shard : table_.shards) greatest = std::max(greatest, shard.id);
  if (!ranges_.empty()) greatest = std::max(greatest, ranges_.rbegin()->first);
  return greatest + 1;
}

}  // namespace consensus
