// What the nodes of a multi-leader store and their clients send each other.
#pragma once
#include "mechanisms/core/local_store/outbox.h"
#include "mechanisms/replication/multi_leader/merge_rule.h"
#include "mechanisms/traffic/clients/operation_number.h"

namespace multi_leader {

using crdt::VersionVector;

struct Request {
  std::uint64_t session{}, serial{};  // A retry has the same.
  Command command{};
  VersionVector after{};  // It waits until the node has applied these.
  FIELDS(Request, session, serial, command, after)
  core::CallIds call() const {
    const std::uint64_t id = clients::make_operation_id(session, serial);
    return {.operation = id,
            .number = id,
            .name = std::string(core::name_of(command.function)),
            .key = command.key};
  }
};
struct Reply {
  static constexpr bool kReply = true;
  std::uint64_t session{}, serial{};
  Result result{};
  VersionVector applied{};
  FIELDS(Reply, session, serial, result, applied)
  core::CallIds call() const {
    return {.number = clients::make_operation_id(session, serial), .answer = true};
  }
};

// One change of one key. It is passed on in the form that its origin chose.
struct Update {
  crdt::Dot dot{};
  std::uint64_t stamp{};
  std::string key{};
  std::variant<crdt::Delta, crdt::Operation> change{};
  VersionVector causes{};  // To be applied first. A delta has them only in a causal store.
  storage::Outbox outbox{};
  FIELDS(Update, dot, stamp, key, change, causes, outbox)
};
struct Updates {
  std::vector<Update> updates{};
  FIELDS(Updates, updates)
};

// All that a node has.
struct State {
  crdt::Map map{};
  // The map's context may hold more: dots that a delta has removed before they arrived.
  VersionVector applied{};
  std::uint64_t stamp{};  // The greatest among those updates.
  FIELDS(State, map, applied, stamp)
};

// What a node has reported to have applied, in one of its lives.
struct Progress {
  std::uint64_t life{};
  VersionVector applied{};
  FIELDS(Progress, life, applied)
};
// Of the sender and of all others, since in a ring or a star they cannot speak for themselves.
struct Sync {
  std::map<core::NodeId, Progress> progress{};
  FIELDS(Sync, progress)
};
// Answers a Sync whose sender has more.
struct Behind {
  static constexpr bool kReply = true;
  VersionVector applied{};
  FIELDS(Behind, applied)
};

}  // namespace multi_leader
