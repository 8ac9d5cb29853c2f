// Cells, moves between them, shuffle shards, and how far a failure reaches.
#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "mechanisms/balancing/shuffle_shard.h"
#include "tests/labs/systems/key_holders.h"

namespace systems::cells {
namespace {

std::string routed(const std::string& callee, const std::string& user_settings) {
  return group("users", "users", 1, "to = [\"routers\"]\nsettings = { " + user_settings + " }") +
         group("routers", "cell-router", 2, "to = [\"" + callee + "\"]");
}

// Why the command was refused; empty if it was not.
std::string attempt(SystemRun& run, const std::string& command) {
  try {
    run.apply(command);
    return "";
  } catch (const world::BadCommand& bad) {
    return bad.what();
  }
}

TEST(Cells, AnyStoreCanBeInOneAndAUserMovesWithTheirData) {
  for (const world::Kind* kind : catalog::kinds_and_forms()) {
    if (!kind->descriptor.operations.contains(core::Function::del)) continue;
    SCOPED_TRACE(kind->name);
    SystemRun run(routed("app", "rate = 20") +
                  group("app", "service", 1,
                        "cells = 2\non.read = [\"db.forward\"]\non.write = [\"db.forward\"]") +
                  group("db", kind->name, kind->descriptor.nodes, "cells = 2"));
    EXPECT_TRUE(run.is_healthy(1s));
    for (const char* command :
         {"load off", "send users put anna tea", "send R1 move anna 1", "send R1 move anna 2",
          "send R1 move anna 1", "crash A2", "send users get anna"}) {
      run.stats.begin_step();
      attempt(run, command);
      run.run_for(400ms);
    }
    EXPECT_GE(run.metric("routers", "cell_moves_total"), 2);
    EXPECT_EQ(run.stats.last_value_read(), "tea");
  }
}

TEST(Cells, TheWholeShopCanBeOne) {
  world::System shop = catalog::load_lab("shop").system;
  for (world::Group& part : shop.groups) {
    if (part.kind->descriptor.generates_load()) {
      part.to = {"router"};
      std::erase_if(part.settings,
                    [](const auto& entry) { return entry.first.starts_with("to."); });
    } else {
      part.cells = 2;
      part.count *= 2;
    }
  }
  EXPECT_TRUE(SystemRun(guide::format_system_toml(shop) +
                        group("router", "cell-router", 1, R"(to = ["gateway"])"))
                  .is_healthy(2s));
}

TEST(Cells, AMoveUnderLoadLosesNoWriteUnlessTheKeyIsNotFrozen) {
  for (const bool flawed : {false, true}) {
    SystemRun run(routed("db", "rate = 100, keys.count = 1, mix.reads = 0.6") +
                  group("db", "raft", 1, "cells = 2"));
    if (flawed) run.apply("set routers.flaw.move_without_freeze=on");
    run.run_for(1s);
    for (int i = 0; i < 30; ++i) {
      attempt(run, "send R1 move k0 " + std::to_string(1 + i % 2));
      run.run_for(200ms);
    }
    EXPECT_GT(run.metric("routers", "cell_moves_total"), 10);
    EXPECT_EQ(run.is_linearizable(), !flawed);
    EXPECT_EQ(run.metric("users", "user_errors_total"), 0);
  }
}

TEST(Cells, AMoveThatFailsLeavesTheUserWhereTheyWere) {
  for (const char* fault : {"crash D2", "crash R2"}) {
    SystemRun run(routed("db", "active = false") + group("db", "raft", 1, "cells = 2"));
    for (const char* command : {"send R1 move anna 1", "send users put anna tea", fault,
                                "send R1 move anna 2", "send users get anna"}) {
      run.stats.begin_step();
      attempt(run, command);
      run.run_for(5s);
    }
    EXPECT_EQ(run.stats.last_value_read(), "tea") << fault;
    const bool may_have_written = fault == std::string("crash D2");
    EXPECT_EQ(attempt(run, "send R1 move anna 2").find("may still arrive") != std::string::npos,
              may_have_written);
  }
}

TEST(Cells, RegionalKeysStayHome) {
  SystemRun run(catalog::load_lab("data-that-may-not-leave").system);
  KeyHolders holders(run);
  run.run_for(2s);
  run.apply("send U2 put eu-central-1/anna tea");
  EXPECT_TRUE(run.serves());
  EXPECT_EQ(holders.nodes["eu-central-1/anna"], (std::set<core::NodeId>{5, 6, 7}));
  EXPECT_NE(attempt(run, "send R1 move eu-central-1/anna 2").find("may not leave Frankfurt"),
            std::string::npos);
}

TEST(Cells, NeedARouter) {
  EXPECT_NE(
      refusal(group("users", "users", 1, R"(to = ["db"])") + group("db", "raft", 3, "cells = 2"))
          .find("Put a cell router between them"),
      std::string::npos);
}

TEST(BlastRadius, APoisonRequestTakesDownOneCellOfFourOrOneHandOf28) {
  for (const auto& [lab, share] :
       {std::pair{"one-cell-falls", 1.0 / 4}, {"shuffle-sharding", 1.0 / 28}}) {
    SystemRun run(catalog::load_lab(lab).system);
    run.apply("send users call report anna");
    run.apply("load 400");
    run.run_for(2s);
    EXPECT_NEAR(run.measure(20s).all.failed_share(), share, share * 0.2) << lab;
  }
}

TEST(BlastRadius, OfShuffleShardsIsWhatTheFormulaSays) {
  const std::vector<core::NodeId> backends{1, 2, 3, 4, 5, 6, 7, 8};
  constexpr int kTrials = 30000;
  std::uint64_t customer = 0;
  for (const int bad_users : {1, 4}) {
    int down = 0;
    for (int trial = 0; trial < kTrials; ++trial) {
      std::set<core::NodeId> hit;
      for (int i = 0; i < bad_users; ++i)
        for (const core::NodeId id : balancing::deal_hand(++customer, backends, 2)) hit.insert(id);
      const auto mine = balancing::deal_hand(++customer, backends, 2);
      down += hit.contains(mine[0]) && hit.contains(mine[1]);
    }
    const double expected = 1 - 2 * std::pow(21.0 / 28, bad_users) + std::pow(15.0 / 28, bad_users);
    EXPECT_NEAR(down, expected * kTrials, expected * kTrials * 0.08);
  }
}

TEST(BlastRadius, OfAPartitionedStoreIsTheRequestsThatNeedIt) {
  for (const auto& [name, store, share] : {std::tuple{"functional-partitioning", "ledger", 0.1},
                                           {"vertical-partitioning", "images", 0.15}}) {
    SystemRun run(catalog::load_lab(name).system);
    EXPECT_TRUE(run.is_healthy());
    run.apply(std::string("crash ") + store);
    EXPECT_NEAR(run.measure(15s).all.failed_share(), share, 0.035) << name;
  }
}

}  // namespace
}  // namespace systems::cells
