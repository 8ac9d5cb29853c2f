#include "labs/analysis/review/trials/effects.h"

#include "labs/analysis/check/effects/rule_checker.h"
#include "labs/analysis/review/handbook.h"
#include "labs/analysis/review/runs/groups.h"
#include "labs/analysis/review/runs/ledger.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/interfaces/audit.h"

namespace review {
namespace {

using namespace std::chrono_literals;
using core::Function;

// A write in a handler. Its calls are known by their group, their operation and how their key begins.
struct WriteSite {
  std::string group, operation, key_prefix;
  friend bool operator==(const WriteSite&, const WriteSite&) = default;
};
using WriteSites = std::vector<WriteSite>;

// `is_suspect` also gets the actions before this one.
template <class Test>
WriteSites find_sites(const world::System& system, const Test& is_suspect) {
  WriteSites sites;
  for (const world::Group& group : system.groups)
    for (const auto& [name, text] : group.settings) {
      handlers::Handler handler;
      if (!name.starts_with(handlers::kSettingPrefix) ||
          !handlers::parse_handler(text, handler).empty())
        continue;
      std::vector<handlers::Action> earlier;
      for (const handlers::ParallelActions& step : handler) {
        for (const handlers::Action& action : step)
          if (const std::string key = key_of(action);
              !action.is_work() && is_suspect(action, earlier))
            sites.push_back({group.name, action.operation,
                             interfaces::audited_key(action.group, key.substr(0, key.find('{')))});
        earlier.insert(earlier.end(), step.begin(), step.end());
      }
    }
  return sites;
}

// Adding 0 is how a handler reads a counter.
bool only_reads(const Access& access) {
  return access.is_read() || (access.call.function == Function::add && access.call.value == "0");
}

bool is_from(const WriteSites& sites, const world::System& system, const Access& write) {
  return write.is_ok() && !only_reads(write) &&
         std::ranges::any_of(sites, [&](const WriteSite& site) {
           return site.group == group_of(system, write.node).name &&
                  site.operation == core::name_of(write.call.function) &&
                  write.call.key.starts_with(site.key_prefix);
         });
}

struct Flaw {
  Access write;
  std::string sentence;
};

// A handler may mean to add twice, so a request is compared with the others of its endpoint. An `undo`
// takes an addition back.
std::optional<Flaw> find_doubled_effect(const Ledger& ledger, const world::System& system,
                                        const WriteSites& sites) {
  std::map<std::tuple<std::uint64_t, std::string, std::string>, Accesses> effects;
  for (const Access& write : ledger.accesses()) {
    if (ledger.request_of(write) == nullptr || !is_from(sites, system, write)) continue;
    const std::string& value = write.call.value;
    Accesses& opposite = effects[{write.trace, write.call.key,
                                  value.starts_with('-') ? value.substr(1) : "-" + value}];
    if (opposite.empty()) effects[{write.trace, write.call.key, value}].push_back(write);
    else opposite.pop_back();
  }
  std::erase_if(effects, [](const auto& entry) { return entry.second.empty(); });
  // Without the numbers in it, one key stands for all that its step writes.
  const auto purpose_of = [&](const Access& write) {
    std::string pattern = write.call.key;
    std::erase_if(pattern, [](char c) { return c >= '0' && c <= '9'; });
    return std::pair(ledger.request_of(write)->call.value, pattern);
  };
  std::map<std::pair<std::string, std::string>, std::size_t> fewest;
  for (const auto& [name, writes] : effects) {
    std::size_t& least = fewest.try_emplace(purpose_of(writes[0]), writes.size()).first->second;
    least = std::min(least, writes.size());
  }
  for (const auto& [name, writes] : effects)
    if (writes.size() > fewest[purpose_of(writes[0])])
      return Flaw{writes.back(), "One " + wording::group(purpose_of(writes[0]).first) +
                                     " request changes " + wording::group(writes[0].key) + " " +
                                     std::to_string(writes.size()) + " times, because " +
                                     wording::group(group_of(system, writes[0].node).name) +
                                     " runs its handler again."};
  return std::nullopt;
}

std::optional<Flaw> find_lost_update(const Ledger& ledger, const world::System& system,
                                     const WriteSites& sites) {
  const Accesses accesses = ledger.accesses();
  std::set<std::string> merging;  // A store that returns siblings keeps both writes.
  for (const Access& read : accesses)
    if (!read.result.siblings.empty()) merging.insert(read.store);
  std::map<std::pair<std::uint64_t, std::string>, const Access*> reads;  // By trace and key.
  // The last update of each key, with the read that it rests on.
  std::map<std::pair<std::string, std::string>, std::pair<const Access*, const Access*>> updates;
  for (const Access& access : accesses) {
    const Access*& read = reads[{access.trace, access.key}];
    if (only_reads(access) && access.is_ok()) read = &access;
    if (read == nullptr || merging.contains(access.store) || !is_from(sites, system, access))
      continue;
    const auto [other_read, other] =
        std::exchange(updates[{access.store, access.key}], {read, &access});
    if (other != nullptr && other->trace != access.trace &&
        other_read->result.value == read->result.value && read->first_event < other->first_event)
      return Flaw{
          access,
          "Two requests read the same " + wording::group(access.key) + ", and " +
              wording::group(group_of(system, access.node).name) +
              " then writes for each as if the other had not. That needs a lock or a transaction."};
  }
  return std::nullopt;
}

// Returns false if subscribers still have messages to process.
bool wait_for_quiet(Experiment& experiment) {
  for (int round = 0; round < 30; ++round) {
    experiment.run_for(4s);
    const auto subscriptions =
        experiment.account().subscriptions(experiment.now() - 3s, experiment.now());
    const auto is_idle = [&](const outcome::Subscription& messages) {
      return messages.processed + messages.doubled == 0 && (messages.waiting == 0 || round > 15);
    };
    if (std::ranges::all_of(subscriptions, is_idle) &&
        experiment.account().settled_until() >= experiment.now())
      return true;
  }
  return false;
}

Finding search_flaw(Runner& runner, const Design& design, const WriteSites& sites,
                    decltype(find_lost_update)& find, bool shrinks) {
  const auto judge = [&](Experiment& experiment, const std::vector<Episode>& episodes) -> Finding {
    Ledger ledger(experiment);
    play(experiment, episodes);
    wait_for_quiet(experiment);
    const std::optional<Flaw> flaw = find(ledger, experiment.system(), sites);
    if (!flaw) return {.runs = 1, .run = experiment.evidence("Requests contend", experiment.now())};
    return {.is_broken = true,
            .sentence = flaw->sentence,
            .store = group_of(experiment.system(), flaw->write.node).name,
            .run = experiment.evidence("A wrong write of " + flaw->write.key, flaw->write.ended)};
  };
  return run_search(runner,
                    {.system = [&](std::uint64_t seed) { return contended_system(design, seed); },
                     .judge = judge,
                     .prefers_stores = false,
                     .runs = sites.empty() ? 0 : design.assumptions.search_runs,
                     .shrinks = shrinks,
                     .longest_wait = design.assumptions.longest_run});
}

void read_final_values(Experiment& experiment, check::RuleChecker& checker) {
  for (int round = 0; round < 3; ++round) {
    for (const auto& [store, key] : checker.await_final_values()) {
      for (const world::Group& reader : experiment.system().groups)
        if (std::ranges::count(reader.to, store) > 0 &&
            experiment.give(
                "send " + std::to_string(nodes_of(experiment.system(), reader.name)[0]) + " " +
                std::string(interfaces::kReadBack) + " " + interfaces::audited_key(store, key)))
          break;
      experiment.run_for(2ms);
    }
    experiment.run_for(2s);
  }
  checker.check_final_values();
}

}  // namespace

// A rate limiter may count a request twice.
Finding search_doubled_effects(Runner& runner, const Design& design, bool shrinks) {
  const auto accumulates = [](const handlers::Action& action, const auto&) {
    return !action.limit && (action.operation == core::name_of(Function::add) ||
                             action.operation == core::name_of(Function::append));
  };
  return search_flaw(runner, design, find_sites(design.system, accumulates), find_doubled_effect,
                     shrinks);
}

Finding search_lost_updates(Runner& runner, const Design& design, bool shrinks) {
  const auto rests_on_read = [](const handlers::Action& action,
                                const std::vector<handlers::Action>& earlier) {
    const bool uses_result = action.compares_result() ||
                             handlers::format_action(action).find("{result}") != std::string::npos;
    return uses_result && std::ranges::any_of(earlier, [&](const handlers::Action& other) {
             return other.group == action.group && key_of(other) == key_of(action);
           });
  };
  WriteSites sites = find_sites(design.system, rests_on_read);
  // Where such a step calls an endpoint, the write is that of the service behind it.
  for (const WriteSite& call : WriteSites(sites))
    for (const Function write : {Function::put, Function::add})
      sites.push_back({call.key_prefix.substr(0, call.key_prefix.find('/')),
                       std::string(core::name_of(write)), ""});
  return search_flaw(runner, design, sites, find_lost_update, shrinks);
}

Finding search_broken_rule(Runner& runner, const Design& design, const check::Rule& rule,
                           bool shrinks) {
  // Where requests share a key, one that failed without effect hides one that counted twice. A
  // handler may also treat some keys differently.
  const auto system_for = [&](std::uint64_t seed) {
    world::System system = contended_system(design, seed);
    for (world::Group& users : system.groups)
      if (is_users(users) && (rule.is_per_key ? seed % 4 != 1 : seed % 4 == 3))
        change_settings(users, handbook().users.no_contention);
    return system;
  };
  const auto judge = [&](Experiment& experiment, const std::vector<Episode>& episodes) -> Finding {
    check::RuleChecker checker(experiment.world(), rule);
    experiment.add_listener(checker);
    play(experiment, episodes);
    if (!checker.violation() && wait_for_quiet(experiment)) read_final_values(experiment, checker);
    if (!checker.violation())
      return {.runs = checker.is_exercised() ? 1u : 0u,
              .run = experiment.evidence("Requests contend", experiment.now())};
    return {.is_broken = true,
            .sentence = checker.violation()->reason,
            .store = checker.store(),
            .run = experiment.evidence("A run that breaks a rule", checker.violation()->at)};
  };
  return run_search(runner, {.system = system_for,
                             .judge = judge,
                             .prefers_stores = false,
                             .runs = 2 * design.assumptions.search_runs,
                             .shrinks = shrinks,
                             .longest_wait = design.assumptions.longest_run});
}

}  // namespace review
