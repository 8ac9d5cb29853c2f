// A lab file's `system` block: TOML that describes the nodes, their connections, links and disks,
// and the limits for real clients (`[gateway]`, world::GatewayLimits).
//
//   [link]
//   delay = "4ms"
//   jitter = "1ms"
//   bandwidth = "1MiB"
//
//   [disk]
//   sync = "1ms"
//   files = false
//
//   [[group]]
//   name = "servers"
//   kind = "raft"
//   count = 5
//   to = ["other group"]
//   settings = { election_timeout = "150ms..300ms", pre_vote = true }
//
//   [[group]]
//   name = "orders"
//   kind = "service"
//   on.checkout = ["work 3ms", "payment.charge", "db.put order:{id}"]
//
//   [[connection]]
//   from = "orders"
//   to = "payment"
//   settings = { timeout = "300ms", retry.attempts = 2 }
//
// With `shards = 4`, a store is four independent groups of `count` nodes each.
// `delay` may also be a distribution, sampled for each message: delay = "pareto(1ms,2.5)"
// (mechanisms/core/timing/distribution.h).
#pragma once
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/system.h"
#include "mechanisms/core/abbreviate.h"

namespace guide {

// An invalid lab file, with the line number if there is one. The message stays short, however much
// of the file it quotes.
struct BadLab : std::runtime_error {
  explicit BadLab(const std::string& why) : std::runtime_error(core::abbreviate(why, 600)) {}
};

// Finds a kind by name, or returns null. `names` lists them all, for error messages.
struct KindResolver {
  std::function<const world::Kind*(std::string_view)> find;
  std::function<std::vector<std::string>()> names;
  // The kinds that an error may suggest instead, if finding all of `names` would cost too much.
  std::function<std::vector<const world::Kind*>()> loaded{};
};

// `first_line`: where the block begins in its file. Throws BadLab.
world::System parse_system_toml(std::string_view toml, const KindResolver& kinds,
                                int first_line = 1);
// The kind of each group, without looking it up. Throws BadLab only for invalid TOML.
std::vector<std::string> read_kind_names(std::string_view toml, int first_line = 1);
std::string format_system_toml(world::System system);

// Applies settings such as `raft.heartbeat=20ms` or `servers.count=7` (by kind or group),
// `link.delay=5ms` or `machine.sync=1ms`; throws BadLab. Conflicts are checked after all have been
// applied.
void apply_settings(world::System& system, const std::vector<std::string>& assignments);

}  // namespace guide
