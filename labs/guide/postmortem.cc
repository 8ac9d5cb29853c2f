#include "labs/guide/postmortem.h"

#include <cmath>

#include "labs/engine/catalog/metric_traits.h"
#include "labs/text/format.h"

namespace guide {

std::multimap<core::Time, std::string> incident_timeline(const Challenge& challenge,
                                                         std::uint64_t seed,
                                                         const IncidentStatus& incident) {
  const Bug& cause = challenge.bugs[bug_for_seed(challenge, seed)];
  std::multimap<core::Time, std::string> entries;
  entries.emplace(core::kStart + cause.faults.front().wait, "Cause: " + cause.text);
  for (std::size_t i = 0; i < incident.alerts.size(); ++i)
    if (const auto fired = incident.alerts[i].fired)
      entries.emplace(*fired, "Alert: " + challenge.alerts[i].goal);
  for (const IncidentStatus::TakenAction& taken : incident.taken)
    entries.emplace(taken.began, "Action: " + challenge.actions[taken.action].label);
  return entries;
}

std::string harm_text(const Condition& harm, double value) {
  if (!catalog::is_in_milliseconds(harm.left.what)) return strings::format_count(std::round(value));
  return strings::format_duration(std::chrono::milliseconds(std::llround(value)));
}

}  // namespace guide
