// Starts other programs, without a shell.
#pragma once
#include <sys/types.h>

#include <string>
#include <vector>

namespace library {

// Starts a process that reads nothing and writes everything to `output`. Throws std::system_error.
pid_t spawn_process(std::vector<std::string> arguments, int output, bool own_group);
// 128 + the signal's number if it was killed, as in a shell.
int wait_for_exit_code(pid_t process);
// Hands a file or folder to xdg-open. Returns false if that cannot be started.
bool open_externally(const std::string& path);

}  // namespace library
