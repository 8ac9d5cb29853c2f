// What a kind of node is, as its author declares it. Tools read this, and never guess it from a
// name. Each mechanism has the descriptors of its kinds in a descriptors.h beside its code.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace core {

// The part of a system that a kind belongs to.
enum class NodeCategory : std::uint8_t {
  traffic,
  compute,
  data,
  messaging,
  streams,
  coordination,
  time
};
constexpr auto names(NodeCategory) {
  return std::array<std::string_view, 7>{"traffic", "compute",      "data", "messaging",
                                         "streams", "coordination", "time"};
}

struct Descriptor {
  std::string_view name;        // In lab files and commands: `raft`.
  std::string_view title{};     // `Raft cluster`
  std::string_view summary{};   // One sentence.
  std::string_view products{};  // Some that work this way, so that a search for them finds it.
  NodeCategory purpose{};
  bool common = false;    // Most systems have one, so it is offered first.
  std::size_t nodes = 1;  // The usual size of a group.
  // Unused ones are empty. `{all}` and `{majority}` stand for that many nodes of the group.
  std::array<std::string_view, 3> guarantees{};
  std::string_view usual_role{};  // A node in this role is doing nothing worth pointing out.
};

inline constexpr std::string_view kNeedsMajority =
    "Works while {majority} of {all} nodes can talk to each other";

}  // namespace core
