#include "labs/analysis/review/runs/census.h"

#include <cmath>

#include "labs/analysis/review/runs/experiment.h"
#include "labs/analysis/review/wording.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/key_fact.h"

namespace review {
namespace {

// A regional key, such as `doc:eu-west-1/k7`, matches the same patterns as `doc:k7`.
bool can_write(const DataUse& write, std::string key) {
  for (const core::Location& place : write.origin->place) {
    const std::string prefix = std::string(core::name_of(place.region)) + "/";
    if (const std::size_t at = key.find(prefix); at != key.npos && !mentions(write.key, prefix))
      key.erase(at, prefix.size());
  }
  return can_be_same_key(write.key, key);
}

bool explains(const Inflow& inflow, const std::string& key) {
  double number = 0;  // Some users insert keys beyond those that they begin with.
  const bool is_beyond =
      inflow.write.key == "{key}" && core::parse(key.substr(1), number) && number > inflow.keys;
  return !is_beyond && can_write(inflow.write, key);
}

// From how many keys were written once and twice. Skew only makes it too low (Chao, Nonparametric
// Estimation of the Number of Classes in a Population, 1984).
double unseen_keys(double once, double twice) {
  return twice > 0 ? once * once / (2 * twice) : kCountless;
}

}  // namespace

void Census::on_event(const record::Event& event, core::BytesView body) {
  if (event.kind != record::EventKind::fact) return;
  const auto fact = core::decode<core::KeyFact>(body);
  if (fact.proposed || fact.key.empty()) return;
  std::map<std::string, Row>& rows = rows_[event.node];
  if ((fact.value.empty() || fact.value == "0") && rows.contains(fact.key))
    end_cycle(fact.key, rows[fact.key], event.at);
  if (fact.value.empty()) rows.erase(fact.key);
  if (fact.value.empty() || (event.at > until_ && !rows.contains(fact.key))) return;
  const auto [entry, is_new] = rows.try_emplace(fact.key, Row{event.at});
  Row& row = entry->second;
  row.bytes = static_cast<double>(fact.key.size() + core::full_size(fact.value));
  if (event.at <= until_) core::parse(fact.value, row.number);
  if (event.at <= until_) ++row.versions;
  if (!is_new && event.at >= from_ && event.at <= until_) ++row.writes;
  if (is_new || event.at < from_) row.first_number = row.number;
}

void Census::end_cycle(const std::string& key, const Row& row, core::Time at) {
  constexpr double kTelling = 20;
  if (row.number > kTelling && at > row.written && at <= until_)
    cycles_.emplace(key, Cycle{row.number, seconds(at - row.written)});
}

std::optional<double> Census::time_to_fill_cycle(const Inflow& inflow, double horizon,
                                                 double load_factor) const {
  for (const auto& [key, cycle] : cycles_) {
    const double writes = cycle.number / inflow.write.amount();
    const double rate = load_factor * (writes - 4 * std::sqrt(writes)) / cycle.seconds;
    if (rate * std::min(horizon, cycle.seconds) > inflow.quota && can_write(inflow.write, key))
      return inflow.quota / rate;
  }
  return std::nullopt;
}

double Census::largest_gain(core::NodeId node, const DataUse& write) const {
  double largest = 0;
  if (rows_.contains(node))
    for (const auto& [key, row] : rows_.at(node))
      if (row.written < from_ && row.number - row.first_number > largest && can_write(write, key))
        largest = row.number - row.first_number;
  return largest;
}

double Census::kept_bytes(core::NodeId node, const world::Group& group,
                          const Inflows& known) const {
  if (!rows_.contains(node)) return 0;
  double bytes = 0, squares = 0;
  for (const auto& entry : rows_.at(node)) {
    if (entry.second.written < from_) continue;
    const auto inflow = std::ranges::find_if(known, [&](const Inflow& other) {
      return &other.home() == &group && explains(other, entry.first);
    });
    if (inflow != known.end() && !inflow->write.has_new_keys()) continue;
    const double own = std::max(entry.second.bytes, inflow != known.end() ? inflow->bytes : 0);
    bytes += own;
    squares += own * own;
  }
  return std::max(bytes / 2, bytes - 2 * std::sqrt(squares));
}

std::map<std::string_view, Census::Row> Census::rows_of(const world::System& system,
                                                        const Inflow& inflow) const {
  std::map<std::string_view, Row> found;
  for (const core::NodeId node : nodes_of(system, inflow.home().name))
    if (rows_.contains(node))
      for (const auto& [key, row] : rows_.at(node))
        if (!found.contains(key) && can_write(inflow.write, key)) found.emplace(key, row);
  return found;
}

Inflows Census::corrected(const world::System& system, const Inflows& computed) const {
  constexpr double kTolerance = 1.2;
  Inflows inflows = computed;
  for (Inflow& inflow : inflows) {
    if (inflow.entries > 1 || !inflow.write.writes() || inflow.write.store == nullptr) continue;
    double keys = 0, largest = 0;  // Other steps may write the same rows.
    for (const Inflow& other : computed) {
      if (other.write.store != inflow.write.store ||
          !can_be_same_key(other.write.key, inflow.write.key))
        continue;
      keys += other.keys;
      largest = std::max(largest, other.bytes * other.entries);
    }
    double seen = 0, once = 0, twice = 0, bytes = 0;
    for (const auto& [key, row] : rows_of(system, inflow)) {
      ++seen;
      once += row.versions == 1;
      twice += row.versions == 2;
      bytes += row.bytes;
    }
    if (bytes > kTolerance * largest * seen) inflow.bytes = bytes / seen;
    if (seen > kTolerance * keys) inflow.keys = seen + unseen_keys(once, twice);
  }
  return inflows;
}

double Census::imbalance(core::NodeId node, const world::Nodes& peers) const {
  const auto keys_on = [&](core::NodeId id) {
    return rows_.contains(id) ? static_cast<double>(rows_.at(id).size()) : 0;
  };
  double mean = 0;
  for (const core::NodeId peer : peers) mean += keys_on(peer) / static_cast<double>(peers.size());
  return mean > 0 ? (keys_on(node) - 3 * std::sqrt(mean)) / mean : 1;
}

std::optional<Census::FullQuota> Census::find_full_quota(const world::System& system,
                                                         const Inflows& inflows, double horizon,
                                                         double load_factor) const {
  for (const Inflow& inflow : inflows) {
    if (!inflow.write.action.limit || mentions(inflow.write.key, "{second}")) continue;
    const double factor = is_users(*inflow.write.origin) ? load_factor : 1;
    std::optional<double> time = time_to_fill_cycle(inflow, horizon, factor);
    for (const core::NodeId node : nodes_of(system, inflow.home().name)) {
      const double writes = largest_gain(node, inflow.write) / inflow.write.amount();
      const double rate = factor * (writes - 4 * std::sqrt(writes)) / seconds(until_ - from_);
      if (!time && rate * std::min(horizon, inflow.lifetime) > inflow.quota)
        time = inflow.quota / rate;
    }
    if (time)
      return FullQuota{*time,
                       "one counter of " + describe_action(inflow.write.step, inflow.write.action) +
                           " would reach its limit after " + wording::time(from_seconds(*time))};
  }
  return std::nullopt;
}

std::string Census::find_overgrown_value(const world::System& system,
                                         const Inflows& inflows) const {
  for (const Inflow& inflow : inflows) {
    const DataUse& write = inflow.write;
    if (inflow.entries < kCountless || inflow.lifetime < kCountless || inflow.rate == 0 ||
        mentions(write.key, "{second}") || mentions(write.key, "{tick}"))
      continue;
    const double limit = write.function == core::Function::put
                             ? static_cast<double>(write.service->contract.max_built_value)
                             : inflow.max_value;
    for (const auto& [node, rows] : rows_) {
      if (&group_of(system, node) != &inflow.home()) continue;
      for (const auto& [key, row] : rows)
        if (const double rate =
                (row.writes - 4 * std::sqrt(row.writes)) * inflow.bytes / seconds(until_ - from_);
            row.written < from_ && rate * kWeek > limit && can_write(write, key))
          return describe_action(write.step, write.action) + " extends " + wording::group(key) +
                 " so often that it would be too large after about " +
                 wording::time(from_seconds(limit / rate));
    }
  }
  return "";
}

}  // namespace review
