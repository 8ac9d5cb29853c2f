// How clients with numbered sessions number their operations, so that servers and observers derive
// the same number.
#pragma once
#include <cstdint>

namespace clients {

// A session's id is its client's node, followed by a number in this many bits.
inline constexpr int kSessionBits = 24;
constexpr std::uint64_t client_of(std::uint64_t session) { return session >> kSessionBits; }

// Unique within a run, assuming fewer than 2^24 sessions per client and 2^20 operations per
// session.
constexpr std::uint64_t make_operation_id(std::uint64_t session, std::uint64_t serial) {
  return session << 20 | (serial & 0xfffff);
}

}  // namespace clients
