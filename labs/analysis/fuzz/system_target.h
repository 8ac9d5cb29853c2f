// Any system as a target of the fuzzer. Its users send their own requests, while its other nodes
// crash, pause and are cut off. No invariant may break, it must serve again once everything is
// healed, and the users' history must keep what the system guarantees. Last comes a trial of
// its durability, its publishing, its availability or its business rules (trial.h).
#pragma once
#include <string>
#include <vector>

#include "labs/analysis/fuzz/fuzz.h"

namespace check {

// What the system guarantees to the groups that generate load and call through interfaces.
std::vector<core::Guarantee> user_guarantees(const world::System& system);

// `more`: promises to check although the system does not guarantee them, to see a run that breaks one.
FuzzTarget make_system_target(std::string name, world::System system,
                              std::vector<Promise> more = {});

}  // namespace check
