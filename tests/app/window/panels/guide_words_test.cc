// What a step waits for, as the guide says it: plain English, with units.
#include <gtest/gtest.h>

#include <regex>

#include "app/window/panels/guide/condition_text.h"
#include "labs/engine/catalog/labs.h"

namespace window {
namespace {

std::string said_in(const char* lab, const char* line) {
  return describe_condition(catalog::load_lab(lab), guide::parse_condition_line(line, 1));
}

TEST(GuideWords, RolesAndCountsAreSentences) {
  const auto words = [](const char* line) { return said_in("raft-elections", line); };
  EXPECT_EQ(words("count(leader) == 1"), "1 node is the leader");
  EXPECT_EQ(words("count(leader) == 2 for 500ms"), "2 nodes are leaders");
  EXPECT_EQ(words("count(down) == 0"), "no node is down");
  EXPECT_EQ(words("count(waiting) == 3"), "3 nodes are waiting");
  EXPECT_EQ(words("count(primary) == 2"), "2 nodes are primaries");
  EXPECT_EQ(words("S2 is follower"), "S2 is a follower");
  EXPECT_EQ(words("leader is not S3"), "the leader is not S3");
  EXPECT_EQ(words("ops unknown > 0"), "at least 1 operation is left without an answer");
  EXPECT_EQ(words("ops ok > 100"), "more than 100 operations are answered");
  EXPECT_EQ(words("dropped(partition) > 10"), "more than 10 messages are lost at a partition");
  EXPECT_EQ(words("elapsed >= 2s"), "at least 2 s have passed");
  EXPECT_EQ(words("no violation"), "no invariant is broken");
  EXPECT_EQ(words("not linearizable"), "what the clients see is not linearizable");
  EXPECT_EQ(words("not duplicate-free"), "a message is processed twice");
}

TEST(GuideWords, AMetricIsDescribedByItsHelpAndHasItsUnit) {
  EXPECT_EQ(said_in("raft-elections", "gained(consensus_leader_elections_total) >= 1"),
            "elections that a server won: at least 1");
  EXPECT_EQ(said_in("raft-elections", "consensus_replication_lag_entries of S2 > 5"),
            "how far S2's log is behind the leader's: more than 5 entries");
  EXPECT_EQ(said_in("first-retry", "user_success_percent of C1 < 85"),
            "share of the last 64 requests that were answered at C1: less than 85 %");
  EXPECT_EQ(said_in("first-retry", "p99(user_latency_ms) > 1500"),
            "latency seen by users (slowest 1%): more than 1.5 s");
  EXPECT_EQ(said_in("compacted-log", "max(log_bytes) < 12000"),
            "the size of a replica's log on disk (highest): less than 12 kB");
  EXPECT_EQ(said_in("breaker-opens", "breaker_state of S1 == 0"),
            "worst state among its circuit breakers at S1: closed");
}

TEST(GuideWords, TheCurrentValueHasTheSameUnit) {
  const guide::Lab lab = catalog::load_lab("first-retry");
  const auto now = [&](const char* line, const char* value) {
    return describe_current_value(lab, guide::parse_condition_line(line, 1), value);
  };
  EXPECT_EQ(now("p50(user_latency_ms) > 100", "12.5"), "now 12.5 ms");
  EXPECT_EQ(now("user_success_percent of C1 < 85", "90"), "now 90 %");
  EXPECT_EQ(now("elapsed > 5s", "1250 ms"), "now 1.25 s");
  EXPECT_EQ(now("p50(user_latency_ms) > 100", "nothing yet"), "nothing yet");
}

TEST(GuideWords, NoConditionOfAnyLabReadsLikeCodeAndNoTopicTellsItsOutcome) {
  const std::regex code("[_=<>]| this "), outcome("more than|less than|at least|at most");
  for (const auto& file : catalog::lab_files()) {
    const guide::Lab lab = catalog::load_lab(std::string(file.name));
    for (const auto& step : lab.steps)
      for (const auto& condition : step.until) {
        const std::string words = describe_condition(lab, condition),
                          topic = describe_condition_topic(lab, condition);
        EXPECT_NE(topic, words);
        if (condition.kind != guide::Condition::Kind::compare) continue;
        EXPECT_FALSE(std::regex_search(words, code)) << words;
        EXPECT_FALSE(
            std::regex_search(topic.substr(std::min(topic.size(), topic.rfind(':'))), outcome))
            << topic;
      }
  }
}

}  // namespace
}  // namespace window
