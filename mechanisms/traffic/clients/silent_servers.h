// The servers that have let an attempt time out, and have sent nothing since. Where any server will
// do, a client avoids these: a caller with a short deadline has no time for a second attempt.
#pragma once
#include <algorithm>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace clients {

class SilentServers {
 public:
  void on_timeout(core::NodeId server) {
    std::erase(silent_, server);
    silent_.push_back(server);
  }
  void on_reply(core::NodeId server) { std::erase(silent_, server); }
  bool contains(core::NodeId server) const { return std::ranges::count(silent_, server) > 0; }

  // The candidates that are not silent. If all are, the one whose last timeout is the oldest.
  std::vector<core::NodeId> remove_from(std::vector<core::NodeId> candidates) const {
    for (auto server = silent_.rbegin(); server != silent_.rend(); ++server)
      if (candidates.size() > 1) std::erase(candidates, *server);
    return candidates;
  }

  // The servers that should now get a copy of a read, which shows at no risk whether they are back.
  std::vector<core::NodeId> take_due_probes(core::Time now) {
    // The clock may have jumped back.
    if (silent_.empty() || std::chrono::abs(now - probed_at_) < kProbeInterval) return {};
    probed_at_ = now;
    return silent_;
  }

 private:
  static constexpr core::Duration kProbeInterval = std::chrono::milliseconds(100);

  std::vector<core::NodeId> silent_;  // In the order of their last timeouts.
  core::Time probed_at_{};
};

}  // namespace clients
