// The text form of values: `RequestVote{term=3 candidate=1}`. Golden scripts, the inspector,
// exports and error messages use it; settings and commands are read back from it. Independent of
// the locale.
#pragma once
#include <array>
#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/packed.h"
#include "mechanisms/core/time.h"

namespace core {

class Distribution;  // timing/distribution.h

// Appends the text of values to a string.
class TextWriter {
 public:
  // Formats a Packed value; supplied by code that knows its type.
  using Unpack = std::string (*)(const Packed&, const NodeNames&);

  // Nodes are printed by name, or by number if there are no names.
  explicit TextWriter(std::string& out, NodeNames names = {}, Unpack unpack = nullptr)
      : out_(out), names_(std::move(names)), unpack_(unpack) {}

  void put(bool v) { append(v ? "true" : "false"); }
  void put(std::unsigned_integral auto v) { put_number(static_cast<std::uint64_t>(v)); }
  void put(std::signed_integral auto v) { put_number(static_cast<std::int64_t>(v)); }
  void put(NodeId v);
  void put(double v);
  void put(Duration v);
  void put(Time v) { put(v.time_since_epoch()); }
  void put(const Span& v);
  void put(const std::same_as<Distribution> auto& v) { append(v.text()); }
  void put(const std::string& v);  // Quoted, with C's escapes.
  void put(const Bytes& v);        // Its size and its first bytes in hexadecimal.
  void put(const Packed& v) {
    unpack_ ? void(out_ += unpack_(v, names_)) : put(Bytes(v.bytes().begin(), v.bytes().end()));
  }
  template <NamedEnum E>
  void put(E v) {
    append(name_of(v));
  }
  template <class T, std::size_t N>
  void put(const std::array<T, N>& v) {
    put_range(v, '[', ']');
  }
  template <class T>
  void put(const std::vector<T>& v) {
    put_range(v, '[', ']');
  }
  template <class T>
  void put(const std::set<T>& v) {
    put_range(v, '{', '}');
  }
  template <class K, class V>
  void put(const std::map<K, V>& v) {
    put_range(v, '{', '}');
  }
  template <class A, class B>
  void put(const std::pair<A, B>& v) {
    put(v.first);
    append(':');
    put(v.second);
  }
  template <class T>
  void put(const std::optional<T>& v) {
    if (v) put(*v);
    else append("none");
  }
  template <class... T>
  void put(const std::variant<T...>& v) {
    std::visit([&](const auto& x) { put(x); }, v);
  }
  template <Described T>
  void put(const T& v) {
    static_assert(fields_complete<T>, "FIELDS of this struct is missing a member");
    append(T::kTypeName);
    append('{');
    bool first = true;
    T::fields(v, [&](std::string_view name, const auto& member) {
      if (!first) append(' ');
      first = false;
      put_name(name);
      put(member);
    });
    append('}');
  }

 private:
  // Not inline, to avoid recompiling them for each member of each message.
  void append(char letter);
  void append(std::string_view text);
  void put_number(std::uint64_t v);
  void put_number(std::int64_t v);
  void put_name(std::string_view name);  // Strips a private member's underscore and appends `=`.
  template <class Range>
  void put_range(const Range& v, char open, char close) {
    append(open);
    bool first = true;
    for (const auto& x : v) {
      if (!first) append(' ');
      first = false;
      put(x);
    }
    append(close);
  }

  std::string& out_;
  NodeNames names_;
  Unpack unpack_;
};

template <class T>
std::string text(const T& value, const NodeNames& names = {}, TextWriter::Unpack unpack = nullptr) {
  std::string out;
  TextWriter(out, names, unpack).put(value);
  return out;
}

// Parses one value; returns false if the text is invalid. `what` in settings.h describes the
// expected form.
bool parse(std::string_view text, bool& v);           // true false on off yes no
bool parse(std::string_view text, std::uint64_t& v);  // 100, 64KiB, 1.5MiB, 2GB
bool parse(std::string_view text, std::int64_t& v);
bool parse(std::string_view text, double& v);    // 0.5, 5%
bool parse(std::string_view text, Duration& v);  // 150ms 1.5s 2m 10us 5ns, with an optional sign
bool parse(std::string_view text, Span& v);      // 150ms..300ms, or one duration for both ends
bool parse(std::string_view text, std::string& v);
inline bool parse(std::string_view text, std::uint32_t& v) {
  std::uint64_t wide = 0;
  if (!parse(text, wide) || wide > 0xffffffffu) return false;
  v = static_cast<std::uint32_t>(wide);
  return true;
}
template <NamedEnum E>
bool parse(std::string_view text, E& v) {
  const auto enumerators = names(E{});
  for (std::size_t i = 0; i < enumerators.size(); ++i)
    if (enumerators[i] == text) {
      v = static_cast<E>(i);
      return true;
    }
  return false;
}

// The entry of `known` closest to `word` by edit distance, for "did you mean ...?"; empty if none
// is close.
std::string closest_match(std::string_view word, const std::vector<std::string>& candidates);

// Splits a line at spaces; "quoted words" may contain spaces.
std::vector<std::string> split_words(std::string_view line);

}  // namespace core
