#include "tests/app/walk/hands.h"

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cluster_layout.h"
#include "app/window/shell/keys.h"
#include "labs/engine/world/node_selection.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

class Hands {
 public:
  explicit Hands(Visitor& visitor) : visitor_(visitor), nodes_(visitor.view().run.header().nodes) {}

  void operator()(const world::SetCommand& set) {
    const Ids ids = select(set.who);
    for (const core::NodeId id : ids) {
      const record::NodeInfo& node = nodes_[id - 1];
      const auto& settings = kind_of_node(visitor_.view(), node)->settings;
      const auto info = std::ranges::find(settings, set.setting_name_for(node.kind, node.group),
                                          &core::SettingInfo::name);
      if (info == settings.end() || has_value(id, *info, set.value)) continue;
      const bool is_whole_group = std::ranges::includes(ids, group_of(id));
      change(reveal_setting(node, is_whole_group, info->name), *info, set.value);
    }
    if (visitor_.sees("button:Close details")) visitor_.click("button:Close details");
  }
  void operator()(const world::LifecycleCommand& life) {
    open_menu(select(life.who), "Life");
    give_with(life.wipe ? "menu:Restart with an empty disk" : "menu:" + label_of(life.what));
  }
  void operator()(const world::DiskCommand& disk) {
    const std::map<world::DiskFault, std::string> rows{
        {world::DiskFault::ok, "Repair"},
        {world::DiskFault::full, "Full"},
        {world::DiskFault::torn, "Torn writes"},
        {world::DiskFault::lossy, "Loses unsynced writes"}};
    open_menu(select(disk.who), "Disk");
    give_with("menu:" + rows.at(disk.fault));
  }
  void operator()(const world::StealCommand& steal) {
    open_menu(select(steal.who), "Disk");
    give_with("menu:Steal: " + steal.what);
  }
  void operator()(const world::LieCommand& lie) {
    const std::map<world::ByzantineMode, std::string> rows{
        {world::ByzantineMode::silent, "Stay silent"},
        {world::ByzantineMode::equivocate, "Send conflicting messages"}};
    open_menu(select(lie.who), "Lies");
    give_with("menu:" + rows.at(lie.how));
  }
  void operator()(const world::ClockCommand& clock) {
    const std::chrono::duration<double> reach{clock.fault == world::ClockFault::jump ? 5 : 1};
    open_menu(select(clock.who), "Clock");
    const double offset = clock.by / reach + static_cast<double>(clock.ppm) / 200'000;
    slide(label_of(clock.fault), (1 + offset) / 2);
  }
  void operator()(const world::FireTimer& fire) {
    open_menu(select(fire.who), "Clock");
    give_with("menu:Fire the timer " + fire.timer);
  }
  void operator()(const world::NodeCommand& send) {
    open_menu(select(send.who), "Send a command");
    visitor_.click("field:request");
    visitor_.type(send.words);
    give_with("button:Send");
  }
  void operator()(const world::Partition& partition) {
    const std::vector<Ids> sides = resolve(partition.groups);
    Ids others;
    for (const Ids& side : sides) others.insert(others.end(), side.begin(), side.end());
    std::ranges::sort(others);
    if (others.size() == sides.size() && !partition.one_way) {
      open_menu(others, "Links");
      return give_with("menu:Cut from each other");
    }
    for (const Ids& side : sides) {
      for (const core::NodeId id : side) std::erase(others, id);
      if (others.empty()) return;
      open_links(side, others, !partition.one_way);
      give_with("menu:Cut");
    }
  }
  void operator()(const world::Heal& heal) {
    if (heal.groups.empty()) {
      open_menu({1}, "Links");
      return give_with("menu:Heal all");
    }
    const std::vector<Ids> sides = resolve(heal.groups);
    open_links(sides[0], sides[1], !heal.one_way);
    give_with("menu:Heal");
  }
  void operator()(const world::LinkFaultCommand& link) {
    open_links(select(link.where.from), select(link.where.to), link.where.both);
    if (link.fault == world::LinkFault::attack)
      return give_with("attack:" + core::text(static_cast<world::LinkAttack>(link.amount)));
    if (world::command_text(link).ends_with(" off"))
      return give_with("off:" + label_of(link.fault));
    if (link.probability > 0) return slide(label_of(link.fault), link.probability);
    if (link.fault != world::LinkFault::delay) visitor_.fail("teach the hands this slider");
    visitor_.click("field:distribution");
    visitor_.type(world::delay_text(link.duration, link.distribution));
    give_with("button:Set");
  }
  void operator()(const world::MoveCommand& move) {
    for (const core::NodeId id : select(move.who)) {
      const std::size_t frame = find_prefix("frame:" + core::location_text(move.to) + ":", 0);
      const ImVec2 to = Visitor::center(visitor_.probes()[frame]);
      give([&] { visitor_.drag("node:" + nodes_[id - 1].name, to); });
    }
  }
  void operator()(const world::MarkCommand&) {}  // It only lets time pass.
  void operator()(const auto&) { visitor_.fail("teach the hands this control"); }

 private:
  static std::string label_of(auto choice) {
    return strings::capitalize(std::string(core::name_of(choice)));
  }

  // By the roles that the stage shows. All at once, because `rest` depends on the others.
  std::vector<Ids> resolve(const std::vector<world::NodeSelector>& selectors) {
    const RunView view = visitor_.view();
    std::set<std::string> roles;  // RoleInfo does not own its text.
    world::Candidates candidates;
    for (const record::NodeInfo& node : nodes_) {
      const timeline::StateInterval& state = view.moment.nodes[node.id - 1].spell;
      core::RoleInfo role;
      if (state.up && state.role != 0) role.role = *roles.insert(view.run.name(state.role)).first;
      role.epoch = static_cast<decltype(role.epoch)>(state.epoch);
      candidates.push_back({&node, role, view.moment.nodes[node.id - 1].location});
    }
    return world::resolve_selectors(candidates, selectors);
  }
  Ids select(const world::NodeSelector& who) {
    return resolve({who.empty() ? world::NodeSelector{"all"} : who}).front();
  }
  Ids group_of(core::NodeId id) const {
    Ids ids;
    for (const record::NodeInfo& node : nodes_)
      if (node.group == nodes_[id - 1].group) ids.push_back(node.id);
    return ids;
  }

  // --- Menus.

  void open_menu(const Ids& ids, const std::string& tab) {
    // Any node's menu can be turned to any other, so the first that nothing covers will do.
    Ids candidates = ids;
    for (const record::NodeInfo& node : nodes_) candidates.push_back(node.id);
    for (const core::NodeId id : candidates) {
      const Ids opened = right_click(id);
      if (opened.empty()) continue;
      if (opened != ids) {
        visitor_.click("button:Choose nodes");
        pick(opened, ids);
        visitor_.click("button:Done");
      }
      return visitor_.click("choice:" + tab);
    }
    visitor_.fail("no node has a menu");
  }
  // Returns the nodes whose menu has opened.
  Ids right_click(core::NodeId id) {
    const std::string node = "node:" + nodes_[id - 1].name, group = "group:" + nodes_[id - 1].group;
    const bool is_single = visitor_.sees(node);
    if (!is_single && !visitor_.sees(group)) return {};
    visitor_.click(is_single ? node : group, 1);
    if (visitor_.sees("choice:Life")) return is_single ? Ids{id} : group_of(id);
    visitor_.press({kEscape});
    return {};
  }
  void pick(const Ids& chosen, const Ids& wanted) {
    for (const record::NodeInfo& node : nodes_) {
      if (std::ranges::count(chosen, node.id) == std::ranges::count(wanted, node.id)) continue;
      const Ids group = group_of(node.id);
      const auto first_missing = std::ranges::find_if(
          group, [&](core::NodeId id) { return std::ranges::count(chosen, id) == 0; });
      if (group.size() > 1 && !std::ranges::includes(wanted, group))
        visitor_.click("pick:" + node.name);
      else if (group.size() == 1 || *first_missing == node.id) visitor_.click("pick:" + node.group);
    }
  }
  void open_links(const Ids& from, const Ids& to, bool both_ways) {
    open_menu(from, "Links");
    pick({}, to);
    visitor_.click("menu:Cut or disturb these links");
    if (!both_ways) visitor_.click(visitor_.probes()[find_prefix("choice:from ", 0)].name);
  }
  void slide(const std::string& label, double fraction) {
    const TestProbe track = visitor_.probes()[visitor_.find("track:" + label)];
    const float x = std::lerp(track.least.x, track.greatest.x, static_cast<float>(fraction));
    give([&] { visitor_.drag("slider:" + label, {x, Visitor::center(track).y}); });
  }
  void give_with(const std::string& control) {
    give([&] { visitor_.click(control); });
  }
  void give(const std::function<void()>& gesture) {
    const std::size_t before = visitor_.view().status.own_commands;
    gesture();
    if (visitor_.view().status.own_commands == before) visitor_.fail("the gesture gave no command");
    if (visitor_.sees("choice:both ways")) visitor_.press({kEscape});
  }

  // --- Settings.

  bool has_value(core::NodeId id, const core::SettingInfo& info, const std::string& value) {
    core::SettingInfo wanted = info;
    wanted.initial = value;
    return !group_value(wanted, settings_.settings_at(visitor_.view()), {id}).changed;
  }
  // Returns the probe that precedes its control: the step's own, if there is one.
  std::string reveal_setting(const record::NodeInfo& node, bool of_group, const std::string& name) {
    const std::string key = (of_group ? node.group : node.name) + "." + name;
    for (const std::string& probe : {"control of step:" + key, "control of " + key})
      if (visitor_.sees(probe)) return probe;
    const std::string control = "control of " + key;
    show_settings(node, of_group, name);
    if (visitor_.sees(control)) return control;
    const std::array<std::string, 3> folded{"choice:all nodes", "field:search settings",
                                            "fold:known bugs to switch on"};
    if (std::ranges::none_of(folded, [&](const auto& probe) { return visitor_.sees(probe); }))
      visitor_.scroll_and_click("fold:All settings");
    if (visitor_.sees("choice:all nodes"))
      visitor_.scroll_and_click(of_group ? "choice:all nodes" : "choice:only " + node.name);
    if (visitor_.sees(control)) return control;
    if (visitor_.sees("field:search settings")) {
      visitor_.scroll_and_click("field:search settings");
      replace_text(name);
    } else {
      visitor_.scroll_and_click("fold:known bugs to switch on");
    }
    return control;
  }
  // Opens the column of the group, or of the connection that has this setting.
  void show_settings(const record::NodeInfo& node, bool of_group, const std::string& name) {
    if (of_group) {
      visitor_.click("button:System");
      visitor_.scroll_and_click([&] {
        return visitor_.find("button:" + node.group, visitor_.find("button:Edit system"));
      });
    } else {
      visitor_.click("node:" + node.name);
      visitor_.frame(0, 1);  // It was no double-click.
      visitor_.settle();
    }
    for (const record::NodeInfo& callee : nodes_)
      if (name.starts_with(world::connection_prefix(callee.group)))
        return visitor_.scroll_and_click("button:to " + callee.group);
  }
  void change(const std::string& setting, const core::SettingInfo& info, const std::string& value) {
    using Type = core::SettingInfo::Type;
    const std::size_t before = visitor_.view().status.own_commands;
    visitor_.scroll_and_click([&] {
      std::size_t i = visitor_.find(setting);
      if (info.type == Type::toggle) return find_prefix("switch:", i);
      if (info.type == Type::text) return find_prefix("field:", i);
      if (info.type != Type::choice) return find_prefix("value:", i);
      const std::set<std::string> names{"choice:" + value, "radio:" + value};
      while (!names.contains(visitor_.probes().at(i).name)) ++i;
      return i;
    });
    if (info.type != Type::toggle && info.type != Type::choice) replace_text(value);
    if (visitor_.view().status.own_commands == before) visitor_.fail("cannot change " + setting);
  }
  void replace_text(const std::string& text) {
    visitor_.press({kCtrl, kA});
    if (text.empty()) visitor_.press({kBackspace});
    visitor_.type(text);
    visitor_.press({kEnter});
  }
  std::size_t find_prefix(const std::string& prefix, std::size_t first) {
    while (!visitor_.probes().at(first).name.starts_with(prefix)) ++first;
    return first;
  }

  Visitor& visitor_;
  Nodes nodes_;
  SettingsTracker settings_;
};

}  // namespace

void give_by_hand(Visitor& visitor, const world::Command& command) {
  try {
    std::visit(Hands(visitor), command);
  } catch (const std::exception& error) {
    throw std::runtime_error("`" + world::command_text(command) + "`: " + error.what());
  }
}

}  // namespace window
