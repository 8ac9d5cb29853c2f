// The gallery's sidebar: Start, the subjects with the user's progress, and ways to practice.
#include <algorithm>
#include <cmath>

#include "app/window/pages/gallery/gallery.h"

namespace window {
namespace {

bool sidebar_row(const std::string& title, bool selected, const std::string& note = "",
                 Color note_color = 0) {
  // Rows move closer in a low window, so that the last ones stay in sight.
  const float height = std::floor(std::clamp(ImGui::GetWindowHeight() / 33, px(22), px(29)));
  const bool pressed = invisible_button(title.c_str(), {ImGui::GetContentRegionAvail().x, height});
  const ImVec2 at = ImGui::GetItemRectMin(), end = ImGui::GetItemRectMax();
  const float top = std::floor(at.y + (height - px(17)) / 2);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (selected || ImGui::IsItemHovered())
    list.AddRectFilled(at, end, faded(theme().raised, selected ? 1 : 0.5f), px(6));
  ImFont* const font = selected ? ui().fonts.strong : ui().fonts.body;
  const float room = end.x - at.x - text_size(note, ui().fonts.small).x - px(28);
  draw_text(list, {at.x + px(12), top}, ellipsize_to_width(title, room, font), theme().text, font);
  if (!note.empty())
    draw_text(list, {end.x - px(10), top + px(1)}, note, note_color, ui().fonts.small, 1);
  add_test_probe("section:" + title, at, end);
  return pressed;
}

void sidebar_heading(std::string_view title) {
  gap(20);
  ImGui::SetCursorPosX(ImGui::GetCursorPosX() + px(12));
  section_heading(title);
  gap(6);
}

}  // namespace

void Gallery::draw_sidebar(const Frame& frame) {
  std::size_t challenges = 0, won = 0, mistakes = 0;
  for (const guide::Lab& lab : frame.labs) {
    challenges += lab.challenges.size();
    const auto saved = frame.progress.find(lab.name);
    if (saved == frame.progress.end()) continue;
    mistakes += library::wrong_answers(lab, saved->second).size();
    for (const guide::Challenge& challenge : lab.challenges)
      if (library::has_won(challenge, saved->second)) ++won;
  }
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 1));
  draw_link("Start", {}, 0, 0);
  draw_link("Reference", {Section::Kind::reference}, 0, 0);
  sidebar_heading("Subjects");
  draw_subject_links(frame, false);
  sidebar_heading("Practice");
  draw_subject_links(frame, true);
  draw_link("Challenges", {Section::Kind::challenges}, won, challenges);
  if (sidebar_row("Design exercises", false)) frame.actions.enqueue(OpenDesign{});
  if (sidebar_row("Transaction desk", false)) frame.actions.enqueue(OpenDialog{"desk"});
  draw_link("Review mistakes", {Section::Kind::review}, 0, mistakes);
  ImGui::PopStyleVar();
}

void Gallery::draw_subject_links(const Frame& frame, bool practice) {
  for (std::size_t i = 0; i < syllabus_.subjects.size(); ++i) {
    const guide::Syllabus::Subject& subject = syllabus_.subjects[i];
    if (subject.practice != practice) continue;
    const LabCards cards = cards_of_family(frame.cards, subject.family);
    if (cards.empty()) continue;
    ImGui::PushID(subject.family.c_str());
    draw_link(subject.title, {Section::Kind::subject, i}, count_finished(cards), cards.size());
    ImGui::PopID();
  }
}

void Gallery::draw_link(const std::string& title, Section section, std::size_t done,
                        std::size_t total) {
  std::string note = total > 0 ? std::to_string(total) : "";
  if (done > 0) note = std::to_string(done) + " of " + note;
  const bool selected = section_ == section && search_.empty();
  if (sidebar_row(title, selected, note, done == total ? theme().good : theme().muted))
    go_to(section);
}

}  // namespace window
