#include "app/window/shell/shell.h"

#include <algorithm>
#include <vector>

#include "app/crash_report.h"
#include "app/library/atomic_file.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Suppresses key input during its lifetime, for drawing what is behind a dialog. Otherwise Delete
// would remove the highlighted run behind the preferences.
class KeyboardBlocker {
 public:
  explicit KeyboardBlocker(bool active) {
    if (!active) return;
    saved_durations_.reserve(kHeldCount);
    for (std::size_t i = 0; i < kHeldCount; ++i)
      saved_durations_.push_back(std::exchange(key_down_duration(i), -1.0f));
  }
  ~KeyboardBlocker() {
    for (std::size_t i = 0; i < saved_durations_.size(); ++i)
      key_down_duration(i) = saved_durations_[i];
  }
  KeyboardBlocker(const KeyboardBlocker&) = delete;
  KeyboardBlocker& operator=(const KeyboardBlocker&) = delete;

 private:
  std::vector<float> saved_durations_;
};

// Whether it reads the current run's commands or settings.
bool would_reveal_cause(const WindowAction& action) {
  return std::visit(
      Overloaded{[](const OpenDialog& w) {
                   return w.dialog == "edit" || w.dialog == "what if" || w.dialog == "export" ||
                          w.dialog == "chance" || w.dialog == "sweep";
                 },
                 [](const ExportRun&) { return true; }, [](const CompareRuns&) { return true; },
                 [](const RunWhatIf&) { return true; }, [](const ShrinkRun&) { return true; },
                 [](const RunAgain&) { return true; }, [](const ToggleEarlierRun&) { return true; },
                 [](const auto&) { return false; }},
      action);
}

}  // namespace

Shell::Shell(Platform outside) : platform_(std::move(outside)), library_(platform_.folders) {
  library_.on_change(platform_.wake);
  preferences = library_.load_preferences();
  library_.rescan_runs();
  builds_.start();
  labs_.reload();
  pages_.load_saved_state();
}

Shell::~Shell() {
  run_.save_view();
  rerun_.cancel();
  run_.close();  // Close its runs before the library is destroyed.
  pages_.close_comparison();
  closer_.wait();
  collect_closed_runs();
  library_.save_preferences(preferences);
}

bool Shell::busy() const {
  return run_.busy() || toast_.visible() || !actions_.all().empty() || library_.job_status() ||
         closer_.busy() || pages_.busy() || dialogs_.busy() ||
         launcher_.pending_path() != nullptr || rerun_.busy();
}

void Shell::show_only_panel(std::string panel) {
  single_panel_ = !panel.empty();
  run_.workbench.show_only_panel(std::move(panel));
}

void Shell::draw(double seconds) {
  try {
    run_.begin_frame(seconds);
    poll_background_work();
    draw_frame(seconds);
    end_frame();
  } catch (const std::exception& why) {
    // The exception left windows, groups and tables open. End them so that the next frame starts
    // clean.
    ImGui::ErrorCheckEndFrameRecover(nullptr);
    close_after_error(why.what());
  }
}

// Whatever threw would throw again in every frame, so close it. Its run file is left untouched.
void Shell::close_after_error(const std::string& why) {
  actions_.take();
  const char* const report = pages_.close_comparison_or_sweep();
  if (report == nullptr) run_.close();
  actions_.enqueue(ShowToast{
      std::string("The ") + (report != nullptr ? report : "run") + " was closed: " + why, true});
}

void Shell::poll_background_work() {
  builds_.poll();
  if (library_.poll()) limit_unnamed_runs();
  for (const auto& notice : library_.take_notices()) actions_.enqueue(ShowToast{notice, true});
  collect_closed_runs();
  pages_.poll();
  launcher_.poll();
  rerun_.poll();
}

// Deletes nothing while runs are being compared or the user is adjusting the limit.
void Shell::limit_unnamed_runs() {
  if (dialogs_.any_open() || pages_.comparison_open()) return;
  std::vector<std::string> open{run_.path(), run_.loaded_path(), preferences.last.run};
  if (const std::string* const path = launcher_.pending_path()) open.push_back(*path);
  const std::size_t deleted = library_.prune_unnamed_runs(preferences.unnamed_limit, open);
  if (deleted == 0 || std::exchange(limit_notice_shown_, true)) return;
  actions_.enqueue(ShowToast{"Deleted " + strings::format_count(deleted, "old unnamed run") +
                             " to keep such runs below " +
                             strings::format_bytes(static_cast<double>(preferences.unnamed_limit)) +
                             ". You can change the limit in Preferences."});
}

// Collects the runs whose recording has finished.
void Shell::collect_closed_runs() {
  const auto paths = closer_.take_closed_paths();
  for (const auto& path : paths) library_.close_run(path);
  if (!paths.empty()) library_.rescan_runs();
}

void Shell::draw_frame(double seconds) {
  const ImGuiIO& io = ImGui::GetIO();
  ImGui::SetNextWindowPos({0, 0});
  ImGui::SetNextWindowSize(io.DisplaySize);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowRounding, 0.0f);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowBorderSize, 0.0f);
  // The frame is already cleared to the background color. Filling the window again would cost
  // milliseconds without a GPU.
  ImGui::Begin("shell", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoBackground |
                   ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings |
                   ImGuiWindowFlags_NoBringToFrontOnFocus | ImGuiWindowFlags_NoNavFocus);
  ImGui::PopStyleVar(3);
  // A dialog owns the keyboard, even in the frame that closes it.
  const bool dialog = dialogs_.any_open();
  if (!single_panel_) pages_.draw_top_bar();
  ImGui::SetCursorPos({0, single_panel_ ? 0 : px(kTopBarHeight)});
  {
    const KeyboardBlocker blocker(dialog);
    if (single_panel_ && run_.player()) pages_.draw_workbench();
    else pages_.draw_page(launcher_.pending_path() != nullptr, toast_.bar_height());
  }
  toast_.draw(std::exchange(run_.workbench.scrubber.area_without_text, {}));
  busy_banner_.draw(run_.player());
  builds_.draw_wait_dialog();
  launcher_.draw_progress(seconds);
  rerun_.draw_progress(seconds);
  ImGui::End();
  dialogs_.draw(pages_.current(), seconds);
  if (!dialog) handle_shortcuts();
}

void Shell::handle_shortcuts() {
  // The run behind an editor gets no keys.
  const std::optional<RunView> view = pages_.editor_in_front() ? std::nullopt : run_.view();
  if (auto action = pressed_action(view ? &*view : nullptr, pages_.current(), ui().scale))
    actions_.enqueue(std::move(*action));
}

// Runs the frame's actions and saves what they changed.
void Shell::end_frame() {
  for (const UiAction& action : actions_.take())
    std::visit([this](const auto& item) { handle_action(item); }, action);
  if (const auto view = run_.view()) {
    // A step that was done by chance in free play has not been read.
    if (!run_.workbench.free_play) progress_.record_steps(*view);
    progress_.record_attempt(*view);
  }
  run_.end_frame();
  if (!ImGui::IsAnyMouseDown()) library_.save_preferences(preferences);
}

void Shell::handle_action(const RunAction& action) {
  if (const auto* w = std::get_if<StopAtViolation>(&action)) preferences.stop_at_violation = w->on;
  if (const auto* w = std::get_if<SetSlowMotion>(&action)) preferences.slow_down = w->on;
  if (const auto* w = std::get_if<SetRunFileSizeLimit>(&action)) preferences.run_limit = w->bytes;
  if (const auto* w = std::get_if<IssueCommand>(&action)) app::log_command_for_crash(w->command);
  // The target run is still being opened.
  if (const auto* w = std::get_if<Seek>(&action);
      w != nullptr && launcher_.pending_path() != nullptr)
    return launcher_.seek_after_opening(*w);
  run_.handle_action(action);
}

void Shell::handle_action(const LibraryAction& action) {
  try {
    std::visit(Overloaded{[&](const RenameRun& w) { library_.rename(w.path, w.name); },
                          [&](const SetRunNote& w) { library_.set_note(w.path, w.note); },
                          [&](const TagRun& w) { library_.set_tags(w.path, w.tags); },
                          [&](const DeleteRuns& w) {
                            // The list reports this and offers undo.
                            for (const auto& path : w.paths) library_.remove(path);
                          },
                          [&](const RestoreRuns& w) {
                            for (const auto& path : w.paths) library_.restore(path);
                            actions_.enqueue(ShowToast{"Restored."});
                          },
                          [&](const DeleteLab& w) {
                            library_.remove_lab(w.path);
                            labs_.reload();
                          },
                          [&](const RestoreLab& w) {
                            library_.restore(w.path);
                            labs_.reload();
                          },
                          [&](const ImportRuns& w) { library_.import(w.paths); }},
               action);
    library_.rescan_runs();
  } catch (const library::StorageError& why) {
    actions_.enqueue(ShowToast{why.what(), true});
  }
}

void Shell::handle_action(const WindowAction& action) {
  if (builds_.delay_until_built(action)) return;
  if (would_reveal_cause(action) && run_.player() && run_.player()->view().is_open_incident())
    return actions_.enqueue(ShowToast{"Available after the incident: it would reveal the cause."});
  std::visit(
      Overloaded{[&](const OpenLab& w) { launcher_.start_lab(w); },
                 [&](const OpenRun& w) { launcher_.open_path(w); },
                 [&](const OpenDesign& w) { pages_.show_design(w.name); },
                 [&](const ResumeLastRun&) { launcher_.resume_last_run(); },
                 [&](const RestartLab& w) { launcher_.restart(w.loopback); },
                 [&](const StartChallenge& w) {
                   if (run_.player())
                     launcher_.start_challenge(run_.player()->session().config().lab, w.which);
                 },
                 [&](const RunWhatIf& w) { rerun_.start_what_if(w.what); },
                 [&](const RunAgain&) { rerun_.start_again(); },
                 [&](const ShrinkRun&) { rerun_.start_shrink(); },
                 [&](const OpenReference& w) {
                   pages_.gallery.show_reference(w.page);
                   pages_.go_to(Page::labs);
                 },
                 [&](const OpenEvidence& w) { rerun_.start_evidence(w.run); },
                 [&](const GoToPage& w) { pages_.go_to(w.place); },
                 [&](const CompareRuns& w) {
                   w.paths.empty() ? pages_.compare_current_run() : pages_.compare_files(w.paths);
                 },
                 [&](const ToggleEarlierRun& w) { pages_.toggle_earlier_run(w.path); },
                 [&](const DismissCrashReport&) { pages_.dismiss_crash_report(); },
                 [&](const OpenDialog& w) { open_dialog(w.dialog); },
                 [&](const ExportRun& w) { dialogs_.open_export(w.path); },
                 [&](const RecordAnswer& w) {
                   if (const auto view = run_.view()) progress_.record_answer(*view, w);
                 },
                 [&](const RecordHint&) {
                   if (const auto view = run_.view()) progress_.record_hint(*view);
                 },
                 [&](const RecordReview& w) { progress_.record_review(w); },
                 [&](const OpenExternally& w) {
                   if (platform_.open_externally && !platform_.open_externally(w.path))
                     toast_.show("Cannot open it: xdg-open is not installed.", true);
                 },
                 [&](const ShowPanel& w) {
                   run_.workbench.show_panel(w.panel);
                   if (w.panel == "free-play") preferences.all_panels = false;
                 },
                 [&](const ToggleAllPanels&) { preferences.all_panels = !preferences.all_panels; },
                 [&](const AddPlot& w) {
                   run_.workbench.plots.add_plot(w.metric);
                   run_.workbench.show_panel("plots");
                   preferences.all_panels = true;
                 },
                 [&](const FocusEventFilter&) {
                   run_.workbench.show_panel("events");
                   run_.workbench.events.focus_filter();
                 },
                 [&](const NextMatch& w) { run_.go_to_match(w.forward); },
                 [&](const ZoomTime& w) { run_.zoom_and_pan_time_range(w.factor, 0); },
                 [&](const PanTime& w) { run_.zoom_and_pan_time_range(1, w.part); },
                 [&](const FitTime&) { run_.fit_time_range(); },
                 [&](const ClearSelection&) { run_.clear_selection(); },
                 [&](const SelectNode& w) {
                   run_.selection.node = w.node;
                   run_.selection.row = timeline::kNone;
                 },
                 [&](const CopyCommands&) { run_.copy_commands(); },
                 [&](const CopyText& w) {
                   if (platform_.copy) platform_.copy(w.text);
                   actions_.enqueue(ShowToast{"Copied."});
                 },
                 [&](const ShowToast& w) { toast_.show(w.text, w.bad); },
                 [&](const SaveScreenshot& w) { screenshots_.request(w); },
                 [&](const ToggleFullScreen&) {
                   full_screen_ = !full_screen_;
                   if (platform_.full_screen) platform_.full_screen(full_screen_);
                 },
                 [&](const SetScale& w) { preferences.scale = std::clamp(w.scale, 0.75f, 2.5f); },
                 [&](const SetTheme& w) { preferences.theme = w.name; },
                 [&](const Quit&) { quit_ = true; }},
      action);
}

void Shell::open_dialog(const std::string& dialog) {
  // Dialogs that list all settings would reveal a challenge's hidden bug.
  if ((dialog == "edit" || dialog == "what if" || dialog == "sweep") && run_.player() &&
      challenge_hides_settings(run_.player()->view()))
    return actions_.enqueue(
        ShowToast{"Not available during this challenge: the settings would reveal the bug."});
  if (dialog == "desk") pages_.show_desk();
  else if (dialog == "new") pages_.show_new_system();
  else if (dialog == "edit") pages_.edit_system();
  else dialogs_.open(dialog);
}

}  // namespace window
