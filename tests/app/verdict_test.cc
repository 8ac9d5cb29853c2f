// `faultline check` and `faultline fuzz`: verdicts as text and exit code.
#include <gtest/gtest.h>

#include <regex>

#include "tests/support/program.h"

namespace {

using program::faultline;
using program::Folder;
using program::has;
using program::Ran;

std::string op(int process, const char* type, const char* f, const std::string& value) {
  return "{:process " + std::to_string(process) + ", :type :" + type + ", :f :" + f + ", :value " +
         value + "}\n";
}

std::string written_then_read(const char* read) {
  return op(0, "invoke", "write", "1") + op(0, "ok", "write", "1") +
         op(1, "invoke", "read", "nil") + op(1, "ok", "read", read);
}

// Ten concurrent appends, and a read that sees one of their 3,628,800 orders.
std::string hard_history() {
  const auto line = [](int process, const char* type, const char* f, const std::string& value) {
    return "{:process " + std::to_string(process) + ", :type :" + type + ", :f :" + f +
           ", :key \"k\", :value " + value + "}\n";
  };
  std::string text, all;
  for (int i = 0; i < 10; ++i) {
    text += line(i, "invoke", "append", "\"" + std::to_string(i) + "\"");
    all += std::to_string((i * 7 + 3) % 10);
  }
  text += line(10, "invoke", "get", "nil") + line(10, "ok", "get", "\"" + all + "\"");
  for (int i = 0; i < 10; ++i) text += line(i, "ok", "append", "\"" + std::to_string(i) + "\"");
  return text;
}

TEST(Check, PrintsLinearizableAndExitsWith0) {
  const Folder folder;
  const Ran ran =
      faultline({"check", folder.file("h.edn", written_then_read("1")), "--model", "register"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_EQ(ran.out, "linearizable\n");
  EXPECT_EQ(ran.err, "");
}

TEST(Check, AHistoryOfMessagesIsCheckedForTheirPromisesByDefault) {
  const Folder folder;
  const std::string sent =
      op(0, "invoke", "send", "[[:send 1 7]]") + op(0, "ok", "send", "[[:send 1 [0 7]]]") +
      op(0, "invoke", "send", "[[:send 1 8]]") + op(0, "ok", "send", "[[:send 1 [1 8]]]");
  const std::string first =
      op(1, "invoke", "poll", "[[:poll]]") + op(1, "ok", "poll", "[[:poll {1 [[0 7]]}]]");
  const Ran behind = faultline({"check", folder.file("behind.edn", sent + first)});
  EXPECT_EQ(behind.code, 0);
  EXPECT_EQ(behind.out, "lossless\nduplicate-free\nordered\nphantom-free\n");
  const Ran stale = faultline(
      {"check",
       folder.file("stale.edn", sent + first + "{:process :nemesis, :type :info, :f :quiet}\n")});
  EXPECT_EQ(stale.code, 1);
  EXPECT_TRUE(has(stale.out, "not caught-up\n  unseen: process 0 sent \"8\"")) << stale.out;
}

TEST(Check, FindsTheMessagesThatARecordedRunSkipped) {
  const Folder folder;
  ASSERT_EQ(faultline({"run", "slow-consumer", "--record", folder / "a.run"}).code, 0);
  const Ran ran = faultline({"check", folder / "a.run", "--guarantee", "lossless,duplicate-free"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(has(ran.out, "not lossless\n  lost-write: ")) << ran.out;
  EXPECT_TRUE(has(ran.out, "\nduplicate-free\n")) << ran.out;
}

// Two doctors on call, each of whom sees the other.
std::string write_skew() {
  std::string all;
  for (const char* type : {"invoke", "ok"}) {
    const std::string end = "]}\n", begin = std::string(", :type :") + type + ", :f :txn, :value [";
    all += "{:process 0" + begin + "[:r :bob nil] [:append :alice 1]" + end;
    all += "{:process 1" + begin + "[:r :alice nil] [:append :bob 1]" + end;
  }
  return all;
}

TEST(Check, ChecksTransactionsAgainstEveryIsolationLevel) {
  const Folder folder;
  const Ran ran =
      faultline({"check", folder.file("h.edn", write_skew()), "--model", "list-append"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(
      ran.out.starts_with("not strict-serializable\nnot "
                          "serializable\nsnapshot-isolation\nread-committed\nread-uncommitted\n"
                          "  write skew (G2-item): T1 did not see what T2 wrote to `"))
      << ran.out;
  const Ran one = faultline(
      {"check", folder / "h.edn", "--model", "list-append", "--guarantee", "snapshot-isolation"});
  EXPECT_EQ(one.code, 0);
  const Ran graph = faultline({"check", folder / "h.edn", "--model", "list-append", "--dot"});
  EXPECT_TRUE(graph.out.starts_with("digraph anomalies {")) << graph.out;
}

TEST(Check, NamesTheShortestOffendingPrefixAndExitsWith1) {
  const Folder folder;
  const Ran ran =
      faultline({"check", folder.file("h.edn", written_then_read("2") + written_then_read("1")),
                 "--model", "register"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_TRUE(ran.out.starts_with("not linearizable\n")) << ran.out;
  EXPECT_TRUE(has(ran.out, "The shortest offending prefix is the first 4 of 8 ")) << ran.out;
}

// A process writes 1, then 2, and then reads the stale 1.
std::string stale() {
  return op(0, "invoke", "write", "1") + op(0, "ok", "write", "1") + op(0, "invoke", "write", "2") +
         op(0, "ok", "write", "2") + op(0, "invoke", "read", "nil") + op(0, "ok", "read", "1");
}

TEST(Check, ChecksTheRequestedPromise) {
  const Folder folder;
  const Ran own = faultline({"check", folder.file("h.edn", stale()), "--model", "register",
                             "--guarantee", "read-your-writes"});
  EXPECT_EQ(own.code, 1);
  EXPECT_EQ(own.out,
            "not read-your-writes\nprocess 0 wrote \"1\", then wrote \"2\", then read -> \"1\": a "
            "process does not see its own "
            "write\n");
  const Ran again = faultline(
      {"check", folder / "h.edn", "--model", "register", "--guarantee", "monotonic-reads"});
  EXPECT_EQ(again.code, 0);
  EXPECT_EQ(again.out, "monotonic-reads\n");
}

TEST(Check, ChecksSeveralPromisesStrongestFirstAndExitsWithTheWorstVerdict) {
  const Folder folder;
  const Ran two = faultline({"check", folder.file("h.edn", stale()), "--model", "register",
                             "--guarantee", "monotonic-writes,causal"});
  EXPECT_EQ(two.code, 1);
  EXPECT_TRUE(two.out.starts_with("not causal\n  process 0 wrote ")) << two.out;
  EXPECT_TRUE(two.out.ends_with("\nmonotonic-writes\n")) << two.out;
  const Ran all = faultline({"check", folder.file("good.edn", written_then_read("1")), "--model",
                             "register", "--guarantee", "all"});
  EXPECT_EQ(all.code, 2) << "one reader is no proof that all converge";
  EXPECT_TRUE(has(all.out,
                  "linearizable\nsequential\ncausal\ncausal-memory\nweak-causal\nread-your-"
                  "writes\nmonotonic-reads\nmonotonic-"
                  "writes\nwrites-follow-reads\nconvergent: unknown\n"))
      << all.out;
}

// The format is stable: any change must increase its version number.
TEST(Check, JsonHasAVerdictForEachPromiseAndTheOperationsThatShowIt) {
  const Folder folder;
  const std::string path = folder.file("h.edn", stale());
  const Ran ran = faultline({"check", path, "--model", "register", "--guarantee",
                             "monotonic-writes,read-your-writes,convergent", "--json"});
  EXPECT_EQ(ran.code, 1);
  EXPECT_EQ(ran.out, R"({
  "format": 1,
  "history": ")" + path + R"(",
  "model": "register",
  "operations": 3,
  "events": 6,
  "answer": "broken",
  "guarantees": [
    {
      "guarantee": "read-your-writes",
      "answer": "broken",
      "reason": "process 0 wrote \"1\", then wrote \"2\", then read -> \"1\": a process does not see its own write",
      "witness": [
        {
          "id": 1,
          "process": 0,
          "function": "write",
          "key": "",
          "value": "1",
          "outcome": "ok",
          "began": 1,
          "ended": 2,
          "line": 1
        },
        {
          "id": 2,
          "process": 0,
          "function": "write",
          "key": "",
          "value": "2",
          "outcome": "ok",
          "began": 3,
          "ended": 4,
          "line": 3
        },
        {
          "id": 3,
          "process": 0,
          "function": "read",
          "key": "",
          "outcome": "ok",
          "result": "1",
          "began": 5,
          "ended": 6,
          "line": 5
        }
      ]
    },
    {
      "guarantee": "monotonic-writes",
      "answer": "kept"
    },
    {
      "guarantee": "convergent",
      "answer": "unknown",
      "reason": "no key was read by two processes after its last write"
    }
  ]
}
)");
  const Ran prefix = faultline({"check", path, "--model", "register", "--json"});
  EXPECT_TRUE(has(prefix.out, "\n      \"prefix\": 6,\n")) << prefix.out;
  const Ran good = faultline(
      {"check", folder.file("good.edn", written_then_read("1")), "--model", "register", "--json"});
  EXPECT_EQ(good.code, 0);
  EXPECT_TRUE(has(good.out,
                  "\"answer\": \"kept\",\n  \"guarantees\": [\n    {\n      \"guarantee\": "
                  "\"linearizable\",\n      \"answer\": "
                  "\"kept\"\n    }\n  ]\n}\n"))
      << good.out;
}

TEST(Check, AnUnknownPromiseSuggestsTheClosestMatch) {
  const Folder folder;
  const Ran ran = faultline({"check", folder.file("h.edn", stale()), "--guarantee", "casual"});
  EXPECT_EQ(ran.code, 64);
  EXPECT_EQ(ran.err, "faultline: unknown guarantee `casual`; did you mean `causal`?\n");
}

TEST(Check, PrintsUnknownAndExitsWith2OnTimeout) {
  const Folder folder;
  const Ran ran =
      faultline({"check", folder.file("h.edn", hard_history()), "--model", "kv", "--seconds", "0"});
  EXPECT_EQ(ran.code, 2) << ran.out;
  EXPECT_TRUE(ran.out.starts_with("unknown\n")) << ran.out;
}

TEST(Check, AnInvalidHistoryGivesOneLineAndExitsWith65) {
  const Folder folder;
  for (const auto& path : {folder.file("a", "hello\n"), folder.file("b", ""),
                           folder.file("c", "{:process"), folder.path(), folder / "nowhere"}) {
    const Ran ran = faultline({"check", path});
    EXPECT_EQ(ran.code, 65) << path;
    EXPECT_EQ(program::lines_of(ran.err).size(), 1u) << ran.err;
    EXPECT_TRUE(has(ran.err, path)) << ran.err;
    EXPECT_EQ(ran.out, "");
  }
}

TEST(Check, ARunWithoutOperationsProvesNothing) {
  const Folder folder;
  const std::string lab = folder.file("quiet.md",
                                      "# Quiet\n\n```system\n[[group]]\nkind = \"raft\"\ncount = "
                                      "3\n```\n\n## Wait\n\n```until\nelapsed > 1s\n```\n");
  ASSERT_EQ(faultline({"run", lab, "--record", folder / "a.run"}).code, 0);
  const Ran ran = faultline({"check", folder / "a.run"});
  EXPECT_EQ(ran.code, 2) << ran.out << ran.err;
  EXPECT_TRUE(has(ran.out, "no client operations")) << ran.out;
}

TEST(Fuzz, FindsNothingWithoutAFlawAndExitsWith0) {
  const Ran ran = faultline({"fuzz", "raft", "--seeds", "19..21"});
  EXPECT_EQ(ran.code, 0) << ran.out;
  EXPECT_TRUE(
      std::regex_search(ran.out, std::regex("^faultline [0-9.]+ \\S+  fuzz raft  seeds 19..21\n")))
      << ran.out;
  EXPECT_EQ(program::lines_of(ran.out).back(), "no seed failed");
}

TEST(Fuzz, ListsTheFlaws) {
  const Ran ran = faultline({"fuzz", "raft", "--list-flaws"});
  EXPECT_EQ(ran.code, 0);
  EXPECT_TRUE(has(ran.out, "forget_vote\n")) << ran.out;
  for (const auto& flaw : program::lines_of(ran.out))
    EXPECT_EQ(faultline({"fuzz", "raft", "--seeds", "1", "--list-flaws", "--flaw", flaw}).code, 0);
}

TEST(Fuzz, AFlawIsFoundAndTheSavedLabReproducesIt) {
  const Folder folder;
  const std::string seed = program::failing_seed();
  program::Words words{"fuzz", "raft", "--seeds", seed, "--flaw", "no_sessions", "--save"};
  words.push_back(folder / "found");
  const Ran ran = faultline(words);
  EXPECT_EQ(ran.code, 1) << ran.out << ran.err;
  EXPECT_TRUE(std::regex_search(ran.out, std::regex("^faultline [0-9.]+ \\S+  fuzz raft  seeds " +
                                                    seed + ".." + seed + "  flaw no_sessions\n")))
      << ran.out;
  EXPECT_TRUE(
      has(ran.out, "\nseed " + seed + ": an invariant is violated: No write is applied twice: "))
      << ran.out;
  EXPECT_TRUE(
      has(ran.out, "\nagain: faultline fuzz raft --seeds " + seed + " --flaw no_sessions\n"))
      << ran.out;
  EXPECT_EQ(program::lines_of(ran.out).back(), "1 of 1 seeds failed: " + seed);
  const Ran again = faultline({"run", folder / "found/fuzz-" + seed + ".md"});
  EXPECT_EQ(again.code, 1) << again.out << again.err;
  EXPECT_TRUE(has(again.out, "violation: No write is applied twice")) << again.out;
  // An unwritable path gives a one-line error.
  words.back() = "/proc/nowhere";
  const Ran nowhere = faultline(words);
  EXPECT_EQ(nowhere.code, 73);
  EXPECT_EQ(nowhere.err, "faultline: cannot write /proc/nowhere/fuzz-" + seed +
                             ".md: No such file or directory\n");
}

}  // namespace
