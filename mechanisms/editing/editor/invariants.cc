#include "mechanisms/editing/editor/invariants.h"

#include <algorithm>

namespace editing {
namespace {

// A character that was typed right before another may be parted from it only by text that was also
// typed before that one. So at each place, characters and their right origins nest like brackets.
bool has_interleaving(const RunList& runs) {
  std::map<CharId, std::vector<CharId>> open_at;  // By left origin.
  bool crossed = false;
  runs.for_each([&](const Run& run, std::string_view) {
    std::vector<CharId>& open = open_at[run.left];
    while (!open.empty() && open.back() == run.id) open.pop_back();
    crossed = crossed || std::ranges::count(open, run.id) > 0;
    if (runs.find(run.right)) open.push_back(run.right);
  });
  return crossed;
}

}  // namespace

std::string Invariants::after(std::span<const Editor* const> all, std::size_t stepped) {
  const Editor* const editor = all[stepped];
  if (editor == nullptr || checked_[stepped] == editor->version()) return "";
  checked_[stepped] = editor->version();
  if (has_interleaving(editor->fugue().runs()))
    return editor->name() + " has interleaved what two people typed at one place";

  const auto has_same_changes = [&](const Editor* other) {
    return other != nullptr && other->version() == editor->version();
  };
  const bool is_quiet = std::ranges::all_of(all, has_same_changes);
  for (const Editor* const other : all) {
    if (other == editor || !has_same_changes(other)) continue;
    for (const MergeRule rule :
         {MergeRule::fugue, MergeRule::transformation, MergeRule::last_write_wins})
      if ((is_quiet || rule == MergeRule::fugue) &&
          editor->text(rule).str() != other->text(rule).str())
        return editor->name() + " and " + other->name() + " have the same edits, but `" +
               std::string(core::name_of(rule)) + "` gives them different texts";
  }
  return "";
}

}  // namespace editing
