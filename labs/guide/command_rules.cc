#include "labs/guide/command_rules.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "mechanisms/core/text.h"

namespace guide {
namespace {

// A command, or the beginning of one, with its selectors resolved.
struct ParsedRule {
  std::string verb;
  std::set<core::NodeId> nodes;  // Empty: it names none.
  std::string rest;
};

ParsedRule parse(const std::string& text, const world::World& world) {
  const std::vector<std::string> tokens = core::split_words(text);
  ParsedRule parsed{tokens.front(), {}, ""};
  std::size_t next = 1;
  try {
    // `send` takes one selector, and its words may look like more.
    for (; next < tokens.size() && (parsed.verb != "send" || next == 1); ++next)
      for (const core::NodeId node : world.select({tokens[next]})) parsed.nodes.insert(node);
  } catch (const world::BadCommand&) {}  // This word selects nothing, so the rest begins with it.
  for (; next < tokens.size(); ++next)
    parsed.rest += (parsed.rest.empty() ? "" : " ") + tokens[next];
  return parsed;
}

// `batch` begins `batch_size`, but not `batches`.
bool has_word_prefix(std::string_view start, std::string_view text) {
  const auto in_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (!text.starts_with(start)) return false;
  return start.empty() || text.size() == start.size() || !in_word(start.back()) ||
         !in_word(text[start.size()]);
}

bool same_value(const std::string& a, const std::string& b) {
  const auto equal_as = [&]<class T>(T item, T other) {
    return core::parse(a, item) && core::parse(b, other) && item == other;
  };
  return a == b || equal_as(core::Duration{}, core::Duration{}) || equal_as(0.0, 0.0) ||
         equal_as(false, false);
}

// What a command does to one node; kNobody if it names none.
struct CommandEffect {
  std::string verb;
  core::NodeId node = core::kNobody;
  std::string rest, value;  // For `set`: the setting's name at that node, and its value.
};

std::vector<CommandEffect> effects_of(const world::Command& command, const world::World& world) {
  const ParsedRule parsed = parse(world::command_text(command), world);
  std::vector<CommandEffect> effects;
  const auto* const set = std::get_if<world::SetCommand>(&command);
  for (const record::NodeInfo& node : world.nodes()) {
    if (!parsed.nodes.contains(node.id) && !(set != nullptr && set->who.empty())) continue;
    const std::string name(set != nullptr ? set->setting_name_for(node.kind, node.group)
                                          : parsed.rest);
    if (set == nullptr ||
        std::ranges::count(world.kind(node.id).settings, name, &core::SettingInfo::name) > 0)
      effects.push_back({parsed.verb, node.id, name, set != nullptr ? set->value : ""});
  }
  if (effects.empty()) effects.push_back({parsed.verb, core::kNobody, parsed.rest, ""});
  return effects;
}

bool matches(const ParsedRule& rule, const CommandEffect& effect, const world::World& world) {
  if (rule.verb != effect.verb || (!rule.nodes.empty() && !rule.nodes.contains(effect.node)))
    return false;
  if (rule.verb != "set" || effect.node == core::kNobody)
    return has_word_prefix(rule.rest, effect.rest);
  const record::NodeInfo& node = world.nodes()[effect.node - 1];
  const auto equals = rule.rest.find('=');
  const world::SetCommand wanted{{}, rule.rest.substr(0, equals), ""};
  const std::string_view name = wanted.setting_name_for(node.kind, node.group);
  if (equals == rule.rest.npos) return has_word_prefix(name, effect.rest);
  return name == effect.rest && same_value(rule.rest.substr(equals + 1), effect.value);
}

bool any_matches(const std::vector<std::string>& rules, const CommandEffect& effect,
                 const world::World& world) {
  return std::ranges::any_of(
      rules, [&](const std::string& rule) { return matches(parse(rule, world), effect, world); });
}

// The plain command that a composite expands into; empty for any other command.
std::string_view underlying_verb(const world::Command& command) {
  const auto* const composite = std::get_if<world::CompositeFault>(&command);
  if (composite == nullptr) return {};
  switch (composite->pattern) {
    case world::FaultPattern::majority_ring:
    case world::FaultPattern::bridge:
    case world::FaultPattern::flap:
      return "partition";
    case world::FaultPattern::swizzle_clog:
      return "clog";
    case world::FaultPattern::strobe_skews:
      return "skew";
  }
  return {};
}

}  // namespace

bool rules_cover_all(const std::vector<std::string>& rules, const world::Command& command,
                     const world::World& world) {
  return std::ranges::all_of(effects_of(command, world), [&](const CommandEffect& command_effect) {
    return any_matches(rules, command_effect, world);
  });
}

bool rules_cover_any(const std::vector<std::string>& rules, const world::Command& command,
                     const world::World& world) {
  return std::ranges::count(rules, underlying_verb(command)) > 0 ||
         std::ranges::any_of(effects_of(command, world), [&](const CommandEffect& command_effect) {
           return any_matches(rules, command_effect, world);
         });
}

}  // namespace guide
