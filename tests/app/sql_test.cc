// `faultline sql` and `faultline replay`, as used from a terminal or a script.
#include <gtest/gtest.h>

#include <csignal>
#include <nlohmann/json.hpp>

#include "tests/labs/engine/record/foreign_file.h"
#include "tests/support/program.h"

namespace {

using program::faultline;
using program::Folder;
using program::has;
using program::Ran;

// A recorded run that several tests query.
class AskARun : public testing::Test {
 protected:
  static void SetUpTestSuite() {
    folder_ = new Folder;
    ASSERT_EQ(faultline({"run", "raft-losing-the-leader", "--seed", "5", "--record", path()}).code,
              0);
  }
  static void TearDownTestSuite() { delete folder_; }
  static std::string path() { return *folder_ / "a.run"; }
  static Ran sql(std::vector<std::string> words) {
    words.insert(words.begin(), {"sql", path()});
    return faultline(words);
  }
  static void expect_refused(const std::vector<std::string>& words, int code,
                             const std::string& part) {
    const Ran ran = sql(words);
    EXPECT_EQ(ran.code, code) << ran.out;
    EXPECT_EQ(program::lines_of(ran.err).size(), 1u) << ran.err;
    EXPECT_TRUE(has(ran.err, part)) << ran.err;
  }

 private:
  static inline Folder* folder_ = nullptr;
};

TEST_F(AskARun, TheResultIsAnAlignedTable) {
  const Ran ran =
      sql({"select name, kind, id * 1000 as number, null as empty from nodes order by id limit 2"});
  EXPECT_EQ(ran.code, 0) << ran.err;
  EXPECT_EQ(ran.out,
            "name  kind  number  empty\nS1    raft    1000      -\nS2    raft    2000      -\n");
  EXPECT_TRUE(has(sql({"select 1 where 0"}).out, "no rows"));
  const Ran many = sql({"select row from events"});
  EXPECT_EQ(program::lines_of(many.out).size(), 1002u);
  EXPECT_TRUE(has(many.out, "\nshowing the first 1,000 rows; use --csv or --json for all\n"));
}

TEST_F(AskARun, CsvAndJsonContainAllRowsInValidForm) {
  const std::string question = "select row, node, text, value, x'00ff' as bytes from events";
  const Ran csv = sql({question, "--csv"}), as_json = sql({question, "--json"});
  ASSERT_EQ(csv.code, 0) << csv.err;
  ASSERT_EQ(as_json.code, 0) << as_json.err;
  EXPECT_TRUE(csv.out.starts_with("row,node,text,value,bytes\n0,"));
  const auto rows = nlohmann::json::parse(as_json.out);
  ASSERT_GT(rows.size(), 1001u);
  EXPECT_GT(program::lines_of(csv.out).size(), rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) ASSERT_EQ(rows[i]["row"], i);
  EXPECT_EQ(rows[0]["bytes"], "00ff");
  EXPECT_EQ(sql({"select 1 where 0", "--json"}).out, "[]\n");
  EXPECT_EQ(sql({"select '=1+1' as a, null as b, 'x\"y' as c", "--csv"}).out,
            "a,b,c\n'=1+1,,\"x\"\"y\"\n");
  expect_refused({question, "--csv", "--json"}, 64, "cannot be combined");
}

TEST_F(AskARun, HelpShowsTheViewsAndThreeExampleQueries) {
  for (const Ran& ran : {sql({}), sql({" "}), faultline({"sql", "--help"})}) {
    EXPECT_EQ(ran.code, 0) << ran.err;
    for (const char* part :
         {"\n  events ", "\n  messages ", "\n  operations ", "\n  metrics ", "\n  commands ",
          "\n  nodes ", "latency_ns", "What share of the messages was lost",
          "How long did clients wait", "Who was leader when?", "percentile(x, p)"})
      EXPECT_TRUE(has(ran.out, part)) << part;
  }
}

// As a user would copy them from the help.
TEST_F(AskARun, TheExampleQueriesWork) {
  std::string question;
  int asked = 0;
  const auto ask = [&] {
    if (question.empty()) return;
    const Ran ran = sql({question});
    EXPECT_EQ(ran.code, 0) << question << ran.err;
    EXPECT_GT(program::lines_of(ran.out).size(), 2u) << question << ran.out;
    ++asked;
    question.clear();
  };
  const std::string guide = sql({}).out;
  for (const auto& line : program::lines_of(guide.substr(guide.find("Sample queries:")))) {
    if (line.starts_with("    ")) question += line + "\n";
    else ask();
  }
  ask();
  EXPECT_EQ(asked, 3);
}

TEST_F(AskARun, AnErrorIsOneLineWithItsPosition) {
  expect_refused({"select sendr from messages"}, 64,
                 "at character 8, before `sendr from messages`: no such column: sendr, did you "
                 "mean `sender`?");
  expect_refused({"delete from events"}, 64, "only SELECT is allowed");
  expect_refused(
      {"with recursive c(x) as (select 0 union all select x + 1 from c) select max(x) from c",
       "--seconds", "1"},
      64, "the query took longer than 1s");
  expect_refused({"select 1", "--seconds", "0"}, 64, "--seconds takes a positive integer");
  const Ran none = faultline({"sql", "/nonexistent", "select 1"});
  EXPECT_EQ(none.code, 65) << none.err;
}

TEST_F(AskARun, AReplaySaysThatEveryEventIsTheSame) {
  const Ran ran = faultline({"replay", path()});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  const auto rows =
      nlohmann::json::parse(sql({"select count(*) as n from events", "--json"}).out)[0]["n"]
          .get<std::size_t>();
  std::string digits = program::lines_of(ran.out).at(1);
  EXPECT_TRUE(digits.ends_with(" events, identical")) << ran.out;
  std::erase(digits, ',');
  EXPECT_EQ(std::stoul(digits), rows);
  EXPECT_FALSE(has(ran.out, "not compared"));
}

TEST_F(AskARun, AReplayShowsTheFirstDivergingEvent) {
  const Folder folder;
  const std::string changed = folder / "changed.run";
  program::run({"cp", path(), changed});
  const auto first =
      record::query_events(changed, "SELECT row FROM events WHERE kind = 8 LIMIT 1 OFFSET 50");
  const std::string row = std::to_string(first);
  record::change_events(changed, "UPDATE events SET value = 41 WHERE row = " + row);
  const Ran ran = faultline({"replay", changed});
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "the runs diverge at row " + row + ", after ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "that matched; what differs: value\n  recorded  ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "41")) << ran.out;
  EXPECT_TRUE(has(ran.out, "\n  replayed  ")) << ran.out;
}

TEST_F(AskARun, APartialReplaySaysWhatIsNotCompared) {
  const Folder folder;
  ASSERT_EQ(
      faultline({"run", "raft-elections", "--level", "outline", "--record", folder / "o.run"}).code,
      0);
  const Ran outline = faultline({"replay", folder / "o.run"});
  EXPECT_EQ(outline.code, 0) << outline.err;
  EXPECT_TRUE(has(outline.out,
                  "events, identical\nnot compared: messages, timers and writes, which its "
                  "recording level omits\n"))
      << outline.out;
  program::How how;  // Runs in real time, and is interrupted as soon as its file has data.
  how.signal = SIGINT;
  how.when = program::larger_than(folder / "l.run-wal", 100'000);
  ASSERT_TRUE(
      faultline({"run", "raft-elections", "--world", "loopback", "--record", folder / "l.run"}, how)
          .in_time);
  const Ran loopback = faultline({"replay", folder / "l.run"});
  EXPECT_EQ(loopback.code, 2) << loopback.out;
  EXPECT_TRUE(has(loopback.err, "real time, which cannot be reproduced")) << loopback.err;
  EXPECT_EQ(faultline({"replay", "/nonexistent"}).code, 65);
}

}  // namespace
