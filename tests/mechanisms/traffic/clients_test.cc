// What the clients of all stores share: command parsing, numbers that are never reused, unique
// values, and the configured operation mix.
#include "mechanisms/traffic/clients/clients.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"
#include "tests/mechanisms/said.h"

namespace clients {

using core::Function;

namespace {

using namespace std::chrono_literals;

KvOperation read(const std::string& line) {
  KvOperation operation;
  EXPECT_TRUE(parse_operation(core::split_words(line), operation)) << line;
  return operation;
}

TEST(ClientsInWords, EachFormIsParsed) {
  EXPECT_EQ(read("get k").function, Function::get);
  const KvOperation put = read("put k 'v");
  EXPECT_EQ(put.function, Function::put);
  EXPECT_EQ(put.key + "=" + put.value + "/" + put.expected, "k='v/");
  const KvOperation cas = read("cas k old new");
  EXPECT_EQ(cas.function, Function::cas);
  EXPECT_EQ(cas.key + ": " + cas.expected + " to " + cas.value, "k: old to new");
  EXPECT_EQ(read("append k x").value, "x");
  EXPECT_EQ(read("delete k").value, "");
  const KvOperation create = read("create k v");
  EXPECT_EQ(create.function, Function::create);
  EXPECT_EQ(create.key + "=" + create.value, "k=v");
}

TEST(ClientsInWords, SeveralKeysAreReadAndWrittenAtOnce) {
  const KvOperation both = read("txn get a put b \"two words\" get c");
  EXPECT_EQ(both.function, Function::txn);
  const auto accesses = parse_accesses(both.value);
  ASSERT_EQ(accesses.size(), 3u);
  EXPECT_EQ(accesses[1].value, "two words");
  EXPECT_EQ(to_edn(accesses), R"([[:read "a" nil] [:write "b" "two words"] [:read "c" nil]])");
  KvOperation none;
  for (const char* line : {"txn", "txn get", "txn put a", "txn cas a b c", "txn get a b"})
    EXPECT_FALSE(parse_operation(core::split_words(line), none)) << line;
}

struct Answer {
  enum class Status { ok, mismatch, absent } status{};
  std::optional<std::string> value;
};

TEST(ClientsPerform, CountersSetsAndTransactions) {
  std::map<std::string, std::string> keys{{"word", "x"}};
  MapData data{keys};
  const auto run = [&](const std::string& line) { return perform<Answer>(data, read(line)); };
  EXPECT_EQ(run("add c 5").value, "5");
  EXPECT_EQ(run("add c -7").value, "-2");
  EXPECT_EQ(run("add word 1").status, Answer::Status::mismatch) << "it is no number";
  EXPECT_EQ(run("add c 9223372036854775807").value, "9223372036854775805");
  EXPECT_EQ(run("add c 9223372036854775807").status, Answer::Status::mismatch)
      << "the sum is too large";
  run("insert s b");
  run("insert s a");
  run("insert s b");
  EXPECT_EQ(keys["s"], "a b");
  EXPECT_EQ(run("txn get s put t 1 get t get none").value,
            R"([[:read "s" "a b"] [:write "t" "1"] [:read "t" "1"] [:read "none" nil]])");
}

TEST(ClientsInWords, InvalidFormsAreRejected) {
  KvOperation operation;
  for (const char* line : {"", "get", "get a b", "put k", "put k v w", "cas k v", "delete", "del k",
                           "create k", "create k a b", "GET k", "drop k"})
    EXPECT_FALSE(parse_operation(core::split_words(line), operation)) << line;
  EXPECT_EQ(format_expected_commands(std::array{kGet, kPut}), "expected one of: get K, put K V");
}

TEST(ClientsSource, ValuesAreUniqueAcrossClientsAndRestarts) {
  std::set<std::string> seen;
  for (const core::NodeId id : {1u, 12u, 2u})
    for (const std::uint64_t life : {1u, 65u, 2u}) {
      OperationGenerator source(id);
      for (int i = 0; i < 300; ++i) EXPECT_TRUE(seen.insert(source.value(life, 0)).second);
    }
  EXPECT_EQ(OperationGenerator(3).value(1, 16), "3.1.1-----------") << "filled up to the size";
}

TEST(ClientsSource, CountersAndSetsHaveKeysOfTheirOwnAndTransactionsTwo) {
  core::Rng rng(7);
  OperationGenerator source(4);
  workload::KeyGenerator keys({.count = 5, .hot = "", .trace = ""});
  std::map<Function, int> drawn;
  for (int i = 0; i < 2000; ++i) {
    std::string key = "k1";
    const Function update = OperationGenerator::draw_data_type(rng, 0.2, 0.25, key);
    ++drawn[update];
    EXPECT_EQ(key, update == Function::add ? "c1" : update == Function::insert ? "s1" : "k1");
    const auto both = parse_accesses(source.draw_transaction(rng, keys, 0.5, 1, 0).value);
    ASSERT_EQ(both.size(), 2u);
    EXPECT_NE(both[0].key, both[1].key);
  }
  EXPECT_NEAR(drawn[Function::add], 400, 60);
  EXPECT_NEAR(drawn[Function::insert], 400, 60);
}

TEST(ClientsArrival, TheMeanIsTheRate) {
  core::Rng rng(1);
  core::Duration all{};
  for (int i = 0; i < 10000; ++i) all += next_arrival_delay(rng, 200);
  EXPECT_NEAR(std::chrono::duration<double>(all).count() / 10000, 0.005, 0.0002);
}

}  // namespace
}  // namespace clients
