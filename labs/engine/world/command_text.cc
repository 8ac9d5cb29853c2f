// Formats commands, and lists their syntax.
#include <algorithm>

#include "labs/engine/world/command.h"
#include "labs/engine/world/links.h"
#include "mechanisms/core/text.h"

namespace world {
namespace {

std::string selector_text(const NodeSelector& who) {
  std::string text;
  for (const auto& word : who) text += " " + word;
  return text;
}

std::string partition_sides_text(const std::vector<NodeSelector>& groups, bool one_way) {
  std::string text;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (i > 0) text += one_way ? " ->" : " |";
    text += selector_text(groups[i]);
  }
  return text;
}

std::string links_text(const LinkSelector& where) {
  std::string text = selector_text(where.from);
  if (!where.to.empty()) text += (where.both ? " <->" : " ->") + selector_text(where.to);
  return text;
}

struct CommandFormatter {
  std::string operator()(const Partition& c) const {
    return "partition" + partition_sides_text(c.groups, c.one_way) + (c.reset ? " reset" : "");
  }
  std::string operator()(const Heal& c) const {
    return "heal" + partition_sides_text(c.groups, c.one_way);
  }
  std::string operator()(const LinkFaultCommand& c) const {
    std::string text = std::string(core::name_of(c.fault)) + links_text(c.where);
    if (c.fault == LinkFault::clog) return text + (c.amount ? "" : " off");
    if (c.fault == LinkFault::attack)
      return text + " " + std::string(core::name_of(static_cast<LinkAttack>(c.amount)));
    if (c.duration != core::Duration{} || !c.distribution.empty())
      return text + " " + delay_text(c.duration, c.distribution);
    if (c.probability != 0) return text + " " + core::text(c.probability);
    if (c.amount != 0) return text + " " + core::text(c.amount);
    return text + " off";
  }
  std::string operator()(const LifecycleCommand& c) const {
    return std::string(core::name_of(c.what)) + selector_text(c.who) + (c.wipe ? " wipe" : "");
  }
  std::string operator()(const SlowCommand& c) const {
    if (c.cpu_divisor != 1)
      return "slow" + selector_text(c.who) + " " + core::text(c.cpu_divisor) + "x";
    return "slow" + selector_text(c.who) +
           (c.each_step == core::Duration{} ? " off" : " " + core::text(c.each_step));
  }
  std::string operator()(const ClockCommand& c) const {
    std::string text = std::string(core::name_of(c.fault)) + selector_text(c.who) + " ";
    if (c.fault == ClockFault::drift) {
      if (c.ppm == 0) return text + "off";
      return text + (c.ppm > 0 ? "+" : "") + core::text(static_cast<double>(c.ppm) / 1e6);
    }
    if (c.by == core::Duration{}) return text + (c.fault == ClockFault::jump ? "0s" : "off");
    return text + (c.by > core::Duration{} ? "+" : "") + core::text(c.by);
  }
  std::string operator()(const DiskCommand& c) const {
    std::string text = "disk" + selector_text(c.who) + " " + std::string(core::name_of(c.fault));
    if (c.fault == DiskFault::slow) text += " " + core::text(c.slow);
    if (c.fault == DiskFault::failing) text += " " + core::text(c.probability);
    return text;
  }
  std::string operator()(const LieCommand& c) const {
    return "lie" + selector_text(c.who) + " " + std::string(core::name_of(c.how));
  }
  std::string operator()(const StealCommand& c) const {
    return "steal" + selector_text(c.who) + " " + c.what;
  }
  std::string operator()(const MoveCommand& c) const {
    return "move" + selector_text(c.who) + " to " + core::location_text(c.to);
  }
  std::string operator()(const LoadCommand& c) const {
    return c.rate == 0 ? "load off" : "load " + core::text(c.rate);
  }
  std::string operator()(const SetCommand& c) const {
    return "set" + selector_text(c.who) + " " + quoted(c.name + "=" + c.value);
  }
  std::string operator()(const NodeCommand& c) const {
    return "send" + selector_text(c.who) + " " + c.words;
  }
  std::string operator()(const MarkCommand& c) const { return "mark " + c.text; }
  std::string operator()(const CompositeFault& c) const {
    std::string text =
        std::string(core::name_of(c.pattern)) + partition_sides_text(c.groups, false);
    if (c.pattern == FaultPattern::strobe_skews) text += " " + core::text(c.amount);
    if (c.every != core::Duration{}) text += " every " + core::text(c.every);
    if (c.length != core::Duration{}) text += " for " + core::text(c.length);
    return text;
  }
  std::string operator()(const ManualDelivery& c) const {
    return (c.drop ? "drop" : "deliver") + selector_text(c.from) + selector_text(c.to) +
           (c.count == 0 ? "" : " " + std::to_string(c.count));
  }
  std::string operator()(const FireTimer& c) const {
    return "fire" + selector_text(c.who) + " " + quoted(c.timer);
  }
  std::string operator()(const Stop&) const { return "stop"; }
  std::string operator()(const Wait& c) const { return "wait " + core::text(c.time); }

  static std::string quoted(const std::string& word) {
    return word.find_first_of(" \t\r") == std::string::npos ? word : "\"" + word + "\"";
  }
};

}  // namespace

std::string command_text(const Command& command) { return std::visit(CommandFormatter{}, command); }

const std::vector<CommandSyntax>& command_syntaxes() {
  static const std::vector<CommandSyntax> forms = {
      {"partition", "partition A.. | B.. [| C..] [reset], or A.. -> B.. for one way",
       "Cut the links between groups."},
      {"isolate", "isolate A.. [reset]", "Cut nodes off from the rest of their group."},
      {"heal", "heal [A.. | B..]",
       "Restore all cut links, or only those between the given groups."},
      {"delay", "delay LINKS 20ms|DISTRIBUTION|off",
       "Delay messages by a fixed time, or by a time drawn for each message from "
       "exponential(MEAN), pareto(MIN,ALPHA), "
       "lognormal(MEDIAN,SIGMA) or quantiles(50%:1ms,99%:8ms). Mixtures: "
       "90%*pareto(1ms,3)+10%*exponential(20ms)."},
      {"jitter", "jitter LINKS 5ms|off", "Add a random delay of up to this much to each message."},
      {"loss", "loss LINKS 5%|off", "Drop a percentage of messages."},
      {"duplicate", "duplicate LINKS 1%|off", "Deliver a percentage of messages twice."},
      {"reorder", "reorder LINKS 10%|off", "Deliver a percentage of messages out of order."},
      {"corrupt", "corrupt LINKS 1%|off",
       "Flip a bit in some messages; they fail the checksum and are dropped."},
      {"bandwidth", "bandwidth LINKS 64KiB|off", "Limit links to this many bytes per second."},
      {"clog", "clog LINKS [off]", "Hold messages until turned off, then deliver them all."},
      {"crash", "crash A..", "Crash nodes; anything not on disk is lost."},
      {"restart", "restart A.. [wipe]",
       "Restart crashed nodes from their disks, or with empty disks."},
      {"pause", "pause A..", "Freeze nodes; their clocks keep running."},
      {"resume", "resume A..", "Resume paused nodes."},
      {"slow", "slow A.. 10ms|40x|off",
       "Make every step of these nodes take this long, or leave them a fortieth of their CPU."},
      {"skew", "skew A.. +180ms|off", "Offset clocks from the true time."},
      {"drift", "drift A.. +2%|off", "Make clocks run fast or slow."},
      {"jump", "jump A.. -1s", "Clocks jump."},
      {"disk", "disk A.. slow 10ms | full | failing 5% | torn | lossy | ok", "Disks misbehave."},
      {"lie", "lie A.. silent | equivocate | forge | replay | off",
       "Make nodes Byzantine: stay silent, send conflicting messages to each half of their peers, "
       "forge messages, or replay old "
       "ones."},
      {"attack", "attack LINKS listen | replay | alter | off", "Put an attacker on links."},
      {"steal", "steal A.. disk | token", "Give the attacker a copy of a disk, or a user's token."},
      {"move", "move A.. to ZONE", "Move running nodes to a zone or a region, such as eu-west-1b."},
      {"load", "load 200|off", "Set the total operations per second that the clients issue."},
      {"set", "set [A..] name=value", "Change a setting of running nodes."},
      {"send", "send A WORDS", "Send an admin command to a node."},
      {"mark", "mark TEXT", "Add a note to the recording."},
      {"majority-ring", "majority-ring [A..] [for 5s]",
       "Partition so that every server reaches a majority, but no two reach the same one."},
      {"bridge", "bridge [A..] [for 5s]",
       "Split the servers into two halves connected by a single server."},
      {"flap", "flap A.. | B.. every 500ms [for 5s]", "Partition and heal repeatedly."},
      {"swizzle-clog", "swizzle-clog [A..] [for 5s]",
       "Clog random servers one by one, then unclog them in a different order."},
      {"strobe-skews", "strobe-skews [A..] 200ms [every 100ms] [for 5s]",
       "Make clocks jump back and forth."},
      {"deliver", "deliver [A B [COUNT]]",
       "Deliver messages held by a clog: all of them, or the oldest COUNT from A to B."},
      {"drop", "drop [A B [COUNT]]", "Drop messages held by a clog."},
      {"fire", "fire A.. TIMER", "Fire a timer now, such as a server's `election`."},
      {"stop", "stop", "Stop running composite faults and undo their effects."},
      {"wait", "wait 500ms", "Let time pass (scripts only)."},
  };
  return forms;
}

}  // namespace world
