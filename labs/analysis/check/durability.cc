#include "labs/analysis/check/durability.h"

#include <algorithm>

#include "labs/analysis/check/transaction.h"
#include "mechanisms/core/text.h"

namespace check {
namespace {

using core::Function;

// The writes to one key that may have taken effect. An absent key has the empty value.
class KeyWrites {
 public:
  using Indexes = std::vector<std::size_t>;
  struct Write {
    std::size_t index;
    Function function;
    std::string value;
    std::uint64_t call, end;
  };

  // In the order in which they began.
  void add(const Write& write) {
    if (write.function == Function::add || write.function == Function::append ||
        write.function == Function::insert) {
      increments_.push_back(write);
      incremented_ = std::max(incremented_, write.end);
      return;
    }
    overwrites_.push_back(write);
    earlier_overwritten_ = overwritten_;
    overwritten_ = std::max(overwritten_, write.end);
    ended_[write.value] = std::max(ended_[write.value], write.end);
  }

  // Of those that had ended by `due`.
  Indexes missed_by(const Operation& read, std::uint64_t due) const {
    Indexes missed;
    add_missed_overwrites(read, due, missed);
    if (read.siblings.empty()) {
      add_missed_elements(read, due, missed);
      add_missed_amounts(read, due, missed);
    }
    std::ranges::sort(missed);
    return missed;
  }

 private:
  // Until when something could have given the key this value.
  std::uint64_t explained_until(const std::string& value) const {
    const auto found = ended_.find(value);
    if (found == ended_.end()) return increments_.empty() ? Operation::kNever : incremented_;
    return value.empty() ? found->second : std::max(found->second, incremented_);
  }

  void add_missed_overwrites(const Operation& read, std::uint64_t due, Indexes& missed) const {
    std::uint64_t explained = explained_until(read.result.value_or(""));
    for (const std::string& sibling : read.siblings)
      explained = std::max(explained, explained_until(sibling));
    for (auto write = std::ranges::upper_bound(overwrites_, explained, {}, &Write::call);
         write != overwrites_.end() && write->call < due; ++write)
      if (write->end <= due) missed.push_back(write->index);
  }

  void add_missed_elements(const Operation& read, std::uint64_t due, Indexes& missed) const {
    const std::string all = " " + read.result.value_or("") + " ";
    for (const Write& write : increments_)
      if (write.function != Function::add && write.call > overwritten_ && write.end <= due &&
          !all.contains(write.function == Function::insert ? " " + write.value + " " : write.value))
        missed.push_back(write.index);
  }

  // The sum is known only if one overwrite is the last for certain.
  void add_missed_amounts(const Operation& read, std::uint64_t due, Indexes& missed) const {
    const Write base = overwrites_.empty() ? Write{} : overwrites_.back();
    const std::optional<double> start = number_in(base.value),
                                found = number_in(read.result.value_or(""));
    if (!start || !found || base.call < earlier_overwritten_ || base.end > due) return;
    const auto is_certain = [&](const Write& write) {
      return write.call > base.end && write.end <= due;
    };
    double least = *start, most = *start;
    for (const Write& write : increments_) {
      const std::optional<double> amount = number_in(write.value);
      if (write.function != Function::add || !amount) return;
      if (write.end < base.call || write.call > read.end) continue;
      least += is_certain(write) ? *amount : std::min(*amount, 0.0);
      most += is_certain(write) ? *amount : std::max(*amount, 0.0);
    }
    const double gap = std::clamp(*found, least, most) - *found;
    double left = std::abs(gap);
    for (auto write = increments_.rbegin(); write != increments_.rend() && left > 0; ++write)
      if (const double amount = *number_in(write->value); is_certain(*write) && amount * gap > 0) {
        missed.push_back(write->index);
        left -= std::abs(amount);
      }
  }

  static std::optional<double> number_in(const std::string& value) {
    std::int64_t number = 0;
    if (!value.empty() && !core::parse(value, number)) return std::nullopt;
    return static_cast<double>(number);
  }

  std::vector<Write> overwrites_, increments_;
  std::map<std::string, std::uint64_t> ended_{
      {"", 0}};                                      // When the last overwrite with each value did.
  std::uint64_t overwritten_ = 0, incremented_ = 0;  // The latest end of each.
  std::uint64_t earlier_overwritten_ = 0;            // Without the last overwrite to begin.
};

std::map<std::string, KeyWrites> writes_by_key(const History& history) {
  std::map<std::string, KeyWrites> keys;
  for (std::size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& o = history.operations()[i];
    if (is_read(o) || o.outcome == core::Outcome::failed || !core::is_store_function(o.function))
      continue;
    if (o.function != Function::txn) {
      keys[o.key].add({i, o.function, o.function == Function::del ? "" : o.value, o.call, o.end});
      continue;
    }
    const std::string store = o.key.ends_with('/') ? o.key : "";  // As in interfaces/audit.h.
    for (const RegisterStep& step : parse_statements(o.value))
      if (step.writes())
        keys[store + step.name].add({i, step.function(), step.value, o.call, o.end});
  }
  return keys;
}

// The loss of initial data counts as that of the first operation.
std::vector<JudgedRead> judge_with_initial_values(const History& history) {
  const History whole = history.from_empty_store();
  const std::size_t added = whole.operations().size() - history.operations().size();
  std::vector<JudgedRead> reads = find_missed_writes(whole);
  for (JudgedRead& judged : reads) {
    judged.read -= added;
    for (std::size_t& write : judged.missed) write -= std::min(write, added);
  }
  return reads;
}

}  // namespace

std::vector<JudgedRead> find_missed_writes(const History& history) {
  if (history.has_initial_values()) return judge_with_initial_values(history);
  const auto mark = history.quiescent_since();
  auto keys = writes_by_key(history);
  std::vector<JudgedRead> reads;
  for (std::size_t i = 0; i < history.operations().size(); ++i)
    if (const Operation& read = history.operations()[i];
        read.function == Function::get && read.call > mark.value_or(0) &&
        read.outcome == core::Outcome::ok && read.result_known)
      reads.push_back({i, keys[read.key].missed_by(read, mark.value_or(read.call))});
  return reads;
}

Verdict check_durability(const History& history) {
  if (!history.quiescent_since())
    return {Verdict::Answer::unknown, "the history has no `quiet` mark", 0, 0, {}};
  const std::vector<Operation>& operations = history.operations();
  for (const auto& [read, missed] : find_missed_writes(history))
    if (!missed.empty())
      return {.answer = Verdict::Answer::broken,
              .reason = format_operation(operations[missed.back()]) +
                        " was acknowledged, and is lost: " + format_operation(operations[read]),
              .prefix = operations[read].end,
              .operation = read,
              .relevant = {missed.back(), read}};
  return {};
}

}  // namespace check
