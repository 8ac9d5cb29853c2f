// What a node's work costs the machine that the world gives it (labs/engine/world/machine/).
//
// The world charges for each message, byte, page and sync by itself, at the rates in the kind's
// descriptor. A mechanism adds only what is its own: see Step::work(), compute() and read_pages().
#pragma once
#include <array>
#include <cstdint>
#include <string_view>

#include "mechanisms/core/time.h"

namespace core {

// What can be full. The workers and a subscriber's inbox are limits of the mechanism, and the others belong
// to its machine.
enum class Resource : std::uint8_t { workers, cpu, disk, network, inbox };
constexpr auto names(Resource) {
  return std::array<std::string_view, 5>{"workers", "CPU", "disk", "network", "inbox"};
}
inline constexpr std::size_t kResourceCount = names(Resource{}).size();

// CPU time. `tests/bench/run costs` compares the rates below with the real programs.
struct Costs {
  Duration message = std::chrono::microseconds(3);  // To send one, or to receive it.
  Duration request{};  // On top of that, for a message that begins a call: see CallIds.
  Duration change{};   // To change a key of its own copy: see Step::report_stored().
};

// PostgreSQL: a prepared statement that reads or updates a row by its primary key.
inline constexpr Costs kDatabaseCosts{.request = std::chrono::microseconds(44),
                                      .change = std::chrono::microseconds(90)};
// etcd: a linearizable read or a write, through gRPC.
inline constexpr Costs kConsensusCosts{.request = std::chrono::microseconds(150),
                                       .change = std::chrono::microseconds(40)};
// Not measured. A broker is taken to do about as much for a request as a proxy.
inline constexpr Costs kBrokerCosts{.request = std::chrono::microseconds(20)};

// What one step has done besides sending and writing.
struct Effort {
  std::uint32_t requests = 0, changes = 0;
  std::uint64_t pages = 0, read_bytes = 0;  // From the disk: scattered, and in a row.
  std::uint64_t background_bytes = 0;       // Of its writes. The node does not wait for these.
  Duration cpu{};                           // The mechanism's own.
  friend bool operator==(const Effort&, const Effort&) = default;
};

}  // namespace core
