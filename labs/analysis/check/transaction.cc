#include "labs/analysis/check/transaction.h"

#include <algorithm>

#include "labs/analysis/check/isolation/transactions.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"
#include "mechanisms/interfaces/store/scan.h"

namespace check {
namespace {

// Quoted only where ambiguous: different registers must never have the same text.
std::string quote_if_needed(const std::string& value) {
  if (value.empty()) return "nothing";
  const bool plain = std::all_of(value.begin(), value.end(), [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
  });
  return plain && value != "nothing" ? value : core::text(value);
}

RegisterStep statement_step(const std::string& function, const std::string& key, const Edn& value) {
  using Does = RegisterStep::Op;
  if (function == "append") return {key, value.text + " ", Does::append};
  RegisterStep step{key, value.text, function.starts_with('w') ? Does::write : Does::read};
  if (value.kind == Edn::Kind::list)
    for (const Edn& element : value.items) step.value += element.text + " ";
  if (const Edn* const written = value.find("is")) step.value = written->text;
  if (const Edn* const amount = value.find("adds")) step = {key, amount->text, Does::add};
  return step;
}

}  // namespace

Transaction parse_statements(std::string_view edn, const std::set<std::string>& keys) {
  const Edn parsed = EdnReader(edn).read_value();
  isolation::validate_step_syntax(parsed, 0);
  Transaction steps;
  for (const Edn& item : parsed.items) {
    const std::string& name = item.items[1].text;
    const Edn& value = item.items[2];
    if (!isolation::is_scan(item)) {
      steps.push_back(statement_step(item.items[0].text, name, value));
    } else if (value.items.size() < clients::kMaxScanRows) {
      for (auto key = keys.lower_bound(name); key != keys.end() && key->starts_with(name); ++key)
        if (std::ranges::count(value.items, *key, &Edn::text) == 0) steps.push_back({*key, ""});
    }
  }
  return steps;
}

core::Function RegisterStep::function() const {
  using enum core::Function;
  return std::array{get, get, put, append, add, insert}[static_cast<std::size_t>(does)];
}

Transaction parse_transaction(std::string_view edn, std::uint64_t line) {
  const auto refuse = [&] {
    throw_bad_line(line, "expected a transaction such as [[:read :x nil] [:write :y 2]]");
  };
  EdnReader in(edn, line);
  const Edn parsed = in.read_value();
  if (parsed.kind != Edn::Kind::list) refuse();
  Transaction transaction;
  for (const Edn& item : parsed.items) {
    if (item.kind != Edn::Kind::list || item.items.size() != 3) refuse();
    const std::string& function = item.items[0].text;
    RegisterStep::Op does = function == "w" ? RegisterStep::Op::write : RegisterStep::Op::read;
    if (function != "r" && function != "w" && !core::parse(function, does)) refuse();
    for (const Edn& scalar : {item.items[1], item.items[2]})
      if (scalar.kind == Edn::Kind::list || scalar.kind == Edn::Kind::map) refuse();
    transaction.push_back({item.items[1].text, item.items[2].text, does});
  }
  return transaction;
}

std::string text(const Transaction& transaction) {
  Edn edn;
  edn.kind = Edn::Kind::list;
  const auto word = [](Edn::Kind kind, const std::string& value) {
    return Edn{value.empty() ? Edn::Kind::nil : kind, value, {}};
  };
  for (const RegisterStep& step : transaction)
    edn.items.push_back({Edn::Kind::list,
                         "",
                         {word(Edn::Kind::keyword, std::string(core::name_of(step.does))),
                          word(Edn::Kind::text, step.name), word(Edn::Kind::text, step.value)}});
  return text(edn);
}

bool execute(const Transaction& transaction, Registers& registers, bool begin_nil) {
  using Does = RegisterStep::Op;
  for (const RegisterStep& step : transaction) {
    std::string& current =
        registers.emplace(step.name, !begin_nil && !step.writes() ? step.value : "").first->second;
    switch (step.does) {
      case Does::read:
        if (current != step.value) return false;
        break;
      case Does::differ:
        if (current == step.value) return false;
        break;
      case Does::write:
        current = step.value;
        break;
      case Does::append:
        current += step.value;
        break;
      case Does::add: {
        const auto sum = clients::add_counters(current.empty() ? "0" : current, step.value);
        if (!sum) return false;
        current = *sum;
        break;
      }
      case Does::insert:
        current = clients::add_to_set(current, step.value);
        break;
    }
  }
  return true;
}

std::string text(const Registers& registers) {
  std::string out;
  for (const auto& [name, value] : registers)
    out += (out.empty() ? "" : ", ") + quote_if_needed(name) + " = " + quote_if_needed(value);
  return out;
}

}  // namespace check
