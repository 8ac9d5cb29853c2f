#include "labs/analysis/check/object_model.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/perform.h"

namespace check {
namespace {

using Kind = Action::Kind;
using core::Function;

const std::vector<Function>& supported_functions(Model model) {
  static const std::vector<Function> functions[] = {
      {Function::read, Function::write},
      {Function::read, Function::write, Function::cas},
      {Function::get, Function::put, Function::append, Function::cas, Function::create,
       Function::del, Function::add, Function::insert, Function::txn},
      {Function::acquire, Function::release},
      {Function::txn},
      {Function::txn},
      {Function::txn}};
  return functions[static_cast<int>(model)];
}

[[noreturn]] void throw_unsupported(const Operation& o, Model model) {
  constexpr std::string_view kOf[] = {
      "a register (read, write)",
      "a cas-register (read, write, cas)",
      "a kv (get, put, append, cas, create, delete, add, insert, txn)",
      "a mutex (acquire, release)",
      "a multi-register (txn)",
      "a list-append (txn)",
      "an rw-register (txn)"};
  const std::string shown = core::text(o.function);
  std::vector<std::string> supported;
  for (const Function function : supported_functions(model))
    supported.push_back(core::text(function));
  const std::string near = core::closest_match(shown, supported);
  throw BadHistory((o.line == 0 ? "" : "line " + std::to_string(o.line) + ": ") + "`" + shown +
                   "` is not an operation of " + std::string(kOf[static_cast<int>(model)]) +
                   (near.empty() ? "" : ", did you mean `" + near + "`?"));
}

}  // namespace

Action::Kind action_kind(const Operation& o, Model model) {
  const bool failed = o.outcome == core::Outcome::failed;
  if (model == Model::kv) {
    if (o.function == Function::get) return Kind::get;
    if (o.function == Function::put) return Kind::put;
    if (o.function == Function::append) return Kind::append;
    if (o.function == Function::cas || o.function == Function::create)
      return failed ? Kind::not_cas : Kind::cas;
    if (o.function == Function::del) return failed ? Kind::not_del : Kind::del;
    if (o.function == Function::add) return Kind::add;
    if (o.function == Function::insert) return Kind::insert;
    if (o.function == Function::txn) return Kind::txn;
  } else if (model == Model::mutex) {
    // Modeled as a key that exists while the lock is held.
    if (o.function == Function::acquire) return failed ? Kind::not_cas : Kind::cas;
    if (o.function == Function::release) return failed ? Kind::not_del : Kind::del;
  } else if (model >= Model::multi_register) {
    if (o.function == Function::txn) return Kind::txn;
  } else {
    if (o.function == Function::read) return Kind::get;
    if (o.function == Function::write) return Kind::put;
    if (o.function == Function::cas && model == Model::cas_register)
      return failed ? Kind::not_cas : Kind::cas;
  }
  throw_unsupported(o, model);
}

bool unobserved_values_matter(const std::vector<Action>& actions) {
  return std::any_of(actions.begin(), actions.end(),
                     [](const Action& a) { return a.kind == Kind::add || a.kind == Kind::insert; });
}

bool has_complex_operations(const History& history, Model model) {
  const auto& operations = history.operations();
  return model == Model::kv &&
         std::any_of(operations.begin(), operations.end(), [](const Operation& o) {
           return o.function == Function::add || o.function == Function::insert ||
                  o.function == Function::txn;
         });
}

namespace {

// An unknown write may never have happened. If its value was never seen, and no operation observed
// presence or absence, any order that includes it is equally valid without it: nothing between it
// and the next write observed it. So it can be omitted, instead of doubling the search.
void prune_unobserved_transactions(std::vector<Action>& actions, const ValueTable& values) {
  using Does = RegisterStep::Op;
  // Registers, and the values read from them.
  std::set<std::pair<std::string_view, std::string_view>> observed;
  for (const Action& a : actions)
    for (const RegisterStep& step : values.transaction(a.value)) {
      if (step.does != Does::read && step.does != Does::write) return;
      if (step.does == Does::read) observed.emplace(step.name, step.value);
    }
  std::erase_if(actions, [&](const Action& a) {
    const Transaction& transaction = values.transaction(a.value);
    return a.forever &&
           std::none_of(transaction.begin(), transaction.end(), [&](const RegisterStep& step) {
             return step.writes() &&
                    (step.value.empty() || observed.count({step.name, step.value}) > 0);
           });
  });
}

// For a set: omits words that were never seen in it.
void prune_unobserved_elements(std::vector<Action>& actions, const ValueTable& values) {
  std::set<std::string> observed;
  for (const Action& a : actions) {
    if (a.kind != Kind::get && a.kind != Kind::insert) return;
    if (a.kind == Kind::get && !a.any_result)
      for (auto& word : core::split_words(values.text(a.value))) observed.insert(std::move(word));
  }
  std::erase_if(actions, [&](const Action& a) {
    return a.forever && a.kind == Kind::insert && observed.count(values.text(a.value)) == 0;
  });
}

void prune_unobserved_writes(std::vector<Action>& actions, const ValueTable& values,
                             TimeBudget& work) {
  if (!actions.empty() && actions.front().kind == Kind::txn)
    return prune_unobserved_transactions(actions, values);
  if (unobserved_values_matter(actions)) return prune_unobserved_elements(actions, values);
  bool appends = false;
  for (const Action& a : actions) {
    if (a.kind == Kind::not_cas || a.kind == Kind::not_del || a.kind == Kind::del) return;
    appends = appends || a.kind == Kind::append;
  }
  const std::vector<State> observed = observed_values(actions);
  const auto was_seen = [&](State value) {
    if (!appends) return std::binary_search(observed.begin(), observed.end(), value);
    const std::string& text = values.text(value);
    return text.empty() || std::any_of(observed.begin(), observed.end(), [&](State s) {
             work.count_steps(1 + values.text(s).size() / 64);
             return work.expired() || values.text(s).find(text) != std::string::npos;
           });
  };
  std::erase_if(actions, [&](const Action& a) {
    const bool writes = a.kind == Kind::put || a.kind == Kind::cas || a.kind == Kind::append;
    return a.forever && writes && a.value != kAbsent && !was_seen(a.value);
  });
}

}  // namespace

State ValueTable::intern(const std::string& value) {
  const auto [it, fresh] = numbers_.emplace(value, static_cast<State>(texts_.size()));
  if (fresh) {
    texts_.push_back(value);
    // Two copies of the text, plus table and list overhead.
    bytes_ += 2 * value.size() + 128;
  }
  return it->second;
}

void ValueTable::set_observed(const std::vector<State>& observed, bool all_matter) {
  all_matter_ = all_matter;
  observed_.clear();
  for (const State state : observed) observed_.push_back(texts_[state]);
  std::sort(observed_.begin(), observed_.end());
  written_.assign(texts_.size(), ~State{0});
  appended_.clear();
}

bool ValueTable::is_observed_prefix(std::string_view text) const {
  if (all_matter_) return true;
  const auto at = std::lower_bound(observed_.begin(), observed_.end(), text);
  return at != observed_.end() && at->starts_with(text);
}

State ValueTable::state_after_write(State value) {
  if (value == kAbsent) return kAbsent;
  if (value >= written_.size()) return is_observed_prefix(texts_[value]) ? value : kUnseen;
  State& cached = written_[value];
  if (cached == ~State{0}) cached = is_observed_prefix(texts_[value]) ? value : kUnseen;
  return cached;
}

State ValueTable::state_after_append(State state, State value) {
  if (state == kUnseen) return kUnseen;
  const auto [it, fresh] = appended_.emplace(std::pair{state, value}, kUnseen);
  if (!fresh) return it->second;
  const std::string text = texts_[state] + texts_[value];
  if (is_observed_prefix(text)) it->second = intern(text);
  return it->second;
}

std::optional<State> ValueTable::state_after_add(State state, State value) {
  const auto sum = clients::add_counters(state == kAbsent ? "0" : texts_[state], texts_[value]);
  return sum ? std::optional(intern(*sum)) : std::nullopt;
}

State ValueTable::state_after_insert(State state, State value) {
  return intern(clients::add_to_set(texts_[state], texts_[value]));
}

State ValueTable::intern(const Transaction& transaction) {
  const State which = intern(check::text(transaction));
  transactions_.emplace(which, transaction);
  return which;
}

bool ValueTable::apply_transaction(State transaction, State& state) {
  const auto [it, fresh] = transacted_.emplace(std::pair{transaction, state}, std::nullopt);
  if (fresh) {
    Registers registers = registers_[state];
    bytes_ += 128 * (1 + registers.size());
    if (execute(transactions_.at(transaction), registers, keys_begin_nil)) {
      const State after = registers.empty() ? kAbsent : intern(check::text(registers));
      registers_.emplace(after, std::move(registers));
      it->second = after;
    }
  }
  if (!it->second) return false;
  state = *it->second;
  return true;
}

std::vector<State> observed_values(const std::vector<Action>& actions) {
  std::vector<State> observed;
  for (const Action& a : actions) {
    if (a.kind == Kind::get && !a.any_result) observed.push_back(a.value);
    if (a.kind == Kind::cas || a.kind == Kind::not_cas) observed.push_back(a.expected);
  }
  std::sort(observed.begin(), observed.end());
  observed.erase(std::unique(observed.begin(), observed.end()), observed.end());
  std::erase(observed, kAbsent);
  return observed;
}

namespace {

// Whether it may have changed something, or observed something. A failed or unknown read says
// nothing, and neither does a write that definitely failed.
bool can_affect_verdict(const Operation& o, const Action& a) {
  if (a.kind == Kind::not_cas || a.kind == Kind::not_del) return o.result_known;
  return a.is_read_only() ? o.outcome == core::Outcome::ok && o.result_known
                          : o.outcome != core::Outcome::failed;
}

// If its outcome is unknown, only its writes count.
Transaction transaction_of(const Operation& o) {
  Transaction transaction = parse_transaction(o.result ? *o.result : o.value, o.line);
  if (!o.result)
    std::erase_if(transaction, [](const RegisterStep& step) { return !step.writes(); });
  return transaction;
}

// Groups keys that transactions have touched together under one name.
class KeyUnionFind {
 public:
  explicit KeyUnionFind(const History& history) {
    for (const Operation& o : history.operations()) {
      if (o.function != Function::txn) continue;
      const Transaction transaction = transaction_of(o);
      for (const RegisterStep& step : transaction) {
        joined_.emplace(step.name, step.name);
        join(transaction.front().name, step.name);
      }
    }
  }
  // Nullopt if no transaction has touched it.
  std::optional<std::string> representative(const std::string& key) const {
    auto at = joined_.find(key);
    if (at == joined_.end()) return std::nullopt;
    while (at->second != at->first) at = joined_.find(at->second);
    return at->first;
  }

 private:
  void join(const std::string& a, const std::string& b) {
    const std::string root = *representative(a), other = *representative(b);
    joined_[std::max(root, other)] = std::min(root, other);
  }
  // Maps each key to another in its group, and the group's first key to itself.
  std::map<std::string, std::string> joined_;
};

// A single-key operation as a transaction. Transactions treat an absent key and an empty value
// alike, so if an empty value was ever written, nothing is concluded from a key's presence.
Transaction transaction_of(const Operation& o, Kind kind, bool empty_values) {
  using Does = RegisterStep::Op;
  if (kind == Kind::txn) return transaction_of(o);
  Transaction transaction;
  const auto then = [&](Does does, const std::string& value) {
    transaction.push_back({o.key, value, does});
  };
  if (kind == Kind::get) then(Does::read, o.result.value_or(""));
  if (kind == Kind::cas) then(Does::read, precondition_value(o).value_or(""));
  if (kind == Kind::not_cas && !empty_values)
    then(Does::differ, precondition_value(o).value_or(""));
  if (kind == Kind::del && !empty_values) then(Does::differ, "");
  if (kind == Kind::not_del) then(Does::read, "");
  if (kind == Kind::put || kind == Kind::cas) then(Does::write, o.value);
  if (kind == Kind::del) then(Does::write, "");
  if (kind == Kind::append) then(Does::append, o.value);
  if (kind == Kind::insert) then(Does::insert, o.value);
  if (kind == Kind::add) then(Does::add, o.value);
  if (kind == Kind::add && o.result) then(Does::read, *o.result);
  return transaction;
}

// Values that were never read are indistinguishable, so mapping them all to one word greatly
// reduces the states.
void merge_unobserved_values(std::vector<Transaction>& transactions) {
  using Does = RegisterStep::Op;
  std::set<std::pair<std::string, std::string>> observed;
  std::set<std::string> growing;  // Appended, added or inserted values are part of what is read.
  for (const Transaction& transaction : transactions)
    for (const RegisterStep& step : transaction) {
      if (!step.writes()) observed.emplace(step.name, step.value);
      else if (step.does != Does::write) growing.insert(step.name);
    }
  for (Transaction& transaction : transactions)
    for (RegisterStep& step : transaction)
      if (step.does == Does::write && !step.value.empty() && growing.count(step.name) == 0 &&
          observed.count({step.name, step.value}) == 0)
        step.value = "unseen";
}

}  // namespace

std::map<std::string, std::vector<Action>> actions_by_key(const History& history, Model model,
                                                          ValueTable& values, TimeBudget& work) {
  std::map<std::string, std::vector<Action>> by_key;
  const auto number = [&](const std::string& value) {
    // A register's empty value is Jepsen's nil.
    const bool absent = value.empty() && (history.empty_is_absent || model != Model::kv);
    return absent ? kAbsent : values.intern(value);
  };
  const auto& operations = history.operations();
  const KeyUnionFind joined(has_complex_operations(history, model) ? history : History{});
  const bool empty_values = std::any_of(
      operations.begin(), operations.end(),
      [](const Operation& o) { return o.function == Function::put && o.value.empty(); });
  values.keys_begin_nil = model == Model::kv;
  // For keys with no other operations.
  std::map<std::string, std::vector<Transaction>> transactions;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const Operation& o = operations[i];
    Action a;
    a.kind = action_kind(o, model);
    a.operation = i;
    a.call = o.call;
    a.end = o.end;
    a.forever = o.end == Operation::kNever;
    Transaction transaction;
    std::string key = o.key;
    if (a.kind == Kind::txn) {
      transaction = transaction_of(o);
      if (model == Model::kv && !transaction.empty())
        key = *joined.representative(transaction.front().name);
    } else if (const auto name = joined.representative(o.key)) {
      if (!can_affect_verdict(o, a)) continue;
      key = *name;
      transaction = transaction_of(o, a.kind, empty_values);
      a.kind = Kind::txn;
    }
    if (a.kind == Kind::txn)
      a.only_reads = std::none_of(transaction.begin(), transaction.end(),
                                  [](const RegisterStep& step) { return step.writes(); });
    if (a.kind == Kind::txn ? transaction.empty() || (o.outcome == core::Outcome::failed &&
                                                      o.function == Function::txn)
                            : !can_affect_verdict(o, a))
      continue;
    if (a.kind == Kind::txn) transactions[key].push_back(std::move(transaction));
    else if (a.kind == Kind::get) a.value = o.result ? number(*o.result) : kAbsent;
    else a.value = o.function == Function::acquire ? values.intern("held") : number(o.value);
    if (a.kind == Kind::add || a.kind == Kind::cas || a.kind == Kind::not_cas) {
      const auto asked = a.kind == Kind::add ? o.result : precondition_value(o);
      a.expected = asked ? number(*asked) : kAbsent;
    }
    a.any_result = a.kind == Kind::add && !o.result;
    by_key[key].push_back(a);
  }
  for (auto& [key, of_key] : transactions) {
    merge_unobserved_values(of_key);
    for (std::size_t i = 0; i < of_key.size(); ++i) by_key[key][i].value = values.intern(of_key[i]);
  }
  for (auto& [key, actions] : by_key) prune_unobserved_writes(actions, values, work);
  return by_key;
}

const std::vector<std::string>& model_names() {
  static const std::vector<std::string> names{
      "register", "cas-register", "kv", "mutex", "multi-register", "list-append", "rw-register"};
  return names;
}

Model find_model(std::string_view name) {
  const std::vector<std::string>& names = model_names();
  for (std::size_t i = 0; i < names.size(); ++i)
    if (names[i] == name) return static_cast<Model>(i);
  const std::string near = core::closest_match(name, names);
  throw UnknownModel("unknown model `" + std::string(name) + "`; " +
                     (near.empty() ? "the models are register, cas-register, kv, mutex and "
                                     "multi-register, and for isolation "
                                     "levels list-append and rw-register"
                                   : "did you mean `" + near + "`?"));
}

std::optional<Model> find_model(const History& history) {
  const auto& operations = history.operations();
  // A transaction of a key-value store is `get a put b 2`; those that the isolation checker reads
  // are in EDN.
  const auto is_in_edn = [](const Operation& o) {
    return o.function == Function::txn && o.value.starts_with('[');
  };
  if (!operations.empty() && std::ranges::all_of(operations, is_in_edn)) return Model::list_append;
  for (const Model model : {Model::kv, Model::reg, Model::cas_register, Model::mutex}) {
    const auto& functions = supported_functions(model);
    const auto its = [&](const Operation& o) {
      return std::ranges::contains(functions, o.function);
    };
    if (std::all_of(history.operations().begin(), history.operations().end(), its)) return model;
  }
  return std::nullopt;
}

}  // namespace check
