// What clients saw, with start and end times, for promises that involve time.
//
// A read is at most D stale if it returns a value that was current at some point between D before
// its start and its end. This is Δ-atomicity (Golab, Li and Shah, Analyzing Consistency Properties
// for Fun and Profit, PODC 2011, section 2): the history is linearizable if each read begins D
// earlier. A store behind caches with a time to live of D promises this.
#pragma once
#include <vector>

#include "labs/analysis/check/history.h"
#include "mechanisms/core/time.h"

namespace check {

class TimedHistory {
 public:
  void begin(core::Time at, const core::Invocation& invocation) {
    entries_.push_back({at, false, invocation, {}});
  }
  void end(core::Time at, const core::Completion& completion) {
    entries_.push_back({at, true, {}, completion});
  }
  // The same operations, with every read starting `by` earlier. Each gets its own process, since a
  // read's process may have been busy at that time, so per-process promises are meaningless on the
  // result.
  History with_reads_earlier(core::Duration by) const;

 private:
  struct Entry {
    core::Time at;
    bool ends = false;
    core::Invocation invocation;
    core::Completion completion;
  };
  std::vector<Entry> entries_;
};

}  // namespace check
