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
  const ButtonStyle report{.enabled = work.is_open() && work.review()->latest() != nullptr};
  reports::RunIndex runs;
  if (button("The design", {}, "A file for faultline review, also in CI"))
    write(work.title(), ".md", work.text());
  same_line_if_room(button_width("The report as HTML"));
  if (button("The report as HTML", report, "One page, with the run behind every figure"))
    write(work.title(), ".html", reports::review_html(work.results(), runs));
  same_line_if_room(button_width("The report as JSON"));
  if (button("The report as JSON", report))
    write(work.title(), ".json", reports::review_json(work.results(), runs));
  if (work.busy())
    paragraph("The review is still running: a report would be partial.", theme().warn);
  gap();
  if (!path_.empty()) {
    paragraph("Written to " + path_, theme().good);
    if (button("Open it")) frame.actions.enqueue(OpenExternally{path_});
    ImGui::SameLine(0, px(8));
  }
  return button("Close");
}

// It never replaces a file.
void DesignFileDialog::write(const std::string& title, const char* ending,
                             const std::string& content) {
  path_ = error_ = "";
  try {
    const std::string folder = library::expand_home(folder_);
    library::make_folder(folder);
    const std::string path = library::unused_path(folder, file_stem_of(title), ending);
    exports::write_file(path, content);
    path_ = path;
  } catch (const library::StorageError& why) {
    error_ = why.what();
  }
}

}  // namespace window
