#include "mechanisms/transactions/database/library.h"

#include <algorithm>
#include <map>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"
#include "mechanisms/transactions/database/refusals.h"
#include "mechanisms/transactions/mvcc/rows.h"

namespace transactions {
namespace {

using core::Function;
using interfaces::Call;
using interfaces::CallResult;
using interfaces::CallStatus;
using Statements = std::vector<Access>;
using KeyValues = std::map<std::string, std::string>;

Access put_statement(const std::string& key, const std::string& value) {
  return {.does = Op::put, .key = key, .value = encode_row(value)};
}

// Reads all that the call's result depends on.
Statements read_statements(const Call& call) {
  if (call.function != Function::txn) return {{.does = Op::get, .key = call.key, .value = ""}};
  auto accesses = clients::parse_accesses(call.value);
  std::erase_if(accesses, [](const clients::Access& access) { return access.writes; });
  Statements reads;
  for (std::string& key : clients::keys_of(accesses))
    reads.push_back({.does = Op::get, .key = std::move(key), .value = ""});
  return reads;
}

Statements txn_statements(const Call& call) {
  Statements statements = read_statements(call);
  for (const clients::Access& access : clients::parse_accesses(call.value)) {
    if (access.expected) return read_statements(call);
    if (access.writes) statements.push_back(put_statement(access.key, *access.value));
  }
  return statements;
}

// The whole call, if one transaction can do it; otherwise its reads.
Statements first_statements(const Call& call) {
  const Access put = put_statement(call.key, call.value);
  switch (call.function) {
    case Function::put:
      return {put};
    case Function::cas:
      return {{.does = Op::expect, .key = call.key, .value = encode_row(call.expected)}, put};
    case Function::create:
      return {{.does = Op::expect, .key = call.key, .value = ""}, put};
    case Function::add:
      if (std::int64_t amount = 0; !core::parse(call.value, amount)) return read_statements(call);
      return {{.does = Op::add, .key = call.key, .value = call.value},
              {.does = Op::get, .key = call.key, .value = ""}};
    case Function::scan:
      return {{.does = Op::between, .key = call.key, .value = call.value}};
    case Function::txn:
      return txn_statements(call);
    case Function::statements:
      return parse_accesses(call.value);
    default:
      return read_statements(call);
  }
}

KeyValues values_read(const std::vector<AccessResult>& results) {
  KeyValues values;
  for (const AccessResult& result : results)
    if (result.access.reads() && !result.value.empty())
      values.emplace(result.access.key, decode_row(result.value));
  return values;
}

CallResult scan_result(const std::vector<AccessResult>& results) {
  CallResult result;
  for (const AccessResult& scan : results)
    for (const Row& row : scan.rows) result.rows.emplace_back(row.key, decode_row(row.value));
  return result;
}

// For clients::perform(): it reads `values`, and collects the writes as statements.
struct StatementRecorder {
  KeyValues values;
  Statements writes{};

  const std::string* find(const std::string& key) { return clients::MapData{values}.find(key); }
  void put(const std::string& key, std::string value) {
    writes.push_back(put_statement(key, value));
    values[key] = std::move(value);
  }
  void erase(const std::string& key) {
    writes.push_back({.does = Op::put, .key = key, .value = ""});
  }
};

struct PerformResult {
  CallStatus status;
  std::optional<std::string> value;
};

}  // namespace

std::string LibraryProtocol::refusal(const Call& call) {
  if (call.function == Function::statements)
    return parse_accesses(call.value).empty() ? "does not understand the statements" : "";
  if (call.function == Function::scan) return "";
  const bool is_txn = call.function == Function::txn;
  const std::vector<std::string> keys =
      is_txn ? clients::keys_of(clients::parse_accesses(call.value)) : std::vector{call.key};
  if (keys.empty() || std::ranges::count(keys, "") > 0) return "needs a key that is not empty";
  // A transaction has at most 1000 statements, and each access can take two.
  constexpr std::size_t kMaxTxnAccesses = 500;
  return is_txn && clients::parse_accesses(call.value).size() > kMaxTxnAccesses
             ? "cannot run a transaction that large"
             : "";
}

void LibraryProtocol::start_call(Session& session) {
  session.own.accesses = first_statements(session.call);
}

bool LibraryProtocol::may_write(const Session& session) {
  return std::ranges::any_of(session.own.accesses, &Access::writes);
}

std::optional<CallResult> LibraryProtocol::end_operation(core::Step&, Session& session,
                                                         const TransactionReply& m,
                                                         const core::Completion&) {
  const Call& call = session.call;
  if (m.ending == TransactionStatus::expired) return clients::expired_session_result();
  if (m.ending == TransactionStatus::aborted) {
    // The expectations of a `txn` are the library's own, and fail only by a conflict.
    if (call.function == Function::statements && is_application_refusal(m.why))
      return CallResult{.status = CallStatus::mismatch};
    if (call.function == Function::txn || call.function == Function::statements ||
        call.function == Function::scan)
      return CallResult{.status = CallStatus::aborted, .reason = "aborts a transaction: " + m.why};
    if (call.function != Function::put) session.own.accesses = read_statements(call);
    return std::nullopt;
  }
  if (call.function == Function::statements) return CallResult{.value = to_edn(m.seen, call.trace)};
  if (call.function == Function::scan) return scan_result(m.seen);
  if (!m.seen.empty() && m.seen.front().access.does == Op::add)
    return CallResult{.value = m.seen.back().value};

  // Every other transaction reads before it writes.
  StatementRecorder data{.values = values_read(m.seen)};
  const auto result = clients::perform<PerformResult>(data, call);
  if (may_write(session) || data.writes.empty())
    return clients::to_call_result(call.function, result);
  Statements statements;
  for (const AccessResult& read : m.seen)
    statements.push_back({.does = Op::expect, .key = read.access.key, .value = read.value});
  statements.insert(statements.end(), data.writes.begin(), data.writes.end());
  session.own.accesses = statements;
  return std::nullopt;
}

}  // namespace transactions
