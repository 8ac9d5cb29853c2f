// Fugue, a CRDT for text (Weidner, Kleppmann: The Art of the Fugue: Minimizing Interleaving in
// Collaborative Text Editing, 2023).
//
// In the paper, the text is an in-order walk of a tree. A new character becomes a right child of the
// one to its left or, if that has a right child already, a left child of the next one. Siblings are
// ordered by id. Here the tree is implicit, in two origins for each character: `left` is the one
// after which it was typed, and `right` is its parent if it is a left child.
//
// Guarantees, if operations are applied in causal order, any number of times:
//   1. Replicas that have applied the same operations have the same text.
//   2. Words that are typed concurrently at one place stay whole, forwards or backwards.
//   3. Collecting tombstones changes the outcome of no operation.
#pragma once
#include <span>

#include "mechanisms/editing/run_list.h"

namespace editing {

class Fugue {
 public:
  struct Operation {
    std::vector<IdSpan> erased{};
    Piece inserted{};
    CharId left{}, right{};
    // Placed as in RGA (Roh et al. 2011), which breaks guarantee 2. Its id is a Lamport timestamp.
    bool newest_first{};
    FIELDS(Operation, erased, inserted, left, right, newest_first)
  };

  // The edit must lie within the text. Its author applies the result like everybody else.
  Operation prepare(const Edit& edit) const;
  void apply(const Operation& operation);
  // Requires that every replica has deleted these characters, and that all operations from before
  // then have been applied here, for the last time.
  void collect(std::span<const IdSpan> erased);

  Text text() const;
  std::size_t size() const { return runs_.size(); }
  std::size_t tombstones() const;
  const RunList& runs() const { return runs_; }

  // fugue_format.cc
  core::Bytes save() const;
  static Fugue load(core::BytesView saved);  // Throws core::Malformed.

 private:
  using Cursor = RunList::Cursor;

  std::vector<IdSpan> visible_ids(std::size_t position, std::size_t count) const;
  bool are_unused(IdSpan ids) const;
  void insert(const Operation& operation);
  bool is_among(const std::vector<Cursor>& runs, CharId id) const;
  std::vector<Cursor> concurrent_runs(Cursor left, const Operation& operation) const;
  Cursor skip_earlier_siblings(Cursor left, const Operation& operation) const;
  Cursor skip_newer_runs(Cursor left, CharId id) const;

  RunList runs_;
};

}  // namespace editing
