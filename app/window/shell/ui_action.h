// Everything that a user can do in the window, and the queue through which panels ask for it.
#pragma once
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "labs/analysis/compare/what_if.h"
#include "labs/analysis/review/evidence.h"
#include "labs/engine/session/session.h"
#include "labs/output/charts/overloaded.h"

namespace window {
using charts::Overloaded;
enum class Page : std::uint8_t { labs, workbench, design, runs };

// --- User actions. `Give` changes the world; the others change only the view.
struct IssueCommand {
  std::string command;
};  // A command in its text form: `partition S1 | S2 S3`.
struct IssueCommands {
  std::vector<std::string> commands;
};  // Commands from one gesture, undone together.
// Nodes and connections cannot change while a world runs, so these two re-run the changed system
// with the user's commands up to the current time. A loopback run restarts.
struct SetNodeCount {
  std::string group;
  std::size_t count = 1;
};
struct ReplaceSystem {
  std::string lab_name, lab_text;
};
struct Undo {};  // Takes back the user's last command or change to the system.
struct Redo {};
struct Play {
  bool on = true;
};
struct SetSpeed {
  double times = 1;
};  // 0: as fast as possible.
struct StepForward {
  session::Session::StepUnit unit{};
};
struct StepBack {
  session::Session::StepUnit unit{};
};
struct Seek {
  core::Time to{};
};                 // Jumps to a time and pauses there.
struct GoLive {};  // Jumps to the end of the run.
struct Fork {
  core::Time at{};
};  // Starts a branch there and switches to it.
struct SwitchBranch {
  std::size_t to = 0;
};
struct CloseBranch {
  std::size_t which = 0;
};
struct AddBookmark {};  // At the current time.
struct SetBookmarks {
  record::Bookmarks all;
};  // Applies to the current run.
struct OpenGateway {
  std::string where;
};  // Accepts real clients: see gateways::parse_request.
struct CloseGateway {
  std::string protocol;
};
struct OverlayBranch {
  std::size_t branch = 0;
  bool on = true;
};  // In the plots.
struct StopAtViolation {
  bool on = true;
};
struct SetSlowMotion {
  bool on = true;
};  // Automatically, at decisive moments.
struct SetRunFileSizeLimit {
  std::uint64_t bytes = 0;
};  // 0: no limit.
struct GuideNext {};
struct GuideJumpToStep {
  std::size_t step = 0;
};  // Jumps to this step, keeping the current state.
struct GuideRestartStep {
  std::size_t step = 0;
};                         // Starts a branch where the step began.
struct GuideSolveStep {};  // Do it for me.
struct GuessBug {
  std::size_t bug = 0;
};  // The answer to a find-the-bug challenge.
struct RecordAnswer {
  std::size_t step = 0, ask = 0, choice = 0;
  std::size_t sure = 0;  // 0: a guess, 1: fairly, 2: certain.
};                       // A prediction, saved in the user's progress.
struct RecordHint {
  std::size_t step = 0;
};
struct RecordReview {  // A wrong prediction was asked again.
  std::string lab;
  std::size_t step = 0, ask = 0;
  bool right = false;
};
struct OpenLab {  // A name or a path.
  std::string lab;
  std::optional<std::uint64_t> seed;
  bool loopback = false;
  std::vector<std::string> settings;
  std::size_t step = 0;                    // The starting step; earlier steps run immediately.
  std::optional<std::size_t> challenge{};  // Starts this challenge instead of the steps.
  bool free_play = false;                  // With the guide folded away.
};
struct OpenReference {
  std::string page;  // Its name.
};
struct OpenEvidence {  // Repeats the run behind a figure, and shows it.
  review::Evidence run;
};
struct StartChallenge {
  std::size_t which = 0;
};  // Starts a challenge of the open lab in a new run.
struct OpenRun {
  std::string path;
};
struct OpenDesign {
  std::string name;  // An exercise, a template, a lab or a path. Empty: offers them all.
};
struct ResumeLastRun {};  // Restores the view from the last session.
struct DeleteLab {
  std::string path;
};  // Moves one of the user's labs to the trash.
struct RestoreLab {
  std::string path;
};                             // Restores it from the trash.
struct DismissCrashReport {};  // Dismisses the crash report.
// --- Actions on the library's runs, identified by path.
struct RenameRun {
  std::string path, name;
};
struct SetRunNote {
  std::string path, note;
};
struct TagRun {
  std::string path;
  std::vector<std::string> tags;
};
struct DeleteRuns {
  std::vector<std::string> paths;
};
struct RestoreRuns {
  std::vector<std::string> paths;
};  // Restores deleted runs.
struct ExportRun {
  std::string path;
};                       // Asks for format and location. Empty: the current run.
struct OpenExternally {  // A file or folder, in the program that the desktop has for it.
  std::string path;
};
struct CompareRuns {
  std::vector<std::string> paths;  // None: the current run and the one that it is most like.
};
// Lays a run under the plots of the current one, or takes it away again.
struct ToggleEarlierRun {
  std::string path{};  // Empty: the one that it is most like. Otherwise it is always laid.
};
struct RunWhatIf {
  compare::WhatIf what;
};                    // Re-runs the current run with one change, and compares the two.
struct RunAgain {};   // Gives the current run's commands to a new one, with this version.
struct ShrinkRun {};  // Reduces the current run's commands to those that cause its violation.
struct ImportRuns {
  std::vector<std::string> paths;
};  // Copies external files into the library.
struct RestartLab {
  bool loopback = false;
};  // Restarts the same lab.
struct GoToPage {
  Page place{};
};
struct ShowPanel {
  std::string panel;
};  // Brings a tab to the front: "events", "inspector", ...
struct OpenDialog {
  std::string dialog;
};  // Opens a dialog: "palette", "help", "preferences", "export", "chance", "what if", "sweep", "new".
struct ShowToast {
  std::string text;
  bool bad = false;
};  // Briefly shows a message at the bottom.
struct CopyText {
  std::string text;
};
struct CopyCommands {};      // Copies the user's commands as a script.
struct FocusEventFilter {};  // Focuses the filter field.
struct NextMatch {
  bool forward = true;
};  // The next filter match, starting at the selected event.
struct ZoomTime {
  double factor = 1;
};  // Zooms the visible range around the current time.
struct PanTime {
  double part = 0;
};                  // As a fraction of the visible range.
struct FitTime {};  // Shows the whole run.
struct ClearSelection {};
struct SelectNode {
  core::NodeId node{};
};
struct AddPlot {
  std::string metric;
};
// Saves part of the screen as an image named after its content. Coordinates are pixels in the next
// frame.
struct SaveScreenshot {
  std::string name;
  float left = 0, top = 0, right = 0, bottom = 0;
};
struct SetScale {
  float scale = 1;
};
struct SetTheme {
  std::string name;
};  // A name, or the path of a theme file.
struct ToggleFullScreen {};
struct ToggleAllPanels {};  // Instead of those that the step names.
struct Quit {};

// Actions on the current run.
using RunAction =
    std::variant<IssueCommand, IssueCommands, SetNodeCount, ReplaceSystem, Undo, Redo, Play,
                 SetSpeed, StepForward, StepBack, Seek, GoLive, Fork, SwitchBranch, CloseBranch,
                 AddBookmark, SetBookmarks, OpenGateway, CloseGateway, OverlayBranch,
                 StopAtViolation, SetSlowMotion, SetRunFileSizeLimit, GuideNext, GuideJumpToStep,
                 GuideRestartStep, GuideSolveStep, GuessBug>;
// Actions on the library.
using LibraryAction = std::variant<DeleteLab, RestoreLab, RenameRun, SetRunNote, TagRun, DeleteRuns,
                                   RestoreRuns, ImportRuns>;
// Actions on the window itself.
using WindowAction =
    std::variant<RecordAnswer, RecordHint, RecordReview, OpenExternally, OpenLab, StartChallenge,
                 OpenRun, OpenDesign, ResumeLastRun, DismissCrashReport, ExportRun, CompareRuns,
                 ToggleEarlierRun, RunWhatIf, RunAgain, ShrinkRun, RestartLab, GoToPage, ShowPanel,
                 OpenDialog, ShowToast, CopyText, CopyCommands, FocusEventFilter, NextMatch,
                 SaveScreenshot, ZoomTime, PanTime, FitTime, ClearSelection, SelectNode, AddPlot,
                 SetScale, SetTheme, ToggleFullScreen, ToggleAllPanels, OpenReference, OpenEvidence,
                 Quit>;

template <class... Groups>
struct VariantConcat;
template <class... A, class... B, class... C>
struct VariantConcat<std::variant<A...>, std::variant<B...>, std::variant<C...>> {
  using Type = std::variant<A..., B..., C...>;
};
// Any action. Player::act() and Shell::act() handle each type explicitly, so a missing one is a
// compile error.
using UiAction = VariantConcat<RunAction, LibraryAction, WindowAction>::Type;

// Actions run in order after the frame.
class ActionQueue {
 public:
  // Not inline: moving a variant with this many types takes seconds to compile.
  void enqueue(UiAction action);
  void issue_command(std::string command);
  void issue_command(std::vector<std::string> of_one_gesture);
  std::vector<UiAction> take();
  const std::vector<UiAction>& all() const { return actions_; }

 private:
  std::vector<UiAction> actions_;
};

}  // namespace window
