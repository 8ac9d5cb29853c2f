#include "labs/gateways/cluster_client.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include "mechanisms/core/codec.h"

namespace gateways {

ClusterClient::ClusterClient(world::LoopbackWorld& world, core::NodeId node,
                             std::shared_ptr<ValueSizeCache> sizes)
    : world_(world),
      node_(node),
      sizes_(std::move(sizes)),
      name_(node == core::kNobody ? "nobody" : world.nodes()[node - 1].name) {
  if (node != core::kNobody)
    for (std::size_t i = 0; i < core::kStoreFunctionCount; ++i) {
      const std::string_view word = core::name_of(static_cast<core::Function>(i));
      // Nodes list what they support as admin commands: `cas K FROM TO`.
      const auto& tells = world.kind(node).admin_commands;
      can_.push_back(
          std::any_of(tells.begin(), tells.end(), [&](const core::AdminCommand& admin_command) {
            return admin_command.form.substr(0, admin_command.form.find(' ')) == word;
          }));
    }
  world_.add_listener(this);
}

ClusterClient::~ClusterClient() {
  world_.remove_listener(this);
  *here_ = false;
}

bool ClusterClient::supports(core::Function function) const {
  const auto which = static_cast<std::size_t>(function);
  return which < can_.size() && can_[which];
}

ClusterClient::Ticket ClusterClient::reserve_tickets(FairQueueSource& of, std::size_t operations) {
  const Ticket first = std::max(of.next, turn_);
  of.next = first + operations;
  return first;
}

void ClusterClient::submit(Ticket turn, clients::KvOperation operation, ResultCallback then) {
  if (open_.size() >= kMaxOpen || !waiting_.empty()) {
    waiting_.emplace(turn, QueuedOperation{std::move(operation), std::move(then)});
    return;
  }
  turn_ = std::max(turn_, turn);
  begin({std::move(operation), std::move(then)});
}

void ClusterClient::after(core::Duration time, std::function<void()> then) {
  const auto timer = std::make_shared<asio::steady_timer>(world_.event_loop(), time);
  timer->async_wait([here = here_, timer, then = std::move(then)](const std::error_code&) {
    if (*here) then();
  });
}

void ClusterClient::track_value_sizes(QueuedOperation& operation) {
  const clients::KvOperation& kv_operation = operation.what;
  if (kv_operation.function != core::Function::get) {
    const std::size_t before =
        kv_operation.function == core::Function::append ? sizes_->lookup(kv_operation.key) : 0;
    return sizes_->record_min_size(kv_operation.key, before + kv_operation.value.size());
  }
  operation.then = [this, key = kv_operation.key,
                    then = std::move(operation.then)](const OperationResult& got) {
    std::size_t bytes = got.value ? got.value->size() : 0;
    for (const std::string& sibling : got.siblings) bytes += sibling.size();
    if (got.outcome == core::Outcome::ok) sizes_->record_size(key, bytes);
    then(got);
  };
}

void ClusterClient::begin(QueuedOperation item) {
  ++request_count_;
  track_value_sizes(item);
  const bool possible = supports(item.what.function);
  const auto function = item.what.function;
  beginning_ = true;
  const std::uint64_t operation =
      possible ? world_.submit_operation(node_, std::move(item.what)) : 0;
  beginning_ = false;
  if (operation == 0) {
    early_.clear();
    ended_.emplace_back(std::move(item.then),
                        OperationResult{core::Outcome::failed,
                                        {},
                                        {},
                                        possible ? name_ + " is unavailable or overloaded"
                                                 : "the backing store does not support this: " +
                                                       std::string(core::name_of(function)),
                                        true});
    return schedule_callbacks();
  }
  open_.emplace(operation, std::move(item.then));
  for (auto& [id, answer] : std::exchange(early_, {}))
    if (id == operation) end(id, std::move(answer));
}

void ClusterClient::on_event(const record::Event& event, core::BytesView body) {
  if (event.node != node_) return;
  if (event.kind == record::EventKind::complete) {
    auto done = core::decode<core::Completion>(body);
    OperationResult answer{done.outcome, std::move(done.value), std::move(done.siblings),
                           std::move(done.reason)};
    answer.refused = done.outcome == core::Outcome::failed && answer.value;
    if (answer.refused) answer.why = *std::exchange(answer.value, {});
    if (beginning_) early_.emplace_back(event.ref, std::move(answer));
    else end(event.ref, std::move(answer));
  } else if (event.kind == record::EventKind::crash) {
    // It has forgotten its operations, so their outcome is unknown.
    std::vector<std::uint64_t> lost;
    for (const auto& [id, then] : open_) lost.push_back(id);
    for (const std::uint64_t id : lost)
      end(id, {core::Outcome::unknown, {}, {}, name_ + " crashed"});
  }
}

void ClusterClient::end(std::uint64_t operation, OperationResult answer) {
  const auto it = open_.find(operation);
  if (it == open_.end()) return;  // One of the node's own operations.
  ended_.emplace_back(std::move(it->second), std::move(answer));
  open_.erase(it);
  schedule_callbacks();
}

void ClusterClient::schedule_callbacks() {
  if (std::exchange(telling_, true)) return;
  asio::post(world_.event_loop(), [this, here = here_] {
    if (*here) run_callbacks();
  });
}

void ClusterClient::run_callbacks() {
  telling_ = false;
  for (auto& [then, answer] : std::exchange(ended_, {})) then(answer);
  while (!waiting_.empty() && open_.size() < kMaxOpen) {
    auto next = waiting_.extract(waiting_.begin());
    turn_ = std::max(turn_, next.key());
    begin(std::move(next.mapped()));
  }
}

}  // namespace gateways
