// What the hosts of actors send each other and keep on disk.
#pragma once
#include <map>

#include "mechanisms/core/step.h"
#include "mechanisms/messaging/actors/supervisor.h"

namespace actors {

// A message for an actor, which counts it. It is sent once and never acknowledged, so the network
// can lose or duplicate it.
struct ActorMessage {
  ActorId to{};
  bool poison{};  // Crashes the actor.
  std::uint32_t hops{};
  // If it comes from a caller, the actor replies with its count: the ask pattern.
  core::NodeId caller{};
  std::uint64_t number{};
  FIELDS(ActorMessage, to, poison, hops, caller, number)
};

// From a caller's library. The host chooses the actor by the key.
struct AskActor {
  std::uint64_t number{}, trace{};
  std::string key;
  FIELDS(AskActor, number, trace, key)
  core::CallIds call() const { return {trace, number, false}; }
};
struct ActorReply {
  std::uint64_t number{};
  std::optional<std::uint64_t> count{};  // Empty: the letter is a dead letter.
  static constexpr bool kReply = true;
  FIELDS(ActorReply, number, count)
  core::CallIds call() const { return {0, number, true}; }
};

// Where an actor lives. The new host announces it after a move, which also acknowledges the
// handoff.
struct Location {
  ActorId actor{};
  std::uint64_t epoch{};  // Counts the actor's moves.
  core::NodeId host{};
  FIELDS(Location, actor, epoch, host)
};

struct Handoff {
  Location to;
  std::uint64_t count{};
  std::uint64_t unread{};  // For the invariant: letters that were accepted and not processed.
  std::vector<ActorMessage> mailbox{};
  FIELDS(Handoff, to, count, unread, mailbox)
};

struct ActorRecord {
  Location location;
  std::uint64_t count{};
  std::optional<Handoff> leaving{};  // Until the new host acknowledges it.
  FIELDS(ActorRecord, location, count, leaving)
};

struct ActorStore {
  std::map<ActorId, ActorRecord> records;
  using Writes = core::Types<ActorRecord>;
  void apply(const ActorRecord& record) { records[record.location.actor] = record; }
  void write_snapshot(core::Step& step) const {
    for (const auto& entry : records) step.persist(entry.second);
  }
};

}  // namespace actors
