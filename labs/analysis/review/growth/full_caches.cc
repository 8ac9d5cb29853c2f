#include "labs/analysis/review/growth/full_caches.h"

#include <cmath>

#include "labs/analysis/review/runs/inflows.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace review {
namespace {

bool passes(const DataUse& read, const world::Group& cache) {
  return read.reads() && (read.is_cached || read.service->name == cache.name ||
                          read.action.via == cache.name || read.action.group == cache.name);
}

// One key for all requests, such as a version number, which some step changes.
bool is_edition(const DataUses& uses, const DataUse& read) {
  return !mentions(read.key, "{") && std::ranges::any_of(uses, [&](const DataUse& write) {
    return write.writes() && write.meets(read);
  });
}

// The keys that are in use at one time. 0 if they stay the same for ever.
double keys_of_one_edition(const DataUses& uses, const world::Group& cache) {
  std::map<std::string, double> keys;  // By pattern.
  bool has_editions = false;
  for (const DataUse& use : uses) {
    if (use.action.via != cache.name && use.store != &cache) continue;
    const bool names_edition =
        mentions(use.key, "{result}") && use.source && is_edition(uses, uses[*use.source]);
    has_editions |= names_edition || mentions(use.key, "{second}");
    keys[use.key] = variants_of(
        names_edition ? strings::replace_all(use.key, "{result}", "") : use.key, *use.origin);
  }
  double sum = 0;
  for (const auto& [pattern, count] : keys) sum += count;
  return has_editions ? sum : 0;
}

}  // namespace

std::string crowd_caches(const Design& design, const LoadResult& usual, world::System& system) {
  const world::System loaded = system_under_load(design, design.requirements.load);
  const DataUses uses = trace_data(loaded, usual.actions);
  const Inflows inflows = inflows_with_peak(uses, /*key_share=*/0, design.requirements);
  std::string gap;
  for (world::Group& cache : system.groups) {
    const core::DataSettings& names = cache.kind->descriptor.data;
    if (!cache.contract.has_cache || names.cache_bytes.empty()) continue;
    double size = 0, total = 0;
    for (const DataUse& read : uses) {
      if (!passes(read, cache)) continue;
      size = std::max(size, grown_bytes(uses, inflows, read, usual.key_skew.same_key_chance));
      if (!read.has_new_keys())
        total += grown_bytes(uses, inflows, read, 0) * variants_of(read.key, *read.origin);
    }
    const double limit = number_of(cache, names.cache_bytes),
                 entries = number_of(cache, names.cache_entries);
    const double room =
        limit > 0 ? limit : static_cast<double>(loaded.machine_of(*loaded.find(cache.name)).memory);
    if (room <= 1 || total <= room || (entries > 0 && entries * size < 1.1 * room)) continue;
    const auto fitting = static_cast<std::uint64_t>(room / size);
    // No entries would mean no limit, so a cache in which nothing fits gets a single byte.
    if (fitting == 0) change_settings(cache, {{std::string(names.cache_bytes), "1"}});
    else change_settings(cache, {{std::string(names.cache_entries), std::to_string(fitting)}});
    gap = "But values grow to " + strings::format_bytes(size) + " in a week. Each node of " +
          wording::group(cache.name) + " then has room for " +
          strings::format_integer(fitting, "value") +
          ", and this is no longer met. Give it more room, or keep the values short.";
  }
  return gap;
}

std::string fill_caches(const Design& design, world::System& system) {
  constexpr double kEditions = 3;
  const DataUses uses = trace_data(design.system);
  std::string gap;
  for (world::Group& cache : system.groups) {
    const std::string setting(cache.kind->descriptor.data.cache_entries);
    if (!cache.contract.has_cache || setting.empty()) continue;
    const double few = kEditions * keys_of_one_edition(uses, *design.system.find(cache.name));
    if (few == 0 || few >= number_of(cache, setting)) continue;
    const std::string entries = std::to_string(std::llround(few));
    change_settings(cache, {{setting, entries}});
    gap = "But keys that are no longer read will fill " + wording::group(cache.name) +
          ", and then this is no longer met. Set " + wording::group(cache.name + "." + setting) +
          " to " + entries + " to see why, and try another policy or a shorter TTL.";
  }
  return gap;
}

}  // namespace review
