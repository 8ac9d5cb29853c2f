// Whose turn it is in a queue of sequential nodes.
#include <gtest/gtest.h>

#include "mechanisms/coordination/recipes/lock_queue.h"

namespace coordination {
namespace {

const std::vector<std::string> kQueue{"w-0000000012", "r-0000000009", "r-0000000010",
                                      "w-0000000007", "r-0000000011"};

// ZooKeeper (Hunt and others, 2010), section 2.4: simple locks without herd effect.
TEST(Turns, TheFirstHoldsTheLockAndEachWaitsForItsPredecessor) {
  EXPECT_TRUE(queue_status("w-0000000007", kQueue, 13, Recipe::lock, 1).go);
  const QueueStatus second = queue_status("r-0000000009", kQueue, 13, Recipe::lock, 1);
  EXPECT_FALSE(second.go);
  EXPECT_EQ(second.wait_for, "w-0000000007");
  EXPECT_EQ(queue_status("w-0000000012", kQueue, 13, Recipe::lock, 1).wait_for, "r-0000000011");
  EXPECT_FALSE(queue_status("w-0000000008", kQueue, 13, Recipe::lock, 1).there)
      << "its session has ended";
}

// ZooKeeper (Hunt and others, 2010), section 2.4: read/write locks.
TEST(Turns, ReadersWaitForWritersOnly) {
  const std::vector<std::string> readers_first{"r-0000000001", "r-0000000002", "w-0000000003",
                                               "r-0000000004"};
  EXPECT_TRUE(queue_status("r-0000000002", readers_first, 5, Recipe::read_lock, 1).go);
  EXPECT_EQ(queue_status("w-0000000003", readers_first, 5, Recipe::lock, 1).wait_for,
            "r-0000000002");
  EXPECT_EQ(queue_status("r-0000000004", readers_first, 5, Recipe::read_lock, 1).wait_for,
            "w-0000000003");
}

TEST(Turns, ASemaphoreAdmitsUpToItsLimit) {
  EXPECT_TRUE(queue_status("r-0000000009", kQueue, 13, Recipe::semaphore, 2).go);
  const QueueStatus third = queue_status("r-0000000010", kQueue, 13, Recipe::semaphore, 2);
  EXPECT_FALSE(third.go);
  EXPECT_EQ(third.wait_for, "") << "any of them may leave first";
}

// Groups of three: 6 to 8, 9 to 11, 12 to 14. Two of the second have already left.
TEST(Turns, ABarrierOpensWhenItsGroupIsComplete) {
  EXPECT_TRUE(
      queue_status("r-0000000010", {"r-0000000010", "w-0000000012"}, 13, Recipe::barrier, 3).go);
  EXPECT_FALSE(
      queue_status("w-0000000012", {"r-0000000010", "w-0000000012"}, 14, Recipe::barrier, 3).go);
  EXPECT_TRUE(
      queue_status("w-0000000012", {"r-0000000010", "w-0000000012"}, 15, Recipe::barrier, 3).go);
}

}  // namespace
}  // namespace coordination
