// `faultline run --gateway memcached`, tested with the real memccapable.
#include <gtest/gtest.h>

#include "open_gateways.h"

namespace {

using program::OpenGateways;

void passes_all(const std::string& lab) {
  OpenGateways gateways(lab, {"memcached"});
  const std::string address = gateways.address("memcached"),
                    port = address.substr(address.find(':') + 1);
  const auto ran =
      program::run({"memccapable", "-a", "-v", "-t", "60", "-h", "127.0.0.1", "-p", port});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  std::size_t passed = 0;
  for (auto at = ran.out.find("[pass]"); at != std::string::npos;
       at = ran.out.find("[pass]", at + 1))
    ++passed;
  EXPECT_EQ(passed, 27u) << ran.out << ran.err;
}

TEST(GatewayMemcached, MemccapablePassesAgainstACache) { passes_all(program::kCachedLab); }
TEST(GatewayMemcached, MemccapablePassesAgainstARaftCluster) { passes_all(program::kRaftLab); }

}  // namespace
