// Combines the invariants of a node kind with those of its parts.
#pragma once
#include <map>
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

// The invariants of all parts of this kind.
template <class Node>
class PartsChecker {};
template <core::MadeOfParts Node>
class PartsChecker<Node> {
 public:
  std::string after(const std::vector<const Node*>& nodes, std::size_t stepped,
                    const core::GroundTruth& truth) {
    std::string broken;
    for_each_checker([&](auto& judged, auto member) {
      if (broken.empty()) broken = check_changed_parts(judged, member, nodes, stepped, truth);
    });
    return broken;
  }

 private:
  template <class P>
  struct PartInvariants {
    InvariantsOf<typename P::Node> invariants;
    std::vector<std::uint64_t> steps;  // The part's step count in each node, at the last check.
    std::vector<const typename P::Node*> parts;  // Scratch space, kept to reuse its memory.
  };
  template <class... P>
  static std::tuple<std::map<std::uint64_t, PartInvariants<P>>...> invariants_by_number(
      const std::tuple<P Node::*...>&);

  template <class Visit>
  void for_each_checker(const Visit& visit) {
    std::apply(
        [&](auto... member) {
          std::apply([&](auto&... invariants) { (visit(invariants, member), ...); }, invariants_);
        },
        Node::kParts);
  }
  // Checks only parts that have taken a step since, as there may be hundreds.
  template <class P>
  static std::string check_changed_parts(std::map<std::uint64_t, PartInvariants<P>>& invariants,
                                         P Node::*member, const std::vector<const Node*>& nodes,
                                         std::size_t stepped, const core::GroundTruth& truth) {
    if (!MayHaveInvariants<typename P::Node>) return "";
    const Node* const node = nodes[stepped];
    std::string broken;
    const auto look_at = [&](std::uint64_t number, PartInvariants<P>& judged, std::uint64_t steps) {
      judged.steps.resize(nodes.size());
      if (!broken.empty() || std::exchange(judged.steps[stepped], steps) == steps) return;
      judged.parts.clear();
      for (const Node* item : nodes)
        judged.parts.push_back(item == nullptr ? nullptr : (item->*member).find(number));
      broken = judged.invariants.after(judged.parts, stepped, truth);
      if (!broken.empty() && !P::kWord.empty())
        broken = core::part_name(P::kWord, number) + ": " + broken;
    };
    std::size_t there = 0;
    if (node != nullptr)
      (node->*member).for_each([&](std::uint64_t number, std::uint64_t steps) {
        ++there;
        look_at(number, invariants[number], steps);
      });
    if (there < invariants.size())  // Some are gone.
      for (auto& [number, judged] : invariants)
        if (node == nullptr || (node->*member).find(number) == nullptr) look_at(number, judged, 0);
    return broken;
  }

  decltype(invariants_by_number(Node::kParts)) invariants_;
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
