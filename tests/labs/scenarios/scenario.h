// A system that a test drives in the language of labs: scripts of commands, and conditions on what
// happened.
#pragma once
#include <gtest/gtest.h>

#include "labs/engine/world/loopback/loopback.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "mechanisms/core/picture.h"

// The history leaves out the calls of endpoints.
struct LastCompletion : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::complete) result = core::decode<core::Completion>(body);
  }
  core::Completion result;
};

template <class World>
class ScenarioIn {
 public:
  // Each group is `NAME KIND COUNT [>GROUP ..] [SETTING=VALUE ..]`. Links take 1 ms.
  explicit ScenarioIn(std::initializer_list<std::string> groups, std::uint64_t seed = 1);

  // Commands and waits, separated by semicolons. Conditions that count from the start of a step
  // count from here.
  ScenarioIn& run(std::string script);
  // Conditions (labs/guide/condition.h), separated by semicolons.
  testing::AssertionResult shows(const std::string& conditions) const;
  // Runs until the conditions hold. Over loopback, a busy machine makes any fixed wait too short.
  testing::AssertionResult reaches(const std::string& conditions);
  double value(const std::string& term) const;
  core::Picture picture(const std::string& node) const;

  World world;
  guide::LabState facts;
};
using Scenario = ScenarioIn<world::SimulatedWorld>;
using LoopbackScenario = ScenarioIn<world::LoopbackWorld>;
