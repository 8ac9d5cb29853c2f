#include "labs/analysis/review/growth/growing_values.h"

namespace review {
namespace {

using check::Promise;

template <class Test>
std::set<std::string> places_with(const Accesses& accesses, const Test& test) {
  std::set<std::string> places;
  for (const Access& access : accesses)
    if (test(access)) places.insert(access.place());
  return places;
}

bool counts(const Access& access) { return access.call.function == core::Function::add; }
bool counts_or_inserts(const Access& access) {
  return counts(access) || access.call.function == core::Function::insert;
}
bool may_shrink(const Access& access) {
  return counts(access) ? access.call.value.starts_with('-')
                        : !access.is_read() && !counts_or_inserts(access);
}

// What a user knows that a key has, at least.
struct Floor {
  double count = -std::numeric_limits<double>::infinity();
  std::set<std::string> elements{};

  static Floor of(const std::string& value, bool is_counter) {
    const std::vector<std::string> words = core::split_words(value);
    if (!is_counter) return {.elements = {words.begin(), words.end()}};
    Floor number{.count = 0};
    core::parse(value, number.count);
    return number;
  }
  bool covers(const Floor& other) const {
    return count >= other.count && std::ranges::includes(elements, other.elements);
  }
  void raise_to(const Floor& other) {
    count = std::max(count, other.count);
    elements.insert(other.elements.begin(), other.elements.end());
  }
};

const Access* find_disagreement(const Accesses& accesses, std::uint64_t quiet) {
  const auto busy = places_with(
      accesses, [&](const Access& write) { return !write.is_read() && write.first_event > quiet; });
  std::map<std::string, std::optional<std::string>> values;
  for (const Access& read : accesses)
    if (read.first_event > quiet && read.is_ok() && !busy.contains(read.place()) &&
        values.emplace(read.place(), read.result.value).first->second != read.result.value)
      return &read;
  return nullptr;
}

}  // namespace

Accesses take_growing_values(Accesses& accesses) {
  const std::set<std::string> places = places_with(accesses, counts_or_inserts);
  Accesses taken;
  for (Access& access : std::exchange(accesses, {}))
    (places.contains(access.place()) ? taken : accesses).push_back(std::move(access));
  return taken;
}

const Access* find_step_back(const Accesses& accesses, Promise promise, std::uint64_t quiet) {
  if (promise == Promise::convergent) return find_disagreement(accesses, quiet);
  const auto shrinking = places_with(accesses, may_shrink),
             counters = places_with(accesses, counts);
  struct Session {
    Floor floor;
    std::uint64_t since = 0;  // The event with which the user has learned it.
  };
  std::map<std::pair<std::uint64_t, std::string>, Session> sessions;
  for (const Access& access : accesses) {
    if (!access.is_ok() || shrinking.contains(access.place())) continue;
    Session& session = sessions[{access.call.process, access.place()}];
    const Floor seen = Floor::of(
        access.is_read() || counts(access) ? access.result.value.value_or("") : access.call.value,
        counters.contains(access.place()));
    if (access.is_read() && access.first_event > session.since && !seen.covers(session.floor))
      return &access;
    if (promise == (access.is_read() ? Promise::read_your_writes : Promise::monotonic_reads) ||
        (counts(access) && !access.result.value))
      continue;
    session.floor.raise_to(seen);
    session.since = std::max(session.since, access.last_event);
  }
  return nullptr;
}

// Causality spans keys. A transaction does not say what its addition has made of the counter.
bool step_back_decides(const Accesses& accesses, Promise promise) {
  return promise == Promise::convergent ||
         std::ranges::none_of(accesses, [&](const Access& access) {
           return promise == Promise::causal || may_shrink(access) ||
                  (counts(access) && access.is_ok() && !access.result.value);
         });
}

}  // namespace review
