#include "labs/guide/system_toml.h"

#include <algorithm>

#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/wiring.h"
#include "labs/guide/toml_parsing.h"
#include "labs/guide/unfinished_system.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace guide {
namespace {

constexpr std::size_t kMaxNodes = 1000;

void reject_unknown_keys(const toml::table& table, int first_line,
                         const std::vector<std::string>& valid_keys, const char* where) {
  for (const auto& [key, value] : table) {
    const std::string name(key.str());
    if (std::ranges::contains(valid_keys, name)) continue;
    const std::string near = core::closest_match(name, valid_keys);
    const std::string list = strings::join(valid_keys, ", ");
    fail_at(value, first_line,
            std::string(where) + " has no `" + name + "`" +
                (near.empty() ? "; it has " + list : ", did you mean `" + near + "`?"));
  }
}

// Any scalar as the text that settings are read from.
std::string scalar_text(const toml::node& node, int first_line, const std::string& description) {
  if (const auto text = node.value_exact<std::string>()) return *text;
  if (const auto flag = node.value_exact<bool>()) return *flag ? "true" : "false";
  if (const auto whole = node.value_exact<std::int64_t>()) return std::to_string(*whole);
  if (const auto real = node.value_exact<double>()) return core::text(*real);
  fail_at(node, first_line, description + " must be a string, a number, true or false");
}

template <class T>
T parse_value(const toml::node& node, int first_line, const std::string& description,
              const char* expected) {
  T value{};
  const std::string text = scalar_text(node, first_line, description);
  if (!core::parse(text, value))
    fail_at(node, first_line, description + " takes " + expected + ", not `" + text + "`");
  return value;
}

// Anything longer is a typo, and sums of times must not overflow.
bool is_valid_delay(core::Duration delay) {
  return delay >= core::Duration{} && delay <= std::chrono::hours(1);
}

core::Duration parse_delay(const toml::node& node, int first_line, const std::string& description,
                           const char* expected) {
  const auto value = parse_value<core::Duration>(node, first_line, description, expected);
  if (!is_valid_delay(value))
    fail_at(node, first_line, description + " must be between 0 and an hour");
  return value;
}

std::string set_delay(world::LinkConfig& link, const std::string& text) {
  world::LinkConfig changed = link;
  if (const auto why = world::parse_link_delay(text, changed.delay, changed.distribution);
      !why.empty())
    return why;
  if (!is_valid_delay(changed.delay))
    return "expected a duration between 0 and an hour, not `" + text + "`";
  link = changed;
  return "";
}

void parse_link_config(const toml::table& table, int first_line, world::LinkConfig& link) {
  reject_unknown_keys(table, first_line, {"delay", "jitter", "bandwidth"}, "[link]");
  if (const auto* node = table.get("delay"))
    if (const auto why = set_delay(link, scalar_text(*node, first_line, "delay")); !why.empty())
      fail_at(*node, first_line, "delay: " + why);
  if (const auto* node = table.get("jitter"))
    link.jitter = parse_delay(*node, first_line, "jitter", "a duration such as \"1ms\"");
  if (const auto* node = table.get("bandwidth"))
    link.bandwidth = parse_value<std::uint64_t>(*node, first_line, "bandwidth",
                                                "bytes per second such as \"1MiB\"");
}

void parse_disk_config(const toml::table& table, int first_line, world::DiskConfig& disk) {
  if (const auto* node = table.get("sync"))
    fail_at(*node, first_line, "`sync` belongs to the machine: machine.sync = \"1ms\"");
  reject_unknown_keys(table, first_line, {"files"}, "[disk]");
  if (const auto* node = table.get("files"))
    disk.files = parse_value<bool>(*node, first_line, "files", "true or false");
}

// `machine = "small"`, or a table of settings. The size comes first, since it resets the others.
world::SettingValues parse_machine(const toml::table& parent, int first_line) {
  world::SettingValues changes;
  const auto add = [&](const std::string& name, const toml::node& node) {
    const std::string value = scalar_text(node, first_line, "a machine's " + name);
    if (const auto why = world::MachineSpec{}.set(name, value); !why.empty())
      fail_at(node, first_line, why);
    changes.emplace(name == "size" ? changes.begin() : changes.end(), name, value);
  };
  if (const auto* table = parent["machine"].as_table())
    for (const auto& [key, node] : *table) add(std::string(key.str()), node);
  else if (const auto* size = parent.get("machine")) add("size", *size);
  return changes;
}

template <class Settings>
void parse_section(const toml::table& table, int first_line, Settings& settings) {
  for (const auto& [key, node] : table) {
    const std::string name(key.str());
    if (const auto why = core::set_setting(settings, name, scalar_text(node, first_line, name));
        !why.empty())
      fail_at(node, first_line, why);
  }
}

// A setting in the file. It can be checked only when its group is connected.
struct Assignment {
  std::string group, setting, value;
  const toml::node* at = nullptr;
};
using Assignments = std::vector<Assignment>;

// A handler is written as the list of its steps.
std::string setting_text(const toml::node& node, int first_line, const std::string& name) {
  if (!node.is_array() || !name.starts_with(handlers::kSettingPrefix))
    return scalar_text(node, first_line, name);
  std::vector<std::string> steps;
  for (const auto& step : *node.as_array()) steps.push_back(scalar_text(step, first_line, name));
  return strings::join(steps, "; ");
}

// `flaw = { forget_vote = true }` and `flaw.forget_vote = true` are equivalent, and likewise for a
// part's settings.
void collect_settings(const toml::table& table, int first_line, const std::string& group,
                      const std::string& before, Assignments& assignments) {
  for (const auto& [key, node] : table) {
    const std::string name = before + std::string(key.str());
    if (const auto* nested = node.as_table(); nested != nullptr)
      collect_settings(*nested, first_line, group, name + ".", assignments);
    else assignments.push_back({group, name, setting_text(node, first_line, name), &node});
  }
}

const toml::table* find_table(const toml::table& parent, const std::string& key, int first_line,
                              const char* example) {
  const auto* node = parent.get(key);
  if (node != nullptr && !node->is_table())
    fail_at(*node, first_line, "`" + key + "` takes a table, such as " + example);
  return node == nullptr ? nullptr : node->as_table();
}

// `least` if the key is missing.
std::size_t parse_count(const toml::table& table, const std::string& key, int first_line,
                        std::int64_t least = 1, std::int64_t most = kMaxNodes) {
  const auto* node = table.get(key);
  const auto n = node == nullptr ? least : node->value<std::int64_t>();
  if (!n || *n < least || *n > most)
    fail_at(*node, first_line,
            key + " takes a number from " + std::to_string(least) + " to " + std::to_string(most));
  return static_cast<std::size_t>(*n);
}

// A name that commands can use: no spaces, quotes or `|`.
bool is_valid_name(const std::string& name) {
  return std::none_of(name.begin(), name.end(), [](unsigned char c) {
    return c <= ' ' || c == 0x7f || c == '"' || c == '|';
  });
}

std::vector<core::Location> parse_places(const toml::node& node, int first_line) {
  if (!node.is_array())
    fail_at(node, first_line, "`place` takes a list of regions or zones, such as [\"eu-west-1\"]");
  std::vector<core::Location> places;
  for (const auto& item : *node.as_array())
    if (const auto why =
            core::parse_location(scalar_text(item, first_line, "place"), places.emplace_back());
        !why.empty())
      fail_at(item, first_line, why);
  return places;
}

std::string set_data(world::Group& group, std::string_view text) {
  const bool is_valid = core::parse(text, group.data) && group.data <= world::kMaxData;
  return is_valid ? "" : "`data` takes a size of up to a million terabytes, such as \"500GB\"";
}

world::Group parse_node_group(const toml::table& table, int first_line, const KindResolver& kinds,
                              Assignments& assignments) {
  reject_unknown_keys(table, first_line,
                      {"name", "kind", "count", "shards", "replicated", "preload", "preload_value",
                       "to", "settings", "on", "place", "cells", "machine", "data"},
                      "[[group]]");
  world::Group group;
  const auto* kind = table.get("kind");
  if (kind == nullptr) fail_at(table, first_line, "a [[group]] needs a `kind`");
  const std::string kind_name = scalar_text(*kind, first_line, "kind");
  group.kind = kinds.find(kind_name);
  if (group.kind == nullptr) {
    const std::string near = core::closest_match(kind_name, kinds.names());
    fail_at(*kind, first_line,
            "unknown kind `" + kind_name + "`" +
                (near.empty() ? "" : ", did you mean `" + near + "`?"));
  }
  if (const auto* replicated = table.get("replicated")) {
    if (!replicated->is_boolean())
      fail_at(*replicated, first_line, "`replicated` is true or false");
    if (group.kind->replicated == nullptr)
      fail_at(*replicated, first_line, "`" + kind_name + "` has no form with `replicated`");
    if (replicated->value_or(false)) group.kind = group.kind->replicated;
  }
  const auto* name = table.get("name");
  group.name = name != nullptr ? scalar_text(*name, first_line, "name") : kind_name;
  if (group.name.empty() || group.name.size() > 40 || !is_valid_name(group.name))
    fail_at(name != nullptr ? *name : table, first_line, "a group's name must be one short word");
  group.shards = parse_count(table, "shards", first_line);
  group.cells = parse_count(table, "cells", first_line, 1, world::kMaxCells);
  // One replicated node would survive nothing.
  const bool needs_usual_size = !table.contains("count") && table["replicated"].value_or(false);
  group.count =
      (needs_usual_size ? group.kind->descriptor.nodes : parse_count(table, "count", first_line)) *
      group.cluster_count();
  if (const auto* place = table.get("place")) group.place = parse_places(*place, first_line);
  group.machine = parse_machine(table, first_line);
  if (const auto* data = table.get("data"))
    if (const auto why = set_data(group, scalar_text(*data, first_line, "data")); !why.empty())
      fail_at(*data, first_line, why);
  group.preload = parse_count(table, "preload", first_line, 0, storage::kMaxInitialKeys);
  if (const auto* value = table.get("preload_value")) {
    group.preload_value = scalar_text(*value, first_line, "preload_value");
    if (group.preload == 0)
      fail_at(*value, first_line, "`preload_value` needs `preload`, the number of keys");
    if (const auto why = world::preload_value_error(group.preload_value); !why.empty())
      fail_at(*value, first_line, why);
  }
  if (const auto* to = table.get("to")) {
    const auto* list = to->as_array();
    if (list == nullptr)
      fail_at(*to, first_line, "`to` takes a list of groups, such as [\"servers\"]");
    for (const auto& item : *list) group.to.push_back(scalar_text(item, first_line, "to"));
  }
  for (const std::string key :
       {"replicated", "preload", "preload_value", "place", "machine", "shards", "cells", "count"})
    if (const auto* misplaced = table["settings"][key].node();
        misplaced != nullptr && misplaced->is_value() &&
        std::ranges::count(group.kind->settings, key, &core::SettingInfo::name) == 0)
      fail_at(*misplaced, first_line, "`" + key + "` belongs beside `kind`, and not in `settings`");
  if (const auto* settings = find_table(table, "settings", first_line, "{ heartbeat = \"50ms\" }"))
    collect_settings(*settings, first_line, group.name, "", assignments);
  if (const auto* steps = find_table(table, "on", first_line, "on.checkout = [\"work 3ms\"]"))
    collect_settings(*steps, first_line, group.name, std::string(handlers::kSettingPrefix),
                     assignments);
  return group;
}

world::Group* find_group(world::System& system, const std::string& name) {
  const auto found = std::ranges::find(system.groups, name, &world::Group::name);
  return found == system.groups.end() ? nullptr : &*found;
}

void parse_connection(const toml::table& table, int first_line, world::System& system,
                      Assignments& assignments) {
  reject_unknown_keys(table, first_line, {"from", "to", "settings"}, "[[connection]]");
  const auto group_at = [&](const std::string& key) -> world::Group& {
    const auto* node = table.get(key);
    if (node == nullptr) fail_at(table, first_line, "a [[connection]] needs a `" + key + "`");
    const std::string name = scalar_text(*node, first_line, key);
    world::Group* const group = find_group(system, name);
    if (group == nullptr) fail_at(*node, first_line, "`" + name + "` is not a group");
    return *group;
  };
  world::Group &from = group_at("from"), &to = group_at("to");
  if (std::ranges::count(from.to, to.name) == 0) from.to.push_back(to.name);
  const auto* settings = find_table(table, "settings", first_line, "{ timeout = \"300ms\" }");
  if (settings == nullptr) return;
  // A subscriber is the one that makes the calls.
  const bool subscribes = world::is_subscription(from, to);
  collect_settings(*settings, first_line, (subscribes ? to : from).name,
                   world::connection_prefix((subscribes ? from : to).name), assignments);
}

void parse_connections(const toml::table& root, int first_line, world::System& system,
                       Assignments& assignments) {
  const auto* connections = root.get("connection");
  if (connections == nullptr) return;
  if (!connections->is_array_of_tables())
    fail_at(*connections, first_line, "a connection must begin with [[connection]]");
  for (const auto& node : *connections->as_array())
    parse_connection(*node.as_table(), first_line, system, assignments);
}

// `tables`: of the groups that the file lists, which come first in the system.
void check_settings(const world::System& system, const Assignments& assignments,
                    const toml::array& tables, int first_line) {
  for (const Assignment& assignment : assignments)
    if (const auto why = system.find(assignment.group)
                             ->kind->check_setting(assignment.setting, assignment.value);
        !why.empty())
      fail_at(*assignment.at, first_line, why);
  for (std::size_t i = 0; i < tables.size(); ++i) {
    const world::Group& group = system.groups[i];
    const auto* settings = tables[i].as_table()->get("settings");
    if (const auto why = group.kind->unconnected().conflict(group.settings, group.shard_size());
        !why.empty())
      fail_at(settings != nullptr ? *settings : tables[i], first_line, why);
  }
}

std::vector<const world::Kind*> available_kinds(const KindResolver& kinds) {
  if (kinds.loaded) return kinds.loaded();
  std::vector<const world::Kind*> found;
  for (const auto& name : kinds.names()) found.push_back(kinds.find(name));
  return found;
}

std::size_t count_nodes(const world::System& system) {
  std::size_t nodes = 0;
  for (const auto& group : system.groups) nodes += group.count;
  return nodes;
}

const toml::table* find_section(const toml::table& root, const char* name, int first_line) {
  const auto* node = root.get(name);
  if (node == nullptr) return nullptr;
  if (!node->is_table())
    fail_at(*node, first_line, "`" + std::string(name) + "` is a section: [" + name + "]");
  return node->as_table();
}

// They become ordinary settings, so that changing one entry later leaves the others alone.
void set_omitted_entries(world::System& system) {
  for (world::Group& group : system.groups)
    for (auto& entry : std::exchange(group.contract.omitted_entries, {}))
      group.settings.push_back(std::move(entry));
}

world::System parse_system_table(const toml::table& root, const KindResolver& kinds, int first_line,
                                 Assignments& assignments) {
  reject_unknown_keys(
      root, first_line,
      {"link", "disk", "gateway", "regions", "group", "connection", "check", "machine"},
      "the system block");
  world::System system;
  if (const auto* link = find_section(root, "link", first_line))
    parse_link_config(*link, first_line, system.link);
  if (const auto* disk = find_section(root, "disk", first_line))
    parse_disk_config(*disk, first_line, system.disk);
  if (const auto* gateway = find_section(root, "gateway", first_line))
    parse_section(*gateway, first_line, system.gateway);
  if (const auto* regions = find_section(root, "regions", first_line))
    parse_section(*regions, first_line, system.link.regions);
  if (const auto* check = root.get("check"))
    system.judge = parse_value<bool>(*check, first_line, "check", "true or false");
  system.machine = system.machine.with(parse_machine(root, first_line));
  const auto* groups = root.get("group");
  if (groups == nullptr || !groups->is_array() || groups->as_array()->empty())
    throw BadLab("line " + std::to_string(first_line) +
                 ": the system block needs at least one [[group]]");
  for (const auto& node : *groups->as_array()) {
    if (!node.is_table()) fail_at(node, first_line, "a group must begin with [[group]]");
    system.groups.push_back(parse_node_group(*node.as_table(), first_line, kinds, assignments));
    for (std::size_t i = 0; i + 1 < system.groups.size(); ++i)
      if (system.groups[i].name == system.groups.back().name)
        fail_at(node, first_line, "two groups are called `" + system.groups.back().name + "`");
  }
  const std::string too_many = "a lab has at most " + std::to_string(kMaxNodes) + " nodes";
  if (count_nodes(system) > kMaxNodes) fail_at(*groups, first_line, too_many);
  for (std::size_t i = 0; i < system.groups.size(); ++i)
    for (const auto& to : system.groups[i].to)
      if (system.find(to) == nullptr)
        fail_at(*groups->as_array()->get(i), first_line,
                "group `" + system.groups[i].name + "` is connected to `" + to +
                    "`, which is not a group");
  parse_connections(root, first_line, system, assignments);
  for (const Assignment& assignment : assignments)
    find_group(system, assignment.group)
        ->settings.emplace_back(assignment.setting, assignment.value);
  world::add_implied_parts(system, kinds.find);
  world::connect_groups(system);
  set_omitted_entries(system);
  if (count_nodes(system) > kMaxNodes) fail_at(*groups, first_line, too_many);
  check_settings(system, assignments, *groups->as_array(), first_line);
  return system;
}

// The setting, or else the connection, or else the group. A companion stands where its owner does.
const toml::node& source_of(const world::WiringError& error, const world::System& system,
                            const toml::table& root, const Assignments& assignments) {
  for (const Assignment& assignment : assignments)
    if (assignment.group == error.group && assignment.setting == error.setting)
      return *assignment.at;
  if (const toml::array* const connections = root["connection"].as_array())
    for (const toml::node& node : *connections) {
      const toml::table& line = *node.as_table();
      if (line["from"].value_or(std::string()) == error.group &&
          world::connection_prefix(line["to"].value_or(std::string())) == error.setting)
        return node;
    }
  const world::Group* group = system.find(error.group);
  while (!group->owner.empty()) group = system.find(group->owner);
  const toml::table& table =
      *root["group"][static_cast<std::size_t>(group - system.groups.data())].as_table();
  const bool is_in_list =
      table.contains("to") && error.setting.starts_with(world::kConnectionSettings);
  return is_in_list ? *table.get("to") : table;
}

}  // namespace

world::System parse_unfinished_system_toml(std::string_view text, const KindResolver& kinds) {
  Assignments assignments;
  return parse_system_table(parse_toml(text, 1, "system"), kinds, 1, assignments);
}

world::System parse_system_toml(std::string_view text, const KindResolver& kinds, int first_line) {
  const toml::table root = parse_toml(text, first_line, "system");
  Assignments assignments;
  world::System system = parse_system_table(root, kinds, first_line, assignments);
  if (const auto error = world::find_wiring_error(system, available_kinds(kinds));
      !error.message.empty())
    fail_at(source_of(error, system, root, assignments), first_line, error.message);
  return system;
}

std::vector<std::string> read_kind_names(std::string_view text, int first_line) {
  const toml::table root = parse_toml(text, first_line, "system");
  const auto* const groups = root.get("group");
  std::vector<std::string> names;
  if (groups == nullptr || !groups->is_array()) return names;
  for (const auto& group : *groups->as_array()) {
    const auto* const kind = group.is_table() ? group.as_table()->get("kind") : nullptr;
    if (kind != nullptr && kind->is_string()) names.push_back(*kind->value_exact<std::string>());
  }
  return names;
}

namespace {

bool sets_machine_size(std::string_view assignment) {
  const std::string_view name = assignment.substr(0, assignment.find('='));
  return name == "machine.size" || name.substr(name.find('.') + 1) == "machine.size";
}

void apply_setting(world::System& system, std::string_view assignment) {
  const auto equals = assignment.find('='), dot = assignment.find('.');
  if (equals == std::string_view::npos || dot == std::string_view::npos || dot > equals)
    throw BadLab("`" + std::string(assignment) +
                 "`: expected KIND.SETTING=VALUE, such as raft.heartbeat=20ms");
  const std::string family(assignment.substr(0, dot)),
      setting(assignment.substr(dot + 1, equals - dot - 1)), value(assignment.substr(equals + 1));
  const auto refuse = [&](const std::string& why) {
    throw BadLab("`" + std::string(assignment) + "`: " + why);
  };
  const auto duration = [&](core::Duration& into) {
    core::Duration read{};
    if (!core::parse(value, read) || !is_valid_delay(read))
      refuse("expected a duration such as 5ms");
    into = read;
  };
  if (family == "link") {
    if (setting == "delay") {
      if (const auto why = set_delay(system.link, value); !why.empty()) refuse(why);
      return;
    }
    if (setting == "jitter") return duration(system.link.jitter);
    if (setting != "bandwidth") refuse("link has delay, jitter, bandwidth");
    if (!core::parse(value, system.link.bandwidth))
      refuse("expected bytes per second such as 1MiB");
    return;
  }
  if (family == "disk") {
    if (setting != "files") refuse("disk has only files; its speed is that of the machine");
    if (!core::parse(value, system.disk.files)) refuse("expected true or false");
    return;
  }
  if (family == "machine" && system.find(family) == nullptr) {
    if (const auto why = system.machine.set(setting, value); !why.empty()) refuse(why);
    return;
  }
  if (family == "regions" && system.find(family) == nullptr) {
    if (const auto why = core::set_setting(system.link.regions, setting, value); !why.empty())
      refuse(why);
    return;
  }
  // A group may have that name too, and gets the settings that are not limits.
  const auto limits = core::describe_settings<world::GatewayLimits>();
  if (family == "gateway" && (system.find(family) == nullptr ||
                              std::ranges::count(limits, setting, &core::SettingInfo::name) > 0)) {
    if (const auto why = core::set_setting(system.gateway, setting, value); !why.empty())
      refuse(why);
    return;
  }
  bool found = false;
  std::vector<std::string> families{"link", "machine", "disk", "gateway"};
  for (auto& group : system.groups) {
    families.push_back(group.name);
    families.push_back(group.kind->name);
    if (group.name != family && group.kind->name != family) continue;
    found = true;
    if (setting == "count") {
      std::uint64_t count = 0;
      if (!core::parse(value, count) || count < 1 || count > kMaxNodes)
        refuse("expected a number of nodes from 1 to " + std::to_string(kMaxNodes));
      group.count = count;
      continue;
    }
    if (setting == "data") {
      if (const auto why = set_data(group, value); !why.empty()) refuse(why);
      continue;
    }
    if (constexpr std::string_view kMachine = "machine."; setting.starts_with(kMachine)) {
      const std::string name = setting.substr(kMachine.size());
      if (const auto why = world::MachineSpec{}.set(name, value); !why.empty()) refuse(why);
      group.change_machine(name, value);
      continue;
    }
    if (const auto why = group.kind->check_setting(setting, value); !why.empty()) throw BadLab(why);
    std::erase_if(group.settings, [&](const auto& s) { return s.first == setting; });
    group.settings.emplace_back(setting, value);
  }
  if (found) return;
  const std::string near = core::closest_match(family, families);
  throw BadLab("there is no kind or group `" + family + "` here" +
               (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

}  // namespace

void apply_settings(world::System& system, const std::vector<std::string>& assignments) {
  // As in parse_machine(), sizes come first.
  std::vector<std::string> ordered = assignments;
  std::stable_partition(ordered.begin(), ordered.end(), sets_machine_size);
  for (const auto& assignment : ordered) apply_setting(system, assignment);
  if (count_nodes(system) > kMaxNodes)
    throw BadLab("a lab has at most " + std::to_string(kMaxNodes) + " nodes");
  world::add_implied_parts(system, [](std::string_view) { return nullptr; });
  world::connect_groups(system);
  for (const auto& group : system.groups) {
    if (group.count % group.cluster_count() != 0)
      throw BadLab("`" + group.name + "` needs the same number of nodes in each of its shards");
    if (const auto why = group.kind->conflict(group.settings, group.shard_size()); !why.empty())
      throw BadLab("the settings of `" + group.name + "` conflict: " + why);
    if (const auto cycle = world::find_call_cycle(system, group); !cycle.message.empty())
      throw BadLab(cycle.message);
    if (const auto why = world::data_error(system, group); !why.empty()) throw BadLab(why);
  }
  if (const auto why = world::zone_error(system).message; !why.empty()) throw BadLab(why);
}

}  // namespace guide
