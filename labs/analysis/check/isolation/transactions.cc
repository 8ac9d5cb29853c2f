#include "labs/analysis/check/isolation/transactions.h"

#include <algorithm>
#include <map>
#include <utility>

namespace isolation {
namespace {

using check::Edn;
using Op = Access::Op;

bool is_scalar(const Edn& value) {
  return value.kind != Edn::Kind::list && value.kind != Edn::Kind::map;
}

// Our own databases identify versions by writer, since two may write the same value: {:by 17 :is
// "90"}.
const Edn* version_of(const Edn& value) {
  const Edn* const writer = value.kind == Edn::Kind::map ? value.find("by") : nullptr;
  return writer != nullptr && is_scalar(*writer) ? writer : nullptr;
}

bool is_step(const Edn& step) {
  Op does = Op::read;
  if (step.kind != Edn::Kind::list || step.items.size() != 3) return false;
  const Edn& value = step.items[2];
  if (is_scan(step) ? value.kind != Edn::Kind::list && value.kind != Edn::Kind::nil
                    : !parse_access_op(step.items[0].text, does))
    return false;
  if (!is_scalar(step.items[1])) return false;
  if (value.kind == Edn::Kind::map) return does != Op::append && version_of(value) != nullptr;
  if (value.kind == Edn::Kind::list)
    return does == Op::read && std::all_of(value.items.begin(), value.items.end(),
                                           [](const Edn& edn) { return is_scalar(edn); });
  return true;
}

}  // namespace

bool parse_access_op(const std::string& word, Op& does) {
  if (word == "r" || word == "read") does = Op::read;
  else if (word == "w" || word == "write") does = Op::write;
  else if (word == "append") does = Op::append;
  else return false;
  return true;
}

bool is_scan(const Edn& step) {
  return step.kind == Edn::Kind::list && step.items.size() == 3 && step.items[0].text == "scan";
}

void validate_step_syntax(const Edn& transaction, std::uint64_t line) {
  if (transaction.kind != Edn::Kind::list ||
      !std::all_of(transaction.items.begin(), transaction.items.end(), is_step))
    check::throw_bad_line(line, "expected a transaction such as [[:read :x nil] [:write :y 2]]");
}

Observations::Observations(const check::History& history) {
  const auto& operations = history.operations();
  for (std::size_t i = 0; i < operations.size(); ++i) add(operations[i], i);
  if (!scans_.empty()) add_absent_reads();
}

// A scan has read, as absent, every key of the history that it covers and did not find.
void Observations::add_absent_reads() {
  std::size_t work = 2'000'000;  // Cycles may be missed beyond, none is made up.
  const std::map<std::string, std::uint32_t> sorted(numbers_.begin(), numbers_.end());
  // From the last, so that the places of the others stay as they are.
  for (auto scan = scans_.rbegin(); scan != scans_.rend(); ++scan) {
    auto& accesses = transactions_[scan->transaction].accesses;
    std::vector<Access> missed;
    std::size_t covered = 0;
    for (auto it = sorted.lower_bound(scan->prefix);
         it != sorted.end() && it->first.starts_with(scan->prefix); ++it, ++covered)
      if (!scan->found.contains(it->first)) missed.push_back({Op::read, it->second, {}, true});
    // Each access is later compared with the others of its transaction.
    const std::size_t cost =
        covered + accesses.size() + missed.size() * (missed.size() + accesses.size()) / 100;
    if (cost > work) return void(scans_left_out_ = true);
    work -= cost;
    accesses.insert(accesses.begin() + static_cast<std::ptrdiff_t>(scan->place), missed.begin(),
                    missed.end());
  }
}

void Observations::add(const check::Operation& o, std::size_t index) {
  if (o.function != core::Function::txn)
    throw check::BadHistory(
        (o.line == 0 ? "" : "line " + std::to_string(o.line) + ": ") +
        check::quote_for_error(core::name_of(o.function)) +
        " is not a transaction: isolation checks need a history whose operations are all `txn`");
  const bool committed = o.outcome == core::Outcome::ok;
  check::EdnReader in(committed && o.result ? *o.result : o.value, o.line);
  const Edn steps = in.read_value();
  validate_step_syntax(steps, o.line);
  Transaction transaction{index, o.outcome, o.call, o.end, {}};
  for (const Edn& step : steps.items) {
    if (is_scan(step)) {
      if (!committed) continue;
      Scan& scan = scans_.emplace_back(
          Scan{transactions_.size(), transaction.accesses.size(), step.items[1].text, {}});
      for (const Edn& found : step.items[2].items) scan.found.insert(found.text);
      continue;
    }
    Access access = parse_step(step, o.line);
    if (access.does != Op::read || committed) transaction.accesses.push_back(std::move(access));
  }
  transactions_.push_back(std::move(transaction));
  record_writes(static_cast<std::uint32_t>(transactions_.size() - 1), o.line);
}

Access Observations::parse_step(const Edn& step, std::uint64_t line) {
  Access access;
  parse_access_op(step.items[0].text, access.does);
  access.key = intern_key(step.items[1].text);
  const Edn& value = step.items[2];
  if (value.kind == Edn::Kind::nil && access.does != Op::read)
    check::throw_bad_line(line, "isolation checks do not support writes of nil");
  Key& of = keys_[access.key];
  of.is_list = of.is_list || access.does == Op::append || value.kind == Edn::Kind::list;
  of.is_register =
      of.is_register || access.does == Op::write ||
      (access.does == Op::read && value.kind != Edn::Kind::list && value.kind != Edn::Kind::nil);
  if (of.is_list && of.is_register)
    check::throw_bad_line(line,
                          check::quote_for_error(of.name) + " is used as a list and as a register");
  if (value.kind == Edn::Kind::list) {
    access.values.reserve(value.items.size());
    for (const Edn& element : value.items)
      access.values.push_back(this->intern_value(access.key, element.text));
  } else if (value.kind != Edn::Kind::nil) {
    const Edn* const version = version_of(value);
    access.values.push_back(
        this->intern_value(access.key, version != nullptr ? version->text : value.text));
  }
  return access;
}

std::uint32_t Observations::intern_key(const std::string& name) {
  const auto [it, fresh] = numbers_.emplace(name, static_cast<std::uint32_t>(keys_.size()));
  if (fresh) keys_.push_back({name, false, false, {}});
  return it->second;
}

Value Observations::intern_value(std::uint32_t key, const std::string& text) {
  const auto [it, fresh] = keys_[key].values.emplace(text, static_cast<Value>(written_.size()));
  if (fresh) written_.emplace_back();
  return it->second;
}

void Observations::record_writes(std::uint32_t writer, std::uint64_t line) {
  std::map<std::uint32_t, Value> latest;  // By key.
  for (const Access& access : transactions_[writer].accesses) {
    if (access.does == Op::read) continue;
    const Value value = access.values.front();
    WriteInfo& written = written_[value];
    if (written.writer != kNobody && access.does == Op::append)
      check::throw_bad_line(line, "the same value is appended twice to " +
                                      check::quote_for_error(keys_[access.key].name) +
                                      ", so it is unclear which append a read saw");
    written.twice = written.twice || (written.writer != kNobody && written.writer != writer);
    written.writer = writer;
    if (const auto [before, first] = latest.emplace(access.key, value); !first) {
      written.previous = std::exchange(before->second, value);
      written_[written.previous].last = false;
    }
    written.last = true;
  }
}

}  // namespace isolation
