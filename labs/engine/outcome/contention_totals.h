// Counts the waits for rows and the conflicts that stores report.
#pragma once
#include <map>
#include <vector>

#include "labs/engine/outcome/members.h"
#include "labs/engine/outcome/totals.h"

namespace outcome {

class ContentionTotals {
 public:
  // These ignore a node that is no store, such as one that waits for a lock of a coordination service.
  void on_waits(const Members::Node& node, double count, double ms_each, Totals& totals);
  void on_conflicts(const Members::Node& node, double count, Totals& totals);

  // `outcome` has the connections and the nodes of the same stretch.
  std::vector<Contention> between(const Totals::Reading& before, const Totals::Reading& after,
                                  const Outcome& outcome, const Members& members) const;

 private:
  enum Column : std::size_t { kConflicts, kWaits, kWaitedMs, kColumns };

  void add(const Members::Node& node, Column column, double amount, Totals& totals);

  std::map<GroupId, std::size_t> first_columns_;
};

}  // namespace outcome
