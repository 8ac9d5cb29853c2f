// Designs whose right verdict is known: those in designs/, and others of their classes.
#include <filesystem>

#include "labs/analysis/review/runs/stretch.h"
#include "tests/labs/analysis/review/designs.h"
#include "tests/support/paths.h"
#include "tests/support/program.h"

namespace review {
namespace {

Design design_in(const std::string& name) {
  for (const auto& file : std::filesystem::recursive_directory_iterator(
           source_path("tests/labs/analysis/review/designs")))
    if (file.path().filename() == name + ".md") {
      Design design = read_design("known", program::text_of(file.path()));
      // The other flaws must be found even where they would show only after the soak.
      if (const auto folder = file.path().parent_path().filename();
          folder != "soak" && folder != "sound")
        design.assumptions.soak_events = 0;
      return design;
    }
  throw std::invalid_argument("there is no design " + name);
}

struct KnownDesign {
  std::string file, missed, cause;  // A sound design has no cause.
  friend void PrintTo(const KnownDesign& known, std::ostream* out) {
    *out << strings::replace_all(known.file, "-", "_");
  }
};
class KnownVerdict : public testing::TestWithParam<KnownDesign> {};

TEST_P(KnownVerdict, IsGivenForTheRightReason) {
  const auto& [file, expected, cause] = GetParam();
  const Report report = quick_review(design_in(file));
  std::vector<std::string> missed;
  for (const Verdict& verdict : report.verdicts)
    if (verdict.status == Status::missed) missed.push_back(core::text(verdict.topic));
  EXPECT_EQ(strings::join(missed, " "), expected) << summary_of(report);
  EXPECT_EQ(report.passes(), cause.empty()) << summary_of(report);
  EXPECT_TRUE(program::has(summary_of(report), cause)) << summary_of(report);
}
const KnownDesign kKnownDesigns[] = {
    {"hedge-ignored", "", ""},
    {"insufficient-funds", "", ""},
    {"short-timeout-raft", "", ""},
    {"slow-requests", "", ""},
    {"async-read-model", "consistency", "an old post:"},
    {"backlog-log", "load", "`provider`"},
    {"big-values", "load latency budget", "for traffic"},
    {"checkout-always-fails", "load latency survive", "100 % of the `checkout`"},
    {"cron-every-minute", "load latency", "`db-api`"},
    {"data-500tb", "load", "does not fit"},
    {"double-charge", "consistency", "`payment`"},
    {"mm1-overloaded", "load latency", "workers of `x`"},
    {"only-consumer", "survive", "backlog of `billing`"},
    {"oversell", "consistency", "`sold:"},
    {"scaled-lock", "load latency", "a lock at `locks`"},
    {"scaled-tls", "load latency", "CPU of `web`"},
    {"crowded-read-back", "survive", "`ses`"},
    {"two-topics", "survive", "lost"},
    {"update-over-two-calls", "load consistency", "`dao`"},
    {"last-shard", "survive", "`idx`"},
    {"timer-breaks-sum", "rules", "has changed"},
    {"lost-delete", "survive", "lost"},
    {"some-keys-break-sum", "rules", "has changed"},
    {"overcharge", "rules", "for only"},
    {"write-share-of-groups", "", "1 % writes"},
    {"only-in-a-cache", "", "only in the cache"},
    {"optional-write", "", "even if its write"},
    {"cached-answers", "consistency", "old"},
    {"copied-by-a-timer", "consistency", "from `copy`"},
    {"two-stores-diverge", "consistency", "different values"},
    {"optional-message", "", "even if `q.publish`"},
    {"optional-call", "", "even if `st.save`"},
    {"made-up-answer", "consistency", "old"},
    {"second-timer", "survive", "timer of"},
    {"timer-of-a-shard", "survive", "timer of"},
    {"timer-never-ends", "", "last step"},
    {"egress-with-a-counter", "budget", "for traffic"},
    {"growing-storage-bill", "budget", "for storage"},
    {"log-without-retention", "", "age of its messages"},
    {"key-for-each-second", "load", "each disk"},
    {"rare-and-cold", "latency", "`rep`"},
    {"quota-never-resets", "load", "used up"},
    {"late-branch", "rules", "reaches -1"},
    {"unread-memory", "", ""},
    {"derived-value", "", ""},
    {"key-from-a-caller", "load budget", "each disk"},
    {"key-from-a-counter", "load budget", "each disk"},
    {"history-of-values", "load", "each disk"},
    {"key-from-a-message", "load", "`memory`"},
    {"wide-fan-out", "load budget", "each disk"},
    {"growth-by-a-timer", "load", "`memory`"},
    {"copy-in-one-store", "consistency", "an old"},
    {"view-without-outbox", "consistency", "different values"},
    {"two-keys-diverge", "consistency", "different values"},
    {"copied-counter", "", "only a timer"},
    {"cached-counter", "consistency", "same user"},
    {"fenced-counter", "rules", "reaches 11"},
    {"misspelled-key", "", "no step writes"},
    {"plain-counter", "", ""},
    {"one-queue-behind-an-outbox", "survive", "`mail`"},
    {"rendered-by-a-feed", "consistency", "an old"},
    {"index-misses-deletes", "consistency", "different values"},
    {"derived-twin", "consistency", "different values"},
    {"phantom-booking", "", "searches"},
    {"growing-fan-out", "", "fans out"},
    {"late-slow-step", "", "never reach"},
    {"delete-of-other-keys", "load", "each disk"},
    {"timer-misses-the-quota", "load", "used up"},
    {"backup-not-billed", "budget", "for storage"},
    {"bounded-set-fan-out", "", "fans out"},
    {"archive-from-change-feed", "load", "disk of `archive`"},
    {"cleanup-misses-the-copy", "load", "each disk"},
    {"deep-token-bucket", "load", "rate limit"},
    {"download-by-user-key", "budget", "for traffic"},
    {"data-outgrows-memory", "load latency", "disk of `db`"},
    {"hourly-quota", "load", "used up"},
    {"job-errors-every-half-hour", "availability", "every 30 min"},
    {"per-user-files", "load", "each disk"},
    {"preload-not-billed", "budget", "for storage"},
    {"sessions-in-every-memory", "load", "`memory`"},
    {"timer-floods-the-queue", "load", "backlog of `w`"},
    {"timer-on-every-node", "load", "each disk"},
    {"hot-key-quota", "load", "used up"},
    {"quota-at-peak", "load", "used up"},
    {"late-phase-of-job", "load latency", "runs"},
    {"rare-export-egress", "budget", "for traffic"},
    {"rare-slow-message-lag", "rules", "behind"},
    {"hot-shard-without-headroom", "survive", "cannot take the load"},
    {"only-consumer-of-a-timer", "survive", "backlog of `w`"},
    {"constant-value-async", "survive", "are lost"},
    {"flaky-worker-hides-dead-letters", "survive", "are lost"},
    {"marker-before-write", "", "before its work"},
    {"slow-rebalance", "survive", "`w`"},
    {"dies-holding-the-lock", "survive", "`api`"},
    {"two-nodes-of-a-later-shard", "survive", "`idx`"},
    {"batch-needs-both-workers", "survive", "backlog of `w`"},
    {"dead-letter-payment", "rules", "counted only"},
    {"read-only-from-cache", "", "has dropped a value"},
    {"reordered-view", "", "out of order"},
    {"safety-margin", "rules", "reaches 11"},
    {"second-stock-unguarded", "rules", "reaches -1"},
    {"twin-in-another-service", "", "drift apart"},
    {"txn-reads-timer-copy", "", "only a timer"},
    {"blob-overwritten", "", ""},
    {"log-with-a-day-of-retention", "", ""},
    {"batch", "", ""},
    {"slot-leaks-on-error", "", "never counts down"},
    {"delete-by-own-id", "load", "`memory`"},
    {"delete-on-another-node", "load", "`memory`"},
    {"quota-in-a-cache", "load", "used up"},
    {"batch-on-busy-consumer", "load", "backlog"},
    {"rare-long-stall", "load latency", "fail"},
    {"thumbnail-hides-video", "budget", "for traffic"},
    {"download-through-pointer", "budget", "for traffic"},
    {"growing-thread-egress", "budget", "for traffic"},
    {"backup-of-new-data", "load budget", "for storage"},
    {"idempotent-but-unchecked", "rules", "reaches -1"},
    {"sweep", "", ""},
    {"slots", "", ""},
    {"async-replica-falls-behind", "load", "Replication lag"},
    {"cold-connection-of-rare-call", "latency", "`pay`"},
    {"tenants-counted-once", "load", "each disk"},
    {"delete-before-put", "load", "each disk"},
    {"quota-with-two-prices", "load", "used up"},
    {"slow-third-shard", "survive", "cannot take the load"},
    {"node-quota", "", ""},
    {"many-snapshots", "budget", "for storage"},
    {"leak-in-version-two", "load", "`memory`"},
    {"caller-tied-to-one-node", "survive", "`refund`"},
    {"late-flush", "", "put off by `hot.flush_after`"},
    {"failed-requests-skip-cleanup", "load", "`memory`"},
    {"all-are-declined", "", "gets as far as"},
    {"all-new-keys-on-one-shard", "", "would be full after"},
    {"poison-blocks-a-partition", "", "backlog of `mail`"},
    {"breaker-opens-by-chance", "", "less sensitive"},
    {"rare-errors", "", ""},
    {"pause-outlasts-a-long-session", "load", "writes it back"},
    {"timer-fails-every-other-time", "survive", "timer of `cron`"},
    {"full-queue-stops-publishers", "load", "may not last"},
    {"fan-out-not-billed", "", "for traffic. But a step fans out"},
    {"regional-keys-find-nothing", "budget", "for traffic"},
    {"backup-disk-fills", "load", "disk of `bak`"},
    {"coordination-quota", "load", "all that fits"},
    {"hourly-limit-per-user", "", "`api.limit.period`"},
    {"disk-stalls", "load latency", "fail"},
    {"supervisor-gives-up", "load", "stopped"},
    {"quota-of-the-survivor", "survive", "`api`"},
    {"connections-outlive-certificates", "survive", "`authority`"},
    {"stream-job-falls-behind", "", "keeps rising"},
    {"find-without-index", "", "getting busier"},
    {"stream-results-pile-up", "", "would be full"},
    {"users-insert-new-keys", "", "would be full"},
    {"tree-outgrows-its-cache", "load", "`db` does not answer"},
    {"connections-expire", "latency", "p99 is"},
    {"one-customer-stays-down", "", "which others need"},
    {"only-time-server", "", "which others need"},
    {"stream-job-stops", "", "which others need"},
    {"write-back-hides-dead-store", "", "which others need"},
    {"declined-for-ever", "", "Use a lock"},
    {"queue-fills-before-repair", "", "at worst"},
    {"both-nodes-of-a-shard", "availability", "Two nodes"},
    {"ejected-node-returns", "survive", "`api`"},
    {"few-requests-detect-slowly", "survive", "`api`"},
    {"slow-relay-takeover", "survive", "for `mail`"},
    {"slow-step-excuses-subscriber", "survive", "for `w`"},
    {"timer-dies-with-the-lock", "survive", "`audit`"},
    {"restart-is-worse-than-death", "survive", "restarts"},
    {"second-write-has-no-owner", "consistency", "an old"},
    {"view-is-never-read-back", "consistency", "different values"},
    {"cached-list", "", "unchecked"},
    {"count-drifts-from-rows", "", "counts twice"},
    {"job-dies-between-steps", "", "between its changes"},
    {"rate-limit-is-no-guard", "", "without any check"},
    {"sold-out-before-the-fault", "", "in the same step"},
    {"read-of-an-undone-write", "", "undone"},
    {"store-beside-endpoints", "", "own calls"},
    {"update-over-two-services", "load", "writes it back"},
    {"actors-forget", "", "state within"},
    {"actors-restart", "", "state within"},
    {"rare-poison-payment", "rules", "counted only"},
    {"pin-runs-out", "consistency", "an old"},
    {"value-grows-through-a-draft", "load", "extends"},
    {"copy-of-a-copy-is-free", "load budget", "for storage"},
    {"cleanup-stops", "", "stop holding"},
    {"quota-by-looked-up-price", "", "fixed amount"},
    {"blobs-cross-regions", "budget", "for traffic"},
    {"timers-coincide", "rules", "behind"},
    {"rare-error-delays-a-message", "", "retry sooner"},
    {"limit-per-user-is-no-total", "load", "without any check"},
    {"guard-on-the-wrong-key", "", "without any check"},
    {"crash-in-mid-job", "", "Use a lock"},
    {"route-caches-one-page", "", "some keys"},
    {"certificates-expire-first", "survive", "`authority`"},
    {"users-refetch-their-copies", "budget", "for traffic"},
    {"route-cache-stampede", "latency", "p99.5"},
    {"more-users-than-cache-entries", "latency", "`db`"},
    {"cache-refills-across-regions", "budget", "for traffic"},
    {"users-pick-the-same-seat", "rules", "reaches 2"},
    {"autoscaler-misses-the-step", "load latency", "`api`"},
    {"breaker-opens-only-at-peak", "load", "breaker"},
    {"search-slows-at-peak", "load", "within"},
    {"inserted-keys-not-billed", "budget", "for storage"},
    {"window-closes-after-the-run", "load", "backlog of `w`"},
    {"raft-log-fills-the-disk", "load", "within"},
    {"one-session-for-all", "load latency", "fail"},
    {"crash-just-after-a-probe", "survive", "fail for 1"},
    {"cache-hides-slow-failover", "survive", "`db`"},
    {"subscriber-stalls-without-errors", "survive", "messages wait"},
    {"leader-cut-from-its-peers", "survive", "cut"},
    {"untried-pair-of-nodes", "survive", "Two nodes"},
    {"copy-hides-lost-charges", "rules", "counted only"},
    {"guard-too-small", "", "stricter"},
    {"short-pin-runs-out", "consistency", "an old"},
    {"counter-ahead-of-its-post", "", "may lag behind"},
    {"notice-ahead-of-its-post", "", "may lag behind"},
    {"users-search-a-late-index", "", "search an index"},
    {"old-versions-fill-the-disk", "load", "each disk of `db`"},
    {"retention-never-deletes", "", "would not fit"},
    {"undo-grows-a-value", "load", "extends"},
    {"result-is-stored-many-times", "load budget", "for storage"},
    {"all-share-one-quota", "", "reach its limit"},
    {"second-counter-passes-threshold", "", "always runs"},
    {"rare-export-takes-a-worker", "", "holds up the others"},
    {"long-ejection-ends", "survive", "`api`"},
    {"survivor-stalls-too-often", "survive", "`w`"},
    {"retries-run-out-after-a-fault", "survive", "`api`"},
    {"own-price-of-traffic", "budget", "for traffic"},
    {"inner-read-grows", "budget", "for traffic"},
    {"scan-answers-grow", "budget", "for traffic"},
    {"declared-errors-unseen", "", "too rare to show"},
    {"fee-after-the-guard", "", "stricter"},
    {"bonus-behind-a-check", "", "hardly ever"},
    {"users-scan-a-store", "latency", "p99"},
    {"read-replicas-not-billed", "budget", "storage"},
    {"shard-memory-fills", "load", "all that fits"},
    {"job-is-sometimes-long", "", "too seldom"},
    {"retry-tokens-drain", "", "use up"},
    {"deep-bucket-per-user", "", "use up"},
    {"remote-cleanup-stops", "", "stop holding"},
    {"node-dies-at-the-peak", "survive", "at the peak"},
    {"node-dies-at-a-high-peak", "survive", "at the peak"},
    {"no-spare-for-the-peak", "", ""},
    {"spare-for-the-peak", "", ""},
    {"zone-is-cut-off", "survive", "us-east-1c"},
    {"lag-has-a-tail", "", "varies so much"},

    {"cold-start-never-ends", "", "cold start"},
    {"last-write-wins-by-a-fast-clock", "consistency", "old"},
    {"two-conditions-meet", "", "exclude each other"},
    {"hot-row", "load latency", "row lock"},
    {"nightly-report", "", ""},
    {"nightly-report-has-no-spare", "survive", "`cron`"},
    {"nightly-job-takes-the-workers", "load latency", "every-24h"},
    {"stale-for-a-day", "", ""},
    {"oversells-five-hundred-seats", "rules", "reaches 501"},
    {"bank-with-large-balances", "", ""},
    {"feed-of-post-ids", "", ""},
    {"comments-by-scan", "", "scans are not checked"},
    {"cache-holds-the-default-keys", "", "keys in use"},
    {"more-consumers-than-partitions", "load rules", "too few partitions"},
    {"lock-uses-up-the-deadline", "load latency", "a lock at `zk`"},
    {"users-are-far-away", "latency", "come from Tokyo"},
    {"second-latency-target", "latency", "p99 is"},
    {"retry-after-five-minutes", "rules", "behind"},
    {"one-partition-is-stuck", "rules", "behind"},
    {"slow-upload-to-async-replicas", "survive", "lost"},
    {"slow-upload-to-one-broker", "survive", "lost"},
    {"slow-transfer-in-two-steps", "rules", "has changed"},
    {"cache-restarts-at-the-peak", "survive", "at the peak"},
    {"survivor-keeps-rejecting", "survive", "dies"},
    {"one-shard-of-two-hundred", "survive", "dies"},
    {"nightly-job-often-fails", "survive", "`cron`"},
    {"read-with-a-rate-limit", "latency", "`search`"},
    {"two-jobs-meet-at-midnight", "load availability", "every-6h"},
    {"rare-report-times-out", "load", "`report` requests fail"},
    {"rare-call-finds-connection-closed", "latency", "`pay` requests"},
    {"rare-uploads-meet", "", "may reach"},
    {"quiet-callers-learn-late", "survive", "requests fail for"},
    {"patient-monitor", "consistency", "read an old"},
    {"cache-returns-with-old-values", "consistency", "read an old"},
    {"slow-split-brain", "survive", "are lost"},
    {"few-writes-for-each-shard", "survive", " lost."},
    {"dead-node-is-tried-again", "availability", "99.995"},
    {"storm-after-repair", "availability", "until the repair"},
    {"second-stock", "rules", "reaches -1"},
    {"topic-overflows", "rules", "has given up on"},
    {"outage-outlasts-retries", "rules", "has given up on"},
    {"view-misses-dead-letters", "consistency", "has given up on"},
    {"copies-appear-under-load", "consistency", "read an old"},
    {"autoscaled-memory", "", "its own memory"},
    {"consumer-commits-first", "", "are not followed"},
    {"feed-misses-dead-letters", "consistency", "has given up on"},
    {"read-counts-its-views", "latency", "`view` requests"},
    {"flaky-mail-ends-as-dead-letter", "", "lasting harm"},
    {"hourly-misses-break-the-tail", "", "once cached values expire"},
    {"hot-threads-cost-more", "budget", "for traffic"},
    {"browser-cache-saves-little", "budget", "for traffic"},
    {"thread-outgrows-its-latency", "", "grows to"},
    {"rare-upload-to-async-replicas", "survive", " lost."},
    {"route-caches-a-transaction", "", "may answer unchecked"},
    {"quota-is-not-reset", "", "too close to tell"},
    {"catch-up-starves-users", "availability", "backlog of `w`"},
    {"backup-logs-each-overwrite", "load budget", "each disk of `bak`"},
    {"documents-beside-counters", "", "found nothing yet"},
    {"points-reach-their-threshold", "", "as its counter rises"},
    {"second-restock", "", "pass the bound"},
    {"stampede-on-the-survivor", "survive", "requests fail for"},
    {"timer-publishes-to-one-copy", "", "may lose that message"},
    {"scaler-dies-before-the-peak", "survive", "before the peak"},
    {"log-fills-at-the-peak", "load", "each disk of"},
    {"users-run-out-of-sessions", "", "users.to.db.max_sessions"},
    {"second-timer-holds-the-lock", "", "session_timeout"},
    {"one-seat-stays-locked", "", "session_timeout"},
    {"reads-renew-a-stale-value", "", "never expires"},
    {"job-writes-an-old-value-back", "", "a timer"},
    {"marks-are-swept", "", "a timer may delete"},
    {"election-takes-a-second-round", "survive", "The leader of"},
    {"job-takes-the-last-workers", "survive", "until the repair"},
    {"three-kinds-of-documents", "", "found nothing yet"},
    {"export-outlasts-its-timeouts", "load latency survive", "a longer `timeout`"},
    {"deletes-empty-the-cache", "latency", "after the writes of"},
    {"snapshots-grow", "", "has grown with the data"},
    {"one-link-breaks", "survive", "loses its link"},
    {"relapse-after-a-zone", "survive", "is lost, and requests fail"},
    {"relay-shares-its-topic", "", "takes all of `db-relay`"},
    {"one-shard-of-a-service", "", "a whole shard of it"},
    {"batch-excuses-another-topic", "survive", "messages wait"},
    {"job-of-a-quarter-hour", "survive", "keeps failing"},
    {"write-for-one-key", "", "only sometimes writes"},
    {"write-after-many-steps", "survive", "lost"},
    {"second-stock-is-too-large", "", "pass the bound"},
    {"one-salted-key", "consistency", "read an old"},
    {"route-for-one-customer", "", "is for one key"},
    {"rare-request-meets-a-job", "load latency availability", "`report`"},
    {"storm-by-chance", "", "chance alone"},
    {"optional-read", "consistency", "an old"}};
INSTANTIATE_TEST_SUITE_P(Each, KnownVerdict, testing::ValuesIn(kKnownDesigns),
                         testing::PrintToStringParamName());

TEST(RareEndpoint, IsJudgedByItselfForErrorsLatencyAndFaults) {
  const auto with_bank = [](const std::string& bank, const Entries& required) {
    return small_design("request = { view = 1000000, pay = 1 }",
                        api("on.view = 'work 1ms', on.pay = 'bank.pay'") +
                            "{ name = 'bank', kind = 'service', " + bank + " }",
                        required);
  };
  const std::string slow = "on.pay = 'wait 200ms'";
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank("settings.errors = 0.3, " + slow, {})));
  EXPECT_TRUE(
      ends_as(Status::missed, "`pay`", with_bank(slow, {{"latency", "99 % under 100 ms"}})));
  EXPECT_TRUE(
      ends_as(Status::met, "`view`", with_bank(slow, {{"latency", "99 % of view under 100 ms"}})));
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank(slow, {{"survive", "one node"}})));
  EXPECT_TRUE(ends_as(Status::missed, "`pay`", with_bank(slow, {{"availability", "99.95 %"}})));
  EXPECT_TRUE(
      ends_as(Status::met, "", with_bank("settings.workers = 1, on.pay = 'wait 450ms'", {})));
  EXPECT_THROW(quick_review(with_bank(slow, {{"latency", "99 % of pai under 1 s"}})),
               BadRequirement);
}

TEST(LongTrial, OutlastsCertificatesAndCachedValues) {
  const auto with_authority = [](const std::string& more, const Entries& required) {
    return small_design("", api("on.view = 'work 1ms'") + "{ kind = 'ca', " + more + " }",
                        required);
  };
  const Entries survive{{"survive", "one node"}};
  EXPECT_TRUE(ends_as(Status::missed, "`ca` dies", with_authority("count = 1", survive)));
  EXPECT_TRUE(ends_as(Status::met, "", with_authority("count = 2", survive)));
  EXPECT_TRUE(ends_as(Status::missed, "",
                      with_authority("settings = { rotate = false, lifetime = '10m' }", {})));
  EXPECT_TRUE(ends_as(Status::missed, "",
                      with_authority("settings = { rotate = false, lifetime = '24h' }", {})));
  EXPECT_TRUE(ends_as(Status::missed, "`ca` dies",
                      with_authority("count = 1, settings.lifetime = '24h'", survive)));
  EXPECT_TRUE(ends_as(
      Status::missed, "`raft` dies, and after",
      small_design("keys.count = 5, mix.reads = 1",
                   "{ name = 'api', kind = 'cache', count = 2, to = ['raft'] }, { kind = 'raft' }",
                   survive)));
}

TEST(LongTrial, MeetsAnHourlyJobUnderTheFullLoad) {
  const auto with_job = [](const std::string& time) {
    return small_design(
        "", api("settings.workers = 2, on.view = 'work 10ms', on.every-1h = 'work " + time + "'"),
        {{"load", "240/s"}, {"latency", "99 % under 200 ms"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "every-1h", with_job("60s")));
  EXPECT_TRUE(ends_as(Status::met, "", with_job("20ms")));
}

// The p99 of the response time in an M/M/c queue with 10 ms of service.
TEST(LongTrial, TimesAQueueWithinFifteenPercent) {
  for (const auto& [workers, rate, p99] : {std::tuple{"1", "80/s", 230.0},
                                           {"1", "95/s", 921.0},
                                           {"4", "320/s", 69.0},
                                           {"10", "900/s", 62.5}}) {
    Design design = design_in("mm1-overloaded");
    design.requirements = parse_requirements({{"load", rate}, {"latency", "99 % under 5 s"}});
    guide::apply_settings(design.system,
                          {std::string("x.workers=") + workers, "x.machine.cores=16"});
    const Report report = quick_review(design);
    EXPECT_TRUE(report.passes()) << summary_of(report);
    EXPECT_NEAR(report.load.curve[0].tail_ms, p99, 0.15 * p99) << rate;
  }
}

TEST(BusiestGroup, IsNotOneThatOnlyWaitsForAnother) {
  const Design design =
      small_design("", api("on.view = 'db.get'") + "{ name = 'db', kind = 'database' }", {});
  outcome::Outcome outcome;
  for (const auto& [group, utilization] : {std::pair{"api", 1.0}, {"db", 0.99}}) {
    outcome::NodeLoad& node = outcome.nodes.emplace_back();
    std::tie(node.group, node.utilization, node.fullest) =
        std::tuple(group, utilization, core::Resource::workers);
  }
  EXPECT_EQ(busiest_of(design.system, outcome).group, "api");
  outcome::Connection& calls = outcome.connections.emplace_back();
  std::tie(calls.caller, calls.callee, calls.calls) = std::tuple("api", "db", 100);
  EXPECT_EQ(busiest_of(design.system, outcome).group, "db");
}

TEST(RealLoad, IsRunInFullAtAHundredThousandASecond) {
  const Report report = quick_review(small_design(
      "", api("settings.time = '50us', on.view = 'work 10us'"), {{"load", "100,000/s"}}));
  EXPECT_TRUE(report.passes()) << summary_of(report);
  EXPECT_FALSE(report.verdicts[0].run.is_estimate());
  EXPECT_NEAR(report.load.curve[0].utilization, 0.41, 0.05);
}

TEST(RealLoad, BeyondWhatIsRunNothingIsMet) {
  const Report report = quick_review(small_design(
      "", api("on.view = 'work 1ms'"),
      {{"load", "400/s"}, {"latency", "p99 < 1 s"}, {"survive", "one node"}, {"budget", "$9000"}},
      {{"simulated_rate", "100"}}));
  EXPECT_EQ(report.count(Status::not_measured), 4u) << summary_of(report);
}

TEST(RealLoad, HasOneLimitOnTheCanvasAndInTheReview) {
  Design design = design_in("video-site");
  design.requirements = parse_requirements({{"load", "100/s"}});
  const Report report = run_review(design, {.tries_fixes = false});
  EXPECT_TRUE(program::has(report.load.tenfold, "`transcoders`") &&
              program::has(report.load.tenfold, "grows"))
      << summary_of(report);
  for (const double factor : {0.85, 1.3}) {
    design.requirements.peak = factor * report.load.knee;
    EXPECT_EQ(run_briefly(design, [] { return true; }).problem.empty(), factor < 1)
        << summary_of(report);
  }
}

TEST(OverlappingFaults, CountAgainstTwoNodesAndAgainstAvailability) {
  const Entries two{{"survive", "two nodes"}};
  EXPECT_TRUE(ends_as(Status::missed, "Two nodes",
                      small_design("", "{ name = 'api', kind = 'raft', count = 3 }", two)));
  EXPECT_TRUE(ends_as(Status::met, "",
                      small_design("", "{ name = 'api', kind = 'raft', count = 5 }", two)));
  const Entries only_nodes{
      {"zone_failures", "0"}, {"region_failures", "0"}, {"repair_time", "24h"}};
  EXPECT_TRUE(ends_as(Status::missed, "`api-monitor` dies, then",
                      small_design("", "{ name = 'api', kind = 'replica', count = 5 }",
                                   {{"availability", "99.99 %"}}, only_nodes)));
  EXPECT_TRUE(ends_as(
      Status::not_measured, "cannot vouch",
      small_design("", api("on.view = 'work 1ms'"), {{"availability", "99.999999 %"}},
                   {{"zone_failures", "0"}, {"region_failures", "0"}, {"node_failures", "0"}})));
}

TEST(FaultTable, ShowsWhatOnlyThePeakCannotSurvive) {
  const Report report = quick_review(small_design(
      "",
      "{ name = 'api', kind = 'service', count = 2, settings.workers = 1, on.view = 'work 10ms' }",
      {{"load", "20/s, peaks of 140/s"}, {"survive", "one node"}}));
  ASSERT_EQ(report.verdicts.at(1).status, Status::missed) << summary_of(report);
  EXPECT_EQ(report.faults.at(0).harm, FaultResult::Harm::severe);
  EXPECT_TRUE(report.faults[0].notice.starts_with("peak: ")) << report.faults[0].notice;
}

TEST(ReviewedFix, SaysThatItBreaksTheBudget) {
  const Report report = quick_review(
      design_of(kOneServer, {{"load", "50/s"}, {"survive", "one node"}, {"budget", "$300"}}), true);
  const Fix& fix = report.verdicts[1].fix.value();
  EXPECT_FALSE(fix.is_enough);
  EXPECT_TRUE(program::has(fix.effect, "Budget")) << summary_of(report);
}

TEST(ReviewedFix, KeepsMessagesThroughALongOutage) {
  const Report report = quick_review(design_in("outage-outlasts-retries"), true);
  EXPECT_TRUE(report.verdicts.at(1).fix.value().is_enough) << summary_of(report);
}

const std::string kAccounts =
    "{ name = 'db', kind = 'database', preload = 1000, preload_value = '20' }, ";

TEST(BusinessRule, ABoundNeedsItsCheckAndItsUpdateInOneTransaction) {
  const auto selling = [](const std::string& steps, const std::string& rule) {
    return small_design("", api("on.buy = '" + steps + "'") + kAccounts, {{"rules", rule}});
  };
  const std::string racy = "db.get; work 5ms; db.add {key} -1 above 0",
                    atomic = "db.txn get {key} require 1 add {key} -1";
  EXPECT_TRUE(ends_as(Status::missed, "reaches -1", selling(racy, "k* is never negative")));
  EXPECT_TRUE(ends_as(Status::met, "", selling(atomic, "k* is never negative")));
  EXPECT_TRUE(ends_as(Status::not_measured, "came near",
                      selling("db.add sold 1", "at most 1,000,000 sold")));
  EXPECT_TRUE(ends_as(Status::not_measured, "came near", selling(racy, "seats at least 0")));
}

TEST(BusinessRule, ASumNeedsBothHalvesOfATransfer) {
  const auto moving = [](const std::string& steps) {
    return small_design("", api("on.move = '" + steps + "'") + kAccounts,
                        {{"rules", "the sum of k* is constant"}});
  };
  EXPECT_TRUE(
      ends_as(Status::missed, "has changed", moving("db.add {key} -5; work 5ms; db.add k999 5")));
  EXPECT_TRUE(ends_as(Status::met, "", moving("db.txn add {key} -5 add k999 5")));
}

TEST(BusinessRule, AnEffectIsNeitherDoubledNorDropped) {
  const auto billing = [](const std::string& steps) {
    return small_design("",
                        api("on.pay = 'jobs.publish paid'") + kAccounts +
                            "{ name = 'jobs', kind = 'queue', settings.max_attempts = 1000000 }, "
                            "{ name = 'billing', kind = 'service', on.'jobs.paid' = '" +
                            steps + "' }",
                        {{"rules", "each pay adds 1 to charged:{key}"}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "for only", billing("db.add charged:{key} 1; work 5ms")));
  EXPECT_TRUE(ends_as(Status::missed, "counted only",
                      billing("db.create done:{id} 1; work 5ms; db.add charged:{key} 1")));
  EXPECT_TRUE(ends_as(Status::met, "",
                      billing("db.txn expect done:{id} \"\" put done:{id} 1 add charged:{key} 1")));
}

TEST(LatencyText, CarriesItsPercentileToTheNextTarget) {
  const Requirements read = parse_requirements(
      {{"load", "1/s"}, {"latency", "p99.9 under 50 ms for reads and 150 ms for writes"}});
  EXPECT_DOUBLE_EQ(read.further_latencies.at(0).share, 0.999);
}

TEST(RuleText, IsRefusedIfPartOfItsKeysWouldBeIgnored) {
  for (const char* rule : {"the sum of acct:*:usd is constant", "at most 3 seat:{key}:sold"})
    EXPECT_THROW(parse_requirements({{"load", "1/s"}, {"rules", rule}}), BadRequirement) << rule;
}

TEST(RuleText, DoesNotTakeTheFirstLetterOfItsKeysForAThousand) {
  for (const auto& [rule, amount] :
       {std::pair{"at most 10 k*", 10}, {"at most 10 m:{key}", 10}, {"at most 10k sold", 10'000}})
    EXPECT_EQ(parse_requirements({{"load", "1/s"}, {"rules", rule}}).rules.at(0).amount, amount)
        << rule;
}

TEST(BusinessRule, ASubscriberMustBeFresh) {
  const auto within = [](const std::string& rule) {
    return small_design("",
                        api("on.pay = 'jobs.publish paid'") +
                            "{ name = 'jobs', kind = 'queue' }, "
                            "{ name = 'mail', kind = 'service', on.'jobs.paid' = 'wait 600ms' }",
                        {{"load", "3/s"}, {"rules", rule}});
  };
  EXPECT_TRUE(ends_as(Status::missed, "behind", within("mail is at most 500 ms behind")));
  EXPECT_TRUE(ends_as(Status::met, "behind", within("mail is at most 5 s behind")));
  EXPECT_TRUE(ends_as(Status::not_measured, "subscriber", within("api is at most 5 s behind")));
}

}  // namespace
}  // namespace review
