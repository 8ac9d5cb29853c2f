// Sends a gateway's requests to the cluster as operations of one of its client nodes. Like all
// operations, they are recorded and checked. Answers are delivered on the world's event loop, after
// the step that produced them.
#pragma once
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "labs/engine/world/loopback/loopback.h"
#include "labs/gateways/value_size_cache.h"
#include "mechanisms/core/operation.h"

namespace gateways {

struct OperationResult {
  core::Outcome outcome{};
  std::optional<std::string> value;  // The result of a get; nullopt: no such key.
  std::vector<std::string> siblings;
  std::string why;       // The reason, if it could not start or the store refused it.
  bool refused = false;  // It has failed, and would do so again.
  enum class Denial { none, unauthenticated, forbidden } denial{};
};
using ResultCallback = std::function<void(const OperationResult&)>;

class ClusterClient final : public record::Listener {
 public:
  // Further operations wait here: with the labs' links, more would only lengthen the cluster's
  // queues.
  static constexpr std::size_t kMaxOpen = 256;

  // The waiting operation with the lowest turn goes next. Each source counts its own turns, and a
  // source that was idle resumes at the current turn, so a light source does not wait behind a
  // heavy one (start-time fair queueing: Goyal, Vin and Cheng, SIGCOMM 1996).
  using Ticket = std::uint64_t;
  struct FairQueueSource {
    Ticket next = 0;
  };

  // `node`: a client of a kind that accepts operations, or kNobody, in which case every operation
  // fails.
  ClusterClient(world::LoopbackWorld& world, core::NodeId node,
                std::shared_ptr<ValueSizeCache> sizes = std::make_shared<ValueSizeCache>());
  ~ClusterClient() override;

  // Reserves consecutive turns, and returns the first.
  Ticket reserve_tickets(FairQueueSource& of, std::size_t operations = 1);
  Ticket current_ticket() const { return turn_; }
  // `then` is called once, from the loop: never before this call returns, and never after this
  // object is destroyed.
  void submit(Ticket turn, clients::KvOperation operation, ResultCallback then);
  // For a source with one operation at a time.
  void submit(clients::KvOperation operation, ResultCallback then) {
    submit(current_ticket(), std::move(operation), std::move(then));
  }
  void after(core::Duration time, std::function<void()> then);
  // Whether the store has this operation.
  bool supports(core::Function function) const;
  // Whether a client library in the node takes this type of request: interfaces/native_request.h.
  bool relays(std::string_view request_type) const;
  // The endpoints of everything that the node is connected to.
  std::set<std::string> endpoints() const;
  // How large a value a read of this key will probably return.
  std::size_t estimated_value_size(std::string_view key) const { return sizes_->lookup(key); }
  core::NodeId node() const { return node_; }
  std::size_t outstanding_count() const { return open_.size() + waiting_.size(); }
  std::uint64_t request_count() const { return request_count_; }
  // A request that a Relay sent through the same node.
  void note_relayed_request() { ++request_count_; }

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override;

 private:
  struct QueuedOperation {
    clients::KvOperation what;
    ResultCallback then;
  };
  void track_value_sizes(QueuedOperation& operation);
  void begin(QueuedOperation operation);
  void end(std::uint64_t operation, OperationResult answer);
  void schedule_callbacks();
  void run_callbacks();

  world::LoopbackWorld& world_;
  core::NodeId node_;
  std::shared_ptr<ValueSizeCache> sizes_;
  std::string name_;       // The node's.
  std::vector<bool> can_;  // By function; empty if there is no node.
  std::unordered_map<std::uint64_t, ResultCallback> open_;  // By operation.
  std::multimap<Ticket, QueuedOperation> waiting_;
  Ticket turn_ = 0;  // The turn of the most recently started operation.
  // Operations that ended before begin() learned their number.
  std::vector<std::pair<std::uint64_t, OperationResult>> early_;
  bool beginning_ = false;
  // Delivered from the loop, not from within a step.
  std::vector<std::pair<ResultCallback, OperationResult>> ended_;
  bool telling_ = false;  // Delivery is already scheduled.
  std::uint64_t request_count_ = 0;
  // Lets pending handlers detect that this is destroyed.
  std::shared_ptr<bool> here_ = std::make_shared<bool>(true);
};

}  // namespace gateways
