#include "app/window/shell/controllers/current_run.h"

#include <algorithm>
#include <utility>

#include "app/crash_report.h"
#include "app/window/panels/topology/system/frame_layout.h"
#include "app/window/widgets/ui_context.h"
#include "labs/engine/record/run_file.h"

namespace window {
namespace {

constexpr double kSaveViewSeconds = 2;
// A system takes longer than a cluster to show what a fault has done.
constexpr auto kSystemSpan = std::chrono::seconds(24);
// The plots of an incident keep the calm before it in view.
constexpr auto kIncidentSpan = std::chrono::seconds(40);

}  // namespace

void CurrentRun::open(std::unique_ptr<session::Session> session, const std::string& loaded_path) {
  if (player_ && player_->session().config().lab.name != session->config().lab.name)
    hide_earlier_run();
  player_.reset();
  workbench.clear_state();
  workbench.free_play = session->config().lab.steps.empty();
  if (const auto saved = context_.preferences.plots.find(session->config().lab.name);
      saved != context_.preferences.plots.end())
    workbench.plots.set_plot_spec_lines(saved->second);
  selection = {};
  if (is_system(session->recording().header().nodes, session->config().lab.system))
    selection.to = core::kStart + kSystemSpan;
  // A challenge is judged from its start, so its plots keep the start in view too.
  if (const auto& config = session->config(); config.challenge)
    selection.to = core::kStart + std::min<core::Duration>(
                                      config.lab.challenges[*config.challenge].time, kIncidentSpan);
  if (session->symptoms()) selection.to = core::kStart + kIncidentSpan;
  player_ = std::make_unique<Player>(
      std::move(session), context_.closer,
      [this](const std::string& lab) { return context_.library.new_run_path(lab); },
      context_.platform.wake);
  context_.actions.enqueue(StopAtViolation{context_.preferences.stop_at_violation});
  context_.actions.enqueue(SetRunFileSizeLimit{context_.preferences.run_limit});
  loaded_path_ = loaded_path;
  give_earlier_run_to_player();
}

void CurrentRun::show_earlier_run(library::Comparison::RunSource source) {
  hide_earlier_run();
  reading_ = std::make_unique<library::BackgroundTask<std::shared_ptr<compare::Run>>>(
      [source = std::move(source)](library::Task& task) {
        return compare::read_run(source.path, source.name, &task.cancelled(),
                                 task.progress_callback(), source.recording);
      },
      context_.platform.wake);
}

void CurrentRun::hide_earlier_run() {
  reading_.reset();
  if (player_) player_->set_earlier_run(std::nullopt);
  if (earlier_) context_.closer.close_later(std::exchange(earlier_, nullptr));
}

void CurrentRun::poll_earlier_run() {
  if (!reading_ || !reading_->done()) return;
  const std::shared_ptr<compare::Run> read = reading_->result() ? *reading_->result() : nullptr;
  reading_.reset();
  if (!read) return;
  if (!read->trouble.empty())
    return context_.actions.enqueue(
        ShowToast{"Cannot show " + read->name + ": " + read->trouble, true});
  earlier_ = read;
  give_earlier_run_to_player();
  context_.actions.enqueue(
      ShowToast{"The faint curves are those of \u201c" + read->name + "\u201d."});
}

// It would give away the answer to a challenge.
void CurrentRun::give_earlier_run_to_player() {
  if (earlier_ && !player_->session().config().challenge)
    player_->set_earlier_run(
        OverlaidRun{.line = earlier_->line.get(), .name = "earlier", .is_earlier = true});
}

void CurrentRun::close() {
  hide_earlier_run();
  player_.reset();
  workbench.clear_state();
  selection = {};
}

std::optional<RunView> CurrentRun::view() const {
  return player_ ? std::optional<RunView>(player_->view()) : std::nullopt;
}

void CurrentRun::begin_frame(double seconds) {
  if (!player_) return;
  poll_earlier_run();
  // A lesson that is folded away must not slow the run down for its goals.
  const bool skips_lesson = workbench.free_play && !player_->session().config().lab.steps.empty();
  const bool slows_down = context_.preferences.slow_down && !skips_lesson;
  if (player_->view().slows_down != slows_down)
    player_->handle_action(SetSlowMotion{slows_down}, selection, context_.actions);
  player_->tick(seconds);
  for (auto& action : player_->take_notices()) context_.actions.enqueue(std::move(action));
}

void CurrentRun::end_frame() {
  save_plot_layout();
  update_path();
  // This writes to disk, so do it only periodically and while the world is idle.
  if (player_ && !player_->busy() && ui().clock - view_saved_at_ > kSaveViewSeconds) {
    save_view();
    view_saved_at_ = ui().clock;
  }
}

void CurrentRun::handle_action(const RunAction& action) {
  if (!player_) return;
  const auto system = [&] {
    return std::pair{player_->session().config().lab.text, player_->session().config().settings};
  };
  const auto before = system();
  player_->handle_action(action, selection, context_.actions);
  if (system() == before) return;
  // The panels and the selection refer to nodes that may be gone.
  const auto plots = workbench.plots.plot_spec_lines();
  workbench.clear_state();
  if (!plots.empty()) workbench.plots.set_plot_spec_lines(plots);
  selection = {};
}

void CurrentRun::pause() {
  if (player_) player_->handle_action(Play{false}, selection, context_.actions);
}

void CurrentRun::select_node(const std::string& node) {
  if (!player_) return;
  for (const auto& info : player_->view().run.header().nodes)
    if (info.name == node) selection.node = info.id;
}

void CurrentRun::clear_selection() {
  selection.node = selection.link_from = selection.link_to = core::kNobody;
  selection.row = timeline::kNone;
  selection.range.reset();
  workbench.close_details();
}

void CurrentRun::go_to_match(bool forward) {
  if (!player_) return;
  workbench.show_panel("events");
  if (forward) workbench.events.select_next_match(player_->view(), selection, context_.actions);
  else workbench.events.select_previous_match(player_->view(), selection, context_.actions);
}

// Zooms the visible range around the current time, or pans it by a fraction.
void CurrentRun::zoom_and_pan_time_range(double factor, double part) {
  if (!player_) return;
  const core::Time at = player_->view().at;
  Selection& s = selection;
  const double length = std::max(1000.0, static_cast<double>((s.to - s.from).count()));
  const double around = std::clamp(static_cast<double>((at - s.from).count()) / length, 0.0, 1.0);
  const double wanted = std::max(1000.0, length * factor);
  const double from = static_cast<double>(s.from.time_since_epoch().count()) +
                      around * (length - wanted) + part * length;
  s.from = core::kStart + core::Duration(static_cast<std::int64_t>(std::max(0.0, from)));
  s.to = s.from + core::Duration(static_cast<std::int64_t>(wanted));
  if (part != 0) s.follow = false;
}

void CurrentRun::fit_time_range() {
  workbench.topology.request_fit();
  selection.follow = false;
  selection.from = core::kStart;
  if (player_)
    selection.to = std::max(core::kStart + std::chrono::milliseconds(1), player_->view().end);
}

// Copies the user's commands as a script for `faultline run LAB --script`.
void CurrentRun::copy_commands() {
  if (!player_) return;
  try {
    const auto given = session::commands_of(player_->view().run);
    if (given.empty())
      return context_.actions.enqueue(ShowToast{"You have not given any command in this run yet."});
    if (context_.platform.copy) context_.platform.copy(session::to_script(given));
    context_.actions.enqueue(ShowToast{
        given.size() == 1 ? "Copied one command as a script."
                          : "Copied " + std::to_string(given.size()) + " commands as a script."});
  } catch (const std::exception& why) {
    context_.actions.enqueue(
        ShowToast{std::string("The commands cannot be read: ") + why.what(), true});
  }
}

// Saves the view so that the next start can continue from it.
void CurrentRun::save_view() {
  if (!player_ || path_.empty()) return;
  try {
    const RunView view = player_->view();
    library::LastView now{path_, view.lab.title, view.at, "", selection.filter};
    if (const auto* const node = view.run.node(selection.node)) now.node = node->name;
    context_.preferences.last = std::move(now);
  } catch (const record::BadRun&) {
    // The run is damaged at this point, so do not return to it.
  }
}

void CurrentRun::restore_view(const library::LastView& last) {
  context_.actions.enqueue(Seek{last.at});
  select_node(last.node);
  selection.filter = last.filter;
}

// Remembers the user's plots for the next time the lab is opened.
void CurrentRun::save_plot_layout() {
  if (!player_) return;
  const std::string& lab = player_->view().lab.name;
  const auto layout = workbench.plots.plot_spec_lines();
  if (layout.empty()) return void(context_.preferences.plots.erase(lab));
  if (auto& saved = context_.preferences.plots[lab]; saved != layout) saved = layout;
}

void CurrentRun::update_path() {
  const std::string recorded = player_ ? player_->session().config().path : "";
  const std::string path = !player_ || !recorded.empty() ? recorded
                           : player_->view().status.live ? ""
                                                         : loaded_path_;
  if (path == path_) return;
  path_ = path;
  app::set_crash_run_path(path);
}

}  // namespace window
