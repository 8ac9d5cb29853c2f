#include "mechanisms/serving/upstream_client.h"

#include <algorithm>
#include <utility>

#include "mechanisms/balancing/shuffle_shard.h"
#include "mechanisms/core/check.h"
#include "mechanisms/interfaces/identity.h"
#include "mechanisms/serving/operations.h"

namespace serving {
namespace {

// Whether a reply counts as a failure of its sender, as a breaker sees it.
bool is_failure(Status status) {
  switch (status) {
    case Status::overloaded:
    case Status::late:
    case Status::unavailable:
    case Status::failed:
    case Status::timed_out:
      return true;
    case Status::ok:
    case Status::absent:
    case Status::limited:  // The target is healthy; we are sending too much.
    case Status::moved:
    case Status::conflict:
    case Status::mismatch:
    case Status::unsupported:
    case Status::aborted:
    case Status::standby:
    case Status::unauthenticated:
    case Status::forbidden:
      return false;
  }
  return false;
}

bool is_final(Status status) {
  return is_answered(status) || status == Status::conflict || status == Status::unsupported ||
         is_denied(status);
}

// What a reply says about its sender, if it gives no reason.
std::string_view describe_failure(Status status) {
  switch (status) {
    case Status::overloaded:
      return "is overloaded and rejects requests";
    case Status::limited:
      return "rejects requests over its rate limit";
    case Status::late:
      return "is overloaded, and requests expire in its queue";
    case Status::timed_out:
      return "does not answer in time";
    case Status::moved:
      return "has no node that serves the key";
    case Status::unavailable:
      return "is unavailable";
    case Status::aborted:
      return "aborts transactions that conflict";
    case Status::unsupported:
      return "does not support the request";
    default:
      return "answers with errors";
  }
}

bool is_salted(const UpstreamClient::Settings& settings, const Request& request) {
  if (request.function != Function::txn) return settings.salt.applies_to(request.key);
  const auto keys = keys_of(request);
  return std::any_of(keys.begin(), keys.end(),
                     [&](const std::string& key) { return settings.salt.applies_to(key); });
}

balancing::OutlierDetector::Settings outlier_settings(const UpstreamClient::Settings& settings) {
  auto outliers = settings.outliers;
  if (!settings.outlier_detection) {
    outliers.consecutive_failures = 0;
    outliers.stdev_factor = 0;
  }
  return outliers;
}

}  // namespace

UpstreamClient::UpstreamClient(std::uint8_t number, const UpstreamMetrics& metrics, Callee callee,
                               const Settings& settings)
    : number_(number),
      metrics_(&metrics),
      callee_(std::move(callee)),
      targets_(uses_library() ? callee_.libraries : callee_.nodes),
      settings_(settings),
      pool_(settings.pool, settings.balance, settings.health, outlier_settings(settings)),
      budget_(settings.budget),
      bulkhead_(settings.bulkhead),
      hedging_(settings.hedge) {
  configure_breakers();
  std::size_t left = targets_.size();
  for (const auto target : targets_)
    pool_.join(
        core::kStart, {target},
        left-- > settings.pool.spare ? balancing::AdminState::ready : balancing::AdminState::maint);
}

void UpstreamClient::configure_breakers() {
  if (settings_.breakers == BreakerScope::all) breakers_.emplace(core::kNobody, settings_.breaker);
  if (settings_.breakers == BreakerScope::each)
    for (const auto target : targets_) breakers_.emplace(target, settings_.breaker);
}

void UpstreamClient::start(Step& step) {
  // Replies to requests from before a crash may still arrive, and must not match a new ID.
  last_ = step.rng->next();
  if (settings_.route == RoutingMode::table) request_table(step);
  schedule_probes(step);
}

void UpstreamClient::set(Step& step, const Settings& settings) {
  const Settings before = settings_;
  settings_ = settings;
  pool_.set(step.now, settings.pool, settings.balance, settings.health, outlier_settings(settings));
  if (settings.health_checks != before.health_checks || settings.health != before.health)
    schedule_probes(step);
  if (!settings.health_checks && before.health_checks) pool_.disable_health_checks(step.now);
  if (settings.budget != before.budget) {
    budget_ = resilience::RetryBudget(settings.budget);
    retried_ = 0;
  }
  if (settings.hedge != before.hedge) hedging_ = resilience::Hedging(settings.hedge);
  if (settings.bulkhead != before.bulkhead || settings.use_bulkhead != before.use_bulkhead) {
    // Calls waiting for the old bulkhead proceed immediately; calls inside it no longer count.
    const resilience::Bulkhead old =
        std::exchange(bulkhead_, resilience::Bulkhead(settings.bulkhead));
    std::vector<std::uint64_t> waiting;
    for (const std::uint64_t id : calls_.ids()) {
      Call& call = calls_.at(id);
      if (!call.inside && call.made == 0 && call.attempts.empty()) waiting.push_back(id);
      call.inside = false;
    }
    for (const auto id : waiting) {
      step.cancel_timer(UpstreamTimer::room, id);
      if (const auto call = calls_.find(id); call != nullptr) start_attempt(step, call);
    }
  }
  if (settings.breakers != before.breakers) breakers_.clear();
  if (settings.breaker != before.breaker)
    for (auto& [target, breaker] : breakers_) breaker.set(settings_.breaker);
  configure_breakers();
  if (settings.min_ttl != before.min_ttl) query_registry(step);
  if (settings.route != before.route && settings_.route == RoutingMode::table) request_table(step);
  report_metrics(step);
}

// --- Calls.

Reply UpstreamClient::failure(Status status, std::string_view clause) const {
  const std::string lead = registries_.empty() ? "`" : "the service behind `";
  return make_reply(status, lead + callee_.name + "` " + std::string(clause));
}

std::string UpstreamClient::reason_for(const Reply& reply) const {
  return reply.reason.empty() ? failure(reply.status, describe_failure(reply.status)).reason
                              : reply.reason;
}

void UpstreamClient::call(Step& step, Tag tag, Request request, std::optional<core::Time> until,
                          core::NodeId over) {
  if (!settings_.pass_token) request.headers.erase(interfaces::kAuthorization);
  if (spans_shards(request)) {
    Reply refusal = failure(Status::unsupported, "cannot run a transaction over several shards");
    refusal.value = clients::kSpansShards;
    return ended_.push_back({.tag = tag, .reply = std::move(refusal)});
  }
  if (request.function == Function::scan && callee_.libraries.size() > 1)
    return scan_libraries(step, tag, request, until);
  if (settings_.route == RoutingMode::table && request.function == Function::scan)
    return scatter(step, tag, request, until);
  if (settings_.route == RoutingMode::table && is_salted(settings_, request))
    return call_salted(step, tag, request, until);
  begin(step,
        Call{tag, std::move(request), until, over, resilience::Backoff(settings_.retry), step.now});
}

void UpstreamClient::begin(Step& step, Call&& call) {
  sample(step, metrics_->calls);
  budget_.on_request(step.now);
  // A scan is audited as a whole, and a salted key not at all.
  if (call.gathering == 0 && call.stamp == 0) call.audit_id = audit_call(step, call.request);
  const std::optional<core::Time> until = call.until;
  Calls::Entry* const it = calls_.insert(next_id(), std::move(call));
  if (!settings_.use_bulkhead) return start_attempt(step, it);
  switch (bulkhead_.enter(step.now, it->first, compartment_of(it->second.request))) {
    case resilience::Bulkhead::Admission::entered:
      it->second.inside = true;
      return start_attempt(step, it);
    case resilience::Bulkhead::Admission::rejected:
      sample(step, kBulkheadWait, 0);  // It has found the bulkhead full too.
      sample(step, metrics_->kept_back);
      return end(step, it, failure(Status::unavailable, kBulkheadIsFull), core::kNobody);
    case resilience::Bulkhead::Admission::waits: {
      std::optional<core::Duration> wait;
      if (settings_.bulkhead.by == resilience::BulkheadType::semaphore)
        wait = settings_.bulkhead.wait;
      if (until)
        wait = std::min(wait.value_or(core::Duration::max()),
                        std::max(*until - step.now, core::Duration{}));
      if (wait) step.set_timer(UpstreamTimer::room, it->first, *wait);
    }
  }
}

resilience::Bulkhead::Compartment UpstreamClient::compartment_of(const Request& request) const {
  if (settings_.bulkhead.per == resilience::BulkheadScope::all) return 0;
  return settings_.bulkhead.per == resilience::BulkheadScope::user ? request.user
                                                                   : request.tenant();
}

void UpstreamClient::leave_bulkhead(Step& step, const Request& request) {
  const auto next = bulkhead_.leave(step.now, compartment_of(request));
  if (!next) return;
  step.cancel_timer(UpstreamTimer::room, *next);
  const auto call = calls_.find(*next);
  CHECK(call != nullptr);
  call->second.inside = true;
  sample(step, kBulkheadWait, core::to_ms(step.now - call->second.began));
  start_attempt(step, call);
}

resilience::Breaker* UpstreamClient::breaker_of(core::NodeId target) {
  const auto it = breakers_.find(settings_.breakers == BreakerScope::each ? target : core::kNobody);
  return it == breakers_.end() ? nullptr : &it->second;
}

core::NodeId UpstreamClient::choose_target(Step& step, Call& call) {
  if (call.over != core::kNobody) return call.over;
  if (uses_library())
    return call.gathering != 0 ? callee_.libraries[call.part - 1] : library_of(call.request.key);
  if (settings_.route == RoutingMode::balance) {
    // A hedged attempt goes to a different target if there is one. So does a retry within a shuffle
    // shard, or under passive health checks (nginx's proxy_next_upstream).
    std::vector<core::NodeId> but;
    if (targets_.size() > 1)
      for (const auto id : call.attempts) but.push_back(attempts_.at(id).target);
    const bool moves_on =
        settings_.shuffle_shard > 0
            ? settings_.shuffle_shard > 1 && targets_.size() > 1
            : settings_.outlier_detection && call.made > 0 && pool_.balancer().eligible_count() > 1;
    if (moves_on) but.push_back(call.last_target);
    return choose_from_pool(step, call.request, std::move(but));
  }
  const bool part = call.request.function == Function::scan;
  const partitioning::Shard* shard =
      table_.find(part ? call.rest.from : partitioning::point_of(table_.order, call.request.key));
  if (shard != nullptr) {
    call.request.epoch = shard->epoch;
    if (part) call.request.within = partitioning::intersection(call.rest, shard->range);
    return choose_read_replica(step, *shard, call);
  }
  // There is no table yet. Any target will redirect the request if necessary.
  request_table(step);
  call.request.epoch = {};
  return targets_.empty() ? core::kNobody : targets_[step.rng->below(targets_.size())];
}

// A read that a replica can serve goes to the next in turn. A hedged attempt goes to a different
// node.
core::NodeId UpstreamClient::choose_read_replica(const Step& step, const partitioning::Shard& shard,
                                                 const Call& call) {
  if (settings_.read_from == ReadFrom::owner || is_write(call.request.function) ||
      call.owner_only || shard.replicas.empty())
    return shard.owner;
  std::vector<core::NodeId> all{shard.owner};
  all.insert(all.end(), shard.replicas.begin(), shard.replicas.end());
  std::rotate(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(turn_++ % all.size()),
              all.end());
  std::erase_if(all, [&](core::NodeId node) {
    const auto* breaker = breaker_of(node);
    if (breaker != nullptr && breaker->state() == resilience::BreakerState::open) return true;
    return std::any_of(call.attempts.begin(), call.attempts.end(),
                       [&](auto id) { return attempts_.at(id).target == node; });
  });
  if (all.empty()) return shard.owner;
  if (settings_.read_from == ReadFrom::any) return all.front();
  if (settings_.read_from == ReadFrom::nearest)
    return step.locations.nearest(step.here, all).front();
  return *std::min_element(all.begin(), all.end(), [this](core::NodeId a, core::NodeId b) {
    return open_attempts_[a] < open_attempts_[b];
  });
}

core::NodeId UpstreamClient::open_connection(Step& step, const Request& first) {
  return choose_from_pool(step, first, {});
}

core::NodeId UpstreamClient::choose_from_pool(Step& step, const Request& r,
                                              std::vector<core::NodeId> but) {
  exclude_other_shards(r, but);
  // Skip targets whose breaker is open.
  if (settings_.breakers == BreakerScope::each)
    for (auto& [target, breaker] : breakers_) {
      breaker.advance(step.now);
      if (breaker.state() == resilience::BreakerState::open) but.push_back(target);
    }
  const bool is_nearby = settings_.hash_by == HashBy::nearby_key;
  const std::uint64_t hash =
      settings_.hash_by == HashBy::key || is_nearby
          ? partitioning::position_of(r.key)
          : core::derive_seed(0, "address",
                              settings_.hash_by == HashBy::user ? r.user : r.connection);
  if (settings_.shuffle_shard > 0)
    exclude_all_but(balancing::deal_hand(hash, targets_, settings_.shuffle_shard), but);
  if (!step.locations.empty() && (is_nearby || !uses_hash(settings_.balance.policy)))
    exclude_distant_regions(step, but);
  return pool_.pick(step.now, *step.rng, hash, but);
}

void UpstreamClient::start_attempt(Step& step, Calls::Entry* it) {
  Call& call = it->second;
  if (call.until && step.now >= *call.until)
    return end(step, it, failure(Status::late, "is not called: earlier steps took too long"),
               core::kNobody);
  const core::NodeId target = choose_target(step, call);
  call.last_target = target;
  if (target == core::kNobody)
    return on_attempt_failed(
        step, it,
        failure(Status::unavailable, "has no node that is healthy and has its breaker closed"),
        core::kNobody);
  Attempt one{
      it->first,
      target,
      step.now,
      {},
      call.over == core::kNobody && !uses_library() && settings_.route == RoutingMode::balance,
      call.request.within};
  if (resilience::Breaker* breaker = breaker_of(target)) {
    const auto pass = breaker->try_acquire(step.now);
    report_metrics(step);
    if (!pass) {
      sample(step, metrics_->kept_back);
      if (one.picked) pool_.end(step.now, target, false);
      return on_attempt_failed(step, it, failure(Status::unavailable, kBreakerIsOpen),
                               core::kNobody);
    }
    one.pass = *pass;
  }
  core::Duration patience = settings_.timeout;
  if (call.until) patience = std::min(patience, *call.until - step.now);
  const bool must_connect = !uses_library() && settings_.connect.is_on() &&
                            !keepalive_.acquire(settings_.connect, step.now, target);
  // Attempts on open connections overtake those that wait for one. So each sort gets its own sequence of IDs,
  // or the target would take the late ones for copies (duplicate_filter.h).
  const std::uint64_t id = next_id() ^ (std::uint64_t{must_connect} << (kNumberShift - 1));
  call.request.id = id;
  call.request.attempt = call.made++;
  call.request.patience = settings_.pass_deadline ? patience : core::Duration{};
  call.attempts.push_back(id);
  attempts_.insert(id, Attempt(one));
  if (!one.picked) ++open_attempts_[target];
  step.set_timer(UpstreamTimer::attempt, id, patience);
  if (uses_library()) step.send(target, to_library_call(call.request, patience));
  else if (must_connect) connect(step, id, target);
  else step.send(target, call.request);
  // Hedge only requests that are safe to run twice.
  if (call.made == 1 && call.over == core::kNobody && only_reads(call.request))
    if (const auto after = hedging_.on_request(step.now))
      step.set_timer(UpstreamTimer::hedge, it->first, *after);
}

UpstreamClient::Attempt UpstreamClient::close_attempt(Step& step, std::uint64_t id,
                                                      std::optional<bool> failed) {
  Attempt one = std::move(attempts_.remove(id)->second);
  if (!one.picked) --open_attempts_[one.target];
  step.cancel_timer(UpstreamTimer::attempt, id);
  Call& call = calls_.at(one.call);
  std::erase(call.attempts, id);
  const bool silent = failed == true && step.now - one.began >= settings_.timeout;
  if (one.picked && !(silent && flaws_.forget_in_flight))
    pool_.end(step.now, one.target, failed.value_or(false));
  else if (call.over != core::kNobody && failed)
    pool_.record(step.now, one.target, *failed);  // Its connection stays open.
  if (resilience::Breaker* const breaker = breaker_of(one.target)) {
    if (failed) breaker->record(step.now, one.pass, *failed, step.now - one.began);
    else breaker->release(one.pass);
  }
  report_metrics(step);
  return one;
}

void UpstreamClient::abandon_attempt(Step& step, std::uint64_t id) {
  const Attempt one = close_attempt(step, id, std::nullopt);
  if (!settings_.hedge.on) return;
  orphans_.emplace(id, one.began);
  step.set_timer(UpstreamTimer::attempt, id,
                 std::max(one.began + settings_.timeout - step.now, core::Duration{}));
}

void UpstreamClient::on_reply(Step& step, core::NodeId from, const Reply& reply) {
  if (const auto orphan = orphans_.find(reply.id); orphan != orphans_.end()) {
    hedging_.on_answer(step.now - orphan->second);
    step.cancel_timer(UpstreamTimer::attempt, reply.id);
    orphans_.erase(orphan);
    return;
  }
  const auto it = attempts_.find(reply.id);
  if (it == nullptr && is_failure(reply.status) && !uses_library())
    late_reasons_.on_late_failure(reply.id, reason_for(reply), step.now);
  // Too late, or from the wrong node.
  if (it == nullptr || it->second.target != from) return;
  const auto call = calls_.find(it->second.call);
  if (settings_.connect.is_on()) keepalive_.release(settings_.connect, step.now, from);
  // A connection-level proxy sees only that a reply arrived, not its content.
  const bool bad = is_failure(reply.status) && call->second.over == core::kNobody;
  const Attempt one = close_attempt(step, reply.id, bad);
  bad ? budget_.on_failure() : budget_.on_success();
  if (!bad && only_reads(call->second.request)) hedging_.on_answer(step.now - one.began);
  if (reply.status == Status::timed_out) call->second.uncertain = true;
  if (call->second.gathering != 0 && is_answered(reply.status))
    return on_part_reply(step, call, reply, one.within, from);
  if (is_final(reply.status)) return end(step, call, reply, from);
  if (reply.status == Status::moved) return on_redirect(step, call, reply, from);
  if (reply.status == Status::standby) return on_standby(step, call, from);
  // A node that is cut off from its peers cannot tell us who has taken over its shards.
  if (reply.status == Status::unavailable && settings_.route == RoutingMode::table)
    request_table(step);
  on_attempt_failed(step, call, reply, from);
}

void UpstreamClient::on_library_result(Step& step, core::NodeId from,
                                       const interfaces::CallResult& result) {
  Reply reply = to_reply(result);
  if (!result.reason.empty()) reply.reason = failure(reply.status, result.reason).reason;
  on_reply(step, from, reply);
  if (!ended_.empty() && ended_.back().reply.id == result.id && callee_.libraries.size() == 1)
    ended_.back().position = result.position;
}

void UpstreamClient::on_redirect(Step& step, Calls::Entry* call, const Reply& reply,
                                 core::NodeId from) {
  if (is_registry(from) && call->second.over == core::kNobody) return start_attempt(step, call);
  bool learned = false;
  for (const auto& shard : reply.newer) learned = table_.merge_newer(shard) || learned;
  if (table_.shards.empty()) request_table(step);
  // A replica that cannot serve replies with an entry we already know; the owner can serve it.
  if (!learned && settings_.read_from != ReadFrom::owner &&
      !std::exchange(call->second.owner_only, true))
    learned = true;
  // Two nodes that redirect to each other must not cause an endless loop.
  if (!learned || ++call->second.moves > kMaxMoves)
    return on_attempt_failed(step, call, reply, from);
  start_attempt(step, call);
}

void UpstreamClient::on_attempt_failed(Step& step, Calls::Entry* it, const Reply& reply,
                                       core::NodeId from) {
  Call& call = it->second;
  if (!call.attempts.empty()) return;  // Another attempt is still open.
  // A proxy that sees only connections cannot repeat a request.
  if (call.over != core::kNobody) return end(step, it, reply, from);
  std::optional<core::Duration> wait = call.backoff.next(*step.rng);
  if (!wait) return end(step, it, reply, from);
  *wait = std::max(*wait, reply.retry_after);
  if (call.until && step.now + *wait >= *call.until) return end(step, it, reply, from);
  if (!budget_.try_retry(step.now) && !flaws_.retry_without_budget) {
    sample(step, metrics_->kept_back);
    return end(step, it, reply, from);
  }
  ++retried_;
  sample(step, metrics_->retries, 1, call.last_target);
  step.set_timer(UpstreamTimer::retry, it->first, *wait);
}

void UpstreamClient::end(Step& step, Calls::Entry* it, Reply reply, core::NodeId from) {
  Call& call = it->second;
  while (!call.attempts.empty()) abandon_attempt(step, call.attempts.back());
  if (!is_answered(reply.status)) step.cancel_timer(UpstreamTimer::retry, it->first);
  if (settings_.hedge.on) step.cancel_timer(UpstreamTimer::hedge, it->first);
  // An earlier attempt went unanswered. A later rejection does not undo what it may have done.
  if (call.uncertain && !is_answered(reply.status)) reply.status = Status::timed_out;
  // One part's shard sequence number is not comparable with the others'.
  if (call.stamp != 0) reply.version = call.stamp;
  if (is_answered(reply.status)) {
    sample(step, metrics_->answered, 1, call.last_target);
    sample(step, metrics_->latency, core::to_ms(step.now - call.began), call.last_target);
  } else {
    sample(step, metrics_->failed, 1, call.last_target);
    sample(step, metrics_->failure_time, core::to_ms(step.now - call.began), call.last_target);
    // A lock service is silent for as long as somebody else holds the lock.
    if (call.request.function == Function::acquire && reply.status == Status::timed_out)
      reply.reason = failure(reply.status, "does not grant the lock in time").reason;
    reply.reason = reason_for(reply);
    // A store that was built anew counts its versions from the start, so nothing that it says seems newer.
    if (reply.status == Status::moved && call.gathering == 0) table_.shards.clear();
  }
  const auto entry = calls_.remove(it->first);
  const Call& done = entry->second;
  audit_result(step, done, reply);
  if (done.gathering != 0) on_part_ended(step, done, is_answered(reply.status));
  else if (done.is_awaited) ended_.push_back({done.tag, std::move(reply), from, done.made});
  if (done.inside) leave_bulkhead(step, done.request);
}

std::optional<UpstreamClient::Result> UpstreamClient::take_result() {
  if (ended_.empty()) return std::nullopt;
  std::optional<Result> first = std::move(ended_.front());
  ended_.pop_front();
  return first;
}

void UpstreamClient::on_timer(Step& step, Timer timer) {
  const auto call = calls_.find(timer.key);
  switch (timer.kind) {
    case UpstreamTimer::connect:
      return on_connected(step, timer.key);
    case UpstreamTimer::lookup:
      return query_registry(step);
    case UpstreamTimer::attempt: {
      if (const auto orphan = orphans_.find(timer.key); orphan != orphans_.end()) {
        hedging_.on_answer(step.now - orphan->second);
        orphans_.erase(orphan);
        return;
      }
      const auto it = attempts_.find(timer.key);
      if (it == nullptr) return;
      const core::NodeId target = it->second.target;
      const auto of = calls_.find(it->second.call);
      const Attempt one = close_attempt(step, timer.key, true);
      budget_.on_failure();
      if (only_reads(of->second.request)) hedging_.on_answer(step.now - one.began);
      sample(step, metrics_->timeouts);
      of->second.uncertain = true;
      // A silent node may have handed off its shards and died, leaving no node to redirect us.
      if (settings_.route == RoutingMode::table) request_table(step);
      const std::string reason = late_reasons_.on_timeout(timer.key, of->second.request.endpoint,
                                                          step.now, settings_.timeout);
      return on_attempt_failed(step, of, make_reply(Status::timed_out, reason), target);
    }
    case UpstreamTimer::room:
      if (call == nullptr || !bulkhead_.abandon(timer.key)) return;
      sample(step, kBulkheadWait, core::to_ms(step.now - call->second.began));
      sample(step, metrics_->kept_back);
      return end(step, call, failure(Status::unavailable, kBulkheadIsFull), core::kNobody);
    case UpstreamTimer::retry:
      if (call != nullptr) start_attempt(step, call);
      return;
    case UpstreamTimer::hedge:
      if (call == nullptr || call->second.attempts.size() != 1 || !hedging_.try_hedge(step.now))
        return;
      sample(step, metrics_->hedges);
      return start_attempt(step, call);
    case UpstreamTimer::probe:
      return probe(step, core::NodeId(timer.key & 0xffffffffu));
    case UpstreamTimer::silence: {
      const auto it = probes_.find(timer.key);
      if (it == probes_.end()) return;
      const core::NodeId target = it->second;
      probes_.erase(it);
      if (!standby_.contains(target)) pool_.on_check(step.now, target, false);
      return report_metrics(step);
    }
    case UpstreamTimer::gather: {
      const auto it = gatherings_.find(timer.key);
      if (it == gatherings_.end()) return;
      it->second.scatter.check_deadline(step.now);
      return finish_scatter(step, timer.key);
    }
  }
}

UpstreamClient::ExpectedCounts UpstreamClient::recount_in_flight() const {
  ExpectedCounts all;
  calls_.for_each([&](std::uint64_t, const Call& call) {
    all.inside += call.inside;
    all.astray += static_cast<std::size_t>(
        std::count_if(call.attempts.begin(), call.attempts.end(),
                      [this](auto attempt) { return attempts_.find(attempt) == nullptr; }));
  });
  attempts_.for_each([&](std::uint64_t id, const Attempt& one) {
    const auto call = calls_.find(one.call);
    all.astray += call == nullptr ||
                  std::count(call->second.attempts.begin(), call->second.attempts.end(), id) != 1;
    if (one.picked) ++all.picked[one.target];
  });
  return all;
}

}  // namespace serving
