#include "app/window/pages/design/figures.h"

#include <cmath>
#include <numeric>

#include "app/window/shell/keys.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/painter.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kCellPadding = 10, kMatrixGap = 6;

ImFont* sentence_font(Span::Style style, ImFont* plain) {
  if (style == Span::Style::strong) return ui().fonts.strong;
  return plain != nullptr ? plain : ui().fonts.body;
}

TextLayout lay_out_sentence(const std::string& sentence, float width, ImFont* font) {
  std::vector<Block> blocks(1);
  bool is_name = false;
  for (std::string& part : strings::split<std::string>(truncate_for_tooltip(sentence), '`')) {
    Span& span = blocks[0].spans.emplace_back();
    span.text = std::move(part);
    if (std::exchange(is_name, !is_name)) span.style = Span::Style::strong;
  }
  const auto measure = [font](std::string_view words, Span::Style style) {
    return text_size(words, sentence_font(style, font)).x;
  };
  return lay_out(blocks, std::max(width, px(20)), {.width = measure, .line = std::round(px(17))});
}

// Each column gets what it needs. If that is too much, the widest ones wrap.
std::vector<float> column_widths(const reports::Table& table, float room) {
  std::vector<float> widths(table.rows.front().size());
  if (table.has_equal_columns)
    return std::vector(widths.size(), std::floor(room / static_cast<float>(widths.size())));
  for (std::size_t i = 0; i < widths.size(); ++i) {
    if (!table.columns.empty()) widths[i] = text_size(table.columns[i]).x;
    for (const reports::Row& row : table.rows)
      widths[i] = std::max(widths[i], sentence_size(row[i].text).x);
    widths[i] += px(2 * kCellPadding + 4);
  }
  const auto spare = [&] { return room - std::accumulate(widths.begin(), widths.end(), 0.0f); };
  for (float limit = room; spare() < 0 && limit > px(30); limit -= px(4))
    for (float& width : widths) width = std::min(width, limit);
  const float more = std::clamp(spare() / static_cast<float>(widths.size()), 0.0f, px(48));
  for (float& width : widths) width = std::floor(width + more);
  return widths;
}

void draw_table_row(const reports::Row& row, const std::vector<float>& widths,
                    ActionQueue& actions) {
  const ImVec2 start = ImGui::GetCursorScreenPos(), padding = px(kCellPadding, 6);
  const float room = ImGui::GetContentRegionAvail().x;
  float height = 0;
  for (std::size_t i = 0; i < row.size(); ++i)
    height = std::max(height, sentence_size(row[i].text, widths[i] - 2 * padding.x).y);
  height = std::ceil(height + 2 * padding.y);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (!row.front().text.empty())
    list.AddLine(start, {start.x + room, start.y}, faded(theme().line, 0.6f));
  const bool is_visible = ImGui::IsRectVisible({room, height});
  ImVec2 at = start;
  for (std::size_t i = 0; i < row.size() && is_visible; ++i) {
    if (link_to_run(row.front().text + ":" + std::to_string(i), row[i], at, {widths[i], height},
                    actions))
      list.AddRectFilled(at, {at.x + widths[i], at.y + height}, theme().raised, px(5));
    draw_sentence({at.x + padding.x, at.y + padding.y}, row[i].text, widths[i] - 2 * padding.x,
                  tone_color(row[i].tone));
    at.x += widths[i];
  }
  ImGui::SetCursorScreenPos(start);
  ImGui::Dummy({room, height - ImGui::GetStyle().ItemSpacing.y});
}

// On two lines, if one is not enough.
void draw_centered(const std::string& words, ImVec2 at, ImVec2 size, Color color) {
  ImFont* const font = ui().fonts.small;
  const float room = size.x - px(8);
  std::vector<std::string> lines{""};
  for (const std::string& word : strings::split<std::string>(words, ' ')) {
    const std::string longer = lines.back().empty() ? word : lines.back() + " " + word;
    if (lines.size() == 1 && longer != word && text_size(longer, font).x > room)
      lines.push_back(word);
    else lines.back() = longer;
  }
  float y = at.y + (size.y - font->FontSize * static_cast<float>(lines.size())) / 2;
  for (const std::string& line : lines) {
    draw_text(*ImGui::GetWindowDrawList(), {at.x + size.x / 2, y},
              ellipsize_to_width(line, room, font), color, font, 0.5f);
    y += std::ceil(font->FontSize);
  }
}

void draw_fault_matrix(const reports::Table& matrix, float names, float width,
                       ActionQueue& actions) {
  const ImVec2 start = ImGui::GetCursorScreenPos();
  const float step =
      (width - names + px(kMatrixGap)) / static_cast<float>(matrix.columns.size() - 1);
  const ImVec2 size{std::floor(step - px(kMatrixGap)), px(34)};
  const auto left = [&](std::size_t column) {
    return std::floor(start.x + names + step * static_cast<float>(column - 1));
  };
  for (std::size_t i = 1; i < matrix.columns.size(); ++i)
    draw_centered(matrix.columns[i], {left(i), start.y}, {size.x, px(20)}, theme().muted);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  float y = start.y + px(26);
  for (const reports::Row& row : matrix.rows) {
    draw_text(list, {start.x, y + px(9)}, ellipsize_to_width(row[0].text, names - px(8)),
              theme().text);
    for (std::size_t i = 1; i < row.size(); ++i) {
      if (row[i].text.empty()) continue;
      const ImVec2 at{left(i), y}, end{at.x + size.x, y + size.y};
      const Color ink = tone_color(row[i].tone);
      list.AddRectFilled(at, end, faded(ink, theme().dark ? 0.13f : 0.08f), px(6));
      if (link_to_run(row[0].text + ":" + matrix.columns[i], row[i], at, size, actions))
        list.AddRect(at, end, ink, px(6));
      draw_centered(plain_sentence(row[i].text), at, size, ink);
    }
    y += size.y + px(kMatrixGap);
  }
  ImGui::SetCursorScreenPos(start);
  ImGui::Dummy({width, y - start.y - px(kMatrixGap)});
}

}  // namespace

Color tone_color(reports::Tone tone) {
  const Theme& t = theme();
  return std::array{t.text, t.muted, t.good, t.warn, t.bad}[static_cast<std::size_t>(tone)];
}

std::string plain_sentence(std::string_view sentence) {
  std::string plain;
  bool is_code = false;
  for (const std::string& part : strings::split<std::string>(sentence, '`')) {
    plain += is_code && part.find(' ') != part.npos ? "\u201c" + part + "\u201d" : part;
    is_code = !is_code;
  }
  return truncate_for_tooltip(plain);
}

ImVec2 sentence_size(const std::string& sentence, float width, ImFont* font) {
  const TextLayout layout = lay_out_sentence(sentence, width, font);
  ImVec2 size{0, layout.height};
  for (const TextRun& piece : layout.pieces) size.x = std::max(size.x, piece.x + piece.width);
  return size;
}

void draw_sentence(ImVec2 at, const std::string& sentence, float width, Color color, ImFont* font) {
  // Words that were each rounded to a pixel would be spaced unevenly.
  std::vector<TextRun> joined;
  for (const TextRun& word : lay_out_sentence(sentence, width, font).pieces) {
    const bool continues =
        !joined.empty() && joined.back().y == word.y && joined.back().style == word.style;
    if (continues) joined.back().words += " " + word.words;
    else joined.push_back(word);
  }
  for (const TextRun& piece : joined)
    draw_text(*ImGui::GetWindowDrawList(), {at.x + piece.x, at.y + piece.y}, piece.words, color,
              sentence_font(piece.style, font));
}

bool begin_design_menu(const char* id) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(6, 6));
  ImGui::PushStyleColor(ImGuiCol_Border, theme().strong_line);
  const bool is_open = ImGui::BeginPopup(id);
  ImGui::PopStyleColor();
  ImGui::PopStyleVar();
  if (is_open) ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 0));
  return is_open;
}

void end_design_menu() {
  if (key_pressed(kEscape)) ImGui::CloseCurrentPopup();
  ImGui::PopStyleVar();
  ImGui::EndPopup();
}

void draw_report_heading(std::string_view title) {
  gap(14);
  paragraph(title, theme().text, ui().fonts.strong);
}

void draw_verdict_icon(ImVec2 center, review::Status status) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const Color ink = tone_color(reports::tone_of(status));
  switch (status) {
    case review::Status::pending:
      return draw_icon(list, Icon::more, center, px(14), ink);
    case review::Status::met:
      return draw_icon(list, Icon::check, center, px(16), ink);
    case review::Status::missed:
      return draw_icon(list, Icon::cross, center, px(16), ink);
    case review::Status::not_measured:
      return draw_text(list, {center.x, center.y - px(8)}, "?", ink, ui().fonts.strong, 0.5f);
  }
}

float button_width(std::string_view label) { return text_size(label).x + px(26); }

void same_line_if_room(float width) {
  const float right = ImGui::GetCursorScreenPos().x + ImGui::GetContentRegionAvail().x;
  if (ImGui::GetItemRectMax().x + px(12) + width <= right) ImGui::SameLine(0, px(12));
}

bool link_to_run(const std::string& name, const reports::Cell& cell, ImVec2 at, ImVec2 size,
                 ActionQueue& actions) {
  if (cell.run.empty()) return false;
  ImGui::SetCursorScreenPos(at);
  if (invisible_button(name.c_str(), size)) actions.enqueue(OpenEvidence{cell.run});
  add_test_probe("figure:" + name, at, {at.x + size.x, at.y + size.y});
  if (!ImGui::IsItemHovered()) return false;
  ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  std::vector<std::string> lines{cell.detail, "Click to open the run: " + cell.run.title,
                                 reports::scale_note(cell.run)};
  std::erase(lines, "");
  tooltip(plain_sentence(strings::join(lines, "\n")));
  return true;
}

void draw_report_table(const reports::Table& table, ActionQueue& actions) {
  if (table.rows.empty()) return;
  if (!table.title.empty()) draw_report_heading(table.title);
  const std::vector<float> widths = column_widths(table, ImGui::GetContentRegionAvail().x);
  reports::Row heading;
  for (const std::string& column : table.columns) heading.push_back({column, reports::Tone::muted});
  if (!heading.empty()) draw_table_row(heading, widths, actions);
  for (std::size_t i = 0; i < table.rows.size(); ++i) {
    ImGui::PushID((table.title + std::to_string(i)).c_str());
    draw_table_row(table.rows[i], widths, actions);
    ImGui::PopID();
  }
  gap();
}

void draw_fault_matrices(const reports::Tables& matrices, float width, ActionQueue& actions) {
  float names = px(70);
  for (const reports::Table& matrix : matrices)
    for (const reports::Row& row : matrix.rows)
      names = std::max(names, text_size(row[0].text).x + px(16));
  for (const reports::Table& matrix : matrices)
    if (!matrix.rows.empty()) draw_fault_matrix(matrix, std::min(names, width / 3), width, actions);
}

void draw_load_plot(const reports::LoadPlot& plot, ImVec2 size, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  DrawListPainter painter(list);
  std::size_t index = 0;
  for (reports::PlottedPoint& point :
       reports::paint_load_plot(painter, {at.x, at.y, at.x + size.x, at.y + size.y}, plot)) {
    point.figure.detail = point.figure.text;
    if (link_to_run("point " + std::to_string(++index), point.figure,
                    {point.at.x - px(7), point.at.y - px(7)}, px(14, 14), actions))
      list.AddCircle({point.at.x, point.at.y}, px(7), theme().text, 0, px(1.5f));
  }
  ImGui::SetCursorScreenPos(at);
  ImGui::Dummy(size);
}

}  // namespace window
