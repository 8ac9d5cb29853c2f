#include "mechanisms/serving/invariants.h"

namespace serving {
namespace {

std::string format_violation(const char* what, std::size_t is, const char* bound, std::size_t of) {
  return std::string(what) + ": " + std::to_string(is) + ", but " + bound + " " +
         std::to_string(of);
}

// Above its bound and higher than before, so something was wrongly admitted.
bool grew_beyond(std::size_t is, std::size_t before, std::size_t bound) {
  return is > bound && is > before;
}

}  // namespace

std::string QueueInvariants::after(const RequestQueue& requests) {
  const RequestQueue::Settings& settings = requests.settings();
  const std::size_t busy = requests.workers().busy_count(),
                    waiting = requests.workers().waiting_count(),
                    limited = requests.concurrency_limit().in_flight();
  const std::size_t workers = settings.work.workers, room = settings.work.queue.length,
                    most = settings.adapt.max_limit;
  std::string why;
  if (grew_beyond(busy, busy_, workers))
    why = format_violation("too many workers are busy", busy, "the worker count is", workers);
  if (waiting > 0 && busy < workers)
    why = format_violation("requests are waiting while a worker is free", waiting,
                           "the busy count is", busy);
  if (grew_beyond(waiting, waiting_, room))
    why = format_violation("the queue is too long", waiting, "its capacity is", room);
  if (settings.adaptive_limit && grew_beyond(limited, limited_, most))
    why = format_violation("the adaptive limit is exceeded", limited, "the limit is", most);
  busy_ = busy;
  waiting_ = waiting;
  limited_ = limited;
  if (!why.empty() || !should_check_totals(requests.open_count(), steps_)) return why;
  const RequestQueue::RequestCounts is = requests.count_requests();
  if (is.working != busy)
    return format_violation("requests in service do not match busy workers", is.working,
                            "the busy count is", busy);
  if (limited != is.counted)
    return format_violation("the adaptive limit's count is wrong", limited,
                            "the in-flight count is", is.counted);
  return {};
}

std::string UpstreamInvariants::check_bounds(const UpstreamClient& upstream) {
  std::string why = check_breakers(upstream);
  const std::size_t inside = upstream.bulkhead().calls_in_fullest_compartment(),
                    room = upstream.bulkhead().capacity();
  if (grew_beyond(inside, inside_, room))
    why = format_violation("the bulkhead is over capacity", inside, "its capacity is", room);
  if (upstream.retry_count() > upstream.budget().retries_granted())
    why = format_violation("more retries than the budget allowed", upstream.retry_count(),
                           "it allowed", upstream.budget().retries_granted());
  const std::size_t ejected = upstream.pool().outlier_detector().ejected_count(),
                    most = upstream.pool().outlier_detector().max_ejected();
  if (grew_beyond(ejected, ejected_, most))
    why = format_violation("too many backends are ejected", ejected, "the limit is", most);
  inside_ = inside;
  ejected_ = ejected;
  return why;
}

std::string UpstreamInvariants::check_totals(const UpstreamClient& upstream,
                                             const OpenConnections& connections) const {
  const UpstreamClient::ExpectedCounts is = upstream.recount_in_flight();
  if (is.astray > 0)
    return format_violation("attempts and calls do not match up", is.astray, "the open count is",
                            upstream.open_count());
  if (upstream.settings().use_bulkhead && upstream.bulkhead().active_calls() != is.inside)
    return format_violation("the bulkhead's count is wrong", upstream.bulkhead().active_calls(),
                            "the actual count is", is.inside);
  for (const auto target : upstream.targets()) {
    const auto attempts = is.picked.find(target);
    const auto through = connections.find(target);
    const std::size_t open = (attempts == is.picked.end() ? 0 : attempts->second) +
                             (through == connections.end() ? 0 : through->second);
    const std::size_t counted = upstream.pool().balancer().open_requests(target);
    if (counted != open)
      return format_violation("the pool's count of open requests for a backend is wrong", counted,
                              "the actual count is", open);
  }
  return {};
}

std::string UpstreamInvariants::check_breakers(const UpstreamClient& upstream) {
  for (const auto& [target, breaker] : upstream.breakers()) {
    std::uint32_t& before = probes_[target];
    const std::uint32_t probes = breaker.admitted_probes(),
                        bound = breaker.settings().half_open_calls;
    if (grew_beyond(probes, before, bound))
      return format_violation("a half-open breaker admitted too many calls", probes, "the limit is",
                              bound);
    if (breaker.finished_probes() > probes)
      return format_violation("a breaker evaluated more calls than it admitted",
                              breaker.finished_probes(), "it admitted", probes);
    before = probes;
  }
  return {};
}

}  // namespace serving
