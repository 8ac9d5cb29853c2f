// A leaderless cluster for tests. Main verbs: ask, put, get, cut, crash, run_for. A cut link also
// drops the messages in flight.
#pragma once
#include "mechanisms/replication/leaderless/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace leaderless {

using namespace std::chrono_literals;

using Message =
    std::variant<Request, Reply, Forward, Store, Stored, Fetch, Fetched, Repair, Handoff, HandedOff,
                 Ping, Pong, Compare, LeafKeys, RequestKeys, Members, Offer, Accept, HandedOver>;

// Ids from here on are clients; messages to them are kept.
inline constexpr core::NodeId kClient = 100;

class Cluster : public small_world::Group<Replica, Invariants> {
 public:
  explicit Cluster(std::size_t nodes, const Settings& settings = {}, std::uint64_t seed = 1)
      : Group(nodes, settings, seed, {.cut_on_arrival = true}),
        weather_(core::derive_seed(seed, "weather")) {}

  // Replaces `delay` where it depends on the message.
  std::function<core::Duration(core::NodeId from, core::NodeId to, const Message&)> message_delay;
  double loss = 0, duplicate = 0;

  std::vector<core::NodeId> owners(const std::string& key) const {
    for (const core::NodeId id : ids)
      if (up(id))
        return (*this)[id].ring().preference_list(partitioning::position_of(key), node_settings.n);
    return {};
  }
  // The nodes that are not replicas of a key, in the order in which they stand in.
  std::vector<core::NodeId> others(const std::string& key) const {
    const auto all =
        (*this)[owners(key)[0]].ring().preference_list(partitioning::position_of(key), ids.size());
    return {all.begin() + static_cast<std::ptrdiff_t>(node_settings.n), all.end()};
  }
  // One node's copy of a key.
  std::set<std::string> values(core::NodeId id, const std::string& key) const {
    std::set<std::string> all;
    if (const Versions* versions = (*this)[id].find(key))
      for (const Value& value : versions->values()) all.insert(value.text);
    return all;
  }

  // --- Actions.

  std::uint64_t comparison_count() const { return invariants_.comparison_count(); }
  std::uint64_t ask(core::NodeId to, Request request) {
    request.id = ++asked_;
    send(kClient, to, request);
    return asked_;
  }
  std::optional<Reply> answer(std::uint64_t id) const {
    for (const Reply& reply : replies_)
      if (reply.id == id) return reply;
    return {};
  }
  // Sends a request, and waits long enough for any reply.
  Reply wait_for(std::uint64_t id) {
    for (int i = 0; i < 1000 && !answer(id); ++i) run_for(5ms);
    return answer(id).value_or(Reply{id, Status::unavailable, "no answer at all", {}});
  }
  Reply put(core::NodeId to, const std::string& key, const std::string& value,
            const clocks::VectorClock& context = {}) {
    return wait_for(ask(to, {0, Function::put, key, value, context, 0, 0, 0}));
  }
  Reply del(core::NodeId to, const std::string& key, const clocks::VectorClock& context) {
    return wait_for(ask(to, {0, Function::del, key, "", context, 0, 0, 0}));
  }
  Reply get(core::NodeId to, const std::string& key) {
    return wait_for(ask(to, {0, Function::get, key, "", {}, 0, 0, 0}));
  }
  static std::set<std::string> texts(const Reply& reply) {
    std::set<std::string> all;
    for (const Value& value : reply.versions.values()) all.insert(value.text);
    return all;
  }

  // Returns the reason for a refusal, or nothing.
  std::string try_tell(core::NodeId id, std::string_view words) { return World::tell(id, words); }
  void tell(core::NodeId id, std::string_view words) { CHECK(try_tell(id, words).empty()); }

 private:
  void transmit(const Packet& packet) override {
    if (duplicate > 0 && weather_.chance(duplicate)) post(packet, weather_.between(1ms, 500ms));
    if (loss > 0 && packet.from < kClient && packet.to < kClient && weather_.chance(loss)) return;
    if (message_delay)
      post(packet, message_delay(packet.from, packet.to, packet.decode<Message>()));
    else World::transmit(packet);
  }
  void receive_outside(const Packet& packet) override {
    replies_.push_back(std::get<Reply>(packet.decode<Message>()));
  }

  core::Rng weather_;
  std::uint64_t asked_ = 0;
  std::vector<Reply> replies_;
};

}  // namespace leaderless
