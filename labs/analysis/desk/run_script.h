// Runs a script of transactions against a real database node in a simulated world, and reports each
// step's result: what was read, which transaction waited for which, and which was aborted and why.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "labs/analysis/check/history.h"
#include "labs/analysis/desk/script.h"
#include "mechanisms/transactions/database/database.h"

namespace desk {

struct IsolationLevel {
  std::string_view name, title;
  const char *control, *isolation;  // The database's setting values.
};
// Weakest first.
inline constexpr std::array<IsolationLevel, 5> kLevels{
    {{"read-uncommitted", "Read uncommitted", "mvcc", "read-uncommitted"},
     {"read-committed", "Read committed", "mvcc", "read-committed"},
     {"snapshot", "Snapshot", "mvcc", "snapshot"},
     {"serializable", "Serializable", "mvcc", "serializable"},
     {"locking", "Two-phase locking", "locking", "serializable"}}};

struct ReadValue {
  std::string key, value;
  std::string by;  // The writer, such as `T2`; empty: the initial value.
};

struct StepResult {
  enum class State : std::uint8_t {
    done,
    waiting,  // Still waiting for a lock at the end.
    aborted,  // Its transaction was aborted by this step, or while it waited.
    not_run,  // Its transaction had already ended.
  };
  State state = State::not_run;
  std::size_t began = 0, ended = 0;  // As step positions in the script.
  std::string waited_for;            // `T1`; empty: it did not have to wait.
  std::vector<ReadValue> found;      // For a step that reads.
};

struct TransactionResult {
  enum class State : std::uint8_t { open, committed, aborted };
  State state = State::open;
  std::size_t ended = 0;
  std::string why;  // The reason for an abort.
};

// The state of the database after a step, using the script's names.
struct DatabaseSnapshot {
  std::vector<core::LockRow> locks;
  std::vector<transactions::KeyInsides> keys;
};

struct ScriptResult {
  std::vector<StepResult> steps;
  std::vector<TransactionResult> transactions;
  std::vector<DatabaseSnapshot> moments;
  check::History history;  // Input for the anomaly checks in labs/analysis/check/isolation.
};

// Throws BadScript.
ScriptResult run_script(const Script& script, const IsolationLevel& level);

// `10`, `x1=10 x2=20` or `nothing` for a step that reads; empty for other steps.
std::string format_read_values(const Step& step, const StepResult& result);

}  // namespace desk
