// One interface for whichever policy the settings select. It uses a variant instead of virtual
// functions so that a cache is a value: copying a world copies its caches with their policy state.
#pragma once
#include <utility>
#include <variant>

#include "mechanisms/caching/policies/arc.h"
#include "mechanisms/caching/policies/clock.h"
#include "mechanisms/caching/policies/fifo.h"
#include "mechanisms/caching/policies/lfu.h"
#include "mechanisms/caching/policies/lru.h"
#include "mechanisms/caching/policies/s3_fifo.h"
#include "mechanisms/caching/policies/sieve.h"
#include "mechanisms/caching/policies/tiny_lfu.h"

namespace caching {

class ReplacementPolicy {
 public:
  // In the order of enum Policy.
  using PolicyVariant = std::variant<Fifo, Clock, Lru, Lfu, Arc, S3Fifo, Sieve, WTinyLfu>;

  explicit ReplacementPolicy(const CacheSettings& settings)
      : any_(make_policy(settings,
                         std::make_index_sequence<std::variant_size_v<PolicyVariant>>{})) {}

  void before_insert(Slab& slab, const IncomingEntry& arrival) {
    with_policy([&](auto& policy) { policy.before_insert(slab, arrival); });
  }
  void on_insert(Slab& slab, Slot at) {
    with_policy([&](auto& policy) { policy.on_insert(slab, at); });
  }
  void on_hit(Slab& slab, Slot at) {
    with_policy([&](auto& policy) { policy.on_hit(slab, at); });
  }
  void on_remove(Slab& slab, Slot at) {
    with_policy([&](auto& policy) { policy.on_remove(slab, at); });
  }
  Slot victim(Slab& slab) {
    Slot found = kNoSlot;
    with_policy([&](auto& policy) { found = policy.victim(slab); });
    return found;
  }
  Slot next(const Slab& slab) {
    Slot found = kNoSlot;
    with_policy([&](auto& policy) { found = policy.next(slab); });
    return found;
  }
  void reconfigure(const CacheSettings& settings) {
    with_policy([&](auto& policy) { policy.reconfigure(settings); });
  }
  std::size_t memory_usage() const {
    return std::visit([](const auto& policy) { return policy.memory_usage(); }, any_);
  }
  const PolicyVariant& policy_variant() const { return any_; }
  friend bool operator==(const ReplacementPolicy&, const ReplacementPolicy&) = default;

 private:
  template <std::size_t... I>
  static PolicyVariant make_policy(const CacheSettings& settings, std::index_sequence<I...>) {
    PolicyVariant any(std::in_place_index<0>, settings);
    (void)((static_cast<std::size_t>(settings.policy) == I && (any.emplace<I>(settings), true)) ||
           ...);
    return any;
  }
  // A switch can be inlined, whereas std::visit uses a function pointer table for larger variants.
  template <class Ask>
  void with_policy(const Ask& action) {
    switch (any_.index()) {
      case 0:
        return action(*std::get_if<0>(&any_));
      case 1:
        return action(*std::get_if<1>(&any_));
      case 2:
        return action(*std::get_if<2>(&any_));
      case 3:
        return action(*std::get_if<3>(&any_));
      case 4:
        return action(*std::get_if<4>(&any_));
      case 5:
        return action(*std::get_if<5>(&any_));
      case 6:
        return action(*std::get_if<6>(&any_));
      default:
        return action(*std::get_if<7>(&any_));
    }
  }

  PolicyVariant any_;
};

}  // namespace caching
