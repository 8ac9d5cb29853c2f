#include "app/window/shell/actions.h"

#include <algorithm>
#include <array>

#include "app/window/platform/input.h"
#include "imgui.h"

namespace window {
namespace {

using session::Session;

constexpr std::array kSpeeds{0.1, 0.25, 0.5, 1.0, 2.0, 5.0, 10.0, 25.0, 50.0, 100.0};

double next_speed(double now, bool faster) {
  if (now == 0) return faster ? 0 : kSpeeds.back();
  if (faster) {
    for (const double speed : kSpeeds)
      if (speed > now * 1.001) return speed;
    return 0;  // As fast as possible.
  }
  for (auto it = kSpeeds.rbegin(); it != kSpeeds.rend(); ++it)
    if (*it < now * 0.999) return *it;
  return kSpeeds.front();
}

using List = std::vector<Action>;

void add_time(List& list, const View* v) {
  const char* const group = "Time";
  const bool playing = v != nullptr && v->playing;
  list.push_back({playing ? "Pause" : "Play", "Start or pause the run.", group, {{kSpace}}, Play{!playing}});
  list.push_back({"Next event",
                  "Go to the next event. At the end of the run, simulate one more.",
                  group,
                  {{kPeriod}, {kJ}},
                  StepForward{Session::Unit::event}});
  list.push_back({"Previous event", "Go back to the previous event.", group, {{kComma}, {kK}}, StepBack{Session::Unit::event}});
  list.push_back({"Next message",
                  "Continue until the next message arrives.",
                  group,
                  {{kPeriod, false, true}},
                  StepForward{Session::Unit::message}});
  list.push_back({"Previous message",
                  "Go back to the previous message arrival.",
                  group,
                  {{kComma, false, true}},
                  StepBack{Session::Unit::message}});
  list.push_back({"Faster",
                  "Increase the speed, up to as fast as possible.",
                  group,
                  {{kEqual}},
                  SetSpeed{next_speed(v ? v->speed : 1, true)}});
  list.push_back({"Slower", "Decrease the speed.", group, {{kMinus}}, SetSpeed{next_speed(v ? v->speed : 1, false)}});
  list.push_back({"Real time", "Run at real-time speed.", group, {{k1}}, SetSpeed{1}});
  list.push_back({"As fast as possible", "Run without waiting between events.", group, {{k0}}, SetSpeed{0}});
  list.push_back({"Go to the start", "Go back to the start of the run.", group, {{kHome}}, Seek{core::kStart}});
  list.push_back({"Back to now", "Go to the latest moment and follow the run.", group, {{kEnd}}, GoLive{}});
  list.push_back(
      {"Fork here", "Start a branch at the current moment.", group, {{kF, true, true}}, Fork{v ? v->at : core::Time{}}});
  list.push_back({"Bookmark", "Bookmark the current moment, with an optional note.", group, {{kB}}, AddBookmark{}});
  list.push_back({"Undo", "Undo your last command. The simulation is re-run from there.", group, {{kZ, true}}, Undo{}});
  list.push_back({"Redo", "Redo the last undone command.", group, {{kZ, true, true}, {kY, true}}, Redo{}});
  const bool slows = v == nullptr || v->slows_down;
  list.push_back({slows ? "Don't slow down at decisive moments" : "Slow down at decisive moments",
                  "Run at 1/20 speed during elections, failovers and similar events.",
                  group,
                  {},
                  SlowDown{!slows}});
}

void add_view(List& list, const View*, float scale) {
  const char* const group = "View";
  list.push_back({"Zoom in", "Show a shorter time span.", group, {{kW}}, ZoomTime{0.7}});
  list.push_back({"Zoom out", "Show a longer time span.", group, {{kS}}, ZoomTime{1 / 0.7}});
  list.push_back({"Earlier", "Scroll back in time.", group, {{kA}}, PanTime{-0.2}});
  list.push_back({"Later", "Scroll forward in time.", group, {{kD}}, PanTime{0.2}});
  list.push_back({"Fit", "Show the whole run.", group, {{kF}}, FitTime{}});
  list.push_back({"Clear the selection", "Deselect everything.", group, {{kEscape}}, ClearSelection{}});
  list.push_back({"Find an event", "Filter events by node, kind or text.", group, {{kF, true}}, FindEvents{}});
  list.push_back({"Next result", "Go to the next event that matches the filter.", group, {{kN}}, NextResult{true}});
  list.push_back(
      {"Previous result", "Go to the previous event that matches the filter.", group, {{kN, false, true}}, NextResult{false}});
  list.push_back({"Space-time", "Show the space-time diagram.", group, {{k1, true}}, Show{"space-time"}});
  list.push_back({"Events", "Show the list of events.", group, {{k2, true}}, Show{"events"}});
  list.push_back({"Checks", "Show which promises hold.", group, {{k3, true}}, Show{"checks"}});
  list.push_back({"Bookmarks", "Show the bookmarks of this run.", group, {{k4, true}}, Show{"bookmarks"}});
  list.push_back({"Ask", "Query this run in SQL.", group, {{k5, true}}, Show{"ask"}});
  list.push_back({"Requests", "Show request latencies and where the time was spent.", group, {{k6, true}}, Show{"requests"}});
  list.push_back({"Legend", "Show what the shapes and colours on the stage mean.", group, {}, Show{"legend"}});
  list.push_back({"Larger", "Increase the UI scale.", group, {{kEqual, true}}, SetScale{scale + 0.25f}});
  list.push_back({"Smaller", "Decrease the UI scale.", group, {{kMinus, true}}, SetScale{scale - 0.25f}});
  list.push_back({"Scale 100 %", "Reset the scale.", group, {{k0, true}}, SetScale{1}});
  list.push_back({"Dark theme", "Use the dark theme.", group, {}, SetTheme{"dark"}});
  list.push_back({"Light theme", "Use the light theme.", group, {}, SetTheme{"light"}});
  list.push_back({"High contrast", "Use the high-contrast theme.", group, {}, SetTheme{"high contrast"}});
  list.push_back({"Full screen", "Toggle full screen.", group, {{kF11}}, FullScreen{}});
}

void add_lab(List& list, const View* v) {
  const char* const group = "Lab";
  list.push_back({"Do it for me", "Run the commands of this step.", group, {{kEnter, true}}, GuideDo{}});
  list.push_back({"Next step", "Go to the next step of the lab.", group, {{kRight, true}}, GuideNext{}});
  list.push_back(
      {"Restart the lab", "Start the lab again from the beginning.", group, {{kR, true}}, Reopen{v != nullptr && v->loopback}});
  list.push_back({"Copy the commands",
                  "Copy your commands as a script for `faultline run --script`.",
                  group,
                  {{kC, true, true}},
                  CopyCommands{}});
  list.push_back({"What if \u2026",
                  "Repeat this run with one setting or command changed, and compare.",
                  group,
                  {{kI, true}},
                  Ask{"what if"}});
  list.push_back(
      {"How much was chance?", "See when the outcome became inevitable, and how other seeds end.", group, {}, Ask{"chance"}});
  list.push_back({"Shrink", "Find the few commands that cause the violation.", group, {}, ShrinkRun{}});
  list.push_back({"Stop at a violation",
                  "Choose whether the run pauses when a promise is broken.",
                  group,
                  {},
                  StopAtViolation{v == nullptr || !v->stops_at_violation}});
}

void add_places(List& list) {
  const char* const group = "Places";
  list.push_back(
      {"Find", "Find labs, commands, nodes, metrics and settings.", group, {{kK, true}, {kP, true, true}}, Ask{"palette"}});
  list.push_back({"Labs", "Show all labs.", group, {{k1, false, false, true}}, GoTo{Place::labs}});
  list.push_back({"Workbench", "Show the open run.", group, {{k2, false, false, true}}, GoTo{Place::workbench}});
  list.push_back({"Runs", "Show all recorded runs.", group, {{k3, false, false, true}}, GoTo{Place::runs}});
  list.push_back({"New experiment", "Build your own system on a canvas.", group, {{kN, true}}, Ask{"new"}});
  list.push_back({"Transaction desk", "Run transactions step by step, at each isolation level.", group, {}, Ask{"desk"}});
  list.push_back({"Edit system", "Open the system of this run on the canvas.", group, {{kE, true, true}}, Ask{"edit"}});
  list.push_back({"Open a file", "Open a lab file or a run by its path.", group, {{kO, true}}, Ask{"open"}});
  list.push_back({"Export", "Export this run or a part of it.", group, {{kE, true}}, Ask{"export"}});
  list.push_back({"Preferences", "Change scale, theme and disk space.", group, {{kComma, true}}, Ask{"preferences"}});
  list.push_back({"Glossary", "Look up a term.", group, {}, Ask{"glossary"}});
  list.push_back({"Help", "Show keyboard shortcuts and mouse controls.", group, {{kSlash, false, true}, {kF1}}, Ask{"help"}});
  list.push_back({"Quit", "Close Faultline. Your run is saved.", group, {{kQ, true}}, Quit{}});
}

bool makes_sense(const Action& action, const View* v, Place place) {
  if (action.group == "Places" || std::holds_alternative<SetScale>(action.action) ||
      std::holds_alternative<SetTheme>(action.action) || std::holds_alternative<FullScreen>(action.action))
    return !std::holds_alternative<Ask>(action.action) || v != nullptr ||
           (std::get<Ask>(action.action).dialog != "export" && std::get<Ask>(action.action).dialog != "edit");
  if (v == nullptr || place != Place::workbench) return false;
  if (std::holds_alternative<Undo>(action.action)) return v->can_undo;
  if (std::holds_alternative<Redo>(action.action)) return v->can_redo;
  if (std::holds_alternative<ShrinkRun>(action.action)) return v->status.violated && !v->loopback;
  if (std::holds_alternative<Ask>(action.action)) return !v->loopback;
  if (action.group == "Lab" && !std::holds_alternative<Reopen>(action.action) &&
      !std::holds_alternative<StopAtViolation>(action.action) && !std::holds_alternative<CopyCommands>(action.action))
    return v->status.live && v->status.guide.step < v->lab.steps.size();
  return true;
}

List every(const View* view, float scale) {
  List list;
  add_time(list, view);
  add_view(list, view, scale);
  add_lab(list, view);
  add_places(list);
  return list;
}

std::string key_text(int key) {
  switch (key) {
    case kSpace:
      return "Space";
    case kEnter:
      return "Enter";
    case kEscape:
      return "Esc";
    case kHome:
      return "Home";
    case kEnd:
      return "End";
    case kRight:
      return "Right";
    case kEqual:
      return "+";
    case kSlash:
      return "/";
    default:
      break;
  }
  if (key >= kF1 && key <= kF12) return "F" + std::to_string(key - kF1 + 1);
  return std::string(1, static_cast<char>(key));
}

}  // namespace

std::string chord_text(const Chord& chord) {
  if (chord == Chord{kSlash, false, true}) return "?";
  return std::string(chord.ctrl ? "Ctrl+" : "") + (chord.alt ? "Alt+" : "") + (chord.shift ? "Shift+" : "") + key_text(chord.key);
}

List actions(const View* view, Place place, float scale) {
  List list = every(view, scale);
  std::erase_if(list, [&](const Action& action) { return !makes_sense(action, view, place); });
  return list;
}

List all_actions() { return every(nullptr, 1); }

std::optional<UiAction> pressed_action(const View* view, Place place, float scale) {
  const ImGuiIO& io = ImGui::GetIO();
  int pressed = 0;
  for (int key = 0; key < kShift; ++key)
    if (key_pressed(key, false)) pressed = key;
  // A text field has its own undo and its own clipboard.
  const bool of_text = !io.KeyCtrl || pressed == kZ || pressed == kY || pressed == kA || pressed == kC || pressed == kV ||
                       pressed == kX || pressed == kLeft || pressed == kRight || pressed == kHome || pressed == kEnd;
  // The question mark's key depends on the layout, so detect it by character.
  const bool asked = std::count(io.InputQueueCharacters.begin(), io.InputQueueCharacters.end(), ImWchar{'?'}) > 0;
  if ((pressed == 0 && !asked) || (io.WantTextInput && of_text)) return {};
  const Chord chord = asked ? Chord{kSlash, false, true} : Chord{pressed, io.KeyCtrl, io.KeyShift, io.KeyAlt};
  for (const auto& action : actions(view, place, scale))
    if (std::find(action.keys.begin(), action.keys.end(), chord) != action.keys.end()) return action.action;
  return {};
}

}  // namespace window
