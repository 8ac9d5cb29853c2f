// Messages between workers and a work queue. Producers send to a queue just as they do to a log.
#pragma once
#include "mechanisms/messaging/log/messages.h"

namespace messaging {

using JobId = std::uint64_t;  // From 1, in the order in which the queue accepted them.

// A worker asks for jobs, and waits until there is at least one.
struct TakeJob {
  std::uint64_t number{};
  std::uint32_t most = 1;
  FIELDS(TakeJob, number, most)
};
struct Job {
  std::uint64_t number{};  // The number of the Take.
  JobId job{};
  std::uint32_t attempt{};  // How often the job has been delivered.
  Message message;
  bool more{};  // Another job follows for the same Take.
  FIELDS(Job, number, job, attempt, message, more)
};
// Without this, the job is redelivered after a timeout.
struct FinishJob {
  JobId job{};
  std::uint32_t attempt{};
  bool failed{};           // It may be tried again,
  core::Duration pause{};  // but not before this has passed.
  FIELDS(FinishJob, job, attempt, failed, pause)
};

}  // namespace messaging
