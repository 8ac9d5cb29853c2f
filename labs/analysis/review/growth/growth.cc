#include "labs/analysis/review/growth/growth.h"

#include <cmath>

#include "labs/analysis/review/growth/quotas.h"
#include "labs/analysis/review/runs/aged_system.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/trials/cost.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "mechanisms/interfaces/store/scan.h"

namespace review {
namespace {

// A backup also keeps all that has come since its oldest full snapshot. Its log has every change, and each
// incremental snapshot has the keys that have changed.
double logged_bytes(const world::Group& backup, const Inflows& inflows, double length) {
  if (!backup.kind->descriptor.archives_store) return 0;
  const double period = seconds(horizon_of({.groups = {backup}}).length);
  const double chain = std::max(1.0, number_of(backup, backup.kind->descriptor.data.chain_length));
  double bytes = 0;
  for (const Inflow& inflow : inflows) {
    if (inflow.write.store == nullptr) continue;
    const double kept =
        std::min(length, period * chain * snapshots_of(*inflow.write.store, backup));
    const double increments = kept / period * (chain - 1) / chain;
    bytes += inflow.gross_bytes_in(kept) + increments * inflow.bytes_after(period);
  }
  return bytes;
}

// A deleted row leaves its key and its version behind.
double tombstone_bytes(const Inflow& inflow, double length) {
  constexpr double kBytesOfVersion = 40;
  const world::Group& store = inflow.home();
  core::Duration grace{};
  core::parse(setting_of(store, store.kind->descriptor.data.tombstones), grace);
  const double kept = std::min(length, seconds(grace));
  const double deleted =
      std::min(inflow.keys, inflow.gross_rate * kept) - inflow.entries_after(kept);
  return std::max(0.0, deleted) * (static_cast<double>(inflow.write.key.size()) + kBytesOfVersion);
}

// For how many seconds a store keeps the values that were overwritten.
double length_of_history(const world::Group& store, const Inflows& inflows) {
  const core::DataSettings& data = store.kind->descriptor.data;
  if (core::Duration time{}; core::parse(setting_of(store, data.history), time))
    return seconds(time);
  if (data.changes.empty()) return 0;
  double rate = 0;
  for (const Inflow& inflow : inflows)
    if (inflow.write.store == &store) rate += inflow.gross_rate;
  const double changes = number_of(store, data.changes);
  return changes > 0 && rate > 0 ? changes / rate : kCountless;
}

bool has_one_shard_per_key(const DataUse& write) {
  return !write.shard_key.empty() && mentions(write.key, write.shard_key);
}

// A log keeps what has been processed, and a queue does not.
bool is_log(const world::Group& group) { return !group.kind->descriptor.data.max_age.empty(); }

// Of all messages of a log, the share that an average node holds. Its controller says how many copies there are.
double mean_share_of_log(const world::System& system, const world::Group& log) {
  for (const world::Group& other : system.groups)
    if (other.kind->name == log.kind->descriptor.companion.kind &&
        std::ranges::count(other.to, log.name) > 0 && copies_wanted(other) > 0)
      return std::min(1.0, static_cast<double>(copies_wanted(other)) / log.copies());
  return 1;
}

// Few partitions or a hot key give some nodes more than the average.
double fullest_share_of_log(const world::Group& log, const LoadResult& usual) {
  if (usual.settled == nullptr) return 1;
  double fullest = 1, mean = 0;
  for (const core::NodeId node : nodes_of(usual.system, log.name)) {
    const auto bytes = static_cast<double>(usual.settled->world().disk(node).size() + 1);
    fullest = std::max(fullest, bytes);
    mean += bytes / static_cast<double>(log.count);
  }
  return std::min(1.0, fullest / mean * mean_share_of_log(usual.system, log));
}

// Of each row, on its own nodes. A driver may add read replicas.
double copies_in(const world::System& system, const world::Group& store) {
  double copies = store.copies();
  for (const world::Group& driver : system.groups)
    if (std::ranges::count(driver.to, store.name) > 0)
      copies += number_of(driver, driver.kind->descriptor.data.replicas);
  return std::min(copies, static_cast<double>(store.shard_size()));
}

bool keeps_data_on_disk(const world::Group& group) {
  return group.contract.memory_store_bytes == 0 &&
         (group.kind->has_local_store || is_log(group) || group.kind->descriptor.archives_store);
}

// A table that a timer works off is a queue, however much room its store has.
Cause diagnose_slow_sweep(const Inflow& rows) {
  const std::string advice = rows.outrun_timer->key == "{item}"
                                 ? ". A scan returns at most " +
                                       strings::format_integer(clients::kMaxScanRows, "row") +
                                       ", so run it more often."
                                 : ". Run it more often.";
  return {.weakness = {Weakness::Type::backlog, "",
                       "Rows of " + wording::group(rows.write.key) + " arrive at " +
                           wording::rate(rows.gross_rate) + ", but the timer of " +
                           wording::group(rows.outrun_timer->origin->name) + " removes only " +
                           wording::rate(rows.gross_rate - rows.rate) + advice},
          .heading = "a timer falls behind"};
}

// `group`: in which more room would help. No number of nodes makes room for a single value.
Cause outgrown(const std::string& group, const std::string& what, double capacity,
               double bytes_per_second, double excess) {
  return {.weakness = {Weakness::Type::too_much_data, group,
                       what + " grows by about " + strings::format_bytes(bytes_per_second * 3600) +
                           " an hour, and reaches " + strings::format_bytes(capacity) + " after " +
                           wording::time(from_seconds(capacity / bytes_per_second)) +
                           ". That is all that fits."},
          .growth = excess / 0.8};
}

// As if each node of that service were as busy as its busiest, since the others may be standbys.
DataUses as_on_busiest_node(DataUses uses, const world::Group& group,
                            const outcome::Outcome& outcome) {
  double most = 0, mean = 0;
  for (const outcome::NodeLoad& node : outcome.nodes) {
    if (node.group != group.name) continue;
    most = std::max(most, static_cast<double>(node.answered));
    mean += static_cast<double>(node.answered) / static_cast<double>(group.count);
  }
  if (group.cluster_count() > 1 || most <= mean + 4 * std::sqrt(mean)) return uses;
  for (DataUse& use : uses)
    if (use.store == nullptr && use.service == &group && use.origin != &group)
      use.rate *= most / mean;
  return uses;
}

enum class Luck : std::uint8_t { good, bad };

// Where the users' key chooses the cell or the shard, all that a popular key writes goes to the same one.
// With bad luck, other popular keys land there too, and its share is three standard deviations too high.
DataUses as_in_fullest_part(DataUses uses, const world::Group& group, const KeySkew& skew,
                            Luck luck) {
  for (DataUse& use : uses) {
    const auto parts =
        static_cast<double>(use.store != nullptr ? use.store->cells : use.service->cluster_count());
    const std::string& key =
        use.store != nullptr || use.shard_key.empty() ? use.cell_key : use.shard_key;
    const bool overwrites = use.function == core::Function::put && !use.has_new_keys();
    if ((use.store != nullptr ? use.store : use.service) != &group || !use.writes() || overwrites ||
        !mentions(key, "{key}") || !is_users(*use.origin))
      continue;
    double factor = std::max(1.0, skew.hottest_share * parts);
    if (luck == Luck::bad)
      factor = std::max(skew.hottest_share * parts + 1,
                        1 + 3 * std::sqrt(skew.same_key_chance * (parts - 1)));
    use.rate *= std::min(factor, parts);
  }
  return uses;
}

std::optional<Cause> full_node(const world::System& system, const world::Group& group,
                               const DataUses& all, const Requirements& required,
                               const LoadResult& usual, Luck luck = Luck::good,
                               double horizon = kWeek) {
  const double capacity = free_bytes(system, group);
  if (capacity <= 0) return std::nullopt;
  const DataUses uses = as_in_fullest_part(as_on_busiest_node(all, group, usual.outcome), group,
                                           usual.key_skew, luck);
  const double length = is_log(group) ? age_limit(group).value_or(horizon) : horizon;
  const double share = is_log(group) ? fullest_share_of_log(group, usual) : 1;
  const double key_share = usual.key_skew.same_key_chance;
  const double total =
      share *
      bytes_per_node(system, group, inflows_with_peak(uses, key_share, required, length), length);
  if (total <= capacity) return std::nullopt;

  const std::string_view own_limit = group.kind->descriptor.data.max_bytes;
  const std::string what =
      (number_of(group, own_limit) == capacity
           ? "The data in the " + wording::group(std::string(own_limit)) + " of each node of "
       : keeps_data_on_disk(group) ? "The new data on each disk of "
                                   : "The `memory` of each node of ") +
      wording::group(group.name);
  const Inflows inflows = inflows_of(uses, key_share);
  // Growth slows down as keys are written again.
  double full = length;
  while (full > 1 && share * bytes_per_node(system, group, inflows, 0.99 * full) > capacity)
    full *= 0.99;
  Cause cause = outgrown(group.name, what, capacity, capacity / full, total / capacity);
  if (share * bytes_per_node(system, group, inflows, length) <= capacity)
    cause.weakness.sentence = what + " grows to " + strings::format_bytes(total) +
                              " if the peak lasts " +
                              wording::time(from_seconds(required.peak_seconds)) + ", but " +
                              strings::format_bytes(capacity) + " is all that fits.";
  return cause;
}

// A handler fails if it puts together too large a value, wherever it then sends that.
std::optional<Cause> oversized_argument(const DataUses& uses, Inflows inflows, double key_share) {
  // If chance decides when a value is cleared, one request in a hundred finds it this much older.
  for (Inflow& inflow : inflows)
    if (inflow.clearing == Inflow::Clearing::random) inflow.lifetime *= -std::log(kMaxFailedShare);
  for (const DataUse& use : uses) {
    if (use.reads() || use.rate == 0 || !use.action.uses_result()) continue;
    const auto limit = static_cast<double>(use.service->contract.max_built_value);
    if (const double bytes = grown_bytes(uses, inflows, use, key_share); bytes > limit)
      return Cause{.weakness = {Weakness::Type::too_much_data, "",
                                "Each write extends the value in " +
                                    describe_action(use.step, use.action) + ", to " +
                                    strings::format_bytes(bytes) +
                                    " within a week. A handler can build at most " +
                                    strings::format_bytes(limit) + "."}};
  }
  return std::nullopt;
}

// A disk, a memory, a value or a quota that is used up.
struct Exhaustion {
  Cause cause;         // Its figures are those of a week.
  std::string clause;  // As in Shortage.
  bool is_of_endless_log = false;
};

// Within `horizon` seconds, which are at least a week.
std::vector<Exhaustion> find_exhaustions(const world::System& system, const DataUses& uses,
                                         const Requirements& required, const LoadResult& usual,
                                         double horizon) {
  const KeySkew& skew = usual.key_skew;
  const Inflows inflows = aged_to(inflows_with_peak(uses, skew.same_key_chance, required), horizon);
  std::vector<Exhaustion> found;
  if (const auto oversized = oversized_argument(uses, inflows, skew.hottest_share))
    found.push_back({*oversized, "a value may be too large for its handler"});
  for (const Inflow& all : inflows) {
    const Inflow hot = hottest_key_of(all, skew.hottest_share);
    const std::string writer = wording::group(hot.write.service->name);
    if (hot.bytes_after(kWeek) > hot.max_value)
      found.push_back({outgrown("", "A value that " + writer + " extends", hot.max_value,
                                hot.bytes_after(1), 1),
                       "a value that " + writer + " extends may be too large"});
    if (const auto quota = diagnose_quota(all, skew))
      found.push_back({*quota, "a `limit` of " + writer + " may be used up"});
  }
  for (const world::Group& group : system.groups)
    if (const auto full = full_node(system, group, uses, required, usual, Luck::good, horizon))
      found.push_back({.cause = *full,
                       .clause = wording::group(group.name) + " may be full",
                       .is_of_endless_log = is_log(group) && !age_limit(group)});
  return found;
}

double aged_bytes_of_key(const DataUses& uses, const DataUse& read, const Inflows& inflows,
                         double key_share) {
  double bytes = grown_bytes(uses, inflows, read, key_share);
  for (const Inflow& inflow : inflows)
    if (read.function == core::Function::get && inflow.write.meets(read) && inflow.rate > 0)
      bytes = std::max(bytes, inflow.write.has_new_keys()
                                  ? inflow.bytes
                                  : hottest_key_of(inflow, key_share).bytes_after(kWeek));
  return bytes;
}

// The mean size of what a read finds after a week. The keys that are read most have also grown most.
double aged_value_bytes(const DataUses& uses, const DataUse& read, const Inflows& inflows,
                        const KeySkew& skew) {
  const double usual = aged_bytes_of_key(uses, read, inflows, 0);
  double bytes = usual;
  for (const auto& [key, popular] : skew.popular)
    if (const auto share = popular.read_shares.find(read.origin->name);
        share != popular.read_shares.end())
      bytes +=
          share->second * (aged_bytes_of_key(uses, read, inflows, popular.write_share) - usual);
  // A search returns only so many rows, however popular its key is.
  return read.searches()
             ? bytes
             : std::max(bytes, aged_bytes_of_key(uses, read, inflows, skew.same_key_chance));
}

// The share of their requests that their own cache does not answer.
double share_sent_by(const world::Group& users, const outcome::Outcome& outcome) {
  if (!users.contract.has_cache) return 1;
  std::uint64_t calls = 0;
  for (const outcome::Connection& connection : outcome.connections)
    if (connection.caller == users.name) calls += connection.calls;
  return std::min(1.0, outcome.per_second(calls) / offered_rate(users));
}

// Per second.
double aged_answer_bytes(const DataUses& uses, const LoadResult& usual, double age) {
  const Inflows inflows = aged_to(inflows_of(uses), age);
  double bytes = 0;
  for (DataUse read : uses) {
    // The answer to a blind write has all siblings, as that to a get does.
    if (is_users(*read.service) && siblings_left_by(uses, read) > 1)
      read.function = core::Function::get;
    else if (!read.is_answer) continue;
    bytes += read.rate * share_sent_by(*read.origin, usual.outcome) *
             aged_value_bytes(uses, read, inflows, usual.key_skew);
  }
  return bytes;
}

constexpr double kMostRoom = 1.5;

// How many times as wide a fan-out may become without a further trial. Work, time, lag and traffic grow with it.
double room_to_grow(const Design& design, const LoadResult& usual) {
  const Requirements& required = design.requirements;
  const double busy = usual.point.utilization * required.peak / required.load;
  double room = std::clamp(kQueuesUp / std::max(busy, 1e-3), 1.0, kMostRoom);
  const double limit_ms =
      core::to_ms(required.latency ? required.latency->limit : longest_deadline(design.system));
  if (usual.tail.ms > 0 && usual.tail.ms <= limit_ms)
    room = std::min(room, limit_ms / usual.tail.ms);
  for (const world::Rule& rule : design.requirements.rules)
    if (const auto lag = usual.lags.find(rule.subscriber);
        lag != usual.lags.end() && lag->second <= rule.lag)
      room = std::min(room, seconds(rule.lag) / std::max(seconds(lag->second), 1e-3));
  if (!design.requirements.budget) return room;
  const Cost cost = cost_of(design, usual);
  const double spare = *design.requirements.budget - cost.total();
  return spare < 0 || cost.traffic == 0 ? room : std::min(room, 1 + spare / cost.traffic);
}

// A key that some step spells out is one of thousands to the users, so that a run may never read it.
std::string gap_in_named_lists(const DataUses& uses, const DataUse& list, double width) {
  for (const DataUse& write : uses)
    if (const std::size_t words = core::split_words(write.value).size();
        write.writes() && write.meets(list) && !mentions(write.key, "{") &&
        mentions(list.key, "{") && static_cast<double>(words) > width)
      return "But a step fans out over " + wording::group(list.key) + ", and " +
             wording::group(write.key) + " has " + strings::format_integer(words, "item") +
             ", far more than in these runs. Give that case an endpoint of its own.";
  return "";
}

// So is a key that has initial data, if few of them have.
std::string gap_in_initial_rows(const LoadResult& usual, const DataUses& uses,
                                const DataUse& read) {
  constexpr double kEnoughReads = 20, kLargeRow = 100e3;
  if (read.function != core::Function::get || read.store == nullptr || read.store->preload == 0 ||
      !mentions(read.key, "{") || !can_be_same_key(read.key, "{key}"))
    return "";
  const world::Group& store = *read.store;
  const double share = static_cast<double>(store.preload) / variants_of(read.key, *read.origin);
  const auto is_initial = [&](const auto& key) { return store.initial_data().contains(key.first); };
  if (share > 0.1 || share * read.rate * seconds(usual.usage.length) >= kEnoughReads ||
      std::ranges::any_of(usual.key_skew.popular, is_initial))
    return "";
  const bool fans_out = core::split_words(store.preload_value).size() > 1 &&
                        std::ranges::any_of(uses, [&](const DataUse& step) {
                          return step.action.each && step.tested && &uses[*step.tested] == &read;
                        });
  if (!fans_out && static_cast<double>(core::full_size(store.preload_value)) < kLargeRow) return "";
  return "But these runs have hardly read the initial rows of " + wording::group(store.name) +
         ", which are " + (fans_out ? "lists" : "large") +
         ". Give that case an endpoint of its own, or give the users fewer keys.";
}

std::string gap_in_fan_out(const Design& design, const LoadResult& usual, const DataUses& uses,
                           const Inflows& inflows, const DataUse& step) {
  constexpr double kFewItems = 2;
  const DataUse& list = uses[*step.source];
  // Of a timer's nodes, the first may do all the work.
  const double width = usual.actions.of(step.step).frequency() *
                       static_cast<double>(is_users(*step.origin) ? 1 : step.origin->count);
  const double room = room_to_grow(design, usual), widest = room * width + kFewItems;
  // Whatever the list began with is part of its width, and what it gains from now on comes on top.
  const double gain =
      aged_read(list, inflows, 0).items -
      aged_read(list, inflows, 0, seconds(usual.outcome.until - core::kStart)).items;
  const bool is_idle = room == kMostRoom;
  if (aged_read(list, inflows, usual.key_skew.hottest_share).items <= widest &&
      width + gain <= (is_idle ? widest : room * width))
    return gap_in_named_lists(uses, list, widest);
  return "But a step fans out over " +
         (list.key.empty() ? "a search of " + wording::group(list.action.group)
                           : wording::group(list.key)) +
         ", which grows longer in a week than it was in these runs. Clear it more often, or "
         "give it initial data instead.";
}

std::string gap_in_reads(const Design& design, const DataUses& uses, const LoadResult& usual) {
  constexpr double kNoticeable = 20e6;  // Bytes that are read in a second.
  constexpr double kBytesPerMs = 50e3;  // Through a slow disk and a few hops.
  const CallGraph graph =
      trace_calls(system_under_load(design, design.requirements.load), Traffic::with_timers);
  const auto& latency = design.requirements.latency;
  const double spare_ms = latency ? core::to_ms(latency->limit) - usual.tail.ms : 0;
  const Inflows inflows = inflows_with_peak(uses, /*key_share=*/0, design.requirements);
  for (const DataUse& use : uses) {
    if (std::string gap = gap_in_initial_rows(usual, uses, use); !gap.empty()) return gap;
    if (use.action.each && use.source)
      if (std::string gap = gap_in_fan_out(design, usual, uses, inflows, use); !gap.empty())
        return gap;
    const double bytes = use.searches()
                             ? aged_read(use, inflows, 0).bytes
                             : grown_bytes(uses, inflows, use, usual.key_skew.hottest_share);
    if (use.step.position == 0 && !use.reads()) continue;
    if (bytes * std::max(use.timing == DataUse::Timing::timer ? 1.0 : 10.0, use.rate) >
            kNoticeable ||
        (use.timing == DataUse::Timing::awaited && spare_ms > 0 &&
         is_timed(usual.system, graph.visits[use.request].request, *latency) &&
         bytes > spare_ms * kBytesPerMs))
      return "But what " +
             (use.step.position > 0 ? describe_action(use.step, use.action) : "a get") +
             (use.reads() ? " reads" : " sends") + " grows to " + strings::format_bytes(bytes) +
             " in a week, and was still small. Add a step that clears it, or read less of it.";
  }
  const double answers = aged_answer_bytes(uses, usual, kWeek) / usual.point.load_run.scale;
  if (answers > kNoticeable / 2 + 2 * usual.usage.user_bytes / seconds(usual.usage.length))
    return "But most reads found nothing, while in a week they return " +
           strings::format_bytes(answers) +
           " a second. Keep large values under `{key}`, in a store of their own.";
  if (const std::string keys = missing_large_values(usual.system, usual.point.rate); !keys.empty())
    return "But most reads of " + wording::group(keys) +
           " found nothing yet. Keep large values under `{key}`, in a store of their own.";
  return gap_in_amounts(uses);
}

// A kind that speaks the queue's own protocol may take its messages without a subscription.
bool is_unread_queue(const world::System& system, const world::Group& queue) {
  return queue.contract.offer.has_one_topic && !is_log(queue) && queue.to.empty() &&
         std::ranges::all_of(system.groups, [&](const world::Group& other) {
           return other.kind->calls_interfaces() || std::ranges::count(other.to, queue.name) == 0;
         });
}

}  // namespace

// A store divides its keys among its nodes. The `memory` of each node of a service gets any key in time.
double bytes_per_node(const world::System& system, const world::Group& group,
                      const Inflows& inflows, double length) {
  const auto nodes = static_cast<double>(group.data_nodes());
  const double history = length_of_history(group, inflows);
  double bytes = logged_bytes(group, inflows, length);
  for (Inflow inflow : inflows) {
    // A request's cell follows from its key, so any other row comes to be in every cell.
    if (inflow.write.store != nullptr && !mentions(inflow.write.key, "{key}"))
      inflow.keys *= static_cast<double>(inflow.write.store->cells);
    if (inflow.write.store == &group && !group.kind->calls_interfaces())
      bytes += std::max(inflow.bytes_after(length) + tombstone_bytes(inflow, length),
                        inflow.gross_bytes_in(std::min(length, history))) *
               copies_in(system, group) / nodes;
    if (inflow.write.store != nullptr)
      bytes += inflow.bytes_after(length) * snapshots_of(*inflow.write.store, group);
    if (inflow.write.store != nullptr || inflow.write.service != &group) continue;
    const double shards = shards_in_use(inflow.write);
    inflow.rate /= shards * static_cast<double>(group.shard_size());
    if (has_one_shard_per_key(inflow.write)) inflow.keys /= shards;
    bytes += inflow.bytes_after(length);
  }
  return bytes;
}

std::optional<double> age_limit(const world::Group& log) {
  if (has_any_setting(log, log.kind->descriptor.data.ignores_age)) return std::nullopt;
  core::Duration age{};
  core::parse(setting_of(log, log.kind->descriptor.data.max_age), age);
  return age > core::Duration{} ? std::optional(seconds(age)) : std::nullopt;
}

double initial_bytes(const world::System& system, const world::Group& group) {
  double bytes =
      static_cast<double>(group.data_per_node()) * copies_in(system, group) / group.copies();
  for (const world::Group& store : system.groups)
    bytes += snapshots_of(store, group) * static_cast<double>(store.data);
  return bytes;
}

double free_bytes(const world::System& system, const world::Group& group) {
  if (!keeps_data_on_disk(group)) return static_cast<double>(group.contract.memory_store_bytes);
  const double disk =
      static_cast<double>(system.machine_of(group).disk) - initial_bytes(system, group);
  const double limit = number_of(group, group.kind->descriptor.data.max_bytes);
  return limit > 0 ? std::min(disk, limit) : disk;
}

world::System system_before_growth(const Design& design) {
  world::System system = system_under_load(design, design.requirements.load);
  for (world::Group& group : system.groups) group.preload = design.system.find(group.name)->preload;
  return system;
}

Causes diagnose_growth(const Design& design, const LoadResult& usual) {
  const world::System system = system_before_growth(design);
  const DataUses uses = trace_data(system, usual.actions);
  Causes causes;
  for (const Exhaustion& found : find_exhaustions(system, uses, design.requirements, usual, kWeek))
    if (!found.is_of_endless_log) causes.push_back(found.cause);  // That is only a doubt.
  for (const Inflow& rows : inflows_of(uses))
    if (rows.outrun_timer && rows.rate > 0 && rows.lifetime == kCountless)
      causes.push_back(diagnose_slow_sweep(rows));
  return causes;
}

Shortage first_shortage(const Design& design, const LoadResult& usual) {
  const world::System system = system_before_growth(design);
  const DataUses uses = trace_data(system, usual.actions);
  const auto after = [&](int days) {
    const std::vector<Exhaustion> found =
        find_exhaustions(system, uses, design.requirements, usual, days * kDay);
    return Shortage{found.empty() ? "" : found.front().clause, days * kDay};
  };
  int enough = 7, too_many = 365;
  if (after(too_many).clause.empty()) return {};
  while (too_many - enough > 1) {
    const int middle = (enough + too_many) / 2;
    (after(middle).clause.empty() ? enough : too_many) = middle;
  }
  return after(too_many);
}

std::string gap_in_growth(const Design& design, const LoadResult& usual) {
  if (!diagnose_growth(design, usual).empty())
    return "But that is before the data has outgrown the system. Make it hold the load first.";
  const world::System system = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(system, usual.actions);
  for (const world::Group& group : system.groups)
    if (is_log(group) && full_node(system, group, uses, design.requirements, usual))
      return "But a week of messages would not fit on the disks of " + wording::group(group.name) +
             ". Limit the age of its messages.";
  const world::System young = system_before_growth(design);
  const DataUses writes = trace_data(young, usual.actions);
  for (const world::Group& group : young.groups)
    if (group.cluster_count() > 1 &&
        full_node(young, group, writes, design.requirements, usual, Luck::bad))
      return "But popular keys may land together, and fill one node of " +
             wording::group(group.name) +
             " within a week. Give it more room, or spread the keys more evenly.";
  for (const DataUse& use : uses)
    if (use.function == core::Function::send && use.store != nullptr &&
        is_unread_queue(system, *use.store))
      return "But nothing takes the messages from " + wording::group(use.store->name) +
             ", so it fills up. Give it a subscriber.";
  return gap_in_reads(design, uses, usual);
}

double answer_bytes(const Design& design, const LoadResult& usual) {
  return aged_answer_bytes(
      trace_data(system_under_load(design, design.requirements.load), usual.actions), usual,
      kBilledAge);
}

double snapshots_of(const world::Group& store, const world::Group& backup) {
  return std::ranges::count(backup.to, store.name) > 0
             ? number_of(backup, backup.kind->descriptor.data.snapshots)
             : 0;
}

double copies_with_backups(const world::System& system, const world::Group& store) {
  double copies = copies_in(system, store);
  for (const world::Group& other : system.groups) copies += snapshots_of(store, other);
  return copies;
}

double bytes_added(const world::System& system, const Inflows& inflows, double length) {
  double bytes = 0;
  for (const world::Group& group : system.groups) bytes += logged_bytes(group, inflows, length);
  for (const world::Group& group : system.groups)
    if (group.kind->has_local_store || is_log(group))
      bytes += copies_with_backups(system, group) / copies_in(system, group) *
               static_cast<double>(group.data_nodes()) *
               (is_log(group) ? mean_share_of_log(system, group) : 1) *
               bytes_per_node(
                   system, group, inflows,
                   is_log(group) ? std::min(length, age_limit(group).value_or(length)) : length);
  return bytes;
}

}  // namespace review
