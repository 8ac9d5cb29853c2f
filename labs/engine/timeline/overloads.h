// Overloads as faults: the additional load that a command gives, and what it is aimed at.
//
//   send users-1 surge 800 k07 on orders/2
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/timeline/timeline.h"

namespace timeline {

struct Overload {
  std::string client;    // A node or a group, as the command names it.
  double rate = 0;       // Additional requests per second; 0: the command ends an overload.
  std::string requests;  // The words that say which requests: `put k07`.
  // Nodes or groups. Empty if the command names none.
  std::vector<std::string> targets;
  std::optional<std::uint64_t> shard;  // Within the only target.

  std::string command() const;
};

// Nullopt for any other command.
std::optional<Overload> parse_overload(std::string_view command);
// Those that have begun and not ended. A client has at most one, which ends if the client crashes.
std::vector<Overload> overloads_at(const Timeline& line, core::Time at);

}  // namespace timeline
