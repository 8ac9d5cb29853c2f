// Big-endian integers and length-prefixed strings, as Kafka and MQTT write them.
#pragma once
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace gateways {

struct BadWire : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Throws BadWire instead of reading past the end.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes) : rest_(bytes) {}

  std::string_view rest() const { return rest_; }
  std::string_view bytes(std::int64_t count) {
    if (count < 0 || static_cast<std::uint64_t>(count) > rest_.size())
      throw BadWire("a field is longer than its message");
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return taken;
  }
  template <class Integer>
  Integer read() {
    std::uint64_t value = 0;
    for (const char byte : bytes(sizeof(Integer)))
      value = value << 8 | static_cast<std::uint8_t>(byte);
    return static_cast<Integer>(value);
  }
  // A length of -1, which is Kafka's null, gives an empty string.
  template <class Length>
  std::string_view length_prefixed() {
    const std::int64_t length = read<Length>();
    return bytes(length == -1 ? 0 : length);
  }
  std::int64_t zigzag() {
    std::uint64_t value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = read<std::uint8_t>();
      value |= (byte & 127) << shift;
      if (byte < 128) return static_cast<std::int64_t>((value >> 1) ^ (0 - (value & 1)));
    }
    throw BadWire("a number is too long");
  }

 private:
  std::string_view rest_;
};

struct WireWriter {
  std::string out;

  WireWriter& raw(std::string_view bytes) {
    out += bytes;
    return *this;
  }
  WireWriter& i8(std::uint64_t value) {
    out += static_cast<char>(value);
    return *this;
  }
  WireWriter& i16(std::uint64_t value) { return i8(value >> 8).i8(value); }
  WireWriter& i32(std::uint64_t value) { return i16(value >> 16).i16(value); }
  WireWriter& i64(std::uint64_t value) { return i32(value >> 32).i32(value); }
  WireWriter& text(std::string_view bytes) { return i16(bytes.size()).raw(bytes); }
  WireWriter& blob(std::string_view bytes) { return i32(bytes.size()).raw(bytes); }
  WireWriter& varint(std::uint64_t value) {
    return value < 128 ? i8(value) : i8(value | 128).varint(value >> 7);
  }
  WireWriter& zigzag(std::int64_t value) {
    return varint(static_cast<std::uint64_t>(value) << 1 ^ (value >> 63));
  }
};

}  // namespace gateways
