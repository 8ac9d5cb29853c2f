#include "mechanisms/serving/releases/agent.h"

namespace releases {

void Agent::on_order(core::Step& step, core::NodeId controller, const ReleaseOrder& order,
                     core::Duration startup, bool in_service) {
  if (order.run > kLastVersion || order.prepare > kLastVersion)
    throw core::Malformed("no such version");
  if (order.round <= round_) return;
  round_ = order.round;
  if (order.run != 0) {
    run(step, order, startup);
    step.persist(InstalledVersion{.version = version_.running, .round = round_});
  } else if (order.prepare != 0) {
    prepare(step, order.prepare, startup);
  }
  step.send(controller, ReleaseReport{.round = round_,
                                      .version = version_,
                                      .in_service = in_service,
                                      .sample = std::exchange(sample_, {})});
}

void Agent::run(core::Step& step, const ReleaseOrder& order, core::Duration startup) {
  if (order.run == version_.running) return;
  if (order.run == version_.spare) {
    std::swap(version_.running, version_.spare);
    sample_ = {};
    step.log("switches to " + version_name(order.run));
  } else if (order.in_place) {
    version_ = {.running = order.run, .starting = order.run};
    step.set_timer(ReleaseTimer::ready, startup);
    step.log("restarts with " + version_name(order.run));
  } else {
    prepare(step, order.run, startup);
  }
}

void Agent::prepare(core::Step& step, Version version, core::Duration startup) {
  if (is_restarting() || version == version_.running || version == version_.spare ||
      version == version_.starting)
    return;
  version_ = {.running = version_.running, .starting = version};
  step.set_timer(ReleaseTimer::ready, startup);
}

void Agent::on_ready(core::Step& step, bool in_service) {
  if (is_restarting()) sample_ = {};  // Those requests were the old version's.
  else version_.spare = version_.starting;
  version_.starting = 0;
  // By their next health check, the next node would have left too.
  for (const auto& [caller, id] : std::exchange(turned_away_, {}))
    if (in_service) step.send(caller, serving::ProbeReply{.id = id, .healthy = true});
}

void Agent::on_answer(core::Duration latency, serving::Status status) {
  if (!has_seen_release()) return;
  ++sample_.requests;
  sample_.errors += !is_answered(status);
  sample_.latency += latency;
}

void Agent::on_refused(std::uint64_t requests) {
  if (has_seen_release()) sample_.refused += requests;
}

void Agent::on_turned_away(core::NodeId caller, std::uint64_t id) {
  if (is_restarting()) turned_away_[caller] = id;
}

}  // namespace releases
