#include "app/window/shell/recording_indicator.h"

#include <algorithm>
#include <filesystem>

#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// "5 h", "40 min": seconds are not useful here.
std::string time_left_text(std::chrono::seconds left) {
  const auto minutes = left.count() / 60, days = minutes / 60 / 24;
  if (minutes < 1) return "< 1 min";
  if (minutes < 120) return std::to_string(minutes) + " min";
  if (days < 2) return std::to_string(minutes / 60) + " h";
  return days > 365 ? "> 1 year" : std::to_string(days) + " days";
}

std::string growth_text(const record::StoreStatus& file) {
  if (file.bytes_per_second <= 0) return "idle";
  const std::string rate = strings::format_bytes(file.bytes_per_second) + "/s \u00b7 ";
  return file.lasts ? rate + time_left_text(*file.lasts) + " left"
                    : rate + "max " + strings::format_bytes(static_cast<double>(file.limit));
}

std::string file_tooltip(const record::StoreStatus& file) {
  std::string text = "Recorded in " + std::filesystem::path(file.path).filename().string() + ". ";
  if (file.lasts)
    text += "At this rate the disk is full in " + time_left_text(*file.lasts) +
            "; recording pauses before that. ";
  if (file.limit > 0)
    text += "Above " + strings::format_bytes(static_cast<double>(file.limit)) +
            " the oldest events are dropped: see Preferences. ";
  return text + "If Faultline is killed, at most the last 0.2 s are lost.";
}

RecordingIndicator error_indicator(const record::StoreStatus& file) {
  const std::string unsaved = strings::format_count(static_cast<double>(file.unsaved)) + " events",
                    lost = strings::format_count(static_cast<double>(file.lost));
  RecordingIndicator sign{
      .label = "Not saved", .size = "", .detail = unsaved, .tip = "", .trouble = true};
  if (file.removed) {
    sign.tip =
        "The run file was deleted during recording. Export this run, or it will be lost when the "
        "window closes.";
    return sign;
  }
  sign.tip = (file.path.empty() ? "This run is too long for memory. "
                                : "Nothing has been saved since " +
                                      strings::format_time(file.stored_until) + ". ") +
             strings::capitalize(file.trouble) + ". ";
  if (file.lost > 0) {
    sign.label = "Losing events";
    sign.detail = lost + " lost";
    sign.tip +=
        "Memory is full, too: " + lost + " events are lost so far. Commands and faults are kept. ";
  } else {
    sign.tip += "Nothing is lost yet: the last " + unsaved + " are in memory. ";
  }
  sign.tip += "Free some disk space and recording will resume automatically.";
  return sign;
}

}  // namespace

RecordingIndicator recording_indicator(const session::Status& status) {
  const record::StoreStatus& file = status.file;
  if (!file.trouble.empty()) return error_indicator(file);
  if (!status.live) return {};
  if (file.path.empty())
    return {.label = "Not recorded",
            .size = "",
            .detail = "in memory only",
            .tip = "Export this run to keep it."};
  return {.label = "Recording",
          .size = strings::format_bytes(static_cast<double>(file.bytes)),
          .detail = growth_text(file),
          .tip = file_tooltip(file),
          .saved = true};
}

float recording_indicator_width(bool brief) {
  return brief ? px(20) : px(28) + text_size("Recording 00.0 MB").x;
}

void draw_recording_indicator(const RecordingIndicator& sign, bool brief) {
  const ImVec2 at = ImGui::GetCursorScreenPos(),
               size{recording_indicator_width(brief), ImGui::GetFrameHeight()};
  const ImVec2 end{at.x + size.x, at.y + size.y};
  ImGui::Dummy(size);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color ink = sign.trouble ? theme().warn : sign.saved ? theme().bad : theme().faint;
  add_test_probe("recording:" + sign.label, at, end);
  tooltip(strings::capitalize(sign.detail) + ". " + sign.tip);
  if (sign.trouble && !brief) list.AddRectFilled(at, end, faded(ink, 0.16f), px(5));
  list.AddCircleFilled({at.x + px(10), (at.y + end.y) / 2}, px(4), ink);
  if (!brief)
    draw_text(list, {at.x + px(20), at.y + ImGui::GetStyle().FramePadding.y},
              sign.label + " " + sign.size, sign.trouble ? ink : theme().muted);
}

}  // namespace window
