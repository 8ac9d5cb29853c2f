#include "labs/analysis/check/transaction.h"

#include <algorithm>

#include "labs/analysis/check/edn.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"

namespace check {
namespace {

// Quoted only where ambiguous: different registers must never have the same text.
std::string plainly(const std::string& value) {
  if (value.empty()) return "nothing";
  const bool plain = std::all_of(value.begin(), value.end(), [](char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-';
  });
  return plain && value != "nothing" ? value : core::text(value);
}

}  // namespace

Transaction read_transaction(std::string_view edn, std::uint64_t line) {
  const auto refuse = [&] { bad_line(line, "expected a transaction such as [[:read :x nil] [:write :y 2]]"); };
  EdnReader in(edn, line);
  const Edn all = in.value();
  if (all.kind != Edn::Kind::list) refuse();
  Transaction transaction;
  for (const Edn& one : all.items) {
    if (one.kind != Edn::Kind::list || one.items.size() != 3) refuse();
    const std::string& what = one.items[0].text;
    const bool reads = what == "read" || what == "r", writes = what == "write" || what == "w";
    if (!reads && !writes) refuse();
    for (const Edn& scalar : {one.items[1], one.items[2]})
      if (scalar.kind == Edn::Kind::list || scalar.kind == Edn::Kind::map) refuse();
    transaction.push_back({one.items[1].text, one.items[2].text, writes ? RegisterStep::Does::write : RegisterStep::Does::read});
  }
  return transaction;
}

std::string text(const Transaction& transaction) {
  Edn all;
  all.kind = Edn::Kind::list;
  const auto word = [](Edn::Kind kind, const std::string& value) {
    return Edn{value.empty() ? Edn::Kind::nil : kind, value, {}};
  };
  for (const RegisterStep& step : transaction)
    all.items.push_back({Edn::Kind::list,
                         "",
                         {word(Edn::Kind::keyword, std::string(core::name_of(step.does))), word(Edn::Kind::text, step.name),
                          word(Edn::Kind::text, step.value)}});
  return text(all);
}

bool execute(const Transaction& transaction, Registers& registers, bool begin_nil) {
  using Does = RegisterStep::Does;
  for (const RegisterStep& step : transaction) {
    std::string& held = registers.emplace(step.name, !begin_nil && !step.writes() ? step.value : "").first->second;
    switch (step.does) {
      case Does::read:
        if (held != step.value) return false;
        break;
      case Does::differ:
        if (held == step.value) return false;
        break;
      case Does::write:
        held = step.value;
        break;
      case Does::append:
        held += step.value;
        break;
      case Does::add: {
        const auto sum = clients::sum(held.empty() ? "0" : held, step.value);
        if (!sum) return false;
        held = *sum;
        break;
      }
      case Does::insert:
        held = clients::with_word(held, step.value);
        break;
    }
  }
  return true;
}

std::string text(const Registers& registers) {
  std::string all;
  for (const auto& [name, value] : registers) all += (all.empty() ? "" : ", ") + plainly(name) + " = " + plainly(value);
  return all;
}

}  // namespace check
