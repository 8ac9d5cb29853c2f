// The proofs of business rules, on the patterns that people write and against an interpreter of their own.
#include "labs/analysis/review/blind_spots/isolation.h"
#include "labs/analysis/review/proofs/rule_proof.h"
#include "mechanisms/core/rng.h"
#include "tests/labs/analysis/review/designs.h"
#include "tests/support/trials.h"

namespace review {
namespace {

// `k0` and `k1` begin with 3. The queue `q` leads to `worker`.
Design design_with(const std::string& rules, const std::string& api_handlers,
                   const std::string& worker_steps, const std::string& users) {
  return small_design(
      "keys.count = 2" + users,
      api(api_handlers) +
          "{ name = 'db', kind = 'database', preload = 2, preload_value = '3' }, "
          "{ name = 'q', kind = 'queue' }, { name = 'worker', kind = 'service', on.'q.m' = '" +
          worker_steps + "' }",
      {{"rules", rules}});
}

const std::string kSale = "db.txn get k0 require 1 add k0 -1 add sold 1",
                  kOnce = "db.txn expect done:{id} \"\" put done:{id} 1 ",
                  kRetries = ", to.api.retry.attempts = 3";

struct ProofCase {
  std::string rule, handlers, outcome, worker = "work 1ms", users{};
};

void expect_outcomes(const std::vector<ProofCase>& cases) {
  for (const auto& [rule, handlers, outcome, worker, users] : cases) {
    const Design design = design_with(rule, handlers, worker, users);
    const auto gap = gap_in_proof({&design.system}, design.requirements.rules.at(0));
    EXPECT_TRUE(program::has(gap ? gap->clause : "proved", outcome))
        << rule << ": " << handlers << ", " << worker;
  }
}

TEST(RuleProof, TheUsersOwnTransfersNeedASoundStore) {
  const auto outcome = [](const std::string& settings) {
    const Design design = small_design(
        "txn.transfers = 1",
        "{ name = 'api', kind = 'database', count = 3, settings = { " + settings + " } }",
        {{"rules", "the sum of a* is constant"}});
    const auto gap = gap_in_proof({&design.system}, design.requirements.rules.at(0));
    return gap ? gap->clause : "proved";
  };
  EXPECT_EQ(outcome(""), "proved");
  EXPECT_TRUE(program::has(outcome("isolation = 'read-committed'"), "before the commit"));
  EXPECT_TRUE(
      program::has(outcome("protocol = 'three-phase', control = 'locking'"), "decide differently"));
}

TEST(RuleProof, AStoreThatForgetsWritesMayCountItsOwnRetry) {
  const auto outcome = [](const std::string& kind, const std::string& settings) {
    const Design design = small_design("",
                                       api("on.pay = 'db.add charged'" + settings) +
                                           "{ name = 'db', kind = '" + kind + "', count = 3 }",
                                       {{"rules", "each pay adds 1 to charged"}});
    const auto gap = gap_in_proof({&design.system}, design.requirements.rules.at(0));
    return gap ? gap->clause : "proved";
  };
  EXPECT_EQ(outcome("ranges", ""), "proved");
  EXPECT_TRUE(program::has(outcome("shard", ""), "is retried"));
  EXPECT_EQ(outcome("shard", ", settings = { to.db.retry.attempts = 1 }"), "proved");
}

TEST(RuleProof, AMessageMayComeAgainToAnotherVersion) {
  const auto outcome = [](const std::string& pay, const std::string& worker) {
    const std::string rule = "each pay adds 1 to charged";
    const Design old = design_with(rule, "on.pay = 'db.put order:{id}; q.publish m via outbox'",
                                   kOnce + "add charged 1", ""),
                 next = design_with(rule, "on.pay = '" + pay + "; q.publish m via outbox'", worker,
                                    "");
    const auto gap = gap_in_proof({&old.system, &next.system}, old.requirements.rules.at(0));
    return gap ? gap->clause : "proved";
  };
  EXPECT_EQ(outcome("db.put sale:{id}", "work 1ms; " + kOnce + "add charged 1"), "proved");
  EXPECT_TRUE(program::has(
      outcome("db.put order:{id}", "db.txn expect seen:{id} \"\" put seen:{id} 1 add charged 1"),
      "in only one version"));
}

TEST(RuleProof, AChangeThatComesAgainHasANewId) {
  const Design design =
      small_design("",
                   api("on.pay = 'orders.put order:{id}'") +
                       "{ name = 'worker', kind = 'service', on.'orders.changes' = '" + kOnce +
                       "add charged 1' }, { name = 'orders', kind = 'raft' }, { name = 'db', kind "
                       "= 'database' }",
                   {{"rules", "each pay adds 1 to charged"}});
  const auto gap = gap_in_proof({&design.system}, design.requirements.rules.at(0));
  EXPECT_TRUE(program::has(gap.value().clause, "change feed"));
}

TEST(Isolation, MustFitWhatTheHandlersDo) {
  const auto is_sound = [](const std::string& isolation, const std::string& steps) {
    const Design design = small_design(
        "",
        api("on.save = 'db.txn put a:{key} 1 put b:{key} 1', on.other = '" + steps + "'") +
            "{ name = 'old', kind = 'raft' }, { name = 'db', kind = 'database', settings.isolation "
            "= '" +
            isolation + "' }",
        {});
    return !gap_in_isolation(design.system, Consistency::serializable);
  };
  const std::string report = "db.txn get a:{key} get b:{key}",
                    skew = "db.txn get a:{key} require 1 put b:{key} 0";
  EXPECT_TRUE(is_sound("serializable", skew));
  EXPECT_FALSE(is_sound("snapshot", skew));
  EXPECT_TRUE(is_sound("snapshot", skew + " put a:{key} 1"));
  EXPECT_TRUE(is_sound("snapshot", "db.txn get never-written require 1 put b:{key} 0"));
  EXPECT_TRUE(is_sound("snapshot", report));
  EXPECT_FALSE(is_sound("read-committed", report));
  EXPECT_TRUE(is_sound("read-committed", "db.get a:{key}"));
  EXPECT_FALSE(is_sound("serializable", "db.get a:{key}; db.get b:{key}"));
  EXPECT_FALSE(
      is_sound("serializable", "db.get a:{key}; old.add a:{key}', on.look = 'old.get a:{key}"));
  EXPECT_FALSE(is_sound("serializable", "db.get a:{key}; db.put a:{key} {value}"));
  EXPECT_TRUE(is_sound("serializable",
                       "db.get a:{key}; db.txn expect a:{key} {result} put a:{key} {value}"));
  EXPECT_TRUE(is_sound("serializable", "db.get a:{key}; db.create a:{key}"));
  EXPECT_FALSE(is_sound("serializable", "db.create a:{key} new; db.put a:{key} {value}"));
  EXPECT_FALSE(
      is_sound("serializable", "db.get slot:{second}; db.put slot:{second} {id} when {result}="));
  EXPECT_TRUE(is_sound("serializable", "db.get slot:{id}; db.put slot:{id} 1 when {result}="));
  EXPECT_FALSE(is_sound("serializable", "db.get list; db.get a:{item} each"));
  EXPECT_FALSE(
      is_sound("serializable", report + "', on.every-24h = 'db.put a:k0 2; db.put b:k0 2"));
  EXPECT_TRUE(is_sound("serializable", "db.get a:{key}; db.add views; db.create order:{id}"));
}

TEST(RuleProof, ABoundFollowsFromAnyStockThatPaysForIt) {
  const std::string take = "db.txn get k0 require 1 add k0 -1; ";
  expect_outcomes({
      {"at most 3 sold", "on.buy = '" + kSale + "'", "proved"},
      {"at most 2 sold", "on.buy = '" + kSale + "'", "reach 3"},
      {"at most 3 sold", "on.buy = '" + take + "db.add sold'", "proved"},
      {"at most 3 sold", "on.buy = '" + take + "db.add sold; db.add sold'", "reach 6"},
      {"at most 3 sold", "on.buy = 'db.add sold; " + take + "'", "without any check"},
      {"at most 3 sold", "on.buy = 'db.txn get k0 require 1 add k0 -1 & db.add sold'",
       "without any check"},
      {"at most 3 sold", "on.buy = 'db.txn get k0 require 1 add k0 -1 or 0; db.add sold'",
       "without any check"},
      {"at most 3 sold", "on.buy = 'db.txn get k0 get k1 require 1 add k0 -1 add sold 1'",
       "without any check"},
      {"at most 3 sold", "on.buy = 'db.txn get {key} require 1 add {key} -1 add sold 1'",
       "reach 6"},
      {"at most 2 sold", "on.buy = 'db.create seat:{key}; db.add sold'", "proved", "work 1ms",
       ", keys.hot = 'k1'"},
      {"at most 2 sold", "on.buy = 'db.create seat:{key}; db.add sold'", "reach 3", "work 1ms",
       ", keys.hot = 'k01'"},
      {"at most 2 sold", "on.buy = 'db.create seat:{key}; db.add sold'", "reach 4", "work 1ms",
       ", keys.trace = 'k0 a b'"},
      {"at most 3 sold:*", "on.buy = 'db.txn get {key} require 1 add {key} -1 add sold:{key} 1'",
       "proved"},
      {"at most 9 sold", "on.buy = 'db.add taken limit 9; db.add sold'", "proved"},
      {"at most 9 sold", "on.buy = 'db.add taken limit 9; q.publish m'", "proved",
       kOnce + "add sold 1"},
      {"at most 9 sold", "on.buy = 'db.add taken limit 9; q.publish m via outbox'",
       "without any check", kOnce + "add sold 1"},
      {"at most 9 sold", "on.buy = 'db.add taken; db.add sold up-to 9'", "proved"},
      {"at most 9 sold", "on.buy = 'db.add taken; db.add sold up-to 9 & db.add sold up-to 9'",
       "without any check"},
      {"at most 1 sold:*", "on.buy = 'db.create seat:{key}; db.add sold:{key}'", "proved"},
      {"at most 9 sold", "on.buy = 'db.create seat:{id}; db.add sold'", "without any check"},
      {"k* is never negative", "on.pay = 'db.txn get {key} require 2 add {key} -2 add k0 2'",
       "proved"},
      {"k* is never negative", "on.pay = 'db.txn get {key} require 1 add {key} -2'", "reach -1"},
  });
}

TEST(RuleProof, KeysWithMoreDigitsAreOtherKeys) {
  const auto outcome = [](const std::string& count) {
    const Design design = small_design("keys.count = 20",
                                       api("on.buy = 'db.create seat:{key}; db.add sold'") +
                                           "{ name = 'db', kind = 'database' }, { name = 'staff', "
                                           "kind = 'users', to = ['api'], settings.keys.count = " +
                                           count + " }",
                                       {{"rules", "at most 20 sold"}});
    const auto gap = gap_in_proof({&design.system}, design.requirements.rules.at(0));
    return gap ? gap->clause : "proved";
  };
  EXPECT_EQ(outcome("15"), "proved");
  EXPECT_TRUE(program::has(outcome("5"), "reach 25"));
}

TEST(RuleProof, AStockMayBeRefilledOnlyAtAPrice) {
  const std::string sale = "on.buy = '" + kSale + "', ";
  expect_outcomes({
      {"at most 3 sold", sale + "on.refund = 'db.txn get sold require 1 add sold -1 add k0 1'",
       "proved"},
      {"at most 3 sold", sale + "on.refund = 'db.add k0 1; db.add sold -1'", "refill `k0`"},
      {"at most 3 sold", sale + "on.every-24h = 'db.put k0 1'", "refill `k0`"},
      {"at most 3 sold", sale + "on.give = 'db.add {key} 1'", "refill `k0`"},
      {"at most 6 sold", sale + "on.every-1h = 'db.txn get k1 require 1 add k1 -1 add k0 1'",
       "proved"},
      {"at most 3 sold", "on.buy = '" + kSale + " undo db.add k0 1; q.publish m'", "refill `k0`"},
      {"at most 9 sold",
       "on.buy = 'db.add taken limit 9; db.add sold', on.every-1h = 'db.delete taken'",
       "refill `taken`"},
  });
}

TEST(RuleProof, WhatCanComeTwiceMustPayTwiceOrHaveAMark) {
  const std::string order = "on.buy = 'db.txn get k0 require 1 add k0 -1; q.publish m'",
                    charge = "each pay adds 1 to charged", pay = "on.pay = 'q.publish m'";
  expect_outcomes({
      {"at most 3 sold", order, "comes twice", "db.add sold"},
      {"at most 3 sold", order, "proved", kOnce + "add sold 1"},
      {charge, "on.pay = 'db.add charged'", "proved"},
      {charge, "on.pay = 'db.add charged'", "is retried", "work 1ms", kRetries},
      {charge, "on.pay = '" + kOnce + "add charged 1'", "proved", "work 1ms", kRetries},
      {charge, pay, "proved", kOnce + "add charged 1"},
      {charge, pay, "proved", "db.put charged:{id} 1"},
      {charge, pay + ", on.every-1h = 'db.scan done:; db.delete {item} each'", "may delete",
       kOnce + "add charged 1"},
      {charge, pay + ", on.every-1h = 'db.scan old:; db.delete {item} each'", "proved",
       kOnce + "add charged 1"},
  });
}

TEST(RuleProof, NothingMayComeBetweenACauseAndItsEffect) {
  const std::string charge = "each pay adds 1 to charged", pay = "on.pay = 'q.publish m'",
                    sum = "the sum of k* is constant";
  expect_outcomes({
      {charge, pay, "fails its check", "db.add calls limit 1000000; " + kOnce + "add charged 1"},
      {charge, pay, "fails its check", kOnce + "expect k0 3 add charged 1"},
      {charge, "on.pay = 'db.create done:{id}; q.publish m'", "fails its check",
       kOnce + "add charged 1"},
      {charge, "on.pay = 'q.publish m unless {key}=k77'", "does not always",
       kOnce + "add charged 1"},
      {charge, "on.pay = 'db.add charged', on.every-24h = 'db.add charged'", "without any `pay`"},
      {sum, "on.pay = 'db.txn add {key} -{user} add k0 {user}'", "proved"},
      {sum, "on.pay = 'db.add k0 -1; q.publish m via outbox'", "proved", kOnce + "add k1 1"},
      {sum, "on.pay = 'db.add k0 -1; q.publish m'", "opposite change", kOnce + "add k1 1"},
      {sum, "on.pay = 'db.add k0 -2; q.publish m via outbox'", "opposite change",
       kOnce + "add k1 1"},
      {sum, "on.close = 'db.delete k1 when {user}=77'", "overwrites"},
  });
}

TEST(RuleProof, TakesNoStepForMoreThanItChecks) {
  const std::string sum = "the sum of k* is constant", read = "db.get price; ";
  expect_outcomes({
      {"at most 9 sold", "on.buy = 'db.add sold limit 9'", "without any check"},
      {"at most 9 sold", "on.buy = 'db.get sold; db.txn expect sold {result} add sold 1 up-to 8'",
       "proved"},
      {"at most 9 sold", "on.buy = 'db.add n; q.publish m k {result}'", "no check covers",
       read + "db.put sold {value} up-to 9"},
      {"at most 1 gifts:*", "on.buy = 'db.create gift:{user}; q.publish m'", "without any check",
       kOnce + "add gifts:{user} 1"},
      {"at most 1 sold:*",
       "on.buy = 'db.create seat:{key}; db.add sold:{key}', on.every-1h = 'db.scan cart: "
       "sessions:; db.delete {item} each'",
       "refill"},
      {sum, "on.pay = '" + read + "db.txn add k0 -{result} add k1 {result}'", "proved"},
      {sum, "on.pay = '" + read + "db.add k0 -{result}; q.publish m via outbox'", "opposite change",
       read + kOnce + "add k1 {result}"},
      {sum, "on.pay = 'db.txn get k0 add k0 -5 change k0 5'", "overwrites"},
  });
}

TEST(RuleProof, NeedsAStoreThatIsolatesItsChecksAndAHandlerThatRuns) {
  const auto gap_with = [](const std::string& rule, const std::string& groups) {
    const Design design = small_design("", groups, {{"rules", rule}});
    return gap_in_proof({&design.system}, design.requirements.rules.at(0)).has_value();
  };
  for (const std::string level : {"read-committed", "snapshot"})
    EXPECT_EQ(
        gap_with("at most 3 sold", api("on.buy = '" + kSale + "'") +
                                       "{ name = 'db', kind = 'database', settings.isolation = '" +
                                       level + "' }"),
        level != "snapshot");
  for (const std::string cache : {"", " cache 4ms"})
    EXPECT_EQ(gap_with("each pay adds 1 to paid",
                       "{ name = 'api', kind = 'proxy', to = ['shop'], settings.route.pay = 'shop" +
                           cache +
                           "' }, "
                           "{ name = 'shop', kind = 'service', on.pay = 'db.add paid' }, { name = "
                           "'db', kind = 'database' }"),
              !cache.empty());
}

// --- The oracle. It knows each step twice: as text, and as a function that returns whether it has passed.

using Values = std::map<std::string, int>;
struct Operation {
  std::string text;
  std::function<bool(Values&, const std::string& key, const std::string& id)> run;
};
using Operations = std::vector<Operation>;

Operation draw_operation(core::Rng& rng, bool is_transaction) {
  const auto any_key = [&] {
    return std::array{"k0", "k1", "{key}", "sold", "sold"}[rng.below(5)];
  };
  const auto bound = [](const std::string& pattern, const std::string& key) {
    return pattern == "{key}" ? key : pattern;
  };
  const std::string name = any_key();
  const int number = static_cast<int>(rng.below(3)), sign = rng.chance(0.5) ? 1 : -1;
  const std::string digits = std::to_string(number);
  const std::uint64_t choice = rng.below(12);
  if (choice < 4 && is_transaction)
    return {"get " + name + " require " + digits + " add " + name + " -1",
            [=](Values& values, const std::string& key, const std::string&) {
              return values[bound(name, key)]-- >= number;
            }};
  if (choice < 3)
    return {"add taken 1 limit " + digits,
            [=](Values& values, const std::string&, const std::string&) {
              return ++values["taken"] <= number;
            }};
  if (choice == 4)
    return {"put " + name + " " + digits,
            [=](Values& values, const std::string& key, const std::string&) {
              values[bound(name, key)] = number;
              return true;
            }};
  if (choice < 7)
    return {is_transaction ? "expect done:{id} \"\" put done:{id} 1" : "create done:{id} 1",
            [](Values& values, const std::string&, const std::string& id) {
              return values["done:" + id]++ == 0;
            }};
  return {"add " + name + " " + std::to_string(sign),
          [=](Values& values, const std::string& key, const std::string&) {
            values[bound(name, key)] += sign;
            return true;
          }};
}

Operation draw_step(core::Rng& rng) {
  if (rng.chance(0.3)) {
    Operation single = draw_operation(rng, false);
    single.text = "db." + single.text;
    return single;
  }
  Operations statements;
  std::string text = "db.txn";
  for (std::uint64_t count = 1 + rng.below(3); statements.size() < count;) {
    const Operation next = draw_operation(rng, true);
    // A second `require` would be about a sum.
    if (next.text.starts_with("get") && program::has(text, " get")) continue;
    statements.push_back(next);
    text += " " + next.text;
  }
  return {text, [=](Values& values, const std::string& key, const std::string& id) {
            Values changed = values;
            for (const Operation& statement : statements)
              if (!statement.run(changed, key, id)) return false;
            values = changed;
            return true;
          }};
}

// `pay` may end with a message for `worker`.
struct Program {
  Operations pay, other, worker;
  bool has_outbox = false, has_retries = false;
};

Program draw_program(core::Rng& rng) {
  const auto steps = [&](std::uint64_t count) {
    Operations all;
    while (all.size() < count) all.push_back(draw_step(rng));
    return all;
  };
  Program program{steps(1 + rng.below(2)), steps(rng.below(2)),
                  steps(rng.below(4) / 2 * (1 + rng.below(2)))};
  program.has_outbox = rng.chance(0.5) && !program::has(program.pay.back().text, "limit");
  program.has_retries = rng.chance(0.5);
  return program;
}

std::string steps_text(const Operations& steps) {
  std::string text = "work 1ms";
  for (const Operation& step : steps) text += "; " + step.text;
  return text;
}

// Thirty requests in a random order. Any step may be the last before a crash, and a message comes again until
// its handler has ended, and sometimes after that.
class Execution {
 public:
  Execution(const Program& program, core::Rng& rng) : program_(program), rng_(rng) {
    for (int id = 0; id < 30; ++id) {
      const bool is_pay = rng.chance(0.7);
      payments_ += is_pay;
      open_.push_back({is_pay ? &program.pay : &program.other, rng.chance(0.5) ? "k0" : "k1",
                       std::to_string(id)});
    }
    while (!open_.empty()) take_step();
  }

  bool keeps(const world::Rule& rule) {
    using Form = world::Rule::Type;
    if (rule.type == Form::at_most) return most_sold_ <= rule.amount;
    if (rule.type == Form::at_least) return lowest_ >= 0;
    if (rule.type == Form::constant_sum) return values_["k0"] + values_["k1"] == 6;
    return std::ssize(served_) <= values_["sold"] && values_["sold"] <= payments_;
  }

 private:
  struct Run {
    const Operations* steps;
    std::string key, id;
    std::size_t next = 0;
  };

  void take_step() {
    std::swap(open_[rng_.below(open_.size())], open_.back());
    Run run = open_.back();
    open_.pop_back();
    const bool is_message = run.steps == &program_.worker, is_pay = run.steps == &program_.pay;
    if (rng_.chance(0.15)) {
      const bool goes_on = rng_.chance(0.5);
      if (is_message || program_.has_retries) open_.push_back({run.steps, run.key, run.id});
      if (!goes_on) return;
    }
    if (run.next == run.steps->size()) {
      if (is_pay) served_.insert(run.id);
      if (is_pay && !program_.has_outbox) open_.push_back({&program_.worker, run.key, run.id});
      return;
    }
    const bool passes = (*run.steps)[run.next++].run(values_, run.key, run.id);
    most_sold_ = std::max(most_sold_, values_["sold"]);
    lowest_ = std::min({lowest_, values_["k0"], values_["k1"]});
    if (!passes) return;
    if (is_pay && program_.has_outbox && run.next == run.steps->size())
      open_.push_back({&program_.worker, run.key, run.id});
    open_.push_back(run);
  }

  const Program& program_;
  core::Rng& rng_;
  std::vector<Run> open_;
  Values values_{{"k0", 3}, {"k1", 3}};
  std::set<std::string> served_;
  int payments_ = 0, most_sold_ = 0, lowest_ = 0;
};

TEST(RuleProof, NoExecutionBreaksWhatIsProved) {
  std::map<std::string, int> proved, broken;
  for (std::uint64_t seed = 0; seed < trials(400, 40'000); ++seed) {
    core::Rng rng(core::derive_seed(seed, "program"));
    const Program program = draw_program(rng);
    const std::string handlers = "on.pay = '" + steps_text(program.pay) + "; q.publish m" +
                                 (program.has_outbox ? " via outbox" : "") + "', on.other = '" +
                                 steps_text(program.other) + "'";
    const Design design = design_with(
        "at most 3 sold; k* is never negative; the sum of k* is constant; each pay adds 1 to sold",
        handlers, steps_text(program.worker), program.has_retries ? kRetries : "");
    std::vector<Execution> executions;
    while (executions.size() < 12) executions.emplace_back(program, rng);
    for (const world::Rule& rule : design.requirements.rules) {
      // A rule about keys that nothing writes is not met either, since no search can exercise it.
      if (!program::has(handlers + steps_text(program.worker), rule.prefix)) continue;
      const bool is_proved = !gap_in_proof({&design.system}, rule);
      const bool is_kept =
          std::ranges::all_of(executions, [&](Execution& run) { return run.keeps(rule); });
      proved[rule.text()] += is_proved;
      broken[rule.text()] += !is_kept;
      ASSERT_TRUE(is_kept || !is_proved)
          << rule.text() << "\n"
          << handlers << "\n"
          << steps_text(program.worker) << (program.has_retries ? "\nwith retries" : "");
    }
  }
  for (const auto& [rule, count] : proved) EXPECT_TRUE(count > 0 && broken[rule] > 0) << rule;
}

}  // namespace
}  // namespace review
