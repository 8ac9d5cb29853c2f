// The doubts that follow from the handlers and the settings, without any run.
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/step_order.h"
#include "labs/analysis/review/blind_spots/write_quorums.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

TEST(WriteQuorum, MustOutnumberTheVictimsAmongTheReplicas) {
  const auto advice = [](const std::string& place, const std::string& store,
                         const std::string& survive) {
    const Design design = design_of(
        "group = [{ kind = 'users', to = ['db'], place = ['us-east-1'] }, "
        "{ name = 'db', kind = 'dynamo', count = 12, place = [" +
            place + "], settings = { " + store + " } }]",
        {{"load", "10/s"}, {"survive", survive}});
    const auto loss = loss_of_write_quorum(design.system, *design.requirements.survival);
    return loss ? loss->advice : "kept";
  };
  const std::string one = "'us-east-1'", two = "'us-east-1', 'eu-west-1'";
  EXPECT_EQ(advice(one, "w = 1", "a restart"), "kept");
  EXPECT_EQ(advice(one, "w = 1", "one node"), "Raise `w` to 2.");
  EXPECT_EQ(advice(one, "w = 2", "one zone"), "kept");
  EXPECT_EQ(advice(one, "w = 2", "two nodes"), "Raise `w` to 3.");
  EXPECT_EQ(advice(two, "n = 6, w = 3", "one region"), "Raise `w` to 4.");
  EXPECT_EQ(advice(two, "n = 6, w = 4", "one region"), "kept");
  EXPECT_EQ(advice(two, "n = 6, w = 1, quorum = 'local'", "one zone"), "kept");
  EXPECT_EQ(advice(two, "n = 6, w = 6, quorum = 'local'", "two nodes"),
            "Keep more copies in each region.");
  EXPECT_EQ(advice(two, "n = 2, w = 2, quorum = 'local'", "one node"),
            "Keep more copies in each region.");
  EXPECT_EQ(advice(two, "n = 6, w = 6, quorum = 'local'", "one region"), "Remove `quorum=local`.");
}

}  // namespace
}  // namespace review
