#include "labs/engine/world/node_selection.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "mechanisms/core/text.h"

namespace world {
namespace {

char initial_of(const std::string& group) {
  const char first = group.empty() ? 'N' : group.front();
  return first >= 'a' && first <= 'z' ? static_cast<char>(first - 'a' + 'A') : first;
}

// Also one that the system spells out as a group of its own.
bool is_companion(const Group& group, const System& system) {
  return !group.owner.empty() || std::ranges::any_of(system.groups, [&](const Group& other) {
    return other.kind->descriptor.companion.kind == group.kind->name;
  });
}

bool has_initials(const System& system) {
  std::set<char> initials;
  for (const Group& group : system.groups) {
    if (group.kind->calls_interfaces() && !group.kind->descriptor.generates_load()) return false;
    if (group.owner.empty() && !initials.insert(initial_of(group.name)).second) return false;
  }
  return true;
}

// Whether the word is the node's initial and number.
bool abbreviates(std::string_view word, const record::NodeInfo& node) {
  return word.size() > 1 && word.front() == initial_of(node.group) &&
         node.name == node.group + "-" + std::string(word.substr(1));
}

bool parse_node_id(std::string_view word, std::uint32_t& id) {
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), id);
  return error == std::errc() && end == word.data() + word.size();
}

// A node's number or name; 0 when it is neither.
core::NodeId find_node(const Candidates& candidates, std::string_view word) {
  std::uint32_t id = 0;
  if (parse_node_id(word, id) && id >= 1 && id <= candidates.size()) return id;
  std::vector<core::NodeId> abbreviated;
  for (const auto& candidate : candidates) {
    if (candidate.info->name == word) return candidate.info->id;
    if (abbreviates(word, *candidate.info)) abbreviated.push_back(candidate.info->id);
  }
  return abbreviated.size() == 1 ? abbreviated.front() : core::kNobody;
}

std::optional<core::Location> place_named(std::string_view word) {
  core::Location place;
  return core::parse_location(word, place).empty() ? std::optional(place) : std::nullopt;
}

std::string singular(std::string word) {
  if (word.ends_with('s')) word.pop_back();
  return word;
}

[[noreturn]] void fail_no_match(const Candidates& candidates, const std::string& word) {
  std::set<std::string> valid_names{"all", "rest"};
  for (const auto& candidate : candidates) {
    valid_names.insert(candidate.info->group);
    if (candidate.location.region != core::Region::none)
      valid_names.emplace(core::name_of(candidate.location.region));
    if (!candidate.face.role.empty()) valid_names.insert(std::string(candidate.face.role));
  }
  std::string list;
  for (const auto& item : valid_names) list += ", " + item;
  throw BadCommand("`" + word + "` currently matches no node; expected a number from 1 to " +
                   std::to_string(candidates.size()) + ", a name" + list);
}

std::vector<core::NodeId> resolve_selector(const Candidates& candidates, const std::string& word) {
  if (const core::NodeId id = find_node(candidates, word)) return {id};
  std::vector<core::NodeId> found;
  const auto add_if = [&](const auto& wanted) {
    for (const auto& candidate : candidates)
      if (wanted(candidate)) found.push_back(candidate.info->id);
    return !found.empty();
  };
  if (word == "all") {
    add_if([](const Candidate&) { return true; });
    return found;
  }
  if (const auto dots = word.find(".."); dots != std::string::npos) {
    const core::NodeId low = find_node(candidates, word.substr(0, dots));
    const core::NodeId high = find_node(candidates, word.substr(dots + 2));
    if (low == 0 || high < low) fail_no_match(candidates, word);
    for (core::NodeId id = low; id <= high; ++id) found.push_back(id);
    return found;
  }
  if (const auto place = place_named(word);
      place && add_if([&](const Candidate& c) { return place->contains(c.location); }))
    return found;
  // On the canvas, a group is named after its kind, which may also be a role.
  if (add_if([&](const Candidate& c) { return c.info->group == word; })) return found;
  // A singular role: the node in that role with the highest epoch.
  const Candidate* best = nullptr;
  for (const auto& candidate : candidates)
    if (candidate.face.role == word && (best == nullptr || candidate.face.epoch > best->face.epoch))
      best = &candidate;
  if (best != nullptr) return {best->info->id};
  const std::string singular_name = singular(word);
  if (add_if([&](const Candidate& c) { return c.info->kind == word; })) return found;
  if (add_if([&](const Candidate& c) {
        return singular_name != word && c.face.role == singular_name;
      }))
    return found;
  if (add_if([&](const Candidate& c) {
        return singular(c.info->group) == singular_name || c.info->kind == singular_name;
      }))
    return found;
  fail_no_match(candidates, word);
}

}  // namespace

std::string node_name_prefix(const Group& group, const System& system) {
  if (is_companion(group, system) || !has_initials(system)) return group.name + "-";
  return std::string(1, initial_of(group.name));
}

const record::NodeInfo* find_named_node(const std::vector<record::NodeInfo>& nodes,
                                        std::string_view word) {
  if (const auto named = std::ranges::find(nodes, word, &record::NodeInfo::name);
      named != nodes.end())
    return &*named;
  const auto is_meant = [&](const record::NodeInfo& node) { return abbreviates(word, node); };
  if (std::ranges::count_if(nodes, is_meant) != 1) return nullptr;
  return &*std::ranges::find_if(nodes, is_meant);
}

std::vector<std::vector<core::NodeId>> resolve_selectors(const Candidates& candidates,
                                                         const std::vector<NodeSelector>& groups) {
  std::vector<std::set<core::NodeId>> chosen(groups.size());
  std::set<core::NodeId> named;
  std::set<std::string> families;
  for (std::size_t i = 0; i < groups.size(); ++i)
    for (const auto& word : groups[i]) {
      if (word == "rest") continue;
      if (place_named(word))
        for (const Candidate& candidate : candidates) families.insert(candidate.info->group);
      for (const core::NodeId id : resolve_selector(candidates, word)) {
        chosen[i].insert(id);
        named.insert(id);
        families.insert(candidates[id - 1].info->group);
      }
    }
  std::vector<std::vector<core::NodeId>> result;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const bool has_rest = std::ranges::contains(groups[i], "rest");
    if (has_rest)
      for (const auto& candidate : candidates)
        if (named.count(candidate.info->id) == 0 && families.count(candidate.info->group) != 0)
          chosen[i].insert(candidate.info->id);
    if (chosen[i].empty())
      throw BadCommand("`rest` matches no node: the command must name some nodes, but not all");
    result.emplace_back(chosen[i].begin(), chosen[i].end());
  }
  return result;
}

}  // namespace world
