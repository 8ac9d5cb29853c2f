#include "app/window/pages/gallery/gallery.h"

#include <algorithm>
#include <cmath>
#include <ctime>
#include <utility>

#include "app/window/pages/emblem.h"
#include "app/window/pages/gallery/course_map.h"
#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kCardLeast = 330, kCardHigh = 132, kBetween = 14, kSide = 290;
constexpr double kOffered = 20;  // Seconds for which one-click undo of a deletion is offered.

std::string format_date_time(std::int64_t when) {
  const std::time_t seconds = when;
  std::tm local{};
  if (when <= 0 || localtime_r(&seconds, &local) == nullptr) return "";
  char out[32];
  std::strftime(out, sizeof out, "%d %b %H:%M", &local);
  return out;
}

// Wraps text into the given number of lines, ending with an ellipsis if necessary. Returns true if
// it was truncated.
bool draw_wrapped_text(ImDrawList& list, ImVec2 at, float width, std::size_t lines,
                       std::string_view text, Color color, ImFont* font = ui().fonts.body) {
  for (std::size_t line = 0; line < lines && !text.empty(); ++line) {
    std::size_t fits = 0;
    while (fits < text.size()) {
      const std::size_t next = std::min(text.find(' ', fits + 1), text.size());
      if (fits > 0 && text_size(text.substr(0, next), font).x > width) break;
      fits = next;
    }
    std::string piece(text.substr(0, fits));
    text.remove_prefix(std::min(text.size(), fits + 1));
    const bool cut = line + 1 == lines && (!text.empty() || text_size(piece, font).x > width);
    if (cut) {
      while (!piece.empty() && text_size(piece + "\u2026", font).x > width) piece.pop_back();
      piece += "\u2026";
    }
    draw_text(list, at, piece, color, font);
    at.y += std::floor(font->FontSize * 1.35f);
    if (cut) return true;
  }
  return false;
}

// A framed line with one action button at the right. Returns true when it is pressed.
bool draw_notice(const std::string& text, const std::string& action, const std::string& tip,
                 const CardStyle& how) {
  bool pressed = false;
  {
    const Card card(how);
    const float open = text_size(action).x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const float room = ImGui::GetContentRegionAvail().x;
    ImGui::SetCursorScreenPos({at.x + room - open, at.y});
    pressed = button(action, {}, tip);
    const ImVec2 below = ImGui::GetCursorScreenPos();
    ImGui::SetCursorScreenPos({at.x, at.y + ImGui::GetStyle().FramePadding.y});
    fitted_text(text, room - open - px(16), theme().text, ui().fonts.strong);
    ImGui::SetCursorScreenPos({at.x, below.y});
  }
  gap(16);
  return pressed;
}

// The crash notice is just a quiet line, since no recorded data was lost.
void draw_crash_notice(const std::string& report, ActionQueue& actions) {
  const std::string copy = "Copy path", away = "Dismiss";
  const float room =
      ImGui::GetContentRegionAvail().x - text_size(copy + away, ui().fonts.small).x - px(60);
  const ImVec2 at = ImGui::GetCursorPos();
  const std::string text =
      "Faultline crashed last time and saved a report. The recorded run can still be opened.";
  fitted_text(text, room, theme().muted);
  tooltip(report);
  ImGui::SetCursorPos({at.x + std::min(room, text_size(text).x) + px(18), at.y});
  if (flat_button(copy, report)) actions.enqueue(CopyText{report});
  ImGui::SameLine(0, px(14));
  if (flat_button(away, "Hides this message. The report is kept"))
    actions.enqueue(DismissCrashReport{});
  gap(12);
}

void draw_definition(const guide::Term& term) {
  {
    const Card card;
    text(term.name, theme().text, ui().fonts.strong);
    add_test_probe("definition:" + term.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    draw_markdown(term.text);
  }
  gap(12);
}

// Offers from the previous session: an interrupted run, or the last view.
void draw_startup_notices(const std::vector<library::RunEntry>& runs, const StartupNotices& offers,
                          ActionQueue& actions) {
  if (!offers.report.empty()) draw_crash_notice(offers.report, actions);
  const auto cut =
      std::find_if(runs.begin(), runs.end(), [](const auto& run) { return run.cut_off; });
  if (cut != runs.end()) {
    CardStyle how;
    how.ground = faded(theme().warn, 0.08f);
    how.edge = faded(theme().warn, 0.6f);
    const bool was_looked_at = offers.last != nullptr && offers.last->run == cut->path;
    if (draw_notice(
            "A run was interrupted: " + cut->name, "Open it",
            "Faultline exited before this run was closed. The recorded part can be opened.\n" +
                cut->path,
            how))
      actions.enqueue(was_looked_at ? UiAction(ResumeLastRun{}) : UiAction(OpenRun{cut->path}));
    if (was_looked_at) return;
  }
  if (offers.last == nullptr) return;
  const std::string where = offers.last->title + " at " + strings::format_time(offers.last->at);
  if (draw_notice(
          "Continue your last run: " + where, "Continue",
          "Opens the run at that moment. To continue the simulation, start a branch there.\n" +
              offers.last->run,
          {}))
    actions.enqueue(ResumeLastRun{});
}

}  // namespace

void Gallery::draw(const std::vector<guide::Lab>& labs,
                   const std::map<std::string, library::LabProgress>& progress,
                   const std::vector<library::RunEntry>& runs, ActionQueue& actions,
                   const StartupNotices& offers) {
  std::vector<LabCard> cards = lab_cards(labs, progress);
  if (!strings::trim(search_).empty()) cards = found_cards(cards, index_.find(labs, search_));
  const float width = ImGui::GetContentRegionAvail().x;
  const bool beside = width > px(kCardLeast + kSide + 60);
  draw_startup_notices(runs, offers, actions);
  draw_undo_delete(actions);
  draw_review_question(labs, progress, actions);
  draw_header(actions);
  gap(10);
  if (view_ == 1) {
    ImGui::BeginChild("map", {0, std::max(px(200), ImGui::GetContentRegionAvail().y)}, false,
                      ImGuiWindowFlags_HorizontalScrollbar);
    LabMap map = course_map(labs, progress);
    for (MapLab& lab : map.labs)
      if (const auto build = builds.find(lab.name); build != builds.end())
        lab.note = build->second.text;
    draw_map(map, search_, actions);
    ImGui::EndChild();
    return;
  }
  if (!beside) {
    draw_labs(cards, actions);
    gap(22);
    draw_recent_runs(runs, actions);
    return;
  }
  // Wider cards are hard to read, so leave the rest of a wide screen empty.
  const float side = px(kSide), between = px(40);
  const float left = std::floor(std::min(width - side - between, px(kCardLeast * 4.6f)));
  const ImVec2 at = ImGui::GetCursorPos();
  const float tall = std::max(px(200), ImGui::GetContentRegionAvail().y);
  ImGui::BeginChild("labs", {left, tall});
  draw_labs(cards, actions);
  ImGui::EndChild();
  ImGui::SetCursorPos({at.x + left + between, at.y});
  ImGui::BeginChild("runs of late", {side, tall});
  draw_recent_runs(runs, actions);
  ImGui::EndChild();
}

void Gallery::delete_lab(const LabCard& card, ActionQueue& actions) {
  deleted_ = card;
  deleted_at_ = ui().clock;
  actions.enqueue(DeleteLab{card.name});
}

void Gallery::draw_undo_delete(ActionQueue& actions) {
  if (deleted_.name.empty()) return;
  if (ui().clock >= deleted_at_ + kOffered) return void(deleted_ = {});
  if (!draw_notice("Deleted: " + deleted_.title, "Undo", "Restores the lab. Available for 30 days.",
                   {}))
    return;
  actions.enqueue(RestoreLab{deleted_.name});
  deleted_ = {};
}

void Gallery::draw_header(ActionQueue& actions) {
  const float width = ImGui::GetContentRegionAvail().x;
  const ImVec2 at = ImGui::GetCursorPos();
  text("Labs", theme().text, ui().fonts.title);
  const char* const label = "Each lab is a real cluster for you to break.";
  ImGui::SetCursorPos({at.x + text_size("Labs", ui().fonts.title).x + px(18), at.y});
  segmented_control("labs as", {"Cards", "Map"}, view_);
  const float title =
      ImGui::GetItemRectMax().x - ImGui::GetWindowPos().x + ImGui::GetScrollX() - at.x + px(18);
  const float fresh = text_size("New experiment").x + ImGui::GetStyle().FramePadding.x * 2 + px(6);
  const float table = width < px(900) ? 0
                                      : text_size("Transaction desk").x +
                                            ImGui::GetStyle().FramePadding.x * 2 + px(16);
  const float search = std::min(px(260), width - fresh - table - px(100));
  if (title + text_size(label).x + px(30) < width - fresh - table - search) {
    ImGui::SetCursorPos({at.x + title, at.y + px(7)});
    text(label, theme().faint);
  }
  ImGui::SetCursorPos({at.x + width - fresh - table - search - px(10), at.y});
  if (text_field("search labs", search_, "Subject, product or question", search)) focused_ = 0;
  ImGui::SameLine(0, px(10));
  if (table > 0) {
    if (button("Transaction desk", {}, "Run transactions step by step, at each isolation level"))
      actions.enqueue(OpenDialog{"desk"});
    ImGui::SameLine(0, px(10));
  }
  if (button("New experiment", {}, "Build your own system on a canvas  Ctrl+N"))
    actions.enqueue(OpenDialog{"new"});
}

void Gallery::draw_labs(const std::vector<LabCard>& cards, ActionQueue& actions) {
  if (const guide::Term* const term = guide::find_term(catalog::glossary(), strings::trim(search_)))
    draw_definition(*term);
  if (cards.empty())
    return muted_text(search_.empty() ? "No lab is installed." : "No lab matches.");
  const float width = ImGui::GetContentRegionAvail().x - px(4), between = px(kBetween);
  CardGrid grid;
  grid.columns = static_cast<std::size_t>(
      std::max(1.0f, std::floor((width + between) / (px(kCardLeast) + between))));
  std::size_t family = 0;
  for (std::size_t i = 0; i < cards.size(); ++i) {
    if (i > 0 && cards[i].family != cards[i - 1].family) ++family;
    grid.families.push_back(family);
  }
  handle_arrow_keys(cards, grid, actions);
  const float columns = static_cast<float>(grid.columns),
              wide = std::floor((width - between * (columns - 1)) / columns);
  std::size_t in_family = 0;
  for (std::size_t i = 0; i < cards.size(); ++i) {
    if (i == 0 || grid.families[i] != grid.families[i - 1]) {
      if (i > 0) gap(20);
      section_heading(cards[i].family);
      gap(4);
      in_family = 0;
    }
    const std::size_t column = in_family % grid.columns;
    if (column > 0) ImGui::SameLine(0, between);
    draw_card(cards[i], i, ImGui::GetCursorScreenPos(), {wide, px(kCardHigh)}, actions);
    if (column + 1 == grid.columns || i + 1 == cards.size() ||
        grid.families[i + 1] != grid.families[i])
      ImGui::SetCursorPosY(ImGui::GetCursorPosY() + between - ImGui::GetStyle().ItemSpacing.y);
    ++in_family;
  }
  ImGui::Dummy({0, px(8)});
}

namespace {

// A partly completed lab opens where the user left off.
OpenLab open_action(const LabCard& card) {
  return {card.name, {}, false, {}, card.begun ? card.done : 0};
}

}  // namespace

void Gallery::handle_arrow_keys(const std::vector<LabCard>& cards, const CardGrid& grid,
                                ActionQueue& actions) {
  focused_ = std::min(focused_, cards.size() - 1);
  const auto pressed = [](Key key) { return key_pressed(key); };
  const bool typing = ImGui::GetIO().WantTextInput;
  int right = 0, down = 0;
  // In the search field, left and right move the text cursor.
  if (!typing) right = (pressed(kRight) ? 1 : 0) - (pressed(kLeft) ? 1 : 0);
  down = (pressed(kDown) ? 1 : 0) - (pressed(kUp) ? 1 : 0);
  if (right != 0 || down != 0) {
    // The first key press only reveals the focus.
    if (keys_used_) focused_ = grid.neighbor_index(focused_, right, down);
    keys_used_ = scroll_to_it_ = true;
  }
  if (pressed(kDelete) && !typing && keys_used_ && cards[focused_].own)
    delete_lab(cards[focused_], actions);
  if (pressed(kEnter) && (keys_used_ || (typing && !search_.empty())))
    actions.enqueue(open_action(cards[focused_]));
}

void Gallery::draw_card(const LabCard& card, std::size_t index, ImVec2 at, ImVec2 size,
                        ActionQueue& actions) {
  const Theme& t = theme();
  ImGui::PushID(card.name.c_str());
  const bool pressed = invisible_button("card", size);
  ImGui::PopID();
  const bool hovered = ImGui::IsItemHovered(), focused = keys_used_ && index == focused_;
  if (hovered) ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  if (focused && std::exchange(scroll_to_it_, false)) ImGui::SetScrollHereY(0.5f);
  const ImVec2 end{at.x + size.x, at.y + size.y};
  // The user's own labs have a delete button in the corner.
  const ImVec2 cross{end.x - px(18), at.y + px(20)}, mouse = ImGui::GetIO().MousePos;
  const bool on_cross = card.own && hovered && std::abs(mouse.x - cross.x) < px(11) &&
                        std::abs(mouse.y - cross.y) < px(11);
  if (pressed && on_cross) delete_lab(card, actions);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(at, end, hovered ? t.raised : t.sunken, px(8));
  list.AddRect(at, end, focused || card.first ? t.accent : t.line, px(8), 0, focused ? px(2) : 1);
  const float emblem = px(84);
  draw_emblem(list, {at.x + px(16) + emblem / 2, at.y + size.y / 2}, emblem, card.emblem);
  const float left = at.x + px(16) + emblem + px(18), wide = end.x - left - px(card.own ? 34 : 14);
  ImGui::PushClipRect({left - 2, at.y}, {end.x - px(10), end.y}, true);
  const bool title_cut = draw_wrapped_text(list, {left, at.y + px(13)}, wide, 1, card.title, t.text,
                                           ui().fonts.strong);
  ImGui::PopClipRect();
  const bool cut =
      draw_wrapped_text(list, {left, at.y + px(37)}, wide, 3, card.summary, t.muted) || title_cut;
  const float y = end.y - px(26);
  const bool halfway = open_action(card).step > 0;
  const std::string action = card.first      ? "Start here"
                             : halfway       ? "Continue"
                             : card.begun    ? "Start again"
                             : card.finished ? "Done"
                                             : "";
  // A partly completed lab resumes where it was left, and also offers a restart.
  const float action_left = end.x - px(14) - text_size(action, ui().fonts.strong).x;
  const ImVec2 again_least{action_left - px(18) - text_size("Start again").x, y - px(4)},
      again_greatest{action_left - px(8), end.y - px(8)};
  const bool on_again =
      halfway && hovered && ImGui::IsMouseHoveringRect(again_least, again_greatest);
  if (pressed && !on_cross) {
    focused_ = index;
    actions.enqueue(on_again ? OpenLab{card.name, {}, false, {}} : open_action(card));
  }
  std::string count = strings::format_count(card.steps, "step");
  if (card.done > 0 && !card.finished) count = std::to_string(card.done) + " of " + count;
  if (card.done == 0 && !card.own) count += " \u00b7 " + card.note;
  if (card.hints > 0) count += " \u00b7 " + strings::format_count(card.hints, "hint");
  if (const auto build = builds.find(card.name); build == builds.end()) {
    draw_text(list, {left, y}, count, t.faint, ui().fonts.small);
  } else {
    draw_text(list, {left, y}, build->second.text, build->second.failed ? t.bad : t.warn,
              ui().fonts.small);
    // The emblem is drawn from the lab's system, so its place is free.
    draw_status_icon(list, {at.x + px(16) + emblem / 2, at.y + size.y / 2},
                     build->second.failed ? StatusIcon::cross : StatusIcon::filling,
                     build->second.part);
    add_test_probe("not ready:" + card.name, at, end);
  }
  const Color ink = card.finished ? t.good : t.accent;
  if (!action.empty())
    draw_text(list, {end.x - px(14), y - px(1)}, action, ink, ui().fonts.strong, 1);
  if (halfway) {
    draw_text(list, {action_left - px(18), y - px(1)}, "Start again", on_again ? t.text : t.muted,
              nullptr, 1);
    add_test_probe("again:" + card.name, again_least, again_greatest);
  }
  if (card.finished)
    draw_icon(list, Icon::check,
              {end.x - px(24) - text_size(action, ui().fonts.strong).x, y + px(7)}, px(11), t.good);
  if (card.done > 0 && card.steps > 0) {
    const float part = static_cast<float>(card.done) / static_cast<float>(card.steps);
    list.AddRectFilled({left, end.y - px(7)}, {end.x - px(14), end.y - px(4)}, t.raised, px(2));
    list.AddRectFilled({left, end.y - px(7)},
                       {left + (end.x - px(14) - left) * part, end.y - px(4)}, t.good, px(2));
  }
  if (card.own) {
    if (on_cross)
      list.AddRectFilled({cross.x - px(11), cross.y - px(11)}, {cross.x + px(11), cross.y + px(11)},
                         t.pressed, px(5));
    draw_icon(list, Icon::close, cross, px(12), on_cross ? t.bad : t.faint);
    add_test_probe("delete:" + card.name, {cross.x - px(9), cross.y - px(9)},
                   {cross.x + px(9), cross.y + px(9)});
    if (on_cross) return tooltip("Delete this lab. You can restore it for 30 days.");
  }
  add_test_probe("lab:" + card.name, at, end);
  if (focused) add_test_probe("focused:" + card.name, at, end);
  if (!action.empty())
    add_test_probe("action:" + action + ":" + card.name, {end.x - px(100), y}, end);
  if (cut) tooltip(card.title + "\n" + card.summary);
}

void Gallery::draw_recent_runs(const std::vector<library::RunEntry>& runs, ActionQueue& actions) {
  section_heading("Recent runs");
  gap(4);
  if (runs.empty())
    return paragraph("Every run is recorded. Your recent runs appear here.", theme().faint);
  std::vector<const library::RunEntry*> latest;
  for (const auto& run : runs) latest.push_back(&run);
  const std::size_t shown = std::min<std::size_t>(5, latest.size());
  std::partial_sort(latest.begin(), latest.begin() + static_cast<std::ptrdiff_t>(shown),
                    latest.end(), [](const auto* a, const auto* b) { return a->when > b->when; });
  for (std::size_t i = 0; i < shown; ++i) {
    const auto& run = *latest[i];
    const ImVec2 at = ImGui::GetCursorScreenPos();
    const ImVec2 size{ImGui::GetContentRegionAvail().x, px(44)};
    ImGui::PushID(run.path.c_str());
    if (invisible_button("run", size)) actions.enqueue(OpenRun{run.path});
    ImGui::PopID();
    const bool hovered = ImGui::IsItemHovered();
    ImDrawList& list = *ImGui::GetWindowDrawList();
    if (hovered) list.AddRectFilled(at, {at.x + size.x, at.y + size.y}, theme().raised, px(6));
    draw_wrapped_text(list, {at.x + px(8), at.y + px(5)}, size.x - px(16), 1, run.name,
                      theme().text);
    std::string below = format_date_time(run.when);
    below +=
        (below.empty() ? "" : " \u00b7 ") + strings::format_bytes(static_cast<double>(run.bytes));
    if (run.world == "loopback") below += " \u00b7 loopback";
    const Color ink = !run.trouble.empty() ? theme().bad
                      : run.cut_off        ? theme().warn
                                           : theme().faint;
    if (!run.trouble.empty()) below = "cannot be read";
    else if (run.recording) below += " \u00b7 recording";
    else if (run.cut_off) below += " \u00b7 cut off";
    draw_text(list, {at.x + px(8), at.y + px(25)}, below, ink, ui().fonts.small);
    add_test_probe("run:" + run.path, at, {at.x + size.x, at.y + size.y});
    tooltip(run.name + "\n" + (run.trouble.empty() ? below : run.trouble) + "\n" + run.path);
  }
  if (runs.size() > shown && flat_button("All runs")) actions.enqueue(GoToPage{Page::runs});
}

}  // namespace window
