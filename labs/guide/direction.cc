#include "labs/guide/direction.h"

#include <algorithm>
#include <set>

#include "labs/analysis/subject/subject.h"
#include "labs/engine/world/node_selection.h"
#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

constexpr std::size_t kMaxPlots = 4, kMaxControls = 4, kMaxSubjects = 2;

[[noreturn]] void refuse_direction(int line, const std::string& why) {
  throw BadLab("line " + std::to_string(line) + ": " + why);
}

void require_one_of(const std::string& name, const std::vector<std::string>& valid,
                    const std::string& noun, int line) {
  if (std::ranges::count(valid, name) > 0) return;
  const std::string near = core::closest_match(name, valid);
  refuse_direction(line, "there is no " + noun + " `" + name + "`" +
                             (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

void add_labeled_item(std::vector<Direction::Item>& items, Direction::Item item,
                      const std::string& noun, std::size_t most) {
  if (item.words.empty())
    refuse_direction(
        item.line, "a " + noun + " needs its words: `" + noun + " " + item.what + " # What it is`");
  if (items.size() == most)
    refuse_direction(item.line, "a step has at most " + strings::format_count(most, noun));
  items.push_back(std::move(item));
}

void validate_plot(const Direction::Item& plot, const world::System& system) {
  const std::vector<std::string> words = core::split_words(plot.what);
  std::vector<std::string> groups, metrics;
  for (const world::Group& group : system.groups) groups.push_back(group.name);
  for (const core::Metric* metric : system.metrics()) metrics.emplace_back(metric->name);
  if (words[0] == "roles")
    return require_one_of(words.size() == 2 ? words[1] : "", groups, "group", plot.line);
  metrics.insert(metrics.end(), kOutcomePlots.begin(), kOutcomePlots.end());
  require_one_of(words[0], metrics, "metric", plot.line);
  const bool is_outcome = is_outcome_plot(words[0]);
  std::vector<std::string> options{"nodes=sum", "nodes=max", "total", "log", "samples"};
  if (is_outcome) options = {"groups", "log"};
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string& option = words[i];
    if (option.starts_with("group=") || (option.starts_with("to=") && !is_outcome))
      require_one_of(option.substr(option.find('=') + 1), groups, "group", plot.line);
    else if (is_outcome || !option.starts_with("node="))
      require_one_of(option, options, "plot option", plot.line);
  }
}

void validate_subject(const Direction::Item& item, const world::System& system) {
  const subject::Subject parsed = subject::parse_subject(item.what);
  require_one_of(parsed.word, subject::words(), "subject", item.line);
  if (parsed.groups.empty())
    refuse_direction(item.line, "a subject needs its nodes: `subject " + parsed.word + " GROUP`");
  std::vector<std::string> groups;
  for (const world::Group& group : system.groups) groups.push_back(group.name);
  for (const std::string& group : parsed.groups) require_one_of(group, groups, "group", item.line);
}

void validate_control(const Direction::Item& control, const world::System& system) {
  std::vector<std::string> settings;
  for (const world::Group& group : system.groups) {
    std::vector<std::string> owners{group.name};
    const std::string prefix = world::node_name_prefix(group, system);
    for (std::size_t i = 1; i <= group.count; ++i) owners.push_back(prefix + std::to_string(i));
    for (const std::string& owner : owners)
      if (control.what.starts_with(owner + "."))
        for (const core::SettingInfo& setting : group.kind->settings)
          settings.push_back(owner + "." + setting.name);
  }
  require_one_of(control.what, settings, "setting", control.line);
}

}  // namespace

std::pair<std::string_view, std::string_view> split_off_words(std::string_view line) {
  const std::size_t mark = line.rfind(" # ");
  if (mark == line.npos) return {strings::trim(line), {}};
  return {strings::trim(line.substr(0, mark)), strings::trim(line.substr(mark + 3))};
}

void read_direction(std::string_view text, int first_line, Direction& direction) {
  std::set<std::string> used;
  int number = first_line - 1;
  for (const std::string& line : strings::split<std::string>(text, '\n')) {
    ++number;
    const auto [command, words] = split_off_words(line);
    if (command.empty()) continue;
    const std::string word(command.substr(0, command.find(' ')));
    const std::string what(strings::trim(command.substr(word.size())));
    require_one_of(word, {"plot", "subject", "view", "control", "messages"}, "direction", number);
    if (what.empty()) refuse_direction(number, "`" + word + "` needs an argument, or `none`");
    if (word == "view") {
      if (what != "none") require_one_of(what, {kViews.begin(), kViews.end()}, "view", number);
      direction.view = what == "none" ? "" : what;
      continue;
    }
    auto& items = word == "plot"      ? direction.plots
                  : word == "control" ? direction.controls
                  : word == "subject" ? direction.subjects
                                      : direction.messages;
    if (used.insert(word).second) items.clear();
    if (what == "none") continue;
    if (word != "messages")
      add_labeled_item(items, {what, std::string(words), number}, word,
                       word == "plot"      ? kMaxPlots
                       : word == "subject" ? kMaxSubjects
                                           : kMaxControls);
    else
      for (const std::string& type : strings::split<std::string>(what, ','))
        items.push_back({std::string(strings::trim(type)), "", number});
  }
}

void validate_direction(const Direction& direction, const world::System& system) {
  for (const Direction::Item& plot : direction.plots) validate_plot(plot, system);
  for (const Direction::Item& control : direction.controls) validate_control(control, system);
  for (const Direction::Item& item : direction.subjects) validate_subject(item, system);
  std::vector<std::string> messages;
  for (const world::Group& group : system.groups)
    for (const std::string& type : group.kind->messages)
      messages.push_back(type.substr(type.rfind(' ') + 1));  // Without the part that sends it.
  for (const Direction::Item& message : direction.messages)
    require_one_of(message.what, messages, "message", message.line);
}

}  // namespace guide
