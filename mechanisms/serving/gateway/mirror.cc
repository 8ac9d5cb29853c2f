#include "mechanisms/serving/gateway/mirror.h"

#include "mechanisms/core/abbreviate.h"

namespace serving {

static std::string answer_text(const Reply& reply) {
  if (reply.status != Status::ok) return std::string(core::name_of(reply.status));
  return reply.value.empty() ? "(empty)" : core::abbreviate(reply.value, 24);
}

void Mirror::send_copy(Step& step, Upstreams& upstreams, const PlannedRoute& route, Ticket ticket,
                       const Request& request) {
  if (!route.shadow || open_.size() >= kMaxOpen || is_shadow(request)) return;
  if (route.mirror_percent < 100 && step.rng->below(100) >= route.mirror_percent) return;
  Request copy = request;
  copy.headers.emplace(routes::kShadowHeader, "true");
  copy.criticality = resilience::Criticality::sheddable;  // Where it meets real requests.
  open_.emplace(ticket, AnswerPair{.route = route.name});
  step.count(kMirrored);
  upstreams[*route.shadow].call(step, ticket | kTagBit, std::move(copy), std::nullopt);
}

void Mirror::on_result(Step& step, const UpstreamClient::Result& result) {
  const auto it = open_.find(result.tag & ~kTagBit);
  if (it == open_.end()) return;
  AnswerPair& pair = it->second;
  ((result.tag & kTagBit) != 0 ? pair.shadow : pair.real) = result.reply;
  if (!pair.real || !pair.shadow) return;
  if (is_answered(pair.real->status)) compare(step, pair);
  open_.erase(it);
}

void Mirror::compare(Step& step, const AnswerPair& pair) {
  constexpr std::uint64_t kMismatchShownFor = 100;
  const bool agree =
      pair.real->status == pair.shadow->status && pair.real->value == pair.shadow->value;
  Example& example = latest_[pair.route];
  const std::uint64_t samples = ++example.comparison.samples;
  step.count(kShadowMismatches, agree ? 0 : 1);
  if (!agree) example.shown_until = samples + kMismatchShownFor;
  else if (samples < example.shown_until) return;
  example.comparison = {.name = pair.route,
                        .baseline = answer_text(*pair.real),
                        .candidate = answer_text(*pair.shadow),
                        .samples = samples,
                        .passes = agree};
}

std::vector<core::Comparison> Mirror::comparisons() const {
  std::vector<core::Comparison> all;
  for (const auto& [route, example] : latest_) all.push_back(example.comparison);
  return all;
}

}  // namespace serving
