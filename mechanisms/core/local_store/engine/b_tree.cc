#include "mechanisms/core/local_store/engine/b_tree.h"

#include <algorithm>

namespace storage {
namespace {

bool is_leaf(const File& page) { return page.children.empty(); }
// A page of one or two large rows just gets longer.
bool is_overfull(const File& page) { return page.rows.size() > 2 && page.bytes() > kPageBytes; }
bool is_underfull(const File& page) { return page.bytes() < kPageBytes / 4; }

std::size_t child_for(const File& page, const std::string& key) {
  return std::ranges::upper_bound(page.rows, key, {}, &Row::key) - page.rows.begin();
}

void split_child(Pager& pager, File& parent, std::size_t index) {
  File& left = pager.edit(parent.children[index]);
  const std::size_t half = left.rows.size() / 2;
  parent.rows.insert(parent.rows.begin() + index, Row{.key = left.rows[half].key});
  // The middle key of an inner page moves up. That of a leaf is copied, since it has a value.
  File right;
  right.rows.assign(left.rows.begin() + half + (is_leaf(left) ? 0 : 1), left.rows.end());
  left.rows.resize(half);
  if (!is_leaf(left)) {
    right.children.assign(left.children.begin() + half + 1, left.children.end());
    left.children.resize(half + 1);
  }
  parent.children.insert(parent.children.begin() + index + 1, pager.create(std::move(right)));
}

void merge_with_next_child(Pager& pager, File& parent, std::size_t index) {
  File& left = pager.edit(parent.children[index]);
  const File& right = pager.read(parent.children[index + 1]);
  if (!is_leaf(left)) left.rows.push_back(parent.rows[index]);
  left.rows.insert(left.rows.end(), right.rows.begin(), right.rows.end());
  left.children.insert(left.children.end(), right.children.begin(), right.children.end());
  pager.remove(parent.children[index + 1]);
  parent.rows.erase(parent.rows.begin() + index);
  parent.children.erase(parent.children.begin() + index + 1);
}

// A merge that is followed by a split amounts to borrowing from the sibling.
void rebalance_child(Pager& pager, File& parent, std::size_t index) {
  if (parent.children.size() > 1 && is_underfull(pager.peek(parent.children[index]))) {
    index = std::min(index, parent.children.size() - 2);
    merge_with_next_child(pager, parent, index);
  }
  if (is_overfull(pager.peek(parent.children[index]))) split_child(pager, parent, index);
}

// Calls visit(id, page, depth), parents first and in key order.
void for_each_page(const Pager& pager, FileId id, std::size_t depth, const auto& visit) {
  const File& page = pager.peek(id);
  visit(id, page, depth);
  for (const FileId child : page.children) for_each_page(pager, child, depth + 1, visit);
}

}  // namespace

BTree::BTree(TreeContext& context, const Manifest& manifest)
    : root_(manifest.levels.empty() ? context.pager.create({}) : manifest.levels[0].at(0)) {}

Value BTree::get(TreeContext& context, const std::string& key) const {
  const Row* const row = filter_.find(key, context.filter_stats, [&] {
    const File* page = &context.pager.read(root_);
    while (!is_leaf(*page)) page = &context.pager.read(page->children[child_for(*page, key)]);
    return page->find(key);
  });
  return row != nullptr ? row->value : std::nullopt;
}

// The tree grows and shrinks only at the root, so all leaves have the same depth.
void BTree::write(TreeContext& context, const Row& row) {
  Pager& pager = context.pager;
  if (!filter_.make_room()) rebuild_filters(context);
  write_below(pager, root_, row);
  if (is_overfull(pager.peek(root_))) {
    root_ = pager.create({.children = {root_}});
    split_child(pager, pager.edit(root_), 0);
  }
  while (pager.peek(root_).children.size() == 1) root_ = pager.remove(root_).children[0];
}

void BTree::write_below(Pager& pager, FileId& id, const Row& row) {
  File& page = pager.edit(id);
  if (is_leaf(page)) return write_to_leaf(page, row);
  const std::size_t index = child_for(page, row.key);
  write_below(pager, page.children[index], row);
  rebalance_child(pager, page, index);
}

void BTree::write_to_leaf(File& leaf, const Row& row) {
  const auto at = leaf.rows.begin() + leaf.lower_bound(row.key);
  const bool exists = at != leaf.rows.end() && at->key == row.key;
  if (exists && row.value) {
    *at = row;
  } else if (exists) {
    leaf.rows.erase(at);
    filter_.erase(row.key);
  } else if (row.value) {
    leaf.rows.insert(at, row);
    filter_.insert(row.key);
  }
}

void BTree::checkpoint(TreeContext& context, core::Step& step) const {
  context.pager.commit(step, {.engine = EngineType::btree, .levels = {{root_}}});
}

void BTree::rebuild_filters(const TreeContext& context) {
  constexpr std::size_t kMinCapacity = 96;
  const KeyValues data = scan(context.pager);
  filter_ = KeyFilter(context.settings, std::max(kMinCapacity, data.size() * 3 / 2));
  for (const auto& [key, value] : data) filter_.insert(key);
}

KeyValues BTree::scan(const Pager& pager) const {
  KeyValues data;
  for_each_page(pager, root_, 0, [&](FileId, const File& page, std::size_t) {
    for (const Row& row : page.rows)
      if (row.value) data.emplace_hint(data.end(), row.key, *row.value);
  });
  return data;
}

std::vector<LevelSummary> BTree::summarize(const Pager& pager) const {
  std::vector<LevelSummary> levels;
  for_each_page(pager, root_, 0, [&](FileId id, const File& page, std::size_t depth) {
    if (depth == levels.size()) levels.emplace_back();
    levels[depth].add(id, page);
  });
  return levels;
}

}  // namespace storage
