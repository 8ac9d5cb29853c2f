#include "app/window/pages/canvas/diagnostics.h"

#include <algorithm>
#include <set>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/wiring.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr std::size_t kMaxHelps = 2;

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
    if (trouble.helps.empty() &&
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
          self_contained == (!offered->needs_upstream && offered->awaits.empty()))
        trouble.helps.push_back({offered, false, "Add " + std::string(offered->descriptor.title)});
  return trouble;
}

// The topics that a group could subscribe to, if that is all it lacks.
std::vector<Diagnostic::Fix> missing_inputs(const world::System& system, std::size_t which) {
  std::vector<Diagnostic::Fix> helps;
  for (const world::Kind* const offered : catalog::kinds()) {
    const world::Group input{"(input)", offered, 1, {system.groups[which].name}, {}};
    if (helps.size() == kMaxHelps || !world::is_subscription(input, system.groups[which])) continue;
    world::System trial = system;
    trial.groups.push_back(input);
    world::connect_groups(trial);
    if (trial.groups[which].contract.error.empty())
      helps.push_back({offered, true, "Add " + std::string(offered->descriptor.title)});
  }
  return helps;
}

// A mistake in a callee makes its callers fail too, so only it is reported.
void add_contract_diagnostics(const world::System& system, std::vector<Diagnostic>& troubles) {
  for (std::size_t i = 0; i < system.groups.size(); ++i) {
    const world::Group& group = system.groups[i];
    const auto is_sound = [&](const core::Connection& connection) {
      return system.find(connection.group)->contract.error.empty();
    };
    if (!group.contract.error.empty() && std::ranges::all_of(group.connections, is_sound))
      troubles.push_back({.to = i,
                          .title = group.name + " cannot work like this",
                          .words = simplify_message(group.contract.error),
                          .helps = missing_inputs(system, i)});
  }
}

}  // namespace

bool has_out_port(const world::Kind& kind) {
  return !kind.requests.empty() || kind.descriptor.provides.contains(core::Interface::topic);
}

bool is_building_block(const world::Kind& kind) {
  const core::Descriptor& about = kind.descriptor;
  const bool stands_between = !about.provides.empty() && !about.uses.empty();
  return kind.calls_interfaces() || !about.operations.empty() || kind.library != nullptr ||
         stands_between;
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
        if (can_connect(*from, *to)) asked.insert(to);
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
        !groups[i].kind->descriptor.companion.is_called)
      troubles.push_back(unconnected_diagnostic(system, i));
  if (troubles.empty()) add_contract_diagnostics(system, troubles);
  return troubles;
}

std::size_t apply_fix(Draft& draft, const Diagnostic& trouble, const Diagnostic::Fix& help) {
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
