// How a cache answers a get, and who fetches on a miss.
#include "mechanisms/caching/server/cache_server.h"

namespace serving {

namespace {

Reply reply_of(const caching::ReadPath::Kept& kept, core::Time now) {
  Reply reply;
  reply.value = kept.value, reply.version = kept.version, reply.age = kept.age_at(now);
  return reply;
}

}  // namespace

// `again`: the request waited for another's fetch, and was already counted on arrival.
void CacheServer::look(Step& step, Ticket ticket, bool again) {
  const auto& request = queue_.find(ticket)->request;
  const std::string key = request.key;
  if (const auto* dirty = back_.find(key)) {
    if (!again) ++hits_, step.count(caching::kHits);
    Reply reply;
    reply.value = dirty->value;
    if (dirty->deleted) reply.status = Status::absent;
    return queue_.answer(step, ticket, std::move(reply));
  }
  const auto found = path_.look(key, step.now, *step.rng);
  const bool hit = found.kept != nullptr;
  if (!again) ++(hit ? hits_ : misses_), step.count(hit ? caching::kHits : caching::kMisses);
  if (!hit && !again) step.stored(key, "");  // Expiry and eviction show only now.
  leads(key, found.lease);
  if (hit || (found.lease != 0 && aside())) {
    Reply reply = hit ? reply_of(*found.kept, step.now) : Reply{};
    if (!hit) reply.status = Status::absent;
    if (aside() && found.lease != 0) granted_[reply.lease = found.lease] = step.now;
    queue_.answer(step, ticket, std::move(reply));
  }
  if (found.lease != 0 && !aside()) fetch(step, Errand::Why::fetch, hit ? kNobody : ticket, key, found.lease);
  if (found.lease == 0 && !hit) park(step, ticket, key);
}

void CacheServer::park(Step& step, Ticket ticket, const std::string& key) {
  queue_.let_go(step, ticket);
  Waiting& waiting = waiting_[key];
  waiting.lease = path_.leading(key);
  waiting.tickets.push_back(ticket);
  // The lease was granted before this wait began, so it will have timed out by then.
  step.set_timer(Alarm::look, ticket, settings_.read.lock_timeout);
}

void CacheServer::unpark(Ticket ticket) {
  const auto it = waiting_.find(queue_.find(ticket)->request.key);
  if (it == waiting_.end()) return;
  std::erase(it->second.tickets, ticket);
  if (it->second.tickets.empty()) waiting_.erase(it);
}

void CacheServer::leads(const std::string& key, caching::Lease lease) {
  const auto it = waiting_.find(key);
  if (lease != 0 && it != waiting_.end()) it->second.lease = lease;
}

void CacheServer::fetch(Step& step, Errand::Why why, Ticket ticket, const std::string& key, caching::Lease lease) {
  Request get;
  if (ticket != kNobody) get = queue_.find(ticket)->request;
  get.function = Function::get, get.key = key, get.value.clear(), get.lease = 0, get.version = 0;
  send(step, {why, ticket, key, lease}, std::move(get));
}

void CacheServer::fetched(Step& step, const Errand& errand, const Reply& reply) {
  if (errand.why == Errand::Why::warm) --warming_;
  const bool writes = errand.ticket != kNobody && queue_.find(errand.ticket)->request.function != Function::get;
  // The key was written since, so the fetched value is not the one this write applies to.
  const bool overtaken = writes && path_.late(errand.key, errand.lease);
  if (reply.status == Status::ok) {
    const auto fill =
        path_.fill(errand.key, errand.lease, reply.value, reply.version, step.now - errand.began, step.now, *step.rng, reply.age);
    report_copy(step, errand.key);
    hurry_evicted(step);
    if (errand.ticket != kNobody && !writes) queue_.answer(step, errand.ticket, reply);
    // A newer value is cached or will be fetched. Waiters may have arrived after it was written.
    if (fill == caching::ReadPath::Fill::late || fill == caching::ReadPath::Fill::older) look_again(step, errand.key);
    else answer_waiting(step, errand.key, errand.lease, reply);
  } else {
    not_fetched(step, errand, reply);
  }
  if (writes) acknowledge(step, errand.ticket, overtaken ? nullptr : &reply);
  warm_next(step);
}

void CacheServer::not_fetched(Step& step, const Errand& errand, Reply reply) {
  path_.fail(errand.key, errand.lease);
  // The key is absent, and a caller that learns this must not find the old value here later.
  if (reply.status == Status::absent && path_.cache().peek(errand.key, step.now) != nullptr)
    path_.invalidate(errand.key, reply.version, step.now);
  if (!answered(reply.status))
    if (const auto* old = path_.in_place_of_error(errand.key, step.now)) {
      step.count(caching::kStale);
      reply = reply_of(*old, step.now);
    }
  if (errand.ticket != kNobody && queue_.find(errand.ticket)->request.function == Function::get)
    queue_.answer(step, errand.ticket, reply);
  answer_waiting(step, errand.key, errand.lease, reply);
}

void CacheServer::answer_waiting(Step& step, const std::string& key, caching::Lease lease, const Reply& reply) {
  const auto it = waiting_.find(key);
  if (it == waiting_.end() || it->second.lease != lease) return;
  const Waiting waiting = std::move(it->second);
  waiting_.erase(it);
  for (const Ticket ticket : waiting.tickets) {
    step.cancel_timer(Alarm::look, ticket);
    queue_.answer(step, ticket, reply);
  }
}

void CacheServer::look_again(Step& step, const std::string& key) {
  const auto it = waiting_.find(key);
  if (it == waiting_.end()) return;
  const Waiting waiting = std::move(it->second);
  waiting_.erase(it);
  for (const Ticket ticket : waiting.tickets) {
    // If one request has to wait again, so do all later ones. Retrying hundreds after every failed fetch would stall the
    // simulation.
    if (const auto again = waiting_.find(key); again != waiting_.end()) {
      again->second.tickets.push_back(ticket);
      continue;
    }
    step.cancel_timer(Alarm::look, ticket);
    look(step, ticket, true);
  }
}

// --- Warming.

void CacheServer::list_for_warming(Step& step, const Errand& errand, const Reply& reply) {
  if (reply.status != Status::ok)
    return step.refuse("it cannot be warmed: the key scan ended with status " + std::string(core::name_of(reply.status)));
  for (const auto& [key, value] : reply.items) {
    if (to_warm_.size() >= errand.wanted) break;
    to_warm_.push_back(key);
  }
  step.log("warms " + std::to_string(to_warm_.size()) + " keys");
  warm_next(step);
}

void CacheServer::warm_next(Step& step) {
  while (!to_warm_.empty() && warming_ < kWarmingAtOnce) {
    const std::string key = std::move(to_warm_.front());
    to_warm_.pop_front();
    if (back_.find(key) != nullptr) continue;
    const auto found = path_.look(key, step.now, *step.rng);
    if (found.lease == 0) continue;  // It is cached or already being fetched.
    leads(key, found.lease);
    ++warming_;
    fetch(step, Errand::Why::warm, kNobody, key, found.lease);
  }
}

}  // namespace serving
