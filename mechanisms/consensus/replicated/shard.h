// A running shard: an unchanged node, as a part of the node that leads its range (server.h). This
// class stands in for the node's host. It collects the node's writes, holds its messages back until
// the writes are replicated, and queues its inputs meanwhile. Timers, notes and metrics pass
// through.
#pragma once
#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/replicated/messages.h"
#include "mechanisms/core/parts.h"

namespace replicated {

// A message that has not left yet.
struct DeferredMessage {
  core::NodeId to;
  core::TypeId type = 0;
  std::string_view name;
  core::TrafficClass traffic = core::TrafficClass::ordinary;
  core::Bytes bytes;

  void send(core::Step& step) const {
    const auto begin = static_cast<std::uint32_t>(step.bytes.size());
    step.bytes.insert(step.bytes.end(), bytes.begin(), bytes.end());
    step.sends.push_back(
        {to, {0, type, name, begin, static_cast<std::uint32_t>(step.bytes.size())}, traffic});
  }
};

template <class Node>
class Shard {
 public:
  using Messages = core::Types<>;
  using Timers = typename Node::Timers;
  using Durable = core::NoDurableState;
  using Insides = typename Node::Insides;
  using Step = core::Step;
  enum class Phase : std::uint8_t {
    ready,    // It takes inputs.
    syncing,  // Its last outputs wait for the log.
    // They have left. It stays as it is for the rest of the step, so that invariants see only
    // replicated states.
    synced,
  };

  Shard(Node node, std::uint64_t term) : node_(std::move(node)), term_(term) {}
  void start(Step& step) {
    // Even without writes: its first entry rules out a late one from an earlier leader.
    batch_.emplace();
    run_and_capture_output(step, [&](Node& node) { node.start(step); });
  }
  template <class TimerKind>
  void on_timer(Step&, core::Timer<TimerKind> timer) {
    inbox_.push_back({core::kNobody, {}, core::timer_id(timer.kind), timer.key});
  }
  void receive(Step& step, core::NodeId from, core::Packed message) {
    constexpr std::size_t kMaxWaiting = 10'000;
    if (inbox_.size() >= kMaxWaiting)
      return step.refuse("too many messages are waiting for the log");
    inbox_.push_back({from, std::move(message), 0, 0});
  }
  // Handles all waiting inputs, so that they share one log entry.
  void process_inbox(Step& step) {
    while (!inbox_.empty()) {
      const Input input = std::move(inbox_.front());
      inbox_.pop_front();
      run_and_capture_output(step, [&](Node& node) { apply_input(step, node, input); });
    }
  }
  // Lets the node act, and takes its writes, commits and messages out of the step.
  template <class Action>
  void run_and_capture_output(Step& step, const Action& action) {
    const std::size_t writes = step.writes.size(), sends = step.sends.size(),
                      timers = step.timers.size();
    storage::Orders orders;
    orders.has_engine = storage::has_engine(step);
    storage::Orders* const local_store = std::exchange(step.local_store, &orders);
    action(node_);
    step.local_store = local_store;
    ++steps_;
    if ((step.writes.size() > writes || !orders.changes.empty()) && !batch_) batch_.emplace();
    for (const std::string& key : orders.lookups) storage::look_up(step, key);
    for (storage::Change& change : orders.changes) batch_->changes.push_back(std::move(change));
    for (std::size_t i = writes; i < step.writes.size(); ++i) batch_->add(step, step.writes[i]);
    for (std::size_t i = sends; i < step.sends.size(); ++i) {
      const auto& [to, message, traffic, is_encrypted] = step.sends[i];
      const core::BytesView bytes = step.view(message);
      unsynced_.push_back({to, message.type, message.name, traffic, {bytes.begin(), bytes.end()}});
    }
    step.writes.resize(writes);
    step.sends.resize(sends);
    // A timer that is reset or cancelled while it waits in the inbox must not ring.
    for (std::size_t i = timers; i < step.timers.size(); ++i)
      std::erase_if(inbox_, [&](const Input& item) {
        return item.timer_kind == step.timers[i].timer_kind && item.key == step.timers[i].key;
      });
  }

  bool has_output() const { return batch_ || !unsynced_.empty(); }
  // Returns the record for the log, if it has written anything.
  std::optional<core::Packed> begin_sync() {
    phase_ = Phase::syncing;
    deferred_ = std::exchange(unsynced_, {});
    if (!batch_) return std::nullopt;
    core::Packed record(*batch_);
    batch_.reset();
    return record;
  }
  // Returns the messages that may leave now.
  std::vector<DeferredMessage> end_sync() {
    phase_ = Phase::synced;
    return std::exchange(deferred_, {});
  }
  void mark_ready_if_synced() {
    if (phase_ == Phase::synced) phase_ = Phase::ready;
  }

  Phase phase() const { return phase_; }
  std::uint64_t term() const { return term_; }
  std::uint64_t step_count() const { return steps_; }
  std::size_t inbox_size() const { return inbox_.size(); }
  // Null while it has done something that is not replicated yet.
  const Node* node_if_synced() const {
    return phase_ == Phase::syncing || has_output() ? nullptr : &node_;
  }
  Insides insides() const { return node_.insides(); }
  core::RoleInfo role_info() const { return node_.role_info(); }

 private:
  struct Input {
    core::NodeId from;  // kNobody: it is a timer.
    core::Packed message;
    core::TypeId timer_kind = 0;
    std::uint64_t key = 0;
  };

  static void apply_input(Step& step, Node& node, const Input& input) {
    if (input.from == core::kNobody) {
      if constexpr (!std::is_same_v<Timers, core::Types<>>)
        Timers::find_timer_kind(input.timer_kind, [&]<class TimerKind>(TimerKind kind) {
          node.on_timer(step, core::Timer<TimerKind>{kind, input.key});
        });
      return;
    }
    try {
      Node::Messages::find(input.message.type(), [&]<class M>(std::type_identity<M>) {
        node.on_message(step, input.from, core::decode<M>(input.message.bytes()));
      });
    } catch (const core::Malformed& error) {
      // The step may have handled other inputs already, so it must not be abandoned.
      step.refuse(std::string("drops a malformed message: ") + error.what());
    }
  }

  Node node_;
  std::uint64_t term_;  // Of the leader that started it.
  Phase phase_ = Phase::ready;
  std::deque<Input> inbox_;
  std::optional<WriteBatch<typename Node::Durable>> batch_;  // Writes that are not in the log yet,
  std::vector<DeferredMessage> unsynced_;  // and the messages that came with them.
  std::vector<DeferredMessage> deferred_;  // Messages that wait for the current sync.
  std::uint64_t steps_ = 0;
};

}  // namespace replicated
