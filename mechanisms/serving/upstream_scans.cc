// Scans over many shards, and reads of all parts of a salted key (upstream_client.h): each part is
// a call like any other, with its attempts, redirects and retries.
#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/interfaces/store/scan.h"
#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/upstream_client.h"

namespace serving {

using partitioning::ScatterGather;

void UpstreamClient::scatter(Step& step, Tag tag, const Request& request,
                             std::optional<core::Time> until) {
  if (table_.shards.empty()) {
    // There is no routing table yet.
    request_table(step);
    Reply reply;
    reply.status = Status::unavailable;
    return ended_.push_back({tag, std::move(reply), core::kNobody, 0});
  }
  // When sharded by slot or hash, adjacent keys can be anywhere.
  partitioning::Range all;
  if (table_.order == partitioning::KeyOrder::key) all = {request.key, request.value};
  std::vector<Call> parts;
  std::vector<partitioning::ShardId> numbers;
  std::map<partitioning::ShardId, std::string> names;
  const core::Time deadline =
      std::min(step.now + settings_.scatter.deadline, until.value_or(core::Time::max()));
  const std::uint64_t id = next_id();
  for (const auto& shard : table_.shards) {
    const partitioning::Range range = partitioning::intersection(all, shard.range);
    if (range.empty() || request.value <= request.key) continue;
    Call part{tag,     request, deadline, core::kNobody, resilience::Backoff(settings_.retry),
              step.now};
    part.gathering = id;
    numbers.push_back(part.part = parts.size() + 1);
    part.rest = range;
    names[part.part] = "shard " + std::to_string(shard.id);
    parts.push_back(std::move(part));
  }
  if (parts.empty()) return ended_.push_back({tag, Reply{}, core::kNobody, 0});
  auto settings = settings_.scatter;
  settings.deadline = deadline - step.now;
  gatherings_.emplace(id,
                      ScatterCall{tag, false, ScatterGather(step.now, std::move(numbers), settings),
                                  std::move(names), audit_call(step, request)});
  step.set_timer(UpstreamTimer::gather, id, deadline - step.now);
  for (Call& part : parts) begin(step, std::move(part));
}

// Keys are hashed over the shards of a store, so each has some of any range.
void UpstreamClient::scan_libraries(Step& step, Tag tag, const Request& request,
                                    std::optional<core::Time> until) {
  const core::Time deadline =
      std::min(step.now + settings_.timeout, until.value_or(core::Time::max()));
  if (deadline <= step.now)
    return ended_.push_back({.tag = tag, .reply = make_reply(Status::late)});
  std::vector<partitioning::ShardId> numbers;
  std::map<partitioning::ShardId, std::string> names;
  while (numbers.size() < callee_.libraries.size()) {
    numbers.push_back(numbers.size() + 1);
    names[numbers.back()] = "shard " + std::to_string(numbers.back());
  }
  const std::uint64_t id = next_id();
  const ScatterGather all(step.now, numbers, {.deadline = deadline - step.now, .partial = false});
  gatherings_.emplace(id, ScatterCall{.tag = tag,
                                      .scatter = all,
                                      .names = std::move(names),
                                      .audit_id = audit_call(step, request)});
  step.set_timer(UpstreamTimer::gather, id, deadline - step.now);
  for (const partitioning::ShardId number : numbers) {
    Call part{tag,     request, deadline, core::kNobody, resilience::Backoff(settings_.retry),
              step.now};
    part.gathering = id;
    part.part = number;
    begin(step, std::move(part));
  }
}

// Every attempt of a write goes to the same part, or it might be applied in two. Operations whose
// parts could not be recombined are rejected.
void UpstreamClient::call_salted(Step& step, Tag tag, const Request& request,
                                 std::optional<core::Time> until) {
  if (request.function == Function::get) return read_salted(step, tag, request, until);
  if (request.function != Function::put && request.function != Function::append &&
      request.function != Function::del)
    return ended_.push_back(
        {tag, unsupported_reply("a salted key has no single value to compare or update"),
         core::kNobody, 0});
  const bool newest = settings_.salt.combine == partitioning::CombineMode::newest;
  if (newest == (request.function == Function::append)) {
    Reply reply;
    reply.status = Status::failed;
    return ended_.push_back({tag, std::move(reply), core::kNobody, 0});
  }
  Call call{tag, request, until, core::kNobody, resilience::Backoff(settings_.retry), step.now};
  call.request.key = partitioning::salted_for_write(request.key, settings_.salt.salts, *step.rng);
  if (newest) {
    stamp_ = std::max(stamp_ + 1, static_cast<std::uint64_t>(step.now.time_since_epoch().count()));
    call.stamp = stamp_;
    call.request.value = partitioning::encode_timestamped(
        {stamp_, request.function == Function::del ? std::nullopt : std::optional(request.value)});
    call.request.function = Function::put;
  }
  begin(step, std::move(call));
}

void UpstreamClient::read_salted(Step& step, Tag tag, const Request& request,
                                 std::optional<core::Time> until) {
  const core::Time deadline = until.value_or(step.now + settings_.scatter.deadline);
  if (deadline <= step.now) {
    Reply reply;
    reply.status = Status::late;
    return ended_.push_back({tag, std::move(reply), core::kNobody, 0});
  }
  auto keys = partitioning::salted_for_read(request.key, settings_.salt.salts);
  keys.push_back(request.key);
  const std::uint64_t id = next_id();
  std::vector<partitioning::ShardId> numbers;
  std::map<partitioning::ShardId, std::string> names;
  for (auto& key : keys) {
    numbers.push_back(numbers.size() + 1);
    names[numbers.back()] = std::move(key);
  }
  // A missing part may hold the newest value.
  auto settings = settings_.scatter;
  settings.deadline = deadline - step.now;
  settings.min_share = 1;
  settings.partial = false;
  gatherings_.emplace(id,
                      ScatterCall{tag, true, ScatterGather(step.now, numbers, settings), names});
  step.set_timer(UpstreamTimer::gather, id, deadline - step.now);
  for (const auto& [number, key] : names) {
    Call part{tag,     request, deadline, core::kNobody, resilience::Backoff(settings_.retry),
              step.now};
    part.request.key = key;
    part.gathering = id;
    part.part = number;
    begin(step, std::move(part));
  }
}

// A shard has answered for the requested points. If it was split, more points remain.
void UpstreamClient::on_part_reply(Step& step, Calls::Entry* it, const Reply& reply,
                                   const partitioning::Range& within, core::NodeId from) {
  Call& call = it->second;
  if (call.request.function == Function::get) {
    if (reply.status == Status::ok) call.rows.push_back({call.request.key, reply.value});
    return end(step, it, reply, from);
  }
  for (const auto& [key, value] : reply.items) call.rows.push_back({key, value});
  if (within.until == call.rest.until) return end(step, it, reply, from);
  // A hedge's answer would add nothing.
  while (!call.attempts.empty()) abandon_attempt(step, call.attempts.back());
  call.rest.from = within.until;
  start_attempt(step, it);
}

void UpstreamClient::on_part_ended(Step& step, const Call& call, bool answered) {
  const auto it = gatherings_.find(call.gathering);
  if (it == gatherings_.end()) return;  // The scan has already ended.
  ScatterGather& scatter = it->second.scatter;
  if (answered) scatter.on_shard_reply(step.now, call.part, call.rows);
  else scatter.on_shard_failure(step.now, call.part);
  finish_scatter(step, call.gathering);
}

// Checks whether the scan is complete and, if so, produces its result.
void UpstreamClient::finish_scatter(Step& step, std::uint64_t id) {
  const auto it = gatherings_.find(id);
  const ScatterGather& scatter = it->second.scatter;
  if (scatter.state() == ScatterGather::State::waiting) return;
  Reply reply;
  for (const auto part : scatter.missing_shards())
    reply.missing.push_back(it->second.names.at(part));
  if (scatter.state() == ScatterGather::State::failed) {
    reply.status = Status::failed;
  } else {
    if (it->second.salted) {
      auto found = partitioning::combine_parts(scatter.rows(), settings_.salt.combine);
      reply.status = found.value ? Status::ok : Status::absent;
      reply.value = std::move(found.value).value_or("");
      reply.version = found.stamp;
    } else {
      for (auto& row : scatter.rows()) reply.items.emplace_back(row.point, row.value.value_or(""));
      clients::finish_scan(reply.items);
    }
    step.timing(partitioning::kScatterLatency, core::to_ms(scatter.elapsed()));
    if (scatter.state() == ScatterGather::State::partial) step.count(partitioning::kScatterPartial);
  }
  step.cancel_timer(UpstreamTimer::gather, id);
  end_audit(step, it->second.audit_id, Function::scan, reply);
  ended_.push_back({it->second.tag, std::move(reply), core::kNobody, 0});
  gatherings_.erase(it);
}

}  // namespace serving
