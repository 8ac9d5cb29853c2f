#include "app/window/panels/key_history.h"

#include <algorithm>
#include <set>
#include <utility>

#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

constexpr core::Duration kShown = std::chrono::seconds(10);
constexpr float kLane = 26;

}  // namespace

std::span<const requests::KeyAccess> KeyHistoryView::visible_accesses() const {
  const auto& accesses = history_->accesses();
  const auto before = [](const requests::KeyAccess& use, core::Time at) { return use.at < at; };
  const auto begin = std::lower_bound(accesses.begin(), accesses.end(), from_, before),
             end = std::lower_bound(begin, accesses.end(), to_ + core::Duration(1), before);
  return {begin, end};
}

float KeyHistoryView::x_of(core::Time at) const {
  const double whole = std::max(1.0, static_cast<double>((to_ - from_).count()));
  return left_ + wide_ * static_cast<float>(std::clamp(
                             static_cast<double>((at - from_).count()) / whole, 0.0, 1.0));
}

void KeyHistoryView::draw(const RunView& view, const std::string& key, Selection& selection) {
  if (line_ != view.line.unique_id() || !history_ || history_->key() != key) {
    history_.emplace(key);
    line_ = view.line.unique_id();
  }
  const bool whole = history_->scan_more_rows(view.run, view.line.rows());
  to_ = view.at;
  from_ = std::max(core::kStart, view.at - kShown);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  left_ = at.x + px(70);
  wide_ = std::max(px(60), width - px(90));
  ImGui::BeginChild("lanes", {width, ImGui::GetContentRegionAvail().y - px(26)});
  if (history_->replica_values().empty())
    muted_text(whole ? "No node has a copy of this key." : "Reading the run\u2026");
  copies_at_.clear();
  writes_at_.clear();
  hovered_ = timeline::kNone;
  const float top = ImGui::GetCursorScreenPos().y;
  for (const auto& [node, values] : history_->replica_values())
    draw_replica_lane(view, node, values, selection);
  std::set<core::NodeId> clients;
  for (const auto& use : visible_accesses()) clients.insert(use.client);
  for (const auto client : clients) draw_client_lane(view, client, selection);
  draw_write_to_replica_lines();
  draw_faults(view, top, ImGui::GetCursorScreenPos().y);
  ImGui::Dummy({1, px(16)});  // For their labels.
  ImGui::EndChild();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float y = ImGui::GetCursorScreenPos().y;
  const int stride = wide_ > px(440) ? 1 : wide_ > px(220) ? 2 : 4;
  for (int i = 0; i <= 4; i += stride)
    draw_text(list, {left_ + wide_ * static_cast<float>(i) / 4, y},
              strings::format_time(from_ + (to_ - from_) * i / 4), theme().faint,
              ui().fonts.small_mono,
              i == 0   ? 0
              : i == 4 ? 1
                       : 0.5f);
}

// `green · v2 by C1`
std::string KeyHistoryView::label_of(const RunView& view,
                                     const requests::ReplicaValue& replica_value) const {
  std::string origin;
  for (const std::size_t index : replica_value.writes) {
    const requests::KeyAccess& write = history_->accesses()[index];
    origin += (origin.empty() ? " \u00b7 v" : ", v") + std::to_string(write.version) + " by " +
              node_name(view.run, write.client);
  }
  return replica_value.value + origin;
}

// Lines from a write to the copies that took it: of all writes if they are few, else of the one
// under the mouse.
void KeyHistoryView::draw_write_to_replica_lines() const {
  constexpr std::size_t kFewWrites = 6;
  for (const auto& [write, to] : copies_at_) {
    const auto from = writes_at_.find(write);
    if (from == writes_at_.end() || (writes_at_.size() > kFewWrites && write != hovered_)) continue;
    ImGui::GetWindowDrawList()->AddLine(
        from->second, to, faded(theme().accent, write == hovered_ ? 1.0f : 0.5f), px(1.2f));
    add_test_probe("origin:v" + std::to_string(history_->accesses()[write].version), to, to);
  }
}

// A line across the lanes for each command and crash, as in the plots.
void KeyHistoryView::draw_faults(const RunView& view, float top, float bottom) const {
  float label_end = left_;
  for (const timeline::Mark& mark : view.line.marks()) {
    const bool fault =
        mark.kind == timeline::Mark::Kind::command || mark.kind == timeline::Mark::Kind::crash;
    if (!fault || mark.at < from_ || mark.at > to_) continue;
    const auto row = view.run.at(mark.row);
    const std::string text = mark.kind == timeline::Mark::Kind::crash
                                 ? node_name(view.run, row.event.node) + " crashed"
                                 : std::string(row.body.begin(), row.body.end());
    if (text.starts_with("send ")) continue;  // A client's operation: its lane shows it.
    const ImVec2 least{x_of(mark.at) - px(3), top}, greatest{x_of(mark.at) + px(3), bottom};
    ImGui::GetWindowDrawList()->AddLine({x_of(mark.at), top}, {x_of(mark.at), bottom},
                                        faded(theme().warn, 0.7f), px(1.2f));
    if (ImGui::IsWindowHovered() && ImGui::IsMouseHoveringRect(least, greatest))
      ImGui::SetTooltip("%s", text.c_str());
    if (const float room = std::min(px(220), left_ + wide_ - least.x);
        least.x >= label_end && room > px(60)) {
      const std::string fits = ellipsize_to_width(text, room, ui().fonts.small);
      draw_text(*ImGui::GetWindowDrawList(), {least.x, bottom}, fits, theme().warn,
                ui().fonts.small);
      label_end = least.x + text_size(fits, ui().fonts.small).x + px(12);
    }
    add_test_probe("fault:" + text, least, greatest);
  }
}

void KeyHistoryView::draw_replica_lane(const RunView& view, core::NodeId node,
                                       const std::vector<requests::ReplicaValue>& values,
                                       Selection& selection) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const std::string name = node_name(view.run, node);
  ImGui::Dummy({ImGui::GetContentRegionAvail().x, px(kLane)});
  draw_text(list, {at.x, at.y + px(5)}, name, t.text, ui().fonts.strong);
  // Committed values, from the last to the first, each until the next.
  core::Time until = to_;
  for (std::size_t i = values.size(); i-- > 0 && until >= from_;) {
    const auto& replica_value = values[i];
    if (replica_value.committed > to_) continue;
    // The label ends where a proposal covers the bar.
    const core::Time clear = i + 1 < values.size()
                                 ? std::clamp(values[i + 1].since, replica_value.committed,
                                              std::max(until, replica_value.committed))
                                 : until;
    if (!replica_value.value.empty())
      draw_value(view, name, replica_value, {replica_value.committed, until}, clear, at.y,
                 selection);
    until = replica_value.committed;
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto& replica_value = values[i];
    const core::Time end = std::min({replica_value.committed, replica_value.discarded,
                                     i + 1 < values.size() ? values[i + 1].since : to_, to_});
    if (replica_value.committed > replica_value.since && replica_value.since <= to_ && end >= from_)
      draw_proposal(view, name, replica_value, end, at.y, selection);
  }
  if (!tip_.empty()) tooltip(std::exchange(tip_, ""));
}

void KeyHistoryView::draw_value(const RunView& view, const std::string& node,
                                const requests::ReplicaValue& replica_value,
                                const TimeRange& interval, core::Time clear, float y,
                                Selection& selection) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 least{x_of(interval.from), y + px(2)},
      greatest{std::max(least.x + px(1), x_of(interval.to) - px(1)), y + px(kLane - 2)};
  // A value has the same color on every replica.
  const Color ink = t.series[std::hash<std::string>{}(replica_value.value) % (t.series.size() - 1)];
  list.AddRectFilled(least, greatest, faded(ink, 0.35f), px(3));
  list.AddRect(least, greatest, faded(ink, 0.8f), px(3));
  const float room = x_of(clear) - least.x - px(9);
  const std::string label = label_of(view, replica_value);
  for (const std::size_t write : replica_value.writes)
    copies_at_.emplace(write, ImVec2{least.x, greatest.y});
  if (room > px(14))
    draw_text(list, {least.x + px(5), y + px(5)}, ellipsize_to_width(label, room, ui().fonts.small),
              t.text, ui().fonts.small);
  if (ImGui::IsMouseHoveringRect(least, greatest)) {
    if (!replica_value.writes.empty()) hovered_ = replica_value.writes.back();
    tip_ = node + " had " + label + " from " + strings::format_time(interval.from) + " to " +
           strings::format_time(interval.to);
    if (ImGui::IsMouseClicked(0)) selection.row = replica_value.row;
  }
  add_test_probe("kept:" + node + ":" + label, least, greatest);
}

// Hollow, and in front of the committed value, which still counts and shows above it.
void KeyHistoryView::draw_proposal(const RunView& view, const std::string& node,
                                   const requests::ReplicaValue& replica_value, core::Time end,
                                   float y, Selection& selection) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 least{x_of(replica_value.since), y + px(7)}, greatest{x_of(end), y + px(kLane - 2)};
  const bool discarded = replica_value.discarded <= to_;
  if (greatest.x - least.x < px(3) && !discarded) return;
  const Color ink = discarded ? t.bad : t.warn;
  list.AddRectFilled(least, greatest, t.ground, px(3));
  list.AddRect(least, {std::max(greatest.x, least.x + px(2)), greatest.y}, ink, px(3));
  const std::string label =
      (discarded ? "never committed: " : "uncommitted: ") +
      (replica_value.value.empty() ? "deleted" : label_of(view, replica_value));
  if (const float room = greatest.x - least.x - px(8); room > px(30))
    draw_text(list, {least.x + px(5), y + px(8)}, ellipsize_to_width(label, room, ui().fonts.small),
              ink, ui().fonts.small);
  if (ImGui::IsMouseHoveringRect(least, greatest)) {
    tip_ = label + "\nwritten to the log of " + node + " at " +
           strings::format_time(replica_value.since);
    if (ImGui::IsMouseClicked(0)) selection.row = replica_value.row;
  }
  add_test_probe("proposed:" + node + ":" + label, least, greatest);
}

void KeyHistoryView::draw_client_lane(const RunView& view, core::NodeId client,
                                      Selection& selection) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::Dummy({ImGui::GetContentRegionAvail().x, px(kLane)});
  const std::string name = node_name(view.run, client);
  const float y = at.y + px(kLane) / 2;
  draw_text(list, {at.x, at.y + px(5)}, name, t.text, ui().fonts.strong);
  list.AddLine({left_, y}, {left_ + wide_, y}, t.line);
  const auto accesses = visible_accesses();
  // With many operations, label only the stale ones, and never overlap labels.
  const bool few = std::count_if(accesses.begin(), accesses.end(),
                                 [&](const auto& use) { return use.client == client; }) <= 12;
  const auto marker_x = [&](const requests::KeyAccess& use) {
    return x_of(use.end > to_ ? use.at : use.end);
  };
  // The width between a marker and the next one of this client.
  const auto room_after = [&](float x) {
    float room = px(160);
    for (const auto& other : accesses)
      if (other.client == client && marker_x(other) > x)
        room = std::min(room, marker_x(other) - x - px(12));
    return room;
  };
  float label_end = left_;
  for (const auto& use : accesses) {
    if (use.client != client) continue;
    const bool old = use.stale > core::Duration{}, read = use.function == core::Function::get;
    const ImVec2 middle{marker_x(use), y};
    const Color ink = old                                ? t.bad
                      : use.outcome != core::Outcome::ok ? t.faint
                      : read                             ? t.good
                                                         : t.accent;
    if (read) list.AddCircleFilled(middle, px(old ? 4.5f : 3.5f), ink, 12);
    else
      list.AddRectFilled({middle.x - px(3.5f), y - px(3.5f)}, {middle.x + px(3.5f), y + px(3.5f)},
                         ink, px(1));
    const auto index = static_cast<std::size_t>(&use - history_->accesses().data());
    if (!read) writes_at_[index] = middle;
    const std::string text =
        (read ? "read "
              : "v" + std::to_string(use.version) + ": " + core::text(use.function) + " ") +
        use.value + (old ? ", stale by " + strings::format_duration(use.stale) : "");
    const float room = old ? px(160) : few && !read ? room_after(middle.x) : 0;
    if (room >= px(24) && middle.x > label_end && middle.x + px(90) < left_ + wide_) {
      const std::string fits = ellipsize_to_width(text, room, ui().fonts.small);
      draw_text(list, {middle.x + px(7), at.y + px(5)}, fits, old ? t.bad : t.muted,
                ui().fonts.small);
      label_end = middle.x + px(16) + text_size(fits, ui().fonts.small).x;
    }
    const ImVec2 near{middle.x - px(5), y - px(8)}, far{middle.x + px(5), y + px(8)};
    if (ImGui::IsMouseHoveringRect(near, far)) {
      if (!read) hovered_ = index;
      tooltip(name + ": " + text + "\nrequested at " + strings::format_time(use.at));
      if (ImGui::IsMouseClicked(0)) selection.row = use.row;
    }
    if (old) add_test_probe("stale read:" + name + ":" + text, near, far);
  }
}

}  // namespace window
