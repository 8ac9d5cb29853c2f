// Every action on a world is a Command, and each has a text form. Buttons, drags, lab files,
// scripts, the command line, tests and recordings all use it.
//
//   Which nodes   1   S1   2..4   leader   followers   clients (a group or kind)   rest   all
//                 `leader`: the node in that role with the highest epoch. A plural means all
//                 of them.
//                 `rest`: the other nodes of the groups that the command names.
//                 eu-west-1   eu-west-1b   a region or a zone; beside one, `rest` is all others.
//   Which links   A.. <-> B..   both ways
//                 A.. -> B..    one way
//                 A..           all links of A, both ways
//
//   partition A.. | B.. [| C..] [reset]     partition A.. -> B.. [reset]     isolate A.. [reset]
//   heal [A.. | B..]                        heal A.. -> B..
//   delay LINKS 20ms    delay LINKS pareto(1ms,2.5)
//       or another distribution: mechanisms/core/timing/distribution.h
//   jitter LINKS 5ms    loss LINKS 5%            duplicate LINKS 1%    reorder LINKS 10%
//   corrupt LINKS 1%    bandwidth LINKS 64KiB    clog LINKS
//       each also takes LINKS off
//   crash A..    restart A.. [wipe]    pause A..    resume A..    slow A.. 10ms|40x|off
//   skew A.. +180ms|off    drift A.. +2%|off    jump A.. -1s
//   disk A.. slow 10ms | full | failing 5% | torn | lossy | ok
//   lie A.. silent | equivocate | forge | replay | off
//       see byzantine_mode.h
//   attack LINKS listen | replay | alter | off    steal A.. disk | token
//       see attacker/attacker.h
//   move A.. to ZONE
//   load 200|off    set [A..] name=value    send A.. WORDS    mark TEXT
//   majority-ring [for 5s] | bridge [for 5s] | flap A.. | B.. every 500ms [for 5s]
//   swizzle-clog [for 5s] | strobe-skews A.. 200ms [every 100ms] [for 5s]
//       each also takes target nodes A..
//   deliver [A B [3]]    drop [A B [3]]
//       by hand: messages that a clog holds, the oldest 3 from A to B, or all
//   fire A.. TIMER
//       by hand: fires a timer now
//   stop
//       ends running composites and undoes their effects
//   wait 500ms
//       only in scripts
#pragma once
#include <array>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "labs/engine/world/attacker/link_attack.h"
#include "labs/engine/world/byzantine_mode.h"
#include "mechanisms/core/fields.h"
#include "mechanisms/core/location.h"
#include "mechanisms/core/time.h"

namespace world {

// A command that cannot be parsed or executed. The message says what was expected.
struct BadCommand : std::runtime_error {
  using std::runtime_error::runtime_error;
};
// The command was given and recorded, but a node has refused it. Any other BadCommand leaves no trace.
struct RefusedByNode : BadCommand {
  using BadCommand::BadCommand;
};

// Unresolved node selectors: the leader is known only when the command runs.
using NodeSelector = std::vector<std::string>;

struct LinkSelector {
  NodeSelector from;
  NodeSelector to;   // Empty: all links of `from`.
  bool both = true;  // Both directions.
  FIELDS(LinkSelector, from, to, both)
};

struct Partition {
  // Every pair of groups is cut. One way: from the first to the second.
  std::vector<NodeSelector> groups;
  bool one_way = false;
  bool reset = false;  // Also reset connections, instead of only dropping messages.
  FIELDS(Partition, groups, one_way, reset)
};
struct Heal {
  std::vector<NodeSelector> groups;  // Empty: every cut.
  bool one_way = false;
  FIELDS(Heal, groups, one_way)
};

enum class LinkFault : std::uint8_t {
  delay,
  jitter,
  loss,
  duplicate,
  reorder,
  corrupt,
  bandwidth,
  clog,
  attack
};
constexpr auto names(LinkFault) {
  return std::array<std::string_view, 9>{"delay",   "jitter",    "loss", "duplicate", "reorder",
                                         "corrupt", "bandwidth", "clog", "attack"};
}
struct LinkFaultCommand {
  LinkFault fault{};
  LinkSelector where;
  core::Duration duration{};  // delay, jitter
  double probability = 0;     // loss, duplicate, reorder, corrupt
  std::uint64_t amount = 0;   // bandwidth: bytes per second; clog: 1; attack: a LinkAttack
  std::string distribution;   // delay: sampled for each message and added to `duration`
  FIELDS(LinkFaultCommand, fault, where, duration, probability, amount, distribution)
};

enum class LifecycleAction : std::uint8_t { crash, restart, pause, resume };
constexpr auto names(LifecycleAction) {
  return std::array<std::string_view, 4>{"crash", "restart", "pause", "resume"};
}
struct LifecycleCommand {
  LifecycleAction what{};
  NodeSelector who;
  bool wipe = false;  // A restart with an empty disk.
  FIELDS(LifecycleCommand, what, who, wipe)
};

struct SlowCommand {
  NodeSelector who;
  core::Duration each_step{};
  double cpu_divisor = 1;  // Instead: the nodes keep only one part in so many of their CPU.
  FIELDS(SlowCommand, who, each_step, cpu_divisor)
  bool is_off() const { return each_step == core::Duration{} && cpu_divisor == 1; }
};

enum class ClockFault : std::uint8_t { skew, drift, jump };
constexpr auto names(ClockFault) {
  return std::array<std::string_view, 3>{"skew", "drift", "jump"};
}
struct ClockCommand {
  ClockFault fault{};
  NodeSelector who;
  core::Duration by{};   // skew, jump
  std::int64_t ppm = 0;  // drift: parts per million
  FIELDS(ClockCommand, fault, who, by, ppm)
};

enum class DiskFault : std::uint8_t { ok, slow, full, failing, torn, lossy };
constexpr auto names(DiskFault) {
  return std::array<std::string_view, 6>{"ok", "slow", "full", "failing", "torn", "lossy"};
}
struct DiskCommand {
  NodeSelector who;
  DiskFault fault{};  // ok: clears all faults.
  core::Duration slow{};
  double probability = 0;  // failing: per write.
  FIELDS(DiskCommand, who, fault, slow, probability)
};

struct LieCommand {
  NodeSelector who;
  ByzantineMode how{};
  FIELDS(LieCommand, who, how)
};

inline constexpr std::string_view kStealDisk = "disk";
struct StealCommand {
  NodeSelector who;
  std::string what;  // Anything but a disk is up to the node's admin command `steal`.
  FIELDS(StealCommand, who, what)
};

struct MoveCommand {
  NodeSelector who;
  core::Location to{};  // In a region, each node keeps the letter of its zone.
  FIELDS(MoveCommand, who, to)
};

struct LoadCommand {
  double rate = 0;  // Operations per second across all clients; 0: off.
  FIELDS(LoadCommand, rate)
};
struct SetCommand {
  NodeSelector who;  // Empty: every node whose kind has the setting.
  std::string name, value;
  FIELDS(SetCommand, who, name, value)
  // The setting's name for a node of this kind and group: what follows `KIND.` or `GROUP.`, or else
  // the whole name, which may itself contain dots (`breaker.failure_rate`, `flaw.forget_vote`).
  std::string_view setting_name_for(std::string_view kind, std::string_view group) const;
};
struct NodeCommand {
  NodeSelector who;
  std::string words;
  FIELDS(NodeCommand, who, words)
};
struct MarkCommand {
  std::string text;
  FIELDS(MarkCommand, text)
};

enum class FaultPattern : std::uint8_t { majority_ring, bridge, flap, swizzle_clog, strobe_skews };
constexpr auto names(FaultPattern) {
  return std::array<std::string_view, 5>{"majority-ring", "bridge", "flap", "swizzle-clog",
                                         "strobe-skews"};
}
// A composite expands into the commands above, over time.
struct CompositeFault {
  FaultPattern pattern{};
  std::vector<NodeSelector> groups;  // flap: its two sides; strobe-skews: one group of nodes.
  core::Duration every{};            // flap, strobe-skews
  core::Duration amount{};           // strobe-skews: the offset
  core::Duration length{};           // 0: until `stop`; swizzle-clog: 5 seconds
  // Only for a running composite, which schedules one step at a time:
  std::uint64_t beat = 0;  // The number of steps so far,
  core::Duration end{};    // and when it ends, since the world's start.
  FIELDS(CompositeFault, pattern, groups, every, amount, length, beat, end)
};
// Delivers or drops messages held by a clog.
struct ManualDelivery {
  bool drop = false;
  NodeSelector from, to;    // Empty: all links.
  std::uint64_t count = 0;  // How many, oldest first; 0: all.
  FIELDS(ManualDelivery, drop, from, to, count)
};
struct FireTimer {
  NodeSelector who;
  std::string timer;  // `election`, or `range 7 / election` for a part.
  FIELDS(FireTimer, who, timer)
};
struct Stop {
  FIELDS(Stop)
};
struct Wait {
  core::Duration time{};
  FIELDS(Wait, time)
};

using Command =
    std::variant<Partition, Heal, LinkFaultCommand, LifecycleCommand, SlowCommand, ClockCommand,
                 DiskCommand, LoadCommand, SetCommand, NodeCommand, MarkCommand, CompositeFault,
                 ManualDelivery, FireTimer, Stop, Wait, LieCommand, MoveCommand, StealCommand>;

// Both throw only BadCommand. parse_command(command_text(c)) == c for every command.
Command parse_command(std::string_view line);
std::string command_text(const Command& command);

// The syntax of all commands, in order, each with a line of help. For `help`, the palette and error
// messages.
struct CommandSyntax {
  std::string_view verb, form, help;
};
const std::vector<CommandSyntax>& command_syntaxes();

// One line of a script: a time and a command. Without `at`, a line runs right after the previous
// one.
struct ScriptLine {
  core::Duration wait{};  // The delay after the previous command.
  Command command;
  int line = 0;  // For error messages.
};
// Parses a script: one command per line, `wait T` lines, `at T COMMAND` lines (relative to the
// script's start), and # comments. `first_line`: the text's first line number in its file.
std::vector<ScriptLine> parse_script(std::string_view text, int first_line = 1);

}  // namespace world
