#include "app/window/pages/canvas/diagnostics.h"

#include <algorithm>
#include <set>

#include "app/window/pages/canvas/handler_edits.h"
#include "app/window/panels/settings/values.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr std::size_t kMaxHelps = 2;
constexpr const char* kPathSetting = "header.path";

// The `misfit` message without its backticks and the list of kinds, which are offered as buttons
// instead.
std::string simplify_message(std::string why) {
  why = why.substr(0, why.find("; these "));
  std::erase(why, '`');
  return strings::capitalize(why) + ".";
}

Diagnostic connection_diagnostic(const world::System& system, std::size_t from, std::size_t to,
                                 const std::string& why) {
  const world::Kind &caller = *system.groups[from].kind, &called = *system.groups[to].kind;
  Diagnostic trouble{from, to, "These two cannot talk to each other", simplify_message(why), {}};
  const auto purpose = called.descriptor.purpose;
  for (const world::Kind* const offered : catalog::kinds())
    if (trouble.helps.empty() && !only_attaches(*offered) &&
        offered->descriptor.generates_load() == caller.descriptor.generates_load() &&
        can_connect(*offered, called))
      trouble.helps.push_back({offered, true, "Add " + std::string(offered->descriptor.title)});
  // Prefer a kind with the same leader model, such as a Raft-based store for a Raft cluster.
  for (const bool alike : {true, false})
    for (const world::Kind* const offered : catalog::kinds())
      if (trouble.helps.size() < kMaxHelps &&
          alike == (offered->leading_role == called.leading_role) &&
          offered->descriptor.purpose == purpose && offered->awaits.empty() &&
          can_connect(caller, *offered))
        trouble.helps.push_back(
            {offered, false, "Use a " + std::string(offered->descriptor.title)});
  return trouble;
}

bool sends_message(const world::Kind& kind, const world::Kind::Request& export_request) {
  return std::any_of(kind.requests.begin(), kind.requests.end(),
                     [&](const auto& request) { return request.type == export_request.type; });
}

bool has_sender(const world::System& system, std::size_t to, const world::Kind::Request& request) {
  for (std::size_t from = 0; from < system.groups.size(); ++from)
    if (is_connected(system, from, to) && sends_message(*system.groups[from].kind, request))
      return true;
  return false;
}

bool has_connections(const world::System& system, std::size_t which) {
  for (std::size_t other = 0; other < system.groups.size(); ++other)
    if (is_connected(system, which, other) || is_connected(system, other, which)) return true;
  return false;
}

bool has_callers(const world::System& system, std::size_t which) {
  for (std::size_t from = 0; from < system.groups.size(); ++from)
    if (is_connected(system, from, which) && !only_attaches(*system.groups[from].kind)) return true;
  return false;
}

// Not so a kind that stands in front of a store.
bool needs_only_its_companion(const core::Descriptor& kind) {
  return kind.companion.is_called && !(kind.provides & kind.uses).contains(core::Interface::store);
}

// Offers groups that work without further additions, where there are any.
Diagnostic unconnected_diagnostic(const world::System& system, std::size_t which) {
  const world::Group& group = system.groups[which];
  Diagnostic trouble{kNoGroup,
                     which,
                     group.name + " is not connected",
                     "Drag from its right edge to the box that it should call, or add one.",
                     {}};
  for (const bool self_contained : {true, false})
    for (const world::Kind* const offered : catalog::kinds())
      if (trouble.helps.size() < kMaxHelps && can_connect(*group.kind, *offered) &&
          offered != &group.kind->unconnected() &&
          (offered->has_local_store || !group.kind->descriptor.reads_change_feed) &&
          self_contained == (!offered->needs_upstream && offered->awaits.empty()))
        trouble.helps.push_back({offered, false, "Add " + std::string(offered->descriptor.title)});
  return trouble;
}

// The topics that a group could subscribe or else publish to, if that is all it lacks.
std::vector<Diagnostic::Fix> missing_topics(const world::System& system, std::size_t which,
                                            bool subscribes) {
  std::vector<Diagnostic::Fix> helps;
  for (const world::Kind* const offered : catalog::kinds()) {
    const world::Group topic{"(topic)", offered, 1, {}, {}};
    if (helps.size() == kMaxHelps || !world::is_subscription(topic, system.groups[which])) continue;
    world::System trial = system;
    trial.groups.push_back(topic);
    if (subscribes) trial.groups.back().to.push_back(trial.groups[which].name);
    else trial.groups[which].to.push_back(topic.name);
    world::connect_groups(trial);
    if (trial.groups[which].contract.error.empty())
      helps.push_back({offered, subscribes, "Add " + std::string(offered->descriptor.title)});
  }
  return helps;
}

// The first users who call the group, or kNoGroup.
std::size_t users_of(const world::System& system, std::size_t which) {
  for (std::size_t i = 0; i < system.groups.size(); ++i)
    if (const world::Kind& kind = *system.groups[i].kind; kind.descriptor.generates_load() &&
                                                          kind.calls_interfaces() &&
                                                          is_connected(system, i, which))
      return i;
  return kNoGroup;
}

void add_users_of_path(Draft& draft, std::size_t proxy, const std::string& path) {
  const std::size_t copy = copy_group(draft, users_of(draft.system, proxy));
  world::SettingValues& settings = draft.system.groups[copy].settings;
  std::erase_if(settings, [](const auto& entry) { return entry.first == kPathSetting; });
  settings.emplace_back(kPathSetting, path);
}

// One more switch turned on, or a path for each callee but the first.
std::vector<Diagnostic::Fix> settings_to_try(const world::System& system, std::size_t which) {
  const world::Group& group = system.groups[which];
  std::vector<Diagnostic::Fix> fixes;
  for (const core::SettingInfo& info : group.kind->settings) {
    if (info.type != core::SettingInfo::Type::toggle || info.flaw ||
        !core::setting_prefix(info.name).empty())
      continue;
    fixes.push_back({.words = "Turn on " + setting_label(info.name),
                     .settings = group.settings,
                     .explanation = std::string(info.help)});
    set_setting_override(fixes.back().settings, info, core::text(true));
  }
  const std::vector<std::string> targets = route_targets(group);
  if (!has_routes(group) || targets.size() < 2 || users_of(system, which) == kNoGroup) return fixes;
  world::Group routed = group;
  std::vector<std::string> paths;
  for (std::size_t i = 1; i < targets.size(); ++i) paths.push_back(add_route(routed, targets[i]));
  fixes.push_back({.words = "Route by path",
                   .settings = routed.settings,
                   .explanation = "Requests go to " + targets[0] +
                                  ", unless their path names another box, as in " + paths[0] +
                                  ". Adds users who ask for each such path.",
                   .paths = paths});
  return fixes;
}

// A step for a line that no handler uses yet.
std::vector<Diagnostic::Fix> steps_to_try(const world::Group& group) {
  std::vector<Diagnostic::Fix> fixes;
  if (!runs_handlers(*group.kind)) return fixes;
  for (const handlers::Action& action : suggested_actions(group))
    for (NamedHandler handler : handlers_of(group)) {
      if (handler.is_default) continue;
      world::Group changed = group;
      handler.steps.push_back({action});
      set_handler(changed, handler.name, handler.steps);
      fixes.push_back({.words = "Add a step to " + handler.name,
                       .settings = changed.settings,
                       .explanation = describe_action(action)});
    }
  return fixes;
}

// Only what has been tried, and works.
std::vector<Diagnostic::Fix> contract_fixes(const world::System& system, std::size_t which) {
  std::vector<Diagnostic::Fix> helps;
  const auto try_each = [&](std::vector<Diagnostic::Fix> fixes) {
    for (Diagnostic::Fix& fix : fixes) {
      if (helps.size() == kMaxHelps) break;
      if (std::ranges::count(helps, fix.words, &Diagnostic::Fix::words) > 0) continue;
      world::System trial = system;
      trial.groups[which].settings = fix.settings;
      world::connect_groups(trial);
      if (trial.groups[which].contract.error.empty()) helps.push_back(std::move(fix));
    }
  };
  try_each(steps_to_try(system.groups[which]));
  for (const bool subscribes : {true, false})
    if (helps.empty()) helps = missing_topics(system, which, subscribes);
  try_each(settings_to_try(system, which));
  return helps;
}

// A mistake in a callee makes its callers fail too, so only it is reported.
void add_contract_diagnostics(const world::System& system, std::vector<Diagnostic>& troubles) {
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    const world::Group& group = system.groups[i];
    std::string why = world::position_error(system, group);
    if (why.empty()) why = world::find_call_cycle(system, group).message;
    if (!why.empty())
      troubles.push_back({.to = i,
                          .title = group.name + " cannot work like this",
                          .words = simplify_message(why),
                          .helps = {}});
    const auto is_sound = [&](const core::Connection& connection) {
      return system.find(connection.group)->contract.error.empty();
    };
    std::string error = group.contract.error;
    if (error.empty()) error = group.kind->conflict(group.settings, group.shard_size());
    if (!error.empty() && std::ranges::all_of(group.connections, is_sound))
      troubles.push_back({.to = i,
                          .title = group.name + " cannot work like this",
                          .words = simplify_message(error),
                          .helps = contract_fixes(system, i)});
  }
}

// Tokens are checked where users enter. Telemetry comes from all that can send it.
Diagnostic unused_diagnostic(Draft trial, std::size_t which) {
  const world::Group unused = trial.system.groups[which];
  const core::Interfaces provides = unused.kind->descriptor.provides;
  const bool issues_tokens = provides.contains(core::Interface::identity);
  Diagnostic::Fix fix{.words = issues_tokens ? "Require a login" : "Monitor everything",
                      .settings = unused.settings};
  for (std::size_t i = 0; i < trial.system.groups.size(); ++i) {
    const world::Kind& kind = *trial.system.groups[i].kind;
    if ((kind.descriptor.uses & provides).empty() || only_attaches(kind)) continue;
    if (issues_tokens && users_of(trial.system, i) == kNoGroup) continue;
    Draft connected = trial;
    connect(connected, i, which);
    if (!validation_error(connected).empty()) continue;
    trial = std::move(connected);
    fix.explanation += (fix.callers.empty() ? "Connects " : ", ") + trial.system.groups[i].name;
    fix.callers.push_back(i);
  }
  Diagnostic warning{
      .to = which,
      .title = "Nothing is connected to " + unused.name,
      .words = issues_tokens
                   ? "Nobody signs in. Only boxes with a line to it check tokens."
                   : "It will see no request and no failure. Only boxes with a line to it report.",
      .helps = {},
      .is_warning = true};
  if (!fix.callers.empty()) warning.helps.push_back(std::move(fix));
  return warning;
}

}  // namespace

bool has_out_port(const world::Kind& kind) {
  return !kind.requests.empty() || kind.has_local_store ||
         kind.descriptor.provides.contains(core::Interface::topic);
}

bool only_attaches(const world::Kind& kind) {
  return kind.transport != nullptr || kind.descriptor.is_sidecar;
}

bool is_building_block(const world::Kind& kind) {
  const core::Descriptor& about = kind.descriptor;
  const bool stands_between = !about.provides.empty() && !about.uses.empty();
  return kind.calls_interfaces() || !about.operations.empty() || kind.library != nullptr ||
         kind.transport != nullptr || stands_between;
}

bool can_connect(const world::Kind& from, const world::Kind& to) {
  return world::connection_error({from.name, &from, 1, {}, {}}, {to.name, &to, 1, {}, {}}, {})
      .empty();
}

bool is_callable(const world::Kind& kind) {
  static std::set<const world::Kind*> asked;
  static std::size_t kind_count = 0;  // Families are loaded while the window is open.
  if (const auto& kinds = catalog::kinds(); kinds.size() != kind_count) {
    kind_count = kinds.size();
    for (const auto* to : kinds)
      for (const auto* from : kinds)
        if (from->transport == nullptr && can_connect(*from, *to)) asked.insert(to);
  }
  return asked.count(&kind.unconnected()) > 0;
}

std::vector<Diagnostic> diagnose_system(const world::System& system) {
  std::vector<Diagnostic> troubles;
  const auto& groups = system.groups;
  for (std::size_t from = 0; from < groups.size(); ++from)
    for (const std::size_t to : callees_of(system, from))
      if (const auto why = world::connection_error(groups[from], groups[to], catalog::kinds());
          !why.empty())
        troubles.push_back(connection_diagnostic(system, from, to, why));
  for (std::size_t to = 0; to < groups.size(); ++to)
    for (const auto& awaited : groups[to].kind->awaits) {
      if (has_sender(system, to, awaited) || !groups[to].kind->descriptor.companion.kind.empty())
        continue;
      Diagnostic trouble{
          kNoGroup,
          to,
          groups[to].name + " cannot start alone",
          "The group that sends it " + awaited.name + " messages is missing. Add one.",
          {}};
      for (const world::Kind* const offered : catalog::kinds())
        if (sends_message(*offered, awaited) && can_connect(*offered, *groups[to].kind))
          trouble.helps.push_back({offered, true, "Add " + std::string(offered->descriptor.title)});
      troubles.push_back(std::move(trouble));
    }
  for (std::size_t i = 0; i < groups.size(); ++i)
    if (groups[i].kind->needs_upstream && groups[i].to.empty() &&
        !needs_only_its_companion(groups[i].kind->descriptor))
      troubles.push_back(unconnected_diagnostic(system, i));
  if (troubles.empty()) add_contract_diagnostics(system, troubles);
  return troubles;
}

std::vector<Diagnostic> diagnose_unused(const Draft& draft) {
  std::vector<Diagnostic> warnings;
  for (std::size_t i = 0; i < draft.system.groups.size(); ++i)
    if (draft.system.groups[i].kind->descriptor.is_auxiliary() && !has_callers(draft.system, i))
      warnings.push_back(unused_diagnostic(draft, i));
  return warnings;
}

std::size_t apply_fix(Draft& draft, const Diagnostic& trouble, const Diagnostic::Fix& help) {
  if (help.kind == nullptr) {
    draft.system.groups[trouble.to].settings = help.settings;
    for (const std::size_t caller : help.callers) connect(draft, caller, trouble.to);
    for (const std::string& path : help.paths) add_users_of_path(draft, trouble.to, path);
    update_wiring(draft);
    return trouble.to;
  }
  const BoxPosition beside = draft.spots[trouble.to];
  const float column = kBoxSize.x + 72;
  const bool alone = trouble.from == kNoGroup;
  const std::size_t added = add_group(draft, *help.kind,
                                      {beside.x + (help.calls ? -column
                                                   : alone    ? column
                                                              : 0),
                                       beside.y});
  if (!alone) disconnect(draft, trouble.from, trouble.to);
  if (help.calls) connect(draft, added, trouble.to);
  else connect(draft, alone ? trouble.to : trouble.from, added);
  if (alone || !help.calls || has_connections(draft.system, trouble.from)) return added;
  // The new group replaces it: unconnected, it would keep the system from running.
  remove_group(draft, trouble.from);
  return added - 1;
}

}  // namespace window
