#include "labs/gateways/resp/resp_value.h"

#include <charconv>

namespace gateways {
namespace {

constexpr char kMark = '\x01';
constexpr std::size_t kMaxDigits = 20;

}  // namespace

std::string encode_value(const ExpiringValue& value) {
  if (!value.until && !value.text.empty() && value.text[0] != kMark) return value.text;
  return kMark + (value.until ? std::to_string(*value.until) : "") + kMark + value.text;
}

RespLookup decode_value(const std::optional<std::string>& stored, long long now) {
  if (!stored || stored->empty()) return {};
  const auto end = stored->find(kMark, 1);
  const bool headed = stored->front() == kMark && end != stored->npos && end <= kMaxDigits + 1;
  if (!headed) return {ExpiringValue{*stored, {}}, false};
  if (end == 1) return {ExpiringValue{stored->substr(2), {}}, false};
  long long until = 0;
  const char* last = stored->data() + end;
  if (const auto read = std::from_chars(stored->data() + 1, last, until);
      read.ec != std::errc{} || read.ptr != last)
    return {ExpiringValue{*stored, {}}, false};  // Not written by the gateway.
  if (until <= now) return {{}, true};
  return {ExpiringValue{stored->substr(end + 1), until}, false};
}

}  // namespace gateways
