#include "labs/analysis/review/blind_spots/isolation.h"

#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// The nodes of a timer share the key of a tick, but those that fail to create it do nothing at all.
bool is_private(const DataUse& use) {
  return use.has_private_key() || (use.function == core::Function::create &&
                                   use.timing == DataUse::Timing::timer && use.has_new_keys());
}

// Its order among other requests makes a difference to one of them. Two that only add do not conflict.
bool conflicts(const DataUses& uses, const DataUse& use) {
  return !use.is_volatile() && std::ranges::any_of(uses, [&](const DataUse& other) {
    const bool are_private = is_private(use) && is_private(other);
    return !are_private && other.meets(use) &&
           ((use.depends_on_value() && other.writes()) ||
            (use.writes() && other.depends_on_value()));
  });
}

bool is_same_step(const DataUse& use, const DataUse& other) {
  return use.request == other.request && use.path.back().id == other.path.back().id;
}

// The message whose handler has led to that use. 0 if there is none.
std::size_t last_message(const DataUse& use) {
  const auto sent =
      std::find_if_not(use.path.rbegin(), use.path.rend(), std::mem_fn(&Hop::is_awaited));
  return sent == use.path.rend() ? 0 : sent->id;
}

// One is a call, and the other is part of what serves that call.
bool is_nested(const DataUse& use, const DataUse& other) {
  return use.shared_hops(other) == std::min(use.path.size(), other.path.size());
}

// Under snapshot isolation, each anomaly has a transaction that writes, and that reads a key which it
// leaves to others (Fekete et al., Making Snapshot Isolation Serializable, 2005).
bool can_skew(const DataUses& uses, const DataUse& read) {
  bool writes = false;
  for (const DataUse& other : uses) {
    if (!other.writes() || !is_same_step(read, other)) continue;
    if (other.key == read.key && !read.searches()) return false;
    writes = true;
  }
  return writes;
}

std::optional<BlindSpot> weak_transaction(const DataUses& uses, const DataUse& read) {
  const core::ConsistencyModes& modes = read.store->kind->descriptor.consistency;
  const bool has_no_snapshot = has_any_setting(*read.store, modes.without_snapshots);
  if (!has_no_snapshot && !has_any_setting(*read.store, modes.write_skew)) return std::nullopt;
  const bool does_more = std::ranges::any_of(
      uses, [&](const DataUse& other) { return &other != &read && is_same_step(read, other); });
  if (!(has_no_snapshot ? does_more : can_skew(uses, read))) return std::nullopt;
  return spot_at(read,
                 "relies on what a transaction has read from " + wording::group(read.key) +
                     ", and " + wording::group(read.store->name) +
                     " lets another one change that before the commit",
                 "Make its isolation serializable.");
}

std::optional<BlindSpot> separate_steps(const DataUses& uses, const DataUse& first) {
  if (first.action.each && mentions(first.key, "{item}"))
    return spot_at(first,
                   "uses each " + wording::group(first.key) +
                       " in a call of its own, and another request can come between them",
                   "Use one transaction for all.");
  const auto is_elsewhere = [&](const DataUse& second) {
    return second.key != first.key ||
           (!second.has_same_store(first) && !second.is_volatile() &&
            first.store->kind->has_local_store && second.store->kind->has_local_store);
  };
  for (const DataUse& second : uses)
    if (second.request == first.request && last_message(second) == last_message(first) &&
        is_elsewhere(second) && !is_nested(first, second) && conflicts(uses, second))
      return spot_at(first,
                     "uses " + wording::group(first.key) + " and " + wording::group(second.key) +
                         " in separate steps, and another request can come between them",
                     "Use one transaction for both.");
  return std::nullopt;
}

// They are joined by `&`.
bool runs_beside(const DataUse& use, const DataUse& other) {
  const std::size_t fork = use.shared_hops(other);
  return use.request == other.request && !is_nested(use, other) && use.path[fork].is_of_handler &&
         use.path[fork].step == other.path[fork].step && !use.path[fork].is_undo &&
         !other.path[fork].is_undo;
}

// It checks the key again. If it builds on the earlier result, only a check for that very value will do.
bool checks_again(const DataUses& uses, const DataUse& use) {
  const auto expects_result = [&](const DataUse& check) {
    return is_same_step(check, use) && check.key == use.key && check.expected == "{result}";
  };
  return use.checks_own_key && (!use.is_in_transaction() || !mentions(use.value, "{result}") ||
                                std::ranges::any_of(uses, expects_result));
}

// A lock does not join the two steps, since its holder may pause. Nor does a fence, which stops the old
// holder only once the new one has written.
std::optional<BlindSpot> same_key_twice(const DataUses& uses, const DataUse& first) {
  const auto looks_at_it = [&](const DataUse& other) {
    return other.depends_on_value() && other.meets(first);
  };
  if (!(first.reads() || first.writes()) || std::ranges::none_of(uses, looks_at_it))
    return std::nullopt;
  const auto fans_out = [](const Hop& hop) { return hop.is_manifold && !hop.is_undo; };
  if (first.writes() && !first.is_sent_as_message() && first.timing == DataUse::Timing::awaited &&
      std::ranges::any_of(first.path, fans_out) && !first.has_private_key() &&
      !mentions_any(first.key, {"{item}", "{result}", "{shard}"}))
    return spot_at(first,
                   "changes " + wording::group(first.key) +
                       " once for each item, and another request can come between them",
                   "Change it in one step.");
  for (const DataUse& second : uses) {
    if (!(first.precedes(second) || runs_beside(first, second)) ||
        last_message(second) != last_message(first) || !second.meets(first) ||
        second.has_private_key() || !(first.writes() || second.writes()) ||
        (first.reads() && checks_again(uses, second)))
      continue;
    const bool is_passed_on = second.source && &uses[*second.source] == &first &&
                              (second.is_conditional || mentions(second.value, "{result}"));
    if (first.reads() && !first.is_answer && !first.expected && !first.required && !is_passed_on)
      continue;
    return spot_at(first,
                   "uses " + wording::group(first.key) +
                       " in two steps, and another request can come between them",
                   "Use one transaction for both.");
  }
  return std::nullopt;
}

}  // namespace

std::optional<BlindSpot> gap_in_isolation(const world::System& system, Consistency required) {
  if (required < Consistency::linearizable) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    if (use.is_volatile() || std::ranges::none_of(use.path, &Hop::is_of_handler)) continue;
    if (auto spot = same_key_twice(uses, use)) return spot;
    if (required != Consistency::serializable || !conflicts(uses, use)) continue;
    if (auto spot = use.reads() ? weak_transaction(uses, use) : std::nullopt) return spot;
    if (auto spot = separate_steps(uses, use)) return spot;
  }
  return std::nullopt;
}

std::optional<BlindSpot> visible_refusal(const world::System& system, Consistency required) {
  if (required < Consistency::linearizable) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& count : uses) {
    const auto shows_it = [&](const DataUse& read) {
      return read.shapes_answer && read.meets(count);
    };
    if (count.action.limit && std::ranges::any_of(uses, shows_it))
      return spot_at(count,
                     "also counts the requests that it refuses in " + wording::group(count.key) +
                         ", and users read that",
                     "Take from a stock with `require`, in a transaction.");
  }
  return std::nullopt;
}

}  // namespace review
