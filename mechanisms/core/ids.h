// Basic types that every mechanism uses.
#pragma once
#include <algorithm>
#include <charconv>
#include <concepts>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace core {

// A node's ID, numbered from 1 in the order of the lab's system; 0 means no node. It behaves like
// an integer, and is a separate type only so that it can be printed as the node's name.
class NodeId {
 public:
  constexpr NodeId() = default;
  template <std::integral T>
  constexpr explicit(sizeof(T) > sizeof(std::uint32_t)) NodeId(T number)
      : number_(static_cast<std::uint32_t>(number)) {}
  constexpr operator std::uint32_t() const { return number_; }
  constexpr NodeId& operator++() {
    ++number_;
    return *this;
  }

 private:
  std::uint32_t number_ = 0;
};
inline constexpr NodeId kNobody{};

using Bytes = std::vector<std::uint8_t>;
using BytesView = std::span<const std::uint8_t>;

// Immutable bytes: copies share the storage but behave as values.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(BytesView bytes);
  BytesView view() const { return bytes_ ? BytesView(bytes_.get(), size_) : BytesView(); }
  friend bool operator==(const SharedBytes& a, const SharedBytes& b) {
    return a.bytes_ == b.bytes_ ||
           std::equal(a.view().begin(), a.view().end(), b.view().begin(), b.view().end());
  }

 private:
  std::shared_ptr<std::uint8_t[]> bytes_;  // One allocation, together with its count.
  std::size_t size_ = 0;
};

// The display names of a world's nodes, such as "S1". All nodes share one immutable list, so a
// copied node is still a value.
class NodeNames {
 public:
  NodeNames() = default;  // No names: numbers are used instead.
  explicit NodeNames(std::vector<std::string> names)
      : names_(std::make_shared<const std::vector<std::string>>(std::move(names))) {}

  std::string of(NodeId id) const {
    if (names_ && id == kNobody) return "nobody";
    return names_ && id >= 1 && id <= names_->size() ? (*names_)[id - 1] : std::to_string(id);
  }
  // For use in a sentence: "S1", or "node 1" if there are no names.
  std::string display_name(NodeId id) const { return names_ ? of(id) : "node " + of(id); }
  // Looks up a name or a number; kNobody if it is neither.
  NodeId find(std::string_view word) const {
    for (std::size_t i = 0; names_ && i < names_->size(); ++i)
      if ((*names_)[i] == word) return static_cast<NodeId>(i + 1);
    std::uint32_t number = 0;
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    return error == std::errc() && end == word.data() + word.size() ? NodeId(number) : kNobody;
  }
  friend bool operator==(const NodeNames& a, const NodeNames& b) {
    return a.names_ == b.names_ || (a.names_ && b.names_ && *a.names_ == *b.names_);
  }

 private:
  std::shared_ptr<const std::vector<std::string>> names_;
};

}  // namespace core
