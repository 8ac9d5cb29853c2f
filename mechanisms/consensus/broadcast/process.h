// Broadcast, from best effort to total order (Hadzilacos and Toueg, A Modular Approach to
// Fault-Tolerant Broadcasts and Related Problems, 1994). A process receives a post, holds it back
// until its guarantee allows, and then delivers it to the application. As in ISIS, each post names
// its own guarantee; settings.h says what each forbids. Total order uses a consensus part.
//
// Not implemented: discarding posts that every process has delivered.
#pragma once
#include <deque>
#include <span>

#include "mechanisms/consensus/any_server.h"
#include "mechanisms/consensus/broadcast/settings.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/time/clocks/vector_clock.h"

namespace broadcast {

// The sender and its sequence number, from 1.
using PostId = std::pair<core::NodeId, std::uint64_t>;

struct Post {
  PostId id;
  Guarantee guarantee{};
  clocks::VectorClock causes;  // What its sender had delivered.
  std::string text;
  FIELDS(Post, id, guarantee, causes, text)
};
struct ReceivedCounts {
  clocks::VectorClock received;  // Without a gap.
  FIELDS(ReceivedCounts, received)
};
struct SaveDelivery {
  PostId id;
  FIELDS(SaveDelivery, id)
};

enum class TimerKind : std::uint8_t { resend };
constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"resend"}; }

class Process {
  using OrderingLog = core::Parts<consensus::AnyServer, "order">;
  OrderingLog order_;  // One, once total order was asked for.

 public:
  static constexpr std::tuple kParts{&Process::order_};
  struct Durable {
    core::DurableParts<consensus::AnyServer, "order"> order;
    static constexpr std::tuple kParts{&Durable::order};
    std::map<PostId, Post> posts;
    std::vector<PostId> delivered;
    using Writes = core::Types<Post, SaveDelivery>;
    void apply(const Post& post) { posts[post.id] = post; }
    void apply(const SaveDelivery& save_delivery) { delivered.push_back(save_delivery.id); }
    void write_snapshot(core::Step& step) const;
  };
  struct Insides {
    std::uint64_t delivered{}, held_back{};
    std::vector<std::string> newest;  // In the order of delivery, then those held back.
    FIELDS(Insides, delivered, held_back, newest)
    friend core::Picture picture(const Insides& shown) {
      return {.log = core::LogTail{
                  shown.delivered + shown.held_back, shown.delivered, {}, shown.newest}};
    }
  };
  class Invariants {
   public:
    std::string after(std::span<const Process* const> nodes, std::size_t stepped);

   private:
    struct LastState {
      std::size_t checked = 0, ordered = 0;  // Deliveries: all, and those in total order.
      std::set<PostId> delivered;
      std::uint64_t life = 0;
    };
    std::string check_delivery_order(const Post& post, LastState& last);
    std::map<std::size_t, LastState> last_states_;
    std::vector<PostId> order_;
  };
  using Messages = core::Types<Post, ReceivedCounts>;
  using Commands = core::Types<Post>;
  using Timers = core::Types<TimerKind>;
  using Settings = broadcast::Settings;
  using Step = core::Step;
  static constexpr std::array kAdminCommands{
      core::AdminCommand{"post WORDS", "Broadcast this text."}};
  static constexpr std::array kMetrics{&kDelivered, &kHeld};

  Process(const core::Roster& roster, const Settings& settings, Durable durable);
  void start(Step& step);
  void on_message(Step& step, core::NodeId from, const Post& m);
  void on_message(Step& step, core::NodeId from, const ReceivedCounts& m);
  void on_timer(Step& step, core::Timer<TimerKind>);
  void on_part(Step& step, OrderingLog&, std::uint64_t) { deliver_ready(step); }
  void on_settings(Step& step, const Settings& settings);
  std::string on_admin_command(Step& step, std::string_view command_line);
  Insides insides() const;
  core::RoleInfo role_info() const {
    return {holdback_queue_.empty() && received_.covers(announced_) ? "process" : "waiting", 0};
  }
  std::vector<std::string> delivered_texts() const;  // In the order of delivery.

 private:
  void store_post(Step& step, const Post& post);
  void deliver_ready(Step& step);
  void propose_order(Step& step);
  bool has_delivered(core::NodeId sender, std::uint64_t count) const;
  bool is_deliverable(const Post& post) const;
  void deliver(Step& step, const Post& post);

  core::Roster roster_;
  Settings settings_;
  std::map<PostId, Post> posts_;
  std::vector<PostId> delivered_;
  std::set<PostId> holdback_queue_;
  clocks::VectorClock received_, announced_;  // Without a gap: here, and at any other process.
  clocks::VectorClock causes_;                // The last delivered post of each sender.
  std::set<PostId> proposed_;                 // Leader only.
  std::deque<PostId> ordered_;                // Decided, and not delivered yet.
  std::size_t restored_ = 0;  // For the invariant: the number delivered before the restart,
  std::uint64_t life_ = 0;    // and a number that distinguishes restarts.
};

}  // namespace broadcast
