#include "app/window/pages/design/file_dialog.h"

#include "app/library/atomic_file.h"
#include "app/library/design_text.h"
#include "app/library/export_job.h"
#include "app/library/run_folder.h"
#include "app/window/pages/canvas/draft.h"
#include "app/window/pages/design/figures.h"
#include "app/window/shell/keys.h"
#include "labs/output/review/writers.h"

namespace window {
namespace {

// It never replaces a file. Returns the path. Throws library::StorageError.
std::string write_new_file(const std::string& typed_folder, const std::string& title,
                           const char* ending, const std::string& content) {
  const std::string folder = library::expand_home(typed_folder);
  library::make_folder(folder);
  const std::string path = library::unused_path(folder, file_stem_of(title), ending);
  exports::write_file(path, content);
  return path;
}

}  // namespace

void DesignFileDialog::open(Purpose purpose) {
  purpose_ = purpose;
  opens_ = true;
  path_ = error_ = "";
  if (folder_.empty()) folder_ = library::documents_folder();
  chooser_ = {};
  if (purpose == Purpose::save) return;
  chooser_.file_ending = ".md";
  chooser_.open(folder_);
}

void DesignFileDialog::draw(DesignFrame& frame) {
  poll_report();
  if (std::exchange(opens_, false)) ImGui::OpenPopup("design file");
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  ImGui::SetNextWindowPos({screen.x / 2, screen.y * 0.14f}, 0, {0.5f, 0});
  ImGui::SetNextWindowSize({std::min(px(520), screen.x - px(24)), 0});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(24, 20));
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  const bool is_open = ImGui::BeginPopup("design file");
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  if (!is_open) return;
  const bool is_done = purpose_ == Purpose::save ? draw_export(frame) : draw_open(frame);
  if (!error_.empty()) paragraph(plain_sentence(error_), theme().bad);
  if (is_done || key_pressed(kEscape)) ImGui::CloseCurrentPopup();
  ImGui::EndPopup();
}

bool DesignFileDialog::draw_open(DesignFrame& frame) {
  text(purpose_ == Purpose::open ? "Open a design" : "Compare with a file", theme().text,
       ui().fonts.title);
  text_field("design path", path_, "Choose below, or type a path or a lab's name and press Enter");
  std::string chosen = key_pressed(kEnter) ? library::expand_home(path_) : "";
  chooser_.draw(chosen);
  if (chosen.empty()) return !chooser_.is_open();
  try {
    const std::string design = library::load_design_text(chosen);
    frame.later([design, purpose = purpose_](DesignWork& work) {
      if (purpose == Purpose::open) work.open_copy(design);
      else work.compare_with({library::design_title(design), design});
    });
    return true;
  } catch (const guide::BadLab& bad) {
    error_ = bad.what();
    return false;
  }
}

bool DesignFileDialog::draw_export(DesignFrame& frame) {
  text("Export", theme().text, ui().fonts.title);
  if (chooser_.is_open()) {
    chooser_.draw(folder_);
    return false;
  }
  text_field("export folder", folder_, "Folder", ImGui::GetContentRegionAvail().x - px(88));
  ImGui::SameLine(0, px(8));
  if (button("Browse", {.width = px(80)})) chooser_.open(folder_);
  const DesignWork& work = frame.work;
  const ButtonStyle report{.enabled =
                               !report_ && work.is_open() && work.review()->latest() != nullptr};
  reports::RunIndex runs;
  if (button("The design", {}, "A file for faultline review, also in CI"))
    write(work.title(), ".md", work.text());
  same_line_if_room(button_width("The report as HTML"));
  if (button("The report as HTML", report, "One page, with the run behind every figure"))
    start_report(work);
  same_line_if_room(button_width("The report as JSON"));
  if (button("The report as JSON", report))
    write(work.title(), ".json", reports::review_json(work.results(), runs));
  if (work.busy())
    paragraph("The review is still running: a report would be partial.", theme().warn);
  gap();
  if (report_) paragraph("Writing the report\u2026", theme().muted);
  if (!path_.empty()) {
    paragraph("Written to " + path_, theme().good);
    if (button("Open it")) frame.actions.enqueue(OpenExternally{path_});
    ImGui::SameLine(0, px(8));
  }
  return button("Close");
}

void DesignFileDialog::start_report(const DesignWork& work) {
  path_ = error_ = "";
  report_ = std::make_unique<library::BackgroundTask<std::string>>(
      [results = work.results(), folder = folder_, title = work.title()](library::Task&) {
        reports::RunIndex runs;
        return write_new_file(folder, title, ".html", reports::review_html(results, runs));
      },
      wake_);
}

void DesignFileDialog::poll_report() {
  if (!report_ || !report_->done()) return;
  if (report_->result() != nullptr) path_ = *report_->result();
  else error_ = report_->error();
  report_.reset();
}

void DesignFileDialog::write(const std::string& title, const char* ending,
                             const std::string& content) {
  path_ = error_ = "";
  try {
    path_ = write_new_file(folder_, title, ending, content);
  } catch (const library::StorageError& why) {
    error_ = why.what();
  }
}

}  // namespace window
