// How a cache handles writes: aside, through and back.
#include "mechanisms/caching/server/cache_server.h"
#include "mechanisms/serving/operations.h"

namespace serving {

namespace {

constexpr core::Duration kPauseAfterFailure = std::chrono::milliseconds(100);

}  // namespace

void CacheServer::report_copy(Step& step, const std::string& key) const {
  const auto* const cached = path_.cache().peek(key, step.now);
  step.stored(key, cached == nullptr ? std::string_view() : cached->value);
}

// The key has a new value that is not cached here.
void CacheServer::dropped(Step& step, const std::string& key, caching::Version version, core::NodeId by) {
  path_.invalidate(key, version, step.now);
  report_copy(step, key);
  invalidations_.changed(step, key, version, by);
  look_again(step, key);
}

// The key has a new value that is cached here. Its writer has it too, and must be notified of the next change.
void CacheServer::kept(Step& step, const std::string& key, const std::string& value, caching::Version version, core::NodeId by) {
  path_.write(key, value, version, step.now, *step.rng);
  report_copy(step, key);
  hurry_evicted(step);
  invalidations_.changed(step, key, version, by);
  invalidations_.note(step, key, by);
  look_again(step, key);
}

// --- Aside: the caller reports its writes to the store, or fills the cache.

void CacheServer::told(Step& step, Ticket ticket, const Request& request) {
  const core::NodeId from = queue_.find(ticket)->from;
  Reply reply;
  reply.version = request.version;
  if (request.function == Function::del && request.lease != 0) {
    // Others were waiting for this fetch and may now retry.
    granted_.erase(request.lease);
    path_.fail(request.key, request.lease);
    Reply nothing = reply;
    nothing.status = Status::absent;
    answer_waiting(step, request.key, request.lease, nothing);
  } else if (request.function == Function::del) {
    dropped(step, request.key, request.version, from);
  } else if (request.function != Function::put) {
    reply = update_in_place(step, request, from);
  } else if (request.lease == 0) {
    kept(step, request.key, request.value, request.version, from);
  } else {
    const auto granted = granted_.find(request.lease);
    const core::Duration took = granted == granted_.end() ? core::Duration{} : step.now - granted->second;
    if (granted != granted_.end()) granted_.erase(granted);
    const auto fill = path_.fill(request.key, request.lease, request.value, request.version, took, step.now, *step.rng);
    report_copy(step, request.key);
    if (fill == caching::ReadPath::Fill::late || fill == caching::ReadPath::Fill::older) {
      // The filler has the old value, and so do the callers it answered with it.
      invalidations_.note(step, request.key, from);
      invalidations_.changed(step, request.key, 0);
      look_again(step, request.key);
    } else {
      invalidations_.note(step, request.key, from);
      Reply found = reply;
      found.value = request.value;
      answer_waiting(step, request.key, request.lease, found);
    }
  }
  queue_.answer(step, ticket, reply);
}

Reply CacheServer::update_in_place(Step& step, const Request& request, core::NodeId from) {
  if (settings_.idempotent)
    if (const auto again = deduplicator_.before(step, request)) return *again;
  const Performed done = perform(request, [&](const std::string& key) {
    const auto* cached = path_.cache().peek(key, step.now);
    return cached != nullptr && cached->fresh_until > step.now ? &cached->value : nullptr;
  });
  for (const auto& [key, value] : done.writes) kept(step, key, *value, 0, from);
  if (settings_.idempotent) deduplicator_.done(step, request, done.reply);
  return done.reply;
}

// --- Through: the upstream has stored the write, or may have.

void CacheServer::send_transaction(Step& step, Ticket ticket, const Request& request) {
  if (settings_.mode == CacheMode::write_back)
    return queue_.answer(step, ticket, unsupported("a write-back cache cannot store several keys atomically"));
  Reply later;
  later.status = Status::unavailable;
  // Dirty keys remain for a while after the mode has changed.
  for (const std::string& key : keys_of(request))
    if (back_.find(key) != nullptr) return queue_.answer(step, ticket, later);
  send(step, {Errand::Why::write, ticket}, request);
}

// A caller has learned of a value whose version is unknown here, so the writes in flight may be older and must not be cached.
void CacheServer::overtake(const std::string& key) {
  for (auto& [tag, errand] : errands_) errand.overtaken |= errand.why == Errand::Why::write && errand.key == key;
}

void CacheServer::written(Step& step, const Errand& errand, const Reply& reply) {
  const auto& open = *queue_.find(errand.ticket);
  const Request request = open.request;
  const core::NodeId from = open.from;
  const auto value = settings_.mode == CacheMode::write_through && !errand.overtaken ? value_after(request, reply) : std::nullopt;
  if (reply.status == Status::timed_out) {
    for (const std::string& key : written_keys(request)) dropped(step, key, 0, core::kNobody);
  } else if (value) {
    kept(step, request.key, *value, reply.version, from);
  } else if (answered(reply.status)) {
    const auto changed = had_no_effect(request, reply) ? std::vector<std::string>{} : written_keys(request);
    // A key that was only read is dropped too: the caller may have seen a write whose reply has not arrived here yet.
    for (const std::string& key : keys_of(request)) {
      const bool wrote = std::find(changed.begin(), changed.end(), key) != changed.end();
      const caching::Version version = wrote || request.function != Function::txn ? reply.version : 0;
      if (version == 0) overtake(key);
      if (wrote) dropped(step, key, version, from);
      else path_.invalidate(key, version, step.now), look_again(step, key);
    }
  }
  queue_.answer(step, errand.ticket, reply);
}

// --- Back: a write is complete once it is cached.

// The value before this write; empty if unknown. `base` is the result of fetching it.
std::optional<Reply> CacheServer::found(const Request& request, core::Time now, const Reply* base) const {
  Reply reply;
  const auto* clean = path_.cache().peek(request.key, now);
  if (const auto* dirty = back_.find(request.key)) {
    reply.value = dirty->value;
    if (dirty->deleted) reply.status = Status::absent;
  } else if (base != nullptr && !answered(base->status)) {
    return *base;
  } else if (clean != nullptr && (clean->fresh_until > now || base != nullptr)) {
    reply.value = clean->value;
  } else if (base != nullptr) {
    return *base;
  } else {
    return std::nullopt;
  }
  return reply;
}

// `base`: the fetched value, for writes that depend on the current one, such as an append or a delete that reports absence.
void CacheServer::acknowledge(Step& step, Ticket ticket, const Reply* base) {
  const auto& open = *queue_.find(ticket);
  const Request request = open.request;
  const core::NodeId from = open.from;
  Reply before;
  if (request.function != Function::put) {
    const auto known = found(request, step.now, base);
    if (!known) {
      const caching::Lease lease = path_.look(request.key, step.now, *step.rng).lease;
      leads(request.key, lease);
      return fetch(step, Errand::Why::fetch, ticket, request.key, lease != 0 ? lease : path_.mark());
    }
    before = *known;
    if (!answered(before.status)) return queue_.answer(step, ticket, before);
  }
  if (settings_.idempotent)
    if (const auto again = deduplicator_.before(step, request)) return queue_.answer(step, ticket, *again);
  Performed done = perform(request, [&](const std::string&) { return before.status == Status::ok ? &before.value : nullptr; });
  Reply& reply = done.reply;
  if (done.writes.empty()) {
    if (settings_.idempotent) deduplicator_.done(step, request, reply);
    return queue_.answer(step, ticket, reply);
  }
  const caching::WriteBack::Value value{done.writes.front().value.value_or(""), 0, !done.writes.front().value};
  if (!back_.write(request.key, value, step.now)) {
    if (settings_.idempotent) deduplicator_.abandoned(request);
    reply.status = Status::overloaded;
    return queue_.answer(step, ticket, reply);
  }
  if (settings_.idempotent) deduplicator_.done(step, request, reply);
  if (value.deleted) dropped(step, request.key, 0, from);
  else kept(step, request.key, value.value, 0, from);
  arm_flush(step);
  queue_.answer(step, ticket, reply);
}

void CacheServer::arm_flush(Step& step) {
  const auto due = back_.next_due();
  if (!due) return step.cancel_timer(Alarm::flush);
  const core::Time at = std::max({*due, flush_again_.value_or(step.now), step.now});
  step.set_timer(Alarm::flush, at - step.now);
}

void CacheServer::flush(Step& step) {
  flush_again_.reset();
  for (auto& one : back_.take(step.now, *step.rng)) {
    Request request;
    request.operation = one.number;
    request.function = one.value.deleted ? Function::del : Function::put;
    request.key = one.key, request.value = one.value.value;
    Errand errand{Errand::Why::flush, kNobody, one.key};
    errand.deletes = one.value.deleted;
    send(step, std::move(errand), std::move(request));
  }
  arm_flush(step);
}

void CacheServer::flushed(Step& step, const Errand& errand, const Reply& reply) {
  if (!answered(reply.status)) {
    reply.status == Status::timed_out ? back_.unsure(errand.key) : back_.failed(errand.key);
    flush_again_ = step.now + kPauseAfterFailure;
    return arm_flush(step);
  }
  back_.done(errand.key);
  // Until now, downstream caches knew this value without a version.
  const auto* clean = path_.cache().peek(errand.key, step.now);
  if (clean != nullptr && !errand.deletes && back_.find(errand.key) == nullptr) {
    const std::string value = clean->value;
    path_.write(errand.key, value, reply.version, step.now, *step.rng);
    hurry_evicted(step);
  }
  arm_flush(step);
}

void CacheServer::hurry_evicted(Step& step) {
  if (back_.dirty() == 0) return;
  for (const auto& key : path_.evicted()) back_.evicted(key);
  arm_flush(step);
}

}  // namespace serving
