#include "labs/gateways/cluster_client.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include "mechanisms/core/codec.h"
#include "mechanisms/serving/messages.h"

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

bool ClusterClient::relays(std::string_view request_type) const {
  return node_ != core::kNobody && std::ranges::count(world_.kind(node_).relayed, request_type,
                                                      &world::Kind::Request::name) > 0;
}

std::set<std::string> ClusterClient::endpoints() const {
  if (node_ == core::kNobody) return {};
  const world::Group& group = *world_.system().find(world_.nodes()[node_ - 1].group);
  std::set<std::string> names;
  for (const core::Connection& connection : group.connections)
    names.insert(connection.offer.endpoints.begin(), connection.offer.endpoints.end());
  return names;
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
  const auto function = item.what.function;
  const bool possible = supports(function) || function == core::Function::call ||
                        (function == core::Function::txn && relays(item.what.key));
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

static OperationResult to_operation_result(core::Completion done) {
  using Denial = OperationResult::Denial;
  serving::Status status{};
  if (done.outcome != core::Outcome::ok && done.value && core::parse(*done.value, status) &&
      is_denied(status))
    return {.outcome = core::Outcome::failed,
            .value = {},
            .siblings = {},
            .why = done.reason,
            .refused = true,
            .denial =
                status == serving::Status::forbidden ? Denial::forbidden : Denial::unauthenticated};
  OperationResult result{done.outcome, std::move(done.value), std::move(done.siblings),
                         std::move(done.reason)};
  result.refused = done.outcome == core::Outcome::failed && result.value;
  if (result.refused) result.why = *std::exchange(result.value, {});
  return result;
}

void ClusterClient::on_event(const record::Event& event, core::BytesView body) {
  if (event.node != node_) return;
  if (event.kind == record::EventKind::complete) {
    OperationResult answer = to_operation_result(core::decode<core::Completion>(body));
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
