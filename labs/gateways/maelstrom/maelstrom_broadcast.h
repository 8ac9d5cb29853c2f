// The `broadcast` workload: clients give a value to any node, and every node eventually knows all values. The node is that of the
// labs, a broadcast::Process or a gossip::Gossiper. Both choose their own peers, so the suggested topology is ignored.
#pragma once
#include <set>

#include "labs/gateways/maelstrom/maelstrom_host.h"
#include "mechanisms/consensus/broadcast/process.h"
#include "mechanisms/membership/gossip/gossiper.h"

namespace gateways {

template <class Node>
class MaelstromBroadcast final : public MaelstromWork {
 public:
  MaelstromBroadcast(const MaelstromCluster& cluster, const typename Node::Settings& settings, std::uint64_t chance)
      : host_(cluster, chance), node_(host_.roster(), settings, {}) {}

  void start(core::Time now, MaelstromOut& out) override {
    host_.step(now, out, [&](core::Step& step) { node_.start(step); });
  }
  void on_message(core::Time now, const MaelstromMessage& message, MaelstromOut& out) override {
    if (message.type == kMaelstromPeer) return host_.deliver(node_, now, host_.read(message), out);
    if (message.type == "topology") return out.reply(message, "topology_ok");
    if (message.type == "read") return out.reply(message, "read_ok", {{"messages", values()}});
    if (message.type != "broadcast") not_supported(message);
    const std::string words = command_for(node_, maelstrom_text(message, "message"));
    host_.step(now, out, [&](core::Step& step) { node_.on_admin_command(step, words); });
    out.reply(message, "broadcast_ok");
  }
  void on_time(core::Time now, MaelstromOut& out) override { host_.ring(node_, now, out); }
  core::Time due() const override { return host_.due(); }

 private:
  static std::string command_for(const broadcast::Process&, const std::string& value) { return "post " + value; }
  static std::string command_for(const gossip::Gossiper&, const std::string& value) {
    if (value.size() > gossip::kMostWords)
      throw MaelstromRefusal(MaelstromError::malformed, "the value is too long for a rumour");
    return "say " + value;
  }
  static std::vector<std::string> texts_of(const broadcast::Process& process) { return process.delivered_texts(); }
  static std::vector<std::string> texts_of(const gossip::Gossiper& gossiper) {
    std::vector<std::string> texts;
    for (const gossip::RumourId& id : gossiper.order()) texts.push_back(gossiper.known().at(id).text);
    return texts;
  }
  // In the order of delivery, each once, even if a client has sent it twice.
  Json values() const {
    Json all = Json::array();
    std::set<std::string> seen;
    for (const std::string& text : texts_of(node_))
      if (seen.insert(text).second && is_maelstrom_text(text)) all.push_back(Json::parse(text));
    return all;
  }

  MaelstromHost host_;
  Node node_;
};

}  // namespace gateways
