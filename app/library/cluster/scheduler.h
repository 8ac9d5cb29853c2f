// The programs that start our jobs on other machines: Slurm, or GNU parallel over ssh. They choose the
// machines and fill their cores. To us, either is a child process that ends when its jobs have.
#pragma once
#include <sys/types.h>

#include <stdexcept>
#include <string>
#include <vector>

namespace cluster {

struct ClusterError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

struct Machines {
  enum class Scheduler { local, slurm, ssh };
  Scheduler scheduler = Scheduler::local;
  std::string hosts{};  // For ssh, as GNU parallel takes them: `a,4/user@b`.
  bool is_local() const { return scheduler == Scheduler::local; }
};
// `local`, `slurm` or `ssh:HOST,HOST`. Throws ClusterError.
Machines parse_machines(const std::string& text);

// Runs `faultline __job JOB` for each job. What they and the scheduler print goes to new files in the
// folder, whose names end in `.out`.
class JobArray {
 public:
  // Also cancels what a killed process has left in Slurm's queue for this folder. Throws ClusterError.
  JobArray(const Machines& machines, const std::string& folder,
           const std::vector<std::string>& jobs);
  ~JobArray();  // Cancels the jobs that have not ended.
  JobArray(const JobArray&) = delete;
  JobArray& operator=(const JobArray&) = delete;

  bool has_ended();

 private:
  void cancel_in_slurm() const;

  std::string slurm_name_;  // Empty over ssh.
  pid_t process_ = 0;       // 0: it has ended.
};

}  // namespace cluster
