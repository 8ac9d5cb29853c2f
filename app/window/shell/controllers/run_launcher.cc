#include "app/window/shell/controllers/run_launcher.h"

#include <utility>

#include "app/library/atomic_file.h"
#include "app/library/design_text.h"
#include "app/window/panels/guide/guide_page.h"
#include "labs/engine/catalog/labs.h"

namespace window {
namespace {

// Each try at a hidden bug gets another one than the try before.
std::uint64_t seed_of_next_try(const guide::Lab& lab, const guide::Challenge& challenge,
                               const ProgressTracker& progress) {
  constexpr std::size_t kCycle = 1000;  // The count comes from a file.
  const auto& challenges = progress.for_lab(lab.name).challenges;
  const auto it = challenges.find(challenge.title);
  const std::size_t tries = it == challenges.end() ? 0 : it->second.tries % kCycle;
  std::uint64_t seed = lab.seed;
  for (std::size_t i = 0; i < tries; ++i) seed = guide::next_seed(challenge, seed);
  return seed;
}

// If the file cannot be read, opening it as a lab says why.
bool is_design_file(const std::string& path) {
  try {
    const guide::Lab lab = catalog::load_outline(path).lab;
    return lab.steps.empty() && library::has_requirements(lab.text);
  } catch (const guide::BadLab&) {
    return false;
  }
}

}  // namespace

void RunLauncher::open_session(std::unique_ptr<session::Session> session,
                               const std::string& loaded_path) {
  open_task_.reset();
  pending_seek_.reset();
  ++sessions_opened_;
  progress_.on_run_opened();
  dialogs_.on_run_opened();
  run_.open(std::move(session), loaded_path);
  pages_.show_run();
}

void RunLauncher::start_lab(const OpenLab& open) {
  try {
    session::SessionConfig origin;
    origin.lab = catalog::load_lab(open.lab);
    if (open.challenge) return start_challenge(origin.lab, *open.challenge);
    guide::apply_settings(origin.lab.system, open.settings);
    origin.seed = open.seed.value_or(origin.lab.seed);
    origin.settings = open.settings;
    origin.loopback = open.loopback;
    origin.first_step = open.step;
    context_.library.add_recent({open.lab, false, origin.lab.title});
    if (origin.lab.is_incident() && !open.seed)
      origin.seed = seed_of_next_try(origin.lab, origin.lab.challenges.front(), progress_);
    start_run(std::move(origin));
    if (open.free_play) context_.actions.enqueue(ShowPanel{"free-play"});
  } catch (const std::exception& why) {
    context_.actions.enqueue(ShowToast{why.what(), true});
  }
}

void RunLauncher::start_challenge(const guide::Lab& lab, std::size_t which,
                                  std::optional<std::uint64_t> seed) {
  if (which >= lab.challenges.size()) return;
  const guide::Challenge& challenge = lab.challenges[which];
  session::SessionConfig origin;
  origin.lab = lab;
  origin.seed = seed.value_or(seed_of_next_try(lab, challenge, progress_));
  origin.settings = guide::settings_of(challenge, origin.seed);
  origin.challenge = which;
  start_run(std::move(origin));
}

void RunLauncher::restart(bool loopback) {
  if (!run_.player()) return;
  const session::SessionConfig& origin = run_.player()->session().config();
  if (origin.lab.is_incident()) {
    const std::size_t which = origin.challenge.value_or(0);
    return start_challenge(origin.lab, which,
                           guide::next_seed(origin.lab.challenges[which], origin.seed));
  }
  if (origin.challenge) return start_challenge(origin.lab, *origin.challenge);
  session::SessionConfig again;
  again.lab = origin.lab;
  again.seed = origin.seed;
  again.settings = origin.settings;
  again.loopback = loopback;
  const bool free_play = run_.workbench.free_play;
  start_run(std::move(again));
  run_.workbench.free_play = free_play;
}

// Starts and records a new world. If that fails, no unfinished run file is left behind.
void RunLauncher::start_run(session::SessionConfig origin) {
  origin.program = context_.platform.program;
  origin.path = context_.library.new_run_path(origin.lab.name);
  const std::string path = origin.path;
  try {
    // If the first step asks for a prediction, wait until it is made.
    const bool waits =
        origin.challenge || origin.lab.is_incident() ||
        (origin.first_step == 0 &&
         build_guide_page(origin.lab, {}, true, progress_.for_lab(origin.lab.name), {}).veiled);
    open_session(std::make_unique<session::Session>(std::move(origin)));
    if (!waits) context_.actions.enqueue(Play{true});
  } catch (const std::exception& why) {
    context_.library.close_run(path);
    context_.actions.enqueue(ShowToast{why.what(), true});
  }
}

void RunLauncher::open_path(const OpenRun& open) {
  pending_view_.reset();
  try {
    const auto* const entry = context_.library.find(open.path);
    if (entry != nullptr && entry->cut_off) context_.library.recover_run(open.path);
    const auto read = [path = open.path](library::Task& task) {
      return open_file(path, task.cancelled());
    };
    open_task_ = OpenTask{.path = open.path,
                          .task = std::make_unique<library::BackgroundTask<FileContent>>(
                              read, context_.platform.wake)};
  } catch (const library::StorageError& why) {
    context_.actions.enqueue(ShowToast{why.what(), true});
  }
}

// Restores the view from the last session.
void RunLauncher::resume_last_run() {
  const library::LastView last = context_.preferences.last;
  open_path({last.run});
  if (open_task_) pending_view_ = last;
}

// Handles the opened file: a run, a lab, a theme, or an unknown type.
void RunLauncher::poll() {
  if (!open_task_ || open_task_->task->result() == nullptr) return;
  const FileContent content = std::move(*open_task_->task->result());
  const std::string path = open_task_->path;
  open_task_.reset();
  const auto seek = std::exchange(pending_seek_, std::nullopt);
  const auto last = std::exchange(pending_view_, std::nullopt);
  std::visit(
      Overloaded{[&](const RunFile& run) {
                   context_.library.add_recent({path, true, context_.library.display_name(path)});
                   open_session(std::make_unique<session::Session>(run, path), path);
                   // Seek to the author's opening bookmark.
                   for (const auto& bookmark : *run->bookmarks()) {
                     if (!bookmark.opens) continue;
                     context_.actions.enqueue(Seek{bookmark.at});
                     context_.actions.enqueue(ShowPanel{"bookmarks"});
                   }
                   if (last) run_.restore_view(*last);
                   if (seek) context_.actions.enqueue(*seek);
                 },
                 [&](const LabFile&) {
                   if (is_design_file(path)) context_.actions.enqueue(OpenDesign{path});
                   else context_.actions.enqueue(OpenLab{path, {}, false, {}});
                 },
                 [&](const SweepFolder& sweep) { pages_.show_sweep(sweep); },
                 [&](const ThemeFile&) { context_.actions.enqueue(SetTheme{path}); },
                 [&](const OpenError& error) {
                   context_.actions.enqueue(ShowToast{error.message, true});
                 }},
      content);
}

void RunLauncher::draw_progress(double seconds) {
  if (!open_task_) return;
  open_task_->elapsed += seconds;
  draw_open_progress(open_task_->path, *open_task_->task, open_task_->elapsed);
}

}  // namespace window
