// Database clients. They transfer money between accounts, read all accounts, append to lists, or
// run the user's transactions. Their history can be checked against isolation levels
// (labs/analysis/check/isolation). The rest is the generic client:
// mechanisms/traffic/clients/client.h.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "mechanisms/partitioning/table.h"
#include "mechanisms/traffic/clients/client.h"
#include "mechanisms/traffic/clients/leader_cache.h"
#include "mechanisms/traffic/clients/outcomes.h"
#include "mechanisms/transactions/database/messages.h"

namespace transactions {

// How a transfer computes the new balances.
enum class UpdateStyle : std::uint8_t {
  add,     // The database adds.
  change,  // The application reads, adds and writes the result.
};
constexpr auto names(UpdateStyle) { return std::array<std::string_view, 2>{"add", "change"}; }

struct ClientSettings {
  clients::LoadSettings load;
  double transfers = 0.5;
  double audits = 0.05;
  std::uint32_t accounts = 10;
  UpdateStyle update = UpdateStyle::change;
  bool range_cache = false;
  FIELDS(ClientSettings, load, transfers, audits, accounts, update, range_cache)
  static constexpr std::array kDeclared{
      core::Setting{"transfers", "0", "1", "",
                    "Share of transactions that move money from one account to another."},
      core::Setting{"audits", "0", "1", "", "Share of transactions that read all accounts."},
      core::Setting{"accounts", "2", "100", "accounts",
                    "Transactions use the accounts a1, a2, .. up to this one."},
      core::Setting{"update", "", "", "",
                    "Who adds to a balance: the database, or the application after reading it."},
      core::Setting{"range_cache", "", "", "",
                    "Fetch Spanner's table of ranges, and send each transaction to the leader of "
                    "its first key."}};
  // `key_skew` and `hot_keys` apply to accounts and to lists: k0 stands for the first of either.
  std::string conflict() const;
  core::LoadModel load_model(std::size_t) const { return {.source = load.source_model()}; }
};

class ClientProtocol : public clients::ProtocolBase {
 public:
  using Settings = ClientSettings;
  using Request = TransactionRequest;
  using Reply = TransactionReply;
  struct SessionState {
    std::uint64_t serial = 0;  // The serial of the last transaction.
    std::vector<Access> accesses;
    // The life that it is sent with, and the latest that it was ever sent with.
    std::uint64_t life = 0, latest_life = 0;
    friend bool operator==(const SessionState&, const SessionState&) = default;
  };
  using Session = clients::Session<SessionState>;
  struct Insides {
    std::uint64_t open{}, committed{}, aborted{}, unknown{};
    FIELDS(Insides, open, committed, aborted, unknown)
    friend core::Picture picture(const Insides& shown) {
      return clients::outcomes_picture(shown.committed, shown.aborted + shown.unknown);
    }
  };
  static constexpr std::array kAdminCommands{core::AdminCommand{
      "txn ACCESS ..",
      "Run a transaction of: get K, list K, put K V, append K V, add K N (the database adds), "
      "change K N (write what "
      "it has read of K, plus N), scan P (all keys that begin with P), require N (roll back unless "
      "what it read adds up to N), "
      "expect K V (roll back unless K holds V), at TIME (wait until so long after the beginning), "
      "rollback. "
      "Begin with as-of TIME to read the past: 2s is 2 s into the run, -2s is 2 s ago."}};
  static constexpr std::array kMetrics{&clients::kOperations, &clients::kFailed, &clients::kUnknown,
                                       &clients::kRetries, &clients::kLatency};
  static constexpr bool kFailureIsAnswer = false, kOwnWordsAreRecorded = true;

  ClientProtocol(const core::Roster& roster, const Settings& s)
      : settings(s), id_(roster.self), databases_(roster.servers()), leaders_(roster) {}
  void begin(core::Step& step, Session& session);
  core::NodeId target(core::Step& step, const Session& session) const;
  TransactionRequest request(const Session& session) const;
  bool matches_reply(const TransactionReply& m, const Session& session) const {
    return m.session == session.process && m.serial == session.own.serial;
  }
  clients::ReplyAction on_receive(core::Step& step, core::NodeId from, const TransactionReply& m,
                                  Session& session);
  bool can_retry(const Session& session);
  void on_table(const partitioning::Table& table) { table_ = table; }
  static std::string recorded_value(const Session& session) {
    return to_edn(session.own.accesses, session.operation);
  }
  clients::KvOperation draw(const Settings& now, core::Step& step,
                            clients::OperationGenerator& source, const Session&,
                            std::uint64_t life) const;
  std::optional<std::string> parse_command(const std::vector<std::string>& tokens,
                                           clients::KvOperation& into) const;
  bool supports(const clients::KvOperation& wants) const {
    return wants.function == core::Function::txn && !parse_accesses(wants.value).empty();
  }
  Insides insides(const clients::OperationCounts& counts) const {
    return {counts.open, counts.answered, counts.failed, counts.unknown};
  }
  friend bool operator==(const ClientProtocol&, const ClientProtocol&) = default;

  Settings settings;

 private:
  core::NodeId home_node(const Session& session) const;

  core::NodeId id_;
  std::vector<core::NodeId> databases_;
  std::map<core::NodeId, std::uint64_t> lives_;  // The last life that each database reported.
  clients::LeaderCache leaders_;
  // With `range_cache`. Empty: it has none, or it has led to a timeout.
  partitioning::Table table_;
  std::optional<core::Time> table_requested_at_;
};

struct Client : clients::Client<ClientProtocol> {
  using clients::Client<ClientProtocol>::Client;
  using Messages = core::Types<TransactionReply, partitioning::Table>;
  using clients::Client<ClientProtocol>::on_message;
  void on_message(Step&, core::NodeId, const partitioning::Table& m) { protocol_.on_table(m); }
};

}  // namespace transactions
