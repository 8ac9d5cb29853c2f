#include "labs/analysis/requests/request_health.h"

#include <algorithm>
#include <cmath>

#include "mechanisms/core/codec.h"
#include "mechanisms/core/offer.h"

namespace requests {
namespace {

// Both bound what a damaged file, or a client that crashes again and again, can make it keep.
constexpr std::size_t kMaxOpenRequests = 1'000'000, kMaxNames = 256;
constexpr std::uint64_t kMinFailures = 3;

}  // namespace

double EndpointHealth::failed_share() const {
  return failed == 0 ? 0 : static_cast<double>(failed) / static_cast<double>(served + failed);
}

std::string EndpointHealth::main_reason() const {
  const auto most =
      std::ranges::max_element(reasons, {}, [](const auto& entry) { return entry.second; });
  return most == reasons.end() ? "" : most->first;
}

void RequestHealth::on_event(const record::Event& event, core::BytesView body) try {
  if (event.kind == record::EventKind::invoke) {
    if (open_.size() == kMaxOpenRequests) open_.clear();
    const auto invocation = core::decode<core::Invocation>(body);
    if (core::is_message_function(invocation.function)) return;  // No user waits for these.
    open_[event.ref] =
        invocation.function == core::Function::call ? invocation.value : core::kStoreRequests;
  }
  if (event.kind != record::EventKind::complete) return;
  const auto request = open_.extract(event.ref);
  if (!request || (endpoints_.size() == kMaxNames && !endpoints_.contains(request.mapped())))
    return;
  const auto completion = core::decode<core::Completion>(body);
  EndpointHealth& health = endpoints_[request.mapped()];
  // A request whose condition did not hold has failed in the history, but was served.
  const bool has_reason = !completion.reason.empty();
  ++(has_reason || completion.outcome == core::Outcome::unknown ? health.failed : health.served);
  if (has_reason &&
      (health.reasons.size() < kMaxNames || health.reasons.contains(completion.reason)))
    ++health.reasons[completion.reason];
} catch (const core::Malformed&) {
  // A damaged event counts for nothing.
}

EndpointHealth RequestHealth::total() const {
  EndpointHealth sum;
  for (const auto& [name, health] : endpoints_) {
    sum.served += health.served;
    sum.failed += health.failed;
    for (const auto& [reason, count] : health.reasons) sum.reasons[reason] += count;
  }
  return sum;
}

std::string RequestHealth::diagnosis(double min_share) const {
  const auto share_of = [](const auto& entry) {
    const EndpointHealth& health = entry.second;
    return health.failed < kMinFailures || health.reasons.empty() ? 0 : health.failed_share();
  };
  const auto worst = std::ranges::max_element(endpoints_, {}, share_of);
  if (worst == endpoints_.end() || share_of(*worst) == 0 || share_of(*worst) < min_share) return "";
  const std::string which = worst->first == core::kStoreRequests ? "" : "`" + worst->first + "` ";
  return std::to_string(std::lround(100 * share_of(*worst))) + " % of " + which +
         "requests fail: " + worst->second.main_reason();
}

}  // namespace requests
