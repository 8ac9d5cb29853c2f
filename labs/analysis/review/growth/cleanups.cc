#include "labs/analysis/review/growth/cleanups.h"

#include "labs/analysis/review/growth/growth.h"
#include "labs/analysis/review/wording.h"

namespace review {

std::string gap_in_cleanups(const Design& design) {
  const world::System system = system_before_growth(design);
  const DataUses all = trace_data(system);
  const core::Duration outage = design.assumptions.repair_time;
  for (const DataUse& cleanup : all) {
    if (cleanup.period == core::Duration{} || cleanup.function != core::Function::del ||
        cleanup.store == nullptr || cleanup.origin->count > 1)
      continue;
    world::System without = system;
    std::erase_if(
        std::ranges::find(without.groups, cleanup.origin->name, &world::Group::name)->settings,
        [&](const auto& setting) {
          return setting.first ==
                 std::string(handlers::kSettingPrefix) + cleanup.path.front().request;
        });
    const world::Group& store = *without.find(cleanup.store->name);
    const double room = free_bytes(without, store);
    if (room > 0 &&
        bytes_per_node(without, store, inflows_of(trace_data(without)), seconds(outage)) > room)
      return "But while the only node of " + wording::group(cleanup.origin->name) +
             " is down for " + wording::time(outage) + ", " + wording::group(store.name) +
             " fills up without its cleanup. Give that group a second node, or the store a larger "
             "disk.";
  }
  return "";
}

}  // namespace review
