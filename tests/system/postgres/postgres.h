// A temporary instance of Debian's PostgreSQL for one test, and psql sessions that run a script of
// transactions.
#pragma once
#include <sys/types.h>

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "labs/analysis/desk/run_script.h"

namespace postgres {

// The folder with its binaries; empty if it is not installed.
std::string programs();

class Server {
 public:
  Server();   // Throws std::runtime_error, with its log.
  ~Server();  // Stops it and removes its folder.
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;
  const std::string& folder() const { return folder_; }

 private:
  std::string log() const;
  std::string folder_;
  pid_t pid_ = -1;
};

// One connection. Statements are sent, and may have to wait for a lock.
class Session {
 public:
  explicit Session(const Server& server);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  void send(const std::string& statement);
  // Its output since the last statement was sent. Returns false while that is incomplete.
  bool answered(std::string& answer);
  std::string ask(const std::string& statement);  // Sends and waits.

 private:
  pid_t pid_ = -1;
  int in_ = -1, out_ = -1;
  std::string heard_;
};

// Runs the same steps through psql, each at its moment. `isolation` is PostgreSQL's name for the
// level.
desk::ScriptResult run(const Server& server, const desk::Script& script,
                       const std::string& isolation);

}  // namespace postgres
