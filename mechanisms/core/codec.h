// Serialization. Every message and durable write passes through here, even in simulation, so nodes
// cannot share state by accident. Integers are LEB128 (zigzag-encoded first if signed), so the
// common small numbers take one byte on the wire and in a recording.
#pragma once
#include <array>
#include <bit>
#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <variant>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/time.h"

namespace core {

class Distribution;  // timing/distribution.h

// Bytes that do not decode to the expected type. They are external input, so they are dropped and
// recorded, never a crash.
struct Malformed : std::runtime_error {
  using std::runtime_error::runtime_error;
};
[[noreturn]] void throw_malformed(const char* why);  // Throws it.

// Implements encode(). It uses its own buffer, because growing a vector byte by byte takes three
// times as long.
class Writer {
  template <class T>
  friend void encode(const T& value, Bytes& out);

  explicit Writer(Bytes& out) : out_(out) {}

  void put(bool v) { put_varint(v ? 1 : 0); }
  void put(std::unsigned_integral auto v) { put_varint(v); }
  void put(std::signed_integral auto v) {
    const auto wide = static_cast<std::int64_t>(v);
    put_varint((static_cast<std::uint64_t>(wide) << 1) ^ static_cast<std::uint64_t>(wide >> 63));
  }
  void put(NodeId v) { put_varint(v); }
  void put(double v);
  void put(Duration v) { put(static_cast<std::int64_t>(v.count())); }
  void put(Time v) { put(v.time_since_epoch()); }
  void put(const Span& v) {
    put(v.low);
    put(v.high);
  }
  void put(const std::same_as<Distribution> auto& v) { put(v.text()); }
  void put(const std::string& v);
  void put(const Bytes& v);
  void put(const SharedBytes& v);
  template <NamedEnum E>
  void put(E v) {
    put_varint(static_cast<std::uint64_t>(v));
  }
  template <class T, std::size_t N>
  void put(const std::array<T, N>& v) {
    for (const auto& x : v) put(x);
  }
  template <class T>
  void put(const std::vector<T>& v) {
    put_range(v);
  }
  template <class T>
  void put(const std::set<T>& v) {
    put_range(v);
  }
  template <class K, class V>
  void put(const std::map<K, V>& v) {
    put_range(v);
  }
  template <class A, class B>
  void put(const std::pair<A, B>& v) {
    put(v.first);
    put(v.second);
  }
  template <class T>
  void put(const std::optional<T>& v) {
    put(v.has_value());
    if (v) put(*v);
  }
  template <class... T>
  void put(const std::variant<T...>& v) {
    put_varint(v.index());
    std::visit([&](const auto& x) { put(x); }, v);
  }
  template <Described T>
  void put(const T& v) {
    static_assert(fields_complete<T>, "FIELDS of this struct is missing a member");
    T::fields(v, [&](std::string_view, const auto& member) { put(member); });
  }

  void put_varint(std::uint64_t v);
  void put_bytes(BytesView v);
  template <class Range>
  void put_range(const Range& v) {
    put_varint(v.size());
    for (const auto& x : v) put(x);
  }
  void flush();

  static constexpr std::size_t kBuffered = 256, kMaxVarint = 10;
  Bytes& out_;
  std::size_t used_ = 0;  // At most kBuffered between calls, so a number always fits.
  std::uint8_t buffer_[kBuffered + kMaxVarint];
};

// Reads values from the front of a byte span; throws Malformed. Allocations are bounded by the
// input size.
class Reader {
 public:
  explicit Reader(BytesView in) : in_(in) {}

  bool at_end() const { return in_.empty(); }
  std::size_t bytes_left() const { return in_.size(); }

  void get(bool& v);
  template <std::unsigned_integral T>
  void get(T& v) {
    const std::uint64_t wide = get_varint();
    v = static_cast<T>(wide);
    if (v != wide) throw_malformed("a number is out of range");
  }
  void get(NodeId& v) {
    std::uint32_t number = 0;
    get(number);
    v = number;
  }
  template <std::signed_integral T>
  void get(T& v) {
    const std::uint64_t coded = get_varint();
    const auto wide = static_cast<std::int64_t>((coded >> 1) ^ (~(coded & 1) + 1));
    v = static_cast<T>(wide);
    if (v != wide) throw_malformed("a number is out of range");
  }
  void get(double& v);
  void get(Duration& v);
  void get(Time& v);
  void get(Span& v) {
    get(v.low);
    get(v.high);
  }
  void get(std::same_as<Distribution> auto& v) {
    std::string text;
    get(text);
    if (!parse(text, v)) throw_malformed("it is not a distribution");
  }
  void get(std::string& v);
  void get(Bytes& v);
  void get(SharedBytes& v);
  template <NamedEnum E>
  void get(E& v) {
    const std::uint64_t raw = get_varint();
    if (raw >= names(E{}).size()) throw_malformed("invalid enum value");
    v = static_cast<E>(raw);
  }
  template <class T, std::size_t N>
  void get(std::array<T, N>& v) {
    for (auto& x : v) get(x);
  }
  template <class T>
  void get(std::vector<T>& v) {
    v.clear();
    for (std::size_t n = get_count(); n > 0; --n) get(v.emplace_back());
  }
  template <class T>
  void get(std::set<T>& v) {
    v.clear();
    for (std::size_t n = get_count(); n > 0; --n) {
      T x{};
      get(x);
      v.insert(std::move(x));
    }
  }
  template <class K, class V>
  void get(std::map<K, V>& v) {
    v.clear();
    for (std::size_t n = get_count(); n > 0; --n) {
      K key{};
      get(key);
      get(v[std::move(key)]);
    }
  }
  template <class A, class B>
  void get(std::pair<A, B>& v) {
    get(v.first);
    get(v.second);
  }
  template <class T>
  void get(std::optional<T>& v) {
    bool there = false;
    get(there);
    if (there) get(v.emplace());
    else v.reset();
  }
  template <class... T>
  void get(std::variant<T...>& v) {
    const std::uint64_t tag = get_varint();
    std::uint64_t i = 0;
    const bool valid_tag = ((tag == i++ ? (get(ensure_alternative<T>(v)), true) : false) || ...);
    if (!valid_tag) throw_malformed("unknown variant alternative");
  }
  template <Described T>
  void get(T& v) {
    static_assert(fields_complete<T>, "FIELDS of this struct is missing a member");
    T::fields(v, [&](std::string_view, auto& member) { get(member); });
  }

 private:
  // The active alternative is overwritten in place, so decoding repeatedly into the same variant
  // reuses its memory.
  template <class T, class Variant>
  static T& ensure_alternative(Variant& v) {
    if (auto* there = std::get_if<T>(&v)) return *there;
    return v.template emplace<T>();
  }
  std::uint64_t get_varint();
  // An element count. Each element must take at least one byte; lists of empty structs are not
  // supported.
  std::size_t get_count();

  BytesView in_;
};

template <class T>
void encode(const T& value, Bytes& out) {
  Writer writer(out);
  writer.put(value);
  writer.flush();
}

template <class T>
Bytes encode(const T& value) {
  Bytes out;
  encode(value, out);
  return out;
}

// Decodes one value that must use all the bytes; throws Malformed.
template <class T>
void decode_into(T& value, BytesView bytes) {
  Reader in(bytes);
  in.get(value);
  if (!in.at_end()) throw_malformed("trailing bytes");
}

template <class T>
T decode(BytesView bytes) {
  T value{};
  decode_into(value, bytes);
  return value;
}

}  // namespace core
