// The state that a replica exposes for display, and its timers.
#pragma once
#include "mechanisms/core/picture.h"
#include "mechanisms/replication/single_leader/types.h"

namespace single_leader {

enum class TimerKind : std::uint8_t {
  heartbeat,  // A primary sends heartbeats; a replica measures its staleness.
  ack,        // The oldest write has timed out waiting for replicas.
  apply,      // Per entry: a worker has finished applying it.
  behind,     // Per get: it has timed out.
  verify,     // Checksums are due.
  hand_over,  // The successor has not caught up in time.
};
constexpr auto names(TimerKind) {
  return std::array<std::string_view, 6>{"heartbeat", "ack",    "apply",
                                         "behind",    "verify", "hand_over"};
}

struct ReplicaInsides {
  core::NodeId id{};
  Index received{};  // Confirmed to be on its disk,
  Index applied{};   // and applied.
  bool copying{};    // It is being sent a snapshot.
  FIELDS(ReplicaInsides, id, received, applied, copying)
};
struct Insides {
  Epoch epoch{};
  core::NodeId primary{};
  Index first{};  // The log begins here,
  Position last;  // and ends here.
  Index applied{};
  Index commit{};           // On a primary: the last entry that may be acknowledged.
  std::uint64_t waiting{};  // Waiting clients.
  bool asynchronous{};      // It acknowledges writes without waiting for replicas.
  std::uint64_t at_work{};  // Entries that workers are applying.
  std::uint64_t keys{};
  bool changed_by_hand{};
  std::vector<EpochStart> epochs;        // The last ones, at most four.
  std::vector<ReplicaInsides> replicas;  // Of a primary.
  std::vector<std::string> entries;      // Descriptions of the last log entries.
  FIELDS(Insides, epoch, primary, first, last, applied, commit, waiting, asynchronous, at_work,
         keys, changed_by_hand, epochs, replicas, entries)
  friend core::Picture picture(const Insides& shown) {
    core::LogTail log{shown.last.index, shown.applied, {}, shown.entries};
    for (std::size_t i = 0; i < shown.entries.size(); ++i) {
      std::uint64_t epoch = 0;
      for (const EpochStart& start : shown.epochs)
        if (start.first + shown.entries.size() <= shown.last.index + i + 1) epoch = start.epoch;
      log.epochs.push_back(epoch);
    }
    return {.log = log};
  }
};

}  // namespace single_leader
