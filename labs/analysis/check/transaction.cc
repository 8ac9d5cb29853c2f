#include "labs/analysis/check/transaction.h"

#include <algorithm>

#include "labs/analysis/check/edn.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"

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

}  // namespace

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
    const bool reads = function == "read" || function == "r",
               writes = function == "write" || function == "w";
    if (!reads && !writes) refuse();
    for (const Edn& scalar : {item.items[1], item.items[2]})
      if (scalar.kind == Edn::Kind::list || scalar.kind == Edn::Kind::map) refuse();
    transaction.push_back({item.items[1].text, item.items[2].text,
                           writes ? RegisterStep::Op::write : RegisterStep::Op::read});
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
