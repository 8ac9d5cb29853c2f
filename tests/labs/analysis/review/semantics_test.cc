// Designs in which a step means more than it seems to. A proof that takes the step at its face value would pass
// them, and no search is likely to object. So only the proofs run here.
#include "labs/analysis/review/blind_spots/blind_spots.h"
#include "labs/analysis/review/blind_spots/text_in_numbers.h"
#include "labs/analysis/review/verdicts.h"
#include "tests/labs/analysis/review/designs.h"

namespace review {
namespace {

std::string first_doubt(const Design& design) {
  const std::vector<BlindSpot> spots = design.requirements.consistency
                                           ? doubts_about_consistency(design)
                                           : durability_blind_spots(design.system);
  return spots.empty() ? "" : spots.front().clause + ". " + spots.front().advice;
}

// A flawed design, and a change of its text that makes it sound.
struct Flaw {
  std::string file, doubt, flawed, sound;
  friend void PrintTo(const Flaw& flaw, std::ostream* out) {
    *out << strings::replace_all(flaw.file, "-", "_");
  }
};

class StepSemantics : public testing::TestWithParam<Flaw> {};

TEST_P(StepSemantics, StopTheProofOnlyWhileTheFlawIsThere) {
  const Flaw& flaw = GetParam();
  const Design design = design_in(flaw.file);
  EXPECT_TRUE(program::has(first_doubt(design), flaw.doubt));
  EXPECT_EQ(first_doubt(read_design("sound", edited(design.text, flaw.flawed, flaw.sound))), "");
}

const Flaw kFlaws[] = {
    {"view-behind-one-proxy", "without calling `pool`", "pool.put", "view.put"},
    {"view-in-a-ranges-store", "may commit an attempt after the next one",
     R"x(kind="ranges",count=3,settings.time="exponential(20ms)")x", R"(kind="raft",count=3)"},
    {"sync-scans-old-rows-first", "only for the first keys", "preload=1800", "preload=800"},
    {"number-of-another-second", "same number twice", "ids.next;", "db.add seq:{second};"},
    {"subscriber-creates-a-used-number", "drops its row", "db.put seq 0", "db.get seq"},
    {"library-drops-siblings", "writes back", R"(merge="newest")", R"(merge="all")"},
    {"counter-advances-by-nothing", "same number twice", "end {result}", "end 1"},
    {"outbox-after-a-delete", "publishes nothing", "db.delete cart:{key}",
     "db.put cart:{key} done"},
    {"undo-never-reaches-the-view", "as it is after the step `db.add likes:{key} -1`",
     " undo db.add likes:{key} -1", ""},
    {"retry-counts-only-in-the-original", "may change only once", "retry.attempts=3",
     "retry.attempts=1"},
    {"timer-expires-with-a-check", "before `w` has read it", "expect {item} pending",
     "expect {item} done"},
    {"timer-counts-a-lease-down", "before `w` has read it", "{item} -1", "{item} 1"},
    {"sequence-of-each-epoch", "same number twice", "seq:{result}", "seq"},
    {"items-share-an-order-number", "keeps only the last", "line:{key} {item}",
     "line:{key}:{item} 1"},
    {"undo-behind-a-rate-limit", "can wipe out", " undo view.add likes:{key} -1", ""},
    {"saves-keyed-by-version", "the key of that row", "saved {result}", "saved banner"},
    {"view-copies-another-row", "after the step `db.add sold:{key} 1`", "db.get sold:{key}; view",
     "db.get item:{key}; view"},
    {"view-counts-another-amount", "after the step `db.add likes:{key}", "likes:{key} -1",
     "likes:{key} 1"},
    {"order-states-on-two-topics", "through one topic", "view.put state:{id} paid",
     "view.put paid:{id} 1"},
    {"original-has-a-limit", "after the step `db.add taken:{key} -1`", "db.add taken:{key} -1",
     "db.add cancelled 1"},
    {"list-is-fed-without-outbox", "in the same transaction", "work 2ms; log.publish saved",
     "log.publish saved via outbox"},
    {"outbox-rides-on-a-later-row", "before its message is safe", " work 2ms; db.put event:{id} 1;",
     ""},
    {"marks-of-each-day", "counts twice", "done:{result}:{id}", "done:{id}"},
    {"two-adds-in-parallel", "in two steps", " & db.add total:{key} -1", ""},
    {"cash-out-checks-only-the-sign", "in two steps", "get bal:{key} require 0",
     "expect bal:{key} {result}"},
    {"undo-stops-at-zero", "can wipe out", "get likes:{key} require 1",
     "expect liked:{id} 1 put liked:{id} 0"},
    {"undo-clears-an-edit", "can wipe out", "db.put doc:{key}", "db.create doc:{key}"},
    {"metered-quota-is-billed", "whatever was written since",
     "db.get usage; work 20ms; db.put bill:{id} n={result}; ", ""},
    {"request-counter-excuses-a-skip", "may skip its write", "db.add requests 1",
     "db.put vote:{id} {value}"},
    {"last-edit-excuses-disorder", "comes late", "db.put last-edit", "db.put original:{key}"},
    {"retried-put-and-marked-view", "may change only once", "retry.attempts=2", "retry.attempts=1"},
    {"timer-publishes-without-outbox", "before its message is safe", "work 5ms; log.publish grown",
     "log.publish grown via outbox"},
    {"bonus-timer-passes-for-repair", "after the step `db.add pot -1`",
     "db.add pot 5; view.add shown 5", "db.get pot; view.put shown {result}"},
    {"deposit-then-checked-fee", "in two steps", "db.add bal:{key} 10; work 5ms; db.txn",
     "db.txn add bal:{key} 10"},
    {"fan-out-adds-to-one-key", "once for each item", "1 each", "1"},
    {"delete-counts-as-a-like", "after the step `db.delete likes:{key}`", "db.delete likes:{key}",
     "db.add likes:{key} 1"},
    {"payout-names-its-currency", "before it has added that elsewhere",
     "db.txn add due:{key} -{result}; work 5ms; view.put payout:{id} EUR{result}",
     "db.txn add due:{key} -{result} put payout:{id} EUR{result}"}};
INSTANTIATE_TEST_SUITE_P(Each, StepSemantics, testing::ValuesIn(kFlaws),
                         testing::PrintToStringParamName());

TEST(TextInNumber, IsFoundAlthoughUsersWriteToThatStoreToo) {
  const auto has_text = [](const std::string& value) {
    const Design design = design_of(
        "group = [{ name = 'editors', kind = 'users', to = ['db'] }, "
        "{ name = 'users', kind = 'users', to = ['api'] }, "
        "{ name = 'api', kind = 'service', on.like = 'db.add {key} 1' }, "
        "{ name = 'cron', kind = 'service', on.every-6h = 'db.put k{tick} " +
            value + "' }, { name = 'db', kind = 'database' }]",
        {{"load", "10/s"}});
    return text_in_number(design.system).has_value();
  };
  EXPECT_TRUE(has_text("closed"));
  EXPECT_FALSE(has_text("0"));
}

}  // namespace
}  // namespace review
