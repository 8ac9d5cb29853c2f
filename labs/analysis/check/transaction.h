// Transactions that read and write several registers at once, in Jepsen's format: [[:read :x 1]
// [:write :y 2]]. Single-key operations in the same history can be expressed as such transactions
// too.
#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/operation.h"

namespace check {

struct RegisterStep {
  enum class Op : std::uint8_t {
    read,    // It holds `value`.
    differ,  // It holds another value.
    write,
    append,
    add,     // Adds a number to a counter.
    insert,  // Inserts a word into a set.
  };
  std::string name;
  std::string value;  // Empty: nil.
  Op does = Op::read;
  core::Function function() const;  // That does the same to one key of a store.
  bool writes() const { return does != Op::read && does != Op::differ; }
};
constexpr auto names(RegisterStep::Op) {
  return std::array<std::string_view, 6>{"read", "differ", "write", "append", "add", "insert"};
}
using Transaction = std::vector<RegisterStep>;
// `line` is its line in the file. Throws BadHistory if it is not a transaction.
Transaction parse_transaction(std::string_view edn, std::uint64_t line);
// Also reads a database's statements (interfaces/store/access.h). A list is a text in which each element
// ends with a space. A scan reads as absent those of `keys` that it covers and has not found.
Transaction parse_statements(std::string_view edn, const std::set<std::string>& keys = {});
std::string text(const Transaction& transaction);

// The registers' contents. Jepsen's histories do not give initial values, so a register is absent
// here until its first read reveals one. A store's keys start as nil (`begin_nil`).
using Registers = std::map<std::string, std::string>;
// Executes the transaction if its reads match; returns whether they did.
bool execute(const Transaction& transaction, Registers& registers, bool begin_nil);
// `x = 1, y = nothing`
std::string text(const Registers& registers);

}  // namespace check
