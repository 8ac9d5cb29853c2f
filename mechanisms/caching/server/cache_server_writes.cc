// How a cache handles writes: aside, through and back.
#include <algorithm>

#include "mechanisms/caching/server/cache_server.h"
#include "mechanisms/serving/operations.h"

namespace serving {

namespace {

constexpr core::Duration kPauseAfterFailure = std::chrono::milliseconds(100);

}  // namespace

void CacheServer::report_cached_value(Step& step, const std::string& key) const {
  const auto* const cached = path_.cache().peek(key, step.now);
  step.report_stored(key, cached == nullptr ? std::string_view() : cached->value);
}

// The key has a new value that is not cached here.
void CacheServer::invalidate_key(Step& step, const std::string& key, caching::Version version,
                                 core::NodeId by) {
  path_.invalidate(key, version, step.now);
  report_cached_value(step, key);
  invalidations_.on_key_changed(step, key, version, by);
  retry_waiters(step, key);
}

// The key has a new value that is cached here. Its writer has it too, and must be notified of the
// next change.
void CacheServer::cache_new_value(Step& step, const std::string& key, const std::string& value,
                                  caching::Version version, core::NodeId by) {
  path_.write(key, value, version, step.now, *step.rng);
  report_cached_value(step, key);
  flush_evicted_first(step);
  invalidations_.on_key_changed(step, key, version, by);
  invalidations_.add_reader(step, key, by);
  retry_waiters(step, key);
}

// --- Aside: the caller reports its writes to the store, or fills the cache.

void CacheServer::handle_aside_write(Step& step, Ticket ticket, const Request& request) {
  const core::NodeId from = queue_.find(ticket)->from;
  Reply reply;
  reply.version = request.version;
  if (request.function == Function::del && request.lease != 0) {
    // Others were waiting for this fetch and may now retry.
    granted_.erase(request.lease);
    path_.fail_fetch(request.key, request.lease);
    Reply nothing = reply;
    nothing.status = Status::absent;
    answer_waiting(step, request.key, request.lease, nothing);
  } else if (request.function == Function::del) {
    const auto* const cached = path_.cache().peek(request.key, step.now);
    if (cached == nullptr || cached->fresh_until <= step.now) reply.status = Status::absent;
    invalidate_key(step, request.key, request.version, from);
  } else if (request.function != Function::put) {
    reply = update_in_place(step, request, from);
  } else if (request.lease == 0) {
    cache_new_value(step, request.key, request.value, request.version, from);
  } else {
    const auto granted = granted_.find(request.lease);
    const core::Duration took =
        granted == granted_.end() ? core::Duration{} : step.now - granted->second;
    if (granted != granted_.end()) granted_.erase(granted);
    const auto fill = path_.fill(request.key, request.lease, request.value, request.version, took,
                                 step.now, *step.rng);
    report_cached_value(step, request.key);
    if (fill == caching::ReadPath::FillResult::late ||
        fill == caching::ReadPath::FillResult::older) {
      // The filler has the old value, and so do the callers it answered with it.
      invalidations_.add_reader(step, request.key, from);
      invalidations_.on_key_changed(step, request.key, 0);
      retry_waiters(step, request.key);
    } else {
      invalidations_.add_reader(step, request.key, from);
      Reply found = reply;
      found.value = request.value;
      answer_waiting(step, request.key, request.lease, found);
    }
  }
  answer(step, ticket, reply);
}

Reply CacheServer::update_in_place(Step& step, const Request& request, core::NodeId from) {
  if (settings_.idempotent)
    if (const auto again = deduplicator_.begin_write(step, request)) return *again;
  const WriteResult done = compute_writes(request, [&](const std::string& key) {
    const auto* cached = path_.cache().peek(key, step.now);
    return cached != nullptr && cached->fresh_until > step.now ? &cached->value : nullptr;
  });
  for (const auto& [key, value] : done.writes) cache_new_value(step, key, *value, 0, from);
  if (settings_.idempotent) deduplicator_.finish_write(step, request, done.reply);
  return done.reply;
}

// --- Through: the upstream has stored the write, or may have.

void CacheServer::send_transaction(Step& step, Ticket ticket, const Request& request) {
  if (settings_.mode == CacheMode::write_back)
    return answer(step, ticket,
                  unsupported_reply("a write-back cache cannot store several keys atomically"));
  Reply later;
  later.status = Status::unavailable;
  // Dirty keys remain for a while after the mode has changed.
  for (const std::string& key : keys_of(request))
    if (back_.find(key) != nullptr) return answer(step, ticket, later);
  send_upstream(step, {UpstreamCall::Purpose::write, ticket}, request);
}

// A caller has learned of a value whose version is unknown here, so the writes in flight may be
// older and must not be cached.
void CacheServer::mark_writes_stale(const std::string& key) {
  for (auto& [tag, errand] : errands_)
    errand.overtaken |= errand.why == UpstreamCall::Purpose::write && errand.key == key;
}

void CacheServer::on_written(Step& step, const UpstreamCall& errand, const Reply& reply) {
  const auto& open = *queue_.find(errand.ticket);
  const Request request = open.request;
  const core::NodeId from = open.from;
  const auto value = settings_.mode == CacheMode::write_through && !errand.overtaken
                         ? value_after(request, reply)
                         : std::nullopt;
  if (reply.status == Status::timed_out) {
    for (const std::string& key : written_keys(request))
      invalidate_key(step, key, 0, core::kNobody);
  } else if (value) {
    cache_new_value(step, request.key, *value, reply.version, from);
  } else if (is_answered(reply.status)) {
    const auto changed =
        had_no_effect(request, reply) ? std::vector<std::string>{} : written_keys(request);
    // A key that was only read is dropped too: the caller may have seen a write whose reply has not
    // arrived here yet.
    for (const std::string& key : keys_of(request)) {
      const bool wrote = std::ranges::contains(changed, key);
      const caching::Version version =
          wrote || request.function != Function::txn ? reply.version : 0;
      if (version == 0) mark_writes_stale(key);
      if (wrote) invalidate_key(step, key, version, from);
      else {
        path_.invalidate(key, version, step.now);
        retry_waiters(step, key);
      }
    }
  }
  answer(step, errand.ticket, reply);
}

// --- Back: a write is complete once it is cached.

// The value before this write; empty if unknown. `base` is the result of fetching it.
std::optional<Reply> CacheServer::previous_value(const Request& request, core::Time now,
                                                 const Reply* base) const {
  Reply reply;
  const auto* clean = path_.cache().peek(request.key, now);
  if (const auto* dirty = back_.find(request.key)) {
    reply.value = dirty->value;
    if (dirty->deleted) reply.status = Status::absent;
  } else if (base != nullptr && !is_answered(base->status)) {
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

// `base`: the fetched value, for writes that depend on the current one, such as an append or a
// delete that reports absence.
void CacheServer::buffer_write(Step& step, Ticket ticket, const Reply* base) {
  const auto& open = *queue_.find(ticket);
  const Request request = open.request;
  const core::NodeId from = open.from;
  Reply before;
  if (request.function != Function::put) {
    const auto has_previous = previous_value(request, step.now, base);
    if (!has_previous) {
      const caching::Lease lease = path_.lookup(request.key, step.now, *step.rng).lease;
      set_awaited_lease(request.key, lease);
      return fetch(step, UpstreamCall::Purpose::fetch, ticket, request.key,
                   lease != 0 ? lease : path_.issue_lease());
    }
    before = *has_previous;
    if (!is_answered(before.status)) return answer(step, ticket, before);
  }
  if (settings_.idempotent)
    if (const auto again = deduplicator_.begin_write(step, request))
      return answer(step, ticket, *again);
  WriteResult done = compute_writes(request, [&](const std::string&) {
    return before.status == Status::ok ? &before.value : nullptr;
  });
  Reply& reply = done.reply;
  if (done.writes.empty()) {
    if (settings_.idempotent) deduplicator_.finish_write(step, request, reply);
    return answer(step, ticket, reply);
  }
  const caching::WriteBack::Value value{done.writes.front().value.value_or(""), 0,
                                        !done.writes.front().value};
  if (!back_.write(request.key, value, step.now)) {
    if (settings_.idempotent) deduplicator_.abandon_write(request);
    reply.status = Status::overloaded;
    return answer(step, ticket, reply);
  }
  if (settings_.idempotent) deduplicator_.finish_write(step, request, reply);
  if (value.deleted) invalidate_key(step, request.key, 0, from);
  else cache_new_value(step, request.key, value.value, 0, from);
  schedule_flush(step);
  answer(step, ticket, reply);
}

void CacheServer::schedule_flush(Step& step) {
  const auto due = back_.next_due();
  if (!due) return step.cancel_timer(TimerKind::flush);
  const core::Time at = std::max({*due, flush_again_.value_or(step.now), step.now});
  step.set_timer(TimerKind::flush, at - step.now);
}

void CacheServer::flush_dirty_entries(Step& step) {
  flush_again_.reset();
  for (auto& take_due_flush : back_.take_due_flushes(step.now, *step.rng)) {
    Request request;
    request.operation = take_due_flush.number;
    request.function = take_due_flush.value.deleted ? Function::del : Function::put;
    request.key = take_due_flush.key;
    request.value = take_due_flush.value.value;
    UpstreamCall errand{UpstreamCall::Purpose::flush, kNobody, take_due_flush.key};
    errand.deletes = take_due_flush.value.deleted;
    send_upstream(step, std::move(errand), std::move(request));
  }
  schedule_flush(step);
}

void CacheServer::on_flushed(Step& step, const UpstreamCall& errand, const Reply& reply) {
  Request write;
  write.function = Function::put;
  write.key = errand.key;
  drop_answers(step, write);
  if (!is_answered(reply.status)) {
    reply.status == Status::timed_out ? back_.on_flush_unknown(errand.key)
                                      : back_.on_flush_failed(errand.key);
    flush_again_ = step.now + kPauseAfterFailure;
    return schedule_flush(step);
  }
  back_.on_flushed(errand.key);
  // Until now, downstream caches knew this value without a version.
  const auto* clean = path_.cache().peek(errand.key, step.now);
  if (clean != nullptr && !errand.deletes && back_.find(errand.key) == nullptr) {
    const std::string value = clean->value;
    path_.write(errand.key, value, reply.version, step.now, *step.rng);
    flush_evicted_first(step);
  }
  schedule_flush(step);
}

void CacheServer::flush_evicted_first(Step& step) {
  if (back_.dirty_count() == 0) return;
  for (const auto& key : path_.last_evicted_keys()) back_.on_evicted(key);
  schedule_flush(step);
}

}  // namespace serving
