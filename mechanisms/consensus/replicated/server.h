// Runs a mechanism on the store's replicated ranges, without changing it. That is a sharded one (a
// database, saga services, an indexed table), or a single node (a work queue, an authorization server,
// a key service), which then is the only shard.
//
// Each shard has a range, whose log takes the place of the shard's disk. The range's leader runs
// the shard. The shard's writes become log entries, and its messages leave only once those are
// committed. If it has written nothing, they leave once a majority has confirmed the leader, so a
// deposed leader cannot serve stale reads. A new leader starts the shard from the log. To the
// mechanism that is a crash and a quick restart, which it already survives (primary-backup with
// output commit: Strom and Yemini, Optimistic Recovery in Distributed Systems, 1985).
//
// Guarantees, while a majority of each range's nodes can communicate
//   1. Those of the mechanism. Its own invariants are checked on the replicated states of its
//      shards (invariants.h).
//   2. Losing a node loses no write that anyone was told about, and stops only the shards that it
//      led, until the next election.
//
// Leaders are balanced, and copies move and are replaced, as in any store of ranges. Shards do not
// split or merge, because these mechanisms place keys by a fixed rule (addresses.h).
#pragma once
#include <set>
#include <string>

#include "mechanisms/consensus/replicated/addresses.h"
#include "mechanisms/consensus/replicated/admin.h"
#include "mechanisms/consensus/replicated/settings.h"
#include "mechanisms/consensus/replicated/shard.h"
#include "mechanisms/consensus/replicated/shard_log.h"
#include "mechanisms/consensus/store/ranges.h"

namespace replicated {

enum class TimerKind : std::uint8_t {
  resume,  // Per shard: take the inputs that arrived during its last sync.
  revive,  // Per shard: a handover has stopped it, but this node may still lead.
};
constexpr auto names(TimerKind) { return std::array<std::string_view, 2>{"resume", "revive"}; }

template <class Node, class Request>
class Invariants;  // invariants.h

// `Request` is what clients send. `home_shard(request, addresses)`, declared next to it, says which
// shard it is for. It is void for a single node, which gets all messages.
template <class Node, class Request = void>
class Server {
  static constexpr bool kIsSingle = std::is_void_v<Request>;
  using FromClients = std::conditional_t<kIsSingle, typename Node::Messages, core::Types<Request>>;

 public:
  using Ranges = consensus::Ranges<ShardLog>;
  using Shards = core::Parts<Shard<Node>, "shard">;

 private:
  Shards shards_;                   // Those whose ranges this node leads.
  core::Parts<Ranges, ""> ranges_;  // One part that holds all ranges.

 public:
  static constexpr std::tuple kParts{&Server::shards_, &Server::ranges_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Shard<Node>, "shard"> shards;  // Always empty: their state is in the ranges.
    core::DurableParts<Ranges, ""> ranges;
    static constexpr std::tuple kParts{&Durable::shards, &Durable::ranges};
  };
  using Messages = decltype(core::type_union(
      FromClients{}, decltype(shard_envelope_types(typename Node::Messages{})){}));
  using Commands = core::Types<WriteBatch<typename Node::Durable>>;
  using Timers = core::Types<TimerKind>;
  using Settings = replicated::Settings<typename Node::Settings>;
  using Insides = replicated::Insides;
  using Invariants = replicated::Invariants<Node, Request>;
  using Step = core::Step;
  static constexpr bool kForwards = true;
  static constexpr auto kAdminCommands = admin_commands_of<Node>();
  static constexpr auto kMetrics = core::concat_metrics(
      Node::kMetrics,
      std::array{&consensus::metrics::kRangesLed, &consensus::metrics::kRangeCopies,
                 &consensus::metrics::kMoves},
      consensus::AnyServer::kMetrics);
  static constexpr std::string_view kLeadingRole = consensus::AnyServer::kLeadingRole,
                                    kEpochWord = consensus::AnyServer::kEpochWord;

  Server(const core::Roster& roster, const Settings& settings, Durable durable)
      : roster_(roster),
        addresses_(kIsSingle ? std::vector{roster.self} : roster.peers),
        settings_(settings) {
    ranges_.add_recovered(0, Ranges(roster, settings.range_settings(addresses_.size()),
                                    settings.log_settings(), durable.ranges.take(0)));
  }
  void start(Step& step) {
    ranges_.start(step);
    // In a new group, each node campaigns for its own shard at once.
    const RangeId own_shard = *shard_at(roster_.self, addresses_);
    if (const ShardLog* const log = ranges().find(own_shard);
        log != nullptr && log->server().term() == 0 &&
        roster_.peers[shard_index(own_shard)] == roster_.self)
      with_shard_log(step, own_shard,
                     [&](ShardLog& shard_log) { shard_log.on_admin_command(step, "campaign"); });
    process_changed_shards(step);
  }
  // Any node takes any request, and passes it on if need be. The client learns the leader from the
  // reply.
  template <class M>
  void on_message(Step& step, core::NodeId from, const M& m) {
    RangeId shard = 0;
    if constexpr (!kIsSingle) shard = *shard_at(home_shard(m, addresses_), addresses_);
    if (shards_.find(shard) != nullptr) return receive(step, shard, from, m);
    if (const core::NodeId leader = leader_of(shard); leader != roster_.self)
      step.send(leader, ShardEnvelope<M>{shard, from, m});
  }
  // Never passed on. If the shard has moved, this is a lost message.
  template <class M>
  void on_message(Step& step, core::NodeId, const ShardEnvelope<M>& m) {
    if (m.from == core::kNobody) core::throw_malformed("it names node 0");
    if (shards_.find(m.shard) != nullptr) receive(step, m.shard, m.from, m.message);
  }
  void on_timer(Step& step, core::Timer<TimerKind> timer) {
    if (timer.kind == TimerKind::revive) handing_over_.erase(timer.key);
    else if (Shard<Node>* const shard = shards_.find(timer.key)) shard->mark_ready_if_synced();
    run_shard(step, timer.key);
  }
  void on_part(Step& step, Shards&, RangeId shard) { run_shard(step, shard); }
  void on_part(Step& step, core::Parts<Ranges, "">&, std::uint64_t) {
    process_changed_shards(step);
  }
  void on_settings(Step& step, const Settings& settings) {
    settings_ = settings;
    ranges_.with_part(step, 0, [&](Ranges& host) {
      host.on_settings(step, settings.range_settings(addresses_.size()), settings.log_settings());
    });
    process_changed_shards(step);
    for_each_shard(step, [&](Node& node) { node.on_settings(step, settings.shard); });
  }
  // The mechanism's own commands go to every shard that runs here.
  std::string on_admin_command(Step& step, std::string_view command_line) {
    std::string refused = "expected move SHARD FROM TO or transfer SHARD NODE";
    const auto tokens = core::split_words(command_line);
    if (command_line.starts_with("move ")) {
      ranges_.with_part(step, 0,
                        [&](Ranges& host) { refused = host.on_admin_command(step, command_line); });
      process_changed_shards(step);
    } else if (RangeId shard = 0;
               tokens.size() == 3 && tokens[0] == "transfer" && core::parse(tokens[1], shard)) {
      if (ranges().find(shard) == nullptr) return "this node has no copy of shard " + tokens[1];
      with_shard_log(step, shard, [&](ShardLog& log) {
        refused = log.on_admin_command(step, "transfer " + tokens[2]);
      });
      process_changed_shards(step);
    } else if constexpr (requires { Node::kAdminCommands; }) {
      refused = "this node leads no shard";
      if (kIsSingle && leader_of(0) != roster_.self && leader_of(0) != core::kNobody) {
        step.refuse("leaves that command to the leader, " + roster_.names.of(leader_of(0)));
        refused.clear();
      }
      for_each_shard(step,
                     [&](Node& node) { refused = node.on_admin_command(step, command_line); });
    }
    return refused;
  }
  Insides insides() const {
    Insides shown{ranges().summary().placement(), {}};
    for (const RangeId shard : shards_.numbers()) {
      const consensus::AnyServer& log = ranges().find(shard)->server();
      shown.shards.push_back(
          {core::part_name(Shards::kWord, shard), log.compacted(), log.applied(), log.last(), {}});
    }
    return shown;
  }
  core::RoleInfo role_info() const { return ranges().role_info(); }
  // From the logs, because only a range's leader runs its shard.
  void list_rows(storage::Listing& rows) const requires requires(const Node& node) {
    node.list_rows(rows);
  }
  {
    for (const RangeId range : ranges().range_ids())
      if (Step unused; shard_index(range) < addresses_.size())
        recover_shard(unused, range).list_rows(rows);
  }
  const Shards& shards() const { return shards_; }  // For invariants.

 private:
  using Phase = typename Shard<Node>::Phase;

  const Ranges& ranges() const { return *ranges_.find(0); }
  template <class Action>
  void with_shard_log(Step& step, RangeId shard, const Action& action) {
    ranges_.with_part(step, 0, [&](Ranges& host) { host.with_replica(step, shard, action); });
  }
  template <class Action>
  void for_each_shard(Step& step, const Action& action) {
    for (const RangeId number : shards_.numbers()) {
      shards_.with_part(step, number,
                        [&](Shard<Node>& shard) { shard.run_and_capture_output(step, action); });
      run_shard(step, number);
    }
  }
  void receive(Step& step, RangeId number, core::NodeId from, const core::Packed& message) {
    shards_.with_part(step, number,
                      [&](Shard<Node>& shard) { shard.receive(step, from, message); });
    run_shard(step, number);
  }
  // By its own copy, unless the directory knows of a later term.
  core::NodeId leader_of(RangeId shard) const {
    const partitioning::Table& table = ranges().directory().table();
    const auto reported = std::find_if(table.shards.begin(), table.shards.end(),
                                       [&](const auto& item) { return item.id == shard; });
    const auto leader = ranges().leader_of(shard);
    if (reported == table.shards.end()) return leader ? leader->owner : roster_.self;
    return leader && leader->epoch >= reported->epoch ? leader->owner : reported->owner;
  }

  Node recover_shard(Step& step, RangeId number) const {
    return Node(
        shard_roster(number, roster_, addresses_), settings_.shard,
        recover_durable_state<typename Node::Durable>(step, ranges().find(number)->records()));
  }
  void commit_new_records(Step& step, RangeId range) {
    if (ShardLog* const log = ranges_.find(0)->find(range))
      commit_changes<typename Node::Durable>(step, log->take_new_records());
  }
  void process_changed_shards(Step& step) {
    for (const RangeId range : ranges_.find(0)->take_changed_ranges()) {
      commit_new_records(step, range);
      if (const ShardLog* const log = ranges().find(range);
          log != nullptr && log->server().wants_snapshot(step)) {
        const core::Packed image =
            snapshot_batch(recover_durable_state<typename Node::Durable>(step, log->records()));
        with_shard_log(step, range, [&](ShardLog& shard_log) { shard_log.compact(step, image); });
      }
      run_shard(step, range);
    }
  }
  // Stops or starts the shard as leadership demands, and lets it work if its log is ready.
  void run_shard(Step& step, RangeId number) {
    const ShardLog* const log = ranges().find(number);
    const bool leads = log != nullptr && log->server().is_leader();
    if (const auto* const shard = shards_.find(number);
        shard != nullptr && !(leads && shard->term() == log->server().term()))
      shards_.remove(step, number);
    if (!leads) return void(handing_over_.erase(number));
    if (shards_.find(number) == nullptr) {
      if (!log->is_caught_up_leader() || handing_over_.contains(number) ||
          shard_index(number) >= addresses_.size())
        return;
      step.log("runs " + core::part_name(Shards::kWord, number));
      shards_.add(step, number, {recover_shard(step, number), log->server().term()});
    }
    Shard<Node>& shard = *shards_.find(number);
    if (shard.phase() == Phase::ready && shard.inbox_size() > 0)
      shards_.with_part(step, number, [&](auto& item) { item.process_inbox(step); });
    if (shard.phase() == Phase::ready && shard.has_output() &&
        !replicate_shard_output(step, number))
      return;
    if (shard.phase() != Phase::syncing || log->is_syncing()) return;
    for (const DeferredMessage& message : shard.end_sync()) send(step, number, message);
    step.set_timer(TimerKind::resume, number, core::Duration{});
  }
  // False: the log refused because of a handover. The shard is now ahead of its log, so it is
  // stopped.
  bool replicate_shard_output(Step& step, RangeId number) {
    bool taken = false;
    with_shard_log(step, number, [&](ShardLog& log) {
      taken = log.replicate_or_confirm_leader(step, shards_.find(number)->begin_sync());
    });
    commit_new_records(step, number);  // A lone copy commits at once.
    if (taken) return true;
    shards_.remove(step, number);
    handing_over_.insert(number);
    step.set_timer(TimerKind::revive, number, settings_.log_settings().raft.election_timeout.high);
    return false;
  }
  void send(Step& step, RangeId from, const DeferredMessage& deferred) const {
    if (deferred.to == core::kNobody)
      return step.refuse("drops a message to node 0, which only a forged log entry can name");
    const auto shard = shard_at(deferred.to, addresses_);
    if (!shard) return deferred.send(step);
    Node::Messages::find(deferred.type, [&]<class M>(std::type_identity<M>) {
      step.send(leader_of(*shard), ShardEnvelope<M>{*shard, addresses_[shard_index(from)],
                                                    core::decode<M>(deferred.bytes)});
    });
  }

  core::Roster roster_;
  std::vector<core::NodeId> addresses_;  // Of the shards.
  Settings settings_;
  // Shards that are not started again before their `revive` timer.
  std::set<RangeId> handing_over_;
};

}  // namespace replicated
