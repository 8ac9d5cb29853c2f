// The linearizability checker: against a search of all orders, and within its limits.
#include "labs/analysis/check/linearizability.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "labs/analysis/check/history_generator.h"
#include "labs/analysis/check/promise.h"
#include "labs/analysis/check/read_history.h"
#include "mechanisms/core/text.h"

namespace {

using check::History;
using check::Model;
using check::Operation;
using Answer = check::Verdict::Answer;
using core::Outcome;

// Builds histories one client operation at a time.
struct Story {
  History history;
  std::uint64_t id = 0;
  std::uint64_t begin(std::uint64_t process, core::Function function, std::string key,
                      std::string value = "", std::string expected = "") {
    history.begin({++id, process, function, std::move(key), std::move(value), std::move(expected)});
    return id;
  }
  void end(std::uint64_t operation, Outcome outcome = Outcome::ok,
           std::optional<std::string> value = {}) {
    history.end({operation, outcome, std::move(value)});
  }
  void put(std::string key, std::string value) {
    end(begin(1, core::Function::put, std::move(key), std::move(value)));
  }
  void get(std::string key, std::optional<std::string> value) {
    end(begin(2, core::Function::get, std::move(key)), Outcome::ok, std::move(value));
  }
  check::Verdict verdict() const { return check::check_linearizable(history, Model::kv); }
};

TEST(Linearizability, AReadThatSeesAnOverwrittenValueIsRefused) {
  Story s;
  s.put("x", "1");
  s.put("x", "2");
  s.get("x", "1");
  const auto verdict = s.verdict();
  EXPECT_EQ(verdict.answer, Answer::broken);
  EXPECT_EQ(verdict.prefix, 6u);
  EXPECT_NE(verdict.reason.find("get x -> \"1\" by process 2"), std::string::npos)
      << verdict.reason;
  EXPECT_NE(verdict.reason.find("could only be \"2\""), std::string::npos) << verdict.reason;
}

TEST(Linearizability, OverlappingOperationsMayTakeEffectInEitherOrder) {
  for (const char* seen : {"1", "2"}) {
    Story s;
    const auto a = s.begin(1, core::Function::put, "x", "1"),
               b = s.begin(3, core::Function::put, "x", "2");
    s.end(a);
    s.end(b);
    s.get("x", seen);
    EXPECT_EQ(s.verdict().answer, Answer::kept);
  }
  Story s;
  const auto a = s.begin(1, core::Function::put, "x", "1"),
             b = s.begin(3, core::Function::put, "x", "2");
  s.end(a);
  s.end(b);
  s.get("x", "1");
  s.get("x", "2");
  EXPECT_EQ(s.verdict().answer, Answer::broken) << "but all must see the same order";
}

TEST(Linearizability, AnUnknownWriteMayHappenMuchLaterOrNever) {
  Story late;
  const auto w = late.begin(9, core::Function::put, "x", "9");
  late.end(w, Outcome::unknown);
  late.put("x", "1");
  late.get("x", "1");
  late.get("x", "9");
  EXPECT_EQ(late.verdict().answer, Answer::kept);
  late.get("x", "1");
  EXPECT_EQ(late.verdict().answer, Answer::broken) << "it happens once";
  Story never;
  never.end(never.begin(9, core::Function::put, "x", "9"), Outcome::unknown);
  never.put("x", "1");
  never.get("x", "1");
  EXPECT_EQ(never.verdict().answer, Answer::kept);
}

TEST(Linearizability, ACounterThatLosesAnAddIsDetected) {
  const auto adds = [](const char* second) {
    Story s;
    s.end(s.begin(1, core::Function::add, "c", "5"), Outcome::ok, "5");
    s.end(s.begin(1, core::Function::add, "c", "-2"), Outcome::ok, second);
    return s;
  };
  Story good = adds("3");
  good.get("c", "3");
  EXPECT_EQ(good.verdict().answer, Answer::kept);
  EXPECT_EQ(adds("-2").verdict().answer, Answer::broken) << "the first add is gone";
  Story unknown = adds("3");
  unknown.end(unknown.begin(7, core::Function::add, "c", "10"), Outcome::unknown);
  unknown.get("c", "3");
  unknown.get("c", "13");
  EXPECT_EQ(unknown.verdict().answer, Answer::kept);
  unknown.get("c", "23");
  EXPECT_EQ(unknown.verdict().answer, Answer::broken) << "it was done twice";
}

TEST(Linearizability, ASetKeepsEveryWordThatWasPutIntoIt) {
  Story s;
  s.end(s.begin(1, core::Function::insert, "s", "b"));
  s.end(s.begin(1, core::Function::insert, "s", "a"));
  s.end(s.begin(1, core::Function::insert, "s", "b"));
  s.get("s", "a b");
  EXPECT_EQ(s.verdict().answer, Answer::kept);
  s.get("s", "b");
  EXPECT_EQ(s.verdict().answer, Answer::broken);
}

TEST(Linearizability, TransactionsAndSingleOperationsOnTheSameKeysAreJudgedTogether) {
  const auto moved = [](const char* x, const char* y) {
    Story s;
    s.put("x", "1");
    s.put("other", "7");
    s.end(s.begin(1, core::Function::txn, "", R"([[:write "x" "2"] [:write "y" "2"]])"),
          Outcome::ok, R"([[:write "x" "2"] [:write "y" "2"]])");
    s.get("x", x);
    const std::string both = std::string(R"([[:read "y" )") + y + R"(] [:read "x" "2"]])";
    s.end(s.begin(2, core::Function::txn, "", R"([[:read "y" nil] [:read "x" nil]])"), Outcome::ok,
          both);
    s.end(s.begin(2, core::Function::del, "y"));
    s.end(s.begin(2, core::Function::create, "y", "new"));
    s.get("other", "7");
    return s.verdict();
  };
  EXPECT_EQ(moved("2", "\"2\"").answer, Answer::kept) << moved("2", "\"2\"").reason;
  EXPECT_EQ(moved("1", "\"2\"").answer, Answer::broken) << "half of it was seen";
  EXPECT_EQ(moved("2", "nil").answer, Answer::broken);
}

TEST(Linearizability, AnAppendThatIsAppliedTwiceIsDetected) {
  Story s;
  s.end(s.begin(1, core::Function::append, "x", "a;"));
  s.get("x", "a;a;");
  EXPECT_EQ(s.verdict().answer, Answer::broken);
}

TEST(Linearizability, AFailedCasIsAnObservation) {
  Story s;
  s.put("x", "1");
  s.end(s.begin(3, core::Function::cas, "x", "2", "1"), Outcome::failed);
  EXPECT_EQ(s.verdict().answer, Answer::broken);
}

TEST(Linearizability, KeysAreIndependentAndTheEarliestOffenceIsNamed) {
  Story s;
  s.put("a", "1");
  s.put("b", "1");
  s.get("b", "7");
  s.get("a", "7");
  const auto verdict = s.verdict();
  EXPECT_EQ(verdict.answer, Answer::broken);
  EXPECT_EQ(verdict.prefix, 6u);
  EXPECT_EQ(s.history.operations()[verdict.operation].key, "b");
}

// --- Against a search of all orders.

bool fits(Model model, const std::vector<const Operation*>& order) {
  std::optional<std::string> value;
  for (const Operation* o : order) {
    const bool reads = core::is_read(o->function);
    if (reads && o->outcome == Outcome::ok && o->result != value) return false;
    if (core::is_overwrite(o->function)) value = o->value;
    if (o->function == core::Function::append) value = value.value_or("") + o->value;
    if (o->function == core::Function::cas) {
      const bool can = value == o->expected;
      if (o->outcome == Outcome::ok && !can) return false;
      if (o->outcome == Outcome::failed && can) return false;
      if (can) value = o->value;
    }
    if (o->function == core::Function::create) {
      if (o->outcome == Outcome::ok && value) return false;
      if (o->outcome == Outcome::failed && !value) return false;
      if (!value) value = o->value;
    }
    if (o->function == core::Function::del) {
      if (o->outcome == Outcome::ok && !value) return false;
      if (o->outcome == Outcome::failed && value) return false;
      value.reset();
    }
  }
  static_cast<void>(model);
  return true;
}

bool search_orders(Model model, std::vector<const Operation*>& order,
                   std::vector<const Operation*>& rest) {
  if (!fits(model, order)) return false;
  if (std::all_of(rest.begin(), rest.end(),
                  [](const Operation* o) { return o->end == Operation::kNever; }))
    return true;
  for (std::size_t i = 0; i < rest.size(); ++i) {
    const Operation* next = rest[i];
    // An operation cannot be ordered before one that ended before it began.
    if (std::any_of(rest.begin(), rest.end(),
                    [&](const Operation* o) { return o->end < next->call; }))
      continue;
    order.push_back(next);
    rest.erase(rest.begin() + static_cast<std::ptrdiff_t>(i));
    const bool found = search_orders(model, order, rest);
    rest.insert(rest.begin() + static_cast<std::ptrdiff_t>(i), next);
    order.pop_back();
    if (found) return true;
  }
  return false;
}

// An operation that does not end within the prefix is still open.
bool prefix_fits(Model model, const History& history, std::uint64_t prefix) {
  std::vector<Operation> cut;
  for (Operation o : history.operations()) {
    if (o.call > prefix) continue;
    if (o.end > prefix) {
      o.end = Operation::kNever;
      o.outcome = Outcome::unknown;
    }
    const bool certainly_not = o.outcome == Outcome::failed && o.function != core::Function::cas &&
                               o.function != core::Function::create &&
                               o.function != core::Function::del;
    if (!certainly_not) cut.push_back(o);
  }
  std::vector<const Operation*> order, rest;
  for (const auto& o : cut) rest.push_back(&o);
  return search_orders(model, order, rest);
}

// Small histories with random results; about half of them are linearizable.
History random_history(Model model, core::Rng& rng) {
  History history;
  const std::vector<core::Function> functions =
      model == Model::kv ? std::vector<core::Function>{core::Function::get,    core::Function::put,
                                                       core::Function::append, core::Function::cas,
                                                       core::Function::create, core::Function::del}
      : model == Model::reg
          ? std::vector<core::Function>{core::Function::read, core::Function::write}
          : std::vector<core::Function>{core::Function::read, core::Function::write,
                                        core::Function::cas};
  struct Open {
    std::uint64_t id;
    core::Function function;
  };
  std::map<std::uint64_t, Open> open;
  std::uint64_t id = 0, fresh_process = 10;
  std::vector<std::uint64_t> process{0, 1, 2};
  const auto value = [&] { return std::to_string(rng.below(3)); };
  for (int events = 0; events < 14; ++events) {
    const std::size_t client = rng.below(3);
    const auto it = open.find(process[client]);
    if (it == open.end()) {
      if (id == 7) continue;
      const core::Function function = functions[rng.below(functions.size())];
      const bool reads = core::is_read(function) || function == core::Function::del;
      history.begin({++id, process[client], function, "", reads ? "" : value(),
                     function == core::Function::cas ? value() : ""});
      open[process[client]] = {id, function};
      continue;
    }
    const bool reads = core::is_read(it->second.function);
    const auto luck = rng.below(10);
    const bool may_fail = it->second.function == core::Function::cas ||
                          it->second.function == core::Function::create ||
                          it->second.function == core::Function::del;
    const Outcome outcome = luck == 0              ? Outcome::unknown
                            : luck < 4 && may_fail ? Outcome::failed
                                                   : Outcome::ok;
    history.end({it->second.id, outcome,
                 reads && rng.below(4) > 0 ? std::optional(value()) : std::nullopt});
    open.erase(it);
    if (outcome == Outcome::unknown) process[client] = fresh_process++;
  }
  return history;
}

class AgainstAllOrders : public testing::TestWithParam<Model> {};

TEST_P(AgainstAllOrders, TheVerdictAndTheShortestPrefixAgree) {
  core::Rng rng(11);
  std::size_t yes = 0, no = 0;
  for (int round = 0; round < 4000; ++round) {
    const History history = random_history(GetParam(), rng);
    const auto verdict = check::check_linearizable(history, GetParam());
    ASSERT_NE(verdict.answer, Answer::unknown);
    const bool expected = prefix_fits(GetParam(), history, history.event_count());
    ASSERT_EQ(verdict.answer == Answer::kept, expected) << "round " << round;
    ++(expected ? yes : no);
    if (expected) continue;
    ASSERT_FALSE(prefix_fits(GetParam(), history, verdict.prefix)) << "round " << round;
    ASSERT_TRUE(prefix_fits(GetParam(), history, verdict.prefix - 1)) << "round " << round;
  }
  EXPECT_GT(yes, 300u);
  EXPECT_GT(no, 300u);
}
INSTANTIATE_TEST_SUITE_P(Models, AgainstAllOrders,
                         testing::Values(Model::reg, Model::cas_register, Model::kv));

TEST(Linearizability, GeneratedHistoriesAreLinearizableAndCorruptedOnesAreNot) {
  for (const Model model : {Model::reg, Model::cas_register, Model::kv})
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      core::Rng rng(seed);
      const History good = check::generate_history(model, {5, 60, 3, 0.05}, rng);
      EXPECT_EQ(check::check_linearizable(good, model).answer, Answer::kept) << seed;
      EXPECT_EQ(check::check_linearizable(check::corrupt_one_read(good, rng), model).answer,
                Answer::broken)
          << seed;
    }
}

TEST(Linearizability, AHundredThousandOperationsFitTheSearchLimits) {
  core::Rng rng(1);
  const History history = check::generate_history(Model::kv, {10, 10000, 20, 0}, rng);
  EXPECT_EQ(check::check_linearizable(history, Model::kv).answer, Answer::kept);
}

TEST(Linearizability, AHundredThousandOperationsWithUnknownOutcomesFitTheSearchLimits) {
  for (const Model model : {Model::cas_register, Model::kv}) {
    core::Rng rng(1);
    const History history = check::generate_history(model, {10, 10000, 20, 0.01}, rng);
    EXPECT_EQ(check::check_linearizable(history, model).answer, Answer::kept);
  }
}

TEST(Linearizability, BeyondItsLimitsTheAnswerIsUnknown) {
  History history;
  for (std::uint64_t i = 1; i <= 40; ++i)
    history.begin({i, i, core::Function::append, "x", std::to_string(i) + ";", ""});
  for (std::uint64_t i = 1; i <= 40; ++i) history.end({i, Outcome::ok, {}});
  const auto verdict =
      check::check_linearizable(history, Model::kv, {1000, std::chrono::seconds(5)});
  EXPECT_EQ(verdict.answer, Answer::unknown);
  EXPECT_NE(verdict.reason.find("gave up"), std::string::npos);
}

// Appends that all overlap: every ordering of every subset gives a different value, and all of them
// were observed.
History many_orders() {
  History history;
  for (std::uint64_t i = 1; i <= 60; ++i)
    history.begin({i, i, core::Function::cas, "x", std::to_string(i % 7), std::to_string(i % 5)});
  std::uint64_t id = 100;
  for (int i = 0; i < 7; ++i) {
    history.begin({++id, id, core::Function::put, "x", std::to_string(i), ""});
    history.begin({++id, id, core::Function::get, "x", "", ""});
    history.end({id, Outcome::ok, std::to_string(i)});
    history.end({id - 1, Outcome::ok, {}});
  }
  for (std::uint64_t i = 1; i <= 60; ++i) history.end({i, Outcome::ok, {}});
  return history;
}

TEST(Linearizability, TheTimeLimitIsKept) {
  for (const auto limit : {std::chrono::milliseconds(0), std::chrono::milliseconds(300)}) {
    const auto verdict = check::check_linearizable(
        many_orders(), Model::kv, {std::size_t{1} << 40, limit, std::size_t{1} << 40});
    EXPECT_EQ(verdict.answer, Answer::unknown);
    EXPECT_NE(verdict.reason.find("time limit reached"), std::string::npos) << verdict.reason;
  }
}

TEST(Linearizability, TheTimeLimitIsKeptWhereEachStepIsSmall) {
  core::Rng rng(1);
  const History history = check::generate_history(Model::kv, {10, 10000, 20, 0.01}, rng);
  const auto verdict =
      check::check_linearizable(history, Model::kv, {2'000'000, std::chrono::milliseconds(0)});
  EXPECT_EQ(verdict.answer, Answer::unknown);
}

TEST(Linearizability, BeyondItsMemoryTheAnswerIsUnknown) {
  const auto verdict = check::check_linearizable(
      many_orders(), Model::kv, {std::size_t{1} << 40, std::chrono::seconds(60), 8u << 20});
  EXPECT_EQ(verdict.answer, Answer::unknown);
  EXPECT_NE(verdict.reason.find("needs more than 8 MiB"), std::string::npos) << verdict.reason;
}

TEST(Linearizability, ALongWrongHistoryWithUnknownOutcomesIsNeverAccepted) {
  for (const Model model : {Model::cas_register, Model::kv})
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      core::Rng rng(seed);
      const History wrong =
          check::corrupt_one_read(check::generate_history(model, {10, 2000, 10, 0.01}, rng), rng);
      const auto verdict =
          check::check_linearizable(wrong, model, {2'000'000, std::chrono::seconds(3)});
      EXPECT_NE(verdict.answer, Answer::kept) << seed;
    }
}

TEST(Linearizability, AnInvalidHistoryIsExplained) {
  Story s;
  s.begin(1, core::Function::put, "x", "1");
  EXPECT_THROW(s.begin(1, core::Function::get, "x"), check::BadHistory);
  EXPECT_THROW(s.end(99), check::BadHistory);
  Story other;
  other.end(other.begin(1, core::Function::acquire, "x"));
  EXPECT_THROW(other.verdict(), check::BadHistory);
  EXPECT_THROW(check::find_model("kvv"), check::UnknownModel);
}

// --- External histories.

TEST(ReadHistory, EdnRegistersAreRead) {
  const History h = check::read_history(
      "[{:index 0, :time 1, :process 0, :type :invoke, :f :write, :value 3}\n"
      " {:process :nemesis, :type :info, :f :start, :value nil}\n"
      " {:process 0, :type :ok, :f :write, :value 3}\n"
      " {:process 1, :type :invoke, :f :cas, :value [3 4]}\n {:process 1, :type :ok, :f :cas, "
      ":value [3 4]}\n"
      " {:process 1, :type :invoke, :f :read, :value nil} {:process 1, :type :ok, :f :read, :value "
      "4}]");
  ASSERT_EQ(h.operations().size(), 3u);
  EXPECT_EQ(h.operations()[1].expected, "3");
  EXPECT_EQ(check::check_linearizable(h, Model::cas_register).answer, Answer::kept);
}

TEST(ReadHistory, TuplesNameIndependentKeys) {
  const History h = check::read_history(
      "{:process 0, :type :invoke, :f :write, :value [7 3]}\n{:process 0, :type :ok, :f :write, "
      ":value [7 3]}\n"
      "{:process 0, :type :invoke, :f :cas, :value [7 [3 4]]}\n{:process 0, :type :ok, :f :cas, "
      ":value [7 [3 4]]}\n");
  EXPECT_EQ(h.operations()[0].key, "7");
  EXPECT_EQ(check::check_linearizable(h, Model::cas_register).answer, Answer::kept);
}

TEST(ReadHistory, ACasFromNilFindsAnUnsetRegister) {
  const History h = check::read_history(
      "{:process 0, :type :invoke, :f :cas, :value [nil 1]}\n{:process 0, :type :ok, :f :cas, "
      ":value [nil 1]}\n");
  EXPECT_EQ(check::check_linearizable(h, Model::cas_register).answer, Answer::kept);
}

TEST(ReadHistory, AnErrorNamesItsLine) {
  const auto error = [](std::string_view text) -> std::string {
    try {
      check::read_history(text);
    } catch (const check::BadHistory& bad) {
      return bad.what();
    }
    return "";
  };
  EXPECT_NE(error("{:process 0, :type :invoke, :f :read}\n{:process 0, :type :invoke, :f :read}")
                .find("line 2"),
            std::string::npos);
  EXPECT_NE(error("{:process 0, :type :ok, :f :read}").find("did not begin"), std::string::npos);
  EXPECT_NE(error("{:process 0, :type :maybe, :f :read}"), "");
  EXPECT_NE(error("hello"), "");
  EXPECT_NE(error(""), "");
  EXPECT_NE(error(std::string(10000, '[')), "");
  EXPECT_NE(error("{:process 0"), "");
}

TEST(ReadHistory, MutationsAreReadOrRefused) {
  const std::string good =
      "{:process 0, :type :invoke, :f :write, :value 3}\n{:process 0, :type :ok, :f :write, :value "
      "3}\n"
      "{:process 1, :type :invoke, :f :cas, :value [3 4]}\n{:process 1, :type :info, :f :cas, "
      ":value [3 4]}\n";
  core::Rng rng(2);
  for (int round = 0; round < 20000; ++round) {
    std::string text = good;
    for (auto flips = 1 + rng.below(4); flips > 0; --flips)
      text[rng.below(text.size())] = static_cast<char>(rng.below(128));
    if (rng.chance(0.2)) text.resize(rng.below(text.size()));
    try {
      check::check_linearizable(check::read_history(text), Model::cas_register);
    } catch (const check::BadHistory&) {}
  }
}

}  // namespace
