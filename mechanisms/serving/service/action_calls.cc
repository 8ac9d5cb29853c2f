#include "mechanisms/serving/service/action_calls.h"

#include "mechanisms/serving/operations.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/unused_lease.h"

namespace serving {
namespace {

// Another request about the same key, for the same operation.
Request derive_request(const Request& original, Function function) {
  Request request;
  request.operation = original.operation;
  request.trace = original.trace;
  request.function = function;
  request.key = original.key;
  return request;
}

}  // namespace

const core::Offer& ActionCalls::callee_of(const Context& context, const Job& job) {
  return context.upstreams.connections()[job.connection].offer;
}

std::optional<Request> ActionCalls::cache_lookup(const Context& context, const Job& job) {
  const Request& request = job.request;
  if (request.function == Function::get) return request;
  if (request.function != Function::call || !callee_of(context, job).is_cacheable(request.endpoint))
    return std::nullopt;
  Request get = derive_request(request, Function::get);
  get.key = context.upstreams.connections()[job.connection].group +
            answer_key(request.endpoint, request.key);
  return get;
}

// A write whose condition did not hold drops its keys too: the caller probably took the condition
// from the cache, and would do so again.
std::vector<std::string> ActionCalls::outdated_keys(const Context& context, const Job& job,
                                                    const Reply& reply) {
  const Request& request = job.request;
  std::vector<std::string> keys;
  if (request.function != Function::call)
    keys = had_no_effect(request, reply) ? keys_of(request) : written_keys(request);
  else if (callee_of(context, job).is_read_only(request.endpoint)) return keys;
  for (const std::string& endpoint : callee_of(context, job).cacheable_endpoints)
    keys.push_back(context.upstreams.connections()[job.connection].group +
                   answer_key(endpoint, request.key));
  return keys;
}

void ActionCalls::begin(const Context& context, Job&& job) {
  Request request = job.request;
  if (job.fencing_token) {
    Request read = derive_request(request, Function::get);
    read.headers = request.headers;
    read.session = request.session;
    return call(context, {std::move(job)}, Phase::stored_token, std::move(read));
  }
  if (auto lookup = job.cache ? cache_lookup(context, job) : std::nullopt)
    return call(context, {std::move(job)}, Phase::cache, std::move(*lookup));
  call(context, {std::move(job)}, Phase::store, std::move(request));
}

void ActionCalls::call(const Context& context, OpenJob&& job, Phase phase, Request request) {
  const bool to_cache = phase == Phase::cache || phase == Phase::invalidation;
  const std::size_t connection = to_cache ? *job.cache : job.connection;
  // A write stands even if its user has given up, so the cache must still be told.
  const auto until = phase == Phase::invalidation ? std::nullopt : job.until;
  job.phase = phase;
  jobs_.insert(++last_tag_, std::move(job));
  context.upstreams[connection].call(context.step, last_tag_, std::move(request), until);
}

// Without waiting for its reply.
void ActionCalls::tell_cache(const Context& context, const OpenJob& job, Request request) {
  request.lease = job.lease;
  context.upstreams[*job.cache].call(context.step, ++last_tag_, std::move(request), {});
}

std::optional<ActionCalls::Outcome> ActionCalls::on_result(const Context& context,
                                                           const UpstreamClient::Result& result) {
  const auto entry = jobs_.remove(result.tag);
  if (!entry) return std::nullopt;
  OpenJob& job = entry->second;
  if (job.phase != Phase::cache) return_unused_lease(context.step, job.request.key, result);
  Outcome outcome{.ticket = job.ticket, .task = job.task, .reply = {}};
  std::optional<Reply> reply;
  switch (job.phase) {
    case Phase::cache:
      reply = on_cache_reply(context, std::move(job), result.reply);
      break;
    case Phase::store:
      reply = on_store_reply(context, std::move(job), result.reply);
      break;
    case Phase::invalidation:
      if (!is_answered(result.reply.status)) context.step.count(kInvalidationsLost);
      reply = invalidate_next_key(context, std::move(job));
      break;
    case Phase::stored_token:
      reply = on_stored_token(context, std::move(job), result.reply);
      break;
  }
  if (!reply || outcome.ticket == 0) return std::nullopt;
  outcome.reply = std::move(*reply);
  outcome.reply.lease = 0;  // It is from our cache, and must not reach our callers.
  return outcome;
}

std::optional<Reply> ActionCalls::on_cache_reply(const Context& context, OpenJob&& job,
                                                 const Reply& reply) {
  const bool hit = reply.status == Status::ok;
  context.step.count(hit ? kCacheHits : kCacheMisses);
  if (hit && reply.lease == 0) return reply;
  if (hit) {  // The cache wants the value refreshed before it expires. Nobody waits for that.
    job.ticket = 0;
    job.until.reset();
  }
  job.lease = reply.lease;
  job.fills = is_answered(reply.status);
  Request request = job.request;
  call(context, std::move(job), Phase::store, std::move(request));
  return hit ? std::optional(reply) : std::nullopt;
}

std::optional<Reply> ActionCalls::on_store_reply(const Context& context, OpenJob&& job,
                                                 const Reply& reply) {
  const Request& request = job.request;
  // A cache holds one value, so siblings are not kept.
  if (job.fills && reply.status == Status::ok && reply.siblings.empty()) {
    Request fill = derive_request(*cache_lookup(context, job), Function::put);
    fill.value = reply.value;
    fill.version = reply.version;
    tell_cache(context, job, std::move(fill));
  } else if (job.lease != 0) {
    tell_cache(context, job,
               derive_request(*cache_lookup(context, job), Function::del));  // Returns the lease.
  }
  const bool perhaps_done = is_answered(reply.status) || reply.status == Status::timed_out;
  if (!job.cache || !is_write(request.function) || context.on_write == CacheWritePolicy::keep ||
      !perhaps_done)
    return reply;
  job.untold = outdated_keys(context, job, reply);
  job.reply = reply;
  return invalidate_next_key(context, std::move(job));
}

std::optional<Reply> ActionCalls::invalidate_next_key(const Context& context, OpenJob&& job) {
  if (job.untold.empty()) return job.reply;
  const auto value =
      context.on_write == CacheWritePolicy::update && job.untold.back() == job.request.key

          ? value_after(job.request, job.reply)
          : std::nullopt;
  Request tell = derive_request(job.request, value ? Function::put : Function::del);
  tell.key = job.untold.back();
  tell.value = value.value_or("");
  tell.version = had_no_effect(job.request, job.reply) ? 0 : job.reply.version;
  job.untold.pop_back();
  call(context, std::move(job), Phase::invalidation, std::move(tell));
  return std::nullopt;
}

// A fenced value is stored as `TOKEN:VALUE`. If the swap fails, another holder has written since.
std::optional<Reply> ActionCalls::on_stored_token(const Context& context, OpenJob&& job,
                                                  const Reply& reply) {
  if (!is_answered(reply.status)) return reply;
  std::uint64_t stored = 0;
  if (core::parse(reply.value.substr(0, reply.value.find(':')), stored) &&
      stored > *job.fencing_token) {
    context.step.refuse("token " + std::to_string(*job.fencing_token) + " is fenced off by token " +
                        std::to_string(stored));
    return make_reply(Status::mismatch);
  }
  Request write = job.request;
  write.function = reply.status == Status::absent ? Function::create : Function::cas;
  write.expected = reply.value;
  write.value = std::to_string(*job.fencing_token) + ":" + write.value;
  call(context, std::move(job), Phase::store, std::move(write));
  return std::nullopt;
}

}  // namespace serving
