#include "mechanisms/security/encryption/ciphertext.h"

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/token/base64.h"

namespace encryption {

static std::string cipher_key(const core::Crypto& crypto, const std::string& key) {
  return crypto.hmac_sha256(key, "cipher");
}

std::string seal(const core::Crypto& crypto, const KeyRing& keys, std::string_view context,
                 std::uint64_t salt, std::string_view plaintext) {
  const auto& [number, key] = *keys.rbegin();
  // The nonce follows from all inputs, as in RFC 5297, so that a retry writes the same bytes and no restart can repeat it for others.
  std::string inputs = "nonce " + std::to_string(salt) + " " + std::to_string(context.size()) + " ";
  inputs.append(context).append(plaintext);
  const std::string nonce = crypto.hmac_sha256(key, inputs).substr(0, core::Crypto::kNonceSize);
  return std::to_string(number) + ":" +
         security::to_base64url(crypto.encrypt(cipher_key(crypto, key), nonce, context, plaintext));
}

std::optional<std::string> unseal(const core::Crypto& crypto, const KeyRing& keys,
                                  std::string_view context, std::string_view sealed) {
  const auto key = keys.find(key_number_of(sealed));
  const auto bytes = security::from_base64url(sealed.substr(sealed.find(':') + 1));
  if (key == keys.end() || !bytes) return std::nullopt;
  return crypto.decrypt(cipher_key(crypto, key->second), context, *bytes);
}

std::uint64_t key_number_of(std::string_view sealed) {
  std::uint64_t number = 0;
  return core::parse(sealed.substr(0, sealed.find(':')), number) ? number : 0;
}

}  // namespace encryption
