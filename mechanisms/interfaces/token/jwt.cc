#include "mechanisms/interfaces/token/jwt.h"

#include <algorithm>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/token/base64.h"

namespace security {
namespace {

constexpr std::size_t kMaxTokenSize = 8192;

Json to_numeric_date(core::Time time) {
  const std::int64_t ms = time.time_since_epoch() / std::chrono::milliseconds(1);
  const std::int64_t magnitude = std::max(ms, -ms);
  return Json::literal((ms < 0 ? "-" : "") + std::to_string(magnitude / 1000) + "." +
                       std::to_string(1000 + magnitude % 1000).substr(1));
}

bool parse_numeric_date(const Json& value, core::Time& time) {
  core::Duration since_epoch{};
  if (value.type != Json::Type::literal || !core::parse(value.text + "s", since_epoch))
    return false;
  time = core::Time(since_epoch);
  return true;
}

std::string signing_input(const std::string& algorithm, const std::string& key_id,
                          std::string_view payload) {
  return to_base64url(Json().add("alg", algorithm).add("kid", key_id).dump()) + "." +
         to_base64url(payload);
}

std::optional<Json> parse_token_part(std::string_view part) {
  std::optional<Json> value = Json::parse(from_base64url(part).value_or(""));
  if (value && value->type != Json::Type::object) value.reset();
  return value;
}

std::string parse_claims(const Json& json, Claims& claims) {
  claims = {.issuer = json["iss"].text,
            .subject = json["sub"].text,
            .audiences = json["aud"].strings(),
            .roles = json["roles"].strings()};
  if (claims.subject.empty()) return "the token has no subject (`sub`)";
  if (!parse_numeric_date(json["exp"], claims.expires))
    return "the token has no expiry in seconds (`exp`)";
  if (!parse_numeric_date(json["nbf"], claims.not_before))
    return "the token has no start in seconds (`nbf`)";
  return core::parse(json["sid"].text, claims.session) ? ""
                                                       : "the token has no session number (`sid`)";
}

}  // namespace

Json to_jwks(const std::vector<VerificationKey>& keys) {
  Json list = Json::array();
  for (const VerificationKey& key : keys) {
    if (key.algorithm != Algorithm::rs256) continue;
    Json& jwk = list.items.emplace_back();
    jwk.add("kty", "RSA").add("use", "sig").add("alg", "RS256").add("kid", key.id);
    jwk.add("n", key.material).add("e", "AQAB");
  }
  return Json().add("keys", list);
}

std::string Claims::to_json() const {
  Json json;
  json.add("iss", issuer).add("sub", subject).add("sid", std::to_string(session));
  json.add("aud", Json::array(audiences)).add("roles", Json::array(roles));
  json.add("nbf", to_numeric_date(not_before)).add("exp", to_numeric_date(expires));
  return json.dump();
}

std::string sign_rs256(const core::Crypto& crypto, const std::string& key_id,
                       const core::RsaKey& key, std::string_view payload) {
  const std::string input = signing_input("RS256", key_id, payload);
  return input + "." + to_base64url(crypto.rsa_sign(key, input));
}

std::string sign_hs256(const core::Crypto& crypto, const std::string& key_id,
                       std::string_view secret, std::string_view payload) {
  const std::string input = signing_input("HS256", key_id, payload);
  return input + "." + to_base64url(crypto.hmac_sha256(secret, input));
}

std::string unsecured_token(const std::string& key_id, std::string_view payload) {
  return signing_input("none", key_id, payload) + ".";
}

bool Token::is_signed_by(const core::Crypto& crypto, const VerificationKey& key) const {
  if (key.algorithm == Algorithm::hs256)
    return crypto.hmac_sha256(key.material, signed_text) == signature;
  return crypto.rsa_verify(from_base64url(key.material).value_or(""), signed_text, signature);
}

std::string parse_token(std::string_view text, Token& token) {
  if (text.size() > kMaxTokenSize)
    return "the token is longer than " + std::to_string(kMaxTokenSize) + " bytes";
  if (std::ranges::count(text, '.') != 2)
    return "the token does not have three parts with dots between them";
  const std::size_t first = text.find('.'), last = text.rfind('.');
  const auto header = parse_token_part(text.substr(0, first));
  const auto claims = parse_token_part(text.substr(first + 1, last - first - 1));
  const auto signature = from_base64url(text.substr(last + 1));
  if (!header) return "the token's header is not a JSON object in base64url";
  if (!claims) return "the token's claims are not a JSON object in base64url";
  if (!signature) return "the token's signature is not in base64url";
  if (std::ranges::count(header->names, "crit") > 0)
    return "the token needs extensions (`crit`), and none is supported";
  token = {.algorithm = (*header)["alg"].text,
           .key_id = (*header)["kid"].text,
           .signed_text = std::string(text.substr(0, last)),
           .signature = *signature};
  if (token.algorithm.empty()) return "the token names no algorithm (`alg`)";
  return parse_claims(*claims, token.claims);
}

}  // namespace security
