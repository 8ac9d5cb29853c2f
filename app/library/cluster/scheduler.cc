#include "app/library/cluster/scheduler.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <thread>

#include "app/library/atomic_file.h"
#include "app/library/process.h"
#include "labs/text/shell_quote.h"
#include "labs/text/strings.h"
#include "mechanisms/core/fingerprint.h"

namespace cluster {
namespace {

// It must not be taken for an option or a command.
bool is_host(std::string_view host) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) ||
           std::string_view("._-@/:").find(static_cast<char>(c)) != std::string_view::npos;
  };
  const std::string_view login = host.substr(host.rfind('/') + 1);
  return !login.empty() && login[0] != '-' && std::ranges::all_of(host, is_plain);
}

// For a shell. The program is where it is on this machine, or else in that machine's PATH.
std::string job_command() {
  const char* const given = std::getenv("FAULTLINE_REMOTE");
  if (given != nullptr) return "exec " + strings::shell_quote(given) + " __job";
  return "program=" + strings::shell_quote(std::filesystem::read_symlink("/proc/self/exe")) +
         "; [ -x \"$program\" ] || program=faultline; exec \"$program\" __job";
}

// In a group of its own, so that Ctrl+C reaches only us.
pid_t start_logged(const std::vector<std::string>& command, const std::string& log) {
  const int output =
      ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0644);
  if (output < 0) throw library::StorageError("cannot write " + log);
  try {
    const pid_t process = library::spawn_process(command, output, /*own_group=*/true);
    ::close(output);
    return process;
  } catch (const std::system_error& error) {
    ::close(output);
    const char* const package = command[0] == "parallel" ? "parallel" : "slurm-client";
    throw ClusterError(std::string(error.what()) + " (Debian has it in the package " + package +
                       ")");
  }
}

// A scheduler that cannot be reached must not hold up Ctrl+C. The process then goes on by itself.
void wait_briefly(pid_t process) {
  for (int i = 0; i < 40; ++i) {
    if (::waitpid(process, nullptr, WNOHANG) != 0) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  std::thread(library::wait_for_exit_code, process).detach();
}

}  // namespace

Machines parse_machines(const std::string& text) {
  if (text == "local") return {};
  if (text == "slurm") return {.scheduler = Machines::Scheduler::slurm};
  if (!text.starts_with("ssh:"))
    throw ClusterError("--on takes local, slurm or ssh:HOST,HOST, not `" + text + "`");
  std::vector<std::string> hosts = strings::split<std::string>(text.substr(4), ',');
  for (std::string& host : hosts) {
    host = std::string(strings::trim(host));
    if (!is_host(host))
      throw ClusterError("expected a host such as user@node1, not `" + host + "`");
  }
  return {.scheduler = Machines::Scheduler::ssh, .hosts = strings::join(hosts, ",")};
}

JobArray::JobArray(const Machines& machines, const std::string& folder,
                   const std::vector<std::string>& jobs) {
  int round = 1;
  while (std::filesystem::exists(folder + "/" + std::to_string(round) + ".jobs")) ++round;
  const std::string name = std::to_string(round);
  const std::string list = folder + "/" + name + ".jobs";
  exports::write_file(list, strings::join(jobs, "\n") + "\n", {.is_private = true});
  const std::string log = folder + "/" + name + ".out";
  if (machines.scheduler == Machines::Scheduler::ssh) {
    // Nobody could answer a prompt, and a machine that dies must not keep its jobs forever.
    const char* const ssh = "ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=15";
    process_ = start_logged({"parallel", "--will-cite", "--line-buffer", "--retries=3", "--ssh",
                             ssh, "--sshlogin", machines.hosts, "--arg-file", list, job_command()},
                            log);
    return;
  }
  const std::string prefix =
      "faultline-" + std::to_string(core::fingerprint(0, folder) >> 24) + "-";
  slurm_name_ = prefix + std::to_string(round - 1);
  if (round > 1) cancel_in_slurm();
  slurm_name_ = prefix + name;
  const std::string own_job = "\"$(sed -n \"${SLURM_ARRAY_TASK_ID}p\" " + name + ".jobs)\"";
  process_ = start_logged({"sbatch", "--quiet", "--wait", "--no-requeue", "--job-name", slurm_name_,
                           "--chdir", folder, "--array=1-" + std::to_string(jobs.size()),
                           "--output", name + "-%a.out", "--wrap", job_command() + " " + own_job},
                          log);
}

JobArray::~JobArray() {
  if (process_ == 0) return;
  ::kill(-process_, SIGTERM);  // GNU parallel then ends its jobs.
  wait_briefly(process_);
  if (!slurm_name_.empty()) cancel_in_slurm();
}

void JobArray::cancel_in_slurm() const {
  try {
    wait_briefly(start_logged({"scancel", "--quiet", "--me", "--name", slurm_name_}, "/dev/null"));
  } catch (const std::runtime_error&) {  // Without Slurm, there is nothing to cancel.
  }
}

bool JobArray::has_ended() {
  if (process_ != 0 && ::waitpid(process_, nullptr, WNOHANG) != 0) process_ = 0;
  return process_ == 0;
}

}  // namespace cluster
