// The on-disk log: a sequence of segments, each with a sparse index from offsets to bytes. Only the
// last segment is written to. Old segments are dropped whole, or rewritten without the records that
// a later one with the same key supersedes.
//
// Follows Kreps, Narkhede and Rao: Kafka: a Distributed Messaging System for Log Processing (2011),
// section 3.1. Every record has a checksum, so that disk corruption is detected and the segment can
// be replaced from another replica.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "mechanisms/core/codec.h"

namespace messaging {

// A record's position in a log, from 0. Removing earlier records does not change it.
using Offset = std::uint64_t;
using Epoch = std::uint64_t;  // The term of one leader, from 1.

// A marker is the record that ends a transaction in one partition. Consumers never see it.
enum class Marker : std::uint8_t { none, commit, abort };
constexpr auto names(Marker) { return std::array<std::string_view, 3>{"none", "commit", "abort"}; }
struct TransactionTag {
  std::uint64_t writer{};  // Fingerprint of the transactional id.
  std::uint64_t epoch{};   // Grows with each of its transactions.
  Marker marker{};
  FIELDS(TransactionTag, writer, epoch, marker)
};

struct Record {
  Offset offset{};
  core::Time at{};           // When the leader appended it, by its clock.
  std::uint64_t producer{};  // The sender; 0: a producer that does not number its records.
  std::uint64_t sequence{};  // Counts the producer's records in this log, from 1.
  std::string key;           // Empty: no key, so it is never compacted away.
  std::string value;         // Empty, with a key: the key is deleted.
  // How many records of the same batch follow. Replicas store a batch atomically.
  std::uint32_t more{};
  std::optional<TransactionTag> transaction{};
  std::uint64_t trace{};  // As in its Message.
  FIELDS(Record, offset, at, producer, sequence, key, value, more, transaction, trace)
};

// Where an epoch begins in a log. The list of these shows where two logs diverge, because only one
// leader appends in an epoch.
struct EpochStart {
  Epoch epoch{};
  Offset first{};
  FIELDS(EpochStart, epoch, first)
};

class Segment {
 public:
  Segment() = default;
  explicit Segment(Offset base) : base_(base), end_(base) {}
  // Loads an existing segment.
  Segment(Offset base, Offset end, core::Bytes data);

  Offset base() const { return base_; }  // Its records are in
  Offset end() const { return end_; }    // [base, end).
  std::size_t bytes() const { return data_.size() + unheld_; }
  const core::Bytes& data() const { return data_; }
  core::Time newest_timestamp() const { return newest_; }
  std::size_t index_points() const { return index_.size(); }

  void append(const Record& record);
  // Calls visit(record) for each record from `from` on, until it returns false. Returns false if
  // the bytes are damaged; the records from there on are unreadable.
  template <class Visit>
  bool read(Offset from, const Visit& visit) const;
  // Corrupts the record at `offset` on disk. False if there is none.
  bool corrupt(Offset offset);

  friend bool operator==(const Segment&, const Segment&) = default;

 private:
  struct IndexPoint {
    Offset offset = 0;
    std::size_t at = 0;  // Its first byte.
    friend bool operator==(const IndexPoint&, const IndexPoint&) = default;
  };
  static constexpr std::size_t kIndexEvery = 4096;  // In bytes, like Kafka's index.interval.bytes.

  std::size_t position_before(Offset offset) const;
  void add_index_point(Offset offset, std::size_t at);
  // Reads the record at `at`, and advances `at` past it. Empty if it is damaged.
  std::optional<Record> read_record(std::size_t& at) const;

  Offset base_ = 0, end_ = 0;
  core::Bytes data_;
  std::uint64_t unheld_ = 0;  // What the large values in it leave out.
  std::vector<IndexPoint> index_;
  core::Time newest_{};
};

template <class Visit>
bool Segment::read(Offset from, const Visit& visit) const {
  for (std::size_t at = position_before(from); at < data_.size();) {
    const auto record = read_record(at);
    if (!record) return false;
    if (record->offset >= from && !visit(*record)) return true;
  }
  return true;
}

class SegmentedLog {
 public:
  Offset start() const { return segments_.front().base(); }  // Earlier records are gone.
  Offset end() const { return segments_.back().end(); }      // The next record's offset.
  const std::vector<Segment>& segments() const { return segments_; }
  std::size_t bytes() const;

  const std::vector<EpochStart>& epochs() const { return epochs_; }
  Epoch last_epoch() const { return epochs_.empty() ? 0 : epochs_.back().epoch; }
  Epoch epoch_of(Offset offset) const;
  // The last epoch that is not after this one, and where it ends here.
  EpochStart end_of_epoch(Epoch epoch) const;

  void begin(const EpochStart& epoch) { epochs_.push_back(epoch); }
  void append(const Record& record) { segments_.back().append(record); }
  // Starts a new segment.
  void roll() {
    if (segments_.back().end() > segments_.back().base()) segments_.emplace_back(end());
  }
  // Removes the record at `to` and all later ones.
  void truncate(Offset to);
  // Drops the segments before `start`. A segment that contains `start` is kept whole.
  void drop_before(Offset start);
  // Restarts the log at `start`, without records. The epochs are kept: they are still part of its
  // history.
  void restart(Offset start) { segments_ = {Segment(start)}; }
  // Replaces the segment with the same base and those that it covers, or appends it.
  void put(Segment segment);
  // As Segment::damage. Null: there is no such record.
  const Segment* corrupt(Offset offset);

  // Reads whole batches from [from, until), up to roughly the given number of bytes. `damaged`: the
  // base of an unreadable segment.
  std::vector<Record> read(Offset from, Offset until, std::size_t bytes,
                           std::optional<Offset>& damaged) const;
  // The first record that was appended at this time or later; end() if there is none.
  Offset offset_at(core::Time time) const;
  // False: some records could not be read.
  template <class Visit>
  bool for_each(const Visit& visit) const {
    bool whole = true;
    for (const Segment& segment : segments_)
      whole &= segment.read(segment.base(), [&](const Record& r) {
        visit(r);
        return true;
      });
    return whole;
  }
  friend bool operator==(const SegmentedLog&, const SegmentedLog&) = default;

 private:
  std::vector<Segment> segments_{Segment(0)};  // Never empty.
  std::vector<EpochStart> epochs_;             // Ascending.
};

}  // namespace messaging
