// The client library of a trace collector (interfaces/call.h). It samples the requests that its node
// serves, and reports them twice a second. The collector answers with the policy to follow, as in
// Jaeger's remote sampling.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/interfaces/call.h"
#include "mechanisms/streams/sampling/metrics.h"
#include "mechanisms/streams/sampling/sampler.h"

namespace sampling {

inline constexpr std::chrono::milliseconds kPeriod{500};

enum class TimerKind : std::uint8_t { period };
constexpr auto names(TimerKind) { return std::array<std::string_view, 1>{"period"}; }

struct TraceReport {
  std::uint64_t id{};  // Random, to detect duplicates.
  std::vector<Stratum> strata;
  FIELDS(TraceReport, id, strata)
};
struct SamplingPolicy {
  Policy policy;
  static constexpr bool kReply = true;
  FIELDS(SamplingPolicy, policy)
};

class Tracer {
 public:
  struct Settings {
    FIELDS(Settings)
    static constexpr std::array<core::Setting, 0> kDeclared{};
  };
  struct Insides {
    FIELDS(Insides)
  };
  using Messages = core::Types<interfaces::Span, SamplingPolicy>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  static constexpr std::array kMetrics{&metrics::kTraces, &metrics::kSlowMissed};

  Tracer(const core::Roster& roster, const Settings&, Durable) : collectors_(roster.servers()) {}
  void start(core::Step& step) { on_timer(step, {}); }
  void on_message(core::Step& step, core::NodeId, const interfaces::Span& m);
  void on_message(core::Step&, core::NodeId, const SamplingPolicy& m);
  void on_timer(core::Step& step, core::Timer<TimerKind>);
  void on_settings(core::Step&, const Settings&) {}
  Insides insides() const { return {}; }
  core::RoleInfo role_info() const { return {"client", 0}; }

 private:
  void count_traces(core::Step& step) const;

  std::vector<core::NodeId> collectors_;
  Policy next_policy_;              // A period keeps the policy that it began with.
  std::optional<Sampler> sampler_;  // Empty until a collector has answered.
  std::uint64_t slow_ = 0;          // Requests in this period.
};

}  // namespace sampling
