// A write is done, but its reply is lost. By the time the retry gets through, the server has
// forgotten the session. It must not do the write again, and must say so.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/simulated.h"
#include "labs/guide/lab_state.h"
#include "mechanisms/traffic/clients/session_table.h"

namespace {

using namespace std::chrono_literals;

struct SessionStore {
  std::string server, write;
};
void PrintTo(const SessionStore& store, std::ostream* out) { *out << store.server; }

struct ForgottenSession : testing::TestWithParam<SessionStore> {};

TEST_P(ForgottenSession, IsRefusedAndItsOutcomeIsUnknown) {
  const SessionStore& store = GetParam();
  world::System system{.machine = world::ideal_machine()};
  system.link.delay = 1ms;
  system.groups = {{"servers", catalog::find_kind(store.server), 1, {}, {}},
                   {"clients",
                    catalog::find_kind("users"),
                    2,
                    {"servers"},
                    {{"active", "off"}, {"deadline", "1h"}}}};
  world::SimulatedWorld world(system, 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  const auto write = [&](const std::string& client) {
    world.apply("send " + client + " " + store.write);
    world.run_for(30ms);
  };
  world.run_for(2s);
  write("C1");
  world.apply("partition S1 -> C1");
  write("C1");
  world.apply("partition C1 -> S1");
  for (std::uint32_t session = 0; session < 2 * clients::kMaxSessions; ++session) {
    write("C2");
    world.apply("crash C2");
    world.apply("restart C2");
  }
  ASSERT_EQ(facts.operation_count(core::Outcome::unknown), 0u);
  world.apply("heal");
  world.run_for(3s);
  EXPECT_EQ(facts.operation_count(core::Outcome::unknown), 1u);
  const std::uint64_t done = facts.operation_count(core::Outcome::ok);
  write("C1");
  world.run_for(1s);
  EXPECT_EQ(facts.operation_count(core::Outcome::ok), done + 1)
      << "the client goes on with a new session";
  EXPECT_EQ(facts.violation(), "");
}

INSTANTIATE_TEST_SUITE_P(, ForgottenSession,
                         testing::Values(SessionStore{"raft", "put k v"},
                                         SessionStore{"database", "txn add a1 1"},
                                         SessionStore{"saga", "txn add a1 1"},
                                         SessionStore{"spanner", "txn add a1 1"},
                                         SessionStore{"table", "put k v"}),
                         [](const auto& item) { return item.param.server; });

}  // namespace
