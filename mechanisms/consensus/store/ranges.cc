// The non-template helpers for the handlers of Ranges.
#include "mechanisms/consensus/store/ranges_steps.h"
#include "mechanisms/partitioning/point.h"

namespace consensus::detail {

partitioning::Table initial_table(const RangeSettings& settings,
                                  const std::vector<core::NodeId>& nodes) {
  const std::size_t copies =
      settings.copies == 0 ? nodes.size() : std::min<std::size_t>(settings.copies, nodes.size());
  partitioning::Table table =
      partitioning::even_table(partitioning::KeyOrder::hash, settings.ranges, nodes, copies - 1);
  if (table.shards.size() == 1) table.shards[0].id = 0;  // A single range needs no id.
  return table;
}

std::vector<core::NodeId> nodes_of(const partitioning::Shard& shard) {
  std::vector<core::NodeId> nodes = shard.replicas;
  nodes.push_back(shard.owner);
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

AnyServer::Durable make_split_log(const NewRange& made, const AnyServer& parent,
                                  const AnyServer* invited) {
  AnyServer::Durable durable;
  const core::Packed begin(InitRange{made.state});
  if (parent.runs_raft()) {
    raft::Durable& log = durable.raft.all[0];
    log.entries.push_back({1, raft::Configuration{.voters = made.nodes, .next = {}}});
    log.entries.push_back({1, begin});
    if (invited != nullptr && invited->runs_raft()) {
      log.term = invited->term();
      log.voted_for = invited->as_raft()->voted_for();
    }
  } else {
    paxos::Durable& log = durable.paxos.all[0];
    // The members come last, so that an invited copy does not take part before it has the keys.
    log.log.put(1, {1, begin});
    log.log.put(2, {1, paxos::Configuration{.generation = 1,
                                            .members = made.nodes,
                                            .accept_quorum = static_cast<std::uint32_t>(
                                                made.nodes.size() / 2 + 1)}});
    log.chosen = 2;
    if (invited != nullptr) log.promised = invited->term();
  }
  return durable;
}

Invite make_invite(RangeId range, const AnyServer& server) {
  return {range, server.runs_raft() ? std::vector<core::NodeId>{} : server.members()};
}

AnyServer::Durable make_invited_log(const Invite& invite, core::NodeId node,
                                    const RangeRecords& records) {
  AnyServer::Durable durable;
  const auto before = records.ranges.find(invite.range);
  if (invite.paxos.empty()) {
    raft::Durable& log = durable.raft.all[0];
    if (before != records.ranges.end() && before->second.term > 0) {
      log.term = before->second.term;
      log.voted_for = node;
    }
    return durable;
  }
  durable.paxos.all[0].promised =
      before == records.ranges.end() ? 0 : paxos::promise_after_discarding(before->second.term);
  return durable;
}

std::optional<std::string> parse_order(std::string_view line, const core::NodeNames& names,
                                       partitioning::KeyOrder order, RangeOrder& into) {
  const auto tokens = core::split_words(line);
  const std::string verb = tokens.empty() ? "" : tokens[0];
  if (verb != "split" && verb != "merge" && verb != "move") return std::nullopt;
  const std::size_t least = verb == "move" ? 4 : 2, most = verb == "merge"   ? 2
                                                           : verb == "split" ? 3
                                                                             : 4;
  if (tokens.size() < least || tokens.size() > most || !core::parse(tokens[1], into.range))
    return "expected " + std::string(kRangeCommands[verb == "split"   ? 0
                                                    : verb == "merge" ? 1
                                                                      : 2]
                                         .form);
  if (verb == "split") {
    into.does = RangeOrder::Op::split;
    if (tokens.size() == 3)
      into.at = partitioning::align_split_point(order, partitioning::point_of(order, tokens[2]));
  } else if (verb == "merge") {
    into.does = RangeOrder::Op::merge;
  } else {
    into.does = RangeOrder::Op::move;
    into.from = names.find(tokens[2]);
    into.to = names.find(tokens[3]);
    if (into.from == core::kNobody || into.to == core::kNobody) return "there is no such node";
  }
  return "";
}

}  // namespace consensus::detail
