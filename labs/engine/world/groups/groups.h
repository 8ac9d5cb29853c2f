// Questions about the groups of a system, and small changes to them.
#pragma once
#include <functional>
#include <set>

#include "labs/engine/world/regions/deployment.h"
#include "labs/engine/world/world.h"
#include "mechanisms/interfaces/endpoint/handler.h"

namespace world {

using Nodes = std::vector<core::NodeId>;

// Nobody can buy a machine without limits, so a review takes a medium one in its place, and for any
// single limit that is missing, that of its size.
MachineSpec machine_to_buy(const MachineSpec& machine);

inline bool is_users(const Group& group) { return group.kind->descriptor.generates_load(); }
bool is_active(const Group& group);  // They are users, who send requests by themselves.
inline const core::WorkloadControls& controls_of(const Group& users) {
  return users.kind->descriptor.workload;
}
// Whether that setting of the users gives an endpoint its share.
bool is_weight(const Group& users, std::string_view setting);
bool has_regional_keys(const Group& users);  // Such as eu-west-1/k7.
bool is_cache(const Group& group);
// Whether it is a store or a cache, and does not just pass their requests on.
bool holds_data(const Group& group);
// Whether that endpoint of the users writes anything.
bool is_writing_endpoint(const Group& users, const std::string& endpoint);

const Group& group_of(const System& system, core::NodeId node);
Nodes nodes_of(const System& system, const std::string& group);
Nodes servers_of(const System& system);
std::string selector_of(const World& world,
                        const Nodes& nodes);  // For a command: `S1..S3 C2`
// The stores in which the group's requests end up.
std::set<std::string> stores_behind(const System& system, const Group& group);

// Its default if it is not set; empty or 0 if the kind has no such setting.
std::string setting_of(const Group& group, std::string_view setting);
double number_of(const Group& group, std::string_view setting);
// The mean CPU time of a request, if the kind has workers.
core::Duration service_time(const Group& group);
// Skips the settings that the kind does not take, and returns whether any other has changed.
bool change_settings(Group& group, const core::SettingValues& settings,
                     const std::string& prefix = "");
// The same, from a list as in a descriptor: `n=3 r=2`.
void apply_setting_list(Group& group, std::string_view list, const std::string& prefix = "");
void change_actions(Group& group, const std::function<void(handlers::Action&)>& change);
// Also with the name of its handler, and its position there, from 1.
void change_actions(
    Group& group,
    const std::function<void(handlers::Action&, const std::string&, std::size_t)>& change);
std::string key_of(const handlers::Action& action);  // With its placeholders.

}  // namespace world
