#include "app/library/background_task.h"

#include <gtest/gtest.h>

#include <stdexcept>

namespace library {
namespace {

int run_until_cancelled(Task& task) {
  const auto report = task.progress_callback();
  for (;;) report(0);
}

TEST(BackgroundTask, RunsOnAnotherThreadAndWakesItsOwner) {
  int wakes = 0;
  BackgroundTask<std::thread::id> task([](Task&) { return std::this_thread::get_id(); },
                                       [&] { ++wakes; });
  task.wait();
  EXPECT_TRUE(task.done());
  EXPECT_EQ(wakes, 1);
  ASSERT_NE(task.result(), nullptr);
  EXPECT_NE(*task.result(), std::this_thread::get_id());
}

TEST(BackgroundTask, ProgressWakesTheOwnerOncePerPercent) {
  int wakes = 0;
  Task task([&] { ++wakes; });
  for (const double fraction : {0.5, 0.501, 0.75}) task.set_progress(fraction);
  EXPECT_EQ(wakes, 2);
  EXPECT_EQ(task.progress(), 0.75);
}

TEST(BackgroundTask, AnExceptionBecomesItsError) {
  BackgroundTask<int> task([](Task&) -> int { throw std::runtime_error("no such thing"); });
  task.wait();
  EXPECT_EQ(task.result(), nullptr);
  EXPECT_EQ(task.error(), "no such thing");
}

TEST(BackgroundTask, CancellationIsNotAnError) {
  BackgroundTask<int> task(run_until_cancelled);
  EXPECT_FALSE(task.done());
  task.cancel();
  task.wait();
  EXPECT_EQ(task.result(), nullptr);
  EXPECT_EQ(task.error(), "");
}

TEST(BackgroundTask, DestructionCancelsIt) { const BackgroundTask<int> task(run_until_cancelled); }

}  // namespace
}  // namespace library
