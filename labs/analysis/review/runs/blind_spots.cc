#include "labs/analysis/review/runs/blind_spots.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

using core::Function;
using Trigger = handlers::Trigger::Type;

// An action of a handler at a store, a cache or the node's memory. Rate limiters are left out.
struct DataUse {
  const world::Group* service;
  const world::Group* store;  // Null for the memory.
  handlers::Action action;
  Function function;
  std::string handler;
  Trigger trigger;           // What has started the chain of calls.
  bool is_indirect = false;  // Its own handler is not the first of that chain.

  bool searches() const { return function == Function::scan || function == Function::find; }
  bool writes() const { return function != Function::get && !searches(); }
  bool reads() const {
    const auto has = [&](const char* statement) {
      return std::ranges::count(action.arguments, statement) > 0;
    };
    return !writes() || (function == Function::txn && (has("get") || has("list") || has("scan")));
  }
  std::string value() const {
    return action.arguments.size() > 1 ? action.arguments[1] : "{value}";
  }
  bool has_users_value() const { return value().find("{value}") != std::string::npos; }
  bool is_beside(const DataUse& other) const {
    return service == other.service && handler == other.handler;
  }
  bool is_volatile() const { return store == nullptr || store->contract.offer.is_side_cache; }
  BlindSpot spot(const std::string& does, std::string advice, bool is_certain = false) const {
    return {service->name, wording::group(service->name) + " " + does, std::move(advice),
            is_certain};
  }
};
using DataUses = std::vector<DataUse>;

void add_uses(const world::System& system, const world::Group& service, const std::string& name,
              const std::string& text, DataUses& uses) {
  const auto trigger = handlers::parse_trigger(name);
  handlers::Handler handler;
  if (!trigger || !handlers::parse_handler(text, handler).empty()) return;
  for (const handlers::ParallelActions& step : handler)
    for (const handlers::Action& action : step) {
      const world::Group* const store = system.find(action.group);
      Function function = trigger->type == Trigger::read ? Function::get : Function::put;
      if (action.operation != handlers::kForward && !core::parse(action.operation, function))
        continue;
      // Users who get and put see for themselves what the memory does.
      const bool has_data = store == nullptr
                                ? has_named_endpoints(system)
                                : store->contract.offer.has_keys() &&
                                      !store->contract.offer.has_endpoint(action.operation);
      if (has_data && !action.limit && function != Function::acquire)
        uses.push_back({&service, store, action, function, name, trigger->type});
    }
}

// An endpoint that a subscriber or a timer calls does its work as late as they do.
void add_indirect_uses(const world::System& system, DataUses& uses) {
  const CallGraph graph = trace_calls(system, /*with_timers=*/true);
  const DataUses direct = uses;
  std::vector<std::set<Trigger>> origins(graph.visits.size());
  for (std::size_t i = graph.visits.size(); i-- > 0;) {
    const CallGraph::Visit& visit = graph.visits[i];
    if (visit.offered_rate > 0 && !visit.is_from_users) origins[i].insert(Trigger::timer);
    for (const CallGraph::Call& call : visit.calls) {
      origins[call.visit].insert(origins[i].begin(), origins[i].end());
      if (!call.is_awaited) origins[call.visit].insert(Trigger::message);
    }
    for (DataUse use : direct) {
      if (use.service != &system.groups[visit.group] || use.handler != visit.request ||
          use.trigger != Trigger::call)
        continue;
      use.is_indirect = true;
      for (const Trigger origin : origins[i]) uses.emplace_back(use).trigger = origin;
    }
  }
}

DataUses data_uses(const world::System& system) {
  DataUses uses;
  for (const world::Group& group : system.groups)
    for (const auto* entries : {&group.settings, &group.contract.default_entries})
      for (const auto& [name, text] : *entries) {
        // A subscriber that is told nothing keeps its messages in its memory, which nobody reads.
        const bool is_idle_default =
            entries != &group.settings && stores_behind(system, group).count(group.name) > 0;
        if (name.starts_with(handlers::kSettingPrefix) && !is_idle_default)
          add_uses(system, group, name.substr(handlers::kSettingPrefix.size()), text, uses);
      }
  add_indirect_uses(system, uses);
  return uses;
}

// Another store in which a handler writes the same keys. Null if there is none.
const world::Group* other_home(const DataUses& uses, const DataUse& use) {
  for (const DataUse& other : uses)
    if (other.writes() && !other.is_volatile() && other.store != use.store &&
        world::key_of(other.action) == world::key_of(use.action))
      return other.store;
  return nullptr;
}

bool guarantees(const world::Group& store, core::Property property) {
  return std::ranges::any_of(store.contract.offer.guarantees,
                             [&](const core::Guarantee& guarantee) {
                               return guarantee.property == property && guarantee.holds;
                             });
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

// A volatile copy of what its handler has just read from a store, or written to one.
bool is_mere_copy(const DataUses& uses, const DataUse& use) {
  return std::ranges::any_of(uses, [&](const DataUse& other) {
    return other.is_beside(use) && !other.is_volatile() &&
           world::key_of(other.action) == world::key_of(use.action) &&
           (use.value() == "{result}" || (other.writes() && other.value() == use.value()));
  });
}

// Whether that write can give this read anything.
bool feeds(const DataUse& write, const DataUse& read) {
  const std::string stem = world::key_stem(read.action);
  const auto fits = [&](const std::string& key) {
    return key.starts_with(stem) || stem.starts_with(key.substr(0, key.find('{')));
  };
  return write.writes() && write.store == read.store &&
         (write.function == Function::txn ? std::ranges::any_of(write.action.arguments, fits)
                                          : fits(world::key_of(write.action)));
}

// One handler makes the same update twice, and users read both.
bool are_twins(const DataUses& uses, const DataUse& one, const DataUse& other) {
  const bool is_same =
      one.function == Function::put
          ? one.has_users_value() && other.has_users_value()
          : other.action.arguments == one.action.arguments && other.store != one.store;
  return is_same && other.action != one.action && other.is_beside(one) &&
         other.function == one.function && !other.is_volatile() &&
         std::ranges::any_of(uses, [&](const DataUse& read) {
           return !read.writes() && read.store == other.store &&
                  world::key_stem(read.action) == world::key_stem(other.action);
         });
}

// Users can delete something, while nothing ever deletes what this subscriber writes.
bool misses_deletes(const DataUses& uses, const DataUse& write) {
  bool deletes_other = false;
  for (const DataUse& use : uses) {
    if (use.function != Function::del || use.is_volatile()) continue;
    if (feeds(use, write)) return false;
    deletes_other |= use.trigger == Trigger::call && world::key_of(use.action).ends_with("{key}");
  }
  return deletes_other;
}

// The checkers follow plain copies. They cannot tell how a value that is made of another should look.
std::optional<BlindSpot> doubt_about_derived(const world::System& system, const DataUses& uses,
                                             const DataUse& read, Consistency required) {
  const std::string reads = "reads " + wording::group(world::key_of(read.action));
  const bool has_dual_write =
      std::ranges::count(hazards_of(system), core::Weakness::dual_write) > 0;
  bool is_fed = false;
  for (const DataUse& write : uses) {
    if (!feeds(write, read)) continue;
    is_fed = true;
    if (write.trigger == Trigger::timer && (write.action.uses_result() || write.is_indirect) &&
        required >= Consistency::read_your_writes)
      return read.spot(reads + ", which only a timer brings up to date",
                       "Read the original, or ask for eventual consistency.");
    if (write.trigger == Trigger::message && required >= Consistency::read_your_writes)
      return read.spot(reads + ", which a subscriber writes after the user's answer",
                       "Read the original, or ask for eventual consistency.");
    if (write.trigger == Trigger::message && write.function == Function::put &&
        misses_deletes(uses, write))
      return read.spot(reads + ", which stays when its original is deleted",
                       "Publish deletes too, and let the subscriber apply them.");
    if (write.trigger == Trigger::message && has_dual_write)
      return read.spot(reads + ", which depends on a message that may not follow its row",
                       "Publish that `via outbox`.");
    if (std::ranges::any_of(uses,
                            [&](const DataUse& other) { return are_twins(uses, write, other); }))
      return read.spot(reads + ", which is updated in two places that can drift apart",
                       "Keep it in one, or update both in one transaction.");
  }
  const auto writes_there = [&](const DataUse& other) {
    return other.writes() && other.store == read.store;
  };
  if (is_fed || read.function != Function::get || std::ranges::none_of(uses, writes_there) ||
      unaudited_writer(system, uses, *read.store) != nullptr)
    return std::nullopt;
  return read.spot(reads + ", which no step writes",
                   "Check its spelling, or add the step that writes it.");
}

bool is_read_again(const DataUses& uses, const DataUse& use) {
  return std::ranges::any_of(uses, [&](const DataUse& other) {
    return other.reads() && other.store == use.store &&
           (use.store != nullptr || other.service == use.service);
  });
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

std::optional<BlindSpot> doubt_about_write(const DataUses& uses, const DataUse& use) {
  const std::string store = wording::group(use.action.group);
  if (!use.is_volatile() && use.action.fallback)
    return use.spot("reports success even if its write to " + store + " fails", "Remove its `or`.");
  if (!use.is_volatile() || use.function == Function::del || is_mere_copy(uses, use))
    return std::nullopt;
  return use.spot(use.store == nullptr ? "keeps data only in its memory, which a crash empties"
                                       : "keeps data only in the cache " + store,
                  "Write it to a store.", use.store == nullptr && is_read_again(uses, use));
}

std::optional<BlindSpot> doubt_about_read(const world::System& system, const DataUses& uses,
                                          const DataUse& use, Consistency required) {
  const std::string store = wording::group(use.action.group);
  if (use.store == nullptr)
    return use.spot(
        "answers from the memory of one node, which a crash empties and no other node sees",
        "Read from a store.", true);
  if (const world::Group* const home = other_home(uses, use);
      home != nullptr && use.store->kind->has_local_store && use.store->preload == 0 &&
      !is_written(system, uses, *use.store))
    return use.spot("reads from " + store +
                        ", which nothing fills, while those keys are written to " +
                        wording::group(home->name),
                    "Read them there, or give " + store + " initial data.", true);
  if (!use.is_volatile() && use.trigger == Trigger::call)
    if (const auto derived = doubt_about_derived(system, uses, use, required)) return derived;
  if (required == Consistency::eventual || use.is_volatile()) return std::nullopt;
  if (use.action.fallback)
    return use.spot("makes up a value if " + store + " does not answer", "Remove its `or`.");
  if (const world::Group* const job = unaudited_writer(system, uses, *use.store))
    return use.spot("reads from " + store + ", which " + wording::group(job->name) + " fills later",
                    "Ask for eventual consistency.");
  if (use.function == Function::find ||
      (use.searches() && (required == Consistency::serializable ||
                          !guarantees(*use.store, core::Property::linearizable))))
    return use.spot("searches " + store + ", and the results of searches are not checked",
                    "Use a `get`, or a `scan` within a transaction.");
  return std::nullopt;
}

std::vector<BlindSpot> certain_first(std::vector<BlindSpot> spots) {
  std::ranges::stable_sort(spots, std::greater(), &BlindSpot::is_certain);
  return spots;
}

}  // namespace

std::vector<BlindSpot> durability_blind_spots(const world::System& system) {
  const DataUses uses = data_uses(system);
  std::vector<BlindSpot> spots = optional_effects(system);
  for (const DataUse& use : uses) {
    if (!use.writes()) continue;
    if (const auto spot = doubt_about_write(uses, use)) spots.push_back(*spot);
    if (use.store == nullptr && is_read_again(uses, use) && is_mere_copy(uses, use))
      spots.push_back(use.spot("reads a copy in its memory, which a crash empties",
                               "Read from the store, `via` a cache."));
    // No fault is likely to hit the moment after such a write.
    if (use.trigger == Trigger::timer && !use.is_volatile() &&
        !guarantees(*use.store, core::Property::durable))
      spots.push_back(use.spot("has a timer that writes to " + wording::group(use.store->name) +
                                   ", which does not promise to keep a write",
                               "Use a store that does."));
  }
  return certain_first(std::move(spots));
}

std::vector<BlindSpot> consistency_blind_spots(const world::System& system, Consistency required) {
  if (!has_named_endpoints(system)) return {};
  const DataUses uses = data_uses(system);
  std::vector<BlindSpot> spots = optional_effects(system);
  for (const DataUse& use : uses) {
    if (use.is_volatile() && !is_read_again(uses, use)) continue;
    if (const auto spot = use.writes() ? doubt_about_write(uses, use)
                                       : doubt_about_read(system, uses, use, required))
      spots.push_back(*spot);
  }
  return certain_first(std::move(spots));
}

std::optional<BlindSpot> untaken_call(const world::System& system, const ActionCounts& counts) {
  for (const auto& [id, action] : varying_actions(system))
    if (action.is_conditional() && !action.is_work() && counts.of(id).reached > 0 &&
        counts.of(id).begun == 0)
      return BlindSpot{
          id.group, "those runs never reach " + describe_action(id, action),
          "Try it with a condition that a hundred requests to the first few keys can meet."};
  return std::nullopt;
}

bool reads_written_store(const world::System& system) {
  const DataUses uses = data_uses(system);
  for (const world::Group& users : system.groups)
    for (const core::Connection& to : users.connections)
      if (is_users(users) && to.offer.has_keys()) return true;
  return std::ranges::any_of(uses, [&](const DataUse& use) {
    return use.reads() && (use.store == nullptr || is_written(system, uses, *use.store));
  });
}

}  // namespace review
