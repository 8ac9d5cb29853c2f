// A reader tells the outbox messages of a replica that was away for long from new ones.
#include "mechanisms/storage/feed/feed_state.h"

#include <gtest/gtest.h>

namespace feed {
namespace {

using storage::Origin;

struct OutboxOfReplicas : testing::Test {
  static constexpr core::NodeId kNear{1}, kAway{2};
  static constexpr std::uint64_t kMany = 160'000;  // Far more than it remembers by their IDs.

  // Returns whether the message of that write is published.
  bool read(core::NodeId source, std::uint64_t position, Origin origin = Origin::ordered) {
    const storage::Change change{.key = "k",
                                 .value = std::to_string(position),
                                 .version = {.position = position},
                                 .origin = origin};
    state.add(source, Mark::of(change));
    return origin != Origin::copied && !state.has_forgotten(change) && state.add_message(position);
  }
  std::uint64_t read_all(core::NodeId source, std::uint64_t first, std::uint64_t last,
                         Origin origin = Origin::ordered) {
    std::uint64_t published = 0;
    for (std::uint64_t position = first; position <= last; ++position)
      published += read(source, position, origin);
    return published;
  }

  FeedState state;
};

TEST_F(OutboxOfReplicas, OldMessagesAreNotPublishedAgain) {
  EXPECT_EQ(read_all(kNear, 1, kMany), kMany);
  EXPECT_EQ(read_all(kAway, 1, kMany + 5), 5u);
}

TEST_F(OutboxOfReplicas, MessagesThatASnapshotHasSkippedAreStillPublished) {
  read(kNear, 10, Origin::copied);
  read_all(kNear, 11, kMany);
  EXPECT_EQ(read_all(kAway, 1, kMany), 10u);
}

TEST_F(OutboxOfReplicas, AnOldMessageOfAStoreWithoutOneOrderIsStillPublished) {
  read_all(kNear, 2, kMany, Origin::merged);
  EXPECT_TRUE(read(kAway, 1, Origin::merged));
}

}  // namespace
}  // namespace feed
