// Write-back: what is flushed when, what a crash loses, and which writes the flaws lose even
// without a crash.
#include "mechanisms/caching/paths/write_back.h"

#include <gtest/gtest.h>

#include "mechanisms/caching/policies/cache.h"
#include "mechanisms/core/rng.h"

namespace caching {
namespace {

using namespace std::chrono_literals;

struct WriteBackTest : ::testing::Test {
  WriteBackSettings settings;
  core::Time now = core::kStart;
  WriteBack buffer{settings};
  core::Rng rng{1};
  void begin() { buffer = WriteBack(settings); }
  bool write(const std::string& key, const std::string& value) {
    return buffer.write(key, {value, 0}, now);
  }
  // Keys and values of one flush, `a1 b2`.
  std::string taken() {
    std::string all;
    for (const auto& flush : buffer.take_due_flushes(now, rng))
      all += (all.empty() ? "" : " ") + flush.key + flush.value.value;
    return all;
  }
};

TEST_F(WriteBackTest, AWriteWaitsItsTimeAndNoLonger) {
  EXPECT_EQ(buffer.next_due(), std::nullopt);
  write("a", "1");
  EXPECT_EQ(buffer.next_due(), core::kStart + 1s);
  now += 1s - 1ns;
  EXPECT_EQ(taken(), "");
  now += 1ns;
  EXPECT_EQ(taken(), "a1");
  EXPECT_EQ(taken(), "");               // In flight.
  EXPECT_EQ(buffer.dirty_count(), 1u);  // And not stored yet.
  buffer.on_flushed("a");
  EXPECT_EQ(buffer.dirty_count(), 0u);
  EXPECT_EQ(buffer.find("a"), nullptr);
}

TEST_F(WriteBackTest, WritesOfOneKeyBecomeOneFlushOfTheLast) {
  for (const char* value : {"1", "2", "3"}) {
    write("a", value);
    now += 400ms;
  }
  EXPECT_EQ(buffer.find("a")->value, "3");
  EXPECT_EQ(buffer.unflushed_stats(now).writes, 3u);
  EXPECT_EQ(taken(), "a3");  // A second after the first, not after the last.
  EXPECT_EQ(buffer.counts().coalesced, 2u);
}

TEST_F(WriteBackTest, WithTheFlawAConstantlyWrittenKeyIsNeverFlushed) {
  for (const bool flaw : {false, true}) {
    settings.flaws.age_from_last_write = flaw;
    begin();
    int flushes = 0;
    for (int i = 0; i < 100; ++i) {
      write("a", std::to_string(i));
      now += 100ms;
      for (const auto& flush : buffer.take_due_flushes(now, rng)) {
        buffer.on_flushed(flush.key);
        ++flushes;
      }
    }
    EXPECT_EQ(flushes, flaw ? 0 : 10);
  }
}

TEST_F(WriteBackTest, ManyDirtyKeysAreFlushedEarlyInBatches) {
  settings.flush_count = 5;
  settings.batch = 3;
  begin();
  for (const char* key : {"a", "b", "c", "d"}) write(key, "1");
  EXPECT_EQ(taken(), "");
  write("e", "1");
  EXPECT_EQ(buffer.next_due(), now);
  EXPECT_EQ(taken(), "a1 b1 c1");
  EXPECT_EQ(taken(), "");  // Two dirty keys are below the threshold.
}

TEST_F(WriteBackTest, AKeyThatIsWrittenAgainDuringItsFlushStaysDirtyAndWithTheFlawItsWriteIsLost) {
  for (const bool flaw : {false, true}) {
    settings.flaws.forget_rewrite = flaw;
    begin();
    write("a", "1");
    now += 1s;
    EXPECT_EQ(taken(), "a1");
    write("a", "2");
    now += 1s;
    EXPECT_EQ(taken(), "");  // It must not overtake the flush in flight.
    buffer.on_flushed("a");
    EXPECT_EQ(buffer.dirty_count(), flaw ? 0u : 1u);
    EXPECT_EQ(taken(), flaw ? "" : "a2");
  }
}

TEST_F(WriteBackTest, AFailedFlushIsTriedAgainWithTheNewestValueAndItsAge) {
  write("a", "1");
  now += 1s;
  write("b", "1");
  EXPECT_EQ(taken(), "a1");
  write("a", "2");
  buffer.on_flush_failed("a");
  EXPECT_EQ(buffer.unflushed_stats(now), (WriteBack::UnflushedStats{2, 3, 1s}));
  EXPECT_EQ(taken(), "a2");
  buffer.on_flushed("a");
  EXPECT_EQ(buffer.dirty_count(), 1u);
}

TEST_F(WriteBackTest, AFlushThatMayHaveBeenStoredIsSentAgainAsItWasBeforeAnythingNewer) {
  write("a", "1");
  now += 1s;
  const auto first = buffer.take_due_flushes(now, rng);
  ASSERT_EQ(first.size(), 1u);
  write("a", "2");
  now += 5s;
  EXPECT_EQ(buffer.next_due(), std::nullopt) << "one of a key is under way at a time";
  buffer.on_flush_unknown("a");
  EXPECT_LE(buffer.next_due(), now);
  EXPECT_EQ(buffer.take_due_flushes(now, rng), first)
      << "under the same number, so that it is done once";
  EXPECT_EQ(taken(), "");
  EXPECT_EQ(buffer.find("a")->value, "2");
  buffer.on_flushed("a");
  const auto second = buffer.take_due_flushes(now, rng);
  ASSERT_EQ(second.size(), 1u);
  EXPECT_EQ(second[0].value.value, "2");
  EXPECT_NE(second[0].number, first[0].number);
}

TEST_F(WriteBackTest, ACrashLosesExactlyTheAcknowledgedUnstoredWrites) {
  write("a", "1");
  now += 300ms;
  write("a", "2");
  write("b", "1");
  EXPECT_EQ(buffer.unflushed_stats(now), (WriteBack::UnflushedStats{2, 3, 300ms}));
  now += 700ms;
  EXPECT_EQ(taken(), "a2");
  // Sent is not stored.
  EXPECT_EQ(buffer.unflushed_stats(now), (WriteBack::UnflushedStats{2, 3, 1s}));
  buffer.on_flushed("a");
  EXPECT_EQ(buffer.unflushed_stats(now), (WriteBack::UnflushedStats{1, 1, 700ms}));
}

TEST_F(WriteBackTest, ADirtyVictimOfTheCacheInFrontIsFlushedNextAndStillFound) {
  CacheSettings small;
  small.entries = 2;
  Cache<std::string, std::string> cache(small);
  for (const char* key : {"a", "b", "c"}) {
    write(key, "1");
    cache.put(key, "1", 1, kNever, now, [&](const std::string& gone, std::string&&, RemovalCause) {
      buffer.on_evicted(gone);
    });
  }
  ASSERT_EQ(cache.peek("a", now), nullptr);
  ASSERT_NE(buffer.find("a"), nullptr);
  EXPECT_EQ(buffer.next_due(), now);
  EXPECT_EQ(taken(), "a1");
  EXPECT_EQ(taken(), "");
}

TEST_F(WriteBackTest, TooManyDirtyKeysRefuseANewOneAndNotARewrite) {
  settings.dirty_limit = 2;
  settings.flush_count = 2;
  begin();
  EXPECT_TRUE(write("a", "1"));
  EXPECT_TRUE(write("b", "1"));
  EXPECT_FALSE(write("c", "1"));
  EXPECT_TRUE(write("a", "2"));
  EXPECT_EQ(taken(), "a2 b1");
  EXPECT_FALSE(write("c", "1"));
  buffer.on_flushed("b");
  EXPECT_TRUE(write("c", "1"));
  settings.flush_count = 3;
  EXPECT_NE(settings.conflict(), "");
}

// In any order of events, the store ends up with every key's last write. After a crash, only writes
// that were reported as at risk may be missing.
TEST(WriteBackHistories, OnlyCountedWritesAreLostUnlessTheFlawIsOn) {
  for (const bool flaw : {false, true}) {
    std::uint64_t lost_in_all = 0;
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      WriteBackSettings settings;
      settings.flush_count = 8;
      settings.batch = 4;
      settings.flaws.forget_rewrite = flaw;
      WriteBack buffer(settings);
      core::Rng rng(seed);
      core::Time now = core::kStart;
      std::map<std::string, std::string> written, stored;
      std::vector<WriteBack::Flush> under_way;
      for (int step = 0; step < 3000; ++step) {
        now += core::Duration(rng.below(200'000'000));
        const std::string key = "k" + std::to_string(rng.below(20));
        if (rng.chance(0.5) && buffer.write(key, {std::to_string(step), 0}, now))
          written[key] = std::to_string(step);
        if (rng.chance(0.1)) buffer.on_evicted(key);
        for (auto& flush : buffer.take_due_flushes(now, rng)) under_way.push_back(std::move(flush));
        if (under_way.empty() || rng.chance(0.6)) continue;
        const std::size_t which = rng.below(under_way.size());
        const auto flush = under_way[which];
        under_way.erase(under_way.begin() + static_cast<std::ptrdiff_t>(which));
        if (const auto outcome = rng.below(10); outcome < 2) {
          buffer.on_flush_failed(flush.key);
        } else if (outcome < 4) {
          if (rng.chance(0.5)) stored[flush.key] = flush.value.value;
          buffer.on_flush_unknown(flush.key);
        } else {
          stored[flush.key] = flush.value.value;
          buffer.on_flushed(flush.key);
        }
        for (const auto& [name, value] : written)
          if (const auto* dirty = buffer.find(name); dirty != nullptr) {
            EXPECT_EQ(dirty->value, value);
          }
      }
      std::uint64_t lost = 0;
      for (const auto& [name, value] : written)
        lost += stored[name] != value && buffer.find(name) == nullptr ? 1 : 0;
      EXPECT_GT(buffer.unflushed_stats(now).keys, 0u);  // The crash happens while keys are dirty.
      if (!flaw) {
        EXPECT_EQ(lost, 0u) << seed;
      }
      lost_in_all += lost;
    }
    if (flaw) {
      EXPECT_GT(lost_in_all, 0u);
    }
  }
}

TEST(WriteBackSettingsTest, AreDeclared) {
  EXPECT_EQ(core::describe_settings<WriteBackSettings>().size(), 6u);
}

}  // namespace
}  // namespace caching
