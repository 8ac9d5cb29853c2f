// A reader tells the outbox messages of a replica that was away for long from new ones.
#include "mechanisms/storage/feed/feed_reader.h"

#include <gtest/gtest.h>

namespace feed {
namespace {

using storage::Origin;

struct OutboxOfReplicas : testing::Test {
  static constexpr core::NodeId kNear{1}, kAway{2};
  static constexpr std::uint64_t kMany = 160'000;  // Far more than it remembers by their IDs.

  // That replica tells the writes from `first` to `last`. Returns how many of their messages are passed on.
  std::size_t read(core::NodeId source, std::uint64_t first, std::uint64_t last,
                   Origin origin = Origin::ordered) {
    storage::FeedCursor& cursor = cursors[source];
    storage::ChangeBatch batch{.after = cursor};
    for (std::uint64_t position = first; position <= last; ++position) {
      storage::Change change{.key = "k",
                             .value = std::to_string(position),
                             .version = {.position = position},
                             .origin = origin};
      if (origin != Origin::copied) change.outbox.push_back({.id = position});
      batch.entries.push_back({.number = ++cursor.number, .change = std::move(change)});
    }
    cursor.log = 1;
    batch.end = cursor;
    core::Step step;
    reader.read_until(step, std::nullopt);
    return reader.on_batch(step, source, batch).value().messages.size();
  }

  FeedReader reader{{kNear, kAway}, {}};
  Cursors cursors;
};

TEST_F(OutboxOfReplicas, OldMessagesAreNotPublishedAgain) {
  EXPECT_EQ(read(kNear, 1, kMany), kMany);
  EXPECT_EQ(read(kAway, 1, kMany + 5), 5u);
}

TEST_F(OutboxOfReplicas, MessagesThatASnapshotHasSkippedAreStillPublished) {
  read(kNear, 10, 10, Origin::copied);
  read(kNear, 11, kMany);
  EXPECT_EQ(read(kAway, 1, kMany), 10u);
}

TEST_F(OutboxOfReplicas, AnOldMessageOfAStoreWithoutOneOrderIsStillPublished) {
  read(kNear, 2, kMany, Origin::merged);
  EXPECT_EQ(read(kAway, 1, 1, Origin::merged), 1u);
}

}  // namespace
}  // namespace feed
