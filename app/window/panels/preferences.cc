#include "app/window/panels/preferences.h"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <utility>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/theme_file.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
void PreferencesDialog::draw(library::Preferences& present, ActionQueue& actions) {
  if (!open) return void(filled_ = false);
  const Dialog dialog("preferences", {.width = 440, .at = 0.5f, .of = 0.5f});
  text("Preferences", theme().text, ui().fonts.title);
  gap(16);
  if (!sliding_) scale_ = ui().scale;
  const std::string shown = strings::format_percent(scale_, 0);
  bool released = false;
  sliding_ = slider("Scale", scale_, 0.75, 2.5, shown, false, released,
                    "UI scale. Shortcuts: Ctrl + and Ctrl -.") ||
             (sliding_ && !released);
  scale_ = std::round(scale_ * 20) / 20;
  if (released) actions.enqueue(SetScale{static_cast<float>(scale_)});
  gap(14);
  text("Theme");
  std::size_t chosen = is_theme_path(present.theme)       ? 3
                       : present.theme == "light"         ? 1
                       : present.theme == "high contrast" ? 2
                                                          : 0;
  if (segmented_control("theme", {"dark", "light", "high contrast"}, chosen))
    actions.enqueue(SetTheme{chosen == 1 ? "light" : chosen == 2 ? "high contrast" : "dark"});
  gap(6);
  if (!std::exchange(filled_, true)) file_ = chosen == 3 ? present.theme : "";
  const float use = text_size("Use").x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
  text_field("theme file", file_, "A theme file (.toml)",
             ImGui::GetContentRegionAvail().x - use - px(10));
  const bool entered = ImGui::IsItemDeactivatedAfterEdit() && key_pressed(kEnter, false);
  ImGui::SameLine(0, px(10));
  ButtonStyle how;
  how.enabled = !file_.empty();
  if ((button("Use", how,
              "A file with your own colors. For an example, see assets/themes/dusk.toml.") ||
       entered) &&
      !file_.empty())
    actions.enqueue(SetTheme{file_});
  gap(18);
  bool stops = present.stop_at_violation;
  if (check_box("Pause when a guarantee is broken", stops)) actions.enqueue(StopAtViolation{stops});
  gap(4);
  bool slows = present.slow_down;
  if (check_box("Slow down at decisive moments", slows,
                "Elections, failovers, opening breakers and broken guarantees"))
    actions.enqueue(SetSlowMotion{slows});
  gap(14);
  draw_disk_limits(present, actions);
  gap(20);
  if (button("Close")) open = false;
  // A press that grabs the slider or the field also counts as inside.
  const bool elsewhere = ImGui::IsMouseClicked(0) &&
                         !ImGui::IsWindowHovered(ImGuiHoveredFlags_AllowWhenBlockedByActiveItem);
  if (key_pressed(kEscape, false) || elsewhere) open = false;
}

void PreferencesDialog::draw_disk_limits(library::Preferences& present, ActionQueue& actions) {
  const std::vector<std::uint64_t> limits{0, 500'000'000, 2'000'000'000, 10'000'000'000};
  const std::vector<std::string> labels{"no limit", "500 MB", "2 GB", "10 GB"};
  const auto place_of = [&](std::uint64_t limit) {
    return static_cast<std::size_t>(std::find(limits.begin(), limits.end(), limit) -
                                    limits.begin());
  };
  text("Size limit of a run file");
  std::size_t limit = place_of(present.run_limit);
  if (segmented_control("run limit", labels, limit))
    actions.enqueue(SetRunFileSizeLimit{limits[limit]});
  tooltip(
      "Above this size, the oldest events are dropped. Commands, faults and events near bookmarks "
      "are kept.");
  gap(14);
  text("Size limit of all unnamed runs");
  std::size_t unnamed = place_of(present.unnamed_limit);
  if (segmented_control("unnamed limit", labels, unnamed)) present.unnamed_limit = limits[unnamed];
  tooltip(
      "Above this size, the oldest are deleted. Runs with a name, note, tag or bookmark are kept.");
}

}  // namespace window
