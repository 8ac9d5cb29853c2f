#include "app/window/pages/canvas/capacity_card.h"

#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/overlay_card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kRow = 21, kHead = 34, kMarginBelow = 16;

std::string format_per_second(double rate) {
  return strings::format_count(rate < 100 ? std::round(rate * 10) / 10 : std::round(rate)) + "/s";
}

Color utilization_color(double part) {
  return part >= 1 ? theme().bad : part >= 0.7 ? theme().warn : theme().accent;
}

std::string format_load(const catalog::GroupLoad& load, bool own_pace) {
  if (load.asks)
    return own_pace           ? "wait for answers"
           : load.offered > 0 ? "ask " + format_per_second(load.offered)
                              : "off";
  if (load.capacity <= 0) return "capacity unknown";
  return (own_pace ? "max " : format_per_second(load.offered) + " of ") +
         format_per_second(load.capacity);
}

}  // namespace

std::string capacity_verdict(const world::System& system, const catalog::Capacity& estimate) {
  if (estimate.unknown && (!estimate.first || estimate.offered <= estimate.holds))
    return (estimate.first ? "At most " + format_per_second(estimate.holds) : "Unknown") +
           ". A review measures the limit of " + system.groups[*estimate.unknown].name;
  if (!estimate.first) return "Unknown: the settings impose no limit";
  const std::string& first = system.groups[*estimate.first].name;
  if (estimate.offered > estimate.holds)
    return "No, only " + format_per_second(estimate.holds) + ". Bottleneck: " + first;
  const std::string cold =
      estimate.holds_cold ? ", or " + format_per_second(*estimate.holds_cold) + " with cold caches"
                          : "";
  return "Up to " + format_per_second(estimate.holds) + cold + ". Bottleneck: " + first;
}

float CapacityCard::required_height(const world::System& system) const {
  const float whole = region_max().y - region_min().y;
  if (system.groups.empty() || whole < px(150)) return 0;
  const float rows = open_ ? px(kRow) * static_cast<float>(system.groups.size()) + px(16) : px(6);
  return std::min(px(kHead) + rows, std::max(px(kHead + 6), whole * 0.42f)) + px(kMarginBelow);
}

void CapacityCard::draw(const world::System& system, const catalog::Capacity& estimate,
                        const catalog::Capacity& measured) {
  const float covered = required_height(system);
  if (covered <= 0) return;
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = std::min(greatest.x - least.x - px(32), px(820));
  const OverlayCard plate("capacity", {least.x + px(16), greatest.y - covered},
                          {width, covered - px(kMarginBelow)});
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float room = ImGui::GetContentRegionAvail().x;
  if (invisible_button("head", {room, px(20)})) open_ = !open_;
  tooltip(open_ ? "Estimated from the settings. Queueing, retries and rate limits lower the real "
                  "limit. Click to collapse."
                : "Click to see each group.");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float title = text_size("Will it hold?", ui().fonts.strong).x;
  draw_text(list, at, "Will it hold?", theme().text, ui().fonts.strong);
  const bool over = estimate.first && estimate.offered > estimate.holds;
  std::string verdict = capacity_verdict(system, estimate);
  if (measured.first)
    verdict += ". Measured: " + format_per_second(measured.holds) + ", " +
               system.groups[*measured.first].name;
  add_test_probe("verdict:" + verdict, at, at);
  verdict = ellipsize_to_width(verdict, room - title - px(20));
  draw_text(list, {at.x + room, at.y}, verdict, over ? theme().bad : theme().muted, nullptr, 1);
  add_test_probe("capacity", at, {at.x + room, at.y + px(20)});
  if (open_) draw_rows(system, estimate, measured, room);
}

// Name, bar, estimate and measurement.
void CapacityCard::draw_rows(const world::System& system, const catalog::Capacity& estimate,
                             const catalog::Capacity& measured, float width) {
  const Fonts& f = ui().fonts;
  const float label_width = px(168), now = measured.groups.empty() || width < px(420) ? 0 : px(176),
              name = std::min(px(150), width * 0.28f);
  const float bar = width - name - label_width - now - px(24);
  for (std::size_t i = 0; i < system.groups.size() && i < estimate.groups.size(); ++i) {
    const catalog::GroupLoad& load = estimate.groups[i];
    const world::Group& group = system.groups[i];
    const ImVec2 at = ImGui::GetCursorScreenPos();
    ImGui::Dummy({width, px(kRow) - ImGui::GetStyle().ItemSpacing.y});
    ImDrawList& list = *ImGui::GetWindowDrawList();
    const std::string count = group.count > 1 ? " \u00d7" + std::to_string(group.count) : "";
    draw_text(list, at, ellipsize_to_width(group.name + count, name - px(8)), theme().text);
    if (const float y = at.y + px(9), left = at.x + name; bar > px(24)) {
      list.AddRectFilled({left, y - px(4)}, {left + bar, y + px(4)}, theme().raised, px(2));
      const double part = load.capacity > 0               ? load.offered / load.capacity
                          : load.asks && load.offered > 0 ? 0.999
                                                          : 0;
      const float filled = bar * static_cast<float>(std::min(1.0, part));
      const Color ink = load.asks ? theme().accent : utilization_color(part);
      if (filled > 1) list.AddRectFilled({left, y - px(4)}, {left + filled, y + px(4)}, ink, px(2));
    }
    const float left = at.x + name + std::max(0.0f, bar) + px(12);
    const std::string load_text = format_load(load, estimate.own_pace);
    const bool known = load.asks || load.capacity > 0;
    draw_text(list, {left, at.y + px(1)},
              ellipsize_to_width(load_text, at.x + width - now - left, f.small),
              known ? theme().muted : theme().faint, f.small);
    if (now <= 0 || measured.groups[i].offered < 0) continue;
    const catalog::GroupLoad& real = measured.groups[i];
    const std::string measured_text =
        "measured " + format_per_second(real.offered) +
        (real.capacity > 0 ? " of " + format_per_second(real.capacity) : "");
    draw_text(list, {at.x + width, at.y + px(1)}, ellipsize_to_width(measured_text, now, f.small),
              theme().text, f.small, 1);
  }
}

}  // namespace window
