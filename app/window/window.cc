#include "app/window/window.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <mutex>
#include <thread>

#include "app/crash_report.h"
#include "app/library/atomic_file.h"
#include "app/library/process.h"
#include "app/version.h"
#include "app/window/platform/native_window.h"
#include "app/window/platform/state_file.h"
#include "app/window/shell/shell.h"
#include "app/window/widgets/ui_context.h"

namespace window {
namespace {

// Faster is pointless, and without a display the driver would burn a core.
constexpr double kFrame = 1.0 / 60;
constexpr int kAfterTouch = 6;  // Frames ImGui needs after input to draw all changes.

// Lets other threads wake the window while it exists.
class WakeSignal {
 public:
  void attach(NativeWindow* host) {
    const std::lock_guard lock(mutex_);
    host_ = host;
  }
  void notify() {
    rung_ = true;
    const std::lock_guard lock(mutex_);
    if (host_ != nullptr) host_->wake();
  }
  bool consume() { return rung_.exchange(false); }

 private:
  std::mutex mutex_;
  NativeWindow* host_ = nullptr;
  std::atomic<bool> rung_{false};
};

class MainLoop {
 public:
  explicit MainLoop(const StartOptions& start)
      : shell_(make_platform()),
        host_(shell_.preferences.width, shell_.preferences.height, shell_.preferences.maximized,
              shell_.preferences.scale > 0 ? shell_.preferences.scale : 1),
        state_(start.state) {
    ui_.scale = shell_.preferences.scale > 0 ? shell_.preferences.scale : 1;
    ui_.fonts = host_.prebuilt_fonts();
    if (state_.enabled()) ui_.probes = &probes_;
    alarm_.attach(&host_);
    if (!start.theme.empty()) shell_.preferences.theme = start.theme;
    if (!start.open.empty()) open_file(start.open);
  }
  ~MainLoop() { alarm_.attach(nullptr); }

  int run() {
    double before = host_.seconds_since_open();
    int frames = kAfterTouch;
    while (!host_.should_close() && !shell_.should_quit()) {
      const double since = host_.seconds_since_open() - before;
      const bool types = ImGui::GetIO().WantTextInput;  // The text cursor blinks.
      host_.wait_for_events(frames > 0 || shell_.busy() ? kFrame - since
                            : types                     ? kBlink
                                                        : kNothingMoves);
      for (const auto& path : host_.take_dropped_files()) open_file(path);
      if (host_.touched || host_.input.has_pending() || shell_.busy() || alarm_.consume())
        frames = kAfterTouch;
      if (frames == 0 && types) frames = 1;
      if (frames == 0) continue;
      const double now = host_.seconds_since_open();
      if (now - before < kFrame)
        std::this_thread::sleep_for(std::chrono::duration<double>(kFrame - (now - before)));
      const double at = host_.seconds_since_open();
      render_frame(at - before);
      before = at;
      --frames;
    }
    shell_.preferences.maximized = host_.maximized();
    if (!host_.maximized()) host_.size(shell_.preferences.width, shell_.preferences.height);
    return 0;
  }

 private:
  static constexpr double kBlink = 0.4;
  static constexpr double kNothingMoves = 3600;  // Any event wakes the loop.

  Platform make_platform() {
    Platform out;
    out.wake = [this] { alarm_.notify(); };
    out.copy = [this](const std::string& text) { host_.copy_to_clipboard(text); };
    out.full_screen = [this](bool on) { host_.set_full_screen(on); };
    out.program = app::program_version();
    out.folders = library::standard_folders();
    out.build_command = library::build_command();
    out.open_externally = library::open_externally;
    return out;
  }

  void open_file(const std::string& path) {
    std::error_code ignored;
    const bool exists = std::filesystem::exists(path, ignored);  // Otherwise it is a lab's name.
    shell_.enqueue(exists ? UiAction(OpenRun{path}) : UiAction(OpenLab{path, {}, false, {}}));
  }

  void apply_preferences() {
    const float wanted = shell_.preferences.scale > 0
                             ? shell_.preferences.scale
                             : std::clamp(host_.content_scale(), 0.75f, 2.5f);
    const Theme& theme = shell_.current_theme();
    const bool other_size = wanted != ui_.scale;
    if (!other_size && ui_.theme == &theme && styled_) return;
    if (other_size) {
      ui_.scale = wanted;
      ui_.fonts = build_fonts(*ImGui::GetIO().Fonts, wanted);
      host_.rebuild_font_texture();
    }
    ui_.theme = &theme;
    set_style(theme, wanted);
    styled_ = true;
  }

  void render_frame(double seconds) {
    apply_preferences();
    ui_.clock = host_.seconds_since_open();
    set_ui_context(ui_);
    probes_.clear();
    host_.begin_frame(seconds);
    ImGui::NewFrame();
    shell_.draw(seconds);
    ImGui::Render();
    shell_.after_render();
    host_.end_frame(ui_.theme->ground);
    if (state_.enabled()) state_.write(shell_, probes_);
  }

  WakeSignal alarm_;
  Shell shell_;
  NativeWindow host_;
  UiContext ui_;
  bool styled_ = false;
  StateFile state_;
  std::vector<TestProbe> probes_;
};

// Without a data folder, no crash report is written.
void enable_crash_reports() {
  const std::string data = library::standard_folders().data;
  if (data.empty()) return;
  try {
    library::make_folder(data + "/crashes");
    app::install_crash_handler(data + "/crashes");
  } catch (const library::StorageError&) {}
}

}  // namespace

int run_window(const StartOptions& start) {
  enable_crash_reports();
  try {
    return MainLoop(start).run();
  } catch (const NoDisplayError& none) {
    std::fprintf(stderr,
                 "faultline: cannot open a window (%s); `faultline run LAB` works without one\n",
                 none.what());
    return 69;  // EX_UNAVAILABLE
  }
}

}  // namespace window
