// Settings and known bugs of a coordination service.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace coordination {

struct Flaws {
  bool repeat_calls{};
  bool sync_without_leader{};
  bool late_events{};
  bool keep_ephemerals{};
  bool ignore_seen_index{};
  FIELDS(Flaws, repeat_calls, sync_without_leader, late_events, keep_ephemerals, ignore_seen_index)
  static constexpr std::array kDeclared{
      core::Setting{"repeat_calls", "", "", "",
                    "Applies a change twice when the client retries it after a lost reply."},
      core::Setting{
          "sync_without_leader", "", "", "",
          "A server answers a sync without asking the leader, although it may be behind."},
      core::Setting{"late_events", "", "", "",
                    "Returns changed data before the watch event that announces the change."},
      core::Setting{"keep_ephemerals", "", "", "",
                    "Keeps the ephemeral nodes of a session after it ends."},
      core::Setting{"ignore_seen_index", "", "", "",
                    "Answers a read from an older state than the client has already seen."}};
};

struct ServiceSettings {
  core::Duration min_timeout = std::chrono::milliseconds(100);
  core::Duration max_timeout = std::chrono::minutes(1);
  core::Duration leader_retry = std::chrono::milliseconds(100);
  std::uint64_t quota = 64u << 20;
  std::uint64_t history = 1000;
  std::uint32_t witnesses = 0;
  Flaws flaws;
  FIELDS(ServiceSettings, min_timeout, max_timeout, leader_retry, quota, history, witnesses, flaws)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"min_timeout", "1ms", "1h", "",
                    "The shortest session timeout, whatever the client requests."},
      core::Setting{"max_timeout", "1ms", "24h", "", "The longest session timeout."},
      core::Setting{"leader_retry", "1ms", "1h", "",
                    "How long a server waits for the leader's reply before it asks again.", "1s"},
      core::Setting{"quota", "1KiB", "100GiB", "bytes",
                    "The space that the tree and its history may use. Beyond it, an alarm allows "
                    "only deletes until it is disarmed."},
      core::Setting{"history", "0", "100000000", "changes",
                    "How many changes back a node's data can be read. 0: all, until the history is "
                    "compacted."},
      core::Setting{"witnesses", "0", "7", "servers",
                    "How many of the last servers (at most a minority) only vote and keep the log. "
                    "Read at startup."}};
  std::string conflict() const {
    return max_timeout < min_timeout
               ? "max_timeout (" + core::text(max_timeout) + ") must be at least min_timeout (" +
                     core::text(min_timeout) + ")"
               : "";
  }
};

}  // namespace coordination
