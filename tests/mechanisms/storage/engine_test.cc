// The storage engine against a map, with a crash at every write.
#include "mechanisms/core/local_store/engine/engine.h"

#include <gtest/gtest.h>

#include "mechanisms/core/parts.h"

namespace storage {
namespace {

constexpr core::Duration kPageRead = std::chrono::microseconds(200);

constexpr std::array kTrees{EngineType::btree, EngineType::lsm};

struct EngineRig {
  explicit EngineRig(const Settings& settings, Flaws flaws = {}) { configure(settings, flaws); }

  void configure(const Settings& settings, Flaws flaws = {}) {
    engine.configure(step, settings, model, flaws);
    sync();
  }
  void write(const Row& row) {
    if (row.value) model[row.key] = *row.value;
    else model.erase(row.key);
    engine.write(step, row);
    sync();
  }
  // Long keys make a deep tree of few rows.
  std::string random_key() { return std::to_string(rng.below(120)) + std::string(150, 'k'); }
  void write_randomly(int count, double deletes) {
    for (int i = 0; i < count; ++i) {
      Row row{.key = random_key()};
      if (!rng.chance(deletes)) row.value = std::to_string(i);
      write(row);
    }
  }
  // The log comes first, so after any write of a step the disk has all that the model has.
  void sync() {
    for (const auto& saved : step.writes) {
      core::apply_durable_write(disk, "", saved.type, step.view(saved));
      if (crashes_at_every_write) losses += Engine(disk).scan() != model;
    }
    if (crashes_at_every_write && step.writes.empty()) losses += Engine(disk).scan() != model;
    step.clear();
  }
  core::Duration time_to_get(const std::string& key) {
    step.clear();
    engine.get(step, key);
    return kPageRead * static_cast<core::Duration::rep>(step.effort.pages);
  }

  Engine engine;
  Durable disk;
  KeyValues model;
  core::Step step;
  core::Rng rng{1};
  bool crashes_at_every_write = false;
  int losses = 0;
};

int losses_in_crashes(EngineType tree, Flaws flaws) {
  EngineRig rig({.engine = tree, .log_size = 300}, flaws);
  rig.crashes_at_every_write = true;
  rig.write_randomly(300, 0.1);
  EXPECT_GE(rig.engine.insides()->levels.size(), 3u);
  rig.write_randomly(200, 0.9);
  rig.configure({.engine = tree == kTrees[0] ? kTrees[1] : kTrees[0], .log_size = 300}, flaws);
  return rig.losses;
}

TEST(StorageEngine, ACrashAtAnyWriteLosesNothing) {
  for (const EngineType tree : kTrees) EXPECT_EQ(losses_in_crashes(tree, {}), 0);
}

TEST(StorageEngine, EachFlawLosesAWrite) {
  EXPECT_GT(losses_in_crashes(EngineType::lsm, {.skip_log = true}), 0);
  EXPECT_GT(losses_in_crashes(EngineType::btree, {.truncate_log_early = true}), 0);
  EXPECT_GT(losses_in_crashes(EngineType::lsm, {.drop_tombstones_early = true}), 0);
}

TEST(StorageEngine, ReadsLikeAMapWithAnyFilterAndAfterRestarts) {
  for (const EngineType tree : kTrees) {
    for (const FilterType filter :
         {FilterType::none, FilterType::bloom, FilterType::counting, FilterType::quotient}) {
      const Settings settings{.engine = tree, .log_size = 1000, .filter = filter};
      EngineRig rig(settings);
      for (int i = 1; i <= 1500; ++i) {
        rig.write_randomly(1, i < 800 ? 0.05 : 0.8);
        const std::string key = rig.random_key();
        ASSERT_EQ(rig.engine.get(rig.step, key),
                  rig.model.contains(key) ? Value(rig.model[key]) : Value());
        if (i % 500 != 0) continue;
        std::exchange(rig.disk, {}).write_snapshot(rig.step);
        rig.sync();
        rig.engine = Engine(rig.disk);
        rig.configure(settings);
      }
    }
  }
}

TEST(StorageEngine, AnEmptiedBTreeGivesItsPagesBack) {
  EngineRig rig({.engine = EngineType::btree, .log_size = 64});
  rig.write_randomly(300, 0);
  rig.engine.replace_all(rig.step, {});
  rig.sync();
  EXPECT_EQ(rig.disk.files.size(), 1u);
}

TEST(StorageEngine, ALookupWaitsForEachPageThatIsNotCached) {
  const Settings settings{.engine = EngineType::btree, .log_size = 64};
  EngineRig rig(settings);
  rig.write_randomly(300, 0);
  EXPECT_EQ(rig.time_to_get("5"), kPageRead * std::ssize(rig.engine.insides()->levels));
  EXPECT_EQ(rig.time_to_get("5"), core::Duration{});
}

TEST(StorageEngine, AFilterSavesReadsAsItsFormulaSays) {
  for (const EngineType tree : kTrees) {
    for (const FilterType filter :
         {FilterType::bloom, FilterType::counting, FilterType::quotient}) {
      EngineRig rig({.engine = tree, .cache = 0, .filter = filter, .filter_bits = 7});
      for (int i = 0; i < 2500; ++i)
        rig.write({.key = std::to_string(i * 7919 % 10'000), .value = "value"});
      int waits = 0;
      for (int i = 0; i < 30'000; ++i)
        waits += rig.time_to_get(std::to_string(i) + "x") > core::Duration{};
      EXPECT_LT(waits, 6000);
      const FilterStats stats = rig.engine.insides()->filter_stats;
      EXPECT_NEAR(stats.measured_error() / stats.expected_error(), 1, 0.1) << core::name_of(filter);
    }
  }
}

TEST(StorageEngine, OneMergedQuotientFilterAnswersForAllOfLevel0) {
  EngineRig rig({.engine = EngineType::lsm, .filter = FilterType::quotient});
  for (int i = 0; rig.engine.insides()->levels[0].files < 3; ++i)
    rig.write({.key = std::to_string(i * 7919 % 10'000), .value = "value"});
  rig.time_to_get("5x");
  EXPECT_EQ(rig.engine.insides()->filter_stats.misses, 1u);
  for (const auto& [key, value] : rig.model) EXPECT_EQ(rig.engine.get(rig.step, key), value);
  core::Picture picture;
  rig.engine.insides()->add_to(picture);
  EXPECT_EQ(picture.files.at(1).files.back().name, "3 filters");
}

TEST(StorageEngine, DoesNothingWhileItIsOff) {
  core::Step step;
  Engine engine;
  engine.configure(step, {}, {});
  engine.write(step, {.key = "a", .value = "1"});
  EXPECT_TRUE(step.empty());
}

}  // namespace
}  // namespace storage
