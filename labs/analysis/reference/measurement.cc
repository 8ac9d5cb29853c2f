#include "labs/analysis/reference/measurement.h"

#include <algorithm>

#include "labs/analysis/check/durability.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/guide/condition_names.h"
#include "mechanisms/core/codec.h"

namespace reference {
namespace {

constexpr std::string_view kMeasuredGroup = "users", kStale = "stale", kUntil = "until ";

// The time of a measurement, with its last instant.
struct Stretch {
  const outcome::Account& account;
  core::Time begin, end;

  outcome::Requests made_after(core::Time at) const {
    return account.requests(at + core::Duration(1), core::Time::max(),
                            {.group = std::string(kMeasuredGroup)});
  }
  // A run stops with requests still open, and most of them would fail. Those that end in the
  // stretch make up for them, while those that are made in it would look too good.
  outcome::Requests ended() const {
    return account.requests(begin + core::Duration(1), core::Time::max(),
                            {.group = std::string(kMeasuredGroup), .by_end = true});
  }
};

double served_percent(const Stretch& stretch) {
  const outcome::Requests requests = stretch.ended();
  if (requests.ended() == 0) return kNotMeasured;
  return 100 * static_cast<double>(requests.answered()) / static_cast<double>(requests.ended());
}

double throughput(const Stretch& stretch) {
  return 1000 * static_cast<double>(stretch.ended().answered()) /
         core::to_ms(stretch.end - stretch.begin);
}

template <std::size_t kPercent>
double latency_percentile(const Stretch& stretch) {
  return stretch.ended().percentile_ms(kPercent / 100.0).value_or(kNotMeasured);
}

double mean_wait(const Stretch& stretch) {
  const outcome::Requests requests = stretch.ended();
  return requests.ended() == 0 ? kNotMeasured
                               : requests.waited_ms / static_cast<double>(requests.ended());
}

// Requests that are about to fail are still open at the end, so the last third cannot show a recovery.
double recovery_time(const Stretch& stretch) {
  const core::Time last_failure =
      stretch.made_after(stretch.begin).last_failure.value_or(stretch.begin);
  const std::optional<core::Time> answer = stretch.made_after(last_failure).first_answer;
  const core::Time limit = stretch.end - (stretch.end - stretch.begin) / 3;
  return answer && *answer < limit ? core::to_ms(*answer - stretch.begin) : kNever;
}

struct RequestMeasure {
  std::string_view name, caption, unit;
  double (*compute)(const Stretch&);
};
constexpr std::array<RequestMeasure, 6> kRequestMeasures{{
    {"served", "Requests that succeed", "percent", served_percent},
    {"throughput", "Requests served per second", "", throughput},
    {"median", "Median latency", "ms", latency_percentile<50>},
    {"p99", "99th percentile of latency", "ms", latency_percentile<99>},
    {"wait", "Mean wait for an answer or an error", "ms", mean_wait},
    {"recovery", "Time until all requests succeed again", "ms", recovery_time},
}};

// Null if the measure is not about requests.
const RequestMeasure* find_request_measure(std::string_view name) {
  const auto found = std::ranges::find(kRequestMeasures, name, &RequestMeasure::name);
  return found == kRequestMeasures.end() ? nullptr : &*found;
}

}  // namespace

void StaleReads::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind == record::EventKind::invoke) history_.begin(core::decode<core::Invocation>(body));
  if (event.kind == record::EventKind::complete) history_.end(core::decode<core::Completion>(body));
}

double StaleReads::percent() const {
  double reads = 0, stale = 0;
  for (const check::JudgedRead& judged : check::find_missed_writes(history_)) {
    if (history_.operations()[judged.read].end <= counted_from_) continue;
    ++reads;
    stale += !judged.missed.empty();
  }
  return reads == 0 ? kNotMeasured : 100 * stale / reads;
}

Measurement::Measurement(std::string measure, const world::System& system,
                         const std::vector<record::NodeInfo>& nodes)
    : measure_(std::move(measure)), state_(nodes) {
  if (measure_ == kStale) stale_reads_.emplace();
  if (stale_reads_ || find_request_measure(measure_) != nullptr) {
    state_.limit_retention();
    return;
  }
  condition_ = guide::parse_condition_line(
      measure_.starts_with(kUntil) ? measure_.substr(kUntil.size()) : measure_ + " > 0", 1);
  guide::Lab lab;
  lab.system = system;
  lab.steps.emplace_back().until = {*condition_};
  guide::validate_condition_names(lab);
}

void Measurement::on_event(const record::Event& event, core::BytesView body) {
  // The state between two events of one instant is not one that anybody could observe.
  if (is_waiting_ && event.at > state_.now() && guide::evaluate(*condition_, state_).holds) {
    waited_ms_ = core::to_ms(state_.elapsed_in_step());
    is_waiting_ = false;
  }
  state_.on_event(event, body);
  if (stale_reads_) stale_reads_->on_event(event, body);
}

void Measurement::begin(core::Time now) {
  began_ = now;
  state_.advance_time(now);
  state_.begin_step();
  if (stale_reads_) stale_reads_->reset_counts();
  is_waiting_ = measure_.starts_with(kUntil);
}

double Measurement::finish(core::Time now) const {
  if (stale_reads_) return stale_reads_->percent();
  if (!condition_) return find_request_measure(measure_)->compute({state_.account(), began_, now});
  if (measure_.starts_with(kUntil)) return waited_ms_;
  return guide::evaluate_operand(condition_->left, state_).value_or(kNotMeasured);
}

std::string_view Measurement::unit() const {
  if (stale_reads_) return "percent";
  if (!condition_) return find_request_measure(measure_)->unit;
  if (measure_.starts_with(kUntil)) return "ms";
  const core::Metric* const metric = catalog::find_metric(condition_->left.what);
  return metric == nullptr ? "" : metric->unit;
}

std::string default_caption(std::string_view measure) {
  if (const RequestMeasure* const found = find_request_measure(measure))
    return std::string(found->caption);
  return measure == kStale ? "Reads that miss an acknowledged write" : "";
}

}  // namespace reference
