// One process of a GoogleTest program that runs a batch of cases. Its output says when each case
// begins and how it ends, so a crash or a hang is blamed on the case that was running.
#pragma once
#include <sys/types.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace runner {

using Clock = std::chrono::steady_clock;

struct Batch {
  std::string program;
  std::vector<std::string> cases;
};

enum class Outcome { passed, failed, skipped };

struct Result {
  std::string name;
  Outcome outcome = Outcome::passed;
  std::string output;  // What the case printed, including its failures or its reason for skipping.
  Clock::duration time{};
};

class Worker {
 public:
  // Starts the process. A case that takes longer than `case_limit` is killed.
  Worker(Batch batch, Clock::duration case_limit);
  ~Worker();
  Worker(const Worker&) = delete;
  Worker& operator=(const Worker&) = delete;

  // Returns the cases that have ended since the last call. Does not block.
  std::vector<Result> poll();

  int descriptor() const { return output_pipe_; }  // Readable when poll() has something to do.
  bool exited() const { return pid_ < 0; }
  std::string running_case() const { return running_ ? *running_ : ""; }
  // After an exit: the cases that a crash or a timeout kept from beginning.
  const Batch& remaining() const { return remaining_; }

 private:
  void read_output();
  void read_line(const std::string& line);
  void end_case(Outcome outcome);
  void handle_exit(const std::string& error);

  Batch remaining_;  // The cases that have not begun.
  Clock::duration case_limit_;
  pid_t pid_ = -1;
  int output_pipe_ = -1;
  std::string partial_line_;
  std::optional<std::string> running_;
  std::string output_;       // Since the running case began, or since the last one ended.
  Clock::time_point since_;  // Likewise.
  bool any_failed_ = false;
  std::vector<Result> ended_;
};

// The full names of the program's cases, such as
// `Labs/LabWalk.TheMouseAloneReachesTheEnd/the_herd`. Throws if it cannot run.
std::vector<std::string> list_cases(const std::string& program);

}  // namespace runner
