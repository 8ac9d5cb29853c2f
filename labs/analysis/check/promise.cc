#include "labs/analysis/check/promise.h"

#include <algorithm>
#include <set>

#include "labs/analysis/check/causal.h"
#include "labs/analysis/check/convergence.h"
#include "labs/analysis/check/durability.h"
#include "labs/analysis/check/isolation/isolation.h"
#include "labs/analysis/check/messages/messages.h"
#include "labs/analysis/check/object_model.h"
#include "labs/analysis/check/publication.h"
#include "labs/analysis/check/sequential.h"
#include "labs/analysis/check/session_guarantees.h"
#include "labs/analysis/check/witness.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

using Answer = Verdict::Answer;

// A checker's finding, before the witness is minimized.
struct Finding {
  Answer answer = Answer::kept;
  std::vector<std::size_t> operations;  // The operations that break it, possibly with extras.
  std::string why;                      // What is wrong with them, or why the result is unknown.
  Verdict told;  // From check_linearizable(): the operation, and the shortest prefix.
};

// Minimizing checks a part many times. Stop after this many operations in total.
constexpr std::size_t kOperationsJudged = 300'000;

std::string violation_summary(Promise guarantee) {
  switch (guarantee) {
    case Promise::read_your_writes:
      return "a process does not see its own write";
    case Promise::monotonic_reads:
      return "a process's reads go back in time";
    case Promise::monotonic_writes:
      return "a process's writes take effect out of order";
    default:
      return "a process's write is not ordered after the value it had read";
  }
}

class PromiseChecker {
 public:
  PromiseChecker(const History& history, Promise promise, Model model, const SearchLimits& limits)
      : history_(history),
        promise_(promise),
        model_(model),
        limits_(limits),
        work_(TimeBudget::Clock::now() + limits.time, limits.stop) {}

  Verdict run() {
    if (promise_ != Promise::linearizable && !has_only_simple_operations()) {
      Verdict verdict;
      verdict.answer = Answer::unknown;
      verdict.reason =
          "this guarantee covers only single reads and writes: for locks, counters, sets and "
          "transactions, check linearizable";
      return verdict;
    }
    Finding found = find(history_);
    // Even if reads cannot be matched to writes, a linearizable history keeps every promise about
    // reads.
    if (found.answer == Answer::unknown && promise_ > Promise::sequential &&
        promise_ < Promise::convergent && has_no_siblings(history_) &&
        check_linearizable(history_, model_, limits_).answer == Answer::kept)
      found = {};
    Verdict verdict;
    verdict.answer = found.answer;
    if (found.answer == Answer::unknown) verdict.reason = found.why;
    if (found.answer == Answer::broken) add_counterexample(found, verdict);
    return verdict;
  }

 private:
  bool has_only_simple_operations() const {
    return model_ != Model::mutex && model_ != Model::multi_register &&
           !has_complex_operations(history_, model_);
  }

  Finding find(const History& history) {
    switch (promise_) {
      case Promise::linearizable:
        return check_linearizability(history);
      case Promise::sequential:
        return check_sequential(history);
      case Promise::causal:
        return check_causal(history, CausalModel::convergent);
      case Promise::causal_memory:
        return check_causal(history, CausalModel::memory);
      case Promise::weak_causal:
        return check_causal(history, CausalModel::weak);
      case Promise::convergent: {
        const ConvergenceResult c = check_convergence(history, model_);
        return {
            c.answer,
            c.operations,
            c.answer == Answer::broken ? "writes have stopped, but reads still disagree" : c.reason,
            {}};
      }
      default:
        return check_session_guarantee(history);
    }
  }

  static bool has_no_siblings(const History& history) {
    return std::all_of(history.operations().begin(), history.operations().end(),
                       [](const Operation& o) { return o.siblings.empty(); });
  }

  // A single sequential copy never holds two values.
  static Finding find_sibling_read(const History& history) {
    for (std::size_t i = 0; i < history.operations().size(); ++i) {
      const Operation& o = history.operations()[i];
      if (o.outcome == core::Outcome::ok && o.siblings.size() + o.result.has_value() > 1)
        return {Answer::broken, {i}, "a single copy cannot hold two values at once", {}};
    }
    return {};
  }

  Finding check_linearizability(const History& history) {
    if (Finding found = find_sibling_read(history); found.answer == Answer::broken) return found;
    const Verdict verdict = check_linearizable(history, model_, limits_);
    Finding found{verdict.answer, {}, verdict.reason, verdict};
    if (verdict.answer != Answer::broken) return found;
    // Linearizability is local, so other keys are irrelevant.
    const auto& operations = history.operations();
    for (std::size_t i = 0; i < operations.size(); ++i)
      if (operations[i].key == operations[verdict.operation].key &&
          operations[i].call < verdict.prefix)
        found.operations.push_back(i);
    return found;
  }

  Finding check_sequential(const History& history) {
    if (Finding found = find_sibling_read(history); found.answer == Answer::broken) return found;
    SearchLimits some = limits_;
    some.time = limits_.time / 4;
    if (check_linearizable(history, model_, some).answer == Answer::kept) return {};
    if (Finding found = check_causal(history, CausalModel::convergent);
        found.answer == Answer::broken)
      return found;
    const Verdict verdict = find_sequential_order(history, model_, limits_, work_);
    Finding found{verdict.answer, {}, verdict.reason, {}};
    if (verdict.answer != Answer::broken) return found;
    found.why =
        "no order of these operations explains all results and preserves each process's order";
    for (std::size_t i = 0; i < history.operations().size(); ++i) found.operations.push_back(i);
    return found;
  }

  Finding check_causal(const History& history, CausalModel strength) {
    const Sessions sessions(history, model_);
    const CausalFinding finding = find_bad_pattern(sessions, strength, limits_, work_);
    if (!finding.operations.empty()) return {Answer::broken, finding.operations, finding.why, {}};
    if (!finding.gave_up.empty()) return {Answer::unknown, {}, "gave up: " + finding.gave_up, {}};
    const std::string& why = sessions.unclear.empty() ? sessions.joined : sessions.unclear;
    return {why.empty() ? Answer::kept : Answer::unknown, {}, why, {}};
  }

  Finding check_session_guarantee(const History& history) {
    const Sessions sessions(history, model_);
    const auto operations = find_guarantee_violation(sessions, promise_);
    if (!operations.empty()) return {Answer::broken, operations, violation_summary(promise_), {}};
    if (!sessions.unwritten.empty()) {
      const auto& u = sessions.unwritten.front();
      return {
          Answer::unknown,
          {},
          "cannot determine which write " + format_operation(history.operations()[u.operation]) +
              " saw: " +
              (u.failed ? "the only write of that value failed" : "that value was never written"),
          {}};
    }
    return {sessions.unclear.empty() ? Answer::kept : Answer::unknown, {}, sessions.unclear, {}};
  }

  void add_counterexample(const Finding& found, Verdict& verdict) {
    const bool has_parts = has_only_simple_operations();  // Whether witness.h can extract parts.
    if (promise_ == Promise::linearizable && !(limits_.smallest && has_parts) &&
        found.told.prefix > 0) {
      verdict = found.told;
      return;
    }
    std::size_t judged = 0;
    const auto over = [&] { return judged > kOperationsJudged || work_.expired(); };
    const auto breaks = [&](const History& some) {
      judged += some.operations().size() + 1;
      work_.count_steps(1);
      return find(some).answer == Answer::broken;
    };
    // Try the operations found, then all on their keys (a value read may have been written much
    // later), then everything.
    Subhistory part = subhistory_with(found.operations, false);
    if (!breaks(part.history)) part = subhistory_with(found.operations, true);
    if (!breaks(part.history)) part = full_history();
    if (limits_.smallest) part = shortest_failing_prefix(std::move(part), breaks);
    if (limits_.smallest) part = minimize_witness(std::move(part), model_, breaks, over);
    const Finding last = find(part.history);
    verdict.relevant = part.operations;
    verdict.operation = offending_operation(part, last);
    verdict.prefix = found.told.prefix;
    for (const std::size_t i : part.operations) {
      const Operation& o = history_.operations()[i];
      if (found.told.prefix == 0)
        verdict.prefix = std::max(verdict.prefix, o.end == Operation::kNever ? o.call : o.end);
    }
    constexpr std::size_t kTold = 12;
    const std::string why = last.answer == Answer::broken ? last.why : found.why;
    verdict.reason = part.operations.size() > kTold
                         ? std::to_string(part.operations.size()) + " operations together: " + why
                         : describe_history(part.history) + ": " + why;
  }

  // The last successful operation of the finding. A part that was not minimized also has operations
  // that prove nothing, and some of those never ended.
  std::size_t offending_operation(const Subhistory& part, const Finding& finding) const {
    std::optional<std::size_t> last;
    for (const std::size_t i : finding.operations)
      if (part.history.operations()[i].outcome == core::Outcome::ok)
        last = std::max(last.value_or(0), part.operations[i]);
    return last.value_or(part.operations.back());
  }

  // A long history usually shows a violation early. Finds the shortest prefix that breaks the
  // promise, within a factor of two.
  template <class Breaks>
  Subhistory shortest_failing_prefix(Subhistory part, const Breaks& breaks) const {
    constexpr std::size_t kShort = 64;
    for (std::size_t length = kShort; length < part.operations.size(); length *= 2) {
      std::vector<bool> included(part.operations.size());
      std::fill(included.begin(), included.begin() + static_cast<std::ptrdiff_t>(length), true);
      Subhistory some = make_subhistory(part.history, model_, included);
      if (!breaks(some.history)) continue;
      for (std::size_t& i : some.operations) i = part.operations[i];
      return some;
    }
    return part;
  }

  Subhistory subhistory_with(const std::vector<std::size_t>& operations, bool their_keys) const {
    const auto& all_operations = history_.operations();
    std::vector<bool> included(all_operations.size());
    std::set<std::string> keys;
    for (const std::size_t i : operations) {
      included[i] = true;
      keys.insert(all_operations[i].key);
    }
    for (std::size_t i = 0; their_keys && i < all_operations.size(); ++i)
      included[i] = keys.count(all_operations[i].key) > 0;
    return make_subhistory(history_, model_, included);
  }

  Subhistory full_history() const {
    Subhistory part{history_, {}};
    for (std::size_t i = 0; i < history_.operations().size(); ++i) part.operations.push_back(i);
    return part;
  }

  const History& history_;
  const Promise promise_;
  const Model model_;
  const SearchLimits& limits_;
  TimeBudget work_;
};

// The verdict refers to the operations and positions of the history that was given.
Verdict check_with_initial_values(const History& history, Promise promise, Model model,
                                  const SearchLimits& limits) {
  const History equivalent = history.from_empty_store();
  const std::size_t added = equivalent.operations().size() - history.operations().size();
  Verdict verdict = check_promise(equivalent, promise, model, limits);
  verdict.prefix -= std::min<std::uint64_t>(verdict.prefix, 2 * added);
  verdict.operation -= std::min(verdict.operation, added);
  std::erase_if(verdict.relevant, [&](std::size_t index) { return index < added; });
  for (std::size_t& index : verdict.relevant) index -= added;
  return verdict;
}

}  // namespace

Verdict check_promise(const History& history, Promise promise, Model model,
                      const SearchLimits& limits) {
  if (is_isolation_level(promise))
    return isolation::verdict_for_level(history, isolation::check_isolation(history), promise);
  if (is_transactional(model))
    return {
        Verdict::Answer::unknown,
        "this model supports only isolation levels: " + core::text(Promise::serializable) + ", ..",
        0,
        0,
        {}};
  if (history.has_initial_values() && promise != Promise::published && !is_message_promise(promise))
    return check_with_initial_values(history, promise, model, limits);
  if (promise == Promise::durable) return check_durability(history);
  if (promise == Promise::published) return check_publication(history);
  if (is_message_promise(promise) || has_messages(history)) {
    const MessageFinding found = check_messages(history, promise);
    Verdict verdict{found.answer, found.reason, 0, 0, found.operations};
    if (found.operations.empty()) return verdict;
    verdict.operation = found.operations.back();
    const Operation& last = history.operations()[verdict.operation];
    verdict.prefix = last.end == Operation::kNever ? last.call : last.end;
    return verdict;
  }
  return PromiseChecker(history, promise, model, limits).run();
}

std::string_view describe_promise(Promise promise) {
  switch (promise) {
    case Promise::linearizable:
      return "Every operation appears to take effect atomically on a single copy, between its "
             "start and its end.";
    case Promise::sequential:
      return "A single order of all operations explains every result and preserves each process's "
             "order. Real time is ignored.";
    case Promise::causal:
      return "No process sees an effect without its cause, and all agree on the order of "
             "conflicting writes (causal "
             "convergence).";
    case Promise::causal_memory:
      return "No process sees an effect without its cause. Each process sees the writes in one "
             "order, but two processes may "
             "disagree.";
    case Promise::weak_causal:
      return "No process sees an effect without its cause. The order of two conflicting writes may "
             "change from read to read.";
    case Promise::read_your_writes:
      return "After a write, the same process never reads an older value.";
    case Promise::monotonic_reads:
      return "A process's reads never go back in time.";
    case Promise::monotonic_writes:
      return "A process's writes take effect in the order it issued them.";
    case Promise::writes_follow_reads:
      return "A process's writes are ordered after the values it has read.";
    case Promise::convergent:
      return "Once writes stop and have had time to propagate (mark quiet), all reads return the "
             "same value.";
    case Promise::durable:
      return "Reads after a crash (mark quiet) see every write that was acknowledged before it.";
    case Promise::published:
      return "Each audited row that was written before a crash (mark quiet) is followed by its "
             "message.";
    case Promise::strict_serializable:
      return "The transactions could have run one at a time, each at some point between its start "
             "and its end.";
    case Promise::serializable:
      return "The transactions could have run one at a time, in some order. Real time is ignored.";
    case Promise::snapshot_isolation:
      return "Each transaction reads from a snapshot. If two concurrent transactions write the "
             "same key, only one commits.";
    case Promise::read_committed:
      return "No transaction reads uncommitted data.";
    case Promise::read_uncommitted:
      return "Transactions that write the same keys do so in the same order everywhere.";
    case Promise::lossless:
      return "Messages: no consumer group skips an acknowledged message.";
    case Promise::duplicate_free:
      return "Messages: no consumer group processes a message twice.";
    case Promise::ordered:
      return "Messages: an offset always refers to the same message, and sends and polls follow "
             "log order.";
    case Promise::phantom_free:
      return "Messages: no consumer receives a message that was never sent, or whose send was "
             "reported as failed.";
    case Promise::caught_up:
      return "Messages: after a quiet period (mark quiet), every group has received everything "
             "that was sent.";
  }
  return "";
}

namespace {

std::string_view promise_category(Promise promise) {
  if (promise == Promise::durable || promise == Promise::published) return "";
  return is_isolation_level(promise)   ? "isolation"
         : is_message_promise(promise) ? "messages"
                                       : "all";
}

}  // namespace

std::vector<Promise> promises_kept_by(std::string_view text) {
  std::vector<Promise> promises;
  std::vector<std::string> valid_names{"all", "isolation", "messages"};
  for (const auto name : names(Promise{})) valid_names.emplace_back(name);
  for (std::string_view rest = text;;) {
    const auto comma = rest.find(',');
    const std::string_view word = rest.substr(0, comma);
    Promise promise{};
    if (word == "all" || word == "isolation" || word == "messages") {
      for (std::size_t i = 0; i < names(Promise{}).size(); ++i)
        if (const auto each = static_cast<Promise>(i); promise_category(each) == word)
          promises.push_back(each);
    } else if (core::parse(word, promise)) {
      promises.push_back(promise);
    } else {
      const std::string near = core::closest_match(std::string(word), valid_names);
      const std::string list = strings::join(valid_names, ", ");
      throw UnknownPromise(
          "unknown guarantee `" + std::string(word) + "`; " +
          (near.empty() ? "expected one of " + list : "did you mean `" + near + "`?"));
    }
    if (comma == std::string_view::npos) break;
    rest.remove_prefix(comma + 1);
  }
  // Each once, from the strongest to the weakest.
  std::sort(promises.begin(), promises.end());
  promises.erase(std::unique(promises.begin(), promises.end()), promises.end());
  return promises;
}

std::vector<Promise> applicable_promises(const History& history) {
  if (has_messages(history)) return promises_kept_by("messages");
  return promises_kept_by(is_transactional(find_model(history).value_or(Model::kv)) ? "isolation"
                                                                                    : "all");
}

std::string format_answer(Promise promise, Verdict::Answer answer) {
  if (answer == Answer::unknown) return "unknown";
  return (answer == Answer::broken ? "not " : "") + core::text(promise);
}

}  // namespace check
