#include "labs/analysis/review/blind_spots/blind_spots.h"

#include "labs/analysis/review/blind_spots/alternatives.h"
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/histories/ledger.h"
#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"
#include "mechanisms/interfaces/store/access.h"

namespace review {
namespace {

using core::Function;
using Timing = DataUse::Timing;

bool is_read_again(const DataUses& uses, const DataUse& use) {
  return std::ranges::any_of(
      uses, [&](const DataUse& other) { return other.reads() && other.meets(use); });
}

// The reads and writes of handlers. Of their indexes, only `source` stays valid.
DataUses handlers_uses(const world::System& system) {
  const DataUses all = trace_data(system);
  DataUses uses;
  std::vector<std::optional<std::size_t>> kept;  // For each of them all, its new index.
  for (const DataUse& use : all) {
    // Users who get and put see for themselves what the memory does.
    const bool has_data =
        use.store == nullptr ? has_named_endpoints(system) : use.store->contract.offer.has_keys();
    // Such as a rate limiter, or a subscriber that is told nothing and keeps its messages.
    const bool is_scratch =
        (use.action.limit ||
         (use.store == nullptr &&
          setting_of(*use.service, std::string(handlers::kSettingPrefix) + use.step.handler)
              .empty())) &&
        !is_read_again(all, use);
    const bool is_kept =
        use.step.position > 0 && (use.reads() || use.writes()) && has_data && !is_scratch;
    kept.push_back(is_kept ? std::optional(uses.size()) : std::nullopt);
    if (is_kept) uses.push_back(use);
  }
  for (DataUse& use : uses)
    if (use.source) use.source = kept[*use.source];
  return uses;
}

// Another store in which a handler writes the same keys. Null if there is none.
const world::Group* other_home(const DataUses& uses, const DataUse& use) {
  for (const DataUse& other : uses)
    if (other.writes() && !other.is_volatile() && other.store != use.store && other.key == use.key)
      return other.store;
  return nullptr;
}

// A subscriber without handlers that writes there, such as a stream job. Null if there is none.
const world::Group* unaudited_writer(const world::System& system, const DataUses& uses,
                                     const world::Group& store) {
  for (const world::Group& group : system.groups)
    if (std::ranges::count(group.to, store.name) > 0 &&
        std::ranges::count(uses, &group, &DataUse::service) == 0 &&
        std::ranges::any_of(group.connections, &core::Connection::subscribes) &&
        !group.kind->descriptor.reads_change_feed)
      return &group;
  return nullptr;
}

bool is_written(const world::System& system, const DataUses& uses, const world::Group& store) {
  const std::set<std::string> behind = stores_behind(system, store);
  const auto leads_there = [&](const world::Group& callee) {
    return &callee == &store ||
           std::ranges::any_of(stores_behind(system, callee),
                               [&](const std::string& name) { return behind.contains(name); });
  };
  for (const world::Group& users : system.groups)
    for (const core::Connection& to : users.connections)
      if (is_users(users) && to.offer.has_keys() && leads_there(*system.find(to.group)))
        return true;
  return unaudited_writer(system, uses, store) != nullptr ||
         std::ranges::any_of(uses, [&](const DataUse& use) {
           return use.writes() && use.store != nullptr && leads_there(*use.store);
         });
}

// A volatile copy of what its request has read from a store, or written to one.
bool is_mere_copy(const DataUses& uses, const DataUse& use) {
  const auto always_comes_with_it = [&](const DataUse& write) {
    return !write.is_conditional ||
           (write.action.is_conditional()
                ? write.action.when == use.action.when && write.action.unless == use.action.unless
                : write.step.group == use.step.group && use.is_conditional);
  };
  const auto deletes_original = [&](const DataUse& other) {
    return other.request == use.request && other.function == Function::del &&
           !other.is_volatile() && other.key == use.key;
  };
  return std::ranges::none_of(uses, deletes_original) &&
         std::ranges::any_of(uses, [&](const DataUse& other) {
           return other.request == use.request && !other.is_volatile() && other.key == use.key &&
                  (use.value == "{result}" ||
                   (other.writes() && other.value == use.value && always_comes_with_it(other)));
         });
}

// It writes the user's value, and no store gets that under any key.
bool has_only_copy(const DataUses& uses, const DataUse& write) {
  return mentions(write.value, "{value}") && std::ranges::none_of(uses, [&](const DataUse& other) {
           return other.request == write.request && other.writes() && !other.is_volatile() &&
                  mentions(other.value, "{value}");
         });
}

// Some transaction changes both keys.
bool belong_together(const DataUses& uses, const DataUse& one, const DataUse& other) {
  for (const DataUse& first : uses)
    for (const DataUse& second : uses)
      if (first.writes() && second.writes() && first.request == second.request &&
          first.step == second.step && first.meets(one) && second.meets(other))
        return true;
  return false;
}

// One request makes the same update in two places, and no transaction ties them together.
bool has_twin(const DataUses& uses, const DataUse& one) {
  return std::ranges::any_of(uses, [&](const DataUse& other) {
    if (other.request != one.request || other.step == one.step || !other.writes() ||
        other.is_volatile() || other.meets(one) || other.service == one.store ||
        one.service == other.store)
      return false;
    const bool is_same =
        one.function == other.function &&
        (one.function == Function::del || (one.key == other.key && one.value == other.value) ||
         (one.function == Function::put && mentions(one.value, "{value}") &&
          mentions(other.value, "{value}")));
    // A subscriber tries until it has succeeded, which harms only what counts twice.
    if (one.timing != Timing::awaited || other.timing != Timing::awaited)
      return is_same && one.timing != Timing::awaited && one.accumulates();
    return (is_same || belong_together(uses, one, other)) && is_read_again(uses, other);
  });
}

// Users can delete something, while nothing ever deletes what this subscriber writes.
bool misses_deletes(const DataUses& uses, const DataUse& write) {
  bool deletes_other = false;
  for (const DataUse& use : uses) {
    if (use.function != Function::del || use.is_volatile()) continue;
    if (use.meets(write)) return false;
    deletes_other |= use.timing == Timing::awaited && mentions(use.key, "{key}");
  }
  return deletes_other;
}

// Its order among the other writes of its key matters, and its value does not tell a checker whose copy it is.
bool is_untraceable(const DataUses& uses, const DataUse& write) {
  if (write.function != Function::put || write.has_private_key()) return false;
  const auto placeholders = std::ranges::count(write.value, '{');
  if (placeholders == 0)
    return std::ranges::any_of(uses, [&](const DataUse& other) {
      return other.writes() && other.meets(write) && other.value != write.value;
    });
  if (placeholders > 1) return true;
  if (mentions(write.value, "{value}")) return false;
  return !mentions(write.value, "{result}") ||
         std::ranges::none_of(uses, [&](const DataUse& original) {
           return original.timing == Timing::awaited && original.function == Function::put &&
                  mentions(original.value, "{value}") && original.request == write.request;
         });
}

// If its request only adds a row, such as a post, there is no original that it could disagree with.
bool follows_an_update(const DataUses& uses, const DataUse& write) {
  bool adds_row = false;
  for (const DataUse& other : uses) {
    if (other.request != write.request || other.timing != Timing::awaited || !other.writes())
      continue;
    if (!other.has_private_key()) return true;
    adds_row = true;
  }
  return !adds_row;
}

// Both are in one list. A lock does not make them atomic, since its holder may pause.
bool writes_back(const DataUse& read, const DataUse& write) {
  return &read < &write && write.request == read.request && write.step != read.step &&
         !write.action.fenced && !write.is_key_guarded() && mentions(write.value, "{result}") &&
         std::none_of(&read + 1, &write, std::mem_fn(&DataUse::reads));
}

// A scan returns only the first keys, and a search has too few keys to show that.
bool copies_part_of_scan(const DataUses& uses, const DataUse& copy) {
  for (const DataUse& scan : uses) {
    const bool is_looked_up = mentions(copy.key, "{result}") && scan.precedes(copy) &&
                              std::ranges::any_of(copy.path, &Hop::is_manifold);
    if (!(mentions(copy.key, "{item}") || is_looked_up) || !scan.searches() ||
        scan.request != copy.request)
      continue;
    double keys = 0;
    std::map<std::string, double> counted;  // By pattern.
    bool is_drained = false;
    for (const DataUse& write : uses) {
      if (!write.writes() || !write.meets(scan)) continue;
      if (write.request != scan.request && scan.leaves_out(write)) return true;
      // A step in between may have replaced the result that `each` goes through.
      is_drained |= write.function == Function::del && write.request == scan.request &&
                    (!write.action.each || (write.source && uses[*write.source].searches()));
      counted[write.key] = std::max(counted[write.key], variants_of(write.key, *write.origin));
    }
    for (const auto& [pattern, count] : counted) keys += pattern == "{item}" ? 0 : count;
    if (!is_drained && is_cut_short(scan, keys)) return true;
  }
  return false;
}

// The checkers follow plain copies. They cannot tell how a value that is made of another should look.
std::optional<BlindSpot> doubt_about_derived(const world::System& system, const DataUses& uses,
                                             const DataUse& read, const DataUse& write,
                                             Consistency required) {
  const auto spot = [&](const std::string& clause, const char* advice) {
    return spot_at(read, "reads " + wording::group(read.key) + ", which " + clause, advice);
  };
  constexpr const char* kReadOriginal = "Read the original, or ask for eventual consistency.";
  const bool must_be_fresh = required >= Consistency::read_your_writes;
  const bool is_derived = mentions(write.value, "{result}") || mentions(write.value, kNewNumber) ||
                          mentions(write.key + write.value, "{item}");
  const auto is_rival = [&](const DataUse& other) {
    return other.writes() && other.request != write.request && other.meets(write);
  };
  const bool has_peer =
      write.origin->count > 1 || (write.service->count > 1 && !write.is_sent_as_message());
  if (write.timing == Timing::timer && write.function != Function::del && is_derived &&
      (must_be_fresh ||
       (required > Consistency::eventual && (has_peer || std::ranges::any_of(uses, is_rival)))))
    return spot("only a timer brings up to date", kReadOriginal);
  if (copies_part_of_scan(uses, write))
    return spot("is written only for the first keys that a scan finds",
                "Follow the change feed instead.");
  if (!read.shares_cell_with(write) && !read.has_private_key())
    return spot("has another value in each cell",
                "Let the same part of it choose the cell for every step.");
  if (has_twin(uses, write))
    return spot("is updated in two places that can drift apart",
                "Keep it in one, or update both in one transaction.");
  if (required > Consistency::eventual && read.is_cached &&
      (read.searches() || read.action.via.empty() || !mentions(read.key, "{key}")))
    return spot("a cache may answer unchecked",
                "Remove that cache, or ask for eventual consistency.");
  if (required >= Consistency::linearizable && write.action.undo)
    return spot("may still be undone", "Write it last, or in one transaction with the rest.");
  if (required >= Consistency::linearizable && writes_back(read, write))
    return spot("may change before " + wording::group(write.service->name) + " writes it back",
                "Read and write it in one transaction.");
  if (write.timing == Timing::awaited && write.stores_count())
    return spot("goes back if two requests copy their counts out of order",
                "Read the counter itself.");
  if (write.timing != Timing::awaited && write.function == Function::create &&
      !write.has_private_key() && mentions(write.value, "{") &&
      std::ranges::any_of(uses, [&](const DataUse& original) {
        return original.function == Function::put && original.timing == Timing::awaited &&
               !original.has_private_key();
      }))
    return spot("keeps its first value when its original changes", "Write it with `put`.");
  const auto counts_twice = [&]() -> std::optional<BlindSpot> {
    if (!write.is_delivered() || write.is_marked() || !write.accumulates()) return std::nullopt;
    return spot("counts twice if a message comes again",
                "Note each message's `{id}` in the same transaction, with a value such as 1, and "
                "never delete that.");
  };
  if (write.timing != Timing::message) return counts_twice();
  if (must_be_fresh) return spot("a subscriber writes after the user's answer", kReadOriginal);
  if (write.function == Function::put && misses_deletes(uses, write))
    return spot("stays when its original is deleted",
                "Publish deletes too, and let the subscriber apply them.");
  if (std::ranges::count(hazards_of(system), core::Weakness::dual_write) > 0) {
    BlindSpot unsent =
        spot("depends on a message that may not follow its row", "Publish that `via outbox`.");
    const auto publishes = [](const DataUse& use) {
      return use.function == Function::send && use.step.position > 0;
    };
    // A search does not tell which topic has missed its message.
    if (std::ranges::count_if(trace_data(system), publishes) == 1)
      unsent.hazard = core::Weakness::dual_write;
    return unsent;
  }
  if (auto twice = counts_twice()) return twice;
  if (follows_an_update(uses, write) && is_untraceable(uses, write))
    return spot("ends up wrong if messages come out of order",
                "To have this checked, pass the user's `{value}` on unchanged.");
  return std::nullopt;
}

std::optional<BlindSpot> doubt_about_writers(const world::System& system, const DataUses& uses,
                                             const DataUse& read, Consistency required) {
  bool is_fed = false, has_other_writes = false;
  for (const DataUse& write : uses) {
    if (!write.writes()) continue;
    has_other_writes |= write.store == read.store;
    if (!write.meets(read)) continue;
    is_fed = true;
    if (const auto spot = doubt_about_derived(system, uses, read, write, required)) return spot;
  }
  const bool is_initial =
      initial_value(*read.store, read.key == "{key}" ? "k0" : read.key).has_value();
  if (is_fed || is_initial || read.searches() || !has_other_writes ||
      unaudited_writer(system, uses, *read.store) != nullptr)
    return std::nullopt;
  return spot_at(read, "reads " + wording::group(read.key) + ", which no step writes",
                 "Check its spelling, or add the step that writes it.");
}

// Messages, and calls of endpoints that write.
std::vector<BlindSpot> optional_effects(const world::System& system) {
  std::vector<BlindSpot> spots;
  for (world::Group group : system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      const world::Group* const callee = system.find(action.group);
      if (callee != nullptr && action.fallback &&
          (action.operation == handlers::kPublish ||
           is_writing_endpoint(*callee, action.operation)))
        spots.push_back({group.name,
                         wording::group(group.name) + " reports success even if " +
                             wording::group(action.group + "." + action.operation) + " fails",
                         "Remove its `or`."});
    });
  return spots;
}

// State that appears in no ledger, unless its kind vouches for that property by itself.
void add_unseen_state(const world::System& system, core::Property property,
                      std::vector<BlindSpot>& spots) {
  for (const world::Group& caller : system.groups)
    for (const core::Connection& to : caller.connections) {
      const world::Group& callee = *system.find(to.group);
      if (!to.calls || guarantees(callee, property)) continue;
      if (!to.offer.endpoints.empty() && !callee.kind->calls_interfaces() &&
          !to.offer.is_registry && !callee.kind->descriptor.is_auxiliary())
        spots.push_back({to.group,
                         "the state within " + wording::group(to.group) + " is not checked",
                         "Keep it in a store."});
      if (is_users(caller) && to.offer.has_keys() && to.offer.endpoints.empty() &&
          has_named_endpoints(system))
        spots.push_back({to.group,
                         "the users' own calls to " + wording::group(to.group) +
                             " are not checked beside named endpoints",
                         "Give those calls endpoints too."});
    }
}

std::optional<BlindSpot> doubt_about_write(const DataUses& uses, const DataUse& use) {
  const std::string store = wording::group(use.action.group);
  if (!use.is_volatile() && use.action.fallback)
    return spot_at(use, "reports success even if its write to " + store + " fails",
                   "Remove its `or`.");
  if (!use.is_volatile() || use.function == Function::del || is_mere_copy(uses, use))
    return std::nullopt;
  return spot_at(use,
                 use.store == nullptr ? "keeps data only in its memory, which a crash empties"
                                      : "keeps data only in the cache " + store + ", under " +
                                            wording::group(use.key),
                 "Write it to a store.",
                 (use.store == nullptr || has_only_copy(uses, use)) && is_read_again(uses, use));
}

// A shard of a store keeps only its own writes in order. The checker does not follow an order through a counter either.
bool may_miss_a_cause(const world::System& system, const DataUses& uses, const DataUse& read) {
  return !guarantees(*read.store, core::Property::linearizable) &&
         is_written(system, uses, *read.store) &&
         std::ranges::any_of(uses, [&](const DataUse& write) {
           if (!write.writes() || write.is_volatile() || !is_read_again(uses, write)) return false;
           if (write.store != read.store) return true;
           if (read.store->cluster_count() > 1 && write.key != read.key) return true;
           return !write.meets(read) && !core::is_overwrite(write.function);
         });
}

// What this read finds in its cache is put back there, perhaps by way of other caches.
bool renews_cached_value(const world::System& system, const DataUse& read) {
  if (!read.reads() || read.store == nullptr || (read.action.via.empty() && !read.is_volatile()))
    return false;
  using Entry = std::pair<std::string, std::string>;  // A cache and a key.
  const auto entry_of = [](const DataUse& use) {
    return Entry(use.action.via.empty() ? use.action.group : use.action.via, use.key);
  };
  const DataUses uses = trace_data(system);
  // A read that is skipped leaves the result of the one before it.
  const auto comes_from = [&](const DataUse& copy, const Entry& entry) {
    const DataUse& last = uses[*copy.source];
    return entry_of(last) == entry ||
           (last.action.is_conditional() && !copy.action.is_conditional() && last.source &&
            entry_of(uses[*last.source]) == entry);
  };
  std::set<Entry> reached;
  for (std::vector open{entry_of(read)}; !open.empty();) {
    const Entry from = open.back();
    open.pop_back();
    for (const DataUse& copy : uses)
      if (copy.writes() && copy.is_volatile() && mentions(copy.value, "{result}") && copy.source &&
          comes_from(copy, from) && reached.insert(entry_of(copy)).second)
        open.push_back(entry_of(copy));
  }
  return reached.contains(entry_of(read));
}

std::optional<BlindSpot> doubt_about_renewal(const world::System& system, const DataUses& uses,
                                             const DataUse& use) {
  if (renews_cached_value(system, use) && is_written(system, uses, *use.store))
    return spot_at(use,
                   "reads " + wording::group(use.key) +
                       ", which is put back in its cache, so that an old value never expires",
                   "Remove that put.");
  return std::nullopt;
}

// A scan by a routing table leaves out the shards that do not answer in time, unless it is told not to.
std::optional<BlindSpot> partial_scan(const DataUse& use) {
  const Hop& hop = use.path.back();
  if (use.function != Function::scan || use.is_in_transaction() ||
      !use.store->contract.offer.has_routing_table)
    return std::nullopt;
  const std::string scatter = world::connection_prefix(hop.callee->name) + "scatter.";
  if (has_any_setting(*hop.caller, scatter + "partial=false") &&
      (setting_of(*hop.caller, scatter + "min_share").empty() ||
       number_of(*hop.caller, scatter + "min_share") == 1))
    return std::nullopt;
  return spot_at(use, "leaves out the rows of a shard that does not answer",
                 "Set " + wording::group(hop.caller->name + "." + scatter + "partial=false") +
                     ", and let it wait for all shards.");
}

std::optional<BlindSpot> doubt_about_read(const world::System& system, const DataUses& uses,
                                          const DataUse& use, Consistency required) {
  const std::string store = wording::group(use.action.group);
  if (use.store == nullptr)
    return spot_at(
        use, "answers from the memory of one node, which a crash empties and no other node sees",
        "Read from a store.", true);
  if (const world::Group* const home = other_home(uses, use);
      home != nullptr && use.store->kind->has_local_store && use.store->preload == 0 &&
      !is_written(system, uses, *use.store))
    return spot_at(use,
                   "reads from " + store +
                       ", which nothing fills, while those keys are written to " +
                       wording::group(home->name),
                   "Read them there, or give " + store + " initial data.", true);
  if (const auto renewal = doubt_about_renewal(system, uses, use)) return renewal;
  if (!use.is_volatile() && use.timing == Timing::awaited)
    if (const auto derived = doubt_about_writers(system, uses, use, required)) return derived;
  const auto asks_store = [&](const DataUse& other) {
    return other.request == use.request && other.reads() && !other.is_volatile();
  };
  if (use.is_volatile() && std::ranges::none_of(uses, asks_store))
    return spot_at(use, "finds nothing once " + store + " has dropped a value",
                   "Read from the store, `via` that cache.");
  if (required == Consistency::causal && !use.is_volatile() && may_miss_a_cause(system, uses, use))
    return spot_at(use,
                   "reads " + wording::group(use.key) + " from " + store +
                       ", which may lag behind other keys that depend on it",
                   "Read it from a linearizable store.");
  if (required == Consistency::eventual || use.is_volatile()) return std::nullopt;
  if (use.action.fallback)
    return spot_at(use, "makes up a value if " + store + " does not answer", "Remove its `or`.");
  // Each shard has its own failovers, and a search meets few of them.
  if (required >= Consistency::linearizable && use.shapes_answer &&
      use.store->kind->has_local_store && use.store->copies() > 1 &&
      !guarantees(*use.store, core::Property::linearizable) && is_written(system, uses, *use.store))
    return spot_at(use, "reads from " + store + ", which does not promise to be linearizable",
                   "Use a store that does.");
  if (const world::Group* const job = unaudited_writer(system, uses, *use.store))
    return spot_at(use,
                   "reads from " + store + ", which " + wording::group(job->name) + " fills later",
                   "Ask for eventual consistency.");
  if (use.function == Function::find ||
      (use.searches() && ((required == Consistency::serializable && !use.is_in_transaction()) ||
                          !guarantees(*use.store, core::Property::linearizable))))
    return spot_at(use, "searches " + store + ", and such results are not checked in full",
                   "Use a `get`, or a `scan` within a transaction.");
  return partial_scan(use);
}

// A search uses only the first few keys, so it may never take such a route.
std::vector<BlindSpot> routes_for_some_keys(const world::System& system) {
  std::vector<BlindSpot> spots;
  for (const world::Group& group : system.groups)
    for (const auto& [name, text] : group.settings)
      if (routes::Route route; name.starts_with(routes::kSettingPrefix) &&
                               parse_route(text, route).empty() &&
                               strings::split_nonempty<std::string>(route.path, '/').size() > 1)
        spots.push_back({group.name,
                         wording::group(group.name + "." + name) + " is only for some keys",
                         "Try it for its whole endpoint."});
  return spots;
}

// The users' own gets and puts are checked as they are. But the last reads are made with empty caches, and a
// search has too few keys to show what a timer leaves out.
std::vector<BlindSpot> doubts_behind_store(const world::System& system, const DataUses& uses,
                                           Consistency required) {
  for (const DataUse& use : uses) {
    if (const auto renewal = doubt_about_renewal(system, uses, use)) return {*renewal};
    if (use.writes() && !use.is_volatile() && is_read_again(uses, use))
      if (const auto skipped = doubt_about_write(uses, use)) return {*skipped};
    if (!use.reads() || use.is_volatile() || use.timing != Timing::awaited) continue;
    for (const DataUse& write : uses)
      if (write.writes() && write.timing != Timing::awaited && write.meets(use))
        if (const auto spot = doubt_about_derived(system, uses, use, write, required))
          return {*spot};
  }
  return {};
}

std::vector<BlindSpot> certain_first(std::vector<BlindSpot> spots) {
  std::ranges::stable_sort(spots, std::greater(), &BlindSpot::is_certain);
  return spots;
}

}  // namespace

bool guarantees(const world::Group& store, core::Property property) {
  return std::ranges::any_of(store.contract.offer.guarantees,
                             [&](const core::Guarantee& guarantee) {
                               return guarantee.property == property && guarantee.holds;
                             });
}

BlindSpot spot_at(const DataUse& use, const std::string& does, std::string advice,
                  bool is_certain) {
  return {use.service->name, wording::group(use.service->name) + " " + does, std::move(advice),
          is_certain};
}

std::vector<BlindSpot> durability_blind_spots(const world::System& system) {
  const DataUses uses = handlers_uses(system);
  std::vector<BlindSpot> spots = optional_effects(system);
  add_unseen_state(system, core::Property::durable, spots);
  if (const auto choice = choice_not_to_write(system)) spots.push_back(*choice);
  for (const DataUse& use : trace_data(system))
    if (const auto buffered = loss_in_buffers(use)) spots.push_back(*buffered);
  std::ranges::move(gaps_in_kept_writes(system), std::back_inserter(spots));
  if (const auto spot = unusual_key(system, {})) spots.push_back(*spot);
  for (const DataUse& use : uses) {
    if (!use.writes()) continue;
    if (const auto spot = doubt_about_write(uses, use)) spots.push_back(*spot);
    if (use.store == nullptr && is_read_again(uses, use) && is_mere_copy(uses, use))
      spots.push_back(spot_at(use, "reads a copy in its memory, which a crash empties",
                              "Read from the store, `via` a cache."));
  }
  return certain_first(std::move(spots));
}

std::vector<BlindSpot> consistency_blind_spots(const world::System& system, Consistency required) {
  if (auto routed = routes_for_some_keys(system); !routed.empty()) return routed;
  const DataUses uses = handlers_uses(system);
  if (const auto choice = choice_between_stores(system)) return {*choice};
  if (!has_named_endpoints(system)) return doubts_behind_store(system, uses, required);
  std::vector<BlindSpot> spots = optional_effects(system);
  add_unseen_state(system, core::Property::linearizable, spots);
  if (const auto spot = unchecked_result(system, required)) spots.push_back(*spot);
  for (const DataUse& use : uses) {
    if (use.is_volatile() && !is_read_again(uses, use)) continue;
    if (const auto spot = use.writes() ? doubt_about_write(uses, use)
                                       : doubt_about_read(system, uses, use, required))
      spots.push_back(*spot);
  }
  return certain_first(std::move(spots));
}

bool reads_written_store(const world::System& system) {
  const DataUses uses = handlers_uses(system);
  for (const world::Group& users : system.groups)
    for (const core::Connection& to : users.connections)
      if (is_users(users) && to.offer.has_keys()) return true;
  return std::ranges::any_of(uses, [&](const DataUse& use) {
    return use.reads() && (use.store == nullptr || is_written(system, uses, *use.store));
  });
}

}  // namespace review
