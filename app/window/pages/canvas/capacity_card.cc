#include "app/window/pages/canvas/capacity_card.h"

#include <algorithm>
#include <cmath>

#include "app/library/design_text.h"
#include "app/window/pages/canvas/box_summaries.h"
#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/pages/design/figures.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/review/runs/stretch.h"
#include "labs/analysis/review/wording.h"
#include "labs/engine/world/groups/groups.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kRow = 21, kHead = 34, kMarginBelow = 16;

std::string group_load_text(const world::Group& group, const outcome::Outcome& run) {
  if (world::is_users(group)) {
    const outcome::Requests* const requests = run.requests_of(group.name);
    return requests == nullptr ? "off"
                               : review::wording::percent(1 - requests->failed_share()) + " served";
  }
  const review::Busiest busiest = review::busiest_in(run, group.name);
  return core::text(busiest.resource) + " " + strings::format_percent(busiest.utilization, 0) +
         " busy";
}

}  // namespace

void CapacityCard::try_design(const std::string& text) {
  task_.reset();
  if (text.empty()) return;
  const auto run = [text](library::Task& task) {
    return review::run_briefly(
        review::read_draft("canvas", library::with_default_requirements(text)),
        [&] { return !task.cancelled(); });
  };
  task_ = std::make_unique<library::BackgroundTask<review::ShortRun>>(run, wake);
}

const outcome::Outcome& CapacityCard::outcome() const {
  static const outcome::Outcome kNone;
  return task_ && task_->result() != nullptr ? task_->result()->outcome : kNone;
}

std::string CapacityCard::verdict(const world::System& system) const {
  if (!task_) return "It cannot run yet";
  if (!task_->done()) return "Running it\u2026";
  const review::ShortRun* const run = task_->result();
  if (run == nullptr) return task_->error();
  if (!run->problem.empty()) return "No. " + run->problem;
  return "It holds " + review::wording::rate(run->rate) +
         " in a short run. Busiest: " + review::busiest_of(system, run->outcome).group;
}

float CapacityCard::required_height(const world::System& system) const {
  const float whole = region_max().y - region_min().y;
  if (system.groups.empty() || whole < px(150)) return 0;
  const float rows = open_ ? px(kRow) * static_cast<float>(system.groups.size()) + px(16) : px(6);
  return std::min(px(kHead) + rows, std::max(px(kHead + 6), whole * 0.42f)) + px(kMarginBelow);
}

void CapacityCard::draw(const world::System& system) {
  const float covered = required_height(system);
  if (covered <= 0) return;
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = std::min(greatest.x - least.x - px(32), px(820));
  const OverlayCard plate("capacity", {least.x + px(16), greatest.y - covered},
                          {width, covered - px(kMarginBelow)});
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float room = ImGui::GetContentRegionAvail().x;
  if (invisible_button("head", {room, px(20)})) open_ = !open_;
  const std::string sentence = plain_sentence(verdict(system));
  tooltip(sentence + "\nA review runs longer, and finds the limit. Click to " +
          (open_ ? "collapse." : "see each group."));
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float title = text_size("Will it hold?", ui().fonts.strong).x;
  draw_text(list, at, "Will it hold?", theme().text, ui().fonts.strong);
  const bool fails = task_ && task_->result() != nullptr && !task_->result()->problem.empty();
  add_test_probe("verdict:" + sentence, at, at);
  draw_text(list, {at.x + room, at.y}, ellipsize_to_width(sentence, room - title - px(20)),
            fails ? theme().bad : theme().muted, nullptr, 1);
  add_test_probe("capacity", at, {at.x + room, at.y + px(20)});
  if (open_) draw_rows(system, room);
}

// For each group its name, and the fullest resource of its busiest node.
void CapacityCard::draw_rows(const world::System& system, float width) const {
  const outcome::Outcome& run = outcome();
  const float name = std::min(px(150), width * 0.28f), bar = std::max(0.0f, width - name - px(150));
  const std::array inks{theme().accent, theme().warn, theme().bad};
  for (const world::Group& group : system.groups) {
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::Dummy({width, px(kRow) - ImGui::GetStyle().ItemSpacing.y});
    ImDrawList& list = *ImGui::GetWindowDrawList();
    const std::string count = group.count > 1 ? " \u00d7" + std::to_string(group.count) : "";
    draw_text(list, at, ellipsize_to_width(group.name + count, name - px(8)), theme().text);
    if (const float y = at.y + px(9), left = at.x + name; bar > px(24) && !world::is_users(group)) {
      list.AddRectFilled({left, y - px(4)}, {left + bar, y + px(4)}, theme().raised, px(2));
      const double utilization = review::busiest_in(run, group.name).utilization;
      const float filled = bar * static_cast<float>(utilization);
      const Color ink = inks[static_cast<std::size_t>(health_at(utilization))];
      if (filled > 1) list.AddRectFilled({left, y - px(4)}, {left + filled, y + px(4)}, ink, px(2));
    }
    if (run.nodes.empty()) continue;
    const float left = at.x + name + bar + px(12);
    draw_text(
        list, {left, at.y + px(1)},
        ellipsize_to_width(group_load_text(group, run), at.x + width - left, ui().fonts.small),
        theme().muted, ui().fonts.small);
  }
}

}  // namespace window
