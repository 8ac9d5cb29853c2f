// The settings of a replica, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/core/contract.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace single_leader {

// When a primary acknowledges a write.
enum class ReplicationMode : std::uint8_t {
  async,      // When it is on its own disk. A failover may lose it.
  semi_sync,  // When it is also on the disks of `acks` replicas.
  sync,       // When it is on the disks of all replicas.
};
constexpr auto names(ReplicationMode) {
  return std::array<std::string_view, 3>{"async", "semi_sync", "sync"};
}

// What happens to writes that replicas do not acknowledge within `ack_timeout`.
enum class AckTimeoutPolicy : std::uint8_t {
  wait,  // They keep waiting. Without replicas, no write succeeds.
  // They are acknowledged anyway, and so are new writes until replicas catch up, as in MySQL.
  async,
};
constexpr auto names(AckTimeoutPolicy) { return std::array<std::string_view, 2>{"wait", "async"}; }

// What a replica does with a get whose client has seen more than the replica has applied.
enum class StaleReadPolicy : std::uint8_t { wait, forward, refuse };
constexpr auto names(StaleReadPolicy) {
  return std::array<std::string_view, 3>{"wait", "forward", "refuse"};
}

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant or a checker
// catches it.
struct Flaws {
  bool no_fencing{};
  bool acknowledge_before_replicas{};
  bool skip_entry{};
  bool ignore_token{};
  FIELDS(Flaws, no_fencing, acknowledge_before_replicas, skip_entry, ignore_token)
  static constexpr auto kDeclared = std::array{
      core::Setting{"no_fencing", "", "", "",
                    "A primary ignores later epochs and keeps serving: split brain."},
      core::Setting{"acknowledge_before_replicas", "", "", "",
                    "Acknowledges writes as replicated before any replica has them."},
      core::Setting{"skip_entry", "", "", "",
                    "A replica occasionally skips an entry when applying the log, and diverges."},
      core::Setting{"ignore_token", "", "", "",
                    "A lagging replica serves clients that have already seen newer data."}};
};

struct Settings {
  ReplicationMode mode = ReplicationMode::async;
  std::uint32_t acks = 1;
  core::Duration ack_timeout = std::chrono::seconds(1);
  AckTimeoutPolicy on_timeout = AckTimeoutPolicy::wait;
  core::Duration heartbeat = std::chrono::milliseconds(50);
  core::Duration lease{};
  std::uint32_t lease_replicas = 0;
  double lease_drift_bound = 0.1;
  StaleReadPolicy when_behind = StaleReadPolicy::wait;
  core::Duration behind_timeout = std::chrono::milliseconds(500);
  std::uint32_t workers = 1;
  core::Distribution apply_cost{};
  std::uint32_t keep_entries = 10000;
  std::uint32_t snapshot_chunk = 32 * 1024;
  std::uint32_t max_batch_entries = 256;
  std::uint32_t max_batch_bytes = 64 * 1024;
  std::uint32_t max_in_flight = 4;
  core::Duration verify_every{};
  bool repair = true;
  Flaws flaws;
  FIELDS(Settings, mode, acks, ack_timeout, on_timeout, heartbeat, lease, lease_replicas,
         lease_drift_bound, when_behind, behind_timeout, workers, apply_cost, keep_entries,
         snapshot_chunk, max_batch_entries, max_batch_bytes, max_in_flight, verify_every, repair,
         flaws)
  static constexpr auto kDeclared =
      std::array{core::Setting{"mode", "", "", "",
                               "When a write is acknowledged: once the primary has it, once some "
                               "replicas have it, or once all do."},
                 core::Setting{"acks", "1", "100", "replicas",
                               "How many replicas must have a write in semi-synchronous mode."},
                 core::Setting{"ack_timeout", "1ms", "1h", "",
                               "How long writes wait for replicas before `on_timeout` applies."},
                 core::Setting{"on_timeout", "", "", "",
                               "When acknowledgements time out: keep waiting, or fall back to "
                               "asynchronous replication and lose the guarantee."},
                 core::Setting{"heartbeat", "1ms", "10s", "",
                               "How often the primary sends a heartbeat with its log position."},
                 core::as_period(core::Setting{
                     "lease", "0", "1h", "",
                     "A primary stops serving if its lease is not renewed for this long; "
                     "0: it serves until it learns of a "
                     "successor. Must match the monitor's lease."}),
                 core::Setting{"lease_replicas", "0", "100", "replicas",
                               "This many replicas can renew the primary's lease in place of the "
                               "monitor; 0: only the monitor can."},
                 core::Setting{"lease_drift_bound", "0", "0.9", "",
                               "Leases assume that clock rates differ by at most this much."},
                 core::Setting{"when_behind", "", "", "",
                               "What a replica does with a get from a client that has seen newer "
                               "data: wait, forward it to the primary, or refuse."},
                 core::Setting{"behind_timeout", "1ms", "1h", "",
                               "A get that has waited this long is refused."},
                 core::Setting{"workers", "1", "64", "workers",
                               "How many entries a replica applies in parallel; entries for the "
                               "same key are applied in order."},
                 core::Setting{"apply_cost", "0", "1h", "",
                               "How long a replica's worker takes to apply one change to a key."},
                 core::Setting{"keep_entries", "4", "100000000", "entries",
                               "How many entries the log retains for lagging replicas; those "
                               "further behind need a snapshot."},
                 core::Setting{"snapshot_chunk", "1", "1MiB", "bytes",
                               "Size of the snapshot chunk sent in each message."},
                 core::Setting{"max_batch_entries", "1", "100000", "entries",
                               "Maximum number of entries per message."},
                 core::Setting{"max_batch_bytes", "1", "16MiB", "bytes",
                               "Approximate maximum size of a message."},
                 core::Setting{"max_in_flight", "1", "1000", "messages",
                               "Maximum number of unacknowledged messages with entries.", "256"},
                 core::as_period(core::Setting{
                     "verify_every", "0", "1h", "",
                     "How often the primary logs checksums of its data for replicas to "
                     "compare; 0: only on command."}),
                 core::Setting{"repair", "", "", "",
                               "When a replica reports divergence, the primary rewrites the "
                               "affected ranges to the log."}};

  // Whichever replica a monitor promotes has every write only if the primary has waited for them all.
  core::Contract contract(const core::GroupContext& group) const {
    core::Contract contract{.offer = group.declared};
    for (core::Guarantee& guarantee : contract.offer.guarantees)
      if (guarantee.property == core::Property::durable && mode == ReplicationMode::sync)
        guarantee.holds = on_timeout == AckTimeoutPolicy::wait;
    return contract;
  }

  std::string conflict() const {
    if (lease > core::Duration{} && lease <= 2 * heartbeat)
      return "a lease of " + core::text(lease) + " would expire between heartbeats of " +
             core::text(heartbeat) + ": make it longer than two heartbeats";
    return "";
  }
};

}  // namespace single_leader
