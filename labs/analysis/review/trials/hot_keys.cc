#include "labs/analysis/review/trials/hot_keys.h"

#include <utility>

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/outcome/holdup.h"
#include "labs/text/strings.h"

namespace review {
namespace {

// In a trial, they are started by a command.
world::System with_active_users(const LoadResult& load) {
  world::System system = load.system;
  for (world::Group& users : system.groups)
    if (is_users(users) && load.outcome.requests_of(users.name) != nullptr)
      change_settings(users, {{std::string(users.kind->descriptor.load.active), "true"}});
  return system;
}

// Of the keys that handlers spell out, with its share of the calls to the busiest group.
HottestKey hottest_fixed_key(const LoadResult& load) {
  const world::System system = with_active_users(load);
  std::map<std::string, double> rates;
  double all = 0;
  for (const DataUse& use : trace_data(system, load.actions)) {
    if (use.path.empty() || use.path.back().callee != system.find(load.busiest.group)) continue;
    all += use.rate * use.reach;
    if (!use.key.empty() && !mentions(use.key, "{")) rates[use.key] += use.rate * use.reach;
  }
  HottestKey hottest;
  for (const auto& [key, rate] : rates)
    if (rate > hottest.share * all) hottest = {key, rate / all};
  return hottest;
}

// A store does not say which rows are contended, but the handlers tell which one is wanted most.
std::string describe_hot_row(const LoadResult& load, const world::Group& store) {
  const double hottest_share = load.hottest_key.share;
  const world::System system = with_active_users(load);
  const auto hottest_key_of = [&](const DataUse& use) {
    return strings::replace_all(use.key, "{key}", load.hottest_key.key);
  };
  const DataUses uses = trace_data(system, load.actions);
  const DataUse* hottest = nullptr;
  double most = 0.2;  // Of those that are under way at a time.
  for (const DataUse& use : uses) {
    const outcome::Connection* const calls =
        load.outcome.find_connection(use.service->name, store.name);
    if (use.store != system.find(store.name) || !use.writes() || !use.is_in_transaction() ||
        mentions(hottest_key_of(use), "{") || calls == nullptr)
      continue;
    const double under_way =
        (mentions(use.key, "{") ? hottest_share : 1) * use.rate * calls->mean_wait_ms() / 1000;
    if (under_way > std::exchange(most, std::max(most, under_way))) hottest = &use;
  }
  if (hottest != nullptr)
    return " " + wording::group(hottest->service->name) + " changes the same key " +
           wording::group(hottest_key_of(*hottest)) + " in " +
           (mentions(hottest->key, "{") ? wording::percent(hottest_share) : "each") +
           " of its transactions. Spread that over several keys.";
  if (hottest_share < 0.05) return "";
  return " " + wording::percent(hottest_share) + " of the requests are for the key " +
         wording::group(load.hottest_key.key) + ".";
}

}  // namespace

bool is_contended(const LoadResult& load, const world::Group& store) {
  const outcome::Contention rows = load.outcome.contention_in(store.name);
  const outcome::Connection* longest = nullptr;
  for (const outcome::Connection& calls : load.outcome.connections)
    if (calls.callee == store.name &&
        (longest == nullptr || calls.waited_ms() > longest->waited_ms()))
      longest = &calls;
  return rows.is_heavy() || (longest != nullptr && outcome::explains(rows, *longest));
}

std::string describe_contention(const LoadResult& load, const world::Group& store) {
  const outcome::Contention rows = load.outcome.contention_in(store.name);
  if (rows.share() < kMaxFailedShare && !is_contended(load, store)) return "";
  return " " + strings::capitalize(rows.clause()) +
         (rows.is_queue() ? ", which delays " : ", which aborts ") +
         wording::percent(rows.share()) + " of their attempts." + describe_hot_row(load, store);
}

std::string describe_hot_lock(const LoadResult& load, const world::Group& locks) {
  const auto is_shared = [&](const DataUse& lock) {
    return lock.store->name == locks.name && !mentions(lock.key, "{key}");
  };
  if (std::ranges::any_of(trace_locks(load.system), is_shared))
    return " Hold that lock for fewer steps, or take one lock for each key.";
  const auto& [key, share] = load.hottest_key;
  return (key.empty() ? ""
                      : " " + wording::percent(share) + " of the requests are for the key " +
                            wording::group(key) + ", and take turns at its lock.") +
         " Hold that lock for fewer steps.";
}

std::string describe_hot_key(const LoadResult& load) {
  const HottestKey fixed = hottest_fixed_key(load);
  const bool is_fixed = fixed.share > load.hottest_key.share;
  const auto& [key, share] = is_fixed ? fixed : load.hottest_key;
  const Busiest& busiest = load.busiest;
  const auto nodes = static_cast<double>(load.system.find(busiest.group)->count);
  if (2 * share * nodes * busiest.group_utilization < busiest.utilization) return "";
  return " " + wording::percent(share) + (is_fixed ? " of its calls" : " of the requests") +
         " are for the key " + wording::group(key) + ", and more nodes would not share those.";
}

}  // namespace review
