// The endpoints of an authorization server, one request at a time.
#include <gtest/gtest.h>

#include "labs/engine/world/crypto/host_crypto.h"
#include "mechanisms/security/oauth/login.h"
#include "mechanisms/security/oauth/server.h"

namespace oauth {
namespace {

struct AuthServer : testing::Test {
  AuthServer() {
    step.rng = &rng;
    step.numbers = &numbers;
    step.crypto = world::host_crypto();
    server.start(step);
  }
  OAuthReply ask(const OAuthRequest& request) {
    server.on_message(step, core::NodeId(2), request);
    return core::decode<OAuthReply>(step.view(step.sends.back().message));
  }
  std::string error_of(const OAuthRequest& request) {
    return Json::parse(ask(request).body).value()["error"].text;
  }
  std::string error_with(const std::string& parameter, const std::string& value) {
    OAuthRequest request = login.next_request(step);
    request.parameters[parameter] = value;
    return error_of(request);
  }
  void advance() { login.on_reply(ask(login.next_request(step))); }

  core::Rng rng;
  core::UniqueNumbers numbers;
  core::Step step;
  Server server{{}, {.algorithm = security::Algorithm::hs256, .roles = {}, .flaws = {}}, {}};
  Login login{Account{.client = "app", .user = "ann"}};
};

TEST_F(AuthServer, SendsACodeOnlyToThisMachineWithPkceAndThePassword) {
  for (const char* uri : {"", "http://evil.example/", "http://localhost.evil.example/",
                          "http://localhost:80@evil.example/", "http://localhost/\r\nA: b"})
    EXPECT_EQ(error_with("redirect_uri", uri), "invalid_request") << uri;
  EXPECT_EQ(error_with("code_challenge_method", "plain"), "invalid_request");
  EXPECT_EQ(error_with("password", "guess"), "access_denied");
  EXPECT_EQ(error_with("redirect_uri", "http://localhost:80/a?b"), "");
}

TEST_F(AuthServer, ACodeIsBoundToItsRequestAndExpires) {
  advance();
  for (const char* parameter : {"code", "code_verifier", "client_id", "redirect_uri"})
    EXPECT_EQ(error_with(parameter, "2.0.other"), "invalid_grant") << parameter;
  EXPECT_EQ(error_of({.endpoint = Endpoint::token,
                      .parameters = {{"grant_type", "refresh_token"},
                                     {"refresh_token", login.code()},
                                     {"client_id", "app"}}}),
            "invalid_grant");
  step.now += std::chrono::minutes(2);
  server.on_timer(step, {});
  EXPECT_EQ(error_of(login.next_request(step)), "invalid_grant");
}

TEST_F(AuthServer, ARetryIsHarmlessAndASecondUseEndsTheSession) {
  advance();
  OAuthRequest redemption = login.next_request(step);
  advance();
  EXPECT_EQ(error_of(redemption), "");
  ++redemption.id;
  EXPECT_EQ(error_of(redemption), "invalid_grant");
  EXPECT_EQ(error_of(login.next_request(step)), "invalid_grant");
}

TEST_F(AuthServer, AClientNeedsItsSecretAndNoSharedKeyIsPublished) {
  login = Login({.client = "orders"});
  EXPECT_EQ(error_with("client_secret", "guess"), "invalid_client");
  EXPECT_EQ(ask({.endpoint = Endpoint::jwks}).body, R"({"keys":[]})");
}

}  // namespace
}  // namespace oauth
