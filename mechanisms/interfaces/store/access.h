// The steps of a transaction, in a syntax that a user can type:
//
//   txn get a list l put b 2 append l x add c -5 change a 3 require 2
//
// `add` is an UPDATE: the database adds to the current value. `change` is a read-modify-write in
// the application: it adds to the value it read and writes the result back, so it needs an earlier
// `get`. `scan a` reads all keys that begin with `a`, and `between a c` those from `a` up to `c`.
// `expect a 5` reads `a` and rolls back unless
// it holds 5; a missing key holds "".
//
// Three are steps of the application itself. `require 2`: unless the numbers that the transaction
// has read add up to at least 2, it rolls back. `at 300ms`: it waits until 300 ms after the
// transaction began. `rollback`.
//
// `as-of 2s get a get b` reads the data as it was 2 s after the start of the run, `as-of -2s` as it
// was 2 s ago. It must come first, and the transaction cannot write. Only Spanner keeps versions by
// time.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"

namespace transactions {

enum class Op : std::uint8_t {
  get,
  list,
  put,
  append,
  add,
  change,
  require,
  scan,
  at,
  rollback,
  expect,
  as_of,
  between
};
constexpr auto names(Op) {
  return std::array<std::string_view, 13>{"get",    "list",    "put",    "append", "add",
                                          "change", "require", "scan",   "at",     "rollback",
                                          "expect", "as-of",   "between"};
}

struct Access {
  Op does{};
  std::string key;    // Empty for application steps. For `scan`, the key prefix.
  std::string value;  // Empty for `get`, `list`, `scan` and `rollback`.
  FIELDS(Access, does, key, value)
  // One key.
  bool reads() const { return does == Op::get || does == Op::list || does == Op::expect; }
  bool writes() const {
    return does == Op::put || does == Op::append || does == Op::add || does == Op::change;
  }
  bool scans() const { return does == Op::scan || does == Op::between; }
  // For a scan: the first key after it.
  std::string scan_end() const { return does == Op::between ? value : key + '\xff'; }
  bool is_application_step() const {
    return does == Op::require || does == Op::at || does == Op::rollback || does == Op::as_of;
  }
};

// One row of a scan's result.
struct Row {
  std::string key, value;
  std::uint64_t writer{};  // As in Seen.
  FIELDS(Row, key, value, writer)
};

// As clients::finish_scan() does.
void keep_first_rows(std::vector<Row>& rows);

// An access and what it found.
struct AccessResult {
  Access access;
  bool there{};
  std::string value;
  std::uint64_t writer{};   // The client transaction that wrote it; 0: the initial value.
  std::vector<Row> rows{};  // For a scan.
  FIELDS(AccessResult, access, there, value, writer, rows)
  bool violates_expectation() const { return access.does == Op::expect && value != access.value; }
};

// Empty if the text is not a list of accesses.
std::vector<Access> parse_accesses(std::string_view text);
std::string format_accesses(const std::vector<Access>& accesses);

// In the format of Elle's checkers (labs/analysis/check/isolation/transactions.h). A register's
// version is identified by its writer, because two may write the same number: [[:r "a" {:by 17 :is
// "90"}] [:w "a" {:by 21 :adds -5}]].
std::string to_edn(const std::vector<Access>& accesses, std::uint64_t writer);
std::string to_edn(const std::vector<AccessResult>& results, std::uint64_t writer);
// The first value that such a result shows, if it is one word. Empty if it shows none.
std::string first_value_in(std::string_view edn);

}  // namespace transactions
