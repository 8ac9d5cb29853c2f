// Everything that happens in a world is an Event. A run is the ordered list of them; every view,
// check and export reads that list and nothing else.
#pragma once
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "mechanisms/core/fields.h"
#include "mechanisms/core/ids.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/time.h"

namespace record {

enum class EventKind : std::uint8_t {
  // A user or script gave a command. body: its text. type: empty, or the command that triggered it:
  // "flap", "stop", ...
  command,
  // node -> peer. type: the message's name. ref: the event that began the step. body: the message.
  // value: a core::Traffic.
  send,
  // node <- peer. type: the message's name. ref: the send. body: none, it is the send's. value: how
  // long it has waited at the node, in ms.
  deliver,
  drop,   // A message was dropped. node: where; peer: the other end. type: why. ref: the send.
  timer,  // A timer fired at node. type: the timer's name. value: its key.
  // node wrote durably. type: the write's name. ref: the event that began the step. body: the
  // write.
  persist,
  // node logged a message. ref: the event that began the step. body: text. value: 1 for an alert.
  // type: the part, or the name of the world::EffectCheck that has raised the alert.
  note,
  refuse,  // node refused something, with a reason. Fields as for note.
  // type: the metric's name. value: total of a counter, value of a gauge, one timing. peer: if it is
  // about a connection, a node at its other end. body: in a restored run, the number of samples that it stands for.
  metric,
  show,  // node's displayed state changed. type: its role. value: its epoch. body: its Shown.
  // A client operation began at node. ref: the operation's id. type: its function. body:
  // core::Invocation.
  invoke,
  complete,  // It ended. ref: the operation's id. type: the outcome. body: core::Completion.
  crash,     // node stopped and lost its memory. body: why.
  restart,   // node restarted from its disk. Also the first start.
  pause,     // node was paused.
  resume,    // node goes on.
  // An invariant was violated. type: the node kind, or a business rule.
  // node: whose step revealed it. body: the reason.
  violation,
  // node set a timer, or cancelled it. type: the timer's name. ref: the event that began the step.
  // body: record::TimerSetting. value: if it is work, its CPU time in ms.
  arm,
  link,         // The faults on the link node -> peer changed. body: world::LinkFaults.
  environment,  // The faults of node's clock, disk or speed changed. body: world::NodeEnvironment.
  // A part's displayed state changed. type: its name and role, `range 7 / leader`. value: its
  // epoch. body: its Shown.
  part,
  setting,  // A setting of node was changed. type: its name. body: its value, as text.
  // node's copy of a key changed. type: the part. ref: the event that began the step. value: the
  // log index. body: core::KeyFact.
  fact,
  // node began an operation to serve another, such as a query for a user's request. ref: its id.
  // body: the other's id.
  child,
  // The attacker got something from node, or from its link to peer. body: world::Capture.
  capture,
  // node subscribed to a topic, or published or handled a message of it. peer: a node of the broker.
  // type: the topic. ref: the event that began the step. body: core::TopicFact.
  topic,
  // Only in a run that is restored from its plain tables, in place of operations and topic facts. With a peer, which
  // is a broker: type: the topic. body: MessageTally. Otherwise: type: the endpoint. body: RequestTally.
  tally,
  // node's machine is busy with a step, from now on. type: the core::Resource. value: for how long,
  // in ms. ref: the event that began the step, or the last of a batch.
  busy,
};
constexpr auto names(EventKind) {
  return std::array<std::string_view, 28>{
      "command", "send",   "deliver",   "drop",    "timer",    "persist",     "note",
      "refuse",  "metric", "show",      "invoke",  "complete", "crash",       "restart",
      "pause",   "resume", "violation", "arm",     "link",     "environment", "part",
      "setting", "fact",   "child",     "capture", "topic",    "tally",       "busy"};
}

// A core that is busy for less than this is not recorded. Most steps are that short.
inline constexpr core::Duration kShortestBusy = std::chrono::microseconds(20);

// A timer as its host sees it, in world time.
struct TimerSetting {
  std::uint64_t key{};
  core::Time due{};  // kStart: it is cancelled.
  FIELDS(TimerSetting, key, due)
};

// An interned string (a message or metric name, a reason), stored once and then referred to by id.
// 0 is the empty string. Ids are assigned in order of first use.
using NameId = std::uint32_t;

struct Event {
  core::Time at{};     // By the world's own clock.
  std::uint64_t id{};  // Counts all events of the run from 1, recorded or not.
  EventKind kind{};
  core::NodeId node{};  // Where it happened; kNobody: not at a node.
  core::NodeId peer{};
  NameId type{};
  std::uint64_t ref{};  // The id of the event that caused this one, or of the operation; 0: none.
  double value{};
  // The Lamport timestamp: greater than that of every earlier event at its node, and of the message
  // or command that caused it.
  std::uint64_t stamp{};
  FIELDS(Event, at, id, kind, node, peer, type, ref, value, stamp)
};

// Receives events, for example a recording, a checker or a progress line. Listening never affects
// the world.
class Listener {
 public:
  virtual ~Listener() = default;
  // `id` is about to be used for the first time.
  virtual void on_name(NameId id, std::string_view name) = 0;
  // `body` is only valid during the call.
  virtual void on_event(const Event& event, core::BytesView body) = 0;
};

// How much of a run is kept.
enum class DetailLevel : std::uint8_t {
  bodies,  // Everything, with the bodies of messages and writes.
  events,  // Everything, but send and persist events have no body.
  // No send, deliver, timer, arm, busy, persist or fact: only metrics, notes, commands, operations,
  // displayed state and faults.
  outline,
};
constexpr auto names(DetailLevel) {
  return std::array<std::string_view, 3>{"bodies", "events", "outline"};
}

struct NodeInfo {
  core::NodeId id{};
  std::string name;           // "S1"
  std::string kind;           // "raft": selects the decoder for its messages and displayed state.
  std::string group;          // The lab file's name for its group: "servers".
  core::Location location{};  // When the run began.
  FIELDS(NodeInfo, id, name, kind, group, location)
};

// A run's inputs: everything needed to reproduce it.
struct RunHeader {
  std::string program;   // "faultline 0.1.0"
  std::string lab;       // The lab's name.
  std::string lab_text;  // The whole lab file.
  std::string world;     // "simulated" or "loopback"
  std::uint64_t seed{};
  std::vector<std::string> settings;  // name=value overrides of the lab file.
  DetailLevel level{};
  std::vector<NodeInfo> nodes;
  FIELDS(RunHeader, program, lab, lab_text, world, seed, settings, level, nodes)
};

}  // namespace record
