#include "mechanisms/replication/crdt/map.h"

namespace crdt {
namespace {

const Value kEmptyValue;

// The delta-mutators.
struct Mutator {
  const Value& value;
  Dot dot;
  const VersionVector& seen;
  Delta delta{};

  void operator()(const Assign& assign) {
    for (const auto& [old, version] : value.versions) remove(old);
    for (const auto& [old, element] : value.elements) remove(old);
    delta.added.versions[dot] = assign.version;
  }
  void operator()(const Add& add) {
    const Dot share{.replica = dot.replica, .number = add.share == 0 ? dot.number : add.share};
    if (const auto old = value.counter.shares.find(dot.replica); old != value.counter.shares.end())
      remove({.replica = dot.replica, .number = old->second.first});
    delta.added.counter = value.counter.add(share, add.amount);
  }
  // The new dot stands for the earlier inserts too, so that they do not pile up.
  void operator()(const Insert& insert) {
    (*this)(Remove{.element = insert.element});
    delta.added.elements[dot] = insert.element;
  }
  void operator()(const Remove& removal) {
    for (const auto& [old, element] : value.elements)
      if (element == removal.element) remove(old);
  }
  void operator()(const Collect&) {
    for (const auto& [replica, share] : value.counter.shares)
      remove({.replica = replica, .number = share.first});
    for (const auto& [old, version] : value.versions) remove(old);
  }

  // What is concurrent with the operation survives it.
  void remove(Dot old) {
    if (seen.contains(old)) delta.context.insert(old);
  }
};

}  // namespace

const Value& Map::at(const std::string& key) const {
  const auto it = values_.find(key);
  return it == values_.end() ? kEmptyValue : it->second;
}

Delta Map::delta_of(const std::string& key, const Operation& operation, Dot dot,
                    const VersionVector& seen) const {
  Mutator mutator{.value = at(key), .dot = dot, .seen = seen};
  std::visit(mutator, operation);
  mutator.delta.context.insert(dot);
  return std::move(mutator.delta);
}

// A dot belongs to one key, so the delta cannot affect any other.
void Map::join(const std::string& key, const Delta& delta) {
  Value& value = values_[key];
  value.join(delta.added, {.ours = context_, .theirs = delta.context});
  if (value == kEmptyValue) values_.erase(key);
  context_.join(delta.context);
}

void Map::join(const Map& other) {
  for (const auto& [key, value] : other.values_) values_.try_emplace(key);
  for (auto& [key, value] : values_)
    value.join(other.at(key), {.ours = context_, .theirs = other.context_});
  std::erase_if(values_, [](const auto& entry) { return entry.second == kEmptyValue; });
  context_.join(other.context_);
}

}  // namespace crdt
