#include "app/window/panels/folder_chooser.h"

#include <algorithm>
#include <filesystem>

#include "app/library/export_job.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/strings.h"

namespace window {

void FolderChooser::open(const std::string& folder) {
  std::error_code error;
  std::filesystem::path path =
      "/" / std::filesystem::absolute(library::expand_home(folder), error).lexically_normal();
  while (path.has_relative_path() && (!path.has_filename() || !is_directory(path, error)))
    path = path.parent_path();
  folder_ = path.string();
  subfolders_.clear();
  for (std::filesystem::directory_iterator it(path, error), end; it != end; it.increment(error)) {
    const std::string name = it->path().filename().string();
    std::error_code ignored;
    if (!name.starts_with('.') && it->is_directory(ignored)) subfolders_.push_back(name);
  }
  error_ = error ? "This folder cannot be read: " + error.message() + "." : "";
  std::ranges::sort(subfolders_, {},
                    [](const std::string& name) { return strings::to_lower(name); });
}

void FolderChooser::draw(std::string& chosen) {
  if (button("Up", {.enabled = folder_ != "/"})) open(folder_ + "/..");
  ImGui::SameLine(0, px(8));
  if (button("Home")) open("~");
  fitted_text(folder_, ImGui::GetContentRegionAvail().x, theme().text, ui().fonts.mono);
  ImGui::PushStyleColor(ImGuiCol_ChildBg, theme().sunken);
  // Each folder has its own scroll position.
  ImGui::BeginChild(ImGui::GetID(folder_.c_str()),
                    {0, std::min(px(240), ImGui::GetIO().DisplaySize.y / 3)}, false,
                    ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleColor();
  draw_subfolders();
  ImGui::EndChild();
  gap(6);
  if (button("Use this folder", {.primary = true})) chosen = std::exchange(folder_, "");
  ImGui::SameLine(0, px(8));
  if (button("Back")) close();
}

void FolderChooser::draw_subfolders() {
  if (subfolders_.empty()) return empty(error_.empty() ? "No subfolders." : error_.c_str());
  std::string entered;
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(subfolders_.size()));
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const std::string& name = subfolders_[i];
      const ImVec2 at = ImGui::GetCursorScreenPos();
      ImGui::PushID(i);
      if (ImGui::Selectable("##folder")) entered = name;
      ImGui::PopID();
      add_test_probe("folder:" + name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
      draw_text(*ImGui::GetWindowDrawList(), at,
                ellipsize_to_width(name + "/", ImGui::GetContentRegionAvail().x), theme().text);
    }
  if (!entered.empty()) open(folder_ + "/" + entered);
}

}  // namespace window
