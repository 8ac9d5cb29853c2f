// The `broadcast` workload: clients give a value to any node, and every node eventually knows all
// values. The node is that of the labs, a broadcast::Process or a gossip::Gossiper. Both choose
// their own peers, so the suggested topology is ignored.
#pragma once
#include <set>

#include "labs/gateways/maelstrom/maelstrom_host.h"
#include "mechanisms/consensus/broadcast/process.h"
#include "mechanisms/membership/gossip/gossiper.h"

namespace gateways {

template <class Node>
class MaelstromBroadcast final : public MaelstromWorkload {
 public:
  MaelstromBroadcast(const MaelstromCluster& cluster, const typename Node::Settings& settings,
                     std::uint64_t chance)
      : host_(cluster, chance), node_(host_.roster(), settings, {}) {}

  void start(core::Time now, MaelstromOutput& out) override {
    host_.step(now, out, [&](core::Step& step) { node_.start(step); });
  }
  void on_message(core::Time now, const MaelstromMessage& message, MaelstromOutput& out) override {
    if (message.type == kMaelstromPeer)
      return host_.deliver(node_, now, host_.peer_message_from_json(message), out);
    if (message.type == "topology") return out.reply(message, "topology_ok");
    if (message.type == "read")
      return out.reply(message, "read_ok", {{"messages", delivered_as_json()}});
    if (message.type != "broadcast") throw_not_supported(message);
    const std::string command = broadcast_command_for(node_, field_as_text(message, "message"));
    host_.step(now, out, [&](core::Step& step) { node_.on_admin_command(step, command); });
    out.reply(message, "broadcast_ok");
  }
  void on_tick(core::Time now, MaelstromOutput& out) override {
    host_.fire_due_timers(node_, now, out);
  }
  core::Time next_deadline() const override { return host_.next_deadline(); }

 private:
  static std::string broadcast_command_for(const broadcast::Process&, const std::string& value) {
    return "post " + value;
  }
  static std::string broadcast_command_for(const gossip::Gossiper&, const std::string& value) {
    if (value.size() > gossip::kMaxWords)
      throw MaelstromRefusal(MaelstromError::malformed, "the value is too long for a rumor");
    return "say " + value;
  }
  static std::vector<std::string> delivered_values(const broadcast::Process& process) {
    return process.delivered_texts();
  }
  static std::vector<std::string> delivered_values(const gossip::Gossiper& gossiper) {
    std::vector<std::string> texts;
    for (const gossip::RumorId& id : gossiper.arrival_order())
      texts.push_back(gossiper.known_rumors().at(id).text);
    return texts;
  }
  // In the order of delivery, each once, even if a client has sent it twice.
  Json delivered_as_json() const {
    Json array = Json::array();
    std::set<std::string> unique;
    for (const std::string& text : delivered_values(node_))
      if (unique.insert(text).second && is_valid_json_text(text))
        array.push_back(Json::parse(text));
    return array;
  }

  MaelstromHost host_;
  Node node_;
};

}  // namespace gateways
