// How long the checkers take on large or hostile input, and how closely they and SQL queries keep
// their time limits.
#include "labs/analysis/check/read_history.h"
#include "labs/analysis/check/reference_stores.h"
#include "labs/analysis/sql/query.h"
#include "tests/bench/delays/timing.h"
#include "tests/labs/engine/record/made_run.h"

namespace bench {
namespace {

using namespace std::chrono_literals;

void measure_long_histories(Report& report) {
  core::Rng rng(1);
  const auto history = check::generate_history(check::Model::kv, {10, 10'000, 20, 0.01}, rng);
  report.add({"checking 100,000 operations, 1 % unknown",
              elapsed_ms([&] { check::check_linearizable(history, check::Model::kv); }), "ms",
              "<= 20000"});
  report.add({"the same with a time limit of 1 ms", elapsed_ms([&] {
                check::check_linearizable(history, check::Model::kv, {.time = 1ms});
              }),
              "ms", "<= 1000"});
}

// Forty appends overlap, so there are far too many orders to try.
void measure_endless_search(Report& report) {
  check::History history;
  for (std::uint64_t i = 1; i <= 40; ++i)
    history.begin({i, i, core::Function::append, "x", std::to_string(i) + ";", ""});
  for (std::uint64_t i = 1; i <= 40; ++i) history.end({i, core::Outcome::ok, {}});
  const check::SearchLimits limits{.configurations = std::size_t{1} << 40, .time = 300ms};
  const double searching =
      elapsed_ms([&] { check::check_linearizable(history, check::Model::kv, limits); });
  report.add({"endless search / its time limit", searching / 300, "", "<= 2.6"});
}

void measure_hostile_histories(Report& report) {
  double slowest = 0;
  for (const char* piece : {"#_", "#{", "{:a ", "^:a ", "[\n", "#a", "9", "\""}) {
    std::string text;
    while (text.size() < 1 << 20) text += piece;
    const double reading = elapsed_ms([&] {
      try {
        check::read_history(text);
      } catch (const check::BadHistory&) {}
    });
    slowest = std::max(slowest, reading);
  }
  report.add({"refusing 1 MiB of hostile history", slowest, "ms", "<= 2000"});
}

void measure_endless_query(Report& report) {
  struct Discard : sql::ResultSink {
    void on_columns(const std::vector<std::string>&) override {}
    bool on_row(const std::vector<sql::Cell>&) override { return true; }
  } sink;
  const record::Recording recording(record::made_header());
  const std::string query =
      "with recursive c(x) as (select 0 union all select x + 1 from c) select max(x) from c";
  const double running = elapsed_ms([&] {
    try {
      sql::run_query(recording, query, {.time = 200ms}, sink);
    } catch (const sql::BadQuery&) {}
  });
  report.add({"endless query / its time limit", running / 200, "", "<= 10"});
}

}  // namespace

void analysis_delays_bench(Report& report) {
  measure_long_histories(report);
  measure_endless_search(report);
  measure_hostile_histories(report);
  measure_endless_query(report);
}

}  // namespace bench
