// FIELDS lists a struct's members once. The codec, the text form, the inspector, the recorder,
// settings and == are all built on it; nothing else in the project lists members.
//
//   struct RequestVote {
//     Term term{};
//     NodeId candidate{};
//     FIELDS(RequestVote, term, candidate)
//   };
//
// Omitting a member is a compile error: users of the list assert fields_complete<T>. (The struct
// cannot assert this itself, because it is still incomplete.) Supports at most 80 members.
#pragma once
#include <array>
#include <cstddef>
#include <string_view>
#include <type_traits>
#include <utility>

#define FIELDS_SCAN_(...) FIELDS_SCAN1_(FIELDS_SCAN1_(FIELDS_SCAN1_(FIELDS_SCAN1_(__VA_ARGS__))))
#define FIELDS_SCAN1_(...) FIELDS_SCAN2_(FIELDS_SCAN2_(FIELDS_SCAN2_(FIELDS_SCAN2_(__VA_ARGS__))))
#define FIELDS_SCAN2_(...) FIELDS_SCAN3_(FIELDS_SCAN3_(FIELDS_SCAN3_(FIELDS_SCAN3_(__VA_ARGS__))))
#define FIELDS_SCAN3_(...) __VA_ARGS__
#define FIELDS_PARENS_ ()
#define FIELDS_VISIT_(member, ...) \
  visit(#member, self.member);     \
  __VA_OPT__(FIELDS_VISIT_AGAIN_ FIELDS_PARENS_(__VA_ARGS__))
#define FIELDS_VISIT_AGAIN_() FIELDS_VISIT_
#define FIELDS_COUNT_(member, ...) +1 __VA_OPT__(FIELDS_COUNT_AGAIN_ FIELDS_PARENS_(__VA_ARGS__))
#define FIELDS_COUNT_AGAIN_() FIELDS_COUNT_

// `fields(self, visit)` calls visit("name", self.name) for each member in order. A file-local type
// may leave parts of the macro unused, which clang would warn about.
#define FIELDS(Type, ...)                                                                     \
  [[maybe_unused]] static constexpr std::string_view kTypeName = #Type;                       \
  [[maybe_unused]] static constexpr std::size_t kFieldCount =                                 \
      0 __VA_OPT__(FIELDS_SCAN_(FIELDS_COUNT_(__VA_ARGS__)));                                 \
  template <class Self, class Visit>                                                          \
  static constexpr void fields([[maybe_unused]] Self& self, [[maybe_unused]] Visit&& visit) { \
    __VA_OPT__(FIELDS_SCAN_(FIELDS_VISIT_(__VA_ARGS__)))                                      \
  }                                                                                           \
  [[maybe_unused]] friend bool operator==(const Type&, const Type&) = default;

namespace core {

template <class T>
concept Described = requires {
  T::kTypeName;
};

// An enum with names. They are defined beside it, and found by argument-dependent lookup:
//   constexpr auto names(Role) { return std::array<std::string_view, 2>{"follower", "leader"}; }
// Its values start at 0. Other values are malformed when decoded.
template <class E>
concept NamedEnum = std::is_enum_v<E> && requires(E e) {
  names(e).size();
};

template <NamedEnum E>
constexpr std::string_view name_of(E e) {
  const auto enumerators = names(e);
  const auto i = static_cast<std::size_t>(e);
  return i < enumerators.size() ? enumerators[i] : std::string_view("?");
}

namespace detail {

// Converts to any type; used to count the initializers that an aggregate accepts.
struct ConvertsToAny {
  std::size_t index;
  template <class T>
  operator T&() const& noexcept;
  template <class T>
  operator T&&() const&& noexcept;
};

template <class T, std::size_t... I>
constexpr bool accepts_initializers(std::index_sequence<I...>) {
  return requires { T{ConvertsToAny{I}...}; };
}

template <class T, std::size_t N = 0>
constexpr std::size_t member_count() {
  if constexpr (accepts_initializers<T>(std::make_index_sequence<N + 1>{}))
    return member_count<T, N + 1>();
  else return N;
}

template <class T>
constexpr bool fields_complete() {
  if constexpr (std::is_aggregate_v<T>) return T::kFieldCount == member_count<T>();
  else return true;  // Private members cannot be counted.
}

}  // namespace detail

template <Described T>
inline constexpr bool fields_complete = detail::fields_complete<T>();

}  // namespace core
