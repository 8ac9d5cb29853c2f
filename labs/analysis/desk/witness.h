// Listens to the events of a world that runs a transaction script, and builds the script's result from them.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/desk/run.h"
#include "labs/engine/record/event.h"

namespace desk {

// The time between two steps.
constexpr core::Duration kMoment = std::chrono::milliseconds(100);
constexpr core::Duration moment_of(std::size_t step) { return kMoment * (step + 1); }

class Witness : public record::Listener {
 public:
  // `nodes`: the database, and then a client for each transaction.
  Witness(const Script& script, std::vector<record::NodeInfo> nodes);
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  void begin(core::Time start) { start_ = start; }
  void end_moment();
  Result result();

 private:
  void take(const transactions::Insides& shown);
  void take(std::size_t who, const transactions::TransactionInsides& shown);
  void take(std::size_t who, const transactions::TransactionReply& reply);
  std::size_t who(core::NodeId client) const { return client - nodes_[1].id; }
  std::string named(const std::string& name) const;  // Maps the database's name for a transaction to `T1`.

  const Script& script_;
  std::vector<record::NodeInfo> nodes_;
  std::vector<std::vector<std::size_t>> own_;  // By transaction, its steps.
  core::Time start_{};                         // kStart: the transactions have not begun.
  std::size_t now_ = 0;                        // The current step.
  record::NameId reply_ = 0;
  std::map<std::uint64_t, std::string> writers_;  // By operation.
  std::map<std::string, std::string> names_;      // Keyed by the database's names.
  transactions::Insides last_;
  Result result_;
};

// What the transactions saw, for labs/analysis/check/isolation.
check::History history_of(const Script& script, const Result& result);

}  // namespace desk
