// Search trees, lock tables and wait-for graphs, drawn large.
#include <algorithm>
#include <cmath>
#include <map>
#include <numbers>
#include <set>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

float label_width(const std::string& text) { return text_size(text, ui().fonts.small).x + px(12); }

void draw_tag(ImVec2 at, const std::string& label, Color ink, bool filled) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 end{at.x + label_width(label), at.y + px(22)};
  list.AddRectFilled(at, end, theme().ground, px(4));
  if (filled) list.AddRectFilled(at, end, faded(ink, 0.22f), px(4));
  list.AddRect(at, end, ink, px(4), 0, px(1.2f));
  draw_text(list, {at.x + px(6), at.y + px(4)}, label, theme().text, ui().fonts.small);
  add_test_probe("picture:tag:" + label, at, end);
}

// The labels of as many nodes as fit side by side.
std::vector<std::string> labels_that_fit(const std::vector<core::Tree::Node>& level, float room) {
  std::vector<std::string> labels;
  for (const core::Tree::Node& node : level) {
    std::string text = strings::join(node, "  ");
    if (labels.empty()) text = ellipsize_to_width(text, room - px(20), ui().fonts.small);
    room -= label_width(text) + px(6);
    if (room < 0) break;
    labels.push_back(std::move(text));
  }
  return labels;
}

bool closes_cycle(const std::vector<core::WaitEdge>& waits, const core::WaitEdge& edge) {
  std::set<std::string> reached{edge.blocker};
  for (std::size_t visited = 0; visited < reached.size();) {
    visited = reached.size();
    for (const core::WaitEdge& wait : waits)
      if (reached.contains(wait.waiter)) reached.insert(wait.blocker);
  }
  return reached.contains(edge.waiter);
}

// Runs between the edges of two tags, slightly offset to leave room for the opposite arrow.
void draw_wait_arrow(ImVec2 from, ImVec2 to, ImVec2 half, Color ink) {
  const float length = std::max(1.0f, std::hypot(to.x - from.x, to.y - from.y));
  const ImVec2 way{(to.x - from.x) / length, (to.y - from.y) / length};
  const float margin =
      1 / std::max({std::abs(way.x) / half.x, std::abs(way.y) / half.y, 1 / length});
  const auto point = [&](float along, float aside) {
    return ImVec2{from.x + way.x * along - way.y * px(aside),
                  from.y + way.y * along + way.x * px(aside)};
  };
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float tip = length - margin;
  list.AddLine(point(margin, 5), point(tip - px(6), 5), ink, px(1.6f));
  list.AddTriangleFilled(point(tip, 5), point(tip - px(9), 9), point(tip - px(9), 1), ink);
}

}  // namespace

void draw_search_tree(const core::Tree& tree) {
  if (tree.keys == 0) return;
  const Theme& t = theme();
  draw_caption_line("B+ tree: " + strings::format_count(tree.keys, "key") + ", " +
                        strings::format_count(tree.levels.size(), "level"),
                    t.muted);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float width = ImGui::GetContentRegionAvail().x - px(16);
  std::vector<ImVec2> parents;  // For each node of the next level, where its edge starts.
  for (const auto& level : tree.levels) {
    ImVec2 at = reserve_area(34);
    const auto labels = labels_that_fit(level, width);
    float spare = width;
    for (const auto& label : labels) spare -= label_width(label);
    spare /= static_cast<float>(labels.size() + 1);
    if (labels.size() < std::max(level.size(), parents.size()))
      draw_text(list, {at.x + width, at.y}, "\u2026", t.muted);
    std::vector<ImVec2> next;
    for (std::size_t i = 0; i < labels.size(); ++i) {
      at.x += spare;
      const float middle = at.x + label_width(labels[i]) / 2;
      if (i < parents.size()) list.AddLine(parents[i], {middle, at.y}, t.strong_line, px(1));
      const bool leaf = &level == &tree.levels.back();
      draw_tag(at, labels[i], leaf ? t.accent : t.strong_line, leaf);
      next.insert(next.end(), level[i].size() + 1, {middle, at.y + px(22)});
      at.x += label_width(labels[i]);
    }
    parents = std::move(next);
  }
}

void draw_locks(const std::vector<core::LockRow>& locks) {
  if (locks.empty()) return;
  const bool contended = std::any_of(locks.begin(), locks.end(),
                                     [](const auto& lock) { return !lock.waiting.empty(); });
  const Theme& t = theme();
  draw_caption_line(contended ? "Lock holders and waiters" : "Lock holders", t.muted);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  for (const core::LockRow& lock : locks) {
    ImVec2 at = reserve_area(24);
    const float right = at.x + ImGui::GetContentRegionAvail().x;
    draw_text(list, {at.x, at.y + px(3)},
              ellipsize_to_width(lock.key.empty() ? "all keys" : lock.key, px(62)), t.text);
    at.x += px(66);
    const std::size_t count = lock.held.size() + lock.waiting.size();
    for (std::size_t i = 0; i < count; ++i) {
      const bool holds = i < lock.held.size();
      std::string text = holds ? lock.held[i] : lock.waiting[i - lock.held.size()];
      if (text.empty()) text = "this node";
      if (at.x + label_width(text) + px(26) > right) {
        draw_text(list, {at.x, at.y + px(4)}, "+" + std::to_string(count - i), t.muted,
                  ui().fonts.small);
        break;
      }
      draw_tag(at, text, holds ? t.accent : t.warn, holds);
      at.x += label_width(text) + px(4);
    }
  }
}

void draw_wait_for_graph(const std::vector<core::WaitEdge>& waits) {
  constexpr std::size_t kMaxDrawn = 8;
  if (waits.empty()) return;
  const Theme& t = theme();
  const bool deadlock = std::any_of(waits.begin(), waits.end(),
                                    [&](const auto& wait) { return closes_cycle(waits, wait); });
  draw_caption_line(deadlock ? "Wait-for graph: deadlock" : "Wait-for graph",
                    deadlock ? t.bad : t.muted);
  std::map<std::string, ImVec2> centers;
  for (const core::WaitEdge& wait : waits)
    if (centers.size() + 2 <= kMaxDrawn) {
      centers[wait.waiter];
      centers[wait.blocker];
    }
  const float tall = centers.size() > 2 ? 130 : 28, half = ImGui::GetContentRegionAvail().x / 2;
  const ImVec2 at = reserve_area(tall);
  float angle = 0;
  for (auto& [name, center] : centers) {
    center = {at.x + half - std::cos(angle) * half * 0.65f,
              at.y + px(tall / 2) - std::sin(angle) * px(tall / 2 - 13)};
    angle += 2 * std::numbers::pi_v<float> / static_cast<float>(centers.size());
  }
  for (const core::WaitEdge& wait : waits)
    if (centers.contains(wait.waiter) && centers.contains(wait.blocker))
      draw_wait_arrow(centers[wait.waiter], centers[wait.blocker],
                      {label_width(wait.blocker) / 2 + px(4), px(16)},
                      closes_cycle(waits, wait) ? t.bad : t.warn);
  for (const auto& [name, center] : centers)
    draw_tag({center.x - label_width(name) / 2, center.y - px(11)}, name, t.strong_line, false);
}

}  // namespace window
