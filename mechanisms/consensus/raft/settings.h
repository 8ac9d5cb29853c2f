// The settings of a Raft server, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/consensus/leader_region.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace raft {

// How a leader serves a read (section 8; thesis, section 6.4).
enum class ReadMode : std::uint8_t {
  log,         // Once an entry appended for the read is committed.
  read_index,  // Once a round of heartbeats confirms that it is still the leader.
  lease,  // Immediately, while the last such round guarantees that no other leader can be elected.
};
constexpr auto names(ReadMode) {
  return std::array<std::string_view, 3>{"log", "read_index", "lease"};
}

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant or a checker
// catches it.
struct Flaws {
  bool forget_vote{};
  bool forget_log{};
  bool commit_old_term{};
  bool vote_for_shorter_log{};
  bool lease_without_margin{};
  bool change_by_two{};
  FIELDS(Flaws, forget_vote, forget_log, commit_old_term, vote_for_shorter_log,
         lease_without_margin, change_by_two)
  static constexpr auto kDeclared = std::array{
      core::Setting{"forget_vote", "", "", "",
                    "A server forgets its vote on restart, so it may vote twice in a term."},
      core::Setting{"forget_log", "", "", "",
                    "A server forgets its log on restart, so acknowledged entries may be lost."},
      core::Setting{"commit_old_term", "", "", "",
                    "Commits entries of earlier terms by counting replicas (figure 8)."},
      core::Setting{"vote_for_shorter_log", "", "", "",
                    "Votes for candidates whose log is behind its own."},
      core::Setting{"lease_without_margin", "", "", "",
                    "Lease reads assume that all clocks run at the same rate."},
      core::Setting{"change_by_two", "", "", "",
                    "Changes several members at once, without waiting for each change to commit."}};
};

struct Settings {
  core::Span election_timeout{std::chrono::milliseconds(150), std::chrono::milliseconds(300)};
  core::Duration heartbeat = std::chrono::milliseconds(50);
  bool pre_vote = true;
  bool check_quorum = true;
  std::uint32_t voters = 0;
  core::Region leader_region{};
  std::uint32_t max_batch_entries = 256;
  std::uint32_t max_batch_bytes = 64 * 1024;
  std::uint32_t max_in_flight = 4;
  std::uint32_t snapshot_after = 10000;
  std::uint32_t snapshot_chunk = 32 * 1024;
  std::uint32_t catch_up_rounds = 10;
  ReadMode read_mode = ReadMode::read_index;
  double lease_drift_bound = 0.1;
  Flaws flaws;
  FIELDS(Settings, election_timeout, heartbeat, pre_vote, check_quorum, voters, leader_region,
         max_batch_entries, max_batch_bytes, max_in_flight, snapshot_after, snapshot_chunk,
         catch_up_rounds, read_mode, lease_drift_bound, flaws)
  // Settings appear directly under the owning node's name.
  static constexpr bool kFlattenSettings = true;
  static constexpr auto kDeclared = std::array{
      core::Setting{"election_timeout", "1ms", "1h", "",
                    "How long a server waits without hearing from a leader before it starts an "
                    "election; randomized each time.",
                    "1s..2s"},
      core::Setting{"heartbeat", "1ms", "10s", "", "How often the leader sends heartbeats.",
                    "100ms"},
      core::Setting{"pre_vote", "", "", "",
                    "Check that an election can be won before starting one."},
      core::Setting{"check_quorum", "", "", "",
                    "A leader steps down if it loses contact with a majority; a server in contact "
                    "with a leader does not vote "
                    "for another."},
      core::Setting{"voters", "0", "100", "servers",
                    "How many servers are in the initial cluster; 0: all. Read at startup."},
      consensus::kLeaderRegion,
      core::Setting{"max_batch_entries", "1", "100000", "entries",
                    "Maximum number of entries per message."},
      core::Setting{"max_batch_bytes", "1", "16MiB", "bytes",
                    "Approximate maximum size of a message."},
      core::Setting{"max_in_flight", "1", "1000", "messages",
                    "Maximum number of unacknowledged messages with entries.", "256"},
      core::Setting{"snapshot_after", "1", "100000000", "entries",
                    "Compact the log after it has grown by this many entries. Large entries make "
                    "that sooner, and a large state later."},
      core::Setting{"snapshot_chunk", "1", "1MiB", "bytes",
                    "Size of the snapshot chunk sent in each message."},
      core::Setting{"catch_up_rounds", "1", "1000", "rounds",
                    "A new server is not added unless it catches up within this many rounds."},
      core::Setting{"read_mode", "", "", "", "How the leader ensures that a read is not stale."},
      core::Setting{"lease_drift_bound", "0", "0.9", "",
                    "Lease reads assume that clock rates differ by at most this much, and that "
                    "clocks never jump."}};
};

}  // namespace raft
