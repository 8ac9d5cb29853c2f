#include "labs/analysis/check/publication.h"

#include <set>

namespace check {
namespace {

using core::Function;
using core::Outcome;

bool expects_message(const Operation& write) {
  return (write.function == Function::put || write.function == Function::create) &&
         !write.expected.empty() && write.outcome != Outcome::failed;
}

}  // namespace

Verdict check_publication(const History& history) {
  const auto mark = history.quiescent_since();
  if (!mark) return {Verdict::Answer::unknown, "the history has no `quiet` mark", 0, 0, {}};
  const std::vector<Operation>& operations = history.operations();
  using Row = std::pair<std::string, std::string>;
  std::set<std::string> sent;
  std::map<Row, std::size_t> reads;
  std::map<Row, std::set<std::string>> expected;  // Several: a read cannot tell who wrote the row.
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& o = operations[i];
    if (o.function == Function::send && (o.outcome == Outcome::ok || o.call > *mark))
      sent.insert(o.key);
    if (is_read(o) && o.outcome == Outcome::ok && o.result) reads[{o.key, *o.result}] = i;
    if (!is_read(o)) expected[{o.key, o.value}].insert(o.expected);
  }
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& write = operations[i];
    if (!expects_message(write) || write.call > *mark || sent.contains(write.expected)) continue;
    const Row row{write.key, write.value};
    const bool was_found = reads.contains(row) && expected[row].size() == 1;
    if (write.outcome != Outcome::ok && !was_found) continue;
    const std::size_t proof = write.outcome == Outcome::ok ? i : reads[row];
    return {.answer = Verdict::Answer::broken,
            .reason = "the row " + write.key + " was written, but its message " + write.expected +
                      " was never published",
            .prefix = operations[proof].end,
            .operation = proof,
            .relevant = proof == i ? std::vector{i} : std::vector{i, proof}};
  }
  return {};
}

}  // namespace check
