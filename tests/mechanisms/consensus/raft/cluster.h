// A Raft cluster for tests. Main verbs: elect, put, deliver, cut, crash. A cut link also drops the
// messages in flight.
#pragma once
#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "tests/mechanisms/small_world.h"

namespace raft {

using namespace std::chrono_literals;

using consensus::ClientReply;
using consensus::ClientRequest;
using consensus::Command;
using consensus::Result;
using consensus::Status;
using consensus::Store;
using consensus::StoreHistory;
using consensus::StoreSettings;
using core::Function;
using StoreServer = consensus::StoreServer<Server>;
using StoreInvariants = consensus::StoreInvariants<Server>;

// Their messages and writes, as variants that tests can inspect.
using Message = std::variant<RequestVote, VoteReply, AppendEntries, AppendReply, InstallSnapshot,
                             SnapshotReply, TimeoutNow, ClientRequest, ClientReply>;
using Write = std::variant<SaveVote, SaveEntries, SaveSnapshot>;

// Ids from here on are clients; messages to them are kept.
inline constexpr core::NodeId kClient = 100;

// Those of Raft, then those of the store.
struct ClusterInvariants {
  std::string after(std::span<const StoreServer* const> all, std::size_t stepped);

  Invariants raft;
  StoreInvariants store;
};

class Cluster : public small_world::Group<StoreServer, ClusterInvariants> {
 public:
  // What the network does to messages.
  struct Weather {
    core::Span delay{1ms, 1ms};
    double loss = 0;
    double duplicate = 0;
  };

  explicit Cluster(std::size_t servers, const raft::Settings& settings = {}, std::uint64_t seed = 1,
                   StoreSettings store = {});

  // --- Inspection.

  const Server& operator[](core::NodeId id) const { return node(id).server(); }
  const Store& store(core::NodeId id) const { return node(id).store(); }
  const raft::Durable& disk(core::NodeId id) const { return member(id).disk.server.all.at(0); }
  const StoreHistory& store_facts() const { return invariants_.store.cluster_history(); }
  core::NodeId leader() const;  // The leader of the latest term, if any.
  bool has_timer(core::NodeId id, TimerKind kind) const {
    return member(id).timers.contains(timer(kind));
  }
  core::Duration timer_left(core::NodeId id, TimerKind kind) const {
    return member(id).timers.at(timer(kind)) - now();
  }
  std::string value(core::NodeId id, const std::string& key) const {
    return store(id).read(key).value.value_or("none");
  }
  // The writes of this server's last step.
  std::vector<Write> wrote(core::NodeId id) const {
    return said::writes<Write>(member(id).last_step);
  }
  bool same_as(const Cluster& other) const {
    return World::same_as(other) && replies_ == other.replies_;
  }

  // Messages in flight.
  std::vector<Message> sent(core::NodeId from, core::NodeId to) const;
  template <class M>
  std::vector<M> sent(core::NodeId from, core::NodeId to) const {
    std::vector<M> all;
    for (const Message& message : sent(from, to))
      if (const auto* m = std::get_if<M>(&message)) all.push_back(*m);
    return all;
  }

  const std::vector<ClientReply>& replies() const { return replies_; }
  // The last answer to a client's operation.
  std::optional<ClientReply> answer(std::uint64_t session, std::uint64_t serial) const;
  bool done(std::uint64_t serial) const;

  // --- Actions.

  void fire(core::NodeId id, TimerKind kind) { World::fire(id, timer(kind)); }
  void set(core::NodeId id, const raft::Settings& settings, StoreSettings store = {});
  void settings_after_restart(const raft::Settings& settings);
  void send(core::NodeId from, core::NodeId to, const Message& message);
  // Runs this many rounds of heartbeats and replies.
  void beat(core::NodeId id, int times = 1);
  // Starts an election after a silence long enough to end leader stickiness.
  bool elect(core::NodeId id);
  void replace_disk(core::NodeId id, raft::Durable disk);

  void ask(core::NodeId to, Command command, core::NodeId client = kClient);
  // Session 1's next operation. Returns its serial number.
  std::uint64_t begin(core::NodeId to, Function function, std::string key, std::string value = "",
                      std::string expected = "");
  std::uint64_t put(core::NodeId to, std::string key, std::string value);

  Weather weather;

 private:
  static TimerKey timer(TimerKind kind) { return {"", core::timer_id(kind), 0}; }
  void transmit(const Packet& packet) override;
  void receive_outside(const Packet& packet) override;

  core::Rng weather_rng_;
  std::vector<ClientReply> replies_;
  std::uint64_t serial_ = 0;
};

// A disk whose log has entries of these terms, as in the paper's figures. Entries with the same
// index and term are equal.
Durable disk_with_log(Term term, const std::vector<Term>& terms,
                      core::NodeId voted_for = core::kNobody);
std::vector<Term> terms_of(const Log& log);

// A message from the leader of this term.
AppendEntries appending(Term term, Index prev, Term prev_term, const std::vector<Entry>& entries,
                        Index commit = 0);

// Settings without the thesis's extensions, for the paper's claims about plain elections.
Settings plain();

// Settings for a cluster that starts with `voters` of its servers as members.
Settings with_voters(std::uint32_t voters, Settings settings = {});

}  // namespace raft
