// A stall of the machine that hosts a loopback world is not a fault of its nodes.
#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <mutex>
#include <shared_mutex>
#include <thread>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/guide/condition.h"
#include "labs/guide/lab_state.h"
#include "tests/support/real_time.h"

namespace {

using namespace std::chrono_literals;

std::shared_mutex host_disk;  // While a test holds it, no sync of this program ends.

}  // namespace

// Takes the place of the C library's function in this test program.
extern "C" int fdatasync(int descriptor) {
  const std::shared_lock available(host_disk);
  return static_cast<int>(::syscall(SYS_fdatasync, descriptor));
}

namespace {

// Five Raft servers that have a leader, and clients that write.
struct StalledHost : testing::Test {
  static constexpr auto kStall = 600ms;  // Twice the longest election timeout.

  world::LoopbackWorld world{catalog::load_lab("raft-elections").system, 1, "", {.work = 100us}};
  guide::LabState stats{world.nodes()};

  void SetUp() override {
    world.add_listener(&stats);
    ASSERT_TRUE(eventually_in(world, [&] { return holds("ops ok > 5"); }));
    stats.begin_step();
  }
  bool holds(const std::string& condition) const {
    return guide::evaluate(guide::parse_condition_line(condition, 1), stats).holds;
  }
  void expect_the_same_leader() {
    world.run_for(kStall);
    stats.advance_time(world.now());
    EXPECT_TRUE(eventually_in(world, [&] { return holds("ops ok > 20"); }));
    EXPECT_TRUE(holds("sent(RequestVote) == 0"));
  }
};

TEST_F(StalledHost, AProcessThatDoesNotRunCausesNoElection) {
  asio::post(world.event_loop(), [] { std::this_thread::sleep_for(kStall); });
  expect_the_same_leader();
  EXPECT_GE(world.stalled(), kStall / 2);
}

TEST_F(StalledHost, ADiskThatDoesNotAnswerCausesNoElection) {
  std::unique_lock busy(host_disk);
  const core::Time end = world.now() + kStall;
  const core::Duration before = world.stalled();
  world.run_until(end, [&] { return world.stalled() >= before + kStall; });
  EXPECT_LT(world.now(), end) << "the clock did not wait for the disk";
  busy.unlock();
  expect_the_same_leader();
}

TEST_F(StalledHost, AnInjectedPauseStillCausesAnElection) {
  world.apply("pause leader");
  EXPECT_TRUE(eventually_in(world, [&] { return holds("sent(RequestVote) > 0"); }));
}

}  // namespace
