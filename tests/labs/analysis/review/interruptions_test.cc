// These trials get no help from the proofs or from a random search, so each flaw here is found by a run alone.
#include "labs/analysis/review/trials/interruptions.h"

#include "labs/analysis/review/trials/consistency.h"
#include "labs/engine/world/simulated.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

constexpr char kLogAndStores[] =
    "{ name = 'log', kind = 'broker', count = 3 }, { name = 'db', kind = 'database' }, "
    "{ name = 'view', kind = 'database' }";

// Users call `edit`, and read `view`.
Design view_design(const std::string& write, const std::string& subscriber, int subscribers = 1,
                   const std::string& more = "") {
  return small_design("",
                      api("on.edit = '" + write +
                          "; log.publish changed via outbox', on.show = 'view.get'" + more) +
                          "{ name = 'w', kind = 'service', count = " + std::to_string(subscribers) +
                          ", on.'log.changed' = '" + subscriber + "' }, " + kLogAndStores,
                      {{"consistency", "eventual"}, {"survive", "a restart"}});
}

Design timer_design(const std::string& endpoints, const std::string& job) {
  return small_design("",
                      api(endpoints) + "{ name = 'cron', kind = 'service', on.every-5s = '" + job +
                          "' }, { name = 'db', kind = 'database' }",
                      {{"consistency", "eventual"}, {"survive", "a restart"}});
}

Finding wrong_answers_in(const Design& design) {
  Runner runner{.go_on = [] { return true; }};
  return search_wrong_answers(runner, design);
}

Finding lost_writes_in(const Design& design) {
  Runner runner{.go_on = [] { return true; }};
  return search_lost_writes(runner, design);
}

Finding stopped_timers_in(const Design& design) {
  Runner runner{.go_on = [] { return true; }};
  return search_stopped_timers(runner, design);
}

testing::AssertionResult tells(const Finding& found, const std::vector<std::string>& parts) {
  for (const std::string& part : parts)
    if (!found.is_broken || !found.sentence.contains(part))
      return testing::AssertionFailure() << "No `" << part << "` in: " << found.sentence;
  return testing::AssertionSuccess();
}

constexpr char kMarked[] = "view.txn expect seen:{id} \"\" put seen:{id} 1 ";

TEST(Interruptions, FindACountThatACrashDoubles) {
  EXPECT_TRUE(tells(wrong_answers_in(view_design("db.add {key} 1", "view.add {key} 1")),
                    {"`show` answers `2`", "it answers `1`", "`w` crashed just after"}));
  EXPECT_EQ(wrong_answers_in(view_design("db.add {key} 1", kMarked + std::string("add {key} 1")))
                .sentence,
            "");
}

TEST(Interruptions, FindAWriteThatAPausedNodeMakesTooLate) {
  EXPECT_TRUE(tells(wrong_answers_in(view_design("db.put", "view.put", /*subscribers=*/2)),
                    {"`show` answers `first`", "it answers `second`", "paused for a long time"}));
  EXPECT_EQ(wrong_answers_in(view_design("db.put", kMarked + std::string("put {key} {value}"),
                                         /*subscribers=*/2))
                .sentence,
            "");
}

TEST(Interruptions, FindAMessageThatADirectWritePasses) {
  const Design design =
      view_design("db.put", "view.put", 1, ", on.hide = 'db.put {key} none; view.put {key} none'");
  EXPECT_TRUE(
      tells(wrong_answers_in(design), {"After `edit` and then `hide`", "it answers `none`"}));
}

TEST(Interruptions, FindAFlagThatIsClearedAfterItWasSetAgain) {
  const Design design =
      timer_design("on.save = 'db.txn put {key} {value} put dirty 1', on.show = 'db.get copy'",
                   "db.txn expect dirty 1; db.get k1; db.put copy {result}; db.delete dirty");
  EXPECT_TRUE(tells(wrong_answers_in(design), {"`show` answers `first`", "paused briefly"}));
}

// A crash would wipe that mark out too.
TEST(Interruptions, FindAMarkInMemoryThatOutlivesAFailedCall) {
  EXPECT_TRUE(tells(wrong_answers_in(view_design("db.put", "memory.create seen:{id} 1; view.put")),
                    {"`show` answers nothing", "was cut off"}));
}

TEST(Interruptions, AskForNoOrderThatNoStoreHasGiven) {
  EXPECT_EQ(wrong_answers_in(view_design("db.put audit:{id} 1", "view.put", 2)).sentence, "");
}

TEST(Interruptions, LetARequestDependOnAViewThatLags) {
  const Design design = view_design("db.put", kMarked + std::string("put {key} {value}"), 2,
                                    ", on.order = 'view.get; db.put {key} ordered-{result}', "
                                    "on.own = 'db.get'");
  EXPECT_EQ(wrong_answers_in(design).sentence, "");
}

TEST(Interruptions, JudgeNoAnswerThatDependsOnTheTime) {
  EXPECT_EQ(wrong_answers_in(view_design("db.put", "view.put {key} {second}")).sentence, "");
  EXPECT_EQ(wrong_answers_in(timer_design("on.save = 'db.put', on.show = 'db.get runs'",
                                          "db.get k1; db.add runs 1"))
                .sentence,
            "");
}

TEST(Interruptions, LetATimerRepairAView) {
  EXPECT_EQ(wrong_answers_in(timer_design("on.save = 'db.put', on.show = 'db.get copy'",
                                          "db.get k1; db.put copy {result}"))
                .sentence,
            "");
}

TEST(Interruptions, FindAWriteThatAnEarlyMarkTurnsAway) {
  Design early = view_design("db.put", "view.create seen:{id} 1; view.put order:{id}");
  EXPECT_TRUE(tells(lost_writes_in(early), {"`order:*` in `view` is never made", "`create seen:"}));
  early.requirements.survival->may_lose_writes = true;
  EXPECT_FALSE(summary_of(quick_review(early)).contains("is never made"));
  EXPECT_EQ(lost_writes_in(view_design("db.put", "view.put order:{id}; view.create seen:{id} 1"))
                .sentence,
            "");
}

TEST(Interruptions, TakeARowWithAnotherNumberForTheSameRow) {
  EXPECT_EQ(
      lost_writes_in(view_design("db.put", "view.add next; view.put order:{result}")).sentence, "");
}

TEST(Interruptions, FindATimerThatItsOwnClaimLocksOut) {
  const auto design = [](const std::string& job) {
    return timer_design("on.show = 'db.get report'", job);
  };
  EXPECT_TRUE(tells(stopped_timers_in(design("db.create busy 1; db.put report 1; db.delete busy")),
                    {"`cron.on.every-5s` never finishes again"}));
  EXPECT_EQ(stopped_timers_in(design("db.create busy:{tick} 1; db.put report 1")).sentence, "");
}

std::string drift_in(const std::string& steps) {
  Runner runner{.go_on = [] { return true; }};
  const Design design = small_design(
      "",
      api("on.like = '" + steps + "', on.exact = 'db.get a:{key}', on.show = 'db.get b:{key}'") +
          "{ name = 'db', kind = 'database' }",
      {{"consistency", "eventual"}}, {{"search_runs", "24"}});
  return gap_between_answers(runner, design).sentence;
}

TEST(TwinAnswers, MustNotDriftApartAfterAFault) {
  EXPECT_TRUE(program::has(drift_in("db.add a:{key} 1; work 5ms; db.add b:{key} 1"),
                           "`exact` and `show` give the same answer without faults"));
  EXPECT_EQ(drift_in("db.txn add a:{key} 1 add b:{key} 1"), "");
}

TEST(TwinAnswers, AreOnlyThoseThatAgreeWithoutFaults) {
  EXPECT_EQ(drift_in("db.add a:{key} 1; work 5ms; db.add b:{key} 2"), "");
}

class LastAnswer final : public record::Listener {
 public:
  void on_name(record::NameId, std::string_view) override {}
  void on_event(const record::Event& event, core::BytesView body) override {
    if (event.kind == record::EventKind::complete && event.node == 1)
      value = core::decode<core::Completion>(body).value.value_or("");
  }
  std::string value;
};

TEST(Interruptions, HaveARunThatShowsTheWrongAnswerAgain) {
  const Evidence run = wrong_answers_in(view_design("db.add {key} 1", "view.add {key} 1")).run;
  world::SimulatedWorld world(system_of(run), run.seed);
  LastAnswer answer;
  world.add_listener(&answer);
  for (const auto& [at, command] : run.commands) {
    world.run_until(at);
    world.apply(command);
  }
  world.run_until(run.end);
  EXPECT_EQ(answer.value, "2");
}

}  // namespace
}  // namespace review
