// The parts of a node, such as its ranges: all of them small, and one of them large.
#include <algorithm>
#include <span>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr std::size_t kMaxTiles = 120, kFewTiles = 12;
constexpr float kTileTall = 30, kTileGap = 4, kMinTileWide = 44;

const PartInsides* find_part(const NodeParts& node, const std::string& name) {
  const auto found =
      std::find_if(node.all->begin(), node.all->end(),
                   [&](const PartInsides& part_insides) { return part_insides.name == name; });
  return found == node.all->end() ? nullptr : &*found;
}

// `range` if there are many parts and all are called `range N`; their tiles then show only the
// number.
std::string common_name_prefix(const std::vector<PartInsides>& parts) {
  const std::string word = parts.front().name.substr(0, parts.front().name.find(' '));
  const bool shared = std::all_of(parts.begin(), parts.end(), [&](const auto& part) {
    return part.name.starts_with(word + " ");
  });
  return shared && parts.size() > kFewTiles ? word : "";
}

// The last entries, colored by epoch as in the large picture. Those that are not committed are
// faint.
void paint_log_tail(ImDrawList& list, const core::LogTail& log, ImVec2 at, float width) {
  constexpr std::uint64_t kShown = 8;
  const Theme& t = theme();
  const std::uint64_t count = std::min(kShown, log.last);
  const float step = std::min(px(8), width / static_cast<float>(kShown));
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint64_t back = count - i, epoch = back <= log.epochs.size()
                                                      ? log.epochs[log.epochs.size() - back]
                                                      : 0;
    const Color ink = epoch == 0 ? t.accent : t.series[epoch % t.series.size()];
    const float x = at.x + step * static_cast<float>(i);
    list.AddRectFilled({x, at.y}, {x + step - px(1), at.y + px(5)},
                       faded(ink, log.last + 1 - back <= log.commit ? 0.9f : 0.3f));
  }
}

struct PartTile {
  const PartInsides& part;
  std::string label;
  bool chosen = false, differs = false;
};

// True: it was clicked.
bool draw_tile(const std::string& node, const PartTile& tile, ImVec2 at, float width) {
  const Theme& t = theme();
  const PartInsides& part = tile.part;
  const ImVec2 end{at.x + width, at.y + px(kTileTall)};
  ImGui::SetCursorScreenPos(at);
  const bool clicked =
      invisible_button(("##part " + node + part.name).c_str(), {width, px(kTileTall)});
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddRectFilled(at, end,
                     ImGui::IsItemHovered() ? t.hovered
                     : part.leads           ? faded(t.accent, 0.3f)
                                            : t.raised,
                     px(4));
  tooltip(part.name + (part.role.empty() ? "" : ": " + part.role));
  if (tile.differs) list.AddRect(at, end, t.warn, px(4), 0, px(1.2f));
  if (tile.chosen)
    list.AddRect({at.x - px(2), at.y - px(2)}, {end.x + px(2), end.y + px(2)}, t.text, px(5), 0,
                 px(1.6f));
  draw_text(list, {at.x + px(5), at.y + px(3)},
            ellipsize_to_width(tile.label, width - px(9), ui().fonts.small),
            part.leads || tile.chosen ? t.text : t.muted, ui().fonts.small);
  if (part.picture.log)
    paint_log_tail(list, *part.picture.log, {at.x + px(5), end.y - px(10)}, width - px(9));
  add_test_probe("picture:part:" + node + ":" + part.name + (tile.differs ? ":differs" : ""), at,
                 end);
  return clicked;
}

// `other`: the node that it is compared with, or null.
void draw_tiles(const NodeParts& node, const NodeParts* other, std::string& chosen) {
  const std::vector<PartInsides>& parts = *node.all;
  const std::string word = common_name_prefix(parts);
  const auto led = static_cast<std::size_t>(
      std::count_if(parts.begin(), parts.end(), [](const auto& item) { return item.leads; }));
  gap(6);
  draw_caption_line(node.node + " holds " +
                        strings::format_count(parts.size(), word.empty() ? "part" : word) +
                        (led == 0 ? "" : " and leads " + std::to_string(led) + " (blue)"),
                    theme().muted);
  std::vector<PartTile> tiles;
  float width = px(kMinTileWide);
  for (const PartInsides& part : std::span(parts).first(std::min(kMaxTiles, parts.size()))) {
    const PartInsides* const copy = other != nullptr ? find_part(*other, part.name) : nullptr;
    const bool differs = copy != nullptr && copy->picture.log && part.picture.log &&
                         logs_diverge(*part.picture.log, *copy->picture.log);
    tiles.push_back(
        {part, part.name.substr(word.empty() ? 0 : word.size() + 1), part.name == chosen, differs});
    width = std::max(width, text_size(tiles.back().label, ui().fonts.small).x + px(10));
  }
  const float room = ImGui::GetContentRegionAvail().x;
  width = std::min(width, room);
  const auto columns =
      static_cast<std::size_t>(std::max(1.0f, (room + px(kTileGap)) / (width + px(kTileGap))));
  const ImVec2 at = ImGui::GetCursorScreenPos();
  for (std::size_t i = 0; i < tiles.size(); ++i) {
    const ImVec2 corner{at.x + (width + px(kTileGap)) * static_cast<float>(i % columns),
                        at.y + px(kTileTall + kTileGap) * static_cast<float>(i / columns)};
    if (draw_tile(node.node, tiles[i], corner, width)) chosen = tiles[i].part.name;
  }
  ImGui::SetCursorScreenPos(at);
  reserve_area((kTileTall + kTileGap) * static_cast<float>((tiles.size() + columns - 1) / columns));
  if (parts.size() > tiles.size())
    draw_caption_line("and " + std::to_string(parts.size() - tiles.size()) + " more",
                      theme().muted);
}

}  // namespace

std::string draw_parts(const RunView& view, const std::vector<NodeParts>& nodes,
                       std::string& chosen) {
  const auto first = std::find_if(nodes.begin(), nodes.end(),
                                  [](const NodeParts& node) { return !node.all->empty(); });
  if (first == nodes.end()) return "";
  if (std::none_of(nodes.begin(), nodes.end(),
                   [&](const NodeParts& node) { return find_part(node, chosen) != nullptr; }))
    chosen = first->all->front().name;
  const std::string before = chosen;
  for (std::size_t i = 0; i < nodes.size(); ++i)
    if (!nodes[i].all->empty())
      draw_tiles(nodes[i], nodes.size() == 2 ? &nodes[1 - i] : nullptr, chosen);
  std::vector<NodeInsides> copies;
  std::string roles;
  for (const NodeParts& node : nodes) {
    const PartInsides* const part = find_part(node, chosen);
    if (part == nullptr) continue;
    copies.push_back({node.node, part->picture, part->leads, {}});
    if (!part->role.empty())
      roles +=
          (roles.empty() ? ": " : ", ") + part->role + (nodes.size() > 1 ? " on " + node.node : "");
  }
  draw_caption_line(chosen + roles, theme().text);
  // A click on a tile must have a visible effect.
  if (chosen != before &&
      ImGui::GetCursorScreenPos().y + px(80) > ImGui::GetWindowPos().y + ImGui::GetWindowHeight())
    ImGui::SetScrollHereY(0.6f);
  ImGui::PushID("part");  // The node itself may show the same keys.
  std::string clicked = draw_insides(view, copies);
  ImGui::PopID();
  return clicked;
}

}  // namespace window
