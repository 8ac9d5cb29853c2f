// What the nodes of a replicated group (server.h) send each other besides consensus, and what they
// keep in a shard's log.
#pragma once
#include <string_view>
#include <variant>
#include <vector>

#include "mechanisms/consensus/store/shape.h"
#include "mechanisms/core/check.h"
#include "mechanisms/core/local_store/orders.h"
#include "mechanisms/core/step.h"

namespace replicated {

using consensus::RangeId;

template <class M>
concept FromClient = requires(const M& request) {
  request.call();
};

// A message for a shard, on its way to the node that leads the shard's range. Recordings list a
// message between shards under its own name, and a client's request that is passed on as
// `Forwarded`. Hence FIELDS is spelled out.
template <class M>
struct ShardEnvelope {
  RangeId shard{};
  core::NodeId from{};  // A client, or the address of another shard.
  M message;

  static constexpr std::string_view kTypeName =
      FromClient<M> ? std::string_view("Forwarded") : M::kTypeName;
  static constexpr std::size_t kFieldCount = 3;
  template <class Self, class Visit>
  static constexpr void fields(Self& self, Visit&& visit) {
    visit("shard", self.shard);
    visit("from", self.from);
    visit("message", self.message);
  }
  friend bool operator==(const ShardEnvelope&, const ShardEnvelope&) = default;
};

template <class... M>
core::Types<ShardEnvelope<M>...> shard_envelope_types(core::Types<M...>);
template <class... W>
std::variant<W...> variant_of(core::Types<W...>);

// An entry of a shard's log: the durable writes of some of its steps, in order.
template <class Durable>
struct WriteBatch {
  std::vector<decltype(variant_of(typename Durable::Writes{}))> writes;
  std::vector<storage::Change> changes{};  // What they commit, for the local store of each copy.
  FIELDS(WriteBatch, writes, changes)

  // Adds a write that is among these effects.
  void add(const core::Effects& effects, const core::Effects::EncodedMessage& write) {
    const bool known = Durable::Writes::find(write.type, [&]<class W>(std::type_identity<W>) {
      writes.emplace_back(std::in_place_type<W>, core::decode<W>(effects.view(write)));
    });
    CHECK(known);
  }
};

// The durable state that these batches add up to.
template <class Durable>
Durable recover_durable_state(core::Step& step, const std::vector<core::Packed>& records) {
  Durable durable;
  for (const core::Packed& record : records) try {
      if (const auto batch = record.as<WriteBatch<Durable>>())
        for (const auto& write : batch->writes)
          std::visit([&](const auto& item) { durable.apply(item); }, write);
    } catch (const core::Malformed&) {
      step.refuse("skips a log entry that cannot be read");
    }
  return durable;
}

template <class Durable>
void commit_changes(core::Step& step, const std::vector<core::Packed>& records) {
  for (const core::Packed& record : records) try {
      if (auto batch = record.as<WriteBatch<Durable>>())
        for (storage::Change& change : batch->changes) storage::commit(step, std::move(change));
    } catch (const core::Malformed&) {
      step.refuse("skips a log entry that cannot be read");
    }
}

// The shortest batch that recovers this state.
template <class Durable>
WriteBatch<Durable> snapshot_batch(const Durable& durable) {
  core::Step step;
  durable.write_snapshot(step);
  WriteBatch<Durable> image;
  for (const auto& write : step.writes) image.add(step, write);
  return image;
}

}  // namespace replicated
