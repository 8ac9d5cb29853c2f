#include "labs/analysis/check/timed_history.h"

#include <algorithm>

namespace check {

History TimedHistory::with_reads_earlier(core::Duration by) const {
  std::vector<Entry> moved = entries_;
  for (Entry& entry : moved) {
    if (entry.ends) continue;
    entry.invocation.process = entry.invocation.id;
    if (core::is_read(entry.invocation.function)) entry.at -= by;
  }
  // Simultaneous entries keep their order, but a read moved to that time may go before them.
  std::stable_sort(moved.begin(), moved.end(),
                   [](const Entry& a, const Entry& b) { return a.at < b.at; });
  History history;
  for (const Entry& entry : moved)
    entry.ends ? history.end(entry.completion) : history.begin(entry.invocation);
  return history;
}

}  // namespace check
