// A system as its proofs see it: a list of steps that each happen at once or not at all, and what is known
// about their order.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/engine/world/groups/groups.h"

namespace review {

// Keys are patterns with placeholders, so each stands for many.
struct StoredKey {
  std::string store, pattern;
  friend auto operator<=>(const StoredKey&, const StoredKey&) = default;

  bool overlaps(const StoredKey& other) const {
    return store == other.store && can_be_same_key(pattern, other.pattern);
  }
};

// A sum of numbers and placeholders, such as `{user}` - 5.
class Amount {
 public:
  Amount() = default;
  explicit Amount(std::string_view text);
  Amount& operator+=(const Amount& other);
  Amount operator-() const;

  std::optional<double> number() const;  // Nullopt if it depends on a placeholder.
  bool is_zero() const { return factors_.empty(); }
  friend bool operator==(const Amount&, const Amount&) = default;

 private:
  std::map<std::string, double> factors_;  // By placeholder, and by "" for the number. None is 0.
};

// What one step does to one key.
struct KeyChange {
  StoredKey key;
  // The step happens only if the key has had this value, or at least this number.
  std::optional<std::string> expected{};
  std::optional<double> required{};
  std::optional<std::string> replacement{};  // Empty if the key is deleted.
  Amount added{};                            // After any replacement.

  bool writes() const { return replacement || !added.is_zero(); }
  std::optional<Amount> difference() const;  // Nullopt if it overwrites an unknown value.
};

// One call of a store, which may be a transaction. Any other call or message is a step without changes.
struct AtomicStep {
  DataUse use;              // The first of its statements.
  std::size_t request = 0;  // As in DataUse, but unique among all versions.
  std::vector<KeyChange> changes{};
  std::size_t checks = 0;  // The conditions that can end its handler.
  // The lengths of those beginnings of its path that can be repeated: by a retry, by a second delivery, or
  // by a fan-out. All that lies behind such a hop runs any number of times, and may stop anywhere.
  std::vector<std::size_t> repeats{};
  // If a broker or a cache on its path may lose the message or the write that starts it.
  std::optional<BlindSpot> loss_on_the_way{};
  // If it may happen although the write that has sent its message is thrown away.
  std::optional<BlindSpot> lost_cause{};

  bool is_of_handler() const;
  // It is confirmed only once its store has it, and that store neither takes it back in a failover, nor
  // hides it from others.
  bool is_final() const;
  const std::string& endpoint() const { return use.path.front().request; }
  // How many hops of their paths are the same.
  std::size_t shared_hops(const AtomicStep& other) const;
  // Whether `later` waits for it, if it runs at all.
  bool precedes(const AtomicStep& later) const;
  bool always_precedes(const AtomicStep& later) const;
};
// Those of one request are adjacent, and in the order of its handlers.
using AtomicSteps = std::vector<AtomicStep>;

AtomicSteps atomic_steps(const std::vector<const world::System*>& versions);

bool may_cover(const world::Rule& rule, const std::string& pattern);
std::vector<const KeyChange*> changes_under(const world::Rule& rule, const AtomicStep& step);
std::optional<double> number_in(const std::string& value);  // An empty one is 0.
bool can_become(const KeyChange& change, const std::string& value);
// Whether `{result}` is that of its own handler. A caller may have passed another one as the request's value.
bool has_one_result(const handlers::Action& action);

// The placeholders that have one value in all steps of a request, and in all its attempts.
inline constexpr std::array<std::string_view, 5> kOfRequest{"{id}", "{key}", "{value}", "{user}",
                                                            "{tenant}"};
std::string without_placeholders(std::string pattern, std::span<const std::string_view> names);

// A mark is a key with the request's `{id}` that a step creates, and that must not have existed. Unless
// something deletes it again, the step then happens at most once for a request. Null if it has none.
const KeyChange* mark_of(const AtomicStep& step);
bool is_permanent(const AtomicSteps& steps, const KeyChange& mark);
bool happens_at_most_once(const AtomicSteps& steps, const AtomicStep& step);

}  // namespace review
