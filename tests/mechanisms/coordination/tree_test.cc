// The tree of a coordination service: versions, sequential and ephemeral nodes, atomic
// multi-changes, history and space.
#include "mechanisms/coordination/tree.h"

#include <gtest/gtest.h>

#include "mechanisms/core/codec.h"

namespace coordination {
namespace {

constexpr std::uint64_t kRoom = 1u << 20;

struct CoordinationTree : testing::Test {
  Tree::TransactionResult make(const std::vector<Change>& changes, SessionId session = 1,
                               std::uint64_t room = kRoom) {
    return tree.apply(changes, ++index, core::kStart, session, room);
  }
  Status status(const Change& change) { return make({change}).done.back().status; }
  std::string data(const std::string& path) {
    return tree.find(path) == nullptr ? "none" : tree.find(path)->data;
  }

  Tree tree;
  Index index = 0;
};

Change sequential(const std::string& path, bool ephemeral = false) {
  Change change{ChangeType::create, path};
  change.sequential = true;
  change.ephemeral = ephemeral;
  return change;
}

TEST_F(CoordinationTree, PathsAreAsInZooKeeper) {
  for (const char* good : {"/", "/a", "/a/b-1", "/a b/.c", "/ü"})
    EXPECT_TRUE(is_valid_path(good)) << good;
  for (const char* bad : {"", "a", "/a/", "//a", "/a//b", "/a/../b", "/.", "/a\n"})
    EXPECT_FALSE(is_valid_path(bad)) << bad;
  EXPECT_FALSE(is_valid_path(std::string("/a\0b", 4)));
  EXPECT_EQ(parent_of("/a/b"), "/a");
  EXPECT_EQ(parent_of("/a"), "/");
  EXPECT_EQ(parent_of("/"), "");
}

TEST_F(CoordinationTree, ANodeNeedsItsParentAndIsDeletedBeforeIt) {
  EXPECT_EQ(status({ChangeType::create, "/a/b"}), Status::no_node);
  EXPECT_EQ(status({ChangeType::create, "/a", "1"}), Status::ok);
  EXPECT_EQ(status({ChangeType::create, "/a", "2"}), Status::exists);
  EXPECT_EQ(status({ChangeType::create, "/a/b"}), Status::ok);
  EXPECT_EQ(status({ChangeType::remove, "/a"}), Status::not_empty);
  EXPECT_EQ(status({ChangeType::remove, "/a/b"}), Status::ok);
  EXPECT_EQ(status({ChangeType::remove, "/a"}), Status::ok);
  EXPECT_EQ(status({ChangeType::remove, "/"}), Status::bad_path);
  EXPECT_EQ(status({ChangeType::put, "/x/y/z", "3"}), Status::ok) << "put makes the way";
  EXPECT_EQ(data("/x/y/z"), "3");
}

TEST_F(CoordinationTree, ChangesCanDependOnTheVersion) {
  status({ChangeType::create, "/a", "1"});
  EXPECT_EQ(status({ChangeType::set, "/a", "2", 0}), Status::ok);
  EXPECT_EQ(status({ChangeType::set, "/a", "3", 0}), Status::bad_version);
  EXPECT_EQ(status({ChangeType::check, "/a", "", 1}), Status::ok);
  EXPECT_EQ(status({ChangeType::compare, "/a", "1"}), Status::bad_version);
  EXPECT_EQ(status({ChangeType::remove, "/a", "", 0}), Status::bad_version);
  EXPECT_EQ(data("/a"), "2");
  EXPECT_EQ(tree.find("/a")->stat.version, 1u);
}

TEST_F(CoordinationTree, NumbersOfSequentialNodesOnlyGrow) {
  status({ChangeType::create, "/q"});
  EXPECT_EQ(make({sequential("/q/n-")}).done[0].path, "/q/n-0000000000");
  status({ChangeType::remove, "/q/n-0000000000"});
  EXPECT_EQ(make({sequential("/q/n-")}).done[0].path, "/q/n-0000000001");
  EXPECT_EQ(make({sequential("/q/")}).done[0].path, "/q/0000000002");
}

TEST_F(CoordinationTree, AllChangesOfARequestAreMadeOrNone) {
  status({ChangeType::create, "/a", "1"});
  const core::Bytes before = core::encode(tree);
  const auto failed = make({{ChangeType::set, "/a", "2"},
                            {ChangeType::create, "/a/b"},
                            sequential("/a/s-", true),
                            {ChangeType::remove, "/gone"},
                            {ChangeType::remove, "/a"}});
  ASSERT_EQ(failed.done.size(), 4u);
  EXPECT_EQ(failed.done[0].status, Status::rolled_back);
  EXPECT_EQ(failed.done[3].status, Status::no_node);
  EXPECT_TRUE(failed.happened.empty());
  Tree now = tree, then = core::decode<Tree>(before);
  EXPECT_EQ(now.nodes(), then.nodes());
  EXPECT_EQ(now.ephemerals(), then.ephemerals());
  EXPECT_EQ(now.used_bytes(), then.used_bytes());
  EXPECT_TRUE(make({{ChangeType::create, "/a/b"},
                    {ChangeType::create, "/a/b/c"},
                    {ChangeType::set, "/a", "2"}})
                  .ok());
  EXPECT_EQ(data("/a"), "2");
}

TEST_F(CoordinationTree, EphemeralNodesGoWithTheirSessionAndHaveNoChildren) {
  Change create{ChangeType::create, "/me"};
  create.ephemeral = true;
  make({create}, 7);
  EXPECT_EQ(tree.find("/me")->stat.owner, 7u);
  EXPECT_EQ(status({ChangeType::create, "/me/child"}), Status::under_ephemeral);
  EXPECT_TRUE(tree.remove_ephemerals(8, ++index).empty());
  const auto happened = tree.remove_ephemerals(7, ++index);
  ASSERT_EQ(happened.size(), 2u);
  EXPECT_EQ(happened[0], (NodeEvent{EventType::removed, "/me"}));
  EXPECT_EQ(happened[1], (NodeEvent{EventType::children, "/"}));
  EXPECT_EQ(tree.find("/me"), nullptr);
}

TEST_F(CoordinationTree, HistoryCanBeReadUntilItIsCompacted) {
  status({ChangeType::create, "/a", "1"});
  const Index first = index;
  status({ChangeType::set, "/a", "2"});
  status({ChangeType::remove, "/a"});
  status({ChangeType::create, "/a", "3"});
  EXPECT_EQ(tree.data_as_of("/a", first - 1), std::nullopt);
  EXPECT_EQ(tree.data_as_of("/a", first), "1");
  EXPECT_EQ(tree.data_as_of("/a", first + 1), "2");
  EXPECT_EQ(tree.data_as_of("/a", first + 2), std::nullopt);
  EXPECT_EQ(tree.data_as_of("/a", index), "3");
  const std::uint64_t used = tree.used_bytes();
  tree.compact(index);
  EXPECT_LT(tree.used_bytes(), used);
  EXPECT_EQ(tree.history_bytes(), 0u);
  EXPECT_EQ(tree.data_as_of("/a", index), "3");
}

// As in etcd: the history fills the space, not the current data.
TEST_F(CoordinationTree, WritingTheSameNodeAgainAndAgainFillsTheSpace) {
  status({ChangeType::create, "/a"});
  Status last = Status::ok;
  int writes = 0;
  while (last == Status::ok && ++writes < 100)
    last = make({{ChangeType::set, "/a", std::string(100, 'x')}}, 1, 4096).done[0].status;
  EXPECT_EQ(last, Status::no_space);
  EXPECT_GT(writes, 10);
  EXPECT_LT(writes, 40);
  EXPECT_LE(tree.used_bytes(), 4096u);
  EXPECT_EQ(make({{ChangeType::remove, "/a"}}, 1, 0).done[0].status, Status::ok)
      << "removing is always allowed";
}

}  // namespace
}  // namespace coordination
