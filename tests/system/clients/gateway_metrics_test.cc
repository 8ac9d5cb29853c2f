// `faultline run --gateway metrics`, read by the real promtool and scraped by the real Prometheus.
#include <gtest/gtest.h>

#include "open_gateways.h"
#include "tests/support/free_port.h"
#include "tests/support/wait.h"

namespace {

using program::has;
using program::OpenGateways;

std::string page(const std::string& url) {
  return program::run({"curl", "-s", "-m", "10", url}).out;
}

std::string busy_raft() {
  std::string lab = program::kRaftLab;
  const std::string idle = "active = false";
  return lab.replace(lab.find(idle), idle.size(), "sessions = 2, think = \"10ms\"");
}

TEST(GatewayMetrics, PromtoolFindsNothingWrong) {
  OpenGateways gateways(busy_raft(), {"metrics"});
  const std::string url = "http://" + gateways.address("metrics") + "/metrics";
  ASSERT_TRUE(eventually([&] { return has(page(url), "user_latency_seconds_bucket{"); }));
  const program::Folder folder;
  const auto ran =
      program::run({"sh", "-c", "promtool check metrics < " + folder.file("page", page(url))});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_EQ(ran.out + ran.err, "");
}

TEST(GatewayMetrics, PrometheusScrapesIt) {
  OpenGateways gateways(busy_raft(), {"metrics"}, "wait 4s\ncrash S2\n");
  const std::string target = gateways.address("metrics"), port = free_port();
  const program::Folder folder;
  const std::string config =
      folder.file("prometheus.yml",
                  "scrape_configs:\n- job_name: lab\n  scrape_interval: 250ms\n  scrape_timeout: "
                  "250ms\n  static_configs:\n  - targets: ['" +
                      target + "']\n");
  program::Beside prometheus({"prometheus", "--config.file=" + config,
                              "--storage.tsdb.path=" + (folder / "data"),
                              "--web.listen-address=127.0.0.1:" + port, "--log.level=error"});
  const auto asked = [&](const std::string& query) {
    return program::run({"curl", "-s", "-m", "10", "-G", "--data-urlencode", "query=" + query,
                         "http://127.0.0.1:" + port + "/api/v1/query"})
        .out;
  };
  EXPECT_TRUE(eventually([&] { return has(asked("up == 1"), "\"job\":\"lab\""); })) << asked("up");
  EXPECT_TRUE(eventually([&] {
    return has(asked("rate(user_answers_total[5s]) > 0"),
               R"("group":"clients","instance":")" + target +
                   R"(","job":"lab","kind":"users","node":"C1")");
  })) << asked("user_answers_total");
  EXPECT_TRUE(eventually([&] {
    return has(asked("histogram_quantile(0.5, rate(user_latency_seconds_bucket[5s])) < 10"),
               "\"node\":\"C1\"");
  }));
  EXPECT_TRUE(eventually([&] { return has(asked("faultline_node_up == 0"), "\"node\":\"S2\""); }))
      << asked("faultline_node_up");
  // After a scrape that timed out, Prometheus has no series at all until the next one.
  std::string terms;
  EXPECT_TRUE(eventually([&] { return has(terms = asked("consensus_term"), "\"node\":\"S1\""); }));
  EXPECT_FALSE(has(terms, "\"node\":\"S2\"")) << "a node that is down measures nothing";
  EXPECT_TRUE(eventually(
      [&] { return has(asked("faultline_gateway_connections"), "\"gateway\":\"metrics\""); }));
}

}  // namespace
