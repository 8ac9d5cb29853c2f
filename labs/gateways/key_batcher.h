// Batches a gateway's single-key commands. While an operation on a key is outstanding, new commands
// for that key wait, and then go to the cluster together as one read, write or compare-and-swap. A
// counter that fifty clients increment thus takes one round trip instead of fifty (group commit:
// Gawlick and Kinkade, "Varieties of concurrency control in IMS/VS Fast Path", 1985).
//
// A group is linearizable because all its commands arrived before its operation began and are
// answered after it ends, so they take effect at one instant in between, in arrival order. Results
// computed from a value are valid because the write is a compare-and-swap on that value. If the
// store has no compare-and-swap (Dynamo), commands are isolated
// only from others on the same gateway.
//
// A write with an unknown outcome is reported as unknown, and is not retried.
#pragma once
#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/gateways/cluster_client.h"
#include "mechanisms/core/rng.h"

namespace gateways {

// What a command does with the value that it finds.
struct KeyChange {
  enum class Action : std::uint8_t { keep, write, remove };
  Action what = Action::keep;
  std::string reply;    // Sent to the client if the change succeeds.
  std::string value{};  // To write.
};

struct KeyCommand {
  enum class Kind : std::uint8_t {
    read,       // Changes nothing.
    alter,      // What it writes depends on the current value.
    overwrite,  // Writes unconditionally, without reading.
    erase,      // Removes the key from the store if it exists.
  };
  Kind kind = Kind::read;
  ClusterClient::Ticket turn = 0;
  // May be called more than once; the last call counts.
  std::function<KeyChange(const OperationResult& found)> change;
  // Receives the outcome of the group's last operation, whether that was a write, and the reply on
  // success.
  std::function<void(const OperationResult& done, bool wrote, std::string reply)> then;
};

// For a delete: the key was absent, or another client deleted it first. A refused delete has a
// reason instead.
inline bool key_was_absent(const OperationResult& deleted) {
  return deleted.outcome == core::Outcome::failed && deleted.why.empty();
}

class KeyBatcher {
 public:
  explicit KeyBatcher(ClusterClient& asker)
      : cluster_(asker),
        swaps_(asker.supports(core::Function::cas) && asker.supports(core::Function::create)) {}

  // Commands for the same key run in order; commands for different keys run concurrently.
  void submit(const std::string& key, KeyCommand command);

  // Counts this gateway's writes to a key, for as long as the result is kept.
  std::shared_ptr<const std::uint64_t> track_write_count(const std::string& key);
  void record_write(const std::string& key);

  ClusterClient& cluster_client() const { return cluster_; }
  // The delay before a retry. Randomized, since two clients that retry at the same pace would
  // collide again.
  core::Duration backoff(int tries) {
    return std::chrono::microseconds(rng_.below(100ull << std::min(tries, 7)));
  }
  bool supports_cas() const { return swaps_; }
  std::uint64_t cas_retry_count() const { return again_; }  // Compare-and-swaps that lost a race.

 private:
  using Clock = std::chrono::steady_clock;
  struct KeyState {
    std::deque<KeyCommand> waiting;
    std::vector<KeyCommand> group;     // The commands in progress,
    std::vector<std::string> replies;  // and their pending replies.
    // The value left by the last group; others may have written since.
    std::optional<OperationResult> known;
    int tries = 0;
    Clock::time_point began{};
  };
  using KeyEntry = std::unordered_map<std::string, KeyState>::value_type;
  void begin(KeyEntry& place);
  static void truncate_batch(KeyState& key, std::size_t size);
  void read_current(KeyEntry& place);
  bool apply_batch(KeyEntry& place, const OperationResult& found, bool surely);
  void compare_and_swap(KeyEntry& place, const OperationResult& found, const OperationResult& next);
  void end(KeyEntry& place, const OperationResult& done, bool wrote,
           std::optional<OperationResult> left);
  void start_next_batch(KeyEntry& place);

  ClusterClient& cluster_;
  bool swaps_;
  core::Rng rng_{1};
  std::unordered_map<std::string, KeyState> keys_;  // Keys with an outstanding command.
  std::uint64_t again_ = 0;
  std::unordered_map<std::string, std::weak_ptr<std::uint64_t>> write_counts_;
  std::size_t purge_at_ = 0;  // At this size, unreferenced counts are removed.
};

}  // namespace gateways
