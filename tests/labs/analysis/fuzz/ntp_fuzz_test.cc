// What the fuzzer means by progress where there are no client requests, as with NTP.
#include <gtest/gtest.h>

#include "labs/engine/catalog/fuzz_targets.h"

namespace {

using Failure = check::FuzzResult::Failure;

const check::FuzzTarget& ntp() { return *catalog::find_fuzz_target("ntp"); }

// There are no client requests here, so a node that does not know the time counts as not served.
TEST(NtpFuzz, ANodeThatNeverLearnsTheTimeIsReportedAsNotAlive) {
  check::FuzzPlan plan = check::make_plan(ntp(), 1, {});
  plan.script.clear();
  EXPECT_EQ(check::run_plan(plan).failure, Failure::none);
  // Every reply arrives after the next request, which invalidates it.
  plan.draw.system.link.delay = std::chrono::seconds(1);
  const check::FuzzResult run = check::run_plan(plan);
  EXPECT_EQ(run.failure, Failure::not_alive);
  EXPECT_NE(run.reason.find("a node was still unsynchronised or adrift"), std::string::npos)
      << run.reason;
  EXPECT_NE(check::plan_as_lab_file(plan, run).find("count(unsynchronised) == 0 for "),
            std::string::npos);
  EXPECT_NE(check::plan_as_lab_file(plan, run).find("count(adrift) == 0 for "), std::string::npos);
}

}  // namespace
