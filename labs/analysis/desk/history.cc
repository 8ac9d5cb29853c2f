// The history of a script's transactions, for the isolation checker. Each write is a uniquely named
// version, such as `11 of T1`, so that it is clear which one a read saw. The initial value is nil,
// and so is known to be the oldest. A scan is a predicate read, plus a read of each key that it
// found.
#include <algorithm>
#include <set>

#include "labs/analysis/desk/script_observer.h"
#include "mechanisms/core/text.h"

namespace desk {
namespace {

std::string quoted_word(const std::string& word) { return "\"" + word + "\""; }

class VersionNames {
 public:
  VersionNames(const Script& script, const ScriptResult& result)
      : script_(script), result_(result) {}

  // `11 of T1`, `add 1 of T1`, and `add 1 of T1 (2)` for the second such step.
  std::string version_written_by(std::size_t step) const {
    const Step& write_step = script_.steps[step];
    const auto tokens = core::split_words(write_step.words);
    const auto earlier =
        std::count(script_.steps.begin(), script_.steps.begin() + static_cast<std::ptrdiff_t>(step),
                   write_step);
    return (tokens[0] == "put" ? "" : tokens[0] + " ") + tokens[2] + " of " +
           transaction_name(write_step.who) +
           (earlier == 0 ? "" : " (" + std::to_string(earlier + 1) + ")");
  }

  // The database tells only which transaction wrote a value. It was that transaction's last write
  // of the key before the read.
  std::string version_read_by(std::size_t step, const ReadValue& found) const {
    std::string version = "nil";
    for (std::size_t i = 0; i < script_.steps.size(); ++i) {
      const auto tokens = core::split_words(script_.steps[i].words);
      if (tokens.size() != 3 || tokens[1] != found.key ||
          transaction_name(script_.steps[i].who) != found.by)
        continue;
      const bool same_transaction = script_.steps[i].who == script_.steps[step].who;
      const bool before =
          same_transaction ? i < step : result_.steps[i].ended <= result_.steps[step].ended;
      if (before && result_.steps[i].state == StepResult::State::done)
        version = quoted_word(version_written_by(i));
    }
    return version;
  }

 private:
  const Script& script_;
  const ScriptResult& result_;
};

// One transaction in EDN: all its steps, or only its writes.
std::string transaction_edn(const Script& script, const ScriptResult& result,
                            const VersionNames& versions, std::size_t who) {
  std::string text;
  const auto add = [&](const char* does, const std::string& key, const std::string& value) {
    text += (text.empty() ? "[" : " [") + std::string(does) + " " + quoted_word(key) + " " + value +
            "]";
  };
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    if (script.steps[i].who != who || result.steps[i].state != StepResult::State::done) continue;
    const auto tokens = core::split_words(script.steps[i].words);
    const auto& found = result.steps[i].found;
    if (tokens.size() == 3) add(":w", tokens[1], quoted_word(versions.version_written_by(i)));
    if (tokens.size() != 2 || tokens[0] == "require") continue;
    std::string keys;
    for (const ReadValue& read_value : found)
      keys += (keys.empty() ? "" : " ") + quoted_word(read_value.key);
    if (tokens[0] == "scan") add(":scan", tokens[1], "[" + keys + "]");
    else if (found.empty()) add(":r", tokens[1], "nil");
    for (const ReadValue& read_value : found)
      add(":r", read_value.key, versions.version_read_by(i, read_value));
  }
  return "[" + text + "]";
}

}  // namespace

check::History history_of(const Script& script, const ScriptResult& result) {
  const VersionNames versions(script, result);
  check::History history;
  std::set<std::size_t> begun;
  for (std::size_t i = 0; i < script.steps.size(); ++i) {
    const std::size_t who = script.steps[i].who;
    const std::string edn = transaction_edn(script, result, versions, who);
    if (begun.insert(who).second)
      history.begin({who + 1, who + 1, core::Function::txn, "", edn, ""});
    for (std::size_t other : begun) {
      const TransactionResult& t = result.transactions[other];
      if (t.state == TransactionResult::State::open || t.ended != i) continue;
      const bool committed = t.state == TransactionResult::State::committed;
      history.end({other + 1, committed ? core::Outcome::ok : core::Outcome::failed,
                   committed ? std::optional(transaction_edn(script, result, versions, other))
                             : std::nullopt});
    }
  }
  return history;
}

}  // namespace desk
