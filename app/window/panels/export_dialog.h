// Asks for an export's format and location, writes it in the background, and offers to open it.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "app/window/panels/export_task.h"
#include "app/window/panels/folder_chooser.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct ExportDialog {
  struct Source {
    std::shared_ptr<const record::Recording> run;  // Null: open `path`.
    std::string path, name;
    // The visible and the marked range.
    std::optional<std::pair<core::Time, core::Time>> shown, marked;
    AnimatedStep step;
  };
  // `wake` requests a frame.
  void open(Source source, std::function<void()> wake);
  void close();  // Cancels any work in progress.
  bool is_open() const { return open_; }
  bool busy() const { return task_ && !task_->result(); }
  void draw(ActionQueue& actions);

 private:
  enum class Span : std::uint8_t { whole, shown, marked };

  void choose_format(const exports::Format& format);
  void draw_formats();
  void draw_ranges();
  exports::Range chosen_range() const;
  void draw_form();
  void draw_result(ActionQueue& actions);
  void begin(bool force);
  std::string target_path() const;

  bool open_ = false;
  Source source_;
  std::size_t events_ = 0;  // Of the whole run.
  std::function<void()> wake_;
  const exports::Format* format_ = &exports::formats().front();
  bool all_formats_ = false;
  Span range_{};
  FolderChooser chooser_;
  std::string folder_, name_, metrics_;
  std::unique_ptr<ExportTask> task_;
};

}  // namespace window
