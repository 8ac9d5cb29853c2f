// How long the engine keeps its callers waiting: storing rows, querying a timeline, and pausing or
// ending a session.
#include <deque>
#include <stdexcept>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/session/session.h"
#include "labs/engine/timeline/filter_search.h"
#include "tests/bench/delays/timing.h"
#include "tests/labs/engine/record/made_run.h"
#include "tests/labs/engine/timeline/made.h"
#include "tests/labs/engine/timeline/many_timers.h"

namespace bench {
namespace {

using namespace std::chrono_literals;

// The age of the oldest row that is not stored is what a killed process would lose.
void measure_store_lag(const std::string& pace, std::uint64_t burst,
                       std::chrono::microseconds pause, Report& report) {
  struct Burst {
    std::size_t end_row;
    double recorded_ms;
  };
  const record::Folder folder;
  record::Recording recording(record::made_header(), std::size_t{32} << 20);
  record::RunStore store(recording, folder / "a.run");
  record::tell_names(recording);
  std::deque<Burst> unstored;
  std::vector<double> ages;
  for (double now_ms = 0; now_ms < 700;) {
    now_ms += elapsed_ms([&] {
      std::this_thread::sleep_for(pause);
      record::tell(recording, recording.size(), recording.size() + burst);
    });
    unstored.push_back({.end_row = recording.size(), .recorded_ms = now_ms});
    while (unstored.size() > 1 && unstored.front().end_row <= store.stored_rows())
      unstored.pop_front();
    ages.push_back(now_ms - unstored.front().recorded_ms);
  }
  report.add({"lost by a kill " + pace + ", median", median(ages), "ms", "<= 100"});
  report.add({"lost by a kill " + pace + ", at most", std::ranges::max(ages), "ms", "<= 200"});
}

double median_query_ms(const record::Recording& recording) {
  timeline::Timeline line(recording);
  timeline::know(line);
  core::Rng rng(92);
  std::vector<double> times;
  for (int i = 0; i < 201; ++i) {
    const std::size_t row = rng.below(line.rows());
    const core::Time at = recording.at(row).event.at;
    times.push_back(elapsed_ms([&] {
      line.snapshot_at(at);
      line.in_flight_at(at);
      line.traffic_between(at, at + 100us);
      line.causal_cone(row);
    }));
  }
  return median(times);
}

void measure_long_timeline(Report& report) {
  const auto recording = timeline::made(91, 1'000'000);
  report.add({"queries on 1 M events / on 50,000",
              median_query_ms(*recording) / median_query_ms(*timeline::made(91, 50'000)), "",
              "<= 20"});
  timeline::Timeline line(*recording);
  std::vector<double> updates;
  while (line.rows() < recording->size())
    updates.push_back(elapsed_ms([&] { line.catch_up(300us); }));
  report.add({"timeline update / its budget", median(updates) / 0.3, "", "<= 6.6"});
  for (const std::string text : {"kind:drop", "node:S1 -type:Request", "from:S1 to:S2 t>1ms"}) {
    const double filtering = fastest_ms(3, [&] {
      timeline::FilterSearch search(*recording);
      search.begin(std::get<timeline::Filter>(timeline::compile_filter(text, *recording, {})));
      while (!search.advance(recording->size(), 2ms)) {}
    });
    report.add({"filtering 1 M events by " + text, filtering, "ms", "<= 300"});
  }
}

// The window queries a moment in every frame, so timers that have ended must cost almost nothing.
void measure_many_timers(Report& report) {
  const auto recording = timeline::run_with_many_timers(5000, 280'000);
  std::optional<timeline::Timeline> line;
  const double indexing = fastest_ms(3, [&] { timeline::know(line.emplace(*recording)); });
  const double moment = fastest_ms(10, [&] { line->snapshot_at(line->end()); });
  report.add({"moment with 5,000 timers / indexing the run", moment / indexing, "", "<= 0.125"});
}

void measure_session(Report& report) {
  const record::Folder folder;
  session::SessionConfig config;
  config.lab = catalog::load_lab("raft-elections");
  const double lifetime = fastest_ms(10, [&] { session::Session(config).run_at_max_speed(); });
  report.add({"starting and ending a session", lifetime, "ms", "<= 100"});

  config.path = folder / "a.run";
  session::Session running(config);
  running.run_at_max_speed();
  if (!eventually([&] { return running.status().now > core::Time(60s); }))
    throw std::runtime_error("the session does not advance");
  const double pausing = elapsed_ms([&] {
    running.pause();
    eventually([&] { return !running.status().working; });
  });
  report.add({"pausing a session", pausing, "ms", "<= 100"});
  report.add({"starting and abandoning a branch",
              elapsed_ms([&] { running.fork(core::Time(60s)); }), "ms", "<= 150"});

  eventually([&] { return running.status().speed == 0; });
  const double before = cpu_seconds();
  std::this_thread::sleep_for(500ms);
  report.add(
      {"CPU time of a paused session / wall time", (cpu_seconds() - before) / 0.5, "", "<= 0.02"});
}

}  // namespace

void engine_delays_bench(Report& report) {
  measure_store_lag("at full speed", 1000, 0us, report);
  measure_store_lag("at a steady pace", 100, 500us, report);
  measure_store_lag("at a trickle", 3, 3000us, report);
  measure_long_timeline(report);
  measure_many_timers(report);
  measure_session(report);
}

}  // namespace bench
