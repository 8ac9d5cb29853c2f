#include "labs/engine/record/block_codec.h"

#include <zstd.h>

#include <bit>
#include <cmath>
#include <cstring>
#include <limits>

#include "mechanisms/core/codec.h"

namespace record {
namespace {

constexpr int kCompressionLevel = 1;
constexpr std::size_t kMaxUnpackedBytes = 64u << 20;
constexpr std::size_t kMaxNumberBytes = 10;

// The fields of a byte that says how an event differs from its prediction.
enum Form : std::uint8_t {
  kSkips = 1,    // Its row or id is not the next.
  kIsLater = 2,  // Than the previous event.
  kStampJumps = 4,
  kHasPeer = 8,

  kRefBits = 0x30,
  kNoRef = 0x00,
  kSameRef = 0x10,
  kRefBeforeId = 0x20,
  kRefInSeries = 0x30,

  kValueBits = 0xc0,
  kSameValue = 0x00,
  kIntegerValue = 0x40,
  kMillionthsValue = 0x80,  // Timings are whole nanoseconds, given in milliseconds.
  kRawValue = 0xc0,
};

// In a block, each is one Zstandard frame.
enum ColumnName {
  kHeads,
  kKeys,
  kPeers,
  kTimes,
  kLinks,
  kIntegers,
  kFractions,
  kBodies,
  kColumnCount
};

struct SeriesKey {
  std::uint32_t kind, node, type, body_size;
  bool operator==(const SeriesKey&) const = default;
};

struct Series {
  SeriesKey key{};
  std::uint64_t ref = 0, integer = 0;
  double value = 0;
};

// What the encoder and the decoder both know of earlier events. All arithmetic wraps around.
struct Prediction {
  std::uint64_t row = 0, id = 0, time = 0, ref = 0;
  std::array<std::uint64_t, 1024> stamps{};
  std::vector<Series> series{};
  std::uint64_t& stamp_at(std::uint32_t node) { return stamps[node % stamps.size()]; }
};

bool has_same_bits(double a, double b) {
  return std::bit_cast<std::uint64_t>(a) == std::bit_cast<std::uint64_t>(b);
}

double to_double(std::uint64_t integer) {
  return static_cast<double>(static_cast<std::int64_t>(integer));
}

class ColumnWriter {
 public:
  void clear() { size_ = 0; }
  core::BytesView bytes() const { return {buffer_.data(), size_}; }
  std::uint8_t* extend(std::size_t count) {
    if (size_ + count > buffer_.size()) buffer_.resize(2 * size_ + count);
    size_ += count;
    return buffer_.data() + size_ - count;
  }
  void put(std::uint64_t number) {
    std::uint8_t* out = extend(kMaxNumberBytes);
    for (; number >= 0x80; number >>= 7) *out++ = static_cast<std::uint8_t>(number | 0x80);
    *out++ = static_cast<std::uint8_t>(number);
    size_ = out - buffer_.data();
  }
  void put_signed(std::uint64_t number) { put((number << 1) ^ (0 - (number >> 63))); }

 private:
  core::Bytes buffer_;
  std::size_t size_ = 0;
};

class ColumnReader {
 public:
  std::uint8_t* reset(std::size_t size) {
    buffer_.resize(size);
    read_ = 0;
    return buffer_.data();
  }
  bool at_end() const { return read_ == buffer_.size(); }
  const std::uint8_t* take(std::uint64_t count) {
    if (count > buffer_.size() - read_) core::throw_malformed("a column is too short");
    read_ += count;
    return buffer_.data() + read_ - count;
  }
  std::uint64_t get() {
    std::uint64_t number = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = *take(1);
      number |= (byte & 0x7f) << shift;
      if (byte < 0x80) return number;
    }
    core::throw_malformed("a number is too long");
  }
  template <class T>
  T get_as() {
    const std::uint64_t number = get();
    if (number > std::numeric_limits<T>::max()) core::throw_malformed("a number is out of range");
    return static_cast<T>(number);
  }
  std::uint64_t get_signed() {
    const std::uint64_t number = get();
    return (number >> 1) ^ (0 - (number & 1));
  }

 private:
  core::Bytes buffer_;
  std::size_t read_ = 0;
};

}  // namespace

// --- Encoding. Each `put_` returns its part of the event's form.

struct BlockEncoder::State {
  std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> zstd{ZSTD_createCCtx(), ZSTD_freeCCtx};
  std::array<ColumnWriter, kColumnCount> columns;
  Prediction last;
  std::vector<std::uint32_t> slots;  // A hash table of series, numbered from 1.
  core::Bytes block;

  Series& put_series(const Event& e, std::uint32_t body_size) {
    const SeriesKey key{static_cast<std::uint32_t>(e.kind), e.node, e.type, body_size};
    const std::uint64_t packed = std::uint64_t{key.type} << 5 ^ key.kind ^
                                 std::uint64_t{key.node} << 20 ^ std::uint64_t{body_size} << 32;
    for (std::size_t hash = packed * 0x9e3779b97f4a7c15 >> 44;; ++hash) {
      std::uint32_t& number = slots[hash & (slots.size() - 1)];
      if (number != 0 && last.series[number - 1].key != key) continue;
      columns[kHeads].put(number);
      if (number == 0) {
        for (const auto field : {key.kind, key.node, key.type, body_size})
          columns[kKeys].put(field);
        last.series.push_back({.key = key});
        number = static_cast<std::uint32_t>(last.series.size());
      }
      return last.series[number - 1];
    }
  }

  int put_position(std::uint64_t row, const Event& e) {
    int form = 0;
    if (row != last.row + 1 || e.id != last.id + 1) {
      form |= kSkips;
      columns[kKeys].put(row - last.row);
      columns[kKeys].put(e.id - last.id);
    }
    const std::uint64_t time = e.at.time_since_epoch().count();
    if (time != last.time) {
      form |= kIsLater;
      columns[kTimes].put(time - last.time);
    }
    std::uint64_t& stamp = last.stamp_at(e.node);
    if (e.stamp != stamp + 1) {
      form |= kStampJumps;
      columns[kLinks].put_signed(e.stamp - stamp);
    }
    if (e.peer != core::kNobody) {
      form |= kHasPeer;
      columns[kPeers].put(e.peer);
    }
    last.row = row;
    last.id = e.id;
    last.time = time;
    stamp = e.stamp;
    return form;
  }

  int put_ref(const Event& e, Series& series) {
    if (e.ref == 0) return kNoRef;
    if (e.ref == last.ref) return kSameRef;
    if (e.ref < e.id) {
      columns[kLinks].put(e.id - e.ref);
      last.ref = e.ref;
      return kRefBeforeId;
    }
    columns[kLinks].put_signed(e.ref - series.ref);
    series.ref = e.ref;
    return kRefInSeries;
  }

  int put_value(double value, Series& series) {
    if (has_same_bits(value, series.value)) return kSameValue;
    series.value = value;
    const std::uint64_t integer = std::abs(value) < 9e18 ? static_cast<std::int64_t>(value) : 0;
    if (has_same_bits(value, to_double(integer))) {
      columns[kIntegers].put_signed(integer - series.integer);
      series.integer = integer;
      return kIntegerValue;
    }
    const std::uint64_t millionths =
        std::abs(value) < 1e9 ? static_cast<std::int64_t>(value * 1e6 + 0.5) : 0;
    const bool is_exact = has_same_bits(value, to_double(millionths) / 1e6);
    columns[kFractions].put(is_exact ? millionths : std::bit_cast<std::uint64_t>(value));
    return is_exact ? kMillionthsValue : kRawValue;
  }

  void put_event(const StoredEvent& stored) {
    const auto size = static_cast<std::uint32_t>(stored.body.size());
    Series& series = put_series(stored.event, size);
    int form = put_position(stored.row, stored.event);
    form |= put_ref(stored.event, series);
    form |= put_value(stored.event.value, series);
    *columns[kHeads].extend(1) = static_cast<std::uint8_t>(form);
    if (size > 0) std::memcpy(columns[kBodies].extend(size), stored.body.data(), size);
  }

  void compress() {
    block.clear();
    std::size_t unpacked = 0;
    for (const ColumnWriter& column : columns) {
      const core::BytesView bytes = column.bytes();
      const std::size_t begin = block.size();
      block.resize(begin + ZSTD_compressBound(bytes.size()));
      const std::size_t size = ZSTD_compress2(zstd.get(), block.data() + begin,
                                              block.size() - begin, bytes.data(), bytes.size());
      if (ZSTD_isError(size)) throw std::bad_alloc();
      block.resize(begin + size);
      unpacked += bytes.size();
    }
    block.resize(std::max(block.size(), unpacked / kMaxExpansion + 1));
  }
};

BlockEncoder::BlockEncoder() : state_(std::make_unique<State>()) {
  if (!state_->zstd) throw std::bad_alloc();
  ZSTD_CCtx_setParameter(state_->zstd.get(), ZSTD_c_compressionLevel, kCompressionLevel);
  ZSTD_CCtx_setParameter(state_->zstd.get(), ZSTD_c_checksumFlag, 1);
}

BlockEncoder::~BlockEncoder() = default;

core::BytesView BlockEncoder::encode(std::span<const StoredEvent> events) {
  State& state = *state_;
  state.last = {};
  state.slots.assign(std::bit_ceil(2 * events.size()), 0);
  for (ColumnWriter& column : state.columns) column.clear();
  for (const StoredEvent& event : events) state.put_event(event);
  state.compress();
  return state.block;
}

// --- Decoding.

struct BlockDecoder::State {
  std::unique_ptr<ZSTD_DCtx, decltype(&ZSTD_freeDCtx)> zstd{ZSTD_createDCtx(), ZSTD_freeDCtx};
  std::array<ColumnReader, kColumnCount> columns;
  Prediction last;
  std::vector<StoredEvent> events;

  void decompress(core::BytesView block) {
    std::size_t allowed = std::min(block.size() * kMaxExpansion, kMaxUnpackedBytes);
    for (ColumnReader& column : columns) {
      const std::size_t packed = ZSTD_findFrameCompressedSize(block.data(), block.size());
      if (ZSTD_isError(packed)) core::throw_malformed("a column is missing");
      const auto size = ZSTD_getFrameContentSize(block.data(), packed);
      if (size > allowed) core::throw_malformed("a column is too large for a run file");
      if (ZSTD_decompressDCtx(zstd.get(), column.reset(size), size, block.data(), packed) != size)
        core::throw_malformed("a column cannot be decompressed");
      allowed -= size;
      block = block.subspan(packed);
    }
  }

  Series& get_series() {
    const std::uint64_t number = columns[kHeads].get();
    if (number > last.series.size()) core::throw_malformed("no such series");
    if (number > 0) return last.series[number - 1];
    Series& series = last.series.emplace_back();
    series.key.kind = columns[kKeys].get_as<std::uint8_t>();
    series.key.node = columns[kKeys].get_as<std::uint32_t>();
    series.key.type = columns[kKeys].get_as<NameId>();
    series.key.body_size = columns[kKeys].get_as<std::uint32_t>();
    return series;
  }

  void get_position(int form, std::uint32_t node) {
    last.row += form & kSkips ? columns[kKeys].get() : 1;
    last.id += form & kSkips ? columns[kKeys].get() : 1;
    last.time += form & kIsLater ? columns[kTimes].get() : 0;
    last.stamp_at(node) += form & kStampJumps ? columns[kLinks].get_signed() : 1;
  }

  std::uint64_t get_ref(int form, Series& series) {
    if (form == kNoRef) return 0;
    if (form == kRefInSeries) return series.ref += columns[kLinks].get_signed();
    if (form == kRefBeforeId) last.ref = last.id - columns[kLinks].get();
    return last.ref;
  }

  double get_value(int form, Series& series) {
    if (form == kSameValue) return series.value;
    if (form == kIntegerValue) return to_double(series.integer += columns[kIntegers].get_signed());
    const std::uint64_t number = columns[kFractions].get();
    return form == kRawValue ? std::bit_cast<double>(number) : to_double(number) / 1e6;
  }

  StoredEvent get_event() {
    Series& series = get_series();
    const int form = *columns[kHeads].take(1);
    get_position(form, series.key.node);
    const std::uint64_t ref = get_ref(form & kRefBits, series);
    series.value = get_value(form & kValueBits, series);
    return {.row = static_cast<std::int64_t>(last.row),
            .event = {.at = core::Time(core::Duration(static_cast<std::int64_t>(last.time))),
                      .id = last.id,
                      .kind = static_cast<EventKind>(series.key.kind),
                      .node = series.key.node,
                      .peer = form & kHasPeer ? columns[kPeers].get_as<std::uint32_t>() : 0,
                      .type = series.key.type,
                      .ref = ref,
                      .value = series.value,
                      .stamp = last.stamp_at(series.key.node)},
            .body = {columns[kBodies].take(series.key.body_size), series.key.body_size}};
  }
};

BlockDecoder::BlockDecoder() : state_(std::make_unique<State>()) {
  if (!state_->zstd) throw std::bad_alloc();
}

BlockDecoder::~BlockDecoder() = default;

std::span<const StoredEvent> BlockDecoder::decode(core::BytesView block, std::size_t count) {
  State& state = *state_;
  state.decompress(block);
  state.last = {};
  state.events.clear();
  while (state.events.size() < count) state.events.push_back(state.get_event());
  for (const ColumnReader& column : state.columns)
    if (!column.at_end()) core::throw_malformed("a column is too long");
  return state.events;
}

}  // namespace record
