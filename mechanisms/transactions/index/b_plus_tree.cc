#include "mechanisms/transactions/index/b_plus_tree.h"

#include <algorithm>

namespace transactions {
namespace {

using Offset = std::ptrdiff_t;

template <class T>
void move_tail(std::vector<T>& from, std::size_t begin, std::vector<T>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin() + static_cast<Offset>(begin)),
            std::make_move_iterator(from.end()));
  from.resize(begin);
}

}  // namespace

BPlusTree::BPlusTree(std::size_t most) : max_keys_(std::max<std::size_t>(3, most)), nodes_(1) {}

BPlusTree::Path BPlusTree::path_to(const std::string& key) const {
  Path way;
  NodeIndex at = root_;
  while (!nodes_[at].is_leaf()) {
    const auto& keys = nodes_[at].keys;
    const auto child =
        static_cast<std::size_t>(std::upper_bound(keys.begin(), keys.end(), key) - keys.begin());
    way.emplace_back(at, child);
    at = nodes_[at].children[child];
  }
  way.emplace_back(at, 0);
  return way;
}

BPlusTree::NodeIndex BPlusTree::allocate_node(Node node) {
  if (free_.empty()) {
    nodes_.push_back(std::move(node));
    return static_cast<NodeIndex>(nodes_.size() - 1);
  }
  const NodeIndex place = free_.back();
  free_.pop_back();
  nodes_[place] = std::move(node);
  return place;
}

bool BPlusTree::contains(const std::string& key) const {
  const auto& keys = nodes_[path_to(key).back().first].keys;
  return std::binary_search(keys.begin(), keys.end(), key);
}

std::vector<std::string> BPlusTree::keys_in_range(const std::string& from,
                                                  const std::string& until) const {
  std::vector<std::string> result;
  for (NodeIndex at = path_to(from).back().first; at != kNone; at = nodes_[at].next)
    for (const std::string& key : nodes_[at].keys) {
      if (!until.empty() && key >= until) return result;
      if (key >= from) result.push_back(key);
    }
  return result;
}

bool BPlusTree::insert(const std::string& key) {
  Path way = path_to(key);
  auto& keys = nodes_[way.back().first].keys;
  const auto at = std::lower_bound(keys.begin(), keys.end(), key);
  if (at != keys.end() && *at == key) return false;
  keys.insert(at, key);
  ++size_;
  split_overfull_nodes(std::move(way));
  return true;
}

// Split overfull nodes, from the leaf up.
void BPlusTree::split_overfull_nodes(Path way) {
  while (!way.empty() && nodes_[way.back().first].keys.size() > max_keys_) {
    const NodeIndex left = way.back().first;
    way.pop_back();
    ++splits_;
    Node right;
    const std::size_t middle = nodes_[left].keys.size() / 2;
    std::string up = nodes_[left].keys[middle];
    // The middle key is copied up from a leaf, but moved up from an inner node.
    const bool leaf = nodes_[left].is_leaf();
    move_tail(nodes_[left].keys, leaf ? middle : middle + 1, right.keys);
    if (!leaf) {
      nodes_[left].keys.pop_back();
      move_tail(nodes_[left].children, middle + 1, right.children);
    }
    right.next = nodes_[left].next;
    const NodeIndex other = allocate_node(std::move(right));
    if (leaf) nodes_[left].next = other;
    if (way.empty()) {
      root_ = allocate_node({{std::move(up)}, {left, other}, kNone});
      return;
    }
    Node& parent = nodes_[way.back().first];
    const auto child = static_cast<Offset>(way.back().second);
    parent.keys.insert(parent.keys.begin() + child, std::move(up));
    parent.children.insert(parent.children.begin() + child + 1, other);
  }
}

bool BPlusTree::erase(const std::string& key) {
  Path way = path_to(key);
  auto& keys = nodes_[way.back().first].keys;
  const auto at = std::lower_bound(keys.begin(), keys.end(), key);
  if (at == keys.end() || *at != key) return false;
  keys.erase(at);
  --size_;
  fix_underflow(std::move(way));
  return true;
}

// Fix underfull nodes, from the leaf up.
void BPlusTree::fix_underflow(Path way) {
  for (way.pop_back(); !way.empty(); way.pop_back()) {
    const auto [parent, child] = way.back();
    const auto& children = nodes_[parent].children;
    const std::size_t least = max_keys_ / 2;
    if (nodes_[children[child]].keys.size() >= least) return;
    if (child > 0 && nodes_[children[child - 1]].keys.size() > least)
      return borrow_from_sibling(parent, child - 1, true);
    if (child + 1 < children.size() && nodes_[children[child + 1]].keys.size() > least)
      return borrow_from_sibling(parent, child, false);
    merge_siblings(parent, child > 0 ? child - 1 : child);
  }
  if (nodes_[root_].is_leaf() || !nodes_[root_].keys.empty()) return;
  free_.push_back(root_);
  root_ = std::exchange(nodes_[root_], {}).children.front();
}

// Moves one key between two siblings; `left` is the first of them.
void BPlusTree::borrow_from_sibling(NodeIndex parent, std::size_t left, bool from_left) {
  std::string& between = nodes_[parent].keys[left];
  Node &a = nodes_[nodes_[parent].children[left]], &b = nodes_[nodes_[parent].children[left + 1]];
  if (from_left) {
    b.keys.insert(b.keys.begin(), a.is_leaf() ? a.keys.back() : between);
    between = a.keys.back();
    a.keys.pop_back();
    if (!a.is_leaf()) {
      b.children.insert(b.children.begin(), a.children.back());
      a.children.pop_back();
    }
    return;
  }
  a.keys.push_back(a.is_leaf() ? b.keys.front() : between);
  between = a.is_leaf() ? b.keys[1] : b.keys.front();
  b.keys.erase(b.keys.begin());
  if (!a.is_leaf()) {
    a.children.push_back(b.children.front());
    b.children.erase(b.children.begin());
  }
}

// Merges two siblings.
void BPlusTree::merge_siblings(NodeIndex parent, std::size_t left) {
  ++merges_;
  Node& above = nodes_[parent];
  const NodeIndex gone = above.children[left + 1];
  Node &a = nodes_[above.children[left]], &b = nodes_[gone];
  if (!a.is_leaf()) a.keys.push_back(above.keys[left]);
  move_tail(b.keys, 0, a.keys);
  move_tail(b.children, 0, a.children);
  a.next = b.next;
  above.keys.erase(above.keys.begin() + static_cast<Offset>(left));
  above.children.erase(above.children.begin() + static_cast<Offset>(left) + 1);
  b = {};
  free_.push_back(gone);
}

std::size_t BPlusTree::height() const { return path_to("").size(); }

std::vector<BPlusTree::Level> BPlusTree::levels(std::size_t widest) const {
  std::vector<Level> result;
  for (std::vector<NodeIndex> level{root_}; !level.empty();) {
    std::vector<NodeIndex> below;
    Level& now = result.emplace_back();
    for (const NodeIndex place : level) {
      now.push_back(nodes_[place].keys);
      below.insert(below.end(), nodes_[place].children.begin(), nodes_[place].children.end());
    }
    below.resize(std::min(below.size(), widest));
    level = std::move(below);
  }
  return result;
}

std::string BPlusTree::check_structure() const {
  const auto all = keys_in_range("");
  if (all.size() != size_ || !std::is_sorted(all.begin(), all.end()))
    return "the leaves are not in order";
  return check_subtree(root_, nullptr, nullptr, height());
}

std::string BPlusTree::check_subtree(NodeIndex place, const std::string* least,
                                     const std::string* greatest, std::size_t depth) const {
  const Node& node = nodes_[place];
  if (node.is_leaf() != (depth == 1)) return "a leaf is not as deep as the others";
  if (node.keys.size() > max_keys_ || (place != root_ && node.keys.size() < max_keys_ / 2))
    return "a node is too full or too empty";
  for (const std::string& key : node.keys)
    if ((least != nullptr && key < *least) || (greatest != nullptr && key >= *greatest))
      return key + " is in the wrong node";
  if (!node.is_leaf() && node.children.size() != node.keys.size() + 1)
    return "a node has too few children";
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const std::string* const from = i == 0 ? least : &node.keys[i - 1];
    const std::string* const to = i == node.keys.size() ? greatest : &node.keys[i];
    if (const std::string why = check_subtree(node.children[i], from, to, depth - 1); !why.empty())
      return why;
  }
  return "";
}

}  // namespace transactions
