// What an answer to an exercise may not change.
#include "labs/analysis/advice/duties.h"
#include "labs/analysis/review/runs/call_graph.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/engine/world/regions/deployment.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace advice {
namespace {

using review::CallGraph;

std::string environment_of(world::System system) {
  system.groups.clear();
  return guide::format_system_toml(std::move(system));
}

// Where and how it calls others is part of the answer.
std::map<std::string, std::string> fixed_settings(world::Group group) {
  world::remove_wide_area_defaults(group);
  std::map<std::string, std::string> settings;
  for (const core::SettingInfo& info : group.kind->unconnected().settings)
    settings[info.name] = info.initial;
  for (const auto& [name, value] : group.settings)
    if (!name.starts_with(world::kConnectionSettings) && !name.starts_with(routes::kSettingPrefix))
      settings[name] = value;
  // An endpoint that the answer adds gets the weight 0 by itself.
  std::erase_if(settings, [&](const auto& entry) {
    return is_weight(group, entry.first) && entry.second == "0";
  });
  return settings;
}

std::string changed_group(const world::Group& given, const world::Group* group) {
  const auto shape = [&](const world::Group& g) {
    return std::tuple(g.kind->name, g.count, g.shards, g.cells, g.machine,
                      given.place.empty() ? given.place : g.place, fixed_settings(g));
  };
  if (group != nullptr && shape(*group) == shape(given)) return "";
  return "`" + given.name + "` is given. Keep its name, nodes, place and settings as they were.";
}

std::string shortened_time(const world::Group& group) {
  const std::string_view setting = group.kind->descriptor.workers.time;
  const auto info = std::ranges::find(group.kind->settings, setting, &core::SettingInfo::name);
  core::Distribution least, time;
  if (info == group.kind->settings.end() || !core::parse(info->initial, least)) return "";
  for (const auto& [name, value] : group.settings)
    if (name == setting && core::parse(value, time) && time.mean() < least.mean())
      return "Faster code is not for sale. Set `" + group.name + "." + name + "` to at least " +
             core::text(least.mean()) + ".";
  return "";
}

std::string forbidden_entry(const Exercise& exercise, const world::System& system,
                            const world::Group& users) {
  if (exercise.entry_kinds.empty()) return "";
  for (const std::string& name : users.to)
    if (const world::Group& entry = *system.find(name);
        entry.count > 1 && std::ranges::count(exercise.entry_kinds, entry.kind->name) == 0)
      return "Browsers know only one address, and `" + name + "` has several nodes. Connect `" +
             users.name + "` to a single node, or to a load balancer.";
  return "";
}

std::string broken_group_rule(const Exercise& exercise, const world::System& system,
                              const world::Group& group) {
  for (const auto& [name, value] : group.settings)
    if (handlers::without_version(name) != name)
      return "An answer has one version. Remove `" + group.name + "." + name + "`.";
  for (const auto& [name, value] : group.machine)
    if (name != "cores" || value == "0")
      return "The machines are given, though you may buy more cores. Remove `" + group.name +
             ".machine." + name + "`.";
  if (!group.kind->descriptor.generates_load()) return shortened_time(group);
  if (std::ranges::count(exercise.given, group.name) == 0)
    return "The users are given. Remove `" + group.name + "`.";
  return forbidden_entry(exercise, system, group);
}

bool has_duties(const Exercise& exercise, const std::string& request) {
  return std::ranges::any_of(exercise.duties, [&](const auto& entry) {
    return std::ranges::count(strings::split(entry.first, '|'), request) > 0;
  });
}

// Another endpoint, or a pool of several groups, would let some of the load bypass the work.
std::string diverted_load(const Exercise& exercise, const world::System& system) {
  const CallGraph graph = review::trace_calls(system);
  for (const CallGraph::Visit& visit : graph.visits)
    if (visit.is_from_users && !has_duties(exercise, visit.request))
      return "The users would send `" + visit.request +
             "`. Offer them only the requests of the exercise.";
  for (const CallGraph::Visit& visit : graph.visits)
    for (const CallGraph::Call& call : visit.calls)
      if (call.is_awaited && call.share > 0 && call.share < 1 &&
          system.groups[visit.group].kind->calls_interfaces())
        return "`" + system.groups[visit.group].name +
               "` must send all requests of one kind to the same group.";
  return "";
}

}  // namespace

std::string broken_rule(const Exercise& exercise, const review::Design& design) {
  for (const std::string_view block : {review::kRequirementsBlock, review::kAssumptionsBlock})
    if (review::read_entries(design.text, block) != review::read_entries(exercise.text, block))
      return "The " + std::string(block) + " are given. Put them back as they were.";
  const world::System& system = design.system;
  const world::System reference =
      guide::parse_system_toml(exercise.solutions.front().system, catalog::kind_resolver());
  if (environment_of(system) != environment_of(reference))
    return "The network, the machines and the checks are given. Put their settings back as they "
           "were.";
  for (const std::string& name : exercise.given)
    if (auto why = changed_group(*reference.find(name), system.find(name)); !why.empty())
      return why;
  for (const world::Group& group : system.groups)
    if (auto why = broken_group_rule(exercise, system, group); !why.empty()) return why;
  if (auto why = diverted_load(exercise, system); !why.empty()) return why;
  return neglected_duty(exercise, system);
}

}  // namespace advice
