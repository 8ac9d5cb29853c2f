// The review's verdicts against plain long runs of generated systems, half of which are damaged. The
// oracle uses only `faultline run` and SQL over the recorded operations, so it shares no code with the review.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "labs/text/strings.h"
#include "mechanisms/core/rng.h"
#include "tests/support/program.h"
#include "tests/support/trials.h"

namespace {

constexpr std::string_view kDesign = R"md(# Generated

```requirements
load = "$rate/s"
latency = "99 % under 400 ms"
survive = "the loss of one node, may lose writes"
```

```system
link.delay = "500us"

[[group]]
name = "users"
kind = "users"
to = ["api"]
settings = { rate = $rate, keys.count = 20, request = { view = 100, order = 50, refund = 1 } }

[[group]]
name = "api"
kind = "service"
count = $api_nodes
settings.workers = 4
on.view = ["work exponential($view_time)", "db.get$via"]
on.order = [$acquire"events.publish placed"]
on.refund = ["bank.refund"]
on.report = ["work $report_time"]

[[group]]
name = "bank"
kind = "service"
count = $bank_nodes
settings.errors = $bank_errors
on.refund = ["wait $bank_time"]

[[group]]
name = "db"
kind = "$store"
count = $db_nodes
preload = 20

[[group]]
name = "events"
$broker

[[group]]
name = "mail"
kind = "service"
count = $mail_nodes
settings.workers = 1
on."events.placed" = ["wait $mail_time"]

$cache
$locks
$cron
$authority
```
)md";

using Variables = std::map<std::string, std::string>;

std::string group_text(const std::string& name, const std::string& kind, int count,
                       const std::string& more) {
  return "[[group]]\nname = '" + name + "'\nkind = '" + kind +
         "'\ncount = " + std::to_string(count) + "\n" + more + "\n";
}

// Damage need not break anything, and its absence proves nothing: only the oracle decides.
std::string generate_design(std::uint64_t seed) {
  core::Rng rng(core::derive_seed(seed, "design"));
  const auto any_of = [&](const std::vector<std::string>& texts) {
    return texts[rng.below(texts.size())];
  };
  const auto period = [&] { return std::to_string(15 + rng.below(25)) + "s"; };
  const std::uint64_t rate = 40 + rng.below(40);
  // For a step of each `order`: it keeps that many hundredths of one worker busy.
  const auto time_for = [&](std::uint64_t percent) {
    return std::to_string(30 * percent / rate) + "ms";
  };
  const Variables cache{
      {"via", " via hot"},
      {"cache", group_text("hot", "cache", 2, "settings.ttl = '" + period() + "'")}};
  const Variables cron{
      {"cron", group_text("cron", "service", 2,
                          "on.every-" + period() + " = 'api.report & api.report & api.report'")}};
  const auto authority = [&](int nodes, const std::string& rotates) {
    return Variables{{"authority", group_text("authority", "ca", nodes,
                                              "settings = { lifetime = '" + period() +
                                                  "', rotate = " + rotates + " }")}};
  };
  const auto lock = [&](int nodes, const std::string& steps) {
    return Variables{{"acquire", steps}, {"locks", group_text("locks", "coordination", nodes, "")}};
  };
  const auto with = [](Variables first, Variables second) {
    first.merge(second);
    return first;
  };
  const std::vector<Variables> damages{
      {{"api_nodes", "1"}},
      {{"bank_nodes", "1"}},
      {{"mail_nodes", "1"}},
      {{"bank_errors", any_of({"0.2", "1"})}},
      {{"bank_time", "600ms"}},
      {{"mail_time", time_for(130 + rng.below(150))}},
      {{"view_time", time_for(260 + rng.below(250))}, {"api_nodes", "2"}},
      {{"broker", "kind = 'queue'"}},
      with({{"db_nodes", "1"}}, cache),
      with({{"report_time", "5s"}, {"api_nodes", "1"}}, cron),
      authority(1, "true"),
      authority(2, "false"),
      lock(1, "'locks.acquire {id}', "),
      lock(3, "'locks.acquire all', 'wait " + time_for(120) + "', ")};
  Variables chosen = seed % 2 == 1 ? damages[rng.below(damages.size())] : Variables{};
  for (Variables feature : {cache, cron, authority(2, "true"), lock(3, "'locks.acquire {id}', ")})
    if (rng.chance(0.4)) chosen.merge(feature);
  chosen.merge(Variables{{"rate", std::to_string(rate)},
                         {"api_nodes", any_of({"2", "3"})},
                         {"bank_nodes", "2"},
                         {"mail_nodes", "2"},
                         {"db_nodes", "3"},
                         {"store", any_of({"raft", "paxos", "replica"})},
                         {"broker", any_of({"kind = 'broker'\ncount = 3",
                                            "kind = 'queue'\ncount = 3\nreplicated = true"})},
                         {"view_time", any_of({"1ms", "10ms"})},
                         {"report_time", "20ms"},
                         {"bank_time", "30ms"},
                         {"bank_errors", "0"},
                         {"mail_time", time_for(10 + rng.below(50))},
                         {"via", ""},
                         {"cache", ""},
                         {"acquire", ""},
                         {"locks", ""},
                         {"cron", ""},
                         {"authority", ""}});
  std::string text(kDesign);
  for (const auto& [name, value] : chosen) text = strings::replace_all(text, "$" + name, value);
  return text;
}

class Oracle {
 public:
  explicit Oracle(std::string design) : design_(std::move(design)) {}

  // By topic: what breaks it, or nothing.
  Variables judge() {
    run("mark calm", 150);
    Variables flaws{{"load", failures(150)},
                    {"latency", endpoints_with("outcome IS NOT 'ok' OR latency_ns > 400e6", 150)}};
    flaws["survive"] = flaws["load"];
    for (const std::string& node : ask("SELECT name FROM nodes WHERE kind != 'users'")) {
      if (!flaws["survive"].empty()) break;
      run("at 8s crash " + node, 80);
      if (const std::string flaw = failures(80); !flaw.empty())
        flaws["survive"] = "without " + node + ": " + flaw;
    }
    return flaws;
  }

 private:
  void run(const std::string& script, int seconds) {
    const program::Ran ran =
        program::faultline({"run", design_, "--seed", "7", "--script",
                            folder_.file("script", script), "--for", std::to_string(seconds) + "s",
                            "--record", folder_ / "a.run", "--force", "--level", "outline"});
    EXPECT_LE(ran.code, 1) << ran.err;
  }
  std::vector<std::string> ask(const std::string& query) {
    const program::Ran ran = program::faultline({"sql", folder_ / "a.run", query, "--csv"});
    EXPECT_EQ(ran.code, 0) << ran.err;
    std::vector<std::string> rows = program::lines_of(strings::replace_all(ran.out, "\r", ""));
    if (!rows.empty()) rows.erase(rows.begin());
    return rows;
  }
  // From 10 s after a crash.
  std::string endpoints_with(const std::string& condition, int seconds) {
    return strings::join(
        ask("SELECT value FROM operations WHERE function = 'call' AND called_ns BETWEEN 18e9 AND " +
            std::to_string(seconds - 2) + "e9 GROUP BY value HAVING avg(" + condition + ") > 0.01"),
        " ");
  }
  std::string failures(int seconds) {
    const auto backlog =
        ask("SELECT 1 WHERE (SELECT total(value) FROM series WHERE metric = "
            "'service_messages_total' AND t >= 18) < "
            "0.97 * (SELECT count(*) FROM operations WHERE value = 'order' AND outcome = 'ok' AND "
            "called_ns >= 18e9)");
    return endpoints_with("outcome IS NOT 'ok'", seconds) + (backlog.empty() ? "" : " backlog");
  }

  std::string design_;
  program::Folder folder_;
};

// In two halves, for two cores.
class ReviewOracle : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ReviewOracle, ContradictsNoMetAndFewMisses) {
  program::How patiently;
  patiently.time = std::chrono::minutes(15);
  std::map<std::string, int> counts;
  for (std::uint64_t seed = 0; seed < trials(4, 100); ++seed) {
    if (seed / 2 % 2 != GetParam()) continue;
    const program::Folder folder;
    const std::string design = folder.file("design.md", generate_design(seed));
    const program::Ran ran = program::faultline({"review", design, "--quick", "--json"}, patiently);
    ASSERT_LE(ran.code, 2) << ran.err << generate_design(seed);
    Variables flaws = Oracle(design).judge();
    const auto report = nlohmann::json::parse(ran.out);
    for (const auto& verdict : report["verdicts"]) {
      const std::string status = verdict["status"], flaw = flaws.at(verdict["requirement"]);
      ++counts[status];
      ++counts["verdicts"];
      EXPECT_TRUE(status != "met" || flaw.empty()) << verdict["sentence"] << " But " << flaw << "\n"
                                                   << generate_design(seed);
      if (status != "missed" || !flaw.empty()) continue;
      ++counts["false alarms"];
      std::cout << "A false alarm for seed " << seed << ": " << verdict["sentence"] << std::endl;
    }
    std::cout << "Up to seed " << seed << ": " << testing::PrintToString(counts) << std::endl;
  }
  EXPECT_TRUE(counts["met"] > 0 && counts["missed"] > 0);
  EXPECT_LE(20 * counts["false alarms"], counts["missed"]);
  EXPECT_LE(20 * counts["not measured"], counts["verdicts"]);
}
INSTANTIATE_TEST_SUITE_P(, ReviewOracle, testing::Values(0u, 1u));

}  // namespace
