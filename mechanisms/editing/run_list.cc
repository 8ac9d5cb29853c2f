#include "mechanisms/editing/run_list.h"

#include <algorithm>

#include "mechanisms/core/check.h"

namespace editing {
namespace {

bool can_join(const Run& a, const Run& b) {
  return b.id == a.id + a.length && b.left == a.last() && b.right == kNoChar && a.state == b.state;
}

std::size_t width_before(const std::vector<Run>& runs, std::size_t end) {
  std::size_t width = 0;
  for (std::size_t i = 0; i < end; ++i) width += runs[i].width();
  return width;
}

}  // namespace

RunList::RunList() : chunks_(1), chunk_of_{{kNoChar, 0}} {
  chunks_[0].runs.push_back({.length = 1, .state = CharState::deleted});
}

RunList::Cursor RunList::seek(std::size_t position) const {
  CHECK(position < size_);
  while (position < finger_.position) {
    finger_.chunk = chunks_[finger_.chunk].previous;
    finger_.position -= chunks_[finger_.chunk].text.size();
  }
  while (position >= finger_.position + chunks_[finger_.chunk].text.size()) {
    finger_.position += chunks_[finger_.chunk].text.size();
    finger_.chunk = chunks_[finger_.chunk].next;
  }
  Cursor at{.chunk = finger_.chunk, .offset = position - finger_.position};
  for (; at.offset >= (*this)[at].width(); ++at.run) at.offset -= (*this)[at].width();
  return at;
}

std::optional<RunList::Cursor> RunList::find(CharId id) const {
  const std::size_t chunk = std::prev(chunk_of_.upper_bound(id))->second;
  const std::vector<Run>& runs = chunks_[chunk].runs;
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (runs[i].ids().contains(id)) return Cursor{chunk, i, id.counter - runs[i].id.counter};
  return std::nullopt;
}

std::optional<RunList::Cursor> RunList::find_first(IdSpan ids) const {
  if (ids.length == 0) return std::nullopt;
  if (const auto at = find(ids.first)) return at;
  const auto next = chunk_of_.upper_bound(ids.first);
  if (next == chunk_of_.end() || !ids.contains(next->first)) return std::nullopt;
  return find(next->first);
}

std::optional<RunList::Cursor> RunList::next_run(Cursor at) const {
  const Chunk& chunk = chunks_[at.chunk];
  if (at.run + 1 < chunk.runs.size()) return Cursor{at.chunk, at.run + 1};
  if (chunk.next == kNoChunk) return std::nullopt;
  return Cursor{chunk.next};
}

void RunList::split_after(Cursor at) {
  Run& run = chunks_[at.chunk].runs[at.run];
  const auto head = static_cast<std::uint32_t>(at.offset + 1);
  if (head == run.length) return;
  const Run tail{.id = run.id + head,
                 .left = run.id + at.offset,
                 .length = run.length - head,
                 .state = run.state};
  run.length = head;
  add_run(at, tail);
}

void RunList::insert_after(Cursor at, const Run& run, std::string_view text) {
  replace_text(at.chunk, at.run + 1, 0, text);
  Run& before = chunks_[at.chunk].runs[at.run];
  if (can_join(before, run)) before.length += run.length;
  else add_run(at, run);
  split_if_full(at.chunk);
}

void RunList::push_back(const Run& run, std::string_view text) {
  insert_after({last_chunk_, chunks_[last_chunk_].runs.size() - 1}, run, text);
}

void RunList::mark(IdSpan ids, CharState state) {
  while (std::optional<Cursor> at = find_first(ids)) {
    if (at->offset > 0) {
      split_after({at->chunk, at->run, at->offset - 1});
      ++at->run;
    }
    const std::uint32_t wanted = ids.length - ((*this)[*at].id.counter - ids.first.counter);
    split_after({at->chunk, at->run, std::min(wanted, (*this)[*at].length) - 1});
    Run& run = chunks_[at->chunk].runs[at->run];
    replace_text(at->chunk, at->run, run.width(), "");
    run.state = std::max(run.state, state);
    ids = {run.id + run.length, wanted - run.length};
    join_with_next(at->chunk, at->run);
    if (at->run > 0) join_with_next(at->chunk, at->run - 1);
    split_if_full(at->chunk);
  }
}

void RunList::add_run(Cursor after, const Run& run) {
  std::vector<Run>& runs = chunks_[after.chunk].runs;
  runs.insert(runs.begin() + after.run + 1, run);
  chunk_of_[run.id] = after.chunk;
}

void RunList::join_with_next(std::size_t chunk, std::size_t run) {
  std::vector<Run>& runs = chunks_[chunk].runs;
  if (run + 1 == runs.size() || !can_join(runs[run], runs[run + 1])) return;
  runs[run].length += runs[run + 1].length;
  chunk_of_.erase(runs[run + 1].id);
  runs.erase(runs.begin() + run + 1);
}

void RunList::replace_text(std::size_t chunk, std::size_t run, std::size_t erased,
                           std::string_view text) {
  chunks_[chunk].text.replace(width_before(chunks_[chunk].runs, run), erased, text);
  size_ = size_ - erased + text.size();
  if (chunk != finger_.chunk) finger_ = {};  // Its chunk may have moved.
}

void RunList::split_if_full(std::size_t chunk) {
  Chunk& full = chunks_[chunk];
  if (full.runs.size() <= kMaxRuns) return;
  const std::size_t half = full.runs.size() / 2, added = chunks_.size();
  const std::size_t width = width_before(full.runs, half);
  Chunk tail{.runs = {full.runs.begin() + half, full.runs.end()},
             .text = full.text.substr(width),
             .previous = chunk,
             .next = full.next};
  full.runs.resize(half);
  full.text.resize(width);
  full.next = added;
  if (tail.next == kNoChunk) last_chunk_ = added;
  else chunks_[tail.next].previous = added;
  for (const Run& run : tail.runs) chunk_of_[run.id] = added;
  chunks_.push_back(std::move(tail));
}

}  // namespace editing
