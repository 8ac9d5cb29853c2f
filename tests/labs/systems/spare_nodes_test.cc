// The kinds that are one node by default go on working without any one of three.
#include "tests/labs/systems/system_run.h"

namespace systems::spare_nodes {
namespace {

std::string users(const std::string& lines,
                  const std::string& settings = "rate = 50, mix.reads = 0.5") {
  return group("users", "users", 1, "to = [" + lines + "]\nsettings = { " + settings + " }");
}
std::string replicated(const std::string& name, const std::string& kind,
                       const std::string& more = "") {
  return group(name, kind, 3, "replicated = true\n" + more);
}

void play(SystemRun& run, std::initializer_list<std::string> commands) {
  for (const std::string& command : commands) {
    run.apply(command);
    run.run_for(1s);
  }
}

// The index of the node that is lost.
struct WithoutOneNode : testing::TestWithParam<int> {
  std::string crash(const SystemRun& run, const std::string& group_name) const {
    return "crash " + run.nodes_of(group_name).at(GetParam());
  }
};
INSTANTIATE_TEST_SUITE_P(, WithoutOneNode, testing::Values(0, 1, 2));

TEST_P(WithoutOneNode, AWorkQueueTakesNewJobsAndHasLostNone) {
  SystemRun run(users("'jobs'") + replicated("jobs", "queue", "to = ['workers']") +
                group("workers", "service", 2));
  play(run, {"crash workers", crash(run, "jobs"), "restart workers"});
  EXPECT_TRUE(run.is_healthy());
  play(run, {"set users.active=off"});
  EXPECT_GE(run.metric("workers", "service_messages_total"),
            run.metric("users", "user_answers_total"));
  EXPECT_GT(run.metric("users", "user_answers_total"), 300);
}

TEST_P(WithoutOneNode, AnAuthorizationServerRenewsTokensAndStillKnowsWhomToRevoke) {
  const std::string path = users("'shop', 'auth'", "rate = 50, users = 3") +
                           group("shop", "service", 1, "to = ['auth']");
  SystemRun renewing(path +
                     replicated("auth", "auth-server",
                                "settings = { algorithm = 'HS256', token_lifetime = '2s' }"));
  renewing.run_for(2s);
  play(renewing, {crash(renewing, "auth"), "set users.users=6"});
  EXPECT_TRUE(renewing.is_healthy(5s));

  SystemRun revoking(path + replicated("auth", "auth-server", "settings.algorithm = 'HS256'"));
  revoking.run_for(2s);
  play(revoking, {"steal users token", crash(revoking, "auth")});
  revoking.run_for(2s);
  play(revoking, {"send leader revoke users"});
  revoking.run_for(2s);
  const double served = revoking.metric("users", "thief_served_total");
  EXPECT_GT(served, 10);
  EXPECT_TRUE(revoking.is_healthy(1s));
  EXPECT_EQ(revoking.metric("users", "thief_served_total"), served);
}

TEST_P(WithoutOneNode, AKeyServiceUnlocksAStoreWithTheKeyThatItLastRotatedTo) {
  SystemRun run(users("'db'") +
                group("db", "database", 1, "to = ['keys']\nsettings.storage.encrypt = true") +
                replicated("keys", "key-service"));
  run.run_for(2s);
  play(run, {"send keys rotate", "crash db", crash(run, "keys"), "restart db"});
  EXPECT_TRUE(run.is_healthy());
  EXPECT_TRUE(run.is_linearizable());
}

TEST_P(WithoutOneNode, ACertificateAuthorityRenewsCertificatesAndServesNewNodes) {
  SystemRun run(users("'web'") + group("web", "service", 1) +
                group("authority", "ca", 3, "settings.lifetime = '4s'"));
  run.run_for(1s);
  play(run, {crash(run, "authority"), "crash web", "restart web"});
  EXPECT_TRUE(run.is_healthy(10s));
}

TEST(ReplicatedQueue, CountsItsJobsOnceAfterANewLeaderHasTakenOver) {
  SystemRun run(users("'jobs'") + replicated("jobs", "queue", "to = ['workers']") +
                group("workers", "service", 1));
  play(run, {"crash workers", "set users.active=off", "isolate leader", "heal", "restart workers"});
  run.run_for(2s);
  EXPECT_GT(run.metric("workers", "service_messages_total"), 30);
  EXPECT_EQ(run.metric("jobs", "queue_waiting"), 0);
}

TEST(AServiceThatChecksTokens, IsAvailableOnlyIfItsAuthorizationServerIs) {
  const std::string path = users("'shop', 'auth'") + group("shop", "service", 2, "to = ['auth']");
  for (const auto& [auth, is_available] : {std::pair(group("auth", "auth-server", 1), false),
                                           std::pair(replicated("auth", "auth-server"), true)}) {
    const auto promised = parse(path + auth).find("shop")->contract.offer.guarantees;
    EXPECT_EQ(
        std::ranges::find(promised, core::Property::available, &core::Guarantee::property)->holds,
        is_available);
  }
}

TEST(ReplicatedQueue, HasThreeNodesUnlessItSaysOtherwise) {
  const world::System system =
      parse(users("'jobs'") + group("workers", "service", 1) +
            "[[group]]\nname = 'jobs'\nkind = 'queue'\nreplicated = true\nto = ['workers']\n");
  EXPECT_EQ(system.find("jobs")->count, 3u);
}

TEST(SeveralNodesWithoutReplication, AreRefusedWithTheRemedy) {
  for (const char* kind : {"queue", "auth-server", "key-service"})
    EXPECT_NE(refusal(group("box", kind, 3)).find("`replicated = true`"), std::string::npos)
        << kind;
}

}  // namespace
}  // namespace systems::spare_nodes
