// The plots' popups: the list of metrics to add, and a plot's menu.
#include <algorithm>
#include <utility>

#include "app/window/panels/plots/plots.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/focus.h"
#include "app/window/widgets/plot/csv.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

// A clickable list row. Names may contain anything, so they are not used as ImGui labels.
bool draw_menu_row(const std::string& name, const std::string& label, const std::string& more,
                   float width, bool on = false, bool enabled = true) {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float height = px(26);
  ImGui::PushID(name.data(), name.data() + name.size());
  if (!enabled) ImGui::BeginDisabled();
  const bool pressed = invisible_button("row", {width, height});
  if (!enabled) ImGui::EndDisabled();
  ImGui::PopID();
  ImDrawList& list = *ImGui::GetWindowDrawList();
  if (ImGui::IsItemHovered())
    list.AddRectFilled(at, {at.x + width, at.y + height}, theme().raised, px(4));
  const float y = at.y + (height - ui().fonts.body->FontSize) / 2;
  if (on) draw_icon(list, Icon::check, {at.x + px(12), at.y + height / 2}, px(12), theme().accent);
  list.PushClipRect(at, {at.x + width, at.y + height}, true);
  draw_text(list, {at.x + px(24), y}, label, enabled ? theme().text : theme().faint);
  if (!more.empty())
    draw_text(list, {at.x + width - px(8), y + px(1)}, more, theme().faint, ui().fonts.small, 1);
  list.PopClipRect();
  add_test_probe("row:" + name, at, {at.x + width, at.y + height});
  return pressed;
}

std::string metric_kind_label(core::Metric::Kind kind) {
  return kind == core::Metric::Kind::counter ? "counter"
         : kind == core::Metric::Kind::gauge ? "gauge"
                                             : "timing";
}

}  // namespace

void PlotsPanel::draw_add_menu(FrameContext& frame) {
  if (std::exchange(open_add_, false)) {
    search_.clear();
    adding_ = {};
    ImGui::OpenPopup("add plot");
  }
  const float width = px(380);
  // A low panel is at the bottom of the window, so its list opens upward.
  const float height = px(432);
  const float top = is_compact_ ? std::max(0.0f, region_max().y - height) : region_min().y + px(44);
  ImGui::SetNextWindowPos({region_max().x - px(is_compact_ ? 44 : 12), top}, ImGuiCond_Appearing,
                          {1, 0});
  ImGui::SetNextWindowSize({width, 0});
  if (!ImGui::BeginPopup("add plot")) return;
  const float inner = ImGui::GetContentRegionAvail().x;
  const bool has_earlier = std::ranges::any_of(frame.view.overlays, &OverlaidRun::is_earlier);
  if (hues.empty() &&
      draw_menu_row("earlier run", "The previous run, as faint curves", "", inner, has_earlier)) {
    frame.actions.enqueue(ToggleEarlierRun{});
    ImGui::CloseCurrentPopup();
  }
  if (ImGui::IsWindowAppearing()) focus_next_field();
  text_field("metric", search_, "Find a metric", inner);
  // Enter selects the result once only one is left.
  bool entered =
      !search_.empty() && (key_pressed(kEnter, false) || key_pressed(kKeypadEnter, false));
  muted_text("Nodes");
  ImGui::SameLine(0, px(10));
  std::vector<std::string> ways{"per node", "sum", "highest", "one"};
  auto way = static_cast<std::size_t>(adding_.nodes);
  if (segmented_control("ways", ways, way))
    adding_.nodes = static_cast<PlotSpec::NodeAggregation>(way);
  const auto& nodes = frame.view.run.header().nodes;
  if (adding_.nodes == PlotSpec::NodeAggregation::one) {
    for (std::size_t n = 0; n < nodes.size(); ++n) {
      ButtonStyle look;
      look.selected = adding_.node == nodes[n].name;
      ImGui::PushID(static_cast<int>(n));
      if (button(nodes[n].name, look)) adding_.node = nodes[n].name;
      ImGui::PopID();
      const float next = n + 1 < nodes.size() ? text_size(nodes[n + 1].name).x + px(30) : inner;
      if (ImGui::GetItemRectMax().x + px(4) + next < ImGui::GetWindowPos().x + inner)
        ImGui::SameLine(0, px(4));
    }
  }
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  ImGui::BeginChild("metrics", {inner, px(280)});
  std::vector<std::string> groups;
  bool any = false;
  const auto matches = [&](const std::string& a, const std::string& b) {
    return strings::to_lower(a).find(strings::to_lower(search_)) != std::string::npos ||
           strings::to_lower(b).find(strings::to_lower(search_)) != std::string::npos;
  };
  const auto add = [&](PlotSpec spec) {
    plots.push_back({std::move(spec)});
    is_customized();
    scroll_ = 1e6f;  // Scroll to the new plot.
    ImGui::CloseCurrentPopup();
  };
  const float list_width = ImGui::GetContentRegionAvail().x - px(4);
  for (const std::string_view name : guide::kOutcomePlots) {
    PlotSpec spec;
    spec.what = PlotSpec::Kind::outcome;
    spec.name = name;
    if (!matches(spec.name, title_of(spec, metrics_)) ||
        !charts::has_samples(frame.view.line, spec))
      continue;
    any = true;
    if (draw_menu_row(spec.name, title_of(spec, metrics_), "outcome", list_width) ||
        std::exchange(entered, false))
      add(spec);
  }
  for (const MetricInfo& info : metrics_) {
    PlotSpec spec = adding_;
    spec.name = info.name;
    if (!matches(info.name, title_of(spec, metrics_))) continue;
    any = true;
    const bool of_node =
        adding_.nodes != PlotSpec::NodeAggregation::one ||
        std::any_of(nodes.begin(), nodes.end(), [&](const auto& node) {
          return node.name == adding_.node && std::ranges::contains(info.nodes, node.id);
        });
    if (draw_menu_row(info.name, title_of(spec, metrics_),
                      metric_kind_label(info.kind) + (info.unit.empty() ? "" : ", " + info.unit),
                      list_width, false, of_node) ||
        (of_node && std::exchange(entered, false)))
      add(spec);
    tooltip(info.name + (info.help.empty() ? "" : "\n" + info.help));
  }
  for (const auto& node : nodes) {
    if (std::ranges::contains(groups, node.group)) continue;
    groups.push_back(node.group);
    PlotSpec spec;
    spec.what = PlotSpec::Kind::roles;
    spec.name = node.group;
    if (!matches(node.group, title_of(spec, metrics_))) continue;
    any = true;
    if (draw_menu_row("roles " + node.group, title_of(spec, metrics_), "node roles", list_width) ||
        std::exchange(entered, false))
      add(spec);
  }
  if (!any) empty("No metric matches.");
  ImGui::EndChild();
  ImGui::PopStyleVar();
  ImGui::EndPopup();
}

void PlotsPanel::draw_menu(FrameContext& frame) {
  if (std::exchange(open_menu_, false)) ImGui::OpenPopup("plot menu");
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(8, 8));
  ImGui::PushStyleVar(ImGuiStyleVar_ItemSpacing, ImVec2(0, 0));
  const bool open = ImGui::BeginPopup("plot menu");
  if (open && menu_plot_ < plots.size()) {
    PlotState& plot_state = plots[menu_plot_];
    const bool metric = plot_state.spec.what != PlotSpec::Kind::roles;
    const MetricInfo* const info = charts::metric_of(plot_state.spec, metrics_);
    const float width = px(250);
    bool done = false;
    const auto item = [&](const std::string& text, bool on = false, bool enabled = true) {
      const bool pressed = draw_menu_row(text, text, "", width, on, enabled);
      done = done || pressed;
      return pressed;
    };
    if (metric && item("Copy values at " + strings::format_time(menu_at_))) {
      std::string text =
          plot_state.folded.title +
          (plot_state.folded.unit.empty() ? "" : " (" + plot_state.folded.unit + ")") + " at " +
          strings::format_time(menu_at_) + "\n";
      for (const PlotLine& line : plot_state.folded.lines) {
        const PlotSource& source = frame.sources[std::min(line.source, frame.sources.size() - 1)];
        text += (line.source > 0 ? source.name + " " : "") + line.name + "\t" +
                value_text_at(plot_state.folded, line, source,
                              charts::series_id(*source.line, plot_state.spec), menu_at_) +
                "\n";
      }
      frame.actions.enqueue(CopyText{text});
    }
    if (metric && item("Copy visible data as CSV"))
      frame.actions.enqueue(
          CopyText{plot_to_csv(plot_state.folded, frame.sources, plot_state.hidden)});
    if (item("Save as picture"))
      frame.actions.enqueue(SaveScreenshot{plot_state.folded.title, plot_state.whole.left,
                                           plot_state.whole.top, plot_state.whole.right,
                                           plot_state.whole.bottom});
    if (metric && item("Log scale", plot_state.spec.log)) {
      plot_state.spec.log = !plot_state.spec.log;
      is_customized();
    }
    if (info != nullptr && info->kind == core::Metric::Kind::counter &&
        item("Total instead of rate", plot_state.spec.total)) {
      plot_state.spec.total = !plot_state.spec.total;
      is_customized();
    }
    if (info != nullptr && info->kind == core::Metric::Kind::timing &&
        item("All samples instead of percentiles", plot_state.spec.samples)) {
      plot_state.spec.samples = !plot_state.spec.samples;
      is_customized();
    }
    if (!plot_state.hidden.empty() && item("Show hidden lines")) plot_state.hidden.clear();
    if (!is_compact_ && item("Taller", false, plot_state.spec.tall < 4)) {
      ++plot_state.spec.tall;
      is_customized();
    }
    if (!is_compact_ && item("Lower", false, plot_state.spec.tall > 1)) {
      --plot_state.spec.tall;
      is_customized();
    }
    if (item(is_compact_ ? "Move left" : "Move up", false, menu_plot_ > 0)) {
      std::swap(plots[menu_plot_], plots[menu_plot_ - 1]);
      is_customized();
    } else if (item(is_compact_ ? "Move right" : "Move down", false,
                    menu_plot_ + 1 < plots.size())) {
      std::swap(plots[menu_plot_], plots[menu_plot_ + 1]);
      is_customized();
    }
    const bool removed = item("Remove");
    if (removed) {
      plots.erase(plots.begin() + static_cast<std::ptrdiff_t>(menu_plot_));
      is_customized();
    }
    // This also restores removed plots.
    if (!removed && by_hand_ && item("Reset to the lab's plots")) {
      plots.clear();
      by_hand_ = false;
      chosen_at_ = kNoPlot;
    }
    if (done) ImGui::CloseCurrentPopup();
  }
  if (open) ImGui::EndPopup();
  ImGui::PopStyleVar(2);
}

}  // namespace window
