#include "app/window/panels/settings/steps.h"

#include "app/window/pages/canvas/handler_edits.h"
#include "app/window/panels/topology/build_drawing.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/charts/key_figure.h"
#include "labs/output/diagram/shapes.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kParallelIndent = 18;

// "timeout 300 ms · 2 attempts · breaker closed"
std::string describe_connection(const NodeSettings& settings, const std::string& callee,
                                core::BreakerViewState breaker) {
  const auto value_of = [&](const char* name) {
    const auto found = settings.find(world::connection_prefix(callee) + name);
    return found == settings.end() ? "" : found->second;
  };
  std::vector<std::string> parts;
  if (core::Duration timeout{}; core::parse(value_of("timeout"), timeout))
    parts.push_back("timeout " + charts::figure_text(core::to_ms(timeout), "ms"));
  if (std::uint64_t attempts = 0; core::parse(value_of("retry.attempts"), attempts) && attempts > 1)
    parts.push_back(strings::format_integer(attempts, "attempt"));
  if (const std::string breakers = value_of("breakers"); !breakers.empty() && breakers != "off")
    parts.push_back(breaker_text(breaker));
  return strings::join(parts, " \u00b7 ");
}

// As on the line between them.
core::BreakerViewState worst_breaker(const RunView& view, InsidesCache& insides,
                                     const std::string& caller, const std::string& callee) {
  core::BreakerViewState worst{};
  for (const record::NodeInfo& node : view.run.header().nodes) {
    if (node.group != caller || !view.moment.nodes[node.id - 1].spell.up) continue;
    for (const core::BreakerView& breaker : insides.picture(view, node).switches)
      if (const record::NodeInfo* const to = view.run.node(breaker.to);
          to != nullptr && to->group == callee)
        worst = std::max(worst, breaker.state);
  }
  return worst;
}

// The outcome counts calls by group, so all steps that call one group share its figures.
void draw_running_action(const outcome::Outcome& recent, const std::string& group,
                         const NodeSettings& settings, const handlers::Action& action,
                         core::BreakerViewState breaker, std::size_t step, std::size_t place) {
  const outcome::Connection* const calls = recent.find_connection(group, action.group);
  const outcome::Connection* worst = recent.find_connection(group, action.via);
  if (worst == nullptr || (calls != nullptr && calls->failed_share() >= worst->failed_share()))
    worst = calls;
  const double failed = worst == nullptr ? 0 : worst->failed_share();
  const Color color = diagram::color_of(outcome::health_of(failed), 0, theme());
  const Card card({.edge = color, .padding = 8});
  const auto ms = calls == nullptr ? std::nullopt : calls->mean_answer_ms();
  draw_action_text(action, step, place,
                   {.time = ms ? charts::figure_text(*ms, "ms") : "",
                    .connection = describe_connection(settings, action.group, breaker)});
  if (color == 0) return;
  paragraph(
      charts::figure_text(100 * failed, "percent") + " of calls to " + worst->callee + " fail",
      color, ui().fonts.small);
}

// Of the card that was drawn last.
bool is_step_clicked(const std::string& callee) {
  add_test_probe("button:to " + callee, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
  if (!ImGui::IsItemHovered()) return false;
  ImGui::SetMouseCursor(ImGuiMouseCursor_Hand);
  ImGui::GetWindowDrawList()->AddRect(ImGui::GetItemRectMin(), ImGui::GetItemRectMax(),
                                      theme().accent, px(7));
  const bool is_clicked = ImGui::IsItemClicked();
  tooltip("Click to set the timeout, retries and breaker of these calls.");
  return is_clicked;
}

}  // namespace

void draw_action_text(const handlers::Action& action, std::size_t step, std::size_t place,
                      const RunningAction& running) {
  const std::string number = place == 0 ? std::to_string(step + 1) + "  " : "and, in parallel: ";
  const std::string title = number + describe_action(action);
  const ImVec2 at = ImGui::GetCursorScreenPos();
  const float width = ImGui::GetContentRegionAvail().x;
  paragraph(title, theme().text);
  // The times form a column, where the title leaves room for it.
  const bool has_room =
      text_size(title).x + text_size(running.time, ui().fonts.small_mono).x + px(8) <= width;
  if (has_room && !running.time.empty())
    draw_text(*ImGui::GetWindowDrawList(), {at.x + width, at.y + px(1)}, running.time,
              theme().muted, ui().fonts.small_mono, 1);
  std::vector<std::string> notes{has_room || running.time.empty() ? "" : "takes " + running.time,
                                 running.connection, describe_options(action)};
  std::erase(notes, "");
  if (!notes.empty()) paragraph(strings::join(notes, " \u00b7 "), theme().muted, ui().fonts.small);
}

DrawnSteps draw_running_handlers(const RunView& view, const std::string& group,
                                 const NodeSettings& settings, InsidesCache& insides) {
  DrawnSteps drawn;
  if (view.is_open_incident()) return drawn;
  const outcome::Outcome& recent = view.line.recent_outcome(view.at);
  for (const auto& [setting, text] : settings) {
    handlers::Handler steps;
    if (!setting.starts_with(handlers::kSettingPrefix) ||
        !handlers::parse_handler(text, steps).empty() || steps.empty())
      continue;
    gap(8);
    section_heading("On " + setting.substr(handlers::kSettingPrefix.size()));
    for (std::size_t step = 0; step < steps.size(); ++step)
      for (std::size_t place = 0; place < steps[step].size(); ++place) {
        const handlers::Action& action = steps[step][place];
        if (place > 0) ImGui::Indent(px(kParallelIndent));
        draw_running_action(recent, group, settings, action,
                            worst_breaker(view, insides, group, action.group), step, place);
        if (place > 0) ImGui::Unindent(px(kParallelIndent));
        if (!settings.contains(world::connection_prefix(action.group) + "timeout")) continue;
        drawn.callees.insert(action.group);
        if (is_step_clicked(action.group)) drawn.clicked = action.group;
      }
  }
  return drawn;
}

}  // namespace window
