// The ten anomalies that distinguish isolation levels (those tested by Kleppmann's Hermitage). Each has a script that provokes
// it, and the reads that prove it happened.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "labs/analysis/desk/run.h"

namespace desk {

struct Anomaly {
  std::string_view name, title;  // `G2-item`, `Write skew`
  std::string_view help;
  std::string_view script;
  // A step, from 1, that shows the anomaly if it reads this and its transaction commits.
  struct Sign {
    std::size_t step;
    std::string_view found;
  };
  std::vector<Sign> signs;
};

const std::vector<Anomaly>& anomalies();
const Anomaly* find_anomaly(std::string_view name);  // Null if not found.
bool happened(const Anomaly& anomaly, const Script& script, const Result& result);

struct Cell {
  bool happened = false;
  std::string prevented_by;  // `T2 aborts`, `T2 waits`; empty: only the values read differ.
};
// Actually runs the script.
Cell cell(const Anomaly& anomaly, const Level& level);

}  // namespace desk
