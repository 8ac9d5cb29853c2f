#include "app/window/panels/seed_analysis_dialog.h"

#include <algorithm>
#include <cmath>
#include <thread>

#include "app/window/platform/input_queue.h"
#include "app/window/shell/task_progress.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr std::size_t kSeedsAsked[] = {20, 100, 400};
const std::vector<std::string> kSeedsWords{"20 seeds", "100", "400"};
constexpr float kDrawingTall = 190;

unsigned core_count() { return std::max(1u, std::thread::hardware_concurrency()); }

// A framed full-width chart, with room for labels on the left and below.
struct Drawing {
  ImVec2 least, greatest;
  explicit Drawing(const char* id) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float width = ImGui::GetContentRegionAvail().x;
    invisible_button(id, {width, px(kDrawingTall)});
    least = {at.x + px(52), at.y + px(8)};
    greatest = {at.x + width - px(8), at.y + px(kDrawingTall) - px(22)};
    ImGui::GetWindowDrawList()->AddRectFilled(least, greatest, theme().sunken);
  }
  ImVec2 to_screen(double x, double y) const {
    return {least.x + static_cast<float>(x) * (greatest.x - least.x),
            greatest.y - static_cast<float>(y) * (greatest.y - least.y)};
  }
};

}  // namespace

void SeedAnalysisDialog::open(Source source, std::function<void()> wake) {
  close();
  source_ = std::move(source);
  wake_ = std::move(wake);
  open_ = true;
}

void SeedAnalysisDialog::close() {
  task_.reset();
  open_ = false;
  error_.clear();
  decided_.reset();
  source_ = {};
}

void SeedAnalysisDialog::poll_task() {
  if (!task_ || !task_->done()) return;
  if (task_->result() != nullptr) decided_ = std::move(*task_->result());
  else error_ = task_->error().empty() ? "Cancelled." : task_->error();
  task_.reset();
}

void SeedAnalysisDialog::start_bisect() {
  decided_.reset();
  error_.clear();
  elapsed_ = 0;
  const compare::BisectOptions ask{condition_, 20, kSeedsAsked[seeds_], core_count()};
  task_ = std::make_unique<library::BackgroundTask<compare::BisectResult>>(
      [run = source_.run, ask](library::Task& task) {
        return compare::bisect_run(replay::recipe_of(*run), ask, task.progress_callback());
      },
      wake_);
}

void SeedAnalysisDialog::draw(double seconds) {
  if (!open_) return;
  poll_task();
  // Anchored at the top, so it does not move when results arrive.
  const Dialog dialog("chance", {.width = 720, .at = 0.12f});
  fitted_text("How much of it was chance? " + source_.name, ImGui::GetContentRegionAvail().x,
              theme().text, ui().fonts.title);
  gap(10);
  draw_bisect(seconds);
  gap(10);
  const bool escape = key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput;
  if (button("Close", {}, "Esc") || escape) close();
}

bool SeedAnalysisDialog::draw_progress(double seconds) {
  if (task_) {
    elapsed_ += seconds;
    draw_task_progress(*task_, elapsed_);
    return false;
  }
  if (error_.empty()) return true;
  paragraph(error_, theme().warn);
  return false;
}

void SeedAnalysisDialog::draw_bisect(double seconds) {
  paragraph(
      "The run is continued from twenty points with other seeds, keeping its past and its "
      "commands. The share of seeds with the "
      "same outcome shows how far it was already decided.",
      theme().muted);
  gap(8);
  text_field("bad end", condition_, "violation, or a lab condition: ops failed > 10", px(300));
  ImGui::SameLine(0, px(12));
  segmented_control("seeds", kSeedsWords, seeds_);
  ImGui::SameLine(0, px(12));
  ButtonStyle how;
  how.primary = true;
  how.enabled = !task_ && !condition_.empty();
  if (button("Bisect", how)) start_bisect();
  gap(10);
  if (!draw_progress(seconds) || !decided_) return;
  draw_failure_probability_curve();
  paragraph(compare::format_bisect_result(*decided_), theme().text);
}

// The share over time, with its confidence interval and the 95 % line.
void SeedAnalysisDialog::draw_failure_probability_curve() const {
  const Drawing drawing("curve");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const double whole =
      std::max<double>(1, static_cast<double>((decided_->ended - core::kStart).count()));
  const auto part = [&](core::Time at) {
    return static_cast<double>((at - core::kStart).count()) / whole;
  };
  for (const double share : {0.0, 0.5, compare::kDecided, 1.0}) {
    const ImVec2 at = drawing.to_screen(0, share);
    list.AddLine(at, {drawing.greatest.x, at.y}, theme().line);
    if (share != compare::kDecided)
      draw_text(list, {at.x - px(8), at.y - px(7)}, strings::format_percent(share, 0),
                theme().muted, ui().fonts.small, 1);
  }
  const auto& fates = decided_->fates;
  for (std::size_t i = 1; i < fates.size(); ++i) {
    const auto &a = fates[i - 1], &b = fates[i];
    list.AddQuadFilled(drawing.to_screen(part(a.at), a.confidence_interval().high),
                       drawing.to_screen(part(b.at), b.confidence_interval().high),
                       drawing.to_screen(part(b.at), b.confidence_interval().low),
                       drawing.to_screen(part(a.at), a.confidence_interval().low),
                       faded(theme().accent, 0.25f));
    list.AddLine(drawing.to_screen(part(a.at), a.failure_rate()),
                 drawing.to_screen(part(b.at), b.failure_rate()), theme().accent, px(2));
  }
  if (decided_->since)
    list.AddLine(drawing.to_screen(part(*decided_->since), 0),
                 drawing.to_screen(part(*decided_->since), 1), theme().bad, px(1.5f));
  draw_text(list, {drawing.least.x, drawing.greatest.y + px(4)}, strings::format_time(core::kStart),
            theme().muted, ui().fonts.small);
  draw_text(list, {drawing.greatest.x, drawing.greatest.y + px(4)},
            strings::format_time(decided_->ended), theme().muted, ui().fonts.small, 1);
  const float near = (drawing.greatest.x - drawing.least.x) / static_cast<float>(2 * fates.size());
  for (const auto& fate : fates) {
    const ImVec2 at = drawing.to_screen(part(fate.at), fate.failure_rate());
    list.AddCircleFilled(at, px(3), theme().accent);
    add_test_probe("fate:" + std::to_string(fate.bad) + " of " + std::to_string(fate.seeds),
                   {at.x - px(3), at.y - px(3)}, {at.x + px(3), at.y + px(3)});
    if (ImGui::IsItemHovered() && std::abs(ImGui::GetIO().MousePos.x - at.x) <= near)
      ImGui::SetTooltip("%s: %llu of %llu have this outcome, %s (95 %% CI: %s to %s)",
                        strings::format_time(fate.at).c_str(),
                        static_cast<unsigned long long>(fate.bad),
                        static_cast<unsigned long long>(fate.seeds),
                        strings::format_percent(fate.failure_rate(), 0).c_str(),
                        strings::format_percent(fate.confidence_interval().low, 0).c_str(),
                        strings::format_percent(fate.confidence_interval().high, 0).c_str());
  }
}

}  // namespace window
