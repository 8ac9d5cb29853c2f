// Tokens, roles and thieves in whole systems.
#include "tests/labs/systems/system_run.h"

namespace systems::token_tests {
namespace {

std::string auth(const std::string& settings = R"(algorithm = "HS256")") {
  return group("auth", "auth-server", 1, "settings = { " + settings + " }");
}
const std::string kShortTokens = auth(R"(algorithm = "HS256", token_lifetime = "2s")");
const std::string kPath =
    group("users", "users", 1,
          "to = [\"gateway\", \"auth\"]\nsettings = { rate = 50, users = 3, mix.reads = 0.5 }") +
    group("gateway", "proxy", 1, R"(to = ["auth", "shop"])") +
    group("shop", "service", 1, R"(to = ["auth"])");

void play(SystemRun& run, std::initializer_list<std::string> commands) {
  for (const std::string& command : commands) {
    run.apply(command);
    run.run_for(1s);
  }
}
bool fails_with(SystemRun& run, const std::string& words) {
  return run.measure(2s).all.reason.find(words) != std::string::npos;
}
bool thief_is_served(SystemRun& run) {
  const double before = run.metric("users", "thief_served_total");
  run.run_for(500ms);
  return run.metric("users", "thief_served_total") > before;
}

TEST(Tokens, LinesWithoutSettingsWorkAndAnRsaKeyRotatesUnnoticed) {
  SystemRun run(kPath + auth(""));
  EXPECT_TRUE(run.serves());
  play(run, {"set gateway.to.auth.fetch_every=1h", "send auth rotate"});
  run.apply("set users.users=6");
  EXPECT_TRUE(run.serves());
  EXPECT_EQ(run.metric("auth", "auth_signing_keys"), 2);
}

TEST(Tokens, AnOldKeyGoesWhenItsTokensHaveExpired) {
  SystemRun run(kPath + kShortTokens);
  run.run_for(1s);
  run.apply("send auth rotate");
  EXPECT_TRUE(run.serves(5s));
  EXPECT_EQ(run.metric("auth", "auth_signing_keys"), 1);
}

TEST(Tokens, PoliciesHoldAtTheGatewayAndAtTheService) {
  for (const std::string guard : {"gateway", "shop"}) {
    SystemRun run(kPath + kShortTokens);
    run.apply("set users.to.gateway.retry.attempts=3");
    run.apply("set " + guard + ".allow.write=\"role admin owner\"");
    EXPECT_TRUE(fails_with(run, "`" + guard + "` denies access"));
    EXPECT_LE(run.metric("gateway", "requests_total"), run.metric("users", "user_requests_total"))
        << "no retries";
    run.apply("set auth.roles=users:owner");
    EXPECT_TRUE(run.is_healthy());
    EXPECT_TRUE(run.is_linearizable());
  }
}

TEST(Tokens, WithoutTheServerTheyWorkUntilTheyExpireAndPublicRequestsGoOn) {
  SystemRun run(kPath + auth(R"(algorithm = "HS256", token_lifetime = "5s")"));
  play(run, {"set gateway.allow.read=public", "set shop.allow.read=public", "crash auth"});
  EXPECT_TRUE(run.serves(1s));
  EXPECT_TRUE(fails_with(run, "`auth` does not answer"));
  run.apply("set users.mix.reads=1");
  EXPECT_TRUE(run.serves());
  play(run, {"restart auth", "set users.mix.reads=0"});
  EXPECT_TRUE(run.serves());
}

TEST(Tokens, LeewayCoversASkewInEitherDirection) {
  for (const auto& [skew, words] : {std::pair{"+5s", "expired"}, {"-5s", "not valid yet"}}) {
    SystemRun run(kPath + kShortTokens);
    play(run, {std::string("skew gateway ") + skew});
    EXPECT_TRUE(fails_with(run, words));
    run.apply("set gateway.to.auth.leeway=6s");
    EXPECT_TRUE(run.is_healthy());
  }
}

TEST(Tokens, LostAndDoubledMessagesAreNoTheft) {
  SystemRun run(kPath + kShortTokens);
  play(run, {"loss auth 30%", "duplicate auth 30%"});
  run.run_for(20s);
  EXPECT_GT(run.metric("auth", "auth_tokens_issued_total"), 30);
  EXPECT_EQ(run.metric("auth", "auth_reuses_detected_total"), 0);
}

TEST(Tokens, AServiceActsForItsCallerButUndoesAndRunsTimersAsItself) {
  SystemRun run(group("users", "users", 1, R"(to = ["orders", "auth"])") +
                group("orders", "service", 1, R"(to = ["auth"]
on.buy = ["stock.reserve undo stock.release", "stock.forbidden"]
on.every-1s = ["stock.release"])") +
                group("stock", "service", 1, R"(to = ["auth"]
on = { reserve = ["work 1ms"], release = ["work 1ms"], forbidden = ["work 1ms"] }
settings.allow = { reserve = "role users", release = "role orders", forbidden = "role nobody" })") +
                auth());
  run.run_for(2s);
  play(run, {"send auth revoke orders", "set users.active=off"});
  run.run_for(6500ms);
  const double undone = run.metric("orders", "service_compensations_total");
  const double timer_runs = run.metric("orders", "service_timer_runs_total");
  EXPECT_GT(undone, 10);
  EXPECT_GE(timer_runs, 8);
  EXPECT_EQ(run.metric("stock", "requests_answered_total"), 2 * undone + timer_runs);
}

TEST(Thief, IsStoppedByRevocationOrWithdrawalWhichSurviveARestart) {
  for (const std::string remedy : {"revoke users", "withdraw"}) {
    SystemRun run(kPath + auth());
    play(run, {"steal users token", "send auth rotate"});
    EXPECT_TRUE(thief_is_served(run));
    play(run, {"send auth " + remedy, "crash auth gateway shop", "restart all"});
    EXPECT_TRUE(run.measure(2s).all.answered() > 50);
    EXPECT_FALSE(thief_is_served(run)) << remedy;
    play(run, {"steal users off"});
    EXPECT_TRUE(run.serves());
  }
}

TEST(Thief, KeepsARefreshTokenOnlyWithoutRotation) {
  for (const std::string rotates : {"on", "off"}) {
    SystemRun run(kPath + kShortTokens);
    play(run, {"set auth.rotate_refresh=" + rotates, "steal users refresh-token"});
    run.run_for(8s);
    EXPECT_EQ(thief_is_served(run), rotates == "off");
  }
}

TEST(Thief, ForgesOnlyIfEveryVerifierHasTheFlaw) {
  for (const auto& [theft, flaw] :
       std::map<std::string, std::string>{{"alg-none", "alg_none"},
                                          {"key-confusion", "key_confusion"},
                                          {"audience", "no_audience_check"}}) {
    SystemRun run(kPath + auth(""));
    play(run, {"steal users " + theft, "set gateway.to.auth.flaw." + flaw + "=on"});
    EXPECT_EQ(run.stats.violation(), "");
    play(run, {"set shop.to.auth.flaw." + flaw + "=on"});
    EXPECT_NE(run.stats.violation().find("No forged request"), std::string::npos) << theft;
    play(run, {"set shop.to.auth.flaw." + flaw + "=off"});
    EXPECT_FALSE(thief_is_served(run));
  }
}

TEST(AccessPolicies, AreRefusedWithAReason) {
  const std::pair<std::string, std::string> cases[] = {
      {"to = ['auth']\nsettings.allow.read = 'admins'", "expected `public`"},
      {"to = ['auth']\nsettings.allow.read = 'role a,b'", "spaces between roles"},
      {"to = ['auth']\nsettings.allow.raed = 'token'", "no such request"},
      {"to = ['auth', 'second']", "only one authorization server"},
      {"settings.allow.read = 'token'", "Connect it to an authorization server"}};
  for (const auto& [lines, words] : cases) {
    const std::string why =
        refusal(group("shop", "service", 1, lines) + auth() + group("second", "auth-server", 1));
    EXPECT_NE(why.find(words), std::string::npos) << lines << ": " << why;
  }
  EXPECT_NE(refusal(auth("roles = 'admin'")).find("GROUP:ROLE"), std::string::npos);
}

}  // namespace
}  // namespace systems::token_tests
