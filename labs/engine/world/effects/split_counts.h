// Two stores, or the cells of one, may each sell ten of the same ten seats. No copy of `sold` is then above its
// bound, but their sum is.
//
// A store that only mirrors another must not be added to it. So a store counts only as long as each of its
// additions is the first that a user's request makes.
#pragma once
#include <map>

#include "labs/engine/world/effects/effect_check.h"

namespace world {

class SplitCounts {
 public:
  struct Total {
    std::int64_t sum = 0;
    std::string places{};  // "in `east` and `west`"
  };

  explicit SplitCounts(const System& system);

  void on_request(std::uint64_t id);
  void on_stored(const EffectCheck::Step& step, const std::string& key, std::int64_t number);
  void on_added(const core::ActionFact& fact);
  // Nullopt unless several places count that key apart.
  std::optional<Total> total_of(const std::string& key) const;

 private:
  using Place = std::pair<std::string, std::size_t>;  // A store and one of its cells.
  enum class Role : std::uint8_t { unknown, counts, mirrors };

  std::map<core::NodeId, std::size_t> cells_;                     // Of the nodes that are in one.
  std::map<std::string, std::map<Place, std::int64_t>> numbers_;  // By key.
  std::map<std::string, Role> roles_;                             // Of the stores in `numbers_`.
  // For the first requests of the run: the store in which each has added first, if any.
  std::map<std::uint64_t, std::string> first_stores_;
};

}  // namespace world
