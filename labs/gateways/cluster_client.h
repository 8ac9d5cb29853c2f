// Sends a gateway's requests to the cluster as operations of one of its client nodes. Like all operations, they are recorded and
// checked. Answers are delivered on the world's event loop, after the step that produced them.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "labs/engine/world/loopback/loopback.h"
#include "labs/gateways/value_sizes.h"
#include "mechanisms/core/operation.h"

namespace gateways {

struct Answer {
  core::Outcome outcome{};
  std::optional<std::string> value;  // The result of a get; nullopt: no such key.
  std::vector<std::string> siblings;
  std::string why;  // The reason, if it could not start or the store refused it.
};
using Then = std::function<void(const Answer&)>;

class ClusterClient final : public record::Listener {
 public:
  // Further operations wait here: with the labs' links, more would only lengthen the cluster's queues.
  static constexpr std::size_t kMostOpen = 256;

  // The waiting operation with the lowest turn goes next. Each source counts its own turns, and a source that was idle resumes at
  // the current turn, so a light source does not wait behind a heavy one (start-time fair queueing: Goyal, Vin and Cheng, SIGCOMM
  // 1996).
  using Turn = std::uint64_t;
  struct Source {
    Turn next = 0;
  };

  // `node`: a client of a kind that accepts operations, or kNobody, in which case every operation fails.
  ClusterClient(world::LoopbackWorld& world, core::NodeId node,
                std::shared_ptr<ValueSizes> sizes = std::make_shared<ValueSizes>());
  ~ClusterClient() override;

  // Reserves consecutive turns, and returns the first.
  Turn turn(Source& of, std::size_t operations = 1);
  Turn now() const { return turn_; }
  // `then` is called once, from the loop: never before this call returns, and never after this object is destroyed.
  void ask(Turn turn, clients::KvOperation what, Then then);
  // For a source with one operation at a time.
  void ask(clients::KvOperation what, Then then) { ask(now(), std::move(what), std::move(then)); }
  void after(core::Duration time, std::function<void()> then);
  bool can(core::Function function) const;  // Whether the store supports this, if necessary as a transaction.
  // How large a value a read of this key will probably return.
  std::size_t size_of(std::string_view key) const { return sizes_->of(key); }
  core::NodeId node() const { return node_; }
  std::size_t open() const { return open_.size() + waiting_.size(); }
  std::uint64_t asked() const { return asked_; }
  void count_relayed() { ++asked_; }  // A request that a Relay sent through the same node.

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  struct Waiting {
    clients::KvOperation what;
    Then then;
  };
  bool understands(core::Function function) const;
  void note_sizes(Waiting& one);
  void begin(Waiting one);
  void end(std::uint64_t operation, Answer answer);
  void notify_later();
  void notify();

  world::LoopbackWorld& world_;
  core::NodeId node_;
  std::shared_ptr<ValueSizes> sizes_;
  std::string name_;                              // The node's.
  std::vector<bool> can_;                         // By function; empty if there is no node.
  std::unordered_map<std::uint64_t, Then> open_;  // By operation.
  std::multimap<Turn, Waiting> waiting_;
  Turn turn_ = 0;                                        // The turn of the most recently started operation.
  std::vector<std::pair<std::uint64_t, Answer>> early_;  // Operations that ended before begin() learned their number.
  bool beginning_ = false;
  std::vector<std::pair<Then, Answer>> ended_;  // Delivered from the loop, not from within a step.
  bool telling_ = false;                        // Delivery is already scheduled.
  std::uint64_t asked_ = 0;
  std::shared_ptr<bool> here_ = std::make_shared<bool>(true);  // Lets pending handlers detect that this is destroyed.
};

}  // namespace gateways
