// Linearizability: can these operations be ordered, each between its beginning and its end, so that
// a single sequential copy of the object would return the same results? (Herlihy and Wing:
// Linearizability, 1990.)
//
// The search follows Wing and Gong (1993), with Lowe's just-in-time linearization (Testing for
// linearizability, 2017) and per-key partitioning (linearizability is local). It processes
// operation ends in order, and keeps every configuration (the object's state, and which open
// operations have taken effect) that explains the history so far. The first end with no
// configuration left marks the shortest prefix that cannot be linearized.
//
// A pass shows only that this history is linearizable, not that the system is: the check can only
// find errors.
#pragma once
#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "labs/analysis/check/history.h"

namespace check {

// mutex: a lock that any process may release. multi_register: registers that transactions read and
// write together. Only check_linearizable() checks these two. list_append, rw_register: Elle-style
// transactions over lists and registers, which are checked only against isolation levels.
enum class Model { reg, cas_register, kv, mutex, multi_register, list_append, rw_register };
constexpr bool is_transactional(Model model) { return model >= Model::list_append; }

struct UnknownModel : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// `register`, `cas-register`, `kv`, `mutex`, `multi-register`, `list-append` or `rw-register`.
// Throws UnknownModel, which suggests the closest match.
Model find_model(std::string_view name);
// The model that supports all these operations, preferring kv (which labs use); nullopt if none
// does.
std::optional<Model> find_model(const History& history);

struct SearchLimits {
  std::size_t configurations = 2'000'000;  // The most kept at once, per key.
  std::chrono::milliseconds time{60'000};
  std::size_t bytes = std::size_t{1} << 30;  // Approximate memory limit for the search.
  const std::atomic<bool>* stop = nullptr;   // Cancellation flag, polled periodically.
  bool smallest = true;                      // On a violation, search for a minimal witness.
};

struct Verdict {
  enum class Answer { kept, broken, unknown };
  Answer answer = Answer::kept;
  std::string reason;         // An explanation; empty if the promise is kept.
  std::uint64_t prefix = 0;   // The shortest offending prefix ends with the nth beginning or end.
  std::size_t operation = 0;  // The operation that cannot be linearized,
  // and the evidence: from check_linearizable(), all operations on the key that were open when it
  // ended; from judge(), a minimal subset that is invalid on its own.
  std::vector<std::size_t> relevant;
};

// Throws BadHistory if the model does not support an operation.
Verdict check_linearizable(const History& history, Model model, const SearchLimits& limits = {});

}  // namespace check
