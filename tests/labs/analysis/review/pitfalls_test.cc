// Designs that a careless review would pass, or choke on.
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

Status last_status(const std::string& groups, const Entries& requirements,
                   Entries assumptions = {}) {
  assumptions.emplace("search_runs", "3");
  const std::string users = R"({ kind = "users", to = ["a"] })";
  const bool has_users = groups.find("users") != std::string::npos;
  const std::string system = "group = [" + (has_users ? "" : users + ", ") + groups + "]";
  return quick_review(design_of(system, requirements, assumptions)).verdicts.back().status;
}

TEST(ReviewPitfall, TheLoadNamesOneOfSeveralEndpoints) {
  const auto review = [](const std::string& load) {
    return quick_review(small_design("request = { browse = 9, checkout = 1 }",
                                     api("on.browse = 'work 1ms', on.checkout = 'work 1ms'"),
                                     {{"load", load}}));
  };
  EXPECT_TRUE(review("10 orders/s").passes());
  try {
    review("10 checkouts/s");
    ADD_FAILURE();
  } catch (const BadRequirement& bad) {
    EXPECT_TRUE(program::has(bad.what(), "would be 100/s"));
  }
}

TEST(ReviewPitfall, ServicesThatCallEachOther) {
  EXPECT_EQ(
      last_status(R"({ name = "a", kind = "service", on.go = ["b.mid"], on.back = ["work 20ms"] },
                           { name = "b", kind = "service", on.mid = ["a.back"] })",
                  {{"load", "100/s"}, {"latency", "99 % under 5 ms"}}),
      Status::missed);
}

TEST(ReviewPitfall, OnlyTheNodesOfOneRegionHaveNoSpare) {
  EXPECT_EQ(
      last_status(
          R"({ name = "a", kind = "dynamo", count = 5, place = ["us-east-1", "eu-west-1"], settings = { n = 5, quorum = "local" } })",
          {{"load", "100/s"},
           {"users", "Virginia, Ireland"},
           {"survive", "one node, may lose writes"}}),
      Status::missed);
}

TEST(ReviewPitfall, RareWritesAreLostAndTimedToo) {
  const std::string replicas = R"({ name = "a", kind = "replica", count = 3 })";
  EXPECT_EQ(last_status(replicas, {{"load", "100/s, 0.001 % writes"}, {"survive", "one node"}}),
            Status::missed);
  EXPECT_EQ(last_status(replicas,
                        {{"load", "1000/s, 2 % writes"}, {"latency", "99 % of writes under 1 s"}}),
            Status::met);
}

TEST(ReviewPitfall, AMonitorThatMayPromoteTheReplicaWithoutTheWrite) {
  EXPECT_EQ(
      last_status(R"({ name = "a", kind = "replica", count = 3, settings.mode = "semi_sync" })",
                  {{"load", "100/s"}, {"consistency", "read your own writes"}},
                  {{"search_runs", "24"}}),
      Status::missed);
}

TEST(ReviewPitfall, SayingWhereTheUsersAreSpreadsNoServers) {
  EXPECT_EQ(last_status(R"({ name = "a", kind = "raft", count = 3 })",
                        {{"load", "100/s"}, {"users", "Virginia"}, {"survive", "one zone"}}),
            Status::missed);
}

TEST(ReviewPitfall, AShareOfWritesIsNeverIgnored) {
  EXPECT_EQ(last_status(R"({ kind = "users", to = ["a"], settings.request.save = 0 },
                           { name = "a", kind = "service", on.save = ["work 200ms", "memory.put"], on.view = ["work 1ms"] })",
                        {{"load", "500/s, 50 % writes"}}),
            Status::missed);
  EXPECT_THROW(last_status(R"({ name = "a", kind = "service", on.view = ["work 1ms"] })",
                           {{"load", "500/s, 50 % writes"}}),
               BadRequirement);
}

TEST(ReviewPitfall, ASafeStoreDoesNotVouchForWritesToMemory) {
  const std::string groups = R"({ kind = "raft", count = 3 },
      { name = "a", kind = "service", count = 2, on.save = ["raft.put"], on.view = ["raft.get"], on.note = ["memory.put"] })";
  EXPECT_EQ(last_status(groups, {{"load", "100/s"}, {"survive", "one node"}}),
            Status::not_measured);
  EXPECT_EQ(last_status(edited(groups, "on.note", "on.notes = 'memory.get', on.note"),
                        {{"load", "100/s"}, {"consistency", "causal"}}),
            Status::missed);
}

TEST(ReviewPitfall, RareErrorsCountAgainstFourNines) {
  EXPECT_EQ(last_status(R"({ name = "a", kind = "service", settings.errors = 0.0003 })",
                        {{"load", "300/s"}, {"availability", "99.99 %"}},
                        {{"node_failures", "0"}, {"zone_failures", "0"}, {"region_failures", "0"}}),
            Status::missed);
}

TEST(ReviewPitfall, AnOutageBetweenTwoRequests) {
  EXPECT_EQ(last_status(R"({ name = "a", kind = "service", on.view = ["work 1ms"] })",
                        {{"load", "1/s"}, {"survive", "a restart, without errors"}}),
            Status::missed);
}

TEST(ReviewPitfall, ABlockThatWouldBeOverlooked) {
  const std::string text = design_of(kOneServer, {{"load", "1/s"}}).text;
  for (const char* more :
       {"```requirement\n```\n", "```requirements\n```\n", "## Notes\n\n```assumptions\n```\n"})
    EXPECT_THROW(read_design("test", text + "\n" + more), guide::BadLab) << more;
}

}  // namespace
}  // namespace review
