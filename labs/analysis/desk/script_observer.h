// Listens to the events of a world that runs a transaction script, and builds the script's result
// from them.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "labs/analysis/desk/run_script.h"
#include "labs/engine/record/event.h"

namespace desk {

// The time between two steps.
constexpr core::Duration kMoment = std::chrono::milliseconds(100);
constexpr core::Duration step_time(std::size_t step) { return kMoment * (step + 1); }

class ScriptObserver : public record::Listener {
 public:
  // `nodes`: the database, and then a client for each transaction.
  ScriptObserver(const Script& script, std::vector<record::NodeInfo> nodes);
  void on_name(record::NameId id, std::string_view name) override;
  void on_event(const record::Event& event, core::BytesView body) override;
  void begin(core::Time start) { start_ = start; }
  void finish_step();
  ScriptResult result();

 private:
  void observe(const transactions::Insides& shown);
  void observe(std::size_t who, const transactions::TransactionInsides& shown);
  void observe(std::size_t who, const transactions::TransactionReply& reply);
  std::size_t transaction_index(core::NodeId client) const { return client - nodes_[1].id; }
  // Maps the database's name for a transaction to `T1`.
  std::string to_script_transaction_name(const std::string& name) const;

  const Script& script_;
  std::vector<record::NodeInfo> nodes_;
  std::vector<std::vector<std::size_t>> steps_by_transaction_;  // By transaction, its steps.
  core::Time start_{};            // kStart: the transactions have not begun.
  std::size_t current_step_ = 0;  // The current step.
  record::NameId reply_ = 0;
  std::map<std::uint64_t, std::string> writers_;  // By operation.
  std::map<std::string, std::string> names_;      // Keyed by the database's names.
  transactions::Insides last_;
  ScriptResult result_;
};

// What the transactions saw, for labs/analysis/check/isolation.
check::History history_of(const Script& script, const ScriptResult& result);

}  // namespace desk
