// Global load balancing: which region's instances a registry names to a caller. The policies are
// those of Amazon Route 53.
//
// Guarantees
//   1. No caller is sent to a region that has been evacuated.
//   2. By place, a caller stays on its continent if the service is deployed there.
#pragma once
#include <map>
#include <vector>

#include "mechanisms/core/settings.h"
#include "mechanisms/core/step.h"

namespace discovery {

enum class Steering : std::uint8_t {
  all,      // Every instance.
  latency,  // The nearest region.
  // The nearest region on the caller's continent, and none if those are down. Callers on a continent without instances get the first region.
  place,
  weight,    // A region drawn by weight, for each lookup.
  failover,  // The first region that is healthy: one is active, and the others stand by.
  // A model of BGP, with the registry as the routers: all regions announce one address, the nearest gets the traffic, and a withdrawn route takes effect whatever callers have cached.
  anycast,
};
constexpr auto names(Steering) {
  return std::array<std::string_view, 6>{"all",    "latency",  "place",
                                         "weight", "failover", "anycast"};
}

// A region that is missing has the weight 1. One with 0 gets no callers under any policy.
using RegionWeights = std::map<core::Region, std::uint32_t>;

struct Deployment {
  std::vector<core::NodeId> instances;
  std::vector<core::NodeId> healthy;
  RegionWeights weights;
};

struct SteeringFlaws {
  bool weights_only_by_weight{}, fall_back_abroad{};
  FIELDS(SteeringFlaws, weights_only_by_weight, fall_back_abroad)
  static constexpr bool kFlattenSettings = true;
  static constexpr std::array kDeclared{
      core::Setting{"weights_only_by_weight", "", "", "",
                    "Only steering by weight reads the weights, so other policies keep using an "
                    "evacuated region."},
      core::Setting{
          "fall_back_abroad", "", "", "",
          "Steering by place treats a continent whose instances are down as one that has none."}};
};

// May be empty.
std::vector<core::NodeId> steer(core::Step& step, Steering policy, core::NodeId caller,
                                const Deployment& deployment, const SteeringFlaws& flaws);

// An answer, with what it was based on.
struct SteeringDecision {
  Steering policy{};
  core::NodeId caller{};
  Deployment deployment{};
  core::Locations locations{};
  std::vector<core::NodeId> answer{};

  // The guarantee that it breaks, or an empty string.
  std::string violation(const core::NodeNames& names) const;
};

}  // namespace discovery
