// A Raft cluster for tests, without a world. The test delivers messages and fires timers by hand, or lets a virtual clock do
// both. Messages and writes are serialized, a crash keeps only what was written, invariants are checked after every step, and
// copying the cluster forks it. Main verbs: elect, put, deliver, cut, crash.
#pragma once
#include <array>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/raft/invariants.h"
#include "mechanisms/consensus/store/invariants.h"
#include "tests/mechanisms/said.h"

namespace raft {

using namespace std::chrono_literals;

using consensus::ClientReply;
using consensus::ClientRequest;
using consensus::Command;
using consensus::Result;
using consensus::Status;
using consensus::Store;
using consensus::StoreFacts;
using consensus::StoreSettings;
using core::Function;
using StoreServer = consensus::StoreServer<Server>;
using StoreInvariants = consensus::StoreInvariants<Server>;

// Their messages and writes, as variants that tests can inspect.
using Message = std::variant<RequestVote, VoteReply, AppendEntries, AppendReply, InstallSnapshot, SnapshotReply, TimeoutNow,
                             ClientRequest, ClientReply>;
using Write = std::variant<SaveVote, SaveEntries, SaveSnapshot>;

inline constexpr core::NodeId kClient = 100;  // Ids from here on are clients; messages to them are kept.

class Cluster {
 public:
  static constexpr std::size_t kAll = std::numeric_limits<std::size_t>::max();
  struct Packet {
    core::NodeId from{}, to{};
    core::Bytes bytes;
    friend bool operator==(const Packet&, const Packet&) = default;
  };
  // What run_for() does to messages.
  struct Weather {
    core::Span delay{1ms, 1ms};
    double loss = 0;
    double duplicate = 0;
  };

  explicit Cluster(std::size_t servers, const Settings& settings = {}, std::uint64_t seed = 1, StoreSettings store = {});
  Cluster(const Cluster&);
  Cluster& operator=(const Cluster&);
  ~Cluster();

  // --- Inspection.

  const Server& operator[](core::NodeId id) const { return members_.at(id).server.value().server(); }
  const Store& store(core::NodeId id) const { return members_.at(id).server.value().store(); }
  const Durable& disk(core::NodeId id) const { return members_.at(id).disk.server.all.at(0); }
  bool up(core::NodeId id) const { return members_.at(id).server.has_value(); }
  core::Time now() const { return now_; }
  core::Time clock(core::NodeId id) const { return clock(members_.at(id)); }
  const std::string& broken() const { return broken_; }  // The first violation, or empty.
  const StoreFacts& store_facts() const { return store_invariants_.facts(); }
  core::NodeId leader() const;  // The leader of the latest term, if any.
  bool has_timer(core::NodeId id, Alarm kind) const { return members_.at(id).timers.count(kind) != 0; }
  core::Duration timer_left(core::NodeId id, Alarm kind) const { return members_.at(id).timers.at(kind) - now_; }
  double sampled(core::NodeId id, const core::Metric& metric) const;
  bool noted(core::NodeId id, std::string_view part) const;
  std::string value(core::NodeId id, const std::string& key) const;
  // The writes of this server's last step.
  const std::vector<Write>& wrote(core::NodeId id) const { return members_.at(id).wrote; }

  // Messages in flight.
  std::vector<Message> sent(core::NodeId from, core::NodeId to) const;
  template <class M>
  std::vector<M> sent(core::NodeId from, core::NodeId to) const {
    std::vector<M> all;
    for (const Message& message : sent(from, to))
      if (const auto* m = std::get_if<M>(&message)) all.push_back(*m);
    return all;
  }
  std::size_t on_their_way() const { return net_.size(); }
  std::vector<Packet> packets() const;  // In order of arrival.

  // Observers. They see each message that arrives (or would, if its link were not cut and its receiver not down), and each
  // completed step of a server.
  std::function<void(const Packet&, bool lost)> on_packet;
  std::function<void(core::NodeId, const Server::Step&)> on_step;

  // The last answer to a client's operation.
  std::optional<ClientReply> answer(std::uint64_t session, std::uint64_t serial) const;
  bool done(std::uint64_t serial) const;

  // --- Actions.

  // Advances time without running anything.
  void pass(core::Duration duration) { now_ += duration; }

  void fire(core::NodeId id, Alarm kind);
  std::string tell(core::NodeId id, std::string_view words);
  void set(core::NodeId id, const Settings& settings, StoreSettings store = {});
  void settings_after_restart(const Settings& settings) { settings_ = settings; }

  void send(core::NodeId from, core::NodeId to, const Message& message);
  // Removes messages from the network, oldest first.
  std::vector<Packet> drop(core::NodeId from, core::NodeId to, std::size_t at_most = kAll);
  void drop_all() { net_.clear(); }
  // Delivers the oldest message; or all messages, including those that they cause.
  bool deliver_one();
  void deliver();
  // Delivers the messages now in flight between two servers.
  void deliver(core::NodeId from, core::NodeId to, std::size_t at_most = kAll);
  // Runs this many rounds of heartbeats and replies.
  void beat(core::NodeId id, int times = 1);

  // Starts an election after a silence long enough to end leader stickiness.
  bool elect(core::NodeId id);

  void ask(core::NodeId to, Command command, core::NodeId client = kClient);
  // Session 1's next operation. Returns its serial number.
  std::uint64_t begin(core::NodeId to, Function function, std::string key, std::string value = "", std::string expected = "");
  std::uint64_t put(core::NodeId to, std::string key, std::string value);

  // A cut link drops messages, including those already in flight.
  void cut(core::NodeId a, core::NodeId b) { cut_.insert({a, b}), cut_.insert({b, a}); }
  void cut_one_way(core::NodeId from, core::NodeId to) { cut_.insert({from, to}); }
  void isolate(core::NodeId id);
  void heal() { cut_.clear(); }

  void crash(core::NodeId id);
  void restart(core::NodeId id);
  void replace_disk(core::NodeId id, Durable disk);
  void set_clock(core::NodeId id, double rate) { members_.at(id).rate = rate; }

  // By the clock: messages arrive and timers fire when they are due.
  Weather weather;
  void run_for(core::Duration duration);

  bool same_as(const Cluster& other) const;
  const std::vector<ClientReply>& replies() const { return replies_; }
  // How many messages of this type have reached a server.
  template <class M>
  std::uint64_t delivered() const {
    return delivered_[Message(M{}).index()];
  }

 private:
  struct Member {
    std::optional<StoreServer> server;
    StoreServer::Durable disk;
    core::Rng rng;
    double rate = 1;  // Clock rate.
    std::map<Alarm, core::Time> timers;
    std::map<std::string_view, double> samples;  // Counters are added up.
    std::vector<std::string> notes;
    std::vector<Write> wrote;
  };

  core::Time clock(const Member& m) const;

  void step(core::NodeId id, const std::function<void(StoreServer&, core::Step&)>& handler);
  void broken(core::NodeId stepped);
  void post(const Packet& packet);
  void arrive(const Packet& packet);

  Settings settings_;
  StoreSettings store_settings_;
  core::Rng weather_rng_;
  std::vector<core::NodeId> peers_;
  std::map<core::NodeId, Member> members_;
  core::Time now_{};
  std::map<std::pair<core::Time, std::uint64_t>, Packet> net_;  // By arrival time.
  std::uint64_t posted_ = 0;
  std::set<std::pair<core::NodeId, core::NodeId>> cut_;
  std::vector<ClientReply> replies_;
  std::uint64_t serial_ = 0;
  std::array<std::uint64_t, std::variant_size_v<Message>> delivered_{};
  Invariants invariants_;
  StoreInvariants store_invariants_;
  std::string broken_;
};

// A disk whose log has entries of these terms, as in the paper's figures. Entries with the same index and term are equal.
Durable disk_with_log(Term term, const std::vector<Term>& terms, core::NodeId voted_for = core::kNobody);
std::vector<Term> terms_of(const Log& log);

// A message from the leader of this term.
AppendEntries appending(Term term, Index prev, Term prev_term, const std::vector<Entry>& entries, Index commit = 0);

// Settings without the thesis's extensions, for the paper's claims about plain elections.
Settings plain();

// Settings for a cluster that starts with `voters` of its servers as members.
Settings with_voters(std::uint32_t voters, Settings settings = {});

}  // namespace raft
