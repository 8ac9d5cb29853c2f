// Batches a gateway's single-key commands. While an operation on a key is outstanding, new commands for that key wait, and then
// go to the cluster together as one read, write or compare-and-swap. A counter that fifty clients increment thus takes one round
// trip instead of fifty (group commit: Gawlick and Kinkade, "Varieties of concurrency control in IMS/VS Fast Path", 1985).
//
// A group is linearizable because all its commands arrived before its operation began and are answered after it ends, so they
// take effect at one instant in between, in arrival order. Results computed from a value are valid because the write is a
// compare-and-swap on that value. If the store has no compare-and-swap (Dynamo), commands are isolated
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
  enum class Do : std::uint8_t { keep, write, remove };
  Do what = Do::keep;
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
  ClusterClient::Turn turn = 0;
  std::function<KeyChange(const Answer& found)> change;  // May be called more than once; the last call counts.
  // Receives the outcome of the group's last operation, whether that was a write, and the reply on success.
  std::function<void(const Answer& done, bool wrote, std::string reply)> then;
};

// For a delete: the key was absent, or another client deleted it first. A refused delete has a reason instead.
inline bool found_nothing(const Answer& deleted) { return deleted.outcome == core::Outcome::failed && deleted.why.empty(); }

class KeyCommands {
 public:
  explicit KeyCommands(ClusterClient& asker)
      : cluster_(asker), swaps_(asker.can(core::Function::cas) && asker.can(core::Function::create)) {}

  // Commands for the same key run in order; commands for different keys run concurrently.
  void give(const std::string& key, KeyCommand command);

  // Counts this gateway's writes to a key, for as long as the result is kept.
  std::shared_ptr<const std::uint64_t> count_writes(const std::string& key);
  void note_write(const std::string& key);

  ClusterClient& asker() const { return cluster_; }
  // The delay before a retry. Randomized, since two clients that retry at the same pace would collide again.
  core::Duration backoff(int tries) { return std::chrono::microseconds(rng_.below(100ull << std::min(tries, 7))); }
  bool swaps() const { return swaps_; }
  std::uint64_t again() const { return again_; }  // Compare-and-swaps that lost a race.

 private:
  using Clock = std::chrono::steady_clock;
  struct Key {
    std::deque<KeyCommand> waiting;
    std::vector<KeyCommand> group;     // The commands in progress,
    std::vector<std::string> replies;  // and their pending replies.
    std::optional<Answer> known;       // The value left by the last group; others may have written since.
    int tries = 0;
    Clock::time_point began{};
  };
  using Place = std::unordered_map<std::string, Key>::value_type;
  void begin(Place& place);
  static void shorten(Key& key, std::size_t size);
  void look(Place& place);
  bool settle(Place& place, const Answer& found, bool surely);
  void swap(Place& place, const Answer& found, const Answer& next);
  void end(Place& place, const Answer& done, bool wrote, std::optional<Answer> left);
  void go_on(Place& place);

  ClusterClient& cluster_;
  bool swaps_;
  core::Rng rng_{1};
  std::unordered_map<std::string, Key> keys_;  // Keys with an outstanding command.
  std::uint64_t again_ = 0;
  std::unordered_map<std::string, std::weak_ptr<std::uint64_t>> write_counts_;
  std::size_t purge_at_ = 0;  // At this size, unreferenced counts are removed.
};

}  // namespace gateways
