#include "labs/output/charts/marks/command_label.h"

#include <algorithm>
#include <cmath>
#include <initializer_list>

#include "labs/engine/timeline/overloads.h"
#include "labs/engine/world/node_selection.h"
#include "labs/output/charts/dashboard/leader_history.h"
#include "labs/output/charts/key_figure.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

// Replaces `{0}`, `{1}`, ... Names are not searched again, since they may contain braces.
std::string fill_in(std::string_view sentence, std::initializer_list<std::string> values) {
  std::string text;
  for (std::size_t i = 0; i < sentence.size(); ++i) {
    if (sentence[i] != '{') {
      text += sentence[i];
      continue;
    }
    text += std::data(values)[sentence[i + 1] - '0'];
    i += 2;
  }
  return text;
}

// The sentences are in the order of the enumeration.
std::string_view sentence_for(auto value, std::initializer_list<std::string_view> sentences) {
  return std::data(sentences)[std::min(static_cast<std::size_t>(value), sentences.size() - 1)];
}

std::string time_words(core::Duration length) { return figure_text(core::to_ms(length), "ms"); }

std::string setting_words(std::string name) {
  std::ranges::replace(name, '_', ' ');
  std::ranges::replace(name, '.', ' ');
  return name;
}

// Names the nodes that selectors stood for, just before a row.
class TargetNames {
 public:
  TargetNames(const timeline::Timeline& line, std::size_t row)
      : nodes_(line.recording().header().nodes) {
    roles_.reserve(nodes_.size());  // The candidates point into them.
    for (const record::NodeInfo& node : nodes_) {
      const auto& states = line.state_intervals(node.id);
      const auto later = std::ranges::lower_bound(states, row, {}, &timeline::StateInterval::row);
      core::RoleInfo role;
      if (later != states.begin() && (later - 1)->up) {
        role.role = roles_.emplace_back(line.recording().name((later - 1)->role));
        const double epoch = (later - 1)->epoch;
        if (epoch > 0 && epoch < 1e18) role.epoch = static_cast<std::uint64_t>(epoch);
      }
      candidates_.push_back({&node, role, node.location});
    }
  }

  bool is_group(const std::string& word) const {
    return std::ranges::count(nodes_, word, &record::NodeInfo::group) > 0;
  }

  // Empty if the recording does not tell.
  std::vector<std::vector<core::NodeId>> resolve(
      const std::vector<world::NodeSelector>& sides) const {
    try {
      return world::resolve_selectors(candidates_, sides);
    } catch (const world::BadCommand&) {
      return {};
    }
  }

  std::string operator()(const world::NodeSelector& who) const {
    if (who == world::NodeSelector{"all"}) return "all nodes";
    if (who == world::NodeSelector{"rest"}) return "the rest";
    core::Location place;
    if (who.size() == 1 && (is_group(who[0]) || core::parse_location(who[0], place).empty()))
      return who[0];
    const auto sides = resolve({who});
    if (sides.empty()) return strings::join_list(who);
    const std::vector<core::NodeId>& ids = sides[0];
    const std::string& group = nodes_[ids[0] - 1].group;
    const auto is_in_group = [&](core::NodeId id) { return nodes_[id - 1].group == group; };
    if (ids.size() > 1 && std::ranges::all_of(ids, is_in_group) &&
        std::ssize(ids) == std::ranges::count(nodes_, group, &record::NodeInfo::group))
      return group;
    if (ids.size() > 3) return strings::format_integer(ids.size(), "node");
    std::vector<std::string> names;
    for (const core::NodeId id : ids) names.push_back(nodes_[id - 1].name);
    return strings::join_list(names);
  }

  // Of two sides, the one that is fewer than the other and parted from all its peers.
  const world::NodeSelector* isolated(const std::vector<world::NodeSelector>& sides) const {
    if (sides.size() != 2) return nullptr;
    for (const std::size_t i : {0u, 1u})
      if (sides[1 - i] == world::NodeSelector{"rest"}) return &sides[i];
    const auto ids = resolve(sides);
    if (ids.empty() || ids[0].size() == ids[1].size()) return nullptr;
    const std::size_t few = ids[0].size() < ids[1].size() ? 0 : 1;
    const auto with_peers = resolve({sides[few], {"rest"}});
    const bool is_alone = with_peers.empty() ? ids[0].size() + ids[1].size() == nodes_.size()
                                             : std::ranges::includes(ids[1 - few], with_peers[1]);
    return is_alone ? &sides[few] : nullptr;
  }

 private:
  const std::vector<record::NodeInfo>& nodes_;
  std::vector<std::string> roles_;
  world::Candidates candidates_;
};

// As the group's mechanism calls it: `range 2`.
std::string shard_name(const timeline::Timeline& line, const std::string& group, std::uint64_t id) {
  const std::string number = " " + std::to_string(id);
  LeaderHistory leaders;
  leaders.catch_up(line, group);
  for (const LeaderHistory::Shard& shard : leaders.shards())
    if (shard.name.ends_with(number)) return shard.name;
  return "shard" + number;
}

struct CommandLabeler {
  const timeline::Timeline& line;
  const TargetNames& names;

  std::string operator()(const world::Partition& c) const {
    if (c.groups.size() != 2)
      return fill_in("Partitioned into {0} sides", {std::to_string(c.groups.size())});
    if (c.one_way) return between("Cut {0} to {1}, one way", c.groups);
    if (const auto* const side = names.isolated(c.groups)) return "Cut off " + names(*side);
    return between("Cut {0} off from {1}", c.groups);
  }

  std::string operator()(const world::Heal& c) const {
    if (c.groups.empty()) return "Healed all cuts";
    if (c.groups.size() != 2) return "Healed a partition";
    if (c.one_way) return between("Reconnected {0} to {1}, one way", c.groups);
    if (const auto* const side = names.isolated(c.groups)) return "Reconnected " + names(*side);
    return between("Reconnected {0} with {1}", c.groups);
  }

  std::string operator()(const world::LinkFaultCommand& c) const {
    const std::string links =
        c.where.to.empty() ? "at " + names(c.where.from)
                           : between(c.where.both ? "between {0} and {1}" : "from {0} to {1}",
                                     {c.where.from, c.where.to});
    if (c.fault == world::LinkFault::attack)
      return fill_in(sentence_for(c.amount, {"Ended the attack {0}", "Eavesdropped {0}",
                                             "Replayed messages {0}", "Altered messages {0}"}),
                     {links});
    if (c.duration == core::Duration{} && c.probability == 0 && c.amount == 0 &&
        c.distribution.empty())
      return fill_in(sentence_for(c.fault, {"Ended the delay {0}", "Ended the jitter {0}",
                                            "Ended the loss {0}", "Ended the duplicates {0}",
                                            "Ended the reordering {0}", "Ended the corruption {0}",
                                            "Restored the bandwidth {0}", "Released messages {0}"}),
                     {links});
    if (!c.distribution.empty()) return "Added random delays " + links;
    return fill_in(
        sentence_for(c.fault, {"Added {1} of delay {0}", "Added {1} of jitter {0}",
                               "Dropped {2} of messages {0}", "Duplicated {2} of messages {0}",
                               "Reordered {2} of messages {0}", "Corrupted {2} of messages {0}",
                               "Limited the bandwidth to {3}/s {0}", "Held messages {0}"}),
        {links, time_words(c.duration), strings::format_percent(c.probability),
         strings::format_bytes(static_cast<double>(c.amount))});
  }

  std::string operator()(const world::LifecycleCommand& c) const {
    if (c.wipe) return fill_in("Restarted {0} with an empty disk", {names(c.who)});
    return fill_in(
        sentence_for(c.what, {"Crashed {0}", "Restarted {0}", "Paused {0}", "Resumed {0}"}),
        {names(c.who)});
  }

  std::string operator()(const world::SlowCommand& c) const {
    if (c.cpu_divisor != 1)
      return fill_in("Left {0} 1/{1} of the CPU",
                     {names(c.who), strings::format_count(c.cpu_divisor)});
    return fill_in(
        c.each_step == core::Duration{} ? "Restored the speed of {0}" : "Slowed {0} by {1}",
        {names(c.who), time_words(c.each_step)});
  }

  std::string operator()(const world::ClockCommand& c) const {
    const std::string who = names(c.who);
    // The name of a node has one spelling everywhere, so only that of a group gets a capital.
    const std::string subject = names.is_group(who) ? strings::capitalize(who) : who;
    if (c.fault == world::ClockFault::drift) {
      if (c.ppm == 0) return "Ended the clock drift of " + who;
      return fill_in(
          c.ppm > 0 ? "{0} clock {1} fast" : "{0} clock {1} slow",
          {subject, strings::format_percent(std::abs(static_cast<double>(c.ppm)) / 1e6)});
    }
    if (c.by == core::Duration{} && c.fault == world::ClockFault::skew)
      return "Corrected the clock of " + who;
    return fill_in(c.by >= core::Duration{} ? "{0} clock +{1}" : "{0} clock \u2212{1}",
                   {subject, figure_text(std::abs(core::to_ms(c.by)), "ms")});
  }

  std::string operator()(const world::DiskCommand& c) const {
    return fill_in(
        sentence_for(c.fault,
                     {"Repaired the disk of {0}", "Slowed the disk of {0} by {1}",
                      "Filled the disk of {0}", "Made {2} of writes fail at {0}",
                      "Made the disk of {0} tear writes", "Made the disk of {0} lose writes"}),
        {names(c.who), time_words(c.slow), strings::format_percent(c.probability)});
  }

  std::string operator()(const world::LieCommand& c) const {
    return fill_in(sentence_for(c.how, {"Made {0} honest again", "Silenced {0}",
                                        "Made {0} send conflicting messages",
                                        "Made {0} forge messages", "Made {0} replay messages"}),
                   {names(c.who)});
  }

  std::string operator()(const world::StealCommand& c) const {
    return fill_in("Stole the {1} of {0}", {names(c.who), c.what});
  }

  std::string operator()(const world::MoveCommand& c) const {
    return fill_in("Moved {0} to {1}", {names(c.who), core::location_text(c.to)});
  }

  std::string operator()(const world::LoadCommand& c) const {
    return c.rate == 0 ? "Stopped the load" : "Set the load to " + figure_text(c.rate, "") + "/s";
  }

  std::string operator()(const world::SetCommand& c) const {
    std::string owner = c.who.empty() ? "" : names(c.who), setting = c.name;
    if (const std::size_t dot = setting.find('.');
        dot != setting.npos && names.is_group(setting.substr(0, dot))) {
      if (owner.empty()) owner = setting.substr(0, dot);
      setting.erase(0, dot + 1);
    }
    std::string_view sentence = "Set {0} to {1}";
    if (c.value == "on" || c.value == "true") sentence = "Turned on {0}";
    if (c.value == "off" || c.value == "false") sentence = "Turned off {0}";
    if (c.value.empty()) sentence = "Cleared {0}";
    return fill_in(sentence, {setting_words(setting), c.value}) +
           (owner.empty() ? "" : " for " + owner);
  }

  std::string operator()(const world::NodeCommand& c) const {
    const auto overload = timeline::parse_overload(world::command_text(c));
    if (!overload) return fill_in("Told {0} to {1}", {names(c.who), c.words});
    if (overload->rate == 0) return "Ended the overload";
    if (overload->targets.empty())
      return fill_in("Added {0} requests/s", {figure_text(overload->rate, "")});
    if (!overload->shard) return "Overloaded " + names(overload->targets);
    return fill_in(
        "Overloaded {0} of {1}",
        {shard_name(line, overload->targets.front(), *overload->shard), names(overload->targets)});
  }

  std::string operator()(const world::MarkCommand& c) const { return strings::capitalize(c.text); }

  std::string operator()(const world::CompositeFault& c) const {
    const auto side = [&](std::size_t i) {
      return i < c.groups.size() ? names(c.groups[i]) : "all nodes";
    };
    return fill_in(sentence_for(c.pattern, {"Cut {0} into overlapping majorities",
                                            "Split {0}, with one node as a bridge",
                                            "Made the links between {0} and {1} flap",
                                            "Held and released the messages of {0}",
                                            "Made the clocks of {0} jump back and forth"}),
                   {side(0), side(1)});
  }

  std::string operator()(const world::ManualDelivery& c) const {
    const std::string messages =
        c.count == 0 ? "the held messages" : strings::format_integer(c.count, "held message");
    const std::string link = c.from.empty() ? "" : between(" from {0} to {1}", {c.from, c.to});
    return fill_in(c.drop ? "Dropped {0}{1}" : "Delivered {0}{1}", {messages, link});
  }

  std::string operator()(const world::FireTimer& c) const {
    return fill_in("Fired the {1} timer of {0}", {names(c.who), setting_words(c.timer)});
  }

  std::string operator()(const world::Stop&) const { return "Stopped the repeating faults"; }
  std::string operator()(const world::Wait& c) const { return "Waited " + time_words(c.time); }

  std::string between(std::string_view sentence,
                      const std::vector<world::NodeSelector>& sides) const {
    return fill_in(sentence, {names(sides[0]), names(sides[1])});
  }
};

}  // namespace

std::string command_label(const world::Command& command, const timeline::Timeline& line,
                          std::size_t row) {
  constexpr std::size_t kLongestLabel = 80;
  const TargetNames names(line, row);
  return strings::truncate(std::visit(CommandLabeler{line, names}, command), kLongestLabel);
}

}  // namespace charts
