// A small set of operations that demonstrates a violation on its own, and its description.
//
// A part of a history can be checked on its own if nothing in it depends on what was removed: a
// read is removed along with any write that it may have seen, and such a cas becomes a plain write.
// Any order that explains the whole then also explains the part, so if the part breaks a promise,
// so does the whole.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "labs/analysis/check/history.h"
#include "labs/analysis/check/linearizability.h"

namespace check {

struct Subhistory {
  History history;
  std::vector<std::size_t> operations;  // Their indexes in the whole history, in start order.
};
// `kept` has one flag per operation of the whole. More may be removed than requested.
Subhistory make_subhistory(const History& whole, Model model, const std::vector<bool>& included);

// Removes operations from a part that breaks a promise, as long as the rest still breaks it. The
// result is minimal, unless `over` reported that time ran out.
Subhistory minimize_witness(Subhistory part, Model model,
                            const std::function<bool(const History&)>& breaks,
                            const std::function<bool()>& over);

// What each process did, in its order: `process 3 wrote k1 = "a", then read k1 -> nothing; process
// 4 ..`.
std::string describe_history(const History& history);

}  // namespace check
