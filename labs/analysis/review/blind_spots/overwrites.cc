#include "labs/analysis/review/blind_spots/overwrites.h"

#include <algorithm>

#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

// --- Steps that clear a key.

// It leaves nothing there, or only a marker such as `ordered-{id}`.
bool clears(const DataUse& use) {
  const auto is_in_value = [&](std::string_view data) { return mentions(use.value, data); };
  constexpr std::string_view kData[] = {"{value}", "{result}", "{item}", kNewNumber};
  return use.step.position > 0 && !use.is_volatile() &&
         (use.function == Function::del ||
          (use.function == Function::put && std::ranges::none_of(kData, is_in_value)));
}

bool is_users_write(const DataUse& use) {
  return is_users(*use.origin) && use.writes() && use.function != Function::del &&
         !use.action.limit;
}

// It is a step of a handler that the other one's request passes on its way.
bool is_on_way_to(const DataUse& step, const DataUse& other) {
  return step.request == other.request && step.shared_hops(other) + 1 >= step.path.size();
}

// The steps that pass on what this request has read from the key that it clears. All that follows a
// scan may be work on its rows.
std::vector<const DataUse*> copies_before(const DataUses& uses, const DataUse& removal) {
  std::vector<const DataUse*> copies;
  for (const DataUse& read : uses) {
    if (read.request != removal.request || !read.reads() || !read.meets(removal) ||
        removal.precedes(read))
      continue;
    for (const DataUse& copy : uses) {
      const bool is_work = copy.function == Function::call
                               ? copy.step.position > 0
                               : copy.has_effect() && copy.function != Function::del;
      const bool has_value = copy.source && uses[*copy.source].is_returned_with(read) &&
                             mentions(copy.value + copy.key, "{result}");
      const bool has_rows =
          read.searches() && mentions(removal.key, "{item}") && read.precedes(copy);
      if (is_work && !copy.is_volatile() && (has_value || has_rows) && &copy != &removal &&
          (is_on_way_to(copy, read) || is_on_way_to(copy, removal)))
        copies.push_back(&copy);
    }
  }
  return copies;
}

// Until its copy is confirmed, that value is only in the memory of one node.
bool clears_before_copying(const DataUses& uses, const DataUse& removal) {
  return clears(removal) &&
         std::ranges::any_of(copies_before(uses, removal), [&](const DataUse* copy) {
           return copy->shared_hops(removal) < copy->path.size() && !copy->precedes(removal);
         });
}

// It moves a value elsewhere, while users go on writing to its key.
bool clears_more_than_copied(const DataUses& uses, const DataUse& removal) {
  const auto is_earlier = [&](const DataUse* copy) {
    return !copy->source || uses[*copy->source].step != removal.step;
  };
  const auto changes_it = [&](const DataUse& write) {
    return is_users_write(write) && write.step != removal.step && !write.has_private_key() &&
           write.function != Function::create && write.meets(removal);
  };
  return clears(removal) && !removal.is_key_guarded() &&
         std::ranges::any_of(copies_before(uses, removal), is_earlier) &&
         std::ranges::any_of(uses, changes_it);
}

// Each node runs the timer of that step, and none has claimed the tick before.
bool runs_on_several_nodes(const DataUses& uses, const DataUse& step) {
  return step.timing == Timing::timer && step.origin->count > 1 &&
         std::ranges::none_of(uses, [&](const DataUse& claim) {
           return claim.function == Function::create && mentions(claim.key, "{tick}") &&
                  claim.precedes(step);
         });
}

// Once the original is gone, a second attempt reads nothing, and stores that over the copy.
bool lets_retry_copy_nothing(const world::System& system, const DataUses& uses,
                             const DataUse& removal) {
  const auto is_overwritten = [&](const DataUse* copy) {
    if (copy->function != Function::put || !copy->source || copy->is_conditional ||
        copy->is_guarded() || copy->is_marked() || mentions(copy->key, "{result}"))
      return false;
    const DataUse& read = uses[*copy->source];
    if (read.function != Function::get || read.required || read.expected) return false;
    // A second scan would not find that row, but a message about it comes again.
    if (mentions(read.key, "{item}") && !read.is_sent_as_message()) return false;
    const auto shared = std::span(read.path).first(read.shared_hops(removal));
    return !repeats_of(system, {shared.begin(), shared.end()}).empty() ||
           (runs_on_several_nodes(uses, read) && !copy->has_private_key());
  };
  return clears(removal) && std::ranges::any_of(copies_before(uses, removal), is_overwritten);
}

// In between, the key has neither its old value nor its new one.
bool clears_before_writing(const DataUses& uses, const DataUse& removal) {
  const auto refills_it = [&](const DataUse& write) {
    return write.request == removal.request && write.step != removal.step && write.writes() &&
           write.has_same_store(removal) && write.key == removal.key && !write.precedes(removal) &&
           write.function != Function::del &&
           (removal.function == Function::del || mentions(write.value, "{"));
  };
  const auto saves_there = [&](const DataUse& write) {
    return is_users_write(write) && write.meets(removal);
  };
  return clears(removal) && !removal.has_private_key() && std::ranges::any_of(uses, refills_it) &&
         std::ranges::any_of(uses, saves_there);
}

// One scan finds the rows to process, and another one those to delete. Rows may have come between the two.
bool deletes_unseen_rows(const DataUses& uses, const DataUse& removal) {
  if (removal.function != Function::del || removal.is_volatile() || removal.key != "{item}" ||
      !removal.source || !uses[*removal.source].searches())
    return false;
  const DataUse& sweep = uses[*removal.source];
  const auto is_processed = [&](const DataUse& scan) {
    return std::ranges::any_of(uses, [&](const DataUse& work) {
      return work.has_effect() && work.function != Function::del && scan.precedes(work) &&
             std::none_of(&scan + 1, &work, [&](const DataUse& later) {
               return later.searches() && later.meets(scan);
             });
    });
  };
  return !is_processed(sweep) && std::ranges::any_of(uses, [&](const DataUse& scan) {
    return scan.searches() && scan.timing != Timing::awaited && scan.meets(sweep) &&
           is_processed(scan);
  });
}

// --- Steps that replace a value.

bool is_undo(const DataUse& use) {
  return std::ranges::any_of(use.path,
                             [](const Hop& hop) { return hop.is_manifold && !hop.is_awaited; });
}

// The attempts of one request share its keys, and the undo of the first may come after the second.
bool undoes_later_attempt(const world::System& system, const DataUse& write) {
  return is_undo(write) && !mentions(write.key, kNewNumber) &&
         !repeats_of(system, {write.path.begin(), write.path.end() - 1}).empty();
}

// A handler wipes out what another request has saved, when it takes back
// its own write or when it takes the key for empty.
bool wipes_out_others(const world::System& system, const DataUses& uses, const DataUse& write) {
  if ((write.function != Function::put && write.function != Function::del) || write.is_volatile() ||
      (write.has_private_key() && !undoes_later_attempt(system, write)) || write.is_key_guarded() ||
      write.action.fenced)
    return false;
  const bool follows_own_read = std::any_of(uses.data(), &write, [&](const DataUse& read) {
    return read.request == write.request && read.reads() && read.meets(write);
  });
  const bool writes_default = write.function == Function::put && follows_own_read &&
                              write.action.is_conditional() && write.action.uses_result() &&
                              !mentions(write.value, "{");
  return (writes_default || is_undo(write)) && std::ranges::any_of(uses, [&](const DataUse& saved) {
           return &saved != &write && saved.writes() && saved.meets(write) &&
                  is_users(*saved.origin) &&
                  (is_undo(write) || mentions(saved.value, "{value}") ||
                   saved.function == Function::add);
         });
}

// It writes back what it has read, but a fallback, a condition or a cache may have stood in for the store.
bool builds_on_substitute(const DataUses& uses, const DataUse& write) {
  if (write.function != Function::put || write.is_volatile() || write.has_private_key() ||
      write.is_key_guarded() || !write.source || !mentions(write.value, "{result}"))
    return false;
  const DataUse& read = uses[*write.source];
  return read.meets(write) &&
         (!read.action.via.empty() ||
          std::ranges::any_of(std::span(read.path).subspan(read.shared_hops(write)),
                              &Hop::is_optional));
}

// Nothing takes that counter back: no failover, no eviction, no reset and no undo.
bool only_rises(const DataUses& uses, const DataUse& count) {
  return !count.is_volatile() && guarantees(*count.store, core::Property::linearizable) &&
         std::ranges::all_of(uses, [&](const DataUse& write) {
           return !write.writes() || !write.meets(count) ||
                  (write.function == Function::add && write.amount() >= 0);
         });
}

// Its key is that of a row which exists already.
bool looks_up_key(const DataUse& use) {
  return mentions(use.key, "{result}") || mentions(use.key, "{item}");
}

// Tokens rise for each lock by itself, and two locks can give the same one.
bool is_numbered_by_token(const DataUse& write) {
  return write.function == Function::put && !write.is_volatile() && !write.is_key_guarded() &&
         write.has_private_key() &&
         !DataUse{.key = strings::replace_all(write.key, "{token}", "")}.has_private_key();
}

// The counter that numbers these rows, if two of them can get the same number. Otherwise null.
const DataUse* unreliable_counter(const DataUses& uses, const DataUse& write) {
  const DataUse unnumbered{.key = strings::replace_all(write.key, kNewNumber, "")};
  if (write.function != Function::put || write.is_volatile() || write.is_key_guarded() ||
      unnumbered.has_private_key())
    return nullptr;
  for (const DataUse& count : uses)
    if (count.function == Function::add && count.request == write.request && write.source &&
        mentions(write.key, "{result}") && count.meets(uses[*write.source]))
      return &count;
  if (!write.counter || !mentions(write.key, kNewNumber) || mentions(write.key, kIdOfChange))
    return nullptr;
  const DataUse& count = uses[*write.counter];
  const auto splits_only_counter = [&](std::string_view placeholder) {
    return mentions(count.key, placeholder) && !mentions(write.key, placeholder);
  };
  const auto has_other_numbers = [&](const DataUse& rival) {
    return sets_value(rival.function) && rival.meets(write) && !looks_up_key(rival) &&
           !(rival.counter && mentions(rival.key, kNewNumber) &&
             uses[*rival.counter].has_same_store(count) && uses[*rival.counter].key == count.key);
  };
  return only_rises(uses, count) && count.amount() > 0 &&
                 count.store->cells <= write.store->cells &&
                 std::ranges::none_of(uses, has_other_numbers) &&
                 std::ranges::none_of(handlers::kPlaceholders, splits_only_counter)
             ? nullptr
             : &count;
}

// Its store lets two nodes change a key at once, and then keeps the change of only one.
bool may_not_be_merged(const DataUse& write) {
  if (write.is_volatile() || write.store->copies() == 1 || write.has_private_key()) return false;
  const core::ConsistencyModes& modes = write.store->kind->descriptor.consistency;
  return (write.function == Function::add &&
          has_any_setting(*write.store, modes.without_counters)) ||
         (write.function == Function::insert && has_any_setting(*write.store, modes.without_sets));
}

// The message may wait for any time, and others change the key meanwhile.
bool writes_back_through_message(const DataUses& uses, const DataUse& write) {
  if (write.function != Function::put || write.is_volatile() || write.has_private_key() ||
      write.is_key_guarded() || !write.source || !mentions(write.value, "{result}"))
    return false;
  const DataUse& read = uses[*write.source];
  return read.meets(write) &&
         !std::ranges::all_of(std::span(write.path).subspan(write.shared_hops(read)),
                              &Hop::is_awaited);
}

// The brokers and topics on its way.
std::vector<std::pair<const world::Group*, std::string>> topics_of(const DataUse& use) {
  std::vector<std::pair<const world::Group*, std::string>> topics;
  for (const Hop& hop : use.path)
    if (hop.caller->contract.offer.is_topic()) topics.emplace_back(hop.caller, hop.request);
  return topics;
}

// A queue hands out the next message while an earlier one waits for its second delivery, and even a log keeps
// no order between two topics. If the request has stored its value elsewhere too, that only leaves a stale copy.
bool overwrites_only_copy_late(const DataUses& uses, const DataUse& write) {
  const auto is_original = [&](const DataUse& other) {
    return other.request == write.request && other.timing == Timing::awaited && other.writes() &&
           !other.is_volatile();
  };
  const auto differs = [&](const DataUse& other) {
    return is_users_write(other) && other.meets(write) &&
           (!write.arrives_in_order() ||
            (other.timing == Timing::message && topics_of(other) != topics_of(write))) &&
           (other.function != write.function || other.value != write.value ||
            mentions(write.value, "{"));
  };
  return write.timing == Timing::message && !write.is_volatile() &&
         (write.function == Function::put || write.function == Function::del) &&
         !write.has_private_key() && !write.is_key_guarded() &&
         !mentions(write.value, "{result}") && std::ranges::none_of(uses, is_original) &&
         std::ranges::any_of(uses, differs);
}

// --- Steps that nobody waits for.

bool saves_users_value(const DataUse& use) {
  return is_users_write(use) && !use.is_volatile() && mentions(use.value, "{value}");
}

// No user has asked for it at that moment. It is harmless only if it repairs a copy from its original.
bool overwrites_users_value(const DataUses& uses, const DataUse& write) {
  if (write.function != Function::put || write.timing == Timing::awaited || write.is_volatile() ||
      write.is_key_guarded() || write.action.fenced)
    return false;
  return std::ranges::any_of(uses, [&](const DataUse& saved) {
    const auto is_original = [&](const DataUse& other) {
      return other.request == saved.request && saves_users_value(other) && write.source &&
             mentions(write.value, "{result}") && other.meets(uses[*write.source]) &&
             !other.meets(saved);
    };
    return saves_users_value(saved) && saved.timing == Timing::awaited &&
           saved.request != write.request && saved.meets(write) &&
           std::ranges::none_of(uses, is_original);
  });
}

// A message says where its value is, and its subscriber keeps each such value. Null if this is no such copy.
const DataUse* fetched_value(const DataUses& uses, const DataUse& copy) {
  if (copy.timing != Timing::message || !copy.has_effect() || copy.is_volatile() || !copy.source ||
      !mentions(copy.value, "{result}") || !(copy.has_private_key() || copy.extends()))
    return nullptr;
  const DataUse& read = uses[*copy.source];
  // A request that saves no value of its own is there to pass on that of an earlier one.
  const bool brings_value = std::ranges::any_of(uses, [&](const DataUse& own) {
    return own.request == read.request && saves_users_value(own);
  });
  const auto is_fetched = [&](const DataUse& saved) {
    return (saved.request == read.request || !brings_value) && saves_users_value(saved) &&
           saved.meets(read);
  };
  return read.timing == Timing::message && std::ranges::any_of(uses, is_fetched) ? &read : nullptr;
}

// A message can wait for any time. This is the subscriber's read that such a step can forestall, or null.
const DataUse* pending_read(const DataUses& uses, const DataUse& write) {
  const bool is_sweep = write.timing == Timing::timer && write.function == Function::del;
  if (!is_sweep && (write.function != Function::put || write.has_private_key())) return nullptr;
  for (const DataUse& copy : uses)
    if (const DataUse* const read = fetched_value(uses, copy);
        read != nullptr && read->meets(write) && !read->precedes(write))
      return read;
  return nullptr;
}

// The value travels by another way than the message, such as a second subscriber or a replica.
bool may_copy_nothing(const world::System& system, const DataUses& uses, const DataUse& copy) {
  const DataUse* const read = fetched_value(uses, copy);
  const auto comes_first = [&](const DataUse& saved) {
    return saves_users_value(saved) && saved.meets(*read) &&
           (saved.precedes(*read) || saved.shared_hops(*read) == saved.path.size());
  };
  const auto is_sent_along = [&](const DataUse& saved) {
    return saved.request == copy.request && saves_users_value(saved);
  };
  return read != nullptr && std::ranges::any_of(uses, is_sent_along) &&
         (std::ranges::none_of(uses, comes_first) ||
          (read->action.via.empty() && !is_fresh(system, uses, *read)));
}

std::optional<BlindSpot> harm_of_clearing(const world::System& system, const DataUses& uses,
                                          const DataUse& use) {
  const std::string does = (use.function == Function::del ? "deletes " : "resets ") +
                           (use.key == "{item}" ? "a scanned row" : wording::group(use.key));
  if (clears_before_copying(uses, use))
    return spot_at(use,
                   does + " before it has stored the copy, so a crash between the two loses it",
                   "Do that last, in a step of its own.");
  if (clears_before_writing(uses, use))
    return spot_at(
        use,
        does + " before it writes the new value, so it has neither for a while, or after a crash",
        "Write only the new value.");
  if (deletes_unseen_rows(uses, use))
    return spot_at(use, "deletes rows that have come since the scan that processes them",
                   "Delete only the rows of that scan.");
  if (clears_more_than_copied(uses, use))
    return spot_at(
        use, does + " with whatever was written since it made the copy",
        "Give each write a key of its own, or clear it in a transaction that expects that value.");
  if (lets_retry_copy_nothing(system, uses, use))
    return spot_at(use,
                   does + ", so a second attempt finds nothing there and stores that over the copy",
                   "Store the copy with `create`.");
  return std::nullopt;
}

std::optional<BlindSpot> harm_in_background(const world::System& system, const DataUses& uses,
                                            const DataUse& use) {
  const std::string key = wording::group(use.key);
  if (writes_back_through_message(uses, use))
    return spot_at(use,
                   "overwrites " + key + " with a value that was read before its message was sent",
                   "Send only the change, and apply it with `append`, `insert` or `add`.");
  if (overwrites_only_copy_late(uses, use))
    return spot_at(use,
                   "overwrites a newer " + key + " if an old message comes again or comes late",
                   "Send all its changes through one topic of a log, which keeps the messages of a "
                   "key in order.");
  if (overwrites_users_value(uses, use))
    return spot_at(use, "overwrites " + key + " in the background, whatever a user has saved there",
                   "Use `create`, or a transaction that expects the old value.");
  if (const DataUse* const read = pending_read(uses, use))
    return spot_at(use,
                   "can change " + wording::group(read->key) + " before " +
                       wording::group(read->service->name) + " has read it for its message",
                   "Give each value a key of its own, and let only that subscriber delete it.");
  if (may_copy_nothing(system, uses, use))
    return spot_at(use,
                   "may read " + wording::group(uses[*use.source].key) +
                       " before it has arrived, and then stores nothing in " + key,
                   "Send the value in the message, or read it where it was confirmed.");
  return std::nullopt;
}

std::optional<BlindSpot> harm_of(const world::System& system, const DataUses& uses,
                                 const DataUse& use) {
  const std::string key = wording::group(use.key);
  if (builds_on_substitute(uses, use))
    return spot_at(use, "overwrites " + key + " even if its old value has not come from the store",
                   "Read it without a fallback or a cache, or use `append`.");
  if (wipes_out_others(system, uses, use))
    return spot_at(use, "can wipe out what another request or attempt has saved in " + key,
                   is_undo(use) ? "Write it last, so that it needs no `undo`."
                                : "Write a default with `create`.");
  if (const DataUse* const count = unreliable_counter(uses, use))
    return spot_at(use,
                   "can get the same number twice from " + wording::group(count->key) +
                       " or another source, and then overwrites the row of another request",
                   "Use `{id}`, or number all those rows with one `add` to a linearizable store.");
  if (is_numbered_by_token(use))
    return spot_at(use, "overwrites the row of another request if two locks give the same token",
                   "Use `{id}` in its key.");
  if (may_not_be_merged(use))
    return spot_at(use,
                   "changes " + key + ", and " + wording::group(use.store->name) +
                       " keeps only one of two concurrent changes",
                   "Let that store merge them.");
  if (auto harm = harm_in_background(system, uses, use)) return harm;
  return is_undo(use) ? std::nullopt : harm_of_clearing(system, uses, use);
}

}  // namespace

std::vector<BlindSpot> harmful_overwrites(const world::System& system) {
  const DataUses uses = trace_possible_data(system);
  std::vector<BlindSpot> spots;
  for (const DataUse& use : uses)
    if (const auto harm = harm_of(system, uses, use)) spots.push_back(*harm);
  return spots;
}

std::optional<BlindSpot> visible_overwrite(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_possible_data(system);
  for (const DataUse& use : uses) {
    const auto shows_it = [&](const DataUse& read) { return read.is_answer && read.meets(use); };
    if (!use.writes() || std::ranges::none_of(uses, shows_it)) continue;
    if (auto harm = harm_of(system, uses, use)) return harm;
  }
  return std::nullopt;
}

}  // namespace review
