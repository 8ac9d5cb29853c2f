// The plots that a system gets by default, and the figures in their headers.
#include "labs/output/charts/dashboard/dashboard.h"

#include <gtest/gtest.h>

#include <cmath>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/simulated.h"
#include "labs/output/charts/key_figure.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

using namespace std::chrono_literals;

constexpr const char* kSmallShop = R"(# A small shop

```system
[[group]]
name = "users"
kind = "users"
to = ["api"]
settings = { rate = 100, keys.count = 20, request = { browse = 3, order = 1 } }

[[group]]
name = "api"
kind = "service"
count = 2
on.browse = ["products.get {key} via cache"]
on.order = ["events.publish placed", "orders.put {key}"]

[[group]]
name = "cache"
kind = "cache"

[[group]]
name = "products"
kind = "replica"
count = 3
preload = 20
settings = { mode = "async" }

[[group]]
name = "orders"
kind = "ranges"
count = 3
settings = { ranges = 2, raft = { heartbeat = "20ms", election_timeout = "80ms..160ms" } }

[[group]]
name = "events"
kind = "queue"

[[group]]
name = "mail"
kind = "service"
on."events.placed" = ["work 2ms"]

[[connection]]
from = "api"
to = "orders"
settings = { timeout = "500ms", breakers = "all", breaker = { window_calls = 20, minimum_calls = 20, open_for = "1h" } }
```
)";

struct Dashboard : testing::Test {
  explicit Dashboard(const std::string& text = kSmallShop)
      : lab(guide::read_lab("shop", text, catalog::kind_resolver())),
        world(lab.system, 1),
        run(header()),
        line(run) {
    world.add_listener(&run);
    pass(5s);
  }
  record::RunHeader header() const {
    record::RunHeader made;
    made.lab_text = lab.text;
    made.nodes = world.nodes();
    return made;
  }
  void pass(core::Duration length, const std::string& after_command = "") {
    if (!after_command.empty()) world.apply(world::parse_command(after_command));
    world.run_until(world.now() + length);
    while (!line.catch_up(1s)) {}
    metrics = metrics_of(line);
  }
  std::string name_of(const std::string& group, std::size_t index) const {
    return run.node(world.select({group}).at(index))->name;
  }
  PlotFigure figure(const std::string& spec) const {
    return plot_figure(line, *parse_plot_spec(spec), metrics, line.end()).value_or(PlotFigure{});
  }
  PlotData data(const std::string& spec) {
    return plot_data(*parse_plot_spec(spec), metrics, {{&line, "this run"}}, whole.shown, 300, 4,
                     {}, columns);
  }

  guide::Lab lab;
  world::SimulatedWorld world;
  record::Recording run;
  timeline::Timeline line;
  std::vector<MetricInfo> metrics;
  ColumnCache columns;
  const TimeAxis whole{{core::kStart, core::kStart + 15s}, 0, 300};
};

TEST(KeyMetrics, EachIsAGaugeOfItsKindWithATitleAndAShortCaption) {
  std::size_t count = 0;
  for (const world::Kind* kind : catalog::kinds_and_forms())
    for (const core::KeyMetric& key : kind->descriptor.key_metrics) {
      if (key.name.empty()) continue;
      ++count;
      const auto metric = std::ranges::find(kind->metrics, key.name, &core::Metric::name);
      ASSERT_NE(metric, kind->metrics.end()) << kind->name << " has no " << key.name;
      EXPECT_EQ((*metric)->kind, core::Metric::Kind::gauge) << key.name;
      EXPECT_FALSE(key.title.empty() || key.caption.empty()) << key.name;
      EXPECT_LE(std::ranges::count(key.caption, ' '), 1) << key.caption;
    }
  EXPECT_GT(count, 20u);
}

TEST_F(Dashboard, BeginsWithWhatUsersSeeAndGoesOnWithWhatKindsDeclare) {
  const auto titles = [&] {
    std::vector<std::string> all;
    for (const PlotSpec& spec :
         plots_with_samples(line, metrics, default_plots(line, metrics, lab)))
      all.push_back(plot_title(line, spec, metrics));
    return all;
  };
  EXPECT_EQ(titles(),
            (std::vector<std::string>{"Success rate", "Latency of answers, p99", "Cache hit rate",
                                      "Replication lag", "Waiting jobs", "Who leads products",
                                      "Who leads orders", "Breaker, api to orders", "Backlog",
                                      "Age of the backlog"}));
  lab.steps.emplace_back().show.plots = {{"backlog", "Mail to send"}};
  EXPECT_EQ(titles().front(), "Backlog");
  EXPECT_EQ(std::ranges::count(titles(), "Backlog"), 1);
}

struct DashboardOfTwoCaches : Dashboard {
  DashboardOfTwoCaches()
      : Dashboard(strings::replace_all(
            strings::replace_all(kSmallShop, "via cache\"",
                                 "via cache\", \"orders.get {key} via second\""),
            "name = \"cache\"",
            "name = \"second\"\nkind = \"cache\"\n[[group]]\nname = \"cache\"")) {}
};

TEST_F(DashboardOfTwoCaches, ALabsPlotDoesNotAverageOverGroups) {
  lab.steps.emplace_back().show.plots = {{"cache_hit_rate_percent", "Cache hit rate"}};
  const std::vector<PlotSpec> plots = default_plots(line, metrics, lab);
  EXPECT_EQ(plot_title(line, plots.at(0), metrics), "Cache hit rate, second");
  EXPECT_EQ(plot_title(line, plots.at(1), metrics), "Cache hit rate, cache");
}

TEST_F(Dashboard, HealthyLagIsSmallOnItsAxisAndTheHeaderIsTheFigureOfTheFrame) {
  const PlotData healthy = data("metric replication_lag_ms");
  EXPECT_GE(healthy.axis_floor, 200);
  EXPECT_TRUE(healthy.from_zero);
  EXPECT_EQ(figure("metric replication_lag_ms").health, outcome::Health::normal);
  pass(4s, "isolate " + name_of("products", 2));
  const core::KeyMetric& lag = catalog::find_kind("replica")->descriptor.key_metrics[0];
  const auto of_frame = key_figure(line, world.select({"products"}), lag, line.end());
  ASSERT_TRUE(of_frame);
  EXPECT_NEAR(std::stod(of_frame->value), 4, 0.3);
  EXPECT_TRUE(of_frame->value.ends_with(" s") && of_frame->is_alarming);
  EXPECT_EQ(figure("metric replication_lag_ms").value, of_frame->value);
  pass(1s, "crash " + name_of("products", 2));
  EXPECT_EQ(figure("metric replication_lag_ms").health, outcome::Health::normal)
      << "a node that is down has no lag";
}

TEST_F(Dashboard, AnOutageShowsInItsEndpointAndItsBreaker) {
  const std::string breaker = "metric breaker_state group=api to=orders";
  EXPECT_EQ(figure("outcome success").value, "100 %");
  EXPECT_EQ(figure(breaker).value, "closed");
  pass(100ms, "crash orders");
  data("outcome success");  // Before the timeouts arrive.
  pass(4s);
  const PlotData success = data("outcome success");
  ASSERT_EQ(success.lines.size(), 2u);
  EXPECT_EQ(success.lines[0].at(core::kStart + 7s)->last, 100) << success.lines[0].name;
  EXPECT_EQ(success.lines[1].at(core::kStart + 5100ms)->last, 0) << success.lines[1].name;
  EXPECT_NEAR(std::stod(figure("outcome success").value), 75, 10);
  EXPECT_EQ(figure(breaker).value, "open");
  EXPECT_EQ(figure(breaker).health, outcome::Health::failing);
  LeaderHistory unused;
  const auto rows =
      strip_rows(line, *parse_plot_spec(breaker), metrics, whole, line.end(), 9, unused);
  ASSERT_EQ(rows.size(), 1u) << "for both nodes";
  EXPECT_EQ(rows[0].bars.front().role, "closed");
  EXPECT_EQ(rows[0].bars.back().role, "open");
}

TEST_F(Dashboard, RequestsThatStillWaitDoNotLookLikeARecovery) {
  pass(3s, "loss users <-> api 50%");
  for (const PlotLine& endpoint : data("outcome success").lines)
    for (const core::Duration before : {100ms, 300ms, 500ms})
      if (const Bucket* const cell = endpoint.at(line.end() - before)) {
        EXPECT_FALSE(cell->last > 95) << endpoint.name << ": " << cell->last;
      }
}

TEST_F(Dashboard, TheValuesOfPlotsCoverTheStretchOfTheOutcome) {
  pass(0s, "set api to.orders.breakers=off");
  pass(3130ms, "loss api <-> orders 40%");
  const outcome::Outcome& recent = line.recent_outcome(line.end());
  const auto sum_of = [&](const std::string& spec, const std::string& only = "") {
    double sum = 0;
    for (const PlotLine& curve : data(spec).lines)
      if (only.empty() || curve.name == only)
        sum +=
            recent_value(line, *parse_plot_spec(spec), metrics, curve, line.end(), columns).value();
    return sum;
  };
  const outcome::Connection& calls = *recent.find_connection("api", "orders");
  ASSERT_GT(calls.failed, 3u);
  const std::string failed = "metric upstream_failed_total group=api to=orders";
  EXPECT_DOUBLE_EQ(sum_of(failed), recent.per_second(calls.failed));
  EXPECT_DOUBLE_EQ(sum_of(failed + " nodes=sum"), recent.per_second(calls.failed));
  EXPECT_DOUBLE_EQ(sum_of("outcome success", "order"),
                   100 * (1 - recent.endpoint("order").failed_share()));
  EXPECT_DOUBLE_EQ(sum_of("outcome success groups"), 100 * (1 - recent.all.failed_share()));
}

TEST_F(Dashboard, TheLatencyOfTheOthersDoesNotHideAnEndpointWithoutAnswers) {
  EXPECT_TRUE(figure("outcome latency").value.ends_with("ms"));
  pass(5s, "crash orders");
  EXPECT_EQ(figure("outcome latency").value, "order fails");
  EXPECT_EQ(figure("outcome latency").health, outcome::Health::failing);
}

TEST_F(Dashboard, ABacklogGrowsAndAgesWhileItsSubscriberIsDown) {
  pass(4s, "crash mail");
  const PlotData backlog = data("outcome backlog");
  ASSERT_EQ(backlog.lines.size(), 1u);
  EXPECT_LT(backlog.lines[0].at(core::kStart + 4s)->last, 5);
  EXPECT_NEAR(backlog.greatest, 100, 35);
  EXPECT_NEAR(data("outcome backlog_age").greatest, 4000, 500);
  EXPECT_NEAR(std::stod(figure("metric queue_waiting").value),
              std::stod(figure("outcome backlog").value), 2);
}

TEST_F(Dashboard, EachShardHasARowOfItsLeaders) {
  LeaderHistory leaders;
  const auto rows = [&] {
    return strip_rows(line, *parse_plot_spec("roles orders"), metrics, whole, line.end(), 9,
                      leaders);
  };
  ASSERT_EQ(rows().size(), 2u);
  EXPECT_EQ(rows()[0].name, "range 1");
  const std::string first = rows()[0].bars.back().role;
  const core::Time crashed = line.end();
  EXPECT_EQ(leader_figure(leaders, crashed - 1s, crashed)->value, "stable");
  pass(5s, "crash " + first);
  const RoleRow row = rows()[0];
  EXPECT_EQ(row.bars.back().kind, RoleBar::Kind::leading);
  EXPECT_NE(row.bars.back().role, first);
  EXPECT_EQ(leader_figure(leaders, crashed, crashed + 20ms)->value, "no leader");
  EXPECT_NE(leader_figure(leaders, crashed, line.end())->value.find(" election"),
            std::string::npos);
}

}  // namespace
}  // namespace charts
