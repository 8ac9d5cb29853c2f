// The insides of a coordination server, independent of its consensus protocol.
#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "mechanisms/coordination/service.h"
#include "mechanisms/core/picture.h"

namespace coordination {

struct SessionInsides {
  SessionId session{};
  core::Duration timeout{};
  std::vector<std::string> ephemerals{};
  FIELDS(SessionInsides, session, timeout, ephemerals)
};
struct Insides {
  core::NodeId leader{};
  Index last{}, commit{};
  std::vector<std::uint64_t> epochs{};  // The epochs of the last log entries,
  std::vector<std::string> entries{};   // and their contents.
  std::uint64_t nodes{}, watches{};
  std::uint64_t space{}, of_history{}, quota{};  // Bytes.
  bool no_space{};
  std::vector<SessionInsides> sessions{};  // The first few,
  std::uint64_t more_sessions{};           // and how many more there are.
  std::vector<core::KeyState> newest{};    // The nodes that changed last.
  FIELDS(Insides, leader, last, commit, epochs, entries, nodes, watches, space, of_history, quota,
         no_space, sessions, more_sessions, newest)
};
inline core::Picture picture(const Insides& shown) {
  core::Picture result;
  result.log = core::LogTail{shown.last, shown.commit, shown.epochs, shown.entries};
  result.keys = core::KeysSummary{shown.nodes, shown.newest, ""};
  return result;
}

// Everything except the log.
Insides make_insides(const Service& service);

}  // namespace coordination
