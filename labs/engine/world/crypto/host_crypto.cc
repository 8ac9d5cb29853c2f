#include "labs/engine/world/crypto/host_crypto.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "labs/engine/world/crypto/openssl.h"
#include "mechanisms/core/check.h"

const core::Crypto* world::host_crypto() {
  static const openssl::Crypto crypto;
  return &crypto;
}

namespace world::openssl {
namespace {

constexpr std::size_t kTagSize = 16;
using Cipher = Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free>;
enum Direction { kDecrypt, kEncrypt };

// Transforms `text` in place, and leaves the tag to the caller.
Cipher run_gcm(Direction direction, std::string_view key, std::string_view nonce,
               std::string_view context, std::string& text) {
  CHECK(key.size() == Crypto::kAesKeySize && nonce.size() == Crypto::kNonceSize);
  Cipher cipher(EVP_CIPHER_CTX_new());
  int written = 0;
  CHECK(EVP_CipherInit(cipher.get(), EVP_aes_256_gcm(), input(key), input(nonce), direction) == 1);
  CHECK(EVP_CipherUpdate(cipher.get(), nullptr, &written, input(context), length(context)) == 1);
  CHECK(EVP_CipherUpdate(cipher.get(), output(text), &written, input(text), length(text)) == 1);
  return cipher;
}

bool finish_gcm(const Cipher& cipher) {
  unsigned char no_padding = 0;
  int written = 0;
  return EVP_CipherFinal_ex(cipher.get(), &no_padding, &written) == 1;
}

}  // namespace

std::string Crypto::sha256(std::string_view data) const {
  std::string digest(SHA256_DIGEST_LENGTH, '\0');
  CHECK(SHA256(input(data), data.size(), output(digest)) != nullptr);
  return digest;
}

std::string Crypto::hmac_sha256(std::string_view key, std::string_view data) const {
  std::string tag(SHA256_DIGEST_LENGTH, '\0');
  CHECK(HMAC(EVP_sha256(), input(key), length(key), input(data), data.size(), output(tag),
             nullptr) != nullptr);
  return tag;
}

std::string Crypto::encrypt(std::string_view key, std::string_view nonce, std::string_view context,
                            std::string_view plaintext) const {
  std::string text(plaintext), tag(kTagSize, '\0');
  const Cipher cipher = run_gcm(kEncrypt, key, nonce, context, text);
  CHECK(finish_gcm(cipher));
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_GET_TAG, length(tag), output(tag)) == 1);
  return std::string(nonce) + text + tag;
}

std::optional<std::string> Crypto::decrypt(std::string_view key, std::string_view context,
                                           std::string_view encrypted) const {
  if (encrypted.size() < kNonceSize + kTagSize) return std::nullopt;
  std::string text(encrypted.substr(kNonceSize, encrypted.size() - kNonceSize - kTagSize));
  std::string tag(encrypted.substr(encrypted.size() - kTagSize));
  const Cipher cipher = run_gcm(kDecrypt, key, encrypted.substr(0, kNonceSize), context, text);
  CHECK(EVP_CIPHER_CTX_ctrl(cipher.get(), EVP_CTRL_GCM_SET_TAG, length(tag), output(tag)) == 1);
  if (!finish_gcm(cipher)) return std::nullopt;
  return text;
}

}  // namespace world::openssl
