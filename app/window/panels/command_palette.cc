#include "app/window/panels/command_palette.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "app/window/pages/runs_table_model.h"
#include "app/window/panels/palette_files.h"
#include "app/window/panels/settings/values.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/widgets.h"
#include "labs/analysis/reference/page.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"
#include "mechanisms/core/text.h"

namespace window {
namespace {

// Whether the line parses as a command.
bool parses_as_command(const std::string& line) {
  try {
    world::parse_command(line);
    return true;
  } catch (const world::BadCommand&) {
    return false;
  }
}

// Parses a time as displayed (00:12.480), in seconds (12.48), or with a unit (12480ms).
std::optional<core::Time> parse_typed_time(const std::string& typed) {
  core::Duration length{};
  if (core::parse(typed, length) && length >= core::Duration{}) return core::kStart + length;
  double seconds = 0;
  for (std::size_t from = 0; from <= typed.size();) {
    const std::size_t end = std::min(typed.find(':', from), typed.size());
    const std::string part = typed.substr(from, end - from);
    double value = 0;
    if (part.empty() || part.find_first_not_of("0123456789.") != std::string::npos ||
        !core::parse(part, value))
      return {};
    seconds = seconds * 60 + value;
    from = end + 1;
  }
  if (seconds > 1e8) return {};
  return core::kStart + core::Duration(static_cast<std::int64_t>(std::llround(seconds * 1e9)));
}

// Collects results with their scores.
class PaletteSearch {
 public:
  explicit PaletteSearch(std::string_view typed) : typed_(typed) {}
  void add_if_matches(PaletteEntry found, int bonus = 0) {
    const int score = typed_.empty() ? 1
                                     : std::max(fuzzy_match_score(typed_, found.title),
                                                fuzzy_match_score(typed_, found.detail) / 2);
    if (score == 0) return;
    found.score = score + bonus;
    entries_.push_back(std::move(found));
  }
  std::vector<PaletteEntry> take_results() {
    std::stable_sort(
        entries_.begin(), entries_.end(),
        [](const PaletteEntry& a, const PaletteEntry& b) { return a.score > b.score; });
    return std::move(entries_);
  }

 private:
  std::string_view typed_;
  std::vector<PaletteEntry> entries_;
};

void add_run_entries(PaletteSearch& search, const RunView& view) {
  for (const auto& node : view.run.header().nodes)
    search.add_if_matches(
        {node.name, "node · " + node.kind + " · " + node.group, "", SelectNode{node.id}, ""});
  std::map<std::string, const world::Kind*>
      kinds;  // Of each kind, the group with the most settings.
  std::set<std::string> groups;
  for (const auto& node : view.run.header().nodes) {
    const world::Kind* const kind = kind_of_node(view, node);
    if (kind != nullptr &&
        (!kinds.contains(node.kind) || kinds[node.kind]->settings.size() < kind->settings.size()))
      kinds[node.kind] = kind;
    groups.insert(node.group);
  }
  for (const auto& [kind_name, kind] : kinds) {
    for (const auto* metric : kind->metrics)
      search.add_if_matches({std::string(metric->name), "plot · " + std::string(metric->help), "",
                             AddPlot{std::string(metric->name)}, ""});
    for (const auto& setting : kind->settings)
      search.add_if_matches(
          {setting.name, "setting · " + setting.help, "", {}, "set " + setting.name + "="});
    for (const auto& tell : kind->admin_commands)
      search.add_if_matches(
          {"send .. " + std::string(tell.form), std::string(tell.help), "", {}, "send "});
  }
  for (const auto& form : world::command_syntaxes())
    search.add_if_matches(
        {std::string(form.form), std::string(form.help), "", {}, std::string(form.verb) + " "});
}

}  // namespace

int fuzzy_match_score(std::string_view typed, std::string_view text) {
  int score = 0;
  std::size_t at = 0;
  bool together = false;
  for (const char wanted : typed) {
    if (wanted == ' ') {
      together = false;
      continue;
    }
    std::size_t found = at;
    while (found < text.size() && strings::to_lower(text[found]) != strings::to_lower(wanted))
      ++found;
    if (found == text.size()) return 0;
    const bool begins = found == 0 || !std::isalnum(static_cast<unsigned char>(text[found - 1]));
    score += 10 + (together && found == at ? 15 : 0) + (begins ? 12 : 0) -
             static_cast<int>(std::min<std::size_t>(found - at, 8));
    together = true;
    at = found + 1;
  }
  return std::max(1, score - static_cast<int>(text.size()) / 16);
}

std::vector<PaletteEntry> find(const std::string& typed, const RunView* view,
                               const std::vector<guide::Lab>& labs,
                               const std::vector<library::RunEntry>& runs,
                               const std::vector<ActionEntry>& menu_actions,
                               const std::deque<std::string>& recent) {
  if (looks_like_path(typed)) return find_files(typed);
  std::vector<PaletteEntry> first;
  std::string query = typed;
  if (view != nullptr && typed.starts_with(":")) {
    if (const auto at = parse_typed_time(typed.substr(1)))
      first.push_back({"Go to " + strings::format_time(*at), "moment", "", Seek{*at}, ""});
    else first.push_back({":12.4", "a time: seconds, 00:12.400, or 12400ms", "", {}, ":"});
    return first;
  }
  const bool only_commands = typed.starts_with(">");
  if (only_commands) query = typed.substr(1);
  if (view != nullptr && parses_as_command(query))
    first.push_back({query, "run this command", "", IssueCommand{query}, ""});
  PaletteSearch search(query);
  const auto newness = [&](const std::string& title) {
    const auto it = std::find(recent.begin(), recent.end(), title);
    return it == recent.end() ? 0 : 30 - static_cast<int>(it - recent.begin());
  };
  if (!only_commands) {
    for (const auto& action : menu_actions)
      search.add_if_matches(
          {action.name, action.help, action.keys.empty() ? "" : chord_text(action.keys.front()),
           action.action, ""},
          newness(action.name) + 2);
    for (const auto& lab : labs)
      search.add_if_matches(
          {lab.title, "lab · " + lab.summary, "", OpenLab{lab.name, {}, false, {}}, ""},
          newness(lab.title));
    for (const reference::Page& page : reference::pages()) {
      const std::string title = "Reference: " + page.title;
      // It ranks as without its prefix, and so before the metrics that begin with its name.
      const int by_name = fuzzy_match_score(query, page.title);
      const int prefix_cost = by_name > 0 ? by_name - fuzzy_match_score(query, title) : 0;
      search.add_if_matches({title, "", "", OpenReference{page.name}, ""},
                            newness(title) + prefix_cost);
    }
    for (const auto& run : runs)
      if (run.trouble.empty())
        search.add_if_matches({run.name,
                               "run · " + cell_text(run, RunColumn::when) +
                                   (run.tags.empty() ? "" : " · " + strings::join(run.tags, ", ")) +
                                   (run.note.empty() ? "" : " · " + run.note),
                               "", OpenRun{run.path}, ""},
                              newness(run.name));
  }
  if (view != nullptr) add_run_entries(search, *view);
  auto rest = search.take_results();
  first.insert(first.end(), std::make_move_iterator(rest.begin()),
               std::make_move_iterator(rest.end()));
  return first;
}

void CommandPalette::open(const std::string& typed) {
  open_ = just_opened_ = true;
  typed_ = typed;
  searched_ = "?";
  picked_ = 0;
}

void CommandPalette::activate_entry(const PaletteEntry& found, ActionQueue& actions) {
  if (!found.fill.empty()) {
    typed_ = found.fill;
    just_opened_ = true;  // Put the cursor after the completion.
    return;
  }
  std::erase(recent_, found.title);
  recent_.push_front(found.title);
  if (recent_.size() > 12) recent_.pop_back();
  actions.enqueue(found.action);
  open_ = false;
}

void CommandPalette::draw_list(ImVec2 at, ImVec2 size, ActionQueue& actions) {
  ImGui::SetCursorScreenPos(at);
  // The clipper requires rows without spacing.
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  ImGui::BeginChild("found", size);
  const float row = px(34);
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(found_.size()), row);
  std::size_t chosen = found_.size();
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const auto index = static_cast<std::size_t>(i);
      const PaletteEntry& found = found_[index];
      const ImVec2 p = ImGui::GetCursorScreenPos();
      const float width = ImGui::GetContentRegionAvail().x;
      ImGui::PushID(i);
      if (invisible_button("row", {width, row})) chosen = index;
      ImGui::PopID();
      if (ImGui::IsItemHovered() &&
          (ImGui::GetIO().MouseDelta.x != 0 || ImGui::GetIO().MouseDelta.y != 0))
        picked_ = index;
      ImDrawList& list = *ImGui::GetWindowDrawList();
      if (index == picked_) list.AddRectFilled(p, {p.x + width, p.y + row}, theme().raised, px(5));
      const float y = p.y + (row - ui().fonts.body->FontSize) / 2;
      const float title = std::min(text_size(found.title, ui().fonts.body).x, width * 0.55f);
      draw_text(list, {p.x + px(12), y}, found.title, theme().text, ui().fonts.body);
      const float keys = found.keys.empty() ? 0 : text_size(found.keys, ui().fonts.mono).x + px(12);
      list.PushClipRect({p.x + title + px(24), p.y}, {p.x + width - keys - px(12), p.y + row},
                        true);
      list.AddText(ui().fonts.small, ui().fonts.small->FontSize, {p.x + title + px(28), y + px(1)},
                   theme().faint, found.detail.data(), found.detail.data() + found.detail.size());
      list.PopClipRect();
      if (!found.keys.empty())
        draw_text(list, {p.x + width - px(12), y}, found.keys, theme().muted, ui().fonts.mono, 1);
      add_test_probe("found:" + found.title, p, {p.x + width, p.y + row});
    }
  if (static_cast<float>(picked_) * row < ImGui::GetScrollY())
    ImGui::SetScrollY(static_cast<float>(picked_) * row);
  if (static_cast<float>(picked_ + 1) * row > ImGui::GetScrollY() + size.y)
    ImGui::SetScrollY(static_cast<float>(picked_ + 1) * row - size.y);
  ImGui::EndChild();
  ImGui::PopStyleVar();
  if (chosen < found_.size()) activate_entry(PaletteEntry(found_[chosen]), actions);
}

void CommandPalette::draw(const RunView* view, const std::vector<guide::Lab>& labs,
                          const std::vector<library::RunEntry>& runs,
                          const std::vector<ActionEntry>& menu_actions, ActionQueue& actions) {
  if (!open_) return;
  const ImVec2 screen = ImGui::GetIO().DisplaySize;
  const ImVec2 size{std::min(px(680), screen.x - px(40)), std::min(px(460), screen.y - px(120))};
  const ImVec2 at{std::floor((screen.x - size.x) / 2), px(72)};
  ImGui::SetNextWindowPos(at);
  ImGui::SetNextWindowSize(size);
  ImGui::SetNextWindowFocus();
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(12, 12));
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  ImGui::Begin(
      "palette", nullptr,
      ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove | ImGuiWindowFlags_NoSavedSettings);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  if (just_opened_) focus_next_field();
  text_field("find", typed_,
             "A lab, a run, a command, a node, a metric, a setting, :12.4s, ~/a file");
  just_opened_ = false;
  if (typed_ != searched_) {
    found_ = find(typed_, view, labs, runs, menu_actions, recent_);
    searched_ = typed_;
    picked_ = 0;
  }
  const ImVec2 below = ImGui::GetCursorScreenPos();
  if (found_.empty()) {
    ImGui::SetCursorScreenPos({below.x + px(12), below.y + px(8)});
    muted_text(looks_like_path(typed_)
                   ? "No lab file (.md), run (.run) or folder starts with this."
                   : "Nothing found. You can also type a command: partition S1 | S2 S3");
  } else {
    draw_list(below, {size.x - px(24), at.y + size.y - px(12) - below.y}, actions);
  }
  if (!found_.empty()) {
    if (key_pressed(kDown)) picked_ = std::min(picked_ + 1, found_.size() - 1);
    if (key_pressed(kUp) && picked_ > 0) --picked_;
    if (key_pressed(kEnter, false) || key_pressed(kKeypadEnter, false))
      activate_entry(PaletteEntry(found_[std::min(picked_, found_.size() - 1)]), actions);
  }
  const bool elsewhere =
      ImGui::IsMouseClicked(0) && !ImGui::IsWindowHovered(ImGuiHoveredFlags_ChildWindows);
  if (key_pressed(kEscape, false) || elsewhere) open_ = false;
  ImGui::End();
}

}  // namespace window
