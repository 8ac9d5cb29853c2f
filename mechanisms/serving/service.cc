#include "mechanisms/serving/service.h"

#include "mechanisms/core/check.h"
#include "mechanisms/serving/operations.h"

namespace serving {

Service::Service(const core::Roster& roster, const Settings& settings, Durable durable)
    : swim_(roster, std::move(durable.swim)),
      names_(roster.names),
      settings_(settings),
      queue_(settings.requests),
      invalidations_(settings.track),
      deduplicator_(settings.remember) {
  const auto& groups = roster.upstream;
  if (!groups.empty()) store_.emplace(kStore, kUpstream, groups.back().nodes, settings.store);
  if (groups.size() > 1)
    cache_.emplace(kCache, kCacheUpstream, groups.front().nodes, settings.cache);
}

void Service::start(Step& step) {
  queue_.start(step);
  if (cache_) cache_->start(step);
  if (store_) store_->start(step);
}

void Service::on_settings(Step& step, const Settings& settings) {
  if (settings.remember != settings_.remember) deduplicator_ = WriteDeduplicator(settings.remember);
  settings_ = settings;
  queue_.set(step, settings_.requests);
  invalidations_.set(step, settings_.track);
  if (cache_) cache_->set(step, settings_.cache);
  if (store_) store_->set(step, settings_.store);
  drain_upstream_results(step);
}

std::string Service::on_admin_command(Step& step, std::string_view words) {
  std::vector<UpstreamClient*> upstreams;
  for (auto* upstream : {&cache_, &store_})
    if (*upstream) upstreams.push_back(&**upstream);
  return UpstreamClient::run_admin_command(step, words, names_, upstreams);
}

void Service::on_timer(Step& step, core::Timer<QueueTimer> timer) {
  switch (timer.kind) {
    case QueueTimer::served:
      process_request(step, timer.key);
      break;
    case QueueTimer::turn:
      queue_.on_delay_elapsed(step, timer.key);
      break;
    case QueueTimer::measure:
      queue_.report_metrics(step);
      shown_ = {static_cast<std::uint32_t>(queue_.workers().busy_count()),
                static_cast<std::uint32_t>(queue_.workers().waiting_count()),
                static_cast<std::uint32_t>(queue_.open_count()),
                queue_.worker_stats(),
                {},
                {}};
      queue_.add_limits_to_picture(shown_.calls.gates);
      for (auto* upstream : {&store_, &cache_})
        if (*upstream) (*upstream)->add_to_insides(step.now, shown_.breakers, shown_.calls);
  }
  drain_upstream_results(step);
}

void Service::on_timer(Step& step, UpstreamClient::Timer timer) {
  for (auto* upstream : {&cache_, &store_})
    if (*upstream && (*upstream)->owns_id(timer.key)) (*upstream)->on_timer(step, timer);
  drain_upstream_results(step);
}

void Service::on_message(Step& step, core::NodeId from, const Instances& m) {
  if (cache_) cache_->on_instances(step, from, m);
  if (store_) store_->on_instances(step, from, m);
}

void Service::on_message(Step& step, core::NodeId from, const Reply& m) {
  if (cache_ && cache_->owns_id(m.id)) cache_->on_reply(step, from, m);
  if (store_ && store_->owns_id(m.id)) store_->on_reply(step, from, m);
  drain_upstream_results(step);
}

void Service::on_message(Step& step, core::NodeId from, const ProbeReply& m) {
  if (cache_ && cache_->owns_id(m.id)) cache_->on_probe_reply(step, from, m);
  if (store_ && store_->owns_id(m.id)) store_->on_probe_reply(step, from, m);
}

// Handles finished calls, which may finish others.
void Service::drain_upstream_results(Step& step) {
  for (bool more = true; more;) {
    more = false;
    for (auto* upstream : {&cache_, &store_})
      while (*upstream) {
        const auto result = (*upstream)->take_result();
        if (!result) break;
        more = true;
        if (result->tag == kNobodyAsks) continue;
        if ((result->tag & kRefresh) != 0) {
          on_refreshed(step, result->tag, result->reply);
          continue;
        }
        CHECK(queue_.find(result->tag) != nullptr);
        upstream == &cache_ ? on_cache_reply(step, result->tag, result->reply)
                            : on_store_reply(step, result->tag, result->reply);
      }
  }
}

void Service::on_message(Step& step, core::NodeId from, const Probe& m) {
  queue_.on_probe(step, from, m, !store_ || store_->reachable(step.now));
}

void Service::on_message(Step&, core::NodeId, const partitioning::Table& m) {
  if (cache_) cache_->on_table(m);
  if (store_) store_->on_table(m);
}

// Called when the service's own work is done.
void Service::process_request(Step& step, Ticket ticket) {
  if (queue_.try_answer_probe(step, ticket)) return;
  const Request request = queue_.find(ticket)->request;
  if (step.rng->chance(settings_.errors)) {
    Reply error;
    error.status = Status::failed;
    return answer(step, ticket, error);
  }
  if (!store_) return answer(step, ticket, execute_locally_once(step, request));
  if (request.function == Function::get)
    invalidations_.add_reader(step, request.key, queue_.find(ticket)->from);
  if (cache_ && request.function == Function::get)
    return call_upstream(step, *cache_, ticket, request, Phase::asking_cache);
  call_upstream(step, *store_, ticket, request, Phase::asking_store);
}

void Service::call_upstream(Step& step, UpstreamClient& upstream, Ticket ticket, Request request,
                            Phase phase, Reply reply) {
  in_progress_[ticket] = {phase, std::move(reply)};
  // A write stands even if its user has given up, so the cache must still be told.
  upstream.call(step, ticket, std::move(request),
                phase == Phase::telling_cache ? std::nullopt : queue_.find(ticket)->until);
  if (!settings_.hold_workers) queue_.release_worker(step, ticket);
}

void Service::on_cache_reply(Step& step, Ticket ticket, const Reply& reply) {
  const RequestState doing = in_progress_.at(ticket);
  const Request request = queue_.find(ticket)->request;
  if (doing.phase == Phase::telling_cache) {
    if (!is_answered(reply.status)) step.count(kInvalidationsLost);
    in_progress_.erase(ticket);
    return update_cache(step, ticket, doing.reply, doing.untold);
  }
  if (reply.status == Status::ok) {
    step.count(kCacheHits);
    in_progress_.erase(ticket);
    if (reply.lease != 0) refresh_cache(step, request, reply.lease);
    return answer(step, ticket, reply);
  }
  // The cache missed or is unhealthy, so go to the store.
  step.count(kCacheMisses);
  call_upstream(step, *store_, ticket, request, Phase::asking_store);
  in_progress_[ticket].lease = reply.lease;
  in_progress_[ticket].fills = is_answered(reply.status);
}

void Service::on_store_reply(Step& step, Ticket ticket, const Reply& reply) {
  const Request request = queue_.find(ticket)->request;
  const RequestState doing = in_progress_.at(ticket);
  in_progress_.erase(ticket);
  if (doing.lease != 0 && reply.status != Status::ok) release_lease(step, request, doing.lease);
  if (cache_ && doing.fills && reply.status == Status::ok)
    fill_cache(step, request, reply, doing.lease);
  const bool perhaps_done = is_answered(reply.status) || reply.status == Status::timed_out;
  if (!cache_ || !is_write(request.function) || settings_.on_write == CacheWritePolicy::keep ||
      !perhaps_done)
    return answer(step, ticket, reply);
  update_cache(step, ticket, reply,
               had_no_effect(request, reply) ? keys_of(request) : written_keys(request));
}

// Tells the cache about one key after the other, and then answers. A write whose condition did not
// hold drops its keys too: the caller probably took the condition from the cache, and would do so
// again.
void Service::update_cache(Step& step, Ticket ticket, const Reply& reply,
                           std::vector<std::string> keys) {
  if (keys.empty()) return answer(step, ticket, reply);
  const Request& request = queue_.find(ticket)->request;
  Request tell;
  tell.operation = request.operation;
  tell.key = keys.back();
  tell.version = had_no_effect(request, reply) ? 0 : reply.version;
  const auto value =
      settings_.on_write == CacheWritePolicy::update ? value_after(request, reply) : std::nullopt;
  tell.function = value ? Function::put : Function::del;
  tell.value = value.value_or("");
  call_upstream(step, *cache_, ticket, std::move(tell), Phase::telling_cache, reply);
  keys.pop_back();
  in_progress_[ticket].untold = std::move(keys);
}

// Others may hold the old value, and the caller now has the new one.
void Service::answer(Step& step, Ticket ticket, const Reply& reply) {
  const Request& request = queue_.find(ticket)->request;
  const core::NodeId from = queue_.find(ticket)->from;
  if (to_outcome(reply.status) != core::Outcome::failed && !had_no_effect(request, reply))
    for (const std::string& key : written_keys(request))
      invalidations_.on_key_changed(step, key, reply.version,
                                    is_answered(reply.status) ? from : core::kNobody);
  if (request.function != Function::scan && is_answered(reply.status))
    invalidations_.add_reader(step, request.key, from);
  Reply passed = reply;
  passed.lease = 0;  // The lease is from our cache and must not reach our callers.
  queue_.answer(step, ticket, std::move(passed));
}

// The cache wants a value refreshed before it expires. No request waits for this.
void Service::refresh_cache(Step& step, const Request& request, std::uint64_t lease) {
  const UpstreamClient::Tag tag = kRefresh | ++last_refresh_;
  Request& put = refreshes_[tag] = request;
  put.lease = lease;
  store_->call(step, tag, request, {});
}

void Service::on_refreshed(Step& step, UpstreamClient::Tag tag, const Reply& reply) {
  const auto put = refreshes_.extract(tag);
  if (reply.status == Status::ok) fill_cache(step, put.mapped(), reply, put.mapped().lease);
  else release_lease(step, put.mapped(), put.mapped().lease);
}

void Service::release_lease(Step& step, const Request& request, std::uint64_t lease) {
  Request back;
  back.operation = request.operation;
  back.function = Function::del;
  back.key = request.key;
  back.lease = lease;
  cache_->call(step, kNobodyAsks, std::move(back), {});
}

void Service::fill_cache(Step& step, const Request& request, const Reply& reply,
                         std::uint64_t lease) {
  Request put;
  put.operation = request.operation;
  put.function = Function::put;
  put.key = request.key;
  put.value = reply.value;
  put.version = reply.version;
  put.lease = lease;
  cache_->call(step, kNobodyAsks, std::move(put), {});
}

Reply Service::execute_locally_once(Step& step, const Request& request) {
  if (!settings_.idempotent || !is_write(request.function)) return execute_locally(step, request);
  if (const auto before = deduplicator_.begin_write(step, request)) return *before;
  const Reply reply = execute_locally(step, request);
  deduplicator_.finish_write(step, request, reply);
  return reply;
}

Reply Service::execute_locally(Step& step, const Request& request) {
  Reply reply;
  if (request.function == Function::scan) {
    for (auto at = local_data_.lower_bound(request.key);
         at != local_data_.end() && at->first < request.value; ++at)
      reply.items.emplace_back(at->first, at->second.first);
    return reply;
  }
  const auto it = local_data_.find(request.key);
  if (request.function == Function::get) {
    if (it == local_data_.end()) reply.status = Status::absent;
    else {
      reply.value = it->second.first;
      reply.version = it->second.second;
    }
    return reply;
  }
  WriteResult done = compute_writes(request, [this](const std::string& key) {
    const auto found = local_data_.find(key);
    return found == local_data_.end() ? nullptr : &found->second.first;
  });
  if (!done.writes.empty()) done.reply.version = ++versions_;
  else if (it != local_data_.end() && request.function != Function::txn)
    done.reply.version = it->second.second;
  for (auto& [key, value] : done.writes) {
    step.report_stored(key, value.value_or(""));
    if (value) local_data_[key] = {std::move(*value), versions_};
    else local_data_.erase(key);
  }
  return done.reply;
}

}  // namespace serving
