// The timeline's indexing speed, compared with a bare loop that sums one column of the same chunks;
// and whether queries are as fast on ten million events as on a small run, and as fast in the past
// as at the end.
#include <algorithm>
#include <chrono>
#include <numeric>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/timeline/timeline.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/core/rng.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

using Clock = std::chrono::steady_clock;
using record::EventKind;
const std::size_t kLongRun = scaled(10'000'000);
constexpr core::NodeId kLanes = 5;
enum Name : record::NameId { append = 1, reply, latency, election, follower };

double seconds_since(Clock::time_point began) {
  return std::chrono::duration<double>(Clock::now() - began).count();
}

record::RunHeader header(const std::vector<record::NodeInfo>& nodes = {}) {
  record::RunHeader header;
  header.nodes = nodes;
  for (core::NodeId id = 1; nodes.empty() && id <= kLanes; ++id)
    header.nodes.push_back({id, "S" + std::to_string(id), "raft", "servers"});
  return header;
}

// A leader sends to four followers, each of which resets its timer and replies; one latency sample
// per round. `plain`: messages only.
void report_rounds(record::Recording& recording, std::size_t events, bool plain) {
  std::uint64_t id = 0;
  std::int64_t now = 0;
  core::Rng rng(1);
  const auto tell = [&](EventKind kind, core::NodeId node, core::NodeId peer, record::NameId type,
                        std::uint64_t ref, double value = 0, core::BytesView body = {}) {
    recording.on_event(
        {core::Time(core::Duration(now += 997)), ++id, kind, node, peer, type, ref, value}, body);
    return id;
  };
  recording.on_event({core::Time{}, ++id, EventKind::restart, 1, 0, 0, 0, 0}, {});
  while (id < events) {
    const std::uint64_t first = id + 1;
    for (core::NodeId peer = 2; peer <= kLanes; ++peer)
      tell(EventKind::send, 1, peer, append, first - 1);
    for (core::NodeId peer = 2; peer <= kLanes; ++peer) {
      const auto got = tell(EventKind::deliver, peer, 1, append, first + peer - 2);
      if (!plain)
        tell(EventKind::arm, peer, 0, election, got, 0,
             core::encode(record::TimerSetting{0, core::Time(core::Duration(now + 150'000'000))}));
      const auto sent = tell(EventKind::send, peer, 1, reply, got);
      const auto back = tell(EventKind::deliver, 1, peer, reply, sent);
      if (!plain && peer == 3)
        tell(EventKind::metric, 1, 0, latency, back, rng.uniform01() * rng.uniform01() * 20e6);
      if (!plain && peer == 4)
        tell(EventKind::show, peer, 0, follower, 0, static_cast<double>(id / 100'000));
    }
  }
}

double sum_of_a_column(const record::Recording& recording) {
  const auto began = Clock::now();
  double sum = 0;
  for (std::size_t row = 0; row < recording.size(); row += record::kChunkRows) {
    const auto chunk = recording.chunk_of(row);
    for (std::size_t i = 0; i < chunk->row_count(); ++i) sum += chunk->value[i];
  }
  const double took = seconds_since(began);
  return sum < 0 ? 0 : static_cast<double>(recording.size()) / took;
}

double read_rate(const record::Recording& recording, timeline::Timeline& timeline) {
  const auto began = Clock::now();
  while (!timeline.catch_up(std::chrono::milliseconds(4))) {}
  return static_cast<double>(recording.size()) / seconds_since(began);
}

// Microseconds per call, at the given quantile of several calls. For identical calls the fastest
// counts, since machine noise can only slow them down.
template <class CallIds>
double micros(int calls, const CallIds& call, double part = 0.5) {
  std::vector<double> took;
  for (int i = 0; i < calls; ++i) {
    const auto began = Clock::now();
    call();
    took.push_back(seconds_since(began) * 1e6);
  }
  std::sort(took.begin(), took.end());
  return took[static_cast<std::size_t>(part * calls)];
}

double columns_micros(std::size_t samples) {
  timeline::MinMaxPyramid pyramid;
  core::Rng rng(2);
  std::int64_t now = 0;
  for (std::size_t i = 0; i < samples; ++i)
    pyramid.append(core::Time(core::Duration(now += static_cast<std::int64_t>(rng.below(2000)))),
                   rng.uniform01());
  std::vector<timeline::ColumnSummary> out(1600);
  return micros(
      101, [&] { pyramid.summarize_columns(core::Time{}, core::Time(core::Duration(now)), out); },
      0);
}

void ask(const record::Recording& recording, Report& report) {
  timeline::Timeline timeline(recording);
  while (!timeline.catch_up(std::chrono::seconds(1))) {}
  core::Rng rng(3);
  const core::Time end = timeline.end();
  const core::Duration all = end.time_since_epoch();
  const auto some = [&] { return core::Time(rng.between({}, all)); };
  const auto picture = [&](core::Time at) {
    timeline.snapshot_at(at);
    timeline.in_flight_at(at);
  };
  const double past = micros(501, [&] { picture(some()); }),
               now = micros(501, [&] { picture(end); });
  report.add({"moment and flights at any time of 10 M events", past, "us", ""});
  report.add({"moment and flights at their end", now, "us", ""});
  report.add({"any time / end", past / now, "", "<= 4"});
  std::vector<double> curve(800);
  std::vector<std::uint32_t> counts(800);
  report.add({"flows of 1 ms",
              micros(501,
                     [&] {
                       const auto at = some();
                       timeline.traffic_between(at, at + std::chrono::milliseconds(1));
                     }),
              "us", ""});
  report.add(
      {"flows of all", micros(51, [&] { timeline.traffic_between(core::Time{}, end); }), "us", ""});
  report.add({"cone of an event",
              micros(501, [&] { timeline.causal_cone(rng.below(timeline.rows())); }), "us", ""});
  report.add({"activity of all in 800 parts",
              micros(51, [&] { timeline.event_counts(core::Time{}, end, 2, counts); }), "us", ""});
  report.add({"activity of 100,000 events in 800 parts",
              micros(51,
                     [&] {
                       const auto at = some();
                       timeline.event_counts(at, at + all / 100, 2, counts);
                     }),
              "us", ""});
  report.add({"percentile of all in 800 parts",
              micros(51, [&] { timeline.percentile(latency, 0, 0.99, core::Time{}, end, curve); }),
              "us", ""});
}

double raft_bytes_per_event() {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind("raft"), 5, {}, {}});
  system.groups.push_back({"clients",
                           catalog::find_kind("users"),
                           2,
                           {"servers"},
                           {{"rate", "0"},
                            {"sessions", "1"},
                            {"keys.count", "10"},
                            {"mix.reads", "0.5"},
                            {"deadline", "5s"}}});
  system.link.delay = std::chrono::milliseconds(2);
  world::SimulatedWorld world(system, 1);
  record::Recording recording(header(world.nodes()));
  world.add_listener(&recording);
  while (recording.size() < scaled(1'000'000u)) world.run_for(std::chrono::seconds(1));
  timeline::Timeline timeline(recording);
  while (!timeline.catch_up(std::chrono::seconds(1))) {}
  return static_cast<double>(timeline.memory_usage()) / static_cast<double>(timeline.rows());
}

}  // namespace

void timeline_bench(Report& report) {
  for (const bool plain : {true, false}) {
    record::Recording recording(header(), std::size_t{4} << 30);
    report_rounds(recording, kLongRun, plain);
    double bare = 0, ours = 0, bytes = 0;
    for (int round = 0; round < scaled(3);
         ++round) {  // Take the best; noise can only slow it down.
      timeline::Timeline timeline(recording);
      bare = std::max(bare, sum_of_a_column(recording));
      ours = std::max(ours, read_rate(recording, timeline));
      bytes = static_cast<double>(timeline.memory_usage()) / static_cast<double>(timeline.rows());
    }
    const std::string what = plain ? ", messages only" : ", messages, timers, metrics";
    report.add({"bare sum of a column" + what, bare, "rows/s", ""});
    report.add({"rows indexed" + what, ours, "rows/s", ""});
    report.add({"indexed / bare" + what, ours / bare, "", plain ? ">= 0.1" : ""});
    report.add({"memory" + what, bytes, "bytes/event", "<= 16"});
    if (!plain) ask(recording, report);
  }
  const double million = columns_micros(scaled(1'000'000)),
               ten = columns_micros(scaled(10'000'000));
  report.add({"1,600 columns of 1 M samples", million, "us", ""});
  report.add({"1,600 columns of 10 M samples", ten, "us", ""});
  report.add({"10 M / 1 M samples", ten / million, "", "<= 4"});
  report.add({"memory of a Raft run", raft_bytes_per_event(), "bytes/event", "<= 16"});
}

}  // namespace bench
