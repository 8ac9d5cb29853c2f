// Decides which requests keep their trace.
//
//   head       at random, before the outcome is known (Sigelman and others, Dapper, 2010, section
//              4.4)
//   tail       once the request has ended: all slow ones, and a random share of the others
//   reservoir  a fixed number, however many there are (Vitter, Random Sampling with a Reservoir,
//              1985, algorithm R)
#pragma once
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/streams/sampling/estimate.h"

namespace sampling {

enum class Method : std::uint8_t { head, tail, reservoir };
constexpr auto names(Method) {
  return std::array<std::string_view, 3>{"head", "tail", "reservoir"};
}

struct Flaws {
  bool keep_first = false, always_replace = false;
  FIELDS(Flaws, keep_first, always_replace)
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
  Flaws flaws;
  FIELDS(Policy, method, share, threshold, reservoir, flaws)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{
          "method", "", "", "",
          "Sample at random (head), keep all slow requests too (tail), or keep a fixed number."},
      core::Setting{"share", "0", "1", "",
                    "The share of traces that head and tail sampling keep at random."},
      core::Setting{"threshold", "1ms", "1s", "", "A request that takes this long is slow."},
      core::Setting{"reservoir", "1", "10000", "traces",
                    "The size of the reservoir, which is emptied for each report."}};
  bool is_slow(std::uint32_t latency) const {
    return std::chrono::milliseconds(latency) >= threshold;
  }
};

class Sampler {
 public:
  explicit Sampler(const Policy& policy)
      : policy_(policy), strata_(policy.method == Method::tail ? 2 : 1) {}
  void offer(std::uint32_t latency, core::Rng& rng);
  const Policy& policy() const { return policy_; }
  const std::vector<Stratum>& strata() const { return strata_; }

 private:
  Policy policy_;
  std::vector<Stratum> strata_;  // With tail sampling, the second holds the slow requests.
};

}  // namespace sampling
