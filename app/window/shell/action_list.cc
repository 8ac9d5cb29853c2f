#include "app/window/shell/action_list.h"

#include <algorithm>
#include <array>

#include "app/window/platform/input_queue.h"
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

using ActionList = std::vector<ActionEntry>;

void add_playback_actions(ActionList& list, const RunView* v) {
  const char* const group = "Time";
  const bool playing = v != nullptr && v->playing;
  list.push_back(
      {playing ? "Pause" : "Play", "Start or pause the run.", group, {{kSpace}}, Play{!playing}});
  list.push_back({"Next event",
                  "Go to the next event. At the end of the run, simulate one more.",
                  group,
                  {{kPeriod}, {kJ}},
                  StepForward{Session::StepUnit::event}});
  list.push_back({"Previous event",
                  "Go back to the previous event.",
                  group,
                  {{kComma}, {kK}},
                  StepBack{Session::StepUnit::event}});
  list.push_back({"Next message",
                  "Continue until the next message arrives.",
                  group,
                  {{kPeriod, false, true}},
                  StepForward{Session::StepUnit::message}});
  list.push_back({"Previous message",
                  "Go back to the previous message arrival.",
                  group,
                  {{kComma, false, true}},
                  StepBack{Session::StepUnit::message}});
  list.push_back({"Faster",
                  "Increase the speed, up to as fast as possible.",
                  group,
                  {{kEqual}},
                  SetSpeed{next_speed(v ? v->speed : 1, true)}});
  list.push_back({"Slower",
                  "Decrease the speed.",
                  group,
                  {{kMinus}},
                  SetSpeed{next_speed(v ? v->speed : 1, false)}});
  list.push_back({"Real time", "Run at real-time speed.", group, {{k1}}, SetSpeed{1}});
  list.push_back(
      {"As fast as possible", "Run without waiting between events.", group, {{k0}}, SetSpeed{0}});
  list.push_back({"Go to the start",
                  "Go back to the start of the run.",
                  group,
                  {{kHome}},
                  Seek{core::kStart}});
  list.push_back(
      {"Back to now", "Go to the latest moment and follow the run.", group, {{kEnd}}, GoLive{}});
  list.push_back({"Fork here",
                  "Start a branch at the current moment.",
                  group,
                  {{kF, true, true}},
                  Fork{v ? v->at : core::Time{}}});
  list.push_back({"Bookmark",
                  "Bookmark the current moment, with an optional note.",
                  group,
                  {{kB}},
                  AddBookmark{}});
  list.push_back({"Undo",
                  "Undo your last command. The simulation is re-run from there.",
                  group,
                  {{kZ, true}},
                  Undo{}});
  list.push_back(
      {"Redo", "Redo the last undone command.", group, {{kZ, true, true}, {kY, true}}, Redo{}});
  const bool slows = v == nullptr || v->slows_down;
  list.push_back({slows ? "Don't slow down at decisive moments" : "Slow down at decisive moments",
                  "Run at 1/20 speed during elections, failovers and similar events.",
                  group,
                  {},
                  SetSlowMotion{!slows}});
}

void add_view_actions(ActionList& list, const RunView*, float scale) {
  const char* const group = "View";
  list.push_back({"Zoom in", "Show a shorter time span.", group, {{kW}}, ZoomTime{0.7}});
  list.push_back({"Zoom out", "Show a longer time span.", group, {{kS}}, ZoomTime{1 / 0.7}});
  list.push_back({"Earlier", "Scroll back in time.", group, {{kA}}, PanTime{-0.2}});
  list.push_back({"Later", "Scroll forward in time.", group, {{kD}}, PanTime{0.2}});
  list.push_back({"Fit", "Show the whole run.", group, {{kF}}, FitTime{}});
  list.push_back(
      {"Clear the selection", "Deselect everything.", group, {{kEscape}}, ClearSelection{}});
  list.push_back({"Find an event",
                  "Filter events by node, kind or text.",
                  group,
                  {{kF, true}},
                  FocusEventFilter{}});
  list.push_back({"Next result",
                  "Go to the next event that matches the filter.",
                  group,
                  {{kN}},
                  NextMatch{true}});
  list.push_back({"Previous result",
                  "Go to the previous event that matches the filter.",
                  group,
                  {{kN, false, true}},
                  NextMatch{false}});
  list.push_back(
      {"Space-time", "Show the space-time diagram.", group, {{k1, true}}, ShowPanel{"space-time"}});
  list.push_back({"Events", "Show the list of events.", group, {{k2, true}}, ShowPanel{"events"}});
  list.push_back(
      {"Checks", "Show which guarantees hold.", group, {{k3, true}}, ShowPanel{"checks"}});
  list.push_back({"Bookmarks",
                  "Show the bookmarks of this run.",
                  group,
                  {{k4, true}},
                  ShowPanel{"bookmarks"}});
  list.push_back({"SQL", "Query this run in SQL.", group, {{k5, true}}, ShowPanel{"sql"}});
  list.push_back({"Requests",
                  "Show request latencies and where the time was spent.",
                  group,
                  {{k6, true}},
                  ShowPanel{"requests"}});
  list.push_back(
      {"All panels", "Show all panels at once, or go back.", group, {{kP}}, ToggleAllPanels{}});
  list.push_back({"Legend",
                  "Show what the shapes and colors on the stage mean.",
                  group,
                  {},
                  ShowPanel{"legend"}});
  list.push_back(
      {"Larger", "Increase the UI scale.", group, {{kEqual, true}}, SetScale{scale + 0.25f}});
  list.push_back(
      {"Smaller", "Decrease the UI scale.", group, {{kMinus, true}}, SetScale{scale - 0.25f}});
  list.push_back({"Scale 100 %", "Reset the scale.", group, {{k0, true}}, SetScale{1}});
  list.push_back({"Dark theme", "Use the dark theme.", group, {}, SetTheme{"dark"}});
  list.push_back({"Light theme", "Use the light theme.", group, {}, SetTheme{"light"}});
  list.push_back(
      {"High contrast", "Use the high-contrast theme.", group, {}, SetTheme{"high contrast"}});
  list.push_back({"Full screen", "Toggle full screen.", group, {{kF11}}, ToggleFullScreen{}});
}

void add_lab_actions(ActionList& list, const RunView* v) {
  const char* const group = "Lab";
  list.push_back({"Do it for me",
                  "Run the commands of this step.",
                  group,
                  {{kEnter, true}},
                  GuideSolveStep{}});
  list.push_back(
      {"Next step", "Go to the next step of the lab.", group, {{kRight, true}}, GuideNext{}});
  list.push_back({"Restart the lab",
                  "Start the lab again from the beginning.",
                  group,
                  {{kR, true}},
                  RestartLab{v != nullptr && v->loopback}});
  list.push_back({"Copy the commands",
                  "Copy your commands as a script for `faultline run --script`.",
                  group,
                  {{kC, true, true}},
                  CopyCommands{}});
  list.push_back({"What if \u2026",
                  "Repeat this run with one setting or command changed, and compare.",
                  group,
                  {{kI, true}},
                  OpenDialog{"what if"}});
  list.push_back({"Show the previous run in the plots",
                  "As faint curves under those of this run.",
                  group,
                  {},
                  ToggleEarlierRun{}});
  list.push_back({"Many runs: sweep, or search for bugs",
                  "On this machine, with Slurm, or over ssh.",
                  group,
                  {},
                  OpenDialog{"sweep"}});
  list.push_back({"How much was chance?",
                  "See when the outcome became inevitable.",
                  group,
                  {},
                  OpenDialog{"chance"}});
  list.push_back(
      {"Shrink", "Find the few commands that cause the violation.", group, {}, ShrinkRun{}});
  list.push_back({"Stop at a violation",
                  "Choose whether the run pauses when a guarantee is broken.",
                  group,
                  {},
                  StopAtViolation{v == nullptr || !v->stops_at_violation}});
}

void add_page_actions(ActionList& list) {
  const char* const group = "Places";
  list.push_back({"Find",
                  "Find labs, commands, nodes, metrics and settings.",
                  group,
                  {{kK, true}, {kP, true, true}},
                  OpenDialog{"palette"}});
  list.push_back(
      {"Labs", "Show all labs.", group, {{k1, false, false, true}}, GoToPage{Page::labs}});
  list.push_back({"Workbench",
                  "Show the open run.",
                  group,
                  {{k2, false, false, true}},
                  GoToPage{Page::workbench}});
  list.push_back({"Design",
                  "Review a design against its requirements, or get one suggested.",
                  group,
                  {{k3, false, false, true}},
                  GoToPage{Page::design}});
  list.push_back(
      {"Runs", "Show all recorded runs.", group, {{k4, false, false, true}}, GoToPage{Page::runs}});
  list.push_back({"New experiment",
                  "Build your own system on a canvas.",
                  group,
                  {{kN, true}},
                  OpenDialog{"new"}});
  list.push_back({"Transaction desk",
                  "Run transactions step by step, at each isolation level.",
                  group,
                  {},
                  OpenDialog{"desk"}});
  list.push_back({"Edit system",
                  "Open the system of this run on the canvas.",
                  group,
                  {{kE, true, true}},
                  OpenDialog{"edit"}});
  list.push_back({"Open a file",
                  "Open a lab file or a run by its path.",
                  group,
                  {{kO, true}},
                  OpenDialog{"open"}});
  list.push_back(
      {"Export", "Export this run or a part of it.", group, {{kE, true}}, OpenDialog{"export"}});
  list.push_back({"Preferences",
                  "Change scale, theme and disk space.",
                  group,
                  {{kComma, true}},
                  OpenDialog{"preferences"}});
  list.push_back({"Glossary", "Look up a term.", group, {}, OpenDialog{"glossary"}});
  list.push_back({"Help",
                  "Show keyboard shortcuts and mouse controls.",
                  group,
                  {{kSlash, false, true}, {kF1}},
                  OpenDialog{"help"}});
  list.push_back({"Quit", "Close Faultline. Your run is saved.", group, {{kQ, true}}, Quit{}});
}

bool is_applicable(const ActionEntry& action, const RunView* v, Page place) {
  if (action.group == "Places" || std::holds_alternative<SetScale>(action.action) ||
      std::holds_alternative<SetTheme>(action.action) ||
      std::holds_alternative<ToggleFullScreen>(action.action))
    return !std::holds_alternative<OpenDialog>(action.action) || v != nullptr ||
           (std::get<OpenDialog>(action.action).dialog != "export" &&
            std::get<OpenDialog>(action.action).dialog != "edit");
  if (v == nullptr || place != Page::workbench) return false;
  if (std::holds_alternative<Undo>(action.action)) return v->can_undo;
  if (std::holds_alternative<Redo>(action.action)) return v->can_redo;
  if (std::holds_alternative<ShrinkRun>(action.action)) return v->status.violated && !v->loopback;
  if (std::holds_alternative<OpenDialog>(action.action)) return !v->loopback;
  if (action.group == "Lab" && !std::holds_alternative<RestartLab>(action.action) &&
      !std::holds_alternative<StopAtViolation>(action.action) &&
      !std::holds_alternative<CopyCommands>(action.action))
    return v->status.live && v->status.guide.step < v->lab.steps.size();
  return true;
}

ActionList build_action_list(const RunView* view, float scale) {
  ActionList list;
  add_playback_actions(list, view);
  add_view_actions(list, view, scale);
  add_lab_actions(list, view);
  add_page_actions(list);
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

std::string chord_text(const KeyChord& chord) {
  if (chord == KeyChord{kSlash, false, true}) return "?";
  return std::string(chord.ctrl ? "Ctrl+" : "") + (chord.alt ? "Alt+" : "") +
         (chord.shift ? "Shift+" : "") + key_text(chord.key);
}

ActionList available_actions(const RunView* view, Page place, float scale) {
  ActionList list = build_action_list(view, scale);
  std::erase_if(list,
                [&](const ActionEntry& action) { return !is_applicable(action, view, place); });
  return list;
}

ActionList all_actions() { return build_action_list(nullptr, 1); }

std::optional<UiAction> pressed_action(const RunView* view, Page place, float scale) {
  const ImGuiIO& io = ImGui::GetIO();
  int pressed = 0;
  for (int key = 0; key < kShift; ++key)
    if (key_pressed(key, false)) pressed = key;
  // A text field has its own undo and its own clipboard.
  const bool of_text = !io.KeyCtrl || pressed == kZ || pressed == kY || pressed == kA ||
                       pressed == kC || pressed == kV || pressed == kX || pressed == kLeft ||
                       pressed == kRight || pressed == kHome || pressed == kEnd;
  // The question mark's key depends on the layout, so detect it by character.
  const bool asked =
      std::count(io.InputQueueCharacters.begin(), io.InputQueueCharacters.end(), ImWchar{'?'}) > 0;
  if ((pressed == 0 && !asked) || (io.WantTextInput && of_text)) return {};
  const KeyChord chord =
      asked ? KeyChord{kSlash, false, true} : KeyChord{pressed, io.KeyCtrl, io.KeyShift, io.KeyAlt};
  for (const auto& action : available_actions(view, place, scale))
    if (std::ranges::contains(action.keys, chord)) return action.action;
  return {};
}

}  // namespace window
