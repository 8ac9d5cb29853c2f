// What users ask for: the requests that they draw, and those that a person types.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/serving/users_settings.h"

namespace serving {

class RequestMix {
 public:
  struct Draw {
    clients::KvOperation operation;
    // For the get of a read-modify-write: the put or cas that follows.
    std::optional<Function> then{};
  };
  static constexpr auto kCommands = clients::operation_commands_with(
      core::AdminCommand{
          "txn STATEMENT ..",
          "In a database: run a transaction of get K, list K, put K V, append K V, add K N (the "
          "database adds), change K N (write what it has read of K, plus N), scan P (all keys that "
          "begin with P), require N (roll back unless what it read adds up to N), expect K V (roll "
          "back unless K holds V), at TIME (wait until so long after the beginning), rollback. "
          "Begin "
          "with as-of TIME to read the past: 2s is 2 s into the run, -2s is 2 s ago."},
      core::AdminCommand{"find V", "Find the rows that have this value."},
      core::AdminCommand{"call ENDPOINT KEY VALUE",
                         "Call an endpoint. The key and the value are optional."},
      core::AdminCommand{"put-many COUNT BYTES",
                         "Write COUNT keys of BYTES each in one transaction."},
      core::AdminCommand{"scan FROM UNTIL", "Read all keys in a range."},
      core::AdminCommand{"surge RATE KEY ..",
                         "Make RATE more requests per second, for these keys or else the usual "
                         "ones. With `put` before the keys, all are writes. `on NODE` at the end "
                         "marks that node as overloaded. `surge off` stops."},
      core::AdminCommand{
          "flood NODE RATE",
          "Send one node RATE requests per second, ignoring its answers. `flood off` stops."});

  RequestMix(const core::Roster& roster, const UsersSettings& settings);
  void set(const UsersSettings& before, const UsersSettings& settings);

  Draw draw(Step& step, const UsersSettings& settings);
  std::string new_value(Step& step, const UsersSettings& settings);
  // Returns what is wrong, or an empty string.
  std::string parse(const std::vector<std::string>& words, clients::KvOperation& into) const;
  bool supports(const clients::KvOperation& operation) const;
  friend bool operator==(const RequestMix&, const RequestMix&) = default;

 private:
  const std::string& draw_request_name(core::Rng& rng, const UsersSettings& settings) const;
  Draw draw_store_operation(Step& step, const UsersSettings& settings);
  std::string parse_call(const std::vector<std::string>& words, clients::KvOperation& into) const;

  core::Offer offer_;  // Of all connections together.
  std::vector<std::string> request_names_;
  clients::OperationGenerator source_;
  workload::KeyGenerator keys_;
  clients::TransactionMix transactions_;
  std::uint64_t transactions_drawn_ = 0;
};

}  // namespace serving
