// Checks tokens against a copy of their issuer's keys and revocations, as in RFC 8725 (JSON Web
// Token Best Current Practices). Each signature is checked once, and the claims every time.
#pragma once
#include <map>

#include "mechanisms/core/settings.h"
#include "mechanisms/interfaces/token/jwt.h"

namespace security {

// `ann@staff` belongs to `staff`. A name without @ is its own group.
inline std::string group_of(const std::string& subject) {
  return subject.substr(subject.rfind('@') + 1);
}

struct IssuerState {
  std::string name{};
  std::vector<VerificationKey> keys{};
  // By subject or group: its sessions up to this number are revoked.
  std::map<std::string, std::uint64_t> revoked{};
  FIELDS(IssuerState, name, keys, revoked)
};

// Each is read at exactly one `if`. See McLean, Critical vulnerabilities in JSON Web Token libraries (2015).
struct VerifierFlaws {
  bool alg_none{}, key_confusion{}, no_audience_check{};
  FIELDS(VerifierFlaws, alg_none, key_confusion, no_audience_check)
  static constexpr std::array kDeclared{
      core::Setting{"alg_none", "", "", "",
                    "Accepts a token whose header says that it needs no signature."},
      core::Setting{
          "key_confusion", "", "", "",
          "Lets the token choose the algorithm, so a public key can serve as an HMAC secret."},
      core::Setting{"no_audience_check", "", "", "",
                    "Accepts a token that was issued for another application."}};
};

inline constexpr char kDefaultAudience[] = "api";
inline constexpr core::Duration kMaxLeeway = std::chrono::minutes(5);

struct VerifierSettings {
  static constexpr bool kFlattenSettings = true;
  std::string audience = kDefaultAudience;
  core::Duration leeway = std::chrono::seconds(1);
  VerifierFlaws flaws{};
  FIELDS(VerifierSettings, audience, leeway, flaws)
  static constexpr std::array kDeclared{
      core::Setting{"audience", "", "", "",
                    "The application for which it requests and accepts tokens."},
      core::Setting{"leeway", "0", "5m", "",
                    "Accepts a token this much too early or too late, since clocks differ."}};
};

class Verifier {
 public:
  struct Verdict {
    std::string error{};             // Empty: the token is valid.
    bool is_key_unknown = false;     // The issuer may have a newer one.
    const Claims* claims = nullptr;  // Of a valid token, until the next call.
  };

  void configure(const VerifierSettings& settings);
  void update(const IssuerState& issuer);
  Verdict check(const core::Crypto& crypto, std::string_view text, core::Time now);

 private:
  static constexpr std::size_t kMaxVerified = 1024;

  Verdict check_signature(const core::Crypto& crypto, const Token& token) const;
  std::string claims_error(const Claims& claims, core::Time now) const;
  bool is_revoked(const std::string& name, std::uint64_t session) const;

  VerifierSettings settings_;
  IssuerState issuer_;
  std::map<std::string, Claims, std::less<>> verified_;  // By token, under the current keys.
};

}  // namespace security
