#include "mechanisms/observability/collector/agent.h"

#include <algorithm>

#include "mechanisms/core/fingerprint.h"

namespace observability {
namespace {

// Callers choose the names, and each one is a series that the collector has to keep.
constexpr std::size_t kMaxEndpoints = 64;

template <class Message>
void ship(core::Step& step, core::NodeId to, const Message& message) {
  step.send(to, message);
  step.count(metrics::kBytes, static_cast<double>(step.view(step.sends.back().message).size()));
}

}  // namespace

Agent::Agent(const core::Roster& roster, const Settings& settings, Durable)
    : self_(roster.self), service_(roster.group), settings_(settings) {
  for (const core::NodeId collector : roster.servers()) confirmed_.try_emplace(collector);
}

void Agent::start(core::Step& step) {
  oldest_line_.boot = step.numbers->take();
  counters_.position.boot = oldest_line_.boot;
  for (const core::Metric* metric : {&metrics::kRootSpans, &metrics::kDropped})
    step.count(*metric, 0);
  on_timer(step, {});
}

void Agent::on_message(core::Step& step, core::NodeId, interfaces::Span span) {
  // The clock may have jumped during the request.
  span.latency = std::clamp<core::Duration>(span.latency, {}, std::chrono::hours(1));
  std::string endpoint = service_ + "." + span.endpoint;
  if (counters_.endpoints.size() >= kMaxEndpoints && !counters_.endpoints.contains(endpoint))
    endpoint = service_ + ".other";
  counters_.endpoints[endpoint].add(span);
  if (span.parent == 0) step.count(metrics::kRootSpans);
  if (span.failed || is_in_share(span.trace, wanted_.log_share)) write_log_line(step, span);
  if (!sampler_) return;
  slow_ += sampler_->policy().is_slow(span);
  sampler_->offer(span, *step.rng);
}

void Agent::on_timer(core::Step& step, core::Timer<TimerKind>) {
  step.set_timer(TimerKind::report, kReportPeriod);
  ship_spans(step);
  ship_logs(step);
}

void Agent::on_message(core::Step& step, core::NodeId from, const Scrape&) {
  ++counters_.position.number;
  ship(step, from, counters_);
}

// --- Traces.

void Agent::on_message(core::Step&, core::NodeId, const SamplingPolicy& m) {
  if (m.policy.reservoir == 0) core::throw_malformed("a reservoir without room");
  wanted_ = m;
  if (!sampler_) sampler_.emplace(wanted_.policy);
}

void Agent::ship_spans(core::Step& step) {
  const auto now = static_cast<std::uint64_t>(step.now.time_since_epoch().count());
  TraceReport report{.id = core::fingerprint(self_, now), .service = service_};
  if (sampler_) {
    report.strata = sampler_->strata();
    report.spans = sampler_->spans();
    for (const interfaces::Span& span : report.spans) slow_ -= sampler_->policy().is_slow(span);
    step.count(metrics::kTraces, static_cast<double>(report.spans.size()));
    step.count(metrics::kSlowMissed, static_cast<double>(std::exchange(slow_, 0)));
    sampler_.emplace(wanted_.policy);
  }
  for (const auto& [collector, next] : confirmed_) ship(step, collector, report);
}

// --- Logs.

void Agent::write_log_line(core::Step& step, const interfaces::Span& span) {
  lines_.push_back(span);
  while (lines_.size() > settings_.log_buffer) {
    if (confirmations_of_oldest() == 0) step.count(metrics::kDropped);
    drop_oldest_line();
  }
}

void Agent::ship_logs(core::Step& step) {
  step.gauge(metrics::kBuffered, static_cast<double>(lines_.size()));
  for (const auto& [collector, next] : confirmed_) {
    LogBatch batch{.service = service_, .first = std::max(next, oldest_line_)};
    for (std::uint64_t i = batch.first.number - oldest_line_.number; i < lines_.size(); ++i)
      batch.lines.push_back(lines_[i]);
    if (!batch.lines.empty()) ship(step, collector, batch);
  }
}

void Agent::on_message(core::Step&, core::NodeId from, const LogsStored& m) {
  if (m.next.boot != oldest_line_.boot || !confirmed_.contains(from)) return;
  confirmed_[from] = std::max(confirmed_[from], m.next);
  while (!lines_.empty() && confirmations_of_oldest() == confirmed_.size()) drop_oldest_line();
}

std::size_t Agent::confirmations_of_oldest() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      confirmed_, [&](const auto& entry) { return entry.second > oldest_line_; }));
}

void Agent::drop_oldest_line() {
  lines_.pop_front();
  ++oldest_line_.number;
}

}  // namespace observability
