#include "labs/analysis/review/design.h"

#include <algorithm>
#include <set>

#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/guide/markdown.h"
#include "labs/guide/toml_parsing.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/endpoint/versions.h"

namespace review {
namespace {

std::optional<guide::Block> find_block(std::string_view text, std::string_view name) {
  for (guide::Block& block : guide::read_markdown(text))
    if (guide::is_top_level_code(block) && block.info == name) return std::move(block);
  return std::nullopt;
}

// A block that is overlooked would let a design pass without being tested.
void check_blocks(std::string_view text) {
  const std::vector<std::string> known{std::string(kRequirementsBlock),
                                       std::string(kAssumptionsBlock)};
  std::set<std::string> seen;
  bool is_in_steps = false;
  for (const guide::Block& block : guide::read_markdown(text)) {
    if (guide::heading_title(block, "## ")) is_in_steps = true;
    const std::string name = guide::is_top_level_code(block) && block.info.size() > 6
                                 ? core::closest_match(block.info, known)
                                 : "";
    if (name.empty()) continue;
    if (name != block.info)
      throw guide::BadLab("there is no block `" + block.info + "`; write `" + name + "`");
    if (!seen.insert(name).second || is_in_steps)
      throw guide::BadLab("write all " + name + " in one block, before the first ## heading");
  }
}

}  // namespace

std::string block_text(std::string_view text, std::string_view block) {
  const auto found = find_block(text, block);
  return found ? guide::plain_text(*found) : "";
}

Entries read_entries(std::string_view text, std::string_view block) {
  const auto found = find_block(text, block);
  if (!found) return {};
  Entries entries;
  const toml::table table =
      guide::parse_toml(guide::plain_text(*found), found->line + 1, found->info.c_str());
  for (const auto& [key, node] : table) {
    const std::string name(key.str());
    if (const auto words = node.value_exact<std::string>()) entries[name] = *words;
    else if (const auto whole = node.value_exact<std::int64_t>())
      entries[name] = std::to_string(*whole);
    else if (const auto real = node.value_exact<double>()) entries[name] = core::text(*real);
    else guide::fail_at(node, found->line + 1, "write `" + name + "` as one text in quotes");
  }
  return entries;
}

std::string with_block(std::string_view text, std::string_view block, std::string_view content) {
  content = strings::trim(content, "\n");
  const std::string fenced =
      content.empty() ? "" : "```" + std::string(block) + "\n" + std::string(content) + "\n```\n";
  std::string result(text);
  if (const auto old = find_block(text, block))
    return result.replace(old->offset, old->source.size(), fenced);
  if (fenced.empty()) return result;
  const auto system = find_block(text, kSystemBlock);
  return system ? result.insert(system->offset, fenced + "\n") : result + "\n" + fenced;
}

std::string with_entries(std::string_view text, std::string_view block, const Entries& entries) {
  std::vector<std::pair<std::string, std::string>> lines(entries.begin(), entries.end());
  std::ranges::stable_sort(lines, {}, [](const auto& line) {
    return std::ranges::find(requirement_fields(), line.first, &RequirementField::key);
  });
  std::string content;
  for (const auto& [key, value] : lines)
    if (!strings::trim(value).empty()) content += key + " = " + guide::toml_quoted(value) + "\n";
  return with_block(text, block, content);
}

Assumptions parse_assumptions(const Entries& entries) {
  Assumptions assumptions;
  for (const auto& [key, value] : entries) {
    if (value.empty()) continue;
    if (const std::string why = core::set_setting(assumptions, key, value); !why.empty())
      throw BadRequirement(key, "In the assumptions: " + why);
  }
  return assumptions;
}

Design read_design(std::string name, std::string_view text) {
  Design design = read_draft(std::move(name), text);
  if (design.unread.empty()) return design;
  std::vector<std::string> problems;
  for (const BadRequirement& bad : design.unread) problems.emplace_back(bad.what());
  throw BadRequirement(design.unread.front().key, strings::join(problems, " "));
}

Design read_draft(std::string name, std::string_view text) {
  guide::Lab lab = guide::read_lab(std::move(name), text, catalog::kind_resolver());
  check_blocks(text);
  std::vector<BadRequirement> unread;
  Requirements requirements =
      parse_readable_requirements(read_entries(text, kRequirementsBlock), unread);
  Entries assumed = read_entries(text, kAssumptionsBlock);
  assumed.emplace("region_traffic_price", core::text(lab.system.link.regions.price));
  assumed.emplace("zone_traffic_price", core::text(lab.system.link.regions.zone_price));
  const Assumptions assumptions = parse_assumptions(assumed);
  return {.name = std::move(lab.name),
          .title = std::move(lab.title),
          .text = std::move(lab.text),
          .system = std::move(lab.system),
          .requirements = std::move(requirements),
          .assumptions = assumptions,
          .unread = std::move(unread)};
}

Design with_system(const Design& design, const world::System& system) {
  const std::string toml = guide::format_system_toml(system);
  Design changed = design;
  changed.text = with_block(design.text, kSystemBlock, toml);
  changed.system = guide::parse_system_toml(toml, catalog::kind_resolver());
  return changed;
}

Design in_running_versions(const Design& design) {
  world::System system = design.system;
  bool has_changed = false;
  for (world::Group& group : system.groups) {
    const auto version = static_cast<std::uint32_t>(number_of(group, versions::kWantedSetting));
    if (version <= 1) continue;
    const std::string prefix = versions::setting_prefix(version);
    core::SettingValues swapped{{versions::kWantedSetting, "1"}};
    for (const auto& [name, value] : group.settings) {
      if (!name.starts_with(prefix) || value.empty()) continue;
      swapped.emplace_back(name, setting_of(group, name.substr(prefix.size())));
      swapped.emplace_back(name.substr(prefix.size()), value);
    }
    has_changed |= change_settings(group, swapped);
  }
  return has_changed ? with_system(design, system) : design;
}

}  // namespace review
