// What differs in the set-up of runs, and the label that each run gets from that.
#include <algorithm>
#include <map>
#include <set>

#include "labs/analysis/compare/run_inputs.h"
#include "labs/output/overview/parts.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace overview {
namespace {

constexpr const char* kNone = "none";

bool are_all_equal(const auto& values) {
  return std::ranges::count(values, values.front()) == std::ssize(values);
}

// `orders.to.payment.retry.attempts` is "retry attempts from orders to payment".
std::string setting_in_words(const std::string& name) {
  const std::vector<std::string_view> parts = strings::split(name, '.');
  if (parts.size() < 2) return name;
  const bool is_connection = parts.size() > 3 && parts[1] == "to";
  std::vector<std::string> own(parts.begin() + (is_connection ? 3 : 1), parts.end());
  own.erase(std::unique(own.begin(), own.end()), own.end());  // `budget.budget`
  const std::string words = strings::replace_all(strings::join(own, " "), "_", " ");
  if (!is_connection) return words + " of " + std::string(parts[0]);
  return words + " from " + std::string(parts[0]) + " to " + std::string(parts[2]);
}

// Of a group, or of its kind.
std::optional<std::string> value_in(const world::System& system, const std::string& name) {
  const std::string owner = name.substr(0, name.find('.')),
                    own = name.substr(std::min(name.size(), owner.size() + 1));
  for (const world::Group& group : system.groups) {
    if (group.name != owner && group.kind->name != owner) continue;
    if (own == "count") return std::to_string(group.count);
    for (const auto& [setting, value] : group.settings)
      if (setting == own) return value;
    const auto info = std::ranges::find(group.kind->settings, own, &core::SettingInfo::name);
    if (info != group.kind->settings.end()) return info->initial;
  }
  return std::nullopt;
}

// Those that a run has overridden, and those in which the labs themselves differ.
void add_settings(const std::vector<compare::InputRow>& inputs, const Labs& labs,
                  std::vector<Difference>& differences) {
  const bool has_labs = std::ranges::count(labs, false, &std::optional<guide::Lab>::has_value) == 0;
  std::set<std::string> told;  // Without their owners, which may be kinds.
  for (const compare::InputRow& input : inputs) {
    if (input.name.find('.') == input.name.npos) continue;
    Difference difference{setting_in_words(input.name), input.values, input.help};
    for (std::size_t run = 0; run < labs.size(); ++run)
      if (std::string& value = difference.values[run]; value.ends_with(compare::kAsInLab))
        value = (labs[run] ? value_in(labs[run]->system, input.name) : std::nullopt)
                    .value_or("the default");
    told.insert(input.name.substr(input.name.find('.')));
    if (!are_all_equal(difference.values)) differences.push_back(std::move(difference));
  }
  std::set<std::string> names;
  for (std::size_t run = 0; has_labs && run < labs.size(); ++run)
    for (const world::Group& group : labs[run]->system.groups) {
      if (!group.owner.empty()) continue;
      names.insert(group.name + ".count");
      for (const auto& [setting, value] : group.settings) names.insert(group.name + "." + setting);
    }
  for (const std::string& name : names) {
    const std::string own = name.substr(name.find('.'));
    Difference difference{setting_in_words(name), {}};
    for (const auto& lab : labs)
      difference.values.push_back(value_in(lab->system, name).value_or(kNone));
    const bool is_of_missing_group =
        own != ".count" && std::ranges::count(difference.values, kNone) > 0;
    if (told.contains(own) || is_of_missing_group || are_all_equal(difference.values)) continue;
    if (std::ranges::count(difference.values, kNone) > 0) {
      difference.kind = Difference::Kind::presence;
      difference.name = name.substr(0, name.find('.'));
      for (std::string& value : difference.values)
        if (value != kNone) value += value == "1" ? " node" : " nodes";
    }
    differences.push_back(std::move(difference));
  }
}

// Each run's commands that not all runs have. One at the very end has had no effect.
Difference differing_commands(const Runs& runs, core::Time until, bool& differ_in_time) {
  constexpr std::size_t kMostNamed = 3;
  constexpr core::Duration kSameTime = std::chrono::milliseconds(100);
  std::map<std::string, std::vector<std::vector<core::Time>>> times;  // By command, then by run.
  for (std::size_t run = 0; run < runs.size(); ++run)
    for (const compare::TimedCommand& given : runs[run]->commands)
      if (given.at + kSameTime < until &&
          !std::holds_alternative<world::MarkCommand>(world::parse_command(given.command)))
        times.try_emplace(given.command, runs.size()).first->second[run].push_back(given.at);
  std::vector<std::map<core::Time, std::string>> own(runs.size());
  for (const auto& [command, by_run] : times) {
    const std::size_t shared =
        std::ranges::min(by_run, {}, [](const auto& each) { return each.size(); }).size();
    for (std::size_t run = 0; run < runs.size(); ++run)
      for (std::size_t i = 0; i < by_run[run].size(); ++i) {
        if (i < shared)
          differ_in_time |= std::chrono::abs(by_run[run][i] - by_run[0][i]) > kSameTime;
        else
          own[run][by_run[run][i] + core::Duration(own[run].size())] =
              "`" + command + "` at " + strings::format_seconds(by_run[run][i] - core::kStart, 1);
      }
  }
  Difference difference{
      "commands", {}, "Commands that all runs share are left out.", Difference::Kind::commands};
  for (const auto& commands : own) {
    std::vector<std::string> named;
    for (const auto& [at, text] : commands)
      if (named.size() < kMostNamed) named.push_back(text);
    if (commands.size() > kMostNamed)
      named.push_back(std::to_string(commands.size() - kMostNamed) + " more");
    difference.values.push_back(named.empty() ? kNone : strings::join_list(named));
  }
  return difference;
}

// Whether one lab may be an edited copy of the other: most of their boxes have the same names.
bool are_variants(const Labs& labs) {
  std::map<std::string, std::size_t> labs_with;
  for (const auto& lab : labs) {
    if (!lab) return false;
    for (const world::Group& group : lab->system.groups)
      labs_with[group.name] += group.owner.empty();
  }
  std::erase_if(labs_with, [](const auto& entry) { return entry.second == 0; });
  const auto shared =
      std::ranges::count(labs_with, labs.size(), [](const auto& entry) { return entry.second; });
  return 2 * shared > std::ssize(labs_with);
}

std::string label_from(const Difference& difference, std::size_t run) {
  const std::string& value = difference.values[run];
  if (difference.kind == Difference::Kind::value) return difference.name + " = " + value;
  if (difference.kind == Difference::Kind::presence)
    return (value == kNone ? "without " : "with ") + difference.name;
  if (value != kNone) return "with " + value;
  return difference.values.size() == 2 ? "without " + difference.values[1 - run]
                                       : "without further commands";
}

}  // namespace

void add_differences(const Runs& runs, const Labs& labs, Overview& overview) {
  constexpr std::size_t kLongestLabel = 80;
  std::vector<Difference>& differences = overview.differences;
  const std::vector<compare::InputRow> inputs = compare::compare_inputs(runs);
  const auto add_input = [&](std::string_view name) {
    const compare::InputRow& input = *std::ranges::find(inputs, name, &compare::InputRow::name);
    if (!are_all_equal(input.values)) differences.push_back({input.name, input.values});
  };
  const bool is_one_lab =
      are_all_equal(std::ranges::find(inputs, "lab", &compare::InputRow::name)->values);
  if (is_one_lab || are_variants(labs)) add_settings(inputs, labs, differences);
  if (differences.empty()) add_input("lab");
  std::vector<std::string> texts;
  for (const auto& run : runs) texts.push_back(run->recording->header().lab_text);
  if (differences.empty() && !are_all_equal(texts))
    overview.caveats.emplace_back("The lab was edited between the runs.");
  bool differ_in_time = false;
  if (Difference commands = differing_commands(runs, overview.time.to, differ_in_time);
      !are_all_equal(commands.values))
    differences.push_back(std::move(commands));
  add_input("seed");
  add_input("world");

  if (differences.size() > 1)
    overview.caveats.push_back("The runs differ in " + std::to_string(differences.size()) +
                               " things, so any of them may be the cause.");
  if (differ_in_time)
    overview.caveats.emplace_back("The same commands were given at different times.");
  if (!are_all_equal(std::ranges::find(inputs, "program", &compare::InputRow::name)->values))
    overview.caveats.emplace_back("Different builds of Faultline made the runs.");
  for (std::size_t run = 0; run < runs.size() && !differences.empty(); ++run) {
    std::vector<std::string> parts;
    for (const Difference& difference : differences) parts.push_back(label_from(difference, run));
    std::string label = strings::join(parts, ", ");
    if (label.size() > kLongestLabel && parts.size() > 1) label = parts.front() + ", and more";
    if (label.size() > kLongestLabel) continue;
    overview.runs[run].label = label;
    overview.runs[run].condition = differences.front().kind == Difference::Kind::value
                                       ? "With " + label
                                       : strings::capitalize(label);
  }
}

}  // namespace overview
