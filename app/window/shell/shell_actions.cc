// The shell's action handlers: opening, saving, and the window itself. The player handles actions on the current run.
#include <algorithm>
#include <filesystem>
#include <utility>

#include "app/crash_report.h"
#include "app/library/atomic_file.h"
#include "app/library/run_folder.h"
#include "app/window/pages/desk/desk.h"
#include "app/window/platform/raster.h"
#include "app/window/shell/shell.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/compare/shrink.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/replay/make.h"

namespace window {

void Shell::act(const LibraryAction& action) {
  try {
    std::visit(
        Cases{[&](const RenameRun& w) { library_.rename(w.path, w.name); },
              [&](const NoteRun& w) { library_.note(w.path, w.note); }, [&](const TagRun& w) { library_.tag(w.path, w.tags); },
              [&](const DeleteRuns& w) {
                for (const auto& path : w.paths) library_.remove(path);  // The list reports this and offers undo.
              },
              [&](const RestoreRuns& w) {
                for (const auto& path : w.paths) library_.restore(path);
                actions_.want(Say{"Restored."});
              },
              [&](const DeleteLab& w) { library_.remove_lab(w.path), read_labs(); },
              [&](const RestoreLab& w) { library_.restore(w.path), read_labs(); },
              [&](const ImportRuns& w) { library_.import(w.paths); }},
        action);
    library_.list_runs();
  } catch (const library::Refused& why) { actions_.want(Say{why.what(), true}); }
}

void Shell::act(const RunAction& action) {
  if (const auto* w = std::get_if<StopAtViolation>(&action)) preferences.stop_at_violation = w->on;
  if (const auto* w = std::get_if<SlowDown>(&action)) preferences.slow_down = w->on;
  if (const auto* w = std::get_if<LimitRunFiles>(&action)) preferences.run_limit = w->bytes;
  if (const auto* w = std::get_if<Give>(&action)) app::crash_would_follow(w->command);
  // The target run is still being opened.
  if (const auto* w = std::get_if<Seek>(&action); w != nullptr && open_task_) return void(after_opening_ = *w);
  if (!player_) return;
  const auto system = [&] { return std::pair{player_->session().origin().lab.text, player_->session().origin().settings}; };
  const auto before = system();
  player_->act(action, selection_, actions_);
  if (system() == before) return;
  // The panels and the selection refer to nodes that may be gone.
  const auto plots = workbench_.plots.layout();
  workbench_.forget();
  if (!plots.empty()) workbench_.plots.set_layout(plots);
  selection_ = {};
}

void Shell::act(const WindowAction& action) {
  if (delay_until_built(action)) return;
  std::visit(Cases{[&](const OpenLab& w) { open_lab(w); },
                   [&](const OpenRun& w) { open_run(w); },
                   [&](const Continue&) { go_on(); },
                   [&](const ReportSeen&) { put_report_away(); },
                   [&](const GoTo& w) { go_to(w.place); },
                   [&](const Show& w) { workbench_.show(w.panel); },
                   [&](const Say& w) { said_ = w.text, said_bad_ = w.bad, said_until_ = look().clock + (w.bad ? 8 : 4); },
                   [&](const CopyText& w) {
                     if (outside_.copy) outside_.copy(w.text);
                     actions_.want(Say{"Copied."});
                   },
                   [&](const CopyCommands&) { copy_commands(); },
                   [&](const FindEvents&) { workbench_.show("events"), workbench_.events.find(); },
                   [&](const NextResult& w) {
                     if (!player_) return;
                     workbench_.show("events");
                     w.forward ? workbench_.events.next(player_->view(), selection_, actions_)
                               : workbench_.events.previous(player_->view(), selection_, actions_);
                   },
                   [&](const Ask& w) { ask(w.dialog); },
                   [&](const Answered& w) { keep_answer(w); },
                   [&](const HintUsed& w) { keep_hint(w); },
                   [&](const Reviewed& w) { keep_review(w); },
                   [&](const SkipLab& w) { skip_lab(w); },
                   [&](const TryChallenge& w) {
                     if (player_) try_challenge(player_->session().origin().lab, w.which);
                   },
                   [&](const CompareRuns& w) { compare(w.paths); },
                   [&](const ExportRun& w) { export_run(w.path); },
                   [&](const MakeOther& w) { make_other(w.what); },
                   [&](const ShrinkRun&) { shrink_run(); },
                   [&](const SavePicture& w) { pictures_.push_back(w); },
                   [&](const AddPlot& w) { workbench_.plots.add(w.metric); },
                   [&](const ZoomTime& w) { move_time(w.factor, 0); },
                   [&](const PanTime& w) { move_time(1, w.part); },
                   [&](const FitTime&) {
                     workbench_.topology.fit();
                     selection_.follow = false;
                     selection_.from = core::kStart;
                     if (player_) selection_.to = std::max(core::kStart + std::chrono::milliseconds(1), player_->view().end);
                   },
                   [&](const ClearSelection&) {
                     selection_.node = selection_.link_from = selection_.link_to = core::kNobody;
                     selection_.row = timeline::kNone;
                     selection_.range.reset();
                   },
                   [&](const SelectNode& w) { selection_.node = w.node, selection_.row = timeline::kNone; },
                   [&](const Reopen& w) { reopen(w.loopback); },
                   [&](const FullScreen&) {
                     full_screen_ = !full_screen_;
                     if (outside_.full_screen) outside_.full_screen(full_screen_);
                   },
                   [&](const SetScale& w) { preferences.scale = std::clamp(w.scale, 0.75f, 2.5f); },
                   [&](const SetTheme& w) { preferences.theme = w.name; },
                   [&](const Quit&) { quit_ = true; }},
             action);
}

// Copies the user's commands as a script for `faultline run LAB --script`.
void Shell::copy_commands() {
  if (!player_) return;
  try {
    const auto given = session::commands_of(player_->view().run);
    if (given.empty()) return actions_.want(Say{"You have not given any command in this run yet."});
    if (outside_.copy) outside_.copy(session::script_of(given));
    actions_.want(Say{given.size() == 1 ? "Copied one command as a script."
                                        : "Copied " + std::to_string(given.size()) + " commands as a script."});
  } catch (const std::exception& why) { actions_.want(Say{std::string("The commands cannot be read: ") + why.what(), true}); }
}

// Leaving the workbench pauses the world until the user returns and resumes it.
void Shell::go_to(Place where) {
  if (where != Place::workbench && place == Place::workbench && player_) player_->act(Play{false}, selection_, actions_);
  if (where != Place::workbench) library_.list_runs();
  place = where;
}

void Shell::compare(const std::vector<std::string>& paths) {
  std::vector<library::Comparison::Wanted> wanted;
  for (const auto& path : paths) {
    const auto* const entry = library_.find(path);
    wanted.push_back({path, entry != nullptr ? entry->name : std::filesystem::path(path).stem().string()});
  }
  sweep_page_.close();
  compare_.open(std::move(wanted), outside_.wake, &closer_);
  go_to(Place::runs);
}

// Saves a custom system as a lab file next to the runs. Saving it again, with or without changes, reuses the file unless it was
// edited externally. Throws on failure.
std::string Shell::save_lab(const std::string& text, const Saved& before) const {
  if (outside_.folders.data.empty()) throw library::Refused("no data folder is available");
  const std::string folder = outside_.folders.data + "/labs";
  library::make_folder(folder);
  for (const auto& lab : labs_)
    if (lab.text == text && lab.name.starts_with(folder + "/")) return lab.name;
  if (!before.path.empty() && library::read_file(before.path, std::size_t{1} << 20) == before.text) {
    library::write_file(before.path, text);
    return before.path;
  }
  const std::string path = library::free_path(folder, file_stem_of(text.substr(0, text.find('\n'))), ".md");
  library::write_file(path, text);
  return path;
}

// Reads the built-in labs and then the user's. Unreadable ones are skipped; opening one reports why.
void Shell::read_labs() {
  labs_.clear();
  missing_families_.clear();
  for (const auto& file : catalog::lab_files()) add_lab(std::string(file.name));
  if (outside_.folders.data.empty()) return;
  std::error_code none;
  std::vector<std::string> own;
  for (const auto& entry : std::filesystem::directory_iterator(outside_.folders.data + "/labs", none))
    if (entry.path().extension() == ".md") own.push_back(entry.path().string());
  std::sort(own.begin(), own.end());
  for (const auto& path : own) try {
      add_lab(path);
      labs_.back().name = path;
    } catch (const guide::BadLab&) {}
}

// A lab whose families are not ready is listed by its outline. Throws guide::BadLab.
void Shell::add_lab(const std::string& name_or_path) {
  if (!catalog::all_families_ready()) {
    guide::LabOutline outline = catalog::load_outline(name_or_path);
    if (auto families = catalog::missing_families(outline.kinds); !families.empty()) {
      missing_families_[name_or_path] = std::move(families);
      labs_.push_back(std::move(outline.lab));
      return;
    }
  }
  labs_.push_back(catalog::load_lab(name_or_path));
}

// Saves requested screenshots, named after their content and the current time.
void Shell::after_render() {
  for (const auto& wanted : std::exchange(pictures_, {})) {
    const Picture whole = rasterize(*ImGui::GetDrawData(), theme().ground);
    const auto part = cropped(whole, static_cast<int>(wanted.left), static_cast<int>(wanted.top),
                              static_cast<int>(wanted.right - wanted.left), static_cast<int>(wanted.bottom - wanted.top));
    std::string stem;
    for (const char c : wanted.name) stem += std::isalnum(static_cast<unsigned char>(c)) ? c : '-';
    try {
      if (outside_.folders.data.empty()) throw library::Refused("no data folder is available");
      const std::string folder = outside_.folders.data + "/pictures";
      library::make_folder(folder);
      const std::string path = library::free_path(folder, stem, ".png");
      if (!write_png(part, path)) throw library::Refused("cannot write " + path);
      if (outside_.copy) outside_.copy(path);
      actions_.want(Say{"Saved as " + path + ". The path was copied."});
    } catch (const library::Refused& why) { actions_.want(Say{why.what(), true}); }
  }
}

// Remembers the user's plots for the next time the lab is opened.
void Shell::remember_plots() {
  if (!player_) return;
  const std::string& lab = player_->view().lab.name;
  const auto layout = workbench_.plots.layout();
  if (layout.empty()) return void(preferences.plots.erase(lab));
  if (auto& kept = preferences.plots[lab]; kept != layout) kept = layout;
}

void Shell::open(std::unique_ptr<session::Session> session) {
  player_.reset();
  attempt_ended_.reset();
  workbench_.forget();
  what_if_.close();
  canvas_.close(), desk_->close();
  if (const auto kept = preferences.plots.find(session->origin().lab.name); kept != preferences.plots.end())
    workbench_.plots.set_layout(kept->second);
  selection_ = {};
  player_ = std::make_unique<Player>(
      std::move(session), closer_, [this](const std::string& lab) { return library_.new_run_path(lab); }, outside_.wake);
  actions_.want(StopAtViolation{preferences.stop_at_violation});
  actions_.want(SlowDown{preferences.slow_down});
  actions_.want(LimitRunFiles{preferences.run_limit});
  place = Place::workbench;
}

void Shell::select(const std::string& node) {
  if (!player_) return;
  for (const auto& info : player_->view().run.header().nodes)
    if (info.name == node) selection_.node = info.id;
}

void Shell::open_lab(const OpenLab& open) {
  try {
    session::Origin origin;
    origin.lab = catalog::load_lab(open.lab);
    guide::apply_settings(origin.lab.system, open.settings);
    origin.seed = open.seed.value_or(origin.lab.seed);
    origin.settings = open.settings;
    origin.loopback = open.loopback;
    origin.first_step = open.step;
    library_.opened({open.lab, false, origin.lab.title});
    begin(std::move(origin));
  } catch (const std::exception& why) { actions_.want(Say{why.what(), true}); }
}

void Shell::reopen(bool loopback) {
  if (!player_) return;
  const session::Origin& origin = player_->session().origin();
  if (origin.challenge) return try_challenge(origin.lab, *origin.challenge);
  session::Origin again;
  again.lab = origin.lab, again.seed = origin.seed, again.settings = origin.settings;
  again.loopback = loopback;
  begin(std::move(again));
}

// Starts and records a new world. If that fails, no unfinished run file is left behind.
void Shell::begin(session::Origin origin) {
  origin.program = outside_.program;
  origin.path = library_.new_run_path(origin.lab.name);
  const std::string path = origin.path;
  try {
    // If the first step asks for a prediction, wait until it is made.
    const bool waits =
        origin.challenge || (origin.first_step == 0 && guide_page(origin.lab, {}, true, progress_of(origin.lab.name), {}).veiled);
    open(std::make_unique<session::Session>(std::move(origin)));
    if (!waits) actions_.want(Play{true});
  } catch (const std::exception& why) {
    library_.close_run(path);
    actions_.want(Say{why.what(), true});
  }
}

// Restores the view from the last session.
void Shell::go_on() {
  const library::LastLook last = preferences.last;
  open_run({last.run});
  if (open_task_) continuing_ = last;
}

void Shell::look_again(const library::LastLook& last) {
  actions_.want(Seek{last.at});
  select(last.node);
  selection_.filter = last.filter;
}

void Shell::put_report_away() {
  preferences.report_seen = std::filesystem::path(report_).filename().string();
  report_.clear();
}

void Shell::open_run(const OpenRun& open) {
  continuing_.reset();
  try {
    const auto* const entry = library_.find(open.path);
    if (entry != nullptr && entry->cut_off) library_.take_over(open.path);
    const auto read = [path = open.path](library::Task& task) { return open_file(path, task.cancelled()); };
    open_task_ = OpenTask{.path = open.path, .task = std::make_unique<library::BackgroundTask<FileContent>>(read, outside_.wake)};
  } catch (const library::Refused& why) { actions_.want(Say{why.what(), true}); }
}

// Handles the opened file: a run, a lab, a theme, or an unknown type.
void Shell::poll_open_task() {
  if (!open_task_ || open_task_->task->result() == nullptr) return;
  const FileContent content = std::move(*open_task_->task->result());
  const std::string path = open_task_->path;
  open_task_.reset();
  const auto seek = std::exchange(after_opening_, std::nullopt);
  const auto last = std::exchange(continuing_, std::nullopt);
  std::visit(Cases{[&](const RunFile& run) {
                     const auto* const entry = library_.find(path);
                     library_.opened({path, true, entry != nullptr ? entry->name : std::filesystem::path(path).stem().string()});
                     this->open(std::make_unique<session::Session>(run, path));
                     loaded_path_ = path;
                     // Seek to the author's opening bookmark.
                     for (const auto& one : *run->bookmarks())
                       if (one.opens) actions_.want(Seek{one.at}), actions_.want(Show{"bookmarks"});
                     if (last) look_again(*last);
                     if (seek) actions_.want(*seek);
                   },
                   [&](const LabFile&) {
                     actions_.want(OpenLab{path, {}, false, {}});
                   },
                   [&](const SweepFolder& sweep) {
                     compare_.close();
                     sweep_page_.open(sweep.study, sweep.folder);
                     place = Place::runs;
                   },
                   [&](const ThemeFile&) { actions_.want(SetTheme{path}); },
                   [&](const OpenError& error) {
                     actions_.want(Say{error.message, true});
                   }},
             content);
}

// `path`: a run in the library; empty: the current run.
void Shell::export_run(const std::string& path) {
  ExportDialog::Source source;
  if (!path.empty()) {
    const auto* const entry = library_.find(path);
    source.path = path;
    source.name = entry != nullptr ? entry->name : std::filesystem::path(path).stem().string();
  } else if (player_) {
    const View view = player_->view();
    source.run = player_->session().shared_recording();
    source.name = view.lab.name;
    source.shown = {selection_.from, selection_.to};
    source.marked = selection_.range;
  } else {
    return actions_.want(Say{"No run is open."});
  }
  export_dialog_.open(std::move(source), outside_.wake);
}

// The shrunk run is a new run, and becomes the current one.
void Shell::shrink_run() {
  if (!player_ || new_run_task_) return;
  const std::string path = library_.new_run_path(player_->view().lab.name);
  const auto work = [this, run = player_->session().shared_recording(), path,
                     program = outside_.program](library::Task& task) -> std::function<void()> {
    const compare::Progress told = task.progress_callback();
    replay::Recipe recipe = replay::recipe_of(*run);
    recipe.header.program = program;
    const auto broken = compare::broken_in(recipe, {}, told);
    if (!broken) throw replay::NotAgain("no violation occurs when this version replays it");
    const compare::Shrunk shrunk = compare::shrink(recipe, *broken, told);
    const auto made = replay::make(shrunk.recipe, path, told).recording;
    const std::string words = std::to_string(shrunk.recipe.commands.size()) + " of " + std::to_string(shrunk.given) +
                              " commands are enough to break " + compare::name_of(shrunk.broken) + ". This run has only those.";
    return [this, path, made, words] {
      library_.close_run(path);
      library_.list_runs();
      open(std::make_unique<session::Session>(made));
      loaded_path_ = path;
      actions_.want(Say{words});
    };
  };
  new_run_task_ = NewRunTask{.title = "Finding the commands that cause the violation",
                             .error_prefix = "Cannot shrink this run: ",
                             .path = path,
                             .task = std::make_unique<NewRunTask::Task>(work, outside_.wake)};
}

// The changed run is a new run. Both are then compared from where they diverge.
void Shell::make_other(const compare::WhatIf& what) {
  if (!player_ || new_run_task_) return;
  const std::string path = library_.new_run_path(player_->view().lab.name), title = player_->view().lab.title;
  const auto work = [this, what, path, title,
                     base = library::Comparison::Wanted{run_path_, title, player_->session().shared_recording()},
                     program = outside_.program](library::Task& task) -> std::function<void()> {
    const compare::Progress told = task.progress_callback();
    compare::Changed other = compare::changed(replay::recipe_of(*base.recording), what);
    other.recipe.header.program = program;
    const auto made = replay::make(other.recipe, path, [&](double part) { told(0.8 * part); });
    const auto parting = compare::part(*base.recording, *made.recording, [&](double part) { told(0.8 + 0.2 * part); });
    compare::expect_same_past(parting, other, base.recording->header().program);
    return [this, base, path, made, words = other.words, title] {
      library_.close_run(path);
      if (!path.empty()) library_.rename(path, title + ", " + words);
      library_.list_runs();
      sweep_page_.close();
      compare_.open({base, {path, words, made.recording}}, outside_.wake, &closer_, Compare::Align::parting);
      go_to(Place::runs);
      if (!made.refused.empty()) actions_.want(Say{"In the other run " + made.refused.front(), true});
    };
  };
  new_run_task_ = NewRunTask{.title = "Running the changed simulation",
                             .error_prefix = "Cannot run it with this change: ",
                             .path = path,
                             .task = std::make_unique<NewRunTask::Task>(work, outside_.wake)};
}

void Shell::poll_new_run_task() {
  if (!new_run_task_ || !new_run_task_->task->done()) return;
  const NewRunTask run = *std::exchange(new_run_task_, std::nullopt);
  if (const auto* const show = run.task->result()) return (*show)();
  library_.close_run(run.path);
  const std::string error = run.task->error();
  actions_.want(error.empty() ? Say{"Cancelled."} : Say{run.error_prefix + error, true});
}

}  // namespace window
