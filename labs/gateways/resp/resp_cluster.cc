// CLUSTER: slot ownership, in the formats that Redis Cluster clients read.
#include <map>

#include "labs/gateways/resp/resp_server.h"
#include "mechanisms/partitioning/slots.h"

namespace gateways::resp {
namespace {

using partitioning::kSlots;
using SlotRanges = std::vector<RespSlots::SlotRange>;

const std::string& node_name(const RespCall& c, core::NodeId node) {
  return c.gateway().house.world.nodes()[node - 1].name;
}

// Forty hexadecimal digits, like a Redis node id; here just the node's number.
std::string redis_node_id(core::NodeId node) {
  const std::string number = std::to_string(node);
  return std::string(40 - number.size(), '0') + number;
}

std::map<core::NodeId, SlotRanges> slots_by_node(const RespCall& c) {
  std::map<core::NodeId, SlotRanges> slots;
  for (const core::NodeId node : RespSlots::shard_nodes(c.gateway().house.world)) slots[node];
  for (const auto& row : c.gateway().slots->slot_ranges()) slots[row.owner].push_back(row);
  return slots;
}

// How many slots have an owner, and how many of those owners are up.
struct SlotCounts {
  std::uint32_t assigned = 0, served = 0, owners = 0;
};
SlotCounts count_slots(const RespCall& c) {
  SlotCounts counts;
  for (const auto& [node, rows] : slots_by_node(c)) {
    std::uint32_t slots = 0;
    for (const auto& row : rows) slots += row.last - row.first + 1u;
    counts.assigned += slots;
    counts.owners += slots > 0 ? 1 : 0;
    counts.served += c.gateway().is_node_up(node) ? slots : 0;
  }
  return counts;
}

bool reject_if_standalone(const RespCall& c) {
  if (c.gateway().is_cluster()) return false;
  c.answer(resp_error(kNoCluster));
  return true;
}

}  // namespace

void cluster_slots(const RespCall& c) {
  if (reject_if_standalone(c)) return;
  std::vector<std::string> entries;
  for (const auto& row : c.gateway().slots->slot_ranges())
    entries.push_back(
        resp_array({resp_integer(row.first), resp_integer(row.last),
                    resp_array({resp_bulk("127.0.0.1"), resp_integer(c.gateway().port(row.owner)),
                                resp_bulk(redis_node_id(row.owner)), resp_array({})})}));
  c.answer(resp_array(entries));
}

void cluster_shards(const RespCall& c) {
  if (reject_if_standalone(c)) return;
  std::vector<std::string> entries;
  for (const auto& [node, rows] : slots_by_node(c)) {
    std::vector<std::string> slots;
    for (const auto& row : rows) {
      slots.push_back(resp_integer(row.first));
      slots.push_back(resp_integer(row.last));
    }
    const std::string of_node = resp_array(
        {resp_bulk("id"), resp_bulk(redis_node_id(node)), resp_bulk("port"),
         resp_integer(c.gateway().port(node)), resp_bulk("ip"), resp_bulk("127.0.0.1"),
         resp_bulk("endpoint"), resp_bulk("127.0.0.1"), resp_bulk("role"), resp_bulk("master"),
         resp_bulk("replication-offset"), resp_integer(0), resp_bulk("health"),
         resp_bulk(c.gateway().is_node_up(node) ? "online" : "fail")});
    entries.push_back(resp_array(
        {resp_bulk("slots"), resp_array(slots), resp_bulk("nodes"), resp_array({of_node})}));
  }
  c.answer(resp_array(entries));
}

// id, address, flags, master, ping sent, pong received, epoch, link, slots.
void cluster_nodes(const RespCall& c) {
  if (reject_if_standalone(c)) return;
  std::string lines;
  for (const auto& [node, rows] : slots_by_node(c)) {
    const std::string port = std::to_string(c.gateway().port(node));
    const bool up = c.gateway().is_node_up(node);
    lines += redis_node_id(node) + " 127.0.0.1:" + port + "@" + port + "," + node_name(c, node) +
             (node == c.session.node ? " myself,master" : " master") + (up ? "" : ",fail") +
             " - 0 0 " + std::to_string(c.gateway().slots->epoch()) +
             (up ? " connected" : " disconnected");
    for (const auto& row : rows)
      lines += " " + std::to_string(row.first) +
               (row.last == row.first ? "" : "-" + std::to_string(row.last));
    lines += "\n";
  }
  c.answer(resp_bulk(lines));
}

void cluster_info(const RespCall& c) {
  if (reject_if_standalone(c)) return;
  const SlotCounts is = count_slots(c);
  const auto number = [](std::uint64_t value) { return std::to_string(value); };
  std::string lines;
  for (const auto& [name, value] : std::vector<std::pair<std::string, std::string>>{
           {"cluster_enabled", "1"},
           {"cluster_state", is.served == kSlots ? "ok" : "fail"},
           {"cluster_slots_assigned", number(is.assigned)},
           {"cluster_slots_ok", number(is.served)},
           {"cluster_slots_pfail", "0"},
           {"cluster_slots_fail", number(is.assigned - is.served)},
           {"cluster_known_nodes", number(slots_by_node(c).size())},
           {"cluster_size", number(is.owners)},
           {"cluster_current_epoch", number(c.gateway().slots->epoch())}})
    lines += name + ":" + value + "\r\n";
  c.answer(resp_bulk(lines));
}

void cluster_key_slot(const RespCall& c) {
  if (!reject_if_standalone(c)) c.answer(resp_integer(partitioning::slot_of(c.words[2])));
}

void cluster_my_id(const RespCall& c) {
  if (!reject_if_standalone(c)) c.answer(resp_bulk(redis_node_id(c.session.node)));
}

}  // namespace gateways::resp
