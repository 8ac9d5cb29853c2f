#include "app/window/panels/events/events.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/events/event_menu.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/message_style.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

// Search time per frame.
constexpr std::chrono::microseconds kBudget{3000};
// Copying as CSV is meant for spreadsheets; whole runs are exported to files.
constexpr std::size_t kMaxCopied = 20'000;
constexpr float kMap = 12;
constexpr float kBar = 12;  // Scrollbar width.
constexpr double kRowsANotch = 5;

struct TableColumns {
  float row, time, node, kind, type, peer, text;
};
TableColumns lay_out_event_columns(float left) {
  const float digit = text_size("0", ui().fonts.mono).x;
  TableColumns at{};
  at.row = left + px(20) + digit * 9;      // Its right edge.
  at.time = at.row + px(14) + digit * 13;  // Likewise.
  at.node = at.time + px(18);
  at.kind = at.node + px(56);
  at.type = at.kind + px(92);
  at.peer = at.type + px(170);
  at.text = at.peer + px(62);
  return at;
}

std::string format_seconds_cell(core::Time at) {
  const auto us = at.time_since_epoch().count() / 1000;
  return strings::format_fixed(static_cast<double>(us) / 1e6, 6);
}

// Truncates text to the cell; the row's tooltip shows all of it.
void draw_table_cell(ImDrawList& list, float x, float to, float y, std::string text, Color color,
                     ImFont* font) {
  if (to <= x) return;
  const float room = to - x;
  if (text.size() > 400) text.resize(400);
  for (char& c : text)
    if (static_cast<unsigned char>(c) < 0x20) c = ' ';
  const float width = text_size(text, font).x;
  if (width > room) {
    // Counting characters is exact for monospace fonts and a good first guess for others.
    text.resize(std::max<std::size_t>(
        1, static_cast<std::size_t>(room / width * static_cast<float>(text.size()))));
    while (!text.empty() && ((static_cast<unsigned char>(text.back()) & 0xc0u) == 0x80u ||
                             text_size(text + "\u2026", font).x > room))
      text.pop_back();
    text += "\u2026";
  }
  draw_text(list, {x, y}, text, color, font);
}

Color kind_color(record::EventKind kind) {
  using Kind = record::EventKind;
  switch (kind) {
    case Kind::drop:
    case Kind::crash:
    case Kind::violation:
      return theme().bad;
    case Kind::command:
    case Kind::refuse:
    case Kind::pause:
      return theme().warn;
    case Kind::restart:
    case Kind::resume:
      return theme().good;
    case Kind::send:
    case Kind::deliver:
    case Kind::note:
    case Kind::invoke:
    case Kind::complete:
      return theme().text;
    default:
      return theme().muted;
  }
}

}  // namespace

void EventsPanel::update_search(const RunView& view, const Selection& selection) {
  const bool other_filter = filter_.update(view, selection.filter);
  if (!search_ || line_ != view.line.unique_id()) {
    search_.emplace(view.run);
    line_ = view.line.unique_id();
    search_->begin(filter_.filter);
  } else if (other_filter) search_->begin(filter_.filter);
  done_ = search_->advance(view.line.rows(), kBudget);
}

void EventsPanel::move_to_match(const RunView& view, Selection& selection, ActionQueue& actions,
                                bool forward) {
  update_search(view, selection);
  std::size_t from = selection.row;
  if (from == timeline::kNone && view.moment.rows > 0) from = view.moment.rows - 1;
  const std::size_t row = forward ? search_->next_match(from) : search_->previous_match(from);
  if (row == timeline::kNone)
    return actions.enqueue(ShowToast{forward ? "No more results." : "No earlier results."});
  selection.row = row;
  reveal_ = true;
  actions.enqueue(Seek{view.run.at(row).event.at});
}

void EventsPanel::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  update_search(view, selection);
  if (view.line.rows() == 0)
    return empty("Nothing has happened yet. Press Play to see every event here.");
  if (selection.row != last_selected_row_) {
    reveal_ = reveal_ || selection.row != timeline::kNone;
    last_selected_row_ = selection.row;
  }
  draw_header(view, selection, actions);
  draw_table(view, selection, actions);
  draw_menu(view, selection, actions);
}

void EventsPanel::draw_header(const RunView& view, Selection& selection, ActionQueue& actions) {
  const ImVec2 least = region_min(), greatest = region_max();
  const float width = greatest.x - least.x;
  ImGui::SetCursorScreenPos({least.x + px(20), least.y + px(3)});
  const float filter = std::min(px(420), width * 0.5f);
  filter_.draw(selection, filter);
  ImGui::SameLine(0, px(8));
  if (icon_button(Icon::step_back, "Previous result", {}, "Previous result"))
    select_previous_match(view, selection, actions);
  ImGui::SameLine(0, px(2));
  if (icon_button(Icon::step_forward, "Next result", {}, "Next result"))
    select_next_match(view, selection, actions);
  ImGui::SameLine(0, px(10));
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  std::string text = strings::format_integer(search_->size());
  text += filter_.is_active() ? search_->size() == 1 ? " result" : " results" : " events";
  const float y = at.y + (ImGui::GetFrameHeight() - ui().fonts.small->FontSize) / 2;
  const float room = greatest.x - px(20) - at.x;
  if (filter_.error) text = filter_.error->words;
  draw_table_cell(list, at.x, at.x + room, y, text, filter_.error ? theme().bad : theme().muted,
                  ui().fonts.small);
  add_test_probe("results:" + std::to_string(search_->size()), {at.x, y},
                 {at.x + room, y + px(12)});
  if (!done_) {
    const float part = static_cast<float>(search_->rows_scanned()) /
                       static_cast<float>(std::max<std::size_t>(1, view.line.rows()));
    list.AddRectFilled({least.x, least.y + px(33)}, {least.x + width * part, least.y + px(35)},
                       theme().accent);
    add_test_probe("searching", {least.x, least.y + px(33)},
                   {least.x + width * part, least.y + px(35)});
  }
}

void EventsPanel::draw_table(const RunView& view, Selection& selection, ActionQueue& actions) {
  const ImVec2 least = region_min(), greatest = region_max();
  const TableColumns at = lay_out_event_columns(least.x);
  ImDrawList& head = *ImGui::GetWindowDrawList();
  const float head_y = least.y + px(42), top = head_y + px(20);
  ImFont* const small = ui().fonts.small;
  draw_text(head, {at.row, head_y}, "#", theme().faint, small, 1);
  draw_text(head, {at.time, head_y}, "time, s", theme().faint, small, 1);
  const std::pair<float, const char*> heads[] = {{at.node, "node"},
                                                 {at.kind, "kind"},
                                                 {at.type, "type"},
                                                 {at.peer, "peer"},
                                                 {at.text, "says"}};
  for (const auto& [x, text] : heads)
    if (x < greatest.x - px(60)) draw_text(head, {x, head_y}, text, theme().faint, small);
  head.AddLine({least.x, top - px(2)}, {greatest.x, top - px(2)}, theme().line);

  ImGui::SetCursorScreenPos({least.x, top});
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  // ImGui's float scroll position is too coarse for a million rows, so this list scrolls itself, by
  // row.
  ImGui::BeginChild("rows", {greatest.x - least.x - px(kMap + 6), greatest.y - top}, false,
                    ImGuiWindowFlags_NoScrollbar | ImGuiWindowFlags_NoScrollWithMouse);
  if (search_->size() == 0) empty(done_ ? "No event matches this filter." : "Searching\u2026");
  else draw_rows(view, selection, actions);
  ImGui::EndChild();
  ImGui::PopStyleVar();
  draw_minimap(view, selection, greatest.x - px(kMap + 2), top, greatest.y - px(4));
}

// Scrolls to the current time after a scrub, step or jump. During playback, a list that was
// scrolled elsewhere stays put.
void EventsPanel::follow_current_time(const RunView& view, double shown) {
  const bool moved = std::exchange(moment_, view.at) != view.at;
  if (!moved || view.playing || view.live || reveal_) return;
  const auto at = static_cast<double>(search_->matches_before(view.moment.rows));
  if (view.at == core::kStart) top_ = 0;
  else if (at < top_ + 1 || at > top_ + shown - 2) top_ = at - shown / 2;
  at_end_ = false;
}

// Updates the first visible row for a selection, the wheel, keys, or a growing run.
void EventsPanel::handle_scroll(const RunView& view, const Selection& selection, double shown) {
  const double last = std::max(0.0, static_cast<double>(search_->size()) - shown);
  follow_current_time(view, shown);
  if (reveal_ && (search_->is_match(selection.row) || done_)) {
    const auto to = static_cast<double>(search_->matches_before(selection.row));
    if (to < top_ || to > top_ + shown - 2) top_ = to - shown / 2;
    reveal_ = false;
    at_end_ = false;
  }
  double by = 0;
  if (ImGui::IsWindowHovered()) by = -static_cast<double>(ImGui::GetIO().MouseWheel) * kRowsANotch;
  const bool writes =
      ImGui::GetIO().WantTextInput ||
      ImGui::IsPopupOpen("", ImGuiPopupFlags_AnyPopupId | ImGuiPopupFlags_AnyPopupLevel);
  const auto pressed = [&](Key key) { return !writes && key_pressed(key); };
  if (pressed(kPageUp)) by -= shown - 1;
  if (pressed(kPageDown)) by += shown - 1;
  if (pressed(kHome)) by = -top_;
  if (pressed(kEnd)) by = last - top_;
  // A list at its end follows new events until the user scrolls up.
  if (by != 0) at_end_ = top_ + by >= last - 1;
  else if (at_end_ && view.live) top_ = last;
  top_ = std::clamp(top_ + by, 0.0, last);
}

void EventsPanel::draw_scrollbar(double shown) {
  const auto count = static_cast<double>(search_->size());
  if (count <= shown) return;
  const ImVec2 from = ImGui::GetWindowPos(), size = ImGui::GetWindowSize();
  const float x = from.x + size.x - px(kBar),
              thumb = std::max(px(24), size.y * static_cast<float>(shown / count));
  const double last = count - shown, way = static_cast<double>(size.y - thumb);
  ImGui::SetCursorScreenPos({x, from.y});
  invisible_button("##scroll", {px(kBar), size.y});
  const float mouse = ImGui::GetIO().MousePos.y - from.y;
  float at = static_cast<float>(top_ / last * way);
  // Keep the grab offset; a click outside the thumb centers it there.
  if (ImGui::IsItemActivated())
    grab_offset_ = mouse >= at && mouse <= at + thumb ? mouse - at : thumb / 2;
  if (ImGui::IsItemActive() && way > 0) {
    top_ = std::clamp(static_cast<double>(mouse - grab_offset_) / way, 0.0, 1.0) * last;
    at_end_ = top_ >= last - 1;
    at = static_cast<float>(top_ / last * way);
  }
  const bool lit = ImGui::IsItemActive() || ImGui::IsItemHovered();
  ImGui::GetWindowDrawList()->AddRectFilled({x + px(2), from.y + at},
                                            {x + px(kBar - 2), from.y + at + thumb},
                                            lit ? theme().muted : theme().strong_line, px(4));
  add_test_probe("scrollbar", {x, from.y + at}, {x + px(kBar), from.y + at + thumb});
}

void EventsPanel::draw_rows(const RunView& view, Selection& selection, ActionQueue& actions) {
  const float height = ui().fonts.mono->FontSize + px(7);
  const ImVec2 from = ImGui::GetWindowPos();
  const double shown = static_cast<double>(ImGui::GetWindowHeight() / height);
  handle_scroll(view, selection, shown);
  draw_scrollbar(shown);
  bool hovered = false;
  const auto first = static_cast<std::size_t>(top_);
  float y = from.y - static_cast<float>(top_ - static_cast<double>(first)) * height;
  for (std::size_t i = first; i < search_->size() && y < from.y + ImGui::GetWindowHeight();
       ++i, y += height) {
    ImGui::SetCursorScreenPos({from.x, y});
    draw_row(view, search_->row_of_match(i), selection, actions);
    hovered = hovered || ImGui::IsItemHovered();
  }
  if (!hovered && hovers_) selection.hovered_row = timeline::kNone;
  hovers_ = hovered;
}

void EventsPanel::draw_row(const RunView& view, std::size_t row, Selection& selection,
                           ActionQueue& actions) {
  const auto at = view.run.at(row);
  const record::Event& e = at.event;
  ImFont* const mono = ui().fonts.mono;
  const float height = mono->FontSize + px(7), width = ImGui::GetWindowWidth() - px(kBar);
  const ImVec2 p = ImGui::GetCursorScreenPos();
  ImGui::PushID(static_cast<int>(row));
  const bool pressed = invisible_button("##row", {width, height});
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered();
  if (pressed) {
    selection.row = row;
    last_selected_row_ = row;
    at_end_ = false;
  }
  if (hovered && ImGui::IsMouseDoubleClicked(0)) actions.enqueue(Seek{e.at});
  if (ImGui::IsItemClicked(1)) {
    menu_row_ = row;
    ImGui::OpenPopup("event menu");
  }
  if (hovered) selection.hovered_row = row;

  ImDrawList& list = *ImGui::GetWindowDrawList();
  const bool chosen = selection.row == row, future = row >= view.moment.rows;
  if (chosen) list.AddRectFilled(p, {p.x + width, p.y + height}, faded(theme().accent, 0.2f));
  else if (hovered || selection.hovered_row == row)
    list.AddRectFilled(p, {p.x + width, p.y + height}, theme().raised);
  if (chosen) list.AddRectFilled(p, {p.x + px(3), p.y + height}, theme().accent);
  if (row + 1 == view.moment.rows)
    // The moment.
    list.AddLine({p.x, p.y + height}, {p.x + width, p.y + height}, theme().text, px(1));

  const TableColumns c = lay_out_event_columns(p.x);
  const float y = p.y + px(3.5f), right = p.x + width - px(6);
  const auto tone = [&](Color color) { return future ? faded(color, 0.45f) : color; };
  ImFont* const body = ui().fonts.body;
  draw_text(list, {c.row, y}, std::to_string(row + 1), tone(theme().faint), mono, 1);
  draw_text(list, {c.time, y}, format_seconds_cell(e.at), tone(theme().muted), mono, 1);
  draw_table_cell(list, c.node, std::min(right, c.kind - px(6)), y - 1, node_name(view.run, e.node),
                  tone(theme().text), body);
  draw_table_cell(list, c.kind, std::min(right, c.type - px(6)), y - 1,
                  std::string(core::name_of(e.kind)), tone(kind_color(e.kind)), body);
  const std::string type = view.run.name(e.type);
  const bool message = e.kind == record::EventKind::send || e.kind == record::EventKind::deliver;
  if (message && c.type + px(8) < right)
    list.AddRectFilled({c.type, y + px(4)}, {c.type + px(6), y + px(10)},
                       tone(color_of(style_of_message(type), theme())), px(1));
  draw_table_cell(list, c.type + (message ? px(12) : 0), std::min(right, c.peer - px(6)), y - 1,
                  type, tone(theme().text), body);
  if (e.peer != core::kNobody)
    draw_table_cell(list, c.peer, std::min(right, c.text - px(6)), y - 1,
                    node_name(view.run, e.peer), tone(theme().muted), body);
  std::string message_text = sent_message_text(view.line, e, at.body);
  if (message_text.empty() && e.kind == record::EventKind::metric)
    message_text = core::text(e.value);
  // The type is shown in its own column.
  if (!type.empty() && message_text.starts_with(type + "{") && message_text.ends_with('}'))
    message_text = message_text.substr(type.size() + 1, message_text.size() - type.size() - 2);
  draw_table_cell(list, c.text, right, y, message_text, tone(theme().muted), mono);
  if (hovered && !ImGui::IsPopupOpen("event menu")) draw_event_tooltip(view, row);
  add_test_probe("row:" + std::to_string(row), p, {p.x + width, p.y + height});
}

// An overview of where the results are in the run, and which are visible.
void EventsPanel::draw_minimap(const RunView& view, Selection& selection, float x, float top,
                               float bottom) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float width = px(kMap - 4), height = bottom - top;
  if (height < px(20)) return;
  list.AddRectFilled({x, top}, {x + width, bottom}, theme().sunken, px(2));
  const std::size_t rows = std::max<std::size_t>(1, view.line.rows()), count = search_->size();
  if (filter_.is_active() && count > 0) {
    // Mark each pixel line that contains a result. The lookup is by row, so its cost is independent
    // of the result count.
    const float step = px(2);
    for (float y = top; y < bottom; y += step) {
      const auto from = static_cast<std::size_t>(static_cast<double>((y - top) / height) *
                                                 static_cast<double>(rows));
      const auto to = static_cast<std::size_t>(static_cast<double>((y + step - top) / height) *
                                               static_cast<double>(rows));
      if (search_->matches_before(to) > search_->matches_before(from))
        list.AddRectFilled({x + px(1), y}, {x + width - px(1), y + step - 0.5f}, theme().accent);
    }
  }
  const auto mark = [&](std::size_t row, Color color) {
    const float y =
        top + height * static_cast<float>(static_cast<double>(row) / static_cast<double>(rows));
    list.AddRectFilled({x - px(2), y - px(1)}, {x + width + px(2), y + px(1)}, color);
  };
  if (view.moment.rows > 0) mark(view.moment.rows, theme().text);
  if (selection.row < rows) mark(selection.row, theme().warn);
  ImGui::SetCursorScreenPos({x, top});
  if (invisible_button("##map", {width, height})) {
    const auto row =
        static_cast<std::size_t>(static_cast<double>((ImGui::GetIO().MousePos.y - top) / height) *
                                 static_cast<double>(rows));
    const std::size_t near = search_->next_match(row);
    if (near != timeline::kNone) {
      selection.row = near;
      reveal_ = true;
      last_selected_row_ = near;
    }
  }
  tooltip(
      "Overview of the run, start at the top: matches, current time (white), selected event "
      "(orange). Click to jump.");
  add_test_probe("map", {x, top}, {x + width, bottom});
}

void EventsPanel::draw_menu(const RunView& view, Selection& selection, ActionQueue& actions) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  // The rows are in a child window, whose popup IDs differ from ours.
  ImGui::BeginChild("rows");
  const bool open = ImGui::BeginPopup("event menu");
  if (open) {
    if (menu_row_ < view.line.rows()) draw_event_menu(view, menu_row_, selection, actions);
    const auto node =
        menu_row_ < view.line.rows() ? view.run.at(menu_row_).event.node : core::kNobody;
    if (const auto* const info = view.run.node(node);
        info != nullptr && menu_item("Only " + info->name))
      selection.filter += (selection.filter.empty() ? "" : " ") + ("node:" + info->name);
    ImGui::Separator();
    if (menu_item("Copy all " + strings::format_count(static_cast<double>(search_->size())) +
                  " results as CSV"))
      copy_matching_events(view, actions);
    ImGui::EndPopup();
  }
  ImGui::EndChild();
  ImGui::PopStyleVar();
}

void EventsPanel::copy_matching_events(const RunView& view, ActionQueue& actions) const {
  std::string csv = csv_header();
  const std::size_t count = std::min(search_->size(), kMaxCopied);
  for (std::size_t i = 0; i < count; ++i) csv += csv_line(view.line, search_->row_of_match(i));
  actions.enqueue(CopyText{std::move(csv)});
  if (count < search_->size())
    actions.enqueue(ShowToast{"The first " + strings::format_count(static_cast<double>(count)) +
                              " were copied. Export the run for all of them."});
}

}  // namespace window
