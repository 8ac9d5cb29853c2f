#include "labs/analysis/review/runs/inflows.h"

#include <cmath>
#include <numbers>

#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/runs/periods.h"
#include "labs/engine/world/effects/initial_value.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/strings.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/interfaces/store/scan.h"

namespace review {
namespace {

using core::Function;

// The reads and writes from which its value may have come, through any number of copies.
std::set<const DataUse*> ancestors_of(const DataUses& uses, const DataUse& write) {
  std::set<const DataUse*> found;
  for (std::vector open{&write}; !open.empty();) {
    const DataUse& copy = *open.back();
    open.pop_back();
    if (!mentions(copy.value, "{result}") || !copy.source ||
        !found.insert(&uses[*copy.source]).second)
      continue;
    for (const DataUse& other : uses)
      if (other.writes() && other.meets(uses[*copy.source]) && found.insert(&other).second)
        open.push_back(&other);
  }
  return found;
}

// It puts back what was read from its key, with something more.
bool rebuilds(const DataUses& uses, const DataUse& write) {
  return write.function == Function::put && write.value != "{result}" &&
         std::ranges::any_of(ancestors_of(uses, write), [&](const DataUse* read) {
           return read->reads() && read->has_same_store(write) && read->key == write.key;
         });
}

double occurrences(const std::string& text, std::string_view placeholder) {
  double count = 0;
  for (std::size_t at = 0; (at = text.find(placeholder, at)) != text.npos; ++at) ++count;
  return count;
}

// Without what it has read.
double own_bytes(const DataUse& write) {
  const double sent = number_of(*write.origin, controls_of(*write.origin).value_size);
  return static_cast<double>(core::full_size(write.value)) +
         occurrences(write.value, "{value}") * sent;
}

bool is_replaced_at_once(const DataUses& uses, const DataUse& write) {
  return std::any_of(&write + 1, uses.data() + uses.size(), [&](const DataUse& later) {
    return later.request == write.request && later.function == Function::put &&
           later.has_same_store(write) && later.key == write.key && later.rate >= write.rate &&
           !rebuilds(uses, later);
  });
}

// Such as a reset of each counter that a scan has found.
bool only_overwrites(const DataUses& uses, const DataUse& write) {
  return write.function == Function::put && write.key == "{item}" && !mentions(write.value, "{") &&
         core::full_size(write.value) == write.value.size() && write.source &&
         uses[*write.source].searches() && uses[*write.source].has_same_store(write);
}

// A key may be made of an ID that another step has stored, or of a counter. This many new ones come each second.
double new_names_for(const DataUses& uses, const DataUse& write) {
  if (!write.source || !mentions(write.key, "{result}")) return 0;
  double rate = 0;
  for (const DataUse& other : uses)
    if (other.meets(uses[*write.source]) &&
        (other.function == Function::add ||
         (other.function == Function::put &&
          variants_of(other.value, *other.origin) == kCountless)))
      rate += other.rate;
  // Each name that all keys share brings a new generation of them.
  if (rate > 0 && !mentions(uses[*write.source].key, "{"))
    rate *= variants_of(strings::replace_all(write.key, "{result}", ""), *write.origin);
  return rate;
}

// Each item of a fan-out can have a scan of its own.
double variants_of_key(const DataUse& write) {
  const auto fan_outs = static_cast<double>(std::ranges::count_if(
      write.path, [](const Hop& hop) { return hop.is_manifold && !hop.is_undo; }));
  const bool has_rows = write.timing == DataUse::Timing::timer && mentions(write.key, "{item}");
  return variants_of(write.key, *write.origin) *
         std::pow(clients::kMaxScanRows, has_rows ? std::max(0.0, fan_outs - 1) : 0);
}

// What is looked up may be one of a few values, such as the name of a plan or of an owner.
double keys_of(const DataUses& uses, const DataUse& write) {
  if (write.has_new_keys()) return kCountless;
  const double most = variants_of_key(write);
  if (!write.source || !mentions(write.key, "{result}") || uses[*write.source].searches())
    return most;
  std::map<std::string, double> values{{"", 1}};  // By pattern.
  for (const DataUse& other : uses) {
    if (!other.writes() || !other.meets(uses[*write.source])) continue;
    if (other.function == Function::del) continue;
    if ((other.function != Function::put && other.function != Function::create) ||
        mentions(other.value, "{tick}") || mentions(other.value, "{second}"))
      return most;
    values[other.value] = std::max(values[other.value], variants_of(other.value, *other.origin));
  }
  double count = 0;
  for (const auto& [pattern, variants] : values) count += variants;
  return std::min(
      most, count * variants_of(strings::replace_all(write.key, "{result}", ""), *write.origin));
}

Inflow inflow_of(const DataUses& uses, const DataUse& write) {
  constexpr double kLargestValue = 100e6;  // No store hands out much more for one key in time.
  Inflow inflow{.write = write,
                .rate = write.rate,
                .bytes = static_cast<double>(write.key.size()) + value_bytes(uses, write),
                .keys = keys_of(uses, write),
                .entries = siblings_left_by(uses, write)};
  if (write.store != nullptr && mentions(write.key, "{shard}") && write.shard_key.empty())
    inflow.keys *= shards_in_use(write);
  if (write.function == Function::insert)
    inflow.entries = mentions(write.value, "{second}") || mentions(write.value, "{tick}")
                         ? kCountless
                         : variants_of(write.value, *write.origin);
  if (write.function == Function::append || rebuilds(uses, write)) inflow.entries = kCountless;
  if (write.store != nullptr && inflow.entries == 1)
    inflow.bytes += static_cast<double>(write.store->contract.row_bytes);
  if (const double names = new_names_for(uses, write);
      names > 0 && inflow.entries == 1 && !write.action.limit) {
    inflow.rate = std::min(inflow.rate, names + inflow.keys / kWeek);
    inflow.keys += names * kMonth;
  }
  if (inflow.entries > 1) inflow.max_value = kLargestValue;
  else if (write.has_new_keys() && write.function != Function::send)
    inflow.rate = std::min(
        inflow.rate, variants_of_key(write) / std::max(core::to_ms(write.period) / 1000,
                                                       mentions(write.key, "{tick}") ? 1e-3 : 1));
  // Each write renews the TTL, so only a key that is seldom written expires.
  if (write.store != nullptr && is_cache(*write.store))
    if (const double ttl = core::to_ms(horizon_of({.groups = {*write.store}}).length) / 1000;
        inflow.rate * ttl < 3 * inflow.keys) {
      inflow.lifetime = ttl;
      if (!write.has_new_keys()) inflow.clearing = Inflow::Clearing::when_idle;
    }
  if (write.action.limit && write.amount() > 0)
    inflow.quota = static_cast<double>(*write.action.limit) / write.amount();
  return inflow;
}

// A condition on the key does not make that step rarer for each key. It leaves some out for good.
bool spares_some_keys(const DataUse& clearing, const DataUse& write) {
  const handlers::Action& action = clearing.action;
  if (write.has_new_keys() ||
      (action.when == write.action.when && action.unless == write.action.unless))
    return false;
  return std::ranges::any_of(std::array{"{key}", "{user}", "{tenant}", "{item}"},
                             [&](const char* placeholder) {
                               return mentions(action.when + action.unless, placeholder) &&
                                      mentions(clearing.key, placeholder);
                             });
}

// A key that is spelled out may look like the only one of a pattern, and yet be another.
bool names_other_key(const DataUse& clearing, const DataUse& write) {
  if (mentions(clearing.key, "{") || !is_users(*write.origin)) return false;
  const std::string first = strings::replace_all(
      strings::replace_all(write.key, "{tenant}", std::to_string(write.first_tenant)), "{key}",
      "k0");
  return !mentions(first, "{") && first != clearing.key;
}

// Users with favorite keys of their own seldom get to those that other users write.
bool prefers_other_keys(const DataUse& clearing, const DataUse& write) {
  if (clearing.origin == write.origin || !is_users(*clearing.origin) || !is_users(*write.origin) ||
      !mentions(clearing.key, "{key}"))
    return false;
  return std::ranges::any_of(controls_of(*clearing.origin).key_skew, [&](std::string_view skew) {
    return number_of(*clearing.origin, skew) > number_of(*write.origin, skew);
  });
}

// Each shard of a service has a memory of its own, and the key of a call chooses one.
bool reaches_fewer_shards(const DataUse& clearing, const DataUse& write) {
  return write.store == nullptr && shards_in_use(clearing) < shards_in_use(write);
}

// A scan returns its keys in order. This many rows a second come before those of that inflow.
double rows_ahead_of(const Inflow& inflow, const Inflows& all, const DataUse& sweep) {
  double rows = 0;
  for (const Inflow& other : all)
    if (sweep.searches() && sweep.meets(other.write) && sweep.meets(inflow.write) &&
        std::pair(other.write.key, &other) < std::pair(inflow.write.key, &inflow))
      rows += std::min(other.gross_rate, other.keys * sweep.rate);
  return rows;
}

// The read that its `{item}` comes from. Null if there is none.
const DataUse* list_behind(const DataUses& uses, const DataUse& use) {
  const DataUse* list = nullptr;
  for (const DataUse& step : uses)
    if (step.action.each && step.tested && use.shared_hops(step) == step.path.size())
      list = &uses[*step.tested];
  return list;
}

// Of the largest word that its `{item}` can be.
double item_bytes(const DataUses& uses, const DataUse& write) {
  const DataUse* const list = mentions(write.value, "{item}") ? list_behind(uses, write) : nullptr;
  if (list == nullptr || list->searches()) return 0;
  double most = 0;
  for (const std::string& word :
       core::split_words(list->store != nullptr ? list->store->preload_value : ""))
    most = std::max(most, static_cast<double>(core::full_size(word)));
  for (DataUse entry : uses)
    if (entry.writes() && entry.meets(*list))
      for (const std::string& word : core::split_words(std::string(entry.value))) {
        entry.value = word;
        most = std::max(most, own_bytes(entry));
      }
  return most;
}

// The items of a search are keys, and those of a get are the words of its value. A key that is made of them may
// never be that of this write.
bool misses_by_its_items(const DataUses& uses, const DataUse& clearing, const DataUse& write) {
  const DataUse* const list = list_behind(uses, clearing);
  if (list == nullptr || !mentions(clearing.key, "{item}")) return false;
  bool has_items = false;
  for (const DataUse& entry : uses) {
    if (!entry.writes() || entry.function == Function::del || entry.request == clearing.request ||
        !entry.meets(*list))
      continue;
    has_items = true;
    for (const std::string& item : core::split_words(list->searches() ? entry.key : entry.value))
      if (can_be_same_key(strings::replace_all(clearing.key, "{item}", item), write.key))
        return false;
  }
  return has_items;
}

// By a delete, by a put over a value that grows, or by counting a quota down.
void subtract_clearing(const DataUses& uses, const Inflows& all, const DataUse& other,
                       Inflow& inflow) {
  const DataUse& write = inflow.write;
  const DataUse* const sweep =
      mentions(other.key, "{item}") && other.source ? &uses[*other.source] : nullptr;
  if (other.rate == 0 || !other.meets(write) ||
      (sweep != nullptr && sweep->searches() && other.key == "{item}" &&
       sweep->has_same_store(write) && !sweep->meets(write)))
    return;
  // Another request or a message is likely to reach another node, with a memory of its own.
  if (write.store == nullptr && write.service->shard_size() > 1 &&
      other.step.handler != write.step.handler && other.origin != write.service)
    return;
  const double got_there = other.reach < write.reach && !write.action.undo && write.has_new_keys()
                               ? 1 - write.reach + other.reach
                               : 1;
  if (other.amount() < 0 && write.amount() > 0) {
    const double returned = -other.rate * other.amount() / write.amount();
    inflow.rate -= returned;
    const bool is_paired = std::ranges::any_of(uses, [&](const DataUse& take) {
      return take.request == other.request && take.writes() && take.amount() > 0 &&
             take.meets(other);
    });
    if (!is_paired && is_users(*other.origin)) inflow.return_rate += returned;
    if (!is_paired && !is_users(*other.origin)) inflow.drain_rate += returned;
  }
  const bool can_be_reset =
      !write.has_new_keys() && (inflow.entries > 1 || inflow.quota < kCountless);
  const bool clears = other.function == Function::del ||
                      (can_be_reset && other.function == Function::put &&
                       !mentions(other.value, "{result}") && siblings_left_by(uses, other) == 1);
  const bool comes_too_early = write.has_new_keys() && other.key == write.key &&
                               other.service == write.service &&
                               other.step.handler == write.step.handler && other.step < write.step;
  if (!clears || comes_too_early || (sweep != nullptr && sweep->leaves_out(write)) ||
      misses_by_its_items(uses, other, write) || spares_some_keys(other, write) ||
      names_other_key(other, write) || prefers_other_keys(other, write) ||
      reaches_fewer_shards(other, write))
    return;
  // A scan returns the first keys, so a sweep that leaves them in place never gets to the others.
  if (sweep != nullptr && sweep->searches() && other.function == Function::put &&
      is_cut_short(*sweep, inflow.keys))
    return;
  const double period = core::to_ms(other.period) / 1000;
  // The nodes of a timer all find the same rows of a store, but each has a memory of its own.
  const bool share_rows = period > 0 && write.store != nullptr;
  const double rate = sweep == nullptr ? other.rate
                                       : static_cast<double>(clients::kMaxScanRows) *
                                                 (share_rows ? 1 / period : sweep->rate) -
                                             rows_ahead_of(inflow, all, *sweep);
  if (rate <= 0) return;
  const bool takes_all =
      sweep != nullptr ? sweep->searches() : other.key == write.key && !other.is_conditional;
  if (takes_all && period > 0 && write.has_new_keys() && rate < inflow.rate)
    inflow.outrun_timer = other;
  const double before = inflow.lifetime;
  if (sweep != nullptr && rate >= inflow.rate)
    inflow.lifetime = std::min(inflow.lifetime, std::max(period, 1 / sweep->rate));
  else if (write.has_new_keys()) inflow.rate -= got_there * rate;
  else if (sweep != nullptr || variants_of(other.key, *other.origin) >= inflow.keys)
    inflow.lifetime = std::min(inflow.lifetime, std::max(period, inflow.keys / rate));
  if (inflow.lifetime == before) return;
  if (double used = 0;
      other.function == Function::put && core::parse(other.value, used) && used > 0)
    inflow.quota = std::max(0.0, inflow.quota - used / write.amount());
  inflow.is_cleared_by_key = period == 0 && other.origin == write.origin && other.key == write.key;
  if (period > 0) inflow.clearing = Inflow::Clearing::periodic;
  else if (other.request == write.request && other.step != write.step)
    inflow.clearing = Inflow::Clearing::at_once;
  else inflow.clearing = Inflow::Clearing::random;
}

// Of a quota that nothing gives back, initial data may have used a part.
void subtract_initial_count(Inflow& inflow) {
  const DataUse& write = inflow.write;
  if (!write.action.limit || write.store == nullptr || inflow.rate < inflow.gross_rate ||
      inflow.lifetime < kCountless)
    return;
  double used = 0;
  const bool is_any = mentions(write.key, "{") && can_be_same_key(write.key, "{key}");
  core::parse(initial_value(*write.store, is_any ? "k0" : write.key).value_or(""), used);
  inflow.quota = std::max(0.0, inflow.quota - used / write.amount());
}

// Other steps may spell its counter differently, as `used:1` beside `used:{tenant}`. Each of its keys is taken
// to be the one that they add to.
void add_other_spellings(const Inflows& all, Inflow& counters) {
  const DataUse& own = counters.write;
  if (counters.quota == kCountless || own.has_new_keys()) return;
  for (const Inflow& other : all)
    if (other.write.function == Function::add && other.write.key != own.key &&
        other.write.meets(own) && !other.write.has_new_keys())
      counters.rate +=
          other.gross_rate / other.keys * counters.keys * other.write.amount() / own.amount();
}

// A copy is as large as its original has become after a week of the `originals`.
Inflows collect_inflows(const DataUses& uses, const Inflows& originals, double key_share) {
  Inflows inflows;
  for (const DataUse& use : uses) {
    const bool adds_data = use.writes() ? use.function != Function::del && use.amount() > 0
                                        : use.function == Function::send;
    if (!adds_data || use.rate == 0 || is_replaced_at_once(uses, use) || only_overwrites(uses, use))
      continue;
    Inflow own = inflow_of(uses, use);
    if (!originals.empty() && !rebuilds(uses, use))
      own.bytes +=
          grown_bytes(uses, originals, use, own.keys * own.entries == kCountless ? key_share : 0);
    const auto same = std::ranges::find_if(inflows, [&](const Inflow& known) {
      return known.write.has_same_store(use) && known.write.key == use.key &&
             known.write.meets(use) &&
             (known.write.origin == use.origin || !mentions(use.key, "{tenant}")) &&
             known.entries == own.entries &&
             (known.keys == own.keys || own.entries > 1 || use.function == Function::add) &&
             known.write.function == use.function;
    });
    if (same == inflows.end()) {
      inflows.push_back(own);
      continue;
    }
    same->bytes = (same->bytes * same->rate + own.bytes * own.rate) / (same->rate + own.rate);
    // To a quota, adding 3 is three times adding 1.
    const double weight = use.has_new_keys() ? 1 : use.amount() / same->write.amount();
    same->rate += weight * own.rate;
    same->quota = std::min(same->quota, weight * own.quota);
    same->keys = std::max(same->keys, own.keys);
  }
  for (Inflow& inflow : inflows) inflow.gross_rate = inflow.rate;
  for (Inflow& inflow : inflows) add_other_spellings(inflows, inflow);
  for (Inflow& inflow : inflows) inflow.gross_rate = inflow.rate;
  for (Inflow& inflow : inflows) {
    for (const DataUse& use : uses) subtract_clearing(uses, inflows, use, inflow);
    if (inflow.rate < 1e-6 * inflow.gross_rate) inflow.rate = 0;
    subtract_initial_count(inflow);
  }
  return inflows;
}

// How many times as often as an average key that one is used.
double skew_of(const DataUse& use, double key_share) {
  return mentions(use.key, "{key}") ? std::max(1.0, key_share * variants_of("{key}", *use.origin))
                                    : 1;
}

double key_count_of(const world::Group& users) {
  std::set<core::Region> regions;
  for (std::size_t i = 0; has_regional_keys(users) && i < std::min(users.count, users.place.size());
       ++i)
    regions.insert(users.place[i].region);
  return number_of(users, controls_of(users).key_count) *
         std::max(1.0, static_cast<double>(regions.size()));
}

}  // namespace

double variants_of(const std::string& pattern, const world::Group& origin) {
  for (const std::string_view endless :
       std::array<std::string_view, 3>{"{id}", "{token}", kNewNumber})
    if (mentions(pattern, endless)) return kCountless;
  const double values = mentions(pattern, "{value}") ? value_count_of(origin) : 1;
  if (values == 0) return kCountless;
  double variants = mentions(pattern, "{user}")
                        ? std::max(1.0, number_of(origin, controls_of(origin).user_count))
                        : 1;
  const double keys = is_users(origin) ? key_count_of(origin) : clients::kMaxScanRows;
  if (mentions(pattern, "{tenant}") && is_users(origin))
    variants *= static_cast<double>(origin.count);
  for (const char* const like_key : {"{key}", "{item}", "{result}"})
    if (mentions(pattern, like_key)) variants *= std::max(1.0, keys);
  return variants * values;
}

bool is_cut_short(const DataUse& scan, double written_keys) {
  double rows = written_keys;
  if (scan.store != nullptr && scan.store->preload > 0 && rows > 0 &&
      can_be_same_key(scan.key + "{item}", "{key}")) {
    // The users' first keys have leading zeros, so they are not among the initial ones.
    const double padded = std::pow(10, std::ceil(std::log10(rows)) - 1);
    rows = std::max(rows, static_cast<double>(scan.store->preload) + padded);
  }
  return rows > clients::kMaxScanRows * variants_of(scan.key, *scan.origin);
}

double count_keys(const std::set<const world::Group*>& groups) {
  std::map<std::size_t, double> numbered;  // By their digits, since `k7` is another key than `k07`.
  std::set<std::string> named;
  double regional = 0;
  for (const world::Group* users : groups) {
    // A preset mix may insert new keys.
    if (!has_all_settings(*users, controls_of(*users).own_mix)) return kCountless;
    const double count = number_of(*users, controls_of(*users).key_count);
    const std::size_t digits = std::to_string(std::lround(count) - 1).size();
    if (has_regional_keys(*users)) regional += key_count_of(*users);
    else numbered[digits] = std::max(numbered[digits], count);
    for (const std::string_view setting : controls_of(*users).named_keys)
      for (const std::string& key : core::split_words(setting_of(*users, setting)))
        if (double number = 0;
            !mentions(key, "..") && !(can_be_same_key(key, "{key}") && key.size() == digits + 1 &&
                                      core::parse(key.substr(1), number) && number < count))
          named.insert(key);
  }
  double total = regional + static_cast<double>(named.size());
  for (const auto& [digits, count] : numbered) total += count;
  return total;
}

// Blind writes pile up until one comes from a user who has seen that key since. That is the birthday problem.
double siblings_left_by(const DataUses& uses, const DataUse& write) {
  if (write.store == nullptr || write.function != Function::put || write.has_new_keys()) return 1;
  const core::ConsistencyModes& modes = write.store->kind->descriptor.consistency;
  if (!has_any_setting(*write.store, modes.siblings) ||
      !has_any_setting(*write.service, *write.store, modes.blind_writes))
    return 1;
  double visits = write.rate;
  for (const DataUse& read : uses) {
    if (!read.reads() || !read.meets(write) || read.key != write.key) continue;
    if (read.precedes(write)) return 1;
    if (read.service == write.service && read.origin == write.origin) visits += read.rate;
  }
  const double users = mentions(write.key, "{user}") ? 1 : variants_of("{user}", *write.origin);
  const double writers = users * static_cast<double>(write.service->count);
  return writers > 1
             ? std::max(1.0, std::sqrt(std::numbers::pi / 2 * writers * write.rate / visits))
             : 1;
}

double shards_in_use(const DataUse& use) {
  const auto shards = static_cast<double>(use.service->cluster_count());
  if (use.shard_key.empty() || use.origin == use.service || use.service->cells > 1) return shards;
  return std::min(shards, variants_of(use.shard_key, *use.origin));
}

double value_bytes(const DataUses& uses, const DataUse& write) {
  if (rebuilds(uses, write)) return own_bytes(write);
  double found = 0;
  for (const DataUse* const earlier : ancestors_of(uses, write)) {
    if (earlier->writes()) found = std::max(found, own_bytes(*earlier));
    else if (earlier->store != nullptr)
      found = std::max(found, static_cast<double>(core::full_size(earlier->store->preload_value)));
  }
  return own_bytes(write) + occurrences(write.value, "{result}") * found +
         occurrences(write.value, "{item}") * item_bytes(uses, write);
}

Inflows aged_to(Inflows inflows, double length) {
  for (Inflow& inflow : inflows)
    inflow.speed_up(std::clamp(inflow.lifetime, kWeek, length) / kWeek);
  return inflows;
}

Inflow hottest_key_of(Inflow inflow, double key_share) {
  const double skew = skew_of(inflow.write, key_share);
  const double drained = inflow.drain_rate / inflow.keys;
  inflow.speed_up(skew / inflow.keys);
  inflow.drain_rate = drained;
  if (drained > 0 && skew > 1)
    inflow.rate = std::max(inflow.rate, inflow.gross_rate - inflow.return_rate - drained);
  if (inflow.is_cleared_by_key) inflow.lifetime /= skew;
  if (inflow.write.store == nullptr)
    inflow.rate /= static_cast<double>(inflow.write.service->shard_size());
  // Many keys spread evenly over the shards. The census notices if they do not.
  if (const DataUse& write = inflow.write;
      write.store == nullptr && !mentions(write.key, "{") &&
      variants_of(write.shard_key, *write.origin) >= 100 * shards_in_use(write))
    inflow.rate /= shards_in_use(write);
  inflow.keys = 1;
  return inflow;
}

AgedRead aged_read(const DataUse& read, const Inflows& inflows, double key_share, double age) {
  AgedRead found;
  for (const Inflow& inflow : inflows) {
    if (!inflow.write.meets(read) || (!read.searches() && inflow.entries <= 1)) continue;
    const double all = inflow.entries_after(age);
    double entries = hottest_key_of(inflow, key_share).entries_after(age);
    if (read.function == core::Function::find)
      entries = all / variants_of(inflow.write.value, *inflow.write.origin);
    if (read.function == core::Function::scan)
      entries = std::min(all * skew_of(read, key_share), inflow.keys) /
                variants_of(read.key, *read.origin);
    if (read.searches()) entries = std::min(entries, static_cast<double>(clients::kMaxScanRows));
    const bool adds_words = !read.searches() && inflow.write.function == Function::append;
    const std::size_t words = adds_words ? core::split_words(inflow.write.value).size() : 1;
    found.entries += entries;
    found.items += entries * static_cast<double>(std::max<std::size_t>(words, 1));
    found.bytes += entries * inflow.bytes;
  }
  return found;
}

double grown_bytes(const DataUses& uses, const Inflows& inflows, const DataUse& use,
                   double key_share) {
  std::map<const DataUse*, double>
      sizes;  // A use that is being followed has 0, which ends a cycle.
  const std::function<double(const DataUse&)> follow = [&](const DataUse& current) {
    if (!sizes.emplace(&current, 0).second) return sizes[&current];
    double bytes = 0;
    if (current.searches()) {
      bytes = aged_read(current, inflows, key_share).entries *
              static_cast<double>(current.key.size() + 8);
    } else if (current.reads()) {
      bytes = aged_read(current, inflows, key_share).bytes;
      for (const DataUse& copy : uses)
        if (copy.writes() && mentions(copy.value, "{result}") && copy.meets(current))
          bytes = std::max(bytes, follow(copy));
    } else if (current.extension && current.function != Function::del &&
               current.function != Function::add &&
               mentions(current.value, uses[*current.extension].value)) {
      bytes = aged_read(uses[*current.extension], inflows, key_share).bytes;
    } else if (current.source && current.function != Function::del) {
      for (const DataUse& read : uses)
        if (mentions(current.value, "{result}") && read.is_returned_with(uses[*current.source]))
          bytes += occurrences(current.value, "{result}") * follow(read);
    }
    return sizes[&current] = bytes;
  };
  return follow(use);
}

Inflows inflows_of(const DataUses& uses, double key_share) {
  return collect_inflows(uses, collect_inflows(uses, {}, key_share), key_share);
}

Inflows inflows_with_peak(DataUses uses, double key_share, const Requirements& required,
                          double length) {
  const double peak_length = std::min(required.peak_seconds, length);
  Inflows inflows = inflows_of(uses, key_share);
  for (DataUse& use : uses)
    if (is_users(*use.origin)) use.rate *= required.peak / required.load;
  const Inflows peak = inflows_of(uses, key_share);
  for (std::size_t i = 0; i < inflows.size(); ++i) {
    Inflow& inflow = inflows[i];
    inflow.peak_excess = peak.at(i).gross_rate - inflow.gross_rate;
    // The next peak adds to the rows of the last, unless they have been cleared in between.
    const double peaks =
        inflow.rate > 0 ? std::max(1.0, std::min(length, inflow.lifetime) / kWeek) : 1;
    inflow.peak_length = peaks * peak_length;
    const double extra =
        peaks * (peak.at(i).writes_after(peak_length) - inflow.writes_after(peak_length));
    if (extra <= 0) continue;
    const double writes = inflow.writes_after(length) + extra;
    // A sweep that keeps up with the usual load may fall behind.
    inflow.lifetime = std::max(inflow.lifetime, peak[i].lifetime);
    inflow.rate = writes / std::min(length, inflow.lifetime);
  }
  return inflows;
}

double mean_load(const Requirements& required) {
  return required.load + (required.peak - required.load) * required.peak_seconds / kWeek;
}

}  // namespace review
