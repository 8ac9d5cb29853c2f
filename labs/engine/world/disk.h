// A node's disk in both worlds: its writes in order, and its faults.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "labs/engine/world/byzantine_mode.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/time.h"

namespace world {

constexpr std::string_view kTornWrite = "torn write", kDiskFull = "disk full";

struct DiskFaults {
  core::Duration slow{};  // Added to every durable write.
  bool full = false;      // Every write fails.
  double failing = 0;     // Each write fails with this probability.
  bool torn = false;      // One-shot: the next write stops halfway, and the node crashes.
  // Writes are acknowledged but not synced: a crash loses all since this began.
  bool lossy = false;
  FIELDS(DiskFaults, slow, full, failing, torn, lossy)
};

// A node's environment, recorded whenever it changes.
struct NodeEnvironment {
  core::Duration skew{};     // Its clock's current offset from world time,
  std::int64_t drift_ppm{};  // and its drift, in microseconds per second.
  core::Duration slow{};     // The time that each of its steps takes.
  DiskFaults disk;
  ByzantineMode lie{};
  core::Location location{};
  double cpu_divisor = 1;  // It has only one part in so many of its machine's CPU.
  FIELDS(NodeEnvironment, skew, drift_ppm, slow, disk, lie, location, cpu_divisor)
};

// A durable write as stored on disk, with the metadata that a restart needs to decode it.
struct DiskWrite {
  std::string part;  // The part that wrote it; empty: the node itself.
  core::TypeId type{};
  core::BytesView bytes;
};
core::Bytes encode_disk_write(const DiskWrite& write);
// For an element of `effects.writes`.
core::Bytes encode_disk_write(const core::Effects& effects,
                              const core::Effects::EncodedMessage& write);
DiskWrite decode_disk_write(core::BytesView bytes);  // Throws core::Malformed.

class Disk {
 public:
  DiskFaults faults;

  // Why this write fails, or an empty string. A database that cannot write its log must stop, so
  // the node crashes.
  std::string_view roll_write_failure(core::Rng& rng) {
    if (faults.full) return kDiskFull;
    if (rng.chance(faults.failing)) return "disk error";
    if (faults.torn) {
      faults.torn = false;
      return kTornWrite;
    }
    return {};
  }

  void append(core::Bytes write) {
    bytes_ += core::full_size(write);
    writes_.push_back(std::move(write));
    if (!faults.lossy) synced_ = writes_.size();
  }
  // What a restart finds.
  const std::vector<core::Bytes>& writes() const { return writes_; }
  std::size_t synced_count() const { return synced_; }
  bool is_synced() const { return synced_ == writes_.size(); }
  std::uint64_t size() const { return bytes_; }  // With what large values leave out.

  // Returns how many writes were lost.
  std::size_t crash() {
    const std::size_t lost = writes_.size() - synced_;
    for (std::size_t i = synced_; i < writes_.size(); ++i) bytes_ -= core::full_size(writes_[i]);
    writes_.resize(synced_);
    return lost;
  }
  void wipe() { replace({}); }
  // Clears all faults, and syncs any unsynced writes.
  void clear_faults() {
    faults = {};
    synced_ = writes_.size();
  }

  // Compact when the log has grown to twice its size after the last compaction, which keeps the
  // amortized cost low. Never while writes are unsynced, since compaction would have to decide
  // which are lost.
  bool needs_compaction() const {
    return bytes_ > 1024 * 1024 && bytes_ > 2 * compacted_bytes_ && is_synced();
  }
  void replace(std::vector<core::Bytes> writes) {
    writes_ = std::move(writes);
    synced_ = writes_.size();
    bytes_ = 0;
    for (const auto& write : writes_) bytes_ += core::full_size(write);
    compacted_bytes_ = bytes_;
  }

 private:
  std::vector<core::Bytes> writes_;
  std::size_t synced_ = 0;  // How many writes survive a crash: all, unless the disk is lossy.
  std::size_t bytes_ = 0;
  std::size_t compacted_bytes_ = 0;  // bytes_ after the last compaction.
};

}  // namespace world
