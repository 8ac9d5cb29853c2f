// The DNS gateway's answers to long and hostile queries.
#include "labs/gateways/dns/dns.h"

#include <gtest/gtest.h>

#include "mechanisms/core/rng.h"

namespace {

TEST(Dns, LongAnswersAreTruncatedAndDamagedQueriesDoNoHarm) {
  const std::string query("id\1\0\0\1\0\0\0\0\0\0\1s\11faultline\0\0\1\0\1", 29);
  const gateways::DnsZone zone{
      {{100, "s", std::chrono::seconds(1), std::vector<core::NodeId>(100, 1)}}};
  EXPECT_EQ(gateways::answer_dns(query, zone, 65535).size(), 29u + 100 * 16);
  const std::string truncated = gateways::answer_dns(query, zone, 512);
  EXPECT_NE(truncated[2] & 2, 0);
  EXPECT_EQ(gateways::answer_dns(truncated, zone, 512), "")
      << "two servers must not answer each other for ever";
  core::Rng rng(1);
  for (int i = 0; i < 20'000; ++i) {
    std::string damaged = query.substr(0, 1 + rng.below(40));
    const std::size_t at = rng.below(damaged.size());
    damaged[at] = static_cast<char>(rng.next());
    ASSERT_LE(gateways::answer_dns(damaged, zone, 512).size(), damaged.size());
  }
}

}  // namespace
