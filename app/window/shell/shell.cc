#include "app/window/shell/shell.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <filesystem>

#include "app/crash_report.h"
#include "app/library/export_job.h"
#include "app/window/pages/desk/desk.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/task_progress.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/theme_file.h"
#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"
#include "labs/engine/record/run_file.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kTopBar = 44;
constexpr double kSeldom = 2;  // Seconds.

// Suppresses key input during its lifetime, for drawing what is behind a dialog. Otherwise Delete would remove the highlighted
// run behind the preferences.
class Silence {
 public:
  explicit Silence(bool wanted) {
    if (!wanted) return;
    kept_.reserve(kHeldCount);
    for (std::size_t i = 0; i < kHeldCount; ++i) kept_.push_back(std::exchange(held_for(i), -1.0f));
  }
  ~Silence() {
    for (std::size_t i = 0; i < kept_.size(); ++i) held_for(i) = kept_[i];
  }
  Silence(const Silence&) = delete;
  Silence& operator=(const Silence&) = delete;

 private:
  std::vector<float> kept_;
};

}  // namespace

Shell::Shell(Outside outside)
    : outside_(std::move(outside)), library_(outside_.folders), desk_(std::make_unique<TransactionDesk>()) {
  library_.on_change(outside_.wake);
  preferences = library_.load_preferences();
  library_.list_runs();
  start_builds();
  read_labs();
  if (!outside_.folders.data.empty())
    report_ = app::newest_crash_report(outside_.folders.data + "/crashes", preferences.report_seen);
  if (!outside_.folders.data.empty()) canvas_.kept = KeptDrafts(outside_.folders.data + "/drafts");
  canvas_.save = [this](const std::string& text, const Saved& before) {
    const std::string path = save_lab(text, before);
    read_labs();
    return path;
  };
}

Shell::~Shell() {
  if (builder_) catalog::set_builder({});
  remember_look();
  new_run_task_.reset();
  player_.reset();  // Close its runs before the library is destroyed.
  compare_.close();
  closer_.wait();
  take_gone();
  keep();
}

bool Shell::busy() const {
  return (player_ && player_->busy()) || !said_.empty() || !actions_.all().empty() || library_.work() || closer_.busy() ||
         compare_.busy() || export_dialog_.busy() || open_task_ || new_run_task_ || chance_.busy() || glossary_.busy() ||
         (place == Place::workbench && (workbench_.checks.busy() || desk_->busy()));
}

void Shell::only(std::string panel) {
  only_ = !panel.empty();
  workbench_.only(std::move(panel));
}

void Shell::draw(double seconds) {
  try {
    draw_frame(seconds);
  } catch (const std::exception& why) {
    // The exception left windows, groups and tables open. End them so that the next frame starts clean.
    ImGui::ErrorCheckEndFrameRecover(nullptr);
    give_up_run(why.what());
  }
}

// Whatever threw would throw again in every frame, so close it. Its run file is left untouched.
void Shell::give_up_run(const std::string& why) {
  actions_.take();
  if (place == Place::runs && compare_.is_open()) {
    compare_.close();
    return actions_.want(Say{"The comparison was closed: " + why, true});
  }
  if (place == Place::runs && sweep_page_.is_open()) {
    sweep_page_.close();
    return actions_.want(Say{"The sweep was closed: " + why, true});
  }
  player_.reset();
  workbench_.forget();
  selection_ = {};
  actions_.want(Say{"The run was closed: " + why, true});
}

void Shell::draw_frame(double seconds) {
  if (player_) {
    player_->tick(seconds);
    for (auto& action : player_->take_said()) actions_.want(std::move(action));
  }
  poll_builds();
  take_from_library();
  take_gone();
  poll_open_task();
  poll_new_run_task();
  const ImGuiIO& io = ImGui::GetIO();
  ImGui::SetNextWindowPos({0, 0});
  ImGui::SetNextWindowSize(io.DisplaySize);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowRounding, 0.0f);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowBorderSize, 0.0f);
  // The frame is already cleared to the background colour. Filling the window again would cost milliseconds without a GPU.
  ImGui::Begin("shell", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoBackground | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_NoBringToFrontOnFocus | ImGuiWindowFlags_NoNavFocus);
  ImGui::PopStyleVar(3);
  const bool dialog = dialog_open();  // A dialog owns the keyboard, even in the frame that closes it.
  if (!only_) draw_top_bar();
  ImGui::SetCursorPos({0, only_ ? 0 : px(kTopBar)});
  {
    const Silence silence(dialog);
    draw_place();
  }
  draw_said();
  draw_work();
  draw_delayed_action();
  draw_tasks(seconds);
  ImGui::End();
  draw_dialogs(seconds);
  if (!dialog) take_keys();
  for (const UiAction& action : actions_.take()) std::visit([this](const auto& one) { act(one); }, action);
  keep_steps_done();
  keep_attempt();
  remember_plots();
  see_which_run();
  // This writes to disk, so do it only periodically and while the world is idle.
  if (player_ && !player_->busy() && look().clock - remembered_ > kSeldom) {
    remember_look();
    remembered_ = look().clock;
  }
  if (!ImGui::IsAnyMouseDown()) keep();
}

void Shell::take_from_library() {
  if (library_.poll()) limit_unnamed_runs();
  for (const auto& words : library_.take_said()) actions_.want(Say{words, true});
}

// Deletes nothing while runs are being compared or the user is adjusting the limit.
void Shell::limit_unnamed_runs() {
  if (dialog_open() || compare_.is_open()) return;
  std::vector<std::string> open{run_path_, loaded_path_, preferences.last.run};
  if (open_task_) open.push_back(open_task_->path);
  const std::size_t deleted = library_.limit_unnamed(preferences.unnamed_limit, open);
  if (deleted == 0 || std::exchange(told_of_limit_, true)) return;
  actions_.want(Say{"Deleted " + strings::format_count(deleted, "old unnamed run") + " to keep such runs below " +
                    strings::format_bytes(static_cast<double>(preferences.unnamed_limit)) +
                    ". You can change the limit in Preferences."});
}

// Collects the runs whose recording has finished.
void Shell::take_gone() {
  const auto paths = closer_.gone();
  for (const auto& path : paths) library_.close_run(path);
  if (!paths.empty()) library_.list_runs();
}

void Shell::see_which_run() {
  const std::string recorded = player_ ? player_->session().origin().path : "";
  const std::string path = !player_ || !recorded.empty() ? recorded : player_->view().status.live ? "" : loaded_path_;
  if (path == run_path_) return;
  run_path_ = path;
  app::crash_would_lose(path);
}

// Saves the view so that the next start can continue from it.
void Shell::remember_look() {
  if (!player_ || run_path_.empty()) return;
  try {
    const View view = player_->view();
    library::LastLook now{run_path_, view.lab.title, view.at, "", selection_.filter};
    if (const auto* const node = view.run.node(selection_.node)) now.node = node->name;
    preferences.last = std::move(now);
  } catch (const record::BadRun&) {
    // The run is damaged at this point, so do not return to it.
  }
}

// The gallery's offers from the previous session, shown while nothing else is open.
Offers Shell::offers() const {
  std::error_code none;
  const bool on = !player_ && !open_task_ && !preferences.last.run.empty() && std::filesystem::exists(preferences.last.run, none);
  return {on ? &preferences.last : nullptr, report_};
}

// The preferred theme. If it is unusable, keeps the previous one and reports why.
const Theme& Shell::colours() {
  if (preferences.theme == theme_name_) return *theme_;
  try {
    if (names_theme_file(preferences.theme)) {
      // The next start may be from another folder.
      preferences.theme = std::filesystem::absolute(library::expanded(preferences.theme)).lexically_normal().string();
      theme_files_.push_back(load_theme(preferences.theme));
      theme_ = &theme_files_.back();
      const auto warnings = hard_to_see(*theme_);
      if (!warnings.empty())
        actions_.want(Say{"The theme is in use, but " + warnings.front() +
                          (warnings.size() > 1 ? ", and " + std::to_string(warnings.size() - 1) + " more" : "") + "."});
    } else if (const Theme* const named = find_theme(preferences.theme)) {
      theme_ = named;
    } else {
      throw BadTheme("unknown theme " + preferences.theme);
    }
    theme_name_ = preferences.theme;
  } catch (const BadTheme& why) {
    preferences.theme = theme_name_;
    actions_.want(Say{std::string("The theme was not changed: ") + why.what() + ".", true});
  }
  return *theme_;
}

// Saves changed preferences, such as a dragged splitter or a new theme.
void Shell::keep() { library_.keep_preferences(preferences); }

const library::LabProgress& Shell::progress_of(const std::string& lab) const {
  const auto it = library_.progress().find(lab);
  return it == library_.progress().end() ? no_progress_ : it->second;
}

void Shell::draw_top_bar() {
  const float width = ImGui::GetWindowWidth();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({0, px(kTopBar) - 1}, {width, px(kTopBar) - 1}, theme().line);
  draw_name();
  auto chosen = static_cast<std::size_t>(place);
  if (choice("places", {"Labs", "Workbench", "Runs"}, chosen)) actions_.want(GoTo{static_cast<Place>(chosen)});
  if (place == Place::workbench && desk_->is_open()) desk_->draw_head(actions_);
  else if (place == Place::workbench && canvas_.is_open()) canvas_.draw_head(actions_);
  else if (place == Place::workbench && player_) draw_transport(player_->view(), selection_, actions_);
  draw_find(actions_);
  draw_corner(actions_);
}

void Shell::draw_place() {
  if (only_ && player_)
    return workbench_.draw(player_->view(), progress_of(player_->view().lab.name), preferences, selection_, actions_);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, place == Place::workbench ? ImVec2(0, 0) : px(32, 24));
  ImGui::BeginChild("place", {0, 0}, false,
                    ImGuiWindowFlags_AlwaysUseWindowPadding | (place == Place::workbench ? ImGuiWindowFlags_NoScrollbar : 0));
  ImGui::PopStyleVar();
  switch (place) {
    case Place::labs:
      gallery_.draw(labs_, library_.progress(), library_.runs(), actions_, offers());
      break;
    case Place::runs:
      if (compare_.is_open()) compare_.draw(actions_);
      else if (sweep_page_.is_open()) sweep_page_.draw(actions_);
      else runs_panel_.draw(library_.runs(), {library_.trouble(), library_.work(), preferences.unnamed_limit}, actions_);
      break;
    case Place::workbench:
      if (desk_->is_open()) desk_->draw();
      else if (canvas_.is_open()) draw_canvas();
      else if (player_)
        workbench_.draw(player_->view(), progress_of(player_->view().lab.name), preferences, selection_, actions_);
      else empty("No run is open. Choose a lab or open a run.");
      break;
  }
  ImGui::EndChild();
}

void Shell::draw_canvas() {
  const std::optional<View> view = player_ ? std::optional<View>(player_->view()) : std::nullopt;
  canvas_.draw(labs_, view ? &*view : nullptr, actions_);
}

void Shell::draw_tasks(double seconds) {
  if (open_task_) {
    open_task_->elapsed += seconds;
    draw_open_progress(open_task_->path, *open_task_->task, open_task_->elapsed);
  }
  if (new_run_task_) {
    new_run_task_->elapsed += seconds;
    const Dialog dialog("working", {.in_front = false});
    fitted(new_run_task_->title, ImGui::GetContentRegionAvail().x);
    draw_task_progress(*new_run_task_->task, new_run_task_->elapsed);
  }
}

// Shows a long task's progress and a way to cancel it.
void Shell::draw_work() {
  std::string words;
  double part = 0;
  std::optional<UiAction> cancel;
  if (player_) {
    const View view = player_->view();
    if (view.status.rebuilding < 1) {
      words = "Re-running the simulation", part = view.status.rebuilding;
      if (view.branches.size() > 1) cancel = CloseBranch{view.branch};
      else if (view.can_redo) cancel = Redo{};
      else cancel = Reopen{};
    } else if (view.indexed < 0.98 && !view.status.live) {
      words = "Reading the run", part = view.indexed;
    }
  }
  if (const auto work = library_.work(); words.empty() && work) words = work->words, part = work->part;
  if (words.empty()) work_began_ = look().clock;
  if (words.empty() || look().clock - work_began_ < 0.3) return;
  const float width = px(340), height = px(40);
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  ImGui::SetNextWindowPos({std::floor((screen.x - width) / 2), px(kTopBar + 12)});
  ImGui::SetNextWindowSize({width, height});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(14, 6));
  ImGui::PushStyleColor(ImGuiCol_WindowBg, theme().raised);
  ImGui::Begin(
      "work", nullptr,
      ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_NoNav);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  muted(words + "  " + strings::format_percent(part, 0));
  ImGui::SetCursorPos(px(14, 28));
  progress(part, width - px(28 + 44), theme().accent);
  ImGui::SetCursorPos({width - px(44), px(6)});
  if (cancel && icon_button(Icon::close, "Cancel", {}, "Cancel")) actions_.want(*cancel);
  else if (!cancel && library_.work() && icon_button(Icon::close, "Cancel", {}, "Cancel")) library_.cancel();
  ImGui::End();
}

// Briefly shows the last message at the bottom.
void Shell::draw_said() {
  if (said_.empty()) return;
  if (look().clock > said_until_) return said_.clear();
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const float wrap = std::min(px(720), screen.x - px(120));
  const ImFont* const font = ImGui::GetFont();
  const ImVec2 size = font->CalcTextSizeA(font->FontSize, FLT_MAX, wrap, said_.data(), said_.data() + said_.size());
  ImGui::SetNextWindowPos({std::floor((screen.x - size.x) / 2 - px(18)), screen.y - px(64) - size.y - px(24)});
  ImGui::SetNextWindowSize({size.x + px(36), size.y + px(24)});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(18, 12));
  ImGui::PushStyleColor(ImGuiCol_WindowBg, theme().raised);
  ImGui::PushStyleColor(ImGuiCol_Border, said_bad_ ? theme().bad : theme().line);
  ImGui::Begin("said", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings |
                   ImGuiWindowFlags_NoFocusOnAppearing | ImGuiWindowFlags_NoNav);
  ImGui::PopStyleColor(2);
  ImGui::PopStyleVar();
  ImGui::PushTextWrapPos(px(18) + wrap);
  ImGui::PushStyleColor(ImGuiCol_Text, said_bad_ ? theme().bad : theme().text);
  ImGui::TextUnformatted(said_.data(), said_.data() + said_.size());
  ImGui::PopStyleColor();
  ImGui::PopTextWrapPos();
  probe("said:" + said_, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  ImGui::End();
}

namespace {

// Dims everything behind a dialog and blocks its input; a click outside only closes the dialog.
void draw_shade() {
  ImGui::SetNextWindowPos({0, 0});
  ImGui::SetNextWindowSize(ImGui::GetIO().DisplaySize);
  ImGui::PushStyleColor(ImGuiCol_WindowBg, faded(rgb(0x000000), theme().dark ? 0.45f : 0.2f));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowRounding, 0);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowBorderSize, 0);
  ImGui::Begin("shade", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings |
                   ImGuiWindowFlags_NoFocusOnAppearing | ImGuiWindowFlags_NoNav);
  ImGui::End();
  ImGui::PopStyleVar(2);
  ImGui::PopStyleColor();
}

}  // namespace

void Shell::draw_dialogs(double seconds) {
  if (dialog_open()) draw_shade();
  const std::optional<View> view = player_ ? std::optional<View>(player_->view()) : std::nullopt;
  if (palette_.is_open())
    palette_.draw(view ? &*view : nullptr, labs_, library_.runs(), actions(view ? &*view : nullptr, place, look().scale),
                  actions_);
  help_.draw();
  if (const std::string term = take_clicked_term(); !term.empty()) glossary_.open(term);
  glossary_.draw(seconds, view && workbench_.veiled() ? view->lab.name : "", actions_);
  const bool preferring = preferences_dialog_.open;
  preferences_dialog_.draw(preferences, actions_);
  if (preferring && !preferences_dialog_.open) library_.list_runs();  // Apply a new limit now.
  export_dialog_.draw(actions_);
  chance_.draw(seconds);
  if (view) what_if_.draw(*view, actions_);
}

bool Shell::dialog_open() const {
  return palette_.is_open() || help_.open || preferences_dialog_.open || export_dialog_.is_open() || chance_.is_open() ||
         what_if_.is_open() || glossary_.is_open();
}

void Shell::take_keys() {
  const bool building = place == Place::workbench && (canvas_.is_open() || desk_->is_open());  // The run behind it gets no keys.
  const std::optional<View> view = player_ && !building ? std::optional<View>(player_->view()) : std::nullopt;
  if (auto action = pressed_action(view ? &*view : nullptr, place, look().scale)) actions_.want(std::move(*action));
}

void Shell::ask(const std::string& dialog) {
  // Dialogs that list all settings would reveal a challenge's hidden bug.
  if ((dialog == "edit" || dialog == "what if") && player_ && hides_bug(player_->view()))
    return actions_.want(Say{"Not available during this challenge: the settings would reveal the bug."});
  if (dialog == "palette") palette_.open();
  if (dialog == "open") palette_.open("~/");
  if (dialog == "export") export_run("");
  if (dialog == "chance" && player_)
    chance_.open({player_->session().shared_recording(), player_->view().lab.title}, outside_.wake);
  if (dialog == "what if" && player_) {
    player_->act(Play{false}, selection_, actions_);  // The other run must end where this one does.
    what_if_.open(player_->view());
  }
  if (dialog == "new" || dialog == "edit") desk_->close();
  if (dialog == "desk") {
    if (player_) player_->act(Play{false}, selection_, actions_);
    desk_->open(), go_to(Place::workbench);
  }
  if (dialog == "new") {
    if (player_) player_->act(Play{false}, selection_, actions_);  // The dialog is unrelated to the run.
    canvas_.open(), go_to(Place::workbench);
  }
  if (dialog == "edit" && player_) {
    player_->act(GoLive{}, selection_, actions_);
    canvas_.edit(player_->view(), selection_.node, labs_), go_to(Place::workbench);
  }
  if (dialog == "help") help_.open = true;
  if (dialog == "glossary") glossary_.open();
  if (dialog == "preferences") preferences_dialog_.open = true;
}

// Zooms the visible range around the current time, or pans it by a fraction.
void Shell::move_time(double factor, double part) {
  if (!player_) return;
  const core::Time at = player_->view().at;
  Selection& s = selection_;
  const double length = std::max(1000.0, static_cast<double>((s.to - s.from).count()));
  const double around = std::clamp(static_cast<double>((at - s.from).count()) / length, 0.0, 1.0);
  const double wanted = std::max(1000.0, length * factor);
  const double from = static_cast<double>(s.from.time_since_epoch().count()) + around * (length - wanted) + part * length;
  s.from = core::kStart + core::Duration(static_cast<std::int64_t>(std::max(0.0, from)));
  s.to = s.from + core::Duration(static_cast<std::int64_t>(wanted));
  if (part != 0) s.follow = false;
}

}  // namespace window
