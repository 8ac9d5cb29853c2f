#include "labs/analysis/reference/meter.h"

#include <algorithm>
#include <map>

#include "labs/engine/catalog/kinds.h"
#include "labs/guide/condition_names.h"
#include "mechanisms/core/codec.h"

namespace reference {
namespace {

constexpr std::string_view kMeasuredGroup = "users", kStale = "stale", kUntil = "until ";

// The requests that ended during a measurement, in that order.
struct RequestLog {
  struct Request {
    core::Time sent, ended;
    bool served;
  };
  core::Time begin{}, end{};
  std::vector<Request> requests;

  double count() const { return static_cast<double>(requests.size()); }
  double served() const {
    return static_cast<double>(std::ranges::count(requests, true, &Request::served));
  }
};

double served_percent(const RequestLog& log) {
  return log.requests.empty() ? kNotMeasured : 100 * log.served() / log.count();
}

double throughput(const RequestLog& log) {
  return 1000 * log.served() / core::to_ms(log.end - log.begin);
}

template <std::size_t kPercent>
double latency_percentile(const RequestLog& log) {
  std::vector<core::Duration> latencies;
  for (const auto& request : log.requests)
    if (request.served) latencies.push_back(request.ended - request.sent);
  if (latencies.empty()) return kNotMeasured;
  std::ranges::sort(latencies);
  return core::to_ms(latencies[latencies.size() * kPercent / 100]);
}

double mean_wait(const RequestLog& log) {
  core::Duration sum{};
  for (const auto& request : log.requests) sum += request.ended - request.sent;
  return log.requests.empty() ? kNotMeasured : core::to_ms(sum) / log.count();
}

// Requests that are about to fail are still open at the end, so the last third cannot show a recovery.
double recovery_time(const RequestLog& log) {
  core::Time last_failure = log.begin;
  for (const auto& request : log.requests)
    if (!request.served) last_failure = std::max(last_failure, request.sent);
  const core::Time limit = log.end - (log.end - log.begin) / 3;
  for (const auto& request : log.requests)
    if (request.sent > last_failure && request.ended < limit)
      return core::to_ms(request.ended - log.begin);
  return kNever;
}

struct RequestMeasure {
  std::string_view name, caption, unit;
  double (*compute)(const RequestLog&);
};
constexpr std::array<RequestMeasure, 6> kRequestMeasures{{
    {"served", "Requests that succeed", "percent", served_percent},
    {"throughput", "Requests served per second", "", throughput},
    {"median", "Median latency", "ms", latency_percentile<50>},
    {"p99", "99th percentile of latency", "ms", latency_percentile<99>},
    {"wait", "Mean wait for an answer or an error", "ms", mean_wait},
    {"recovery", "Time until all requests succeed again", "ms", recovery_time},
}};

class RequestMeter final : public Meter {
 public:
  RequestMeter(const RequestMeasure& measure, std::vector<record::NodeInfo> nodes)
      : measure_(measure), nodes_(std::move(nodes)) {}

  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::invoke && nodes_[event.node - 1].group == kMeasuredGroup)
      open_[event.ref] = event.at;
    if (event.kind != record::EventKind::complete) return;
    const auto open = open_.find(event.ref);
    if (open == open_.end()) return;
    const bool served = core::decode<core::Completion>(body).outcome == core::Outcome::ok;
    log_.requests.push_back({.sent = open->second, .ended = event.at, .served = served});
    open_.erase(open);
  }
  void begin(core::Time now) override {
    log_.begin = now;
    log_.requests.clear();
  }
  double finish(core::Time now) override {
    log_.end = now;
    return measure_.compute(log_);
  }
  std::string_view unit() const override { return measure_.unit; }

 private:
  const RequestMeasure& measure_;
  std::vector<record::NodeInfo> nodes_;
  std::map<std::uint64_t, core::Time> open_;  // When each was sent.
  RequestLog log_;
};

// A read is stale if the write that it returns had ended before another one began, and that one
// was acknowledged before the read began. Users never write the same value twice.
class StaleReadMeter final : public Meter {
 public:
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::invoke) {
      const auto call = core::decode<core::Invocation>(body);
      open_[event.ref] = {.call = call, .sent = event.at, .last_write = last_write_[call.key]};
    } else if (event.kind == record::EventKind::complete) {
      const auto open = open_.extract(event.ref);
      const auto answer = core::decode<core::Completion>(body);
      if (open && answer.outcome == core::Outcome::ok) on_answer(open.mapped(), answer, event.at);
    }
  }
  void begin(core::Time) override { reads_ = stale_ = 0; }
  double finish(core::Time) override { return reads_ == 0 ? kNotMeasured : 100 * stale_ / reads_; }
  std::string_view unit() const override { return "percent"; }

 private:
  struct Operation {
    core::Invocation call;
    core::Time sent, last_write;
  };

  void on_answer(const Operation& operation, const core::Completion& answer, core::Time now) {
    const core::Invocation& call = operation.call;
    if (core::is_overwrite(call.function)) {
      acknowledged_[call.value] = now;
      last_write_[call.key] = std::max(last_write_[call.key], operation.sent);
    } else if (core::is_read(call.function)) {
      const auto write = acknowledged_.find(answer.value);
      if (write != acknowledged_.end() && write->second < operation.last_write) ++stale_;
      ++reads_;
    }
  }

  std::map<std::uint64_t, Operation> open_;
  std::map<std::string, core::Time>
      last_write_;  // By key: the latest start of an acknowledged one.
  // By value. All keys are absent at the start.
  std::map<std::optional<std::string>, core::Time> acknowledged_{{std::nullopt, core::kStart}};
  double reads_ = 0, stale_ = 0;
};

// The value of a condition's left side, or the time until it holds.
class ConditionMeter final : public Meter {
 public:
  ConditionMeter(guide::Condition condition, bool is_timer, std::vector<record::NodeInfo> nodes)
      : condition_(std::move(condition)), is_timer_(is_timer), stats_(std::move(nodes)) {}

  void on_name(record::NameId id, std::string_view name) override { stats_.on_name(id, name); }
  void on_event(const record::Event& event, core::BytesView body) override {
    // The state between two events of one instant is not one that anybody could observe.
    if (is_waiting_ && event.at > stats_.now() && guide::evaluate(condition_, stats_).holds) {
      waited_ms_ = core::to_ms(stats_.elapsed_in_step());
      is_waiting_ = false;
    }
    stats_.on_event(event, body);
  }
  void begin(core::Time now) override {
    stats_.advance_time(now);
    stats_.begin_step();
    is_waiting_ = is_timer_;
  }
  double finish(core::Time) override {
    if (is_timer_) return waited_ms_;
    return guide::evaluate_operand(condition_.left, stats_).value_or(kNotMeasured);
  }
  std::string_view unit() const override {
    if (is_timer_) return "ms";
    const core::Metric* const metric = catalog::find_metric(condition_.left.what);
    return metric == nullptr ? "" : metric->unit;
  }

 private:
  guide::Condition condition_;
  bool is_timer_, is_waiting_ = false;
  guide::RunStats stats_;
  double waited_ms_ = kNever;
};

}  // namespace

std::unique_ptr<Meter> make_meter(const std::string& measure, const world::System& system,
                                  const std::vector<record::NodeInfo>& nodes) {
  for (const RequestMeasure& known : kRequestMeasures)
    if (known.name == measure) return std::make_unique<RequestMeter>(known, nodes);
  if (measure == kStale) return std::make_unique<StaleReadMeter>();
  const bool is_timer = measure.starts_with(kUntil);
  const guide::Condition condition =
      guide::parse_condition_line(is_timer ? measure.substr(kUntil.size()) : measure + " > 0", 1);
  guide::Lab lab;
  lab.system = system;
  lab.steps.emplace_back().until = {condition};
  guide::validate_condition_names(lab);
  return std::make_unique<ConditionMeter>(condition, is_timer, nodes);
}

std::string default_caption(std::string_view measure) {
  for (const RequestMeasure& known : kRequestMeasures)
    if (known.name == measure) return std::string(known.caption);
  return measure == kStale ? "Reads that miss an acknowledged write" : "";
}

}  // namespace reference
