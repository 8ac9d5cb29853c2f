#include "app/window/shell/controllers/family_builds.h"

#include <algorithm>

#include "app/window/pages/design/design_page.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/reference/page.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/open_run_with_kinds.h"
#include "labs/engine/record/run_file.h"
#include "labs/text/strings.h"

namespace window {
namespace {

using BuildState = library::BuildStatus::State;

// The progress of several libraries together. It has failed if one of them has.
library::BuildStatus combined_status(const library::BackgroundBuilder& builder,
                                     const std::vector<std::string>& families) {
  library::BuildStatus total;
  for (const std::string& family : families) {
    const library::BuildStatus status = builder.status(family);
    if (status.state == BuildState::failed) return status;
    if (status.state == BuildState::built && !catalog::is_ready(family))
      return {.state = BuildState::failed, .error = catalog::why_not_ready(family)};
    if (status.state != BuildState::waiting) total.state = BuildState::building;
    total.percent += status.state == BuildState::built ? 100 : status.percent;
  }
  total.percent /= std::max(1, static_cast<int>(families.size()));
  return total;
}

std::string build_status_text(const library::BuildStatus& status) {
  if (status.state == BuildState::failed) return "The build failed";
  return status.state == BuildState::waiting ? "Waiting to be built"
                                             : "Building, " + std::to_string(status.percent) + " %";
}

// The first lines of the compiler's errors, and the closing sentence.
std::string build_error_excerpt(const std::string& error) {
  constexpr std::size_t kMaxLength = 400;
  const std::size_t last_line = error.rfind('\n');
  if (last_line == std::string::npos || last_line <= kMaxLength) return error;
  return error.substr(0, std::min(kMaxLength, error.rfind('\n', kMaxLength))) + "\n\u2026" +
         error.substr(last_line);
}

}  // namespace

FamilyBuilds::~FamilyBuilds() {
  if (builder_) catalog::set_builder({});
}

void FamilyBuilds::start() {
  if (context_.platform.build_command.empty()) return;
  builder_ = std::make_unique<library::BackgroundBuilder>(
      context_.platform.build_command, library::unbuilt_libraries(), context_.platform.wake);
  catalog::set_builder([this, window = std::this_thread::get_id()](const std::string& name) {
    const std::lock_guard lock(missed_mutex_);
    if (std::this_thread::get_id() != window && std::ranges::count(missed_, name) == 0)
      missed_.push_back(name);
    return builder_->prioritize(name);
  });
}

// Which families a fix or a suggestion needs shows only while it is tried. It is then tried again.
void FamilyBuilds::poll_missed_families() {
  std::unique_lock lock(missed_mutex_);
  if (missed_.empty()) return;
  const library::BuildStatus status = combined_status(*builder_, missed_);
  pages_.design->build_note =
      "This needs mechanisms that are not compiled yet: " + strings::join_list(missed_) + ". " +
      build_status_text(status) + ". " +
      (status.state == BuildState::failed ? build_error_excerpt(status.error)
                                          : "It goes on by itself when they are ready.");
  if (!std::ranges::all_of(missed_, catalog::is_ready)) return;
  missed_.clear();
  lock.unlock();
  pages_.design->build_note.clear();
  pages_.design->work.restart_tasks();
}

// A file that cannot be read needs none: opening it reports what is wrong.
std::vector<std::string> FamilyBuilds::kinds_needed_by(const WindowAction& action) const {
  std::vector<std::string> kinds, runs;
  if (const auto* const ask = std::get_if<OpenDialog>(&action)) {
    if (ask->dialog == "desk") return {"database", "users"};
    if (ask->dialog == "new" && builder_) return pages_.canvas.kept.kinds_needed_by_latest_draft();
  }
  if (const auto* const open = std::get_if<OpenReference>(&action))
    if (const reference::Page* const page = reference::find_page(open->page))
      return reference::kinds_needed_by(*page);
  if (const auto* const run = std::get_if<OpenRun>(&action)) runs = {run->path};
  if (const auto* const run = std::get_if<ExportRun>(&action)) runs = {run->path};
  if (const auto* const compared = std::get_if<CompareRuns>(&action)) runs = compared->paths;
  if (std::holds_alternative<ResumeLastRun>(action)) runs = {context_.preferences.last.run};
  try {
    if (const auto* const lab = std::get_if<OpenLab>(&action))
      return catalog::load_outline(lab->lab).kinds;
    for (const std::string& path : runs)
      if (kind_of_file(path) == FileKind::run)
        std::ranges::copy(catalog::kind_names(record::read_run_summary(path).header),
                          std::back_inserter(kinds));
  } catch (const std::exception&) {}
  return kinds;
}

// True if the action cannot run now. It then runs as soon as its families are built, unless the
// user opens something else.
bool FamilyBuilds::delay_until_built(const WindowAction& action) {
  if (catalog::all_families_ready()) return false;
  const std::vector<std::string> kinds = kinds_needed_by(action);
  if (kinds.empty()) return false;
  delayed_.reset();
  const std::vector<std::string> families = catalog::missing_families(kinds);
  if (builder_ && !families.empty()) {
    for (auto family = families.rbegin(); family != families.rend(); ++family)
      builder_->prioritize(*family);
    delayed_ = DelayedAction{action, families};
    return true;
  }
  try {
    for (const std::string& kind : kinds) catalog::require_kind(kind);
    return false;
  } catch (const catalog::LibraryNotReady& error) {
    context_.actions.enqueue(
        ShowToast{std::string("This cannot be opened: ") + error.what() + ".", true});
    return true;
  }
}

void FamilyBuilds::poll() {
  const bool delay_over = delayed_ && std::ranges::all_of(delayed_->families, catalog::is_ready);
  if (builder_ && (delay_over || builder_->built_count() != built_count_)) {
    built_count_ = builder_->built_count();
    catalog::load_new_families();
    labs_.reload();
    pages_.canvas.refresh_node_kinds();
  }
  if (delay_over) {
    std::visit([this](const auto& action) { context_.actions.enqueue(action); }, delayed_->action);
    delayed_.reset();
  }
  poll_missed_families();
  pages_.gallery.builds.clear();
  for (const auto& [lab, families] : labs_.unbuilt_families_by_lab()) {
    if (!builder_) {
      pages_.gallery.builds[lab] = {.text = "Not built"};
      continue;
    }
    const library::BuildStatus status = combined_status(*builder_, families);
    pages_.gallery.builds[lab] = {build_status_text(status), status.percent / 100.0,
                                  status.state == BuildState::failed};
  }
  pages_.canvas.missing_kinds_note =
      catalog::all_families_ready() ? ""
      : builder_ ? "More mechanisms are on the way. They appear here once they are built."
                 : "Some mechanisms are not built. Start Faultline with app/run.";
}

void FamilyBuilds::draw_wait_dialog() {
  if (!delayed_) return;
  const library::BuildStatus status = combined_status(*builder_, delayed_->families);
  const bool failed = status.state == BuildState::failed;
  const Dialog dialog("building", {.width = failed ? 660.0f : 420.0f, .in_front = false});
  text(build_status_text(status), failed ? theme().bad : theme().text, ui().fonts.strong);
  const std::string families = strings::join(delayed_->families, ", ");
  paragraph(
      "Faultline compiles each part once, which takes a minute or two. This opens by itself as "
      "soon as these are ready: " +
          families + ".",
      theme().muted);
  gap(10);
  if (failed) paragraph(build_error_excerpt(status.error), theme().text, ui().fonts.small);
  else progress_bar(status.percent / 100.0, ImGui::GetContentRegionAvail().x, theme().accent);
  gap(14);
  if (failed) {
    if (button("Try again"))
      for (const std::string& family : delayed_->families) builder_->retry(family);
    ImGui::SameLine(0, px(8));
  }
  if (button("Cancel", {}, "Does not open it. The build continues")) delayed_.reset();
}

}  // namespace window
