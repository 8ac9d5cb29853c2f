#include "mechanisms/serving/gateway/route_policies.h"

namespace serving {

std::optional<Reply> RoutePolicies::admit(Step& step, const Settings& settings,
                                          const PlannedRoute& route, Ticket ticket,
                                          const Request& request) {
  core::RouteCounts& counts = counts_[route.name];
  if (auto refusal = apply_rate_limit(step, route, request)) {
    ++counts.refused;
    return refusal;
  }
  if (auto cached = read_cache(step, settings.flaws, route, ticket, request)) {
    ++counts.cached;
    return cached;
  }
  if (settings.max_open > 0 && open_ >= settings.max_open) {
    ++counts.refused;
    fills_.erase(ticket);
    step.count(kProxyOverflows);
    return make_reply(Status::overloaded);
  }
  ++counts.forwarded;
  ++open_;
  return std::nullopt;
}

std::optional<Reply> RoutePolicies::apply_rate_limit(Step& step, const PlannedRoute& route,
                                                     const Request& request) {
  using resilience::LimitScope;
  if (route.limit == 0) return std::nullopt;
  const resilience::KeyedLimiter::Settings scope{.per = route.per_user ? LimitScope::user
                                                                       : LimitScope::all};
  const resilience::Limiter::Settings rate{.limit = route.limit,
                                           .burst = route.burst > 0 ? route.burst : route.limit};
  resilience::KeyedLimiter& limiter = limiters_.try_emplace(route.name, scope, rate).first->second;
  const resilience::Verdict verdict = limiter.try_acquire(step.now, {.user = request.user});
  if (verdict.allowed) return std::nullopt;
  step.count(resilience::kRateLimited);
  Reply refusal =
      make_reply(Status::limited, "the route `" + route.name + "` is over its rate limit");
  refusal.retry_after = verdict.retry_after;
  return refusal;
}

std::optional<Reply> RoutePolicies::read_cache(Step& step, const Flaws& flaws,
                                               const PlannedRoute& route, Ticket ticket,
                                               const Request& request) {
  const bool may_read = request.function == Function::get || request.function == Function::call;
  if (route.cache == core::Duration{} || !may_read || is_shadow(request)) return std::nullopt;
  const std::string audience = ResponseCache::audience_of(route, request);
  std::string key = ResponseCache::resource_of(route, request);
  if (!flaws.cache_across_users) key += audience;
  const ResponseCache::Entry* const entry = cache_.find(key, step.now, route.cache);
  if (entry == nullptr) {
    fills_[ticket] = {.key = std::move(key), .audience = audience};
    return std::nullopt;
  }
  last_hit_ = {.route = route.name, .fetched_for = entry->audience, .served_to = audience};
  step.count(kResponseCacheHits);
  Reply reply = entry->reply;
  reply.age += step.now - entry->stored;
  return reply;
}

void RoutePolicies::on_reply(core::Time now, Ticket ticket, const Reply& reply) {
  --open_;
  const auto fill = fills_.extract(ticket);
  if (fill && reply.status == Status::ok && reply.lease == 0 && reply.siblings.empty())
    cache_.store(fill.mapped().key,
                 {.reply = reply, .audience = fill.mapped().audience, .stored = now});
}

void RoutePolicies::reset() {
  limiters_.clear();
  counts_.clear();
  fills_.clear();
  cache_ = {};
}

std::vector<core::RouteCounts> RoutePolicies::counts(const RouteTable& table) const {
  std::vector<core::RouteCounts> all;
  for (const PlannedRoute& route : table.routes()) {
    const auto it = counts_.find(route.name);
    all.push_back(it == counts_.end() ? core::RouteCounts{} : it->second);
    all.back().name = route.name;
    all.back().target = route.group;
  }
  return all;
}

std::string RoutePolicies::violation() const {
  if (last_hit_.fetched_for == last_hit_.served_to) return "";
  return "A cached answer never crosses users: on the route `" + last_hit_.route +
         "`, one got the answer of another";
}

}  // namespace serving
