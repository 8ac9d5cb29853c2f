#include "labs/analysis/review/blind_spots/late_inputs.h"

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/analysis/review/runs/own_settings.h"
#include "labs/analysis/review/wording.h"

namespace review {
namespace {

// A key that is made of the time or of a counter moves on for ever, and initial data ends.
std::string gap_in_initial_data(const world::System& system) {
  const DataUses uses = trace_data(system);
  for (const DataUse& read : uses) {
    const auto adds_its_key = [&](const DataUse& write) {
      return write.writes() && write.function != core::Function::del && write.has_new_keys() &&
             write.meets(read);
    };
    if (read.function == core::Function::get && read.has_new_keys() &&
        !mentions(read.key, "{value}") && read.store != nullptr && read.store->preload > 0 &&
        can_be_same_key(read.key, "{key}") && std::ranges::none_of(uses, adds_its_key))
      return "But " + describe_action(read.step, read.action) +
             " reads ever later keys, and finds nothing once the initial data of " +
             wording::group(read.store->name) + " ends. Add a step that writes new ones.";
  }
  return "";
}

// No run is long enough for the time to pass a stored number, or to become a long wait.
std::string gap_in_times_as_numbers(const world::System& system) {
  const auto compares_time = [](const std::string& statement, const std::string& operand) {
    return (statement == core::name_of(transactions::Op::require) ||
            statement == core::name_of(transactions::Op::at)) &&
           (mentions(operand, "{second}") || mentions(operand, "{tick}"));
  };
  for (const DataUse& use : trace_data(system))
    if (use.is_in_transaction() &&
        std::ranges::adjacent_find(use.action.arguments, compares_time) !=
            use.action.arguments.end())
      return "But " + describe_action(use.step, use.action) +
             " may act differently once more time has passed. Try it with a fixed number.";
  return "";
}

std::string gap_in_lists_of_keys(const LoadResult& soak) {
  for (const world::Group& users : soak.system.groups)
    for (const std::string_view list : controls_of(users).named_keys)
      if (const outcome::Requests* const sent = soak.outcome.requests_of(users.name);
          sent != nullptr && !list.empty() &&
          core::split_words(setting_of(users, list)).size() * users.count > sent->ended())
        return "But no run has got to the end of " +
               wording::group(users.name + "." + std::string(list)) +
               ". Shorten it, or raise the assumptions `longest_run` and `soak_events`.";
  return "";
}

// Whether a request fails may depend on its value. If all have the same one, none fails, until one day all do.
std::string gap_in_chances(const Design& design, const LoadResult& soak) {
  constexpr double kTelling = 20;  // Failures that were to be expected.
  for (const OwnSetting& chance : own_settings(soak.system, core::LateEffect::chance)) {
    const double share = number_of(*chance.group, chance.name);
    double calls = 0, failed = 0;
    for (const outcome::Connection& to : soak.outcome.connections) {
      if (to.callee != chance.group->name) continue;
      calls += static_cast<double>(to.calls);
      failed += static_cast<double>(to.failed + to.retries);
    }
    if (share > tolerated_share(design) / 10 && share * calls > kTelling &&
        failed < share * calls / 10)
      return "But " + wording::group(chance.full_name()) +
             " has failed far fewer calls than it says, since they all have much the same value. "
             "Another value may fail them all. Set it to 0, or vary the values.";
  }
  return "";
}

}  // namespace

std::string gap_in_inputs(const Design& design, const LoadResult& soak) {
  std::string gap = gap_in_initial_data(design.system);
  if (gap.empty()) gap = gap_in_times_as_numbers(design.system);
  if (gap.empty()) gap = gap_in_lists_of_keys(soak);
  if (gap.empty()) gap = gap_in_chances(design, soak);
  return gap;
}

}  // namespace review
