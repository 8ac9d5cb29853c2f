#include "app/window/panels/export_dialog.h"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/record/open_run.h"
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

// 0 if it cannot be read, which the export itself will report.
std::size_t events_in_file(const std::string& path) try {
  return record::read_run_summary(path).events;
} catch (const record::BadRun&) {
  return 0;
}

// Four that most people want, and on request all others.
std::vector<const exports::Format*> offered_formats(bool all) {
  std::vector formats{exports::find_format("csv"), exports::find_format("json"),
                      exports::find_format("html"), &kAnimationFormat};
  for (const exports::Format& format : exports::formats())
    if (all && std::ranges::count(formats, &format) == 0) formats.push_back(&format);
  return formats;
}

}  // namespace

void ExportDialog::open(Source source, std::function<void()> wake) {
  task_.reset();
  source_ = std::move(source);
  wake_ = std::move(wake);
  events_ = source_.run ? source_.run->size() : events_in_file(source_.path);
  open_ = true;
  range_ = Span::whole;
  chooser_.close();
  if (folder_.empty()) folder_ = library::documents_folder();
  name_ = library::export_file_name(source_.name, *format_);
  all_formats_ = std::ranges::count(offered_formats(false), format_) == 0;
  choose_format(*format_);
}

void ExportDialog::choose_format(const exports::Format& format) {
  name_ = replace_extension(name_, *std::exchange(format_, &format), format);
  if (format_ != &kAnimationFormat) return;
  if (source_.shown) range_ = Span::shown;
  if (source_.marked) range_ = Span::marked;
}

void ExportDialog::close() {
  task_.reset();
  source_ = {};
  open_ = false;
}

std::string ExportDialog::target_path() const {
  return library::expand_home(folder_) + "/" + name_;
}

exports::Range ExportDialog::chosen_range() const {
  const auto& chosen = range_ == Span::shown    ? source_.shown
                       : range_ == Span::marked ? source_.marked
                                                : std::nullopt;
  return chosen ? exports::Range{chosen->first, chosen->second} : exports::Range{};
}

void ExportDialog::begin(bool force) {
  library::ExportJobSpec job;
  job.run = source_.run;
  job.from_path = source_.path;
  job.to_path = target_path();
  job.force = force;
  job.format = format_;
  if (job.format->name == "plot") job.metric = metrics_;
  job.range = chosen_range();
  task_ = std::make_unique<ExportTask>(std::move(job), source_.step, wake_);
}

void ExportDialog::draw(ActionQueue& actions) {
  if (!open_) return;
  if (task_) task_->poll();
  // Its top stays in place as it grows, unless the screen is too low for that.
  const bool has_room = ImGui::GetIO().DisplaySize.y >= px(720);
  const Dialog dialog("export",
                      {.width = 600, .at = has_room ? 0.12f : 0.4f, .of = has_room ? 0 : 0.4f});
  fitted_text("Export " + source_.name, ImGui::GetContentRegionAvail().x, theme().text,
              ui().fonts.title);
  gap(6);
  if (task_) draw_result(actions);
  else if (chooser_.is_open()) chooser_.draw(folder_);
  else draw_form();
  // An active text field consumes the first Escape.
  if (open_ && key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput) close();
}

void ExportDialog::draw_formats() {
  muted_text("Format");
  const auto formats = offered_formats(all_formats_);
  const std::size_t common = offered_formats(false).size();
  const float left = ImGui::GetCursorPosX(), width = ImGui::GetContentRegionAvail().x;
  const std::size_t columns = width < px(540) ? 2 : 3;
  const auto option = [&](const exports::Format& format) {
    if (radio(format.title, format_ == &format)) choose_format(format);
  };
  for (std::size_t i = 0; i < common; ++i) {
    option(*formats[i]);
    ImGui::SameLine(0, px(columns == 2 ? 8 : 24));
  }
  if (flat_button("More", "Traces, metrics, diagrams and packet captures"))
    all_formats_ = !all_formats_;
  for (std::size_t i = common; i < formats.size(); ++i) {
    const auto column = static_cast<float>((i - common) % columns);
    if (column > 0)
      ImGui::SameLine(left + std::floor(width * column / static_cast<float>(columns)), 0);
    option(*formats[i]);
  }
  gap(2);
  paragraph(format_->help, theme().muted);
  if (format_->name == "plot")
    text_field("export metrics", metrics_, "Comma-separated metrics (default: the main ones)");
}

void ExportDialog::draw_ranges() {
  muted_text("Range");
  const auto option = [&](const std::string& text, Span which, bool enabled) {
    if (radio(text, range_ == which, enabled)) range_ = which;
  };
  option("The whole run", Span::whole, true);
  if (source_.shown)
    option("What the plots show: " + format_time_range(*source_.shown), Span::shown, true);
  if (source_.marked)
    option("The marked time span: " + format_time_range(*source_.marked), Span::marked, true);
  if (source_.shown && !source_.marked)
    option("The marked time span (Ctrl+drag over a plot)", Span::marked, false);
}

void ExportDialog::draw_form() {
  draw_formats();
  gap(6);
  draw_ranges();
  const std::size_t events = source_.run && range_ != Span::whole
                                 ? exports::count_events(*source_.run, chosen_range())
                                 : events_;
  if (const std::string notice = exports::size_notice(*format_, events); !notice.empty())
    paragraph(notice, theme().warn);
  gap(6);
  const bool bad_name = name_.empty() || name_.contains('/') || name_ == "." || name_ == "..";
  muted_text("Folder");
  text_field("export folder", folder_, "/home/you/Documents",
             ImGui::GetContentRegionAvail().x - px(89));
  ImGui::SameLine(0, px(8));
  if (button("Browse", {.width = px(80)})) chooser_.open(folder_);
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
  if (button("Save", go)) begin(false);
  ImGui::SameLine(0, px(8));
  if (button("Close")) close();
}

void ExportDialog::draw_result(ActionQueue& actions) {
  const std::optional<library::ExportResult>& done = task_->result();
  const std::string to = target_path();
  if (!done) {
    muted_text("Writing");
    fitted_text(to, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
    gap(12);
    progress_bar(task_->progress(), ImGui::GetContentRegionAvail().x);
    gap(16);
    // At the right, where no button appears when it is done.
    ImGui::SetCursorPosX(ImGui::GetCursorPosX() + ImGui::GetContentRegionAvail().x - px(80));
    if (button("Cancel", {.width = px(80)}, "No partial file is left behind.")) task_->cancel();
    return;
  }
  if (done->error.empty()) {
    const std::string what =
        format_ == &kAnimationFormat ? "Animation" : strings::format_count(done->events, "event");
    text(what + " written to", theme().good);
    gap(4);
    fitted_text(to, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
    if (!done->warning.empty()) {
      gap(8);
      paragraph(done->warning, theme().warn);
    }
    gap(16);
    if (button("Open", {.primary = true})) actions.enqueue(OpenExternally{to});
    ImGui::SameLine(0, px(8));
    if (button("Show folder")) actions.enqueue(OpenExternally{library::expand_home(folder_)});
    ImGui::SameLine(0, px(8));
    if (button("Copy path")) actions.enqueue(CopyText{to});
    ImGui::SameLine(0, px(8));
    if (button("Close")) close();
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
