// A world hosts the nodes of a system and lets commands inject faults. This class has everything that both worlds share: nodes,
// clocks, disks, links, faults and event order. SimulatedWorld adds virtual time; LoopbackWorld adds real time and sockets.
//
// One step of a node: something is due (a message, a timer) -> the handler runs -> its writes become durable -> its effects are
// released: sends, timers, notes. While a write is in progress, or the node is slow, the node is busy; input that arrives
// meanwhile waits in its inbox and is then handled as one batch with one durable write. A crash while it is busy loses the whole
// batch.
#pragma once
#include <array>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "labs/engine/record/event.h"
#include "labs/engine/world/clock.h"
#include "labs/engine/world/command.h"
#include "labs/engine/world/disk.h"
#include "labs/engine/world/hosted.h"
#include "labs/engine/world/liar.h"
#include "labs/engine/world/links.h"
#include "labs/engine/world/names.h"
#include "labs/engine/world/queue.h"
#include "labs/engine/world/system.h"
#include "mechanisms/core/codec.h"

namespace world {

class World {
 public:
  World(const System& system, std::uint64_t seed);
  virtual ~World();

  // The listener receives the names used so far, then all future events. It does not affect the world, and is not copied with it.
  void listen(record::Listener* listener);
  void stop_listening(record::Listener* listener);

  // Advances time. The first call starts the nodes.
  virtual void run_until(core::Time end) = 0;
  void run_for(core::Duration time) { run_until(now_ + time); }

  // Throws BadCommand if it cannot be executed, in which case nothing has changed.
  void apply(const Command& command);
  void apply(std::string_view line) { apply(parse_command(line)); }

  // Reseeds all random generators. Pending timers and messages are unaffected.
  void reseed(std::uint64_t seed);

  core::Time now() const { return now_; }
  std::uint64_t events() const { return events_; }
  const std::vector<record::NodeInfo>& nodes() const { return infos_; }
  std::vector<core::NodeId> select(const Who& who) const;
  bool violated() const { return violations_ > 0; }

  // For tests and other queries of the current state (the window reads the recording instead).
  const Hosted* node(core::NodeId id) const { return slot(id).node.get(); }
  const Kind& kind(core::NodeId id) const { return *slot(id).kind; }
  // The last value set, or else the group's or the kind's. Empty if the kind has no such setting.
  std::string setting(core::NodeId id, std::string_view name) const;
  core::Duration skew(core::NodeId id) const { return slot(id).clock.skew(now_); }
  const LinkFaults& link(core::NodeId from, core::NodeId to) const { return links_.faults(from, to); }
  const Disk& disk(core::NodeId id) const { return slot(id).disk; }

 protected:
  World(const World& other);  // Copies no listener: see Listeners.

  enum class Condition : std::uint8_t { down, up, paused };

  enum class Plan : std::uint32_t { packet, timer, wake, command };  // The type of a queue entry.

  struct Packet {
    core::NodeId from = core::kNobody, to = core::kNobody;
    bool used = false;
    bool corrupt = false;     // To be dropped on arrival: a bit flipped.
    bool reset = false;       // To be dropped on arrival: the connection broke.
    std::uint32_t type = 0;   // An index into labels_.
    std::uint64_t send = 0;   // The send event's id,
    std::uint64_t stamp = 0;  // and its stamp.
    core::Bytes bytes;
  };
  // A timer that is reset repeatedly, like an election timer, keeps its one queue entry. If that entry comes up too early, it is
  // rescheduled.
  struct TimerSet {
    std::uint32_t kind;  // An index into labels_.
    std::uint64_t key;
    bool armed = false;            // False: it was cancelled, and only its queue entry is left.
    core::Time due{};              // When it fires,
    core::Time planned{};          // and when its queue entry comes up, which is never later. kNoEntry: it has none.
    std::uint64_t generation = 0;  // That entry's generation; older entries are ignored.
    bool operator<(const TimerSet& o) const { return kind != o.kind ? kind < o.kind : key < o.key; }
  };
  static constexpr core::Time kNoEntry = core::Time::max();
  struct TimerDue {
    core::NodeId node;
    std::uint32_t kind;
    std::uint64_t key;
    std::uint64_t generation;
  };
  struct Waiting {  // An inbox item: a packet, or a timer that fired.
    bool is_timer;
    std::uint32_t packet;
    TimerDue timer;
  };
  struct Tally {  // A metric of one node, or of its part.
    const core::Metric* metric;
    record::NameId part;
    record::NameId name;
    double value;
    bool said;
  };
  struct Pending {
    core::Effects effects;
    std::uint64_t cause;  // The event that began the step.
  };
  struct Slot {
    const Kind* kind = nullptr;
    std::size_t group = 0, place = 0;  // Which group, and which of its nodes.
    core::Roster roster;
    SettingValues settings;  // The group's, plus later changes.
    Box<Hosted> node;        // Null when it is down.
    Condition condition = Condition::down;
    bool busy = false;       // In the middle of a durable write or of a slow step.
    std::uint32_t life = 0;  // Counts starts and crashes; entries scheduled in an earlier life are ignored.
    core::Duration slow{};   // The time that each step takes.
    NodeClock clock;
    core::Rng rng;
    core::UniqueNumbers numbers;
    Disk disk;
    LiarState liar;
    std::vector<TimerSet> timers;  // Sorted.
    std::deque<Waiting> inbox;
    std::vector<Pending> pending;   // Effects of steps that are not released yet, in order ...
    std::size_t in_sync = 0;        // ... of which this many belong to the write in progress.
    bool finish_on_resume = false;  // The write ended while the node was paused.
    std::vector<Tally> tallies;
    core::Bytes shown;                                  // Its last displayed state,
    std::map<record::NameId, core::Bytes> shown_parts;  // and that of each part.
    const char* role_word = nullptr;                    // The role's string constant: equal pointers mean equal roles.
    record::NameId role = 0;
    std::uint64_t epoch = 0;
  };
  // The name of a message, timer or write, from its type and the part it belongs to.
  struct Label {
    record::NameId word;  // `range 7 / AppendEntries`
    record::NameId part;  // 0: the node itself.
    core::TypeId type;
  };

  // Submits an external operation to a client node. Returns the invoked operation, or 0 if the client is down or its store does
  // not support it.
  std::uint64_t ask(core::NodeId node, clients::KvOperation what);

  void start_once();
  bool started() const { return started_; }
  // Runs the first entry in the queue.
  void do_next();
  // A packet's time on the link is over. Simulated: it arrives. Loopback: it is put on the socket now.
  virtual void carry(std::uint32_t packet_index) { arrive(packet_index); }
  void arrive(std::uint32_t packet_index);
  // Makes a batch's writes durable; finish(node) must be called once they are. Simulated: after the disk's sync time. Loopback
  // with files: when the disk thread reports completion.
  virtual void sync(core::NodeId node, core::Duration takes);
  // Whether a durable write that should take no time is durable at once.
  virtual bool syncs_at_once() const { return true; }
  void finish(core::NodeId node, std::string_view failure = {});
  // The writes of the batch that is in sync.
  template <class Visit>
  void visit_writes(core::NodeId node, const Visit& visit) const {
    const Slot& s = slot(node);
    for (std::size_t i = 0; i < s.in_sync; ++i)
      for (const auto& write : s.pending[i].effects.writes) visit(on_disk(s.pending[i].effects, write));
  }
  // Hooks for the loopback world, which must also rewrite, read or truncate files, and break connections.
  virtual void on_disk_replaced(core::NodeId) {}
  virtual void before_start(core::NodeId) {}
  virtual void on_crash(core::NodeId, std::string_view /*why*/) {}
  virtual void on_reset(core::NodeId, core::NodeId) {}

  void plan(core::Time at, Plan what, std::uint32_t index) {
    queue_.push({at, ++planned_, static_cast<std::uint32_t>(what), index});
  }
  std::uint32_t new_packet();
  void free_packet(std::uint32_t index);
  void drop(std::uint32_t packet_index, core::NodeId where, core::NodeId other, record::NameId why);
  // Drops the message with that send id and stamp.
  void lose(core::NodeId where, core::NodeId other, record::NameId why, std::uint64_t send_id, std::uint64_t stamp);
  std::uint64_t emit(record::EventKind kind, core::NodeId node, core::NodeId peer = core::kNobody, record::NameId type = 0,
                     std::uint64_t ref = 0, double value = 0, core::BytesView body = {});
  std::uint64_t emit_text(record::EventKind kind, core::NodeId node, std::string_view text, std::uint64_t ref = 0,
                          record::NameId type = 0);
  // The body is built only if there is a listener.
  template <class Body>
  void emit_coded(record::EventKind kind, core::NodeId node, core::NodeId peer, record::NameId type, std::uint64_t ref,
                  const Body& body) {
    coded_.clear();
    if (!listeners_.all.empty()) core::encode(body, coded_);
    emit(kind, node, peer, type, ref, 0, coded_);
  }
  record::NameId name(std::string_view word);

  Slot& slot(core::NodeId id) { return slots_[id - 1]; }
  const Slot& slot(core::NodeId id) const { return slots_[id - 1]; }
  std::uint32_t label(record::NameId part, core::TypeId type, std::string_view word);

  core::Time now_{};

 private:
  friend class CommandExecutor;  // The commands: command_executor.cc.
  friend class Liar;             // Alters the messages of lying nodes: liar.cc.
  class Clocks;                  // The true time, as given to invariant checkers: world.cc.
  struct Listeners {             // Not copied with the world.
    std::vector<record::Listener*> all;
    Listeners() = default;
    Listeners(const Listeners&) {}
    Listeners& operator=(const Listeners&) { return *this; }
  };
  struct Scheduled {  // A command scheduled by a composite.
    Command command;
    std::uint32_t generation;
    record::NameId by;  // Its name.
  };

  // Steps (world.cc).
  void start_node(core::NodeId node);
  void stop_node(core::NodeId node, std::string_view why);
  template <class Handler>
  void step(core::NodeId node, std::uint64_t cause, const Handler& handler);
  void handle(core::NodeId node, const Waiting& waiting);
  void handle_timer(core::NodeId node, const TimerDue& rung);
  void handle_packet(core::NodeId node, std::uint32_t index);
  void take(core::NodeId node, const Waiting& waiting);
  void drain(core::NodeId node);
  std::string admin_command(core::NodeId node, std::string_view words);
  void set(core::NodeId node, std::string_view setting, std::string_view value);
  void settle(core::NodeId node);
  static void tear(Slot& s);
  NodeEnvironment environment_of(core::NodeId node) const;
  // Records the node's environment if it differs from `before`.
  void record_environment(core::NodeId node, const NodeEnvironment& before);
  void do_command(std::uint32_t scheduled);

  // Effects (release.cc).
  void release(core::NodeId node, const core::Effects& effects, std::uint64_t cause);
  void send(core::NodeId from, const core::Effects& effects, const core::Effects::Send& send, std::uint64_t cause);
  void put_on_link(core::NodeId from, core::NodeId to, std::uint32_t type, std::uint64_t send_id, core::BytesView bytes);
  void change_timer(Slot& from, core::NodeId node, std::uint32_t kind, const core::Effects::TimerChange& change,
                    std::uint64_t cause);
  void plan_timer(TimerSet& timer, core::NodeId node);
  void ring(std::uint32_t timer_index);
  static std::vector<TimerSet>::iterator find_timer(Slot& at, const TimerDue& due);  // end(): the entry is stale.
  bool take_timer(Slot& at, const TimerDue& due);
  void sample(core::NodeId node, record::NameId part, const core::Effects::Sample& sample, std::uint64_t cause);
  std::size_t tally_of(core::NodeId node, record::NameId part, const core::Metric& metric);  // Its index in the node's tallies.
  void say_metric(core::NodeId node, Tally& tally, double value, std::uint64_t cause);
  void show(core::NodeId node);
  void show_part(core::NodeId node, std::string_view part);
  void check_invariants(core::NodeId node);
  void append_writes(core::NodeId node, const core::Effects& effects, std::uint64_t cause);
  void forget_part(core::NodeId node, record::NameId part, std::uint64_t cause);
  void compact(core::NodeId node);

  System system_;
  bool started_ = false;
  std::uint64_t events_ = 0;
  std::vector<std::uint64_t> stamps_;  // Lamport clocks, by node; [0] is the world's own, used for commands.
  std::uint64_t follows_ = 0;          // The stamp of the message or command that caused the current event; 0: none.
  std::uint64_t planned_ = 0, timer_generation_ = 0, violations_ = 0;
  core::Rng faults_rng_;  // For composites.
  Names names_;
  std::vector<Label> labels_;
  std::map<std::pair<record::NameId, core::TypeId>, std::uint32_t> label_of_;        // By part and type,
  std::array<std::uint32_t, 64> recent_labels_{};                                    // and the most recent lookups.
  record::NameId lost_, cut_, corrupt_, reset_, down_, malformed_, not_understood_;  // Why a message is dropped: "loss", ...
  std::vector<record::NodeInfo> infos_;
  std::vector<Slot> slots_;
  Links links_;
  Queue queue_;
  std::vector<Packet> packets_;
  std::vector<TimerDue> timers_due_;
  std::vector<std::uint32_t> free_packets_, free_timers_;
  std::vector<std::pair<core::Time, std::uint32_t>> held_;  // Packets on clogged links, and when they could arrive.
  std::vector<Scheduled> scheduled_;
  std::uint32_t composites_ = 0;                 // The generation of scheduled commands; `stop` invalidates them.
  std::vector<Command> undo_;                    // What `stop` does.
  std::vector<Box<InvariantChecker>> checkers_;  // One per group, or null; reset to null after it finds a violation.
  std::vector<const Hosted*> checked_;           // Scratch space for check_invariants(), kept to reuse its memory.
  core::Step scratch_;                           // Empty between steps; kept to reuse its memory.
  core::Bytes coded_;                            // The body of the event being emitted; kept to reuse its memory.
  Listeners listeners_;

 protected:
  const Queue& queue() const { return queue_; }
  Links& links() { return links_; }
  const System& system() const { return system_; }
  Packet& packet_at(std::uint32_t index) { return packets_[index]; }
  std::uint64_t stamp_of(core::NodeId node) const { return stamps_[node]; }  // The stamp of its last event.
};

}  // namespace world
