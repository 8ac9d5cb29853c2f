#include "labs/analysis/check/convergence.h"

#include <algorithm>
#include <map>

#include "labs/analysis/check/object_model.h"

namespace check {
namespace {

using Kind = Action::Kind;
using Answer = Verdict::Answer;

bool is_write(const Operation& o, Model model) {
  const Kind kind = action_kind(o, model);
  return kind != Kind::get && kind != Kind::not_cas && kind != Kind::not_del &&
         o.outcome != core::Outcome::failed;
}

// Everything that a read returned, ignoring order.
std::vector<std::string> returned_values(const Operation& o, const History& history) {
  std::vector<std::string> values = o.siblings;
  if (o.result && !(o.result->empty() && history.empty_is_absent)) values.push_back(*o.result);
  std::sort(values.begin(), values.end());
  values.erase(std::unique(values.begin(), values.end()), values.end());
  return values;
}

struct KeyOperations {
  std::vector<std::size_t> operations;
  std::uint64_t written = 0;  // When the last write had ended,
  bool open = false;          // or one never did,
  bool marked = false;        // and whether a quiet mark applies.
};

KeyOperations collect_key_operations(const History& history, Model model,
                                     const std::vector<std::size_t>& operations) {
  KeyOperations key{operations, 0, false, history.quiescent_since().has_value()};
  for (const std::size_t i : operations) {
    const Operation& o = history.operations()[i];
    if (!is_write(o, model)) continue;
    // A write after the mark invalidates it.
    if (key.marked && o.call > *history.quiescent_since()) key.marked = false;
  }
  for (const std::size_t i : operations) {
    const Operation& o = history.operations()[i];
    if (!is_write(o, model)) continue;
    if (o.end != Operation::kNever) key.written = std::max(key.written, o.end);
    else key.open = true;
  }
  if (key.marked) key.written = std::max(key.written, *history.quiescent_since());
  return key;
}

// Among many users each reads seldom, so the last read of one may be from before the write had spread.
// Without a mark, the later half of them therefore speaks for all.
void keep_late_reads(std::map<std::uint64_t, std::size_t>& last, const History& history) {
  constexpr std::size_t kManyProcesses = 20;
  if (last.size() < kManyProcesses) return;
  std::vector<std::uint64_t> calls;
  for (const auto& [process, read] : last) calls.push_back(history.operations()[read].call);
  std::ranges::sort(calls);
  std::erase_if(last, [&](const auto& entry) {
    return history.operations()[entry.second].call < calls[calls.size() / 2];
  });
}

}  // namespace

ConvergenceResult check_convergence(const History& history, Model model) {
  const auto& all_operations = history.operations();
  std::map<std::string, std::vector<std::size_t>> keys;
  for (std::size_t i = 0; i < all_operations.size(); ++i) keys[all_operations[i].key].push_back(i);
  ConvergenceResult found{
      Answer::unknown, {}, "no key was read by two processes after its last write"};
  bool doubtful = false;
  for (const auto& [name, operations] : keys) {
    const KeyOperations key = collect_key_operations(history, model, operations);
    if (key.open && !key.marked) continue;  // It may still take effect between two reads.
    std::map<std::uint64_t, std::size_t> last;
    for (const std::size_t i : operations)
      if (is_read(all_operations[i]) && all_operations[i].outcome == core::Outcome::ok &&
          all_operations[i].result_known && all_operations[i].call > key.written)
        last[all_operations[i].process] = i;
    if (!key.marked) keep_late_reads(last, history);
    if (last.size() < 2) continue;
    const std::size_t first = last.begin()->second;
    const auto other = std::find_if(last.begin(), last.end(), [&](const auto& l) {
      return returned_values(all_operations[l.second], history) !=
             returned_values(all_operations[first], history);
    });
    if (other == last.end()) {
      if (!doubtful) {
        found.answer = Answer::kept;
        found.reason.clear();
      }
      continue;
    }
    if (!key.marked) {
      doubtful = true;
      found = {
          Answer::unknown,
          {},
          format_operation(all_operations[first]) + ", but " +
              format_operation(all_operations[other->second]) +
              ": without a `quiet` mark, it is unknown whether every write had time to propagate"};
      continue;
    }
    found = {Answer::broken, {}, ""};
    for (const std::size_t i : operations)
      if (i == first || i == other->second || is_write(all_operations[i], model))
        found.operations.push_back(i);
    return found;
  }
  return found;
}

}  // namespace check
