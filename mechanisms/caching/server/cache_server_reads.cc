// How a cache answers a get, and who fetches on a miss.
#include "mechanisms/caching/server/cache_server.h"

namespace serving {

namespace {

Reply make_hit_reply(const caching::ReadPath::CachedValue& cached, core::Time now) {
  Reply reply;
  reply.value = cached.value;
  reply.version = cached.version;
  reply.age = cached.age_at(now);
  return reply;
}

}  // namespace

// `again`: the request waited for another's fetch, and was already counted on arrival.
void CacheServer::serve_get(Step& step, Ticket ticket, bool again) {
  const RequestQueue::OpenRequest& open = *queue_.find(ticket);
  const std::string key = open.request.key;
  // A caller that has given up would never use a lease, and all others would wait for it again.
  if (again && is_cache_aside() && open.until && step.now >= *open.until) {
    Reply reply;
    reply.status = Status::late;
    return answer(step, ticket, std::move(reply));
  }
  if (const auto* dirty = back_.find(key)) {
    if (!again) {
      ++hits_;
      step.count(caching::kHits);
    }
    Reply reply;
    reply.value = dirty->value;
    if (dirty->deleted) reply.status = Status::absent;
    return answer(step, ticket, std::move(reply));
  }
  const auto found = path_.lookup(key, step.now, *step.rng);
  const bool hit = found.kept != nullptr;
  if (!again) {
    ++(hit ? hits_ : misses_);
    step.count(hit ? caching::kHits : caching::kMisses);
  }
  if (!hit && !again) step.report_stored(key, "");  // Expiry and eviction show only now.
  set_awaited_lease(key, found.lease);
  if (hit || (found.lease != 0 && is_cache_aside())) {
    Reply reply = hit ? make_hit_reply(*found.kept, step.now) : Reply{};
    if (!hit) reply.status = Status::absent;
    if (is_cache_aside() && found.lease != 0) granted_[reply.lease = found.lease] = step.now;
    answer(step, ticket, std::move(reply));
  }
  if (found.lease != 0 && !is_cache_aside())
    fetch(step, UpstreamCall::Purpose::fetch, hit ? kNobody : ticket, key, found.lease);
  if (found.lease == 0 && !hit) park_request(step, ticket, key);
}

void CacheServer::park_request(Step& step, Ticket ticket, const std::string& key) {
  queue_.release_worker(step, ticket);
  FetchWaiters& waiting = waiting_[key];
  waiting.lease = path_.current_lease(key);
  waiting.tickets.push_back(ticket);
  // The lease was granted before this wait began, so it will have timed out by then.
  step.set_timer(TimerKind::look, ticket, settings_.read.lock_timeout);
}

void CacheServer::unpark_request(Ticket ticket) {
  const auto it = waiting_.find(queue_.find(ticket)->request.key);
  if (it == waiting_.end()) return;
  std::erase(it->second.tickets, ticket);
  if (it->second.tickets.empty()) waiting_.erase(it);
}

void CacheServer::set_awaited_lease(const std::string& key, caching::Lease lease) {
  const auto it = waiting_.find(key);
  if (lease != 0 && it != waiting_.end()) it->second.lease = lease;
}

void CacheServer::fetch(Step& step, UpstreamCall::Purpose why, Ticket ticket,
                        const std::string& key, caching::Lease lease) {
  Request get;
  if (ticket != kNobody) get = queue_.find(ticket)->request;
  get.function = Function::get;
  get.key = key;
  get.value.clear();
  get.lease = 0;
  get.version = 0;
  send_upstream(step, {why, ticket, key, lease}, as_call_if_answer(std::move(get)));
}

void CacheServer::on_fetched(Step& step, const UpstreamCall& errand, const Reply& reply) {
  if (errand.why == UpstreamCall::Purpose::warm) --warming_;
  const bool writes =
      errand.ticket != kNobody && queue_.find(errand.ticket)->request.function != Function::get;
  // The key was written since, so the fetched value is not the one this write applies to.
  const bool overtaken = writes && path_.is_lease_stale(errand.key, errand.lease);
  // A cache holds one value, so siblings are passed on and not kept.
  if (reply.status == Status::ok && reply.siblings.empty()) {
    const auto fill = path_.fill(errand.key, errand.lease, reply.value, reply.version,
                                 step.now - errand.began, step.now, *step.rng, reply.age);
    report_cached_value(step, errand.key);
    flush_evicted_first(step);
    if (errand.ticket != kNobody && !writes) answer(step, errand.ticket, reply);
    // A newer value is cached or will be fetched. Waiters may have arrived after it was written.
    if (fill == caching::ReadPath::FillResult::late || fill == caching::ReadPath::FillResult::older)
      retry_waiters(step, errand.key);
    else answer_waiting(step, errand.key, errand.lease, reply);
  } else {
    on_fetch_failed(step, errand, reply);
  }
  if (writes) buffer_write(step, errand.ticket, overtaken ? nullptr : &reply);
  warm_next_key(step);
}

void CacheServer::on_fetch_failed(Step& step, const UpstreamCall& errand, Reply reply) {
  path_.fail_fetch(errand.key, errand.lease);
  // The key is absent, and a caller that learns this must not find the old value here later.
  if (reply.status == Status::absent && path_.cache().peek(errand.key, step.now) != nullptr)
    path_.invalidate(errand.key, reply.version, step.now);
  if (!is_answered(reply.status))
    if (const auto* old = path_.stale_on_error(errand.key, step.now)) {
      step.count(caching::kStale);
      reply = make_hit_reply(*old, step.now);
    }
  if (errand.ticket != kNobody && queue_.find(errand.ticket)->request.function == Function::get)
    answer(step, errand.ticket, reply);
  answer_waiting(step, errand.key, errand.lease, reply);
}

void CacheServer::answer_waiting(Step& step, const std::string& key, caching::Lease lease,
                                 const Reply& reply) {
  const auto it = waiting_.find(key);
  if (it == waiting_.end() || it->second.lease != lease) return;
  const FetchWaiters waiting = std::move(it->second);
  waiting_.erase(it);
  for (const Ticket ticket : waiting.tickets) {
    step.cancel_timer(TimerKind::look, ticket);
    answer(step, ticket, reply);
  }
}

void CacheServer::retry_waiters(Step& step, const std::string& key) {
  const auto it = waiting_.find(key);
  if (it == waiting_.end()) return;
  const FetchWaiters waiting = std::move(it->second);
  waiting_.erase(it);
  for (const Ticket ticket : waiting.tickets) {
    // If one request has to wait again, so do all later ones. Retrying hundreds after every failed
    // fetch would stall the simulation.
    if (const auto again = waiting_.find(key); again != waiting_.end()) {
      again->second.tickets.push_back(ticket);
      continue;
    }
    step.cancel_timer(TimerKind::look, ticket);
    serve_get(step, ticket, true);
  }
}

// --- Warming.

void CacheServer::on_warmup_keys(Step& step, const UpstreamCall& errand, const Reply& reply) {
  if (reply.status != Status::ok)
    return step.refuse("it cannot be warmed: the key scan ended with status " +
                       std::string(core::name_of(reply.status)));
  for (const auto& [key, value] : reply.items) {
    if (to_warm_.size() >= errand.wanted) break;
    to_warm_.push_back(key);
  }
  step.log("warms " + std::to_string(to_warm_.size()) + " keys");
  warm_next_key(step);
}

void CacheServer::warm_next_key(Step& step) {
  while (!to_warm_.empty() && warming_ < kWarmingAtOnce) {
    const std::string key = std::move(to_warm_.front());
    to_warm_.pop_front();
    if (back_.find(key) != nullptr) continue;
    const auto found = path_.lookup(key, step.now, *step.rng);
    if (found.lease == 0) continue;  // It is cached or already being fetched.
    set_awaited_lease(key, found.lease);
    ++warming_;
    fetch(step, UpstreamCall::Purpose::warm, kNobody, key, found.lease);
  }
}

}  // namespace serving
