#include "app/window/pages/gallery/reference_view.h"

#include <algorithm>
#include <cmath>

#include "app/window/pages/gallery/tiles.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "labs/analysis/reference/measurement.h"
#include "labs/engine/catalog/labs.h"

namespace window {
namespace {

constexpr float kLeftCellShare = 0.36f;

template <class Left, class Right>
void draw_two_cells(const void* id, const Left& left, const Right& right) {
  ImGui::PushID(id);
  ImGui::PushStyleVar(ImGuiStyleVar_CellPadding, px(12, 0));
  if (ImGui::BeginTable("cells", 2, ImGuiTableFlags_NoSavedSettings)) {
    ImGui::TableSetupColumn("left", ImGuiTableColumnFlags_WidthStretch, kLeftCellShare);
    ImGui::TableSetupColumn("right", ImGuiTableColumnFlags_WidthStretch, 1 - kLeftCellShare);
    ImGui::TableNextColumn();
    left();
    ImGui::TableNextColumn();
    right();
    ImGui::EndTable();
  }
  ImGui::PopStyleVar();
  ImGui::PopID();
}

// A label, a bar and the figure, which is null until it is measured. Returns true if it is clicked.
bool draw_figure_row(const std::string& label, const reference::Figure* figure, double largest) {
  const float width = ImGui::GetContentRegionAvail().x;
  const bool pressed = invisible_button(label.c_str(), {width, px(24)});
  const ImVec2 at = ImGui::GetItemRectMin(), end = ImGui::GetItemRectMax();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (figure != nullptr && ImGui::IsItemHovered()) {
    list.AddRectFilled({at.x - px(6), at.y}, end, theme().raised, px(5));
    ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
    tooltip("Open this run");
  }
  const float label_width = std::min(px(180), width / 2);
  draw_text(list, {at.x, at.y + px(4)}, ellipsize_to_width(label, label_width - px(12)),
            theme().muted);
  if (figure == nullptr) return false;
  float x = at.x + label_width;
  const bool is_endless = std::isinf(figure->value);
  if (!std::isnan(figure->value)) {
    const float room = std::max(0.0f, end.x - x - px(150));
    const double share = is_endless ? 1 : figure->value > 0 ? figure->value / largest : 0;
    const float bar = px(2) + room * static_cast<float>(share);
    list.AddRectFilled({x, at.y + px(8)}, {x + bar, end.y - px(8)},
                       faded(is_endless ? theme().bad : theme().accent, 0.75f), px(2));
    x += bar + px(8);
  }
  draw_text(list, {std::floor(x), at.y + px(4)}, figure->text, theme().text);
  add_test_probe("figure:" + label, at, end);
  return pressed;
}

void draw_figure_rows(const reference::Experiment& experiment, const reference::Result* result,
                      ActionQueue& actions) {
  double largest = 0;
  if (result != nullptr) {
    for (const reference::Figure& figure : result->figures)
      if (std::isfinite(figure.value)) largest = std::max(largest, figure.value);
    // A wait that never ended has by far the longest bar.
    if (std::ranges::count(result->figures, reference::kNever, &reference::Figure::value) > 0)
      largest *= 4;
  }
  for (std::size_t i = 0; i < experiment.variants.size(); ++i) {
    const reference::Figure* const figure = result == nullptr ? nullptr : &result->figures[i];
    if (draw_figure_row(experiment.variants[i].label, figure, largest))
      actions.enqueue(OpenEvidence{figure->run});
  }
}

void draw_experiment(const reference::Experiment& experiment, const reference::Result* result,
                     ActionQueue& actions) {
  const auto draw_claim = [&] {
    if (const reference::Page* const partner = reference::find_page(experiment.partner))
      if (flat_button(partner->title, partner->summary))
        actions.enqueue(OpenReference{partner->name});
    gap(1);
    paragraph(experiment.title, theme().text);
    paragraph(experiment.caption, theme().muted, ui().fonts.small);
    if (result != nullptr && !result->confirms_claim)
      paragraph(reference::kNotConfirmed, theme().bad, ui().fonts.small);
  };
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, px(0, 3));
  draw_two_cells(&experiment, draw_claim, [&] { draw_figure_rows(experiment, result, actions); });
  ImGui::PopStyleVar();
  gap(8);
}

void draw_declared_fact(const reference::Fact& fact) {
  const auto draw_label = [&] {
    ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(3));  // Markdown has taller lines.
    paragraph(fact.label, theme().muted);
  };
  draw_two_cells(&fact, draw_label, [&] { draw_markdown(fact.text); });
}

void draw_lab_links(const std::vector<std::string>& labs, ActionQueue& actions) {
  const float right = ImGui::GetCursorScreenPos().x + ImGui::GetContentRegionAvail().x;
  for (const std::string& lab : labs) {
    const std::string title = catalog::lab_title(lab);
    const float end = ImGui::GetItemRectMax().x + text_size(title).x + px(40);
    if (&lab != &labs.front() && end < right) ImGui::SameLine(0, px(8));
    if (button(title)) actions.enqueue(OpenLab{.lab = lab, .seed = {}, .settings = {}});
  }
}

void draw_reference_heading(std::string_view title) {
  gap(8);
  divider();
  gap(2);
  text(title, theme().text, ui().fonts.strong);
}

}  // namespace

ReferenceView::ReferenceView(const reference::Page& page)
    : page_(page), facts_(reference::declared_facts(page)), results_([&page](library::Task& task) {
        return reference::run_experiments(page, task.progress_callback());
      }) {}

void ReferenceView::draw(ActionQueue& actions) {
  shows_results_ = results_.done();
  draw_gallery_heading(page_.title, page_.summary);
  draw_status();
  for (const reference::SectionInfo& info : reference::kSections) draw_section(info, actions);
  draw_reference_heading("Labs");
  draw_lab_links(page_.labs, actions);
}

void ReferenceView::draw_status() const {
  if (!results_.error().empty())
    return paragraph("The experiments failed: " + results_.error(), theme().bad);
  paragraph(
      shows_results_
          ? "Each figure was measured just now, on small simulated machines: real ones hold more. "
            "Click one to open its run."
          : "Running the experiments\u2026",
      theme().muted, ui().fonts.small);
}

void ReferenceView::draw_section(const reference::SectionInfo& info, ActionQueue& actions) {
  draw_reference_heading(info.title);
  const std::vector<reference::Result>* const results = results_.result();
  for (std::size_t i = 0; i < page_.experiments.size(); ++i)
    if (page_.experiments[i].section == info.section)
      draw_experiment(page_.experiments[i], results == nullptr ? nullptr : &(*results)[i], actions);
  for (const reference::Fact& fact : facts_)
    if (fact.section == info.section) draw_declared_fact(fact);
}

void draw_reference_index(ActionQueue& actions) {
  draw_gallery_heading(
      "Reference",
      "What each mechanism gives, what it costs and how it fails, measured when you open it.");
  TileGrid grid(280, 90);
  for (const reference::Page& page : reference::pages()) {
    const Tile tile = grid.add("reference:" + page.name);
    tile.draw_line(14, page.title, theme().text, ui().fonts.strong);
    ImGui::GetWindowDrawList()->AddText(
        ui().fonts.small, ui().fonts.small->FontSize, {tile.at.x + px(18), tile.at.y + px(36)},
        theme().muted, page.summary.c_str(), nullptr, tile.end.x - tile.at.x - px(36));
    if (tile.pressed) actions.enqueue(OpenReference{page.name});
  }
}

}  // namespace window
