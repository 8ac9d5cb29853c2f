// Client libraries work with their default settings.
#include <gtest/gtest.h>

#include <filesystem>

#include "labs/engine/catalog/labs.h"
#include "tests/system/clients/open_gateways.h"

namespace {

// Runs the script against a gateway of this lab. The port is its first argument.
void expect_all_done(const std::string& lab, const std::string& protocol, program::Words script,
                     const std::string& more = "") {
  program::OpenGateways gateways(catalog::load_lab(lab).text, {protocol});
  const std::string address = gateways.address(protocol);
  script.insert(script.end(), {address.substr(address.find(':') + 1), more});
  program::How how;
  how.environment = {"NODE_PATH=" + build_path("npm/node_modules")};
  program::Ran ran;
  // The first attempt may come before the cluster has a leader.
  eventually([&] {
    return (ran = program::run(script, how)).code == 0 || !program::has(ran.err, "LOADING");
  });
  EXPECT_EQ(ran.out, "all done\n") << ran.err;
}

TEST(ClientLibraries, KafkaPythonProducesAndConsumesInAGroup) {
  if (program::run({"/usr/bin/python3", "-c", "import kafka"}).code != 0)
    GTEST_SKIP() << "needs Debian's python3-kafka";
  expect_all_done("rebalance-stops-the-world", "kafka",
                  {"/usr/bin/python3", source_path("tests/system/clients/kafka_python.py")});
}

TEST(ClientLibraries, NodeRedisSpeaksVersionThree) {
  if (!std::filesystem::exists(build_path("npm/node_modules/redis")))
    GTEST_SKIP() << "needs Node.js 26 and npm's redis";
  const program::Words script{"node", source_path("tests/system/clients/node_redis.js")};
  expect_all_done("raft-log-replication", "resp", script, "strings");
  expect_all_done("rebalance-stops-the-world", "resp", script, "streams");
  expect_all_done("slow-subscriber", "resp", script, "channels");
}

}  // namespace
