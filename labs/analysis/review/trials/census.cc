#include "labs/analysis/review/trials/census.h"

#include <cmath>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/trials/growth.h"
#include "labs/analysis/review/wording.h"
#include "labs/text/format.h"
#include "mechanisms/core/key_fact.h"

namespace review {
namespace {

// The keys that each node has stored up to some moment, and has not deleted since.
struct Census final : record::Listener {
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind != record::EventKind::fact) return;
    const auto fact = core::decode<core::KeyFact>(body);
    if (fact.proposed) return;
    if (fact.value.empty()) keys[event.node].erase(fact.key);
    else if (event.at <= until) keys[event.node].insert(fact.key);
  }

  core::Time until{};
  std::map<core::NodeId, std::set<std::string>> keys;
};

const world::Group& home_of(const Inflow& inflow) {
  return inflow.write.store != nullptr ? *inflow.write.store : *inflow.write.service;
}

bool could_fill_a_node(const world::System& system, const Inflows& endless) {
  std::map<const world::Group*, double> bytes;
  for (const Inflow& inflow : endless)
    if ((bytes[&home_of(inflow)] += inflow.gross_rate * inflow.bytes * kWeek) >
        free_bytes(system, home_of(inflow)))
      return true;
  return false;
}

// Less what may be chance.
double bytes_of(const std::set<std::string>& keys, const world::Group& group,
                const Inflows& endless) {
  double bytes = 0, squares = 0;
  for (const std::string& key : keys) {
    const auto inflow = std::ranges::find_if(endless, [&](const Inflow& known) {
      return &home_of(known) == &group && can_be_same_key(known.write.key, key);
    });
    if (inflow == endless.end()) continue;
    bytes += inflow->bytes;
    squares += inflow->bytes * inflow->bytes;
  }
  return std::max(bytes / 2, bytes - 2 * std::sqrt(squares));
}

}  // namespace

std::string gap_in_census(Runner& runner, const Design& design, const LoadResult& usual) {
  constexpr double kRequests = 20'000;
  const world::System system = system_under_load(design, design.requirements.load);
  Inflows endless = inflows_of(trace_data(system, usual.actions));
  std::erase_if(endless, [&](const Inflow& inflow) {
    return !inflow.write.writes() || !inflow.write.has_new_keys() ||
           free_bytes(system, home_of(inflow)) <= 0;
  });
  if (!could_fill_a_node(system, endless)) return "";

  const std::vector<Period> timers = timers_of(system);
  const core::Duration period = timers.empty() ? core::Duration{} : timers.back().length;
  const double length = std::max(seconds(period), std::min(kRequests / usual.point.rate, 600.0));
  const double share = std::min(1.0, 3 * kRequests / (usual.point.rate * length));
  Census census;
  Experiment experiment(runner, design, design.requirements.load);
  experiment.set_pace({.factor = share});
  warm_up(experiment, design);
  census.until = experiment.now() + from_seconds(length);
  experiment.add_listener(census);
  experiment.run_for(from_seconds(length) + period +
                     3 * (outcome::kLongWait + longest_work(system)));
  for (const auto& [node, keys] : census.keys) {
    const world::Group& group = group_of(system, node);
    const double rate = bytes_of(keys, group, endless) / length / share;
    if (rate > 0 && rate * kWeek > free_bytes(system, group))
      return "But one node of " + wording::group(group.name) + " has kept " +
             strings::format_integer(keys.size(), "new key") + " in " +
             wording::time(from_seconds(length)) + ", and would be full after " +
             wording::time(from_seconds(free_bytes(system, group) / rate)) +
             ". Check that every key is deleted, and that they spread over all nodes.";
  }
  return "";
}

}  // namespace review
