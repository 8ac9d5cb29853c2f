// A service that samples the traces of its requests and reports them twice a second. Most requests
// take 10 to 30 ms. Those at the start of each period run into a background task and take 150 to
// 250 ms, so it matters when a sampler looks.
#pragma once
#include <cmath>

#include "mechanisms/core/picture.h"
#include "mechanisms/core/step.h"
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

struct ServiceSettings {
  std::uint32_t rate = 4000;
  double stalled = 0.1;
  Policy policy;
  FIELDS(ServiceSettings, rate, stalled, policy)
  static constexpr std::array kDeclared{
      core::Setting{"rate", "0", "1000000", "/s", "Requests that it serves."},
      core::Setting{"stalled", "0", "1", "",
                    "The share of each period in which a background task slows requests down."}};
};

class TracedService {
 public:
  using Messages = core::Types<>;
  using Requests = core::Types<TraceReport>;
  using Timers = core::Types<TimerKind>;
  using Durable = core::NoDurableState;
  using Settings = ServiceSettings;
  // For the last period.
  struct Insides {
    std::uint64_t requests{}, kept{}, slow{}, slow_kept{};
    FIELDS(Insides, requests, kept, slow, slow_kept)
    // The share of slow requests in its last sample, with a 95 % interval, beside the share among
    // all requests.
    friend core::Picture picture(const Insides& shown) {
      if (shown.kept == 0 || shown.requests == 0) return {};
      const auto kept_count = static_cast<double>(shown.kept),
                 share = static_cast<double>(shown.slow_kept) / kept_count;
      const double truth = static_cast<double>(shown.slow) / static_cast<double>(shown.requests);
      return {.estimate = core::ErrorBar{100 * share,
                                         100 * 1.96 * std::sqrt(share * (1 - share) / kept_count),
                                         100 * truth, "% slow"}};
    }
  };
  static constexpr std::array kMetrics{&metrics::kTraces, &metrics::kSlowMissed};

  TracedService(const core::Roster& roster, const Settings& settings, Durable)
      : collectors_(roster.servers()), settings_(settings) {}
  void start(core::Step& step) { step.set_timer(TimerKind::period, kPeriod); }
  void on_timer(core::Step& step, core::Timer<TimerKind>);
  void on_settings(core::Step&, const Settings& settings) { settings_ = settings; }
  Insides insides() const { return last_; }
  core::RoleInfo role_info() const { return {"service", 0}; }

 private:
  std::vector<core::NodeId> collectors_;
  Settings settings_;
  Insides last_;
};

}  // namespace sampling
