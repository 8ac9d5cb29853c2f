// The published staleness of LinkedIn's and Yammer's stores (Bailis and others, Probabilistically
// Bounded Staleness for Practical Partial Quorums, VLDB 2012), measured in the lab that runs their
// delays: section 5.6 says how many reads are consistent right after the write, table 4 after how
// long 99.9% are.
#include <gtest/gtest.h>

#include <iostream>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "labs/guide/system_toml.h"
#include "mechanisms/core/text.h"

namespace {

using namespace std::chrono_literals;
using Network = std::vector<std::string>;  // The commands that give the links their delays.

// Table 3 of the paper.
const std::string kSsd = "91.22%*pareto(235us,10)+8.78%*exponential(602.4us)";
const std::string kDisk = "38%*pareto(1.05ms,1.51)+62%*exponential(5.464ms)";
const std::string kYammerWrites = "93.9%*pareto(3ms,3.35)+6.1%*exponential(357.1ms)";
const std::string kYammer = "98.2%*pareto(1.5ms,3.8)+1.8%*exponential(46.08ms)";

Network one_site(const std::string& writes, const std::string& others) {
  return {"delay N4 N5 <-> N1 N2 N3 " + others, "delay N4 -> N1 N2 N3 " + writes};
}

// LinkedIn's disks in three sites, 75 ms from each other. Writes come from the site of N1.
Network three_sites(const std::string& reads_come_from) {
  return {"delay N4 N5 <-> N1 N2 N3 75ms+" + kSsd, "delay N4 -> N1 N2 N3 75ms+" + kDisk,
          "delay N4 <-> N1 " + kSsd, "delay N4 -> N1 " + kDisk,
          "delay N5 <-> " + reads_come_from + " " + kSsd};
}

// The fraction of reads that saw a write acknowledged `before` earlier.
double consistent(const Network& network, core::Duration before, int r, int w, double reads) {
  guide::Lab lab = catalog::load_lab("measured-staleness");
  // Links preserve order, so space the writes out to keep one from queueing behind another.
  guide::apply_settings(lab.system,
                        {"dynamo.r=" + core::text(r), "dynamo.w=" + core::text(w), "users.think=4s",
                         "users.read_back_after=" + core::text(before)});
  lab.system.judge = false;
  world::SimulatedWorld world(lab.system, 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  for (const std::string& command : network) world.apply(command);
  while (facts.counter_total("client_probe_reads_total") < reads) world.run_for(60s);
  return 1 - facts.counter_total("client_stale_reads_total") /
                 facts.counter_total("client_probe_reads_total");
}

constexpr double kReads = 4000;

struct Published {
  std::string store;
  Network network;
  int r, w;
  double at_once;  // Fraction of consistent reads right after the write; 0 if unpublished.
  core::Duration t_visible;  // Time until 99.9% of reads are consistent.
};

class MeasuredStaleness : public testing::TestWithParam<Published> {};

TEST_P(MeasuredStaleness, IsAsPublished) {
  const Published& p = GetParam();
  if (p.at_once > 0) {
    // Three standard deviations are 0.024 at most.
    const double at_once = consistent(p.network, 0s, p.r, p.w, kReads);
    EXPECT_NEAR(at_once, p.at_once, 0.03);
    std::cout << p.store << ", right after the write: " << at_once << ", published " << p.at_once
              << "\n";
  }
  const double later = consistent(p.network, p.t_visible, p.r, p.w, kReads);
  EXPECT_NEAR(later, 0.999, 0.002);
  EXPECT_LT(later, 1) << "a few are stale even then";
  std::cout << p.store << ", after " << core::text(p.t_visible) << ": " << later
            << ", published 0.999\n";
}

INSTANTIATE_TEST_SUITE_P(
    , MeasuredStaleness,
    testing::Values(Published{"LinkedInSsd", one_site(kSsd, kSsd), 1, 1, 0.974, 1850us},
                    Published{"LinkedInDisk", one_site(kDisk, kSsd), 1, 1, 0.439, 45500us},
                    Published{"LinkedInDiskR2", one_site(kDisk, kSsd), 2, 1, 0, 13600us},
                    Published{"Yammer", one_site(kYammerWrites, kYammer), 1, 1, 0.893, 1364ms},
                    Published{"YammerR2", one_site(kYammerWrites, kYammer), 2, 1, 0, 202ms}),
    [](const auto& test) { return test.param.store; });

// A read comes from each of the three sites equally often.
TEST(MeasuredStalenessOfSites, IsAsPublished) {
  const auto measured = [](core::Duration before) {
    return consistent(three_sites("N1"), before, 1, 1, kReads / 2) / 3 +
           consistent(three_sites("N2"), before, 1, 1, kReads / 2) * 2 / 3;
  };
  const double at_once = measured(0s), later = measured(113ms);
  EXPECT_NEAR(at_once, 0.33, 0.03);
  EXPECT_NEAR(later, 0.999, 0.002);
  std::cout << "three sites, right after the write: " << at_once
            << ", published 0.33\nthree sites, after 113ms: " << later << ", published 0.999\n";
}

TEST(MeasuredStalenessOfQuorums, IsZeroIfTheyOverlap) {
  EXPECT_EQ(consistent(one_site(kDisk, kSsd), 0s, 2, 2, 500), 1);
}

}  // namespace
