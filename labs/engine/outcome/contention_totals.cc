#include "labs/engine/outcome/contention_totals.h"

#include "labs/engine/catalog/kinds.h"

namespace outcome {
namespace {

// A failed call may never have left its caller. An account that does not measure nodes knows only the answers.
std::uint64_t calls_to(const std::string& store, const Outcome& outcome) {
  std::uint64_t received = 0, answered = 0;
  for (const NodeLoad& node : outcome.nodes)
    if (node.group == store) received += node.calls;
  for (const Connection& calls : outcome.connections)
    if (calls.callee == store) answered += calls.calls - calls.failed;
  return std::max(received, answered);
}

}  // namespace

void ContentionTotals::on_waits(const Members::Node& node, double count, double ms_each,
                                Totals& totals) {
  add(node, kWaits, count, totals);
  add(node, kWaitedMs, count * bounded_count(ms_each), totals);
}

void ContentionTotals::on_conflicts(const Members::Node& node, double count, Totals& totals) {
  add(node, kConflicts, count, totals);
}

void ContentionTotals::add(const Members::Node& node, Column column, double amount,
                           Totals& totals) {
  if (node.kind == nullptr || !node.kind->has_local_store) return;
  const auto [first, is_new] = first_columns_.try_emplace(node.group);
  if (is_new) first->second = totals.add_columns(kColumns);
  totals[first->second + column] += amount;
}

std::vector<Contention> ContentionTotals::between(const Totals::Reading& before,
                                                  const Totals::Reading& after,
                                                  const Outcome& outcome,
                                                  const Members& members) const {
  std::vector<Contention> all;
  for (const auto& [group, first] : first_columns_) {
    Contention rows{.store = members.group_name(group),
                    .conflicts = after.count_since(before, first + kConflicts),
                    .waits = after.count_since(before, first + kWaits),
                    .waited_ms = after[first + kWaitedMs] - before[first + kWaitedMs]};
    rows.attempts = rows.conflicts + calls_to(rows.store, outcome);
    // A share of very few attempts would say nothing.
    if (constexpr std::uint64_t kFew = 3; rows.conflicts + rows.waits > kFew) all.push_back(rows);
  }
  return all;
}

}  // namespace outcome
