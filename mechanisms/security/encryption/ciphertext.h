// Encrypted text that names its key: `NUMBER:BASE64URL`. A wrapped data key has this form.
#pragma once
#include <cstdint>
#include <optional>
#include <string>

#include "mechanisms/core/crypto.h"
#include "mechanisms/core/local_store/encryption/key_messages.h"

namespace encryption {

// `context` says where the result belongs: it cannot be decrypted for another. Equal plaintexts can
// be recognized only if `context` and `salt` are equal too.
std::string seal(const core::Crypto& crypto, const KeyRing& keys, std::string_view context,
                 std::uint64_t salt, std::string_view plaintext);
// Nullopt if it is malformed or altered, or its key is not in the ring.
std::optional<std::string> unseal(const core::Crypto& crypto, const KeyRing& keys,
                                  std::string_view context, std::string_view sealed);
// 0 if it is malformed.
std::uint64_t key_number_of(std::string_view sealed);

}  // namespace encryption
