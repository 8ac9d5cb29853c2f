// Found by search. A leader wakes from a pause and proposes to end a session. A second leader has
// renewed that session meanwhile, and a third finds the proposal and has it chosen.
#include "tests/labs/systems/system_run.h"

namespace systems::late_expiry_tests {
namespace {

constexpr const char* kLockOnPaxos = R"(
[link]
delay = "1.5ms"
jitter = "0s"
[[group]]
name = "servers"
kind = "coordination"
count = 5
settings = { election_timeout = "150ms..375ms", heartbeat = "45ms", snapshot_after = "50", snapshot_chunk = "200", leader_retry = "45ms", min_timeout = "1ms", history = "0", agreement = "paxos" }
[[group]]
name = "clients"
kind = "users"
count = 2
to = ["servers"]
settings = { rate = "0", sessions = "3", think = "75ms", keys.count = "3", mix.reads = "0.3", deadline = "3s", mix.cas = "0", mix.deletes = "0", mix.counters = "0", mix.sets = "0" }
[[group]]
name = "workers"
kind = "service"
count = 5
to = ["servers"]
on.every-75ms = ["servers.acquire a", "work 7.5s"]
[[connection]]
from = "clients"
to = "servers"
settings = { watches = "0", attempt_timeout = "45ms", session_timeout = "1.5s", sync = "off" }
[[connection]]
from = "workers"
to = "servers"
settings = { timeout = "1h", check_lease = "on", detect_deadlocks = "on", watch_all = "off", attempt_timeout = "450ms", session_timeout = "600ms" }
)";

TEST(LockOnPaxos, HasOneHolderThoughADeposedLeadersProposalIsChosenLate) {
  SystemRun run(kLockOnPaxos, 34);
  for (const auto& [at, command] : {std::pair{189ms, "partition leader | rest"},
                                    {1195ms, "heal"},
                                    {1463ms, "partition leader | rest"},
                                    {1994ms, "heal"},
                                    {3012ms, "pause leader"},
                                    {3398ms, "partition leader | rest"},
                                    {3552ms, "resume all"}}) {
    run.world.run_until(core::kStart + at);
    run.apply(command);
  }
  run.run_for(2s);
  EXPECT_EQ(run.stats.violation(), "");
}

}  // namespace
}  // namespace systems::late_expiry_tests
