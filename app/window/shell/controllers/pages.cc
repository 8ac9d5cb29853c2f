#include "app/window/shell/controllers/pages.h"

#include <filesystem>
#include <utility>

#include "app/crash_report.h"
#include "app/window/pages/design/design_page.h"
#include "app/window/pages/desk/desk.h"
#include "app/window/shell/top_bar.h"
#include "app/window/widgets/widgets.h"

namespace window {

Pages::Pages(const ShellContext& context, CurrentRun& run, LabList& labs,
             const ProgressTracker& progress)
    : design(std::make_unique<DesignPage>(
          context.platform.folders.data.empty() ? "" : context.platform.folders.data + "/designs",
          context.platform.wake, context.actions)),
      context_(context),
      run_(run),
      labs_(labs),
      progress_(progress),
      desk_(std::make_unique<TransactionDesk>()) {
  canvas.save = [this](const std::string& text, const SavedLab& before) {
    const std::string path = labs_.save_lab(text, before);
    labs_.reload();
    return path;
  };
  canvas.capacity.wake = context.platform.wake;
  connect_design_and_canvas();
}

Pages::~Pages() = default;

void Pages::load_saved_state() {
  const std::string& data = context_.platform.folders.data;
  if (data.empty()) return;
  crash_report_ = app::newest_crash_report(data + "/crashes", context_.preferences.report_seen);
  canvas.kept = DraftStore(data + "/drafts");
}

void Pages::poll() { design->work.poll(); }

bool Pages::busy() const {
  return compare_.busy() || runs_page_.busy() || (page_ == Page::labs && gallery.busy()) ||
         (page_ == Page::workbench &&
          (run_.workbench.checks.busy() || desk_->busy() || canvas.capacity.busy() ||
           (!editor_in_front() && run_.workbench.is_settling())));
}

bool Pages::is_reviewing() const { return page_ == Page::design && design->work.busy(); }

bool Pages::editor_in_front() const {
  return page_ == Page::workbench && (canvas.is_open() || desk_->is_open());
}

// Leaving the workbench pauses the world until the user returns and resumes it.
void Pages::go_to(Page page) {
  if (page != Page::workbench) {
    if (page_ == Page::workbench) run_.pause();
    context_.library.rescan_runs();
  }
  if (page == Page::design) take_over_canvas_edits();
  page_ = page;
}

void Pages::show_run() {
  evidence_.reset();
  canvas.close();
  desk_->close();
  go_to(Page::workbench);
}

void Pages::show_desk() {
  run_.pause();
  desk_->open();
  go_to(Page::workbench);
}

void Pages::show_new_system() {
  desk_->close();
  run_.pause();  // The new system is unrelated to the run.
  canvas.open();
  go_to(Page::workbench);
}

void Pages::edit_system() {
  desk_->close();
  if (!run_.player()) return;
  run_.player()->handle_action(GoLive{}, run_.selection, context_.actions);
  canvas.edit_running_system(run_.player()->view(), run_.selection.node, labs_.all());
  go_to(Page::workbench);
}

void Pages::edit_design() {
  try {
    canvas.edit_design(design->work.id(), design->work.text());
    desk_->close();
    context_.actions.enqueue(GoToPage{Page::workbench});
  } catch (const guide::BadLab& bad) {
    context_.actions.enqueue(ShowToast{std::string("It cannot be edited: ") + bad.what(), true});
  }
}

void Pages::show_sweep(const SweepFolder& sweep) {
  compare_.close();
  sweep_page_.open(sweep.study, sweep.folder);
  page_ = Page::runs;
}

constexpr const char* kNoOtherRun =
    "This lab has no other run yet. Try What if, or choose two runs under Runs.";

void Pages::compare_files(const std::vector<std::string>& paths) {
  std::vector<library::Comparison::RunSource> runs;
  for (const auto& path : paths) runs.push_back({path, context_.library.display_name(path)});
  show_comparison(std::move(runs), ComparePage::Align::start);
}

// With the run that a change of the system has replaced, with the branch that it came from, or else with the latest other run of its lab.
void Pages::compare_current_run() {
  if (!run_.player()) return;
  const RunView view = run_.player()->view();
  const auto source = [&](std::size_t branch) {
    const session::Session& session = run_.player()->session_of(branch);
    return library::Comparison::RunSource{session.config().path, view.branches[branch].name,
                                          session.shared_recording()};
  };
  const bool was_changed = run_.player()->replaced_session() != nullptr;
  if (view.branches.size() > 1 && !was_changed) {
    const std::size_t other =
        view.branch == 0 ? view.branches.size() - 1 : view.branches[view.branch].parent;
    return show_comparison({source(other), source(view.branch)}, ComparePage::Align::parting);
  }
  const auto previous = previous_run();
  if (!previous) return context_.actions.enqueue(ShowToast{kNoOtherRun});
  show_comparison(
      {*previous,
       {run_.path(), was_changed ? "after the change" : "this run", source(view.branch).recording}},
      ComparePage::Align::start);
}

std::optional<library::Comparison::RunSource> Pages::previous_run() const {
  using Source = library::Comparison::RunSource;
  if (const session::Session* const before = run_.player()->replaced_session())
    return Source{before->config().path, "before the change", before->shared_recording()};
  for (const library::RunEntry& run : context_.library.runs())
    if (run.lab == run_.player()->view().lab.name && run.path != run_.path() && run.trouble.empty())
      return Source{run.path, run.name};
  return std::nullopt;
}

void Pages::toggle_earlier_run(const std::string& path) {
  if (!run_.player())
    return context_.actions.enqueue(
        ShowToast{"Open a lab first. This run can then lie under its plots."});
  if (run_.player()->session().config().challenge)
    return context_.actions.enqueue(ShowToast{"An earlier run would give away this challenge."});
  if (!path.empty()) {
    run_.show_earlier_run({path, context_.library.display_name(path)});
    return go_to(Page::workbench);
  }
  if (run_.has_earlier_run()) return run_.hide_earlier_run();
  if (const auto previous = previous_run()) run_.show_earlier_run(*previous);
  else context_.actions.enqueue(ShowToast{kNoOtherRun});
}

void Pages::show_comparison(std::vector<library::Comparison::RunSource> runs,
                            ComparePage::Align alignment) {
  sweep_page_.close();
  compare_.open(std::move(runs), context_.platform.wake, &context_.closer, alignment);
  go_to(Page::runs);
}

const char* Pages::close_comparison_or_sweep() {
  if (page_ != Page::runs) return nullptr;
  if (compare_.is_open()) {
    compare_.close();
    return "comparison";
  }
  if (!sweep_page_.is_open()) return nullptr;
  sweep_page_.close();
  return "sweep";
}

void Pages::dismiss_crash_report() {
  context_.preferences.report_seen = std::filesystem::path(crash_report_).filename().string();
  crash_report_.clear();
}

void Pages::draw_top_bar() {
  const float width = ImGui::GetWindowWidth();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({0, px(kTopBarHeight) - 1}, {width, px(kTopBarHeight) - 1}, theme().line);
  draw_program_name();
  auto chosen = static_cast<std::size_t>(page_);
  const ImVec2 padding = ImGui::GetStyle().FramePadding;
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, {width < px(900) ? px(4) : padding.x, padding.y});
  if (segmented_control("places", {"Labs", "Workbench", "Design", "Runs"}, chosen))
    context_.actions.enqueue(GoToPage{static_cast<Page>(chosen)});
  ImGui::PopStyleVar();
  if (page_ == Page::workbench && desk_->is_open()) desk_->draw_header(context_.actions);
  else if (page_ == Page::workbench && canvas.is_open()) canvas.draw_header(context_.actions);
  else if (page_ == Page::workbench && run_.player())
    draw_playback_controls(run_.player()->view(), run_.selection, context_.actions);
  else if (page_ == Page::design) design->draw_header();
  draw_search_button(context_.actions);
  draw_help_and_preferences_buttons(context_.actions);
}

void Pages::draw_page(bool opening_file, float bottom_margin) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, page_ == Page::runs ? px(32, 24) : ImVec2(0, 0));
  ImGui::BeginChild("place", {0, -bottom_margin}, false,
                    ImGuiWindowFlags_AlwaysUseWindowPadding |
                        (page_ == Page::workbench ? ImGuiWindowFlags_NoScrollbar : 0));
  ImGui::PopStyleVar();
  switch (page_) {
    case Page::labs:
      gallery.draw(labs_.all(), context_.library.progress(), context_.library.runs(),
                   context_.actions, startup_notices(opening_file));
      break;
    case Page::design:
      design->draw();
      break;
    case Page::runs:
      if (compare_.is_open()) compare_.draw(context_.actions);
      else if (sweep_page_.is_open()) sweep_page_.draw(context_.actions);
      else
        runs_page_.draw(context_.library.runs(),
                        {context_.library.storage_error(), context_.library.job_status(),
                         context_.preferences.unnamed_limit, context_.platform.wake},
                        context_.actions);
      break;
    case Page::workbench:
      if (desk_->is_open()) desk_->draw();
      else if (canvas.is_open()) draw_canvas();
      else if (run_.player()) draw_workbench();
      else empty("No run is open. Choose a lab or open a run.");
      break;
  }
  ImGui::EndChild();
}

void Pages::draw_workbench() {
  draw_evidence_bar();
  const RunView view = run_.player()->view();
  run_.workbench.draw(view, progress_.for_lab(view.lab.name), context_.preferences, run_.selection,
                      context_.actions);
}

void Pages::draw_canvas() {
  const std::optional<RunView> view = run_.view();
  canvas.draw(labs_.all(), view ? &*view : nullptr, context_.actions);
}

// The gallery's offers from the previous session, shown while nothing else is open.
StartupNotices Pages::startup_notices(bool opening_file) const {
  std::error_code none;
  const bool on = !run_.player() && !opening_file && !context_.preferences.last.run.empty() &&
                  std::filesystem::exists(context_.preferences.last.run, none);
  return {on ? &context_.preferences.last : nullptr, crash_report_,
          canvas.kept.all().empty() ? "" : canvas.kept.all().front().title};
}

}  // namespace window
