// A stream job over real sockets and synced files, with more input than it can process: events per
// second with and without checkpoints.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/guide/lab_state.h"
#include "tests/bench/bench.h"

namespace bench {
namespace {

struct StreamRates {
  double events, checkpoints;
};

StreamRates run_stream_job(const char* checkpoint_every) {
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"sources",
                           catalog::find_kind("stream-source"),
                           2,
                           {},
                           {{"rate", "10000000"}, {"keys", "1000"}}});
  system.groups.push_back(
      {"workers", catalog::find_kind("stream-worker"), 2, {"sources"}, {{"time", "0s"}}});
  const world::SettingValues job{{"checkpoint_every", checkpoint_every},
                                 {"size", "50ms"},
                                 {"tolerance", "0s"},
                                 {"poll", "1ms"},
                                 {"buffer", "10000"},
                                 {"verify", "off"}};
  system.groups.push_back({"job", catalog::find_kind("stream-job"), 1, {"workers"}, job});
  world::LoopbackWorld world(system, 1, "", kStallsCount);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  const auto totals = [&] {
    return StreamRates{facts.counter_total("stream_events_total"),
                       facts.counter_total("stream_checkpoints_total")};
  };
  world.run_for(std::chrono::milliseconds(200));
  const StreamRates before = totals();
  const core::Time began = world.now();
  world.run_for(std::chrono::milliseconds(800));
  const double seconds = std::chrono::duration<double>(world.now() - began).count();
  world.remove_listener(&facts);
  return {(totals().events - before.events) / seconds,
          (totals().checkpoints - before.checkpoints) / seconds};
}

}  // namespace

void streams_bench(Report& report) {
  std::vector<double> without, with, checkpoints;
  for (int round = 0; round < scaled(5); ++round) {
    without.push_back(run_stream_job("0s").events);
    const StreamRates rates = run_stream_job("100ms");
    with.push_back(rates.events);
    checkpoints.push_back(rates.checkpoints);
  }
  report.add({"2 sources, 2 workers, 1,000 keys, no checkpoints", median(without), "events/s", ""});
  report.add({"the same with a checkpoint every 100 ms", median(with), "events/s", ""});
  report.add({"checkpoints completed", median(checkpoints), "/s", ""});
  report.add({"with checkpoints / without", median(with) / median(without), "", ">= 0.7"});
}

}  // namespace bench
