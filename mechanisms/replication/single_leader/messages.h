// Messages between replicas, their clients and the monitor.
#pragma once
#include "mechanisms/core/operation.h"
#include "mechanisms/core/step.h"
#include "mechanisms/replication/single_leader/types.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace single_leader {

// --- Log shipping. With no entries, this is a heartbeat.
struct Append {
  Epoch epoch{};
  Position prev;          // The position just before the entries.
  Index last{};           // Where the primary's log ends,
  std::uint64_t bytes{};  // its total size in bytes,
  // and the primary's clock: echoed in the reply, and used to measure a replica's staleness.
  core::Time at{};
  std::vector<Entry> entries;
  FIELDS(Append, epoch, prev, last, bytes, at, entries)
};
struct AppendReply {
  Epoch epoch{};  // If later than the Append's epoch, its sender is fenced.
  bool success{};
  // On success, the log durably matches the primary's up to here. Otherwise, where this log ends,
  Index match{};
  // and where its epochs begin, so the primary can find the last common entry.
  std::vector<EpochStart> history;
  // Its snapshot has entries that are not in the primary's log, so it needs a new snapshot.
  bool rebuild{};
  Index applied{};
  core::Time at{};  // Echoed from the Append.
  static constexpr bool kReply = true;
  FIELDS(AppendReply, epoch, success, match, history, rebuild, applied, at)
};

// A snapshot is sent in chunks; the replica replies with the offset it needs next.
struct Snapshot {
  Epoch epoch{};
  Index index{};                    // The snapshot covers the log up to here,
  std::uint64_t log_bytes{};        // its bytes,
  std::vector<EpochStart> history;  // and its epochs.
  std::uint64_t offset{};
  bool done{};     // This is the last chunk.
  bool by_hand{};  // The data was changed outside the log.
  core::Time at{};
  core::Bytes data;
  FIELDS(Snapshot, epoch, index, log_bytes, history, offset, done, by_hand, at, data)
};
struct SnapshotReply {
  Epoch epoch{};
  Index index{};
  std::uint64_t wanted{};  // Offset of the next byte.
  bool installed{};
  core::Time at{};
  static constexpr bool kReply = true;
  FIELDS(SnapshotReply, epoch, index, wanted, installed, at)
};

// A replica's data does not match the primary's checksums. The primary responds with a Repair in
// the log.
struct ChecksumMismatch {
  Epoch epoch{};
  std::vector<std::uint32_t> ranges;
  FIELDS(ChecksumMismatch, epoch, ranges)
};

// --- Failover.
struct Health {
  Epoch epoch{};  // The latest epoch that the monitor knows.
  // When the receiver sent the last reply that arrived, by its own clock: the start of the lease.
  core::Time heard{};
  FIELDS(Health, epoch, heard)
};
struct HealthReply {
  Epoch epoch{};
  core::NodeId primary{};  // The primary of this epoch, if known.
  Position last;
  bool hears{};  // It has heard from the primary within the last few heartbeats.
  core::Time at{};
  static constexpr bool kReply = true;
  FIELDS(HealthReply, epoch, primary, last, hears, at)
};
// Asks a node to reject all earlier epochs and to report the end of its log.
struct Fence {
  Epoch epoch{};
  // If set, this is for the primary, which first lets that node catch up,
  core::NodeId successor{};
  core::Duration patience{};  // and resumes serving if that takes longer than this.
  FIELDS(Fence, epoch, successor, patience)
};
struct FenceReply {
  Epoch epoch{};  // The latest epoch it knows.
  bool granted{};
  Position last;
  Epoch led{};  // The last epoch that it led, if its log is unchanged since; otherwise 0.
  static constexpr bool kReply = true;
  FIELDS(FenceReply, epoch, granted, last, led)
};
struct Promote {
  Epoch epoch{};
  std::uint32_t consulted{};  // How many nodes granted the fence,
  Epoch ended{};              // and the latest epoch that any of them led: see Promoted.
  FIELDS(Promote, epoch, consulted, ended)
};

// --- Clients.
struct Request {
  Command command;
  Position token;         // A get must not be served from before this position.
  bool anywhere{};        // A replica may serve this get.
  core::NodeId client{};  // Where to reply; 0: the sender. Set by a replica that forwards a read.
  FIELDS(Request, command, token, anywhere, client)
  core::CallIds call() const {
    const std::uint64_t operation = clients::make_operation_id(command.session, command.serial);
    return {.operation = operation,
            .number = operation,
            .name = std::string(core::name_of(command.function)),
            .key = command.key};
  }
};
struct Reply {
  std::uint64_t session{};
  std::uint64_t serial{};
  Result result;
  Position at;             // For a write, its log position. For a get, the last applied position.
  core::NodeId primary{};  // Where to send writes, if known.
  static constexpr bool kReply = true;
  FIELDS(Reply, session, serial, result, at, primary)
  // A redirect to a known primary is no failure.
  core::TrafficClass traffic() const {
    const Status status = result.status;
    const bool failed = status == Status::expired || status == Status::no_lease ||
                        status == Status::behind ||
                        (status == Status::not_primary && primary == core::kNobody);
    return failed ? core::TrafficClass::failed : core::TrafficClass::ordinary;
  }
  core::CallIds call() const { return {0, clients::make_operation_id(session, serial), true}; }
};

}  // namespace single_leader
