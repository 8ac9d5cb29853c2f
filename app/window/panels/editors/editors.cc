#include "app/window/panels/editors/editors.h"

#include <cmath>

#include "app/window/panels/editors/document_view.h"
#include "app/window/shell/keys.h"
#include "app/window/shell/panel_layout.h"
#include "app/window/widgets/widgets.h"
#include "imgui_internal.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kEditorsMargin = 14, kEditorsHeader = 48, kMinEditorWidth = 170;

std::string typed_text() {
  const ImGuiIO& io = ImGui::GetIO();
  const ImVector<ImWchar>& characters = io.InputQueueCharacters;
  std::string typed(4 * characters.size() + 1, '\0');
  const int room = static_cast<int>(typed.size());
  typed.resize(characters.empty()
                   ? 0
                   : ImTextStrToUtf8(typed.data(), room, characters.begin(), characters.end()));
  if (key_pressed(kEnter) && !io.KeyCtrl) typed += '\n';
  if (io.KeyCtrl && key_pressed(kV))
    if (const char* const pasted = ImGui::GetClipboardText()) typed += pasted;
  std::erase_if(typed, [](unsigned char c) { return (c < ' ' && c != '\n') || c == 0x7f; });
  return typed;
}

// This frame's keys, as the commands of a core::Document.
std::vector<std::string> keystrokes(const core::Document& document, const DocumentView& shown) {
  std::vector<std::string> commands;
  const ImVec2 cursor = shown.place_of(document.cursor);
  const auto go_to = [&](float x, float lines_down) {
    const float y = cursor.y + (lines_down + 0.5f) * DocumentView::line_height();
    commands.push_back("cursor " + std::to_string(shown.position_at({x, y})));
  };
  if (const std::string typed = typed_text(); !typed.empty())
    commands.push_back("type " + core::text(typed));
  if (key_pressed(kLeft)) commands.emplace_back("cursor left");
  if (key_pressed(kRight)) commands.emplace_back("cursor right");
  if (key_pressed(kUp)) go_to(cursor.x, -1);
  if (key_pressed(kDown)) go_to(cursor.x, 1);
  if (key_pressed(kHome)) go_to(0, 0);
  if (key_pressed(kEnd)) go_to(ImGui::GetIO().DisplaySize.x, 0);
  const bool deletes = key_pressed(kDelete) && document.cursor < plain_text_of(document).size();
  if (deletes) commands.emplace_back("cursor right");
  if (deletes || key_pressed(kBackspace)) commands.emplace_back("erase 1");
  return commands;
}

}  // namespace

bool EditorsPanel::has_documents(const RunView& view) {
  const auto& nodes = view.run.header().nodes;
  for (std::size_t i = 0; i < std::min(nodes.size(), view.moment.nodes.size()); ++i)
    if (view.moment.nodes[i].spell.shown != timeline::kNone &&
        !has_document_.contains(nodes[i].kind))
      has_document_[nodes[i].kind] = insides_.picture(view, nodes[i]).document.has_value();
  return std::ranges::any_of(has_document_, [](const auto& kind) { return kind.second; });
}

std::vector<EditorsPanel::Copy> EditorsPanel::copies_to_show(const RunView& view,
                                                             core::NodeId selected) {
  if (!has_documents(view)) return {};
  std::vector<Copy> copies;
  std::string group;
  for (const record::NodeInfo& node : view.run.header().nodes) {
    const auto known = has_document_.find(node.kind);
    if (known == has_document_.end() || !known->second || node.id > view.moment.nodes.size())
      continue;
    const auto& state = view.moment.nodes[node.id - 1].spell;
    copies.push_back({&node, insides_.picture(view, node).document.value_or(core::Document{}),
                      state.up && !state.paused});
    if (group.empty() || node.id == selected) group = node.group;
  }
  std::erase_if(copies, [&](const Copy& copy) { return copy.node->group != group; });
  const float fitting = std::max(1.0f, ImGui::GetContentRegionAvail().x / px(kMinEditorWidth));
  while (copies.size() > static_cast<std::size_t>(fitting))
    copies.erase(copies.end() - (copies.back().node->id == selected ? 2 : 1));
  return copies;
}

void EditorsPanel::draw(const RunView& view, const Selection& selection, ActionQueue& actions) {
  const std::vector<Copy> copies = copies_to_show(view, selection.node);
  if (copies.empty()) return empty("No node has a document yet.");
  if (ImGui::IsMouseClicked(0) || key_pressed(kEscape)) focused_ = core::kNobody;
  Region header{ImGui::GetCursorScreenPos(), ImGui::GetContentRegionAvail()};
  const float margin = px(kEditorsMargin);
  Region cards = header.cut(Edge::bottom, std::max(px(90), header.size.y - px(kEditorsHeader)));
  cards.cut(Edge::bottom, px(6));
  ImGui::SetCursorScreenPos({header.at.x + margin, header.at.y + px(10)});
  draw_header(view, copies, actions);
  const float width =
      std::floor((cards.size.x - margin) / static_cast<float>(copies.size()) - margin);
  for (const Copy& copy : copies) {
    cards.cut(Edge::left, margin);
    const Region card = cards.cut(Edge::left, width);
    const ImVec2 corner{card.at.x + card.size.x, card.at.y + card.size.y};
    ImDrawList& list = *ImGui::GetWindowDrawList();
    list.AddRectFilled(card.at, corner, theme().sunken, px(8));
    list.AddRect(card.at, corner, focused_ == copy.node->id ? theme().accent : theme().line, px(8));
    add_test_probe("editor:" + copy.node->name + ":" + plain_text_of(copy.document), card.at,
                   corner);
    if (begin_region(copy.node->name.c_str(), card.at, card.size, 0, px(12, 10)))
      draw_card(view, copy, copies, actions);
    ImGui::EndChild();
  }
}

void EditorsPanel::draw_header(const RunView& view, const std::vector<Copy>& copies,
                               ActionQueue& actions) {
  const bool is_cut =
      std::ranges::any_of(view.moment.links, [](const auto& link) { return link.faults.cut; });
  if (button("Heal and merge", {.primary = is_cut, .enabled = is_cut}, "heal")) {
    actions.issue_command("heal");
    actions.enqueue(Play{true});
  }
  const auto running = std::ranges::find_if(copies, &Copy::is_running);
  if (running != copies.end()) draw_merge_rules(view, *running, actions);
}

void EditorsPanel::draw_merge_rules(const RunView& view, const Copy& copy, ActionQueue& actions) {
  const world::Kind* const kind = kind_of_node(view, *copy.node);
  if (kind == nullptr) return;
  const auto setting =
      std::ranges::find(kind->settings, copy.document.merge_setting, &core::SettingInfo::name);
  if (setting == kind->settings.end()) return;
  const std::string current =
      group_value(*setting, settings_.settings_at(view), {copy.node->id}).value;
  ImGui::SameLine(0, px(24));
  constexpr std::string_view kLabel = "Merge with";
  const ImVec2 at = ImGui::GetCursorScreenPos();
  draw_text(*ImGui::GetWindowDrawList(), {at.x, at.y + ImGui::GetStyle().FramePadding.y}, kLabel,
            theme().muted);
  ImGui::Dummy(text_size(kLabel));
  for (const std::string& rule : setting->choices) {
    ImGui::SameLine(0, px(8));
    if (button(strings::capitalize(setting_label(rule)), {.primary = rule == current},
               setting->help))
      actions.issue_command("set " + copy.node->group + " " + setting->name + "=" + rule);
  }
}

void EditorsPanel::draw_card(const RunView& view, const Copy& copy, const std::vector<Copy>& all,
                             ActionQueue& actions) {
  const float width = ImGui::GetContentRegionAvail().x;
  std::string title = copy.node->name;
  if (const core::Region region = view.moment.nodes[copy.node->id - 1].location.region;
      region != core::Region::none)
    title += " \u00b7 " + std::string(core::title_of(region));
  fitted_text(title, width, author_color(copy.node->id), ui().fonts.strong);
  const float footer = ui().fonts.small->FontSize + ImGui::GetStyle().ItemSpacing.y;
  if (begin_region("text", ImGui::GetCursorScreenPos(), {width, -footer}, 0, px(2, 2), true))
    draw_text_area(view, copy, actions);
  ImGui::EndChild();
  fitted_text(comparison(copy, all), width, theme().muted, ui().fonts.small);
}

void EditorsPanel::draw_text_area(const RunView& view, const Copy& copy, ActionQueue& actions) {
  const DocumentView shown = DocumentView::draw(copy.document);
  if (!copy.is_running) return;
  if (ImGui::IsWindowHovered()) ImGui::SetMouseCursor(ImGuiMouseCursor_TextInput);
  const bool is_clicked = ImGui::IsWindowHovered() && ImGui::IsMouseClicked(0);
  if (is_clicked) focused_ = copy.node->id;
  else if (focused_ != copy.node->id || !ImGui::IsWindowFocused()) return;
  ImGui::GetCurrentContext()->WantTextInputNextFrame = 1;  // Letters are no shortcuts now.
  const ImVec2 cursor = shown.place_of(copy.document.cursor);
  ImGui::GetWindowDrawList()->AddRectFilled(
      cursor, {cursor.x + px(1.5f), cursor.y + DocumentView::line_height()}, theme().text);
  if (std::exchange(followed_cursor_, copy.document.cursor) != copy.document.cursor)
    ImGui::SetScrollFromPosY(cursor.y - ImGui::GetWindowPos().y);

  std::vector<std::string> commands = keystrokes(copy.document, shown);
  const bool resumes = !commands.empty() && !view.playing;  // Or the others would never see it.
  if (const std::size_t to = shown.position_at(ImGui::GetMousePos());
      is_clicked && to != copy.document.cursor)
    commands.push_back("cursor " + std::to_string(to));
  for (std::string& command : commands) command.insert(0, "send " + copy.node->name + " ");
  if (!commands.empty()) actions.enqueue(IssueCommands{std::move(commands)});
  if (resumes) actions.enqueue(Play{true});
  if (ImGui::GetIO().KeyCtrl && key_pressed(kZ)) actions.enqueue(Undo{});
}

std::string EditorsPanel::comparison(const Copy& copy, const std::vector<Copy>& all) {
  if (!copy.is_running) return "Not running";
  if (copy.document.runs.empty()) return "Click here and type";
  if (std::ranges::any_of(copy.document.runs, &core::TextRun::unshared))
    return "Shaded: nobody else has it yet";
  std::string same;
  for (const Copy& other : all)
    if (&other != &copy && plain_text_of(other.document) == plain_text_of(copy.document))
      same += (same.empty() ? "Same text as " : ", ") + other.node->name;
  return same.empty() && all.size() > 1 ? "Differs from the others" : same;
}

}  // namespace window
