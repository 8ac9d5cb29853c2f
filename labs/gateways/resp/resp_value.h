// How values written through the Redis protocol are stored. They may have an expiry, which the
// lab's stores know nothing about.
//
//   v
//       v, with no expiry: the lab's own values read as is, and its clients can read most gateway
//       values
//   \x01 MILLISECONDS \x01 v
//       v, until that Unix time; a lab client sees the header too
//   \x01\x01 v
//       v, with no expiry: escapes a value that is empty or itself begins with \x01
//   (empty)
//       no value. A missing key cannot be compared and swapped, so an empty value is written first.
//
// An expired value stays in the store until it is removed, but reads as absent. Expiry uses the
// gateway's clock.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace gateways {

struct ExpiringValue {
  std::string text;
  std::optional<long long> until{};  // Milliseconds of Unix time; nullopt: no expiry.
};

std::string encode_value(const ExpiringValue& value);

struct RespLookup {
  std::optional<ExpiringValue> value;  // Nullopt: the key is absent or has expired.
  bool expired = false;                // It has expired, but is still in the store.
};
RespLookup decode_value(const std::optional<std::string>& stored, long long now);

}  // namespace gateways
