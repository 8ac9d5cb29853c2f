// The settings of a Multi-Paxos server, and the known bugs that can be switched on.
#pragma once
#include <array>

#include "mechanisms/consensus/leader_region.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/core/time.h"

namespace paxos {

// Known bugs, each read at exactly one `if`. A test shows for each that an invariant or a checker
// catches it.
struct Flaws {
  bool forget_promise{};
  bool ignore_accepted{};
  bool separate_quorums{};
  FIELDS(Flaws, forget_promise, ignore_accepted, separate_quorums)
  static constexpr std::array kDeclared{
      core::Setting{"forget_promise", "", "", "",
                    "A restart forgets the promise: lower ballots are accepted again."},
      core::Setting{"ignore_accepted", "", "", "",
                    "A new leader ignores values that acceptors have already accepted."},
      core::Setting{"separate_quorums", "", "", "",
                    "Becomes leader with one promise too few, so the quorums of the two phases may "
                    "not overlap."}};
};

struct Settings {
  core::Span election_timeout{std::chrono::milliseconds(150), std::chrono::milliseconds(300)};
  core::Duration heartbeat = std::chrono::milliseconds(50);
  bool pre_vote = true;
  std::uint32_t voters = 0;
  core::Region leader_region{};
  std::uint32_t accept_quorum = 0;
  std::uint32_t max_batch_entries = 256;
  std::uint32_t max_in_flight = 4;
  std::uint32_t snapshot_after = 10000;
  std::uint32_t snapshot_chunk = 32 * 1024;
  Flaws flaws;
  FIELDS(Settings, election_timeout, heartbeat, pre_vote, voters, leader_region, accept_quorum,
         max_batch_entries, max_in_flight, snapshot_after, snapshot_chunk, flaws)
  // Settings appear directly under the owning node's name.
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"election_timeout", "1ms", "1h", "",
                    "How long a server waits without hearing from a leader before it campaigns; "
                    "randomized each time.",
                    "1s..2s"},
      core::Setting{"heartbeat", "1ms", "10s", "", "How often the leader sends heartbeats.",
                    "100ms"},
      core::Setting{"pre_vote", "", "", "",
                    "Check that a quorum has lost its leader before campaigning."},
      core::Setting{"voters", "0", "100", "servers",
                    "How many servers are in the initial cluster; 0: all."},
      core::Setting{"accept_quorum", "0", "100", "servers",
                    "How many servers must accept a command; 0: a majority. The smaller it is, the "
                    "more promises a new leader "
                    "needs. Read when the cluster first starts, and when its members change."},
      consensus::kLeaderRegion,
      core::Setting{"max_batch_entries", "1", "100000", "entries",
                    "Maximum number of commands per message."},
      core::Setting{"max_in_flight", "1", "1000", "messages",
                    "Maximum number of messages with commands awaiting acceptance.", "256"},
      core::Setting{"snapshot_after", "1", "100000000", "entries",
                    "Compact the log after it has grown by this many entries. Large entries make "
                    "that sooner, and a large state later."},
      core::Setting{"snapshot_chunk", "1", "1MiB", "bytes",
                    "Size of the snapshot chunk sent in each message."}};
};

}  // namespace paxos
