// The data of a coordination service: a tree of small versioned nodes, as in ZooKeeper (Hunt,
// Konar, Junqueira and Reed: ZooKeeper, Wait-free Coordination for Internet-scale Systems, 2010,
// section 2.2). Several changes can be applied atomically. As in etcd, old versions stay readable
// and use space until the history is compacted.
//
// Every change has the index of its command in the agreed order, so all copies of the tree are
// identical.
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
#include "mechanisms/core/local_store/initial_data.h"
#include "mechanisms/core/local_store/outbox.h"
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
  // The quota is exhausted: only deletes are allowed until the history is compacted and the alarm
  // disarmed.
  no_space,
  compacted,  // The history does not reach back that far.
  // For requests:
  expired,     // The session has ended. Its ephemeral nodes are gone.
  unattached,  // This server does not know the connection: say hello first.
  behind,      // This server has not caught up with what the client has already seen.
  denied,      // Wrong secret.
};
constexpr auto names(Status) {
  return std::array<std::string_view, 14>{"ok",        "no_node",         "exists",   "bad_version",
                                          "not_empty", "under_ephemeral", "bad_path", "rolled_back",
                                          "no_space",  "compacted",       "expired",  "unattached",
                                          "behind",    "denied"};
}

struct Stat {
  Index created{}, modified{}, children_modified{};
  // How often the data and the list of children have changed.
  std::uint64_t version{}, children_version{};
  SessionId owner{};                       // For an ephemeral node.
  core::Time created_at{}, modified_at{};  // By the leader's clock.
  std::uint64_t bytes{}, children{};
  std::uint64_t came{};  // Children ever created under it: the next sequential number.
  bool null{};           // ZooKeeper tells null from empty data.
  FIELDS(Stat, created, modified, children_modified, version, children_version, owner, created_at,
         modified_at, bytes, children, came, null)
};

enum class ChangeType : std::uint8_t {
  create,
  set,      // The node must exist.
  put,      // Creates the node and any missing ancestors.
  remove,   // The node must have no children.
  check,    // Changes nothing: the node must exist, with this version.
  compare,  // Changes nothing: the node must exist, with this data.
};
constexpr auto names(ChangeType) {
  return std::array<std::string_view, 6>{"create", "set", "put", "remove", "check", "compare"};
}

inline constexpr std::int64_t kAnyVersion = -1;
struct Change {
  ChangeType verb{};
  std::string path{}, data{};
  std::int64_t version = kAnyVersion;  // For set, remove and check.
  // For create. Sequential: an increasing number is appended to the path.
  bool ephemeral{}, sequential{};
  bool null{};               // For create and set: there is no data, not even an empty string.
  storage::Outbox outbox{};  // Of a request, only its last change has them.
  FIELDS(Change, verb, path, data, version, ephemeral, sequential, null, outbox)
};
struct ChangeResult {
  Status status{};
  std::string path{};  // Including the appended number.
  Stat stat{};
  FIELDS(ChangeResult, status, path, stat)
};

// What happened to a node, as reported to watchers.
enum class EventType : std::uint8_t { created, removed, changed, children };
constexpr auto names(EventType) {
  return std::array<std::string_view, 4>{"created", "removed", "changed", "children"};
}
struct NodeEvent {
  EventType what{};
  std::string path{};
  FIELDS(NodeEvent, what, path)
};

// `/a/b`: no empty name, no `.` or `..`, no control characters. `/` is the root.
bool is_valid_path(std::string_view path);
std::string parent_of(std::string_view path);  // Empty for the root.
std::string_view base_name(std::string_view path);

class Tree {
 public:
  static constexpr std::size_t kMaxPath = 1024, kMaxData = 1u << 20;
  static constexpr std::size_t kLatest = 6;
  static constexpr std::uint64_t kNodeBytes = 64;  // In addition to its path and data.

  struct Node {
    std::string data;
    Stat stat;
    std::set<std::string> children;
    FIELDS(Node, data, stat, children)
  };
  struct TransactionResult {
    std::vector<ChangeResult> done;  // One for each change.
    std::vector<NodeEvent> happened;
    bool ok() const { return done.empty() || done.back().status == Status::ok; }
  };

  explicit Tree(storage::InitialData initial = {});
  // Atomic. `room`: the number of bytes that may be used; a request that needs more is rejected.
  TransactionResult apply(const std::vector<Change>& changes, Index index, core::Time at,
                          SessionId session, std::uint64_t room);
  // Removes the ephemeral nodes of a session that has ended.
  std::vector<NodeEvent> remove_ephemerals(SessionId session, Index index);
  // Discards versions from before this index.
  void compact(Index before);

  const Node* find(const std::string& path) const;
  // An initial key (keys.h) is not a node until a change touches it. Until then, this has its data.
  const std::string* find_initial(const std::string& path) const;
  const storage::InitialData& initial_data() const { return initial_data_; }
  const std::set<std::string>& touched_initial_paths() const { return touched_; }
  // The node as of that index. Empty if it did not exist.
  std::optional<std::string> data_as_of(const std::string& path, Index index) const;
  Index compacted() const { return compacted_; }
  std::uint64_t used_bytes() const { return live_ + old_bytes_; }  // Bytes, history included.
  std::uint64_t history_bytes() const { return old_bytes_; }
  std::size_t size() const { return nodes_.size(); }
  // The most recently changed paths, newest first.
  const std::vector<std::string>& recent_paths() const { return latest_; }
  const std::map<std::string, Node>& nodes() const { return nodes_; }
  const std::map<SessionId, std::set<std::string>>& ephemerals() const { return ephemerals_; }

  FIELDS(Tree, nodes_, ephemerals_, old_, latest_, live_, old_bytes_, compacted_, initial_data_,
         touched_)

 private:
  // What a node held from `since` until it was replaced.
  struct OldVersion {
    std::string path, data;
    Index since{}, until{};
    FIELDS(OldVersion, path, data, since, until)
  };
  // A request in progress: what it has changed, and the previous values.
  struct PendingTransaction {
    Index index = 0;
    core::Time at{};
    SessionId session = 0;
    std::uint64_t room = 0;
    std::map<std::string, std::optional<Node>> before{};
    std::vector<NodeEvent> happened{};
  };

  void touch_initial(const std::string& path);
  ChangeResult apply_change(PendingTransaction& attempt, const Change& change);
  Status check_create(const PendingTransaction& attempt, const std::string& path,
                      const Change& change) const;
  bool fits_quota(const PendingTransaction& attempt, const std::string& path,
                  const std::string& data) const;
  void create(PendingTransaction& attempt, const std::string& path, const std::string& data,
              SessionId owner);
  void set(PendingTransaction& attempt, const std::string& path, const std::string& data);
  void remove(PendingTransaction& attempt, const std::string& path);
  void children_changed(PendingTransaction& attempt, const std::string& parent);
  void save_old_version(const std::string& path, const Node& node, Index now);
  // Stores or removes a node, and updates the totals and the sessions' ephemeral nodes.
  void store_node(const std::string& path, std::optional<Node> node);

  std::map<std::string, Node> nodes_;
  std::map<SessionId, std::set<std::string>> ephemerals_;
  std::vector<OldVersion> old_{};  // In the order in which they were replaced.
  std::vector<std::string> latest_{};
  std::uint64_t live_ = 0, old_bytes_ = 0;
  Index compacted_ = 0;
  storage::InitialData initial_data_;
  std::set<std::string> touched_;
};

}  // namespace coordination
