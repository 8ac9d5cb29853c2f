// Asks for a design file to open or to compare with, or for the folder to export to.
#pragma once
#include "app/library/background_task.h"
#include "app/window/pages/design/design_frame.h"
#include "app/window/panels/folder_chooser.h"

namespace window {

class DesignFileDialog {
 public:
  enum class Purpose : std::uint8_t { open, compare, save };
  explicit DesignFileDialog(std::function<void()> wake) : wake_(std::move(wake)) {}

  void open(Purpose purpose);
  void draw(DesignFrame& frame);

 private:
  // Both return true when the dialog is done.
  bool draw_open(DesignFrame& frame);
  bool draw_export(DesignFrame& frame);
  void start_report(const DesignWork& work);
  void poll_report();
  void write(const std::string& title, const char* ending, const std::string& content);

  std::function<void()> wake_;
  // The HTML report repeats a run, which takes seconds. The result is its path.
  std::unique_ptr<library::BackgroundTask<std::string>> report_;
  Purpose purpose_{};
  bool opens_ = false;
  FolderChooser chooser_;
  std::string folder_, path_;  // The file that was typed, or written.
  std::string error_;
};

}  // namespace window
