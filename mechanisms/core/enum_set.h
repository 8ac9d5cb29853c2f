// A set of the values of a small enum, usable in constants.
#pragma once
#include <cstdint>
#include <initializer_list>
#include <string>

#include "mechanisms/core/fields.h"

namespace core {

template <NamedEnum E>
class EnumSet {
 public:
  constexpr EnumSet() = default;
  constexpr EnumSet(std::initializer_list<E> values) {
    for (const E value : values) insert(value);
  }

  constexpr bool empty() const { return bits_ == 0; }
  constexpr bool contains(E value) const { return (bits_ & bit(value)) != 0; }
  constexpr void insert(E value) { bits_ |= bit(value); }
  constexpr void erase(E value) { bits_ &= ~bit(value); }
  friend constexpr EnumSet operator|(EnumSet a, EnumSet b) {
    a.bits_ |= b.bits_;
    return a;
  }
  friend constexpr EnumSet operator-(EnumSet a, EnumSet b) {
    a.bits_ &= ~b.bits_;
    return a;
  }
  friend constexpr EnumSet operator&(EnumSet a, EnumSet b) {
    a.bits_ &= b.bits_;
    return a;
  }
  friend constexpr bool operator==(EnumSet, EnumSet) = default;

  // `get, put, delete`
  std::string to_text() const {
    std::string list;
    for (std::size_t i = 0; i < names(E{}).size(); ++i)
      if (contains(static_cast<E>(i))) list.append(list.empty() ? "" : ", ").append(names(E{})[i]);
    return list;
  }

 private:
  static constexpr std::uint32_t bit(E value) { return 1u << static_cast<unsigned>(value); }

  std::uint32_t bits_ = 0;
};

}  // namespace core
