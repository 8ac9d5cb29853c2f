// What the transactions of a history read and wrote, per key: append-only lists and registers
// (Kingsbury and Alvaro, Elle: Inferring Isolation Anomalies from Experimental Observations, VLDB
// 2020). Values are mapped to numbers, so that a hundred thousand transactions can be compared in
// seconds.
//
// Beyond Elle's format, [:scan "x" ["x1" "x2"]] is a predicate read: of the keys that begin with x,
// it found these and no others.
#pragma once
#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/history.h"

namespace isolation {

using Value = std::uint32_t;
inline constexpr Value kInitial = ~Value{0};  // A key's value before any write.
inline constexpr std::uint32_t kNobody = ~std::uint32_t{0};

struct Access {
  enum class Op : std::uint8_t { read, write, append };
  Op does = Op::read;
  std::uint32_t key = 0;
  // The values read or written. For a list read, all elements; empty: the key was absent.
  std::vector<Value> values;
  bool by_scan = false;  // A read that follows from a scan which did not find the key.
};

// Parses the first word of a step in EDN, such as `r` or `read`. Returns false if it is not a read,
// a write or an append.
bool parse_access_op(const std::string& word, Access::Op& does);
bool is_scan(const check::Edn& step);

struct Transaction {
  std::size_t operation = 0;  // Its index in the history.
  core::Outcome outcome = core::Outcome::unknown;
  std::uint64_t call = 0, end = check::Operation::kNever;
  std::vector<Access> accesses;  // Includes reads only if it committed: otherwise they are unknown.
  bool committed() const { return outcome == core::Outcome::ok; }
  bool failed() const { return outcome == core::Outcome::failed; }
};

class Observations {
 public:
  struct WriteInfo {
    std::uint32_t writer = kNobody;
    Value previous = kInitial;  // Its writer's previous write of the key, if any.
    bool last = true;           // Its writer did not write the key again.
    bool twice = false;         // Written more than once, so a read does not identify the writer.
  };
  struct Key {
    std::string name;
    bool is_list = false, is_register = false;
    std::unordered_map<std::string, Value> values;
  };

  // Throws BadHistory if an operation is not a transaction.
  explicit Observations(const check::History& history);

  const std::vector<Transaction>& transactions() const { return transactions_; }
  const std::vector<WriteInfo>& write_infos() const { return written_; }  // By value.
  const std::vector<Key>& keys() const { return keys_; }
  bool scans_omitted() const { return scans_left_out_; }  // They cover too many keys.

 private:
  struct Scan {
    std::size_t transaction = 0, place = 0;  // Before which of its accesses.
    std::string prefix;
    std::set<std::string> found;
  };
  void add_absent_reads();
  void add(const check::Operation& operation, std::size_t index);
  Access parse_step(const check::Edn& step, std::uint64_t line);
  std::uint32_t intern_key(const std::string& name);
  Value intern_value(std::uint32_t key, const std::string& text);
  void record_writes(std::uint32_t writer, std::uint64_t line);

  std::vector<Transaction> transactions_;
  std::vector<WriteInfo> written_;
  std::vector<Key> keys_;
  std::unordered_map<std::string, std::uint32_t> numbers_;
  std::vector<Scan> scans_;
  bool scans_left_out_ = false;
};

// Throws, with the line number, unless this is a transaction such as [[:r 11 [1 2]] [:append 11 3]
// [:w :x 2]].
void validate_step_syntax(const check::Edn& transaction, std::uint64_t line);

}  // namespace isolation
