#include "mechanisms/security/jwt/verifier.h"

#include <algorithm>

namespace security {

void Verifier::configure(const VerifierSettings& settings) {
  settings_ = settings;
  verified_.clear();
}

void Verifier::update(const IssuerState& issuer) {
  if (issuer.keys != issuer_.keys) verified_.clear();
  issuer_ = issuer;
}

Verifier::Verdict Verifier::check(const core::Crypto& crypto, std::string_view text,
                                  core::Time now) {
  auto verified = verified_.find(text);
  if (verified == verified_.end()) {
    Token token;
    if (std::string error = parse_token(text, token); !error.empty()) return {.error = error};
    if (Verdict verdict = check_signature(crypto, token); !verdict.error.empty()) return verdict;
    if (verified_.size() >= kMaxVerified) verified_.clear();
    verified = verified_.emplace(text, std::move(token.claims)).first;
  }
  if (std::string error = claims_error(verified->second, now); !error.empty())
    return {.error = error};
  return {.claims = &verified->second};
}

Verifier::Verdict Verifier::check_signature(const core::Crypto& crypto, const Token& token) const {
  if (token.algorithm == "none") {
    if (settings_.flaws.alg_none) return {};
    return {.error = "the token is not signed"};
  }
  const auto known = std::ranges::find(issuer_.keys, token.key_id, &VerificationKey::id);
  if (known == issuer_.keys.end())
    return {.error = "the token's key is unknown", .is_key_unknown = true};
  // The key decides the algorithm, since a forger writes the header (section 3.1).
  VerificationKey key = *known;
  if (settings_.flaws.key_confusion) core::parse(token.algorithm, key.algorithm);
  if (token.algorithm != core::name_of(key.algorithm))
    return {.error = "the token's algorithm is not that of its key"};
  return {.error = token.is_signed_by(crypto, key) ? "" : "the token's signature is wrong"};
}

std::string Verifier::claims_error(const Claims& claims, core::Time now) const {
  if (claims.issuer != issuer_.name) return "the token is from another issuer";
  // Otherwise any application that a user signs in to could act as that user here (section 3.9).
  if (std::ranges::count(claims.audiences, settings_.audience) == 0 &&
      !settings_.flaws.no_audience_check)
    return "the token is for another audience";
  if (now + settings_.leeway < claims.not_before) return "the token is not valid yet";
  if (now - settings_.leeway >= claims.expires) return "the token has expired";
  if (is_revoked(claims.subject, claims.session) ||
      is_revoked(group_of(claims.subject), claims.session))
    return "the token is revoked";
  return "";
}

bool Verifier::is_revoked(const std::string& name, std::uint64_t session) const {
  const auto entry = issuer_.revoked.find(name);
  return entry != issuer_.revoked.end() && session <= entry->second;
}

}  // namespace security
