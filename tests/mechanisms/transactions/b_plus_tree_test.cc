// The databases' index: it stays sorted and balanced through any inserts and deletes.
#include "mechanisms/transactions/index/b_plus_tree.h"

#include <gtest/gtest.h>

#include <set>

#include "mechanisms/core/rng.h"

namespace {

using transactions::BPlusTree;

std::string shown(const BPlusTree& tree) {
  std::string all;
  for (const auto& level : tree.levels()) {
    all += all.empty() ? "" : " / ";
    for (const auto& node : level) {
      all += "[";
      for (const auto& key : node) all += (all.back() == '[' ? "" : " ") + key;
      all += "]";
    }
  }
  return all;
}

TEST(BPlusTree, SplitsFullNodesAndGrowsAtTheRoot) {
  BPlusTree tree(3);
  for (const char* key : {"a", "b", "c"}) tree.insert(key);
  EXPECT_EQ(shown(tree), "[a b c]");
  tree.insert("d");
  EXPECT_EQ(shown(tree), "[c] / [a b][c d]");
  for (const char* key : {"e", "f", "g", "h"}) tree.insert(key);
  EXPECT_EQ(shown(tree), "[c e g] / [a b][c d][e f][g h]");
  tree.insert("i");
  tree.insert("j");
  EXPECT_EQ(shown(tree), "[g] / [c e][i] / [a b][c d][e f][g h][i j]");
  EXPECT_EQ(tree.height(), 3u);
  EXPECT_FALSE(tree.insert("j"));
  EXPECT_EQ(tree.keys_in_range("d", "h"), (std::vector<std::string>{"d", "e", "f", "g"}));
}

TEST(BPlusTree, MatchesASetThroughAnyInsertsAndDeletes) {
  core::Rng rng(7);
  for (const std::size_t most : {3, 4, 5, 16}) {
    BPlusTree tree(most);
    std::set<std::string> expected;
    for (int i = 0; i < 4000; ++i) {
      const std::string key = std::to_string(rng.below(i < 2000 ? 400 : 100));
      // First it grows, then it shrinks.
      if (rng.chance(i < 2000 ? 0.7 : 0.2))
        EXPECT_EQ(tree.insert(key), expected.insert(key).second);
      else EXPECT_EQ(tree.erase(key), expected.erase(key) > 0);
      if (i % 50 == 0) {
        ASSERT_EQ(tree.check_structure(), "") << most << " after " << i << ": " << shown(tree);
      }
    }
    EXPECT_EQ(tree.keys_in_range(""), std::vector<std::string>(expected.begin(), expected.end()));
    for (const auto& key : std::set<std::string>(expected))
      EXPECT_TRUE(tree.contains(key) && tree.erase(key));
    EXPECT_EQ(shown(tree), "[]");
    EXPECT_GT(tree.split_count(), 0u);
  }
}

}  // namespace
