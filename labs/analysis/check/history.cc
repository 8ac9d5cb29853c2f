#include "labs/analysis/check/history.h"

#include "mechanisms/core/text.h"

namespace check {

// In place of an index: no checker has a model of an endpoint or of a search.
constexpr std::size_t kLeftOut = ~std::size_t{0};

void History::begin(const core::Invocation& i, std::uint64_t line) {
  if (i.function == core::Function::call || core::is_search(i.function)) {
    open_.emplace(i.id, kLeftOut);
    return;
  }
  if (const auto open = busy_.find(i.process); has_gaps && open != busy_.end()) {
    open_.erase(open->second);
    busy_.erase(open);
  }
  if (!busy_.emplace(i.process, i.id).second)
    throw BadHistory("process " + std::to_string(i.process) +
                     " begins an operation while another is open");
  if (!open_.emplace(i.id, operations_.size()).second)
    throw BadHistory("operation " + std::to_string(i.id) + " begins twice");
  initial_.insert(i.initial.begin(), i.initial.end());
  Operation operation;
  operation.id = i.id;
  operation.process = i.process;
  operation.function = i.function;
  operation.key = i.key;
  operation.value = i.value;
  operation.expected = i.expected;
  operation.call = ++position_;
  operation.line = line;
  operations_.push_back(std::move(operation));
}

void History::end(const core::Completion& c, bool result_known) {
  const auto it = open_.find(c.id);
  if (it == open_.end() && has_gaps) return;
  if (it == open_.end())
    throw BadHistory("operation " + std::to_string(c.id) + " ends but never began");
  if (it->second == kLeftOut) {
    open_.erase(it);
    return;
  }
  Operation& operation = operations_[it->second];
  operation.outcome = c.outcome;
  // A failure's value is the reason why it was refused, so it says nothing about the key.
  const bool refused = c.outcome == core::Outcome::failed && c.value;
  if (!refused) operation.result = c.value;
  operation.siblings = c.siblings;
  operation.version = c.version;
  operation.result_known = result_known && !refused;
  ++position_;
  // With an unknown outcome the process learned nothing, so the operation stays open forever.
  if (c.outcome != core::Outcome::unknown) operation.end = position_;
  busy_.erase(operation.process);
  open_.erase(it);
}

History History::prefix_until(std::uint64_t position) const {
  History cut;
  cut.empty_is_absent = empty_is_absent;
  cut.initial_ = initial_;
  cut.position_ = position;
  if (quiet_ && *quiet_ <= position) cut.quiet_ = quiet_;
  for (const Operation& operation : operations_) {
    if (operation.call > position) break;
    cut.operations_.push_back(operation);
    if (operation.end == Operation::kNever || operation.end <= position) continue;
    Operation& open = cut.operations_.back();
    open.end = Operation::kNever;
    open.outcome = core::Outcome::unknown;
    open.result.reset();
    open.result_known = true;
    open.siblings.clear();
    open.version.clear();
  }
  return cut;
}

// A put by another process could be ordered late by a weak model, and a stale read of the initial
// value would pass. So a put is added only where an operation depends on that value.
History History::from_empty_store() const {
  std::map<std::string, std::string> written;
  for (const Operation& operation : operations_) {
    if (operation.function == core::Function::txn) {
      written = initial_;
      break;
    }
    const bool is_plain = is_read(operation) || core::is_overwrite(operation.function);
    const auto initial = initial_.find(operation.key);
    if (initial == initial_.end()) continue;
    const bool is_missing =
        is_read(operation) && operation.outcome == core::Outcome::ok && !operation.result;
    if (!is_plain || is_missing || operation.value == initial->second) written.insert(*initial);
  }
  History result;
  result.empty_is_absent = empty_is_absent;
  for (const auto& [key, value] : written) {
    const std::uint64_t id = ~std::uint64_t{0} - result.operations_.size();
    result.begin({.id = id,
                  .process = 0,
                  .function = core::Function::put,
                  .key = key,
                  .value = value,
                  .expected = ""});
    result.end({.id = id, .outcome = core::Outcome::ok});
  }
  const std::uint64_t shift = result.position_;
  for (Operation operation : operations_) {
    operation.call += shift;
    if (operation.end != Operation::kNever) operation.end += shift;
    const auto initial = initial_.find(operation.key);
    if (initial != initial_.end() && !written.contains(operation.key) &&
        operation.result == initial->second)
      operation.result.reset();
    result.operations_.push_back(std::move(operation));
  }
  result.position_ += position_;
  if (quiet_) result.quiet_ = *quiet_ + shift;
  return result;
}

std::string format_operation(const Operation& o) {
  std::string text = core::text(o.function) + (o.key.empty() ? "" : " " + o.key);
  const bool compares = !o.expected.empty() && o.function != core::Function::poll &&
                        o.function != core::Function::put;
  if (compares) text += " from " + core::text(o.expected);
  if (o.function == core::Function::txn) text += " " + (o.result ? *o.result : o.value);
  else if (!o.value.empty()) text += (compares ? " to " : " ") + core::text(o.value);
  if (o.outcome == core::Outcome::ok && is_read(o)) {
    text += " -> " + (o.result ? core::text(*o.result) : o.result_known ? "nothing" : "anything");
    for (const auto& sibling : o.siblings) text += " and " + core::text(sibling);
  }
  if (o.outcome == core::Outcome::failed) text += " (failed)";
  if (o.outcome == core::Outcome::unknown) text += " (unknown)";
  return text + " by process " + std::to_string(o.process);
}

bool is_quiet_mark(std::string_view command) {
  constexpr std::string_view kMark = "mark quiet";
  return command.starts_with(kMark) &&
         (command.size() == kMark.size() || command[kMark.size()] == ' ');
}

bool is_read(const Operation& o) { return core::is_read(o.function); }

}  // namespace check
