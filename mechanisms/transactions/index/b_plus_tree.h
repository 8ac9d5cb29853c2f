// A database index: a B+ tree (Comer, The Ubiquitous B-Tree, 1979). All entries are in the leaves,
// in order, and each leaf links to the next for range scans. An overfull node splits and passes a
// key to its parent; an underfull node borrows from a sibling or merges with it. All leaves
// therefore stay at the same depth.
#pragma once
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "mechanisms/core/picture.h"

namespace transactions {

class BPlusTree {
 public:
  // Takes the maximum number of keys per node: at least 3.
  explicit BPlusTree(std::size_t most = 4);

  bool insert(const std::string& key);  // False if it was already present.
  bool erase(const std::string& key);   // False if it was absent.
  bool contains(const std::string& key) const;
  // The keys in [from, until). An empty `until` means no upper bound.
  std::vector<std::string> keys_in_range(const std::string& from,
                                         const std::string& until = {}) const;

  std::size_t size() const { return size_; }
  std::size_t height() const;  // Nodes from the root to a leaf: the number read per lookup.
  std::uint64_t split_count() const { return splits_; }
  std::uint64_t merge_count() const { return merges_; }

  // Its nodes and their keys, level by level from the root, up to a limit per level.
  using Level = std::vector<std::vector<std::string>>;
  std::vector<Level> levels(std::size_t widest = SIZE_MAX) const;
  core::Tree picture() const { return {size_, levels(6)}; }
  // For tests: describes a structural defect, or returns an empty string.
  std::string check_structure() const;
  friend bool operator==(const BPlusTree&, const BPlusTree&) = default;

 private:
  using NodeIndex = std::uint32_t;  // An index into nodes_.
  static constexpr NodeIndex kNone = ~NodeIndex{0};
  struct Node {
    // In an inner node: the smallest key under each child except the first.
    std::vector<std::string> keys;
    std::vector<NodeIndex> children;  // Empty for a leaf.
    NodeIndex next = kNone;           // Leaves only.
    bool is_leaf() const { return children.empty(); }
    friend bool operator==(const Node&, const Node&) = default;
  };
  // The path to a key's leaf: each node, and the child taken.
  using Path = std::vector<std::pair<NodeIndex, std::size_t>>;
  Path path_to(const std::string& key) const;
  NodeIndex allocate_node(Node node);
  void split_overfull_nodes(Path way);
  void fix_underflow(Path way);
  void borrow_from_sibling(NodeIndex parent, std::size_t left, bool from_left);
  void merge_siblings(NodeIndex parent, std::size_t left);
  std::string check_subtree(NodeIndex place, const std::string* least, const std::string* greatest,
                            std::size_t depth) const;

  std::size_t max_keys_;
  std::vector<Node> nodes_;
  std::vector<NodeIndex> free_;
  NodeIndex root_ = 0;
  std::size_t size_ = 0;
  std::uint64_t splits_ = 0, merges_ = 0;
};

}  // namespace transactions
