// The cryptography that a host provides (Step::crypto), so that mechanisms need no library. Every
// function is deterministic: randomness comes from the caller. Strings hold raw bytes.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace core {

// Big-endian numbers. The public key is the modulus, with the exponent 65537.
struct RsaKey {
  std::string modulus, p, q;
};

class Crypto {
 public:
  static constexpr std::size_t kAesKeySize = 32, kNonceSize = 12;

  virtual ~Crypto() = default;
  virtual std::string sha256(std::string_view data) const = 0;
  virtual std::string hmac_sha256(std::string_view key, std::string_view data) const = 0;

  // 2048 bits. The same seed gives the same key on every machine, slowly only the first time.
  virtual RsaKey derive_rsa_key(std::string_view seed) const = 0;
  // RSASSA-PKCS1-v1_5 with SHA-256.
  virtual std::string rsa_sign(const RsaKey& key, std::string_view data) const = 0;
  virtual bool rsa_verify(std::string_view modulus, std::string_view data,
                          std::string_view signature) const = 0;

  // AES-256-GCM. Returns the nonce, the ciphertext and the tag, which also covers `context`. A nonce must never be used for two plaintexts.
  virtual std::string encrypt(std::string_view key, std::string_view nonce,
                              std::string_view context, std::string_view plaintext) const = 0;
  // Nullopt if the key or the context is another, or anything was altered.
  virtual std::optional<std::string> decrypt(std::string_view key, std::string_view context,
                                             std::string_view encrypted) const = 0;
};

}  // namespace core
