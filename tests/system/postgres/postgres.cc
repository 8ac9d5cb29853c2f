#include "tests/system/postgres/postgres.h"

#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <thread>

#include "mechanisms/core/text.h"

namespace postgres {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

// Follows every answer. psql writes the newline separately; unless we wait for it, it ends up in
// front of the next answer.
constexpr const char* kDone = "@@done\n";

// PostgreSQL refuses to run as root.
const passwd* other_user() {
  if (geteuid() != 0) return nullptr;
  const passwd* const own = getpwnam("postgres");
  return own != nullptr ? own : getpwnam("nobody");
}

// Starts a program as that user. It dies with this process.
pid_t begin(const std::vector<std::string>& words, int in, int out) {
  const passwd* const user = other_user();
  std::vector<char*> arguments;
  for (const auto& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  const pid_t pid = fork();
  if (pid != 0) return pid;
  if (user != nullptr &&
      (setgroups(0, nullptr) != 0 || setgid(user->pw_gid) != 0 || setuid(user->pw_uid) != 0))
    _exit(1);
  prctl(PR_SET_PDEATHSIG, SIGINT);
  dup2(in, 0);
  dup2(out, 1);
  dup2(out, 2);
  if (chdir("/") != 0) _exit(1);
  execv(arguments[0], arguments.data());
  _exit(127);
}

int end_of(pid_t pid) {
  int status = -1;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {}
  return status;
}

}  // namespace

std::string programs() {
  std::string newest;
  std::error_code none;
  for (const auto& version : fs::directory_iterator("/usr/lib/postgresql", none)) {
    const std::string folder = version.path().string() + "/bin";
    if (fs::exists(folder + "/initdb") && fs::exists(folder + "/postgres") &&
        fs::exists(folder + "/psql"))
      newest = std::max(newest, folder);
  }
  return newest;
}

Server::Server() {
  std::string folder = (fs::temp_directory_path() / "faultline-postgres-XXXXXX").string();
  if (mkdtemp(folder.data()) == nullptr) throw std::runtime_error("no folder for PostgreSQL");
  folder_ = folder;
  if (const passwd* const user = other_user())
    if (chown(folder_.c_str(), user->pw_uid, user->pw_gid) != 0)
      throw std::runtime_error("cannot give away " + folder_);
  const int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
  const int log_file =
      open((folder_ + "/log").c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
  const std::string data = folder_ + "/data", bin = programs();
  const int made = end_of(begin({bin + "/initdb", "-D", data, "-U", "tester", "-A", "trust",
                                 "--no-locale", "-E", "UTF8", "--no-sync"},
                                nothing, log_file));
  if (made == 0)
    pid_ = begin({bin + "/postgres", "-D", data, "-k", folder_, "-c", "listen_addresses=", "-c",
                  "fsync=off", "-c", "shared_buffers=8MB", "-c", "max_connections=12", "-c",
                  "autovacuum=off", "-c", "deadlock_timeout=100ms"},
                 nothing, log_file);
  close(nothing);
  close(log_file);
  for (int i = 0; made == 0 && i < 3000; ++i) {
    if (log().find("ready to accept connections") != std::string::npos) return;
    if (waitpid(pid_, nullptr, WNOHANG) == pid_) break;
    std::this_thread::sleep_for(10ms);
  }
  const std::string why = log();
  fs::remove_all(folder_);
  throw std::runtime_error("PostgreSQL does not start: " + why);
}

Server::~Server() {
  kill(pid_, SIGINT);  // Does not wait for clients.
  end_of(pid_);
  std::error_code none;
  fs::remove_all(folder_, none);
}

std::string Server::log() const {
  std::ifstream in(folder_ + "/log");
  return std::string(std::istreambuf_iterator<char>(in), {});
}

Session::Session(const Server& server) {
  int in[2], out[2];
  if (pipe2(in, O_CLOEXEC) != 0 || pipe2(out, O_CLOEXEC) != 0)
    throw std::runtime_error("no pipes for psql");
  pid_ = begin({programs() + "/psql", "-h", server.folder(), "-U", "tester", "-d", "postgres", "-X",
                "-q", "-A", "-t"},
               in[0], out[1]);
  close(in[0]);
  close(out[1]);
  in_ = in[1];
  out_ = out[0];
  fcntl(out_, F_SETFL, O_NONBLOCK);
  ask("\\set VERBOSITY terse");
}

Session::~Session() {
  close(in_);
  close(out_);
  kill(pid_, SIGTERM);
  end_of(pid_);
}

// The end-of-statement marker goes to the same pipe, after the result.
void Session::send(const std::string& statement) {
  heard_.clear();
  const std::string all = statement + "\n\\warn " + kDone;
  if (write(in_, all.data(), all.size()) != static_cast<ssize_t>(all.size()))
    throw std::runtime_error("psql has ended");
}

bool Session::answered(std::string& answer) {
  char part[4096];
  for (ssize_t size = 0; (size = read(out_, part, sizeof part)) > 0;)
    heard_.append(part, static_cast<std::size_t>(size));
  const std::size_t end = heard_.find(kDone);
  if (end == std::string::npos) return false;
  answer = heard_.substr(0, end);
  while (answer.ends_with('\n')) answer.pop_back();
  std::replace(answer.begin(), answer.end(), '\n', ' ');
  return true;
}

std::string Session::ask(const std::string& statement) {
  send(statement);
  std::string answer;
  for (int i = 0; i < 60'000; ++i) {
    if (answered(answer)) return answer;
    std::this_thread::sleep_for(1ms);
  }
  throw std::runtime_error("PostgreSQL does not answer: " + statement);
}

namespace {

using State = desk::StepResult::State;

// An application that runs its steps in sequence.
struct Application {
  std::unique_ptr<Session> session;
  std::string backend;
  std::vector<std::size_t> waiting;  // Steps that are due; the first may be running.
  bool busy = false, over = false;
  std::map<std::string, std::string> read;  // The last value read, by key.
};

class Runner {
 public:
  Runner(const Server& server, const desk::Script& script, const std::string& isolation)
      : script_(script), monitor_(server), applications_(script.transaction_count()) {
    monitor_.ask("create table if not exists kv (k text primary key, v text); truncate kv;");
    for (const auto& [key, value] : script.given)
      monitor_.ask("insert into kv values ('" + key + "', '" + value + "');");
    for (auto& application : applications_) {
      application.session = std::make_unique<Session>(server);
      application.backend = application.session->ask("select pg_backend_pid();");
      application.session->ask("set enable_seqscan = off; begin isolation level " + isolation +
                               ";");
    }
    result_.steps.resize(script.steps.size());
    result_.transactions.resize(applications_.size());
  }

  desk::ScriptResult run() {
    for (now_ = 0; now_ < script_.steps.size(); ++now_) {
      applications_[script_.steps[now_].who].waiting.push_back(now_);
      // A transaction that proceeds may unblock others.
      for (bool went_on = true; went_on;) {
        went_on = false;
        for (std::size_t who = 0; who < applications_.size(); ++who)
          went_on = go_on(who) || went_on;
      }
    }
    return std::move(result_);
  }

 private:
  bool go_on(std::size_t who) {
    Application& application = applications_[who];
    if (application.over || application.waiting.empty()) return false;
    const std::size_t step = application.waiting.front();
    desk::StepResult& result = result_.steps[step];
    if (!application.busy) {
      result.state = State::waiting;
      result.began = now_;
      application.session->send(statement(application, script_.steps[step].words));
      application.busy = true;
    }
    std::string answer;
    while (!application.session->answered(answer)) {
      const std::string blocker =
          monitor_.ask("select coalesce((pg_blocking_pids(" + application.backend + "))[1], 0);");
      if (blocker == "0") continue;
      for (std::size_t i = 0; i < applications_.size(); ++i)
        if (applications_[i].backend == blocker) result.waited_for = desk::transaction_name(i);
      return false;
    }
    application.busy = false;
    application.waiting.erase(application.waiting.begin());
    result.ended = now_;
    take(who, step, answer);
    return true;
  }

  std::string statement(const Application& application, const std::string& words) const {
    const auto w = core::split_words(words);
    const std::string key = w.size() > 1 ? "'" + w[1] + "'" : "", to = " where k = " + key + ";";
    if (w[0] == "get") return "select v from kv" + to;
    if (w[0] == "scan")
      return "select k || '=' || v from kv where k >= " + key + " and k < '" + w[1] +
             "~' order by k;";
    if (w[0] == "add") return "update kv set v = (v::bigint + " + w[2] + ")::text" + to;
    if (w[0] == "change")
      return "update kv set v = '" +
             std::to_string(std::stol(application.read.at(w[1])) + std::stol(w[2])) + "'" + to;
    if (w[0] != "put") return words + ";";
    const bool there = std::any_of(script_.given.begin(), script_.given.end(),
                                   [&](const auto& given) { return given.first == w[1]; });
    return there ? "update kv set v = '" + w[2] + "'" + to
                 : "insert into kv values (" + key + ", '" + w[2] + "');";
  }

  void take(std::size_t who, std::size_t step, const std::string& answer) {
    using End = desk::TransactionResult::State;
    Application& application = applications_[who];
    desk::StepResult& result = result_.steps[step];
    const auto words = core::split_words(script_.steps[step].words);
    result.state = State::done;
    if (answer.find("ERROR") != std::string::npos) {
      result.state = State::aborted;
      application.session->ask("rollback;");
      application.over = true;
      result_.transactions[who] = {End::aborted, now_, answer};
    } else if (words[0] == "commit" || words[0] == "rollback") {
      application.over = true;
      result_.transactions[who] = {words[0] == "commit" ? End::committed : End::aborted, now_, ""};
    } else if (words[0] == "get" && !answer.empty()) {
      application.read[words[1]] = answer;
      result.found.push_back({words[1], answer, ""});
    } else if (words[0] == "scan") {
      for (const auto& row : core::split_words(answer))
        result.found.push_back({row.substr(0, row.find('=')), row.substr(row.find('=') + 1), ""});
    }
  }

  const desk::Script& script_;
  Session monitor_;
  std::vector<Application> applications_;
  desk::ScriptResult result_;
  std::size_t now_ = 0;
};

}  // namespace

desk::ScriptResult run(const Server& server, const desk::Script& script,
                       const std::string& isolation) {
  return Runner(server, script, isolation).run();
}

}  // namespace postgres
