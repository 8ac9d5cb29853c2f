// Large views of node data: logs, keys with their versions, and key ownership.
#include <algorithm>
#include <map>
#include <numbers>

#include "app/window/panels/insides/insides.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr std::uint64_t kColumns = 8;

// The position of this index among the last entries; kColumns if it is not among them.
std::size_t entry_offset(const core::LogTail& log, std::uint64_t index) {
  const std::uint64_t length = std::max(log.epochs.size(), log.texts.size());
  return index > log.last || index + length <= log.last
             ? kColumns
             : static_cast<std::size_t>(index + length - log.last - 1);
}

std::uint64_t epoch_at(const core::LogTail& log, std::size_t place) {
  return place < log.epochs.size() ? log.epochs[place] : 0;
}
std::string entry_text_at(const core::LogTail& log, std::size_t place) {
  return place < log.texts.size() ? log.texts[place] : "";
}

// The first entry at which two logs differ; 0 if they agree as far as is known.
std::uint64_t first_divergence(const core::LogTail& a, const core::LogTail& b) {
  const std::uint64_t last = std::min(a.last, b.last);
  for (std::uint64_t i = last < kColumns ? 1 : last - kColumns + 1; i <= last; ++i) {
    const std::size_t first = entry_offset(a, i), other = entry_offset(b, i);
    if (first == kColumns || other == kColumns) continue;
    if (epoch_at(a, first) != epoch_at(b, other) ||
        entry_text_at(a, first) != entry_text_at(b, other))
      return i;
  }
  return 0;
}

void draw_log_row(const NodeInsides& node, std::uint64_t top, std::uint64_t parted, float label) {
  const Theme& t = theme();
  const core::LogTail& log = *node.picture.log;
  ImFont* const small = ui().fonts.small;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = reserve_area(32);
  if (label > 0)
    draw_text(list, {at.x, at.y + px(5)}, ellipsize_to_width(node.name, label - px(6)), t.text,
              ui().fonts.strong);
  const float gap = px(4), left = at.x + label;
  const float wide = std::min(
      px(64),
      (ImGui::GetContentRegionAvail().x - label + gap) / static_cast<float>(kColumns) - gap);
  if (log.last + kColumns <= top)
    return draw_text(list, {left, at.y + px(5)},
                     strings::format_integer(top - log.last) + " entries behind", t.warn,
                     ui().fonts.small);
  const std::uint64_t first = top < kColumns ? 1 : top - kColumns + 1;
  for (std::uint64_t i = first; i <= log.last; ++i) {
    const std::size_t place = entry_offset(log, i);
    const std::uint64_t epoch = epoch_at(log, place);
    const bool committed = i <= log.commit, differs = parted > 0 && i >= parted;
    const Color ink = differs ? t.warn : epoch == 0 ? t.accent : t.series[epoch % t.series.size()];
    const ImVec2 least{left + (wide + gap) * static_cast<float>(i - first), at.y},
        greatest{least.x + wide, at.y + px(26)};
    if (committed && !differs) list.AddRectFilled(least, greatest, faded(ink, 0.35f), px(4));
    list.AddRect(least, greatest, ink, px(4), 0, px(differs ? 2.0f : 1.2f));
    std::string text = entry_text_at(log, place);
    // If the value does not fit, the key is more informative than a number.
    if (text_size(text, small).x > wide - px(4)) text = text.substr(0, text.find_first_of("=+"));
    if (text.empty()) text = std::to_string(i);
    draw_text(list, {(least.x + greatest.x) / 2, least.y + px(5)},
              ellipsize_to_width(text, wide - px(2), small), differs ? t.warn : t.text, small,
              0.5f);
    add_test_probe("picture:entry:" + node.name + ":" + std::to_string(i) +
                       (differs     ? ":differs"
                        : committed ? ":committed"
                                    : ""),
                   least, greatest);
  }
}

// Explains how the difference will be resolved, as far as the two logs show.
void draw_log_difference(const NodeInsides& a, const NodeInsides& b, std::uint64_t parted) {
  const core::LogTail &first_log = *a.picture.log, &other = *b.picture.log;
  if (parted > 0) {
    const bool a_loses = epoch_at(first_log, entry_offset(first_log, parted)) <
                         epoch_at(other, entry_offset(other, parted));
    const NodeInsides &loser = a_loses ? a : b, &winner = a_loses ? b : a;
    const std::uint64_t count = loser.picture.log->last + 1 - parted;
    return draw_caption_line(
        winner.leads
            ? std::to_string(count) + " of " + loser.name + "'s entries will be replaced by " +
                  winner.name + "'s"
            : a.name + " and " + b.name + " differ from entry " + std::to_string(parted) + " on",
        theme().warn);
  }
  if (first_log.last == other.last)
    return draw_caption_line("Both logs are the same.", theme().muted);
  const NodeInsides &shorter = first_log.last < other.last ? a : b,
                    &longer = first_log.last < other.last ? b : a;
  const std::uint64_t lacks = longer.picture.log->last - shorter.picture.log->last;
  const std::uint64_t open =
      shorter.picture.log->last - std::min(shorter.picture.log->last, shorter.picture.log->commit);
  std::string text = shorter.name + " is missing the last " +
                     (lacks == 1 ? "entry" : strings::format_integer(lacks) + " entries");
  if (open > 0 && longer.leads)
    text += "; " + std::to_string(open) + " of its own were never committed";
  draw_caption_line(text, lacks >= kColumns ? theme().warn : theme().muted);
}

// --- Keys.

using KeyReplicas = std::vector<const core::KeyState*>;  // By node; null if it shows no copy.

void draw_value(ImDrawList& list, const RunView& view, const core::KeyValue& value, ImVec2 at,
                float width, Color ink, bool whole) {
  const Theme& t = theme();
  ImFont* const small = ui().fonts.small;
  const ImVec2 greatest{at.x + width, at.y + px(24)};
  if (whole) list.AddRectFilled(at, greatest, faded(ink, 0.14f), px(4));
  list.AddRect(at, greatest, ink, px(4), 0, px(1.2f));
  const std::string by = (value.by != core::kNobody ? node_name(view.run, value.by) + ":" : "v") +
                         std::to_string(value.number);
  const float label = text_size(by, small).x, room = width - px(14);
  const std::string text = ellipsize_to_width(value.text, room - label - px(8), small);
  const bool both = text_size(text, small).x + label + px(8) <= room && text.size() > 3;
  draw_text(list, {at.x + px(7), at.y + px(5)},
            both ? text : ellipsize_to_width(value.text, room, small), t.text, small);
  if (both) draw_text(list, {greatest.x - px(7), at.y + px(5)}, by, t.muted, small, 1);
}

// True: it was clicked.
bool draw_key(const RunView& view, const std::vector<NodeInsides>& nodes, const std::string& key,
              const KeyReplicas& copies) {
  const Theme& t = theme();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const bool clicked =
      invisible_button(("##key " + key).c_str(), {ImGui::GetContentRegionAvail().x, px(29)});
  if (ImGui::IsItemHovered())
    list.AddRectFilled({at.x - px(4), at.y - px(2)}, {ImGui::GetItemRectMax().x, at.y + px(26)},
                       t.hovered, px(4));
  tooltip("Click to follow " + key + " through the cluster");
  const float name = px(72),
              width = (ImGui::GetContentRegionAvail().x - name) / static_cast<float>(nodes.size());
  draw_text(list, {at.x, at.y + px(4)}, ellipsize_to_width(key, name - px(8), ui().fonts.mono),
            t.text, ui().fonts.mono);
  std::uint64_t most = 0;
  for (const auto* copy : copies) most = std::max(most, copy != nullptr ? copy->writes : 0);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const ImVec2 cell{at.x + name + width * static_cast<float>(i), at.y};
    if (copies[i] == nullptr || copies[i]->values.empty()) {
      draw_text(list, {cell.x + px(7), cell.y + px(4)}, "\u2013", t.faint);
      continue;
    }
    const auto& values = copies[i]->values;
    const bool older = copies[i]->writes<most, split = values.size()> 1;
    const float each =
        std::min(px(170), (width - px(6)) / static_cast<float>(values.size()) - px(4));
    for (std::size_t v = 0; v < values.size(); ++v)
      draw_value(list, view, values[v], {cell.x + (each + px(4)) * static_cast<float>(v), cell.y},
                 each, older || split ? t.warn : t.accent, !older);
    add_test_probe("picture:key:" + nodes[i].name + ":" + key +
                       (split   ? ":siblings"
                        : older ? ":older"
                                : ""),
                   cell, {cell.x + width, cell.y + px(24)});
  }
  return clicked;
}

void draw_keys_summary(const std::vector<NodeInsides>& nodes,
                       const std::map<std::string, KeyReplicas>& rows) {
  std::string split, older;
  std::size_t splits = 0;
  for (const auto& [key, copies] : rows) {
    std::size_t values = 0;
    for (const auto* copy : copies)
      values = std::max(values, copy != nullptr ? copy->values.size() : 0);
    if (values > 1) {
      ++splits;
      split = key + " has " + std::to_string(values) + " siblings";
    }
    if (copies.size() < 2 || copies[0] == nullptr || copies[1] == nullptr ||
        copies[0]->writes == copies[1]->writes)
      continue;
    older += (older.empty() ? "" : ", ") +
             nodes[copies[0]->writes < copies[1]->writes ? 0 : 1].name + "'s " + key;
  }
  if (splits > 1) split = std::to_string(splits) + " keys have siblings";
  if (splits > 0) draw_caption_line(split + ": they were written concurrently", theme().warn);
  if (!older.empty()) draw_caption_line("Outdated: " + older, theme().warn);
}

// --- Key ownership.

constexpr std::size_t kMaxOwners = 7;

Color color_of_owner(core::NodeId owner) {
  return owner == core::kNobody ? theme().strong_line
                                : theme().series[(owner - 1) % theme().series.size()];
}

std::string percent_of(std::uint64_t part) {
  const double share = static_cast<double>(part) / core::KeySpaceShare::kWhole;
  const double steps = share < 0.1 ? 1000 : 100;
  return strings::format_percent(std::round(share * steps) / steps);
}

void draw_ring_arcs(const core::Ring& ring, ImVec2 center, float radius) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const auto angle = [](std::uint32_t at) {
    return (static_cast<float>(at) / core::KeySpaceShare::kWhole * 2 - 0.5f) *
           std::numbers::pi_v<float>;
  };
  std::uint32_t from = 0;
  for (const auto& share : ring.shares) {
    list.PathArcTo(center, radius, angle(from), angle(share.until),
                   std::max(2, static_cast<int>((share.until - from) / 15'000)));
    list.PathStroke(color_of_owner(share.owner), 0, px(9));
    from = share.until;
  }
  for (const auto& key : ring.keys) {
    const ImVec2 way{std::cos(angle(key.at)), std::sin(angle(key.at))};
    const ImVec2 end{center.x + way.x * (radius - px(8)), center.y + way.y * (radius - px(8))};
    list.AddLine({center.x + way.x * radius * 0.45f, center.y + way.y * radius * 0.45f}, end,
                 theme().muted, px(1));
    list.AddCircleFilled(end, px(3), theme().text, 10);
  }
}

}  // namespace

bool logs_diverge(const core::LogTail& a, const core::LogTail& b) {
  return first_divergence(a, b) > 0 ||
         std::max(a.last, b.last) - std::min(a.last, b.last) >= kColumns;
}

void draw_logs(const std::vector<NodeInsides>& nodes) {
  std::uint64_t top = 0;
  std::size_t logs = 0;
  for (const auto& node : nodes)
    if (node.picture.log && node.picture.log->last > 0) {
      top = std::max(top, node.picture.log->last);
      ++logs;
    }
  if (logs == 0) return;
  const bool both = nodes.size() == 2 && nodes[0].picture.log && nodes[1].picture.log;
  const std::uint64_t parted =
      both ? first_divergence(*nodes[0].picture.log, *nodes[1].picture.log) : 0;
  for (const auto& node : nodes)
    if (node.picture.log) draw_log_row(node, top, parted, nodes.size() > 1 ? px(44) : 0);
  if (both) return draw_log_difference(nodes[0], nodes[1], parted);
  const core::LogTail& log = *nodes[0].picture.log;
  draw_caption_line("commit " + std::to_string(log.commit) + " of " + std::to_string(log.last) +
                        (log.epochs.empty() ? "" : ", colored by epoch"),
                    theme().muted);
}

std::string draw_keys(const RunView& view, const std::vector<NodeInsides>& nodes) {
  std::map<std::string, KeyReplicas> rows;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i].picture.keys) continue;
    for (const auto& item : nodes[i].picture.keys->newest) {
      KeyReplicas& copies = rows[item.key];
      copies.resize(nodes.size());
      copies[i] = &item;
    }
    const core::KeysSummary& keys = *nodes[i].picture.keys;
    if (keys.newest.size() < keys.count)
      draw_caption_line(
          (nodes.size() > 1 ? nodes[i].name + ": " : "") +
              strings::format_count(keys.count, "key") +
              (keys.hottest.empty() ? "" : ", most requests are for " + keys.hottest) +
              (keys.newest.empty() ? "" : "; most recent:"),
          theme().muted);
  }
  std::string clicked;
  for (const auto& [key, copies] : rows)
    if (draw_key(view, nodes, key, copies)) clicked = key;
  draw_keys_summary(nodes, rows);
  return clicked;
}

void draw_hash_ring(const RunView& view, const NodeInsides& node) {
  const Theme& t = theme();
  const core::Ring& ring = *node.picture.ring;
  std::map<core::NodeId, std::uint64_t> parts;
  std::uint32_t from = 0;
  for (const auto& share : ring.shares) {
    parts[share.owner] += share.until - from;
    from = share.until;
  }
  gap(8);
  const float radius = px(50),
              tall = std::max(116.0f,
                              18.0f * static_cast<float>(std::min(parts.size(), kMaxOwners) + 1));
  const float right = ImGui::GetCursorScreenPos().x + ImGui::GetContentRegionAvail().x;
  const ImVec2 at = reserve_area(tall);
  draw_ring_arcs(ring, {at.x + radius + px(6), at.y + radius + px(6)}, radius);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  float y = at.y + px(2);
  const float x = at.x + radius * 2 + px(30);
  std::size_t listed = 0;
  for (const auto& [owner, part] : parts) {
    if (++listed > kMaxOwners) {
      draw_text(list, {x + px(16), y}, "and " + std::to_string(parts.size() - kMaxOwners) + " more",
                t.muted, ui().fonts.small);
      break;
    }
    list.AddRectFilled({x, y + px(3)}, {x + px(10), y + px(13)}, color_of_owner(owner), px(2));
    const std::string name = owner == core::kNobody ? "nobody" : node_name(view.run, owner);
    draw_text(list, {x + px(54), y}, percent_of(part), t.text, ui().fonts.mono, 1);
    draw_text(list, {x + px(62), y}, ellipsize_to_width(name, right - x - px(62), ui().fonts.small),
              t.text, ui().fonts.small);
    add_test_probe("picture:owner:" + name + ":" + percent_of(part), {x, y},
                   {x + px(116), y + px(16)});
    y += px(18);
  }
  std::size_t labels_drawn = 0;
  for (const auto& key : ring.keys) {
    if (++labels_drawn > 3) break;
    std::string owners;
    for (const auto owner : key.owners)
      owners += (owners.empty() ? "" : ", ") + node_name(view.run, owner);
    draw_caption_line(key.name + " is stored on " + owners, t.muted);
  }
  // The key property of the scheme: how much data moves when a node leaves.
  const auto largest = std::max_element(
      parts.begin(), parts.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  const std::uint64_t moves =
      ring.scattered ? core::KeySpaceShare::kWhole - largest->second : largest->second;
  if (parts.size() > 1 && largest->first != core::kNobody)
    draw_caption_line("If " + node_name(view.run, largest->first) + " leaves, " +
                          percent_of(moves) + " of the keys move",
                      t.muted);
}

}  // namespace window
