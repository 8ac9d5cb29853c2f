// The load balancer: picks a backend for each request. It is notified when requests begin and end,
// so it knows how many are open at each backend.
//   round_robin           Each backend in turn.
//   weighted_round_robin  nginx's smooth variant: on each pick, every backend gains its weight in
//                         credit; the one with the most credit is picked and pays the total weight.
//   least_connections     Fewest open requests relative to weight; ties take turns.
//   two_choices           The best of `choices` random backends (Mitzenmacher, The Power of Two
//                         Choices in Randomized Load Balancing, 2001; Envoy's least request).
//   ip_hash               The same backend for the same client, like nginx's ip_hash; rehashes if
//                         that backend is unavailable.
//   bounded_hash          Consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam,
//                         SODA 2018): the first backend clockwise that has less than c times its
//                         share.
//   random                The baseline.
//   modulo                Hash modulo the number of available backends, like twemproxy's `modula`
//                         when it ejects hosts. Simple, but adding or removing a backend remaps
//                         nearly all clients.
//
// Guarantees
//   1. pick() returns an eligible backend, or kNobody if there is none.
//   2. weighted_round_robin: in any sequence of as many picks as the sum of the weights, each
//      backend is picked as often as its weight. This is exact if weights and eligibility never
//      changed and none was excluded; otherwise it holds in the long run.
//   3. bounded_hash: including this request, the picked backend has at most ceil(c * its share of
//      the open requests).
//   4. Eligibility does not change the ring: other backends keep their clients (ip_hash,
//      bounded_hash).
//   5. Excluding a backend from one pick does not change its credit, so its turn still comes as
//      usual.
//   6. Changing settings does not affect membership, eligibility or open request counts.
// round_robin, ip_hash, random and modulo ignore weights.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "mechanisms/balancing/backend_queues.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/metric.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/settings.h"
#include "mechanisms/partitioning/ring.h"

namespace balancing {

enum class Policy : std::uint8_t {
  round_robin,
  weighted_round_robin,
  least_connections,
  two_choices,
  ip_hash,
  bounded_hash,
  random,
  modulo
};
constexpr auto names(Policy) {
  return std::array<std::string_view, 8>{"round_robin",
                                         "weighted_round_robin",
                                         "least_connections",
                                         "two_choices",
                                         "ip_hash",
                                         "bounded_hash",
                                         "random",
                                         "modulo"};
}
constexpr bool uses_hash(Policy policy) {
  return policy == Policy::ip_hash || policy == Policy::bounded_hash || policy == Policy::modulo;
}

inline constexpr core::Metric kActiveRequests{"upstream_requests_active", core::Metric::Kind::gauge,
                                              "requests",
                                              "Requests sent to backends and not yet answered."};
inline constexpr core::Metric kNoneHealthy{"upstream_none_healthy_total",
                                           core::Metric::Kind::counter,
                                           "requests",
                                           "Requests for which no backend was available.",
                                           core::BetterDirection::lower,
                                           {},
                                           "no healthy backend for %/s"};

struct Backend {
  core::NodeId id{};
  double weight = 1;
  FIELDS(Backend, id, weight)
};

class Balancer {
 public:
  struct Settings {
    Policy policy = Policy::round_robin;
    std::uint32_t choices = 2;
    double bound = 1.25;
    std::uint32_t virtual_nodes = 40;
    FIELDS(Settings, policy, choices, bound, virtual_nodes)
    static constexpr auto kDeclared = std::array{
        core::Setting{"policy", "", "", "", "How a backend is chosen for each request."},
        core::Setting{"choices", "1", "100", "backends",
                      "Number of backends sampled at random; the one with the fewest open requests "
                      "is picked."},
        core::Setting{"bound", "1", "100", "",
                      "bounded_hash: maximum load of a backend, as a multiple of its fair share."},
        core::Setting{"virtual_nodes", "1", "1024", "points",
                      "bounded_hash: ring points per backend."}};
  };

  explicit Balancer(const Settings& settings)
      : settings_(settings), ring_(settings.virtual_nodes) {}

  void set(const Settings&);
  void add_backend(Backend);  // Starts eligible. A returning backend keeps its open requests.
  void remove_backend(core::NodeId);
  void set_eligible(core::NodeId, bool);
  void set_weight(core::NodeId, double);

  // `hash` is of the client's address or the key; the hashing policies use nothing else. `but`:
  // backends to exclude from this pick.
  core::NodeId pick(core::Rng&, std::uint64_t hash, std::span<const core::NodeId> but = {});
  void begin(core::NodeId);
  void end(core::NodeId);  // Also works for a backend that has left.

  const Settings& settings() const { return settings_; }
  std::uint32_t open_requests(core::NodeId) const;  // Also works for a backend that has left.
  bool has(core::NodeId) const;
  bool is_eligible(core::NodeId) const;
  std::size_t size() const { return members_.size(); }
  std::size_t eligible_count() const { return eligible_.size(); }

  friend bool operator==(const Balancer&, const Balancer&) = default;

 private:
  using Index = BackendIndex;  // Of members_.
  struct Member {
    Backend backend;
    std::uint32_t open = 0;
    bool eligible = true;
    friend bool operator==(const Member&, const Member&) = default;
  };
  // The eligible backends minus those excluded from this pick, indexed from 0.
  struct CandidateSet {
    const std::vector<Index>& eligible;
    std::vector<Index> barred;  // Sorted; all are eligible.
    std::size_t size() const { return eligible.size() - barred.size(); }
    bool excludes(Index) const;
    Index operator[](std::size_t number) const;
  };

  Index index_of(core::NodeId) const;  // Lower bound by ID.
  Member* find(core::NodeId);
  const Member* find(core::NodeId) const;
  // Removes and returns all credits, in member order.
  std::vector<std::int64_t> take_credits();
  void membership_changed(const std::vector<std::int64_t>& savings);
  void eligibility_changed();
  // Adds it to the policy's ordering, if there is one.
  void add_to_queue(Index, std::int64_t saved);
  void remove_from_queue(Index);
  void load_changed(Index);
  Index after_last_pick() const;  // The position after the last pick.
  bool is_less_loaded(const Member&, const Member&) const;

  Index pick_round_robin(const CandidateSet&) const;
  Index pick_weighted(const CandidateSet&);
  Index pick_least_loaded(const CandidateSet&);
  Index pick_best_of_n(core::Rng&, const CandidateSet&) const;
  Index pick_hashed(std::uint64_t hash, const CandidateSet&) const;
  Index pick_bounded_load(std::uint64_t hash, const CandidateSet&) const;

  Settings settings_;
  std::vector<Member> members_;      // Sorted by ID.
  std::vector<Index> eligible_;      // In order.
  double weights_ = 0;               // Sum over the eligible backends.
  std::uint64_t open_eligible_ = 0;  // Requests open at eligible backends.
  core::NodeId last_ = core::kNobody;
  CreditQueue savings_;        // Eligible backends; weighted_round_robin only.
  LeastLoadedQueue fullness_;  // Eligible backends; least_connections only.
  // Requests still open at backends that have left.
  std::map<core::NodeId, std::uint32_t> removed_backends_;
  partitioning::Ring ring_;      // All backends; bounded_hash only.
  std::vector<Index> of_point_;  // The owner of each ring point.
};

}  // namespace balancing
