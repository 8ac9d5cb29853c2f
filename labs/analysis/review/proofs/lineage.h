// Where the keys and values of a system's writes come from, and where they go.
#pragma once
#include "labs/analysis/review/blind_spots/blind_spots.h"

namespace review {

using Steps = std::vector<const DataUse*>;

// Each use that is passed to it must be one of its own.
class Lineage {
 public:
  explicit Lineage(const world::System& system);
  // One for each read that a `{result}` may come from. A proof must hold in all of them.
  static std::vector<Lineage> variants(const world::System& system);

  const world::System& system() const { return system_; }
  // With every undo. A key that a scan has returned has the prefix of that scan.
  const DataUses& uses() const { return uses_; }
  template <class Predicate>
  Steps all(const Predicate& is_wanted) const {
    Steps found;
    for (const DataUse& use : uses_)
      if (is_wanted(use)) found.push_back(&use);
    return found;
  }

  Steps writes_to(const DataUse& use) const;  // Those that can touch its key.
  Steps way_to(const DataUse& use) const;     // The calls and messages that lead to it, and itself.
  const DataUse* scan_behind(const DataUse& use) const;  // That has returned its `{item}`, or null.
  const DataUse* source_of(const DataUse& use) const;    // The read of its value, or null.
  // The calls, messages and writes that get what it has read. All that follows a scan may be work on its
  // rows.
  Steps work_on(const DataUse& read) const;

  // The writes whose values this put or delete can take, and that nothing else keeps.
  Steps victims_of(const DataUse& step) const;
  // The `expect` for its key in its own transaction. Null if it takes any value.
  const DataUse* check_of(const DataUse& write) const;
  bool expects_result_of(const DataUse& write, const DataUse& read) const;

  // All calls of a fan-out have the same `{id}`.
  bool tells_items_apart(const DataUse& use) const;
  // Its key belongs to one request, or is made of the key of such a row.
  bool is_private(const DataUse& use) const;
  // It makes a key's new value of the old one, which it may have read from a copy.
  bool rewrites(const DataUse& write) const;
  bool is_cleared_by_its_request(const DataUse& read) const;
  // An earlier write of its request, which keeps the same data for at least as long. Null if there is none.
  const DataUse* original_of(const DataUse& write) const;
  // It can be computed again: it has an original, or its timer takes nothing away.
  bool is_derived(const DataUse& write) const;
  // In its key or its value. The `or` of any later step replaces a result too.
  bool may_get_fallback(const DataUse& step, std::string DataUse::*part) const;
  // That step gets the store's current value, and never one of a fallback, a cache or a replica.
  bool is_reliable(const DataUse& read, const DataUse& step) const;
  // Both can run a second time for the same data: in a retry, a second delivery or another node's timer.
  bool can_repeat(const DataUse& one, const DataUse& other) const;

 private:
  const world::System& system_;
  DataUses uses_;
};

inline bool overwrites(const DataUse& use) {
  return use.function == core::Function::put || use.function == core::Function::del;
}
// It deletes its key, or leaves only a marker there, such as `ordered-{id}`.
bool clears(const DataUse& use);
bool is_undo(const DataUse& use);
bool is_check(
    const DataUse& use);  // It ends its handler early, unless its key has the right value.
bool is_isolated(
    const DataUse& use);  // What its transaction reads and then writes cannot change meanwhile.
bool is_atomic_with(const DataUse& one, const DataUse& other);
// `later` waits for it, or gets the message that it has caused.
bool happens_before(const DataUse& use, const DataUse& later);
// The hops that lead to this use once its way has parted from that of the other.
std::span<const Hop> own_hops(const DataUse& use, const DataUse& other);
bool mentions_any(std::string_view text, std::initializer_list<std::string_view> placeholders);
// Each placeholder of `text` is in `other` too.
bool follows_from(const std::string& text, const std::string& other);
// Likewise for their keys. But `{second}` and `{shard}` have the same value only within one handler, and a
// number must come from the same `add`.
bool key_follows_from(const DataUse& use, const DataUse& other);
std::string name_of_key(const DataUse& use);          // For a sentence.
std::string describe_overwrite(const DataUse& step);  // "deletes `cart:{key}`"

}  // namespace review
