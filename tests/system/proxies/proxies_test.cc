// The same traffic goes to Debian's nginx or HAProxy and to our proxy. Ours is simulated, so its times are exact. Of the real ones, only counts, orders and least durations are checked, which a slow machine cannot change.
#include "tests/labs/systems/system_run.h"
#include "tests/support/wait.h"
#include "tests/system/proxies/real_proxy.h"

namespace proxies {
namespace {

using namespace std::chrono_literals;
using enum RealProxy::Program;
using systems::group;

// Its backends a, b and c are servers-1, servers-2 and servers-3.
class OurProxy : public systems::SystemRun {
 public:
  explicit OurProxy(const std::string& settings)
      : SystemRun("[link]\ndelay = \"10us\"\n" +
                  group("servers", "service", 3, "settings = { time = \"1us\" }") +
                  group("proxy", "proxy", 1,
                        "to = [\"servers\"]\nsettings = { time = \"1us\", " + settings + " }") +
                  group("users", "users", 1,
                        "to = [\"proxy\"]\nsettings = { active = false, deadline = \"9s\", "
                        "to.proxy.timeout = \"9s\" }")) {
    run_for(1ms);
  }

  double at(core::NodeId node, const std::string& name) const {
    const auto* const values = stats.latest_values(name);
    return values != nullptr && values->contains(node) ? values->at(node) : 0;
  }
  // Like RealProxy::get(). It takes this long.
  char get(core::Duration time = 10ms) {
    const auto answers = [&](std::uint32_t backend) {
      return at(core::NodeId(backend + 1), "requests_answered_total");
    };
    const std::array before{answers(0), answers(1), answers(2)};
    apply("send users-1 get k");
    run_for(time);
    for (std::uint32_t i = 0; i < before.size(); ++i)
      if (answers(i) > before[i]) return "abc"[i];
    return RealProxy::kRefused;
  }
  void send_at_once(int count) {
    for (int i = 0; i < count; ++i) apply("send users-1 get k");
    run_for(10ms);
  }
  double passed() const { return metric("servers", "requests_total"); }
  core::Duration time_until_healthy(double backends) {
    core::Duration time{};
    for (; metric("proxy", "upstream_healthy") != backends && time < 5s; time += 1ms) run_for(1ms);
    return time;
  }
};

std::string answers_of(auto& proxy, int requests) {
  std::string answers;
  for (int i = 0; i < requests; ++i) answers += proxy.get();
  return answers;
}

std::string nginx_site(const std::string& servers, const std::string& options = "") {
  return "limit_req_zone $host zone=all:1m rate=10r/s;\nupstream pool { " + servers +
         " }\nserver { listen unix:@/front; location / { proxy_pass http://pool; "
         "proxy_next_upstream http_500; " +
         options + " } }\n";
}

// Sends 50 requests, of which 21 must pass, and one more for each 100 ms that they needed to arrive.
void expect_burst_of_21(const RealProxy& real) {
  const Clock::time_point start = Clock::now();
  std::vector<std::future<std::pair<char, Clock::duration>>> requests;
  for (int i = 0; i < 50; ++i)
    requests.push_back(std::async(std::launch::async, [&] {
      return std::pair{real.get(), Clock::now() - start};
    }));
  int passed = 0;
  Clock::duration longest{};
  for (auto& request : requests) {
    const auto [answer, time] = request.get();
    passed += answer != RealProxy::kRefused;
    longest = std::max(longest, time);
  }
  EXPECT_GE(passed, 21);
  EXPECT_LE(passed, 21 + (longest + 10ms) / 100ms);
}

// nginx's `burst` leaves out the first request.
TEST(Nginx, PassesABurstAtOnceWithNodelay) {
  expect_burst_of_21(
      RealProxy(nginx, nginx_site("server unix:@/a;", "limit_req zone=all burst=20 nodelay;")));
  OurProxy ours("route.store = \"servers limit 10/s burst 21\"");
  ours.send_at_once(50);
  EXPECT_EQ(ours.passed(), 21);
}

TEST(Nginx, SpacesABurstOutWithoutNodelay) {
  const RealProxy real(nginx, nginx_site("server unix:@/a;", "limit_req zone=all burst=20;"));
  const Clock::time_point start = Clock::now();
  expect_burst_of_21(real);
  OurProxy ours("rate_limit = true, limit = { by = \"leaky_queue\", limit = 10, burst = 20 }");
  ours.send_at_once(50);
  for (int i = 0; i < 21; ++i) {
    EXPECT_GE(real.visits_of_a().at(i).at - start, i * 100ms - 50ms);
    EXPECT_EQ(ours.passed(), i + 1);
    ours.run_for(100ms);
  }
  EXPECT_EQ(ours.passed(), 21);
}

// nginx counts whole seconds, so with fail_timeout=2s it waits for the third to begin.
const std::string kPassiveChecks =
    "outlier_detection = true, outliers = { consecutive_failures = 3, max_ejection = \"3s\", "
    "max_ejected = 100, probation = true }, retry = { attempts = 2, base = \"0\" }";
bool always(std::size_t) { return true; }

TEST(Nginx, AfterThreeFailuresProbesWithSingleRequestsAndNoClientSeesAnError) {
  const RealProxy real(
      nginx,
      nginx_site("server unix:@/a max_fails=3 fail_timeout=2s; server unix:@/b; server unix:@/c;"),
      always);
  OurProxy ours("to.servers = { " + kPassiveChecks + " }");
  ours.apply("set servers-1 errors=1");
  for (int i = 0; i < 2000 && real.visits_of_a().size() < 5; ++i) {
    ASSERT_NE(real.get(), RealProxy::kRefused);
    std::this_thread::sleep_for(10ms);
  }
  const auto visits = real.visits_of_a();
  for (const int probe : {3, 4}) EXPECT_GT(visits.at(probe).at - visits.at(probe - 1).at, 1900ms);
  for (const int failures : {3, 4, 5}) {
    EXPECT_EQ(answers_of(ours, 300).find(RealProxy::kRefused), std::string::npos);
    EXPECT_EQ(ours.at(core::NodeId(1), "requests_total"), failures);
  }
}

TEST(Nginx, UsesABackupOnlyWhenTheOthersFail) {
  const RealProxy real(nginx,
                       nginx_site("server unix:@/a; server unix:@/b down; server unix:@/c backup;"),
                       [](std::size_t request) { return request >= 5; });
  OurProxy ours("to.servers = { pool.backups = 1, " + kPassiveChecks + " }");
  ours.apply("send proxy-1 maint servers-2");
  std::string answers = answers_of(ours, 5);
  ours.apply("set servers-1 errors=1");
  answers += answers_of(ours, 5);
  EXPECT_EQ(answers, "aaaaaccccc");
  EXPECT_EQ(answers_of(real, 10), answers);
}

std::string our_weighted_order() {
  OurProxy ours("to.servers.balance.policy = \"weighted_round_robin\"");
  ours.apply("send proxy-1 weigh servers-1 5");
  ours.apply("send proxy-1 weigh servers-2 2");
  return answers_of(ours, 80);
}

TEST(Nginx, BalancesByWeightInTheSameOrder) {
  const RealProxy real(
      nginx, nginx_site("server unix:@/a weight=5; server unix:@/b weight=2; server unix:@/c;"));
  EXPECT_EQ(answers_of(real, 80), our_weighted_order());
}

TEST(HAProxy, BalancesInTurnInTheSameOrderAndByWeightInTheSameShares) {
  const RealProxy even(haproxy, "balance roundrobin\nserver a @/a\nserver b @/b\nserver c @/c");
  OurProxy ours("to.servers.balance.policy = \"round_robin\"");
  EXPECT_EQ(answers_of(even, 30), answers_of(ours, 30));
  const RealProxy weighted(
      haproxy,
      "balance roundrobin\nserver a @/a weight 5\nserver b @/b weight 2\nserver c @/c weight 1");
  const std::string theirs = answers_of(weighted, 80), order = our_weighted_order();
  for (const char backend : {'a', 'b', 'c'})
    EXPECT_LE(std::abs(std::ranges::count(theirs, backend) - std::ranges::count(order, backend)),
              1);
}

TEST(HAProxy, CountsRefusedRequestsSoThatTwentyPassAndThenNone) {
  const RealProxy real(
      haproxy,
      "stick-table type string size 10 store http_req_rate(1s)\nhttp-request track-sc0 hdr(host)\n"
      "http-request deny if { sc_http_req_rate(0) gt 20 }\nserver a @/a");
  OurProxy ours(
      "rate_limit = true, limit = { by = \"sliding_counter\", limit = 20, count_rejected = true }");
  for (int i = 0; i < 75; ++i) EXPECT_EQ(ours.get(33ms) != RealProxy::kRefused, i < 20) << i;
  const Clock::time_point start = Clock::now();
  for (int i = 0; i < 75; ++i) {
    std::this_thread::sleep_until(start + i * 33ms);
    const bool passed = real.get() != RealProxy::kRefused;
    if (Clock::now() > start + i * 33ms + 100ms)
      GTEST_SKIP() << "this machine cannot offer 30 requests a second";
    EXPECT_EQ(passed, i < 20) << i;
  }
}

TEST(HAProxy, TakesAServerOutAfterThreeChecksAndBackAfterTwo) {
  const RealProxy real(
      haproxy, "option httpchk\nhttp-check send-state\nserver a @/a check inter 200 fall 3 rise 2",
      [](std::size_t check) { return check >= 4 && check < 8; });
  ASSERT_TRUE(eventually([&] { return real.visits_of_a().size() > 10; }));
  const auto checks =
      real.visits_of_a();  // Each says what HAProxy has concluded from those before.
  for (int i = 4; i <= 10; ++i)
    EXPECT_EQ(program::has(checks[i].request, "DOWN"), i >= 4 + 3 && i < 8 + 2)
        << checks[i].request;
  EXPECT_GT(checks[6].at - checks[4].at, 380ms);

  OurProxy ours(
      "to.servers.health = { interval = \"200ms\", timeout = \"1ms\", fall = 3, rise = 2 }");
  for (const auto phase : {60ms, 120ms, 170ms}) {
    ours.run_for(1s + phase);
    ours.apply("crash servers-1");
    EXPECT_NEAR(core::to_ms(ours.time_until_healthy(2)), 500, 80);
    ours.run_for(1s + phase);
    ours.apply("restart servers-1");
    EXPECT_NEAR(core::to_ms(ours.time_until_healthy(3)), 280, 70);
  }
}

}  // namespace
}  // namespace proxies
