// An invariant (invariants.h) catches each known bug, in a scenario that is clean without the bug.
// Also shows what last write wins does not guarantee.
#include <gtest/gtest.h>

#include "tests/mechanisms/replication/leaderless/cluster.h"

namespace leaderless {
namespace {

using Texts = std::set<std::string>;

// Runs the scenario without and with the flaw. Returns the violation.
template <class Story>
std::string broken(bool Flaws::*flaw, Settings settings, const Story& story) {
  Cluster honest(6, settings);
  story(honest);
  EXPECT_EQ(honest.broken(), "");
  settings.flaws.*flaw = true;
  Cluster flawed(6, settings);
  story(flawed);
  return flawed.broken();
}

TEST(LeaderlessFlaw, ForgetHints) {
  const auto what = broken(&Flaws::forget_hints, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    cluster.isolate(owners[2]);
    cluster.put(owners[0], "k", "v");
    cluster.run_for(1s);
    cluster.crash(cluster.others("k")[0]);
    cluster.restart(cluster.others("k")[0]);
  });
  EXPECT_NE(what.find("no hint is lost before it expires"), std::string::npos) << what;
}

TEST(LeaderlessFlaw, DropSiblings) {
  const auto what = broken(&Flaws::drop_siblings, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    cluster.put(owners[0], "k", "a");
    cluster.put(owners[1], "k", "b");
  });
  EXPECT_NE(what.find("no value is dropped that no write has replaced"), std::string::npos) << what;
}

TEST(LeaderlessFlaw, DropSiblingsThatMeetOnlyLater) {
  const auto what = broken(&Flaws::drop_siblings, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    cluster.ask(owners[0], {0, Function::put, "k", "a", {}, 0, 0, 0});
    cluster.ask(owners[1], {0, Function::put, "k", "b", {}, 0, 0, 0});
    cluster.run_for(1s);
  });
  EXPECT_NE(what.find("no value is dropped that no write has replaced"), std::string::npos) << what;
}

TEST(LeaderlessFlaw, MergeByClock) {
  const auto what = broken(&Flaws::merge_by_clock, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    cluster.put(owners[0], "k", "a");
    cluster.put(owners[1], "k", "b");
  });
  EXPECT_NE(what.find("no value is dropped that no write has replaced"), std::string::npos) << what;
}

TEST(LeaderlessFlaw, CountHintAsW) {
  Settings settings;
  settings.quorum = QuorumMode::strict;
  settings.read_repair = 0;
  const auto what = broken(&Flaws::count_hint_as_w, settings, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    // The first replica reaches no other replica of the key, and counts a stand-in.
    cluster.cut(owners[0], owners[1]);
    cluster.cut(owners[0], owners[2]);
    cluster.put(owners[0], "k", "v");
    cluster.isolate(owners[0]);
    cluster.get(owners[1], "k");
  });
  EXPECT_NE(what.find("with R + W > N a read sees every acknowledged write"), std::string::npos)
      << what;
}

TEST(LeaderlessFlaw, StaleContext) {
  const auto what = broken(&Flaws::stale_context, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    cluster.put(owners[0], "k", "a");
    cluster.put(owners[1], "k", "b");
    cluster.get(owners[2], "k");
  });
  EXPECT_NE(what.find("a context covers only what comes with it"), std::string::npos) << what;
}

TEST(LeaderlessFlaw, LeaveAtOnce) {
  const auto what = broken(&Flaws::leave_at_once, {}, [](Cluster& cluster) {
    for (int i = 0; i < 40; ++i) cluster.put(1, "k" + std::to_string(i), "v");
    cluster.run_for(1s);
    cluster.tell(6, "leave");
    cluster.run_for(10s);
  });
  EXPECT_NE(what.find("a key is given up only when all that keep it have it"), std::string::npos)
      << what;
}

TEST(LeaderlessFlaw, CollectAtOnce) {
  const auto what = broken(&Flaws::collect_at_once, {}, [](Cluster& cluster) {
    const auto owners = cluster.owners("k");
    const auto context = cluster.put(owners[0], "k", "v").versions.context();
    cluster.run_for(1s);
    cluster.isolate(owners[2]);
    EXPECT_EQ(cluster.del(owners[0], "k", context).status, Status::ok);
    cluster.run_for(3s);
  });
  EXPECT_NE(
      what.find("a deletion is forgotten only when nobody who keeps the key has anything older"),
      std::string::npos)
      << what;
}

// --- Last write wins silently breaks guarantee 2.

TEST(LastWriteWins, AnAcknowledgedWriteByASlowClockIsNeverSeen) {
  Settings settings;
  settings.conflicts = ConflictResolution::newest;
  Cluster cluster(3, settings);
  cluster.run_for(10s);
  cluster.set_clock(2, -2s);
  const auto first = cluster.put(1, "k", "first");
  const auto read = cluster.get(2, "k");
  EXPECT_EQ(cluster.put(2, "k", "second", read.versions.context()).status, Status::ok);
  EXPECT_EQ(Cluster::texts(cluster.get(3, "k")), Texts{"first"})
      << "it knew of the first, came later, was acknowledged, and is gone";
  EXPECT_EQ(cluster.broken(), "") << "and nothing was promised";
}

TEST(LastWriteWins, OneOfTwoConcurrentWritesIsLost) {
  Settings settings;
  settings.conflicts = ConflictResolution::newest;
  Cluster cluster(3, settings);
  cluster.put(1, "k", "a");
  cluster.put(2, "k", "b");
  EXPECT_EQ(Cluster::texts(cluster.get(3, "k")), Texts{"b"});
}

TEST(LastWriteWins, ManyWritesInTheSameMomentLeaveTheSameOneEverywhere) {
  Settings settings;
  settings.conflicts = ConflictResolution::newest;
  Cluster cluster(3, settings);
  for (int i = 0; i < 30; ++i)
    cluster.ask(1 + static_cast<core::NodeId>(i % 3),
                {0, Function::put, "k", std::to_string(i), {}, 0, 0, 0});
  cluster.run_for(2s);
  EXPECT_EQ(cluster.values(1, "k").size(), 1u);
  EXPECT_EQ(cluster.values(1, "k"), cluster.values(2, "k"));
  EXPECT_EQ(cluster.values(1, "k"), cluster.values(3, "k"));
}

}  // namespace
}  // namespace leaderless
