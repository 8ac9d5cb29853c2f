// Consumer groups as the Kafka gateway keeps them. tests/system/clients has the gateway with real
// clients.
#include "labs/gateways/kafka/kafka_groups.h"

#include <gtest/gtest.h>

#include "tests/labs/gateways/messaging_samples.h"

namespace {

TEST(KafkaGroups, MembersAreLimitedAndSilentOnesAreFenced) {
  namespace k = gateways::kafka;
  k::GroupCoordinator groups;
  std::vector<int> errors;
  for (std::size_t i = 0; i <= k::GroupCoordinator::kMaxMembers; ++i)
    groups.join({}, {"g", "", 0, 100, {{"range", ""}}},
                [&](const samples::Out& reply) { errors.push_back(reply.out[1]); });
  // The others wait for the first to join again.
  EXPECT_EQ(errors, (std::vector<int>{k::kNone, k::kGroupFull}));
  groups.expire(core::Time{} + std::chrono::seconds(1));
  EXPECT_EQ(errors.size(), k::GroupCoordinator::kMaxMembers + 1);
  EXPECT_EQ(groups.validate_commit({"g", "member-1", 1, 0, {}}), k::kUnknownMember);
  EXPECT_EQ(groups.validate_commit({"g", "member-2", 1, 0, {}}), k::kIllegalGeneration);
  EXPECT_EQ(groups.validate_commit({"g", "member-2", 2, 0, {}}), k::kNone);
}

}  // namespace
