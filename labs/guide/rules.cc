#include "labs/guide/rules.h"

#include <algorithm>
#include <cctype>
#include <set>

#include "mechanisms/core/text.h"

namespace guide {
namespace {

// A command, or the beginning of one, with its selectors resolved.
struct Parsed {
  std::string verb;
  std::set<core::NodeId> nodes;  // Empty: it names none.
  std::string rest;
};

Parsed parse(const std::string& text, const world::World& world) {
  const std::vector<std::string> words = core::split_words(text);
  Parsed parsed{words.front(), {}, ""};
  std::size_t next = 1;
  try {
    // `tell` takes one selector, and its words may look like more.
    for (; next < words.size() && (parsed.verb != "tell" || next == 1); ++next)
      for (const core::NodeId node : world.select({words[next]})) parsed.nodes.insert(node);
  } catch (const world::BadCommand&) {}  // This word selects nothing, so the rest begins with it.
  for (; next < words.size(); ++next) parsed.rest += (parsed.rest.empty() ? "" : " ") + words[next];
  return parsed;
}

// `batch` begins `batch_size`, but not `batches`.
bool begins(std::string_view start, std::string_view text) {
  const auto in_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  if (!text.starts_with(start)) return false;
  return start.empty() || text.size() == start.size() || !in_word(start.back()) || !in_word(text[start.size()]);
}

bool same_value(const std::string& a, const std::string& b) {
  const auto equal_as = [&]<class T>(T one, T other) { return core::parse(a, one) && core::parse(b, other) && one == other; };
  return a == b || equal_as(core::Duration{}, core::Duration{}) || equal_as(0.0, 0.0) || equal_as(false, false);
}

// What a command does to one node; kNobody if it names none.
struct Effect {
  std::string verb;
  core::NodeId node = core::kNobody;
  std::string rest, value;  // For `set`: the setting's name at that node, and its value.
};

std::vector<Effect> effects_of(const world::Command& command, const world::World& world) {
  const Parsed parsed = parse(world::command_text(command), world);
  std::vector<Effect> effects;
  const auto* const set = std::get_if<world::Set>(&command);
  for (const record::NodeInfo& node : world.nodes()) {
    if (!parsed.nodes.contains(node.id) && !(set != nullptr && set->who.empty())) continue;
    const std::string name(set != nullptr ? set->of(node.kind, node.group) : parsed.rest);
    if (set == nullptr || std::ranges::count(world.kind(node.id).settings, name, &core::SettingInfo::name) > 0)
      effects.push_back({parsed.verb, node.id, name, set != nullptr ? set->value : ""});
  }
  if (effects.empty()) effects.push_back({parsed.verb, core::kNobody, parsed.rest, ""});
  return effects;
}

bool matches(const Parsed& rule, const Effect& effect, const world::World& world) {
  if (rule.verb != effect.verb || (!rule.nodes.empty() && !rule.nodes.contains(effect.node))) return false;
  if (rule.verb != "set" || effect.node == core::kNobody) return begins(rule.rest, effect.rest);
  const record::NodeInfo& node = world.nodes()[effect.node - 1];
  const auto equals = rule.rest.find('=');
  const world::Set wanted{{}, rule.rest.substr(0, equals), ""};
  const std::string_view name = wanted.of(node.kind, node.group);
  if (equals == rule.rest.npos) return begins(name, effect.rest);
  return name == effect.rest && same_value(rule.rest.substr(equals + 1), effect.value);
}

bool any_matches(const std::vector<std::string>& rules, const Effect& effect, const world::World& world) {
  return std::ranges::any_of(rules, [&](const std::string& rule) { return matches(parse(rule, world), effect, world); });
}

// The plain command that a composite expands into; empty for any other command.
std::string_view verb_behind(const world::Command& command) {
  const auto* const composite = std::get_if<world::Composite>(&command);
  if (composite == nullptr) return {};
  switch (composite->pattern) {
    case world::Pattern::majority_ring:
    case world::Pattern::bridge:
    case world::Pattern::flap:
      return "partition";
    case world::Pattern::swizzle_clog:
      return "clog";
    case world::Pattern::strobe_skews:
      return "skew";
  }
  return {};
}

}  // namespace

bool covers(const std::vector<std::string>& rules, const world::Command& command, const world::World& world) {
  return std::ranges::all_of(effects_of(command, world), [&](const Effect& one) { return any_matches(rules, one, world); });
}

bool touches(const std::vector<std::string>& rules, const world::Command& command, const world::World& world) {
  return std::ranges::count(rules, verb_behind(command)) > 0 ||
         std::ranges::any_of(effects_of(command, world), [&](const Effect& one) { return any_matches(rules, one, world); });
}

}  // namespace guide
