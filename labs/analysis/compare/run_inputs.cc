#include "labs/analysis/compare/run_inputs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"

namespace compare {
namespace {

using Runs = std::vector<std::shared_ptr<const Run>>;

std::pair<std::string, std::string> split_assignment(const std::string& setting) {
  const auto at = setting.find('=');
  return at == std::string::npos ? std::pair{setting, std::string("on")}
                                 : std::pair{setting.substr(0, at), setting.substr(at + 1)};
}

std::string nodes_text(const record::RunHeader& header) {
  std::map<std::string, int> kinds;
  for (const auto& node : header.nodes) ++kinds[node.kind];
  std::string text;
  for (const auto& [kind, count] : kinds)
    text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + kind;
  return text;
}

// `raft.heartbeat`, `link.delay`: a kind or group, and one of its settings.
struct Setting {
  explicit Setting(const std::string& name)
      : owner(name.substr(0, name.find('.'))),
        own(name.substr(std::min(name.size(), owner.size() + 1))) {}
  std::string owner, own;
  bool applies_to(const world::Group& group) const {
    return group.kind->name == owner || group.name == owner;
  }
};

// The system of a run's lab as stored in its file; nullopt if the lab can no longer be read.
std::optional<world::System> system_of(const record::RunHeader& header) {
  try {
    return guide::read_lab(header.lab, header.lab_text, catalog::kind_resolver()).system;
  } catch (const guide::BadLab&) {
    return {};
  }
}

// The setting's value without overrides.
std::string lab_default(const std::optional<world::System>& system, const std::string& name) {
  const Setting setting(name);
  std::string value;
  for (const auto& group : system ? system->groups : std::vector<world::Group>{}) {
    if (!setting.applies_to(group)) continue;
    for (const auto& info : group.kind->settings)
      if (info.name == setting.own) value = info.initial;
    for (const auto& [setting_name, given] : group.settings)
      if (setting_name == setting.own) value = given;
    break;
  }
  return (value.empty() ? "" : value + ", ") + kAsInLab;
}

std::string setting_help(const std::optional<world::System>& system, const std::string& name) {
  const Setting setting(name);
  for (const auto& group : system ? system->groups : std::vector<world::Group>{})
    for (const auto& info : group.kind->settings)
      if (setting.applies_to(group) && info.name == setting.own) return info.help;
  return "";
}

}  // namespace

std::vector<InputRow> compare_inputs(const Runs& runs) {
  const auto of_each = [&](const char* name,
                           const std::function<std::string(const record::RunHeader&)>& describe) {
    InputRow origin{name, "", {}};
    for (const auto& run : runs)
      origin.values.push_back(run->recording ? describe(run->recording->header()) : "");
    return origin;
  };
  std::vector<InputRow> rows{
      of_each("lab", [](const auto& h) { return h.lab; }),
      of_each("world", [](const auto& h) { return h.world; }),
      of_each("seed", [](const auto& h) { return std::to_string(h.seed); }),
      of_each("nodes", nodes_text),
      of_each("recorded", [](const auto& h) { return std::string(core::name_of(h.level)); }),
      of_each("program", [](const auto& h) { return h.program; })};
  std::set<std::string> settings;
  std::vector<std::optional<world::System>> systems;
  for (const auto& run : runs) {
    systems.push_back(run->recording ? system_of(run->recording->header()) : std::nullopt);
    if (run->recording)
      for (const auto& setting : run->recording->header().settings)
        settings.insert(split_assignment(setting).first);
  }
  for (const auto& name : settings) {
    InputRow& origin = rows.emplace_back(InputRow{name, "", {}});
    for (std::size_t i = 0; i < runs.size(); ++i) {
      if (origin.help.empty()) origin.help = setting_help(systems[i], name);
      std::string value;  // The last one wins.
      if (runs[i]->recording) {
        value = lab_default(systems[i], name);
        for (const auto& setting : runs[i]->recording->header().settings)
          if (split_assignment(setting).first == name) value = split_assignment(setting).second;
      }
      origin.values.push_back(value);
    }
  }
  return rows;
}

std::vector<CommandRow> compare_commands(const Runs& runs) {
  std::vector<CommandRow> rows;
  for (std::size_t i = 0; i < runs.size(); ++i)
    for (const auto& given : runs[i]->commands) {
      const auto existing =
          std::find_if(rows.begin(), rows.end(), [&](const CommandRow& command_row) {
            return command_row.at == given.at && command_row.command == given.command &&
                   !command_row.in[i];
          });
      CommandRow& command_row = existing != rows.end()
                                    ? *existing
                                    : rows.emplace_back(CommandRow{given.at, given.command,
                                                                   std::vector<bool>(runs.size())});
      command_row.in[i] = true;
    }
  std::stable_sort(rows.begin(), rows.end(),
                   [](const CommandRow& a, const CommandRow& b) { return a.at < b.at; });
  return rows;
}

}  // namespace compare
