// Gives a design's system the users and the data of its requirements. Its machines and its settings stay as
// they are, since a smaller model would hide every limit that it does not know how to scale.
#pragma once
#include <limits>
#include <set>

#include "labs/analysis/review/design.h"
#include "labs/engine/outcome/outcome.h"

namespace review {

// How often each kind of request is sent, against the system's own load.
struct Pace {
  double factor = 1;
  // Per second. A floor makes rare requests show, and a ceiling makes a long run cheap.
  double floor = 0, ceiling = std::numeric_limits<double>::infinity();

  double applied_to(double rate) const { return std::min(std::max(rate * factor, floor), ceiling); }
};

// Its users are where the requirements say, and keep their shares of the rate. Throws guide::BadLab.
world::System system_under_load(const Design& design, double rate);
// Real users do not share a pool of sessions, so that system has no such limit. A plain run does. This says so
// if the limit would have mattered in that stretch.
std::string gap_in_sessions(const Design& design, const outcome::Outcome& outcome);
// Among themselves, the endpoints that write keep their weights, and so do the others.
void set_write_share(world::Group& users, double share,
                     const std::set<std::string>& also_reads = {});
// A fault does harm while a call is under way. If requests spend most of their time working, it seldom meets one.
void shorten_long_work(world::System& system);
// The stores that have no `data` of their own share the rest of the required data. It may not fit.
world::System system_with_data(const Design& design);

// Of all active users, per second. Those who wait for each answer have no rate.
double offered_rate(const world::System& system);
double offered_rate(const world::Group& users);  // Also while they are off.
// Per second, of each endpoint that these users call. A store has outcome::kReads and kWrites.
std::map<std::string, double> request_rates(const world::Group& users);
core::SettingValues settings_for(const world::Group& users, const Pace& pace);

}  // namespace review
