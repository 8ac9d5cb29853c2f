#include "mechanisms/serving/outbox.h"

#include <algorithm>

#include "mechanisms/interfaces/identity.h"
#include "mechanisms/serving/operations.h"

namespace serving {

void Outbox::start(Step& step) {
  for (const auto& [id, entry] : durable_.entries) lanes_[entry.group].due.push_back(id);
  if (!durable_.entries.empty())
    step.gauge(kOutboxLength, static_cast<double>(durable_.entries.size()));
}

void Outbox::add(Step& step, OutboxEntry entry) {
  entry.id = step.numbers->take();
  if (auto token = entry.request.headers.extract(interfaces::kAuthorization))
    caller_tokens_[entry.id] = std::move(token.mapped());
  step.persist(entry);
  durable_.apply(entry);
  lanes_[entry.group].due.push_back(entry.id);
  step.gauge(kOutboxLength, static_cast<double>(durable_.entries.size()));
}

void Outbox::remove(Step& step, std::uint64_t id) {
  step.persist(RemoveOutboxEntry{id});
  durable_.entries.erase(id);
  caller_tokens_.erase(id);
  step.gauge(kOutboxLength, static_cast<double>(durable_.entries.size()));
}

void Outbox::on_timer(core::Timer<OutboxTimer>) {
  for (auto& [group, lane] : lanes_) lane.paused = false;
}

bool Outbox::send_due(Step& step, Upstreams& upstreams, const std::string& authorization) {
  bool has_sent = false;
  for (auto& [group, lane] : lanes_) {
    const auto connection =
        std::ranges::find(upstreams.connections(), group, &core::Connection::group);
    if (connection == upstreams.connections().end()) continue;
    for (; !lane.paused && !lane.due.empty() && lane.open < kMaxOpenCalls; lane.due.pop_front()) {
      const OutboxEntry& entry = durable_.entries.at(lane.due.front());
      Request request = entry.request;
      add_token(request, authorization);
      if (caller_tokens_.contains(entry.id)) add_token(request, caller_tokens_.at(entry.id));
      ++lane.open;
      has_sent = true;
      upstreams[static_cast<std::size_t>(connection - upstreams.connections().begin())].call(
          step, kTagBit | entry.id, std::move(request), {});
    }
  }
  return has_sent;
}

void Outbox::on_result(Step& step, const UpstreamClient::Result& result) {
  OutboxEntry& entry = durable_.entries.at(result.tag & ~kTagBit);
  Lane& lane = lanes_[entry.group];
  --lane.open;
  const Status status = result.reply.status;
  if (!is_answered(status) && status != Status::unsupported) {
    lane.due.push_back(entry.id);
    if (!std::exchange(lane.paused, true)) step.set_timer(OutboxTimer::resend, kPause);
  } else {
    remove(step, entry.id);
  }
}

}  // namespace serving
