// What a node of a multi-leader store keeps on its disk.
#pragma once
#include "mechanisms/core/step.h"
#include "mechanisms/replication/multi_leader/messages.h"
#include "mechanisms/traffic/clients/session_table.h"

namespace multi_leader {

// One record, or a torn write could keep the updates and forget that their request was served.
struct SaveResult {
  std::uint64_t session{}, serial{};
  Result result{};
  std::vector<Update> updates{};
  FIELDS(SaveResult, session, serial, result, updates)
};

struct Durable {
  using Sessions = clients::SessionTable<Result>;
  using Writes = core::Types<crdt::ReplicaId, Update, State, SaveResult, Sessions>;

  crdt::ReplicaId id{};  // Life 0: the disk is new.
  State state{};
  Sessions sessions{};  // Of this node alone, so a write may be retried only here.
  friend bool operator==(const Durable&, const Durable&) = default;

  void apply(const crdt::ReplicaId& write) { id = write; }
  void apply(const Update& update) {
    if (const auto* const delta = std::get_if<crdt::Delta>(&update.change))
      state.map.join(update.key, *delta);
    else
      state.map.apply(update.key, std::get<crdt::Operation>(update.change), update.dot,
                      update.causes);
    state.applied.advance_to(update.dot);
    state.stamp = std::max(state.stamp, update.stamp);
  }
  void apply(const State& other) {
    state.map.join(other.map);
    state.applied.join(other.applied);
    state.stamp = std::max(state.stamp, other.stamp);
  }
  void apply(const SaveResult& write) {
    for (const Update& update : write.updates) apply(update);
    sessions.record_reply(write.session, write.serial, write.result);
  }
  void apply(const Sessions& write) { sessions = write; }

  void write_snapshot(core::Step& step) const {
    step.persist(id);
    step.persist(state);
    step.persist(sessions);
  }
};

}  // namespace multi_leader
