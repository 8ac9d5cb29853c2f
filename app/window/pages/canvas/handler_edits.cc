#include "app/window/pages/canvas/handler_edits.h"

#include <algorithm>

#include "app/window/pages/canvas/draft.h"
#include "labs/output/charts/key_figure.h"
#include "labs/text/strings.h"
#include "mechanisms/interfaces/endpoint/route.h"

namespace window {
namespace {

using core::Function;
using handlers::Action;

std::string handler_setting(const std::string& name) {
  return std::string(handlers::kSettingPrefix) + name;
}

// Calls edit(handler) for each one that the group was given, and stores the result.
template <class Edit>
void edit_given_handlers(world::Group& group, const Edit& edit) {
  for (auto& [setting, text] : group.settings) {
    handlers::Handler steps;
    if (!handlers::without_version(setting).starts_with(handlers::kSettingPrefix) ||
        !handlers::parse_handler(text, steps).empty())
      continue;
    edit(steps);
    std::erase_if(steps, [](const auto& step) { return step.empty(); });
    text = handlers::format_handler(steps);
  }
}

// The same for its routes. One that is left empty is removed.
template <class Edit>
void edit_routes(world::Group& group, const Edit& edit) {
  for (auto& [setting, text] : group.settings) {
    routes::Route route;
    if (!setting.starts_with(routes::kSettingPrefix) || !parse_route(text, route).empty()) continue;
    edit(route);
    text = format_route(route);
  }
  std::erase_if(group.settings, [](const auto& entry) {
    return entry.first.starts_with(routes::kSettingPrefix) && entry.second.empty();
  });
}

void rename_prefix(world::Group& group, const std::string& old_prefix,
                   const std::string& new_prefix) {
  for (auto& [setting, value] : group.settings)
    if (const auto plain = handlers::without_version(setting); plain.starts_with(old_prefix))
      setting.replace(setting.size() - plain.size(), old_prefix.size(), new_prefix);
}

Action make_action(std::string group, std::string_view operation,
                   std::vector<std::string> arguments = {}) {
  return {{.group = std::move(group),
           .operation = std::string(operation),
           .arguments = std::move(arguments)}};
}

std::vector<Action> actions_on(const core::Connection& connection) {
  std::vector<Action> actions;
  const core::Offer& offer = connection.offer;
  for (const std::string& endpoint : offer.endpoints)
    actions.push_back(make_action(connection.group, endpoint));
  if (offer.is_topic())
    actions.push_back(make_action(connection.group, handlers::kPublish,
                                  {offer.topics.empty() ? "events" : offer.topics[0]}));
  if (offer.is_lock())
    actions.push_back(make_action(connection.group, handlers::kAcquire, {"{key}"}));
  for (const Function function : {Function::get, Function::put, Function::add, Function::del})
    if (offer.operations.contains(function))
      actions.push_back(make_action(connection.group, core::name_of(function), {"{key}"}));
  if (offer.is_store() && !offer.is_side_cache)
    actions.push_back(make_action(connection.group, "put", {"row:{id}"}));
  return actions;
}

bool is_store_action(const Action& action) {
  Function function{};
  return action.operation == handlers::kForward ||
         (core::parse(action.operation, function) && core::is_store_function(function));
}

}  // namespace

bool runs_handlers(const world::Kind& kind) {
  return std::ranges::any_of(kind.setting_tables, [](const core::SettingInfo& table) {
    return table.name + "." == handlers::kSettingPrefix;
  });
}

std::vector<NamedHandler> handlers_of(const world::Group& group) {
  std::vector<NamedHandler> found;
  for (const world::SettingValues* values : {&group.settings, &group.contract.default_entries})
    for (const auto& [setting, text] : *values) {
      if (!setting.starts_with(handlers::kSettingPrefix)) continue;
      found.push_back({.name = setting.substr(handlers::kSettingPrefix.size()),
                       .steps = {},
                       .is_default = values != &group.settings});
      handlers::parse_handler(text, found.back().steps);
    }
  std::ranges::sort(found, {}, &NamedHandler::name);
  return found;
}

void set_handler(world::Group& group, const std::string& name, handlers::Handler steps) {
  std::erase_if(steps, [](const auto& step) { return step.empty(); });
  std::erase_if(group.settings,
                [&](const auto& entry) { return entry.first == handler_setting(name); });
  group.settings.emplace_back(handler_setting(name), handlers::format_handler(steps));
}

void remove_handler(world::Group& group, const std::string& name) {
  std::erase_if(group.settings, [&](const auto& entry) {
    return handlers::without_version(entry.first) == handler_setting(name);
  });
}

bool has_routes(const world::Group& group) {
  return !group.kind->descriptor.is_sidecar &&
         std::ranges::any_of(group.contract.default_entries, [](const auto& entry) {
           return entry.first.starts_with(routes::kSettingPrefix);
         });
}

std::vector<std::string> route_targets(const world::Group& group) {
  std::vector<std::string> targets;
  for (const core::Connection& connection : group.connections)
    if (const core::Offer& offer = connection.offer;
        !offer.endpoints.empty() || offer.is_store() || offer.is_topic())
      targets.push_back(connection.group);
  return targets;
}

std::string add_route(world::Group& group, const std::string& target) {
  const std::string prefix(routes::kSettingPrefix);
  const auto is_taken = [&](const std::string& name) {
    return find_setting_override(group.settings, prefix + name) != nullptr ||
           find_setting_override(group.contract.default_entries, prefix + name) != nullptr;
  };
  std::string name = target;
  for (int number = 2; is_taken(name); ++number) name = target + "-" + std::to_string(number);
  group.settings.emplace_back(prefix + name,
                              routes::format_route({.group = target, .path = "/" + name}));
  return "/" + name;
}

void rename_in_settings(world::Group& group, const std::string& old_name,
                        const std::string& new_name) {
  rename_prefix(group, world::connection_prefix(old_name), world::connection_prefix(new_name));
  rename_prefix(group, handler_setting(old_name + "."), handler_setting(new_name + "."));
  const auto rename = [&](std::string& name) {
    if (name == old_name) name = new_name;
  };
  edit_routes(group, [&](routes::Route& route) {
    rename(route.group);
    rename(route.mirror);
  });
  edit_given_handlers(group, [&](handlers::Handler& steps) {
    for (auto& step : steps)
      for (Action& action : step) {
        rename(action.group);
        rename(action.via);
        if (action.undo) rename(action.undo->group);
      }
  });
}

void forget_in_settings(world::Group& group, const std::string& other, bool messages) {
  std::erase_if(group.settings, [&](const auto& entry) {
    return entry.first.starts_with(world::connection_prefix(other)) ||
           (messages &&
            handlers::without_version(entry.first).starts_with(handler_setting(other + ".")));
  });
  if (messages) return;
  edit_routes(group, [&](routes::Route& route) {
    if (route.mirror == other) route.mirror.clear();
    if (route.group == other) route = {};
  });
  edit_given_handlers(group, [&](handlers::Handler& steps) {
    for (auto& step : steps) {
      std::erase_if(step, [&](const Action& action) { return action.group == other; });
      for (Action& action : step) {
        if (action.via == other) action.via.clear();
        if (action.undo && action.undo->group == other) action.undo.reset();
      }
    }
  });
}

std::vector<Action> suggested_actions(const world::Group& group) {
  std::vector<Action> actions;
  for (const bool used : {false, true})
    for (const core::Connection& connection : group.connections) {
      const bool is_used = std::ranges::count(group.contract.references, connection.group,
                                              &core::Contract::Reference::group) > 0;
      if (!connection.calls || is_used != used) continue;
      for (Action& action : actions_on(connection)) actions.push_back(std::move(action));
    }
  actions.push_back(make_action("", handlers::kWork, {"5ms"}));
  return actions;
}

std::vector<ActionVariant> variants_of(const world::Group& group, const Action& action) {
  std::vector<ActionVariant> variants;
  const auto variant = [&](std::string label) -> Action& {
    return variants.emplace_back(ActionVariant{std::move(label), action}).action;
  };
  if (action.needs_core()) variant("Wait instead, without a core").operation = handlers::kWait;
  else if (action.is_work()) variant("Work instead, on a core").operation = handlers::kWork;
  if (action.is_work()) return variants;
  if (action.fallback) variant("Make it required").fallback.reset();
  else variant("Make it optional").fallback = "none";
  if (!action.via.empty()) variant("Not through " + action.via).via.clear();
  else if (action.operation == handlers::kPublish)
    variant("Through an outbox").via = handlers::kOutbox;
  if (action.undo) variant("Do not undo it").undo.reset();
  const bool has_cacheable_endpoints =
      !action.scatters &&
      std::ranges::any_of(group.connections, [&](const core::Connection& callee) {
        const core::Offer& offer = callee.offer;
        return callee.group == action.group && !offer.cacheable_endpoints.empty() &&
               offer.is_read_only(action.operation) == offer.is_cacheable(action.operation);
      });
  for (const core::Connection& connection : group.connections) {
    if (connection.offer.is_side_cache && connection.group != action.group && action.via.empty() &&
        (is_store_action(action) || has_cacheable_endpoints))
      variant("Through " + connection.group).via = connection.group;
    if (connection.group != action.group || action.undo) continue;
    if (action.scatters) variant("Only on the key's shard").scatters = false;
    else if (connection.offer.shards > 1 && connection.offer.has_endpoint(action.operation) &&
             action.via.empty())
      variant("On every shard").scatters = true;
    if (action.scatters) continue;
    for (const std::string& endpoint : connection.offer.endpoints)
      if (endpoint != action.operation)
        variant("On failure, undo with " + endpoint).undo =
            make_action(action.group, endpoint, action.arguments);
    if (action.operation == "put" && !action.arguments.empty())
      variant("On failure, delete it").undo =
          make_action(action.group, "delete", {action.arguments[0]});
  }
  return variants;
}

std::string describe_action(const Action& action) {
  const std::string first = action.arguments.empty() ? "{key}" : action.arguments[0];
  const std::string &operation = action.operation, &group = action.group;
  if (core::Duration time{}; action.is_work())
    return (action.needs_core() ? "Work for " : "Wait for ") +
           (core::parse(first, time) ? charts::figure_text(core::to_ms(time), "ms") : first);
  if (operation == handlers::kForward) return "Pass it on to " + group;
  if (operation == handlers::kPublish) return "Publish to " + group + ": " + first;
  if (operation == handlers::kAcquire) return "Lock " + first + " at " + group;
  if (operation == "get") return "Read " + first + " from " + group;
  if (operation == "put") return "Write " + first + " to " + group;
  if (operation == "txn") return "Run a transaction in " + group;
  if (!is_store_action(action)) return "Call " + group + ": " + operation;
  return strings::capitalize(operation) +
         (operation == "delete" || operation == "create" ? " " : " to ") + first + " in " + group;
}

std::string describe_options(const Action& action) {
  std::vector<std::string> options;
  if (action.each) options.emplace_back("for each item");
  if (action.scatters) options.emplace_back("on every shard");
  if (!action.via.empty())
    options.push_back("through " + (action.via == handlers::kOutbox ? "an outbox" : action.via));
  if (action.fenced) options.emplace_back("fenced");
  if (action.above) options.push_back("if above " + std::to_string(*action.above));
  if (action.up_to) options.push_back("if at most " + std::to_string(*action.up_to));
  if (!action.when.empty()) options.push_back("if " + action.when);
  if (!action.unless.empty()) options.push_back("unless " + action.unless);
  if (action.limit) options.push_back("reject above " + std::to_string(*action.limit));
  if (action.merge) options.push_back("merge by " + std::string(core::name_of(action.merge->rule)));
  if (action.fallback) options.emplace_back("optional");
  if (action.undo) options.push_back("undo with " + action.undo->operation);
  return strings::join(options, " \u00b7 ");
}

}  // namespace window
