#include "mechanisms/messaging/log/segmented_log.h"

#include <algorithm>

#include "mechanisms/core/check.h"
#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/fingerprint.h"

namespace messaging {
namespace {

// A record on the disk.
struct Frame {
  std::uint64_t checksum{};
  core::Bytes body;
  FIELDS(Frame, checksum, body)
};

std::uint64_t checksum_of(core::BytesView body) {
  return core::fingerprint(
      0, std::string_view(reinterpret_cast<const char*>(body.data()), body.size()));
}

// The size of the first frame, if it is intact and its record comes before that offset. Otherwise 0.
// It copies nothing, since a read passes dozens of records on its way from the index point.
std::size_t bytes_to_skip(core::BytesView frames, Offset wanted) try {
  core::Reader in(frames);
  std::uint64_t checksum = 0, length = 0;
  in.get(checksum);
  in.get(length);
  if (length > in.bytes_left()) return 0;
  const std::size_t header = frames.size() - in.bytes_left();
  Offset offset = 0;  // The first field of a record.
  in.get(offset);
  return offset < wanted && checksum_of(frames.subspan(header, length)) == checksum
             ? header + length
             : 0;
} catch (const core::Malformed&) {
  return 0;
}

// The rest of a damaged segment from the intact record at this offset. It is empty if there is
// none.
Segment tail_from(const Segment& segment, Offset offset) {
  const core::Bytes& data = segment.data();
  try {
    for (core::Reader in(data); in.bytes_left() > 0;) {
      const auto begin = data.end() - static_cast<std::ptrdiff_t>(in.bytes_left());
      Frame frame;
      in.get(frame);
      if (checksum_of(frame.body) == frame.checksum &&
          core::decode<Record>(frame.body).offset == offset)
        return Segment(offset, segment.end(), core::Bytes(begin, data.end()));
    }
  } catch (const core::Malformed&) {
    // A damaged length hides the records behind it.
  }
  return Segment(offset);
}

}  // namespace

Segment::Segment(Offset base, Offset end, core::Bytes data)
    : base_(base), end_(end), data_(std::move(data)), unheld_(core::unheld_size(data_)) {
  for (std::size_t at = 0; at < data_.size();) {
    const std::size_t begin = at;
    const auto record = read_record(at);
    if (!record) return;  // The next read detects the damage again.
    add_index_point(record->offset, begin);
    newest_ = std::max(newest_, record->at);
  }
}

void Segment::append(const Record& record) {
  CHECK(record.offset >= end_);
  add_index_point(record.offset, data_.size());
  Frame frame{0, core::encode(record)};
  frame.checksum = checksum_of(frame.body);
  core::encode(frame, data_);
  unheld_ += core::unheld_size(record.value);
  end_ = record.offset + 1;
  newest_ = std::max(newest_, record.at);
}

void Segment::add_index_point(Offset offset, std::size_t at) {
  if (index_.empty() || at >= index_.back().at + kIndexEvery) index_.push_back({offset, at});
}

std::size_t Segment::position_before(Offset offset) const {
  const auto after =
      std::upper_bound(index_.begin(), index_.end(), offset,
                       [](Offset o, const IndexPoint& point) { return o < point.offset; });
  std::size_t at = after == index_.begin() ? 0 : std::prev(after)->at;
  for (std::size_t skipped = 1; skipped > 0 && at < data_.size(); at += skipped)
    skipped = bytes_to_skip(core::BytesView(data_).subspan(at), offset);
  return at;
}

std::optional<Record> Segment::read_record(std::size_t& at) const {
  try {
    core::Reader in(core::BytesView(data_).subspan(at));
    Frame frame;
    in.get(frame);
    if (checksum_of(frame.body) != frame.checksum) return std::nullopt;
    at = data_.size() - in.bytes_left();
    return core::decode<Record>(frame.body);
  } catch (const core::Malformed&) {
    return std::nullopt;
  }
}

bool Segment::corrupt(Offset offset) {
  for (std::size_t at = position_before(offset); at < data_.size();) {
    const auto record = read_record(at);
    if (!record) return false;
    if (record->offset != offset) continue;
    data_[at - 1] ^= 0x40;  // The last byte of the record.
    return true;
  }
  return false;
}

std::size_t SegmentedLog::bytes() const {
  std::size_t total = 0;
  for (const Segment& segment : segments_) total += segment.bytes();
  return total;
}

Epoch SegmentedLog::epoch_of(Offset offset) const {
  Epoch found = 0;
  for (const auto& start : epochs_)
    if (start.first <= offset) found = start.epoch;
  return found;
}

EpochStart SegmentedLog::end_of_epoch(Epoch epoch) const {
  EpochStart found{0, epochs_.empty() ? end() : epochs_.front().first};
  for (std::size_t i = 0; i < epochs_.size() && epochs_[i].epoch <= epoch; ++i)
    found = {epochs_[i].epoch, i + 1 < epochs_.size() ? epochs_[i + 1].first : end()};
  return found;
}

void SegmentedLog::truncate(Offset to) {
  while (segments_.size() > 1 && segments_.back().base() >= to) segments_.pop_back();
  Segment& last = segments_.back();
  if (last.end() > to) {
    Segment shorter(last.base());
    last.read(last.base(), [&](const Record& r) {
      if (r.offset < to) shorter.append(r);
      return r.offset < to;
    });
    last = std::move(shorter);
  }
  while (!epochs_.empty() && epochs_.back().first >= to) epochs_.pop_back();
}

void SegmentedLog::drop_before(Offset start) {
  std::size_t gone = 0;
  while (gone + 1 < segments_.size() && segments_[gone].end() <= start) ++gone;
  segments_.erase(segments_.begin(), segments_.begin() + static_cast<std::ptrdiff_t>(gone));
}

void SegmentedLog::put(Segment segment) {
  std::erase_if(segments_, [&](const Segment& covered) {
    return covered.base() > segment.base() && covered.base() < segment.end();
  });
  for (Segment& item : segments_)
    if (item.base() == segment.base()) {
      item = std::move(segment);
      return;
    }
  CHECK(segment.base() >= end());
  segments_.push_back(std::move(segment));
}

const Segment* SegmentedLog::corrupt(Offset offset) {
  for (Segment& segment : segments_)
    if (segment.corrupt(offset)) return &segment;
  return nullptr;
}

std::vector<Record> SegmentedLog::read(Offset from, Offset until, std::size_t bytes,
                                       std::optional<Offset>& damaged) const {
  std::vector<Record> found;
  if (from >= until) return found;
  std::size_t size = 0;
  const auto enough = [&] { return size >= bytes && (found.empty() || found.back().more == 0); };
  const auto collect = [&](const Record& r) {
    if (r.offset >= until || enough()) return false;
    size += r.key.size() + core::full_size(r.value) + 16;
    found.push_back(r);
    return true;
  };
  for (const Segment& segment : segments_) {
    if (segment.end() <= from) continue;
    if (segment.base() >= until || enough()) break;
    if (segment.read(from, collect)) continue;
    // The damage may lie before `from`. A follower needs the rest of the segment before it can
    // supply a copy to mend it with.
    if (found.empty()) tail_from(segment, from).read(from, collect);
    damaged = segment.base();
    break;
  }
  return found;
}

Offset SegmentedLog::offset_at(core::Time time) const {
  for (const Segment& segment : segments_) {
    if (segment.newest_timestamp() < time) continue;
    Offset found = segment.base();
    segment.read(found, [&](const Record& r) {
      found = r.offset;
      return r.at < time;
    });
    return found;
  }
  return end();
}

}  // namespace messaging
