// Finds problems in a system and suggests fixes: a line between incompatible groups, or a group
// that cannot start until it receives a message. No drawing here.
#pragma once
#include <string>
#include <vector>

#include "app/window/pages/canvas/draft.h"

namespace window {

struct Diagnostic {
  struct Fix {  // A group to add and connect or, without a kind, new settings or callers for `to`.
    const world::Kind* kind = nullptr;
    bool calls = true;  // It calls `to`; otherwise `from` calls it.
    std::string words;
    world::SettingValues settings{};
    std::string explanation{};           // Of a fix without a kind.
    std::vector<std::size_t> callers{};  // Each gets a line to `to`.
    std::vector<std::string> paths{};    // Each is requested by a copy of the users of `to`.
  };
  std::size_t from = kNoGroup;  // Source of the invalid line; kNoGroup: only `to` is affected.
  std::size_t to = kNoGroup;
  std::string title, words;
  std::vector<Fix> helps;
  bool is_warning = false;  // The system runs all the same.
};
std::vector<Diagnostic> diagnose_system(const world::System& system);
// Warnings for a draft that can run: monitoring or an authorization server that nobody uses.
std::vector<Diagnostic> diagnose_unused(const Draft& draft);
// Applies a fix and returns the new or changed group. Removes the invalid line, and a caller that the new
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

// A sidecar or an authority is called by nobody. Its line leads to the box that it serves.
bool only_attaches(const world::Kind& kind);

}  // namespace window
