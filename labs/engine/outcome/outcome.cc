#include "labs/engine/outcome/outcome.h"

#include <algorithm>

#include "labs/engine/timeline/percentile.h"
#include "mechanisms/core/text.h"

namespace outcome {
namespace {

double share_of(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

Health health_of(double failed_share) {
  if (failed_share >= 0.25) return Health::failing;
  return failed_share >= 0.02 ? Health::degraded : Health::normal;
}

double Requests::failed_share() const { return share_of(failed + overdue, ended() + overdue); }

std::optional<double> Requests::percentile_ms(double share) const {
  if (answered() == 0) return std::nullopt;
  return latency_ms_at(timeline::percentile_index(share, answered()));
}

std::optional<double> Requests::latency_ms_at(std::uint64_t rank) const {
  for (const Latency& latency : latencies) {
    if (rank < latency.count) return core::to_ms(latency.length);
    rank -= latency.count;
  }
  return std::nullopt;
}

double Connection::failed_share() const { return share_of(failed, calls); }

std::optional<double> Connection::mean_answer_ms() const {
  if (calls == failed) return std::nullopt;
  return answer_ms / static_cast<double>(calls - failed);
}

double Connection::mean_failure_ms() const {
  return failed == 0 ? 0 : failure_ms / static_cast<double>(failed);
}

double Connection::mean_wait_ms() const {
  return calls == 0 ? 0 : waited_ms() / static_cast<double>(calls);
}

bool NodeLoad::is_machine_full() const {
  return utilization >= 0.95 && fullest != core::Resource::workers &&
         fullest != core::Resource::inbox;
}

// A node that answers nothing is stuck, however busy its workers look.
bool NodeLoad::is_overloaded() const {
  return shed >= 3 || is_machine_full() || (utilization >= 0.95 && answered > 0);
}

std::string_view NodeLoad::fullest_label() const {
  return link.empty() ? core::name_of(fullest) : "link";
}

std::string name_resource(core::Resource resource, const std::string& link,
                          const std::string& owner) {
  if (!link.empty()) return "the " + link;
  return "the " + core::text(resource) +
         (resource == core::Resource::network ? " card of " : " of ") + owner;
}

// A failed attempt is tried again, so by itself it is no more than a warning.
Health Subscription::health() const {
  constexpr core::Duration kFarBehind = std::chrono::seconds(10);
  if (always_fails() || lost > 0 || oldest_age >= kFarBehind) return Health::failing;
  const bool often_fails = health_of(share_of(failed, failed + processed)) == Health::failing;
  return often_fails || oldest_age >= kLongWait ? Health::degraded : Health::normal;
}

double Outcome::per_second(std::uint64_t count) const {
  return until > from ? 1000 * static_cast<double>(count) / core::to_ms(until - from) : 0;
}

const Requests* Outcome::requests_of(std::string_view group, core::Region region) const {
  for (const Locality& locality : localities)
    if (locality.group == group && locality.region == region) return &locality.requests;
  if (region != core::Region::none) return nullptr;
  const auto found = std::ranges::find(user_groups, group, &Endpoint::name);
  return found == user_groups.end() ? nullptr : &found->requests;
}

Requests Outcome::endpoint(std::string_view name) const {
  const auto found = std::ranges::find(endpoints, name, &Endpoint::name);
  return found == endpoints.end() ? Requests{} : found->requests;
}

const Connection* Outcome::find_connection(std::string_view caller, std::string_view callee) const {
  for (const Connection& connection : connections)
    if (connection.caller == caller && connection.callee == callee) return &connection;
  return nullptr;
}

Contention Outcome::contention_in(std::string_view store) const {
  const auto found = std::ranges::find(contentions, store, &Contention::store);
  return found == contentions.end() ? Contention{} : *found;
}

}  // namespace outcome
