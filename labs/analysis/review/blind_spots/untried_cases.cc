#include "labs/analysis/review/blind_spots/untried_cases.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/versions.h"

namespace review {
namespace {

// `k1*` and `k1` are the same for the first few keys, and differ for later ones.
std::optional<BlindSpot> nested_conditions(const world::System& system) {
  std::map<std::string, std::string> groups;  // By condition.
  for (const auto& [id, action] : varying_actions(system))
    if (!action.is_work()) groups[action.when] = groups[action.unless] = id.group;
  for (const auto& [wide, group] : groups)
    for (const auto& [narrow, other] : groups)
      if (wide != narrow && wide.ends_with('*') &&
          narrow.starts_with(wide.substr(0, wide.size() - 1)))
        return BlindSpot{group,
                         "those runs may have no request that matches " + wording::group(wide) +
                             " and not " + wording::group(narrow),
                         "Use conditions that are equal, or that exclude each other."};
  return std::nullopt;
}

// `{key}{user}` is `k111` both for user 11 with k1 and for user 1 with k11. A key of the users begins with a letter.
bool has_parts_that_run_together(const std::string& key) {
  for (std::size_t end = 0; (end = key.find('}', end)) != key.npos;) {
    end = key.find_first_not_of("0123456789", end + 1);
    if (end != key.npos && key[end] == '{' && key.compare(end, 5, "{key}") != 0) return true;
  }
  return false;
}

// `{key}360` for k1 is `{key}` for k1360, and `v1{user}` for user 2 is `v{user}` for user 12.
bool has_digit_beside_number(const std::string& key) {
  for (char digit = '0'; digit <= '9'; ++digit)
    if (key.contains(std::string{'}', digit}) ||
        strings::replace_all(key, "{key}", "k").contains(std::string{digit, '{'}))
      return true;
  return false;
}

// What a read has returned stands for any key anyway. The result of a counter or of a plain write does not.
bool may_write_to_fallback(const DataUse& use) {
  return use.writes() && use.may_have_fallback && !mentions(use.key, "{result}") &&
         (mentions(use.key, kNewNumber) ||
          (!use.is_in_transaction() && mentions(world::key_of(use.action), "{result}")));
}

// The runs have few keys, or so many that none is the beginning of another.
std::optional<BlindSpot> ambiguous_key(const DataUses& uses) {
  for (const DataUse& use : uses) {
    if (use.has_effect() && use.writes() && has_parts_that_run_together(use.key))
      return spot_at(use, "can make the same " + wording::group(use.key) + " of different parts",
                     "Put a `:` between them.");
    if (may_write_to_fallback(use))
      return spot_at(use, "may take the value of an `or` for its key, and then writes to any key",
                     "Remove that `or`.");
    for (const DataUse& other : uses) {
      if (has_digit_beside_number(use.key) && use.key != other.key && !other.searches() &&
          use.meets(other) && (use.writes() || other.writes()) && mentions(other.key, "{"))
        return spot_at(use,
                       "uses " + wording::group(use.key) + ", which can be " +
                           wording::group(other.key) + " of another request",
                       "Put a `:` between the digits and the placeholder.");
      if (use.function == core::Function::scan && use.key.ends_with('}') && use.precedes(other) &&
          other.writes() && other.meets(use) && mentions(other.key, "{item}"))
        return spot_at(use,
                       "also finds the rows of longer keys, as k40 begins with k4, and " +
                           describe_action(other.step, other.action) + " then changes them",
                       "End the prefix with a `:`.");
    }
  }
  return std::nullopt;
}

// A setting of the connection to its store. Empty if that store cannot salt keys.
std::string salting(const DataUse& use, const std::string& name) {
  if (use.store == nullptr || !use.store->contract.offer.has_routing_table) return "";
  const Hop& hop = use.path.back();
  return setting_of(*hop.caller, world::connection_prefix(hop.callee->name) + "salt." + name);
}

// A salted key is stored under other keys, which only a connection with the same settings finds.
bool salt_differently(const DataUse& one, const DataUse& other) {
  const auto differs = [&](const std::string& name) {
    return salting(one, name) != salting(other, name);
  };
  return differs("keys") || differs("salts") || differs("combine");
}

// Its parts are merged by their writers' clocks, and no history has them. Most operations on it are refused.
std::optional<BlindSpot> salted_key(const DataUses& uses) {
  for (const DataUse& write : uses)
    for (const std::string keys = salting(write, "keys");
         const std::string_view each : strings::split(keys, ','))
      if (const std::string key(each);
          write.writes() && !key.empty() && can_be_same_key(key, write.key))
        return spot_at(write,
                       "may change the salted key " + wording::group(key) +
                           ", where a late write can undo a newer one and an update is refused",
                       "Take that key out of `salt.keys`.");
  return std::nullopt;
}

// Two steps may name one key and mean two, or the other way around. A search seldom has that key or that moment.
std::optional<BlindSpot> mistaken_key(const DataUses& uses) {
  for (const DataUse& use : uses)
    for (const DataUse& write : uses) {
      if (!write.writes() || write.step == use.step || !write.meets(use)) continue;
      if (salt_differently(use, write))
        return spot_at(use,
                       "does not salt the keys of " + wording::group(use.store->name) + " as " +
                           wording::group(write.service->name) + " does",
                       "Give both connections the same `salt`.");
      if (use.function == core::Function::create && mentions(use.key, "{tick}") &&
          write.timing == DataUse::Timing::timer && write.request != use.request &&
          write.function != core::Function::del)
        return spot_at(use, "may find " + wording::group(use.key) + " taken by another timer",
                       "Give each timer a key of its own.");
    }
  return std::nullopt;
}

// A step's counts do not tell who has called it.
bool is_shared_with_timer(const DataUses& uses, const ActionId& step) {
  std::set<bool> is_for_users;
  for (const DataUse& use : uses)
    if (use.step == step) is_for_users.insert(is_users(*use.origin));
  return is_for_users.size() > 1;
}

}  // namespace

std::set<std::string> unusual_keys_of(const world::Group& users) {
  std::set<std::string> keys;
  for (const std::string_view setting : controls_of(users).named_keys)
    for (const std::string& key : core::split_words(setting_of(users, setting)))
      if (!mentions(key, "..") && !can_be_same_key(key, "{key}")) keys.insert(key);
  for (const core::Location& place : users.place)
    if (has_regional_keys(users)) keys.insert(std::string(name_of(place.region)) + "/{key}");
  return keys;
}

std::optional<BlindSpot> unusual_key(const world::System& system,
                                     const std::vector<world::Rule>& rules) {
  const DataUses uses = trace_data(system);
  if (const auto spot = ambiguous_key(uses)) return spot;
  if (const auto spot = mistaken_key(uses)) return spot;
  if (const auto spot = salted_key(uses)) return spot;
  std::set<std::string> patterns;
  for (const DataUse& use : uses) patterns.insert(use.searches() ? use.key + "{item}" : use.key);
  for (const world::Rule& rule : rules)
    if (!rule.prefix.empty()) patterns.insert(rule.prefix + "{item}");
  for (const DataUse& use : uses)
    for (const std::string& key : unusual_keys_of(*use.origin))
      for (const std::string& other : patterns)
        if (const std::string real = strings::replace_all(use.key, "{key}", key);
            !can_be_same_key(use.key, other) &&
            (can_be_same_key(real, other) || can_be_same_key(strings::to_lower(real), other)))
          return spot_at(use,
                         "uses " + wording::group(real) +
                             ", and the review cannot follow the steps or rules that name it",
                         rules.empty()
                             ? "Name it only as `{key}`."
                             : "Name it only as `{key}`, and end a rule's prefix before it.");
  return std::nullopt;
}

std::optional<BlindSpot> one_sided_branch(const world::System& system, const ActionCounts& counts) {
  if (const auto spot = nested_conditions(system)) return spot;
  const DataUses uses = trace_data(system);
  for (const auto& [id, action] : varying_actions(system)) {
    const ActionCount count = counts.of(id);
    if (!action.is_conditional() || action.is_work() || count.reached == 0) continue;
    if (count.begun == 0 || count.begun == count.reached)
      return BlindSpot{
          id.group,
          std::string("those runs never ") + (count.begun == 0 ? "reach " : "skip ") +
              describe_action(id, action),
          "Try it with a condition that changes within a hundred requests to the first few keys."};
    if (is_shared_with_timer(uses, id))
      return BlindSpot{id.group,
                       "perhaps only a timer has taken one side of " + describe_action(id, action),
                       "Give that timer an endpoint of its own."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> job_of_one_node(const world::System& system) {
  for (const DataUse& use : trace_data(system)) {
    const std::string condition = use.action.when + use.action.unless;
    if (use.timing == DataUse::Timing::timer && use.origin->count > 1 &&
        (mentions(condition, "{value}") || mentions(condition, "{id}")))
      return BlindSpot{use.origin->name,
                       describe_action(use.step, use.action) + " may run on only one node of " +
                           wording::group(use.origin->name) + ", and stop with it",
                       "Let the node run it that first creates a key with `{tick}`."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> closed_check(const world::System& system, const ActionCounts& counts) {
  for (const DataUse& use : trace_data(system)) {
    if (use.step.position > 0 && !use.reads() && counts.is_never_passed(use.step))
      return BlindSpot{
          use.step.group, "those runs never get through " + describe_action(use.step, use.action),
          "Try it with a check that passes within a hundred requests to the first few keys."};
  }
  return std::nullopt;
}

std::optional<BlindSpot> unchecked_result(const world::System& system, Consistency required) {
  if (required == Consistency::eventual) return std::nullopt;
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    const auto is_read = [&](const DataUse& read) { return read.reads() && read.meets(use); };
    const auto gives_answer = [&](const DataUse& later) {
      return later.request == use.request && later.reads() && &later > &use;
    };
    // A tally in memory after the real write is only a statistic.
    const auto saves_first = [&](const DataUse& earlier) {
      return use.is_volatile() && earlier.request == use.request && &earlier < &use &&
             earlier.writes() && !earlier.is_volatile();
    };
    const bool is_counted = use.function == core::Function::add && !use.action.limit &&
                            std::ranges::none_of(uses, gives_answer) &&
                            std::ranges::none_of(uses, saves_first);
    const bool is_claimed = use.function == core::Function::create && use.is_volatile();
    if (!(is_counted || is_claimed) || use.step.position == 0 ||
        use.timing != DataUse::Timing::awaited || use.has_private_key() ||
        std::ranges::any_of(uses, is_read))
      continue;
    if (use.is_volatile())
      return spot_at(use,
                     "bases its answer on " + wording::group(use.key) + ", which a crash wipes out",
                     "Keep it in a linearizable store.");
    if (!guarantees(*use.store, core::Property::linearizable))
      return spot_at(
          use, "answers with the count of " + wording::group(use.key) + ", which is not checked",
          "Add an endpoint that gets it, or count in a linearizable store.");
  }
  return std::nullopt;
}

std::optional<BlindSpot> untraced_handler(const world::System& system, const ActionCounts& counts) {
  HandlerNames traced;
  for (const CallGraph::Visit& visit : trace_calls(system, Traffic::with_undos).visits)
    traced.emplace(system.groups[visit.group].name, visit.request);
  for (const ActionId& id : counts.reached())
    if (!traced.contains({id.group, id.handler}))
      return BlindSpot{id.group,
                       wording::group(id.group + ".on." + id.handler) +
                           " runs, and the review cannot tell which requests lead there",
                       "Call it from a handler, or through a route without conditions."};
  return std::nullopt;
}

std::optional<BlindSpot> read_beyond_history(const world::System& system) {
  for (const DataUse& read : trace_possible_data(system)) {
    const std::optional<core::Duration> when = read.as_of();
    if (!when || read.store == nullptr) continue;
    const std::string setting(read.store->kind->descriptor.data.history);
    if (core::Duration kept{}; core::parse(setting_of(*read.store, setting), kept) &&
                               (*when >= core::Duration{} || -*when >= kept))
      return spot_at(read,
                     "reads versions that " + wording::group(read.store->name) + " drops after " +
                         wording::time(kept),
                     "Read less far back from now, or raise " +
                         wording::group(read.store->name + "." + setting) + ".");
  }
  return std::nullopt;
}

std::optional<BlindSpot> untried_timeout(const world::System& system) {
  for (const OwnSetting& own : own_settings(system)) {
    const bool is_of_store = own.callee == nullptr && own.group->kind->has_local_store &&
                             own.group->shard_size() > 1 &&
                             own.declared->late_effect == core::LateEffect::none &&
                             own.name != own.group->kind->descriptor.data.history;
    // Such as the time that a new version needs to start.
    const bool may_delay_release = number_of(*own.group, versions::kWantedSetting) > 1 &&
                                   own.callee == nullptr &&
                                   own.declared->late_effect == core::LateEffect::none &&
                                   own.name != own.group->kind->descriptor.workers.cooldown;
    if (may_delay_release && own.time() > kLongestPatience)
      return BlindSpot{own.group->name,
                       "those runs may end before the release does, because of " +
                           wording::group(own.full_name()),
                       "Try it with at most " + wording::time(kLongestPatience) + "."};
    if ((own.is_of_protocol() || is_of_store) && own.time() > kLongestPatience)
      return BlindSpot{own.group->name, "no fault has outlasted " + wording::group(own.full_name()),
                       "Try it with at most " + wording::time(kLongestPatience) + "."};
  }
  return std::nullopt;
}

}  // namespace review
