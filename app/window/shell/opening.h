// Opens a file that the user named or dropped: a run, a lab, a theme or a sweep. Anything else is reported. Validating a large
// run takes a while, so it happens on a background thread and can be cancelled.
#pragma once
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <variant>

#include "labs/analysis/sweep/study.h"
#include "labs/engine/record/recording.h"

namespace window {

// A file's type, detected from its first bytes and its name.
enum class FileKind : std::uint8_t { run, lab, theme, sweep, other, none };  // sweep: the folder or a file in it.
FileKind kind_of_file(const std::string& path);

class Opening {
 public:
  struct Lab {
    std::string path;
  };  // To be opened by OpenLab.
  struct Colours {
    std::string path;
  };  // A theme file to switch to.
  struct Refused {
    std::string why;
  };  // In words.
  struct Sweep {
    std::shared_ptr<const sweep::Study> study;
    std::string folder;
  };
  using Run = std::shared_ptr<const record::Recording>;
  using Opened = std::variant<Run, Lab, Colours, Sweep, Refused>;

  // `on_change` is called on another thread when the result is ready.
  Opening(std::string path, std::function<void()> on_change);
  ~Opening();  // Cancels.
  Opening(const Opening&) = delete;
  Opening& operator=(const Opening&) = delete;

  const std::string& path() const { return path_; }
  void cancel() { cancelled_ = true; }
  // Returns the result once; empty while still reading.
  std::optional<Opened> take();
  // After half a second, draws a progress bar with a Cancel button in the current window.
  void draw(double seconds);

 private:
  Opened open() const;

  const std::string path_;
  std::function<void()> on_change_;
  std::atomic<bool> cancelled_{false};
  std::mutex mutex_;
  std::optional<Opened> opened_;
  double waited_ = 0;
  std::thread thread_;
};

}  // namespace window
