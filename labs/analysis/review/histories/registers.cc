#include "labs/analysis/review/histories/registers.h"

#include "labs/analysis/review/runs/data_uses.h"
#include "labs/engine/world/groups/groups.h"

namespace review {
namespace {

using core::Function;

struct Register {
  std::string reader;
  std::set<std::string> writers{};
  bool can_be_emptied = false;  // By design, so that an empty answer proves nothing.
};

const std::string& endpoint_of(const DataUse& use) { return use.path.front().request; }

bool is_unconditional(const DataUse& use) {
  return std::ranges::all_of(use.path, [](const Hop& hop) {
    return hop.is_awaited && !hop.is_optional && !hop.is_manifold;
  });
}

// Directly, or by way of what an earlier step has found there.
bool follows_users_key(const DataUse& use) {
  const auto has = [&](std::string_view placeholder) { return mentions(use.key, placeholder); };
  return (has("{key}") || has("{result}")) &&
         std::ranges::none_of(std::array{"{user}", "{tenant}", "{second}", "{shard}", "{item}"},
                              has);
}

// Adds a write to a key that the reader depends on. False if the two are then no register.
bool add_write(const DataUse& write, bool is_answered, Register& found) {
  if (write.function == Function::del && write.is_volatile()) return true;
  if (write.function == Function::del) return found.can_be_emptied = true;
  if (!sets_value(write.function) || write.timing != DataUse::Timing::awaited) return false;
  if (endpoint_of(write) == found.reader)
    return write.value == "{result}" || !mentions(write.value, "{");
  if (!is_unconditional(write) || mentions(write.value, "{result}")) return false;
  if (is_answered && !mentions(write.value, "{value}")) return false;
  found.writers.insert(endpoint_of(write));
  return true;
}

std::optional<Register> register_behind(const DataUses& uses, const DataUse& answer) {
  Register found{.reader = endpoint_of(answer)};
  std::set<std::string> savers;  // They write what is answered, and not only the way to it.
  for (const DataUse& read : uses) {
    if (read.request != answer.request || !read.reads() || read.timing != answer.timing) continue;
    if (read.store == nullptr || read.searches() || read.is_in_transaction() ||
        !follows_users_key(read) || std::ranges::any_of(read.path, &Hop::is_manifold))
      return std::nullopt;
    for (const DataUse& write : uses) {
      if (!write.writes() || !write.meets(read)) continue;
      if (!add_write(write, &read == &answer, found)) return std::nullopt;
      if (&read == &answer && found.writers.contains(endpoint_of(write)))
        savers.insert(endpoint_of(write));
    }
  }
  if (savers.empty() || savers != found.writers) return std::nullopt;
  return found;
}

// What an answer can be without any user having sent it: nothing, initial data, or a default.
std::set<std::string> stock_answers(const world::System& system, const DataUses& uses) {
  std::set<std::string> answers{""};
  for (const world::Group& store : system.groups) answers.insert(store.preload_value);
  for (const DataUse& use : uses) {
    if (use.writes()) answers.insert(use.value);
    if (use.action.fallback) answers.insert(*use.action.fallback);
  }
  return answers;
}

// The history does not say which value a request has carried, but the writes that it has caused do.
std::map<std::string, const Access*> senders_of_values(const Ledger& ledger,
                                                       const Register& found) {
  std::map<std::string, const Access*> senders;
  for (const Access& write : ledger.accesses())
    if (const Access* const request = ledger.request_of(write);
        request != nullptr && sets_value(write.call.function) &&
        found.writers.contains(request->call.value))
      senders.emplace(write.call.value, request);
  return senders;
}

// Each value is replaced by the number of the request that has sent it. Empty if the answers show that this is
// no register after all.
Accesses history_of_register(const Ledger& ledger, const Register& found,
                             const std::set<std::string>& stock) {
  const auto senders = senders_of_values(ledger, found);
  Accesses history;
  for (Access request : ledger.endpoint_requests()) {
    const bool is_served = request.is_ok() && !request.result.declined;
    const std::string answer = std::exchange(request.result.value, std::nullopt).value_or("");
    const std::string endpoint = std::exchange(request.call.value, "");
    request.store = found.reader;
    request.key = request.call.key;
    if (found.writers.contains(endpoint)) {
      request.call.function = Function::put;
      request.call.value = std::to_string(request.call.id);
      // A handler that fails may have done its first steps.
      if (!is_served) request.result = {.id = request.call.id, .outcome = core::Outcome::unknown};
      history.push_back(std::move(request));
      continue;
    }
    const bool is_empty = stock.contains(answer);
    if (endpoint != found.reader || !is_served ||
        (is_empty ? found.can_be_emptied : !senders.contains(answer)))
      continue;
    request.call.function = Function::get;
    if (!is_empty && senders.at(answer)->call.key != request.key) return {};
    if (!is_empty) request.result.value = std::to_string(senders.at(answer)->call.id);
    history.push_back(std::move(request));
  }
  return history;
}

}  // namespace

std::vector<Accesses> register_histories(const Ledger& ledger, const world::System& system) {
  const DataUses uses = trace_data(system);
  const std::set<std::string> stock = stock_answers(system, uses);
  std::map<std::string, Accesses> by_reader;
  for (const DataUse& answer : uses)
    if (answer.is_answer && !by_reader.contains(endpoint_of(answer)))
      if (const std::optional<Register> found = register_behind(uses, answer))
        by_reader[found->reader] = history_of_register(ledger, *found, stock);
  std::vector<Accesses> histories;
  for (auto& [reader, history] : by_reader) histories.push_back(std::move(history));
  return histories;
}

}  // namespace review
