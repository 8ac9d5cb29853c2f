// A step's outputs, as values that tests can inspect.
#pragma once
#include <gtest/gtest.h>

#include <variant>
#include <vector>

#include "mechanisms/core/parts.h"

namespace said {

// One message or write of any of these types.
template <class Variant>
Variant any(core::TypeId type, core::BytesView bytes) {
  Variant value;
  const bool known = [&]<class... T>(std::variant<T...>*) {
    return ((type == core::type_id<T> && (value = core::decode<T>(bytes), true)) || ...);
  }(&value);
  EXPECT_TRUE(known) << "unexpected type " << type;
  return value;
}
template <class Variant>
Variant any(const core::Effects& effects, const core::Effects::EncodedMessage& message) {
  return any<Variant>(message.type, effects.view(message));
}

template <class Variant>
std::vector<Variant> writes(const core::Effects& effects) {
  std::vector<Variant> all;
  for (const auto& write : effects.writes) all.push_back(any<Variant>(effects, write));
  return all;
}

template <class TimerKind, class Change>
TimerKind timer_kind(const Change& change) {
  return static_cast<TimerKind>(change.timer_kind - core::type_id<TimerKind>);
}

inline std::vector<core::Completion> completions(const core::Effects& effects) {
  std::vector<core::Completion> all;
  for (const auto& operation : effects.operations)
    if (operation.completed)
      all.push_back(core::decode<core::Completion>(effects.view(operation.begin, operation.end)));
  return all;
}
inline std::vector<core::Invocation> invocations(const core::Effects& effects) {
  std::vector<core::Invocation> all;
  for (const auto& operation : effects.operations)
    if (!operation.completed)
      all.push_back(core::decode<core::Invocation>(effects.view(operation.begin, operation.end)));
  return all;
}

// Applies a step's writes to the disk.
template <class Durable>
void write_down(const core::Effects& effects, Durable& disk) {
  for (const auto& write : effects.writes)
    EXPECT_TRUE(core::apply_durable_write(disk, effects.part_name(write.part), write.type,
                                          effects.view(write)))
        << write.name;
}

template <class Durable, class Variant>
void apply(Durable& disk, const Variant& write) {
  std::visit([&](const auto& item) { disk.apply(item); }, write);
}

// The writes that remain after a disk is compacted.
template <class Variant, class Durable>
std::vector<Variant> image(const Durable& disk) {
  core::Step fewest;
  core::write_snapshot(disk, fewest);
  return writes<Variant>(fewest);
}

// What a restart recovers from a compacted disk.
template <class Durable>
Durable reread(const Durable& disk) {
  core::Step fewest;
  core::write_snapshot(disk, fewest);
  Durable found;
  write_down(fewest, found);
  return found;
}

// Delivers a message of any of several types to a node, if the node handles that type.
template <class Node, class Variant>
void tell(Node& node, core::Step& step, core::NodeId from, const Variant& message) {
  std::visit(
      [&]<class M>(const M& m) {
        core::deliver(node, step, "", from, core::type_id<M>, core::encode(m));
      },
      message);
}

}  // namespace said
