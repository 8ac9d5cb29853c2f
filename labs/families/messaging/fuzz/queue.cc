// A work queue with its producers and workers: whatever fails, no job is forgotten, and none is
// retried forever.
#include "labs/analysis/fuzz/scenarios.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/text.h"

namespace catalog {

using namespace std::chrono_literals;

check::Scenario queue_scenario(core::Rng& rng, const std::vector<std::string>& flaws) {
  check::Scenario draw;
  draw.promises = {check::Promise::phantom_free};
  // With the workers repaired, even the dead letters get done.
  draw.drain = {"set producers active=off", "set workers time=0s",         "set workers errors=0",
                "set workers poison=0",     "set queue max_attempts=1000", "send queue revive"};
  const core::Duration timeout = pick_random(rng, {100ms, 300ms});
  draw.system.link.delay = pick_random(rng, {1ms, 5ms});
  draw.system.link.jitter = pick_random(rng, {0ms, 3ms});
  world::Group queue{"queue", require_kind("queue"), 1, {"workers"}, {}};
  queue.settings = {{"visibility_timeout", core::text(timeout)},
                    {"max_attempts", pick_random(rng, {"2", "5"})},
                    {"retry_delay", pick_random(rng, {"0ns", "50ms"})},
                    {"capacity", pick_random(rng, {"5", "1000"})}};
  for (const auto& flaw : flaws) queue.settings.emplace_back("flaw." + flaw, "on");
  world::Group producers{
      "producers", require_kind("producer"), pick_random<std::size_t>(rng, {1, 2}), {"queue"}, {}};
  producers.settings = {{"rate", pick_random(rng, {"20", "80"})},
                        {"urgent", pick_random(rng, {"0", "0.2"})},
                        {"batch", pick_random(rng, {"1", "8"})},
                        {"timeout", core::text(timeout)}};
  world::Group workers{
      "workers", require_kind("service"), pick_random<std::size_t>(rng, {1, 3}), {}, {}};
  workers.settings = {

      {"time", core::text(scale_duration(timeout, pick_random(rng, {0.05, 0.5, 1.2})))},
      {"errors", pick_random(rng, {"0", "0.2"})},
      {"poison", pick_random(rng, {"0", "0.1"})},
      {"to.queue.concurrency", pick_random(rng, {"1", "4"})},
      {"to.queue.retry_pause", "0s"},
      {"to.queue.history", "on"}};
  if (rng.chance(0.25)) queue.kind = queue.kind->replicated;
  queue.count = queue.kind->descriptor.nodes;
  draw.system.groups = {queue, producers, workers};
  draw.gap = timeout * 2;
  draw.undo = timeout;
  draw.safety = timeout * 40;
  draw.faults = {{"crash queue", "restart all"},         {"crash queue-1", "restart all"},
                 {"crash workers", "restart all"},       {"pause workers", "resume all"},
                 {"partition workers | queue", "heal"},  {"partition producers | queue", "heal"},
                 {"loss all 20%", "loss all off"},       {"duplicate all 20%", "duplicate all off"},
                 {"reorder all 20%", "reorder all off"}, {"send queue revive", ""}};
  return draw;
}

}  // namespace catalog
