// The isolation levels by their definitions, as a brute-force oracle: some order of the
// transactions must explain every read (Crooks, Pu, Alvisi and Clement, Seeing is Believing, PODC
// 2017). It knows nothing of dependencies or cycles.
#pragma once
#include <algorithm>
#include <array>
#include <vector>

#include "labs/analysis/check/promise.h"

namespace definitions {

constexpr std::size_t kKeys = 2;
using Values = std::vector<int>;  // A list, or a register with at most one value.
using State = std::array<Values, kKeys>;

struct Step {
  bool writes = false;
  std::size_t key = 0;
  Values values;  // What it read, or the one value that it wrote. No value is written twice.
};

struct Transaction {
  std::vector<Step> steps;
  core::Outcome outcome = core::Outcome::ok;  // Its reads are known only if it is ok.
  int call = 0;
  int end = 0;
};

struct History {
  bool lists = true;  // Otherwise registers.
  std::vector<Transaction> transactions;

  void write(Values& values, int value) const {
    if (!lists) values.clear();
    values.push_back(value);
  }
};

class Oracle {
 public:
  Oracle(const History& history, check::Promise level) : history_(history), level_(level) {
    for (const Transaction& t : history.transactions) {
      if (t.outcome == core::Outcome::ok || (t.outcome == core::Outcome::unknown && is_read(t)))
        remaining_.push_back(&t);
      for (const Step& step : t.steps)
        if (step.writes && t.outcome == core::Outcome::failed) aborted_.push_back(step.values[0]);
    }
  }

  // Tries every order of the remaining transactions.
  bool holds() {
    if (remaining_.empty())
      return level_ != check::Promise::read_uncommitted || dirty_reads_are_prefixes();
    for (std::size_t i = 0; i < remaining_.size(); ++i) {
      const Transaction* const next = remaining_[i];
      if (!may_commit(*next)) continue;
      states_.push_back(states_.back());
      for (const Step& step : next->steps)
        if (step.writes) history_.write(states_.back()[step.key], step.values[0]);
      remaining_.erase(remaining_.begin() + i);
      if (holds()) return true;
      remaining_.insert(remaining_.begin() + i, next);
      states_.pop_back();
    }
    return false;
  }

 private:
  bool may_commit(const Transaction& t) const {
    using enum check::Promise;
    const auto ended_earlier = [&](const Transaction* other) {
      return other->outcome == core::Outcome::ok && other->end < t.call;
    };
    if (level_ == strict_serializable && std::ranges::any_of(remaining_, ended_earlier))
      return false;
    if (t.outcome != core::Outcome::ok || level_ == read_uncommitted) return true;
    if (level_ == read_committed) return reads_committed_states(t);
    if (level_ != snapshot_isolation) return runs_on(t, states_.back());
    return std::ranges::any_of(states_, [&](const State& snapshot) {
      const auto conflicts = [&](const Step& step) {
        return step.writes && snapshot[step.key] != states_.back()[step.key];
      };
      return runs_on(t, snapshot) && std::ranges::none_of(t.steps, conflicts);
    });
  }

  bool runs_on(const Transaction& t, State state) const {
    for (const Step& step : t.steps) {
      if (step.writes) history_.write(state[step.key], step.values[0]);
      else if (step.values != state[step.key]) return false;
    }
    return true;
  }

  // Each read sees any earlier state, or the transaction's own version once it has written the key.
  bool reads_committed_states(const Transaction& t) const {
    State own = states_.back();
    std::array<bool, kKeys> written{};
    for (const Step& step : t.steps) {
      const auto shows = [&](const State& state) { return state[step.key] == step.values; };
      if (step.writes) {
        history_.write(own[step.key], step.values[0]);
        written[step.key] = true;
      } else if (written[step.key] ? !shows(own) : std::ranges::none_of(states_, shows)) {
        return false;
      }
    }
    return true;
  }

  // Read uncommitted orders only the writes. A read of a list sees any part of that order, and what
  // is rolled back later.
  bool dirty_reads_are_prefixes() const {
    for (const Transaction& t : history_.transactions)
      for (Step step : t.steps) {
        if (step.writes || t.outcome != core::Outcome::ok || !history_.lists) continue;
        std::erase_if(step.values,
                      [&](int value) { return std::ranges::count(aborted_, value) > 0; });
        if (std::ranges::mismatch(step.values, states_.back()[step.key]).in1 != step.values.end())
          return false;
      }
    return true;
  }

  bool is_read(const Transaction& writer) const {
    for (const Transaction& reader : history_.transactions)
      for (const Step& read : reader.steps)
        for (const Step& write : writer.steps)
          if (reader.outcome == core::Outcome::ok && !read.writes && write.writes &&
              std::ranges::count(read.values, write.values[0]) > 0)
            return true;
    return false;
  }

  const History& history_;
  check::Promise level_;
  std::vector<const Transaction*> remaining_;  // Committed, and not yet in the order.
  Values aborted_;
  std::vector<State> states_{State{}};  // Before and after each transaction of the order so far.
};

}  // namespace definitions
