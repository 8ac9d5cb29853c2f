#include "mechanisms/interfaces/token/base64.h"

namespace security {

constexpr std::string_view kBase64Digits =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

std::string to_base64url(std::string_view bytes) {
  std::string text;
  std::uint32_t buffer = 0, bits = 0;
  for (const char byte : bytes) {
    buffer = buffer << 8 | static_cast<unsigned char>(byte);
    for (bits += 8; bits >= 6; bits -= 6) text += kBase64Digits[buffer >> (bits - 6) & 63];
  }
  if (bits > 0) text += kBase64Digits[buffer << (6 - bits) & 63];
  return text;
}

std::optional<std::string> from_base64url(std::string_view text) {
  std::string bytes;
  std::size_t buffer = 0, bits = 0;
  for (const char c : text) {
    const std::size_t digit = kBase64Digits.find(c);
    if (digit == std::string_view::npos) return std::nullopt;
    buffer = buffer << 6 | digit;
    for (bits += 6; bits >= 8; bits -= 8) bytes += static_cast<char>(buffer >> (bits - 8));
  }
  if (bits == 6 || buffer % (1u << bits) != 0) return std::nullopt;
  return bytes;
}

std::string random_bytes(core::Rng& rng, std::size_t count) {
  std::string bytes(count, '\0');
  for (char& byte : bytes) byte = static_cast<char>(rng.next());
  return bytes;
}

std::string random_secret(core::Rng& rng) { return to_base64url(random_bytes(rng, 32)); }

}  // namespace security
