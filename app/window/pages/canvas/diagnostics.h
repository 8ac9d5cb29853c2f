// Finds problems in a system and suggests fixes: a line between incompatible groups, or a group
// that cannot start until it receives a message. No drawing here.
#pragma once
#include <string>
#include <vector>

#include "app/window/pages/canvas/draft.h"

namespace window {

struct Diagnostic {
  struct Fix {  // A fix: a group to add and connect.
    const world::Kind* kind = nullptr;
    bool calls = true;  // It calls `to`; otherwise `from` calls it.
    std::string words;
  };
  std::size_t from = kNoGroup;  // Source of the invalid line; kNoGroup: only `to` is affected.
  std::size_t to = kNoGroup;
  std::string title, words;
  std::vector<Fix> helps;
};
std::vector<Diagnostic> diagnose_system(const world::System& system);
// Applies a fix and returns the new group. Removes the invalid line, and a caller that the new
// group replaces.
std::size_t apply_fix(Draft& draft, const Diagnostic& trouble, const Diagnostic::Fix& help);

// Whether nodes of kind `from` can call nodes of kind `to`.
bool can_connect(const world::Kind& from, const world::Kind& to);
// Whether a line can begin at it: it calls others, or has subscribers.
bool has_out_port(const world::Kind& kind);
// Whether it works with the others through an interface, rather than only in labs of its own.
bool is_building_block(const world::Kind& kind);
// Whether any kind can call it.
bool is_callable(const world::Kind& kind);

}  // namespace window
