// The ten anomalies that distinguish isolation levels (those tested by Kleppmann's Hermitage). Each
// has a script that provokes it, and the reads that prove it happened.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "labs/analysis/desk/run_script.h"

namespace desk {

struct Anomaly {
  std::string_view name, title;  // `G2-item`, `Write skew`
  std::string_view help;
  std::string_view script;
  // A step, from 1, that shows the anomaly if it reads this and its transaction commits.
  struct Evidence {
    std::size_t step;
    std::string_view found;
  };
  std::vector<Evidence> signs;
};

const std::vector<Anomaly>& anomalies();
const Anomaly* find_anomaly(std::string_view name);  // Null if not found.
bool anomaly_occurred(const Anomaly& anomaly, const Script& script, const ScriptResult& result);

struct AnomalyOutcome {
  bool happened = false;
  std::string prevented_by;  // `T2 aborts`, `T2 waits`; empty: only the values read differ.
};
// Actually runs the script.
AnomalyOutcome try_anomaly(const Anomaly& anomaly, const IsolationLevel& level);

}  // namespace desk
