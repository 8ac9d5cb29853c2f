#include "tests/hostile/security_readers.h"

#include "labs/engine/world/crypto/host_crypto.h"
#include "labs/gateways/http/oauth.h"
#include "mechanisms/core/check.h"
#include "mechanisms/security/encryption/ciphertext.h"
#include "mechanisms/security/oauth/server.h"
#include "mechanisms/serving/access/policy.h"

namespace hostile {
namespace {

std::string sign_claims(const std::string& claims) {
  return security::sign_hs256(*world::host_crypto(), "k1", "secret", claims);
}

std::vector<std::string> token_claims() {
  return {
      R"({"iss":"auth","sub":"ann@staff","sid":"7","aud":["api"],"roles":["a"],"nbf":-1.5,"exp":300})",
      R"({ "iss":"auth", "sub":"\u0041\n", "sid":1, "aud":"api", "nbf":0, "exp":1, "x":[{"y":null},true,1e-3] })"};
}
std::vector<std::string> signed_tokens() { return {sign_claims(token_claims()[0])}; }

std::string read_token(const std::string& text) {
  security::Verifier verifier;
  verifier.update(
      {.name = "auth",
       .keys = {{.id = "k1", .algorithm = security::Algorithm::hs256, .material = "secret"}}});
  return verifier.check(*world::host_crypto(), text, core::kStart).error;
}

// A mutation of a whole token hardly ever gets past its encoding and its signature.
std::string read_claims(const std::string& text) {
  if (const auto json = security::Json::parse(text.substr(0, 8192)))
    CHECK(security::Json::parse(json->dump()).value().dump() == json->dump());
  return read_token(sign_claims(text));
}

// The end of the path, the authorization and the body, each on a line.
std::vector<std::string> oauth_requests() {
  return {
      "authorize?response_type=code&client_id=app&redirect_uri=http%3A%2F%2F127.0.0.1%3A9%2Fa&"
      "code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM&code_challenge_method="
      "S256\nBasic YTphLXBhc3N3b3Jk\n",
      "token\nBasic YTphLXBhc3N3b3Jk\ngrant_type=client_credentials&audience=api",
      "revoke\n\ntoken=2.1.abc", "revoke\n\ntoken=" + signed_tokens()[0], "jwks\n\n"};
}

std::string read_oauth_request(const std::string& text) {
  const std::size_t first = text.find('\n'), last = text.rfind('\n');
  gateways::HttpRequest http;
  http.target = std::string(gateways::kOAuthPath) + text.substr(0, first);
  http.headers = {{"authorization", text.substr(first + 1, last - first - 1)}};
  http.body = text.substr(last + 1);
  core::Rng rng;
  core::UniqueNumbers numbers;
  core::Step step;
  step.rng = &rng;
  step.numbers = &numbers;
  step.crypto = world::host_crypto();
  oauth::Settings settings;
  settings.algorithm = security::Algorithm::hs256;
  oauth::Server server({}, settings, {});
  server.start(step);
  try {
    server.on_message(step, core::NodeId(2), gateways::parse_oauth_request(http));
  } catch (const gateways::BadHttp& bad) {
    return bad.what();
  }
  const auto reply = core::decode<oauth::OAuthReply>(step.view(step.sends.at(0).message));
  return security::Json::parse(reply.body).value()["error_description"].text;
}

std::vector<std::string> access_policies() { return {"public", "token", "role admin night-shift"}; }
std::string read_access_policy(const std::string& text) {
  serving::AccessPolicy policy;
  return serving::parse_access_policy(text, policy);
}

std::vector<std::string> ciphertexts() {
  return {encryption::seal(*world::host_crypto(), {{1, "key"}}, "k", 0, "value")};
}
std::string read_ciphertext(const std::string& text) {
  const auto value = encryption::unseal(*world::host_crypto(), {{1, "key"}}, "k", text);
  CHECK(!value || value == "value");
  return value ? "" : "it cannot be decrypted";
}

}  // namespace

std::vector<Reader> security_readers() {
  return {{"token", signed_tokens, read_token},
          {"token_claims", token_claims, read_claims},
          {"oauth_request", oauth_requests, read_oauth_request},
          {"access_policy", access_policies, read_access_policy},
          {"ciphertext", ciphertexts, read_ciphertext}};
}

}  // namespace hostile
