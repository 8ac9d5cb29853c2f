#include "labs/analysis/check/sequential.h"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <unordered_set>

namespace check {
namespace {

using Kind = Action::Kind;

// One process's actions, in order. The last one's outcome may be unknown.
struct ProcessCursor {
  std::vector<const Action*> actions;
  std::size_t next = 0;
  bool done() const { return next == actions.size() || actions[next]->forever; }
};

struct StateHash {
  std::size_t operator()(const std::vector<std::uint32_t>& values) const {
    std::uint64_t hash = values.size();
    for (const std::uint32_t x : values) {
      hash = (hash ^ x) * 0xff51afd7ed558ccdULL;
      hash ^= hash >> 32;
    }
    return hash;
  }
};

class InterleavingSearch {
 public:
  InterleavingSearch(const History& history, Model model, const SearchLimits& limits,
                     TimeBudget& work)
      : limits_(limits), work_(work) {
    by_key_ = actions_by_key(history, model, values_, work);
    std::vector<State> observed;
    std::vector<std::pair<const Action*, std::uint64_t>> entries;
    for (const auto& [key, actions] : by_key_) {
      for (const State s : observed_values(actions)) observed.push_back(s);
      for (const Action& a : actions)
        entries.emplace_back(&a, history.operations()[a.operation].process);
      for (const Action& a : actions) key_of_[&a] = static_cast<std::uint32_t>(states_.size());
      states_.push_back(kAbsent);
      appended_.push_back(std::any_of(actions.begin(), actions.end(),
                                      [](const Action& a) { return a.kind == Kind::append; }));
    }
    std::sort(observed.begin(), observed.end());
    observed.erase(std::unique(observed.begin(), observed.end()), observed.end());
    // Only linearizable() accepts histories in which they matter.
    values_.set_observed(observed, false);
    std::sort(entries.begin(), entries.end(),
              [](const auto& a, const auto& b) { return a.first->call < b.first->call; });
    std::map<std::uint64_t, std::size_t> lines;
    for (const auto& [a, process] : entries) {
      const auto [line, fresh] = lines.emplace(process, lines_.size());
      if (fresh) lines_.emplace_back();
      lines_[line->second].actions.push_back(a);
      if (a->forever) lines.erase(line);
      adjust_remaining_counts(*a, 1);
    }
  }

  Verdict run() {
    Verdict verdict;
    apply_matching_reads();
    frames_.push_back({enabled_processes(), 0, trail_.size()});
    while (!frames_.empty()) {
      if (std::all_of(lines_.begin(), lines_.end(),
                      [](const ProcessCursor& line) { return line.done(); }))
        return verdict;
      work_.count_steps(lines_.size());
      if (work_.expired()) return unknown_verdict("time limit reached");
      Frame& frame = frames_.back();
      backtrack_to(frame.trail);
      if (frame.next == frame.choices.size()) {
        if (frame.choices.size() > 1 && !mark_visited())
          return unknown_verdict("more than " + std::to_string(limits_.configurations) +
                                 " configurations to explore");
        frames_.pop_back();
        continue;
      }
      advance_process(frame.choices[frame.next++]);
      apply_matching_reads();
      if (dead_.count(current_state()) > 0) continue;
      frames_.push_back({enabled_processes(), 0, trail_.size()});
    }
    verdict.answer = Verdict::Answer::broken;
    return verdict;
  }

 private:
  struct Frame {
    std::vector<std::size_t> choices;  // Lines whose next action is a write.
    std::size_t next = 0;
    std::size_t trail = 0;  // The trail length when it began.
  };
  struct Step {
    std::size_t line = 0;
    State before = kAbsent;
  };

  static Verdict unknown_verdict(const std::string& why) {
    Verdict verdict;
    verdict.answer = Verdict::Answer::unknown;
    verdict.reason = "gave up searching for an order: " + why;
    return verdict;
  }

  static std::uint64_t pack_key_state(std::uint32_t key, State state) {
    return std::uint64_t{key} << 32 | state;
  }

  // Counts the remaining readers and writers of each state of a key.
  void adjust_remaining_counts(const Action& a, int by) {
    const std::uint32_t key = key_of_.at(&a);
    if (a.kind == Kind::get) wanted_[pack_key_state(key, a.value)] += by;
    if (a.kind == Kind::not_del) wanted_[pack_key_state(key, kAbsent)] += by;
    if (a.kind == Kind::cas && !a.forever) wanted_[pack_key_state(key, a.expected)] += by;
    if (a.kind == Kind::put || a.kind == Kind::cas)
      made_[pack_key_state(key, values_.state_after_write(a.value))] += by;
    if (a.kind == Kind::del) made_[pack_key_state(key, kAbsent)] += by;
  }

  bool can_apply(const Action& a, State& state) {
    const std::uint32_t key = key_of_.at(&a);
    const State before = state = states_[key];
    if (!apply_action(values_, a, state)) return false;
    if (state == before || appended_[key]) return true;
    const auto wanted = wanted_.find(pack_key_state(key, before));
    const int own_effect = a.kind == Kind::cas && !a.forever && a.expected == before ? 1 : 0;
    if (wanted == wanted_.end() || wanted->second - own_effect == 0) return true;
    // A pending read needs the value that this replaces, so it must be written again.
    const auto made = made_.find(pack_key_state(key, before));
    return made != made_.end() && made->second > 0;
  }

  std::vector<std::size_t> enabled_processes() {
    std::vector<std::size_t> enabled;
    State ignored = kAbsent;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      const ProcessCursor& line = lines_[i];
      if (line.next < line.actions.size() && !line.actions[line.next]->is_read_only() &&
          can_apply(*line.actions[line.next], ignored))
        enabled.push_back(i);
    }
    // Most systems stay close to real-time order; unknown operations are best left for later.
    std::sort(enabled.begin(), enabled.end(), [&](std::size_t a, std::size_t b) {
      const Action &x = *lines_[a].actions[lines_[a].next], &y = *lines_[b].actions[lines_[b].next];
      return x.forever != y.forever ? y.forever : x.end != y.end ? x.end < y.end : x.call < y.call;
    });
    return enabled;
  }

  void advance_process(std::size_t i) {
    const Action& a = *lines_[i].actions[lines_[i].next];
    State& state = states_[key_of_.at(&a)];
    trail_.push_back({i, state});
    apply_action(values_, a, state);
    adjust_remaining_counts(a, -1);
    ++lines_[i].next;
  }

  // A read changes nothing, so taking it as early as possible loses no order.
  void apply_matching_reads() {
    for (std::size_t i = 0; i < lines_.size(); ++i)
      for (ProcessCursor& line = lines_[i]; !line.done() && line.actions[line.next]->is_read_only();
           advance_process(i)) {
        State state = states_[key_of_.at(line.actions[line.next])];
        if (!apply_action(values_, *line.actions[line.next], state)) break;
      }
  }

  void backtrack_to(std::size_t until) {
    for (; trail_.size() > until; trail_.pop_back()) {
      ProcessCursor& line = lines_[trail_.back().line];
      const Action& a = *line.actions[--line.next];
      states_[key_of_.at(&a)] = trail_.back().before;
      adjust_remaining_counts(a, 1);
    }
  }

  std::vector<std::uint32_t> current_state() const {
    std::vector<std::uint32_t> state(states_.begin(), states_.end());
    for (const ProcessCursor& line : lines_) state.push_back(static_cast<std::uint32_t>(line.next));
    return state;
  }

  bool mark_visited() {
    dead_.insert(current_state());
    const std::size_t bytes =
        dead_.size() * (64 + sizeof(std::uint32_t) * (states_.size() + lines_.size()));
    return dead_.size() <= limits_.configurations && bytes + values_.bytes() <= limits_.bytes;
  }

  const SearchLimits& limits_;
  TimeBudget& work_;
  ValueTable values_;
  std::map<std::string, std::vector<Action>> by_key_;
  std::unordered_map<const Action*, std::uint32_t> key_of_;  // Never iterated, like those below.
  std::unordered_map<std::uint64_t, int> wanted_, made_;
  std::vector<State> states_;  // By key.
  std::vector<bool> appended_;
  std::vector<ProcessCursor> lines_;
  std::vector<Step> trail_;
  std::vector<Frame> frames_;
  std::unordered_set<std::vector<std::uint32_t>, StateHash> dead_;
};

}  // namespace

Verdict find_sequential_order(const History& history, Model model, const SearchLimits& limits,
                              TimeBudget& work) {
  return InterleavingSearch(history, model, limits, work).run();
}

}  // namespace check
