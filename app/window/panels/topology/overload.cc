#include "app/window/panels/topology/overload.h"

#include <algorithm>
#include <cmath>

#include "labs/analysis/requests/request_reach.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/timeline/overloads.h"
#include "labs/text/strings.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/key_fact.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace window {
namespace {

using requests::RequestReach;
using RequestSample = std::vector<RequestReach>;

constexpr double kTimesCapacity = 2, kLeastTimesCapacity = 1.3;
constexpr double kTimesUsual = 10;  // For nodes that are left less CPU as well.
// Without a surge. A protocol that waits for its answers slows down by itself.
constexpr double kTimesLessCpu = 20;
constexpr double kMinExtraRate = 100, kMaxExtraRate = 20'000;
constexpr std::size_t kSurgeKeys = 4, kSampleRows = 100'000;

const world::Kind* kind_of_node(const RunView& view, core::NodeId node) {
  const record::NodeInfo* const info = view.run.node(node);
  return info == nullptr ? nullptr : catalog::find_kind(info->kind);
}

bool reaches_any(const RequestReach& request, const Ids& nodes) {
  return std::ranges::any_of(nodes,
                             [&](core::NodeId node) { return request.nodes.contains(node); });
}

double share_reaching(const RequestSample& sample, const Ids& nodes) {
  const auto count = std::ranges::count_if(
      sample, [&](const RequestReach& request) { return reaches_any(request, nodes); });
  return sample.empty() ? 0 : static_cast<double>(count) / static_cast<double>(sample.size());
}

// The load generator that calls these nodes most, or else the busiest. kNobody if there is none.
core::NodeId main_client(const RunView& view, const RequestSample& sample, const Ids& nodes) {
  std::map<core::NodeId, std::pair<int, int>> counts;
  for (const RequestReach& request : sample) {
    counts[request.client].first += reaches_any(request, nodes) ? 1 : 0;
    ++counts[request.client].second;
  }
  core::NodeId best = core::kNobody;
  for (const record::NodeInfo& node : view.run.header().nodes) {
    const world::Kind* const kind = kind_of_node(view, node.id);
    if (kind == nullptr || !kind->descriptor.generates_load() ||
        !view.moment.nodes[node.id - 1].spell.up)
      continue;
    if (best == core::kNobody || counts[node.id] > counts[best]) best = node.id;
  }
  return best;
}

// Requests per second; 0 for nodes without workers.
double capacity_of(const RunView& view, const Ids& nodes, const std::vector<NodeSettings>& now) {
  double capacity = 0;
  for (const core::NodeId node : nodes) {
    const world::Kind* const kind = kind_of_node(view, node);
    if (kind == nullptr) continue;
    const NodeSettings& values = now[node - 1];
    const auto count = values.find(kind->descriptor.workers.count),
               time = values.find(kind->descriptor.workers.time);
    double workers = 0;
    core::Distribution each;
    if (count == values.end() || time == values.end() || !core::parse(count->second, workers) ||
        !core::parse(time->second, each) || each.mean() == core::Duration{})
      continue;
    if (const world::Group* const group = view.lab.system.find(view.run.node(node)->group))
      if (const double cores = view.lab.system.machine_of(*group).cores; cores > 0)
        workers = std::min(workers, cores);
    capacity += workers * 1000 / core::to_ms(each.mean());
  }
  return capacity;
}

// The keys that came to these nodes most often, each after a space.
std::string busiest_keys(const RequestSample& sample, const Ids& nodes) {
  std::map<std::string, int> counts;
  for (const RequestReach& request : sample)
    if (!request.key.empty() && reaches_any(request, nodes)) ++counts[request.key];
  std::string keys;
  for (std::size_t i = 0; i < kSurgeKeys && !counts.empty(); ++i) {
    const auto most =
        std::ranges::max_element(counts, {}, [](const auto& key) { return key.second; });
    keys += " " + clients::quote_word(most->first);
    counts.erase(most);
  }
  return keys;
}

struct SurgePlan {
  bool only_puts = false;
  std::string keys;  // Each after a space.
  double share = 1;  // Of such requests, how many come to the nodes.
};

SurgePlan plan_surge(const RunView& view, const RequestSample& sample, Ids nodes) {
  Ids group, peers;
  for (const record::NodeInfo& node : view.run.header().nodes) {
    if (node.group == view.run.node(nodes.front())->group) group.push_back(node.id);
    if (view.line.first_peer(node.id) == view.line.first_peer(nodes.front()))
      peers.push_back(node.id);
  }
  // A follower gets its work through its leader.
  if (peers != group ? nodes.size() < peers.size() : share_reaching(sample, nodes) == 0)
    nodes = peers;
  const world::Kind* const kind = kind_of_node(view, nodes.front());
  const bool owns_keys = kind != nullptr && kind->descriptor.purpose == core::NodeCategory::data &&
                         share_reaching(sample, nodes) < share_reaching(sample, group);
  const Ids& reached = owns_keys ? group : nodes;
  RequestSample puts = sample;
  std::erase_if(
      puts, [](const RequestReach& request) { return request.function != core::Function::put; });
  // A cache on the way would absorb more reads.
  const bool needs_puts = share_reaching(puts, group) > 1.2 * share_reaching(sample, group);
  const double share = share_reaching(needs_puts ? puts : sample, reached);
  return {.only_puts = needs_puts,
          .keys = owns_keys ? busiest_keys(sample, nodes) : "",
          .share = share > 0 ? share : 1};
}

struct Headroom {
  std::string group{};
  double rate = kMaxExtraRate;  // More requests per second that it can take from the client.
};

// The smallest, among the groups that the client's requests pass on their way to these nodes.
Headroom headroom_in_front(const RunView& view, RequestSample sample, const Ids& nodes,
                           const std::vector<NodeSettings>& now) {
  constexpr double kUsable = 0.85;
  const std::string& target = view.run.node(nodes.front())->group;
  std::erase_if(sample, [&](const RequestReach& request) { return !reaches_any(request, nodes); });
  std::map<std::string, Ids> groups;
  for (const record::NodeInfo& node : view.run.header().nodes)
    groups[node.group].push_back(node.id);
  std::set<std::string> in_front{target};
  for (std::size_t round = 0; round < groups.size(); ++round)
    for (const world::Group& group : view.lab.system.groups)
      if (std::ranges::any_of(group.to, [&](const auto& to) { return in_front.contains(to); }))
        in_front.insert(group.name);
  in_front.erase(target);
  const auto& loads = view.line.recent_outcome(view.at).nodes;
  Headroom least;
  for (const std::string& group : in_front) {
    const Ids& members = groups[group];
    const double capacity = capacity_of(view, members, now);
    if (capacity == 0 || share_reaching(sample, members) < 0.5 || members[0] > loads.size())
      continue;
    // No request waits for an inbox.
    const outcome::NodeLoad& load = loads[members[0] - 1];
    const double busy =
        load.fullest == core::Resource::inbox ? load.cpu_share : load.utilization.value_or(0);
    const double rate = capacity * (kUsable - busy);
    if (rate < least.rate) least = {group, rate};
  }
  return least;
}

// As a person would type it. The number is at least 1.
std::string two_digits(double number) {
  const double unit = std::pow(10, std::floor(std::log10(number)) - 1);
  return std::to_string(std::llround(std::round(number / unit) * unit));
}

// Keeps the requests for keys that this shard has lately stored, if it has stored any.
void keep_keys_of_shard(const RunView& view, std::size_t begin, core::NodeId node,
                        std::uint64_t shard, RequestSample& sample) {
  const std::string number = " " + std::to_string(shard);
  std::set<std::string> keys;
  view.run.visit(begin, view.moment.rows, [&](const record::Event& event, core::BytesView body) {
    if (event.kind != record::EventKind::fact || event.node != node ||
        !view.run.name(event.type).ends_with(number))
      return;
    try {
      keys.insert(core::decode<core::KeyFact>(body).key);
    } catch (const core::Malformed&) {}  // The run may come from elsewhere.
  });
  const auto is_foreign = [&](const RequestReach& request) { return !keys.contains(request.key); };
  if (!std::ranges::all_of(sample, is_foreign)) std::erase_if(sample, is_foreign);
}

// A whole group goes by its name.
std::vector<std::string> target_names(const RunView& view, const Ids& nodes, bool is_shard) {
  const std::string& group = view.run.node(nodes.front())->group;
  const auto size = std::ranges::count(view.run.header().nodes, group, &record::NodeInfo::group);
  if (is_shard || (size > 1 && std::cmp_equal(size, nodes.size()))) return {group};
  std::vector<std::string> names;
  for (const core::NodeId node : nodes) names.push_back(view.run.node(node)->name);
  return names;
}

// The share of its whole CPU that a node uses. An idle one counts as handling ten messages a second,
// so that whatever it is asked to do next is too much. 0 on an ideal machine.
double cpu_in_use(const RunView& view, core::NodeId node) {
  constexpr double kLeastMessages = 10;
  const world::Group* const group = view.lab.system.find(view.run.node(node)->group);
  const auto& loads = view.line.recent_outcome(view.at).nodes;
  if (group == nullptr || node > loads.size()) return 0;
  if (loads[node - 1].cpu_share > 0)
    return loads[node - 1].cpu_share / view.moment.nodes[node - 1].around.cpu_divisor;
  const world::MachineSpec machine = view.lab.system.machine_of(*group);
  const double seconds = core::to_ms(group->kind->descriptor.costs.message) / 1000;
  return machine.cores == 0
             ? 0
             : kLeastMessages * seconds * machine.overhead * machine.slowdown / machine.cores;
}

// Leaves the busiest of the nodes one part in `times` of the CPU that it now uses. Empty on an ideal
// machine.
std::string squeeze_command(const RunView& view, const Ids& nodes, double times) {
  double busiest = 0;
  for (const core::NodeId node : nodes) busiest = std::max(busiest, cpu_in_use(view, node));
  const double divisor = busiest > 0 ? times / busiest : 0;
  if (!(divisor >= 1 && divisor <= 1e9)) return "";
  return "slow " + strings::join(target_names(view, nodes, false), " ") + " " +
         two_digits(divisor) + "x";
}

}  // namespace

OverloadCommand overload_command(const RunView& view, const Ids& nodes,
                                 const std::vector<NodeSettings>& now,
                                 const std::vector<NodeSettings>& first,
                                 std::optional<std::uint64_t> shard) {
  const std::size_t end = view.moment.rows;
  const std::size_t begin = std::max(view.run.first_at_or_after(view.at - std::chrono::seconds(5)),
                                     end - std::min(end, kSampleRows));
  RequestSample sample = requests::request_reach(view.run, std::min(begin, end), end);
  const record::NodeInfo* const client = view.run.node(main_client(view, sample, nodes));
  if (client == nullptr)
    return {.give = "", .relax = "", .squeeze = squeeze_command(view, nodes, kTimesLessCpu)};
  std::erase_if(sample, [&](const RequestReach& request) { return request.client != client->id; });
  const double seconds =
      sample.empty() ? 1 : std::max(0.1, core::to_ms(view.at - view.run.at(begin).event.at) / 1000);
  const double capacity = capacity_of(view, nodes, now);
  SurgePlan plan = plan_surge(view, sample, nodes);
  if (shard) {
    RequestSample of_shard = sample;
    keep_keys_of_shard(view, std::min(begin, end), nodes.front(), *shard, of_shard);
    plan.keys = busiest_keys(of_shard, nodes);
  }
  const Headroom front = headroom_in_front(view, sample, nodes, now);
  const double full = capacity / plan.share;
  const bool can_fill = capacity > 0 && full < kMaxExtraRate;
  const double extra =
      can_fill ? std::clamp(front.rate, kLeastTimesCapacity * full, kTimesCapacity * full)
               : std::min(front.rate, kTimesUsual * static_cast<double>(sample.size()) / seconds);
  const std::string rate = two_digits(std::clamp(extra, kMinExtraRate, kMaxExtraRate));
  const auto squeeze = [&](double times) {
    return can_fill ? "" : squeeze_command(view, nodes, times);
  };

  const world::Kind& kind = *kind_of_node(view, client->id);
  if (std::ranges::any_of(kind.admin_commands, [](const core::AdminCommand& command) {
        return command.form.starts_with("surge ");
      })) {
    const std::string surge = "send " + client->name + " surge ";
    const bool is_surging =
        std::ranges::any_of(timeline::overloads_at(view.line, view.at), [&](const auto& overload) {
          return overload.client == client->name || overload.client == client->group;
        });
    return {.give = surge + rate + (plan.only_puts ? " put" : "") + plan.keys + " on " +
                    strings::join(target_names(view, nodes, shard.has_value()), " ") +
                    (shard ? "/" + std::to_string(*shard) : ""),
            .relax = is_surging ? surge + "off" : "",
            .bottleneck = squeeze(1).empty() && front.rate < full ? front.group : "",
            .squeeze = squeeze(kTimesCapacity)};
  }
  // Other clients can only raise their rate as a whole.
  const std::string setting(kind.descriptor.load.rate);
  const std::string set = "set " + client->name + " " + setting + "=";
  const std::string& usual = first[client->id - 1].at(setting);
  return {.give = set + rate,
          .relax = now[client->id - 1].at(setting) == usual ? "" : set + usual,
          .squeeze = squeeze(kTimesLessCpu)};
}

}  // namespace window
