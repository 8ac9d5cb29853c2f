// Decides whose turn it is among clients that have each created a sequential node under one parent.
// This is the only difference between locks, semaphores and barriers (Hunt and others: ZooKeeper,
// 2010, section 2.4).
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace coordination {

enum class Recipe : std::uint8_t {
  lock,       // One at a time.
  read_lock,  // Any number at a time, while nobody holds it as a plain lock.
  semaphore,  // A fixed number at a time.
  barrier,    // None until a fixed number have arrived.
};
constexpr auto names(Recipe) {
  return std::array<std::string_view, 4>{"lock", "read-lock", "semaphore", "barrier"};
}

// Readers' nodes are named like `r-0000000007`, all others like `w-0000000008`.
inline constexpr std::string_view kReader = "r-", kWriter = "w-";

struct QueueStatus {
  bool there = false;  // Its node is still in the queue.
  bool go = false;     // It is its turn.
  // Otherwise, the node to wait for. Empty: check again whenever the queue changes.
  std::string wait_for;
};

// `queue`: the names of all queued nodes, in any order. `came`: total arrivals so far, including
// those that have left.
QueueStatus queue_status(const std::string& own_node, const std::vector<std::string>& queue,
                         std::uint64_t came, Recipe recipe, std::uint32_t places);

// A lock may have any name, such as the regional key `eu-west-1/anna`. A node may not.
std::string node_name_of_lock(std::string_view lock);

// The wait-for graph across locks is a list of sequential nodes. `L1>L2-0000000007`: the holder of
// L1 waits for L2.
std::string wait_edge_name(std::string_view holding, std::string_view wanted);
// Whether this wait forms a cycle with older ones. Only the newest wait of a cycle does, so only
// one client backs off.
bool closes_cycle(std::string_view own_edge, const std::vector<std::string>& waits);

}  // namespace coordination
