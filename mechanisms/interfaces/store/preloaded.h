// A store with `preload = 1000000` has the load generator's keys k0 to k999999 from the start, as if
// it had been restored from a backup. Every copy of the world would have to hold them, so they are
// computed instead: a read runs the store's whole protocol, and if that finds the key unwritten, the
// caller's library supplies the initial value.
//
// The servers therefore cannot compare, change, list or remove such a value, and a preloaded store
// offers only get and put. Its size, snapshots and repairs cover only what has been written.
#pragma once
#include <string_view>

#include "mechanisms/core/offer.h"
#include "mechanisms/core/text.h"

namespace interfaces {

inline constexpr std::string_view kPreloadedValue = "preloaded";
inline constexpr std::uint64_t kMaxPreloaded = 10'000'000;

inline bool is_preloaded(std::string_view key, std::uint64_t preloaded) {
  std::uint64_t number = 0;
  return preloaded > 0 && key.starts_with('k') &&
         key.find_first_not_of("0123456789", 1) == key.npos && core::parse(key.substr(1), number) &&
         number < preloaded;
}

inline void offer_preloaded(core::Offer& offer, std::uint64_t keys) {
  using enum core::Function;
  offer.preloaded = keys;
  offer.operations = offer.operations & core::Operations{get, put, acquire, release};
}

}  // namespace interfaces
