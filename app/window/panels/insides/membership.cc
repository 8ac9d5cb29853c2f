// What nodes believe of others, drawn large: the breakers of one node, and the membership views of
// a whole group.
#include <algorithm>
#include <set>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

void draw_breaker(const RunView& view, const core::BreakerView& breaker_view,
                  const std::string& whose) {
  using State = core::BreakerViewState;
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(26);
  const auto point = [&](float x, float y) { return ImVec2{at.x + px(x), at.y + px(y)}; };
  const Color ink = breaker_view.state == State::closed ? t.good : t.warn;
  list.AddLine(point(0, 16), point(20, 16), ink, px(2));
  list.AddLine(point(52, 16), point(72, 16), ink, px(2));
  for (const float x : {20.0f, 52.0f}) list.AddCircleFilled(point(x, 16), px(3.5f), ink, 12);
  if (breaker_view.state == State::closed)
    list.AddLine(point(20, 16), point(52, 16), ink, px(2.4f));
  if (breaker_view.state == State::open) list.AddLine(point(20, 16), point(47, 1), ink, px(2.4f));
  if (breaker_view.state == State::half_open)
    for (const float x : {0.0f, 11.0f, 22.0f})
      list.AddLine(point(20 + x, 16 - x / 4), point(27 + x, 14 - x / 4), ink, px(2.4f));
  const std::string text = whose + "breaker for " + node_name(view.run, breaker_view.to) +
                           (breaker_view.all ? " and the others" : "") +
                           (breaker_view.state == State::closed ? ": closed"
                            : breaker_view.state == State::open ? ": open"
                                                                : ": half open");
  const float width = ImGui::GetContentRegionAvail().x;
  draw_text(list, point(96, 7), ellipsize_to_width(text, width - px(96)),
            breaker_view.state == State::closed ? t.muted : t.warn);
  add_test_probe("picture:switch:" + text, at, {at.x + width, at.y + px(24)});
}

core::Belief member_status(const MemberView& row, core::NodeId about) {
  const auto found = std::find_if(row.doubts.begin(), row.doubts.end(),
                                  [&](const auto& doubt) { return doubt.node == about; });
  return found == row.doubts.end() ? core::Belief::alive : found->belief;
}

// All nodes of the groups that have a doubted node.
std::vector<core::NodeId> groups_with_suspects(const RunView& view,
                                               const std::vector<MemberView>& rows) {
  std::set<std::string_view> groups;
  for (const MemberView& row : rows)
    for (const core::PeerView& peer_view : row.doubts)
      if (const auto* const info = view.run.node(peer_view.node)) groups.insert(info->group);
  std::vector<core::NodeId> columns;
  for (const auto& info : view.run.header().nodes)
    if (groups.contains(info.group)) columns.push_back(info.id);
  return columns;
}

// The most doubted first: "M4: 2 say dead, 1 suspects it".
void draw_suspicions(const RunView& view, const std::vector<MemberView>& rows,
                     const std::vector<core::NodeId>& columns) {
  struct Doubts {
    core::NodeId about;
    std::size_t dead = 0, suspected = 0;
  };
  std::vector<Doubts> suspicions;
  for (const auto about : columns) {
    Doubts doubts{about};
    for (const MemberView& row : rows) {
      const core::Belief belief = member_status(row, about);
      doubts.dead += belief == core::Belief::dead;
      doubts.suspected += belief == core::Belief::suspected;
    }
    if (doubts.dead + doubts.suspected > 0) suspicions.push_back(doubts);
  }
  std::stable_sort(suspicions.begin(), suspicions.end(), [](const auto& a, const auto& b) {
    return a.dead + a.suspected > b.dead + b.suspected;
  });
  suspicions.resize(std::min<std::size_t>(suspicions.size(), 3));
  for (const auto& [about, dead, suspected] : suspicions) {
    std::string text = node_name(view.run, about) + ": ";
    if (dead > 0)
      text += std::to_string(dead) + (dead == 1 ? " says dead" : " say dead") +
              (suspected > 0 ? ", " : "");
    if (suspected > 0)
      text += std::to_string(suspected) + (suspected == 1 ? " suspects it" : " suspect it");
    draw_caption_line(text, dead > 0 ? theme().bad : theme().warn);
  }
}

// Alive is a thin bar, suspected an outline, dead filled: they differ without their colors, too.
void paint_member_status(ImDrawList& list, core::Belief belief, ImVec2 least, ImVec2 greatest) {
  const Theme& t = theme();
  const float inset = (greatest.y - least.y) * 0.3f;
  if (belief == core::Belief::alive)
    return list.AddRectFilled({least.x, least.y + inset}, {greatest.x, greatest.y - inset},
                              faded(t.good, 0.7f), px(2));
  if (belief == core::Belief::dead) return list.AddRectFilled(least, greatest, t.bad, px(3));
  list.AddRectFilled(least, greatest, faded(t.warn, 0.35f), px(3));
  list.AddRect(least, greatest, t.warn, px(3), 0, px(1.5f));
}

}  // namespace

void draw_breakers(const RunView& view, const core::Picture& picture, const std::string& whose) {
  for (const core::BreakerView& breaker_view : picture.switches)
    draw_breaker(view, breaker_view, whose);
  // A closed breaker is known only by the results that it collects.
  for (const core::BreakerCallStats& recent : picture.results) {
    const auto same = [&](const core::BreakerView& breaker_view) {
      return breaker_view.all == recent.all && (breaker_view.all || breaker_view.to == recent.to);
    };
    if (recent.to != core::kNobody &&
        std::none_of(picture.switches.begin(), picture.switches.end(), same))
      draw_breaker(view, {recent.to, core::BreakerViewState::closed, recent.all}, whose);
  }
}

void draw_membership_matrix(const RunView& view, const std::vector<MemberView>& rows) {
  const std::vector<core::NodeId> columns = groups_with_suspects(view, rows);
  if (columns.empty()) return;
  const Theme& t = theme();
  ImFont* const small = ui().fonts.small;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_caption_line("What each node (row) believes of the others", t.muted);
  const float label = px(40), head = px(18);
  const float wide = std::min(
      px(38), (ImGui::GetContentRegionAvail().x - label) / static_cast<float>(columns.size()));
  const float row_height = std::min(19.0f, 300 / static_cast<float>(rows.size())),
              tall = px(row_height);
  const ImVec2 at = reserve_area(20 + row_height * static_cast<float>(rows.size()));
  const auto x_of = [&](std::size_t column) {
    return at.x + label + wide * static_cast<float>(column);
  };
  for (std::size_t i = 0; i < columns.size(); ++i)
    if (const std::string name = node_name(view.run, columns[i]);
        text_size(name, small).x < wide - px(2))
      draw_text(list, {x_of(i) + wide / 2, at.y}, name, t.muted, small, 0.5f);
  float y = at.y + head;
  for (const MemberView& row : rows) {
    const std::string name = node_name(view.run, row.node);
    if (row.opened)
      list.AddRectFilled({at.x, y}, {x_of(columns.size()), y + tall}, t.raised, px(3));
    if (row_height >= 14)
      draw_text(list, {at.x + px(4), y + tall / 2 - px(7)},
                ellipsize_to_width(name, label - px(6), small), row.opened ? t.text : t.muted,
                small);
    if (!row.up && row_height >= 14)
      draw_text(list, {x_of(0) + px(4), y + tall / 2 - px(7)}, "down", t.muted, small);
    for (std::size_t i = 0; row.up && i < columns.size(); ++i) {
      if (columns[i] == row.node) continue;
      const core::Belief belief = member_status(row, columns[i]);
      const ImVec2 least{x_of(i) + wide * 0.1f, y + tall * 0.12f},
          greatest{x_of(i) + wide * 0.9f, y + tall * 0.88f};
      paint_member_status(list, belief, least, greatest);
      if (ui().probes != nullptr)
        add_test_probe("picture:belief:" + name + ":" + node_name(view.run, columns[i]) + ":" +
                           std::string(core::name_of(belief)),
                       least, greatest);
    }
    y += tall;
  }
  draw_suspicions(view, rows, columns);
}

}  // namespace window
