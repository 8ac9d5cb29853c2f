// Starts and stops external programs for benchmarks.
#pragma once
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <string>
#include <vector>

namespace bench {

// Starts a program from PATH with its output discarded. `keep` is passed to it as descriptor 3.
// Returns -1 on failure.
inline pid_t start_program(std::vector<std::string> words, std::vector<std::string> environment,
                           int keep = -1) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  for (const int out : {1, 2})
    ::posix_spawn_file_actions_addopen(&files, out, "/dev/null", O_WRONLY, 0);
  if (keep >= 0) ::posix_spawn_file_actions_adddup2(&files, keep, 3);
  std::vector<char*> raw, all;
  for (auto& word : words) raw.push_back(word.data());
  // The first definition of a name wins.
  for (auto& item : environment) all.push_back(item.data());
  for (char** item = environ; *item != nullptr; ++item) all.push_back(*item);
  raw.push_back(nullptr);
  all.push_back(nullptr);
  pid_t pid = -1;
  if (::posix_spawnp(&pid, raw[0], &files, nullptr, raw.data(), all.data()) != 0) pid = -1;
  ::posix_spawn_file_actions_destroy(&files);
  return pid;
}

inline void end_program(pid_t pid, int how) {
  if (pid <= 0) return;
  ::kill(pid, how);
  ::waitpid(pid, nullptr, 0);
}

}  // namespace bench
