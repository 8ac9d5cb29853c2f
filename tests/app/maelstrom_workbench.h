// A stand-in for Maelstrom: starts one process per node, routes their messages with delay, loss and
// partitions, and sends client requests. It runs in real time on one thread: everything happens in
// run_until().
#pragma once
#include <chrono>
#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <queue>
#include <set>
#include <string>
#include <vector>

#include "mechanisms/core/rng.h"
#include "tests/support/program.h"

namespace workbench {

using Json = nlohmann::json;
using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

// Applies to messages between nodes. Client traffic is always delivered immediately.
struct Net {
  std::chrono::milliseconds delay{0};  // Upper bound.
  double loss = 0;
};

class Workbench {
 public:
  // `words` are the arguments to `faultline maelstrom-node`. Nodes are named n1, n2, and so on.
  Workbench(std::size_t nodes, const program::Words& words);
  ~Workbench();
  Workbench(const Workbench&) = delete;
  Workbench& operator=(const Workbench&) = delete;

  Net net;
  // Only nodes in the same part can communicate; a node in no part is isolated. An empty list heals
  // the partition.
  void partition(std::vector<std::set<std::string>> parts) { parts_ = std::move(parts); }
  void heal() { parts_.clear(); }
  // Kills the node's process and starts a new one.
  void restart(const std::string& node);
  // Writes raw bytes to a node's standard input.
  void write_raw(const std::string& node, const std::string& bytes);

  using Heard = std::function<void(const Json& body)>;
  // Sends a client request. `heard` is called at most once; replies are matched to requests by
  // number.
  void ask(const std::string& node, Json body, Heard heard);
  // Returns false on timeout.
  bool run_until(const std::function<bool()>& done, Clock::duration limit);
  void run_for(Clock::duration time) {
    run_until([] { return false; }, time);
  }
  // Sends a request and waits for the reply. Returns null on timeout.
  Json call(const std::string& node, Json body, Clock::duration limit = 5s);

  const std::vector<std::string>& nodes() const { return names_; }
  bool runs(const std::string& node);
  std::string log(const std::string& node) const { return nodes_.at(node).err; }
  // The last node to send AppendEntries, and all nodes that ever did.
  const std::string& leader() const { return leader_; }
  const std::set<std::string>& leaders() const { return leaders_; }
  std::size_t carried() const { return carried_; }
  std::size_t lost() const { return lost_; }
  // Output lines that are not valid messages from that node. Must stay empty.
  const std::vector<std::string>& bad_lines() const { return bad_lines_; }

 private:
  struct Node {
    int pid = -1, in = -1, out = -1, error = -1;
    std::string pending;    // Not yet written to its input.
    std::string read, err;  // A partial output line, and its whole log.
  };
  struct Delivery {
    Clock::time_point at;
    std::uint64_t number;  // Send order, to break ties.
    std::string dest, line;
    bool operator>(const Delivery& other) const {
      return std::tie(at, number) > std::tie(other.at, other.number);
    }
  };

  void start(const std::string& name);
  void stop(Node& node);
  void init(const std::string& name);
  void turn(std::chrono::milliseconds patience);
  void take_lines(const std::string& name, Node& node);
  void route(const std::string& from, const std::string& line);
  bool connected(const std::string& a, const std::string& b) const;

  program::Words words_;
  std::vector<std::string> names_;
  std::map<std::string, Node> nodes_;
  std::priority_queue<Delivery, std::vector<Delivery>, std::greater<>> under_way_;
  std::vector<std::set<std::string>> parts_;
  std::map<std::uint64_t, Heard> waiting_;
  std::uint64_t asked_ = 0, sent_ = 0;
  core::Rng chance_{7};
  std::string leader_;
  std::set<std::string> leaders_;
  std::size_t carried_ = 0, lost_ = 0;
  std::vector<std::string> bad_lines_;
};

}  // namespace workbench
