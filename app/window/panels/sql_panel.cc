#include "app/window/panels/sql_panel.h"

#include <algorithm>
#include <chrono>

#include "app/window/shell/keys.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "imgui.h"
#include "imgui_stdlib.h"
#include "labs/analysis/sql/cells.h"
#include "labs/output/exports/value_format.h"
#include "labs/text/format.h"

namespace window {
namespace {

// The view columns that hold times.
constexpr std::string_view kTimeColumns[] = {"t_ns", "sent_ns", "called_ns"};

class RowCollector final : public sql::ResultSink {
 public:
  explicit RowCollector(QueryResult& into) : into_(into) {}
  void on_columns(const std::vector<std::string>& names) override {
    into_.columns = names;
    for (const std::string_view time : kTimeColumns) {
      const auto it = std::find(names.begin(), names.end(), time);
      if (it != names.end() && time_ == kNone) time_ = static_cast<std::size_t>(it - names.begin());
    }
  }
  bool on_row(const std::vector<sql::Cell>& cells) override {
    into_.more = into_.rows.size() >= SqlPanel::kMaxRows;
    if (into_.more) return false;
    into_.rows.push_back(cells);
    if (time_ != kNone) {
      const auto* const ns = std::get_if<std::int64_t>(&cells[time_]);
      into_.times.push_back(core::kStart + core::Duration(ns != nullptr ? *ns : 0));
    }
    return true;
  }

 private:
  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);
  QueryResult& into_;
  std::size_t time_ = kNone;
};

QueryResult run_query(const record::Recording& run, const std::string& question,
                      const std::atomic<bool>& cancelled) {
  QueryResult answer;
  const auto began = std::chrono::steady_clock::now();
  try {
    sql::Limits limits;
    limits.cancelled = &cancelled;
    RowCollector keeping(answer);
    sql::run_query(run, question, limits, keeping);
  } catch (const std::exception& why) {
    answer.trouble = why.what();
  }
  answer.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
  return answer;
}

}  // namespace

std::string QueryResult::to_csv() const {
  std::string out;
  const auto line = [&](const auto& cells, const auto& put) {
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (i > 0) out += ',';
      put(out, cells[i]);
    }
    out += '\n';
  };
  line(columns, exports::put_csv_field);
  for (const auto& row : rows) line(row, sql::put_csv_cell);
  return out;
}

void SqlPanel::begin(const RunView& view) {
  if (!view.shared || task_) return;
  task_ = std::make_unique<library::BackgroundTask<QueryResult>>(
      [run = view.shared, question = question_](library::Task& task) {
        return run_query(*run, question, task.cancelled());
      });
}

void SqlPanel::draw(const RunView& view, ActionQueue& actions) {
  if (task_ && task_->result() != nullptr) {
    answer_ = std::move(*task_->result());
    asked_ = true;
    task_.reset();
  }
  const float width = ImGui::GetContentRegionAvail().x, side = px(20), between = px(24);
  const bool beside = width > px(640);
  const float left = beside ? std::floor((width - 2 * side - between) * 0.42f) : width - 2 * side;
  ImGui::SetCursorPos({side, ImGui::GetCursorPosY() + px(4)});
  ImGui::BeginChild("question",
                    {left, beside ? 0 : std::max(px(120), ImGui::GetContentRegionAvail().y / 2)});
  draw_query_editor(view);
  ImGui::EndChild();
  if (beside) ImGui::SameLine(0, between);
  else ImGui::SetCursorPosX(side);
  ImGui::BeginChild("answer", {beside ? width - 2 * side - between - left : left, 0}, false,
                    ImGuiWindowFlags_HorizontalScrollbar);
  draw_result(actions);
  ImGui::EndChild();
}

void SqlPanel::draw_query_editor(const RunView& view) {
  ImGui::PushFont(ui().fonts.mono);
  const float lines = std::clamp(
      1.0f + static_cast<float>(std::count(question_.begin(), question_.end(), '\n')), 3.0f, 10.0f);
  const ImVec2 size{ImGui::GetContentRegionAvail().x, lines * ImGui::GetTextLineHeight() + px(14)};
  ImGui::InputTextMultiline("##question", &question_, size);
  const bool focused = ImGui::IsItemFocused();
  ImGui::PopFont();
  add_test_probe("question", ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  gap(2);
  ButtonStyle how;
  how.primary = true;
  how.enabled = !task_ && view.shared;
  const ImGuiIO& io = ImGui::GetIO();
  const bool keys = focused && io.KeyCtrl && key_pressed(kEnter);
  if (button("Run query", how, "Ctrl+Enter") || (keys && how.enabled)) begin(view);
  if (task_) {
    ImGui::SameLine(0, px(12));
    if (button("Cancel")) task_->cancel();
  }
  gap(8);
  section_heading("Examples");
  for (const auto& example : sql::example_queries())
    if (flat_button(example.asks, example.sql)) {
      question_ = example.sql;
      begin(view);
    }
  gap(8);
  draw_table_list();
}

void SqlPanel::draw_table_list() {
  section_heading("Tables");
  for (const auto& view : sql::views()) {
    std::string columns;
    for (const auto& column : view.columns)
      columns += (columns.empty() ? "" : "\n") + std::string(column.name) + ": " + column.says;
    text(view.name, theme().text, ui().fonts.mono);
    tooltip(columns);
    ImGui::SameLine(0, px(10));
    fitted_text(view.says, ImGui::GetContentRegionAvail().x, theme().muted, ui().fonts.small);
  }
  gap(4);
  ImGui::PushFont(ui().fonts.small);
  paragraph(
      "Hover over a table to see its columns. percentile(x, p) is available. Queries are "
      "read-only.",
      theme().faint);
  ImGui::PopFont();
}

void SqlPanel::draw_result(ActionQueue& actions) {
  if (task_) return muted_text("Running the query\u2026");
  if (!asked_) return muted_text("The result appears here.");
  if (!answer_.trouble.empty()) return paragraph(answer_.trouble, theme().bad);
  const std::string took = strings::format_general(answer_.seconds * 1000, 3) + " ms";
  const std::string count = strings::format_count(answer_.rows.size(), "row");
  const float top = ImGui::GetCursorPosY();
  ImGui::SetCursorPosY(top + px(3));
  text((answer_.more ? "The first " : "") + count + ", in " + took, theme().faint,
       ui().fonts.small);
  ImGui::SameLine(0, px(12));
  ImGui::SetCursorPosY(top);
  if (flat_button("Copy as CSV")) actions.enqueue(CopyText{answer_.to_csv()});
  draw_rows(actions);
}

void SqlPanel::draw_rows(ActionQueue& actions) {
  const auto columns = std::min<std::size_t>(answer_.columns.size(), 60);
  if (columns == 0) return;
  constexpr ImGuiTableFlags kFlags =
      ImGuiTableFlags_SizingFixedFit | ImGuiTableFlags_BordersInnerH | ImGuiTableFlags_ScrollY |
      ImGuiTableFlags_ScrollX | ImGuiTableFlags_Resizable | ImGuiTableFlags_NoBordersInBody;
  if (ImGui::BeginTable("rows", static_cast<int>(columns), kFlags,
                        ImGui::GetContentRegionAvail())) {
    ImGui::TableSetupScrollFreeze(0, 1);
    for (std::size_t i = 0; i < columns; ++i)
      ImGui::TableSetupColumn(truncate_for_tooltip(answer_.columns[i]).c_str());
    // Use an ordinary row, so that its text counts towards the column widths.
    ImGui::TableNextRow();
    ImGui::TableSetBgColor(ImGuiTableBgTarget_RowBg0, theme().ground);
    for (std::size_t i = 0; i < columns; ++i) {
      ImGui::TableSetColumnIndex(static_cast<int>(i));
      text(truncate_for_tooltip(answer_.columns[i]), theme().faint, ui().fonts.small);
    }
    ImGuiListClipper clipper;
    clipper.Begin(static_cast<int>(answer_.rows.size()));
    while (clipper.Step())
      for (int r = clipper.DisplayStart; r < clipper.DisplayEnd; ++r) {
        const auto row = static_cast<std::size_t>(r);
        ImGui::TableNextRow();
        for (std::size_t i = 0; i < columns; ++i) {
          ImGui::TableSetColumnIndex(static_cast<int>(i));
          const std::string cell = sql::cell_text(answer_.rows[row][i]);
          const bool leads = i == 0 && row < answer_.times.size();
          if (leads) {
            ImGui::PushID(r);
            if (flat_button(ellipsize_to_width(cell, px(300)),
                            "Go to " + strings::format_time(answer_.times[row])))
              actions.enqueue(Seek{answer_.times[row]});
            ImGui::PopID();
          } else {
            const bool number =
                answer_.rows[row][i].index() == 1 || answer_.rows[row][i].index() == 2;
            const float left =
                ImGui::GetContentRegionAvail().x - text_size(cell, ui().fonts.mono).x;
            if (number && left > 0) ImGui::SetCursorPosX(ImGui::GetCursorPosX() + left);
            fitted_text(cell, px(360), theme().text, ui().fonts.mono);
          }
        }
      }
    ImGui::EndTable();
  }
}

}  // namespace window
