// What a store with many ranges skips to stay fast must not change what is shown or checked.
#include "tests/labs/systems/system_run.h"

namespace systems::many_ranges {
namespace {

std::string sparse_store(const std::string& settings) {
  return group("db", "ranges", 6,
               "settings = { ranges = 8, copies = 3, rebalance = '200ms', " + settings + " }") +
         group("users", "users", 1,
               "to = ['db']\nsettings = { rate = 200, mix.reads = 0.3, keys.count = 500 }");
}

struct LatestInsides : record::Listener {
  std::map<core::NodeId, core::Bytes> of;
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::show) of[event.node].assign(body.begin(), body.end());
  }
};

TEST(ManyRanges, TheRecordedInsidesAreNeverBehind) {
  LatestInsides latest;
  SystemRun run("machine.sync = 0\n" + sparse_store("split_keys = 20, replace_after = '500ms'"));
  run.world.add_listener(&latest);
  for (int ms = 0; ms < 4000; ++ms) {
    if (ms == 1000) run.apply("crash D2");
    if (ms == 2500) run.apply("restart D2");
    run.run_for(1ms);
    for (std::uint32_t id = 1; id <= 6; ++id) {
      if (run.world.node(id) == nullptr) continue;
      core::Bytes insides;
      run.world.node(id)->insides("", insides);
      ASSERT_EQ(latest.of[id], insides) << "node " << id << " at " << ms << " ms";
    }
  }
  EXPECT_GT(run.metric("db", "store_splits_total"), 0);
  EXPECT_GT(run.metric("db", "store_moves_total"), 0);
  EXPECT_EQ(run.stats.violation(), "");
}

TEST(ManyRanges, ARangeIsCheckedAmongTheNodesThatHaveIt) {
  SystemRun run(sparse_store("split_keys = 0"));
  run.run_for(1s);
  run.apply("crash db");
  run.apply("restart db wipe");
  run.run_for(2s);
  EXPECT_TRUE(run.stats.violation().starts_with("range ")) << run.stats.violation();
}

}  // namespace
}  // namespace systems::many_ranges
