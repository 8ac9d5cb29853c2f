#include "labs/output/charts/dashboard/leader_history.h"

#include <algorithm>
#include <map>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace charts {
namespace {

// More rows than this cannot be told apart.
constexpr std::size_t kMaxShards = 64;

// From this time on, a node does or does not claim to lead.
struct LeaderClaim {
  core::Time at{};
  core::NodeId node{};
  bool leads = false;
  double epoch = 0;
};
// By the first of the peers, and the number of the part; 0 without parts.
using ClaimsByShard = std::map<std::pair<core::NodeId, std::uint64_t>, std::vector<LeaderClaim>>;

const world::Kind* kind_of_group(const record::Recording& run, const std::string& group) {
  const auto node = std::ranges::find(run.header().nodes, group, &record::NodeInfo::group);
  return node == run.header().nodes.end() ? nullptr : catalog::find_kind(node->kind);
}

ClaimsByShard claims_of_nodes(const timeline::Timeline& line, const std::set<core::NodeId>& nodes,
                              const world::Kind& kind) {
  ClaimsByShard claims;
  if (kind.leading_role.empty()) return claims;
  for (const core::NodeId node : nodes) {
    std::vector<LeaderClaim>& of_shard = claims[{line.first_peer(node), 0}];
    for (const timeline::StateInterval& state : line.state_intervals(node)) {
      const bool leads = state.up && line.recording().name(state.role) == kind.leading_role;
      of_shard.push_back({state.since, node, leads, state.epoch});
    }
  }
  return claims;
}

// A node may have parts of several kinds with leaders. Its shards are the most numerous, which are
// returned with their noun.
std::pair<std::string, ClaimsByShard> claims_of_parts(const timeline::Timeline& line,
                                                      const std::set<core::NodeId>& nodes,
                                                      const world::Kind& kind) {
  std::map<std::string, ClaimsByShard> by_noun;
  std::set<std::string> led;
  for (const timeline::PartRoleChange& change : line.part_role_changes()) {
    if (!nodes.contains(change.node)) continue;
    const std::string name = line.recording().name(change.name);
    const std::string part = name.substr(0, name.find(core::kInside));
    const std::size_t space = part.rfind(' ');
    std::uint64_t number = 0;
    if (part == name || space == part.npos || !core::parse(part.substr(space + 1), number))
      continue;
    const std::string role = name.substr(name.rfind(core::kInside) + core::kInside.size());
    const bool leads = std::ranges::count(kind.leading_roles, role) > 0;
    by_noun[part.substr(0, space)][{line.first_peer(change.node), number}].push_back(
        {change.at, change.node, leads, change.epoch});
    if (leads) led.insert(part.substr(0, space));
  }
  std::pair<std::string, ClaimsByShard> most;
  for (auto& [noun, claims] : by_noun)
    if ((led.empty() || led.contains(noun)) && claims.size() > most.second.size())
      most = {noun, std::move(claims)};
  return most;
}

// A part does not report the crash of its node.
void end_claims_at_crashes(const timeline::Timeline& line, std::vector<LeaderClaim>& claims) {
  std::set<core::NodeId> leaders;
  for (const LeaderClaim& claim : claims)
    if (claim.leads) leaders.insert(claim.node);
  std::vector<LeaderClaim> crashes;
  for (const core::NodeId node : leaders)
    for (const timeline::StateInterval& state : line.state_intervals(node))
      if (!state.up) crashes.push_back({.at = state.since, .node = node});
  claims.insert(claims.end(), crashes.begin(), crashes.end());
}

std::vector<LeaderHistory::Tenure> tenures_of(std::vector<LeaderClaim> claims) {
  std::ranges::stable_sort(claims, {}, &LeaderClaim::at);
  std::vector<LeaderHistory::Tenure> tenures;
  std::map<core::NodeId, double> epochs;  // Of those that claim to lead.
  for (const LeaderClaim& claim : claims) {
    if (claim.leads) epochs[claim.node] = claim.epoch;
    else epochs.erase(claim.node);
    LeaderHistory::Tenure now{.since = claim.at};
    for (const auto& [node, epoch] : epochs)
      if (now.leader == core::kNobody || epoch > now.epoch) now = {claim.at, node, epoch};
    if (tenures.empty() || tenures.back().leader != now.leader || tenures.back().epoch != now.epoch)
      tenures.push_back(now);
  }
  return tenures;
}

}  // namespace

void LeaderHistory::catch_up(const timeline::Timeline& line, const std::string& group) {
  const record::Recording& run = line.recording();
  std::size_t changes = line.part_role_changes().size();
  for (const record::NodeInfo& node : run.header().nodes)
    if (node.group == group) changes += line.state_intervals(node.id).size();
  if (line_ == line.unique_id() && group_ == group && changes_ == changes) return;
  line_ = line.unique_id();
  group_ = group;
  changes_ = changes;
  shards_.clear();
  const world::Kind* const kind = kind_of_group(run, group);
  if (kind == nullptr || kind->leading_roles.empty()) return;
  epoch_word_ = kind->epoch_word;
  std::set<core::NodeId> nodes;
  for (const record::NodeInfo& node : run.header().nodes)
    if (node.group == group) nodes.insert(node.id);
  ClaimsByShard claims = claims_of_nodes(line, nodes, *kind);
  const std::size_t peer_sets = claims.size();
  auto [noun, parts] = claims_of_parts(line, nodes, *kind);
  const bool by_part = parts.size() > std::max<std::size_t>(peer_sets, 1);
  if (by_part) claims = std::move(parts);
  std::set<core::NodeId> first_peers;
  for (auto& [shard, of_shard] : claims) {
    if (shards_.size() == kMaxShards) break;
    first_peers.insert(shard.first);
    std::string label = std::to_string(by_part ? shard.second : first_peers.size());
    if (by_part && peer_sets > 1) label = std::to_string(first_peers.size()) + "." + label;
    if (by_part) end_claims_at_crashes(line, of_shard);
    const std::string name = (by_part ? noun : "shard") + " " + label;
    shards_.push_back({name, name, tenures_of(std::move(of_shard))});
  }
}

bool has_leaders(const record::Recording& run, const std::string& group) {
  const world::Kind* const kind = kind_of_group(run, group);
  return kind != nullptr && !kind->leading_role.empty();
}

}  // namespace charts
