// Exports a stretch of a run as an animated picture of the stage. ImGui has one current context for
// all threads, so the caller drives it, one frame at a time, and may do so inside a frame of its own.
#pragma once
#include <memory>

#include "app/library/export_job.h"
#include "app/window/widgets/theme.h"
#include "labs/engine/session/session.h"

namespace window {

inline constexpr exports::Format kAnimationFormat{
    "gif", "Animation", ".gif",
    "The stage as a GIF of 4 to 12 seconds. A short range plays in slow motion. For slides and "
    "posts.",
    nullptr};

// The step of the lab whose messages and boards are drawn. By default: all messages, and no boards.
struct AnimatedStep {
  guide::Direction show;
  session::GuideStatus status;
};

class AnimationExport {
 public:
  // `job.run` must be open. This and advance() throw like exports::export_recording.
  AnimationExport(const library::ExportJobSpec& job, const Theme& colors, AnimatedStep step);
  ~AnimationExport();  // Removes an unfinished file.

  bool advance();  // Returns false when the file is complete.
  double progress() const { return static_cast<double>(frame_) / frames_; }
  int frames() const { return frames_; }

 private:
  struct Renderer;
  std::unique_ptr<Renderer> renderer_;
  exports::Range range_;
  int frame_ = 0, frames_ = 1;
};

}  // namespace window
