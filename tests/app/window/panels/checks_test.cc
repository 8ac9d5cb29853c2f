#include "app/window/panels/checks.h"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>

#include "labs/analysis/check/history_generator.h"
#include "labs/engine/world/simulated.h"
#include "mechanisms/core/codec.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/pictures.h"
#include "tests/app/window/tester.h"
#include "tests/support/wait.h"

namespace window {
namespace {

using check::Verdict;
using std::chrono::milliseconds;

const std::string kChecked =
    "# Checks\n\n```system\n[[group]]\nname = \"servers\"\nkind = \"raft\"\ncount = "
    "3\n\n[[group]]\nname = \"clients\"\nkind = "
    "\"users\"\nto = [\"servers\"]\nsettings = { rate = 0, sessions = 1, keys.count = 10, "
    "mix.reads = 0.5, deadline = \"5s\" }\n```\n";

// Writes a history into a recording, one entry per millisecond.
class Clients {
 public:
  explicit Clients(Scene& scene) : scene_(scene) {}
  std::uint64_t begin(std::uint64_t process, core::Function function, const std::string& key,
                      const std::string& value = {}) {
    record::Event event;
    event.at = core::kStart + milliseconds(++now_);
    event.kind = record::EventKind::invoke;
    event.node = 4;
    scene_.add(event, {}, core::encode(core::Invocation{++id_, process, function, key, value, {}}));
    return id_;
  }
  void end(std::uint64_t id, std::optional<std::string> value = {},
           core::Outcome outcome = core::Outcome::ok) {
    record::Event event;
    event.at = core::kStart + milliseconds(++now_);
    event.kind = record::EventKind::complete;
    event.node = 4;
    scene_.add(event, {}, core::encode(core::Completion{id, outcome, std::move(value)}));
  }
  void put(const std::string& key, const std::string& value) {
    end(begin(1, core::Function::put, key, value));
  }
  void get(const std::string& key, std::optional<std::string> value) {
    end(begin(1, core::Function::get, key), std::move(value));
  }

 private:
  Scene& scene_;
  std::int64_t now_ = 0;
  std::uint64_t id_ = 0;
};

CheckResult judged(const Scene& scene, std::size_t last,
                   check::Promise promise = check::Promise::linearizable) {
  OperationLog log;
  EXPECT_TRUE(log.read_recording(scene.run, scene.run.size(), scene.run.size()));
  const std::atomic<bool> stop{false};
  return check_guarantee(log.take_snapshot(), last, promise, stop);
}

struct Looking {
  Looking()
      : stage(1200, 600), tester(stage, [this] {
          checks.draw(scene.view(), scene.selection, scene.commands);
          checks.draw_tab_status_icon(scene.view(), {600, 590});
        }) {}
  // Waits until the checker thread has a result.
  bool wait_for(const std::string& name) {
    return eventually([&] { return tester.sees(name); },
                      [&] {
                        tester.frame();
                        std::this_thread::yield();
                      });
  }
  Scene scene{kChecked};
  ChecksPanel checks;
  HeadlessUi stage;
  Tester tester;
};

TEST(ChecksPanel, AStaleReadIsFoundAndExplained) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.put("k", "a");
  clients.put("k", "b");
  clients.get("k", "a");
  const CheckResult f = judged(scene, 0);
  EXPECT_EQ(f.answer, Verdict::Answer::broken);
  EXPECT_NE(f.reason.find("cannot be linearized"), std::string::npos);
  ASSERT_EQ(f.operations.size(), 3u) << "both writes belong to it";
  EXPECT_TRUE(f.operations[2].offends);
  EXPECT_EQ(f.operations[2].place.end_row, 5u);
}

TEST(ChecksPanel, EachPromiseIsCheckedAndReportedWithItsOperations) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.put("k", "a");
  clients.put("k", "b");
  clients.get("k", "a");
  const CheckResult own = judged(scene, 0, check::Promise::read_your_writes);
  EXPECT_EQ(own.answer, Verdict::Answer::broken);
  EXPECT_NE(own.reason.find("a process does not see its own write"), std::string::npos)
      << own.reason;
  EXPECT_EQ(own.operations.size(), 3u);
  EXPECT_EQ(judged(scene, 0, check::Promise::monotonic_reads).answer, Verdict::Answer::kept);
}

TEST(ChecksPanel, AnExcerptForAWeakerPromiseOmitsOperationsThatDependOnOmittedOnes) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.put("k", "a");
  for (int i = 0; i < 20; ++i) clients.get("k", "a");
  clients.put("j", "x");
  clients.get("j", "x");
  const CheckResult f = judged(scene, 5, check::Promise::causal);
  EXPECT_EQ(f.answer, Verdict::Answer::kept) << f.reason;
  EXPECT_EQ(f.judged, 2u) << "who wrote `a` is not among the last five";
  clients.get("j", std::nullopt);
  EXPECT_EQ(judged(scene, 5, check::Promise::causal).answer, Verdict::Answer::broken);
}

TEST(ChecksPanel, TheQuietMarkEnablesTheConvergenceCheck) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.put("k", "a");
  clients.end(clients.begin(2, core::Function::get, "k"), "a");
  clients.end(clients.begin(3, core::Function::get, "k"), std::nullopt);
  EXPECT_EQ(judged(scene, 0, check::Promise::convergent).answer, Verdict::Answer::unknown);
  scene.command(milliseconds(7), "mark quiet");
  clients.end(clients.begin(2, core::Function::get, "k"), "a");
  clients.end(clients.begin(3, core::Function::get, "k"), std::nullopt);
  EXPECT_EQ(judged(scene, 0, check::Promise::convergent).answer, Verdict::Answer::broken);
}

TEST(ChecksPanel, AnExcerptBeginsWhereTheValueOfAKeyIsCertain) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.put("k", "a");
  for (int i = 0; i < 20; ++i) clients.get("k", "a");
  OperationLog log;
  log.read_recording(scene.run, scene.run.size(), scene.run.size());
  const HistoryExcerpt excerpt = make_excerpt(log.take_snapshot(), 3, check::Promise::linearizable);
  EXPECT_EQ(excerpt.operations, 3u);
  EXPECT_EQ(excerpt.left_out, 18u);
  // Without the earlier operations, the reads of `a` could not be explained.
  EXPECT_EQ(judged(scene, 3).answer, Verdict::Answer::kept);
  clients.get("k", "b");
  EXPECT_EQ(judged(scene, 3).answer, Verdict::Answer::broken);
}

TEST(ChecksPanel, AnUnansweredOperationMayStillTakeEffectWithinAnExcerpt) {
  Scene scene(kChecked);
  Clients clients(scene);
  clients.end(clients.begin(7, core::Function::put, "k", "late"), {}, core::Outcome::unknown);
  clients.put("k", "a");
  for (int i = 0; i < 10; ++i) clients.get("k", "a");
  clients.get("k", "late");
  EXPECT_EQ(judged(scene, 2).answer, Verdict::Answer::kept);
}

TEST(ChecksPanel, NoExcerptOfAnAtomicObjectsHistoryIsWrong) {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    core::Rng rng(seed);
    check::WorkloadShape shape;
    shape.clients = 4;
    shape.operations = 40;
    shape.keys = 3;
    shape.unknown = seed % 2 == 0 ? 0.05 : 0;
    const check::History history = check::generate_history(check::Model::kv, shape, rng);
    Scene scene(kChecked);
    // Sorted by position, as in a recording.
    std::map<std::uint64_t, std::pair<std::size_t, bool>> moments;
    const auto& all = history.operations();
    for (std::size_t i = 0; i < all.size(); ++i) {
      moments[all[i].call] = {i, true};
      if (all[i].end != check::Operation::kNever) moments[all[i].end] = {i, false};
    }
    for (const auto& [position, moment] : moments) {
      const auto& o = all[moment.first];
      record::Event event;
      event.at = core::kStart + milliseconds(position);
      event.node = 4;
      event.kind = moment.second ? record::EventKind::invoke : record::EventKind::complete;
      const std::uint64_t process =
          o.end == check::Operation::kNever ? 1000 + moment.first : o.process;
      scene.add(event, {},
                moment.second
                    ? core::encode(core::Invocation{moment.first + 1, process, o.function, o.key,
                                                    o.value, o.expected})
                    : core::encode(core::Completion{moment.first + 1, o.outcome, o.result}));
    }
    for (const std::size_t last : {std::size_t{5}, std::size_t{20}, std::size_t{60}})
      EXPECT_EQ(judged(scene, last).answer, Verdict::Answer::kept)
          << "seed " << seed << ", last " << last << ": " << judged(scene, last).reason;
  }
}

TEST(ChecksPanel, TheLogReadsInPiecesAndItsCopyDoesNotGrow) {
  Scene scene(kChecked);
  Clients clients(scene);
  for (int i = 0; i < 1500; ++i) clients.put("k", std::to_string(i));
  OperationLog log;
  EXPECT_FALSE(log.read_recording(scene.run, scene.run.size(), 1000));
  const auto copy = log.take_snapshot();
  while (!log.read_recording(scene.run, scene.run.size(), 1000)) {}
  std::size_t copied = 0;
  for (const auto& block : copy.blocks) copied += block->size();
  EXPECT_EQ(copied, 1000u);
  EXPECT_EQ(log.size(), 3000u);
}

TEST(ChecksPanel, AnAbandonedSearchStops) {
  Scene scene(kChecked);
  Clients clients(scene);
  // Many unanswered appends: there are too many orders to try.
  for (std::uint64_t i = 0; i < 40; ++i)
    clients.begin(100 + i, core::Function::append, "k",
                  std::string(1, static_cast<char>('a' + i % 26)));
  for (int i = 0; i < 30; ++i) clients.get("k", std::string(static_cast<std::size_t>(i + 1), 'a'));
  OperationLog log;
  log.read_recording(scene.run, scene.run.size(), scene.run.size());
  const auto task = start_checks(log.take_snapshot(), 0, {check::Promise::linearizable});
  task->cancel();
  EXPECT_TRUE(eventually([&] { return task->done(); }));
}

TEST(ChecksPanel, ALongHistoryIsReadInPortionsAndItsCheckCanBeCancelled) {
  Scene scene(kChecked);
  Clients clients(scene);
  for (int i = 0; i < 30000; ++i) clients.put("k" + std::to_string(i % 10), std::to_string(i));
  OperationLog log;
  EXPECT_FALSE(log.read_recording(scene.run, scene.run.size(), 1000));
  EXPECT_EQ(log.rows_read(), 1000u);
  EXPECT_TRUE(log.read_recording(scene.run, scene.run.size(), scene.run.size()));
  const std::atomic<bool> stop{true};
  EXPECT_EQ(check_guarantee(log.take_snapshot(), 0, check::Promise::linearizable, stop).answer,
            Verdict::Answer::unknown);
}

TEST(ChecksPanel, PromisesHoldUntilTheMomentAtWhichOneBreaks) {
  Scene scene(kChecked);
  scene.command(milliseconds(10), "mark here");
  ASSERT_EQ(invariant_rows(scene.view()).size(), 2u) << "of the servers, and of the users";
  EXPECT_EQ(invariant_rows(scene.view())[0].state, InvariantRow::State::holds);
  record::Event event;
  event.at = core::kStart + milliseconds(50);
  event.kind = record::EventKind::violation;
  event.node = 2;
  const std::string why = "two leaders in term 3";
  const auto row = scene.add(event, "raft", core::Bytes(why.begin(), why.end()));
  const InvariantRow broken = invariant_rows(scene.view())[0];
  EXPECT_EQ(broken.state, InvariantRow::State::broken);
  EXPECT_EQ(broken.row, row);
  EXPECT_EQ(broken.node, "S2");
  EXPECT_EQ(broken.reason, why);
  scene.at = core::kStart + milliseconds(20);
  EXPECT_EQ(invariant_rows(scene.view())[0].state, InvariantRow::State::later);
}

TEST(ChecksPanel, RulesAndHazardsHaveRowsThatFollowTheRun) {
  Scene scene(R"md(# Seats
```requirements
rules = "at most 10 sold; mail is at most 1 s behind"
```
```system
group = [
  { kind = "users", to = ["api"], settings.rate = 100 },
  { name = "api", kind = "service", on.buy = "jobs.publish sold; db.get sold; wait 50ms; db.add sold 1 up-to 9" },
  { name = "db", kind = "database" },
  { name = "jobs", kind = "queue" },
  { name = "mail", kind = "service", on."jobs.sold" = "wait 2s" },
]
```
)md");
  world::SimulatedWorld world(scene.lab.system, 1);
  world.add_listener(&scene.run);
  world.run_for(std::chrono::seconds(6));
  while (!scene.line.catch_up(std::chrono::seconds(1))) {}
  const auto broken_at = [&](core::Time at) {
    scene.end = at;
    std::vector<std::string> titles;
    for (const InvariantRow& row : invariant_rows(scene.view()))
      if (row.state == InvariantRow::State::broken) titles.push_back(row.title);
    return titles;
  };
  EXPECT_EQ(broken_at(core::kStart + milliseconds(10)).size(), 0u);
  EXPECT_EQ(invariant_rows(scene.view())[2].state, InvariantRow::State::not_judged)
      << "too early to tell";
  EXPECT_EQ(broken_at(world.now()),
            (std::vector<std::string>{"Rule: sold* is at most 10",
                                      "Rule: mail is at most 1 s behind", "Lost updates"}));
}

TEST(ChecksPanel, ABrokenPromiseIsShownAndJumpedTo) {
  Looking l;
  record::Event event;
  event.at = core::kStart + milliseconds(50);
  event.kind = record::EventKind::violation;
  event.node = 2;
  const std::string why = "two leaders in term 3";
  const auto row = l.scene.add(event, "raft", core::Bytes(why.begin(), why.end()));
  l.tester.frame();
  EXPECT_TRUE(l.tester.sees("promise:raft:broken")) << l.tester.all();
  EXPECT_TRUE(l.tester.sees("checks:broken"));
  l.tester.click("button:Show");
  EXPECT_EQ(l.scene.selection.row, row);
  ASSERT_EQ(wanted<Seek>(l.scene.commands).size(), 1u);
  EXPECT_EQ(wanted<Seek>(l.scene.commands)[0].to, event.at);
}

TEST(ChecksPanel, StoppingAtAViolationCanBeToggled) {
  Looking l;
  l.tester.frame();
  EXPECT_TRUE(l.tester.sees("checks:kept")) << l.tester.all();
  l.tester.click("switch:Stop at a violation");
  ASSERT_EQ(wanted<StopAtViolation>(l.scene.commands).size(), 1u);
  EXPECT_FALSE(wanted<StopAtViolation>(l.scene.commands)[0].on);
}

// A read after two writes returns the first.
void read_stale(Scene& scene) {
  Clients clients(scene);
  clients.put("k", "a");
  clients.put("k", "b");
  clients.get("k", "a");
}

TEST(ChecksPanel, CheckNowFindsAStaleReadAndLeadsToIt) {
  Looking l;
  read_stale(l.scene);
  l.tester.frame();
  EXPECT_TRUE(l.tester.sees("text:Not checked yet."));
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("verdict:not linearizable")) << l.tester.all();
  EXPECT_EQ(l.checks.tab_status_color(l.scene.view()), theme().bad);
  for (const auto& probe : l.stage.probes())
    EXPECT_EQ(probe.name.find("process"), std::string::npos) << probe.name;
  l.tester.click("button:00:00.005 to 00:00.006");
  EXPECT_EQ(l.scene.selection.row, 5u);
  // The diagram zooms in on it.
  EXPECT_EQ(wanted<ShowPanel>(l.scene.commands).size(), 1u);
  EXPECT_FALSE(l.scene.selection.follow);
  EXPECT_LE(l.scene.selection.to - l.scene.selection.from, milliseconds(50));
}

TEST(ChecksPanel, AnyPromiseCanBeChosenAndLinksToItsWitness) {
  Looking l;
  read_stale(l.scene);
  l.tester.frame();
  l.tester.click("check:read-your-writes");
  l.tester.click("check:monotonic-reads");
  l.tester.click("check:linearizable");
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("verdict:not read-your-writes")) << l.tester.all();
  EXPECT_TRUE(l.tester.sees("verdict:monotonic-reads"));
  EXPECT_FALSE(l.tester.sees("verdict:not linearizable")) << "nobody asked";
  EXPECT_TRUE(l.tester.sees("text:Not read-your-writes"));
  // Another promise is checked immediately, and deselected ones are no longer reported.
  l.tester.click("check:causal");
  ASSERT_TRUE(l.wait_for("verdict:not causal")) << l.tester.all();
  save_picture(l.stage, "checks-promises");
  l.tester.click("check:read-your-writes");
  l.tester.frame();
  EXPECT_FALSE(l.tester.sees("verdict:not read-your-writes"));
  l.tester.click("button:00:00.005 to 00:00.006");
  EXPECT_EQ(l.scene.selection.row, 5u);
  EXPECT_EQ(wanted<ShowPanel>(l.scene.commands).size(), 1u);
}

// A send of "a" and "b", and two polls that both return "a".
void deliver_twice(Scene& scene) {
  Clients clients(scene);
  clients.end(clients.begin(1, core::Function::send, "p1", "a b"));
  clients.end(clients.begin(2, core::Function::poll, "p1", "readers"), "0=a");
  clients.end(clients.begin(3, core::Function::poll, "p1", "readers"), "0=a");
}

TEST(ChecksPanel, AHistoryOfMessagesPreselectsTheirPromises) {
  Looking l;
  l.tester.frame();
  EXPECT_FALSE(l.tester.sees("check:lossless"));
  deliver_twice(l.scene);
  l.scene.command(milliseconds(7), "mark quiet");
  l.tester.frame();
  EXPECT_FALSE(l.tester.sees("check:linearizable"));
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("verdict:not duplicate-free")) << l.tester.all();
  for (const char* kept : {"verdict:lossless", "verdict:ordered", "verdict:phantom-free"})
    EXPECT_TRUE(l.tester.sees(kept)) << kept;
  l.tester.click("check:caught-up");
  ASSERT_TRUE(l.wait_for("verdict:not caught-up")) << l.tester.all();
  save_picture(l.stage, "checks-messages");
  l.tester.click("button:00:00.005 to 00:00.006");
  EXPECT_EQ(l.scene.selection.row, 5u) << "the second poll";
}

TEST(ChecksPanel, ALabAboutIsolationPreselectsItsLevels) {
  Looking l;
  l.scene.lab.steps = catalog::load_lab("write-skew").steps;
  read_stale(l.scene);
  l.tester.frame();
  EXPECT_TRUE(l.tester.sees("check:serializable"));
  EXPECT_TRUE(l.tester.sees("check:snapshot-isolation"));
  EXPECT_FALSE(l.tester.sees("check:read-committed")) << "the lab does not name it";
}

TEST(ChecksPanel, WhatTheUserChoseIsNotReplacedWhenMessagesArrive) {
  Looking l;
  l.tester.frame();
  l.tester.click("check:causal");
  deliver_twice(l.scene);
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("verdict:causal unknown")) << l.tester.all();
  EXPECT_FALSE(l.tester.sees("verdict:not duplicate-free"));
}

TEST(ChecksPanel, LooksOnlyAtWhatHadHappenedByTheMoment) {
  Looking l;
  read_stale(l.scene);
  l.scene.at = core::kStart + milliseconds(4);
  l.tester.frame();
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("verdict:linearizable")) << l.tester.all();
}

TEST(ChecksPanel, KeepCheckingCoversLaterOperations) {
  Looking l;
  Clients clients(l.scene);
  clients.put("k", "a");
  l.tester.frame();
  l.tester.click("switch:Keep checking");
  ASSERT_TRUE(l.wait_for("verdict:linearizable")) << l.tester.all();
  clients.put("k", "b");
  clients.get("k", "a");
  EXPECT_TRUE(l.wait_for("verdict:not linearizable")) << l.tester.all();
}

// Write skew: neither transaction saw what the other one wrote.
TEST(ChecksPanel, AnAnomalyOfTransactionsIsDrawnAsAGraph) {
  Looking l;
  Clients clients(l.scene);
  const std::string one = R"([[:r "x" nil] [:w "y" 1]])", other = R"([[:r "y" nil] [:w "x" 2]])";
  const auto first = clients.begin(1, core::Function::txn, "", one),
             second = clients.begin(2, core::Function::txn, "", other);
  clients.end(first, one);
  clients.end(second, other);
  EXPECT_EQ(judged(l.scene, 0, check::Promise::serializable).graph.edges.size(), 2u);
  EXPECT_TRUE(judged(l.scene, 0, check::Promise::snapshot_isolation).graph.nodes.empty());
  l.tester.frame();
  l.tester.click("button:Transactions, messages");
  l.tester.click("check:linearizable");
  l.tester.click("check:serializable");
  l.tester.click("button:Check now");
  ASSERT_TRUE(l.wait_for("transaction:T2")) << l.tester.all();
  EXPECT_TRUE(l.tester.sees("edge:T1 did not see x of T2") &&
              l.tester.sees("edge:T2 did not see y of T1"))
      << l.tester.all();
  save_picture(l.stage, "checks-write-skew");
}

TEST(ChecksPanel, ALongHistoryGetsItsVerdict) {
  Looking l;
  Clients clients(l.scene);
  for (int i = 0; i < 30000; ++i) clients.put("k" + std::to_string(i % 10), std::to_string(i));
  l.tester.frame();
  l.tester.click("choice:all");
  l.tester.click("button:Check now");
  EXPECT_TRUE(l.wait_for("verdict:linearizable"));
}

}  // namespace
}  // namespace window
