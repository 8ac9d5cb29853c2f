// Changes to the handlers and routes of a draft, and the steps to offer. No drawing here.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/world/system.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace window {

struct NamedHandler {
  std::string name;
  handlers::Handler steps;
  bool is_default = false;  // The service has it without being told.
};

bool runs_handlers(const world::Kind& kind);
std::vector<NamedHandler> handlers_of(const world::Group& group);
// Empty steps are left out.
void set_handler(world::Group& group, const std::string& name, handlers::Handler steps);
void remove_handler(world::Group& group, const std::string& name);

bool has_routes(const world::Group& group);
// The groups that a route could lead to.
std::vector<std::string> route_targets(const world::Group& group);
// Adds a route that takes a path of its own, such as `/orders`, to the target. Returns the path.
std::string add_route(world::Group& group, const std::string& target);

// Updates what a group's handlers, routes and connection settings say about another group.
void rename_in_settings(world::Group& group, const std::string& old_name,
                        const std::string& new_name);
// Removes the steps that call it; with `messages`, instead the handlers of its messages.
void forget_in_settings(world::Group& group, const std::string& other, bool messages);

// What the service could do with the groups that it is connected to; those that it does not use yet
// come first.
std::vector<handlers::Action> suggested_actions(const world::Group& group);
// The same action with one option added or removed, for each option that could apply.
struct ActionVariant {
  std::string label;
  handlers::Action action;
};
std::vector<ActionVariant> variants_of(const world::Group& group, const handlers::Action& action);

// `Call payment: charge`
std::string describe_action(const handlers::Action& action);
// `through cache, optional`; empty if it has no options.
std::string describe_options(const handlers::Action& action);

}  // namespace window
