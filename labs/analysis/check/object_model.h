// The objects that clients use, reduced to what a search needs: values are numbers, an operation is
// a small struct, and applying one takes a few comparisons.
#pragma once
#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/analysis/check/linearizability.h"
#include "labs/analysis/check/transaction.h"

namespace check {

// A state of one key's object. 0: absent, or never set.
using State = std::uint32_t;
inline constexpr State kAbsent = 0;

// Represents every value that is not a prefix of any observed value of the key. Such values are
// indistinguishable: no read returned one, no cas compared with one, and appending to one yields
// another. Merging them into one state keeps the search small when many appends are open.
inline constexpr State kUnseen = 1;

// Detects when the time limit is reached. Reads the clock only after a certain amount of work.
class TimeBudget {
 public:
  using Clock = std::chrono::steady_clock;
  explicit TimeBudget(Clock::time_point deadline, const std::atomic<bool>* stop = nullptr)
      : deadline_(deadline), stop_(stop) {}

  void count_steps(std::size_t steps) {
    if ((steps_ += steps) < kBetween) return;
    steps_ = 0;
    over_ = over_ || Clock::now() > deadline_ ||
            (stop_ != nullptr && stop_->load(std::memory_order_relaxed));
  }
  bool expired() const { return over_; }

 private:
  static constexpr std::size_t kBetween = 4096;
  Clock::time_point deadline_;
  const std::atomic<bool>* stop_;
  std::size_t steps_ = 0;
  bool over_ = false;
};

// Maps values, and the states they produce, to numbers.
class ValueTable {
 public:
  State intern(const std::string& value);
  const std::string& text(State state) const { return texts_[state]; }

  std::size_t count() const { return texts_.size(); }
  // Approximate memory use.
  std::size_t bytes() const { return bytes_; }

  // Sets the observed values for the keys to be searched next. `all_matter`: unobserved values
  // still make a difference, as with a counter that is added to.
  void set_observed(const std::vector<State>& observed, bool all_matter);
  // The state that a write of this value makes.
  State state_after_write(State value);
  State state_after_append(State state, State value);
  // For a counter; nullopt if either is not a number.
  std::optional<State> state_after_add(State state, State value);
  State state_after_insert(State state, State value);

  State intern(const Transaction& transaction);
  const Transaction& transaction(State which) const { return transactions_.at(which); }
  // Applies the transaction to the registers that `state` represents, if its reads match; returns
  // whether they did. Set `keys_begin_nil` first.
  bool apply_transaction(State transaction, State& state);

 private:
  bool is_observed_prefix(std::string_view text) const;

  std::size_t bytes_ = 0;
  std::deque<std::string> texts_{"", "an unobserved value"};
  std::unordered_map<std::string, State> numbers_;  // Never iterated.
  std::vector<std::string_view> observed_;          // Sorted; for the current key.
  bool all_matter_ = false;
  std::vector<State> written_;  // By value; ~0: not computed yet.
  std::map<std::pair<State, State>, State> appended_;
  std::map<State, Transaction> transactions_;
  // The registers that a state represents; absent: none are known.
  std::map<State, Registers> registers_;
  std::map<std::pair<State, State>, std::optional<State>> transacted_;

 public:
  bool keys_begin_nil = false;
};

// One operation of one key.
struct Action {
  enum class Kind : std::uint8_t { get, put, append, cas, del, not_cas, not_del, add, insert, txn };
  Kind kind{};
  bool any_result = false;  // A get or add whose result is unknown.
  bool forever = false;     // Its outcome is unknown, so it has no end.
  bool only_reads = false;  // txn: writes nothing.
  // put, append, cas, add, insert: written. get: what was returned. txn: which transaction.
  State value = kAbsent;
  State expected = kAbsent;  // cas, not_cas: the expected value. create: kAbsent. add: the sum.
  std::uint64_t call = 0, end = 0;
  std::size_t operation = 0;

  // Read-only: since it leaves the state unchanged, it can be linearized as early as possible.
  bool is_read_only() const {
    return kind == Kind::get || kind == Kind::not_cas || kind == Kind::not_del || only_reads;
  }
};

// Applies the action if the state is consistent with its result; returns whether it is.
inline bool apply_action(ValueTable& values, const Action& a, State& state) {
  switch (a.kind) {
    case Action::Kind::get:
      return a.any_result || state == a.value;
    case Action::Kind::put:
      state = values.state_after_write(a.value);
      return true;
    case Action::Kind::append:
      state = values.state_after_append(state, a.value);
      return true;
    case Action::Kind::cas:
      if (state != a.expected) return false;
      state = values.state_after_write(a.value);
      return true;
    case Action::Kind::del:
      if (state == kAbsent) return false;
      state = kAbsent;
      return true;
    case Action::Kind::not_cas:
      return state != a.expected;
    case Action::Kind::not_del:
      return state == kAbsent;
    case Action::Kind::add: {
      const auto sum = values.state_after_add(state, a.value);
      if (!sum || (!a.any_result && *sum != a.expected)) return false;
      state = *sum;
      return true;
    }
    case Action::Kind::insert:
      state = values.state_after_insert(state, a.value);
      return true;
    case Action::Kind::txn:
      return values.apply_transaction(a.value, state);
  }
  return false;
}

// Throws BadHistory if the model does not support the operation.
Action::Kind action_kind(const Operation& operation, Model model);

// A key's observed values: what reads returned, and what each cas compared with.
std::vector<State> observed_values(const std::vector<Action>& actions);

// Whether unobserved values matter: see Values::set_observed().
bool unobserved_values_matter(const std::vector<Action>& actions);

// Whether this kv history has operations that only linearizable() supports: adds, inserts and
// transactions. Keys that a transaction touches together are checked together.
bool has_complex_operations(const History& history, Model model);

// The history's actions by key, in start order, omitting those that cannot matter.
std::map<std::string, std::vector<Action>> actions_by_key(const History& history, Model model,
                                                          ValueTable& values, TimeBudget& work);

// In the order of Model.
const std::vector<std::string>& model_names();

}  // namespace check
