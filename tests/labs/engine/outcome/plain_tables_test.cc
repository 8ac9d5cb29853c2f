// The plain tables of a run file say what its events say, and are enough to tell its story.
#include <filesystem>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/outcome/summary.h"
#include "labs/engine/outcome/table_builder.h"
#include "labs/engine/record/open_run.h"
#include "labs/engine/record/run_store.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/output/overview/overview.h"
#include "labs/text/strings.h"
#include "tests/labs/systems/random_system.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace outcome::table_tests {
namespace {

using namespace std::chrono_literals;
using record::Database;

struct Indexed {
  explicit Indexed(const std::string& path) : run(record::open_run(path)), line(*run) {
    while (!line.catch_up(1s)) {}
  }
  std::shared_ptr<const record::Recording> run;
  timeline::Timeline line;
};

// As a later version might have written it.
void give_another_format(const std::string& path) {
  Database(path, Database::Mode::write)
      .execute(
          "PRAGMA user_version = 1000; DROP TABLE blocks; CREATE TABLE blocks(news); CREATE TABLE "
          "more(x)");
}

std::string copy_of_committed_file(const program::Folder& folder) {
  return folder.file("old.run",
                     program::text_of(source_path("tests/labs/engine/outcome/format-12.run")));
}

void record_with_faults(std::uint64_t seed, const std::string& path) {
  systems::SystemRun run(
      seed % 3 == 0 ? systems::RandomSystem::with_endpoint(seed) : systems::RandomSystem(seed).text,
      seed);
  record::RunHeader header;
  header.nodes = run.world.nodes();
  record::Recording recording(header);
  record::RunStore store(recording, path, {.tables = make_table_builder});
  run.world.add_listener(&recording);
  const std::string victim = header.nodes[1 + seed % (header.nodes.size() - 1)].group;
  run.run_for(1700ms);
  run.apply("crash " + victim);
  run.run_for(1500ms);
  run.apply("restart " + victim);
  run.run_for(2400ms);
}

// What a gauge was last, or what a counter has counted in all, by node and metric. It is read from the events.
std::map<std::pair<std::string, std::string>, double> final_values(const record::Recording& run) {
  std::map<std::pair<std::string, std::string>, double> values;
  std::map<core::NodeId, std::map<record::NameId, double>> totals;
  run.visit(0, run.size(), [&](const record::Event& event, core::BytesView) {
    if (event.kind == record::EventKind::restart) totals[event.node].clear();
    if (event.kind != record::EventKind::metric || core::is_part_name(run.name(event.type))) return;
    const core::Metric::Kind kind = catalog::find_metric(run.name(event.type))->kind;
    double& value = values[{run.node(event.node)->name, run.name(event.type)}];
    if (kind == core::Metric::Kind::gauge) value = event.value;
    else
      value += kind == core::Metric::Kind::timing
                   ? 1
                   : event.value - std::exchange(totals[event.node][event.type], event.value);
  });
  return values;
}

class TablesOfARandomSystem : public testing::TestWithParam<std::uint64_t> {
 protected:
  TablesOfARandomSystem() { record_with_faults(GetParam(), path); }
  const program::Folder folder;
  const std::string path = folder / "a.run";
};

TEST_P(TablesOfARandomSystem, AgreeWithItsEvents) {
  const Indexed events(path);
  Database db(path, Database::Mode::read);
  std::map<std::pair<std::string, std::string>, double> found;
  for (record::Statement row(db,
                             "SELECT node, metric, value, count, kind FROM samples JOIN measures "
                             "ON id = measure WHERE part IS NULL ORDER BY t");
       row.step();) {
    double& value = found[{row.text(0), row.text(1)}];
    value =
        row.text(4) == "gauge" ? row.real(2) : value + row.real(row.text(4) == "timing" ? 3 : 2);
  }
  for (const auto& [key, value] : final_values(*events.run))
    EXPECT_NEAR(found[key], value, 1e-6 * std::abs(value)) << key.first << " " << key.second;

  std::uint64_t offered = 0;
  for (record::Statement row(
           db, "SELECT t, endpoint, served, declined, failed, open, p99_ms FROM outcomes");
       row.step();) {
    const core::Time from(std::chrono::seconds(row.integer(0)));
    const Requests requests =
        events.line.account().requests(from, from + 1s, {.endpoints = {row.text(1)}});
    EXPECT_EQ(std::tuple(row.real(2), row.real(3), row.real(4), row.real(5), row.real(6)),
              std::tuple(requests.served, requests.declined, requests.failed, requests.open,
                         requests.percentile_ms(0.99).value_or(0)));
    offered += requests.offered();
  }
  EXPECT_EQ(offered, events.line.account().whole_run().all.offered());
  EXPECT_EQ(db.query_integer("SELECT count(*) FROM commands"), 2);
}

TEST_P(TablesOfARandomSystem, RestoreItsOutcomeAndItsRoles) {
  std::filesystem::copy_file(path, folder / "b.run");
  give_another_format(folder / "b.run");
  const Indexed events(path), tables(folder / "b.run");
  ASSERT_TRUE(tables.run->is_restored());
  EXPECT_EQ(tables.run->end(), events.run->end());
  const auto counts = [](const Outcome& all) {
    std::map<std::string, std::array<std::uint64_t, 3>> by_name;
    for (const auto& [name, requests] : all.endpoints)
      by_name[name] = {requests.served, requests.failed, requests.declined};
    for (const Connection& each : all.connections)
      by_name[each.caller + ">" + each.callee] = {each.calls, each.failed, each.retries};
    for (const Subscription& each : all.subscriptions)
      by_name[each.subscriber + "<" + each.topic] = {each.published, each.processed, each.waiting};
    return by_name;
  };
  EXPECT_EQ(counts(tables.line.account().whole_run()), counts(events.line.account().whole_run()));
  for (const core::Duration at : {1000ms, 2500ms, 5000ms})
    for (std::size_t i = 0; i < events.run->header().nodes.size(); ++i) {
      const auto state = [&](const Indexed& file) {
        const timeline::StateInterval spell = file.line.snapshot_at(core::Time(at)).nodes[i].spell;
        return std::tuple(spell.up, file.run->name(spell.role), spell.epoch);
      };
      EXPECT_EQ(state(tables), state(events)) << i;
    }
}

INSTANTIATE_TEST_SUITE_P(, TablesOfARandomSystem, testing::Range<std::uint64_t>(1, 13));

// Never record this file again: every later version must open it as it is.
TEST(RunOfFormat12, StillTellsItsStory) {
  const program::Folder folder;
  const std::string path = copy_of_committed_file(folder);
  for (int pass = 0; pass < 2; ++pass, give_another_format(path)) {
    const Indexed file(path);
    EXPECT_EQ(file.run->header().lab, "shop");
    EXPECT_EQ(file.run->header().settings, std::vector<std::string>{"users.rate=40"});
    EXPECT_EQ(record::read_run_summary(path).end, file.run->end());
    const std::string verdict = summarize(file.line.account()).verdict;
    EXPECT_TRUE(program::has(verdict, "checkout requests failed") &&
                verdict.ends_with("after `crash payment`."))
        << verdict;
    EXPECT_NE(file.line.metric_id("cache_hit_rate_percent"), 0u);
    if (pass == 1) break;
  }
}

TEST(RunOfAnotherFormat, MayHoldAnyValues) {
  const program::Folder folder;
  for (const std::string value :
       {"NULL", "-1e308", "1e308", "9223372036854775807", "-5", "'text'", "x'00ff'"})
    for (const std::string change :
         {"samples SET value = @, count = @, low = @, p99 = @", "samples SET t = ifnull(@, 0)",
          "roles SET t = @, epoch = @", "roles SET node = @, role = @",
          "commands SET t_ns = @, command = @",
          "outcomes SET served = @, unanswered = @, open = @, p50_ms = @",
          "outcomes SET failed = @, declined = @, max_ms = @",
          "subscriptions SET lost = @, waiting = @, oldest_ms = @",
          "measures SET kind = @, peer = @", "meta SET value = @ WHERE key = 'end_ns'"}) {
      SCOPED_TRACE(change + " with " + value);
      const std::string path = copy_of_committed_file(folder);
      give_another_format(path);
      Database(path, Database::Mode::write)
          .execute(("PRAGMA synchronous = OFF; DELETE FROM samples WHERE measure > 60; UPDATE OR "
                    "REPLACE " +
                    strings::replace_all(change, "@", value))
                       .c_str());
      const auto run = compare::read_run(path, "hostile", nullptr, [](double) {});
      if (!run->trouble.empty()) continue;
      EXPECT_NE(overview::make_overview({run}).headline, "");
    }
}

}  // namespace
}  // namespace outcome::table_tests
