// How real programs' messages are stored. Histories separate messages with spaces, so spaces are
// percent-encoded on the way in.
#pragma once
#include <algorithm>
#include <string>

#include "labs/gateways/http/http_codec.h"

namespace gateways {

inline constexpr std::size_t kMaxMessage = 64 * 1024;
inline constexpr std::size_t kMaxName = 256;  // Of a topic, filter, stream, group or client.

inline std::string escape_message(std::string_view text, std::string_view also = "") {
  constexpr std::string_view kHex = "0123456789ABCDEF";
  const auto occurs = [&](char c) { return text.find(c) != text.npos; };
  if (!occurs(' ') && !occurs('%') && std::none_of(also.begin(), also.end(), occurs))
    return std::string(text);
  std::string out;
  for (const char c : text) {
    if (c == ' ' || c == '%' || also.find(c) != also.npos)
      out += {'%', kHex[c >> 4 & 15], kHex[c & 15]};
    else out += c;
  }
  return out;
}

inline std::string unescape_message(std::string_view text) {
  return percent_decoded(text).value_or(std::string(text));
}

}  // namespace gateways
