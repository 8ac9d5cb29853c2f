// Turns the boxes and lines of a system into groups that can run together.
#pragma once
#include <functional>
#include <string_view>

#include "labs/engine/world/system.h"

namespace world {

using KindFinder = std::function<const Kind*(std::string_view)>;

bool has_line(const Group& from, const Group& to);

// Whether a line between these groups makes `to` a subscriber of `from`, rather than its callee.
bool is_subscription(const Group& from, const Group& to);

// Whether it is a store or a service whose callers can hash keys over several groups of it.
bool can_be_sharded(const Kind& kind);

// Adds a line for each group that a handler names, and the companion of each group that needs one,
// such as a log's controller. Companions come last, so the other nodes keep their numbers.
void add_implied_parts(System& system, const KindFinder& find_kind);

// What its kind says of it, with its present settings and connections.
core::Contract contract_of(const Group& group);

// Works out what each group offers, and gives each caller a ConnectedKind. It must be called again
// after any change of the system. find_wiring_error() then reports what cannot work.
void connect_groups(System& system);

// After connect_groups(): removes the settings of connections that could not act there.
void remove_ignored_settings(System& system);

// Why a sidecar, a controller of transports or a caller without tokens cannot stand where it does.
std::string position_error(const System& system, const Group& group);

}  // namespace world
