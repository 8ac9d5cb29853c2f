// A background process for a test: build/faultline with open gateways, or a long-running client. It
// is stopped when the test ends.
#pragma once
#include <signal.h>

#include <atomic>
#include <chrono>
#include <thread>

#include "tests/support/paths.h"
#include "tests/support/program.h"
#include "tests/support/wait.h"

namespace program {

class Beside {
 public:
  Beside(Words words, How how) : folder_(std::make_unique<Folder>()), output_(*folder_ / "output") {
    how.output_file = output_;
    how.signal = SIGINT;
    how.when = [this] { return over_.load(); };
    thread_ = std::thread([this, words = std::move(words), how] { ran_ = run(words, how); });
  }
  explicit Beside(Words words) : Beside(std::move(words), How{}) {}
  ~Beside() { end(); }

  // Its output so far.
  std::string output() const { return text_of(output_); }
  // Asks it to exit, and waits.
  const Ran& end() {
    over_ = true;
    if (thread_.joinable()) thread_.join();
    return ran_;
  }

 private:
  std::unique_ptr<Folder> folder_;
  std::string output_;
  std::atomic<bool> over_{false};
  Ran ran_;
  std::thread thread_;
};

// A lab in the loopback world, with gateways.
class OpenGateways {
 public:
  // `script` holds commands, and may be empty.
  OpenGateways(const std::string& lab, const Words& gateways, const std::string& script = "") {
    Words words{faultline_path(), "run", folder_.file("cached.md", lab), "--world", "loopback"};
    for (const auto& gateway : gateways) words.insert(words.end(), {"--gateway", gateway});
    if (!script.empty())
      words.insert(words.end(), {"--script", folder_.file("script.txt", script)});
    program_ = std::make_unique<Beside>(words);
  }
  // Such as "127.0.0.1:4711"; empty if no such gateway was opened.
  std::string address(const std::string& protocol) const {
    const std::string line = "gateway " + protocol + " open at ";
    std::string found;
    eventually([&] {
      const std::string said = program_->output();
      const auto at = said.find(line), end = at == said.npos ? at : said.find_first_of(",\n", at);
      if (end != said.npos) found = said.substr(at + line.size(), end - at - line.size());
      return !found.empty();
    });
    return found;
  }
  // Its output after it has exited.
  std::string end() {
    program_->end();
    return program_->output();
  }

 private:
  Folder folder_;
  std::unique_ptr<Beside> program_;
};

// Users behind a read-through, write-through cache in front of a store.
inline const std::string kCachedLab = R"(# Cached

```lab
limit = "10s"
```

```system
[disk]
files = false

[[group]]
name = "store"
kind = "service"
settings = { time = "100us", workers = 32 }

[[group]]
name = "cache"
kind = "cache"
to = ["store"]
settings = { mode = "write_through", ttl = "1h", time = "10us", workers = 32 }

[[group]]
name = "users"
kind = "users"
to = ["cache"]
settings = { active = false, deadline = "1s" }
```

## Watch

```until
ops ok >= 1
```
)";

// Three Raft servers, and a client that only forwards requests from a gateway.
inline const std::string kRaftLab = R"(# Raft

```lab
limit = "10s"
```

```system
[disk]
files = false

[[group]]
name = "servers"
kind = "raft"
count = 3

[[group]]
name = "clients"
kind = "users"
to = ["servers"]
settings = { active = false, deadline = "5s" }
```

## Watch

```until
ops ok >= 1
```
)";

}  // namespace program
