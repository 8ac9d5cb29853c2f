// What an editor shows of itself.
#include <algorithm>

#include "mechanisms/editing/editor/editor.h"

namespace editing {
namespace {

std::size_t count_missing(const Text& complete, const Text& shown) {
  std::size_t missing = 0;
  for (const Piece& piece : complete.pieces)
    for (std::size_t i = 0; i < piece.text.size(); ++i) missing += !shown.position_of(piece.id + i);
  return missing;
}

void append_run(std::vector<core::TextRun>& runs, core::TextRun run) {
  if (run.text.empty()) return;
  if (runs.empty() || runs.back().author != run.author || runs.back().unshared != run.unshared)
    runs.push_back(std::move(run));
  else runs.back().text += run.text;
}

}  // namespace

Text Editor::text(MergeRule rule) const {
  if (rule == MergeRule::fugue) return fugue_.text();
  return rule == MergeRule::transformation ? transformation_.text : last_write_.text;
}

std::uint32_t Editor::first_unshared_counter() const {
  for (const Change& change : log_.changes)
    if (log_.is_only_here(change.stamp)) return change.typed.first.counter;
  return next_counter_;
}

Editor::Insides Editor::insides() const {
  const Text current = text(settings_.merge);
  Insides shown{.tombstones = fugue_.tombstones(),
                .unstable = log_.changes.size(),
                .cursor = carets_[static_cast<std::size_t>(settings_.merge)].position_in(current)};
  const std::uint32_t unshared = first_unshared_counter();
  for (const auto& [id, characters] : current.pieces) {
    std::size_t shared = characters.size();
    if (id.author == id_)
      shared = std::min<std::size_t>(shared, unshared - std::min(unshared, id.counter));
    append_run(shown.text, {.text = characters.substr(0, shared), .author = id.author});
    append_run(shown.text,
               {.text = characters.substr(shared), .author = id.author, .unshared = true});
  }
  return shown;
}

core::RoleInfo Editor::role_info() const {
  if (settings_.merge == MergeRule::transformation && transformation_.server == id_)
    return {"server", 0};
  return {log_.everybody_has(overdue_) ? "editor" : "unsynced", 0};
}

void Editor::report(Step& step) const {
  const Text shown = text(settings_.merge);
  const auto unsent = std::ranges::count_if(log_.changes, [&](const Change& change) {
    return change.stamp.author == id_ && change.stamp.is_in(overdue_) &&
           log_.is_only_here(change.stamp);
  });
  const std::size_t missing =
      settings_.merge == MergeRule::fugue ? 0 : count_missing(fugue_.text(), shown);
  step.gauge(kLength, static_cast<double>(shown.str().size()));
  step.gauge(kMissing, static_cast<double>(missing));
  step.gauge(kUnsent, static_cast<double>(unsent));
  step.gauge(kTombstones, static_cast<double>(fugue_.tombstones()));
}

}  // namespace editing
