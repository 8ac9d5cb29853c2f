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
Variant any(const core::Effects& effects, const core::Effects::Said& one) {
  return any<Variant>(one.type, effects.view(one));
}

template <class Variant>
std::vector<Variant> writes(const core::Effects& effects) {
  std::vector<Variant> all;
  for (const auto& write : effects.writes) all.push_back(any<Variant>(effects, write));
  return all;
}

template <class Alarm, class Change>
Alarm alarm(const Change& change) {
  return static_cast<Alarm>(change.alarm - core::type_id<Alarm>);
}

inline std::vector<core::Completion> completions(const core::Effects& effects) {
  std::vector<core::Completion> all;
  for (const auto& one : effects.operations)
    if (one.completed) all.push_back(core::decode<core::Completion>(effects.view(one.begin, one.end)));
  return all;
}
inline std::vector<core::Invocation> invocations(const core::Effects& effects) {
  std::vector<core::Invocation> all;
  for (const auto& one : effects.operations)
    if (!one.completed) all.push_back(core::decode<core::Invocation>(effects.view(one.begin, one.end)));
  return all;
}

// Applies a step's writes to the disk.
template <class Durable>
void write_down(const core::Effects& effects, Durable& disk) {
  for (const auto& write : effects.writes)
    EXPECT_TRUE(core::restore(disk, effects.part_name(write.part), write.type, effects.view(write))) << write.name;
}

template <class Durable, class Variant>
void apply(Durable& disk, const Variant& write) {
  std::visit([&](const auto& one) { disk.apply(one); }, write);
}

// The writes that remain after a disk is compacted.
template <class Variant, class Durable>
std::vector<Variant> image(const Durable& disk) {
  core::Step fewest;
  core::image(disk, fewest);
  return writes<Variant>(fewest);
}

// What a restart recovers from a compacted disk.
template <class Durable>
Durable reread(const Durable& disk) {
  core::Step fewest;
  core::image(disk, fewest);
  Durable found;
  write_down(fewest, found);
  return found;
}

// Delivers a message of any of several types to a node, if the node handles that type.
template <class Node, class Variant>
void tell(Node& node, core::Step& step, core::NodeId from, const Variant& message) {
  std::visit([&]<class M>(const M& m) { core::deliver(node, step, "", from, core::type_id<M>, core::encode(m)); }, message);
}

}  // namespace said
