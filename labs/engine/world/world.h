// A world hosts the nodes of a system and lets commands inject faults. This class has everything
// that both worlds share: nodes, clocks, disks, links, faults and event order. SimulatedWorld adds
// virtual time; LoopbackWorld adds real time and sockets.
//
// One step of a node: something is due (a message, a timer) -> a core of its machine is free -> the
// handler runs -> its writes become durable -> its effects are released: sends, timers, notes. While
// a write is in progress, or the node is slow, the node is busy; input that arrives meanwhile waits
// in its inbox and is then handled as one batch with one durable write. A crash while it is busy
// loses the whole batch.
#pragma once
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/any_node.h"
#include "labs/engine/world/attacker/attacker.h"
#include "labs/engine/world/byzantine_node.h"
#include "labs/engine/world/command.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/effects/effect_check.h"
#include "labs/engine/world/event_queue.h"
#include "labs/engine/world/links.h"
#include "labs/engine/world/name_table.h"
#include "labs/engine/world/node_slot.h"
#include "labs/engine/world/packet.h"
#include "labs/engine/world/system.h"
#include "mechanisms/core/codec.h"

namespace world {

class World {
 public:
  World(const System& system, std::uint64_t seed);
  virtual ~World();

  // The listener gets the names used so far, then all events. It is not copied with the world.
  void add_listener(record::Listener* listener);
  void remove_listener(record::Listener* listener);
  void hide_insides() { shows_insides_ = false; }  // No more `show` and `part` events.

  // Advances time. The first call starts the nodes.
  virtual void run_until(core::Time end) = 0;
  void run_for(core::Duration time) { run_until(now_ + time); }

  // Throws BadCommand if it cannot be executed, in which case nothing has changed.
  void apply(const Command& command);
  void apply(std::string_view line) { apply(parse_command(line)); }
  // Reseeds all random generators. Pending timers and messages are unaffected.
  void reseed(std::uint64_t seed);

  const System& system() const { return system_; }
  core::Time now() const { return now_; }
  std::uint64_t event_count() const { return events_; }
  const std::vector<record::NodeInfo>& nodes() const { return infos_; }
  std::vector<core::NodeId> select(const NodeSelector& who) const;
  bool has_violation() const { return violations_ > 0; }
  const std::vector<ClonePtr<EffectCheck>>& effect_checks() const { return effect_checks_; }
  void add_effect_check(ClonePtr<EffectCheck> own) { effect_checks_.push_back(std::move(own)); }

  // For tests and other queries of the current state (the window reads the recording instead).
  const AnyNode* node(core::NodeId id) const { return slot(id).node.get(); }
  const Kind& kind(core::NodeId id) const { return *slot(id).kind; }
  // The last value set, or else the group's or the kind's. Empty if the kind has no such setting.
  std::string setting(core::NodeId id, std::string_view name) const;
  core::Duration skew(core::NodeId id) const { return slot(id).clock.skew(now_); }
  const LinkFaults& link_faults(core::NodeId from, core::NodeId to) const {
    return links_.faults(from, to);
  }
  const core::Locations& locations() const { return links_.locations(); }
  const Disk& disk(core::NodeId id) const { return slot(id).disk; }

 protected:
  World(const World& other);  // Copies no listener: see Listeners.
  // The checkers of a copy still point to the original's nodes until this is called.
  void bind_checkers();

  enum class EntryKind : std::uint32_t { packet, timer, wake, core_free, measure, command };

  // Flags in a packet's type, beside ByzantineNode::kSecond. A forged packet is the attacker's.
  static constexpr std::uint32_t kEncrypted = 1u << 30, kForged = 1u << 29;
  static constexpr std::size_t kEncryptionOverhead = 22;  // Of a record in TLS 1.3.

  // The name of a message, timer or write, from its type and the part it belongs to.
  struct TypeLabel {
    record::NameId word;  // `range 7 / AppendEntries`
    record::NameId part;  // 0: the node itself.
    core::TypeId type;
  };

  // Submits an external operation to a client node. Returns the invoked operation, or 0 if the
  // client is down or its store does not support it.
  std::uint64_t submit_operation(core::NodeId node, clients::KvOperation kv_operation);

  void ensure_started();
  bool started() const { return started_; }
  // Runs the first entry in the queue.
  void dispatch_next();
  // A packet's time on the link is over. Simulated: it arrives. Loopback: it goes on the socket.
  virtual void forward_packet(std::uint32_t packet_index) { on_packet_arrival(packet_index); }
  void on_packet_arrival(std::uint32_t packet_index);
  // Makes a batch's writes durable; finish(node) must be called once they are. Simulated: after the
  // disk's sync time. Loopback with files: when the disk thread reports completion.
  virtual void sync(core::NodeId node, core::Duration takes);
  // Whether a durable write that should take no time is durable at once.
  virtual bool has_instant_sync() const { return true; }
  void finish_batch(core::NodeId node, std::string_view failure = {});
  // The writes of the batch that is in sync.
  template <class Visit>
  void for_each_syncing_write(core::NodeId node, const Visit& visit) const {
    const NodeSlot& s = slot(node);
    for (std::size_t i = 0; i < s.in_sync; ++i)
      for (const auto& write : s.pending[i].effects.writes)
        visit(encode_disk_write(s.pending[i].effects, write));
  }
  // Hooks for the loopback world, which also has files and connections to look after.
  virtual void on_disk_replaced(core::NodeId) {}
  virtual void before_start(core::NodeId) {}
  virtual void on_crash(core::NodeId, std::string_view /*why*/) {}
  virtual void on_reset(core::NodeId, core::NodeId) {}

  void schedule(core::Time at, EntryKind kind, std::uint32_t index) {
    queue_.push({at, ++planned_, static_cast<std::uint32_t>(kind), index});
  }
  // The entry is ignored if the node crashes before that.
  void schedule_for_life(core::Time at, EntryKind kind, core::NodeId node) {
    schedule(at, kind, node | (slot(node).life & 0xffff) << 16);
  }
  std::uint32_t new_packet();
  void free_packet(std::uint32_t index);
  void drop_packet(std::uint32_t packet_index, core::NodeId where, core::NodeId other,
                   record::NameId why);
  // Drops the message with that send id and stamp.
  void emit_drop(core::NodeId where, core::NodeId other, record::NameId why, std::uint64_t send_id,
                 std::uint64_t stamp);
  std::uint64_t emit(record::EventKind kind, core::NodeId node, core::NodeId peer = core::kNobody,
                     record::NameId type = 0, std::uint64_t ref = 0, double value = 0,
                     core::BytesView body = {});
  std::uint64_t emit_text(record::EventKind kind, core::NodeId node, std::string_view text,
                          std::uint64_t ref = 0, record::NameId type = 0);
  // The body is built only if there is a listener.
  template <class Body>
  void emit_encoded(record::EventKind kind, core::NodeId node, core::NodeId peer,
                    record::NameId type, std::uint64_t ref, const Body& body, double value = 0) {
    coded_.clear();
    if (!listeners_.all.empty()) core::encode(body, coded_);
    emit(kind, node, peer, type, ref, value, coded_);
  }
  record::NameId intern_name(std::string_view word);

  NodeSlot& slot(core::NodeId id) { return slots_[id - 1]; }
  const NodeSlot& slot(core::NodeId id) const { return slots_[id - 1]; }
  std::uint32_t intern_type_label(record::NameId part, core::TypeId type, std::string_view word);

  core::Time now_{};

 private:
  friend class CommandExecutor;  // The commands: command_executor.cc.
  friend class ByzantineNode;    // Alters the messages of lying nodes: byzantine_node.cc.
  friend class Attacker;
  class TrueClocks;   // The true time, as given to invariant checkers: checking.cc.
  struct Listeners {  // Not copied with the world.
    std::vector<record::Listener*> all;
    Listeners() = default;
    Listeners(const Listeners&) {}
    Listeners& operator=(const Listeners&) { return *this; }
  };
  struct ScheduledCommand {  // A command scheduled by a composite.
    Command command;
    std::uint32_t generation;
    record::NameId by;  // Its name.
  };

  void add_shard(const Group& group, std::size_t cell, std::size_t shard,
                 const core::NodeNames& names);

  std::string type_name(std::uint32_t type) const { return names_.lookup(label_at(type).word); }

  // Steps (world.cc).
  void start_node(core::NodeId node);
  void stop_node(core::NodeId node, std::string_view why);
  template <class Handler>
  void step(core::NodeId node, std::uint64_t cause, StepInput input, const Handler& handler);
  void hold_effects(core::NodeId node, std::uint64_t cause, core::Time computed);
  void wake(EntryKind why, core::NodeId node);
  void handle_inbox_item(core::NodeId node, const InboxItem& waiting);
  void handle_timer(core::NodeId node, const TimerExpiry& rung, core::Time ready);
  void handle_packet(core::NodeId node, std::uint32_t index, core::Time ready);
  void handle_or_enqueue(core::NodeId node, const InboxItem& waiting);
  void drain_inbox(core::NodeId node);
  std::string admin_command(core::NodeId node, std::string_view command_line);
  void apply_setting(core::NodeId node, std::string_view setting, std::string_view value);
  void commit_pending(core::NodeId node);
  static void tear_write(NodeSlot& s);
  NodeEnvironment environment_of(core::NodeId node) const;
  // Records the node's environment if it differs from `before`.
  void record_environment(core::NodeId node, const NodeEnvironment& before);
  void run_scheduled_command(std::uint32_t scheduled);

  // Effects (release.cc).
  void release_effects(core::NodeId node, const core::Effects& effects, std::uint64_t cause);
  void send(core::NodeId from, const core::Effects& effects, const core::Effects::Send& send,
            std::uint64_t cause);
  void put_on_link(core::NodeId from, core::NodeId to, std::uint32_t type, std::uint64_t send_id,
                   core::BytesView bytes);
  void change_timer(NodeSlot& from, core::NodeId node, std::uint32_t kind,
                    const core::Effects::TimerChange& change, std::uint64_t cause);
  void schedule_timer(ArmedTimer& timer, core::NodeId node);
  void fire_timer(std::uint32_t timer_index);
  void purge_cancelled_timers();
  ArmedTimer* find_timer(const TimerExpiry& due);  // Null: the entry is stale.
  bool take_timer(NodeSlot& at, const TimerExpiry& due);
  void record_sample(core::NodeId node, record::NameId part, const core::Effects::Sample& sample,
                     std::uint64_t cause);
  // Its index in the node's tallies.
  std::size_t metric_index(core::NodeId node, record::NameId part, const core::Metric& metric);
  void emit_metric(core::NodeId node, MetricValue& tally, double value, std::uint64_t cause,
                   core::NodeId peer = core::kNobody);
  void emit_state(core::NodeId node);
  void emit_part_state(core::NodeId node, std::string_view part);
  void update_checker(core::NodeId node);
  void check_invariants(core::NodeId node);
  void check_transport(core::NodeId node);
  void check_effects(core::NodeId node, const core::Effects& effects);
  void report_violation(core::NodeId node, const std::string& text);
  void append_writes(core::NodeId node, const core::Effects& effects, std::uint64_t cause);
  void remove_part(core::NodeId node, record::NameId part, std::uint64_t cause);
  void compact_disk(core::NodeId node);

  // Machines (machine/charging.cc).
  core::Time charge_step(core::NodeId node, std::uint64_t cause, const StepInput& input);
  Machine::DiskWork pending_disk_work(core::NodeId node) const;
  bool make_room(core::NodeId node, const Machine::DiskWork& work);
  core::Duration charge_disk(core::NodeId node, const Machine::DiskWork& work);
  std::optional<core::Time> charge_stream(core::NodeId from, core::NodeId to, std::uint64_t bytes);
  void keep_measuring(core::NodeId node);
  void divide_cpu(core::NodeId node, double times);
  Machine::Work charge_work(core::NodeId node, core::Duration cpu);
  void emit_busy(core::NodeId node, core::Resource resource, core::Duration length,
                 std::uint64_t cause);
  void measure_machine(core::NodeId node);

  // Regions and zones (regions/geography.cc).
  void move_node(core::NodeId node, core::Location to);
  void meter_traffic(core::NodeId node, const core::Effects& effects, std::uint64_t cause);
  void check_residency(core::NodeId node, const core::Effects& effects);

  // Sidecars and transports (mesh/hosting.cc).
  void pair_sidecars();
  void make_transport(core::NodeId node);

  System system_;
  const core::Crypto* crypto_;
  AttackerState attacker_;
  bool started_ = false, shows_insides_ = true;
  bool residency_violated_ = false;  // Only the first copy abroad is reported.
  std::uint64_t events_ = 0;
  // Lamport clocks, by node; [0] is the world's own, used for commands.
  std::vector<std::uint64_t> stamps_;
  // The stamp of the message or command that caused the current event; 0: none.
  std::uint64_t follows_ = 0;
  std::uint64_t planned_ = 0, timer_generation_ = 0, violations_ = 0;
  core::Rng faults_rng_;  // For composites.
  NameTable names_;
  std::vector<TypeLabel> labels_;
  core::HashTable<IndexByPart> label_indexes_;  // By part and type.
  // Why a message is dropped: "loss", ...
  record::NameId lost_, cut_, corrupt_, reset_, down_, malformed_, not_understood_;
  std::array<record::NameId, core::kResourceCount> resource_names_{};  // 0: not used yet.
  std::vector<record::NodeInfo> infos_;
  std::vector<NodeSlot> slots_;
  Links links_;
  EventQueue queue_;
  std::size_t purge_above_ = 0;  // The size at which the queue is searched for cancelled timers.
  std::vector<Packet> packets_;
  std::vector<TimerExpiry> timers_due_;
  std::vector<std::uint32_t> free_packets_, free_timers_;
  // Packets on clogged links, and when they could arrive.
  std::vector<std::pair<core::Time, std::uint32_t>> clogged_packets_;
  std::vector<ScheduledCommand> scheduled_;
  std::uint32_t composites_ = 0;  // The generation of scheduled commands; `stop` invalidates them.
  std::vector<Command> undo_;     // What `stop` does.
  // One per group or shard, or null; reset to null after it finds a violation.
  std::vector<ClonePtr<InvariantChecker>> checkers_;
  std::vector<ClonePtr<EffectCheck>> effect_checks_;
  core::Step scratch_;                        // Empty between steps; kept to reuse its memory.
  std::vector<core::Effects> spare_effects_;  // Likewise, for steps that wait for the disk.
  core::Bytes coded_;  // The body of the event being emitted; kept to reuse its memory.
  Listeners listeners_;

 protected:
  const EventQueue& queue() const { return queue_; }
  Links& links() { return links_; }
  const TypeLabel& label_at(std::uint32_t type) const { return labels_[type & (kForged - 1)]; }
  Packet& packet_at(std::uint32_t index) { return packets_[index]; }
  std::uint64_t lamport_time(core::NodeId node) const { return stamps_[node]; }  // Its last stamp.
};

}  // namespace world
