#include "app/window/panels/inspector/inspector.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "app/window/panels/events/event_menu.h"
#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/step.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

// One line: a name on the left, followed by a monospace value.
void draw_key_value(std::string_view name, std::string_view value, Color color = 0) {
  const float left = ImGui::GetCursorPosX();
  muted_text(name);
  ImGui::SameLine(left + px(96), 0);
  fitted_text(value, std::max(px(30), ImGui::GetContentRegionAvail().x), color, ui().fonts.mono);
}

bool is_stale_leader(const RunView& view, const record::NodeInfo& node,
                     const timeline::NodeSnapshot& now) {
  if (!is_leader_role(node.kind, view.run.name(now.spell.role))) return false;
  for (const auto& other : view.run.header().nodes) {
    if (view.line.first_peer(other.id) != view.line.first_peer(node.id) || other.id == node.id ||
        other.id - 1 >= view.moment.nodes.size())
      continue;
    const auto& spell = view.moment.nodes[other.id - 1].spell;
    if (spell.up && spell.role == now.spell.role && spell.epoch > now.spell.epoch) return true;
  }
  return false;
}

// One node raises it for all, as with the verdict on a canary.
void draw_latest_alert(const RunView& view, const std::string& group) {
  const auto& marks = view.line.marks();
  for (std::size_t i = marks.size(); i-- > 0;) {
    if (marks[i].kind != timeline::Mark::Kind::alert || marks[i].row >= view.moment.rows) continue;
    const auto alert = view.run.at(marks[i].row);
    const record::NodeInfo* const node = view.run.node(alert.event.node);
    if (node == nullptr || node->group != group) continue;
    gap(6);
    muted_text("Latest alert, at " + strings::format_time(alert.event.at));
    return draw_caption_line(std::string(alert.body.begin(), alert.body.end()), theme().warn);
  }
}

}  // namespace

void Inspector::draw(const RunView& view, Selection& selection, ActionQueue& actions,
                     const std::function<void()>& draw_settings) {
  if (line_ != view.line.unique_id()) {
    const auto unfolded = std::move(unfolded_);
    *this = {};
    line_ = view.line.unique_id();
    unfolded_ = unfolded;
  }
  const bool event = selection.row < view.line.rows();
  const bool link =
      view.run.node(selection.link_from) != nullptr && view.run.node(selection.link_to) != nullptr;
  const bool node =
      view.run.node(selection.node) != nullptr && selection.node - 1 < view.moment.nodes.size();
  if (!event && !link && !node)
    return empty("Nothing is selected. Click a node, a link or an event to see its details.");
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(8, 4));
  if (event) draw_event(view, selection, actions);
  if (event && (node || link)) gap(18);
  if (draw_settings && (node || link)) draw_settings();
  // The settings may have selected one of the node's connections instead.
  if (node && selection.node != core::kNobody) draw_node(view, selection, actions);
  else if (link) draw_link(view, selection, actions);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  if (ImGui::BeginPopup("field menu")) {
    const std::string value = timeline::unquoted(menu_field_.value);
    if (menu_item("Copy the value")) actions.enqueue(CopyText{value});
    if (menu_item("Copy name and value"))
      actions.enqueue(CopyText{menu_field_.name + "=" + menu_field_.value});
    const bool plain = !menu_field_.folds && !menu_field_.name.empty() &&
                       value.find_first_of(" ()\"/[]{}") == std::string::npos &&
                       menu_field_.depth == 0;
    if (plain && menu_item("Find events with " + menu_field_.name + "=" + value)) {
      selection.filter = menu_field_.name + "=" + value;
      actions.enqueue(ShowPanel{"events"});
    }
    ImGui::EndPopup();
  }
  ImGui::PopStyleVar(2);
}

void Inspector::draw_node(const RunView& view, Selection& selection, ActionQueue& actions) {
  const auto& info = *view.run.node(selection.node);
  const auto& now = view.moment.nodes[selection.node - 1];
  text(info.name, theme().text, ui().fonts.strong);
  ImGui::SameLine(0, px(10));
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() - px(2));
  const bool outdated = is_stale_leader(view, info, now);
  const std::string role = view.run.name(now.spell.role);
  if (!now.spell.up) chip("down", theme().bad);
  else if (now.spell.paused) chip("paused", theme().warn);
  else if (outdated) chip("past " + role, theme().warn);
  else
    chip(role.empty() ? "up" : role,
         is_leader_role(info.kind, role) ? theme().accent : theme().muted);
  std::string label =
      "for " + strings::format_duration(std::max(core::Duration{}, view.at - now.spell.since));
  if (now.spell.epoch > 0)
    label += " \u00b7 " + epoch_noun(info.kind) + " " + core::text(now.spell.epoch);
  fitted_text(label, ImGui::GetContentRegionAvail().x, theme().muted);
  add_test_probe("inspected:" + info.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  draw_latest_alert(view, info.group);
  if (now.spell.up) {
    gap(8);
    search_.draw(view, info, actions);
    draw_node_insides(view, info, now);
  }
  draw_node_faults(view, now);
  // Do not report the crash of a node that is running again.
  const bool outlived = now.spell.up && now.said < view.line.rows() &&
                        view.run.at(now.said).event.kind == record::EventKind::crash;
  if (now.said < view.line.rows() && !outlived) {
    gap(10);
    draw_event_line(view, "last log", now.said, selection, actions);
  }
  gap(14);
  draw_state_fields(view, now, selection, actions);
  if (now.spell.up) draw_part_fields(view, selection, actions);
}

void Inspector::draw_node_insides(const RunView& view, const record::NodeInfo& info,
                                  const timeline::NodeSnapshot& now) {
  const bool leading = is_leader_role(info.kind, view.run.name(now.spell.role));
  draw_insides(view, {{info.name, insides_.picture(view, info), leading, now.around.skew}});
  draw_parts(view, {{info.name, &insides_.parts(view, info)}}, part_);
}

void Inspector::draw_node_faults(const RunView& view, const timeline::NodeSnapshot& now) {
  const auto& around = now.around;
  const bool wrong = around.skew != core::Duration{} || around.drift_ppm != 0 ||
                     around.slow != core::Duration{} || around.cpu_divisor != 1 ||
                     !around.disk.empty() || !around.lie.empty();
  if (wrong) gap(10);
  if (around.skew != core::Duration{})
    draw_key_value("clock",
                   (around.skew > core::Duration{} ? "+" : "\u2212") +
                       strings::format_duration(core::Duration(std::abs(around.skew.count()))),
                   theme().warn);
  if (around.drift_ppm != 0)
    draw_key_value("drift",
                   (around.drift_ppm > 0 ? "+" : "") +
                       core::text(static_cast<double>(around.drift_ppm) / 10'000) + " %",
                   theme().warn);
  if (around.slow != core::Duration{})
    draw_key_value("slow", strings::format_duration(around.slow) + " per step", theme().warn);
  if (around.cpu_divisor != 1)
    draw_key_value("CPU left", "1/" + strings::format_count(around.cpu_divisor), theme().warn);
  if (!around.disk.empty()) draw_key_value("disk", around.disk, theme().warn);
  if (!around.lie.empty()) draw_key_value("lies", around.lie, theme().warn);
  if (now.rings.empty() || !now.spell.up) return;
  gap(12);
  section_heading("timers");
  // For a node with many parts, show only the next timers; the rest would push everything else out
  // of view.
  constexpr std::size_t kMax = 8;
  for (const auto& ring : std::span(now.rings).first(std::min(kMax, now.rings.size()))) {
    const float left = ImGui::GetCursorPosX(), width = ImGui::GetContentRegionAvail().x;
    const core::Duration rest = std::max(core::Duration{}, ring.due - view.at),
                         total = std::max(core::Duration(1), ring.due - ring.set);
    // A large key is an internal ID, and means nothing to a reader.
    const std::string name =
        strings::replace_all(view.run.name(ring.timer), "_", " ") +
        (ring.key != 0 && ring.key < 10'000 ? " " + std::to_string(ring.key) : "");
    fitted_text(name, px(110), theme().muted);
    ImGui::SameLine(left + px(118), 0);
    const float y = ImGui::GetCursorPosY();
    ImGui::SetCursorPosY(y + px(6));
    progress_bar(static_cast<double>(rest.count()) / static_cast<double>(total.count()),
                 std::max(px(20), width - px(118) - px(80)));
    tooltip("Fires at " + strings::format_exact_time(ring.due) + ", set for " +
            strings::format_duration(total));
    ImGui::SameLine(0, px(8));
    ImGui::SetCursorPosY(y);
    text(strings::format_duration(rest), theme().text, ui().fonts.mono);
    add_test_probe("timer:" + name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  }
  if (now.rings.size() > kMax)
    text("and " + std::to_string(now.rings.size() - kMax) + " more", theme().faint,
         ui().fonts.small);
}

void Inspector::draw_state_fields(const RunView& view, const timeline::NodeSnapshot& now,
                                  Selection& selection, ActionQueue& actions) {
  if (now.spell.shown == timeline::kNone)
    return muted_text(now.spell.up ? "Nothing to show yet."
                                   : "This node is down. All state that was not on disk is lost.");
  if (of_ != selection.node || shown_ != now.spell.shown ||
      (after_ == timeline::kNone && rows_ != view.line.rows())) {
    const bool same = of_ == selection.node && shown_ == now.spell.shown;
    of_ = selection.node;
    shown_ = now.spell.shown;
    rows_ = view.line.rows();
    after_ = next_state_row(view.run, of_, shown_, rows_);
    if (!same) {
      before_ = previous_state_row(view.run, of_, shown_);
      const auto row = view.run.at(shown_);
      tree_ = timeline::parse_text_tree(catalog::body_text(view.run, row.event, row.body));
      tree_before_ = {};
      if (before_ != timeline::kNone) {
        const auto was = view.run.at(before_);
        tree_before_ = timeline::parse_text_tree(catalog::body_text(view.run, was.event, was.body));
      }
    }
  }
  const core::Time since = view.run.at(shown_).event.at;
  section_heading("state");
  ImGui::SameLine(std::max(px(120), ImGui::GetContentRegionMax().x - px(64)), 0);
  const float y = ImGui::GetCursorPosY();
  ImGui::SetCursorPosY(y - px(6));
  const bool back = before_ != timeline::kNone, forth = after_ != timeline::kNone;
  ButtonStyle look_back, look_forth;
  look_back.enabled = back;
  look_forth.enabled = forth;
  if (icon_button(Icon::step_back, "Previous change", look_back,
                  back
                      ? "Previous change, at " + strings::format_time(view.run.at(before_).event.at)
                      : "No earlier change recorded"))
    actions.enqueue(Seek{view.run.at(before_).event.at});
  ImGui::SameLine(0, px(2));
  if (icon_button(Icon::step_forward, "Next change", look_forth,
                  forth ? "Next change, at " + strings::format_time(view.run.at(after_).event.at)
                        : "No later change recorded"))
    actions.enqueue(Seek{view.run.at(after_).event.at});
  const std::string label = "since " + strings::format_exact_time(since);
  text(label, theme().faint, ui().fonts.small);
  gap(6);
  draw_fields(field_rows(tree_, before_ == timeline::kNone ? nullptr : &tree_before_, unfolded_),
              selection, actions);
}

// Lists a node's parts with their names, roles and state.
void Inspector::draw_part_fields(const RunView& view, Selection& selection, ActionQueue& actions) {
  const auto rows = view.line.part_state_rows(selection.node, view.moment.rows);
  if (rows.empty()) return;
  if (rows != parts_) {
    parts_ = rows;
    parts_tree_ = {};
    parts_tree_.shape = timeline::TextTree::Shape::list;
    for (const std::size_t row : rows) {
      const auto at = view.run.at(row);
      const std::string name = view.run.name(at.event.type);
      auto& part = parts_tree_.parts.emplace_back(
          timeline::parse_text_tree(catalog::body_text(view.run, at.event, at.body)));
      part.name = name.substr(0, name.rfind(core::kInside));
    }
  }
  gap(14);
  section_heading(strings::format_integer(rows.size(), "part"));
  gap(6);
  auto fields = field_rows(parts_tree_, nullptr, unfolded_, 1000);
  std::size_t part = 0;
  for (FieldRow& field : fields) {
    if (field.depth != 0) continue;
    const auto event = view.run.at(rows[part++]).event;
    const std::string name = view.run.name(event.type),
                      role = name.substr(name.rfind(core::kInside) + core::kInside.size());
    field.value = role + (field.value.empty() ? "" : "   " + field.value);
  }
  draw_fields(fields, selection, actions);
}

void Inspector::draw_fields(const std::vector<FieldRow>& rows, Selection& selection,
                            ActionQueue& actions) {
  float names = px(40);
  for (const FieldRow& row : rows)
    names = std::max(names, text_size(row.name).x + px(14) * static_cast<float>(row.depth));
  names = std::min(names, ImGui::GetContentRegionAvail().x * 0.45f) + px(30);
  for (const FieldRow& row : rows) draw_field(row, names, selection, actions);
}

void Inspector::draw_field(const FieldRow& row, float names, Selection&, ActionQueue&) {
  const Theme& t = theme();
  ImFont* const mono = ui().fonts.mono;
  const float width = ImGui::GetContentRegionAvail().x, height = ui().fonts.body->FontSize + px(6);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const std::string id = "##field" + row.path;
  const bool pressed = invisible_button(id.c_str(), {width, height});
  const bool hovered = ImGui::IsItemHovered();
  if (pressed && row.folds) {
    if (row.open) unfolded_.erase(row.path);
    else unfolded_.insert(row.path);
  }
  if (ImGui::IsItemClicked(1)) {
    menu_field_ = row;
    ImGui::OpenPopup("field menu");
  }
  std::string whole = (row.name.empty() ? "" : row.name + "  ") + row.value;
  if (whole.size() > 1500) whole.resize(1500);
  if (row.changed)
    whole += row.added         ? "\nnew"
             : row.was.empty() ? "\nchanged"
                               : "\nbefore: " + row.was.substr(0, 700);
  tooltip(whole);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (row.changed)
    list.AddRectFilled({at.x - px(4), at.y}, {at.x + width, at.y + height}, faded(t.accent, 0.13f),
                       px(3));
  else if (hovered)
    list.AddRectFilled({at.x - px(4), at.y}, {at.x + width, at.y + height}, faded(t.raised, 0.7f),
                       px(3));
  const float x = at.x + px(14) * static_cast<float>(row.depth), y = at.y + px(3);
  if (row.folds) {
    const float cx = x + px(5), cy = at.y + height / 2, r = px(3.5f);
    if (row.open)
      list.AddTriangleFilled({cx - r, cy - r * 0.6f}, {cx + r, cy - r * 0.6f}, {cx, cy + r * 0.8f},
                             t.muted);
    else
      list.AddTriangleFilled({cx - r * 0.6f, cy - r}, {cx + r * 0.8f, cy}, {cx - r * 0.6f, cy + r},
                             t.muted);
  }
  const float from = at.x + (row.name.empty() ? px(14) : names), right = at.x + width;
  draw_text(list, {x + px(14), y}, ellipsize_to_width(row.name, from - x - px(20), ui().fonts.body),
            row.changed ? t.text : t.muted);
  // The old value gets a third of the width.
  const float room = right - from;
  const std::string was =
      row.changed && !row.was.empty() ? ellipsize_to_width(row.was, room * 0.4f, mono) : "";
  const float was_width = was.empty() ? 0 : text_size(was, mono).x + px(10);
  const std::string value = ellipsize_to_width(row.value, room - was_width, mono);
  draw_text(list, {from, y + px(1)}, value, t.text, mono);
  if (!was.empty()) {
    const float was_x = from + text_size(value, mono).x + px(10),
                middle = y + px(1) + mono->FontSize / 2;
    draw_text(list, {was_x, y + px(1)}, was, t.faint, mono);
    list.AddLine({was_x - px(1), middle}, {was_x + was_width - px(9), middle}, t.faint, px(1));
  }
  add_test_probe((row.changed ? "changed:" : "value:") + row.path + "=" + row.value, at,
                 {at.x + width, at.y + height});
}

void Inspector::draw_event_line(const RunView& view, std::string_view label, std::size_t row,
                                Selection& selection, ActionQueue& actions) {
  if (row >= view.line.rows()) return;
  const auto at = view.run.at(row);
  const float width = ImGui::GetContentRegionAvail().x, height = ui().fonts.body->FontSize + px(6);
  const ImVec2 p = ImGui::GetCursorScreenPos();
  const std::string id = "##event" + std::to_string(row) + std::string(label);
  if (invisible_button(id.c_str(), {width, height})) selection.row = row;
  const bool hovered = ImGui::IsItemHovered();
  if (hovered && ImGui::IsMouseDoubleClicked(0)) actions.enqueue(Seek{at.event.at});
  if (hovered) draw_event_tooltip(view, row);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (hovered)
    list.AddRectFilled({p.x - px(4), p.y}, {p.x + width, p.y + height}, theme().raised, px(3));
  std::string text = describe_event(view.line, at.event);
  const bool spoken = at.event.kind == record::EventKind::note ||
                      at.event.kind == record::EventKind::refuse ||
                      at.event.kind == record::EventKind::crash;
  if (spoken) text = std::string(at.body.begin(), at.body.end());
  const float names = px(96);
  draw_text(list, {p.x, p.y + px(3)}, label, theme().muted);
  draw_text(list, {p.x + names, p.y + px(3)},
            ellipsize_to_width(text, width - names, ui().fonts.body),
            at.event.kind == record::EventKind::drop || at.event.kind == record::EventKind::crash
                ? theme().bad
                : theme().accent);
  add_test_probe("line:" + std::string(label) + " " + std::to_string(row), p,
                 {p.x + width, p.y + height});
}

void Inspector::draw_event(const RunView& view, Selection& selection, ActionQueue& actions) {
  const std::size_t row = selection.row;
  const auto at = view.run.at(row);
  if (event_ != row || event_rows_ != view.line.rows()) {
    // Its effects may still be to come.
    if (event_ != row || view.live) causes_ = find_causal_links(view.line, row);
    if (event_ != row)
      event_tree_ = timeline::parse_text_tree(sent_message_text(view.line, at.event, at.body));
    event_ = row;
    event_rows_ = view.line.rows();
  }
  fitted_text(describe_event(view.line, at.event), ImGui::GetContentRegionAvail().x, theme().text,
              ui().fonts.strong);
  add_test_probe("picked event:" + std::to_string(row), ImGui::GetItemRectMin(),
                 ImGui::GetItemRectMax());
  const std::string when =
      strings::format_exact_time(at.event.at) + " \u00b7 event " + std::to_string(row + 1);
  fitted_text(when, ImGui::GetContentRegionAvail().x, theme().faint, ui().fonts.small);
  gap(8);
  if (button("Go to this moment")) actions.enqueue(Seek{at.event.at});
  ImGui::SameLine(0, px(6));
  if (button("Fork here", {.enabled = !view.loopback})) actions.enqueue(Fork{at.event.at});
  ImGui::SameLine(0, px(6));
  if (icon_button(Icon::close, "Deselect")) selection.row = timeline::kNone;
  gap(10);
  if (causes_.cause != timeline::kNone)
    draw_event_line(view, "because", causes_.cause, selection, actions);
  const bool began =
      at.event.kind == record::EventKind::send || at.event.kind == record::EventKind::invoke;
  if (causes_.counterpart != timeline::kNone)
    draw_event_line(view, began ? "ended" : "began", causes_.counterpart, selection, actions);
  else if (at.event.kind == record::EventKind::send)
    draw_key_value("ended", "still in flight", theme().muted);
  for (std::size_t i = 0; i < causes_.effects.size(); ++i)
    draw_event_line(view, i == 0 ? "led to" : "", causes_.effects[i], selection, actions);
  const auto rows = field_rows(event_tree_, nullptr, unfolded_);
  if (rows.empty()) return;
  gap(12);
  if (event_tree_.type.empty()) {
    section_heading("its text");
    return paragraph(sent_message_text(view.line, at.event, at.body), theme().text);
  }
  section_heading(event_tree_.type);
  draw_fields(rows, selection, actions);
}

void Inspector::draw_link(const RunView& view, Selection& selection, ActionQueue& actions) {
  const core::NodeId a = selection.link_from, b = selection.link_to;
  text(node_name(view.run, a) + " \u2013 " + node_name(view.run, b), theme().text,
       ui().fonts.strong);
  add_test_probe("inspected link", ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  draw_link_direction(view, a, b, selection, actions);
  draw_link_direction(view, b, a, selection, actions);
}

void Inspector::draw_link_direction(const RunView& view, core::NodeId from, core::NodeId to,
                                    Selection& selection, ActionQueue& actions) {
  gap(14);
  section_heading(node_name(view.run, from) + " \u2192 " + node_name(view.run, to));
  bool healthy = true;
  for (const auto& link : view.moment.links) {
    if (link.from != from || link.to != to) continue;
    healthy = false;
    draw_key_value(
        link.faults.cut ? "cut" : "disturbed",
        "for " + strings::format_duration(std::max(core::Duration{}, view.at - link.since)),
        theme().bad);
    const auto tree = timeline::parse_text_tree(core::text(link.faults));
    for (const auto& part : tree.parts)
      if (part.value != "0" && part.value != "0s" && part.value != "false" && part.name != "cut")
        draw_key_value(part.name, part.value, theme().warn);
  }
  if (healthy) draw_key_value("state", "healthy");
  const core::Time since = std::max(core::kStart, view.at - std::chrono::seconds(1));
  std::string traffic = "nothing in the last second";
  for (const auto& flow : view.line.traffic_between(since, view.at))
    if (flow.from == from && flow.to == to)
      traffic = strings::format_count(static_cast<double>(flow.sent)) + " sent, " +
                strings::format_count(static_cast<double>(flow.lost)) +
                " lost in the last second, mostly " + view.run.name(flow.most);
  draw_key_value("traffic", traffic);
  constexpr std::size_t kLooked = 5000, kListed = 8;
  std::size_t under_way = 0;
  for (const auto& flight : view.line.in_flight_at(view.at, kLooked)) {
    if (flight.from != from || flight.to != to) continue;
    if (under_way++ < kListed)
      draw_event_line(view, under_way == 1 ? "in flight" : "", flight.send, selection, actions);
  }
  if (under_way > kListed)
    draw_key_value("", "and " + std::to_string(under_way - kListed) + " more");
}

}  // namespace window
