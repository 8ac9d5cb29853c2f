#include "mechanisms/editing/fugue.h"

#include <algorithm>

namespace editing {

Fugue::Operation Fugue::prepare(const Edit& edit) const {
  Operation operation{.erased = visible_ids(edit.position, edit.erased), .inserted = edit.inserted};
  if (edit.inserted.text.empty()) return operation;
  const Cursor left = edit.position == 0 ? Cursor{} : runs_.seek(edit.position - 1);
  operation.left = runs_[left].id + left.offset;
  // A character has a right child if the next one, visible or not, was typed after it.
  if (operation.left != runs_[left].last()) operation.right = operation.left + 1;
  else if (const auto next = runs_.next_run(left); next && runs_[*next].left == operation.left)
    operation.right = runs_[*next].id;
  return operation;
}

std::vector<IdSpan> Fugue::visible_ids(std::size_t position, std::size_t count) const {
  std::vector<IdSpan> spans;
  for (const std::size_t end = position + count; position < end; position += spans.back().length) {
    const Cursor at = runs_.seek(position);
    const std::size_t length = std::min(end - position, runs_[at].length - at.offset);
    spans.push_back({runs_[at].id + at.offset, static_cast<std::uint32_t>(length)});
  }
  return spans;
}

void Fugue::apply(const Operation& operation) {
  for (const IdSpan& ids : operation.erased) runs_.mark(ids, CharState::deleted);
  if (are_unused(operation.inserted.ids())) insert(operation);
}

bool Fugue::are_unused(IdSpan ids) const {
  const bool is_valid = ids.first.author != core::kNobody && ids.first < ids.first + ids.length;
  return is_valid && !runs_.find_first(ids);
}

void Fugue::insert(const Operation& operation) {
  const std::optional<Cursor> left = runs_.find(operation.left);
  if (!left) return;  // It was collected too early.
  runs_.split_after(*left);
  const Piece& piece = operation.inserted;
  const Cursor before = operation.newest_first ? skip_newer_runs(*left, piece.id)
                                               : skip_earlier_siblings(*left, operation);
  const Run run{.id = piece.id,
                .left = operation.left,
                .right = operation.right,
                .length = piece.ids().length};
  runs_.insert_after(before, run, piece.text);
}

bool Fugue::is_among(const std::vector<Cursor>& runs, CharId id) const {
  return std::any_of(runs.rbegin(), runs.rend(),
                     [&](Cursor at) { return runs_[at].ids().contains(id); });
}

// What others have typed at the same place: the descendants of the left origin, up to the right
// one. The author saw nothing there.
std::vector<Fugue::Cursor> Fugue::concurrent_runs(Cursor left, const Operation& operation) const {
  std::vector<Cursor> found;
  for (auto at = runs_.next_run(left); at; at = runs_.next_run(*at)) {
    const Run& run = runs_[*at];
    if (run.id == operation.right) break;
    if (run.left != operation.left && !is_among(found, run.left)) break;
    found.push_back(*at);
  }
  return found;
}

// Returns the run after which the operation belongs. Subtrees are passed whole or not at all, and
// that keeps words together.
Fugue::Cursor Fugue::skip_earlier_siblings(Cursor left, const Operation& operation) const {
  const std::vector<Cursor> concurrent = concurrent_runs(left, operation);
  Cursor passed = left;
  bool awaits_parent = false;  // Left children come first, but their parent decides.
  for (const Cursor at : concurrent) {
    const Run& run = runs_[at];
    if (run.left == operation.left) {
      if (run.right == operation.right && operation.inserted.id < run.id) break;
      awaits_parent = is_among(concurrent, run.right);
    }
    if (!awaits_parent) passed = at;
  }
  return passed;
}

Fugue::Cursor Fugue::skip_newer_runs(Cursor left, CharId id) const {
  const auto is_newer = [id](CharId other) {
    return other.counter != id.counter ? other.counter > id.counter : other.author > id.author;
  };
  for (auto at = runs_.next_run(left); at && is_newer(runs_[*at].id); at = runs_.next_run(*at))
    left = *at;
  return left;
}

// Nobody can type after such a tombstone any more. An operation names only a character that its
// author sees and the very next one, so of several in a row only the first is still needed.
void Fugue::collect(std::span<const IdSpan> erased) {
  if (erased.empty()) return;
  for (const IdSpan& ids : erased) runs_.mark(ids, CharState::deleted_everywhere);
  RunList needed;
  bool in_gap = false;
  runs_.for_each([&](Run run, std::string_view visible) {
    const bool is_gone = run.state == CharState::deleted_everywhere;
    if (is_gone) run.length = 1;
    if (!is_gone || !in_gap) needed.push_back(run, visible);
    in_gap = is_gone;
  });
  runs_ = std::move(needed);
}

Text Fugue::text() const {
  Text all;
  runs_.for_each([&](const Run& run, std::string_view visible) {
    if (!visible.empty()) all.pieces.push_back({.id = run.id, .text = std::string(visible)});
  });
  return all;
}

std::size_t Fugue::tombstones() const {
  std::size_t count = 0;
  runs_.for_each([&](const Run& run, std::string_view) { count += run.length - run.width(); });
  return count;
}

}  // namespace editing
