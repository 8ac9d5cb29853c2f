// Shrinks a run in which a promise broke: keeps only the user commands needed to break the same
// promise, as early as possible.
#pragma once
#include <optional>
#include <string>

#include "labs/analysis/check/promise.h"
#include "labs/analysis/compare/figures.h"
#include "labs/engine/replay/recipe.h"

namespace compare {

// What broke: a node invariant, or a promise to clients.
struct Violation {
  std::string kind, invariant;  // "raft", "Election Safety". No kind: it is a promise to clients.
  check::Promise promise{};
  core::Time at{};  // When the invariant broke; for a promise to clients, the end of the run.
  std::string reason;
  bool same_as(const Violation& other) const {
    return kind == other.kind && invariant == other.invariant &&
           (!kind.empty() || promise == other.promise);
  }
};
// `Election Safety (raft)`, `linearizable`.
std::string name_of(const Violation& broken);

// What breaks when the recipe is run. If `promises` is empty, the first violated invariant takes
// precedence. Otherwise it is the first broken promise from `promises`, or else from the lab's
// conditions, or else linearizability. Nullopt if nothing breaks. `told` may throw.
std::optional<Violation> find_violation(const replay::Recipe& recipe,
                                        const std::vector<check::Promise>& promises,
                                        const Progress& progress);

struct ShrinkResult {
  replay::Recipe recipe;  // With the remaining commands. It ends soon after the invariant breaks.
  Violation broken;
  std::size_t given = 0, reruns = 0;  // The original number of commands; the number of reruns.
};
// Shrinks until no command can be removed or moved much earlier. `told` gets the fraction of
// commands that are removed or known to be needed; it may throw to cancel.
ShrinkResult shrink(const replay::Recipe& recipe, const Violation& broken,
                    const Progress& progress);

}  // namespace compare
