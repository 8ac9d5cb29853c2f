// The DNS gateway, queried by dig.
#include <gtest/gtest.h>

#include "tests/system/clients/real_client.h"

namespace {

TEST(Dns, DigSeesInstancesComeAndGo) {
  if (std::system("command -v dig >/dev/null") != 0)
    GTEST_SKIP() << "needs Debian's bind9-dnsutils";
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("service"), 2, {}, {}});
  system.groups.push_back({"registry", catalog::find_kind("registry"), 1, {"servers"}, {}});
  visits::Town town(system);
  const std::string dig = "dig @127.0.0.1 -p " + std::to_string(town.open("dns")) + " ";
  EXPECT_EQ(visits::RealClient(town, dig + "+short Servers.faultline").finish(),
            "127.1.0.1\n127.1.0.2\n");
  EXPECT_NE(visits::RealClient(town, dig + "other.faultline").finish().find("NXDOMAIN"),
            std::string::npos);
  town.world.apply("crash servers-1");
  town.world.run_for(std::chrono::seconds(2));
  EXPECT_EQ(visits::RealClient(town, dig + "+short +tcp servers.faultline TXT").finish(),
            "\"servers-2\"\n");
  town.world.apply("crash registry");
  EXPECT_NE(visits::RealClient(town, dig + "servers.faultline").finish().find("SERVFAIL"),
            std::string::npos);
}

}  // namespace
