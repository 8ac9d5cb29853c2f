// The doubts that follow from the handlers and the settings, without any run.
#include "labs/analysis/review/blind_spots/failovers.h"
#include "labs/analysis/review/blind_spots/quorums.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/blind_spots/step_order.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/premises.h"
#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/verdicts.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

TEST(WriteQuorum, MustOutnumberTheVictimsAmongTheReplicas) {
  const auto advice = [](const std::string& place, const std::string& store,
                         const std::string& survive) {
    const Design design = design_of(
        "group = [{ kind = 'users', to = ['db'], place = ['us-east-1'] }, "
        "{ name = 'db', kind = 'dynamo', count = 12, place = [" +
            place + "], settings = { " + store + " } }]",
        {{"load", "10/s"}, {"survive", survive}});
    const auto loss = loss_of_write_quorum(design.system, *design.requirements.survival);
    return loss ? loss->advice : "kept";
  };
  const std::string one = "'us-east-1'", two = "'us-east-1', 'eu-west-1'";
  EXPECT_EQ(advice(one, "w = 1", "a restart"), "kept");
  EXPECT_EQ(advice(one, "w = 1", "one node"), "Raise `w` to 2.");
  EXPECT_EQ(advice(one, "w = 2", "one zone"), "kept");
  EXPECT_EQ(advice(one, "w = 2", "two nodes"), "Raise `w` to 3.");
  EXPECT_EQ(advice(two, "n = 6, w = 3", "one region"), "Raise `w` to 4.");
  EXPECT_EQ(advice(two, "n = 6, w = 4", "one region"), "kept");
  EXPECT_EQ(advice(two, "n = 6, w = 1, quorum = 'local'", "one zone"), "kept");
  EXPECT_EQ(advice(two, "n = 6, w = 6, quorum = 'local'", "two nodes"),
            "Keep more copies in each region.");
  EXPECT_EQ(advice(two, "n = 2, w = 2, quorum = 'local'", "one node"),
            "Keep more copies in each region.");
  EXPECT_EQ(advice(two, "n = 6, w = 6, quorum = 'local'", "one region"), "Remove `quorum=local`.");
}

TEST(Failover, AMonitorsQuorumIsThatOfOneShard) {
  const auto is_safe = [](const std::string& quorum) {
    const Design design = small_design(
        "",
        "{ name = 'api', kind = 'replica', count = 3, shards = 4, settings.mode = 'semi_sync' }, "
        "{ kind = 'monitor', to = ['api'], shards = 4, settings.quorum = " +
            quorum + " }",
        {});
    return !loss_of_any_write(design.system, Outage::any);
  };
  EXPECT_FALSE(is_safe("1"));
  EXPECT_TRUE(is_safe("2"));
}

TEST(Sessions, EachReadNeedsAReasonWhyItIsFresh) {
  const auto doubt = [](const std::string& kind, const std::string& connection,
                        const std::string& more = "") {
    const Design design = small_design(
        "",
        api("on.view = 'db.get', on.save = 'db.put', settings.to.db = { " + connection + " }") +
            "{ name = 'db', kind = '" + kind + "', count = 3" + more + " }",
        {});
    const auto spot = store_without_sessions(design.system, Consistency::read_your_writes);
    return spot ? spot->clause : "none";
  };
  const std::string lease =
      ", settings.lease = '1s' }, { kind = 'monitor', to = ['db'], count = 1, settings.lease = "
      "'1s'";
  EXPECT_TRUE(program::has(doubt("replica", ""), "still answers reads"));
  EXPECT_EQ(doubt("replica", "", lease), "none");
  EXPECT_TRUE(program::has(doubt("replica", "", lease.substr(lease.find(" }"))), "still answers"));
  EXPECT_EQ(doubt("replica", "session = 'token', read_from = 'replicas'"), "none");
  EXPECT_TRUE(
      program::has(doubt("replica", "session = 'sticky', read_from = 'replicas'", lease), "lags"));
  EXPECT_TRUE(program::has(doubt("multi-leader", ""), "lags"));
  EXPECT_TRUE(program::has(doubt("multi-leader", "session = 'monotonic_reads'"), "lags"));
  EXPECT_EQ(doubt("multi-leader", "session = 'all'"), "none");
  const std::string strict = ", settings.quorum = 'strict'";
  EXPECT_EQ(doubt("dynamo", "", strict), "none");
  EXPECT_TRUE(program::has(doubt("dynamo", "r = 1", strict), "lack a write"));
  EXPECT_TRUE(program::has(doubt("dynamo", ""), "lack a write"));
}

constexpr char kSingleRelay[] = "{ name = 'db-relay', kind = 'change-relay', count = 1 }, ";

TEST(ReadModel, NeedsOneWriterInOrderOrARepair) {
  const auto is_sound = [](const std::string& broker, const std::string& indexer) {
    const Design design = small_design(
        "keys.count = 1",
        api("on.view = 'db.get view', on.edit = 'db.put row; q.publish m via outbox'") +
            kSingleRelay + "{ name = 'db', kind = 'raft' }, { name = 'q', kind = '" + broker +
            "' }, " + "{ name = 'indexer', kind = 'service', on.'q.m' = 'db.put view {value}', " +
            indexer + " }",
        {});
    return !late_overwrite(design.system, Consistency::eventual);
  };
  EXPECT_TRUE(is_sound("broker", "count = 1"));
  EXPECT_FALSE(is_sound("broker", "count = 2"));
  EXPECT_FALSE(is_sound("queue", "count = 1"));
  EXPECT_TRUE(is_sound("queue", "count = 2, on.every-5s = 'db.get row; db.put view {result}'"));
}

TEST(ReadModel, AMarkStopsAPeerButKeepsNoOrder) {
  const auto is_sound = [](const std::string& broker, const std::string& steps,
                           const std::string& users = "keys.count = 1") {
    const Design design = small_design(
        users,
        api("on.view = 'db.get view', on.edit = 'db.put row; q.publish m via outbox'") +
            "{ name = 'db', kind = 'database' }, { name = 'q', kind = '" + broker + "' }, " +
            "{ name = 'indexer', kind = 'service', count = 2, on.'q.m' = '" + steps + "' }",
        {});
    return !late_overwrite(design.system, Consistency::eventual);
  };
  const std::string marked = "db.txn expect done:{id} \"\" put done:{id} 1 put view {value}";
  EXPECT_TRUE(is_sound("broker", marked));
  EXPECT_FALSE(is_sound("queue", marked));
  // The messages for that one view are then in several partitions.
  EXPECT_FALSE(is_sound("broker", marked, "keys.count = 100"));
  EXPECT_FALSE(is_sound("broker", "db.add quota limit 1000000; db.put view {value}"));
}

TEST(ReadModel, GetsOnlyAdviceThatCanHelp) {
  const auto advice = [](const std::string& subscribers, const std::string& view) {
    const Design design =
        small_design("",
                     api("on.view = 'view.get', on.edit = 'db.put'") + subscribers + kSingleRelay +
                         "{ name = 'db', kind = 'raft' }, { name = 'view', kind = '" + view + "' }",
                     {});
    return late_overwrite(design.system, Consistency::eventual).value_or(BlindSpot{}).advice;
  };
  const std::string reader = "{ name = 'w', kind = 'service', count = 1, on.'db.changes' = ";
  EXPECT_EQ(advice(reader + "'view.put' }, ", "raft"), "");
  EXPECT_TRUE(advice(reader + "'view.put' }, ", "database").contains("applies writes in order"));
  EXPECT_TRUE(advice(reader + "'indexer.index' }, { name = 'indexer', kind = 'service', count = 1, "
                              "on.index = 'view.put' }, ",
                     "raft")
                  .contains("without calling `indexer`"));
}

TEST(ReadModel, MustNotCopyAnOldValue) {
  const auto is_sound = [](const std::string& store, const std::string& read) {
    const Design design =
        small_design("",
                     api("on.view = 'view.get', on.edit = 'db.put; q.publish m'") +
                         "{ name = 'db', count = 3, " + store +
                         " }, { name = 'view', kind = 'raft' }, "
                         "{ name = 'q', kind = 'broker' }, { name = 'hot', kind = 'cache' }, "
                         "{ name = 'indexer', kind = 'service', on.'q.m' = '" +
                         read + "; view.put {key} {result}' }",
                     {});
    return !copy_of_stale_read(design.system, Consistency::eventual);
  };
  EXPECT_TRUE(is_sound("kind = 'raft'", "db.get"));
  EXPECT_FALSE(is_sound("kind = 'raft'", "db.get via hot"));
  EXPECT_FALSE(is_sound("kind = 'spanner', settings.staleness = '5s'", "db.get"));
  EXPECT_FALSE(is_sound("kind = 'multi-leader'", "db.get"));
  EXPECT_FALSE(is_sound("kind = 'dynamo'", "db.get"));
  EXPECT_TRUE(is_sound("kind = 'dynamo', settings.quorum = 'strict'", "db.get"));
}

bool loses_between_steps(const std::string& handlers) {
  const world::System system =
      small_design("", api(handlers) + "{ name = 'db', kind = 'database' }", {}).system;
  return !gaps_in_kept_writes(system).empty();
}

TEST(Undo, WipesOutOthersUnlessItChecksItsOwnKey) {
  EXPECT_TRUE(
      loses_between_steps("on.save = 'db.add quota limit 9; db.put undo db.delete; db.get x'"));
  EXPECT_TRUE(loses_between_steps("on.save = 'db.put undo db.txn put {key} none; db.get x'"));
  const std::string checked = " undo db.txn expect {key} {value} put {key} none; db.get x'";
  EXPECT_FALSE(loses_between_steps("on.save = 'db.create" + checked));
  // The value that this put has replaced does not come back.
  EXPECT_TRUE(loses_between_steps("on.save = 'db.put" + checked));
}

TEST(Rollup, LosesWhatIsCountedBeforeItsReset) {
  const std::string start = "on.like = 'db.add likes', on.every-5s = 'db.get likes; ";
  EXPECT_TRUE(loses_between_steps(start + "db.add total {result}; db.put likes 0'"));
  EXPECT_TRUE(loses_between_steps(start + "db.txn add total {result} put likes 0'"));
  EXPECT_FALSE(
      loses_between_steps(start + "db.txn expect likes {result} add total {result} put likes 0'"));
}

TEST(Check, IsStaleOnlyIfALaterRequestMakesIt) {
  const auto is_stale = [](const std::string& key) {
    const Design design = small_design(
        "",
        api("on.book = 'db.create " + key + "; q.publish m'") +
            "{ name = 'db', kind = 'raft' }, { name = 'q', kind = 'queue' }, " +
            "{ name = 'worker', kind = 'service', on.'q.m' = 'db.delete " + key + "' }",
        {});
    return late_write_before_check(design.system, Consistency::read_your_writes).has_value();
  };
  EXPECT_TRUE(is_stale("seat:{key}"));
  EXPECT_FALSE(is_stale("order:{id}"));
}

TEST(SingleCache, IsFreshOnlyIfEveryWritePassesIt) {
  const auto is_fresh = [](const std::string& bulk) {
    const Design design =
        small_design("",
                     api("on.view = 'front.get', on.edit = 'front.put', on.bulk = '" + bulk + "'") +
                         "{ name = 'front', kind = 'cache', count = 1, to = ['db'] }, { name = "
                         "'db', kind = 'raft' }",
                     {});
    return !stale_cache(design.system, Consistency::read_your_writes);
  };
  EXPECT_TRUE(is_fresh("front.delete"));
  EXPECT_FALSE(is_fresh("db.put"));
}

TEST(Retries, AreHarmlessIfTheStoreRecognizesThem) {
  const auto is_sound = [](const std::string& handlers, const std::string& kind) {
    const Design design =
        small_design("to.api.retry.attempts = 2",
                     api(handlers) + "{ name = 'db', count = 3, kind = '" + kind + "' }", {});
    return !late_attempt(design.system, Consistency::linearizable);
  };
  EXPECT_TRUE(is_sound("to = ['db']", "ranges"));
  EXPECT_FALSE(is_sound("to = ['db']", "raft"));
  EXPECT_FALSE(is_sound("on.view = 'db.get', on.save = 'db.put'", "ranges"));
}

TEST(Retries, MayBringBackAnOldValueUnlessTheWriteIsMarked) {
  const auto is_sound = [](const std::string& users, const std::string& steps) {
    const Design design = small_design(
        users,
        api("on.view = 'db.get', on.save = '" + steps + "'") + "{ name = 'db', kind = 'database' }",
        {});
    return !late_attempt(design.system, Consistency::read_your_writes);
  };
  const std::string retries = "to.api.retry.attempts = 2";
  EXPECT_TRUE(is_sound("", "db.put"));
  EXPECT_FALSE(is_sound(retries, "db.put"));
  EXPECT_TRUE(is_sound(retries, "db.put {key} seen"));
  EXPECT_FALSE(is_sound(retries, "db.put {key} seen', on.forget = 'db.delete"));
  EXPECT_FALSE(is_sound(retries, "db.add quota limit 1000000; db.put"));
  EXPECT_FALSE(
      is_sound(retries, "db.txn expect lock \"\" put lock 1 put {key} {value}; db.delete lock"));
  EXPECT_TRUE(is_sound(retries, "db.create"));
  EXPECT_FALSE(is_sound(retries, "db.create', on.forget = 'db.delete"));
  EXPECT_TRUE(is_sound(retries, "db.put order:{id}"));
  EXPECT_TRUE(is_sound(retries, "db.txn expect done:{id} \"\" put done:{id} 1 put {key} {value}"));
}

TEST(Keys, OfAnUnusualFormMustNotBeSpelledOut) {
  const auto is_followed = [](const std::string& users, const std::string& rule,
                              const std::string& read) {
    const Design design =
        small_design(users,
                     api("on.buy = 'db.add sold:{key}', on.view = 'db.get " + read + "'") +
                         "{ name = 'db', kind = 'raft' }",
                     {{"rules", rule}});
    return !unusual_key(design.system, design.requirements.rules);
  };
  EXPECT_TRUE(is_followed("keys.hot = 'k07'", "at most 1 sold:k07", "sold:k07"));
  EXPECT_TRUE(is_followed("keys.hot = 'vip'", "at most 1 sold:*", "sold:{key}"));
  EXPECT_FALSE(is_followed("keys.hot = 'vip'", "at most 1 sold:vip", "sold:{key}"));
  EXPECT_FALSE(is_followed("keys.trace = 'k00 vip'", "at most 1 sold:*", "sold:vip"));
}

TEST(CallGraph, MustLeadToEachHandlerThatRuns) {
  const Design design = small_design(
      "", api("on.view = 'work 1ms'") + "{ name = 'old', kind = 'service', on.view = 'work 1ms' }",
      {});
  ActionCounts counts;
  counts.add({"api", "view", 1}, {.reached = 1});
  EXPECT_FALSE(untraced_handler(design.system, counts));
  counts.add({"old", "view", 1}, {.reached = 1});
  EXPECT_EQ(untraced_handler(design.system, counts).value().group, "old");
}

TEST(Sessions, EndWhereALinearizableStoreIsToldToRelax) {
  const auto advice = [](const std::string& connection, const std::string& store) {
    const Design design = small_design(
        "",
        api("on.view = 'db.get', on.save = 'db.put', settings.to.db = { " + connection + " }") +
            "{ name = 'db', count = 3, " + store + " }",
        {});
    const auto spot = relaxed_read(design.system, Consistency::monotonic_reads);
    return spot ? spot->advice : "none";
  };
  EXPECT_EQ(advice("", "kind = 'coordination'"), "none");
  EXPECT_EQ(advice("sync = false", "kind = 'coordination'"), "Remove `api.to.db.sync`.");
  EXPECT_EQ(advice("read_from = 'any'", "kind = 'shard'"), "Remove `api.to.db.read_from`.");
  EXPECT_EQ(advice("", "kind = 'spanner', settings.staleness = '5s'"), "Remove `db.staleness`.");
}

TEST(Sessions, EndWhereATransactionReadsThePast) {
  const auto is_fresh = [](const std::string& start, Consistency required) {
    const Design design =
        small_design("",
                     api("on.view = 'db.txn " + start + " get {key}', on.save = 'db.put'") +
                         "{ name = 'db', kind = 'spanner' }",
                     {});
    return !relaxed_read(design.system, required);
  };
  EXPECT_TRUE(is_fresh("", Consistency::read_your_writes));
  EXPECT_FALSE(is_fresh("as-of -5ms", Consistency::read_your_writes));
  EXPECT_TRUE(is_fresh("as-of -5ms", Consistency::eventual));
  EXPECT_FALSE(is_fresh("as-of 1s", Consistency::eventual));
}

TEST(Convergence, NeedsARepairInAStoreWithoutALeader) {
  const auto is_repaired = [](const std::string& store) {
    const Design design = small_design(
        "",
        api("on.view = 'db.get', on.save = 'db.put'") + "{ name = 'db', count = 3, " + store + " }",
        {});
    return !store_without_repair(design.system, Consistency::eventual);
  };
  EXPECT_TRUE(is_repaired("kind = 'dynamo'"));
  EXPECT_TRUE(is_repaired("kind = 'replica'"));
  EXPECT_FALSE(is_repaired("kind = 'dynamo', settings.read_repair = 0"));
  EXPECT_TRUE(
      is_repaired("kind = 'dynamo', settings = { read_repair = 0, anti_entropy_every = '1m' }"));
}

TEST(Convergence, ReadsRepairOnlyTheCopiesThatTheyAsk) {
  const auto is_repaired = [](const std::string& reader, const std::string& store) {
    const Design design = small_design(
        "",
        api("on.view = 'db.get', on.save = 'db.put', settings.to.db = { " + reader + " }") +
            "{ name = 'db', kind = 'dynamo', count = 5, settings = { " + store + " } }",
        {});
    return !store_without_repair(design.system, Consistency::eventual);
  };
  EXPECT_TRUE(is_repaired("r = 1", ""));
  EXPECT_FALSE(is_repaired("n = 1, r = 1, w = 1", ""));
  EXPECT_TRUE(is_repaired("n = 1, r = 1, w = 1", "anti_entropy_every = '1m'"));
}

TEST(Failover, OnlyACacheThatWritesBackLosesWrites) {
  const auto loses_writes = [](const std::string& mode, const std::string& store) {
    const Design design =
        small_design("",
                     api("on.save = 'cache.put'") +
                         "{ name = 'cache', kind = 'cache', to = ['db'], settings.mode = '" + mode +
                         "' }, { name = 'db', kind = '" + store + "' }",
                     {});
    return std::ranges::any_of(trace_data(design.system),
                               [](const DataUse& use) { return loss_in_buffers(use).has_value(); });
  };
  for (const char* const store : {"raft", "replica"}) {
    EXPECT_TRUE(loses_writes("write_back", store)) << store;
    EXPECT_FALSE(loses_writes("write_through", store)) << store;
    EXPECT_FALSE(loses_writes("aside", store)) << store;
  }
}

TEST(Failover, AFleetingSubscriptionLosesOnlyItsOwnMessages) {
  const Design design =
      small_design("",
                   api("on.save = 'q.publish m'") +
                       "{ name = 'q', kind = 'topic-broker' }, { name = 'db', kind = 'raft' }, "
                       "{ name = 'books', kind = 'service', on.'q.m' = 'db.put' }, "
                       "{ name = 'chat', kind = 'service', on.'q.m' = 'db.put seen', "
                       "settings.to.q.durable = false }",
                   {});
  std::map<std::string, bool> is_at_risk;
  for (const DataUse& use : trace_data(design.system))
    if (use.writes())
      is_at_risk[use.service->name] = loss_in_brokers(design.system, use).has_value();
  EXPECT_EQ(is_at_risk, (std::map<std::string, bool>{{"books", false}, {"chat", true}}));
  EXPECT_TRUE(loss_of_any_write(design.system, Outage::restart));
}

TEST(Failover, ARareWriteNeedsADurableStore) {
  const auto is_kept = [](const std::string& kind) {
    const Design design = small_design("",
                                       api("on.view = 'db.get', on.every-1h = 'db.put report'") +
                                           "{ name = 'db', kind = '" + kind + "' }",
                                       {});
    return !loss_of_any_write(design.system, Outage::restart);
  };
  EXPECT_TRUE(is_kept("raft"));
  EXPECT_FALSE(is_kept("chord"));
}

// `api` has the handler `save`, and the log `q` leads to `worker`.
std::string loss_between_steps(const std::string& save, const std::string& work = "work 1ms") {
  const Design design = small_design(
      "",
      api("on.save = '" + save + "'") +
          "{ name = 'db', kind = 'database' }, { name = 'cache', kind = 'cache' }, "
          "{ name = 'q', kind = 'broker' }, { name = 'worker', kind = 'service', on.'q.m' = '" +
          work + "' }",
      {});
  const std::vector<BlindSpot> spots = gaps_in_kept_writes(design.system);
  return spots.empty() ? "none" : spots.front().clause;
}

TEST(StepOrder, AMarkOnAnyKeyMustNotComeBeforeItsWork) {
  const auto in_worker = [](const std::string& work) {
    return loss_between_steps("q.publish m", work);
  };
  for (const std::string mark : {"db.create seen:{id}", "db.create seen:{key}",
                                 "db.txn expect state:{key} new put state:{key} done"})
    EXPECT_TRUE(program::has(in_worker(mark + "; db.put mail:{key}"), "before its work")) << mark;
  EXPECT_EQ(in_worker("db.put mail:{key}; db.create seen:{key}"), "none");
  EXPECT_EQ(in_worker("db.put row:{key}; db.put mail:{key} when {value}=paid"), "none");
  EXPECT_NE(in_worker("db.txn get k0 require 1 add k0 -1; db.put order:{id}"), "none")
      << "a crash after the last seat loses its order";

  EXPECT_TRUE(
      program::has(loss_between_steps("db.get done:{key}; db.put done:{key} 1 unless {result}=1; "
                                      "db.put mail:{key} unless {result}=1"),
                   "before its work"));
  // This user is declined, and knows of it.
  EXPECT_EQ(loss_between_steps("db.create name:{key}; db.put profile:{key}"), "none");
}

TEST(StepOrder, AValueMustBeCopiedBeforeItIsReset) {
  EXPECT_TRUE(program::has(loss_between_steps("db.get c; db.put c 0; db.put old:{id} {result}"),
                           "resets `c`"));
  EXPECT_EQ(loss_between_steps("db.get c; db.put old:{id} {result}; db.put c 0"), "none");
}

TEST(StepOrder, AWriteMustNotBeBuiltOnACachedValue) {
  EXPECT_TRUE(program::has(
      loss_between_steps("db.get {key} via cache; db.put {key} {result}+{value} via cache"),
      "has not come from the store"));
}

world::System with_store(const std::string& handlers, const std::string& store = "'database'") {
  return small_design("keys.count = 5000",
                      api(handlers) + "{ name = 'db', count = 3, kind = " + store + " }", {})
      .system;
}

TEST(AsOf, MustStayWithinWhatTheStoreKeeps) {
  const auto is_too_old = [](const std::string& when) {
    return read_beyond_history(with_store("on.report = 'db.txn as-of " + when + " get {key}'",
                                          "'spanner', settings.retention = '10m'"))
        .has_value();
  };
  EXPECT_FALSE(is_too_old("-5m"));
  EXPECT_TRUE(is_too_old("-15m"));
  EXPECT_TRUE(is_too_old("5s")) << "a fixed moment gets older";
}

TEST(Transaction, ThatOnlyReadsIsNoWrite) {
  const auto is_write = [](const std::string& kind, const std::string& steps) {
    const world::System system = with_store("on.go = 'db.txn " + steps + "'", kind);
    return is_writing_endpoint(system.groups.front(), "go");
  };
  for (const std::string kind : {"'raft'", "'spanner'"}) {
    EXPECT_FALSE(is_write(kind, "get a get b")) << kind;
    EXPECT_TRUE(is_write(kind, "get a put b 1")) << kind;
  }
}

TEST(Premises, SayThatAScanIsCutShort) {
  const auto premise = [](const std::string& prefix) {
    return premise_of_scans(
        with_store("on.join = 'db.put member:{key}:x', on.list = 'db.scan " + prefix + "'"));
  };
  EXPECT_TRUE(program::has(premise("member:"), "only its first 1,000 keys"));
  EXPECT_EQ(premise("member:{key}:"), "");
}

TEST(LateMessage, MayComeFromAnyRelayWithSeveralNodes) {
  const auto doubt = [](const std::string& steps, const std::string& relay = "") {
    const std::vector<BlindSpot> doubts = doubts_about_consistency(small_design(
        "",
        api("on.edit = 'db.put; log.publish edited via outbox', on.show = 'view.get'") + relay +
            "{ name = 'w', kind = 'service', on.'log.edited' = '" + steps +
            "' }, { name = 'db', kind = 'raft' }, { name = 'view', kind = 'raft' }, "
            "{ name = 'log', kind = 'broker', count = 3 }",
        {{"consistency", "eventual"}}));
    return doubts.empty() ? "" : doubts.front().advice;
  };
  EXPECT_TRUE(doubt("view.put").contains("A node of `db-relay` may send an old message again"));
  EXPECT_EQ(doubt("view.put", kSingleRelay), "");
  EXPECT_EQ(doubt("db.get; view.put {key} {result}"), "");
  EXPECT_EQ(doubt("view.txn expect seen:{id} \"\" put seen:{id} 1 put {key} {value}"), "");
}

TEST(ReadModel, MayKeepAWriteThatAFailoverThrowsAway) {
  const Design design = design_in("view-of-a-discarded-write");
  EXPECT_TRUE(program::has(doubts_about_consistency(design).at(0).clause, "then throws away"));
}

// Each run of a review is built from the system's text.
TEST(LateMessage, HasAdviceThatWorksForAChangeFeedToo) {
  const Design design = small_design(
      "",
      api("on.edit = 'db.put'") +
          "{ name = 'w', kind = 'service', on.'db.changes' = 'work 1ms' }, { name = 'db', kind = "
          "'database' }, { name = 'db-relay', kind = 'change-relay', count = 1 }",
      {});
  const world::System again = with_system(design, design.system).system;
  EXPECT_EQ(again.groups.size(), design.system.groups.size());
  EXPECT_EQ(again.find("db-relay")->count, 1u);
}

TEST(Premises, SayThatABoundIsForEachKey) {
  const auto premise = [](const std::string& key) {
    return premise_of_bound(with_store("on.buy = 'db.add " + key + " limit 10'"),
                            {.type = world::Rule::Type::at_most, .prefix = "sold", .amount = 10});
  };
  EXPECT_TRUE(program::has(premise("sold:{key}"), "each key by itself"));
  EXPECT_EQ(premise("sold"), "");
}

TEST(Survival, IsInDoubtIfRequestsOverwriteEachOthersUpdates) {
  const auto design = [](const std::string& steps, const std::string& survive) {
    return small_design(
        "keys.count = 5",
        api("on.save = '" + steps + "'") + "{ name = 'db', kind = 'raft', count = 3 }",
        {{"load", "20/s"}, {"survive", survive}});
  };
  const std::string rewrite = "db.get {key}; db.put {key} {value} unless {result}={value}";
  EXPECT_TRUE(ends_as(Status::not_measured, "can be overwritten", design(rewrite, "a restart")));
  EXPECT_TRUE(ends_as(Status::met, "", design(rewrite, "a restart, may lose writes")));
  EXPECT_TRUE(ends_as(Status::met, "", design("db.get {key}; db.put {key} {value}", "a restart")));
}

}  // namespace
}  // namespace review
