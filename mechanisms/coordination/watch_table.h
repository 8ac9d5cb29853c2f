// Which clients watch which nodes. A watch is one-shot: after it fires, the client must set it
// again. Each server holds the watches of its connected clients, and a client registers them again
// when it changes servers.
#pragma once
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/coordination/tree.h"

namespace coordination {

enum class WatchType : std::uint8_t {
  data,  // Created, changed or removed.
  children,
};
constexpr auto names(WatchType) { return std::array<std::string_view, 2>{"data", "children"}; }

struct Watch {
  WatchType aspect{};
  std::string path{};
  bool there{};  // The node existed when the watch was set.
  FIELDS(Watch, aspect, path, there)
};
inline bool watch_matches(const Watch& watch, const NodeEvent& happened) {
  if (watch.path != happened.path) return false;
  if (happened.what == EventType::removed) return true;
  return (watch.aspect == WatchType::children) == (happened.what == EventType::children);
}

class WatchTable {
 public:
  void add(SessionId session, WatchType aspect, const std::string& path) {
    watches_[{path, aspect}].insert(session);
  }
  void remove_session(SessionId session);
  // Returns the watchers to notify, and removes their watches.
  std::set<SessionId> trigger(const NodeEvent& happened);
  std::size_t size() const;
  friend bool operator==(const WatchTable&, const WatchTable&) = default;

 private:
  std::map<std::pair<std::string, WatchType>, std::set<SessionId>> watches_;
};

// What happened to a node since that index, for a client that has changed servers. Empty if the
// watched state is unchanged.
std::vector<NodeEvent> missed_events(const Tree& tree, const Watch& watch, Index since);

}  // namespace coordination
