// Questions about the groups of a system, and small changes to them.
#pragma once
#include <functional>
#include <set>

#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/world.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace review {

using Nodes = std::vector<core::NodeId>;

// Nobody can buy a machine without limits, so a review takes a medium one in its place.
world::MachineSpec machine_to_buy(const world::MachineSpec& machine);

inline bool is_users(const world::Group& group) { return group.kind->descriptor.generates_load(); }
bool is_active(const world::Group& group);  // They are users, who send requests by themselves.
bool is_cache(const world::Group& group);
// Whether it is a store or a cache, and does not just pass their requests on.
bool holds_data(const world::Group& group);
// Whether that endpoint of the users writes anything.
bool is_writing_endpoint(const world::Group& users, const std::string& endpoint);

const world::Group& group_of(const world::System& system, core::NodeId node);
Nodes nodes_of(const world::System& system, const std::string& group);
Nodes servers_of(const world::System& system);
std::string selector_of(const world::World& world,
                        const Nodes& nodes);  // For a command: `S1..S3 C2`
// The stores in which the group's requests end up.
std::set<std::string> stores_behind(const world::System& system, const world::Group& group);

// Its default if it is not set; empty or 0 if the kind has no such setting.
std::string setting_of(const world::Group& group, std::string_view setting);
double number_of(const world::Group& group, std::string_view setting);
// The mean CPU time of a request, if the kind has workers.
core::Duration service_time(const world::Group& group);
// Skips the settings that the kind does not take, and returns whether any other has changed.
bool change_settings(world::Group& group, const core::SettingValues& settings,
                     const std::string& prefix = "");
void change_actions(world::Group& group, const std::function<void(handlers::Action&)>& change);
std::string key_of(const handlers::Action& action);  // With its placeholders.

}  // namespace review
