#include "app/window/pages/sweep_page.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <optional>

#include "app/window/panels/events/event_menu.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "imgui.h"
#include "labs/analysis/compare/preferred_direction.h"
#include "labs/guide/figures.h"
#include "labs/text/format.h"

namespace window {
namespace {

using sweep::MedianEstimate;

const std::vector<std::string> kHow{"Heat map", "Curves", "Distributions", "Trade-off"};

std::string short_setting_name(const std::string& setting) {
  return setting.substr(setting.rfind('.') == std::string::npos ? 0 : setting.rfind('.') + 1);
}

// `apart`: the distance between neighboring values. Close values get more digits.
std::string format_metric_value(double value, bool share, double apart = 0) {
  if (share) return std::to_string(static_cast<int>(std::lround(value))) + " %";
  if (apart <= 0 || apart > std::abs(value) / 50) return value_text(value);
  return strings::format_fixed(
      value, std::clamp(1 - static_cast<int>(std::floor(std::log10(apart))), 0, 9));
}

// The heat map's color scale. It stays light enough for the numbers to be readable.
Color heat_color(double part) {
  return faded(theme().accent, 0.06f + 0.5f * static_cast<float>(std::clamp(part, 0.0, 1.0)));
}

// Draws text aligned with the buttons on the same line.
void draw_inline_label(std::string_view text) {
  ImGui::SameLine(0, px(18));
  const float top = ImGui::GetCursorPosY();
  ImGui::SetCursorPosY(top + px(6));
  muted_text(text);
  ImGui::SameLine(0, px(8));
  ImGui::SetCursorPosY(top);
}

// A drop-down, for lists that are too long for a row of tabs.
bool drop_down(const char* id, const std::string& shown, const std::vector<std::string>& options,
               std::size_t& chosen) {
  bool changed = false;
  if (button(shown + "    ")) ImGui::OpenPopup(id);
  const ImVec2 at{ImGui::GetItemRectMax().x - px(14),
                  (ImGui::GetItemRectMin().y + ImGui::GetItemRectMax().y) / 2};
  ImGui::GetWindowDrawList()->AddTriangleFilled({at.x - px(4), at.y - px(2)},
                                                {at.x + px(4), at.y - px(2)}, {at.x, at.y + px(3)},
                                                theme().muted);
  if (ImGui::BeginPopup(id)) {
    for (std::size_t i = 0; i < options.size(); ++i)
      if (menu_item(options[i])) {
        chosen = i;
        changed = true;
      }
    ImGui::EndPopup();
  }
  return changed;
}

void draw_grid_lines(const ValueScale& scale, float left, float right) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  for (const auto& tick : scale.ticks) {
    const float y = std::floor(scale.axis.y(tick.value));
    list.AddLine({left, y}, {right, y}, theme().line);
    draw_text(list, {left - px(8), y - small->FontSize / 2}, tick.text, theme().faint, small, 1);
  }
}

}  // namespace

void SweepPage::open(std::shared_ptr<const sweep::SweepAnalysis> study, std::string folder) {
  study_ = std::move(study);
  folder_ = std::move(folder);
  const auto& grid = study_->grid();
  fixed_.assign(grid.axes.size(), 0);
  along_ = across_ = kNoAxis;
  // Default to the two settings with the most values.
  for (std::size_t axis = 0; axis < grid.axes.size(); ++axis) {
    if (along_ == kNoAxis || axis_value_count(axis) > axis_value_count(along_)) {
      across_ = along_;
      along_ = axis;
    } else if (across_ == kNoAxis || axis_value_count(axis) > axis_value_count(across_))
      across_ = axis;
  }
  const auto matters = [](const std::string& figure) {
    return compare::preferred_direction(figure) != core::BetterDirection::neither;
  };
  figure_ = study_->most_significant_figure(matters);
  const std::string metric = guide::metric_of(study_->figure_names()[figure_]);
  against_ = study_->most_significant_figure([&](const std::string& figure) {
    return matters(figure) && guide::metric_of(figure) != metric;
  });
}

std::size_t SweepPage::axis_value_count(std::size_t axis) const {
  return axis == kNoAxis ? 1 : study_->grid().axes[axis].values.size();
}

std::uint64_t SweepPage::cell_index(std::size_t along, std::size_t across) const {
  FixedSettings places = fixed_;
  if (along_ != kNoAxis) places[along_] = along;
  if (across_ != kNoAxis) places[across_] = across;
  return study_->cell_at(places);
}

std::string SweepPage::cell_label(std::uint64_t item) const {
  std::string text;
  for (const auto& setting : study_->grid().settings_of(item))
    text += (text.empty() ? "" : ", ") + short_setting_name(setting.substr(0, setting.find('='))) +
            ' ' + setting.substr(setting.find('=') + 1);
  return text.empty() ? "lab defaults" : text;
}

std::string SweepPage::cell_tooltip(std::uint64_t item) const {
  return cell_label(item) + "\n" + metric_summary_text(figure_, item);
}

std::string SweepPage::metric_summary_text(std::size_t figure, std::uint64_t item) const {
  const MedianEstimate middle = study_->median_estimate(figure, item);
  const bool share = sweep::SweepAnalysis::is_percentage(figure);
  std::string text = study_->figure_names()[figure];
  if (middle.runs == 0) return text + ": no data";
  text += (share ? ": " : ", median: ") + format_metric_value(middle.value, share) +
          "\n95 % CI: " + format_metric_value(middle.low, share) + " to " +
          format_metric_value(middle.high, share);
  if (!share)
    text += "\n8 of 10 runs: " + format_metric_value(middle.p10, false) + " to " +
            format_metric_value(middle.p90, false);
  return text + "\n" + strings::format_integer(middle.runs, "run");
}

void SweepPage::draw(ActionQueue& actions) {
  draw_header(actions);
  if (!study_) return;
  draw_view_controls();
  gap(14);
  const ImVec2 at = ImGui::GetCursorScreenPos(), room = ImGui::GetContentRegionAvail();
  const Area area{at.x, at.y, at.x + room.x, at.y + room.y};
  if (how_ == 0) draw_heat_map(area, actions);
  if (how_ == 1) draw_curves(area);
  if (how_ == 2) draw_distributions(actions);
  if (how_ == 3) draw_trade_off_plot(area);
}

void SweepPage::draw_header(ActionQueue&) {
  const auto& grid = study_->grid();
  text("Sweep of " + grid.lab, theme().text, ui().fonts.title);
  ImGui::SameLine(0, px(20));
  if (button("Back to all runs", {}, "Esc") ||
      (key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput))
    return close();
  ImGui::SameLine(0, px(16));
  ImGui::SetCursorPosY(ImGui::GetCursorPosY() + px(6));
  const bool whole = study_->run_count() == grid.run_count();
  text(strings::format_count(static_cast<double>(study_->run_count())) +
           (whole
                ? " runs"
                : " of " + strings::format_count(static_cast<double>(grid.run_count())) + " runs") +
           ", seeds " + std::to_string(grid.first_seed) + " to " + std::to_string(grid.last_seed) +
           ", " + strings::format_count(grid.cell_count(), "cell"),
       whole ? theme().muted : theme().warn);
  gap(12);
}

void SweepPage::draw_axis_choice(const char* name, std::size_t& axis, bool may_be_none) {
  std::vector<std::string> options;
  for (const auto& ax : study_->grid().axes) options.push_back(short_setting_name(ax.setting));
  if (may_be_none) options.emplace_back("nothing");
  std::size_t chosen = 0;
  draw_inline_label(name);
  if (!drop_down(name, axis == kNoAxis ? "nothing" : options[axis], options, chosen)) return;
  const std::size_t before = axis;
  axis = chosen < study_->grid().axes.size() ? chosen : kNoAxis;
  // A setting can be on only one axis.
  if (along_ == across_ && axis != kNoAxis) (&axis == &along_ ? across_ : along_) = before;
}

void SweepPage::draw_view_controls() {
  segmented_control("how", kHow, how_);
  ImGui::SameLine(0, px(24));
  drop_down("figure", study_->figure_names()[figure_], study_->figure_names(), figure_);
  if (how_ == 3) {
    draw_inline_label("against");
    drop_down("against", study_->figure_names()[against_], study_->figure_names(), against_);
  }
  if (study_->grid().axes.empty()) return;
  draw_axis_choice("along", along_, false);
  if (study_->grid().axes.size() > 1)
    draw_axis_choice(how_ == 1 || how_ == 3 ? "curves" : "across", across_, true);
  for (std::size_t axis = 0; axis < study_->grid().axes.size(); ++axis) {
    if (axis == along_ || axis == across_ || how_ == 2) continue;
    const auto& of = study_->grid().axes[axis];
    draw_inline_label(short_setting_name(of.setting));
    drop_down(of.setting.c_str(), of.values[fixed_[axis]], of.values, fixed_[axis]);
  }
}

// Opens the cell's first run whose file was kept.
bool SweepPage::open_run(std::uint64_t item, ActionQueue& actions) {
  const auto& grid = study_->grid();
  for (std::uint64_t run = item * grid.seed_count(); run < (item + 1) * grid.seed_count(); ++run) {
    const std::string path = sweep::run_file(folder_, grid, run);
    std::error_code ignored;
    if (!std::filesystem::exists(path, ignored)) continue;
    actions.enqueue(OpenRun{path});
    return true;
  }
  actions.enqueue(
      ShowToast{"No run of this cell was kept: `faultline sweep --record` keeps them."});
  return false;
}

void SweepPage::draw_heat_map(const Area& area, ActionQueue& actions) {
  const std::size_t columns = axis_value_count(along_), rows = axis_value_count(across_);
  double least = 1e300, greatest = -1e300;
  for (std::size_t y = 0; y < rows; ++y)
    for (std::size_t x = 0; x < columns; ++x)
      if (const MedianEstimate middle = study_->median_estimate(figure_, cell_index(x, y));
          middle.runs > 0) {
        least = std::min(least, middle.value);
        greatest = std::max(greatest, middle.value);
      }
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const auto of_axis = [&](std::size_t axis, std::size_t i) {
    return axis == kNoAxis ? std::string() : study_->grid().axes[axis].values[i];
  };
  float names = across_ == kNoAxis
                    ? 0
                    : text_size(short_setting_name(study_->grid().axes[across_].setting), small).x;
  for (std::size_t y = 0; y < rows; ++y)
    names = std::max(names, text_size(of_axis(across_, y), small).x);
  const float left = area.left + (across_ == kNoAxis ? 0 : std::min(names, px(160)) + px(20)),
              top = area.top + px(46);
  const float wide =
      std::floor(std::clamp((area.right - left) / static_cast<float>(columns), px(34), px(200)));
  const float tall = std::floor(
      std::clamp((area.bottom - top - px(40)) / static_cast<float>(rows), px(24), px(84)));
  if (along_ != kNoAxis)
    draw_text(list, {left + wide * static_cast<float>(columns) / 2, area.top},
              short_setting_name(study_->grid().axes[along_].setting), theme().faint, small, 0.5f);
  if (across_ != kNoAxis)
    draw_text(list, {left - px(10), area.top + px(22)},
              short_setting_name(study_->grid().axes[across_].setting), theme().faint, small, 1);
  for (std::size_t x = 0; x < columns; ++x)
    draw_text(list, {left + wide * (static_cast<float>(x) + 0.5f), area.top + px(22)},
              ellipsize_to_width(of_axis(along_, x), wide - px(6), small), theme().muted, small,
              0.5f);
  for (std::size_t y = 0; y < rows; ++y) {
    const float row = top + tall * static_cast<float>(y);
    draw_text(list, {left - px(10), row + (tall - small->FontSize) / 2},
              ellipsize_to_width(of_axis(across_, y), px(160), small), theme().muted, small, 1);
    for (std::size_t x = 0; x < columns; ++x) {
      const std::uint64_t index = cell_index(x, y);
      const MedianEstimate middle = study_->median_estimate(figure_, index);
      const ImVec2 low{left + wide * static_cast<float>(x), row},
          high{low.x + wide - px(2), row + tall - px(2)};
      const double part = greatest > least ? (middle.value - least) / (greatest - least) : 0.5;
      list.AddRectFilled(low, high, middle.runs == 0 ? theme().sunken : heat_color(part), px(3));
      draw_text(list, {(low.x + high.x) / 2, (low.y + high.y - ui().fonts.body->FontSize) / 2},
                middle.runs == 0 ? "-"
                                 : format_metric_value(middle.value,
                                                       sweep::SweepAnalysis::is_percentage(figure_),
                                                       greatest - least),
                theme().text, nullptr, 0.5f);
      ImGui::SetCursorScreenPos(low);
      ImGui::PushID(static_cast<int>(index));
      if (invisible_button("cell", {high.x - low.x, high.y - low.y})) open_run(index, actions);
      if (ImGui::IsItemHovered()) list.AddRect(low, high, theme().strong_line, px(3), 0, px(1.5f));
      tooltip(cell_tooltip(index) + "\nClick to open one of its runs.");
      add_test_probe("cell:" + std::to_string(index), low, high);
      ImGui::PopID();
    }
  }
  ImGui::SetCursorScreenPos({area.left, top + tall * static_cast<float>(rows) + px(10)});
  ImGui::PushFont(small);
  paragraph(sweep::SweepAnalysis::is_percentage(figure_)
                ? "The share of each cell's runs."
                : "The median of each cell's runs; darker is lower.",
            theme().faint);
  ImGui::PopFont();
}

// Holds the intervals of all cells that are shown. No ticks: none of their runs has this figure.
ValueScale SweepPage::metric_scale(std::size_t figure) const {
  const bool share = sweep::SweepAnalysis::is_percentage(figure);
  double least = share ? 0 : 1e300, greatest = share ? 100 : -1e300;
  for (std::size_t y = 0; y < axis_value_count(across_); ++y)
    for (std::size_t x = 0; x < axis_value_count(along_); ++x)
      if (const MedianEstimate m = study_->median_estimate(figure, cell_index(x, y)); m.runs > 0) {
        least = std::min(least, m.low);
        greatest = std::max(greatest, m.high);
      }
  if (least > greatest) return {};
  ValueScale scale = value_scale(least, greatest, false, true, 6);
  for (auto& tick : scale.ticks) tick.text += share ? " %" : "";
  return scale;
}

void SweepPage::draw_curves(const Area& area) {
  const std::size_t columns = axis_value_count(along_), curves = axis_value_count(across_);
  ValueScale scale = metric_scale(figure_);
  if (scale.ticks.empty()) return muted_text("No run has this metric.");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const float left = area.left + px(60), right = area.right - px(24),
              bottom = std::min(area.bottom - px(76), area.top + px(460));
  scale.axis.top = area.top + px(8);
  scale.axis.bottom = bottom;
  draw_grid_lines(scale, left, right);
  const float apart = columns > 1 ? (right - left - px(60)) / static_cast<float>(columns - 1) : 0;
  const auto x_of = [&](std::size_t i) { return left + px(30) + apart * static_cast<float>(i); };
  for (std::size_t x = 0; x < columns && along_ != kNoAxis; ++x)
    draw_text(list, {x_of(x), bottom + px(6)},
              ellipsize_to_width(study_->grid().axes[along_].values[x],
                                 std::max(px(50), apart - px(8)), small),
              theme().muted, small, 0.5f);
  for (std::size_t y = 0; y < curves; ++y) {
    const Color color = series_color(y);
    MedianEstimate before;
    for (std::size_t x = 0; x < columns; ++x) {
      const MedianEstimate m = study_->median_estimate(figure_, cell_index(x, y));
      if (m.runs == 0) {
        before = {};
        continue;
      }
      const ImVec2 at{x_of(x), scale.axis.y(m.value)};
      if (before.runs > 0) {
        const float from = x_of(x - 1);
        list.AddQuadFilled({from, scale.axis.y(before.high)}, {at.x, scale.axis.y(m.high)},
                           {at.x, scale.axis.y(m.low)}, {from, scale.axis.y(before.low)},
                           faded(color, 0.16f));
        list.AddLine({from, scale.axis.y(before.value)}, at, color, px(1.6f));
      }
      list.AddLine({at.x, scale.axis.y(m.low)}, {at.x, scale.axis.y(m.high)}, faded(color, 0.7f),
                   px(1.2f));
      DrawListPainter painter(list);
      charts::paint_marker(painter, y, {at.x, at.y}, px(4), color);
      const std::uint64_t index = cell_index(x, y);
      ImGui::SetCursorScreenPos({at.x - px(9), std::min(at.y, scale.axis.y(m.high)) - px(6)});
      ImGui::PushID(static_cast<int>(index));
      invisible_button(
          "point", {px(18), std::max(px(12), scale.axis.y(m.low) - scale.axis.y(m.high) + px(12))});
      tooltip(cell_tooltip(index));
      ImGui::PopID();
      add_test_probe("point:" + std::to_string(index), {at.x - px(4), at.y - px(4)},
                     {at.x + px(4), at.y + px(4)});
      before = m;
    }
  }
  draw_legend(left, bottom + px(30),
              sweep::SweepAnalysis::is_percentage(figure_)
                  ? "Bands: 95 % confidence interval of the share (Wilson)."
                  : "Lines: medians. Bands: 95 % confidence interval of the median.");
}

// A point for each cell, placed by two figures and labeled with its value of the setting `along`.
void SweepPage::draw_trade_off_plot(const Area& area) {
  ValueScale up = metric_scale(figure_), along = metric_scale(against_);
  if (up.ticks.empty() || along.ticks.empty()) return muted_text("No run has both figures.");
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const float left = area.left + px(60), right = area.right - px(70),
              bottom = std::min(area.bottom - px(96), area.top + px(480));
  up.axis.top = area.top + px(40);
  up.axis.bottom = bottom;
  along.axis.top = right;
  along.axis.bottom = left + px(20);
  draw_text(list, {left, area.top}, study_->figure_names()[figure_], theme().muted, small);
  draw_grid_lines(up, left, right);
  for (const auto& tick : along.ticks)
    draw_text(list, {along.axis.y(tick.value), bottom + px(6)}, tick.text, theme().faint, small,
              0.5f);
  draw_text(list, {(left + right) / 2, bottom + px(26)}, study_->figure_names()[against_],
            theme().muted, small, 0.5f);
  for (std::size_t curve = 0; curve < axis_value_count(across_); ++curve) {
    const Color color = series_color(curve);
    std::optional<ImVec2> before, labeled;
    for (std::size_t place = 0; place < axis_value_count(along_); ++place) {
      const std::uint64_t index = cell_index(place, curve);
      const MedianEstimate x = study_->median_estimate(against_, index),
                           y = study_->median_estimate(figure_, index);
      if (x.runs == 0 || y.runs == 0) continue;
      const ImVec2 at{along.axis.y(x.value), up.axis.y(y.value)};
      if (before) list.AddLine(*before, at, color, px(1.6f));
      before = at;
      list.AddLine({along.axis.y(x.low), at.y}, {along.axis.y(x.high), at.y}, faded(color, 0.4f),
                   px(4));
      list.AddLine({at.x, up.axis.y(y.low)}, {at.x, up.axis.y(y.high)}, faded(color, 0.4f), px(4));
      DrawListPainter painter(list);
      charts::paint_marker(painter, curve, {at.x, at.y}, px(4), color);
      const bool crowded = labeled && std::abs(labeled->x - at.x) < px(50) &&
                           std::abs(labeled->y - at.y) < small->FontSize;
      if (along_ != kNoAxis && !crowded) {
        draw_text(list, {at.x + px(8), at.y - small->FontSize - px(2)},
                  study_->grid().axes[along_].values[place], color, small);
        labeled = at;
      }
      ImGui::SetCursorScreenPos({at.x - px(8), at.y - px(8)});
      ImGui::PushID(static_cast<int>(index));
      invisible_button("point", {px(16), px(16)});
      tooltip(cell_tooltip(index) + "\n\n" + metric_summary_text(against_, index));
      ImGui::PopID();
      add_test_probe("point:" + std::to_string(index), {at.x - px(4), at.y - px(4)},
                     {at.x + px(4), at.y + px(4)});
    }
  }
  draw_legend(left, bottom + px(50),
              "Medians; bars: where the true median lies with 95 % confidence.");
}

void SweepPage::draw_legend(float left, float y, std::string_view note) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  float x = left;
  if (across_ != kNoAxis) {
    const auto& axis = study_->grid().axes[across_];
    for (std::size_t i = 0; i < axis.values.size(); ++i) {
      const std::string name = short_setting_name(axis.setting) + " " + axis.values[i];
      DrawListPainter painter(list);
      charts::paint_marker(painter, i, {x + px(6), y + small->FontSize / 2}, px(4),
                           series_color(i));
      draw_text(list, {x + px(16), y}, name, theme().muted, small);
      x += px(36) + text_size(name, small).x;
      if (x > region_max().x - px(160)) {
        x = left;
        y += small->FontSize + px(6);
      }
    }
    x = left;
    y += small->FontSize + px(8);
  }
  draw_text(list, {x, y}, note, theme().faint, small);
}

// One histogram row per cell, all on the same axis, with the median marked.
void SweepPage::draw_distributions(ActionQueue& actions) {
  const auto cells = study_->grid().cell_count();
  double least = 1e300, greatest = -1e300;
  float name = px(80);
  for (std::uint64_t item = 0; item < cells; ++item) {
    if (const auto& values = study_->values(figure_, item); !values.empty()) {
      least = std::min(least, values.front());
      greatest = std::max(greatest, values.back());
    }
    name = std::max(name, text_size(cell_label(item)).x + px(24));
  }
  if (least > greatest) return muted_text("No run has this metric.");
  if (greatest == least) greatest = least + 1;
  const float row = px(46), below = px(40), room = ImGui::GetContentRegionAvail().x;
  name = std::min(name, room * 0.4f);
  HistogramLayout rows{least, greatest, 0, 0, row};
  ImGui::BeginChild("distributions", {0, std::min(ImGui::GetContentRegionAvail().y - below,
                                                  row * static_cast<float>(cells))});
  ImGuiListClipper clipper;
  clipper.Begin(static_cast<int>(cells), row);
  while (clipper.Step())
    for (int i = clipper.DisplayStart; i < clipper.DisplayEnd; ++i) {
      const auto index = static_cast<std::uint64_t>(i);
      const ImVec2 at = ImGui::GetCursorScreenPos();
      rows.left = at.x + name;
      rows.right = at.x + ImGui::GetContentRegionAvail().x - px(90);
      draw_text(*ImGui::GetWindowDrawList(), {at.x, at.y + px(14)},
                ellipsize_to_width(cell_label(index), name - px(14)), theme().text);
      draw_histogram(rows, at.y, index);
      ImGui::PushID(i);
      if (invisible_button(
              "row", {ImGui::GetContentRegionAvail().x, row - ImGui::GetStyle().ItemSpacing.y}))
        open_run(index, actions);
      ImGui::PopID();
      tooltip(cell_tooltip(index) + "\nClick to open one of its runs.");
      add_test_probe("distribution:" + std::to_string(index), at, {rows.right, at.y + row - px(8)});
    }
  clipper.End();
  ImGui::EndChild();
  draw_value_axis(rows, ImGui::GetCursorScreenPos().y);
}

void SweepPage::draw_histogram(const HistogramLayout& rows, float top, std::uint64_t item) {
  constexpr std::size_t kBars = 60;
  const auto& values = study_->values(figure_, item);
  const float wide = rows.right - rows.left, low = top + rows.tall - px(8), step = wide / kBars;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.AddLine({rows.left, low}, {rows.right, low}, theme().line);
  const auto part = [&](double value) {
    return (value - rows.least) / (rows.greatest - rows.least);
  };
  std::vector<std::size_t> bars(kBars, 0);
  for (const double value : values)
    ++bars[std::min(kBars - 1, static_cast<std::size_t>(part(value) * kBars))];
  const std::size_t most = std::max<std::size_t>(1, *std::max_element(bars.begin(), bars.end()));
  for (std::size_t b = 0; b < kBars; ++b) {
    if (bars[b] == 0) continue;
    const float left = rows.left + step * static_cast<float>(b),
                tall =
                    (rows.tall - px(14)) * static_cast<float>(bars[b]) / static_cast<float>(most);
    list.AddRectFilled({left, low - std::max(px(2), tall)}, {left + step - 1, low},
                       faded(theme().accent, 0.6f));
  }
  const MedianEstimate middle = study_->median_estimate(figure_, item);
  if (middle.runs == 0) return;
  const float x = rows.left + wide * static_cast<float>(part(middle.value));
  list.AddLine({x, top + px(2)}, {x, low}, theme().text, px(1.5f));
  draw_text(list, {rows.right + px(12), top + px(14)},
            format_metric_value(middle.value, sweep::SweepAnalysis::is_percentage(figure_),
                                rows.greatest - rows.least),
            theme().text);
}

// Draws the value axis below the rows and explains the median line.
void SweepPage::draw_value_axis(const HistogramLayout& rows, float top) {
  ImDrawList& list = *ImGui::GetWindowDrawList();
  ImFont* const small = ui().fonts.small;
  const bool share = sweep::SweepAnalysis::is_percentage(figure_);
  const ValueScale scale = value_scale(rows.least, rows.greatest, false, false, 10);
  for (const auto& tick : scale.ticks) {
    if (tick.value < rows.least || tick.value > rows.greatest) continue;
    const float x =
        rows.left + (rows.right - rows.left) * static_cast<float>((tick.value - rows.least) /
                                                                  (rows.greatest - rows.least));
    list.AddLine({x, top}, {x, top + px(4)}, theme().strong_line);
    draw_text(list, {x, top + px(6)}, tick.text + (share ? " %" : ""), theme().faint, small, 0.5f);
  }
  draw_text(list, {rows.left, top + px(24)},
            "Distribution of the runs. The line marks the median, shown at the right.",
            theme().faint, small);
}

}  // namespace window
