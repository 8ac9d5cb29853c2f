// The display names of a world's nodes.
#include <gtest/gtest.h>

#include "mechanisms/core/ids.h"

namespace core {
namespace {

TEST(NodeNames, NameANodeAndFindItByNameOrNumber) {
  const NodeNames names({"C1", "S1", "S2"});
  EXPECT_EQ(names.of(2), "S1");
  EXPECT_EQ(names.find("S2"), 3u);
  EXPECT_EQ(names.find("3"), 3u);
  EXPECT_EQ(names.find("S3"), kNobody);
  EXPECT_EQ(names.find("2x"), kNobody);
  EXPECT_EQ(names.find(""), kNobody);
}

TEST(NodeNames, DefaultToNumbers) {
  EXPECT_EQ(NodeNames().of(2), "2");
  EXPECT_EQ(NodeNames().display_name(2), "node 2");
  EXPECT_EQ(NodeNames({"S1", "S2"}).display_name(2), "S2");
  EXPECT_EQ(NodeNames({"S1"}).of(7), "7");
  EXPECT_EQ(NodeNames({"S1"}).of(kNobody), "nobody");
  EXPECT_EQ(NodeNames().find("2"), 2u);
}

TEST(NodeNames, OfIdenticalWorldsAreEqual) {
  EXPECT_EQ(NodeNames({"S1"}), NodeNames({"S1"}));
  EXPECT_NE(NodeNames({"S1"}), NodeNames({"S2"}));
  EXPECT_NE(NodeNames({"S1"}), NodeNames());
}

}  // namespace
}  // namespace core
