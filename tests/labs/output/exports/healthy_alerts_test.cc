// No exported alert fires on a template that is left alone. The rules are evaluated on the exported
// series as by Prometheus, with counters and timings over the last minute.
#include <deque>
#include <numeric>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/templates.h"
#include "labs/guide/playbook.h"
#include "labs/output/exports/metric_stream.h"
#include "labs/text/strings.h"
#include "tests/labs/systems/system_run.h"

namespace exports::healthy_alerts {
namespace {

using namespace std::chrono_literals;
using guide::Condition;

class Rule {
 public:
  explicit Rule(const Condition& condition)
      : alert(condition),
        family(metric_family(alert.left.what, catalog::find_metric(alert.left.what))) {}

  void on_sample(const MetricStream::Series& series, core::Time at, double value) {
    if (series.family.name == family.name) add(series.labels, at, value);
    const bool is_error = series.family.name == "user_errors";
    if (alert.left.what == "success" && (is_error || series.family.name == "user_requests"))
      requests_[series.labels][is_error].push_back(at);
  }

  void add(const std::string& labels, core::Time at, double value) {
    const double before = std::exchange(latest[labels], value);
    if (family.kind == core::Metric::Kind::counter) windows_[""].emplace_back(at, value - before);
    if (family.kind == core::Metric::Kind::timing) windows_[labels].emplace_back(at, value);
  }

  bool fires(core::Time now) {
    bool is_firing = false;
    for (const auto& [labels, value] : values(now)) {
      const double limit = alert.right.value;
      const std::array holds{value == limit, value != limit,  (value < limit),
                             value <= limit, (value > limit), value >= limit};
      if (!holds[static_cast<std::size_t>(alert.op)]) since_.erase(labels);
      else if (now - since_.emplace(labels, now).first->second >= alert.hold) is_firing = true;
    }
    return is_firing;
  }

  Condition alert;
  MetricFamily family;
  std::map<std::string, double> latest;  // By the labels of the series.

 private:
  std::map<std::string, double> success(core::Time now) {
    std::map<std::string, double> result;
    for (auto& [labels, times] : requests_) {
      for (auto& window : times)
        while (!window.empty() && now - window.front() > 15s) window.pop_front();
      if (!times[0].empty())
        result[labels] =
            100 - 100 * static_cast<double>(times[1].size()) / static_cast<double>(times[0].size());
    }
    return result;
  }

  std::map<std::string, double> values(core::Time now) {
    if (alert.left.what == "success") return success(now);
    if (family.kind == core::Metric::Kind::gauge) return latest;
    std::map<std::string, double> result;
    for (auto& [labels, window] : windows_) {
      while (!window.empty() && now - window.front().first > 60s) window.pop_front();
      std::vector<double> samples;
      for (const auto& [at, value] : window) samples.push_back(value);
      result[labels] = std::accumulate(samples.begin(), samples.end(), 0.0);
      if (family.kind == core::Metric::Kind::counter || samples.empty()) continue;
      const int percent = alert.left.term == Condition::Term::p99 ? 99 : 50;
      const auto quantile = samples.begin() + std::ssize(samples) * percent / 100;
      std::ranges::nth_element(samples, quantile);
      result[labels] = *quantile;
    }
    return result;
  }

  std::map<std::string, std::deque<std::pair<core::Time, double>>> windows_;
  std::map<std::string, std::array<std::deque<core::Time>, 2>> requests_;  // Made, and failed.
  std::map<std::string, core::Time> since_;  // When the condition began to hold.
};

class WatchedTemplate : record::Listener {
 public:
  explicit WatchedTemplate(const std::string& name)
      : world(catalog::load_lab(name).system, 1),
        stream_(
            world.nodes(), [this](record::NameId id) { return names_[id]; },
            [this](const MetricStream::Series& series, core::Time at, double value) {
              for (Rule& rule : rules) rule.on_sample(series, at, value);
            }) {
    for (const guide::PlaybookEntry& entry : guide::playbooks()) rules.emplace_back(entry.alert);
    world.add_listener(this);
  }

  std::set<std::string> alerts_within(core::Duration time) {
    std::set<std::string> fired;
    for (; time > 0s; time -= 250ms) {
      world.run_for(250ms);
      for (Rule& rule : rules)
        if (rule.fires(world.now())) fired.insert(rule.alert.goal);
    }
    return fired;
  }

  world::SimulatedWorld world;
  std::vector<Rule> rules;

 private:
  void on_name(record::NameId id, std::string_view name) override { names_[id] = name; }
  void on_event(const record::Event& event, core::BytesView) override { stream_.on_event(event); }

  std::map<record::NameId, std::string> names_;
  MetricStream stream_;
};

std::vector<std::string> template_names() {
  std::vector<std::string> names;
  for (const catalog::Template& item : catalog::templates()) names.emplace_back(item.name);
  return names;
}

using HealthyTemplate = testing::TestWithParam<std::string>;
INSTANTIATE_TEST_SUITE_P(, HealthyTemplate, testing::ValuesIn(template_names()),
                         [](const auto& name) {
                           return strings::replace_all(name.param, "-", "_");
                         });

// By then the caches are full, and the busiest log has been compacted once.
TEST_P(HealthyTemplate, FiresNoAlertInFourMinutes) {
  EXPECT_EQ(WatchedTemplate(GetParam()).alerts_within(240s), std::set<std::string>());
}

TEST(ExportedAlerts, AnOutageFiresOne) {
  WatchedTemplate run("web-shop");
  run.alerts_within(1s);
  run.world.apply("crash store");
  EXPECT_TRUE(run.alerts_within(10s).contains("Requests are failing"));
}

// The total of many healthy logs would pass any threshold that suits one log.
TEST(ExportedAlerts, EachRaftLogIsASeriesOfItsOwn) {
  const auto logs = [](const std::string& name) {
    WatchedTemplate run(name);
    run.alerts_within(1s);
    const auto is_on_logs = [](const Rule& rule) {
      return rule.family.name == "consensus_log_entries";
    };
    return std::ranges::find_if(run.rules, is_on_logs)->latest.size();
  };
  EXPECT_EQ(logs("raft-cluster"), 5u);
  EXPECT_GE(logs("replicated-partitions"), 16u * 3);
}

}  // namespace
}  // namespace exports::healthy_alerts
