#include "mechanisms/editing/transformation.h"

namespace editing {
namespace {

// Of two at one position, an insertion comes before a deletion, and a lower id before a higher one.
bool comes_first(const Primitive& a, const Primitive& b) {
  if (a.position != b.position) return a.position < b.position;
  return a.deletes != b.deletes ? b.deletes : a.inserted.id < b.inserted.id;
}

void shift_past(const Primitive& first, Primitive& second) {
  if (first.deletes) --second.position;
  else second.position += first.inserted.ids().length;
}

void transform_pair(Primitive& a, Primitive& b) {
  if (a.deletes && b.deletes && a.position == b.position) a.deletes = b.deletes = false;
  else if (comes_first(a, b)) shift_past(a, b);
  else shift_past(b, a);
}

void drop_seen(std::vector<Transformation::Outgoing>& queue, const Version& seen) {
  std::erase_if(queue, [&](const auto& entry) { return entry.stamp.is_in(seen); });
}

}  // namespace

Primitives primitives_of(const Edit& edit) {
  const auto position = static_cast<std::uint32_t>(edit.position);
  Primitives primitives(edit.erased, Primitive{.position = position, .deletes = true});
  if (!edit.inserted.text.empty())
    primitives.push_back({.position = position, .inserted = edit.inserted});
  return primitives;
}

void apply_primitives(const Primitives& primitives, Text& text) {
  for (const Primitive& primitive : primitives)
    text.apply({.position = primitive.position,
                .erased = primitive.deletes ? 1u : 0u,
                .inserted = primitive.inserted});
}

void transform(Primitives& a, Primitives& b) {
  for (Primitive& of_a : a)
    for (Primitive& of_b : b) transform_pair(of_a, of_b);
}

Transformation Transformation::among(const std::vector<core::NodeId>& parties, core::NodeId self) {
  Transformation replica{.self = self, .server = parties.front()};
  for (const core::NodeId party : parties)
    if (party != self) replica.outgoing.try_emplace(party);
  return replica;
}

std::optional<Transformation::Operation> Transformation::apply(const Stamp& stamp,
                                                               Operation operation) {
  const auto talks_to = [&](core::NodeId party) {
    return self == server || party == server || operation.bypasses_server;
  };
  if (stamp.author != self) {
    if (!talks_to(stamp.author) || operation.on_behalf_of == self) return std::nullopt;
    std::vector<Outgoing>& unseen = outgoing[stamp.author];
    drop_seen(unseen, stamp.context);
    for (Outgoing& entry : unseen) transform(operation.primitives, entry.primitives);
    if (self == server && !operation.bypasses_server)
      return Operation{.primitives = std::move(operation.primitives), .on_behalf_of = stamp.author};
  }
  apply_primitives(operation.primitives, text);
  for (auto& [party, queue] : outgoing)
    if (talks_to(party) && party != stamp.author && party != operation.on_behalf_of)
      queue.push_back({.stamp = stamp, .primitives = operation.primitives});
  return std::nullopt;
}

void Transformation::forget(const Version& stable) {
  for (auto& [party, queue] : outgoing) drop_seen(queue, stable);
}

}  // namespace editing
