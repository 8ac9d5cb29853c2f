#include "mechanisms/core/codec.h"

#include <algorithm>
#include <utility>

namespace core {

void throw_malformed(const char* why) { throw Malformed(why); }

SharedBytes::SharedBytes(BytesView bytes)
    : bytes_(std::make_shared_for_overwrite<std::uint8_t[]>(bytes.size())), size_(bytes.size()) {
  std::copy_n(bytes.data(), size_, bytes_.get());
}

void Writer::put(double v) {
  const auto bits = std::bit_cast<std::uint64_t>(v);
  for (int shift = 0; shift < 64; shift += 8)
    buffer_[used_++] = static_cast<std::uint8_t>(bits >> shift);
  if (used_ > kBuffered) flush();
}

void Writer::put(const std::string& v) {
  put_bytes({reinterpret_cast<const std::uint8_t*>(v.data()), v.size()});
}
void Writer::put(const Bytes& v) { put_bytes(v); }
void Writer::put(const SharedBytes& v) { put_bytes(v.view()); }

void Writer::put_bytes(BytesView v) {
  put_varint(v.size());
  if (v.empty()) return;
  if (v.size() > kBuffered - used_) {
    flush();
    out_.insert(out_.end(), v.data(), v.data() + v.size());
    return;
  }
  std::copy_n(v.data(), v.size(), buffer_ + used_);
  used_ += v.size();
}

void Writer::put_varint(std::uint64_t v) {
  std::size_t used = used_;
  for (; v >= 0x80; v >>= 7) buffer_[used++] = static_cast<std::uint8_t>(v | 0x80);
  buffer_[used++] = static_cast<std::uint8_t>(v);
  used_ = used;
  if (used > kBuffered) flush();
}

// Not inlined, or every number would pay for the registers this needs.
[[gnu::noinline]] void Writer::flush() {
  out_.insert(out_.end(), buffer_, buffer_ + used_);
  used_ = 0;
}

std::uint64_t Reader::get_varint() {
  if (!in_.empty() && in_[0] < 0x80) return std::exchange(in_, in_.subspan(1))[0];
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < in_.size(); ++i) {
    const std::uint8_t byte = in_[i];
    if (i == 9 && byte > 1) throw_malformed("a number is out of range");
    value |= static_cast<std::uint64_t>(byte & 0x7f) << (7 * i);
    if (byte >= 0x80) continue;
    in_ = {in_.data() + i + 1, in_.size() - i - 1};
    return value;
  }
  throw_malformed("unexpected end of data");
}

std::size_t Reader::get_count() {
  const std::uint64_t n = get_varint();
  if (n > in_.size()) throw_malformed("a length exceeds the remaining data");
  return static_cast<std::size_t>(n);
}

void Reader::get(bool& v) {
  if (in_.empty()) throw_malformed("unexpected end of data");
  if (in_[0] > 1) throw_malformed("invalid boolean value");
  v = in_[0] == 1;
  in_ = in_.subspan(1);
}

void Reader::get(double& v) {
  if (in_.size() < 8) throw_malformed("unexpected end of data");
  std::uint64_t bits = 0;
  for (unsigned i = 0; i < 8; ++i) bits |= static_cast<std::uint64_t>(in_[i]) << (8 * i);
  in_ = in_.subspan(8);
  v = std::bit_cast<double>(bits);
}

void Reader::get(Duration& v) {
  std::int64_t count = 0;
  get(count);
  v = Duration(count);
}

void Reader::get(Time& v) {
  Duration since{};
  get(since);
  v = Time(since);
}

void Reader::get(std::string& v) {
  const std::size_t n = get_count();
  v.clear();
  if (n > 0) v.append(reinterpret_cast<const char*>(in_.data()), n);
  in_ = in_.subspan(n);
}

void Reader::get(Bytes& v) {
  const std::size_t n = get_count();
  v.assign(in_.data(), in_.data() + n);
  in_ = in_.subspan(n);
}

void Reader::get(SharedBytes& v) {
  const std::size_t n = get_count();
  v = SharedBytes(in_.first(n));
  in_ = in_.subspan(n);
}

}  // namespace core
