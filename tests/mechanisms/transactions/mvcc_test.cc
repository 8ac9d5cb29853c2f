// Multi-version transactions, step by step: what each isolation level lets them see (Berenson and
// others 1995; Cahill 2008).
#include "mechanisms/transactions/mvcc/mvcc.h"

#include <gtest/gtest.h>

namespace {

using transactions::Change;
using transactions::Isolation;
using transactions::Mvcc;
using transactions::MvccFlaws;

constexpr Isolation kAll[] = {Isolation::read_committed, Isolation::snapshot,
                              Isolation::serializable};

Mvcc holding(Isolation isolation, const Mvcc::Writes& writes, const MvccFlaws& flaws = {}) {
  Mvcc data(isolation, flaws);
  data.install(writes, 0);
  return data;
}
std::string read(Mvcc& data, Mvcc::Id id, const std::string& key) {
  return data.read(id, key).value.value_or("nothing");
}
void put(Mvcc& data, Mvcc::Id id, const std::string& key, const std::string& value) {
  data.write(id, key, {Change::Op::put, value});
}
// Commits or aborts; returns whether it committed.
bool commit(Mvcc& data, Mvcc::Id id) {
  const bool can = data.conflict(id).empty();
  can ? data.commit(id, id) : data.abort(id);
  return can;
}

TEST(Mvcc, OnlyTheWriterSeesUncommittedData) {
  for (const Isolation isolation : kAll) {
    Mvcc data = holding(isolation, {{"x", "old"}});
    data.begin(1);
    data.begin(2);
    put(data, 1, "x", "new");
    EXPECT_EQ(read(data, 1, "x"), "new");
    EXPECT_EQ(read(data, 2, "x"), "old");
    data.abort(1);
    EXPECT_EQ(read(data, 2, "x"), "old");
  }
}

TEST(Mvcc, ReadUncommittedSeesUncommittedWrites) {
  Mvcc data = holding(Isolation::read_uncommitted, {{"x", "old"}});
  data.begin(1);
  data.begin(2);
  put(data, 1, "x", "new");
  put(data, 1, "x2", "more");
  EXPECT_EQ(read(data, 2, "x"), "new");
  EXPECT_EQ(data.read(2, "x").dirty, 1u);
  EXPECT_EQ(data.scan(2, "x", "y").size(), 2u);
  data.abort(1);
  EXPECT_EQ(read(data, 2, "x"), "old");
  EXPECT_EQ(data.scan(2, "x", "y").size(), 1u);
}

// The anomaly comes from keys that did not exist when both scanned.
TEST(Mvcc, ASerializableScanNoticesKeysThatComeLater) {
  for (const Isolation isolation : {Isolation::snapshot, Isolation::serializable}) {
    Mvcc data = holding(isolation, {{"a1", "1"}, {"b1", "1"}});
    data.begin(1);
    data.begin(2);
    EXPECT_EQ(data.scan(1, "a", "b").size() + data.scan(2, "a", "b").size(), 2u);
    put(data, 1, "a2", "1");
    put(data, 2, "a3", "1");
    EXPECT_TRUE(commit(data, 1));
    EXPECT_EQ(commit(data, 2), isolation == Isolation::snapshot);
  }
}

TEST(Mvcc, ASnapshotIsStableAndReadCommittedIsNot) {
  for (const Isolation isolation : kAll) {
    Mvcc data = holding(isolation, {{"x", "1"}, {"y", "1"}});
    data.begin(1);
    data.begin(2);
    EXPECT_EQ(read(data, 1, "x"), "1");
    put(data, 2, "x", "2");
    put(data, 2, "y", "2");
    EXPECT_TRUE(commit(data, 2));
    EXPECT_EQ(read(data, 1, "y"), isolation == Isolation::read_committed ? "2" : "1")
        << core::text(isolation);
  }
}

TEST(Mvcc, OfTwoReadModifyWritesTheFirstToCommitWins) {
  for (const Isolation isolation : kAll) {
    Mvcc data = holding(isolation, {{"x", "100"}});
    data.begin(1);
    data.begin(2);
    EXPECT_EQ(read(data, 1, "x") + read(data, 2, "x"), "100100");
    put(data, 1, "x", "110");
    put(data, 2, "x", "120");
    EXPECT_TRUE(commit(data, 1));
    EXPECT_EQ(commit(data, 2), isolation == Isolation::read_committed) << core::text(isolation);
    EXPECT_EQ(data.store().newest("x")->value,
              isolation == Isolation::read_committed ? "120" : "110");
  }
}

TEST(Mvcc, AnUpdateByTheDatabaseIsNotLostUnderReadCommitted) {
  Mvcc data = holding(Isolation::read_committed, {{"x", "100"}});
  data.begin(1);
  data.begin(2);
  data.write(1, "x", {Change::Op::add, "10"});
  data.write(2, "x", {Change::Op::add, "20"});
  EXPECT_TRUE(commit(data, 1) && commit(data, 2));
  EXPECT_EQ(data.store().newest("x")->value, "130");
}

// Two doctors are on call and one must stay. Each sees the other, and leaves.
bool both_go(Isolation isolation, const MvccFlaws& flaws = {}) {
  Mvcc data = holding(isolation, {{"alice", "1"}, {"bob", "1"}}, flaws);
  data.begin(1);
  data.begin(2);
  for (const Mvcc::Id id : {1, 2}) EXPECT_EQ(read(data, id, "alice") + read(data, id, "bob"), "11");
  put(data, 1, "alice", "0");
  put(data, 2, "bob", "0");
  const bool first = commit(data, 1), second = commit(data, 2);
  EXPECT_TRUE(first || second);
  return first && second;
}

TEST(Mvcc, WriteSkewPassesSnapshotIsolationAndNotSerializable) {
  EXPECT_TRUE(both_go(Isolation::snapshot));
  EXPECT_FALSE(both_go(Isolation::serializable));
  EXPECT_TRUE(both_go(Isolation::serializable, {false, true, false})) << "the flaw";
}

// Cahill 2008, figure 3; Fekete and others 2004: the third transaction only reads, yet causes the
// anomaly.
TEST(Mvcc, AReaderThatMakesTwoCommittedOnesAPivotIsAborted) {
  Mvcc data = holding(Isolation::serializable, {{"checking", "0"}, {"savings", "0"}});
  data.begin(1);
  EXPECT_EQ(read(data, 1, "checking") + read(data, 1, "savings"), "00");
  data.begin(2);
  put(data, 2, "savings", "20");
  EXPECT_TRUE(commit(data, 2));
  data.begin(3);
  EXPECT_EQ(read(data, 3, "savings") + read(data, 3, "checking"), "200");
  EXPECT_TRUE(commit(data, 3));
  put(data, 1, "checking", "-11");
  EXPECT_FALSE(commit(data, 1)) << "it missed the savings, and the report missed what it wrote";
}

TEST(Mvcc, TransactionsThatDoNotTouchEachOtherCommit) {
  Mvcc data = holding(Isolation::serializable, {{"x", "1"}, {"y", "1"}});
  for (Mvcc::Id id = 1; id <= 20; id += 2) {
    data.begin(id);
    data.begin(id + 1);
    EXPECT_EQ(read(data, id, "x") + read(data, id + 1, "y"), "11");
    put(data, id, "x", "1");
    put(data, id + 1, "y", "1");
    EXPECT_TRUE(commit(data, id) && commit(data, id + 1));
  }
}

TEST(Mvcc, ALongReaderHoldsBackGarbageCollection) {
  Mvcc data = holding(Isolation::snapshot, {{"x", "0"}});
  data.begin(1);
  for (Mvcc::Id id = 2; id <= 11; ++id) {
    data.begin(id);
    put(data, id, "x", std::to_string(id));
    EXPECT_TRUE(commit(data, id));
  }
  data.collect_garbage();
  EXPECT_EQ(data.store().version_count(), 11u);
  EXPECT_EQ(read(data, 1, "x"), "0");
  data.abort(1);
  data.collect_garbage();
  EXPECT_EQ(data.store().version_count(), 1u);
  EXPECT_EQ(data.store().newest("x")->value, "11");
}

TEST(Mvcc, CollectingAVersionThatIsStillReadLosesIt) {
  Mvcc data = holding(Isolation::snapshot, {{"x", "0"}}, {false, false, true});
  data.begin(1);
  data.install({{"x", "1"}}, 2);
  data.collect_garbage();
  EXPECT_EQ(read(data, 1, "x"), "nothing");
}

TEST(Mvcc, AddingToANonNumberFails) {
  Mvcc data = holding(Isolation::serializable, {{"x", "word"}});
  data.begin(1);
  data.write(1, "x", {Change::Op::add, "1"});
  EXPECT_FALSE(commit(data, 1));
}

}  // namespace
