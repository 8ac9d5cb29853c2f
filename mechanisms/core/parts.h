// Nodes can be composed of parts. A part is a complete node that is unaware of being nested. A
// store with forty ranges holds forty raft::Servers, each with its own messages, timers, writes,
// metrics and invariants, shown under the part's name: `range 7 / AppendEntries`.
//
//   class Store {
//     core::Parts<raft::Server, "range"> ranges_;
//    public:
//     static constexpr std::tuple kParts{&Store::ranges_};
//     // The durable state, including the parts'.
//     struct Durable {
//       core::DurableParts<raft::Server, "range"> ranges;
//       static constexpr std::tuple kParts{&Durable::ranges};
//       ..
//     };
//     // That part has handled an event: collect its results.
//     void on_part(core::Step&, core::Parts<raft::Server, "range">&, std::uint64_t number);
//   };
//
// A part with an empty name acts under its owner's name and receives the messages that the owner
// does not handle. A service wrapping a single raft::Server therefore looks like one to other
// nodes.
//
// A part's invariants see it in each node of the group, and null where it is missing. If each part is on only a few of many nodes, the owner declares `static constexpr bool kHasSparseParts = true`: they then see only the nodes that have ever had it, in the order in which they got it.
//
// The functions after the classes treat a node and its parts uniformly. Hosts and tests use them;
// nodes do not need to.
#pragma once
#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "mechanisms/core/step.h"

namespace core {

// A part's name, as a template argument.
template <std::size_t N>
struct FixedString {
  constexpr FixedString(const char (&text)[N]) { std::copy_n(text, N, letters); }
  constexpr std::string_view view() const { return {letters, N - 1}; }
  char letters[N];
};

// `range 7`. A singleton part has the number 0, which is omitted.
std::string part_name(std::string_view word, std::uint64_t number);

// A path split into its first name and the rest.
struct PartPath {
  std::string_view word;
  std::uint64_t number = 0;
  std::string_view inside;  // The remaining path within that part.
};
// Splits the path for parts with this name; unnamed parts match every path. Throws Malformed.
PartPath split_part_path(std::string_view word, std::string_view path);

template <class NodeT, FixedString word>
class Parts {
 public:
  using Node = NodeT;
  static constexpr std::string_view kWord = word.view();

  // Adds a part recovered after a restart. The owner starts all of them when it starts.
  void add_recovered(std::uint64_t number, Node node) {
    parts_.erase(number);
    parts_.try_emplace(number, std::move(node));
  }
  void start(Step& step) {
    for (auto& [number, part] : parts_)
      with_part(step, number, [&](Node& node) { node.start(step); });
  }
  // Adds a new part while the owner is running.
  void add(Step& step, std::uint64_t number, Node node) {
    add_recovered(number, std::move(node));
    with_part(step, number, [&](Node& item) { item.start(step); });
  }
  // Also removes its timers and durable state.
  void remove(Step& step, std::uint64_t number) {
    step.as(part_name(kWord, number), [&] { step.persist(DeletePart{}); });
    parts_.erase(number);
    note_change(number);
  }
  // Effects produced within `doing` are attributed to the part.
  template <class Action>
  void with_part(Step& step, std::uint64_t number, const Action& doing) {
    Part& part = parts_.at(number);
    ++part.steps;
    note_change(number);
    if constexpr (kWord.empty()) doing(part.node);
    else step.as(part_name(kWord, number), [&] { doing(part.node); });
  }

  Node* find(std::uint64_t number) { return const_cast<Node*>(std::as_const(*this).find(number)); }
  const Node* find(std::uint64_t number) const {
    // An unnamed part is a singleton.
    const auto it = kWord.empty() ? parts_.begin() : parts_.find(number);
    return it == parts_.end() ? nullptr : &it->second.node;
  }
  // The part's step count, for detecting changes; 0 if there is no such part.
  std::uint64_t step_count(std::uint64_t number) const {
    const auto it = parts_.find(number);
    return it == parts_.end() ? 0 : it->second.steps;
  }
  // Calls visit(number, steps) for each.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const auto& [number, part] : parts_) visit(number, part.steps);
  }
  // Counts the steps and the removals of all parts.
  std::uint64_t change_count() const { return changes_; }
  // Calls visit(number) for each change after the first `count`. False: those are forgotten.
  template <class Visit>
  bool for_each_change_since(std::uint64_t count, const Visit& visit) const {
    if (count > changes_ || changes_ - count > changed_.size()) return false;
    for (; count < changes_; ++count) visit(changed_[count % changed_.size()]);
    return true;
  }
  std::vector<std::uint64_t> numbers() const {
    std::vector<std::uint64_t> result;
    result.reserve(parts_.size());
    for (const auto& [number, part] : parts_) result.push_back(number);
    return result;
  }
  friend bool operator==(const Parts& a, const Parts& b) { return a.parts_ == b.parts_; }

 private:
  struct Part {
    explicit Part(Node&& made) : node(std::move(made)) {}
    Node node;
    std::uint64_t steps = 0;
    friend bool operator==(const Part&, const Part&) = default;
  };
  void note_change(std::uint64_t number) { changed_[changes_++ % changed_.size()] = number; }

  std::map<std::uint64_t, Part> parts_;
  std::uint64_t changes_ = 0;
  std::array<std::uint64_t, 4> changed_{};  // The parts of the latest changes, as a ring.
};

// The durable state of each part.
template <class Node, FixedString word>
struct DurableParts {
  static constexpr std::string_view kWord = word.view();
  // For the owner's constructor: this part's durable state, empty if it never existed.
  typename Node::Durable take(std::uint64_t number) {
    auto found = all.extract(number);
    return found ? std::move(found.mapped()) : typename Node::Durable{};
  }

  std::map<std::uint64_t, typename Node::Durable> all;
};

template <class T>
concept MadeOfParts = requires {
  T::kParts;
};

// Calls visit(parts) for each container of parts that a node or a Durable has.
template <class Whole, class Visit>
void for_each_part_container(Whole& whole, const Visit& visit) {
  if constexpr (MadeOfParts<std::remove_const_t<Whole>>)
    std::apply([&](auto... member) { (visit(whole.*member), ...); },
               std::remove_const_t<Whole>::kParts);
}

// Calls act(target) for the node itself or its part with this name, until one returns true. The
// part's owners then collect its results. Returns false if no current target handles it.
template <class Node, class Act>
bool dispatch_to_part(Node& node, Step& step, std::string_view path, const Act& act) {
  if (path.empty() && act(node)) return true;
  bool done = false;
  if constexpr (MadeOfParts<Node>)
    for_each_part_container(node, [&](auto& parts) {
      const PartPath at = split_part_path(parts.kWord, path);
      if (done || at.word != parts.kWord || parts.find(at.number) == nullptr) return;
      parts.with_part(step, at.number,
                      [&](auto& part) { done = dispatch_to_part(part, step, at.inside, act); });
      if (done) node.on_part(step, parts, at.number);
    });
  return done;
}

// The messages that a node or any of its parts understands, as Types.
template <class Node>
constexpr auto handled_messages() {
  if constexpr (MadeOfParts<Node>)
    return std::apply(
        []<class... P>(P Node::*...) {
          return type_union(typename Node::Messages{}, handled_messages<typename P::Node>()...);
        },
        Node::kParts);
  else return typename Node::Messages{};
}

// Returns false if the node does not handle the message. `read(std::type_identity<M>{})` decodes it
// and may throw Malformed.
template <class Node, class Read>
requires(!std::is_convertible_v<Read, BytesView>) bool deliver(Node& node, Step& step,
                                                               std::string_view part, NodeId from,
                                                               TypeId type, const Read& read) {
  return dispatch_to_part(node, step, part, [&]<class Target>(Target& target) {
    if constexpr (Target::Messages::kCount == 0) return false;
    else
      return Target::Messages::find(type, [&]<class M>(std::type_identity<M> item) {
        target.on_message(step, from, read(item));
      });
  });
}
template <class Node>
bool deliver(Node& node, Step& step, std::string_view part, NodeId from, TypeId type,
             BytesView bytes) {
  return deliver(node, step, part, from, type,
                 [&]<class M>(std::type_identity<M>) { return decode<M>(bytes); });
}

template <class Node>
void fire_timer(Node& node, Step& step, std::string_view part, TypeId timer_kind,
                std::uint64_t key) {
  dispatch_to_part(node, step, part, [&]<class Target>(Target& target) {
    if constexpr (Target::Timers::kCount == 0) return false;
    else
      return Target::Timers::find_timer_kind(timer_kind, [&]<class TimerKind>(TimerKind kind) {
        target.on_timer(step, Timer<TimerKind>{kind, key});
      });
  });
}

// Calls look(target) for the node itself or its part with this name.
template <class Node, class Look>
void inspect_part(const Node& node, std::string_view path, const Look& look) {
  if (path.empty()) return look(node);
  for_each_part_container(node, [&](const auto& parts) {
    const PartPath at = split_part_path(parts.kWord, path);
    if (const auto* part = at.word == parts.kWord ? parts.find(at.number) : nullptr)
      inspect_part(*part, at.inside, look);
  });
}

// Applies one durable write of a node or its part. Returns false for an unknown write type. Throws
// Malformed.
template <class Durable>
bool apply_durable_write(Durable& durable, std::string_view path, TypeId type, BytesView bytes) {
  if constexpr (Durable::Writes::kCount > 0)
    if (path.empty() && Durable::Writes::find(type, [&]<class W>(std::type_identity<W>) {
          durable.apply(decode<W>(bytes));
        }))
      return true;
  bool handled = false;
  for_each_part_container(durable, [&](auto& parts) {
    const PartPath at = split_part_path(parts.kWord, path);
    if (handled || at.word != parts.kWord) return;
    if (at.inside.empty() && type == kRemoved) {
      handled = true;
      parts.all.erase(at.number);
    } else handled = apply_durable_write(parts.all[at.number], at.inside, type, bytes);
  });
  return handled;
}

// Emits the minimal writes that recreate the state, including that of its parts.
template <class Durable>
void write_snapshot(const Durable& durable, Step& step) {
  durable.write_snapshot(step);
  for_each_part_container(durable, [&](const auto& parts) {
    for (const auto& entry : parts.all)
      step.as(part_name(parts.kWord, entry.first), [&] { write_snapshot(entry.second, step); });
  });
}

}  // namespace core
