// A write-back cache's guarantees for acknowledged writes: they hold under any events, and each
// flaw breaks them.
#include "mechanisms/caching/server/cache_server_invariants.h"

#include <gtest/gtest.h>

#include "tests/mechanisms/serving/path_world.h"

namespace {

using namespace path_world;
using serving::CacheServer;

constexpr core::NodeId kWriter(1), kDirtyCache(2), kSlowStore(3);

// A write-back cache in front of a store that takes 30 ms. A client reads and writes two keys, and
// only one fits.
std::string reason(const std::string& flaw) {
  serving::CacheServerSettings settings;
  settings.mode = serving::CacheMode::write_back;
  settings.requests.work.time = 0s;
  settings.keep.entries = 1;
  settings.back.flush_after = 40ms;
  if (!flaw.empty()) {
    EXPECT_EQ(core::set_setting(settings, "flaw." + flaw, "on"), "");
  }
  World world;
  serving::ServiceSettings store;
  store.requests.work.time = 30ms;
  world.put<serving::Service>(kSlowStore, store);
  world.put<CacheServer>(kDirtyCache, settings, {{kSlowStore}});
  world.script(kWriter);
  serving::CacheServerInvariants invariants;
  core::Rng rng(1);
  for (std::uint64_t i = 1; i <= 3000; ++i) {
    const std::string key = rng.chance(0.5) ? "a" : "b";
    world.ask(kWriter, kDirtyCache,
              request(i, rng.chance(0.4) ? serving::Function::put : serving::Function::get, key,
                      std::to_string(i)));
    for (int ms = 0; ms < 5; ++ms) {
      world.run_for(1ms);
      const CacheServer* cache_server = &world.node(kDirtyCache).as<CacheServer>();
      if (const auto why = invariants.after({&cache_server, 1}, 0); !why.empty()) return why;
    }
    if (i == 1500) {
      world.crash(kDirtyCache);
      world.restart(kDirtyCache);
    }
  }
  EXPECT_GT(world.sampled(kDirtyCache, caching::kFlushes), 100);
  return "";
}

TEST(CacheInvariants, HoldWithoutFlawsEvenAfterACrash) { EXPECT_EQ(reason(""), ""); }
TEST(CacheInvariants, AWriteThatAFlushForgetsIsCaught) {
  EXPECT_NE(reason("forget_rewrite").find(" writes were acknowledged, "), std::string::npos)
      << reason("forget_rewrite");
}
TEST(CacheInvariants, AKeyWhoseWaitRestartsIsCaught) {
  EXPECT_NE(reason("age_from_last_write").find("was written again"), std::string::npos)
      << reason("age_from_last_write");
}
TEST(CacheInvariants, AnOldValueInPlaceOfADirtyOneIsCaught) {
  EXPECT_NE(reason("fill_without_lease").find("is cached, but"), std::string::npos)
      << reason("fill_without_lease");
}

}  // namespace
