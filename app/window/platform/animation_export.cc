#include "app/window/platform/animation_export.h"

#include <algorithm>
#include <chrono>

#include "app/window/panels/subject/subject_panel.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/topology.h"
#include "app/window/platform/gif.h"
#include "app/window/platform/headless_ui.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/exports/atomic_output.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr int kAnimationWidth = 1024, kAnimationHeight = 576, kAnimationRate = 20;
constexpr double kMinAnimationSeconds = 4, kMaxAnimationSeconds = 12;
constexpr int kLastFrameCentiseconds = 150;  // A pause shows where the loop ends.
constexpr float kCaptionHeight = 40;

// Makes another ImGui context current during its lifetime.
class ImGuiContextSwitch {
 public:
  explicit ImGuiContextSwitch(ImGuiContext* inner) { ImGui::SetCurrentContext(inner); }
  ~ImGuiContextSwitch() {
    ImGui::SetCurrentContext(outer_);
    if (outer_ui_ != nullptr) set_ui_context(*outer_ui_);
  }

 private:
  ImGuiContext* const outer_ = ImGui::GetCurrentContext();
  const UiContext* const outer_ui_ = outer_ != nullptr ? &ui() : nullptr;
};

double seconds_in(const exports::Range& range) {
  return std::chrono::duration<double>(range.to - range.from).count();
}

void begin_animation_region(const char* id, const Box& box) {
  ImGui::SetNextWindowPos(to_imvec(box.least));
  ImGui::SetNextWindowSize({box.width(), box.height()});
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, ImVec2(0, 0));
  ImGui::Begin(id, nullptr, ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoBackground);
  ImGui::PopStyleVar();
}

void draw_animation_caption(const RunView& view, double part) {
  ImDrawList& list = *ImGui::GetForegroundDrawList();
  const float top = kAnimationHeight - kCaptionHeight;
  list.AddRectFilled({0, top}, {kAnimationWidth, top + 2}, theme().line);
  list.AddRectFilled({0, top}, {static_cast<float>(kAnimationWidth * part), top + 2},
                     theme().accent);
  draw_text(list, {20, top + 13}, ellipsize_to_width(view.lab.title, 700, ui().fonts.strong),
            theme().text, ui().fonts.strong);
  draw_text(
      list, {kAnimationWidth - 20, top + 13},
      strings::format_general(view.speed, 2) + "\u00d7 speed   " + strings::format_time(view.at),
      theme().muted, ui().fonts.mono, 1);
}

}  // namespace

struct AnimationExport::Renderer {
  Renderer(const library::ExportJobSpec& job, const Theme& chosen)
      : out(job.to_path, {.replace = job.force, .inputs = {job.from_path}}),
        run(job.run),
        line(*job.run),
        colors(chosen) {
    screen.colors = &colors;
    ImGui::GetIO().ConfigFlags |= ImGuiConfigFlags_NoMouse;  // So the stage gives no hints for it.
  }
  Picture render(core::Time at, double speed, double part);

  exports::AtomicOutput out;
  session::Session run;
  timeline::Timeline line;
  Theme colors;
  HeadlessUi screen{kAnimationWidth, kAnimationHeight};
  ImGuiContext* const context = ImGui::GetCurrentContext();  // The one that `screen` has created.
  AnimatedStep step;
  Topology stage;
  SubjectPanel boards;
  GifEncoder encoder;
};

Picture AnimationExport::Renderer::render(core::Time at, double speed, double part) {
  session::Status status = run.status();
  status.guide = step.status;
  const timeline::ClusterSnapshot moment = line.snapshot_at(at);
  const std::vector<BranchInfo> branches(1);
  const std::vector<OverlaidRun> overlays;
  const RunView view{.lab = run.config().lab,
                     .run = run.recording(),
                     .line = line,
                     .status = status,
                     .moment = moment,
                     .at = at,
                     .end = line.end(),
                     .live = false,
                     .playing = true,
                     .speed = speed,
                     .branches = branches,
                     .overlays = overlays};
  const auto draw = [&] {
    Selection selection;
    ActionQueue ignored;
    Box room{{0, 0}, {kAnimationWidth, kAnimationHeight - kCaptionHeight}};
    boards.show(step.show.subjects, view);
    if (!boards.empty()) {
      begin_animation_region("boards", boards.take_room(view, room));
      boards.draw(view, selection);
      ImGui::End();
    }
    begin_animation_region("stage", room);
    stage.draw(view, selection, ignored);
    ImGui::End();
    draw_animation_caption(view, part);
  };
  if (part == 0) screen.draw_until_stable(draw);
  else screen.frame(draw, 1.0 / kAnimationRate);
  return rasterize(*ImGui::GetDrawData(), colors.sunken);
}

AnimationExport::AnimationExport(const library::ExportJobSpec& job, const Theme& colors,
                                 AnimatedStep step)
    : range_{std::max(job.range.from, core::kStart), std::min(job.range.to, job.run->end())} {
  if (range_.to <= range_.from)
    throw exports::UnsupportedExport("the range is empty: the run ends at " +
                                     strings::format_time(job.run->end()));
  frames_ += static_cast<int>(
      kAnimationRate * std::clamp(seconds_in(range_), kMinAnimationSeconds, kMaxAnimationSeconds));
  const ImGuiContextSwitch inside(nullptr);
  renderer_ = std::make_unique<Renderer>(job, colors);
  renderer_->stage.messages.types = step.show.messages;
  renderer_->step = std::move(step);
}

AnimationExport::~AnimationExport() {
  const ImGuiContextSwitch inside(renderer_->context);
  renderer_.reset();
}

bool AnimationExport::advance() {
  // A live run may keep growing, so it is read only as far as needed.
  timeline::Timeline& line = renderer_->line;
  if (line.end() <= range_.to && !line.catch_up(std::chrono::milliseconds(20))) return true;
  const ImGuiContextSwitch inside(renderer_->context);
  const int intervals = frames_ - 1;
  const Picture picture = renderer_->render(
      range_.from + (range_.to - range_.from) * frame_ / intervals,
      seconds_in(range_) * kAnimationRate / intervals, static_cast<double>(frame_) / intervals);
  if (renderer_->boards.is_reading()) return true;
  const bool is_last = ++frame_ == frames_;
  renderer_->out.write(renderer_->encoder.encode_frame(
      picture, is_last ? kLastFrameCentiseconds : 100 / kAnimationRate));
  if (!is_last) return true;
  renderer_->out.write(GifEncoder::kTrailer);
  renderer_->out.finish();
  return false;
}

}  // namespace window
