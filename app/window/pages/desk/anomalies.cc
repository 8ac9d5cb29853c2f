// The desk's table of anomalies by isolation level. Each cell comes from a real execution, and a
// click shows its steps.
#include "app/window/pages/desk/desk.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

constexpr std::array<const char*, desk::kLevels.size()> kHeads{"RU", "RC", "SI", "SER", "2PL"};
constexpr float kRowHigh = 44, kCellWide = 36;

}  // namespace

void TransactionDesk::draw_anomaly_table() {
  if (cells_.size() < desk::anomalies().size()) {
    auto& row = cells_.emplace_back();
    for (std::size_t i = 0; i < row.size(); ++i)
      row[i] = desk::try_anomaly(desk::anomalies()[cells_.size() - 1], desk::kLevels[i]);
  }
  text("Anomalies", theme().text, ui().fonts.title);
  paragraph("Each cell was run on a real database. Click one to see its steps.");
  gap(12);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  std::array<float, desk::kLevels.size()> columns{};
  for (std::size_t i = 0; i < columns.size(); ++i) {
    columns[i] = at.x + width - px(kCellWide) * (static_cast<float>(columns.size() - i) - 0.5f);
    ImGui::SetCursorScreenPos({columns[i] - px(kCellWide) / 2, at.y});
    ImGui::Dummy(px(kCellWide, 20));
    tooltip(desk::kLevels[i].title);
    draw_text(*ImGui::GetWindowDrawList(), {columns[i], at.y}, kHeads[i],
              i == level_ ? theme().text : theme().faint, ui().fonts.small, 0.5f);
  }
  ImGui::SetCursorScreenPos({at.x, at.y + px(22)});
  for (std::size_t i = 0; i < desk::anomalies().size(); ++i) draw_anomaly_row(i, columns);
  gap(10);
  const ImVec2 legend = ImGui::GetCursorScreenPos();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  draw_icon(list, Icon::cross, {legend.x + px(8), legend.y + px(8)}, px(12), theme().bad);
  draw_text(list, {legend.x + px(20), legend.y}, "happens", theme().muted, ui().fonts.small);
  draw_icon(list, Icon::check, {legend.x + px(92), legend.y + px(8)}, px(12), theme().good);
  draw_text(list, {legend.x + px(104), legend.y}, "prevented", theme().muted, ui().fonts.small);
  ImGui::Dummy(px(160, 20));
}

void TransactionDesk::draw_anomaly_row(std::size_t i,
                                       const std::array<float, desk::kLevels.size()>& columns) {
  const desk::Anomaly& anomaly = desk::anomalies()[i];
  const ImVec2 at = ImGui::GetCursorScreenPos(),
               size{ImGui::GetContentRegionAvail().x, px(kRowHigh)};
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const float names = columns[0] - px(kCellWide) / 2 - at.x - px(6);
  ImGui::PushID(static_cast<int>(i));
  if (invisible_button("anomaly", {names, size.y})) load_anomaly(i);
  const bool hovered = ImGui::IsItemHovered();
  tooltip(anomaly.help);
  add_test_probe("anomaly:" + std::string(anomaly.name), at, {at.x + names, at.y + size.y});
  if (anomaly_ == i)
    list.AddRectFilled(at, {at.x + size.x, at.y + size.y - px(2)}, theme().raised, px(6));
  else if (hovered)
    list.AddRectFilled(at, {at.x + size.x, at.y + size.y - px(2)}, theme().hovered, px(6));
  draw_text(list, {at.x + px(8), at.y + px(4)}, ellipsize_to_width(anomaly.title, names - px(8)),
            theme().text);
  draw_text(list, {at.x + px(8), at.y + px(22)}, anomaly.name, theme().faint, ui().fonts.small);
  for (std::size_t level = 0; level < columns.size(); ++level) {
    const ImVec2 least{columns[level] - px(kCellWide) / 2, at.y},
        center{columns[level], at.y + (size.y - px(2)) / 2};
    ImGui::SetCursorScreenPos(least);
    ImGui::PushID(static_cast<int>(level));
    if (invisible_button("cell", {px(kCellWide), size.y})) {
      load_anomaly(i);
      level_ = level;
    }
    ImGui::PopID();
    const float half = px(14);
    if (ImGui::IsItemHovered() || (anomaly_ == i && level == level_))
      list.AddRectFilled({center.x - half, center.y - half}, {center.x + half, center.y + half},
                         ImGui::IsItemHovered() ? theme().pressed : theme().hovered, px(5));
    if (i >= cells_.size()) continue;
    const desk::AnomalyOutcome& cell = cells_[i][level];
    draw_icon(list, cell.happened ? Icon::cross : Icon::check, center, px(14),
              cell.happened ? theme().bad : theme().good);
    const std::string name =
        std::string(anomaly.name) + "@" + std::string(desk::kLevels[level].name);
    add_test_probe("cell:" + name, {center.x - half, center.y - half},
                   {center.x + half, center.y + half});
    std::string tip = std::string(desk::kLevels[level].title) + ": " +
                      (cell.happened ? "it happens" : "prevented");
    if (!cell.prevented_by.empty()) tip += ", " + cell.prevented_by;
    tooltip(tip);
  }
  ImGui::PopID();
  ImGui::SetCursorScreenPos({at.x, at.y + size.y});
}

}  // namespace window
