// Chooses the space-time diagram's time range. Normally it is the range shared by all panels. If
// that is too dense and the user did not choose it, a close-up of the last decisive moment shows
// individual messages. Also handles restricting the diagram to a subject.
#include <algorithm>
#include <cmath>

#include "app/window/panels/space_time/space_time.h"
#include "app/window/shell/step_milestones.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

// Events per pixel: above the first, messages merge into a solid block; at the second, they are
// clear.
constexpr float kTooMuch = 5, kClear = 0.6f;
// During playback, older decisive moments are no longer of interest.
constexpr core::Duration kNews = std::chrono::seconds(2);
// The guide pauses the run within this time after a step is done.
constexpr core::Duration kJustDone = std::chrono::seconds(1);

// While the run is paused for a step's explanation: the last decisive thing that the step waited
// for, or else its end. What came before the step is not its subject.
std::optional<TurningPoint> explained_moment(const RunView& view) {
  const session::GuideStatus& guide = view.status.guide;
  if (!guide.step_done || guide.step >= guide.done_at.size() || view.playing || !view.live)
    return std::nullopt;
  const core::Time done = guide.done_at[guide.step].value_or(view.at);
  if (view.at - done > kJustDone) return std::nullopt;
  const auto cues = slow_motion_cues(view.lab, view.status, view.run, guide.began);
  if (cues.empty() || cues.back().at > view.at)
    return TurningPoint{done, "The step is done", true, core::kNobody};
  return TurningPoint{cues.back().at, cues.back().after, true, cues.back().node};
}

}  // namespace

void SpaceTimePanel::follow_subject(const RunView& view, Selection& selection) {
  if (!selection.only) return only_.reset();
  if (!only_ || only_->focus() != *selection.only || only_line_ != view.line.unique_id()) {
    // The same request may not exist in another branch.
    const std::size_t row = selection.only->row;
    const bool here =
        selection.only->what != requests::Focus::Kind::request ||
        (row < view.line.rows() && view.run.at(row).event.ref == selection.only->operation &&
         view.run.at(row).event.kind == record::EventKind::invoke);
    if (!here) {
      selection.only.reset();
      return only_.reset();
    }
    only_.emplace(view.line, *selection.only);
    only_line_ = view.line.unique_id();
    zoom_ = selection.only->what == requests::Focus::Kind::request ? ZoomMode::close
                                                                   : ZoomMode::automatic;
  }
  only_->scan_more_rows();
}

bool SpaceTimePanel::is_too_dense(const RunView& view, const TimeRange& stretch,
                                  float width) const {
  const std::size_t first = stretch.from <= core::kStart
                                ? 0
                                : view.line.first_row_after(stretch.from - core::Duration(1));
  const std::size_t last = view.line.first_row_after(stretch.to);
  std::size_t events = last - std::min(first, last);
  if (only_) {
    const auto& rows = only_->rows();
    const auto from = std::lower_bound(rows.begin(), rows.end(), first);
    events = static_cast<std::size_t>(std::lower_bound(from, rows.end(), last) - from);
  }
  return static_cast<float>(events) > width / ui().scale * kTooMuch;
}

// Centers on the selected event, the last decisive moment, or the current time.
std::optional<core::Time> SpaceTimePanel::center_time(const RunView& view,
                                                      const Selection& selection) {
  if (selection.row < view.line.rows()) {
    close_text_ = "the selected event";
    return view.run.at(selection.row).event.at;
  }
  if (const std::optional<TurningPoint> goal = explained_moment(view)) {
    close_moment_ = goal;
    close_text_ = goal->text;
    return goal->at;
  }
  decisive_.catch_up(view.line);
  const TurningPoint* const last = decisive_.latest_at(view.at);
  const bool news =
      !view.playing || !view.slowed.empty() || (last != nullptr && view.at - last->at < kNews);
  if (!news) return std::nullopt;
  close_text_ = last != nullptr ? last->text : "this moment";
  if (last != nullptr) close_moment_ = *last;
  return last != nullptr ? last->at : view.at;
}

TimeRange SpaceTimePanel::subject_time_range(const RunView& view) const {
  const auto& rows = only_->rows();
  const core::Time from = view.run.at(rows.front()).event.at,
                   to = view.run.at(rows.back()).event.at;
  const core::Duration edge = std::max((to - from) / 16, core::Duration(1000));
  return {std::max(core::kStart, from - edge), to + edge};
}

TimeRange SpaceTimePanel::choose_time_range(const RunView& view, Selection& selection,
                                            float width) {
  TimeRange shared{selection.from, selection.to};
  // It must not move during a drag.
  if (hold_ != DragMode::nothing) return close_text_.empty() ? shared : time_.shown;
  if (selection.follow) shared = scrolled_to_follow(shared, view.at);
  selection.from = shared.from;
  selection.to = shared.to;
  close_text_.clear();
  close_moment_.reset();
  if (zoom_ == ZoomMode::shared ||
      (zoom_ == ZoomMode::automatic && !(selection.follow && is_too_dense(view, shared, width))))
    return shared;
  if (only_ && only_->focus().what == requests::Focus::Kind::request && !only_->rows().empty()) {
    close_text_ = only_->focus().name;
    return subject_time_range(view);
  }
  // An event selected in the diagram is already in view.
  const bool in_sight = selection.row < view.line.rows() &&
                        view.run.at(selection.row).event.at >= time_.shown.from &&
                        view.run.at(selection.row).event.at <= time_.shown.to && was_close_;
  if (in_sight) {
    close_text_ = "the selected event";
    return time_.shown;
  }
  const auto center = center_time(view, selection);
  if (!center) return shared;
  const TimeRange close =
      close_up_range(view.line, *center, static_cast<std::size_t>(width / ui().scale * kClear));
  if (*center < view.end || view.playing) return close;
  // Nothing has followed this moment yet, so use the space for what led up to it.
  const core::Time from = std::max(core::kStart, *center - close.length() * 9 / 10);
  return {from, from + close.length()};
}

// A label in a rounded frame with a cross. Returns true when clicked.
bool SpaceTimePanel::draw_chip(const std::string& label, const std::string& tip, float& x, float y,
                               float right) const {
  const float icon = px(11), height = ImGui::GetFrameHeight() - px(4);
  ImFont* const font = ui().fonts.small;
  const std::string fits = ellipsize_to_width(
      label, std::max(px(40), std::min(px(300), right - x - px(30) - icon)), font);
  const ImVec2 least{x, std::floor(y + px(2))},
      greatest{x + text_size(fits, font).x + icon + px(26), least.y + height};
  ImGui::SetCursorScreenPos(least);
  const std::string id = "##chip" + label;
  const bool pressed = invisible_button(id.c_str(), {greatest.x - least.x, height});
  const bool hovered = ImGui::IsItemHovered();
  tooltip(tip);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(least, greatest, faded(theme().accent, hovered ? 0.3f : 0.16f), height / 2);
  draw_text(list, {least.x + px(10), least.y + (height - font->FontSize) / 2 - 1}, fits,
            theme().text, font);
  draw_icon(list, Icon::close, {greatest.x - px(9) - icon / 2, least.y + height / 2}, icon,
            hovered ? theme().text : theme().muted);
  add_test_probe("chip:" + label, least, greatest);
  x = greatest.x + px(10);
  return pressed;
}

// Shows chips when the range differs from the other panels' or a restriction applies. Returns the
// next free position.
float SpaceTimePanel::draw_range_chips(const RunView& view, Selection& selection, float x, float y,
                                       float right) {
  if (only_) {
    using What = requests::Focus::Kind;
    const requests::Focus& subject = only_->focus();
    const std::string text = (subject.what == What::request ? "only the request "
                              : subject.what == What::key   ? "only the key "
                                                            : "only ") +
                             subject.name;
    if (draw_chip(text, "Show everything again", x, y, right)) {
      selection.only.reset();
      zoom_ = ZoomMode::automatic;
    }
  }
  was_close_ = !close_text_.empty();
  if (was_close_) {
    std::string text = "close-up: " + close_text_;
    // The stage shows a later moment.
    if (view.at > time_.shown.to)
      text +=
          " \u00b7 " +
          strings::format_duration(view.at - (close_moment_ ? close_moment_->at : time_.shown.to)) +
          " ago";
    if (draw_chip(text, "Show the same time span as the plots", x, y, right))
      zoom_ = ZoomMode::shared;
  } else if (is_too_dense(view, time_.shown, time_.right - time_.left)) {
    ImGui::SetCursorScreenPos({x, y});
    if (button("Close-up", {}, "Show individual messages around the last decisive moment"))
      zoom_ = ZoomMode::close;
    x = ImGui::GetItemRectMax().x + px(14);
  }
  return x;
}

}  // namespace window
