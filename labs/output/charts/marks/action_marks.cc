#include "labs/output/charts/marks/action_marks.h"

#include <algorithm>
#include <chrono>
#include <optional>

#include "labs/engine/timeline/overloads.h"
#include "labs/output/charts/marks/command_label.h"
#include "labs/output/charts/marks/fault_tracker.h"
#include "labs/output/charts/overloaded.h"
#include "labs/text/strings.h"

namespace charts {
namespace {

// In real time, the commands of one gesture are a few milliseconds apart.
constexpr core::Duration kOneInstant = std::chrono::milliseconds(20);
// A slider gives a command for each value on its way.
constexpr core::Duration kOneDrag = std::chrono::milliseconds(300);
constexpr std::size_t kLabelsPerAction = 3, kActionsPerTooltip = 8;

// The same for commands that differ only in an amount. Empty if the command has none, or ends
// something.
std::string adjusted_by(const world::Command& command, const std::string& text) {
  const std::string without_amount = text.substr(0, text.rfind(' '));
  if (text.ends_with(" off")) return "";
  return std::visit(
      Overloaded{[&](const world::SlowCommand&) { return without_amount; },
                 [&](const world::LoadCommand&) { return without_amount; },
                 [&](const world::LinkFaultCommand& c) {
                   return c.fault == world::LinkFault::clog ? "" : without_amount;
                 },
                 // Jumps add up, so the last one does not stand for all.
                 [&](const world::ClockCommand& c) {
                   return c.fault == world::ClockFault::jump ? "" : without_amount;
                 },
                 [&](const world::SetCommand&) { return text.substr(0, text.find('=')); },
                 [&](const world::NodeCommand&) {
                   const auto overload = timeline::parse_overload(text);
                   return overload ? overload->client : "";
                 },
                 [](const auto&) { return std::string(); }},
      command);
}

std::string and_more(const std::string& label, std::size_t more) {
  return more == 0 ? label : label + " and " + std::to_string(more) + " more";
}

// Where a label can begin: as nearly centered on `x` as its neighbors allow, and still above `x`.
std::optional<float> free_place(const std::vector<MarkLabel>& labels, float x, float width,
                                float gap, float left, float right) {
  for (const MarkLabel& other : labels) {
    if (other.text.empty()) continue;
    if (other.x <= x) left = std::max(left, other.right + gap);
    else right = std::min(right, other.left - gap);
  }
  if (right - left < width || x < left - gap / 2 || x > right + gap / 2) return std::nullopt;
  return std::max(left, std::min(x - width / 2, right - width));
}

}  // namespace

std::string Action::label() const {
  return and_more(strings::join(labels, " \u00b7 "), commands - labels.size());
}

void ActionLog::catch_up(const timeline::Timeline& line) {
  if (line.unique_id() != line_) {
    *this = {};
    line_ = line.unique_id();
  }
  for (; read_ < line.marks().size(); ++read_)
    if (line.marks()[read_].kind == timeline::Mark::Kind::command) add_command(line, read_);
}

void ActionLog::add_command(const timeline::Timeline& line, std::size_t index) {
  const timeline::Mark& mark = line.marks()[index];
  const record::Row row = line.recording().at(mark.row);
  const std::string text(row.body.begin(), row.body.end());
  std::string label = "An unknown command", adjusted;
  bool is_note = false;
  try {
    const world::Command command = world::parse_command(text);
    label = command_label(command, line, mark.row);
    adjusted = adjusted_by(command, text);
    is_note = std::holds_alternative<world::MarkCommand>(command);
  } catch (const world::BadCommand&) {  // From an untrusted file, or a later version.
  }
  const bool readjusts =
      !adjusted.empty() && adjusted == adjusted_ && mark.at - adjusted_at_ <= kOneDrag;
  adjusted_ = adjusted;
  adjusted_at_ = mark.at;
  if (actions_.empty() || (!readjusts && mark.at - actions_.back().at > kOneInstant)) {
    actions_.push_back({.at = mark.at, .labels = {}, .first = index});
    has_note_ = false;
  }
  Action& action = actions_.back();
  action.end = index + 1;
  if (has_note_ && !is_note) return;
  if (is_note && !std::exchange(has_note_, true)) {
    action.labels.clear();
    action.commands = 0;
  }
  if (readjusts) {
    if (action.commands == action.labels.size()) action.labels.back() = label;
    return;
  }
  ++action.commands;
  if (action.labels.size() < kLabelsPerAction) action.labels.push_back(label);
}

std::vector<ActionMark> place_marks(const std::vector<Action>& actions, const TimeAxis& time,
                                    float apart) {
  const auto first_from = [&](core::Time at) {
    return static_cast<std::size_t>(std::ranges::lower_bound(actions, at, {}, &Action::at) -
                                    actions.begin());
  };
  std::vector<ActionMark> marks;
  const std::size_t end = first_from(time.shown.to + core::Duration(1));
  for (std::size_t i = first_from(time.shown.from); i < end;) {
    const std::size_t next =
        std::clamp(first_from(actions[i].at + time.duration_of(apart)), i + 1, end);
    marks.push_back({time.x(actions[i].at), i, next - i});
    i = next;
  }
  return marks;
}

std::string mark_number(const ActionMark& mark) {
  return std::to_string(mark.first + 1) + (mark.count > 1 ? "+" : "");
}

std::string mark_tooltip(const timeline::Timeline& line, const std::vector<Action>& actions,
                         const ActionMark& mark) {
  std::vector<std::string> lines;
  for (std::size_t i = mark.first; i < mark.first + std::min(mark.count, kActionsPerTooltip); ++i) {
    const Action& action = actions[i];
    lines.push_back(std::to_string(i + 1) + "  " + action.label());
    lines.push_back(glyph_text(line, {.first = action.first, .count = action.end - action.first}));
  }
  if (mark.count > kActionsPerTooltip)
    lines.push_back("and " + std::to_string(mark.count - kActionsPerTooltip) + " more");
  return strings::join(lines, "\n");
}

std::vector<Area> paint_mark_numbers(Painter& p, const std::vector<ActionMark>& marks, float top) {
  std::vector<Area> places;
  for (const ActionMark& mark : marks) {
    const std::string number = mark_number(mark);
    const Vertex size = p.measure_text(number);
    const Area place{mark.x - size.x / 2, top, mark.x + size.x / 2, top + size.y};
    if (places.empty() || place.left > places.back().right)
      p.text({mark.x, top}, number, p.theme.warn, Font::small, 0.5f);
    places.push_back(place);
  }
  return places;
}

MarkLabel label_of(const std::vector<Action>& actions, const ActionMark& mark) {
  const Action& first = actions[mark.first];
  std::vector<std::string> all;
  std::size_t commands = 0;
  for (const Action& action : std::span(actions).subspan(mark.first, mark.count)) {
    if (mark.count <= kLabelsPerAction) all.push_back(action.label());
    commands += action.commands;
  }
  MarkLabel label{.x = mark.x, .texts = {and_more(first.labels.front(), commands - 1)}};
  if (commands > 1 && !all.empty())
    label.texts.insert(label.texts.begin(), strings::join(all, " \u00b7 "));
  return label;
}

void place_labels(const Painter& p, std::vector<MarkLabel>& labels, float left, float right) {
  const auto try_text = [&](MarkLabel& label, const std::string& text) {
    const float width = p.measure_text(text).x;
    const std::string before = std::exchange(label.text, "");
    const auto place = free_place(labels, label.x, width, p.px(12), left, right);
    label.text = place ? text : before;
    if (!place) return;
    label.left = *place;
    label.right = *place + width;
  };
  // Every label gets its short text before any gets its long one.
  for (MarkLabel& label : labels) try_text(label, label.texts.back());
  for (MarkLabel& label : labels)
    if (label.texts.size() > 1 && !label.text.empty()) try_text(label, label.texts.front());
}

}  // namespace charts
