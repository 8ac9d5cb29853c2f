// The simplest failure detector: a node that is silent for longer than a fixed timeout is
// considered dead. A plain object, one per monitored node. Its owner reports heartbeats and checks
// it at `deadline`.
//
// A short timeout detects failures quickly but causes false alarms; a long one does neither. The
// right value depends on the network. phi_detector.h adapts to it; this detector does not.
#pragma once
#include "mechanisms/core/time.h"

namespace membership {

class TimeoutDetector {
 public:
  explicit TimeoutDetector(core::Duration timeout = {}, core::Time now = {})
      : timeout_(timeout), last_(now) {}

  void on_heartbeat(core::Time now) { last_ = now; }
  // When the node will be considered dead if no heartbeat arrives.
  core::Time deadline() const { return last_ + timeout_; }
  bool suspects(core::Time now) const { return now >= deadline(); }

  friend bool operator==(const TimeoutDetector&, const TimeoutDetector&) = default;

 private:
  core::Duration timeout_;
  core::Time last_;
};

}  // namespace membership
