#include "app/window/shell/background_closer.h"

#include <gtest/gtest.h>

#include <future>

#include "tests/app/window/playing.h"

namespace window {
namespace {

using namespace std::chrono_literals;

// An object whose destructor blocks until it is released.
struct Slow {
  explicit Slow(std::shared_future<void> until) : until_(std::move(until)) {}
  ~Slow() { until_.wait(); }
  std::shared_future<void> until_;
};

TEST(BackgroundCloser, ASlowDestructorDoesNotBlockTheCaller) {
  std::promise<void> let;
  BackgroundCloser leaving;
  leaving.close_later(std::make_shared<Slow>(let.get_future().share()), "a.run");
  leaving.close_later(nullptr, "b.run");
  EXPECT_TRUE(leaving.busy());
  EXPECT_TRUE(leaving.take_closed_paths().empty())
      << "they go in order, and the first is not gone yet";
  let.set_value();
  leaving.wait();
  EXPECT_EQ(leaving.take_closed_paths(), (std::vector<std::string>{"a.run", "b.run"}));
  EXPECT_TRUE(leaving.take_closed_paths().empty()) << "each is told once";
  EXPECT_FALSE(leaving.busy());
}

TEST(BackgroundCloser, PendingObjectsAreDestroyedBeforeItEnds) {
  const auto thing = std::make_shared<int>(7);
  {
    BackgroundCloser leaving;
    leaving.close_later(std::make_shared<std::shared_ptr<int>>(thing));
  }
  EXPECT_EQ(thing.use_count(), 1);
}

// While another object is still being closed, a player's runs queue behind it, but the player does
// not wait.
TEST(BackgroundCloser, ABranchIsClosedAndAPlayerEndsWithoutWaitingForItsRuns) {
  std::promise<void> let;
  auto playing = std::make_unique<Playing>("raft-elections");
  playing->leaving.close_later(std::make_shared<Slow>(let.get_future().share()), "first");
  playing->play_to(200ms);
  playing->want(Fork{core::kStart + 100ms});
  ASSERT_EQ(playing->player.branch_count(), 2u);
  playing->want(CloseBranch{1});
  EXPECT_EQ(playing->player.branch_count(), 1u);
  EXPECT_TRUE(playing->leaving.busy());
  EXPECT_TRUE(playing->leaving.take_closed_paths().empty());
  let.set_value();
  playing->leaving.wait();
  EXPECT_EQ(playing->leaving.take_closed_paths(), std::vector<std::string>{"first"})
      << "the branch had no file";
}

}  // namespace
}  // namespace window
