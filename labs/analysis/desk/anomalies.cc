#include "labs/analysis/desk/anomalies.h"

#include <algorithm>

namespace desk {
namespace {

using State = TransactionResult::State;

std::string describe_abort(const ScriptResult& result) {
  for (std::size_t i = 0; i < result.transactions.size(); ++i)
    if (result.transactions[i].state == State::aborted &&
        !result.transactions[i].why.ends_with("rolled back"))
      return transaction_name(i) + " aborts";
  return "";
}

std::string describe_waits(const Script& script, const ScriptResult& result) {
  for (std::size_t i = 0; i < result.steps.size(); ++i)
    if (!result.steps[i].waited_for.empty())
      return transaction_name(script.steps[i].who) + " waits";
  return "";
}

}  // namespace

const std::vector<Anomaly>& anomalies() {
  static const std::vector<Anomaly> table = {
      {"G0",
       "Dirty write",
       "Two transactions write the same two keys, and one key ends up with the value of each.",
       "given x 10 y 20\nT1 put x 11\nT2 put x 12\nT2 put y 22\nT1 put y 21\nT1 commit\nT2 "
       "commit\nT3 get x\nT3 get y\nT3 "
       "commit\n",
       {{7, "12"}, {8, "21"}}},
      {"G1a",
       "Aborted read",
       "T2 reads a value that is then rolled back.",
       "given x 10\nT1 put x 101\nT2 get x\nT1 rollback\nT2 get x\nT2 commit\n",
       {{2, "101"}}},
      {"G1b",
       "Intermediate read",
       "T2 reads a value that T1 replaces before it commits.",
       "given x 10\nT1 put x 101\nT2 get x\nT1 put x 11\nT1 commit\nT2 get x\nT2 commit\n",
       {{2, "101"}}},
      {"G1c",
       "Circular information flow",
       "Each of two transactions reads what the other one has written.",
       "given x 10 y 20\nT1 put x 11\nT2 put y 22\nT1 get y\nT2 get x\nT1 commit\nT2 commit\n",
       {{3, "22"}, {4, "11"}}},
      {"OTV",
       "Vanishing transaction",
       "T3 sees that T2 has replaced what T1 wrote to x, and still reads T1's value of y.",
       "given x 10 y 20\nT1 put x 11\nT1 put y 19\nT2 put x 12\nT1 commit\nT3 get x\nT3 get y\nT2 "
       "put y 18\nT2 commit\nT3 "
       "commit\n",
       {{5, "12"}, {6, "19"}}},
      {"PMP",
       "Phantom",
       "T1 reads the same range twice, and finds a key that was not there before.",
       "given x1 10 x2 20\nT1 scan x\nT2 put x3 30\nT2 commit\nT1 scan x\nT1 commit\n",
       {{1, "x1=10 x2=20"}, {4, "x1=10 x2=20 x3=30"}}},
      {"P4",
       "Lost update",
       "Both transactions read 10 and write 11. There were two increments, but the result is 11.",
       "given x 10\nT1 get x\nT2 get x\nT1 change x 1\nT2 change x 1\nT1 commit\nT2 commit\n",
       {{1, "10"}, {2, "10"}}},
      {"G-single",
       "Read skew",
       "T1 reads x from before T2's change, and y from after it.",
       "given x 10 y 20\nT1 get x\nT2 put x 12\nT2 put y 18\nT2 commit\nT1 get y\nT1 commit\n",
       {{1, "10"}, {5, "18"}}},
      {"G2-item",
       "Write skew",
       "Both read x and y, and each changes one of them. Neither sees the other's change.",
       "given x 1 y 1\nT1 get x\nT1 get y\nT2 get x\nT2 get y\nT1 put x 0\nT2 put y 0\nT1 "
       "commit\nT2 commit\n",
       {{2, "1"}, {3, "1"}}},
      {"G2",
       "Write skew with phantoms",
       "Both read a range and then add a key to it. Neither sees the other's key.",
       "given x1 10\nT1 scan x\nT2 scan x\nT1 put x2 30\nT2 put x3 42\nT1 commit\nT2 commit\n",
       {{1, "x1=10"}, {2, "x1=10"}}},
  };
  return table;
}

const Anomaly* find_anomaly(std::string_view name) {
  const auto& table = anomalies();
  const auto it = std::find_if(table.begin(), table.end(),
                               [&](const Anomaly& anomaly) { return anomaly.name == name; });
  return it == table.end() ? nullptr : &*it;
}

bool anomaly_occurred(const Anomaly& anomaly, const Script& script, const ScriptResult& result) {
  return std::all_of(
      anomaly.signs.begin(), anomaly.signs.end(), [&](const Anomaly::Evidence& sign) {
        const Step& step = script.steps.at(sign.step - 1);
        return result.transactions.at(step.who).state == State::committed &&
               format_read_values(step, result.steps.at(sign.step - 1)) == sign.found;
      });
}

AnomalyOutcome try_anomaly(const Anomaly& anomaly, const IsolationLevel& level) {
  const Script script = parse_script(anomaly.script);
  const ScriptResult result = run_script(script, level);
  if (anomaly_occurred(anomaly, script, result)) return {true, ""};
  const std::string aborts = describe_abort(result);
  return {false, aborts.empty() ? describe_waits(script, result) : aborts};
}

}  // namespace desk
