// A descriptor names settings as text. A misspelled one would never match, and so a doubt would go unsaid.
#include <gtest/gtest.h>

#include <algorithm>

#include "labs/engine/catalog/kinds.h"

namespace review {
namespace {

// `entry` is the name of a setting, or a name and a value: `merge=newest`.
bool is_declared(const world::Kind& kind, const std::string& entry) {
  const std::size_t sign = entry.find('=');
  const auto matches = [&](const core::SettingInfo& setting) {
    return setting.name == entry.substr(0, sign) &&
           (sign == entry.npos || setting.choices.empty() ||
            std::ranges::count(setting.choices, entry.substr(sign + 1)) > 0);
  };
  return std::ranges::any_of(kind.settings, matches) ||
         std::ranges::any_of(kind.connection_settings, matches) ||
         (kind.library != nullptr && std::ranges::any_of(kind.library->settings, matches));
}

TEST(Descriptor, NamesOnlySettingsAndValuesThatExist) {
  for (const world::Kind* const kind : catalog::kinds()) {
    const core::DataSettings& data = kind->descriptor.data;
    const core::ConsistencyModes& modes = kind->descriptor.consistency;
    for (const std::string_view list : {data.accounts,
                                        data.balance,
                                        data.max_age,
                                        data.ignores_age,
                                        data.drops_when_full,
                                        data.history,
                                        data.changes,
                                        data.tombstones,
                                        data.write_ids,
                                        data.write_quorum,
                                        data.read_quorum,
                                        data.local_quorum,
                                        data.members,
                                        data.read_repair,
                                        data.background_repair,
                                        data.without_index,
                                        data.snapshots,
                                        data.chain_length,
                                        data.max_bytes,
                                        data.replicas,
                                        data.split_size,
                                        data.cache_bytes,
                                        data.cache_entries,
                                        data.fill_lease,
                                        data.no_fill_lease,
                                        modes.without_snapshots,
                                        modes.write_skew,
                                        modes.split_commits,
                                        modes.stand_ins,
                                        modes.without_causes,
                                        modes.without_counters,
                                        modes.without_sets,
                                        modes.own_writes,
                                        modes.monotonic_reads,
                                        modes.causal,
                                        modes.leader_reads,
                                        modes.siblings,
                                        kind->descriptor.workers.autoscaled,
                                        kind->descriptor.workers.cooldown})
      for (const std::string& entry : core::split_words(list))
        EXPECT_TRUE(is_declared(*kind, entry)) << kind->name << ": " << entry;
  }
}

}  // namespace
}  // namespace review
