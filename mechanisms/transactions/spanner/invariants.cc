#include "mechanisms/transactions/spanner/invariants.h"

#include <algorithm>

namespace spanner {
namespace {

// One leader's copy of each range, from the first key to the last, and a timestamp up to which all
// of them are complete.
struct ConsistentCut {
  std::vector<const TabletState*> ranges;  // None: some keys have no leader just now.
  Timestamp at = ~Timestamp{0};
};

ConsistentCut find_consistent_cut(std::span<const Spanner* const> nodes) {
  std::map<std::string, std::pair<const TabletState*, Timestamp>> by_start;
  for (const Spanner* const node : nodes) {
    if (node == nullptr) continue;
    for (const auto& [range, complete] : node->resolved_timestamps()) {
      const TabletState& data = node->ranges().find(range)->data();
      // A deposed leader may not know it yet. It is right about the past, but the other one knows
      // more.
      if (auto& best = by_start[data.shape().span.from];
          best.first == nullptr || best.second < complete)
        best = {&data, complete};
    }
  }
  ConsistentCut cut;
  for (auto it = by_start.find(""); it != by_start.end();) {
    const auto [data, complete] = it->second;
    cut.ranges.push_back(data);
    cut.at = std::min(cut.at, complete);
    if (data->shape().span.until.empty()) return cut;
    it = data->shape().span.until > it->first ? by_start.find(data->shape().span.until)
                                              : by_start.end();
  }
  return {};
}

}  // namespace

std::string Invariants::check_sum(std::span<const Spanner* const> nodes) {
  constexpr std::size_t kSteps = 100;  // At least; with more to add up it is done less often.
  until_sum_ = kSteps;
  const ConsistentCut cut = find_consistent_cut(nodes);
  std::int64_t sum = 0, expected = 0;
  for (const TabletState* const data : cut.ranges) {
    if (cut.at < data->gc_horizon()) return "";
    const auto& keys = data->version_store().keys();
    for (auto it = keys.lower_bound("a"); it != keys.end() && it->first[0] == 'a';
         ++it, ++until_sum_)
      if (is_account(it->first) && data->shape().serves_key(it->first))
        __builtin_add_overflow(sum, parse_balance(data->read(it->first, cut.at).value), &sum);
    for (const auto& [id, amount] : data->deposits())
      if (const Outcome* const outcome = data->outcome(id);
          outcome != nullptr && outcome->commit && outcome->at <= cut.at)
        __builtin_add_overflow(expected, amount, &expected);
    __builtin_add_overflow(expected, data->settled_deposit_total(), &expected);
    until_sum_ += data->deposits().size();
  }
  if (sum == expected) return "";
  return "The sum of all accounts changes only by what transactions add: over all ranges it is " +
         std::to_string(sum) + " and should be " + std::to_string(expected);
}

std::string Invariants::after(std::span<const Spanner* const> nodes, std::size_t stepped) {
  decisions_checked_.resize(nodes.size());
  const Spanner* const node = nodes[stepped];
  if (node == nullptr) {
    decisions_checked_[stepped].clear();
    return "";
  }
  for (const RangeId range : node->ranges().range_ids()) {
    const TabletState& data = node->ranges().find(range)->data();
    std::uint64_t& checked = decisions_checked_[stepped][range];
    // A snapshot resets the count.
    checked = data.outcome_count() < checked ? 0 : checked;
    for (checked = std::max(
             checked, data.outcome_count() -
                          std::min<std::uint64_t>(data.outcome_count(), TabletState::kRemembered));
         checked < data.outcome_count(); ++checked) {
      const auto& [id, commit] = data.recent_outcome(checked);
      if (const auto [it, fresh] = outcomes_.emplace(id, commit); it->second != commit)
        return "Atomicity: range " + std::to_string(range) + " has " +
               (commit ? "committed" : "aborted") + " a transaction that another range has " +
               (commit ? "aborted" : "committed");
    }
  }
  while (outcomes_.size() > kWatched) outcomes_.erase(outcomes_.begin());
  return until_sum_-- == 0 ? check_sum(nodes) : "";
}

}  // namespace spanner
