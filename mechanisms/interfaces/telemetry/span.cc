#include "mechanisms/interfaces/telemetry/span.h"

#include <charconv>

namespace interfaces {
namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";

std::uint64_t parse_hex_id(std::string_view digits) {
  std::uint64_t id = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), id, 16);
  return id;
}

}  // namespace

std::string hex_id(std::uint64_t id) {
  std::string digits;
  for (int shift = 60; shift >= 0; shift -= 4) digits += kHexDigits[id >> shift & 15];
  return digits;
}

std::string format_traceparent(TraceContext context) {
  return "00-0000000000000000" + hex_id(context.trace) + "-" + hex_id(context.span) + "-01";
}

std::optional<TraceContext> parse_traceparent(std::string_view text) {
  constexpr std::string_view kForm = "00-xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-xxxxxxxxxxxxxxxx-xx";
  if (text.size() != kForm.size()) return std::nullopt;
  for (std::size_t i = 0; i < text.size(); ++i)
    if (kForm[i] == 'x' ? kHexDigits.find(text[i]) == kHexDigits.npos : text[i] != kForm[i])
      return std::nullopt;
  const TraceContext context{.trace = parse_hex_id(text.substr(19, 16)),
                             .span = parse_hex_id(text.substr(36, 16))};
  if (context.trace == 0 || context.span == 0) return std::nullopt;
  return context;
}

}  // namespace interfaces
