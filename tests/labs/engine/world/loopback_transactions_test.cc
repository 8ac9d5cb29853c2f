// The transactions family over real sockets and files: each kind serves, loses a node, gets it
// back, and keeps its promises.
#include <gtest/gtest.h>

#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/loopback/loopback.h"
#include "labs/guide/condition.h"

namespace {

struct TransactionsCase {
  const char *name, *kind;
  world::SettingValues settings;
  const char* progress;  // A condition that shows what the kind is about.
  const char* promise;
};
void PrintTo(const TransactionsCase& item, std::ostream* out) { *out << item.name; }

class LoopbackTransactions : public testing::TestWithParam<TransactionsCase> {};

TEST_P(LoopbackTransactions, ServeThroughACrashAndKeepTheirPromises) {
  using namespace std::chrono_literals;
  const TransactionsCase& one = GetParam();
  world::System system{.machine = world::ideal_machine()};
  system.groups.push_back({"servers", catalog::find_kind(one.kind), 3, {}, one.settings});
  world::SettingValues load{
      {"txn.transfers", "0.5"}, {"txn.audits", "0.05"}, {"txn.lists", "0.45"}};
  if (one.kind == std::string("saga")) load = {{"txn.transfers", "1"}};
  // With more values, one session may change a row before another looks it up, which would count as
  // a miss.
  if (one.kind == std::string("table"))
    load = {{"values", "1"}, {"keys.count", "100000"}, {"mix.reads", "0.5"}, {"find_back", "on"}};
  load.insert(load.end(), {{"rate", "0"}, {"sessions", "1"}, {"think", "5ms"}, {"deadline", "5s"}});
  system.groups.push_back({"clients", catalog::find_kind("users"), 2, {"servers"}, load});
  world::LoopbackWorld world(system, 1);
  guide::LabState facts(world.nodes());
  world.add_listener(&facts);
  const auto holds = [&](const char* condition) {
    return guide::evaluate(guide::parse_condition_line(condition, 1), facts).holds;
  };
  const auto comes_true = [&](const char* condition) {
    for (int i = 0; i < 1500 && !holds(condition); ++i) world.run_for(20ms);
    return holds(condition);
  };
  ASSERT_TRUE(comes_true("ops ok > 20"));
  world.apply("crash S2");
  world.run_for(100ms);
  world.apply("restart S2");
  facts.begin_step();
  EXPECT_TRUE(comes_true("ops ok > 40"));
  EXPECT_TRUE(comes_true(one.progress)) << one.progress;
  world.apply("set clients.active=off");
  EXPECT_TRUE(comes_true(one.promise)) << one.promise;
  EXPECT_TRUE(holds("no violation")) << facts.violation();
}

INSTANTIATE_TEST_SUITE_P(
    Kinds, LoopbackTransactions,
    testing::Values(
        TransactionsCase{"database",
                         "database",
                         {{"control", "locking"}, {"attempt_timeout", "200ms"}},
                         "sent(Vote) > 10",
                         "strict-serializable"},
        TransactionsCase{
            "orchestrated", "saga", {}, "sent(DoStep) > 10", "sum(saga_accounts_sum) == 1000"},
        TransactionsCase{"choreographed",
                         "saga",
                         {{"style", "choreographed"}},
                         "sent(HandOver) > 10",
                         "sum(saga_accounts_sum) == 1000"},
        TransactionsCase{"table",
                         "table",
                         {{"index", "global"}},
                         "gained(index_entries_written_total) > 10",
                         "gained(index_missed_total) == 0"},
        TransactionsCase{"replicated",
                         "replicated-database",
                         {{"control", "locking"}, {"attempt_timeout", "200ms"}},
                         "sent(Vote) > 10",
                         "strict-serializable"},
        TransactionsCase{"spanner",
                         "spanner",
                         {{"split_keys", "3"}},
                         "sum(store_splits_total) > 0",
                         "strict-serializable"}),
    [](const auto& kind) { return std::string(kind.param.name); });

}  // namespace
