// A node for Maelstrom, the workbench for learning distributed systems by the author of Jepsen
// (github.com/jepsen-io/maelstrom, doc/protocol.md): a process that reads one JSON message per line
// and writes any number. This file has what all such nodes share: line handling, the init message,
// replies and errors. The rest is the node's workload (maelstrom_store.h, maelstrom_workloads.h).
//
// Input is untrusted: line length and depth are bounded, and no line can terminate the process.
#pragma once
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/time.h"

namespace gateways {

using Json = nlohmann::json;

inline constexpr std::size_t kMaelstromLine = 1u << 20;  // Bytes. Longer lines are dropped.
inline constexpr std::size_t kMaelstromDepth = 64;       // Maximum nesting depth.
inline constexpr std::size_t kMaelstromNodes = 100;
// The maximum size of a key or value, so that any client request fits into the messages between
// nodes.
inline constexpr std::size_t kMaelstromValue = 64u << 10;

// The protocol's error codes. After a timeout the outcome is unknown; any other code means that
// nothing happened.
enum class MaelstromError {
  timeout = 0,
  not_supported = 10,
  unavailable = 11,
  malformed = 12,
  no_such_key = 20,
  mismatch = 22
};

// Why a request was refused; sent back as an error.
struct MaelstromRefusal : std::runtime_error {
  MaelstromRefusal(MaelstromError why, const std::string& text)
      : std::runtime_error(text), code(why) {}
  MaelstromError code;
};

struct MaelstromMessage {
  std::string src, dest, type;
  Json body;  // An object that has a type.
};

// The node's own identity and its peers, from the init message.
struct MaelstromCluster {
  std::string self;
  std::vector<std::string> nodes;  // All nodes including this one, in the same order everywhere.
  std::size_t position_of(const std::string& name) const;  // nodes.size() if not found.
};

// A node's output.
class MaelstromOutput {
 public:
  std::string lines;             // Complete lines for standard output.
  std::vector<std::string> log;  // Diagnostics for the operator, one per line.

  void send(const std::string& dest, Json body);
  // Replies to the message with `type`, unless it asked for no reply.
  void reply(const MaelstromMessage& to, const std::string& type, Json body = Json::object());
  void reply_error(const MaelstromMessage& request, MaelstromError code, const std::string& why);
  void set_sender(std::string name) { self_ = std::move(name); }

 private:
  std::string self_;
};

// A node's workload. Real time is passed in, and no references to arguments are kept.
class MaelstromWorkload {
 public:
  static constexpr core::Time kNever = core::Time::max();

  virtual ~MaelstromWorkload() = default;
  virtual void start(core::Time, MaelstromOutput&) {}
  // Throws MaelstromRefusal.
  virtual void on_message(core::Time now, const MaelstromMessage& message,
                          MaelstromOutput& out) = 0;
  virtual void on_tick(core::Time, MaelstromOutput&) {}
  // When on_tick() wants to be called.
  virtual core::Time next_deadline() const { return kNever; }
};

// A required member of a message; throws MaelstromRefusal if it is missing.
const Json& required_field(const MaelstromMessage& message, const char* name);
// The text of a key or a value, which may be any JSON that is not too long. Equal values have equal
// texts.
std::string field_as_text(const MaelstromMessage& message, const char* name);
// Whether this is such a text. Another node may have sent anything.
bool is_valid_json_text(const std::string& text);
[[noreturn]] void throw_not_supported(const MaelstromMessage& message);

// The node of a process. Consumes standard input in pieces of any size.
class MaelstromNode {
 public:
  using WorkloadFactory =
      std::function<std::unique_ptr<MaelstromWorkload>(const MaelstromCluster&)>;
  explicit MaelstromNode(WorkloadFactory make) : make_(std::move(make)) {}

  // Virtual, because the program that calls them does not link to the library of gateways.
  virtual ~MaelstromNode() = default;
  virtual void on_bytes(core::Time now, std::string_view bytes, MaelstromOutput& out);
  virtual void on_tick(core::Time now, MaelstromOutput& out);
  core::Time next_deadline() const {
    return work_ ? work_->next_deadline() : MaelstromWorkload::kNever;
  }

 private:
  void on_line(core::Time now, std::string_view line, MaelstromOutput& out);
  void init(core::Time now, const MaelstromMessage& message, MaelstromOutput& out);

  WorkloadFactory make_;
  std::unique_ptr<MaelstromWorkload> work_;  // Null before the first message.
  MaelstromCluster cluster_;
  std::string begun_;      // The start of an incomplete line.
  bool too_long_ = false;  // The current line is too long; the rest of it is dropped.
};

}  // namespace gateways
