// Settings and known bugs of a log replica.
#pragma once
#include <array>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace messaging {

enum class CleanupPolicy : std::uint8_t {
  drop,     // Old segments are deleted.
  compact,  // The newest record of each key is kept.
};
constexpr auto names(CleanupPolicy) { return std::array<std::string_view, 2>{"drop", "compact"}; }

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant catches it.
struct LogFlaws {
  bool truncate_to_watermark{};
  bool join_early{};
  bool acknowledge_early{};
  bool forget_sequences{};
  bool serve_uncommitted{};
  bool accept_late_writes{};
  bool serve_open_transactions{};
  FIELDS(LogFlaws, truncate_to_watermark, join_early, acknowledge_early, forget_sequences,
         serve_uncommitted, accept_late_writes, serve_open_transactions)
  static constexpr auto kDeclared = std::array{
      core::Setting{"truncate_to_watermark", "", "", "",
                    "A follower truncates to its last known high watermark, not to where the "
                    "epochs diverge: Kafka before KIP-101."},
      core::Setting{"join_early", "", "", "",
                    "A replica counts as in sync before it has reached the start of its leader's "
                    "epoch: KAFKA-7128."},
      core::Setting{"acknowledge_early", "", "", "",
                    "Acknowledges acks=all writes as soon as the leader has them."},
      core::Setting{"forget_sequences", "", "", "",
                    "The leader does not recognize a retry, and appends it again."},
      core::Setting{"serve_uncommitted", "", "", "",
                    "Consumers get records that other replicas may not have yet."},
      core::Setting{"accept_late_writes", "", "", "",
                    "A write that arrives after its transaction was aborted joins the next one: "
                    "Kafka before KIP-890."},
      core::Setting{"serve_open_transactions", "", "", "",
                    "Read-committed consumers get records of transactions that may still abort."}};
};

struct LogSettings {
  static constexpr bool kFlattenSettings = true;
  std::uint32_t min_in_sync = 1;
  core::Duration replica_lag = std::chrono::milliseconds(500);
  core::Duration fetch_wait = std::chrono::milliseconds(100);
  std::uint32_t fetch_bytes = 64 * 1024;
  std::uint32_t segment_bytes = 64 * 1024;
  std::uint64_t retention_bytes = 0;
  core::Duration retention_age{};
  CleanupPolicy cleanup = CleanupPolicy::drop;
  core::Duration clean_every = std::chrono::seconds(1);
  std::uint32_t max_message_bytes = 0;
  LogFlaws flaws;
  FIELDS(LogSettings, min_in_sync, replica_lag, fetch_wait, fetch_bytes, segment_bytes,
         retention_bytes, retention_age, cleanup, clean_every, max_message_bytes, flaws)
  static constexpr auto kDeclared = std::array{
      core::Setting{"min_in_sync", "1", "100", "replicas",
                    "Writes that wait for all replicas are refused while fewer than this are in "
                    "sync, the leader included."},
      core::Setting{"replica_lag", "1ms", "1h", "",
                    "A replica that has not caught up for this long is no longer in sync.", "3s"},
      core::Setting{"fetch_wait", "1ms", "1m", "",
                    "How long a leader keeps a fetch or poll open when there is nothing new."},
      core::Setting{"fetch_bytes", "1", "16MiB", "bytes",
                    "The approximate maximum size of a reply."},
      core::Setting{"segment_bytes", "64", "16MiB", "bytes",
                    "A segment is closed at this size, and a new one is started."},
      core::as_reserve(
          core::Setting{"retention_bytes", "0", "1TiB", "bytes",
                        "The oldest segments are deleted while the log is larger; 0: no limit."}),
      core::as_period(
          core::Setting{"retention_age", "0", "10000h", "",
                        "A segment is deleted when its newest record is older; 0: never."}),
      core::Setting{"cleanup", "", "", "",
                    "Drop old segments, or compact them to the newest record of each key."},
      core::as_deferral(core::Setting{
          "clean_every", "1ms", "1h", "",
          "How often it drops, compacts and checks segments, and saves its high watermark."}),
      core::Setting{"max_message_bytes", "0", "16MiB", "bytes",
                    "A batch that contains a larger value is rejected as a whole; 0: no limit."}};
};

}  // namespace messaging
