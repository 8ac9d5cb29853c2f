// A synthetic run for recording tests: a few nodes that send, deliver, log and measure. The same
// seed gives the same events, so a test can verify a recording without keeping a copy of it.
#pragma once
#include <stdlib.h>
#include <sys/resource.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "labs/engine/record/recording.h"
#include "labs/engine/record/run_store.h"
#include "tests/support/wait.h"

namespace record {

// A temporary folder, removed when the test ends.
class Folder {
 public:
  Folder() {
    std::string pattern = (std::filesystem::temp_directory_path() / "record-test-XXXXXX").string();
    path_ = ::mkdtemp(pattern.data());
  }
  ~Folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  std::string operator/(const std::string& name) const { return path_ + "/" + name; }
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

// Limits the size of files during its lifetime, to simulate a full disk without a mount.
class FilesEndAt {
 public:
  explicit FilesEndAt(std::size_t bytes) : handler_(std::signal(SIGXFSZ, SIG_IGN)) {
    ::getrlimit(RLIMIT_FSIZE, &before_);
    const struct rlimit limit { bytes, before_.rlim_max };
    ::setrlimit(RLIMIT_FSIZE, &limit);
  }
  ~FilesEndAt() {
    ::setrlimit(RLIMIT_FSIZE, &before_);
    std::signal(SIGXFSZ, handler_);
  }
  FilesEndAt(const FilesEndAt&) = delete;
  FilesEndAt& operator=(const FilesEndAt&) = delete;

 private:
  struct rlimit before_ {};
  void (*handler_)(int);
};

// A disk whose free space the test controls.
struct MadeDisk {
  std::atomic<std::uint64_t> free{std::uint64_t{100} << 30};
  auto space() {
    return [this](const std::string&) { return DiskSpace{free, std::uint64_t{200} << 30}; };
  }
};

// Redirects the program's temporary files here during its lifetime.
class TemporaryFilesIn {
 public:
  explicit TemporaryFilesIn(const std::string& path) {
    if (const char* before = std::getenv("TMPDIR")) before_ = before;
    ::setenv("TMPDIR", path.c_str(), 1);
  }
  ~TemporaryFilesIn() {
    if (before_) ::setenv("TMPDIR", before_->c_str(), 1);
    else ::unsetenv("TMPDIR");
  }
  TemporaryFilesIn(const TemporaryFilesIn&) = delete;
  TemporaryFilesIn& operator=(const TemporaryFilesIn&) = delete;

 private:
  std::optional<std::string> before_;
};

inline RunHeader made_header(DetailLevel level = DetailLevel::bodies) {
  RunHeader header;
  header.program = "faultline 0.1.0";
  header.lab = "made-up";
  header.lab_text = "# Made up\n\nFor tests.\n";
  header.world = "simulated";
  header.seed = 7;
  header.settings = {"raft.election_timeout=150ms..300ms"};
  header.level = level;
  for (core::NodeId id = 1; id <= 5; ++id)
    header.nodes.push_back({id, "S" + std::to_string(id), "raft", "servers"});
  return header;
}

inline core::BytesView bytes_of(std::string_view text) {
  return {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()};
}

// The names that the synthetic events use, numbered from 1.
inline const std::vector<std::string>& made_names() {
  static const std::vector<std::string> names{"RequestVote", "loss", "election", "raft_term"};
  return names;
}

inline void tell_names(Listener& listener) {
  for (std::size_t i = 0; i < made_names().size(); ++i)
    listener.on_name(static_cast<NameId>(i + 1), made_names()[i]);
}

struct MadeEvent {
  Event event;
  std::string body;
};

// Text that can hardly be compressed.
inline std::string noise(std::size_t size, std::uint64_t seed) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) {
    seed = (seed ^ seed >> 29) * 6364136223846793005u + 1442695040888963407u;
    byte = static_cast<char>('A' + (seed >> 40) % 62);
  }
  return bytes;
}

// The i-th event, counting from 0. Its id is i + 1.
inline MadeEvent made_event(std::uint64_t i) {
  MadeEvent made;
  made.event.at = core::Time(core::Duration(static_cast<std::int64_t>(i / 3) * 1000));
  made.event.id = i + 1;
  made.event.node = static_cast<core::NodeId>(i % 5 + 1);
  made.event.stamp = i / 2 + 3;
  switch (i % 6) {
    case 0:
      made.event.kind = EventKind::send;
      made.event.peer = static_cast<core::NodeId>((i + 1) % 5 + 1);
      made.event.type = 1;
      made.body = noise(20 + i % 40, i);
      break;
    case 1:
      made.event.kind = EventKind::deliver;
      made.event.peer = 1;
      made.event.type = 1;
      made.event.ref = i;
      break;
    case 2:
      made.event.kind = EventKind::timer;
      made.event.type = 3;
      made.event.value = 4;
      break;
    case 3:
      made.event.kind = EventKind::metric;
      made.event.type = 4;
      made.event.value = static_cast<double>(i) / 7;
      break;
    case 4:
      made.event.kind = EventKind::note;
      made.event.ref = i;
      made.body = "note " + std::to_string(i);
      break;
    default:
      made.event.kind = EventKind::persist;
      made.event.type = 3;
      made.body = "log";
      break;
  }
  return made;
}

// Records events [begin, end).
inline void tell(Listener& listener, std::uint64_t begin, std::uint64_t end) {
  for (std::uint64_t i = begin; i < end; ++i) {
    const MadeEvent made = made_event(i);
    listener.on_event(made.event, bytes_of(made.body));
  }
}

inline std::string text_of(core::BytesView body) {
  return {reinterpret_cast<const char*>(body.data()), body.size()};
}

// Empty if this recording (at Level::bodies) holds exactly the first `rows` synthetic events;
// otherwise the first difference.
inline std::string differs_from_made(const Recording& recording, std::uint64_t rows) {
  if (recording.size() != rows) return "holds " + std::to_string(recording.size()) + " rows";
  std::string difference;
  std::uint64_t i = 0;
  recording.visit(0, rows, [&](const Event& event, core::BytesView body) {
    const MadeEvent made = made_event(i);
    if (difference.empty() && !(event == made.event && text_of(body) == made.body))
      difference = "row " + std::to_string(i);
    ++i;
  });
  return difference;
}

}  // namespace record
