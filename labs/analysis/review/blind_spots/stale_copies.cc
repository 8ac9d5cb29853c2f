#include "labs/analysis/review/blind_spots/stale_copies.h"

#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/quorums.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/proofs/lineage.h"
#include "labs/analysis/review/proofs/order.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/runs/repeats.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

// The writes that this one can undo if its message is late. Rows of one request meet only its own steps. A timer
// that sweeps a set or resets a counter does not mind what comes just before it.
Steps rivals_of_message(const DataUses& uses, const DataUse& write) {
  if (!write.is_delivered() || write.is_volatile()) return {};
  Steps rivals;
  for (const DataUse& other : uses) {
    const bool is_own_step = other.step == write.step && other.key == write.key;
    const bool is_sweep = other.timing == DataUse::Timing::timer && !other.is_sent_as_message() &&
                          write.function != core::Function::put;
    if (can_undo(write, other) && !is_sweep && !is_undo(other) &&
        (is_own_step ? !write.has_private_key() : write.is_rewritten))
      rivals.push_back(&other);
  }
  return rivals;
}

// A write that a user waits for overtakes every message, unless its own message then sets that right.
std::string advice_against_rivals(const DataUses& uses, const DataUse& write, const Steps& rivals) {
  for (const DataUse* const rival : rivals) {
    const auto corrects_it = [&](const DataUse& later) {
      return later.request == rival->request && later.is_sent_as_message() && later.writes() &&
             later.meets(write);
    };
    const bool is_unchecked =
        rival->timing == DataUse::Timing::awaited && std::ranges::none_of(uses, corrects_it);
    if (rival->is_sent_as_message() || is_unchecked)
      if (std::string advice = advice_for_order(uses, write, *rival); !advice.empty())
        return advice;
  }
  return "";
}

// The `{id}` of a change is new each time that the feed sends it, and so it is no use as a mark.
std::string advice_against_late_writes(const DataUse& write, const world::Group& late) {
  if (&late != write.store)
    return late.shard_size() > 1
               ? "Let a timer write it again, or send it only through logs and single nodes."
               : "Let a timer write it again, or let the subscriber write it without calling " +
                     wording::group(late.name) + ".";
  const bool is_of_feed = std::ranges::any_of(write.path, [](const Hop& hop) {
    return hop.caller->kind->has_local_store && !hop.is_awaited;
  });
  return std::string("Its store may commit an attempt after the next one. ") +
         (is_of_feed ? "Keep it in a store that applies writes in order"
                     : "Note each message's `{id}` in the same transaction") +
         ", or let a timer write it again.";
}

// A message that comes again does no harm if it only makes its subscriber read the original.
std::string advice_against_late_messages(const world::System& system, const DataUses& uses,
                                         const DataUse& write) {
  const bool rereads = write.value == "{result}" && write.source &&
                       uses[*write.source].is_sent_as_message() && !write.is_conditional;
  const world::Group* const relay = relay_with_late_messages(system, uses, write);
  if (relay == nullptr || rereads) return "";
  return "A node of " + wording::group(relay->name) +
         " may send an old message again, and then die. Give that relay one node, or let the "
         "subscriber read the original.";
}

// A sweep or a cache forgets the oldest marks first.
bool is_behind_fading_mark(const DataUses& uses, const DataUse& write) {
  return std::ranges::any_of(uses, [&](const DataUse& mark) {
    const auto deletes_it = [&](const DataUse& use) {
      return use.function == core::Function::del && use.meets(mark);
    };
    return mark.depends_on_value() && mentions(mark.key, "{id}") && mark.store != nullptr &&
           mark.is_sent_as_message() && (mark.precedes(write) || is_atomic_with(mark, write)) &&
           (is_check(mark) || write.is_conditional) &&
           (mark.is_volatile() || std::ranges::any_of(uses, deletes_it));
  });
}

// The read that its value comes from, or an earlier write of the same value. Null if it is no copy.
const DataUse* original_of(const DataUses& uses, const DataUse& write) {
  if (!sets_value(write.function) || write.is_volatile() || !write.store->kind->has_local_store ||
      write.timing != DataUse::Timing::awaited)
    return nullptr;
  const bool is_filled_on_miss =
      write.is_conditional && std::any_of(uses.data(), &write, [&](const DataUse& read) {
        return read.request == write.request && read.reads() && read.meets(write);
      });
  const auto is_elsewhere = [&](const DataUse& other) {
    return !other.is_volatile() && other.store->kind->has_local_store && !other.meets(write) &&
           (is_filled_on_miss || mentions(other.key, "{key}") == mentions(write.key, "{key}"));
  };
  if (write.source && mentions(write.value, "{result}") && is_elsewhere(uses[*write.source]))
    return &uses[*write.source];
  for (const DataUse& other : std::span(uses.data(), &write))
    if (other.request == write.request && sets_value(other.function) && is_elsewhere(other) &&
        mentions(other.value, "{value}") && mentions(write.value, "{value}"))
      return &other;
  return nullptr;
}

bool renews(const DataUse& write, const DataUse& copy) {
  return write.writes() && write.function != core::Function::create && write.meets(copy);
}

bool can_leave_behind(const DataUses& uses, const DataUse& change, const DataUse& original,
                      const DataUse& copy) {
  // A row that is only created never changes, but a value may be built while that row is still absent.
  const bool follows_creation = std::any_of(uses.data(), &copy, [&](const DataUse& write) {
    return write.request == copy.request && sets_value(write.function) && write.meets(change);
  });
  const bool hides_absence = !follows_creation && mentions(copy.value, "{result}") &&
                             copy.value != "{result}" && !copy.action.is_conditional();
  if (change.function == core::Function::create && !hides_absence) return false;
  // One request may read the original just before another changes it, and store the copy just after.
  if (change.request != copy.request && mentions(copy.value, "{result}")) return true;
  return std::ranges::none_of(uses, [&](const DataUse& write) {
    return write.request == change.request && renews(write, copy) &&
           (!follows_from(original.key, copy.key) || follows_from(change.key, write.key));
  });
}

bool reads_changing_key(const DataUses& uses, const DataUse& read) {
  return read.reads() && read.store != nullptr &&
         std::ranges::any_of(
             uses, [&](const DataUse& write) { return write.writes() && write.meets(read); });
}

// The handler asks a cache itself, and then a store. Returns the read of that store if its key can change.
const DataUse* read_behind_cache(const DataUses& uses, const DataUse& lookup) {
  if (!lookup.reads() || !lookup.is_volatile() || lookup.store == nullptr ||
      lookup.timing != DataUse::Timing::awaited)
    return nullptr;
  for (const DataUse& read : uses)
    for (const DataUse& write : uses)
      if (read.request == lookup.request && read.reads() && !read.is_volatile() && write.writes() &&
          write.meets(read) && write.can_change() && write.function != core::Function::create)
        return &read;
  return nullptr;
}

BlindSpot old_value_in(const world::Group& cache, const DataUse& read) {
  return {cache.name,
          wording::group(cache.name) + " keeps an old " + wording::group(read.key) +
              " if it misses an invalidation, or is filled from a copy that lags",
          "Read it from the store, or ask for eventual consistency."};
}

// A time that is counted back from now moves on, so such reads converge.
bool reads_the_past(const DataUse& read, Consistency required) {
  return read.as_of() && (required > Consistency::eventual || read.as_of() >= core::Duration{});
}

// A request that is only passed on keeps its number, by which some stores know a second attempt.
bool is_recognized(const DataUses& uses, const DataUse& write) {
  return write.store->kind->descriptor.recognizes_retries &&
         std::ranges::all_of(uses, [&](const DataUse& use) {
           return use.shared_hops(write) < use.path.size() || use.step.position == 0 ||
                  use.action.operation == handlers::kForward;
         });
}

bool has_sessions(const world::Group& store) {
  return !store.kind->descriptor.consistency.own_writes.empty();
}

std::optional<BlindSpot> gap_in_session(const world::System& system, const DataUses& uses,
                                        const DataUse& read, Consistency required) {
  const core::ConsistencyModes& modes = read.store->kind->descriptor.consistency;
  const std::string_view sessions = required == Consistency::causal ? modes.causal
                                    : required == Consistency::monotonic_reads
                                        ? modes.monotonic_reads
                                        : modes.own_writes;
  if (required == Consistency::causal && read.store->cluster_count() > 1 && mentions(read.key, "{"))
    return spot_at(read,
                   "reads from " + wording::group(read.store->name) +
                       ", where a session orders the writes of only one shard",
                   "Use a store that is linearizable, or only one shard.");
  if (required == Consistency::causal && has_any_setting(*read.store, modes.without_causes))
    return BlindSpot{read.store->name,
                     wording::group(read.store->name) + " may show a write before its cause",
                     "Change " + wording::group(std::string(modes.without_causes)) + "."};
  if (read.timing != DataUse::Timing::awaited) return std::nullopt;
  const std::string advice =
      "Give that connection " + wording::group(core::split_words(sessions).front()) + ".";
  if (has_any_setting(*read.service, *read.store, sessions)) {
    for (const DataUse& write : uses)
      if (required != Consistency::monotonic_reads && write.timing == DataUse::Timing::awaited &&
          write.writes() && write.meets(read) &&
          !has_any_setting(*write.service, *write.store, sessions))
        return spot_at(
            write, "writes to " + wording::group(write.store->name) + " outside its user's session",
            advice);
    return std::nullopt;
  }
  if (!has_any_setting(*read.service, *read.store, modes.leader_reads))
    return spot_at(
        read, "may read from a node of " + wording::group(read.store->name) + " that lags", advice);
  const std::string reason = old_leader_answers(system, *read.store);
  // A caller that has used the new leader may forget it after a timeout, and go back to the old one.
  if (reason.empty()) return std::nullopt;
  return BlindSpot{read.store->name, reason, advice};
}

std::optional<BlindSpot> gap_in_quorums(const world::System& system, const DataUses& uses,
                                        const DataUse& read, Consistency required) {
  const std::string store = wording::group(read.store->name);
  if (required != Consistency::read_your_writes)
    return BlindSpot{read.store->name,
                     "a failed write may stay on only some copies of " + store +
                         ", and reads then go back and forth",
                     "Use a store that is linearizable, or that keeps sessions."};
  for (const DataUse& write : uses)
    if (write.writes() && write.meets(read) && read.timing == DataUse::Timing::awaited &&
        !quorums_overlap(system, write, read))
      return spot_at(read, "may read from only those nodes of " + store + " that lack a write",
                     "Use strict quorums that overlap.");
  return std::nullopt;
}

std::optional<BlindSpot> relaxation_of(const world::System& system, const DataUse& read,
                                       Consistency required) {
  if (reads_the_past(read, required))
    return spot_at(read, "reads " + wording::group(read.key) + " as it was earlier",
                   "Remove that `as-of`.");
  if (required == Consistency::eventual) return std::nullopt;
  for (const OwnSetting& own : own_settings(system)) {
    const bool is_on_the_way = own.callee != nullptr
                                   ? own.callee == read.store && own.group == read.service
                                   : own.group == read.store;
    if (is_on_the_way && is_cured_by(own, *read.store->kind, core::Weakness::stale_reads))
      return spot_at(read, "may read an old value from " + wording::group(read.store->name),
                     "Remove " + wording::group(own.full_name()) + ".");
  }
  return std::nullopt;
}

}  // namespace

const DataUse* drained_scan(const DataUses& uses, const DataUse& write) {
  for (const DataUse& scan : uses)
    for (const DataUse& step : uses)
      if (scan.searches() && scan.precedes(write) && !scan.meets(write) &&
          step.request == scan.request && step.function == core::Function::del && step.meets(scan))
        return &scan;
  return nullptr;
}

// A timer has no key of its own. A lookup gives it one, and a scan only the first ones, unless it deletes them.
bool renews_all(const DataUses& uses, const DataUse& write, const DataUse& original,
                const DataUse& copy) {
  // A claim that nobody gives back would stop it for good. That of a tick is a new one each time.
  const auto may_stop_it = [&](const DataUse& check) {
    return is_check(check) && !check.has_new_keys() && check.precedes(write);
  };
  if (write.timing != DataUse::Timing::timer || write.is_conditional || write.accumulates() ||
      !renews(write, copy) || std::ranges::any_of(uses, may_stop_it) ||
      drained_scan(uses, write) != nullptr || mentions(write.key, "{result}"))
    return false;
  if (write.source && mentions(write.key, "{item}")) {
    const DataUse& list = uses[*write.source];
    const DataUse& listed = list.meets(copy) ? copy : original;
    if (!list.meets(listed) || list.leaves_out(listed)) return false;
    if (write.function == core::Function::del && &listed == &copy) return true;
    if (list.searches() && is_cut_short(list, variants_of(listed.key, *listed.origin)))
      return false;
    // A row that is deleted is in no later scan.
    const auto deletes_row = [&](const DataUse& use) {
      return use.function == core::Function::del && use.meets(original);
    };
    if (&listed != &copy && std::ranges::any_of(uses, deletes_row)) return false;
  }
  return variants_of(write.key, *write.origin) >= variants_of(copy.key, *copy.origin);
}

bool is_served_later(const DataUses& uses, const DataUse& copy) {
  return std::ranges::any_of(uses, [&](const DataUse& read) {
    return read.shapes_answer && read.meets(copy) &&
           (read.request != copy.request || &read < &copy || copy.is_conditional ||
            !renews(copy, copy));
  });
}

bool is_fresh(const world::System& system, const DataUses& uses, const DataUse& read) {
  const world::Group& store = *read.store;
  if (read.is_cached || read.is_volatile() || !read.action.via.empty()) return false;
  if (guarantees(store, core::Property::linearizable))
    return !relaxation_of(system, read, Consistency::linearizable);
  if (!store.kind->has_local_store) return false;
  if (store.copies() == 1) return true;
  if (has_sessions(store))
    return has_any_setting(*read.service, store, store.kind->descriptor.consistency.leader_reads) &&
           old_leader_answers(system, store).empty();
  return std::ranges::all_of(uses, [&](const DataUse& write) {
    return !write.writes() || !write.meets(read) || quorums_overlap(system, write, read);
  });
}

std::optional<BlindSpot> stale_copy(const world::System& system, Consistency required) {
  const DataUses uses = trace_data(system);
  for (const DataUse& copy : uses) {
    const DataUse* const original = original_of(uses, copy);
    if (original == nullptr || !is_served_later(uses, copy) ||
        (copy.has_private_key() && !(original->has_private_key() && original->is_rewritten)))
      continue;
    const auto repairs = [&](const DataUse& write) {
      return renews_all(uses, write, *original, copy);
    };
    if (required == Consistency::eventual && std::ranges::any_of(uses, repairs)) continue;
    for (const DataUse& change : uses)
      if (change.writes() && change.meets(*original) &&
          can_leave_behind(uses, change, *original, copy))
        return spot_at(copy,
                       "keeps a copy in " + wording::group(copy.key) +
                           ", which may stay as it is after " +
                           describe_action(change.step, change.action),
                       "Write the copy only in the transactions that change its original, or read "
                       "the original.");
  }
  return std::nullopt;
}

std::optional<BlindSpot> stale_cache(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    if (const DataUse* const original = read_behind_cache(uses, read))
      return old_value_in(*read.store, *original);
    const world::Group* const cache =
        read.action.via.empty() ? read.service : system.find(read.action.via);
    if (!read.reads() || read.timing != DataUse::Timing::awaited || cache == nullptr ||
        !has_caches({.groups = {*cache}}))
      continue;
    const bool has_fresh_store =
        read.store != nullptr && (guarantees(*read.store, core::Property::linearizable) ||
                                  (read.store->kind->has_local_store && read.store->copies() == 1));
    // Users drop their copy of what they write. But a slow answer may fill it after they have seen a newer one,
    // and so may the answer to another user, whom a service has read for in another session.
    if (is_users(*cache) && required == Consistency::read_your_writes &&
        (has_fresh_store ||
         (read.store != nullptr && read.path.size() == 1 && read.store->kind->has_local_store)))
      continue;
    // The store has a write before the cache does, which a read that goes there can tell.
    const auto bypasses_it = [&](const DataUse& use) {
      return (use.writes() || (use.shapes_answer && required != Consistency::read_your_writes)) &&
             use.meets(read) && use.service != cache;
    };
    // All writes pass this one node. It may still fill itself from a copy that lags, since it ends any session.
    if (is_cache(*cache) && cache == read.service && cache->count == 1 && has_fresh_store &&
        std::ranges::none_of(uses, bypasses_it))
      continue;
    const auto changes_it = [&](const DataUse& write) {
      return write.writes() && write.meets(read) && write.can_change() &&
             write.function != core::Function::create &&
             (is_cache(*cache) || required != Consistency::read_your_writes ||
              write.origin == read.origin);
    };
    if (std::ranges::any_of(uses, changes_it)) return old_value_in(*cache, read);
  }
  return std::nullopt;
}

std::optional<BlindSpot> store_without_sessions(const world::System& system, Consistency required) {
  if (required == Consistency::eventual || required >= Consistency::linearizable)
    return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    if (!reads_changing_key(uses, read) || !read.store->kind->has_local_store ||
        read.store->copies() == 1 || guarantees(*read.store, core::Property::linearizable))
      continue;
    if (auto lag = has_sessions(*read.store) ? gap_in_session(system, uses, read, required)
                                             : gap_in_quorums(system, uses, read, required))
      return lag;
  }
  return std::nullopt;
}

std::optional<BlindSpot> relaxed_read(const world::System& system, Consistency required) {
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses)
    if (reads_changing_key(uses, read) && guarantees(*read.store, core::Property::linearizable))
      if (auto spot = relaxation_of(system, read, required)) return spot;
  return std::nullopt;
}

std::optional<BlindSpot> copy_of_stale_read(const world::System& system, Consistency) {
  const DataUses uses = trace_data(system);
  for (const DataUse& copy : uses) {
    if (!copy.is_delivered() || !copy.writes() || copy.is_volatile() || !copy.source ||
        !mentions(copy.value, "{result}") || !is_served_later(uses, copy))
      continue;
    const DataUse& read = uses[*copy.source];
    const auto repairs = [&](const DataUse& write) { return renews_all(uses, write, read, copy); };
    if (reads_changing_key(uses, read) && !is_fresh(system, uses, read) &&
        std::ranges::none_of(uses, repairs))
      return spot_at(
          copy,
          "may read an old " + wording::group(read.key) + " from " +
              wording::group(read.action.via.empty() ? read.store->name : read.action.via) +
              ", and then copies it to " + wording::group(copy.store->name) + " for good",
          "Send the value in the message, or read it from a linearizable store.");
  }
  return std::nullopt;
}

std::optional<BlindSpot> store_without_repair(const world::System& system, Consistency required) {
  if (required != Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    if (!reads_changing_key(uses, read) || read.store->copies() == 1) continue;
    const core::DataSettings& data = read.store->kind->descriptor.data;
    const auto is_off = [&](std::string_view setting) {
      core::Duration period{};
      core::parse(setting_of(*read.store, setting), period);
      return period == core::Duration{} && number_of(*read.store, setting) == 0;
    };
    const bool is_read_in_part = !asks_all_copies(system, read);
    if (!data.background_repair.empty() && is_off(data.background_repair) &&
        (is_off(data.read_repair) || is_read_in_part))
      return BlindSpot{read.store->name,
                       "nothing repairs a copy in " + wording::group(read.store->name) +
                           " that has missed a write",
                       "Raise " +
                           wording::group(std::string(is_read_in_part ? data.background_repair
                                                                      : data.read_repair)) +
                           "."};
  }
  return std::nullopt;
}

const world::Group* group_that_can_overtake(const DataUses& uses, const DataUse& write) {
  // Whoever takes the message over leaves the same mark, which turns the late write away.
  if (rivals_of_message(uses, write).empty() || write.is_marked()) return nullptr;
  return group_with_late_writes(write);
}

std::optional<BlindSpot> late_overwrite(const world::System& system, Consistency required) {
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses) {
    const Steps rivals = rivals_of_message(uses, write);
    if (rivals.empty() || !is_served_later(uses, write)) continue;
    std::string advice = advice_against_rivals(uses, write, rivals);
    // A mark turns a message away that comes again. It does nothing for the order of two messages.
    if (advice.empty() && write.is_marked()) continue;
    // Even a single reader of a log goes back to its last commit after a crash.
    if (required > Consistency::eventual)
      return spot_at(
          write,
          "brings back an old " + wording::group(write.key) + " if a message comes late or again",
          "Read the original, or ask for eventual consistency.");
    // The steps that follow a late one in its own row come again too.
    if (write.has_private_key() && advice.empty()) continue;
    const auto repairs = [&](const DataUse& other) {
      return renews_all(uses, other, write, write);
    };
    // A row that its request has written first, or a copy that another subscriber makes.
    const auto is_other_copy = [&](const DataUse& other) {
      return other.request == write.request && other.writes() && !other.is_volatile() &&
             (!other.has_private_key() || write.has_private_key()) &&
             (other.timing == DataUse::Timing::awaited ||
              (other.function != core::Function::add && !other.meets(write)));
    };
    if (std::ranges::none_of(uses, is_other_copy) || std::ranges::any_of(uses, repairs)) continue;
    const world::Group* const late = group_that_can_overtake(uses, write);
    if (late != nullptr && late != write.store) advice = advice_against_late_writes(write, *late);
    if (advice.empty() && is_behind_fading_mark(uses, write))
      advice =
          "Keep its marks for good, or use none. Otherwise only the newer messages are turned "
          "away when they come again.";
    if (advice.empty() && late != nullptr) advice = advice_against_late_writes(write, *late);
    if (advice.empty()) advice = advice_against_late_messages(system, uses, write);
    if (!advice.empty())
      return spot_at(write,
                     "overwrites a newer " + wording::group(write.key) +
                         " for good if an old message is held up",
                     advice);
  }
  return std::nullopt;
}

const Hop* retry_that_overtakes(const world::System& system, const DataUses& uses,
                                const DataUse& write) {
  if (write.timing != DataUse::Timing::awaited || write.is_volatile() || !write.can_change() ||
      !write.store->kind->has_local_store || is_recognized(uses, write) || write.is_marked())
    return nullptr;
  const auto differs = [&](const DataUse& other) { return can_undo(write, other); };
  const auto reads_it = [&](const DataUse& read) { return read.reads() && read.meets(write); };
  return std::ranges::any_of(uses, differs) && std::ranges::any_of(uses, reads_it)
             ? first_retry(system, write.path)
             : nullptr;
}

std::optional<BlindSpot> late_attempt(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& write : uses)
    if (const Hop* const retry = retry_that_overtakes(system, uses, write))
      return BlindSpot{retry->caller->name,
                       "a call from " + wording::group(retry->caller->name) + " to " +
                           wording::group(retry->callee->name) +
                           " may be retried, and its first attempt may then overwrite a newer " +
                           wording::group(write.key),
                       "Do not retry it, or note its `{id}` in the same transaction."};
  return std::nullopt;
}

std::optional<BlindSpot> late_write_before_check(const world::System& system,
                                                 Consistency required) {
  if (required < Consistency::read_your_writes) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& check : uses)
    for (const DataUse& write : uses)
      if (check.timing == DataUse::Timing::awaited && check.writes() && check.depends_on_value() &&
          !check.has_private_key() && write.timing == DataUse::Timing::message && write.writes() &&
          write.meets(check))
        return spot_at(check,
                       "checks " + wording::group(check.key) +
                           ", which a subscriber changes after the user's answer",
                       "Change it before the answer, or ask for eventual consistency.");
  return std::nullopt;
}

std::optional<BlindSpot> fallback_around_read(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    const auto hop = std::ranges::find(read.path, true, &Hop::has_fallback);
    if (hop != read.path.end() && read.shapes_answer && !read.is_volatile() &&
        reads_changing_key(uses, read))
      return BlindSpot{hop->caller->name,
                       wording::group(hop->caller->name) + " makes up an answer if " +
                           wording::group(hop->callee->name) + " fails",
                       "Remove that fallback, or ask for eventual consistency."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> moved_key(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    if (!read.is_answer || read.is_volatile() || !read.source || !mentions(read.key, "{result}") ||
        !reads_changing_key(uses, read))
      continue;
    for (const DataUse& change : uses) {
      const auto fills_new_key = [&](const DataUse& write) {
        return write.request == change.request && write.writes() && write.meets(read);
      };
      if (change.writes() && change.meets(uses[*read.source]) &&
          std::ranges::none_of(uses, fills_new_key))
        return spot_at(read,
                       "no longer finds what was written to " + wording::group(read.key) +
                           " after " + describe_action(change.step, change.action),
                       "Let that request write the new key too.");
    }
  }
  return std::nullopt;
}

std::optional<BlindSpot> unchanging_keys(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    if (!read.shapes_answer || read.store == nullptr || !read.store->kind->has_local_store ||
        guarantees(*read.store, core::Property::linearizable))
      continue;
    std::set<std::string> values;
    bool changes = false;
    for (const DataUse& write : uses) {
      if (!write.writes() || !write.meets(read)) continue;
      values.insert(write.value);
      const bool is_constant = write.function == core::Function::put && !mentions(write.value, "{");
      changes |= write.has_new_keys() || !(is_constant || write.function == core::Function::create);
    }
    if (values.size() == 1 && !changes)
      return spot_at(read,
                     "reads " + wording::group(read.key) + ", whose only write " +
                         wording::group(read.store->name) + " may delay or lose",
                     "Add an endpoint that changes that key, so that faults meet a write.");
  }
  return std::nullopt;
}

}  // namespace review
