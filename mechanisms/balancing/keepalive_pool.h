// The idle connections that a caller keeps to its backends, like nginx's upstream `keepalive`. As in HTTP/1.1, a connection carries one request at a time, so a request that finds none idle has to wait for a new one. The set-up is a model: a delay, without messages.
//
// Guarantee: at most `keep` connections to a backend are idle, and none is used after `idle_timeout`.
#pragma once
#include <array>
#include <deque>
#include <map>

#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/settings.h"

namespace balancing {

inline constexpr core::Metric kConnectionsOpened{
    "upstream_connections_total", core::Metric::Kind::counter, "connections",
    "Connections to backends that had to be set up.", core::BetterDirection::lower};

class KeepalivePool {
 public:
  struct Settings {
    core::Duration time{};
    std::uint32_t keep = 32;
    core::Duration idle_timeout = std::chrono::seconds(60);
    FIELDS(Settings, time, keep, idle_timeout)
    static constexpr std::array kDeclared{
        core::Setting{"time", "0", "10s", "",
                      "How long a new connection takes, plus a round trip between zones or "
                      "regions. 0: connections are free."},
        core::Setting{"keep", "0", "10000", "connections",
                      "Idle connections that are kept open to each backend."},
        core::Setting{"idle_timeout", "1ms", "24h", "",
                      "An idle connection is closed after this long."}};
    bool is_on() const { return time > core::Duration{}; }
  };

  // Returns false if a new one had to be opened. The newest is reused, so that surplus ones expire.
  bool acquire(const Settings& settings, core::Time now, core::NodeId backend) {
    std::deque<core::Time>& idle = idle_since_[backend];
    while (!idle.empty() &&
           (idle.size() > settings.keep || now - idle.front() >= settings.idle_timeout))
      idle.pop_front();
    if (idle.empty()) {
      ++opened_;
      return false;
    }
    idle.pop_back();
    return true;
  }
  // After a reply. A connection whose request was given up is closed instead.
  void release(const Settings& settings, core::Time now, core::NodeId backend) {
    std::deque<core::Time>& idle = idle_since_[backend];
    idle.push_back(now);
    if (idle.size() > settings.keep) idle.pop_front();
  }
  std::uint64_t opened_count() const { return opened_; }
  friend bool operator==(const KeepalivePool&, const KeepalivePool&) = default;

 private:
  std::map<core::NodeId, std::deque<core::Time>> idle_since_;  // Oldest first.
  std::uint64_t opened_ = 0;
};

}  // namespace balancing
