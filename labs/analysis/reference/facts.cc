#include "labs/analysis/reference/facts.h"

#include <algorithm>

#include "labs/guide/system_toml.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace reference {
namespace {

const core::SettingInfo& find_setting(const world::Group& group, const std::string& name) {
  for (const auto* list : {&group.kind->settings, &group.kind->setting_tables})
    for (const core::SettingInfo& setting : *list)
      if (setting.name == name) return setting;
  throw guide::BadLab("`" + group.name + "` has no setting `" + name + "`");
}

// `to.db.timeout` is the `timeout` of any connection.
std::string general_name(const std::string& setting) {
  if (!setting.starts_with(world::kConnectionSettings)) return setting;
  return setting.substr(setting.find('.', world::kConnectionSettings.size()) + 1);
}

std::vector<Fact> facts_of_kind(const world::System& system, const world::Group& group) {
  const core::Descriptor& kind = group.kind->descriptor;
  const core::Offer& offer = group.contract.offer;
  std::vector<Fact> facts{
      {Section::provides, "On the canvas",
       std::string(kind.title) + ". " + std::string(kind.summary)},
      {Section::provides, "As in", std::string(kind.products)},
      {Section::provides, "Interfaces", kind.provides.to_text()},
      {Section::provides, "Operations", offer.operations.to_text()},
      {Section::provides, "Guarantees", strings::join(group.kind->guarantees(kind.nodes), ". ")},
      {Section::needs, "Nodes",
       "Usually " + strings::format_integer(kind.nodes, "node") + " of the kind `" +
           group.kind->name + "`"},
      {Section::needs, "Can connect to", kind.uses.to_text()}};
  for (const world::Group& other : system.groups)
    if (other.kind->name == kind.companion.kind)
      facts.push_back(
          {Section::needs, std::string(other.kind->descriptor.title), other.kind->help});
  return facts;
}

std::vector<Fact> facts_of_switch(const world::Group& group, const core::SettingInfo& setting) {
  const std::string name = general_name(setting.name);
  const std::string owner = name == setting.name ? "a `" + group.kind->name + "`" : "a connection";
  return {{Section::provides, name, setting.help},
          {Section::needs, "Where", "The setting `" + name + "` of " + owner}};
}

void add_setting_facts(const core::SettingInfo& setting, std::vector<Fact>& facts) {
  const std::string name = general_name(setting.name);
  if (setting.flaw)
    return facts.push_back(
        {Section::failure, "A bug to switch on", setting.help + " `" + name + "`"});
  const std::string initial = setting.initial.empty() ? "" : " Default: `" + setting.initial + "`";
  facts.push_back({Section::needs, name, setting.help + initial});
  if (setting.type != core::SettingInfo::Type::count) return;
  const std::string unit = setting.unit.empty() ? "" : " " + setting.unit;
  facts.push_back(
      {Section::limit, name, "Can be set from " + setting.low + " to " + setting.high + unit});
}

}  // namespace

std::vector<Fact> declared_facts(const Page& page) {
  const world::System system = build_system(page.system);
  const world::Group* const group = system.find(page.group);
  if (group == nullptr) throw guide::BadLab("there is no group `" + page.group + "`");
  std::vector<Fact> facts = page.enabled_by.empty()
                                ? facts_of_kind(system, *group)
                                : facts_of_switch(*group, find_setting(*group, page.enabled_by));
  for (const std::string& name : page.settings)
    add_setting_facts(find_setting(*group, name), facts);
  std::erase_if(facts, [](const Fact& fact) { return fact.text.empty(); });
  return facts;
}

}  // namespace reference
