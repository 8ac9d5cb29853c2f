#include "labs/analysis/review/histories/transactions.h"

#include "labs/analysis/check/transaction.h"

namespace review {
namespace {

using check::RegisterStep;
using core::Function;

struct KnownKeys {
  std::set<std::string> written, lists;
};

// By store.
std::map<std::string, KnownKeys> known_keys(const Accesses& calls) {
  std::map<std::string, KnownKeys> stores;
  for (const Access& call : calls) {
    KnownKeys& keys = stores[call.store];
    if (call.call.function != Function::txn) {
      if (!call.is_read()) keys.written.insert(call.key);
      continue;
    }
    for (const RegisterStep& step : check::parse_statements(call.call.value)) {
      if (step.writes()) keys.written.insert(step.name);
      if (step.does == RegisterStep::Op::append) keys.lists.insert(step.name);
    }
  }
  return stores;
}

// Without the reads that have failed, or that only see its own writes.
check::Transaction telling_steps(const Access& call, const KnownKeys& keys) {
  const bool has_result = call.is_ok() && call.result.value;
  check::Transaction steps;
  std::set<std::string> written;
  for (RegisterStep& step :
       check::parse_statements(has_result ? *call.result.value : call.call.value, keys.written)) {
    if (step.writes()) written.insert(step.name);
    if (step.writes() || (has_result && !written.contains(step.name)))
      steps.push_back(std::move(step));
  }
  return steps;
}

Access access_for(const RegisterStep& step, Access whole, std::uint64_t id) {
  const std::string prefix = whole.call.key.ends_with('/') ? whole.call.key : "";
  whole.key = step.name;
  whole.call = {.id = id,
                .process = whole.call.process == whole.call.id ? id : whole.call.process,
                .function = step.function(),
                .key = prefix + step.name,
                .value = step.writes() ? step.value : "",
                .expected = ""};
  whole.result = {.id = id, .outcome = whole.result.outcome};
  if (!step.writes() && !step.value.empty()) whole.result.value = step.value;
  return whole;
}

// A handler that runs again reads again, and its user sees only the later value.
void add_steps(const Access& access, check::Transaction& steps) {
  using Does = RegisterStep::Op;
  const std::string place = access.place();
  const Function function = access.call.function;
  if (access.is_read()) {
    const auto last = std::find_if(steps.rbegin(), steps.rend(),
                                   [&](const RegisterStep& step) { return step.name == place; });
    if (last != steps.rend() && !last->writes()) steps.erase(last.base() - 1);
    return steps.push_back({place, access.result.value.value_or("")});
  }
  if (function == Function::create) steps.push_back({place, ""});
  if (function == Function::cas) steps.push_back({place, access.call.expected});
  const Does does = function == Function::add      ? Does::add
                    : function == Function::append ? Does::append
                    : function == Function::insert ? Does::insert
                                                   : Does::write;
  steps.push_back({place, access.call.value, does});
  if (function == Function::add && access.result.value)
    steps.push_back({place, *access.result.value});
}

}  // namespace

Accesses split_transactions(const Accesses& calls) {
  auto stores = known_keys(calls);
  Accesses accesses;
  std::uint64_t next_id = 1;  // Those of nodes are far higher.
  for (const Access& call : calls) {
    if (call.call.function != Function::txn) accesses.push_back(call);
    else if (call.result.outcome != core::Outcome::failed)
      for (const RegisterStep& step : telling_steps(call, stores[call.store]))
        accesses.push_back(access_for(step, call, next_id++));
  }
  for (Access& read : accesses)
    if (auto& list = read.result.value;
        list && !list->ends_with(' ') && stores[read.store].lists.contains(read.key))
      *list += ' ';
  return accesses;
}

Accesses requests_as_transactions(const Ledger& ledger, const world::System& system) {
  std::map<std::uint64_t, std::pair<Access, check::Transaction>> joined;  // By their first event.
  for (const Access& access : ledger.accesses()) {
    if (access.result.outcome == core::Outcome::failed || (access.is_read() && !access.is_ok()))
      continue;
    const Access* const request = ledger.request_of(access);
    // No user waits for a subscriber, however quick it is.
    const bool is_called = !group_of(system, access.node).contract.offer.endpoints.empty();
    const bool is_awaited = is_called && request != nullptr && request->is_ok() && access.is_ok() &&
                            access.last_event <= request->last_event;
    const Access& owner = is_awaited ? *request : access;
    const auto [entry, is_new] = joined.try_emplace(owner.first_event, owner, check::Transaction{});
    auto& [whole, steps] = entry->second;
    if (is_new) whole.call.initial.clear();
    whole.store = access.store;
    whole.key = access.key;
    for (const auto& [key, value] : access.call.initial) whole.call.initial[access.place()] = value;
    add_steps(access, steps);
  }
  Accesses transactions;
  for (auto& [event, entry] : joined) {
    Access& whole = transactions.emplace_back(std::move(entry.first));
    whole.call.function = Function::txn;
    whole.call.key.clear();
    whole.call.value = check::text(entry.second);
    if (whole.is_ok()) whole.result.value = whole.call.value;
  }
  return transactions;
}

}  // namespace review
