// How a service takes part in releases (../releases/), and what it does as a shadow.
#include <algorithm>

#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/service/service.h"
#include "mechanisms/serving/shadow_writes.h"

namespace serving {

void Service::Durable::write_snapshot(core::Step& step) const {
  DurableOutbox::write_snapshot(step);
  if (installed.round > 0) step.persist(installed);
  if (release.is_active) step.persist(release);
}

void Service::on_message(Step& step, core::NodeId from, const releases::ReleaseOrder& m) {
  if (from != release_controller_.host()) return;
  const releases::Version before = release_agent_.version().running;
  release_agent_.on_order(step, from, m, settings_.scaling.startup, scaler_.is_serving());
  if (release_agent_.version().running != before) on_settings(step, given_settings_);
}

void Service::on_timer(Step& step, core::Timer<releases::ReleaseTimer> timer) {
  if (timer.kind == releases::ReleaseTimer::round) return release_controller_.on_round(step);
  release_agent_.on_ready(step, scaler_.is_serving());
  update_subscriptions(step);
}

void Service::answer(Step& step, Ticket ticket, Reply reply) {
  release_agent_.on_answer(step.now - queue_.find(ticket)->came, reply.status);
  queue_.answer(step, ticket, std::move(reply));
}

void Service::report_version(Step& step) {
  const auto is_set = [](const auto& entry) { return !entry.second.empty(); };
  if (!release_agent_.has_seen_release() &&
      std::ranges::none_of(settings_.versioning.versions, is_set))
    return;
  shown_.version = release_agent_.version();
  shown_.canary = release_controller_.comparisons();
  step.gauge(releases::kRunningVersion, shown_.version->running);
}

bool Service::is_dry_run(Ticket ticket) const {
  return is_shadow(queue_.find(ticket)->request) && !settings_.versioning.flaws.shadow_writes;
}

bool Service::has_effect(const PlannedCall& call, const Request& request) const {
  if (!call.connection) return is_write(request.function);
  return writes_despite_mark(request, upstreams_.connections()[*call.connection]);
}

std::string Service::Invariants::after(std::span<const Service* const> all, std::size_t stepped) {
  const Service* const node = all[stepped];
  if (std::string why = PathInvariants::after(all, stepped); !why.empty() || node == nullptr)
    return why;
  if (node->shadow_write_)
    return "A mirrored request changes nothing: `" + node->group_ + "` has written " +
           *node->shadow_write_;
  largest_batch_ = std::max(largest_batch_, node->settings_.versioning.release.batch);
  const auto is_out = [](const Service* other) {
    return other != nullptr && other->release_agent_.is_restarting();
  };
  if (is_out(node) && std::ranges::count_if(all, is_out) > largest_batch_)
    return "A release takes one batch out of service at a time: `" + node->group_ +
           "` is restarting more than " + core::counted(largest_batch_, "node");
  return {};
}

}  // namespace serving
