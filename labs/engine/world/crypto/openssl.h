// What the files that call libcrypto share.
#pragma once
#include <memory>
#include <string>
#include <string_view>

#include "mechanisms/core/crypto.h"

namespace world::openssl {

template <auto Free>
struct Deleter {
  void operator()(auto* object) const { Free(object); }
};
template <class T, auto Free>
using Owned = std::unique_ptr<T, Deleter<Free>>;

inline const unsigned char* input(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.empty() ? "" : bytes.data());
}
inline unsigned char* output(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}
inline int length(std::string_view bytes) { return static_cast<int>(bytes.size()); }

class Crypto final : public core::Crypto {
 public:
  // host_crypto.cc
  std::string sha256(std::string_view data) const override;
  std::string hmac_sha256(std::string_view key, std::string_view data) const override;
  std::string encrypt(std::string_view key, std::string_view nonce, std::string_view context,
                      std::string_view plaintext) const override;
  std::optional<std::string> decrypt(std::string_view key, std::string_view context,
                                     std::string_view encrypted) const override;

  // rsa.cc
  core::RsaKey derive_rsa_key(std::string_view seed) const override;
  std::string rsa_sign(const core::RsaKey& key, std::string_view data) const override;
  bool rsa_verify(std::string_view modulus, std::string_view data,
                  std::string_view signature) const override;
};

}  // namespace world::openssl
