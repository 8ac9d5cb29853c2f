// The isolation checker against the definitions of its levels, on random histories of up to six
// transactions.
#include <gtest/gtest.h>

#include <map>

#include "labs/analysis/check/isolation/isolation.h"
#include "mechanisms/core/rng.h"
#include "mechanisms/core/text.h"
#include "tests/labs/analysis/check/isolation/definitions.h"
#include "tests/support/trials.h"

namespace definitions {
namespace {

using core::Outcome;

struct Shape {
  bool lists = true;
  // Whether the history shows the order of all writes: a last transaction reads every list, and a
  // register is read before it is written. Only then can any checker that does not search be exact.
  bool traceable = true;
};

// A store that keeps a random amount of isolation, and now and then returns nonsense.
class SloppyStore {
 public:
  SloppyStore(Shape shape, core::Rng& rng) : shape_(shape), rng_(rng) {
    history_.lists = shape.lists;
  }

  History run() {
    const std::size_t count = 1 + rng_.below(shape_.lists && shape_.traceable ? 5 : 6);
    history_.transactions.resize(count);
    snapshots_.resize(count);
    std::vector<std::size_t> open;
    for (std::size_t begun = 0; begun < count || !open.empty();) {
      if (begun < count && (open.empty() || rng_.chance(eagerness_))) {
        history_.transactions[begun].call = ++clock_;
        snapshots_[begun] = rng_.chance(0.15) ? past_[rng_.below(past_.size())] : past_.back();
        open.push_back(begun++);
      }
      const std::size_t place = rng_.below(open.size());
      if (history_.transactions[open[place]].steps.size() < 1 + rng_.below(4)) {
        add_step(open[place]);
      } else {
        finish(history_.transactions[open[place]]);
        open.erase(open.begin() + place);
      }
    }
    if (rng_.chance(0.7)) corrupt_a_read();
    if (shape_.lists && shape_.traceable)
      history_.transactions.push_back(
          {.steps = {{false, 0, past_.back()[0]}, {false, 1, past_.back()[1]}},
           .call = ++clock_,
           .end = ++clock_});
    return history_;
  }

 private:
  void add_step(std::size_t who) {
    std::vector<Step>& steps = history_.transactions[who].steps;
    const std::size_t key = rng_.below(kKeys);
    const bool writes = rng_.chance(0.5);
    if (!writes || (!shape_.lists && shape_.traceable)) {
      Values seen = rng_.chance(freshness_) ? past_.back()[key] : snapshots_[who][key];
      for (const Step& step : steps)
        if (step.writes && step.key == key) history_.write(seen, step.values[0]);
      steps.push_back({false, key, seen});
    }
    if (!writes) return;
    steps.push_back({true, key, {++last_value_}});
    written_[key].push_back(last_value_);
  }

  void finish(Transaction& t) {
    t.end = ++clock_;
    // The reads of a transaction whose outcome is unknown are unknown too, so its writes of
    // registers would be blind.
    const bool may_be_unknown = shape_.lists || !shape_.traceable;
    t.outcome = rng_.chance(0.1)                     ? Outcome::failed
                : may_be_unknown && rng_.chance(0.1) ? Outcome::unknown
                                                     : Outcome::ok;
    if (t.outcome == Outcome::failed || (t.outcome == Outcome::unknown && rng_.chance(0.5))) return;
    past_.push_back(past_.back());
    for (const Step& step : t.steps)
      if (step.writes) history_.write(past_.back()[step.key], step.values[0]);
  }

  // Adds, drops or swaps values. An added one may be uncommitted, intermediate, from the future or
  // a duplicate.
  void corrupt_a_read() {
    std::vector<Step*> reads;
    for (Transaction& t : history_.transactions)
      for (Step& step : t.steps)
        if (!step.writes && t.outcome == Outcome::ok && !written_[step.key].empty())
          reads.push_back(&step);
    if (reads.empty()) return;
    Step& read = *reads[rng_.below(reads.size())];
    const Values& written = written_[read.key];
    Values& values = read.values;
    if (values.empty() || rng_.chance(0.6))
      history_.write(values, written[rng_.below(written.size())]);
    else if (rng_.chance(0.7)) values.erase(values.begin() + rng_.below(values.size()));
    else std::swap(values.front(), values.back());
  }

  Shape shape_;
  core::Rng& rng_;
  const double eagerness_ = rng_.chance(0.5) ? 0.2 : 0.8;  // To begin another transaction.
  // The share of reads that ignore their snapshot.
  const double freshness_ = rng_.chance(0.5) ? 0 : 0.5;
  History history_;
  std::vector<State> past_{State{}};  // Every committed state.
  std::vector<State> snapshots_;      // By transaction.
  State written_;                     // Every value of each key, committed or not.
  int last_value_ = 0;
  int clock_ = 0;
};

std::string edn(const Transaction& t, bool lists) {
  std::string all;
  for (const Step& step : t.steps) {
    std::string values;
    for (const int value : step.values) values += " " + std::to_string(value);
    if (values.empty()) values = " nil";
    else if (lists && !step.writes) values = " [" + values + "]";
    all += std::string(!step.writes ? "[:r "
                       : lists      ? "[:append "
                                    : "[:w ") +
           std::to_string(step.key) + values + "]";
  }
  return "[" + all + "]";
}

check::History as_observed(const History& history) {
  std::map<int, std::size_t> events;  // Transactions by the times of their calls and ends.
  for (std::size_t i = 0; i < history.transactions.size(); ++i)
    events.insert({{history.transactions[i].call, i}, {history.transactions[i].end, i}});
  check::History observed;
  for (const auto& [time, i] : events) {
    const Transaction& t = history.transactions[i];
    if (time == t.call)
      observed.begin({i + 1, i, core::Function::txn, "", edn(t, history.lists), ""});
    else observed.end({i + 1, t.outcome, edn(t, history.lists), {}, ""});
  }
  return observed;
}

std::string describe(const History& history) {
  std::string all;
  for (const Transaction& t : history.transactions)
    all += core::text(t.call) + ".." + core::text(t.end) + " " + core::text(t.outcome) + " " +
           edn(t, history.lists) + "\n";
  return all;
}

// Returns how many histories break each level.
std::map<check::Promise, std::uint64_t> compare(Shape shape, std::uint64_t histories) {
  core::Rng rng(1);
  std::map<check::Promise, std::uint64_t> invalid;
  const auto levels = check::promises_kept_by("isolation");
  for (std::uint64_t i = 0; i < histories && !testing::Test::HasFailure(); ++i) {
    const History history = SloppyStore(shape, rng).run();
    const isolation::IsolationReport report = isolation::check_isolation(as_observed(history));
    for (const check::Promise level : levels) {
      const isolation::Anomaly* const anomaly = isolation::worst_violation(report, level);
      const bool valid = Oracle(history, level).holds();
      invalid[level] += !valid;
      if (valid && anomaly != nullptr)
        ADD_FAILURE() << "a false " << core::name_of(anomaly->phenomenon) << " at "
                      << core::text(level) << ":\n"
                      << describe(history);
      if (!valid && anomaly == nullptr && shape.traceable)
        ADD_FAILURE() << "not " << core::text(level) << ":\n" << describe(history);
    }
  }
  return invalid;
}

TEST(IsolationOracle, AgreesOnEveryLevelForLists) {
  const std::uint64_t histories = trials(20'000, 100'000, 2'000'000);
  auto invalid = compare({.lists = true}, histories);
  EXPECT_GT(invalid[check::Promise::strict_serializable], histories / 2);
  EXPECT_LT(invalid[check::Promise::strict_serializable], histories * 9 / 10);
  // Each level must have been told from the next weaker one.
  const auto levels = check::promises_kept_by("isolation");
  for (std::size_t i = 1; i < levels.size(); ++i)
    EXPECT_GT(invalid[levels[i - 1]], invalid[levels[i]] + histories / 500);
}

TEST(IsolationOracle, AgreesOnEveryLevelForRegistersThatAreReadBeforeTheyAreWritten) {
  const std::uint64_t histories = trials(10'000, 30'000, 1'000'000);
  EXPECT_GT(compare({.lists = false}, histories)[check::Promise::strict_serializable],
            histories / 2);
}

TEST(IsolationOracle, RaisesNoFalseAlarmWhenTheOrderOfWritesIsUnknown) {
  for (const bool lists : {true, false})
    compare({.lists = lists, .traceable = false}, trials(5'000, 20'000, 1'000'000));
}

}  // namespace
}  // namespace definitions
