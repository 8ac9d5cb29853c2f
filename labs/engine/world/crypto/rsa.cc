// OpenSSL's own key generation uses its random numbers differently in each version. So a key's
// primes are defined as the first ones after two numbers that follow from the seed.
#include <openssl/bn.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/param_build.h>

#include <map>
#include <mutex>

#include "labs/engine/world/crypto/openssl.h"
#include "mechanisms/core/check.h"

namespace world::openssl {
namespace {

constexpr BN_ULONG kPublicExponent = 65537;
constexpr std::size_t kModulusSize = 256;

using Number = Owned<BIGNUM, BN_free>;
using Scratch = Owned<BN_CTX, BN_CTX_free>;
using Digest = Owned<EVP_MD_CTX, EVP_MD_CTX_free>;
using Key = std::shared_ptr<EVP_PKEY>;

// Remembers what is slow to compute, for all worlds and threads: undo, sweeps and searches run the same seed again and again.
template <class Value>
class Memo {
 public:
  Value get(std::string_view name, const auto& compute) {
    std::unique_lock lock(mutex_);
    if (const auto known = values_.find(name); known != values_.end()) return known->second;
    lock.unlock();
    Value value = compute();
    lock.lock();
    if (values_.size() >= kMaxValues) values_.clear();
    values_.emplace(name, value);
    return value;
  }

 private:
  static constexpr std::size_t kMaxValues = 256;
  std::mutex mutex_;
  std::map<std::string, Value, std::less<>> values_;
};

Number to_number(std::string_view bytes) {
  return Number(BN_bin2bn(input(bytes), length(bytes), nullptr));
}

std::string to_bytes(const Number& number) {
  std::string bytes(BN_num_bytes(number.get()), '\0');
  BN_bn2bin(number.get(), output(bytes));
  return bytes;
}

Number public_exponent() {
  Number exponent(BN_new());
  CHECK(BN_set_word(exponent.get(), kPublicExponent) == 1);
  return exponent;
}

Number product(const Number& a, const Number& b) {
  Number result(BN_new());
  CHECK(BN_mul(result.get(), a.get(), b.get(), Scratch(BN_CTX_new()).get()) == 1);
  return result;
}

Number minus_one(const Number& number) {
  Number result(BN_dup(number.get()));
  CHECK(BN_sub_word(result.get(), 1) == 1);
  return result;
}

Number inverse(const Number& number, const Number& modulus) {
  Number result(BN_mod_inverse(nullptr, number.get(), modulus.get(), Scratch(BN_CTX_new()).get()));
  CHECK(result != nullptr);
  return result;
}

Number derive_prime(const Crypto& crypto, std::string_view seed, const std::string& label) {
  std::string start;
  while (start.size() < kModulusSize / 2) start += crypto.hmac_sha256(seed, label + start);
  output(start)[0] |= 0xc0;  // The product of two such numbers has all its bits.
  start.back() |= 1;
  Number candidate = to_number(start);
  const Scratch scratch(BN_CTX_new());
  while (BN_mod_word(candidate.get(), kPublicExponent) == 1 ||
         BN_check_prime(candidate.get(), scratch.get(), nullptr) != 1)
    CHECK(BN_add_word(candidate.get(), 2) == 1);
  return candidate;
}

Key import_key(int selection, std::initializer_list<std::pair<const char*, Number>> numbers) {
  const Owned<OSSL_PARAM_BLD, OSSL_PARAM_BLD_free> builder(OSSL_PARAM_BLD_new());
  for (const auto& [name, number] : numbers)
    CHECK(OSSL_PARAM_BLD_push_BN(builder.get(), name, number.get()) == 1);
  const Owned<OSSL_PARAM, OSSL_PARAM_free> parameters(OSSL_PARAM_BLD_to_param(builder.get()));
  const Owned<EVP_PKEY_CTX, EVP_PKEY_CTX_free> context(
      EVP_PKEY_CTX_new_from_name(nullptr, "RSA", nullptr));
  EVP_PKEY* key = nullptr;
  CHECK(EVP_PKEY_fromdata_init(context.get()) == 1);
  CHECK(EVP_PKEY_fromdata(context.get(), &key, selection, parameters.get()) == 1);
  return {key, EVP_PKEY_free};
}

Key import_public_key(std::string_view modulus) {
  return import_key(EVP_PKEY_PUBLIC_KEY, {{OSSL_PKEY_PARAM_RSA_N, to_number(modulus)},
                                          {OSSL_PKEY_PARAM_RSA_E, public_exponent()}});
}

// RFC 8017, section 3.2.
Key import_private_key(const core::RsaKey& key) {
  const Number p = to_number(key.p), q = to_number(key.q), e = public_exponent();
  return import_key(EVP_PKEY_KEYPAIR,
                    {{OSSL_PKEY_PARAM_RSA_N, to_number(key.modulus)},
                     {OSSL_PKEY_PARAM_RSA_E, public_exponent()},
                     {OSSL_PKEY_PARAM_RSA_D, inverse(e, product(minus_one(p), minus_one(q)))},
                     {OSSL_PKEY_PARAM_RSA_FACTOR1, to_number(key.p)},
                     {OSSL_PKEY_PARAM_RSA_FACTOR2, to_number(key.q)},
                     {OSSL_PKEY_PARAM_RSA_EXPONENT1, inverse(e, minus_one(p))},
                     {OSSL_PKEY_PARAM_RSA_EXPONENT2, inverse(e, minus_one(q))},
                     {OSSL_PKEY_PARAM_RSA_COEFFICIENT1, inverse(q, p)}});
}

struct KeyMemos {
  Memo<core::RsaKey> by_seed;
  Memo<Key> private_keys, public_keys;  // By modulus.
};
// Never destroyed: at exit, OpenSSL may have shut down first.
KeyMemos& key_memos() {
  static KeyMemos& memos = *new KeyMemos;
  return memos;
}

}  // namespace

core::RsaKey Crypto::derive_rsa_key(std::string_view seed) const {
  return key_memos().by_seed.get(seed, [&] {
    const Number p = derive_prime(*this, seed, "p"), q = derive_prime(*this, seed, "q");
    return core::RsaKey{.modulus = to_bytes(product(p, q)), .p = to_bytes(p), .q = to_bytes(q)};
  });
}

std::string Crypto::rsa_sign(const core::RsaKey& key, std::string_view data) const {
  const Key signer =
      key_memos().private_keys.get(key.modulus, [&] { return import_private_key(key); });
  const Digest digest(EVP_MD_CTX_new());
  std::size_t size = key.modulus.size();
  std::string signature(size, '\0');
  CHECK(EVP_DigestSignInit(digest.get(), nullptr, EVP_sha256(), nullptr, signer.get()) == 1);
  CHECK(EVP_DigestSign(digest.get(), output(signature), &size, input(data), data.size()) == 1);
  return signature;
}

bool Crypto::rsa_verify(std::string_view modulus, std::string_view data,
                        std::string_view signature) const {
  if (modulus.size() != kModulusSize || modulus.front() == '\0') return false;
  const Key key = key_memos().public_keys.get(modulus, [&] { return import_public_key(modulus); });
  const Digest digest(EVP_MD_CTX_new());
  const bool is_valid =
      EVP_DigestVerifyInit(digest.get(), nullptr, EVP_sha256(), nullptr, key.get()) == 1 &&
      EVP_DigestVerify(digest.get(), input(signature), signature.size(), input(data),
                       data.size()) == 1;
  ERR_clear_error();
  return is_valid;
}

}  // namespace world::openssl
