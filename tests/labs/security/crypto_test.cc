// The host's cryptography and the formats on top of it, against published vectors.
#include <gtest/gtest.h>

#include "labs/engine/world/crypto/host_crypto.h"
#include "mechanisms/security/encryption/ciphertext.h"
#include "mechanisms/security/oauth/messages.h"

namespace security {
namespace {

using namespace std::chrono_literals;

const core::Crypto& crypto = *world::host_crypto();
std::string decoded(std::string_view text) { return from_base64url(text).value(); }

// RFC 7520, section 4.
const std::string kPayload =
    "SXTigJlzIGEgZGFuZ2Vyb3VzIGJ1c2luZXNzLCBGcm9kbywgZ29pbmcgb3V0IHlvdXIgZG9v"
    "ci4gWW91IHN0ZXAgb250byB0aGUgcm9hZCwgYW5kIGlmIHlvdSBkb24ndCBrZWVwIHlvdXIg"
    "ZmVldCwgdGhlcmXigJlzIG5vIGtub3dpbmcgd2hlcmUgeW91IG1pZ2h0IGJlIHN3ZXB0IG9m"
    "ZiB0by4";

TEST(Rfc7520, Rs256MatchesByteForByte) {
  const core::RsaKey key{
      .modulus = decoded("n4EPtAOCc9AlkeQHPzHStgAbgs7bTZLwUBZdR8_KuKPEHLd4rHVTeT-O-XV2jRojdNhxJWTD"
                         "vNd7nqQ0VEiZQHz_AJmSCpMaJMRBSFKrKb2wqVwGU_NsYOYL-QtiWN2lbzcEe6XC0dApr5yd"
                         "QLrHqkHHig3RBordaZ6Aj-oBHqFEHYpPe7Tpe-OfVfHd1E6cS6M1FZcD1NNLYD5lFHpPI9bT"
                         "wJlsde3uhGqC0ZCuEHg8lhzwOHrtIQbS0FVbb9k3-tVTU4fg_3L_vniUFAKwuCLqKnS2BYwd"
                         "q_mzSnbLY7h_qixoR7jig3__kRhuaxwUkRz5iaiQkqgc5gHdrNP5zw"),
      .p = decoded("3Slxg_DwTXJcb6095RoXygQCAZ5RnAvZlno1yhHtnUex_fp7AZ_9nRaO7HX_-SFfGQeutao2"
                   "TDjDAWU4Vupk8rw9JR0AzZ0N2fvuIAmr_WCsmGpeNqQnev1T7IyEsnh8UMt-n5CafhkikzhE"
                   "srmndH6LxOrvRJlsPp6Zv8bUq0k"),
      .q = decoded("uKE2dh-cTf6ERF4k4e_jy78GfPYUIaUyoSSJuBzp3Cubk3OCqs6grT8bR_cu0Dm1MZwWmtdq"
                   "DyI95HrUeq3MP15vMMON8lHTeZu2lmKvwqW7anV5UzhM1iZ7z4yMkuUwFWoBvyY898EXvRD-"
                   "hdqRxHlSqAZ192zB3pVFJ0s7pFc")};
  const std::string input =
      "eyJhbGciOiJSUzI1NiIsImtpZCI6ImJpbGJvLmJhZ2dpbnNAaG9iYml0b24uZXhhbXBsZSJ9." + kPayload;
  const std::string signature =
      "MRjdkly7_-oTPTS3AXP41iQIGKa80A0ZmTuV5MEaHoxnW2e5CZ5NlKtainoFmKZopdHM1O2U"
      "4mwzJdQx996ivp83xuglII7PNDi84wnB-BDkoBwA78185hX-Es4JIwmDLJK3lfWRa-XtL0Rn"
      "ltuYv746iYTh_qHRD68BNt1uSNCrUCTJDt5aAE6x8wW1Kt9eRo4QPocSadnHXFxnt8Is9Uzp"
      "ERV0ePPQdLuW3IS_de3xyIrDaLGdjluPxUAhb6L2aXic1U12podGU0KLUQSE_oI-ZnmKJ3F4"
      "uOZDnd6QZWJushZ41Axf_fcIe8u9ipH84ogoree7vjbU5y18kDquDg";
  EXPECT_EQ(sign_rs256(crypto, "bilbo.baggins@hobbiton.example", key, decoded(kPayload)),
            input + "." + signature);
  EXPECT_TRUE(crypto.rsa_verify(key.modulus, input, decoded(signature)));
  EXPECT_FALSE(crypto.rsa_verify(key.modulus, input + "x", decoded(signature)));
  EXPECT_FALSE(crypto.rsa_verify(std::string(256, '\2'), input, decoded(signature)));
}

TEST(Rfc7520, Hs256MatchesByteForByte) {
  const std::string secret = decoded("hJtXIZ2uSN5kbQfbtTNWbpdmhkV8FJG-Onbc6mxCcYg");
  EXPECT_EQ(sign_hs256(crypto, "018c0ae5-4d9b-471b-bfd6-eef314bc7037", secret, decoded(kPayload)),
            "eyJhbGciOiJIUzI1NiIsImtpZCI6IjAxOGMwYWU1LTRkOWItNDcxYi1iZmQ2LWVlZjMxNGJjNzAzNyJ9." +
                kPayload + ".s0h6KThzkfBBBkLspW1h84VsJZFTsPPqMDA7g1Md7p0");
}

TEST(Rfc7636, TheChallengeMatches) {
  EXPECT_EQ(oauth::code_challenge(crypto, "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk"),
            "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
}

// McGrew and Viega, The Galois/Counter Mode of Operation, test case 14.
TEST(HostCrypto, AesGcmMatchesItsSpecification) {
  const std::string key(32, '\0'), nonce(12, '\0'), text(16, '\0');
  EXPECT_EQ(crypto.encrypt(key, nonce, "", text),
            nonce + decoded("zqdAPU1ga24HTsXTuvOdGNDRyKeZmWvwJluYtdSKuRk"));
}

// The expected value was computed without OpenSSL's arithmetic, so it holds for every version.
TEST(HostCrypto, AnRsaKeyDependsOnlyOnItsSeed) {
  EXPECT_EQ(to_base64url(crypto.sha256(crypto.derive_rsa_key("seed").modulus)),
            "krgSfOxQO7Y17OxSfyEIPkrTvKj1utCfVCzevrISCQk");
}

TEST(Ciphertext, OpensOnlyUnchangedWithItsKeyInItsPlace) {
  const encryption::KeyRing keys{{1, "old"}, {2, "new"}};
  for (const std::string value : {"", "value"}) {
    const std::string sealed = encryption::seal(crypto, keys, "k", 1, value);
    EXPECT_EQ(encryption::unseal(crypto, keys, "k", sealed), value);
    EXPECT_NE(encryption::seal(crypto, keys, "k", 2, value), sealed);
    EXPECT_FALSE(encryption::unseal(crypto, keys, "other", sealed));
    for (std::size_t i = 0; i < sealed.size(); ++i) {
      std::string altered = sealed;
      altered[i] = altered[i] == '1' ? '2' : '1';
      EXPECT_FALSE(encryption::unseal(crypto, keys, "k", altered)) << i;
    }
  }
}

std::string error_of(const std::string& token, core::Duration now = 15s) {
  Verifier verifier;
  verifier.update(
      {.name = "auth", .keys = {{.id = "k", .algorithm = Algorithm::hs256, .material = "secret"}}});
  return verifier.check(crypto, token, core::Time(now)).error;
}
std::string token_with(const std::string& claims) {
  return sign_hs256(crypto, "k", "secret", claims);
}
const std::string kClaims = R"({"iss":"auth","sub":"a","sid":"1","aud":"api","nbf":10,"exp":20.5})";

TEST(JwtVerifier, AcceptsFromTheStartToTheExpiryWithLeeway) {
  EXPECT_NE(error_of(token_with(kClaims), 8999ms), "");
  EXPECT_EQ(error_of(token_with(kClaims), 9s), "");
  EXPECT_EQ(error_of(token_with(kClaims), 21499ms), "");
  EXPECT_NE(error_of(token_with(kClaims), 21500ms), "");
}

TEST(JwtVerifier, SaysWhatIsWrong) {
  const std::pair<std::string, std::string> cases[] = {
      {"", "three parts"},
      {std::string(9000, 'a'), "longer"},
      {"!.e30.", "header"},
      {"e30.e30.", "algorithm"},
      {token_with(kClaims) + "=", "base64url"},
      {token_with("[]"), "claims"},
      {token_with(std::string(999, '[')), "claims"},
      {token_with(R"({"sub":"a","sub":"b"})"), "claims"},
      {token_with(R"({"sub":"a","exp":"9"})"), "expiry"},
      {token_with(R"({"sub":"a","exp":99999999999999999999})"), "expiry"},
      {token_with(R"({"sub":"a","sid":1,"nbf":0,"exp":99})"), "issuer"},
      {sign_hs256(crypto, "k", "guess", kClaims), "signature"},
      {sign_hs256(crypto, "other", "secret", kClaims), "key"},
      {unsecured_token("k", kClaims), "not signed"}};
  for (const auto& [token, word] : cases)
    EXPECT_NE(error_of(token).find(word), std::string::npos) << word << ": " << error_of(token);
}

}  // namespace
}  // namespace security
