// Combines the invariants of a node kind with those of its parts.
#pragma once
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "mechanisms/core/ground_truth.h"
#include "mechanisms/core/parts.h"

namespace world {

template <class Node>
concept MayHaveInvariants = core::MadeOfParts<Node> || requires {
  typename Node::Invariants;
};

// Checks nodes of one kind: a group's nodes, or the parts with the same name in all of them.
template <class Node>
class InvariantsOf;

// The invariants of the parts in one core::Parts of a node. A check visits only those that have changed, as there may be thousands.
template <class Node, class Parts>
class PartContainerChecker {
 public:
  std::string after(Parts Node::*member, const std::vector<const Node*>& nodes, std::size_t stepped,
                    const core::GroundTruth& truth) {
    std::string broken;
    if (!MayHaveInvariants<Part>) return broken;
    const auto check = [&](std::uint64_t number) {
      if (broken.empty()) broken = check_part(number, member, nodes, stepped, truth);
    };
    seen_.resize(nodes.size());
    Seen& seen = seen_[stepped];
    const Parts* const parts = nodes[stepped] ? &(nodes[stepped]->*member) : nullptr;
    const std::uint64_t before = std::exchange(seen.changes, parts ? parts->change_count() : 0);
    if (parts != nullptr) {
      if (parts->for_each_change_since(before, check)) return broken;
      parts->for_each([&](std::uint64_t number, std::uint64_t) { check(number); });
    }
    // Some may be gone, and then check() erases their numbers.
    for (auto it = seen.numbers.begin(); it != seen.numbers.end();) check(*it++);
    return broken;
  }

 private:
  using Part = typename Parts::Node;
  struct Seen {  // In a node, at its last check.
    std::uint64_t changes = 0;
    std::set<std::uint64_t> numbers;
  };
  struct Holder {
    std::size_t node = 0;
    std::uint64_t steps = 0;  // Of the part, at the last check. 0: it was not there.
  };
  struct PartInvariants {
    std::vector<Holder> holders;
    InvariantsOf<Part> invariants;
  };

  static std::size_t place_among(std::vector<Holder>& holders, std::size_t node,
                                 [[maybe_unused]] std::size_t node_count) {
    if constexpr (requires { Node::kHasSparseParts; }) {
      const auto place = static_cast<std::size_t>(std::ranges::find(holders, node, &Holder::node) -
                                                  holders.begin());
      if (place == holders.size()) holders.push_back({.node = node});
      return place;
    } else {
      while (holders.size() < node_count) holders.push_back({.node = holders.size()});
      return node;
    }
  }

  std::string check_part(std::uint64_t number, Parts Node::*member,
                         const std::vector<const Node*>& nodes, std::size_t stepped,
                         const core::GroundTruth& truth) {
    PartInvariants& part = by_number_[number];
    const std::size_t place = place_among(part.holders, stepped, nodes.size());
    const std::uint64_t steps = nodes[stepped] ? (nodes[stepped]->*member).step_count(number) : 0;
    const std::uint64_t before = std::exchange(part.holders[place].steps, steps);
    if (steps == before) return {};
    if (before == 0) seen_[stepped].numbers.insert(number);
    if (steps == 0) seen_[stepped].numbers.erase(number);
    copies_.resize(part.holders.size());
    std::ranges::transform(part.holders, copies_.begin(), [&](const Holder& holder) {
      const Node* const node = nodes[holder.node];
      return node == nullptr ? nullptr : (node->*member).find(number);
    });
    std::string broken = part.invariants.after(copies_, place, truth);
    if (broken.empty() || Parts::kWord.empty()) return broken;
    return core::part_name(Parts::kWord, number) + ": " + broken;
  }

  std::map<std::uint64_t, PartInvariants> by_number_;
  std::vector<Seen> seen_;           // By node.
  std::vector<const Part*> copies_;  // Scratch space, kept to reuse its memory.
};

// The invariants of all parts of this kind.
template <class Node>
class PartsChecker {};
template <core::MadeOfParts Node>
class PartsChecker<Node> {
 public:
  std::string after(const std::vector<const Node*>& nodes, std::size_t stepped,
                    const core::GroundTruth& truth) {
    std::string broken;
    const auto check = [&](auto& checker, auto member) {
      if (broken.empty()) broken = checker.after(member, nodes, stepped, truth);
    };
    std::apply(
        [&](auto... member) {
          std::apply([&](auto&... checker) { (check(checker, member), ...); }, checkers_);
        },
        Node::kParts);
    return broken;
  }

 private:
  template <class... P>
  static std::tuple<PartContainerChecker<Node, P>...> checkers_for(const std::tuple<P Node::*...>&);

  decltype(checkers_for(Node::kParts)) checkers_;
};

template <class Node>
class InvariantsOf {
 public:
  std::string after(const std::vector<const Node*>& nodes, std::size_t stepped,
                    const core::GroundTruth& truth) {
    std::string broken;
    if constexpr (requires { node_invariants_.after(nodes, stepped, truth); })
      broken = node_invariants_.after(nodes, stepped, truth);
    else if constexpr (requires { node_invariants_.after(nodes, stepped); })
      broken = node_invariants_.after(nodes, stepped);
    if constexpr (core::MadeOfParts<Node>)
      if (broken.empty()) broken = parts_.after(nodes, stepped, truth);
    return broken;
  }

 private:
  struct NoInvariants {};
  template <class N>
  static NoInvariants detect_invariants(...);
  template <class N>
  static typename N::Invariants detect_invariants(int);

  decltype(detect_invariants<Node>(0)) node_invariants_;
  PartsChecker<Node> parts_;
};

}  // namespace world
