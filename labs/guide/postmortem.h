// What the window and the command line report about an incident.
#pragma once
#include <map>
#include <string>

#include "labs/guide/challenge_attempt.h"

namespace guide {

// The cause, the alerts that fired and the actions that were taken.
std::multimap<core::Time, std::string> incident_timeline(const Challenge& challenge,
                                                         std::uint64_t seed,
                                                         const IncidentStatus& incident);
// `1,200` or `4.5 s`.
std::string harm_text(const Condition& harm, double value);

}  // namespace guide
