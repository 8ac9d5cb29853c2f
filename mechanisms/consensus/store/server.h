// A server of a replicated key-value store: a consensus protocol orders the clients' commands, and
// the store applies them. Any protocol that implements consensus::Agreement works
// (mechanisms/consensus/agreement.h). Use this as the model for anything else that needs consensus.
//
//   using Server = consensus::StoreServer<raft::Server>;
//
// Guarantees, in addition to those of the protocol:
//   1. All servers have identical stores after the same command.
//   2. With sessions, no command is applied twice, however often its client retries.
// invariants.h checks both after every step.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/consensus/store/requests.h"
#include "mechanisms/consensus/store/store.h"
#include "mechanisms/core/parts.h"
#include "mechanisms/interfaces/store/key_facts.h"
#include "mechanisms/interfaces/store/perform.h"

namespace consensus {

template <class Server>
class StoreInvariants;  // invariants.h

struct StoreFlaws {
  bool no_sessions{};
  FIELDS(StoreFlaws, no_sessions)
  static constexpr std::array kDeclared{
      core::Setting{"no_sessions", "", "", "", "Applies a retried command again."}};
};
struct StoreSettings {
  std::uint32_t max_sessions = 1024;
  StoreFlaws flaws;
  FIELDS(StoreSettings, max_sessions, flaws)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"max_sessions", "1", "1000000", "sessions",
                    "Maximum number of client sessions; the one idle longest is evicted. The "
                    "leader's value applies to all servers."}};
};

template <Agreement Server>
class StoreServer {
  core::Parts<Server, ""> server_;  // One.

 public:
  static constexpr std::tuple kParts{&StoreServer::server_};
  struct Durable : core::NoDurableState {
    core::DurableParts<Server, ""> server;
    static constexpr std::tuple kParts{&Durable::server};
  };
  using Messages = core::Types<ClientRequest>;
  using Timers = core::Types<>;
  using Commands = core::Types<Command, Split, InitRange, Freeze, Absorb>;
  struct Settings {
    typename Server::Settings agreement;
    StoreSettings store;
    FIELDS(Settings, agreement, store)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  using Insides = typename Server::Insides;
  using Invariants = StoreInvariants<Server>;
  using Step = core::Step;
  static constexpr auto& kAdminCommands = Server::kAdminCommands;
  static constexpr auto& kMetrics = Server::kMetrics;
  static constexpr std::string_view kLeadingRole = Server::kLeadingRole,
                                    kEpochWord = Server::kEpochWord;

  // `founders`: extra constructor arguments for the protocol's server.
  template <class... Founders>
  StoreServer(const core::Roster& roster, const Settings& settings, Durable durable,
              Shape shape = {}, const Founders&... founders)
      : id_(roster.self), settings_(settings.store), store_(std::move(shape), roster.initial_data) {
    server_.add_recovered(0,
                          Server(roster, settings.agreement, durable.server.take(0), founders...));
  }
  void start(Step& step) {
    server_.start(step);
    drain_notifications(step);
  }
  void on_message(Step& step, core::NodeId from, const ClientRequest& m) {
    const Client client{from, m.command.session, m.command.serial};
    const ProposeResult taken = core::is_lookup(m.command.function)
                                    ? read(step, client, m.command)
                                    : propose(step, client, m.command);
    if (!taken) return answer(step, client, {Status::not_leader, {}}, taken.instead);
    drain_notifications(step);
  }
  void on_part(Step& step, core::Parts<Server, "">&, std::uint64_t) { drain_notifications(step); }
  void on_settings(Step& step, const Settings& settings) {
    settings_ = settings.store;
    server_.with_part(step, 0,
                      [&](Server& server) { server.on_settings(step, settings.agreement); });
  }
  std::string on_admin_command(Step& step, std::string_view command_line) {
    std::string refused;
    server_.with_part(
        step, 0, [&](Server& server) { refused = server.on_admin_command(step, command_line); });
    drain_notifications(step);
    return refused;
  }
  // For the owning node: submit a command, and collect the replies to earlier ones, which may
  // arrive much later.
  void submit(Step& step, Command command) {
    on_message(step, id_, ClientRequest{std::move(command)});
  }
  std::vector<ClientReply> drain_replies() { return std::exchange(answers_, {}); }
  Insides insides() const {
    Insides shown = server().insides();
    shown.keys = store_.key_count();
    shown.entries.reserve(shown.newest.size());
    for (Index end = server().last() + 1, i = end - shown.newest.size(); i < end; ++i)
      shown.entries.push_back(lines_[i % kLines].text);
    return shown;
  }
  core::RoleInfo role_info() const { return server().role_info(); }
  void list_rows(storage::Listing& rows) const { store_.list_rows(rows); }

  // For a node that holds many ranges, each with its own server (ranges.h).
  static Durable durable_from_log(typename Server::Durable log) {
    Durable durable;
    durable.server.all.emplace(0, std::move(log));
    return durable;
  }
  void propose_range_change(Step& step, core::Packed change) {
    server_.with_part(step, 0, [&](Server& server) { server.propose(step, std::move(change)); });
    drain_notifications(step);
  }
  std::vector<NewRange> take_new_ranges() { return std::exchange(made_, {}); }
  const Shape& shape() const { return store_.shape(); }
  core::Bytes state() const { return core::encode(store_); }
  std::string median_point() const { return store_.median_point(); }
  std::size_t key_count() const { return store_.key_count(); }

  const Server& server() const { return *server_.find(0); }
  const Store& store() const { return store_; }
  friend bool operator==(const StoreServer&, const StoreServer&) = default;

 private:
  // A client waiting for a reply.
  struct Client {
    core::NodeId node = core::kNobody;
    std::uint64_t session = 0, serial = 0;
    friend bool operator==(const Client&, const Client&) = default;
  };
  struct PendingRead {
    Client client;
    Command command;
    friend bool operator==(const PendingRead&, const PendingRead&) = default;
  };

  ProposeResult read(Step& step, const Client& client, const Command& command) {
    ProposeResult taken;
    reads_[++last_read_] = {client, command};
    server_.with_part(step, 0, [&](Server& server) { taken = server.read(step, last_read_); });
    if (!taken) reads_.erase(last_read_);
    return taken;
  }
  ProposeResult propose(Step& step, const Client& client, Command command) {
    ProposeResult taken;
    command.max_sessions = settings_.max_sessions;
    server_.with_part(step, 0, [&](Server& server) { taken = server.propose(step, command); });
    if (taken) waiting_.insert_or_assign(waiting_.end(), taken.index, client);
    return taken;
  }

  // The last entries are displayed after every step, so decode each only once.
  void decode_log_tail(Step& step) {
    const Index last = server().last();
    for (Index i = std::max(server().compacted(), last < kLines ? 0 : last - kLines) + 1; i <= last;
         ++i) {
      LogLine& line = lines_[i % kLines];
      if (line.index == i && line.epoch == server().epoch(i)) continue;
      const core::Packed* const entry = server().command(i);
      const Command* const command = entry != nullptr ? unpacker_.unpack(*entry) : nullptr;
      line = {
          i, server().epoch(i),
          command ? clients::format_write(command->function, command->key, command->value) : ""};
      if (command) clients::report_proposed(step, *command, store_.rows(), i);
      else step.report_proposed("", "", i);
    }
  }

  // Handles the protocol's notifications after any input to it.
  void drain_notifications(Step& step) {
    decode_log_tail(step);
    for (const auto& news : server_.find(0)->drain_notifications())
      std::visit([&](const auto& item) { on_notification(step, item); }, news);
    // Snapshot after a split so that a restart never replays it: the new range may have moved away
    // by then.
    if (std::exchange(reshaped_, false) || server().wants_snapshot(step))
      server_.with_part(step, 0,
                        [&](Server& server) { server.compact(step, core::encode(store_)); });
  }
  void on_notification(Step& step, const DecidedCommand& news) {
    Result result{Status::expired, {}};
    if (const Command* const command = unpacker_.unpack(news.command)) {
      const std::uint64_t applied = store_.applied_count();
      result = store_.apply(step, *command, settings_.flaws.no_sessions);
      // A put that was no retry needs no lookup.
      if (command->function == Function::put && store_.applied_count() > applied)
        step.report_stored(command->key, command->value, news.index);
      else clients::report_applied(step, *command, store_.rows(), news.index);
    } else if (try_apply_reshape(news)) {
      reshaped_ = true;
      storage::reload(step);
    } else {  // An undecodable entry is the same on all servers, and they all skip it.
      step.refuse("entry " + std::to_string(news.index) + " is not a command");
    }
    if (const auto client = waiting_.extract(news.index))
      answer(step, client.mapped(), std::move(result), id_);
  }
  bool try_apply_reshape(const DecidedCommand& news) {
    std::optional<std::vector<core::NodeId>> nodes;
    if constexpr (requires { server().members_as_of(news.index); })
      nodes = server().members_as_of(news.index);
    try {
      return consensus::apply_shape_command(store_, news.command, nodes, made_);
    } catch (const core::Malformed&) {
      return false;
    }
  }
  void on_notification(Step& step, const RestoredSnapshot& news) {
    try {
      store_.replace(step, core::decode<Store>(news.state));
    } catch (const core::Malformed&) {
      store_ = {};
      step.refuse("the snapshot cannot be read: starting with an empty store");
    }
  }
  void on_notification(Step& step, const ReadReady& news) {
    const auto read = reads_.extract(news.read);
    if (!read) return;
    storage::look_up(step, read.mapped().command.key);
    answer(step, read.mapped().client, store_.query(read.mapped().command), id_);
  }
  // Waiting clients can retry at another server immediately. Their writes may still commit;
  // sessions prevent duplicates.
  void on_notification(Step& step, const LeadershipLost& news) {
    for (const auto& [index, client] : std::exchange(waiting_, {}))
      answer(step, client, {Status::not_leader, {}}, news.leader);
    for (const auto& [number, read] : std::exchange(reads_, {}))
      answer(step, read.client, {Status::not_leader, {}}, news.leader);
  }
  void answer(Step& step, const Client& client, Result result, core::NodeId leader) {
    ClientReply reply{client.session, client.serial, std::move(result), leader};
    // The request came from the owner.
    if (client.node == id_) answers_.push_back(std::move(reply));
    else step.send(client.node, reply);
  }

  static constexpr std::size_t kLines = 8;  // The number of entries displayed.
  struct LogLine {
    Index index = 0;
    std::uint64_t epoch = 0;
    std::string text;
    friend bool operator==(const LogLine&, const LogLine&) = default;
  };

  core::NodeId id_;
  StoreSettings settings_;
  Store store_;
  CommandUnpacker unpacker_;
  std::map<Index, Client> waiting_;  // By the log index of their command.
  std::map<std::uint64_t, PendingRead> reads_;
  std::uint64_t last_read_ = 0;
  std::vector<ClientReply> answers_;   // Not yet taken by the owner.
  std::array<LogLine, kLines> lines_;  // Ring buffer, by log index.
  std::vector<NewRange> made_;         // Not yet taken by the owner.
  bool reshaped_ = false;
};

}  // namespace consensus
