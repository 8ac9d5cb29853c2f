// Asks for an export's format and location, writes it in the background, and shows the resulting
// path.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "app/library/export_job.h"
#include "app/window/shell/view.h"
#include "imgui.h"

namespace window {

struct ExportDialog {
  struct Source {
    std::shared_ptr<const record::Recording> run;  // Null: open `path`.
    std::string path, name;
    // The visible and the marked range.
    std::optional<std::pair<core::Time, core::Time>> shown, marked;
  };
  // `wake` requests a frame.
  void open(Source source, std::function<void()> wake);
  void close();  // Cancels any work in progress.
  bool is_open() const { return open_; }
  bool busy() const { return task_ && !task_->done(); }
  void draw(ActionQueue& actions);

 private:
  void draw_form();
  void draw_result(ActionQueue& actions);
  void begin(bool force);
  std::string target_path() const;

  bool open_ = false;
  Source source_;
  std::function<void()> wake_;
  std::size_t format_ = 0, range_ = 0;
  std::string folder_, name_, metrics_;
  std::unique_ptr<library::BackgroundTask<library::ExportResult>> task_;
};

}  // namespace window
