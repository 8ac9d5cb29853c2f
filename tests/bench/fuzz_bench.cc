// Raft fuzzing throughput in seeds per core-second: with five servers under faults for ten
// simulated seconds, and with the fuzzer's own random plans, which are mostly shorter. There is no
// comparable baseline.
#include <chrono>

#include "labs/engine/catalog/fuzz_targets.h"
#include "tests/bench/bench.h"

namespace bench {

namespace {

const std::uint64_t kSeeds = scaled(1000);

check::Scenario five_for_ten_seconds(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw = catalog::find_fuzz_target("raft")->draw(rng, flaws);
  draw.system.groups.front().count = 5;
  draw.safety = std::chrono::seconds(10);
  return draw;
}

void add(const std::string& of, const check::FuzzTarget& target, Report& report) {
  const auto began = std::chrono::steady_clock::now();
  std::uint64_t failed = 0, events = 0;
  core::Duration simulated{};
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const check::FuzzResult run = check::run_plan(check::make_plan(target, seed, {}));
    failed += run.failure != check::FuzzResult::Failure::none;
    simulated += run.ended;
    events += run.events;
  }
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  report.add({"1,000 seeds" + of, seconds, "s", ""});
  report.add(
      {"seeds per second" + of, static_cast<double>(kSeeds) / seconds, "seeds/core-second", ""});
  report.add({"simulated time" + of, std::chrono::duration<double>(simulated).count(), "s", ""});
  report.add({"events" + of, static_cast<double>(events) / seconds, "events/s", ""});
  report.add({"failing seeds" + of, static_cast<double>(failed), "", "<= 0"});
}

}  // namespace

void fuzz_bench(Report& report) {
  check::FuzzTarget target = *catalog::find_fuzz_target("raft");
  add(", random plans", target, report);
  target.draw = five_for_ten_seconds;
  add(", 5 servers for 10 s", target, report);
}

}  // namespace bench
