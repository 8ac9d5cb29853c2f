// The ZooKeeper gateway with Debian's zkCli.sh and kazoo, whose locks, elections and queues work
// while the leader is crashed.
#include <fcntl.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>

#include "tests/support/paths.h"
#include "tests/system/clients/real_client.h"

namespace {

using namespace std::chrono_literals;

class ZookeeperClients : public ::testing::Test {
 protected:
  visits::Town town{visits::coordination_of_three()};
  std::uint16_t port = town.open("zookeeper");
};

TEST_F(ZookeeperClients, KazoosRecipesWorkWhileTheLeaderIsCrashed) {
  if (std::system("/usr/bin/python3 -c 'import kazoo' >/dev/null 2>&1") != 0)
    GTEST_SKIP() << "needs Debian's python3-kazoo";
  const std::string command = "timeout 100 /usr/bin/python3 " +
                              source_path("tests/system/clients/kazoo_recipes.py") + " " +
                              std::to_string(port) + " 2>&1";
  std::FILE* const script = ::popen(command.c_str(), "r");
  ASSERT_NE(script, nullptr);
  ::fcntl(::fileno(script), F_SETFL, O_NONBLOCK);
  std::string said, line;
  std::size_t crashes = 0;
  for (;;) {
    town.world.run_for(2ms);
    char bytes[4096];
    const ssize_t more = ::read(::fileno(script), bytes, sizeof bytes);
    if (more == 0) break;
    for (ssize_t i = 0; i < more; ++i) {
      line += bytes[i];
      if (bytes[i] != '\n') continue;
      if (line.starts_with("do ")) {
        town.world.apply(line.substr(3, line.size() - 4));
        crashes += line.starts_with("do crash");
      }
      said += std::exchange(line, "");
    }
  }
  EXPECT_EQ(::pclose(script), 0) << said;
  EXPECT_TRUE(said.ends_with("all done\n")) << said;
  EXPECT_EQ(crashes, 6u);
  EXPECT_FALSE(town.world.has_violation());
}

TEST_F(ZookeeperClients, ZkCliReadsWhatItWroteAfterTheLeaderHasCrashed) {
  const std::string script = "/usr/share/zookeeper/bin/zkCli.sh";
  if (::access(script.c_str(), X_OK) != 0) GTEST_SKIP() << "needs Debian's zookeeper";
  const auto expect = [&](const std::string& command, const std::string& words) {
    const std::string output =
        visits::RealClient(town,
                           script + " -server 127.0.0.1:" + std::to_string(port) + " " + command)
            .finish();
    EXPECT_NE(output.find(words), output.npos) << output;
  };
  expect("create /color turquoise", "Created /color");
  town.world.apply("crash leader");
  expect("get /color", "turquoise");
  expect("ls /", "[color]");
}

}  // namespace
