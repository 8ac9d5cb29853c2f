// A B+ tree of pages on disk (Comer, The Ubiquitous B-Tree, 1979). A lookup reads one page of each
// level. A write changes one leaf, and the next checkpoint saves that whole page.
//
// As in WiredTiger and LMDB, a page is never overwritten (Rodeh, B-trees, Shadowing, and Clones, 2008):
// it is copied along with its ancestors, so a crash cannot leave a split half done.
#pragma once
#include "mechanisms/core/local_store/engine/tree.h"

namespace storage {

class BTree {
 public:
  BTree(TreeContext& context, const Manifest& manifest);

  Value get(TreeContext& context, const std::string& key) const;
  void write(TreeContext& context, const Row& row);
  void checkpoint(TreeContext& context, core::Step& step) const;
  void rebuild_filters(const TreeContext& context);
  KeyValues scan(const Pager& pager) const;
  std::vector<LevelSummary> summarize(const Pager& pager) const;
  friend bool operator==(const BTree&, const BTree&) = default;

 private:
  void write_below(Pager& pager, FileId& id, const Row& row);
  void write_to_leaf(File& leaf, const Row& row);

  FileId root_;
  KeyFilter filter_;  // Of all keys.
};

}  // namespace storage
