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
  entries_.clear();
  for (std::filesystem::directory_iterator it(path, error), end; it != end; it.increment(error)) {
    const std::string name = it->path().filename().string();
    std::error_code ignored;
    if (name.starts_with('.')) continue;
    if (it->is_directory(ignored)) entries_.push_back(name + "/");
    else if (!file_ending.empty() && name.ends_with(file_ending)) entries_.push_back(name);
  }
  error_ = error ? "This folder cannot be read: " + error.message() + "." : "";
  std::ranges::sort(entries_, {}, [](const std::string& name) { return strings::to_lower(name); });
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
  draw_entries(chosen);
  ImGui::EndChild();
  gap(6);
  if (file_ending.empty()) {
    if (button("Use this folder", {.primary = true})) chosen = std::exchange(folder_, "");
    ImGui::SameLine(0, px(8));
  }
  if (button("Back")) close();
}

void FolderChooser::draw_entries(std::string& chosen) {
  const std::string nothing =
      file_ending.empty() ? "No subfolders." : "No " + file_ending + " files.";
  if (entries_.empty()) return window::empty(error_.empty() ? nothing : error_);
  std::string entered;
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(entries_.size()));
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const std::string& name = entries_[i];
      const ImVec2 at = ImGui::GetCursorScreenPos();
      ImGui::PushID(i);
      if (ImGui::Selectable("##folder")) entered = name;
      ImGui::PopID();
      add_test_probe("folder:" + name.substr(0, name.find('/')), ImGui::GetItemRectMin(),
                     ImGui::GetItemRectMax());
      draw_text(*ImGui::GetWindowDrawList(), at,
                ellipsize_to_width(name, ImGui::GetContentRegionAvail().x), theme().text);
    }
  if (entered.ends_with('/')) open(folder_ + "/" + entered);
  else if (!entered.empty()) chosen = folder_ + "/" + entered;
}

}  // namespace window
