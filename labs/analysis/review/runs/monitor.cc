#include "labs/analysis/review/runs/monitor.h"

#include <limits>

#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/groups.h"
#include "mechanisms/core/picture.h"

namespace review {

using record::EventKind;

Usage Usage::since(const Usage& earlier) const {
  Usage period{.length = length - earlier.length,
               .zone_bytes = zone_bytes - earlier.zone_bytes,
               .region_bytes = region_bytes - earlier.region_bytes,
               .user_bytes = user_bytes - earlier.user_bytes};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const Node &now = nodes[i], &then = earlier.nodes[i];
    period.nodes.push_back({.busy_seconds = now.busy_seconds - then.busy_seconds,
                            .calls = now.calls - then.calls,
                            .retries = now.retries - then.retries,
                            .answers = now.answers - then.answers,
                            .answer_ms = now.answer_ms - then.answer_ms});
  }
  return period;
}

double Outcomes::percentile(double share) const {
  if (latencies_ms.empty()) return std::numeric_limits<double>::infinity();
  return latencies_ms[static_cast<std::size_t>(share * static_cast<double>(latencies_ms.size()))];
}

Monitor::Monitor(const world::World& world) : nodes_(1) {
  for (const record::NodeInfo& info : world.nodes()) {
    const world::Group& group = *world.system().find(info.group);
    Node& node = nodes_.emplace_back(
        Node{.is_user = is_users(group),
             .has_libraries = group.kind->calls_interfaces(),
             .location = info.location,
             .step_seconds = seconds(world.system().step_time_of(*group.kind))});
    if (!group.kind->descriptor.workers.count.empty() &&
        std::ranges::count(group.kind->metrics, handbook().metrics.utilization,
                           &core::Metric::name) == 0)
      node.pictured = group.kind;
    for (const core::Guarantee& guarantee : group.contract.offer.guarantees)
      if (node.is_user && is_writing_endpoint(group, guarantee.endpoint))
        node.writing_endpoints.insert(guarantee.endpoint);
  }
  usage_.nodes.resize(nodes_.size());
}

void Monitor::on_name(record::NameId id, std::string_view name) {
  const auto& metrics = handbook().metrics;
  if (id >= meanings_.size()) meanings_.resize(id + 1);
  if (name == metrics.utilization) meanings_[id] = Meaning::utilization;
  if (name == metrics.duration) meanings_[id] = Meaning::duration;
  if (std::ranges::count(metrics.detection, name) > 0) meanings_[id] = Meaning::detection;
}

void Monitor::on_event(const record::Event& event, core::BytesView body) {
  switch (event.kind) {
    case EventKind::deliver:
    case EventKind::timer:
      usage_.nodes[event.node].busy_seconds += nodes_[event.node].step_seconds;
      return;
    case EventKind::send:
      return on_send(event, body.size());
    case EventKind::metric:
      return on_metric(event);
    case EventKind::show:
      if (const world::Kind* const kind = nodes_[event.node].pictured)
        if (const auto workers = kind->picture(body, false).workers; workers && workers->count > 0)
          set_utilization(event, static_cast<double>(workers->busy) / workers->count);
      return;
    case EventKind::crash:
      return set_utilization(event, 0);
    case EventKind::invoke:
      if (nodes_[event.node].is_user) on_invocation(event, core::decode<core::Invocation>(body));
      return;
    case EventKind::complete:
      if (nodes_[event.node].is_user) on_completion(event, core::decode<core::Completion>(body));
      return;
    default:
      return;
  }
}

void Monitor::on_invocation(const record::Event& event, const core::Invocation& invocation) {
  if (core::is_message_function(invocation.function) && nodes_[event.node].has_libraries) return;
  const bool is_call = invocation.function == core::Function::call;
  const bool is_write = is_call ? nodes_[event.node].writing_endpoints.contains(invocation.value)
                                : !core::is_read(invocation.function);
  open_[invocation.id] = requests_.size();
  requests_.push_back({.began = event.at,
                       .is_write = is_write,
                       .endpoint = word_for(is_call    ? invocation.value
                                            : is_write ? "writes"
                                                       : "reads")});
}

void Monitor::on_completion(const record::Event& event, const core::Completion& completion) {
  const auto index = open_.extract(completion.id);
  if (!index) return;
  Request& request = requests_[index.mapped()];
  request.ended = event.at;
  // A request whose condition did not hold has failed in the history, but was served.
  request.has_failed = !completion.reason.empty() || completion.outcome == core::Outcome::unknown;
  request.reason = word_for(completion.reason);
}

void Monitor::on_send(const record::Event& event, std::size_t bytes) {
  constexpr std::size_t kHeaders = 52;  // Of IP and TCP.
  if (event.peer >= nodes_.size()) return;
  const auto traffic = static_cast<core::TrafficClass>(static_cast<int>(event.value));
  if (traffic == core::TrafficClass::ordinary) ++usage_.nodes[event.peer].calls;
  if (traffic == core::TrafficClass::again) ++usage_.nodes[event.peer].retries;
  const Node &from = nodes_[event.node], &to = nodes_[event.peer];
  const auto size = static_cast<double>(bytes + kHeaders);
  if (from.is_user) return;  // What comes in is free.
  if (to.is_user) usage_.user_bytes += size;
  else if (from.location.region != to.location.region) usage_.region_bytes += size;
  else if (from.location.zone != to.location.zone) usage_.zone_bytes += size;
}

void Monitor::on_metric(const record::Event& event) {
  const Meaning meaning = meanings_[event.type];
  if (meaning == Meaning::utilization) set_utilization(event, event.value / 100);
  if (meaning == Meaning::detection) reactions_.push_back({event.at, event.node});
  if (meaning != Meaning::duration) return;
  ++usage_.nodes[event.node].answers;
  usage_.nodes[event.node].answer_ms += event.value;
}

void Monitor::set_utilization(const record::Event& event, double share) {
  Node& node = nodes_[event.node];
  usage_.nodes[event.node].busy_seconds += node.utilization * seconds(event.at - node.reported);
  node.utilization = share;
  node.reported = event.at;
}

std::uint32_t Monitor::word_for(const std::string& text) {
  constexpr std::size_t kMaxWords = 256;  // A reason may quote a key.
  const auto index = static_cast<std::uint32_t>(std::ranges::find(words_, text) - words_.begin());
  if (index == kMaxWords) return 0;
  if (index == words_.size()) words_.push_back(text);
  return index;
}

Usage Monitor::usage(core::Time now) const {
  Usage total = usage_;
  total.length = now - core::kStart;
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    total.nodes[i].busy_seconds += nodes_[i].utilization * seconds(now - nodes_[i].reported);
  return total;
}

Outcomes Monitor::outcomes(core::Time from, core::Time until, core::Time now,
                           Requirements::Latency::Of of) const {
  using Of = Requirements::Latency::Of;
  Outcomes result;
  std::vector<std::size_t> reasons(words_.size());
  for (auto request = std::ranges::lower_bound(requests_, from, {}, &Request::began);
       request != requests_.end() && request->began < until; ++request) {
    const core::Duration took = request->ended.value_or(now) - request->began;
    const bool has_failed = request->has_failed || took > kHang;
    if ((!request->ended && !has_failed) || of == (request->is_write ? Of::reads : Of::writes))
      continue;
    for (Outcomes::Tally* tally : {&result.all, &result.endpoints[words_[request->endpoint]]}) {
      ++tally->requests;
      tally->failed += has_failed;
      tally->total_ms += core::to_ms(took);
    }
    result.latencies_ms.push_back(has_failed ? std::numeric_limits<double>::infinity()
                                             : core::to_ms(took));
    if (has_failed) result.last_failure = request->began;
    if (request->reason != 0) ++reasons[request->reason];
  }
  std::ranges::sort(result.latencies_ms);
  result.reason = words_[std::ranges::max_element(reasons) - reasons.begin()];
  return result;
}

core::Time Monitor::settled_until(core::Time now) const {
  core::Time oldest = now;
  for (const auto& [operation, index] : open_)
    if (now - requests_[index].began <= kHang) oldest = std::min(oldest, requests_[index].began);
  return oldest;
}

}  // namespace review
