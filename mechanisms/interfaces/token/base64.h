// Bytes as text that is safe in a URL: base64url without padding (RFC 7515, section 2).
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "mechanisms/core/rng.h"

namespace security {

std::string to_base64url(std::string_view bytes);
// Accepts only what to_base64url() writes, so that no token has two spellings.
std::optional<std::string> from_base64url(std::string_view text);

// From the run's seed, so anybody who knows that can predict them.
std::string random_bytes(core::Rng& rng, std::size_t count);
// 256 bits in base64url.
std::string random_secret(core::Rng& rng);

}  // namespace security
