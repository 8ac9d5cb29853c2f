#include "labs/analysis/review/histories/user_view.h"

#include "labs/analysis/review/runs/call_graph.h"
#include "labs/analysis/review/runs/data_uses.h"

namespace review {
namespace {

using Question = std::pair<std::string, std::string>;  // An endpoint and a key.

// Any other endpoint that skips a read means to, as with `when`.
std::set<std::string> endpoints_with_shortcuts(const world::System& system) {
  return trace_calls(system).requests_with(
      [](const CallGraph::Call& call) { return call.is_cached || call.action.fallback; });
}

void move_to_place_of(const Access& other, Access& access) {
  access.store = other.store;
  access.key = other.key;
  access.cell = other.cell;
  access.call.key = other.call.key;
  access.call.initial = other.call.initial;
}

// For each question, a read whose value was the answer. Null if reads of several keys were. A read that has
// found nothing counts only if none has found anything.
std::map<Question, const Access*> sources_of_answers(const Ledger& ledger,
                                                     const Accesses& accesses) {
  std::array<std::map<Question, const Access*>, 2> sources;
  for (const Access& read : accesses) {
    const Access* const request = ledger.request_of(read);
    if (request == nullptr || !read.is_read() || !read.is_ok() ||
        read.last_event > request->last_event ||
        request->result.value.value_or("") != read.result.value.value_or(""))
      continue;
    const Access*& known = sources[!read.result.value]
                               .emplace(Question{request->call.value, request->call.key}, &read)
                               .first->second;
    if (known != nullptr && known->place() != read.place()) known = nullptr;
  }
  sources[0].merge(sources[1]);
  return sources[0];
}

// The fixed text around a value that a handler passes on, as in `<b>{value}</b>`.
struct Wrapping {
  std::string before, after;

  bool fits(const std::string& value) const {
    return value.size() >= before.size() + after.size() && value.starts_with(before) &&
           value.ends_with(after);
  }
  void remove_from(std::string& value) const {
    if (fits(value))
      value = value.substr(before.size(), value.size() - before.size() - after.size());
  }
};

std::vector<Wrapping> wrappings_in(world::System system) {
  std::vector<Wrapping> wrappings;
  for (world::Group& group : system.groups)
    change_actions(group, [&](const handlers::Action& action) {
      for (const std::string& word : action.arguments)
        for (const std::string_view content : {"{value}", "{result}"})
          if (const std::size_t at = word.find(content); at != word.npos && word != content)
            wrappings.push_back({word.substr(0, at), word.substr(at + content.size())});
    });
  return wrappings;
}

// Only subscribers write it, each with the value that its request has put in a store without initial data.
bool reads_plain_copy(const DataUses& uses, const DataUse& read) {
  const auto puts_sent_value = [](const DataUse& use) {
    return use.function == core::Function::put && use.value == "{value}" && !use.is_volatile() &&
           !use.action.fenced;
  };
  bool is_copy = false;
  for (const DataUse& write : uses) {
    if (!write.writes() || write.function == core::Function::del || !write.meets(read)) continue;
    is_copy = puts_sent_value(write) && write.timing == DataUse::Timing::message &&
              std::any_of(uses.data(), &write, [&](const DataUse& original) {
                return original.request == write.request && puts_sent_value(original) &&
                       original.timing == DataUse::Timing::awaited &&
                       original.store != write.store && original.store->preload == 0;
              });
    if (!is_copy) break;
  }
  return is_copy;
}

}  // namespace

void unwrap_values(const world::System& system, Accesses& accesses) {
  for (const Wrapping& wrapping : wrappings_in(system)) {
    std::map<std::string, bool> is_wrapped;  // By place: whether all its writes are.
    for (const Access& write : accesses)
      if (!write.is_read() && write.call.function != core::Function::del)
        is_wrapped.emplace(write.place(), true).first->second &=
            write.call.function == core::Function::put && wrapping.fits(write.call.value);
    for (Access& access : accesses) {
      if (!is_wrapped[access.place()]) continue;
      wrapping.remove_from(access.call.value);
      if (access.result.value) wrapping.remove_from(*access.result.value);
      for (std::string& sibling : access.result.siblings) wrapping.remove_from(sibling);
    }
  }
}

void add_unaudited_answers(const Ledger& ledger, const world::System& system, Accesses& accesses) {
  const std::set<std::string> endpoints = endpoints_with_shortcuts(system);
  auto sources = sources_of_answers(ledger, accesses);
  std::set<std::pair<std::uint64_t, std::string>> asked;
  std::set<std::string> written, computed;
  for (const Access& access : accesses) {
    if (access.is_ok()) asked.emplace(access.trace, access.place());
    if (sets_value(access.call.function)) written.insert(access.call.value);
    else if (!access.is_read() && access.call.function != core::Function::del)
      computed.insert(access.place());
    for (const auto& [key, value] : access.call.initial) written.insert(value);
  }
  Accesses answers;
  for (Access answer : ledger.endpoint_requests()) {
    const Access* const source = sources[{answer.call.value, answer.call.key}];
    if (source == nullptr || !endpoints.contains(answer.call.value) || !answer.is_ok() ||
        answer.result.declined || asked.contains({answer.call.id, source->place()}))
      continue;
    answer.call.function = core::Function::get;
    answer.call.value.clear();
    move_to_place_of(*source, answer);
    const std::string value = answer.result.value.value_or("");
    if (value.empty() || !(written.contains(value) || computed.contains(source->place())))
      answer.result.value.reset();
    answers.push_back(std::move(answer));
  }
  std::ranges::move(answers, std::back_inserter(accesses));
  std::ranges::stable_sort(accesses, {}, &Access::first_event);
}

void merge_copies(const Ledger& ledger, Accesses& accesses) {
  std::map<std::string, Access> first_writes;              // By value.
  std::map<std::string, const Access*> originals;          // By place. Null: it is no copy.
  std::map<std::string, std::set<std::uint64_t>> writers;  // By place: their traces.
  for (const Access& write : accesses) {
    if (write.is_read() ||
        (write.call.value.empty() && write.call.function == core::Function::put) ||
        write.call.function == core::Function::del)
      continue;
    const Access& first = first_writes.emplace(write.call.value, write).first->second;
    const bool copies = write.call.function == core::Function::put &&
                        first.place() != write.place() && ledger.request_of(first) != nullptr &&
                        (write.trace == first.trace || ledger.request_of(write) == nullptr);
    const Access*& original = originals.emplace(write.place(), &first).first->second;
    if (!copies || (original != nullptr && original->place() != first.place())) original = nullptr;
    writers[write.place()].insert(write.trace);
  }
  // A copy is deleted only with its original.
  std::set<std::pair<std::uint64_t, std::string>> deletes;
  for (const Access& write : accesses)
    if (write.call.function == core::Function::del && ledger.request_of(write) != nullptr)
      deletes.emplace(write.trace, write.place());
  for (const auto& [trace, place] : deletes)
    if (originals[place] != nullptr && !deletes.contains({trace, originals[place]->place()}))
      originals.erase(place);
  // A key that only one request writes is a record of it, and is not meant to follow the original.
  std::erase_if(originals, [&](const auto& entry) {
    return entry.second != nullptr && writers[entry.first] == std::set{entry.second->trace};
  });
  std::erase_if(accesses, [&](const Access& access) {
    return !access.is_read() && originals[access.place()] != nullptr;
  });
  for (Access& read : accesses)
    if (const Access* const original = originals[read.place()]) {
      if (read.cache.empty()) read.cache = read.store;
      if (read.result.value == "" ||
          (!read.call.initial.empty() && read.has_returned(read.call.initial.begin()->second)))
        read.result.value = original->call.initial.empty()
                                ? std::nullopt
                                : std::optional(original->call.initial.begin()->second);
      move_to_place_of(*original, read);
    }
}

const Access* find_garbled_copy(const world::System& system, const Accesses& accesses) {
  const DataUses uses = trace_data(system);
  for (const DataUse& use : uses) {
    if (!use.is_answer || !reads_plain_copy(uses, use)) continue;
    std::set<std::string> originals{""};
    for (const Access& write : accesses)
      if (!write.is_read() && write.store != use.store->name) originals.insert(write.call.value);
    const Access* garbled = nullptr;
    bool has_matched = false;
    for (const Access& read : accesses) {
      if (!read.is_read() || !read.is_ok() || read.store != use.store->name ||
          !read.call.initial.empty() || read.result.value.value_or("").empty() ||
          !can_be_same_key(use.key, read.key))
        continue;
      if (originals.contains(*read.result.value)) has_matched = true;
      else garbled = &read;
    }
    if (garbled != nullptr && !has_matched && originals.size() > 1) return garbled;
  }
  return nullptr;
}

}  // namespace review
