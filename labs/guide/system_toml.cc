#include "labs/guide/system_toml.h"

#include <algorithm>

#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace guide {
namespace {

constexpr std::size_t kMaxNodes = 1000;

void reject_unknown_keys(const toml::table& table, int first_line,
                         const std::vector<std::string>& valid_keys, const char* where) {
  for (const auto& [key, value] : table) {
    const std::string name(key.str());
    if (std::find(valid_keys.begin(), valid_keys.end(), name) != valid_keys.end()) continue;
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
  reject_unknown_keys(table, first_line, {"sync", "files"}, "[disk]");
  if (const auto* node = table.get("sync"))
    disk.sync = parse_delay(*node, first_line, "sync", "a duration such as \"1ms\"");
  if (const auto* node = table.get("files"))
    disk.files = parse_value<bool>(*node, first_line, "files", "true or false");
}

void parse_gateway_limits(const toml::table& table, int first_line, world::GatewayLimits& limits) {
  for (const auto& [key, node] : table) {
    const std::string name(key.str());
    if (const auto why = core::set_setting(limits, name, scalar_text(node, first_line, name));
        !why.empty())
      fail_at(node, first_line, why);
  }
}

// `flaw = { forget_vote = true }` and `flaw.forget_vote = true` are equivalent, and likewise for a
// part's settings.
void parse_group_settings(const toml::table& table, int first_line, const std::string& before,
                          world::Group& group) {
  for (const auto& [key, node] : table) {
    const std::string name = before + std::string(key.str());
    if (const auto* nested = node.as_table(); nested != nullptr) {
      parse_group_settings(*nested, first_line, name + ".", group);
      continue;
    }
    const std::string text = scalar_text(node, first_line, name);
    if (const auto why = group.kind->check_setting(name, text); !why.empty())
      fail_at(node, first_line, why);
    group.settings.emplace_back(name, text);
  }
}

// A name that commands can use: no spaces, quotes or `|`.
bool is_valid_name(const std::string& name) {
  return std::none_of(name.begin(), name.end(), [](unsigned char c) {
    return c <= ' ' || c == 0x7f || c == '"' || c == '|';
  });
}

world::Group parse_node_group(const toml::table& table, int first_line, const KindResolver& kinds) {
  reject_unknown_keys(table, first_line, {"name", "kind", "count", "to", "settings"}, "[[group]]");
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
  const auto* name = table.get("name");
  group.name = name != nullptr ? scalar_text(*name, first_line, "name") : kind_name;
  if (group.name.empty() || group.name.size() > 40 || !is_valid_name(group.name))
    fail_at(name != nullptr ? *name : table, first_line, "a group's name must be one short word");
  if (const auto* count = table.get("count")) {
    const auto n = count->value<std::int64_t>();
    if (!n || *n < 1 || *n > std::int64_t{kMaxNodes})
      fail_at(*count, first_line, "count takes a number from 1 to " + std::to_string(kMaxNodes));
    group.count = static_cast<std::size_t>(*n);
  }
  if (const auto* to = table.get("to")) {
    const auto* list = to->as_array();
    if (list == nullptr)
      fail_at(*to, first_line, "`to` takes a list of groups, such as [\"servers\"]");
    for (const auto& item : *list) group.to.push_back(scalar_text(item, first_line, "to"));
  }
  const auto* settings = table.get("settings");
  if (settings != nullptr) {
    if (!settings->is_table())
      fail_at(*settings, first_line, "`settings` takes a table, such as { heartbeat = \"50ms\" }");
    parse_group_settings(*settings->as_table(), first_line, "", group);
  }
  if (const auto why = group.kind->conflict(group.settings, group.count); !why.empty())
    fail_at(settings != nullptr ? *settings : table, first_line, why);
  return group;
}

const toml::table* find_section(const toml::table& root, const char* name, int first_line) {
  const auto* node = root.get(name);
  if (node == nullptr) return nullptr;
  if (!node->is_table())
    fail_at(*node, first_line, "`" + std::string(name) + "` is a section: [" + name + "]");
  return node->as_table();
}

}  // namespace

world::System parse_system_toml(std::string_view text, const KindResolver& kinds, int first_line) {
  const toml::table root = parse_toml(text, first_line, "system");
  reject_unknown_keys(root, first_line, {"link", "disk", "gateway", "group", "check"},
                      "the system block");
  world::System system;
  if (const auto* link = find_section(root, "link", first_line))
    parse_link_config(*link, first_line, system.link);
  if (const auto* disk = find_section(root, "disk", first_line))
    parse_disk_config(*disk, first_line, system.disk);
  if (const auto* gateway = find_section(root, "gateway", first_line))
    parse_gateway_limits(*gateway, first_line, system.gateway);
  if (const auto* check = root.get("check"))
    system.judge = parse_value<bool>(*check, first_line, "check", "true or false");
  const auto* groups = root.get("group");
  if (groups == nullptr || !groups->is_array() || groups->as_array()->empty())
    throw BadLab("line " + std::to_string(first_line) +
                 ": the system block needs at least one [[group]]");
  std::size_t nodes = 0;
  for (const auto& node : *groups->as_array()) {
    if (!node.is_table()) fail_at(node, first_line, "a group must begin with [[group]]");
    system.groups.push_back(parse_node_group(*node.as_table(), first_line, kinds));
    nodes += system.groups.back().count;
    for (std::size_t i = 0; i + 1 < system.groups.size(); ++i)
      if (system.groups[i].name == system.groups.back().name)
        fail_at(node, first_line, "two groups are called `" + system.groups.back().name + "`");
  }
  if (nodes > kMaxNodes)
    fail_at(*groups, first_line, "a lab has at most " + std::to_string(kMaxNodes) + " nodes");
  for (std::size_t i = 0; i < system.groups.size(); ++i)
    for (const auto& to : system.groups[i].to)
      if (std::none_of(system.groups.begin(), system.groups.end(),
                       [&](const auto& g) { return g.name == to; }))
        fail_at(*groups->as_array()->get(i), first_line,
                "group `" + system.groups[i].name + "` is connected to `" + to +
                    "`, which is not a group");
  std::vector<const world::Kind*> available_kinds;
  if (kinds.loaded) {
    available_kinds = kinds.loaded();
  } else {
    for (const auto& name : kinds.names()) available_kinds.push_back(kinds.find(name));
  }
  if (const std::string why = world::connection_error(system, available_kinds); !why.empty())
    fail_at(*groups, first_line, why);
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

std::string format_system_toml(const world::System& system) {
  std::string out;
  if (!system.judge) out += "check = false\n";
  if (system.link.delay != core::Duration{} || system.link.jitter != core::Duration{} ||
      system.link.bandwidth != 0 || !system.link.distribution.empty()) {
    out += "[link]\ndelay = " +
           toml_quoted(world::delay_text(system.link.delay, system.link.distribution)) +
           "\njitter = " + toml_quoted(core::text(system.link.jitter)) + "\n";
    if (system.link.bandwidth != 0)
      out += "bandwidth = " + std::to_string(system.link.bandwidth) + "\n";
  }
  if (system.disk.sync != core::Duration{} || !system.disk.files)
    out += "[disk]\nsync = " + toml_quoted(core::text(system.disk.sync)) +
           "\nfiles = " + core::text(system.disk.files) + "\n";
  std::string limits;
  for (const auto& limit : core::describe_settings<world::GatewayLimits>())
    if (const auto value = core::get_setting(system.gateway, limit.name); value != limit.initial)
      limits += limit.name + " = " + toml_quoted(value) + "\n";
  if (!limits.empty()) out += "[gateway]\n" + limits;
  for (const auto& group : system.groups) {
    out += "[[group]]\nname = " + toml_quoted(group.name) +
           "\nkind = " + toml_quoted(group.kind->name) +
           "\ncount = " + std::to_string(group.count) + "\n";
    if (!group.to.empty()) {
      out += "to = [";
      for (std::size_t i = 0; i < group.to.size(); ++i)
        out += (i > 0 ? ", " : "") + toml_quoted(group.to[i]);
      out += "]\n";
    }
    if (!group.settings.empty()) {
      out += "settings = { ";
      for (std::size_t i = 0; i < group.settings.size(); ++i)
        out += (i > 0 ? ", " : "") + group.settings[i].first + " = " +
               toml_quoted(group.settings[i].second);
      out += " }\n";
    }
  }
  return out;
}

namespace {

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
    if (setting == "sync") return duration(system.disk.sync);
    if (setting != "files") refuse("disk has sync, files");
    if (!core::parse(value, system.disk.files)) refuse("expected true or false");
    return;
  }
  if (family == "gateway") {
    if (const auto why = core::set_setting(system.gateway, setting, value); !why.empty())
      refuse(why);
    return;
  }
  bool found = false;
  std::vector<std::string> families{"link", "disk", "gateway"};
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
  for (const auto& assignment : assignments) apply_setting(system, assignment);
  std::size_t nodes = 0;
  for (const auto& group : system.groups) nodes += group.count;
  if (nodes > kMaxNodes) throw BadLab("a lab has at most " + std::to_string(kMaxNodes) + " nodes");
  for (const auto& group : system.groups)
    if (const auto why = group.kind->conflict(group.settings, group.count); !why.empty())
      throw BadLab("the settings of `" + group.name + "` conflict: " + why);
}

}  // namespace guide
