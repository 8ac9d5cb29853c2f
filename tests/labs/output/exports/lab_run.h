// A run of a built-in lab, solved by its own commands, as input for export tests.
#pragma once
#include <memory>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/recording.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/runner.h"

namespace exports {

inline std::unique_ptr<record::Recording> lab_run(
    const char* name, std::uint64_t seed, record::DetailLevel level = record::DetailLevel::bodies) {
  const guide::Lab lab = catalog::load_lab(name);
  world::SimulatedWorld world(lab.system, seed);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  record::RunHeader header;
  header.program = "faultline";
  header.lab = name;
  header.lab_text = lab.text;
  header.world = "simulated";
  header.seed = seed;
  header.level = level;
  header.nodes = world.nodes();
  auto recording = std::make_unique<record::Recording>(header);
  world.add_listener(recording.get());
  guide::run_lab(lab, world, facts, {});
  return recording;
}

}  // namespace exports
