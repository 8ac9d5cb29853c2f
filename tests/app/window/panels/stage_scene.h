// A run on a stage of its own, whose gestures take effect.
#pragma once
#include "app/window/panels/topology/topology.h"
#include "tests/app/window/playing.h"
#include "tests/app/window/tester.h"

namespace window {

struct StageScene {
  // The size is that of free play in a window of 1280x800.
  explicit StageScene(std::unique_ptr<session::Session> session, int width = 1280, int height = 500)
      : playing(std::move(session)), stage(width, height) {}
  explicit StageScene(const std::string& lab) : StageScene(lab_session(lab)) {}

  void run_for(core::Duration time) {
    playing.run_to(playing.view().at - core::kStart + time);
    tester.frame(2);
  }
  void give(const std::string& command) {
    playing.want(IssueCommand{command});
    playing.rest();
  }
  // Gives the world the commands of the gestures so far, and returns them.
  std::vector<std::string> apply_gestures() {
    std::vector<std::string> given;
    for (const UiAction& action : actions.take()) {
      if (const auto* one = std::get_if<IssueCommand>(&action)) given.push_back(one->command);
      if (const auto* some = std::get_if<IssueCommands>(&action))
        given.insert(given.end(), some->commands.begin(), some->commands.end());
    }
    for (const std::string& command : given) give(command);
    run_for(50ms);
    return given;
  }

  const DrawnFrame& frame(const std::string& name) const {
    for (const DrawnFrame& drawn : panel.drawing().frames)
      if (drawn.name == name) return drawn;
    throw std::out_of_range(name);
  }
  const DrawnConnection& line(const std::string& from, const std::string& to) const {
    const Drawing& drawing = panel.drawing();
    for (const DrawnConnection& drawn : drawing.connections)
      if (drawing.frames[drawn.caller].name == from && drawing.frames[drawn.callee].name == to)
        return drawn;
    throw std::out_of_range(from + " to " + to);
  }
  // The name of the first probe that begins like this; empty if there is none.
  std::string probe(const std::string& start) const {
    for (const TestProbe& candidate : stage.probes())
      if (candidate.name.starts_with(start)) return candidate.name;
    return "";
  }

  Playing playing;
  HeadlessUi stage;
  Topology panel;
  Selection selection;
  ActionQueue actions;
  Tester tester{stage, [this] { panel.draw(playing.view(), selection, actions); }};
};

}  // namespace window
