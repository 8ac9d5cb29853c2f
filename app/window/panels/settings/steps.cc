#include "app/window/panels/settings/steps.h"

#include <cmath>

#include "app/window/pages/canvas/handler_edits.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/output/diagram/shapes.h"

namespace window {
namespace {

// The outcome counts calls by group, so all steps that call one group share its figure.
void draw_running_action(const outcome::Connection* calls, const handlers::Action& action,
                         std::size_t step, std::size_t place) {
  const double failed = calls == nullptr ? 0 : calls->failed_share();
  const Color color = diagram::color_of(outcome::health_of(failed), 0, theme());
  const Card card({.edge = color, .padding = 8});
  draw_action_text(action, step, place);
  if (color == 0) return;
  paragraph(std::to_string(std::lround(100 * failed)) + " % of calls to " + action.group + " fail",
            color, ui().fonts.small);
}

}  // namespace

void draw_action_text(const handlers::Action& action, std::size_t step, std::size_t place) {
  const std::string number = place == 0 ? std::to_string(step + 1) + "  " : "and, in parallel: ";
  paragraph(number + describe_action(action), theme().text);
  if (const std::string options = describe_options(action); !options.empty())
    paragraph(options, theme().muted, ui().fonts.small);
}

void draw_running_handlers(const RunView& view, const std::string& group,
                           const NodeSettings& settings) {
  if (view.is_open_incident()) return;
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
        draw_running_action(recent.find_connection(group, action.group), action, step, place);
      }
  }
}

}  // namespace window
