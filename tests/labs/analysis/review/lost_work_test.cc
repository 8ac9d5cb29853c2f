// Writes that a handler loses, although no store does. Each is tried beside a twin that is sound.
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/blind_spots/stale_copies.h"
#include "labs/analysis/review/blind_spots/step_order.h"
#include "labs/analysis/review/blind_spots/untried_cases.h"
#include "labs/analysis/review/proofs/kept_writes.h"
#include "labs/analysis/review/proofs/views.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

constexpr char kOneStore[] = "{ name = 'db', kind = 'database' }";
constexpr char kStoreWithCache[] =
    "{ name = 'redis', kind = 'cache' }, { name = 'db', kind = 'database' }";

std::string first_doubt(const std::string& handlers, const std::string& groups = kOneStore,
                        const std::string& users = "") {
  const std::vector<BlindSpot> spots =
      durability_blind_spots(small_design(users, api(handlers) + groups, {}).system);
  return spots.empty() ? "none" : spots.front().clause;
}

TEST(Undo, MayComeAfterTheNextAttemptOfItsRequest) {
  const auto doubt = [](const std::string& users) {
    return first_doubt(
        "on.order = 'db.put order:{id} 1 undo db.delete order:{id}; pay.charge'",
        "{ name = 'pay', kind = 'service', on.charge = 'work 2ms' }, " + std::string(kOneStore),
        users);
  };
  EXPECT_EQ(doubt(""), "none");
  EXPECT_TRUE(program::has(doubt("to.api.retry.attempts = 4"), "can wipe out"));
}

TEST(Locks, MustBeTakenInOneOrder) {
  const auto can_deadlock = [](const std::string& handlers) {
    const std::string others =
        "{ name = 'stock', kind = 'service', on.count = 'zk.acquire a; work 1ms' }, "
        "{ name = 'zk', kind = 'coordination' }";
    return possible_deadlock(small_design("", api(handlers) + others, {}).system).has_value();
  };
  const std::string pay = "on.pay = 'zk.acquire a; zk.acquire b', ";
  EXPECT_FALSE(can_deadlock(pay + "on.audit = 'zk.acquire a; zk.acquire c; zk.acquire b'"));
  EXPECT_FALSE(can_deadlock(pay + "on.audit = 'stock.count; zk.acquire b'"));
  EXPECT_FALSE(can_deadlock("on.pay = 'zk.acquire a:{key}; zk.acquire b:{key}'"));
  for (const char* const other :
       {"on.audit = 'zk.acquire b; zk.acquire a'", "on.every-1h = 'zk.acquire b; stock.count'",
        "on.audit = 'zk.acquire b; zk.acquire c', on.close = 'zk.acquire c; zk.acquire a'"})
    EXPECT_TRUE(can_deadlock(pay + other)) << other;
  EXPECT_TRUE(can_deadlock("on.pay = 'zk.acquire a & zk.acquire b'"));
  EXPECT_TRUE(can_deadlock("on.pay = 'zk.acquire a:{user}; zk.acquire a:{tenant}'"));
}

TEST(Poller, MustDeleteOnlyTheRowsThatItHasProcessed) {
  const auto doubt = [](const std::string& timers) {
    return first_doubt("on.order = 'db.put todo:{id} 1', " + timers);
  };
  const std::string process = "db.scan todo:; db.put done:{item} 1 each",
                    sweep = "db.scan todo:; db.delete {item} each";
  EXPECT_EQ(doubt("on.every-2s = '" + process + "; db.delete {item} each'"), "none");
  EXPECT_EQ(doubt("on.every-2s = '" + sweep + "'"), "none");
  EXPECT_TRUE(
      program::has(doubt("on.every-2s = '" + process + "; " + sweep + "'"), "have come since"));
  EXPECT_TRUE(program::has(doubt("on.every-2s = '" + process + "', on.every-9s = '" + sweep + "'"),
                           "have come since"));
}

TEST(Clearing, MustComeAfterTheCopyAndNotBesideIt) {
  const auto doubt = [](const std::string& steps) {
    return first_doubt(
        "on.order = 'db.put todo:{id} {value}', on.every-1s = 'db.scan todo:; " + steps + "'",
        "{ name = 'ship', kind = 'service', on.send = 'db.put shipped:{key} 1' }, " +
            std::string(kOneStore));
  };
  EXPECT_EQ(doubt("ship.send {item} each; db.delete {item} each"), "none");
  for (const char* const steps : {"ship.send {item} each & db.delete {item} each",
                                  "db.delete {item} each & ship.send {item} each",
                                  "db.delete {item} each; ship.send {item} each",
                                  "db.put done:{item} 1 each & db.delete {item} each"})
    EXPECT_TRUE(program::has(doubt(steps), "before it has stored the copy")) << steps;
}

TEST(Clearing, MustNotWipeOutWhatCameAfterItsRead) {
  const auto doubt = [](const std::string& checkout) {
    return first_doubt("on.add = 'db.append cart:{key} {id}', on.checkout = '" + checkout + "'",
                       "{ name = 'db', kind = 'raft' }");
  };
  const std::string read = "db.get cart:{key}; ", order = "db.put order:{id} {result}";
  EXPECT_EQ(doubt("db.delete cart:{key}"), "none");
  EXPECT_EQ(doubt(read +
                  "db.txn expect cart:{key} {result} put order:{id} {result} put cart:{key} empty"),
            "none");
  EXPECT_TRUE(program::has(doubt(read + order + "; db.delete cart:{key}"), "written since"));
  EXPECT_TRUE(program::has(doubt(read + "db.txn put order:{id} {result} put cart:{key} empty"),
                           "written since"));
  EXPECT_TRUE(
      program::has(doubt(read + order + " & db.delete cart:{key}"), "before it has stored"));
}

TEST(Clearing, MustNotLeaveAKeyWithoutItsOldOrNewValue) {
  const auto has_gap = [](const std::string& save) {
    return program::has(first_doubt("on.save = '" + save + "'"), "before it writes the new value");
  };
  EXPECT_TRUE(has_gap("db.delete doc:{key}; db.put doc:{key} {value}"));
  EXPECT_TRUE(has_gap("db.put doc:{key} saving; db.put doc:{key} {value}"));
  EXPECT_FALSE(has_gap("db.put doc:{id} saving; db.put doc:{id} {value}"));
  EXPECT_FALSE(has_gap("db.create busy:{key}; db.put doc:{key} {value}; db.delete busy:{key}"));
}

TEST(Subscriber, ThatHasTheOnlyCopyMustGetItsMessagesInOrder) {
  const auto doubt = [](const std::string& broker, const std::string& save,
                        const std::string& store) {
    return first_doubt("on.save = '" + save + "'",
                       "{ name = 'q', kind = '" + broker +
                           "' }, { name = 'w', kind = 'service', count = 2, on.'q.saved' = '" +
                           store + "' }, " + kOneStore);
  };
  const std::string publish = "q.publish saved", put = "db.put doc:{key} {value}";
  EXPECT_TRUE(program::has(doubt("queue", publish, put), "an old message comes again"));
  EXPECT_EQ(doubt("broker", publish, put), "none");
  EXPECT_EQ(doubt("queue", publish, "db.put doc:{id} {value}"), "none");
  EXPECT_TRUE(
      program::has(doubt("broker", "db.get doc:{key}; q.publish saved {key} {result}+{id}", put),
                   "read before its message"));
}

TEST(Default, ThatOverwritesASaveIsAnAnomalyToo) {
  const auto is_visible = [](const std::string& login) {
    const Design design = small_design(
        "", api("on.save = 'db.put', on.view = 'db.get', on.login = '" + login + "'") + kOneStore,
        {});
    return visible_overwrite(design.system, Consistency::read_your_writes).has_value();
  };
  EXPECT_TRUE(is_visible("db.get; db.put {key} default when {result}="));
  EXPECT_FALSE(is_visible("db.create {key} default"));
}

TEST(RowNumbers, MustComeFromACounterThatOnlyRises) {
  const auto repeats = [](const std::string& count, const std::string& groups = kOneStore) {
    return program::has(first_doubt("on.order = '" + count + "'", groups), "same number twice");
  };
  EXPECT_FALSE(repeats("db.add seq; db.put order:{result} {value}"));
  EXPECT_FALSE(repeats("db.add seq:{key}; db.put order:{key}:{result} {value}"));
  EXPECT_TRUE(repeats("db.add seq:{key}; db.put order:{result} {value}"));
  EXPECT_TRUE(repeats("db.add seq; db.put order:{result} {value}', on.cancel = 'db.add seq -1"));
  EXPECT_TRUE(repeats("db.add seq; db.put order:{result} {value}', on.every-1h = 'db.put seq 0"));
  EXPECT_TRUE(repeats("db.get seq; db.put order:{result} {value}; db.add seq"));
  EXPECT_TRUE(
      repeats("redis.add seq limit 999999; db.put order:{result} {value}", kStoreWithCache));
  EXPECT_FALSE(
      repeats("redis.add seq limit 999999; db.put order:{result}:{id} {value}", kStoreWithCache));
  EXPECT_TRUE(repeats("db.add seq; db.put order:{result} {value}",
                      "{ name = 'db', kind = 'multi-leader' }"));
}

TEST(CachedWrite, IsACopyOnlyIfTheStoreAlwaysGetsItToo) {
  const auto doubt = [](const std::string& of_cache, const std::string& of_store) {
    return first_doubt(
        "on.view = 'db.get cart:{key} via redis', on.save = 'redis.put cart:{key} {value}" +
            of_cache + "; db.put cart:{key} {value}" + of_store + "'",
        kStoreWithCache);
  };
  const std::string for_some = " when {user}=1*";
  EXPECT_FALSE(program::has(doubt("", ""), "only in the cache"));
  EXPECT_FALSE(program::has(doubt(for_some, ""), "only in the cache"));
  EXPECT_FALSE(program::has(doubt(for_some, for_some), "only in the cache"));
  EXPECT_TRUE(program::has(doubt("", for_some), "only in the cache"));
  EXPECT_TRUE(program::has(doubt(" when {user}=2*", for_some), "only in the cache"));
}

TEST(ConcurrentChanges, NeedAStoreThatMergesThem) {
  const auto are_lost = [](const std::string& step, const std::string& merge) {
    return program::has(
        first_doubt(
            "on.like = 'db." + step + "'",
            "{ name = 'db', kind = 'multi-leader', count = 3, settings.merge = '" + merge + "' }"),
        "only one of two");
  };
  EXPECT_FALSE(are_lost("add likes:{key}", "crdt"));
  EXPECT_TRUE(are_lost("add likes:{key}", "newest"));
  EXPECT_TRUE(are_lost("add likes:{key}", "union"));
  EXPECT_FALSE(are_lost("insert fans:{key} {user}", "union"));
  EXPECT_TRUE(are_lost("insert fans:{key} {user}", "newest"));
}

TEST(KeyOfASecond, IsSharedByItsRequests) {
  const auto can_be_stale = [](const std::string& key) {
    const Design design =
        small_design("",
                     api("on.report = 'db.put " + key + " {value} via redis', on.view = 'db.get " +
                         key + " via redis'") +
                         kStoreWithCache,
                     {});
    return stale_cache(design.system, Consistency::read_your_writes).has_value();
  };
  EXPECT_TRUE(can_be_stale("level:{key}:{second}"));
  EXPECT_FALSE(can_be_stale("level:{value}"));
}

// Of a subscriber `w` with those handlers, behind a log.
std::string doubt_about_subscriber(const std::string& publishers, const std::string& handlers,
                                   const std::string& more = "") {
  return first_doubt(
      publishers, "{ name = 'log', kind = 'broker', count = 3 }, { name = 'w', kind = 'service', " +
                      handlers + " }, " + more + kOneStore);
}

TEST(Mark, MustNotGuardWorkThatMayBeUnfinished) {
  const auto doubt = [](const std::string& steps, const std::string& more = "") {
    return doubt_about_subscriber("on.order = 'log.publish placed'",
                                  "on.'log.placed' = '" + steps + "'", more);
  };
  const std::string check = "db.txn expect seen:{id} \"\"; ", mark = "db.put seen:{id} 1";
  const std::string work = "db.put order:{id}", unless = " unless {result}=1";
  EXPECT_EQ(doubt(check + work + "; " + mark), "none");
  EXPECT_EQ(doubt("db.get seen:{id}; " + work + unless + "; " + mark), "none");
  for (const std::string& found :
       {doubt(check + mark + "; " + work),
        doubt("db.get seen:{id}; " + work + unless + " & " + mark),
        doubt("redis.create order:{id}; " + work, "{ name = 'redis', kind = 'cache' }, "),
        doubt("db.add seen:{id}; orders.save up-to 1",
              "{ name = 'orders', kind = 'service', on.save = '" + work + "' }, ")})
    EXPECT_TRUE(program::has(found, "before its work")) << found;
}

TEST(SecondAttempt, MustNotCopyWhatTheFirstHasDeleted) {
  const auto doubt = [](const std::string& operation) {
    return doubt_about_subscriber("on.upload = 'db.put up:{id} {value}; log.publish uploaded'",
                                  "on.'log.uploaded' = 'db.get up:{id}; db." + operation +
                                      " doc:{id} {result}; db.delete up:{id}'");
  };
  EXPECT_TRUE(program::has(doubt("put"), "stores nothing over the copy"));
  EXPECT_EQ(doubt("create"), "none");
}

TEST(Result, MayOutlastAStepThatReturnsNothing) {
  const auto doubt = [](const std::string& steps) {
    return first_doubt("on.save = 'db.put draft:{key} {value}', on.go = '" + steps + "'",
                       "{ name = 'fraud', kind = 'service', on.check = 'db.get blocked:{key}' }, " +
                           std::string(kOneStore));
  };
  for (const std::string between :
       {"fraud.check;", "db.get starter unless {result}=+*;", "db.txn get flag;",
        "db.add visits when {value}=new;", "db.get price &", "fraud.check; db.txn get flag;"}) {
    EXPECT_TRUE(
        program::has(doubt("db.get cart:{key}; " + between + " db.put cart:{key} {result}+{value}"),
                     "writes back"))
        << between;
    EXPECT_TRUE(program::has(doubt("db.get draft:{key}; " + between +
                                   " db.create sent:{id} {result}; db.delete draft:{key}"),
                             "since it made the copy"))
        << between;
  }
  EXPECT_EQ(doubt("db.get cart:{key}; db.get price; db.put cart:{key} {result}+{value}"), "none");
  EXPECT_EQ(doubt("db.get user:{key}; fraud.check; db.put order:{id} {result}"), "none");
}

TEST(Sweep, IsFollowedBehindCallsAndMessages) {
  const Design design = small_design(
      "",
      api("on.post = 'db.put post:{id}; log.publish a; log.publish b; log.publish c', on.all = "
          "'db.scan post:', "
          "on.every-1h = 'log.publish a; log.publish b; db.scan post:; db.delete {item} each'") +
          "{ name = 'log', kind = 'broker' }, " + kOneStore,
      {});
  for (const BlindSpot& spot : consistency_blind_spots(design.system, Consistency::eventual))
    EXPECT_FALSE(program::has(spot.clause, "only for the first keys"));
}

TEST(Inbox, MustNotBeClearedByTheRequestThatReturnsIt) {
  const std::string send = "on.send = 'db.append inbox:{key} {id},', ";
  for (const std::string fetch :
       {"db.get inbox:{key}; db.delete inbox:{key}", "db.txn get inbox:{key} put inbox:{key} -"})
    EXPECT_TRUE(
        program::has(first_doubt(send + "on.fetch = '" + fetch + "'"), "before the user has got"))
        << fetch;
  EXPECT_EQ(
      first_doubt(send + "on.fetch = 'db.get inbox:{key}', on.clear = 'db.delete inbox:{key}'"),
      "none");
  EXPECT_EQ(first_doubt("on.save = 'db.put', on.remove = 'db.get; db.delete'"), "none");
}

TEST(View, MustGetEachChangeOfItsRow) {
  const auto doubt = [](const std::string& handlers, const std::string& subscriber) {
    const std::string groups =
        "{ name = 'log', kind = 'broker' }, { name = 'view', kind = 'database' }, "
        "{ name = 'w', kind = 'service', " +
        subscriber + " }, " + kOneStore;
    const auto spot = diverging_view(
        small_design(
            "",
            api(handlers + ", on.show = 'view.get {key}', on.own = 'view.get k{user}'") + groups,
            {})
            .system,
        Consistency::eventual);
    return spot ? spot->clause : "none";
  };
  const std::string copy = "on.'log.changed' = 'view.put {key} {value}'";
  for (const std::string key : {"{key}", "k{user}", "k1"}) {
    const auto sets = [&](const std::string& value) {
      return "db.put " + key + " " + value + "; log.publish changed " + key + " " + value +
             " via outbox";
    };
    const std::string on = "on.enable = '" + sets("on") + "', ";
    EXPECT_EQ(doubt(on + "on.disable = '" + sets("off") + "'", copy), "none") << key;
    for (const std::string& silent :
         {"on.disable = 'db.put " + key + " off'", std::string("on.every-1h = 'db.put k1 off'")})
      EXPECT_TRUE(program::has(doubt(on + silent, copy), "as it is after")) << key << silent;
  }
  EXPECT_TRUE(program::has(doubt("on.hand = 'db.txn put k{user} member put {key} admin; "
                                 "log.publish changed {key} admin via outbox'",
                                 copy),
                           "as it is after"));
  EXPECT_TRUE(program::has(
      doubt("on.enable = 'log.publish enable', on.disable = 'log.publish disable'",
            copy +
                ", on.'log.enable' = 'db.put {key} on; log.publish changed {key} on via outbox', "
                "on.'log.disable' = 'db.put {key} off'"),
      "as it is after"));
  const std::string save = "on.save = 'db.put; log.publish changed via outbox'",
                    filtered = "on.'log.changed' = 'view.put {key} on when {value}=on";
  EXPECT_TRUE(program::has(doubt(save, filtered + "'"), "as it is after"));
  EXPECT_EQ(doubt(save, filtered + "; view.put {key} off unless {value}=on'"), "none");
}

TEST(TwoTopics, OfALogHaveNoOrderBetweenThem) {
  const std::string save = "on.'log.saved' = 'db.put {key} {value}'";
  EXPECT_EQ(
      doubt_about_subscriber("on.save = 'log.publish saved', on.edit = 'log.publish saved'", save),
      "none");
  EXPECT_TRUE(program::has(
      doubt_about_subscriber("on.save = 'log.publish saved', on.remove = 'log.publish removed'",
                             save + ", on.'log.removed' = 'db.delete {key}'"),
      "comes late"));
}

TEST(MessageOfATimer, ComesAgainLikeAnyOther) {
  const auto doubt = [](const std::string& steps) {
    return doubt_about_subscriber(
        "on.order = 'db.put due:{id}'", "on.'log.found' = '" + steps + "'",
        "{ name = 'job', kind = 'service', count = 1, on.every-1s = 'db.scan due:; log.publish "
        "found {item} each' }, { name = 'out', kind = 'database' }, ");
  };
  EXPECT_EQ(doubt("out.put {key} shipped; db.delete {key}"), "none");
  EXPECT_TRUE(
      program::has(doubt("out.create seen:{key} 1; out.put sent:{key} 1"), "before its work"));
  EXPECT_TRUE(program::has(doubt("db.get {key}; out.put {key} {result}; db.delete {key}"),
                           "stores nothing over the copy"));
}

TEST(SecondAttempt, CanBeThatOfAnotherNodeWithTheSameTimer) {
  const auto doubt = [](const std::string& batch) {
    return first_doubt("on.log = 'db.append buf {id}', on.every-5s = 'db.get buf; db.put " + batch +
                       " {result}; db.txn expect buf {result} put buf -'");
  };
  EXPECT_TRUE(program::has(doubt("batch:{tick}"), "stores nothing over the copy"));
  EXPECT_EQ(doubt("batch:{id}"), "none");
}

TEST(Marker, ClearsAKeyAsADeleteDoes) {
  EXPECT_TRUE(
      program::has(first_doubt("on.save = 'db.put cart:{key}', on.checkout = 'db.get cart:{key}; "
                               "db.put cart:{key} ordered-{id}; db.put order:{id} {result}'"),
                   "before it has stored the copy"));
}

TEST(Draft, CanChangeBeforeASubscriberCopiesIt) {
  const auto doubt = [](const std::string& steps) {
    return doubt_about_subscriber(
        "on.save = 'db.put draft:{key}', on.submit = 'log.publish submitted'",
        "on.'log.submitted' = '" + steps + "'");
  };
  EXPECT_TRUE(program::has(doubt("db.get draft:{key}; db.put final:{id} {result}"),
                           "has read it for its message"));
  EXPECT_EQ(doubt("db.put final:{id} {value}"), "none");
}

TEST(Update, NeedsACheckOrSiblingsAndNotOnlyALock) {
  const auto doubt = [](const std::string& steps, const std::string& store = "'raft'") {
    return first_doubt(
        "on.add = '" + steps + "'",
        "{ name = 'zk', kind = 'coordination' }, { name = 'db', count = 3, kind = " + store + " }");
  };
  const std::string update = "db.get; db.put {key} {result}+{value}";
  EXPECT_EQ(doubt("db.get; db.txn expect {key} {result} put {key} {result}+{value}"), "none");
  EXPECT_EQ(doubt(update, "'dynamo'"), "none");
  for (const std::string& found :
       {doubt(update), doubt("zk.acquire {key}; " + update),
        doubt(update, "'dynamo', settings.conflicts = 'newest'"),
        doubt("db.get merge newest; db.put {key} {result}+{value}", "'dynamo'")})
    EXPECT_TRUE(program::has(found, "writes back")) << found;
}

TEST(Subscriber, MustNotDropTheOnlyRecordOfARequest) {
  const auto doubt = [](const std::string& order, const std::string& steps) {
    return doubt_about_subscriber(
        "on.restock = 'db.add k0', on.order = '" + order + "log.publish placed'",
        "on.'log.placed' = '" + steps + "'");
  };
  for (const char* const steps :
       {"db.txn get k0 get k1 require 1 put sale:{id} 1", "db.get k0; db.put sale:{id} 1 above 0",
        "db.create sale:{key} 1"}) {
    EXPECT_TRUE(program::has(doubt("", steps), "without telling the user")) << steps;
    EXPECT_EQ(doubt("db.put order:{id}; ", steps), "none") << steps;
  }
}

TEST(Fallback, MustNotDecideWhetherAWriteHappens) {
  const auto doubt = [](const std::string& steps) {
    return first_doubt("on.post = '" + steps + "'",
                       "{ name = 'graph', kind = 'service', on.ask = 'db.get or none' }, " +
                           std::string(kOneStore));
  };
  EXPECT_EQ(doubt("db.get; db.insert inbox:{item} {id} each"), "none");
  for (const char* const steps : {"db.get or none; db.insert inbox:{item} {id} each",
                                  "graph.ask; db.put post:{id} unless {result}=none"})
    EXPECT_TRUE(program::has(doubt(steps), "if an earlier call fails")) << steps;
}

TEST(FanOut, HasOneIdForAllItsItems) {
  const auto doubt = [](const std::string& steps) {
    return doubt_about_subscriber("on.post = 'db.get followers; log.publish posted {item} each'",
                                  "on.'log.posted' = '" + steps + "'");
  };
  EXPECT_EQ(doubt("db.txn expect seen:{id}:{key} \"\" put seen:{id}:{key} 1 add unread:{key} 1"),
            "none");
  EXPECT_NE(doubt("db.txn expect seen:{id} \"\" put seen:{id} 1 add unread:{key} 1"), "none");
  EXPECT_TRUE(program::has(doubt("db.put note:{id} {key}"), "keeps only the last"));
}

TEST(OwnRow, MustBeWrittenInOneOrder) {
  const auto doubt = [](const std::string& of_payment) {
    return doubt_about_subscriber(
        "on.order = 'db.put order:{id} new; log.publish placed" + of_payment + "'",
        "on.'log.placed' = 'db.put order:{id} packed', on.'log.billed' = 'db.put order:{id} paid'");
  };
  EXPECT_EQ(doubt(""), "none");
  EXPECT_TRUE(program::has(doubt("; log.publish billed"), "after a later step"));
}

TEST(Move, NeedsTheStoreItselfAtBothEnds) {
  const auto doubt = [](const std::string& steps) {
    return first_doubt("on.save = 'db.put; view.put', on.archive = '" + steps + "; db.delete'",
                       "{ name = 'view', kind = 'raft' }, " + std::string(kStoreWithCache));
  };
  EXPECT_TRUE(program::has(doubt("db.get; redis.put {key} {result}"), "only in the cache"));
  EXPECT_TRUE(program::has(doubt("view.get; db.create old:{id} {result}"), "written since"));
}

TEST(Sweep, MustNotTakeARowThatItsRequestStillNeeds) {
  const auto doubt = [](const std::string& prefix) {
    return first_doubt(
        "on.upload = 'db.put tmp:{id}; db.get tmp:{id}; db.put doc:{id} {result}', on.every-1m = "
        "'db.scan " +
        prefix + "; db.delete {item} each'");
  };
  EXPECT_EQ(doubt("doc:"), "none");
  EXPECT_TRUE(program::has(doubt("tmp:"), "has read it"));
}

TEST(Poller, MustNotDeleteARowThatItsMessageOnlyNames) {
  EXPECT_TRUE(program::has(
      doubt_about_subscriber("on.upload = 'db.put due:{id}', on.every-2s = 'db.scan due:; "
                             "log.publish found {item} each; db.delete {item} each'",
                             "on.'log.found' = 'db.get {key}; db.create kept:{key} {result}'"),
      "has read it for its message"));
}

TEST(Message, DoesNotSayWhoHasSentIt) {
  EXPECT_TRUE(program::has(doubt_about_subscriber("on.like = 'log.publish liked'",
                                                  "on.'log.liked' = 'db.insert fans:{key} {user}'"),
                           "all users for the same one"));
  EXPECT_EQ(doubt_about_subscriber("on.like = 'log.publish liked {key} {user}'",
                                   "on.'log.liked' = 'db.insert fans:{key} {value}'"),
            "none");
}

TEST(Job, ThatOnlyOneNodeRunsHasNoSpare) {
  const auto is_pinned = [](const std::string& condition) {
    return job_of_one_node(
               small_design("",
                            api("on.view = 'db.get', on.every-1s = 'db.put bill:{tick} 1 " +
                                condition + "'") +
                                kOneStore,
                            {})
                   .system)
        .has_value();
  };
  EXPECT_TRUE(is_pinned("when {value}=2"));
  EXPECT_FALSE(is_pinned("when {tick}=1*"));
}

}  // namespace
}  // namespace review
