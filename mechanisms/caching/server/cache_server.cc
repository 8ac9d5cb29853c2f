// The node's inputs and display state. Reads and writes are in cache_server_reads.cc and
// cache_server_writes.cc.
#include "mechanisms/caching/server/cache_server.h"

#include <algorithm>

#include "mechanisms/core/abbreviate.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/text.h"
#include "mechanisms/serving/routing.h"
#include "mechanisms/serving/shadow_writes.h"
#include "mechanisms/serving/unused_lease.h"

namespace serving {

core::Contract CacheServerSettings::contract(const core::GroupContext& group) const {
  using core::Property;
  const std::string name = "`" + group.name + "`";
  core::Contract result{.offer = group.declared};
  core::Offer& offer = result.offer;
  if (mode == CacheMode::aside || group.connections.empty()) {
    offer.is_side_cache = true;
    // Leaves a caller time to ask the store instead. If it were much shorter, those that wait for
    // another's fill would all run to a store that is already slow.
    offer.connection_defaults += " timeout=500ms";
    result.error = check_connection_count(group);
  } else {
    result = RoutingSettings{}.forwarding_contract(group);
    offer.operations = offer.operations - core::kQueryOperations;
    offer.connection_defaults = group.declared.connection_defaults;
    // Write-back keeps a key at one node in the world, since no other would see its writes.
    if (mode != CacheMode::write_back) offer.connection_defaults += " hash_by=nearby_key";
    offer_interchangeable_nodes(offer, group);
    revoke_guarantee(offer, Property::linearizable,
                     name + " is a cache, which can serve an old value");
  }
  result.has_cache = true;
  if (mode == CacheMode::write_back) {
    result.writes_back = !offer.is_side_cache;
    offer.operations.erase(Function::txn);
    // This reason comes first, even if its store has one of its own.
    for (core::Guarantee& guarantee : offer.guarantees)
      if (guarantee.property == Property::durable)
        guarantee = {guarantee.endpoint, Property::durable, false,
                     name + " acknowledges a write before it is stored"};
  }
  if (group.connections.size() > 1)
    result.error = "a cache stands in front of one group; let a service use the others";
  else if (result.error.empty() && !group.connections.empty() &&
           !group.connections[0].offer.is_store() &&
           (offer.is_side_cache || offer.cacheable_endpoints.empty()))
    result.error = "`" + group.connections[0].group +
                   "` has nothing to cache: no get, and no endpoint that only reads and whose "
                   "answer depends on the key alone";
  return result;
}

CacheServer::CacheServer(const core::Roster& roster, const Settings& settings, Durable)
    : name_(roster.names.of(roster.self)),
      settings_(settings),
      queue_(settings.requests),
      store_(roster, {.flaws = settings.flaws}),
      path_(settings.read, settings.keep),
      back_(settings.back),
      deduplicator_(settings.remember),
      invalidations_(settings.track) {}

void CacheServer::start(Step& step) {
  queue_.start(step);
  // A node never grants more than one lease per nanosecond of uptime.
  path_.begin(static_cast<caching::Lease>(step.now.time_since_epoch().count()));
  path_.limit_memory(step.memory);
  store_.start(step);
}

void CacheServer::on_settings(Step& step, const Settings& settings) {
  if (settings.remember != settings_.remember) deduplicator_ = WriteDeduplicator(settings.remember);
  settings_ = settings;
  queue_.set(step, settings_.requests);
  store_.set_flaws(step, settings_.flaws);
  invalidations_.set(step, settings_.track);
  path_.reconfigure(settings_.read, settings_.keep, step.now);
  back_.reconfigure(settings_.back);
  flush_evicted_first(step);
  schedule_flush(step);
  drain_upstream_results(step);
}

void CacheServer::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  switch (timer.kind) {
    case QueueTimer::served:
      process_request(step, timer.key);
      break;
    case QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case QueueTimer::measure:
      report_metrics(step);
      break;
  }
  drain_upstream_results(step);
}

void CacheServer::on_timer(Step& step, core::Timer<TimerKind> timer) {
  if (timer.kind == TimerKind::flush) {
    flush_dirty_entries(step);
  } else if (queue_.find(timer.key) != nullptr) {  // Otherwise it was already answered.
    unpark_request(timer.key);
    serve_get(step, timer.key, true);
  }
  drain_upstream_results(step);
}

void CacheServer::on_timer(Step& step, UpstreamClient::Timer timer) {
  store_.on_timer(step, timer);
  drain_upstream_results(step);
}

void CacheServer::on_message(Step& step, core::NodeId from, const Probe& m) {
  queue_.on_probe(step, from, m, store_.reachable(step.now));
}

// From upstream: a write has bypassed this cache.
void CacheServer::on_message(Step& step, core::NodeId from, const Invalidate& m) {
  invalidate_key(step, m.key, m.version, from);
  drain_upstream_results(step);
}

// Handles finished errands, which may start new ones.
void CacheServer::drain_upstream_results(Step& step) {
  while (auto result = store_.take_result()) {
    const auto it = errands_.find(result->tag);
    CHECK(it != errands_.end());
    const UpstreamCall errand = std::move(it->second);
    errands_.erase(it);
    return_unused_lease(step, errand.key, *result);
    result->reply.lease = 0;  // It must not reach our callers.
    on_upstream_reply(step, errand, result->reply);
  }
}

void CacheServer::send_upstream(Step& step, UpstreamCall errand, Request request) {
  // One caller's deadline must not end a fetch that others are waiting for.
  std::optional<core::Time> until;
  if (errand.ticket != kNobody &&
      (errand.why != UpstreamCall::Purpose::fetch || !settings_.read.lock))
    until = queue_.find(errand.ticket)->until;
  if (errand.ticket != kNobody) queue_.release_worker(step, errand.ticket);
  errand.began = step.now;
  const auto tag = ++last_errand_;
  errands_.emplace(tag, std::move(errand));
  store_[0].call(step, tag, std::move(request), until);
}

void CacheServer::on_upstream_reply(Step& step, const UpstreamCall& errand, const Reply& reply) {
  if (errand.ticket != kNobody && !origin().cacheable_endpoints.empty())
    drop_answers(step, queue_.find(errand.ticket)->request);
  switch (errand.why) {
    case UpstreamCall::Purpose::fetch:
    case UpstreamCall::Purpose::warm:
      return on_fetched(step, errand, reply);
    case UpstreamCall::Purpose::write:
      return on_written(step, errand, reply);
    case UpstreamCall::Purpose::pass:
      return answer(step, errand.ticket, reply);
    case UpstreamCall::Purpose::flush:
      return on_flushed(step, errand, reply);
    case UpstreamCall::Purpose::list:
      return on_warmup_keys(step, errand, reply);
  }
}

void CacheServer::process_request(Step& step, Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  static const core::Connection kNoStore;
  if (try_skip_shadow_write(step, queue_, ticket,
                            store_.empty() ? kNoStore : store_.connections()[0]))
    return;
  const auto& open = *queue_.find(ticket);
  const Request request = open.request;
  if (!core::is_store_function(request.function)) {
    if (!is_cache_aside())
      return send_upstream(step, {UpstreamCall::Purpose::pass, ticket}, request);
    Reply no;
    no.status = Status::failed;
    return answer(step, ticket, no);
  }
  note_recent_key(request.key);
  if (request.function == Function::get) {
    invalidations_.add_reader(step, request.key, open.from);
    return serve_get(step, ticket);
  }
  if (is_cache_aside()) return handle_aside_write(step, ticket, request);
  if (request.function == Function::txn) return send_transaction(step, ticket, request);
  // A write must not bypass a dirty key's pending flush.
  if (settings_.mode == CacheMode::write_back || back_.find(request.key) != nullptr)
    return buffer_write(step, ticket);
  send_upstream(step, {UpstreamCall::Purpose::write, ticket, request.key}, request);
}

// --- Display state.

void CacheServer::answer(Step& step, Ticket ticket, Reply reply) {
  const RequestQueue::OpenRequest& open = *queue_.find(ticket);
  step.timing(is_write(open.request.function) ? caching::kSetLatency : caching::kGetLatency,
              core::to_ms(step.now - open.came));
  callers_[open.from] = step.now;
  unreported_bytes_ +=
      open.request.key.size() + core::full_size(open.request.value) + core::full_size(reply.value);
  queue_.answer(step, ticket, std::move(reply));
}

void CacheServer::report_usage(Step& step) {
  constexpr std::chrono::seconds kIdle{10};
  std::erase_if(callers_, [&](const auto& caller) { return caller.second + kIdle < step.now; });
  step.gauge(caching::kCallers, static_cast<double>(callers_.size()));
  if (unreported_bytes_ > 0)
    step.count(caching::kTraffic, static_cast<double>(std::exchange(unreported_bytes_, 0)));
  const auto percent = [](std::uint64_t used, std::uint64_t limit) {
    return limit == 0 ? 0 : 100 * static_cast<double>(used) / static_cast<double>(limit);
  };
  step.gauge(caching::kMemoryUsed,
             std::max(percent(path_.cache().entry_count(), settings_.keep.entries),
                      percent(path_.cache().bytes(), settings_.keep.bytes)));
}

void CacheServer::report_metrics(Step& step) {
  queue_.report_metrics(step);
  path_.expire(step.now);
  std::erase_if(granted_, [&](const auto& entry) {
    return entry.second + settings_.read.lock_timeout < step.now;
  });
  report_counters(step);
  report_usage(step);
  const auto cached_count =
      static_cast<std::size_t>(settings_.hit_rate_window / std::chrono::milliseconds(100));
  before_.emplace_back(hits_, misses_);
  while (before_.size() > cached_count + 1) before_.pop_front();
  const auto hits = hits_ - before_.front().first, misses = misses_ - before_.front().second;
  if (hits + misses > 0)
    step.gauge(caching::kHitRate,
               100.0 * static_cast<double>(hits) / static_cast<double>(hits + misses));
  step.gauge(caching::kEntries, static_cast<double>(path_.cache().entry_count()));
  step.gauge(caching::kBytes, static_cast<double>(path_.cache().bytes()));
  shown_ = {path_.cache().entry_count(), path_.cache().bytes(),
            back_.dirty_count(),         static_cast<std::uint32_t>(queue_.open_count()),
            queue_.worker_stats(),       recent_key_states(step.now)};
  if (settings_.mode != CacheMode::write_back && back_.dirty_count() == 0) return;
  const auto risk = back_.unflushed_stats(step.now);
  step.gauge(caching::kDirtyKeys, static_cast<double>(risk.keys));
  step.gauge(caching::kWritesAtRisk, static_cast<double>(risk.writes));
  step.gauge(caching::kDirtyAge, core::to_ms(risk.oldest));
}

void CacheServer::note_recent_key(const std::string& key) {
  constexpr std::size_t kMaxKeys = 6;
  if (std::ranges::contains(recent_keys_, key)) return;
  if (recent_keys_.size() == kMaxKeys) recent_keys_.erase(recent_keys_.begin());
  recent_keys_.push_back(key);
}

std::vector<core::KeyState> CacheServer::recent_key_states(core::Time now) const {
  constexpr std::size_t kMaxLetters = 12;
  std::vector<core::KeyState> states;
  for (const auto& key : recent_keys_)
    if (const auto* cached = path_.cache().peek(key, now))
      states.push_back(
          {key,
           cached->version,
           {{core::abbreviate(cached->value, kMaxLetters), core::kNobody, cached->version}}});
  return states;
}

// Reports the counts accumulated since the last call.
void CacheServer::report_counters(Step& step) {
  const auto more = [&](const core::Metric& metric, std::uint64_t now, std::uint64_t before) {
    if (now != before) step.count(metric, static_cast<double>(now - before));
  };
  const auto& path = path_.counts();
  more(caching::kStale, path.stale, reported_reads_.stale);
  more(caching::kFetches, path.fetches, reported_reads_.fetches);
  more(caching::kRefreshes, path.refreshes, reported_reads_.refreshes);
  more(caching::kWaits, path.waits, reported_reads_.waits);
  more(caching::kFillsRefused, path.late_fills + path.older_fills,
       reported_reads_.late_fills + reported_reads_.older_fills);
  const auto& cache = path_.cache().counts();
  more(caching::kEvictions, cache.evictions, reported_cache_.evictions);
  more(caching::kExpired, cache.expired, reported_cache_.expired);
  more(caching::kFlushes, back_.counts().flushed, reported_write_back_.flushed);
  more(caching::kCoalesced, back_.counts().coalesced, reported_write_back_.coalesced);
  reported_reads_ = path;
  reported_cache_ = cache;
  reported_write_back_ = back_.counts();
}

// --- Admin commands.

std::string CacheServer::on_admin_command(Step& step, std::string_view line) {
  const auto tokens = core::split_words(line);
  if (tokens.size() == 1 && tokens[0] == "clear") {
    path_.clear();
    return "";
  }
  if (tokens.size() == 2 && tokens[0] == "warm") {
    std::uint32_t wanted = 0;
    if (!core::parse(tokens[1], wanted) || wanted == 0) return "expected `warm N`";
    if (is_cache_aside())
      return "it does not fetch values itself: in `aside` mode its callers fill it";
    Request list;
    list.function = Function::scan;
    list.value = "~";
    UpstreamCall errand{UpstreamCall::Purpose::list};
    errand.wanted = wanted;
    send_upstream(step, std::move(errand), std::move(list));
    drain_upstream_results(step);
    return "";
  }
  return "expected one of: clear, warm N";
}

}  // namespace serving
