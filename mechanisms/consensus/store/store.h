// The state machine: a key-value store with client sessions, so that a retried command is applied
// only once (Raft paper, section 8; thesis, section 6.3). The same commands in the same order
// produce the same store everywhere.
#pragma once
#include <map>
#include <optional>
#include <string>

#include "mechanisms/consensus/agreement.h"
#include "mechanisms/consensus/store/requests.h"
#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/packed.h"
#include "mechanisms/interfaces/store/rows.h"
#include "mechanisms/traffic/clients/session_table.h"

namespace consensus {

// Nullopt if it is not a command of this store.
std::optional<Command> unpack_command(const core::Packed& packed);

// For Command::expected.
std::string scanned_points(const partitioning::Range& points);

// The same without an allocation for each command.
class CommandUnpacker {
 public:
  // Valid until the next call. Null if it is not a command of this store.
  const Command* unpack(const core::Packed& packed);
  // It is no part of its owner's state.
  friend bool operator==(const CommandUnpacker&, const CommandUnpacker&) { return true; }

 private:
  Command command_;
};

class Store {
 public:
  Store() = default;
  explicit Store(Shape shape, storage::InitialData initial = {})
      : data_(std::move(initial)), shape_(std::move(shape)) {}

  // Applies the command, or returns the cached result if it was applied before.
  Result apply(const Command& command, bool no_sessions);
  Result read(const std::string& key) const;
  Result query(const Command& command) const;  // A get or a scan.

  // For the node that holds it. These also tell its local store.
  Result apply(core::Step& step, const Command& command, bool no_sessions);
  void replace(core::Step& step, Store newer);
  void list_rows(storage::Listing& rows) const;

  // A fingerprint of everything applied, in order: equal stores have equal digests.
  std::uint64_t digest() const { return digest_; }
  const clients::Rows& rows() const { return data_; }
  // Only what has been written.
  const clients::KeyValues& data() const { return data_.written(); }
  std::size_t key_count() const { return data().size(); }
  // The number of commands actually applied, excluding deduplicated retries.
  std::uint64_t applied_count() const { return done_; }

  // For a range of a larger store (shape.h): the keys it owns.
  const Shape& shape() const { return shape_; }
  void freeze() { shape_.frozen = true; }
  Store split_off(const Split& split);
  void absorb(RangeId id, Store right);
  // The point at the median key; empty if there are too few keys.
  std::string median_point() const;

  FIELDS(Store, data_, sessions_, digest_, done_, shape_)

 private:
  Result execute(const Command& command);
  Result apply_once(const Command& command);
  // The count starts again in a range that is split off, which has a higher version.
  storage::Version version() const { return {.epoch = shape_.version, .position = done_}; }

  clients::Rows data_;
  clients::SessionTable<Result> sessions_;
  std::uint64_t digest_ = 0;
  std::uint64_t done_ = 0;
  Shape shape_;
};

}  // namespace consensus
