// Prints the fingerprint of many recorded runs: every lab, and seeds of the fault search.
// compare.sh
// builds this with two compilers and compares what they print.
#include <cstdio>

#include "labs/analysis/fuzz/fuzz.h"
#include "labs/engine/catalog/fuzz_targets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"
#include "tests/support/trials.h"

namespace {

void print_lab(const catalog::LabFile& file, std::uint64_t seed) {
  const guide::Lab lab = catalog::load_lab(std::string(file.name));
  world::SimulatedWorld world(lab.system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  record::RunHeader header;
  header.nodes = world.nodes();
  record::Recording recording(header);
  world.add_listener(&recording);
  guide::run_lab(lab, world, facts, {});
  std::printf("%s %d: %zu events, %016llx\n", std::string(file.name).c_str(),
              static_cast<int>(seed), recording.size(),
              static_cast<unsigned long long>(recording.digest()));
}

}  // namespace

int main() {
  for (const auto& file : catalog::lab_files())
    for (std::uint64_t seed = 1; seed <= trials(1, 3); ++seed) print_lab(file, seed);
  for (const auto& target : catalog::fuzz_targets())
    for (std::uint64_t seed = 1; seed <= trials(5, 10); ++seed) {
      const check::FuzzResult run = check::run_plan(check::make_plan(target, seed, {}));
      std::printf("fuzz %s %d: %llu events, %016llx\n", target.name.c_str(), static_cast<int>(seed),
                  static_cast<unsigned long long>(run.events),
                  static_cast<unsigned long long>(run.digest));
    }
}
