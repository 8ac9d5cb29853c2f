// Messages between workers and a work queue. Producers send to a queue just as they do to a log.
#pragma once
#include "mechanisms/messaging/log/messages.h"

namespace messaging {

using JobId = std::uint64_t;  // From 1, in the order in which the queue accepted them.

// A worker asks for a job, and waits until there is one.
struct TakeJob {
  std::uint64_t number{};
  FIELDS(TakeJob, number)
};
struct Job {
  std::uint64_t number{};  // The number of the Take.
  JobId job{};
  std::uint32_t attempt{};  // How often the job has been delivered.
  Message message;
  FIELDS(Job, number, job, attempt, message)
};
// Without this, the job is redelivered after a timeout.
struct FinishJob {
  JobId job{};
  std::uint32_t attempt{};
  bool failed{};  // It may be tried again.
  FIELDS(FinishJob, job, attempt, failed)
};

}  // namespace messaging
