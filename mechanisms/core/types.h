// Messages, durable writes and timers are identified by their type, not by their position in a
// list. Any two node kinds that list the same struct can communicate, and adding a message to one
// mechanism affects no other.
#pragma once
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <type_traits>

#include "mechanisms/core/fields.h"

namespace core {

// Derived from the type's full name, such as `raft::AppendEntries`, so it is the same in every
// program.
using TypeId = std::uint32_t;

namespace detail {

template <class T>
constexpr std::string_view full_type_name() {
  // g++ produces `.. [with T = raft::AppendEntries; ..]`, clang `.. [T = raft::AppendEntries]`.
  constexpr std::string_view signature = __PRETTY_FUNCTION__;
  constexpr std::size_t begin = signature.find("T = ") + 4;
  return signature.substr(begin, signature.find_first_of(";]", begin) - begin);
}

constexpr TypeId fnv1a(std::string_view name) {
  TypeId hash = 2166136261u;
  for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619u;
  return hash;
}

}  // namespace detail

template <class T>
inline constexpr TypeId type_id = detail::fnv1a(detail::full_type_name<T>());

// The values of a timer enum get consecutive IDs.
template <NamedEnum TimerKind>
constexpr TypeId timer_id(TimerKind timer_kind) {
  return type_id<TimerKind> + static_cast<TypeId>(timer_kind);
}

// A list of a node's message, write or timer types.
template <class... T>
struct Types {
  static constexpr std::size_t kCount = sizeof...(T);
  // Calls visit(std::type_identity<X>{}) for each.
  template <class Visit>
  static constexpr void for_each(const Visit& visit) {
    (visit(std::type_identity<T>{}), ...);
  }
  // The same for only the struct with this ID. Returns false if there is none.
  template <class Visit>
  static constexpr bool find(TypeId id, const Visit& visit) {
    return ((id == type_id<T> && (visit(std::type_identity<T>{}), true)) || ...);
  }
  // Calls visit(alarm) for the enum value with this ID.
  template <class Visit>
  static constexpr bool find_timer_kind(TypeId id, const Visit& visit) {
    return (
        (id - type_id<T> < names(T{}).size() && (visit(static_cast<T>(id - type_id<T>)), true)) ||
        ...);
  }
};

// The union of the lists, without duplicates.
template <class... A>
constexpr Types<A...> type_union(Types<A...>) {
  return {};
}
template <class... A, class... Lists>
constexpr auto type_union(Types<A...>, Types<>, Lists... lists) {
  return type_union(Types<A...>{}, lists...);
}
template <class... A, class B, class... More, class... Lists>
constexpr auto type_union(Types<A...>, Types<B, More...>, Lists... lists) {
  if constexpr ((std::is_same_v<A, B> || ...))
    return type_union(Types<A...>{}, Types<More...>{}, lists...);
  else return type_union(Types<A..., B>{}, Types<More...>{}, lists...);
}

}  // namespace core
