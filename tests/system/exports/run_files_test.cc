// Run files and reports in the programs that people open them with: sqlite3, Python and Chromium.
#include <gtest/gtest.h>

#include <csignal>
#include <regex>

#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/engine/outcome/account.h"
#include "labs/output/charts/dashboard/dashboard.h"
#include "labs/text/strings.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace exports::run_file_tests {
namespace {

using namespace std::chrono_literals;
using program::faultline, program::has;
using Table = std::vector<std::vector<std::string>>;

Table table_in(const program::Ran& ran) {
  EXPECT_EQ(ran.code, 0) << ran.err;
  Table table;
  for (const std::string& line : program::lines_of(ran.out)) {
    const std::vector<std::string_view> cells = strings::split(line, '|');
    table.emplace_back(cells.begin(), cells.end());
  }
  return table;
}

core::Time time_in(const std::string& seconds) {
  return core::Time(core::Duration(std::llround(std::stod(seconds) * 1e9)));
}

// The query of the manual that has these words.
std::string query_with(const std::string& words) {
  for (const std::string& line :
       program::lines_of(program::text_of(source_path("assets/docs/run-files.md"))))
    if (line.starts_with("sqlite3 a.run") && has(line, words))
      return line.substr(line.find('"') + 1, line.rfind('"') - line.find('"') - 1);
  throw std::out_of_range(words);
}

struct TwoRuns : testing::Test {
  TwoRuns() {
    here.folder = folder.path();
    const std::string script = folder.file(
        "script", "at 2s isolate catalog-3\nat 3s crash orders-1 orders-2\nat 7s restart orders\n");
    EXPECT_LE(faultline({"run", "everything-at-once", "--script", script, "--for", "11s",
                         "--record", "a.run"},
                        here)
                  .code,
              1);
    EXPECT_EQ(
        faultline({"whatif", "a.run", "--set", "api.to.orders.breakers=off", "--record", "b.run"},
                  here)
            .code,
        0);
  }
  Table ask(const std::string& query, const std::string& file = "a.run") const {
    return table_in(program::run({"sqlite3", file, query}, here));
  }

  const program::Folder folder;
  program::How here;
};

TEST_F(TwoRuns, TheQueriesOfTheManualGiveWhatTheWindowPlots) {
  const auto run = catalog::open_run(folder / "a.run");
  timeline::Timeline line(*run);
  while (!line.catch_up(1s)) {}
  const auto metrics = charts::metrics_of(line);
  charts::ColumnCache columns;
  const auto plotted = [&](const std::string& metric, const std::string& node, core::Time at) {
    const charts::PlotData plot =
        charts::plot_data(*charts::parse_plot_spec("metric " + metric + " node=" + node), metrics,
                          {{&line, ""}}, {core::kStart, run->end()}, 400, 4, {}, columns);
    return charts::value_text_at(plot, plot.lines.at(0), {&line, ""}, line.metric_id(metric),
                                 std::min(at, run->end()));
  };
  for (const std::string metric :
       {"replication_lag_ms", "cache_hit_rate_percent", "breaker_state"}) {
    const Table rows = ask(query_with(metric));
    EXPECT_GT(rows.size(), 5u) << metric;
    for (const auto& row : rows) {
      const core::Time at = time_in(row[0]) + (metric == "breaker_state" ? 0ns : 1s - 1ns);
      EXPECT_EQ(charts::value_text(std::stod(row[2])), plotted(metric, row[1], at))
          << metric << " at " << row[0];
    }
  }
  EXPECT_TRUE(std::ranges::any_of(ask(query_with("breaker_state")),
                                  [](const auto& row) { return row[3] == "open"; }));

  charts::LeaderHistory leaders;
  leaders.catch_up(line, "orders");
  const Table elections = ask(query_with("'leader'"));
  EXPECT_GE(elections.size(), 4u);
  for (const auto& shard : leaders.shards())
    for (const auto& tenure : shard.tenures)
      EXPECT_TRUE(
          tenure.leader == core::kNobody || std::ranges::any_of(elections, [&](const auto& row) {
            return time_in(row[0]) == tenure.since && row[1] == run->node(tenure.leader)->name;
          }));

  const Table both = ask(query_with("ATTACH"));
  ASSERT_EQ(both.size(), 2u);
  EXPECT_EQ(both[1][1], std::to_string(line.account().whole_run().endpoint("order").failed));
  EXPECT_NE(both[1][1], both[1][2]);
  const std::string python =
      "import sqlite3, sys; print(len(sqlite3.connect('a.run').execute(sys.argv[1]).fetchall()))";
  EXPECT_EQ(
      table_in(program::run({"/usr/bin/python3", "-c", python, query_with("'leader'")}, here)),
      Table{{std::to_string(elections.size())}});
}

TEST_F(TwoRuns, AnExportedDatabaseHasEveryViewOfFaultlineSql) {
  ASSERT_EQ(faultline({"export", "a.run", "--format", "sqlite", "--out", "a.sqlite"}, here).code,
            0);
  for (const std::string view : {"events", "messages", "operations", "metrics", "commands", "notes",
                                 "nodes", "roles", "series", "part_series", "outcomes"}) {
    const std::string count = "SELECT count(*) FROM " + view;
    EXPECT_EQ(ask(count, "a.sqlite").at(0),
              table_in(faultline({"sql", "a.run", count, "--csv"}, here)).at(1))
        << view;
  }
  for (const std::string view : {"commands", "roles", "series", "outcomes"})
    EXPECT_EQ(
        ask("ATTACH 'a.sqlite' AS b; SELECT * FROM " + view + " EXCEPT SELECT * FROM b." + view),
        Table{})
        << view;
  EXPECT_EQ(ask("SELECT DISTINCT typeof(t_ns), typeof(value) FROM metrics", "a.sqlite"),
            (Table{{"integer", "real"}}));
  EXPECT_TRUE(has(
      ask("EXPLAIN QUERY PLAN SELECT * FROM metrics WHERE metric = 'x'", "a.sqlite").back().back(),
      "USING INDEX"));
}

TEST(SweepAsDatabase, HasEachRunWithItsSettingsAndFigures) {
  const program::Folder folder;
  program::How here;
  here.folder = folder.path();
  ASSERT_LE(faultline({"sweep", "raft-elections", "--seeds", "1..3", "--set",
                       "raft.heartbeat=20ms,40ms", "--record", "s"},
                      here)
                .code,
            1);
  ASSERT_EQ(faultline({"export", "s", "--format", "sqlite", "--out", "s.sqlite"}, here).code, 0);
  const std::string query =
      "SELECT settings.value, count(*), min(figures.value) > 0 FROM runs JOIN settings USING "
      "(cell) JOIN figures USING (run) "
      "WHERE figure = 'operations ok' GROUP BY 1";
  EXPECT_EQ(table_in(program::run({"sqlite3", "s.sqlite", query}, here)),
            (Table{{"20ms", "3", "1"}, {"40ms", "3", "1"}}));
}

TEST(KilledRun, HasItsTablesUpToItsLastEvent) {
  const program::Folder folder;
  program::How how;
  how.signal = SIGKILL;
  how.when = program::larger_than(folder / "a.run", 6'000'000);
  const program::Ran ran =
      faultline({"run", "shop", "--for", "1h", "--record", folder / "a.run"}, how);
  ASSERT_TRUE(ran.in_time);
  ASSERT_EQ(ran.code, 128 + SIGKILL);
  const core::Time end = catalog::open_run(folder / "a.run")->end();
  const Table last = table_in(program::run(
      {"sqlite3", folder / "a.run",
       "PRAGMA integrity_check; SELECT max(t) FROM series; SELECT max(t) FROM outcomes"}));
  EXPECT_EQ(last.at(0).at(0), "ok");
  EXPECT_GT(time_in(last.at(1).at(0)), end - 2s);
  EXPECT_GT(time_in(last.at(2).at(0)), end - 4s);
}

// The page is loaded with one more script, which moves the slider and then writes down what is visible.
constexpr const char* kProbe = R"(<script>
const seen = [], slider = document.querySelector(".slider input");
for (let i = 0; i <= slider.max; i++) {
  slider.value = i;
  slider.dispatchEvent(new Event("input"));
  seen.push([...document.querySelectorAll(".card svg")].filter(svg => svg.getBoundingClientRect().width > 0).map(svg => svg.textContent).join());
}
const texts = [...document.querySelectorAll(".card text, .columns text")].map(text => text.getBoundingClientRect().height).filter(height => height > 0);
document.title = `width ${innerWidth}, overflow ${document.documentElement.scrollWidth > innerWidth}, pictures ${new Set(seen).size >= STATES}, ` +
                 `legible ${Math.min(...texts) >= 9}, fetched ${performance.getEntriesByType("resource").length}`;
parent.postMessage(document.title, "*");
</script></body>)";

TEST_F(TwoRuns, TheirReportsWorkInChromiumOnAPhoneOnADesktopAndOnPaper) {
  ASSERT_EQ(faultline({"compare", "a.run", "b.run", "--out", "two.html"}, here).code, 0);
  ASSERT_EQ(faultline({"export", "a.run", "--format", "html", "--out", "one.html"}, here).code, 0);
  ASSERT_LE(faultline({"review", source_path("tests/app/one-service.md"), "--quick", "--html",
                       "review.html"},
                      here)
                .code,
            2);
  const auto chromium = [&](const std::string& task, const std::string& page) {
    return program::run({"chromium", "--headless", "--no-sandbox", "--disable-gpu",
                         "--disable-background-networking", "--disable-component-update",
                         "--host-resolver-rules=MAP * ~NOTFOUND", "--virtual-time-budget=5000",
                         "--user-data-dir=" + (folder / "profile"), task,
                         "file://" + (folder / page)});
  };
  for (const std::string page : {"one.html", "two.html", "review.html"}) {
    // The design's one service is either up or down.
    const std::string probe =
        strings::replace_all(kProbe, "STATES", page == "review.html" ? "2" : "3");
    folder.file("probed.html",
                strings::replace_all(program::text_of(folder / page), "</body>", probe));
    // Chromium's own window cannot be as narrow as a phone.
    folder.file(
        "frames.html",
        "<body><script>onmessage = event => document.body.append('[' + event.data + ']')</script>"
        "<iframe src='probed.html' width='390' height='9000'></iframe><iframe src='probed.html' "
        "width='1280' height='9000'></iframe>");
    const std::string said = chromium("--dump-dom", "frames.html").out;
    for (const std::string width : {"390", "1280"})
      EXPECT_TRUE(has(
          said, "[width " + width + ", overflow false, pictures true, legible true, fetched 0]"))
          << page << said;
    ASSERT_EQ(chromium("--print-to-pdf=" + (folder / "report.pdf"), page).code, 0);
    const std::string pdf = program::text_of(folder / "report.pdf");
    std::smatch pages;
    ASSERT_TRUE(pdf.starts_with("%PDF") &&
                std::regex_search(pdf, pages, std::regex(R"(/Type /Pages\s+/Count (\d+))")));
    EXPECT_LE(std::stoi(pages[1]), page == "review.html" ? 8 : 4)
        << "only one of its diagrams is printed";
  }
}

}  // namespace
}  // namespace exports::run_file_tests
