// Windows and joins on examples that were worked out by hand.
#include "mechanisms/streams/processing/windows.h"

#include <gtest/gtest.h>

namespace streams {
namespace {

WindowState windows_of(const Query& query, std::initializer_list<Event> events) {
  WindowState state;
  for (const Event& event : events) add_to_windows(state, query, 0, event);
  return state;
}

TEST(StreamWindows, ATumblingWindowExcludesItsEndAndClosesOnce) {
  const Query query{.size = 100ms};
  WindowState state = windows_of(query, {{1, 99, 5}, {1, 100, 7}, {1, 0, 1}, {2, 50, 3}});
  EXPECT_TRUE(close_windows(state, query, 99).empty());
  EXPECT_EQ(close_windows(state, query, 100),
            (std::vector<ResultRow>{{{1, 0, 100}, 2, 6}, {{2, 0, 100}, 1, 3}}));
  EXPECT_EQ(close_windows(state, query, 200), (std::vector<ResultRow>{{{1, 100, 200}, 1, 7}}));
}

TEST(StreamWindows, AnEventCountsInEverySlidingWindowThatCoversIt) {
  const Query query{.window = WindowType::sliding, .size = 100ms, .slide = 40ms};
  WindowState state = windows_of(query, {{1, 90, 1}, {1, 100, 2}});
  EXPECT_EQ(
      close_windows(state, query, 999),
      (std::vector<ResultRow>{{{1, 0, 100}, 1, 1}, {{1, 40, 140}, 2, 3}, {{1, 80, 180}, 2, 3}}));
}

TEST(StreamWindows, AnEventOutOfOrderMergesTwoSessionsOfItsKey) {
  const Query query{.window = WindowType::session, .gap = 30ms};
  WindowState state =
      windows_of(query, {{1, 0, 1}, {1, 50, 2}, {1, 80, 8}, {2, 20, 9}, {1, 25, 4}});
  EXPECT_EQ(
      close_windows(state, query, 999),
      (std::vector<ResultRow>{{{1, 0, 80}, 3, 7}, {{1, 80, 110}, 1, 8}, {{2, 20, 50}, 1, 9}}));
}

TEST(StreamWindows, AJoinPairsEventsOfTheSameKeyAndWindow) {
  const Query query{.size = 100ms, .join = true};
  WindowState state = windows_of(query, {{1, 10, 1}, {1, 20, 2}, {2, 30, 4}});
  for (const Event& event : {Event{1, 40, 10}, Event{2, 140, 20}})
    add_to_windows(state, query, 1, event);
  EXPECT_EQ(close_windows(state, query, 999), (std::vector<ResultRow>{{{1, 0, 100}, 2, 11 + 12}}));
}

}  // namespace
}  // namespace streams
