// Saga messages between services. Clients use the database protocol
// (mechanisms/transactions/database/messages.h).
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "mechanisms/core/ids.h"
#include "mechanisms/transactions/database/messages.h"

namespace saga {

using transactions::Access;
using transactions::AccessResult;

// The client's operation: a retry refers to the same saga.
using SagaId = std::uint64_t;

// Lets a service recognize a late message without remembering every saga. The first service runs
// each saga in one of its lanes, and uses the lane again, with a higher number, only when all
// services know that the saga has ended.
struct LaneTicket {
  std::uint64_t lane{}, number{};
  FIELDS(LaneTicket, lane, number)
};

// Everything needed to continue a saga.
struct SagaProgress {
  SagaId id{};
  // `first`: the service that the client contacted, which sends the reply.
  core::NodeId client{}, first{};
  std::vector<Access> accesses;
  std::vector<AccessResult> seen;  // The results of completed steps.
  bool back{};                     // It is compensating.
  std::uint32_t tried{};           // If so, how many steps may have been done,
  std::uint32_t left{};            // and how many of them are still to be undone.
  std::string why;                 // The reason for compensating.
  std::uint32_t handovers{};       // How often it has passed from one service to the next.
  LaneTicket ticket;
  std::uint64_t writer{};  // As in the client's request.
  FIELDS(SagaProgress, id, client, first, accesses, seen, back, tried, left, why, handovers, ticket,
         writer)
};

struct DoStep {
  SagaId id{};
  std::uint32_t place{};  // The step's position in the saga, from 0.
  Access access;
  LaneTicket ticket{};
  std::uint64_t writer{};
  FIELDS(DoStep, id, place, access, ticket, writer)
};
enum class StepStatus : std::uint8_t {
  done,
  refused,  // The step failed: the saga must compensate.
  locked,   // Another saga has changed the account and may still undo that. Retry.
};
constexpr auto names(StepStatus) {
  return std::array<std::string_view, 3>{"done", "refused", "locked"};
}
struct StepReply {
  SagaId id{};
  std::uint32_t place{};
  StepStatus answer{};
  AccessResult seen;
  std::string why;
  static constexpr bool kReply = true;
  FIELDS(StepReply, id, place, answer, seen, why)
};
struct Compensate {
  SagaId id{};
  std::uint32_t place{};
  LaneTicket ticket{};
  FIELDS(Compensate, id, place, ticket)
};
struct Compensated {
  SagaId id{};
  std::uint32_t place{};
  FIELDS(Compensated, id, place)
};
// The saga has ended, with either outcome: release its locks.
struct Close {
  SagaId id{};
  LaneTicket ticket{};
  FIELDS(Close, id, ticket)
};
struct Closed {
  SagaId id{};
  FIELDS(Closed, id)
};
// With choreography: hands the saga to the next service.
struct HandOver {
  SagaProgress progress;
  FIELDS(HandOver, progress)
};
struct TakenOver {
  SagaId id{};
  std::uint32_t handovers{};
  FIELDS(TakenOver, id, handovers)
};

}  // namespace saga
