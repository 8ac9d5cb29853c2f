// Time slows down automatically at decisive moments: only at normal speeds, not too often, and only
// if enabled.
#include "app/window/shell/slow_motion.h"

#include "tests/app/window/panels/plot_run.h"
#include "tests/app/window/playing.h"

namespace window {
namespace {

bool slow(const Playing& play) { return !play.view().slowed.empty(); }
double seconds(core::Duration length) { return static_cast<double>(length.count()) / 1e9; }

TEST(SlowMotion, ShowsAnElectionAtATwentiethOfTheSpeedAndThenResumes) {
  session::SessionConfig origin;
  origin.lab = catalog::load_lab("raft-elections");
  // Otherwise it depends on the frames whether the election or the first step's goal is noticed
  // first.
  origin.lab.steps.clear();
  Playing play(std::make_unique<session::Session>(std::move(origin)));
  play.want(SetSlowMotion{true});
  play.want(Play{true});
  ASSERT_TRUE(play.until([&] { return slow(play); }, 0.016));
  EXPECT_EQ(play.view().slowed, "1/20 speed \u00b7 election in term 1");
  EXPECT_NE(play.view().decisive.node, core::kNobody);
  EXPECT_TRUE(play.view().live);
  const core::Time began = play.view().at;
  for (int i = 0; i < 50; ++i) {
    play.frame(0.02);
    ASSERT_TRUE(eventually([&] { return !play.player.session().status().working; }));
  }
  EXPECT_NEAR(seconds(play.view().at - began), 0.05, 0.02);
  ASSERT_TRUE(play.until([&] { return !slow(play); }, 0.016));
  EXPECT_LT(play.view().at, began + 1s) << "it was long enough to see, and no longer";
  EXPECT_EQ(play.view().speed, 1) << "the person's speed stays what it was";
  ASSERT_TRUE(play.until([&] { return play.view().at > began + 2s; }, 0.016));
}

TEST(SlowMotion, ACommandDuringItAppliesNowAndDoesNotBranch) {
  Playing play;
  play.want(SetSlowMotion{true});
  play.want(Play{true});
  ASSERT_TRUE(play.until([&] { return slow(play); }, 0.016));
  play.want(IssueCommand{"crash S1"});
  EXPECT_EQ(play.player.branch_count(), 1u);
  EXPECT_FALSE(slow(play));
}

TEST(SlowMotion, IsSkippedAtHighSpeedOrWhenTurnedOff) {
  for (const bool on : {true, false}) {
    Playing play;
    play.want(SetSlowMotion{on});
    play.want(SetSpeed{on ? 25.0 : 1.0});
    play.want(Play{true});
    bool seen = false;
    // At high speed, the run pauses when a step is done.
    const auto over = [&] { return !play.view().playing || play.view().at > core::kStart + 1s; };
    ASSERT_TRUE(play.until(
        [&] {
          seen = seen || slow(play);
          return over();
        },
        0.016));
    EXPECT_FALSE(seen) << on;
  }
}

TEST(SlowMotion, DoesNotComeTwiceWithinAFewSeconds) {
  PlotRun run;
  for (core::NodeId id = 1; id <= 3; ++id) run.show(id, 1, "follower", 0);
  run.show(1, 1000, "candidate", 1).show(2, 1500, "candidate", 2).show(3, 20000, "candidate", 3);
  run.event(30000, record::EventKind::note, 1);
  run.make();
  charts::TurningPoints moments;
  moments.catch_up(*run.line);
  SlowMotion motion;
  motion.allowed = true;
  std::vector<core::Time> began;
  for (core::Time at = core::kStart; at < ms(30000);) {
    if (const auto moment = motion.find_trigger(moments, at + SlowMotion::kBefore, 1, 0.01))
      began.push_back(*moment);
    at += core::Duration(
        static_cast<std::int64_t>((motion.is_active() ? SlowMotion::kSpeed : 1) * 1e7));
  }
  EXPECT_EQ(began, (std::vector<core::Time>{ms(1000), ms(20000)}));
}

}  // namespace
}  // namespace window
