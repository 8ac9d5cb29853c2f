// The review's verdicts against plain long runs of generated systems, half of which are damaged. The
// oracle uses only a bare world and SQL over its events, so it shares no code with the review.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/record/run_file.h"
#include "labs/engine/world/simulated.h"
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

// The requests and the processed messages of one run, from 10 s after it was handed over.
class Tables final : public record::Listener {
 public:
  Tables(world::SimulatedWorld world, const std::string& command, std::chrono::seconds end)
      : from_(world.now() + std::chrono::seconds(10)) {
    db_.execute(
        "CREATE TABLE calls(id, endpoint, at); CREATE TABLE answers(id INTEGER PRIMARY KEY, ok, "
        "at);"
        "CREATE TABLE messages(at); CREATE VIEW requests AS SELECT endpoint, calls.at AS began, ok "
        "IS 1 AS ok,"
        " answers.at - calls.at AS ms FROM calls LEFT JOIN answers USING (id); BEGIN");
    world.add_listener(this);
    world.apply(command);
    world.run_until(core::kStart + end);
  }

  // Those in which more than 1 % of the requests are like that.
  std::string endpoints_with(const std::string& condition) {
    return ask(
        "SELECT endpoint FROM requests WHERE began < (SELECT max(at) - 2000 FROM calls) GROUP BY "
        "endpoint HAVING avg(" +
        condition + ") > 0.01");
  }
  std::string failures() {
    return endpoints_with("NOT ok") +
           ask("SELECT 'backlog' WHERE (SELECT count(*) FROM messages) < 0.97 * (SELECT count(*) "
               "FROM requests WHERE endpoint = 'order' AND ok)");
  }

 private:
  void on_name(record::NameId id, std::string_view name) override {
    if (name == "service_messages_total") processed_ = id;
  }
  void on_event(const record::Event& event, core::BytesView body) override {
    using record::EventKind;
    if (event.at < from_) return;
    const auto id = static_cast<std::int64_t>(event.ref);
    const double at = core::to_ms(event.at - core::kStart);
    if (event.kind == EventKind::metric && event.type == processed_)
      record::Statement(db_, "INSERT INTO messages VALUES (?)").bind(1, at).step();
    if (event.kind == EventKind::invoke)
      record::Statement(db_, "INSERT INTO calls VALUES (?, ?, ?)")
          .bind(1, id)
          .bind(2, core::decode<core::Invocation>(body).value)
          .bind(3, at)
          .step();
    if (event.kind != EventKind::complete) return;
    const std::int64_t is_ok = core::decode<core::Completion>(body).outcome == core::Outcome::ok;
    record::Statement(db_, "INSERT INTO answers VALUES (?, ?, ?)")
        .bind(1, id)
        .bind(2, is_ok)
        .bind(3, at)
        .step();
  }
  std::string ask(const std::string& query) {
    std::string words;
    for (record::Statement rows(db_, query.c_str()); rows.step();) words += rows.text(0) + " ";
    return words;
  }

  record::Database db_{"", record::Database::Mode::scratch};
  core::Time from_;
  std::optional<record::NameId> processed_;
};

// By topic: what breaks it, or nothing.
Variables ask_oracle(const std::string& design) {
  using std::chrono::seconds;
  world::System system = guide::read_lab("design", design, catalog::kind_resolver()).system;
  system.judge = false;
  world::SimulatedWorld world(system, 7);
  world.hide_insides();
  world.run_for(seconds(8));
  Tables calm(world, "mark calm", seconds(150));
  Variables flaws{{"load", calm.failures()},
                  {"latency", calm.endpoints_with("NOT ok OR ms > 400")},
                  {"survive", calm.failures()}};
  for (const record::NodeInfo& node : world.nodes()) {
    if (node.kind == "users" || !flaws["survive"].empty()) continue;
    if (const std::string flaw = Tables(world, "crash " + node.name, seconds(80)).failures();
        !flaw.empty())
      flaws["survive"] = "without " + node.name + ": " + flaw;
  }
  return flaws;
}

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
    Variables flaws = ask_oracle(generate_design(seed));
    const auto report = nlohmann::json::parse(ran.out);
    for (const auto& verdict : report["verdicts"]) {
      const std::string status = verdict["status"], flaw = flaws.at(verdict["requirement"]);
      ++counts[status];
      ++counts["verdicts"];
      EXPECT_TRUE(status != "met" || flaw.empty()) << verdict["sentence"] << " But " << flaw << "\n"
                                                   << generate_design(seed);
      if (status == "not measured")
        std::cout << "Not measured for seed " << seed << ": " << verdict["sentence"] << std::endl;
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
