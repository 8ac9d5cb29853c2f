// The node's inputs and display state. Reads and writes are in cache_server_reads.cc and cache_server_writes.cc.
#include "mechanisms/caching/server/cache_server.h"

#include "mechanisms/core/brief.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/text.h"

namespace serving {

CacheServer::CacheServer(const core::Roster& roster, const Settings& settings, Durable)
    : name_(roster.names.of(roster.self)),
      settings_(settings),
      queue_(settings.requests),
      path_(settings.read, settings.keep),
      back_(settings.back),
      deduplicator_(settings.remember),
      invalidations_(settings.track) {
  if (!roster.upstream.empty()) store_.emplace(0, kUpstream, roster.upstream.back().nodes, settings.store);
}

void CacheServer::start(Step& step) {
  queue_.start(step);
  // A node never grants more than one lease per nanosecond of uptime.
  path_.begin(static_cast<caching::Lease>(step.now.time_since_epoch().count()));
  if (store_) store_->start(step);
}

void CacheServer::on_settings(Step& step, const Settings& settings) {
  if (settings.remember != settings_.remember) deduplicator_ = WriteDeduplicator(settings.remember);
  settings_ = settings;
  queue_.set(step, settings_.requests);
  if (store_) store_->set(step, settings_.store);
  invalidations_.set(step, settings_.track);
  path_.tune(settings_.read, settings_.keep, step.now);
  back_.tune(settings_.back);
  hurry_evicted(step);
  arm_flush(step);
  settle(step);
}

void CacheServer::on_timer(Step& step, core::Timer<QueueAlarm> timer) {
  switch (timer.kind) {
    case QueueAlarm::served:
      work(step, timer.key);
      break;
    case QueueAlarm::turn:
      queue_.on_turn(step, timer.key);
      break;
    case QueueAlarm::measure:
      measure(step);
      break;
  }
  settle(step);
}

void CacheServer::on_timer(Step& step, core::Timer<Alarm> timer) {
  if (timer.kind == Alarm::flush) {
    flush(step);
  } else if (queue_.find(timer.key) != nullptr) {  // Otherwise it was already answered.
    unpark(timer.key);
    look(step, timer.key, true);
  }
  settle(step);
}

void CacheServer::on_timer(Step& step, UpstreamClient::Timer timer) {
  if (store_) store_->on_timer(step, timer);
  settle(step);
}

void CacheServer::on_message(Step& step, core::NodeId from, const Reply& m) {
  if (store_) store_->on_reply(step, from, m);
  settle(step);
}

void CacheServer::on_message(Step& step, core::NodeId from, const Probe& m) {
  queue_.probe(step, from, m, !store_ || store_->reachable(step.now));
}

void CacheServer::on_message(Step& step, core::NodeId from, const ProbeReply& m) {
  if (store_) store_->on_probe_reply(step, from, m);
}

void CacheServer::on_message(Step& step, core::NodeId from, const Instances& m) {
  if (store_) store_->on_instances(step, from, m);
}

void CacheServer::on_message(Step&, core::NodeId, const partitioning::Table& m) {
  if (store_) store_->on_table(m);
}

// From upstream: a write has bypassed this cache.
void CacheServer::on_message(Step& step, core::NodeId from, const Invalidate& m) {
  dropped(step, m.key, m.version, from);
  settle(step);
}

// Handles finished errands, which may start new ones.
void CacheServer::settle(Step& step) {
  while (store_) {
    const auto result = store_->ended();
    if (!result) return;
    const auto it = errands_.find(result->tag);
    CHECK(it != errands_.end());
    const Errand errand = std::move(it->second);
    errands_.erase(it);
    ended(step, errand, result->reply);
  }
}

void CacheServer::send(Step& step, Errand errand, Request request) {
  // One caller's deadline must not end a fetch that others are waiting for.
  std::optional<core::Time> until;
  if (errand.ticket != kNobody && (errand.why != Errand::Why::fetch || !settings_.read.lock))
    until = queue_.find(errand.ticket)->until;
  if (errand.ticket != kNobody) queue_.let_go(step, errand.ticket);
  errand.began = step.now;
  const auto tag = ++last_errand_;
  errands_.emplace(tag, std::move(errand));
  store_->call(step, tag, std::move(request), until);
}

void CacheServer::ended(Step& step, const Errand& errand, const Reply& reply) {
  switch (errand.why) {
    case Errand::Why::fetch:
    case Errand::Why::warm:
      return fetched(step, errand, reply);
    case Errand::Why::write:
      return written(step, errand, reply);
    case Errand::Why::pass:
      return queue_.answer(step, errand.ticket, reply);
    case Errand::Why::flush:
      return flushed(step, errand, reply);
    case Errand::Why::list:
      return list_for_warming(step, errand, reply);
  }
}

void CacheServer::work(Step& step, Ticket ticket) {
  if (queue_.was_probe(step, ticket)) return;
  const auto& open = *queue_.find(ticket);
  const Request request = open.request;
  if (request.function == Function::scan) {
    if (!aside()) return send(step, {Errand::Why::pass, ticket}, request);
    Reply no;
    no.status = Status::failed;
    return queue_.answer(step, ticket, no);
  }
  remember(request.key);
  if (request.function == Function::get) {
    invalidations_.note(step, request.key, open.from);
    return look(step, ticket);
  }
  if (aside()) return told(step, ticket, request);
  if (request.function == Function::txn) return send_transaction(step, ticket, request);
  // A write must not bypass a dirty key's pending flush.
  if (settings_.mode == CacheMode::write_back || back_.find(request.key) != nullptr) return acknowledge(step, ticket);
  send(step, {Errand::Why::write, ticket, request.key}, request);
}

// --- Display state.

void CacheServer::measure(Step& step) {
  queue_.measure(step);
  path_.expire(step.now);
  std::erase_if(granted_, [&](const auto& one) { return one.second + settings_.read.lock_timeout < step.now; });
  show_counts(step);
  const auto kept = static_cast<std::size_t>(settings_.hit_rate_window / std::chrono::milliseconds(100));
  before_.emplace_back(hits_, misses_);
  while (before_.size() > kept + 1) before_.pop_front();
  const auto hits = hits_ - before_.front().first, misses = misses_ - before_.front().second;
  if (hits + misses > 0) step.gauge(caching::kHitRate, 100.0 * static_cast<double>(hits) / static_cast<double>(hits + misses));
  step.gauge(caching::kEntries, static_cast<double>(path_.cache().entries()));
  step.gauge(caching::kBytes, static_cast<double>(path_.cache().bytes()));
  shown_ = {path_.cache().entries(), path_.cache().bytes(), back_.dirty(), static_cast<std::uint32_t>(queue_.open()),
            queue_.shown(),          newest(step.now)};
  if (settings_.mode != CacheMode::write_back && back_.dirty() == 0) return;
  const auto risk = back_.at_risk(step.now);
  step.gauge(caching::kDirtyKeys, static_cast<double>(risk.keys));
  step.gauge(caching::kWritesAtRisk, static_cast<double>(risk.writes));
  step.gauge(caching::kDirtyAge, core::in_ms(risk.oldest));
}

void CacheServer::remember(const std::string& key) {
  constexpr std::size_t kMostKeys = 6;
  if (std::find(asked_for_.begin(), asked_for_.end(), key) != asked_for_.end()) return;
  if (asked_for_.size() == kMostKeys) asked_for_.erase(asked_for_.begin());
  asked_for_.push_back(key);
}

std::vector<core::KeyState> CacheServer::newest(core::Time now) const {
  constexpr std::size_t kMostLetters = 12;
  std::vector<core::KeyState> all;
  for (const auto& key : asked_for_)
    if (const auto* kept = path_.cache().peek(key, now))
      all.push_back({key, kept->version, {{core::in_brief(kept->value, kMostLetters), core::kNobody, kept->version}}});
  return all;
}

// Reports the counts accumulated since the last call.
void CacheServer::show_counts(Step& step) {
  const auto more = [&](const core::Metric& metric, std::uint64_t now, std::uint64_t before) {
    if (now != before) step.count(metric, static_cast<double>(now - before));
  };
  const auto& path = path_.counts();
  more(caching::kStale, path.stale, path_shown_.stale);
  more(caching::kFetches, path.fetches, path_shown_.fetches);
  more(caching::kRefreshes, path.refreshes, path_shown_.refreshes);
  more(caching::kWaits, path.waits, path_shown_.waits);
  more(caching::kFillsRefused, path.late_fills + path.older_fills, path_shown_.late_fills + path_shown_.older_fills);
  const auto& cache = path_.cache().counts();
  more(caching::kEvictions, cache.evictions, cache_shown_.evictions);
  more(caching::kExpired, cache.expired, cache_shown_.expired);
  more(caching::kFlushes, back_.counts().flushed, back_shown_.flushed);
  more(caching::kCoalesced, back_.counts().coalesced, back_shown_.coalesced);
  path_shown_ = path, cache_shown_ = cache, back_shown_ = back_.counts();
}

// --- Admin commands.

std::string CacheServer::on_admin_command(Step& step, std::string_view line) {
  const auto words = core::split_words(line);
  if (words.size() == 1 && words[0] == "clear") {
    path_.clear();
    return "";
  }
  if (words.size() == 2 && words[0] == "warm") {
    std::uint32_t wanted = 0;
    if (!core::parse(words[1], wanted) || wanted == 0) return "expected `warm N`";
    if (aside()) return "it does not fetch values itself: in `aside` mode its callers fill it";
    Request list;
    list.function = Function::scan, list.value = "~";
    Errand errand{Errand::Why::list};
    errand.wanted = wanted;
    send(step, std::move(errand), std::move(list));
    settle(step);
    return "";
  }
  return "expected one of: clear, warm N";
}

}  // namespace serving
