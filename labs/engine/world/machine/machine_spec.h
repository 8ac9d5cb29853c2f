// The hardware that a node runs on: one of a few named sizes, and whatever a system changes of it.
//
//   machine = "small"                           for all nodes, or for those of one group
//   machine = { size = "large", sync = "2ms" }
#pragma once
#include <array>
#include <string>
#include <string_view>

#include "mechanisms/core/roster.h"
#include "mechanisms/core/settings.h"

namespace world {

// An ideal machine has no limits: only a mechanism's own work takes time on it.
enum class MachineSize : std::uint8_t { ideal, tiny, small, medium, large, huge };
constexpr auto names(MachineSize) {
  return std::array<std::string_view, 6>{"ideal", "tiny", "small", "medium", "large", "huge"};
}

// The defaults are those of a general-purpose instance in a public cloud, in round figures.
struct MachineSpec {
  MachineSize size = MachineSize::medium;  // The one that the other members began with.
  std::uint32_t cores = 8;
  double slowdown = 1;
  double overhead = 1;
  std::uint64_t memory = 32'000'000'000;
  std::uint64_t disk = 1'000'000'000'000;
  core::Distribution sync = std::chrono::microseconds(500);
  core::Distribution page_read = std::chrono::microseconds(200);
  std::uint64_t disk_bandwidth = 500'000'000;
  std::uint64_t network_bandwidth = 1'250'000'000;
  FIELDS(MachineSpec, size, cores, slowdown, overhead, memory, disk, sync, page_read,
         disk_bandwidth, network_bandwidth)
  static constexpr auto kDeclared = std::array{
      core::Setting{"size", "", "", "",
                    "From tiny to huge: 1, 2, 8, 32 or 128 cores. An ideal machine has no limits."},
      core::Setting{"cores", "0", "10000", "cores", "How much it computes at once. 0: no limit."},
      core::Setting{"slowdown", "1", "100000", "times",
                    "How much longer a core takes for anything."},
      core::Setting{"overhead", "0", "10000", "times",
                    "What messages and a store's operations cost, against a real machine."},
      core::Setting{"memory", "0", "1000TB", "bytes",
                    "A store reads the rest of its data from the disk. 0: no limit."},
      core::Setting{"disk", "0", "1000000TB", "bytes",
                    "A node stops when its disk is full. 0: no limit."},
      core::Setting{"sync", "0", "1h", "",
                    "How long a durable write takes. 0: the node does not wait for its disk."},
      core::Setting{"page_read", "0", "1s", "", "How long it takes to read a page from the disk."},
      core::Setting{"disk_bandwidth", "0", "1024GiB", "bytes/s", "Read or written. 0: no limit."},
      core::Setting{"network_bandwidth", "0", "1024GiB", "bytes/s",
                    "In each direction, over all links. 0: no limit."}};

  static MachineSpec of_size(MachineSize size);
  // Returns an error, or an empty string. Setting the size resets everything else.
  std::string set(std::string_view name, std::string_view value);
  // With these valid changes, in order.
  MachineSpec with(const core::SettingValues& changes) const;
  // What must be set in a default machine to get this one.
  core::SettingValues changes() const;

  // In dollars. Storage is paid for by the gigabyte that is used.
  double monthly_price() const { return 13.5 * cores + static_cast<double>(memory) / 1e9; }
};

inline MachineSpec ideal_machine() { return MachineSpec::of_size(MachineSize::ideal); }

}  // namespace world
