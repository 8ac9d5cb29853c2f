// The metrics page of a running world.
#include <gtest/gtest.h>

#include <sstream>

#include "visitor.h"

namespace {

using namespace std::chrono_literals;
using visits::Town;
using visits::Visitor;

std::string scrape(Town& town, std::uint16_t port, const std::string& headers = "",
                   const std::string& request = "GET /metrics") {
  town.world.run_for(25ms);  // The page is regenerated every 20 ms.
  Visitor visitor = town.visitor(port);
  visitor.say(request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + headers + "\r\n");
  return visitor.hear_out();
}
// The value on the line with this prefix, or -1 if there is none.
double value_of(const std::string& page, const std::string& words) {
  std::istringstream lines(page);
  for (std::string line; std::getline(lines, line);)
    if (line.starts_with(words + " ")) return std::stod(line.substr(words.size() + 1));
  return -1;
}

class MetricsGateway : public ::testing::Test {
 protected:
  MetricsGateway() {
    world::System system = visits::raft_of_three();
    system.groups[1].settings = {{"sessions", "2"}, {"think", "5ms"}};
    town.emplace(system, 0ms);
    port = town->open("metrics");
    town->world.run_for(1500ms);
    EXPECT_TRUE(answers_exceed(10));
  }
  bool answers_exceed(double count) {
    const std::string answers = R"(user_answers_total{node="C1",kind="users",group="clients"})";
    return eventually([&] { return value_of(scrape(*town, port), answers) > count; });
  }
  std::optional<Town> town;
  std::uint16_t port = 0;
};

TEST_F(MetricsGateway, ReportsEveryNodesMetrics) {
  const std::string page = scrape(*town, port);
  EXPECT_TRUE(page.starts_with("HTTP/1.1 200 OK\r\n")) << page.substr(0, 200);
  EXPECT_NE(page.find("\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\n"), page.npos);
  EXPECT_GE(value_of(page, R"(consensus_term{node="S1",kind="raft",group="servers"})"), 1);
  const double done =
      value_of(page, R"(user_answers_total{node="C1",kind="users",group="clients"})");
  EXPECT_GT(done, 10) << page;
  EXPECT_EQ(value_of(page, R"(user_latency_seconds_count{node="C1",kind="users",group="clients"})"),
            done);
  EXPECT_EQ(
      value_of(page,
               R"(user_latency_seconds_bucket{node="C1",kind="users",group="clients",le="+Inf"})"),
      done);
  EXPECT_NE(page.find("\n# TYPE user_latency_seconds histogram\n"), page.npos);
  EXPECT_NE(page.find("\n# HELP user_answers_total "), page.npos);
  EXPECT_EQ(page.find("# EOF"), page.npos);
  EXPECT_TRUE(answers_exceed(done));
}

TEST_F(MetricsGateway, ServesOpenMetricsOnRequest) {
  const std::string page = scrape(
      *town, port,
      "Accept: application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5\r\n");
  EXPECT_NE(
      page.find("\r\nContent-Type: application/openmetrics-text; version=1.0.0; charset=utf-8\r\n"),
      page.npos);
  EXPECT_TRUE(page.ends_with("\n# EOF\n"));
  EXPECT_NE(page.find("\n# TYPE user_answers counter\n"), page.npos);
  EXPECT_NE(page.find("\n# UNIT user_latency_seconds seconds\n"), page.npos);
  EXPECT_GT(value_of(page, R"(user_answers_total{node="C1",kind="users",group="clients"})"), 10);
}

TEST_F(MetricsGateway, ACrashedNodesMetricsDisappear) {
  const std::string term = R"(consensus_term{node="S2",kind="raft",group="servers"})",
                    up = R"(faultline_node_up{node="S2",kind="raft",group="servers"})";
  EXPECT_GE(value_of(scrape(*town, port), term), 1);
  EXPECT_EQ(value_of(scrape(*town, port), up), 1);
  town->world.apply("crash S2");
  EXPECT_EQ(value_of(scrape(*town, port), term), -1);
  EXPECT_EQ(value_of(scrape(*town, port), up), 0);
  town->world.apply("restart S2");
  EXPECT_TRUE(eventually([&] { return value_of(scrape(*town, port), term) >= 1; }));
  EXPECT_EQ(value_of(scrape(*town, port), up), 1);
}

TEST_F(MetricsGateway, CountsGatewayTraffic) {
  const auto http = town->open("http");
  Visitor visitor = town->visitor(http);
  visitor.ask("PUT /kv/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\nx", "\r\n\r\n");
  scrape(*town, http, "", "GET http://evil.example/kv/a");
  const std::string page = scrape(*town, port), gateway = R"({gateway="http",address="127.0.0.1:)" +
                                                          std::to_string(http) + "\"}";
  EXPECT_EQ(value_of(page, "faultline_gateway_operations_total" + gateway), 1) << page;
  EXPECT_EQ(value_of(page, "faultline_gateway_connections" + gateway), 1);
  EXPECT_EQ(value_of(page, "faultline_gateway_refused_total" + gateway), 1);
  EXPECT_EQ(value_of(page, "faultline_gateway_cut_off_total" + gateway), 0);
  EXPECT_EQ(
      value_of(page, R"(faultline_gateway_connections{gateway="metrics",address="127.0.0.1:)" +
                         std::to_string(port) + "\"}"),
      1)
      << "who asks";
}

TEST_F(MetricsGateway, IsReadOnlyAndForThisMachineOnly) {
  EXPECT_TRUE(scrape(*town, port, "", "HEAD /metrics").ends_with("\r\n\r\n"));
  const std::string post = scrape(*town, port, "", "POST /metrics");
  EXPECT_TRUE(post.starts_with("HTTP/1.1 405 ")) << post;
  EXPECT_NE(post.find("\r\nAllow: GET, HEAD\r\n"), post.npos);
  EXPECT_TRUE(scrape(*town, port, "", "GET /kv/a").starts_with("HTTP/1.1 404 "));
  EXPECT_TRUE(scrape(*town, port, "", "GET /").starts_with("HTTP/1.1 200 "));
  EXPECT_TRUE(
      scrape(*town, port, "", "GET http://evil.example/metrics").starts_with("HTTP/1.1 403 "));
  EXPECT_TRUE(scrape(*town, port, "Sec-Fetch-Site: cross-site\r\n").starts_with("HTTP/1.1 403 "));
  EXPECT_EQ(town->gateways.status().front().refused, 2u);
}

TEST(MetricsGatewayAlone, NeedsNoClientNode) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 3, {}, {}});
  Town town(system, 0ms);
  const auto seen = town.gateways.open(gateways::parse_open_request("metrics"));
  EXPECT_EQ(seen.node, "");
  EXPECT_THROW(town.gateways.open(gateways::parse_open_request("http")), world::BadCommand);
}

}  // namespace
