// TLS between any two nodes.
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/mesh/mesh.h"
#include "tests/labs/systems/system_run.h"

namespace systems::tls_tests {
namespace {

std::string site(const std::string& policy, const std::string& users = "rate = 50") {
  return group("users", "users", 1, "to = [\"web\"]\nsettings = { " + users + " }") +
         group("web", "service", 1) + group("authority", "ca", 1, "settings = { " + policy + " }");
}

struct SentSizes : record::Listener {
  void on_name(record::NameId id, std::string_view name) override { names[id] = name; }
  void on_event(const record::Event& event, core::BytesView body) override {
    const std::string& name = names[event.type];
    if (event.kind == record::EventKind::send &&
        (name.ends_with("Hello") || name.ends_with("Finished")))
      flights.push_back(body.size());
  }
  std::map<record::NameId, std::string> names;
  std::vector<std::size_t> flights;
};

TEST(Tls, HasTheFlightsAndRoundTripsOfOpenSsl) {
  struct Case {
    std::string policy;
    int connection;
    std::vector<std::size_t> flights;
    double round_trips;
  };
  for (const Case& c : {Case{R"(tls = "server")", 1, {517, 804, 80}, 2},
                        {R"(tls = "mutual")", 1, {517, 866, 586}, 2},
                        {R"(tls = "server")", 2, {593, 306, 80}, 2},
                        {R"(tls = "server", resumption = false)", 2, {517, 804, 80}, 2},
                        {R"(tls = "server", version = "tls12")", 1, {517, 665, 158, 242}, 3},
                        {R"(tls = "server", version = "tls12")", 2, {521, 141, 51}, 2}}) {
    SystemRun run(
        "machine = 'ideal'\n" +
        site(c.policy + R"(, keep_alive = "100ms", handshake_cpu = "0s")", "active = false"));
    SentSizes sent;
    run.world.add_listener(&sent);
    run.run_for(1s);
    for (int i = 0; i < c.connection; ++i) {
      sent.flights.clear();
      run.stats.begin_step();
      run.apply("send users put a 1");
      run.run_for(1s);
    }
    EXPECT_EQ(sent.flights, c.flights) << c.policy;
    EXPECT_EQ(run.stats.percentile("tls_handshake_ms", 0.5), 2 * c.round_trips) << c.policy;
    EXPECT_EQ(run.stats.operation_count(core::Outcome::ok), 1u);
  }
}

TEST_IN_BOTH_WORLDS(Tls, RotatesCertificatesWithoutLosingARequest) {
  SystemRun run(site(R"(lifetime = "2s", keep_alive = "300ms")"));
  EXPECT_TRUE(run.is_healthy());
  EXPECT_GE(run.metric("authority", "tls_certificates_issued_total"), 8);
  EXPECT_GE(run.metric("web", "tls_resumptions_total"), 5);
}

TEST(Tls, RefusesABadCertificateOfEitherEndAndSaysWhy) {
  for (const auto& [defect, reason] : {std::pair{"expired", " expired at 1 s"},
                                       {"misnamed", " was issued to `somebody-else`"},
                                       {"self-signed", " was issued by"},
                                       {"malformed", " is malformed"}})
    for (const std::string node : {"web-1", "users-1"}) {
      SystemRun run(site(R"(keep_alive = "100ms", resumption = false)"));
      run.run_for(1s);
      run.apply("send authority-1 misissue " + node + " " + defect);
      run.run_for(1s);
      EXPECT_EQ(run.measure(1s).all.answered(), 0u) << defect;
      EXPECT_TRUE(run.stats.log_contains("the certificate of " + node + reason)) << defect;
      run.apply(node == "users-1" ? "set authority.tls=server" : "send authority-1 renew");
      EXPECT_TRUE(run.is_healthy(1s)) << defect;
    }
}

TEST(Tls, JudgesACertificateByTheVerifiersClock) {
  SystemRun run(site(R"(keep_alive = "100ms")"));
  run.apply("skew U1 -30s");
  EXPECT_EQ(run.measure(2s).all.answered(), 0u);
  EXPECT_TRUE(run.stats.log_contains("is not valid before"));
}

TEST(Tls, ReconnectsAfterARestartButNeedsTheAuthority) {
  SystemRun run(site(""));
  run.run_for(1s);
  for (const char* command : {"crash W1 A1", "restart W1"}) run.apply(command);
  EXPECT_EQ(run.measure(2s).all.answered(), 0u);
  run.apply("restart A1");
  EXPECT_TRUE(run.is_healthy());
}

TEST(Tls, ANodeThatMissedTheNewPolicyIsRefusedAndThenLearnsIt) {
  SystemRun run(site(R"(tls = "off")"));
  run.run_for(1s);
  for (const char* command : {"partition A1 | U1", "set authority.tls=mutual"}) run.apply(command);
  run.run_for(1s);
  EXPECT_EQ(run.measure(1s).all.answered(), 0u);
  run.apply("heal");
  EXPECT_TRUE(run.is_healthy());
}

TEST(Tls, ResumptionEndsAStormOfHandshakes) {
  SystemRun run(
      "machine.cores = 1\n" +
      site(
          R"(tls = "server", connections = 100, keep_alive = "0s", handshake_cpu = "9ms", resumption = false)",
          R"(rate = 200, deadline = "300ms")"));
  run.run_for(4s);
  EXPECT_GT(run.measure(2s).all.failed_share(), 0.5);
  run.apply("set authority.resumption=on");
  run.run_for(2s);
  EXPECT_TRUE(run.is_healthy());
}

TEST(Tls, RunsUnderEveryStoreWithItsDefaults) {
  for (const world::Kind* kind : catalog::kinds()) {
    if (!kind->descriptor.operations.contains(core::Function::get)) continue;
    SystemRun run(group("users", "users", 1,
                        "to = [\"db\"]\nsettings = { rate = 50, secret_values = true }") +
                  group("db", kind->name, kind->descriptor.nodes) + group("authority", "ca", 1));
    run.apply("attack all replay");
    EXPECT_TRUE(run.is_healthy(1s)) << kind->name;
    EXPECT_GT(run.stats.dropped_count("forged"), 10u) << kind->name;
  }
}

TEST(Tls, RunsUnderTheLabsOfEveryKind) {
  std::set<std::string> kinds;
  for (const auto& file : catalog::lab_files()) {
    world::System system = catalog::load_lab(std::string(file.name)).system;
    const std::size_t known = kinds.size();
    for (const world::Group& box : system.groups) kinds.insert(box.kind->name);
    if (kinds.size() == known || world::transport_controller(system) != nullptr) continue;
    SystemRun plain(system);
    system.groups.push_back({"zone-authority", catalog::find_kind("ca"), 1, {}, {}});
    SystemRun secured(system);
    for (SystemRun* run : {&plain, &secured}) run->run_for(3s);
    const auto served = [](const SystemRun& run) {
      return run.stats.operation_count(core::Outcome::ok);
    };
    EXPECT_GE(served(secured), served(plain) / 2) << file.name;
    EXPECT_EQ(secured.stats.violation(), "") << file.name;
    EXPECT_EQ(secured.stats.counter_total("tls_handshake_failures_total"), 0) << file.name;
    EXPECT_EQ(secured.stats.dropped_count("reset") + secured.stats.crashes, 0u) << file.name;
  }
  EXPECT_GT(kinds.size(), 40u);
}

TEST(Tls, MakesASingleAuthorityAPointOfFailure) {
  for (const std::size_t nodes : {1u, 2u}) {
    SystemRun run(
        group("users", "users", 1, R"(to = ["db"])") + group("db", "raft", 3) +
        group("authority", "ca", nodes, R"(settings = { lifetime = "3s", keep_alive = "1s" })"));
    const auto& promised = run.system.find("db")->contract.offer.guarantees;
    EXPECT_EQ(
        std::ranges::find(promised, core::Property::available, &core::Guarantee::property)->holds,
        nodes == 2);
    run.run_for(1s);
    run.apply("crash A1");
    run.run_for(5s);
    EXPECT_EQ(static_cast<bool>(run.serves()), nodes == 2);
  }
}

TEST(Tls, SaysHowAnAuthorityIsConnected) {
  EXPECT_NE(refusal(site("") + group("other", "ca", 1)).find("more nodes"), std::string::npos);
  EXPECT_NE(
      refusal(site("") + group("jobs", "service", 1, R"(to = ["authority"])")).find("line from it"),
      std::string::npos);
}

}  // namespace
}  // namespace systems::tls_tests
