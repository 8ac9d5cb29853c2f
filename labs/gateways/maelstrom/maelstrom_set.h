// The `g-set` workload: one key of the multi-leader store, whose set the nodes merge. A node answers
// from its own copy, also during a partition.
#pragma once
#include <sstream>

#include "labs/gateways/maelstrom/maelstrom_host.h"
#include "labs/text/strings.h"
#include "mechanisms/replication/multi_leader/leader.h"

namespace gateways {

class MaelstromSet final : public MaelstromWorkload {
 public:
  MaelstromSet(const MaelstromCluster& cluster, const multi_leader::Settings& settings,
               std::uint64_t chance)
      : host_(cluster, chance), node_(host_.roster(), settings, {}) {}

  void start(core::Time now, MaelstromOutput& out) override {
    host_.step(now, out, [&](core::Step& step) { node_.start(step); });
  }
  void on_message(core::Time now, const MaelstromMessage& message, MaelstromOutput& out) override {
    if (message.type == kMaelstromPeer)
      return host_.deliver(node_, now, host_.peer_message_from_json(message), out);
    if (message.type == "read") return out.reply(message, "read_ok", {{"value", read(now, out)}});
    if (message.type != "add") throw_not_supported(message);
    // An element must be one word, and compact JSON has spaces only in its strings.
    const std::string word =
        strings::replace_all(field_as_text(message, "element"), " ", "\\u0020");
    if (execute(now, core::Function::insert, word, out).status != multi_leader::Status::ok)
      throw MaelstromRefusal(MaelstromError::mismatch, "the set has siblings");
    out.reply(message, "add_ok");
  }
  void on_tick(core::Time now, MaelstromOutput& out) override {
    host_.fire_due_timers(node_, now, out);
  }
  core::Time next_deadline() const override { return host_.next_deadline(); }

 private:
  multi_leader::Result execute(core::Time now, core::Function function, const std::string& value,
                               MaelstromOutput& out) {
    const multi_leader::Command command{.function = function, .key = "set", .value = value};
    multi_leader::Result result;
    host_.step(now, out, [&](core::Step& step) { result = node_.execute(step, command); });
    return result;
  }
  Json read(core::Time now, MaelstromOutput& out) {
    std::istringstream words(execute(now, core::Function::get, "", out).value.value_or(""));
    Json elements = Json::array();
    for (std::string word; words >> word;)
      if (is_valid_json_text(word)) elements.push_back(Json::parse(word));
    return elements;
  }

  MaelstromHost host_;
  multi_leader::Leader node_;
};

}  // namespace gateways
