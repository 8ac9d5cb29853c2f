#include "app/window/panels/export_dialog.h"

#include <cmath>
#include <filesystem>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// The extension follows the format, unless the user typed a different one.
std::string replace_extension(const std::string& name, const exports::Format& before,
                              const exports::Format& now) {
  if (!name.ends_with(before.ending)) return name;
  return name.substr(0, name.size() - before.ending.size()) + std::string(now.ending);
}

std::string format_time_range(const std::pair<core::Time, core::Time>& of) {
  return strings::format_time(of.first) + " to " + strings::format_time(of.second);
}

}  // namespace

void ExportDialog::open(Source source, std::function<void()> wake) {
  task_.reset();
  source_ = std::move(source);
  wake_ = std::move(wake);
  open_ = true;
  range_ = 0;
  folder_ = library::documents_folder();
  name_ = library::export_file_name(source_.name, exports::formats()[format_]);
}

void ExportDialog::close() {
  task_.reset();
  source_ = {};
  open_ = false;
}

std::string ExportDialog::target_path() const {
  return library::expand_home(folder_) + "/" + name_;
}

void ExportDialog::begin(bool force) {
  library::ExportJobSpec job;
  job.run = source_.run;
  job.from_path = source_.path;
  job.to_path = target_path();
  job.force = force;
  job.format = &exports::formats()[format_];
  if (job.format->name == "plot") job.metric = metrics_;
  const auto& chosen = range_ == 1 ? source_.shown : range_ == 2 ? source_.marked : std::nullopt;
  if (chosen) job.range = {chosen->first, chosen->second};
  task_ = std::make_unique<library::BackgroundTask<library::ExportResult>>(
      [job = std::move(job)](library::Task& task) { return library::run_export(job, task); },
      wake_);
}

void ExportDialog::draw(ActionQueue& actions) {
  if (!open_) return;
  // Slightly above center, and kept on the screen if it fits.
  const Dialog dialog("export", {.width = 520, .at = 0.4f, .of = 0.4f});
  fitted_text("Export " + source_.name, ImGui::GetContentRegionAvail().x, theme().text,
              ui().fonts.title);
  gap(6);
  if (task_) draw_result(actions);
  else draw_form();
  // An active text field consumes the first Escape.
  if (open_ && key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput) close();
}

void ExportDialog::draw_form() {
  muted_text("Format");
  const auto& formats = exports::formats();
  const std::size_t rows = (formats.size() + 1) / 2;
  const float left = ImGui::GetCursorPosX(),
              column = std::floor(ImGui::GetContentRegionAvail().x / 2);
  for (std::size_t row = 0; row < rows; ++row)
    for (const std::size_t i : {row, row + rows}) {
      if (i >= formats.size()) continue;
      if (i != row) ImGui::SameLine(left + column, 0);
      if (radio(formats[i].title, format_ == i) && format_ != i)
        name_ = replace_extension(name_, formats[std::exchange(format_, i)], formats[i]);
    }
  gap(2);
  paragraph(formats[format_].help, theme().muted);
  if (formats[format_].name == "plot")
    text_field("export metrics", metrics_, "Comma-separated metrics (default: the main ones)");
  gap(6);
  muted_text("Range");
  const auto option = [&](const std::string& text, std::size_t which, bool enabled) {
    if (radio(text, range_ == which, enabled)) range_ = which;
  };
  option("The whole run", 0, true);
  if (source_.shown) option("What the plots show: " + format_time_range(*source_.shown), 1, true);
  if (source_.marked)
    option("The marked time span: " + format_time_range(*source_.marked), 2, true);
  if (source_.shown && !source_.marked)
    option("The marked time span (Ctrl+drag over a plot)", 2, false);
  gap(6);
  const bool bad_name =
      name_.empty() || name_.find('/') != std::string::npos || name_ == "." || name_ == "..";
  muted_text("Folder");
  text_field("export folder", folder_, "/home/you/Documents");
  gap(6);
  muted_text("Name");
  text_field("export name", name_, "run.csv", 0, bad_name);
  if (bad_name)
    text(name_.empty() ? "Enter a name." : "A name cannot contain a slash. Set the folder above.",
         theme().bad, ui().fonts.small);
  gap(6);
  ButtonStyle go;
  go.primary = true;
  go.enabled = !bad_name && !folder_.empty();
  if (!go.enabled) go.primary = false;
  if (button("Export", go)) begin(false);
  ImGui::SameLine(0, px(8));
  if (button("Close")) close();
}

void ExportDialog::draw_result(ActionQueue& actions) {
  const library::ExportResult* const done = task_->result();
  const std::string to = target_path();
  if (!done) {
    muted_text("Writing");
    fitted_text(to, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
    gap(12);
    progress_bar(task_->progress(), ImGui::GetContentRegionAvail().x);
    gap(16);
    if (button("Cancel", {}, "No partial file is left behind.")) task_->cancel();
    return;
  }
  if (done->error.empty()) {
    text(strings::format_count(done->events, "event") + " written to", theme().good);
    gap(4);
    fitted_text(to, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
    if (!done->warning.empty()) {
      gap(8);
      paragraph(done->warning, theme().warn);
    }
    gap(16);
    ButtonStyle close_look;
    close_look.primary = true;
    const bool closed = button("Close", close_look);
    ImGui::SameLine(0, px(8));
    if (button("Copy path")) actions.enqueue(CopyText{to});
    if (closed) close();
    return;
  }
  paragraph(done->error, done->exists ? theme().warn : theme().bad);
  gap(14);
  ButtonStyle over;
  over.danger = true;
  if (done->exists) {
    if (button("Replace it", over, "Overwrites the existing file")) return begin(true);
    ImGui::SameLine(0, px(8));
  }
  if (button(done->exists ? "Choose another name" : "Back")) return task_.reset();
  ImGui::SameLine(0, px(8));
  if (button("Close")) close();
}

}  // namespace window
