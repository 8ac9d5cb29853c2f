
#include <gtest/gtest.h>

#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/templates.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"

namespace {

TEST(Mechanisms, EveryKindIsListedOnceWithAUniqueTitle) {
  std::set<std::string_view> titles;
  for (const world::Kind* kind : catalog::kinds()) {
    EXPECT_FALSE(kind->descriptor.title.empty() || kind->descriptor.summary.empty()) << kind->name;
    EXPECT_TRUE(titles.insert(kind->descriptor.title).second) << kind->descriptor.title;
  }
  EXPECT_EQ(titles.size(), catalog::kinds().size());
}

TEST(Mechanisms, PromisesNameTheNodesThatTheyNeed) {
  const auto promises = catalog::find_kind("raft")->guarantees(5);
  EXPECT_EQ(promises.back(), "Works while 3 of 5 nodes can talk to each other");
  for (const auto* kind : catalog::kinds())
    for (const auto& words : kind->guarantees(3)) EXPECT_EQ(words.find('{'), words.npos) << words;
}

// Every system that is offered must run.
TEST(Templates, EachServesItsClientsUnmodified) {
  for (const auto& item : catalog::templates()) {
    const world::System system = catalog::system_from_template(item);
    EXPECT_EQ(world::find_wiring_error(system, catalog::kinds()).message, "") << item.title;
    world::SimulatedWorld world(system, 1);
    guide::LabState facts(world.nodes());
    world.add_listener(&facts);
    world.run_for(std::chrono::seconds(3));
    facts.begin_step();
    world.run_for(std::chrono::seconds(3));
    const auto ok = facts.operation_count(core::Outcome::ok),
               failed = facts.operation_count(core::Outcome::failed);
    EXPECT_FALSE(world.has_violation()) << item.title;
    const auto is_client = [](const world::Group& group) { return group.kind->takes_operations; };
    if (std::ranges::none_of(system.groups, is_client)) continue;  // Timers drive it.
    EXPECT_GT(ok, 50u) << item.title;
    EXPECT_LT(failed * 50, ok) << item.title;
  }
}

TEST(Kinds, EverySettingTakesTheEndsOfItsOwnRange) {
  for (const world::Kind* kind : catalog::kinds())
    for (const core::SettingInfo& setting : kind->settings)
      for (const std::string& bound : {setting.low, setting.high}) {
        if (bound.empty() || setting.type == core::SettingInfo::Type::text) continue;
        const std::string value =
            setting.type == core::SettingInfo::Type::span ? bound + ".." + bound : bound;
        EXPECT_EQ(kind->check_setting(setting.name, value), "") << kind->name;
      }
}

}  // namespace
