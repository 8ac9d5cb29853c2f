#include "labs/analysis/check/linearizability.h"

#include <algorithm>
#include <array>
#include <optional>
#include <set>
#include <tuple>

#include "labs/analysis/check/object_model.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

using Clock = TimeBudget::Clock;

// Which open operations have taken effect, by slot. With more concurrent clients on one key than
// slots, the result is unknown.
constexpr std::size_t kSlots = 256;
struct LinearizedSet {
  std::array<std::uint64_t, kSlots / 64> bits{};
  bool has(std::size_t slot) const { return bits[slot / 64] >> (slot % 64) & 1; }
  void add(std::size_t slot) { bits[slot / 64] |= std::uint64_t{1} << (slot % 64); }
  void remove(std::size_t slot) { bits[slot / 64] &= ~(std::uint64_t{1} << (slot % 64)); }
  auto operator<=>(const LinearizedSet&) const = default;
};

// One possible explanation of the history so far.
struct Configuration {
  State state = kAbsent;
  State written = kAbsent;  // The actual written value when `state` is kUnseen, for messages.
  LinearizedSet done;
  // How many unknown operations of each sort have taken effect; the rest: 0.
  std::vector<std::uint32_t> used;
};

// Searches one key.
class KeySearch {
 public:
  // `width`: how many configurations are followed per state. Any that reaches the end is a proof;
  // if none does, one that was dropped (see was_pruned()) might have.
  KeySearch(ValueTable& values, const std::vector<Action>& actions, const SearchLimits& limits,
            TimeBudget& work, std::size_t width)
      : values_(values), actions_(actions), limits_(limits), work_(work), width_(width) {}

  // The first end that cannot be explained, or null. Stops at `until`, where another key failed.
  const Action* run(std::uint64_t until) {
    configurations_ = {Configuration{}};
    std::vector<const Action*> ends;
    for (const Action& a : actions_)
      if (!a.forever) ends.push_back(&a);
    std::sort(ends.begin(), ends.end(),
              [](const Action* a, const Action* b) { return a->end < b->end; });
    std::size_t next_call = 0;
    for (const Action* ending : ends) {
      if (ending->end >= until) return nullptr;
      while (next_call < actions_.size() && actions_[next_call].call < ending->end)
        on_invoke(actions_[next_call++]);
      count_steps(1);
      if (gave_up_ || !on_return(*ending)) return gave_up_ ? nullptr : ending;
    }
    return nullptr;
  }

  bool gave_up() const { return gave_up_; }
  bool was_pruned() const { return narrowed_; }
  const std::string& give_up_reason() const { return why_; }
  // The states that were possible before the end that failed.
  std::vector<State> possible_states() const {
    std::set<State> states;
    for (const auto& c : configurations_) states.insert(c.state == kUnseen ? c.written : c.state);
    return {states.begin(), states.end()};
  }
  const std::vector<const Action*>& open_actions() const { return open_; }

 private:
  void give_up(std::string why) {
    if (!gave_up_) why_ = std::move(why);
    gave_up_ = true;
  }

  void count_steps(std::size_t steps) {
    work_.count_steps(steps);
    if (work_.expired()) give_up("time limit reached");
  }

  // The memory for one configuration: in `visited_`, and in the waiting or ready list.
  static std::size_t configuration_bytes(const Configuration& c) {
    constexpr std::size_t kNode = 192;  // A map node, including allocator overhead.
    return kNode + sizeof(Configuration) + 2 * sizeof(std::uint32_t) * c.used.size();
  }

  void clear_visited() {
    visited_.clear();
    count_ = 0;
    bytes_ = 0;
  }

  void on_invoke(const Action& a) {
    if (a.forever) {
      // Identical operations are interchangeable.
      const auto [it, fresh] =
          sorts_.emplace(std::tuple{a.kind, a.value, a.expected}, unknown_.size());
      if (fresh) unknown_.push_back({&a, 0});
      ++unknown_[it->second].begun;
      return;
    }
    std::size_t slot = 0;
    while (slot < slots_.size() && slots_[slot] != nullptr) ++slot;
    if (slot == kSlots) return give_up("more than 256 operations are open at once on one key");
    if (slot == slots_.size()) slots_.push_back(nullptr);
    slots_[slot] = &a;
    open_.push_back(&a);
    if (a.is_read_only())
      for (auto& c : configurations_) linearize_reads(c);
  }

  // A read that matches the state can be linearized at once: it changes nothing, so no order is
  // lost. The exception is the first read of one of several registers, which reveals its initial
  // value.
  void linearize_reads(Configuration& c) {
    for (std::size_t slot = 0; slot < slots_.size(); ++slot)
      if (slots_[slot] != nullptr && slots_[slot]->is_read_only() && !c.done.has(slot)) {
        State state = c.state;
        if (apply_action(values_, *slots_[slot], state) && state == c.state) c.done.add(slot);
      }
  }

  // `ending` must have taken effect by now. Tries every order of other operations before it.
  bool on_return(const Action& ending) {
    const auto slot =
        static_cast<std::size_t>(std::find(slots_.begin(), slots_.end(), &ending) - slots_.begin());
    std::vector<Configuration> ready;
    // A narrow search uses unknown operations only if it finds no way without them, since they can
    // still happen later.
    for (bool unknown : {false, true}) {
      if (!unknown && width_ == limits_.configurations) continue;
      if (!ready.empty()) break;
      clear_visited();
      std::vector<Configuration> todo = configurations_;
      while (!todo.empty() && !gave_up_) {
        Configuration c = std::move(todo.back());
        todo.pop_back();
        if (c.done.has(slot)) ready.push_back(std::move(c));
        else expand_configuration(c, todo, unknown);
      }
    }
    if (gave_up_) return true;
    // Merge configurations that differ only in the ended operation, or where one dominates the
    // other.
    clear_visited();
    std::vector<Configuration> next;
    configuration_bytes_ = 0;
    for (auto& c : ready) {
      c.done.remove(slot);
      if (insert_if_undominated(c)) {
        configuration_bytes_ += configuration_bytes(c);
        next.push_back(std::move(c));
      }
      if (gave_up_) return true;
    }
    if (next.empty()) return false;
    slots_[slot] = nullptr;
    std::erase(open_, &ending);
    configurations_ = std::move(next);
    return true;
  }

  void expand_configuration(const Configuration& c, std::vector<Configuration>& todo,
                            bool unknown) {
    for (std::size_t slot = 0; slot < slots_.size(); ++slot) {
      if (slots_[slot] == nullptr || c.done.has(slot)) continue;
      State state = c.state;
      if (!apply_metered(*slots_[slot], state)) continue;
      if (gave_up_) return;
      Configuration next = c;
      next.state = state;
      next.written = state_written_by(*slots_[slot], c);
      next.done.add(slot);
      linearize_reads(next);
      if (insert_if_undominated(next)) todo.push_back(std::move(next));
    }
    if (!unknown) narrowed_ = narrowed_ || !unknown_.empty();
    for (std::size_t u = 0; unknown && u < unknown_.size(); ++u) {
      const Action& action = *unknown_[u].action;
      if (u < c.used.size() && c.used[u] == unknown_[u].begun) continue;
      State state = c.state;
      // An operation that changes nothing is better saved for later.
      if (!apply_metered(action, state) || state == c.state) continue;
      if (gave_up_) return;
      Configuration next = c;
      next.state = state;
      next.written = state_written_by(action, c);
      if (next.used.size() <= u) next.used.resize(u + 1);
      ++next.used[u];
      linearize_reads(next);
      if (insert_if_undominated(next)) todo.push_back(std::move(next));
    }
  }

  // An append may create a long string.
  bool apply_metered(const Action& a, State& state) {
    const std::size_t before = values_.bytes();
    const bool can = apply_action(values_, a, state);
    count_steps(1 + (a.kind == Action::Kind::append ? values_.text(state).size() : 0) / 64 +
                (values_.bytes() - before) / 64);
    return can;
  }

  static bool all_counts_at_most(const std::vector<std::uint32_t>& a,
                                 const std::vector<std::uint32_t>& b) {
    for (std::size_t u = 0; u < a.size(); ++u)
      if (a[u] > (u < b.size() ? b[u] : 0)) return false;
    return true;
  }

  static State state_written_by(const Action& a, const Configuration& before) {
    if (a.is_read_only()) return before.written;
    return a.kind == Action::Kind::put || a.kind == Action::Kind::cas ? a.value : kUnseen;
  }

  // Keeps it unless a dominating configuration is known: the same state, the same operations done,
  // and no additional unknown operations used.
  bool insert_if_undominated(const Configuration& c) {
    auto& same = visited_[{c.state, c.done}];
    count_steps(4 + same.size() * (1 + c.used.size() / 16));
    for (const auto& used : same)
      if (all_counts_at_most(used, c.used)) return false;
    std::erase_if(same, [&](const auto& used) { return all_counts_at_most(c.used, used); });
    if (same.size() >= width_) {
      narrowed_ = true;
      return false;
    }
    same.push_back(c.used);
    if (++count_ > limits_.configurations)
      give_up("more than " + std::to_string(limits_.configurations) + " configurations to explore");
    bytes_ += configuration_bytes(c);
    if (bytes_ + configuration_bytes_ + values_.bytes() > limits_.bytes)
      give_up("the search needs more than " + std::to_string(limits_.bytes >> 20) + " MiB");
    return true;
  }

  ValueTable& values_;
  const std::vector<Action>& actions_;
  const SearchLimits& limits_;
  TimeBudget& work_;
  const std::size_t width_;
  bool narrowed_ = false;
  std::vector<Configuration> configurations_;
  std::vector<const Action*> slots_;  // Open operations; null: a free slot.
  std::vector<const Action*> open_;   // The same, in start order.
  struct UnknownOpClass {
    const Action* action;
    std::uint32_t begun;  // How many may take effect.
  };
  std::vector<UnknownOpClass> unknown_;
  std::map<std::tuple<Action::Kind, State, State>, std::size_t> sorts_;
  std::map<std::pair<State, LinearizedSet>, std::vector<std::vector<std::uint32_t>>> visited_;
  std::size_t count_ = 0;
  std::size_t bytes_ = 0;                // Approximate size of what was kept since clear_visited(),
  std::size_t configuration_bytes_ = 0;  // and of `configurations_`.
  bool gave_up_ = false;
  std::string why_;
};

std::string format_states(const ValueTable& values, const std::vector<State>& states,
                          const char* absent) {
  std::string text;
  constexpr std::size_t kShown = 5;
  for (std::size_t i = 0; i < std::min(states.size(), kShown); ++i)
    text += (i == 0 ? "" : ", ") + (states[i] == kAbsent   ? absent
                                    : states[i] == kUnseen ? values.text(kUnseen)
                                                           : core::text(values.text(states[i])));
  if (states.size() > kShown) text += ", and " + std::to_string(states.size() - kShown) + " more";
  return text;
}

Verdict make_violation(const History& history, Model model, const ValueTable& values,
                       const KeySearch& search, const Action& ending) {
  Verdict verdict;
  verdict.answer = Verdict::Answer::broken;
  verdict.prefix = ending.end;
  verdict.operation = ending.operation;
  verdict.reason =
      format_operation(history.operations()[ending.operation]) +
      " cannot be linearized: before it ended, " +
      (model == Model::mutex ? "the lock" : "the value") + " could only be " +
      format_states(values, search.possible_states(), model == Model::mutex ? "free" : "nothing");
  std::string others;
  for (const Action* a : search.open_actions()) {
    verdict.relevant.push_back(a->operation);
    if (a != &ending)
      others += (others.empty() ? "" : "; ") + format_operation(history.operations()[a->operation]);
  }
  if (!others.empty()) verdict.reason += ". Concurrent with it: " + others;
  return verdict;
}

// Checks every key, or stops at the earliest violation.
Verdict check_all_keys(const History& history, Model model, const SearchLimits& limits,
                       Clock::time_point deadline) {
  ValueTable values;
  TimeBudget work(deadline, limits.stop);
  Verdict worst, given_up;
  const auto by_key = actions_by_key(history, model, values, work);
  if (values.bytes() > limits.bytes) {
    given_up.answer = Verdict::Answer::unknown;
    given_up.reason =
        "gave up: the values alone need more than " + std::to_string(limits.bytes >> 20) + " MiB";
    return given_up;
  }
  std::uint64_t until = Operation::kNever;
  for (const auto& [key, actions] : by_key) {
    if (work.expired()) {
      if (given_up.reason.empty())
        given_up.reason =
            "gave up before key " + core::text(key.substr(0, 40)) + ": time limit reached";
      given_up.answer = Verdict::Answer::unknown;
      break;
    }
    const std::vector<State> observed = observed_values(actions);
    values.set_observed(observed, unobserved_values_matter(actions));
    work.count_steps(values.count() / 16 + observed.size());
    // Most histories are linearizable, and a narrow search shows that quickly, however many
    // outcomes are unknown.
    constexpr std::size_t kNarrow = 4;
    std::optional<KeySearch> search;
    search.emplace(values, actions, limits, work, kNarrow);
    const Action* ending = search->run(until);
    if (search->was_pruned() && (ending != nullptr || search->gave_up()) && !work.expired()) {
      search.emplace(values, actions, limits, work, limits.configurations);
      ending = search->run(until);
    }
    if (search->gave_up()) {
      given_up.answer = Verdict::Answer::unknown;
      given_up.reason =
          "gave up on key " + core::text(key.substr(0, 40)) + ": " + search->give_up_reason();
    } else if (ending != nullptr) {
      until = ending->end;
      worst = make_violation(history, model, values, *search, *ending);
    }
  }
  return worst.answer == Verdict::Answer::broken ? worst : given_up;
}

// Whether an operation that failed later was open at that point, when it could still have taken
// effect.
bool has_later_failure(const History& history, std::uint64_t position) {
  return std::any_of(history.operations().begin(), history.operations().end(),
                     [&](const Operation& o) {
                       return o.outcome == core::Outcome::failed && o.call < position &&
                              o.end > position && o.end != Operation::kNever;
                     });
}

}  // namespace

Verdict check_linearizable(const History& history, Model model, const SearchLimits& limits) {
  const auto deadline = Clock::now() + limits.time;
  Verdict verdict = check_all_keys(history, model, limits, deadline);
  if (verdict.answer != Verdict::Answer::broken || !has_later_failure(history, verdict.prefix))
    return verdict;
  // The search used knowledge of later events, so the shortest prefix that is invalid on its own
  // may be longer. Any extension of an invalid prefix is invalid, so binary search finds it.
  std::uint64_t low = verdict.prefix, high = history.event_count();
  while (low < high) {
    const std::uint64_t middle = low + (high - low) / 2;
    const auto answer =
        check_all_keys(history.prefix_until(middle), model, limits, deadline).answer;
    if (answer == Verdict::Answer::unknown) return verdict;
    if (answer == Verdict::Answer::kept) low = middle + 1;
    else high = middle;
  }
  verdict = check_all_keys(history.prefix_until(low), model, limits, deadline);
  if (verdict.prefix == low) return verdict;
  for (const Operation& o : history.operations())
    if (o.end == low)
      verdict.reason += ". The violation is certain from the end of " + format_operation(o);
  verdict.prefix = low;
  return verdict;
}

}  // namespace check
