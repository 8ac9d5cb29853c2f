// The data of a coordination service: a tree of small versioned nodes, as in ZooKeeper (Hunt, Konar, Junqueira and Reed:
// ZooKeeper, Wait-free Coordination for Internet-scale Systems, 2010, section 2.2). Several changes can be applied atomically. As
// in etcd, old versions stay readable and use space until the history is compacted.
//
// Every change has the index of its command in the agreed order, so all copies of the tree are identical.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/time.h"

namespace coordination {

using consensus::Index;
using SessionId = std::uint64_t;  // 0: none.

enum class Status : std::uint8_t {
  ok,
  no_node,
  exists,
  bad_version,  // The node's version or value is not the expected one.
  not_empty,
  under_ephemeral,  // Ephemeral nodes have no children.
  bad_path,
  rolled_back,  // Another change in the same request failed.
  no_space,     // The quota is exhausted: only deletes are allowed until the history is compacted and the alarm disarmed.
  compacted,    // The history does not reach back that far.
  // For requests:
  expired,     // The session has ended. Its ephemeral nodes are gone.
  unattached,  // This server does not know the connection: say hello first.
  behind,      // This server has not caught up with what the client has already seen.
  denied,      // Wrong secret.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 14>{"ok",       "no_node",     "exists",   "bad_version", "not_empty", "under_ephemeral",
                                          "bad_path", "rolled_back", "no_space", "compacted",   "expired",   "unattached",
                                          "behind",   "denied"};
}

struct Stat {
  Index created{}, modified{}, children_modified{};
  std::uint64_t version{}, children_version{};  // How often the data and the list of children have changed.
  SessionId owner{};                            // For an ephemeral node.
  core::Time created_at{}, modified_at{};       // By the leader's clock.
  std::uint64_t bytes{}, children{};
  std::uint64_t came{};  // Children ever created under it: the next sequential number.
  bool null{};           // ZooKeeper tells null from empty data.
  FIELDS(Stat, created, modified, children_modified, version, children_version, owner, created_at, modified_at, bytes, children,
         came, null)
};

enum class Verb : std::uint8_t {
  create,
  set,      // The node must exist.
  put,      // Creates the node and any missing ancestors.
  remove,   // The node must have no children.
  check,    // Changes nothing: the node must exist, with this version.
  compare,  // Changes nothing: the node must exist, with this data.
};
constexpr auto names(Verb) { return std::array<std::string_view, 6>{"create", "set", "put", "remove", "check", "compare"}; }

inline constexpr std::int64_t kAnyVersion = -1;
struct Change {
  Verb verb{};
  std::string path{}, data{};
  std::int64_t version = kAnyVersion;  // For set, remove and check.
  bool ephemeral{}, sequential{};      // For create. Sequential: an increasing number is appended to the path.
  bool null{};                         // For create and set: there is no data, not even an empty string.
  FIELDS(Change, verb, path, data, version, ephemeral, sequential, null)
};
struct Done {
  Status status{};
  std::string path{};  // Including the appended number.
  Stat stat{};
  FIELDS(Done, status, path, stat)
};

// What happened to a node, as reported to watchers.
enum class Happening : std::uint8_t { created, removed, changed, children };
constexpr auto names(Happening) { return std::array<std::string_view, 4>{"created", "removed", "changed", "children"}; }
struct Happened {
  Happening what{};
  std::string path{};
  FIELDS(Happened, what, path)
};

// `/a/b`: no empty name, no `.` or `..`, no control characters. `/` is the root.
bool is_path(std::string_view path);
std::string parent_of(std::string_view path);  // Empty for the root.
std::string_view name_in(std::string_view path);

class Tree {
 public:
  static constexpr std::size_t kMostPath = 1024, kMostData = 1u << 20;
  static constexpr std::size_t kLatest = 6;
  static constexpr std::uint64_t kNodeBytes = 64;  // In addition to its path and data.

  struct Node {
    std::string data;
    Stat stat;
    std::set<std::string> children;
    FIELDS(Node, data, stat, children)
  };
  struct Made {
    std::vector<Done> done;  // One for each change.
    std::vector<Happened> happened;
    bool ok() const { return done.empty() || done.back().status == Status::ok; }
  };

  Tree();
  // Atomic. `room`: the number of bytes that may be used; a request that needs more is rejected.
  Made apply(const std::vector<Change>& changes, Index index, core::Time at, SessionId session, std::uint64_t room);
  // Removes the ephemeral nodes of a session that has ended.
  std::vector<Happened> remove_all_of(SessionId session, Index index);
  // Discards versions from before this index.
  void compact(Index before);

  const Node* find(const std::string& path) const;
  // The node as of that index. Empty if it did not exist.
  std::optional<std::string> at(const std::string& path, Index index) const;
  Index compacted() const { return compacted_; }
  std::uint64_t used() const { return live_ + old_bytes_; }  // Bytes, history included.
  std::uint64_t history_bytes() const { return old_bytes_; }
  std::size_t size() const { return nodes_.size(); }
  const std::vector<std::string>& latest() const { return latest_; }  // The most recently changed paths, newest first.
  const std::map<std::string, Node>& nodes() const { return nodes_; }
  const std::map<SessionId, std::set<std::string>>& ephemerals() const { return ephemerals_; }

  FIELDS(Tree, nodes_, ephemerals_, old_, latest_, live_, old_bytes_, compacted_)

 private:
  // What a node held from `since` until it was replaced.
  struct Old {
    std::string path, data;
    Index since{}, until{};
    FIELDS(Old, path, data, since, until)
  };
  // A request in progress: what it has changed, and the previous values.
  struct Attempt {
    Index index = 0;
    core::Time at{};
    SessionId session = 0;
    std::uint64_t room = 0;
    std::map<std::string, std::optional<Node>> before{};
    std::vector<Happened> happened{};
  };

  Done make(Attempt& attempt, const Change& change);
  Status may_create(const Attempt& attempt, const std::string& path, const Change& change) const;
  bool has_room(const Attempt& attempt, const std::string& path, const std::string& data) const;
  void create(Attempt& attempt, const std::string& path, const std::string& data, SessionId owner);
  void set(Attempt& attempt, const std::string& path, const std::string& data);
  void remove(Attempt& attempt, const std::string& path);
  void children_changed(Attempt& attempt, const std::string& parent);
  void keep_old(const std::string& path, const Node& node, Index now);
  // Stores or removes a node, and updates the totals and the sessions' ephemeral nodes.
  void place(const std::string& path, std::optional<Node> node);

  std::map<std::string, Node> nodes_;
  std::map<SessionId, std::set<std::string>> ephemerals_;
  std::vector<Old> old_{};  // In the order in which they were replaced.
  std::vector<std::string> latest_{};
  std::uint64_t live_ = 0, old_bytes_ = 0;
  Index compacted_ = 0;
};

}  // namespace coordination
