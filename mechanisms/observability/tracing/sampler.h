// Decides which requests keep their trace.
//
//   head       by the trace ID, so that all nodes keep the same traces (Sigelman and others, Dapper,
//              2010, section 4.4)
//   tail       once the request has ended: those, and every span that was slow or failed
//   reservoir  a fixed number, however many there are (Vitter, Random Sampling with a Reservoir,
//              1985, algorithm R)
#pragma once
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/telemetry/span.h"
#include "mechanisms/observability/tracing/estimate.h"

namespace observability {

enum class Method : std::uint8_t { head, tail, reservoir };
constexpr auto names(Method) {
  return std::array<std::string_view, 3>{"head", "tail", "reservoir"};
}

struct SamplerFlaws {
  bool keep_first = false, always_replace = false;
  FIELDS(SamplerFlaws, keep_first, always_replace)
  static constexpr std::array kDeclared{
      core::Setting{"keep_first", "", "", "", "A full reservoir accepts no more traces."},
      core::Setting{"always_replace", "", "", "",
                    "Every new trace replaces a random one in the reservoir."}};
};

struct Policy {
  Method method = Method::head;
  double share = 0.1;
  core::Duration threshold = std::chrono::milliseconds(100);
  std::uint32_t reservoir = 100;
  SamplerFlaws flaws;
  FIELDS(Policy, method, share, threshold, reservoir, flaws)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"method", "", "", "",
                    "Sample at random (head), keep slow and failed requests too (tail), or keep a "
                    "fixed number."},
      core::Setting{"share", "0", "1", "",
                    "The share of traces that head and tail sampling keep at random."},
      core::Setting{"threshold", "1ms", "1s", "", "A request that takes this long is slow."},
      core::Setting{"reservoir", "1", "10000", "traces",
                    "The size of the reservoir, which is emptied for each report."}};
  bool is_slow(const interfaces::Span& span) const {
    return std::chrono::ceil<std::chrono::milliseconds>(span.latency) >= threshold;
  }
};

// A trace that is in one share is also in every larger one.
inline bool is_in_share(std::uint64_t trace, double share) {
  return static_cast<double>(trace & 0xffffffff) * 0x1p-32 < share;
}

class Sampler {
 public:
  explicit Sampler(const Policy& policy)
      : policy_(policy), strata_(policy.method == Method::tail ? 2 : 1) {}
  void offer(const interfaces::Span& span, core::Rng& rng);
  const Policy& policy() const { return policy_; }
  const std::vector<Stratum>& strata() const { return strata_; }
  const std::vector<interfaces::Span>& spans() const { return spans_; }

 private:
  Policy policy_;
  std::vector<Stratum> strata_;  // With tail sampling, the second holds those that must be kept.
  std::vector<interfaces::Span> spans_;  // Those that are kept, of all strata.
};

}  // namespace observability
