// Every challenge is won with the window's controls. Each line of its solution is carried out at
// its time, in the settings panel or a menu, and the run gets whatever command that control
// produces.
#include <gtest/gtest.h>

#include <algorithm>

#include "app/window/panels/settings/settings.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/topology_menu.h"
#include "app/window/shell/keys.h"
#include "labs/engine/world/node_selection.h"
#include "labs/engine/world/simulated.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

session::SessionConfig attempt_at(const guide::Lab& lab, std::size_t challenge) {
  session::SessionConfig origin;
  origin.lab = lab;
  origin.seed = lab.seed;
  origin.settings = guide::settings_of(lab.challenges[challenge], lab.seed);
  guide::apply_settings(origin.lab.system, origin.settings);
  origin.challenge = challenge;
  return origin;
}

class Hands {
 public:
  explicit Hands(const session::SessionConfig& origin)
      : playing(std::make_unique<session::Session>(origin)),
        twin_(origin.lab.system, origin.seed),
        places_(place_lab(twin_.nodes(), origin.lab, {})) {
    playing.want(StopAtViolation{false});
  }

  bool is_open() const {
    return playing.view().status.attempt->state == guide::AttemptStatus::State::open;
  }
  void run_to(core::Duration time) {
    const_cast<session::Session&>(playing.player.session()).run_until(core::kStart + time);
    EXPECT_TRUE(playing.until([&] {
      return playing.view().at >= core::kStart + time ||
             (playing.view().status.attempt && !is_open());
    }));
    playing.rest();
  }
  void carry_out(const world::Command& command) {
    twin_.run_until(playing.view().at);
    std::visit([&](const auto& item) { use(item); }, command);
    tester_.key({kEscape});
    std::vector<std::string> given;
    for (const UiAction& action : actions_.take()) {
      if (const auto* item = std::get_if<IssueCommand>(&action)) given.push_back(item->command);
      if (const auto* many = std::get_if<IssueCommands>(&action)) given = many->commands;
    }
    for (const std::string& item : given) twin_.apply(item);
    if (!given.empty()) playing.want(IssueCommands{given});
    playing.rest();
  }

  Playing playing;

 private:
  void use(const world::SetCommand& set) {
    std::set<std::string> groups;
    const Ids nodes = set.who.empty() ? select({"all"}) : select(set.who);
    for (const core::NodeId id : nodes) {
      const record::NodeInfo& node = twin_.nodes()[id - 1];
      const auto& settings = twin_.kind(id).settings;
      const auto info = std::ranges::find(settings, set.setting_name_for(node.kind, node.group),
                                          &core::SettingInfo::name);
      const bool whole_group = std::ranges::includes(nodes, select({node.group}));
      if (info == settings.end() || (whole_group && !groups.insert(node.group).second)) continue;
      if (twin_.setting(id, info->name) != set.value) change(*info, set.value, node, whole_group);
    }
  }
  void change(const core::SettingInfo& info, const std::string& value, const record::NodeInfo& node,
              bool whole_group) {
    using Type = core::SettingInfo::Type;
    settings_.emplace();
    selection_.node = whole_group ? core::kNobody : node.id;
    tester_.frame(2);
    if (tester_.sees("choice:only " + node.name)) tester_.click("choice:only " + node.name);
    if (tester_.sees("field:search settings")) type("field:search settings", info.name);
    const std::string part = whole_group ? node.group : node.name, label = setting_label(info.name);
    // Several settings may have this label. The right one is recognized by the command that it
    // gives.
    const std::string control = info.type == Type::toggle         ? "switch:" + label
                                : info.type == Type::text         ? "field:" + label
                                : info.type != Type::choice       ? "value:" + label
                                : tester_.sees("choice:" + value) ? "choice:" + value
                                                                  : "radio:" + value;
    for (const TestProbe& probe : std::vector(stage_.probes())) {
      if (probe.name != control) continue;
      const auto before = actions_.take();
      tester_.click(ImVec2{probe.least.x + 4, (probe.least.y + probe.greatest.y) / 2});
      if (info.type != Type::toggle && info.type != Type::choice) replace_text(value);
      const auto after = actions_.take();
      for (const UiAction& action : before) actions_.enqueue(action);
      const auto* const given = after.empty() ? nullptr : std::get_if<IssueCommand>(&after.back());
      if (given == nullptr || !given->command.starts_with("set " + part + " " + info.name + "="))
        continue;
      settings_.reset();
      return actions_.enqueue(*given);
    }
    ADD_FAILURE() << "no control sets " << info.name << " of " << part << ":" << tester_.all();
  }

  void use(const world::LifecycleCommand& life) {
    const std::array<std::string, 4> rows{
        "Crash", life.wipe ? "Restart with an empty disk" : "Restart", "Pause", "Resume"};
    open_menu(life.who, "Life");
    tester_.click("menu:" + rows[static_cast<std::size_t>(life.what)]);
  }
  void use(const world::DiskCommand& disk) {
    ASSERT_EQ(disk.fault, world::DiskFault::lossy) << "teach this test the other rows";
    open_menu(disk.who, "Disk");
    tester_.click("menu:Loses unsynced writes");
  }
  void use(const world::NodeCommand& tell) {
    open_menu(tell.who, "Send a command");
    type("field:request", tell.words);
    tester_.click("button:Send");
  }
  void use(const world::Heal& heal) {
    ASSERT_TRUE(heal.groups.empty()) << "teach this test the menu of a cut";
    menu_.open_for_background();
    tester_.frame(2);
    tester_.click("menu:Heal all");
  }
  void use(const world::LinkFaultCommand& disturb) {
    menu_.open_for_link(
        select(disturb.where.from),
        select(disturb.where.to.empty() ? world::NodeSelector{"all"} : disturb.where.to));
    tester_.frame(2);
    if (!disturb.where.both)
      tester_.click(*std::ranges::find_if(names_on_screen(), [](const std::string& name) {
        return name.starts_with("choice:from ");
      }));
    if (disturb.fault == world::LinkFault::delay) {
      type("field:distribution", core::text(disturb.duration));
      return tester_.click("button:Set");
    }
    ASSERT_EQ(disturb.fault, world::LinkFault::loss) << "teach this test the other sliders";
    const TestProbe track = *stage_.find("track:Loss");
    const auto part = static_cast<float>(disturb.probability);
    tester_.click(ImVec2{track.least.x + part * (track.greatest.x - track.least.x),
                         (track.least.y + track.greatest.y) / 2});
  }
  // The menu of a link makes one-way cuts. Others are drawn, and the cut tool turns the links that
  // a line crosses into commands.
  void use(const world::Partition& partition) {
    const std::vector<Ids> sides = sides_of(partition);
    if (partition.one_way) {
      menu_.open_for_link(sides[0], sides[1]);
      tester_.frame(2);
      tester_.click(*std::ranges::find_if(names_on_screen(), [](const std::string& name) {
        return name.starts_with("choice:from ");
      }));
      return tester_.click("menu:Cut");
    }
    std::vector<std::pair<core::NodeId, core::NodeId>> crossed;
    for (std::size_t i = 0; i < sides.size(); ++i)
      for (std::size_t j = i + 1; j < sides.size(); ++j)
        for (const core::NodeId a : sides[i])
          for (const core::NodeId b : sides[j])
            crossed.emplace_back(std::min(a, b), std::max(a, b));
    actions_.issue_command(cut_commands(twin_.nodes(), places_, crossed));
  }
  // Timers are fired in the palette, by typing the command.
  void use(const world::FireTimer& fire) { actions_.issue_command(world::command_text(fire)); }
  void use(const world::MarkCommand&) {}  // It only lets time pass.
  void use(const auto& other) {
    ADD_FAILURE() << "teach this test the control for " << world::command_text(other);
  }

  // All sides at once, because `rest` depends on the others.
  std::vector<Ids> sides_of(const world::Partition& partition) const {
    std::vector<world::Candidate> candidates;
    for (const record::NodeInfo& node : twin_.nodes())
      candidates.push_back({&node, twin_.node(node.id) != nullptr ? twin_.node(node.id)->role_info()
                                                                  : core::RoleInfo{}});
    return world::resolve_selectors(candidates, partition.groups);
  }
  Ids select(const world::NodeSelector& who) const { return twin_.select(who); }
  const std::vector<std::string>& names_on_screen() {
    names_.clear();
    for (const TestProbe& probe : stage_.probes()) names_.push_back(probe.name);
    return names_;
  }
  void open_menu(const world::NodeSelector& who, const std::string& tab) {
    menu_.open_for_nodes(select(who));
    tester_.frame(2);
    tester_.click("choice:" + tab);
    tester_.frame();
  }
  void type(const std::string& field, const std::string& words) {
    tester_.click(field);
    tester_.type(words);
  }
  void replace_text(const std::string& words) {
    tester_.frame(2);
    tester_.key({kCtrl, kA});
    tester_.type(words);
    tester_.key({kEnter});
  }
  void draw() {
    if (settings_) settings_->draw(playing.view(), selection_, actions_);
    menu_.draw(playing.view(), places_, actions_);
  }

  world::SimulatedWorld twin_;  // The same run, for resolving selectors such as `leader`.
  ClusterLayout places_;
  std::optional<SettingsPanel> settings_;
  TopologyMenu menu_;
  Selection selection_;
  ActionQueue actions_;
  std::vector<std::string> names_;
  HeadlessUi stage_{900, 4000};
  Tester tester_{stage_, [this] { draw(); }};
};

struct ChallengeByControls : testing::TestWithParam<std::string> {};

TEST_P(ChallengeByControls, IsWon) {
  const guide::Lab lab = catalog::load_lab(GetParam());
  for (std::size_t i = 0; i < lab.challenges.size(); ++i) {
    const guide::Challenge& challenge = lab.challenges[i];
    SCOPED_TRACE(challenge.title);
    Hands hands(attempt_at(lab, i));
    core::Duration time{};
    for (const world::ScriptLine& line : challenge.solution) {
      hands.run_to(time += line.wait);
      if (hands.is_open()) hands.carry_out(line.command);
    }
    if (!challenge.bugs.empty())
      hands.playing.want(GuessBug{guide::bug_for_seed(challenge, lab.seed)});
    hands.run_to(challenge.time + 1s);
    const guide::AttemptStatus attempt = *hands.playing.view().status.attempt;
    EXPECT_EQ(attempt.state, guide::AttemptStatus::State::won)
        << attempt.why << " " << testing::PrintToString(hands.playing.said);
  }
}

// Incidents have only their buttons: see tests/app/walk.
std::vector<std::string> labs_with_challenges() {
  std::vector<std::string> names;
  for (const auto& file : catalog::lab_files())
    if (file.text.find("\n## Challenge") != file.text.npos &&
        file.text.find("\n```actions") == file.text.npos)
      names.emplace_back(file.name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(, ChallengeByControls, testing::ValuesIn(labs_with_challenges()),
                         [](const auto& lab) {
                           std::string name = lab.param;
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace window
