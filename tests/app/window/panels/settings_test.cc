#include "app/window/panels/settings/settings.h"

#include <gtest/gtest.h>

#include <cmath>
#include <limits>

#include "labs/engine/catalog/kinds.h"
#include "tests/app/window/panels/scene.h"
#include "tests/app/window/tester.h"

namespace window {
namespace {

using core::SettingInfo;
using std::chrono::milliseconds;

const std::string kManySettings = R"(# Settings

```system
[link]
delay = "4ms"

[[group]]
name = "servers"
kind = "raft"
count = 3
settings = { heartbeat = "70ms" }

[[group]]
name = "clients"
kind = "users"
to = ["servers"]
settings = { rate = 120, keys.count = 10, mix.reads = 0.5, deadline = "5s" }
```
)";

const SettingInfo& info_of(const char* kind, std::string_view name) {
  for (const auto& info : catalog::find_kind(kind)->settings)
    if (info.name == name) return info;
  throw std::runtime_error(std::string(name));
}

struct Sliding {
  explicit Sliding(int width = 420, int height = 2600, float scale = 1)
      : stage(width, height), tester(stage, [this] {
          ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(20, 16));
          ImGui::BeginChild("panel", {0, 0}, false, ImGuiWindowFlags_AlwaysUseWindowPadding);
          ImGui::PopStyleVar();
          if (of_system) settings.draw_system(scene.view(), scene.commands);
          else settings.draw(scene.view(), scene.selection, scene.commands);
          ImGui::EndChild();
        }) {
    stage.scale = scale;
    scene.selection.node = 2;
    tester.frame();
  }
  void show_system() {
    of_system = true;
    tester.frame();
  }
  // The settings that have a control, from the top.
  std::vector<std::string> controls() {
    const std::string prefix = "control of ";
    std::vector<std::string> all;
    for (const TestProbe& probe : stage.probes())
      if (probe.name.starts_with(prefix)) all.push_back(probe.name.substr(prefix.size()));
    return all;
  }
  std::vector<std::string> given() const {
    std::vector<std::string> all;
    for (const auto& item : wanted<IssueCommand>(scene.commands)) all.push_back(item.command);
    return all;
  }
  Scene scene{kManySettings};
  SettingsPanel settings;
  bool of_system = false;
  HeadlessUi stage;
  Tester tester;
};

TEST(MainSettings, EveryKindWithSettingsDeclaresSomeThatExist) {
  for (const world::Kind* const kind : catalog::kinds_and_forms()) {
    const SortedSettings sorted = sort_settings(*kind);
    std::vector<std::string> declared, found;
    for (const std::string_view name : kind->descriptor.main_settings)
      if (!name.empty()) declared.emplace_back(name);
    for (const SettingInfo* const info : sorted.main) found.push_back(info->name);
    EXPECT_EQ(found, declared) << kind->name;
    EXPECT_TRUE(!declared.empty() || sorted.others.empty()) << kind->name;
  }
}

TEST(SettingsPanel, ShowsTheMainSettingsAndAnyOtherThatWasChanged) {
  Sliding s;
  std::vector<std::string> expected{"servers.election_timeout", "servers.heartbeat",
                                    "servers.pre_vote", "servers.read_mode"};
  EXPECT_EQ(s.controls(), expected);
  s.scene.setting(milliseconds(10), 3, "flaw.forget_vote", "on");
  s.tester.frame();
  expected.emplace_back("servers.flaw.forget_vote");
  EXPECT_EQ(s.controls(), expected);
}

TEST(SettingsPanel, NoControlMovesWhenItIsChanged) {
  Sliding s;
  s.tester.click("fold:All settings");
  const std::vector<std::string> before = s.controls();
  s.scene.setting(milliseconds(10), 1, "snapshot_after", "500");
  s.tester.frame();
  EXPECT_EQ(s.controls(), before);
}

TEST(SettingsPanel, AConnectionHasTheCallersSettingsWhicheverWayItWasSelected) {
  Sliding s;
  s.scene.selection.node = 4;
  s.tester.frame();
  for (const std::string& control : s.controls()) EXPECT_FALSE(control.starts_with("clients.to."));
  s.tester.click("button:to servers");
  const std::vector<std::string> controls = s.controls();
  ASSERT_FALSE(controls.empty()) << s.tester.all();
  EXPECT_EQ(controls.front(), "clients.to.servers.timeout");
  std::swap(s.scene.selection.link_from, s.scene.selection.link_to);
  s.tester.frame();
  EXPECT_EQ(s.controls(), controls);
}

TEST(SettingsPanel, TheNumberOfNodesIsASettingThatSaysWhatChangingItDoes) {
  Sliding s;
  s.tester.click("value:nodes");
  s.tester.frame(2);
  EXPECT_NE(s.tester.all().find("Restarts the run"), std::string::npos) << s.tester.all();
  s.tester.key({kCtrl, kA});
  s.tester.type("7");
  s.tester.key({kEnter});
  const auto counts = wanted<SetNodeCount>(s.scene.commands);
  ASSERT_EQ(counts.size(), 1u);
  EXPECT_EQ(counts[0].group, "servers");
  EXPECT_EQ(counts[0].count, 7u);
  s.scene.status.attempt.emplace();
  s.tester.frame();
  EXPECT_FALSE(s.tester.sees("value:nodes")) << "a challenge fixes its system";
}

TEST(SettingsPanel, ASliderOverManyDecadesIsLogarithmicAndRoundTrips) {
  for (const auto* kind : catalog::kinds_and_forms())
    for (const auto& info : kind->settings) {
      if (info.type != SettingInfo::Type::count && info.type != SettingInfo::Type::duration &&
          info.type != SettingInfo::Type::real && info.type != SettingInfo::Type::distribution)
        continue;
      const SliderScale a = slider_scale(info);
      const double value = setting_to_number(info, info.initial);
      const double back = a.value_at(a.fraction_of(value));
      EXPECT_NEAR(back, value, std::max(1e-6, value * 1e-6)) << kind->name << " " << info.name;
    }
  EXPECT_TRUE(slider_scale(info_of("raft", "heartbeat")).logarithmic);
  EXPECT_FALSE(slider_scale(info_of("raft", "lease_drift_bound")).logarithmic);
}

TEST(SettingsPanel, EverySliderPositionIsAValidValue) {
  for (const auto* kind : catalog::kinds_and_forms())
    for (const auto& info : kind->settings) {
      const bool span = info.type == SettingInfo::Type::span;
      if (!span && info.type != SettingInfo::Type::count &&
          info.type != SettingInfo::Type::duration && info.type != SettingInfo::Type::real &&
          info.type != SettingInfo::Type::distribution)
        continue;
      const SliderScale a = slider_scale(info);
      for (int i = 0; i <= 100; ++i) {
        const double value = a.value_at(i / 100.0);
        const std::string text = span ? format_setting_range(info, value, a.value_at(1))
                                      : number_to_setting(info, value);
        EXPECT_EQ(kind->check_setting(info.name, text), "") << info.name << " at " << i;
      }
    }
}

TEST(SettingsPanel, ANumberThatNoTypeHoldsIsStillAValue) {
  for (const char* name : {"election_timeout", "heartbeat", "max_batch_bytes"})
    for (const double number :
         {1e300, -1e300, std::nan(""), std::numeric_limits<double>::infinity()}) {
      const auto& info = info_of("raft", name);
      core::Duration time{};
      std::uint64_t count = 0;
      const std::string text = number_to_setting(info, number);
      EXPECT_TRUE(core::parse(text, time) || core::parse(text, count)) << name << " " << text;
      EXPECT_FALSE(display_value(info, "1e300").empty());
    }
}

TEST(SettingsPanel, SaysValuesWithTheirUnits) {
  EXPECT_EQ(display_value(info_of("raft", "election_timeout"), "150ms..300ms"), "150\u2013300 ms");
  EXPECT_EQ(display_value(info_of("raft", "election_timeout"), "500ms..2s"), "500 ms\u20132 s");
  EXPECT_EQ(display_value(info_of("raft", "max_batch_bytes"), "65536"), "64 KiB");
  EXPECT_EQ(display_value(info_of("raft", "snapshot_after"), "10000"), "10 k entries");
  EXPECT_EQ(display_value(info_of("users", "mix.reads"), "0.2"), "20 %");
  for (const char* typed : {"30", "30 %", "0.3"})
    EXPECT_EQ(value_from_typed(info_of("users", "mix.reads"), typed), "0.3") << typed;
}

TEST(SettingsPanel, CurrentValuesIncludeChangesUpToTheMoment) {
  Scene scene(kManySettings);
  for (const core::NodeId node : {1u, 2u, 3u})
    scene.setting(milliseconds(100), node, "heartbeat", "20ms");
  scene.setting(milliseconds(200), 2, "heartbeat", "30ms");
  scene.setting(milliseconds(300), 2, "flaw.forget_vote", "on");
  scene.setting(milliseconds(400), 4, "rate", "300");
  scene.setting(milliseconds(500), 4, "active", "off");
  SettingsTracker fold;
  const auto value = [&](milliseconds at, core::NodeId node, const char* name) {
    scene.at = core::kStart + at;
    return fold.settings_at(scene.view())[node - 1].find(name)->second;
  };
  EXPECT_EQ(value(milliseconds(50), 1, "heartbeat"), "70ms");
  EXPECT_EQ(value(milliseconds(150), 1, "heartbeat"), "20ms");
  EXPECT_EQ(value(milliseconds(250), 1, "heartbeat"), "20ms");
  EXPECT_EQ(value(milliseconds(250), 2, "heartbeat"), "30ms");
  EXPECT_EQ(value(milliseconds(250), 2, "flaw.forget_vote"), "false");
  EXPECT_EQ(value(milliseconds(350), 2, "flaw.forget_vote"), "true");
  EXPECT_EQ(value(milliseconds(450), 4, "rate"), "300");
  EXPECT_EQ(value(milliseconds(550), 4, "active"), "false");
  EXPECT_EQ(value(milliseconds(50), 4, "rate"), "120");  // Back again.
}

TEST(SettingsPanel, InvalidChangesDoNotCauseAFailure) {
  Scene scene(kManySettings);
  scene.setting(milliseconds(100), 1, "", "");
  scene.setting(milliseconds(200), 9, "heartbeat", "20ms");
  scene.setting(milliseconds(300), 1, "heartbeat", "\xff\xfe");
  SettingsTracker fold;
  EXPECT_EQ(fold.settings_at(scene.view())[0].find("heartbeat")->second, "70ms");
}

TEST(SettingsPanel, ADragIsOneCommandAndIsGivenOnRelease) {
  Sliding s;
  const ImVec2 knob = s.tester.center("slider:heartbeat");
  s.tester.drag({knob, {knob.x + 60, knob.y}});
  ASSERT_EQ(s.given().size(), 1u) << s.tester.all();
  EXPECT_EQ(s.given()[0].substr(0, 22), "set servers heartbeat=");
  EXPECT_NE(s.given()[0], "set servers heartbeat=70ms");
}

TEST(SettingsPanel, AClickThatMovesNothingGivesNothing) {
  Sliding s;
  s.tester.click("slider:heartbeat");
  EXPECT_TRUE(s.given().empty()) << s.given()[0];
}

TEST(SettingsPanel, MovingOneEndOfARangeKeepsTheOther) {
  Sliding s;
  const ImVec2 low = s.tester.center("low:election timeout"),
               high = s.tester.center("high:election timeout");
  EXPECT_LT(low.x, high.x);
  s.tester.drag({high, {high.x + 40, high.y}});
  ASSERT_EQ(s.given().size(), 1u);
  EXPECT_EQ(s.given()[0].substr(0, 36), "set servers election_timeout=150ms..");
  s.tester.drag({low, {low.x - 30, low.y}});
  ASSERT_EQ(s.given().size(), 2u);
  EXPECT_TRUE(s.given()[1].ends_with("..300ms")) << s.given()[1];
}

TEST(SettingsPanel, SwitchesAndResetsAreCommands) {
  Sliding s;
  for (const core::NodeId node : {1u, 2u, 3u})
    s.scene.setting(milliseconds(10), node, "heartbeat", "20ms");
  s.tester.frame();
  s.tester.click("switch:pre vote");
  s.tester.click("reset:heartbeat");
  ASSERT_EQ(s.given().size(), 2u);
  EXPECT_EQ(s.given()[0], "set servers pre_vote=off");
  EXPECT_EQ(s.given()[1], "set servers heartbeat=70ms") << "as the lab has it";
}

TEST(SettingsPanel, AValueCanBeTypedAndAnInvalidOneIsNotApplied) {
  Sliding s;
  const auto type = [&](const std::string& words) {
    s.tester.click("value:heartbeat");
    s.tester.frame(2);
    s.tester.key({kCtrl, kA});
    s.tester.type(words);
    s.tester.key({kEnter});
  };
  type("33ms");
  ASSERT_EQ(s.given().size(), 1u) << s.tester.all();
  EXPECT_EQ(s.given()[0], "set servers heartbeat=33ms");
  type("a while");
  EXPECT_EQ(s.given().size(), 1u);
}

TEST(SettingsPanel, OnlyValuesThatDifferFromTheLabAreMarked) {
  Sliding s;
  EXPECT_FALSE(s.tester.sees("reset:heartbeat"));
  s.scene.setting(milliseconds(10), 1, "heartbeat", "20ms");
  s.tester.frame();
  EXPECT_TRUE(s.tester.sees("reset:heartbeat"));
  EXPECT_FALSE(s.tester.sees("reset:election timeout"));
}

TEST(SettingsPanel, ASettingCanApplyToThePickedNodeOnly) {
  Sliding s;
  s.tester.click("switch:pre vote");
  ASSERT_EQ(s.given().size(), 1u);
  EXPECT_EQ(s.given()[0], "set servers pre_vote=off")
      << "a node that was picked for a crash is not meant";
  s.tester.click("fold:All settings");
  s.tester.click("choice:only S2");
  s.tester.click("switch:pre vote");
  EXPECT_EQ(s.given().back(), "set S2 pre_vote=off");
  s.tester.click("fold:All settings");
  s.tester.click("switch:pre vote");
  EXPECT_EQ(s.given().back(), "set servers pre_vote=off") << "no hidden choice is in force";
}

TEST(SettingsPanel, ShowsWhenNodesDiffer) {
  Sliding s;
  s.scene.setting(milliseconds(10), 2, "heartbeat", "30ms");
  s.tester.frame();
  EXPECT_TRUE(s.tester.sees("text:differs")) << s.tester.all();
}

TEST(SettingsPanel, KnownBugsAreFoldedAwayAndSwitchedOnByName) {
  Sliding s;
  s.tester.click("fold:All settings");
  EXPECT_FALSE(s.tester.sees("switch:commit old term"));
  s.tester.click("fold:known bugs to switch on");
  s.tester.click("switch:commit old term");
  ASSERT_EQ(s.given().size(), 1u);
  EXPECT_EQ(s.given()[0], "set servers flaw.commit_old_term=on");
}

TEST(SettingsPanel, SearchingFindsByNameAndByHelp) {
  Sliding s;
  s.tester.click("fold:All settings");
  s.tester.click("field:search settings");
  s.tester.type("snapshot");
  EXPECT_TRUE(s.tester.sees("slider:snapshot after")) << s.tester.all();
  EXPECT_TRUE(s.tester.sees("slider:snapshot chunk"));
  EXPECT_FALSE(s.tester.sees("slider:voters"));
}

TEST(SettingsPanel, LinksAndLoadAreCommandsForAll) {
  Sliding s;
  s.show_system();
  EXPECT_TRUE(s.tester.sees("text:120 /s")) << s.tester.all();
  const ImVec2 knob = s.tester.center("slider:added delay");
  s.tester.drag({knob, {knob.x + 120, knob.y}});
  const ImVec2 load = s.tester.center("slider:load");
  s.tester.drag({load, {load.x - 300, load.y}});
  ASSERT_EQ(s.given().size(), 2u);
  EXPECT_EQ(s.given()[0].substr(0, 10), "delay all ");
  EXPECT_NO_THROW(world::parse_command(s.given()[0]));
  EXPECT_EQ(s.given()[1], "load off");
}

TEST(SettingsPanel, ADelayMayBeADistributionThatIsTyped) {
  Sliding s;
  s.show_system();
  s.tester.click("value:added delay");
  s.tester.frame(2);
  s.tester.key({kCtrl, kA});
  s.tester.type("pareto(1ms,2.5)");
  s.tester.key({kEnter});
  EXPECT_EQ(s.given(), std::vector<std::string>{"delay all pareto(1ms,2.5)"});
}

TEST(SettingsPanel, SwitchingWorldsNeedsConfirmation) {
  Sliding s;
  s.show_system();
  s.tester.click("choice:loopback");
  EXPECT_TRUE(wanted<RestartLab>(s.scene.commands).empty());
  s.tester.click("button:Restart in this world");
  ASSERT_EQ(wanted<RestartLab>(s.scene.commands).size(), 1u);
  EXPECT_TRUE(wanted<RestartLab>(s.scene.commands)[0].loopback);
}

TEST(SettingsPanel, OnlyLongNamesAreClippedInANarrowPanel) {
  for (const float scale : {1.0f, 2.0f}) {
    Sliding s(static_cast<int>(260 * scale), static_cast<int>(2600 * scale), scale);
    s.tester.click("fold:All settings");
    EXPECT_EQ(s.tester.clipped(), "");
    s.show_system();
    EXPECT_EQ(s.tester.clipped(), "");
  }
}

}  // namespace
}  // namespace window
