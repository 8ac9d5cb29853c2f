#include "app/window/shell/workbench.h"

#include <algorithm>
#include <utility>

#include "app/window/panels/inspector/selection_title.h"
#include "app/window/shell/speed_chips.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kNarrow = 960;  // Below this width, three columns do not fit.
// Below this height, the cluster becomes a tab; half of it would be useless.
constexpr float kLow = 480;
constexpr float kMinGuide = 240;

}  // namespace

Workbench::Tab Workbench::tab_named(std::string_view panel) {
  // In the order of Tab.
  constexpr std::array kNames{"topology",  "space-time", "requests", "events", "checks",
                              "bookmarks", "sql",        "editors",  "plots",  "inspector"};
  return static_cast<Tab>(std::ranges::find(kNames, panel) - kNames.begin());
}

// They would reveal the cause.
bool Workbench::hides_settings(const RunView& view) {
  return view.is_open_incident() || challenge_hides_settings(view);
}

void Workbench::draw(const RunView& view, const library::LabProgress& progress,
                     library::Preferences& preferences, Selection& selection,
                     ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  if (!only_.empty()) return draw_single_panel(view, progress, selection, actions);
  SpoilerMask veil = guide.spoiler_mask(view, progress);
  topology.veiled = veiled_ = veil.on;
  plots.veiled = std::move(veil.metrics);
  is_settling_ = false;
  narrow_ = size.x < px(kNarrow);
  low_ = narrow_ && size.y < px(kLow);
  if (revealed_) reveal_panel(preferences, *revealed_);
  revealed_.reset();
  track_selection(selection);

  const bool has_guide = !free_play || view.status.attempt.has_value();
  Frame frame{view, preferences, selection, actions, size};
  frame.mode = has_guide ? Mode::lesson : Mode::free_play;
  // A narrow window shows one panel at a time anyway.
  if (preferences.all_panels || narrow_) frame.mode = Mode::all_panels;
  else frame.show = direction_of(view);
  const guide::Direction nothing;
  const guide::Direction& show = frame.show != nullptr ? *frame.show : nothing;
  topology.messages.types = space_time.messages.types = show.messages;
  subjects.show(show.subjects, view);
  choose_tab(frame);

  Region rest{at, size};
  if (is_enlarged(preferences, Panel::guide)) {
    draw_footer(frame, rest);
    return draw_guide(frame, progress, rest);
  }
  if (has_guide && frame.shows(Panel::guide))
    draw_guide(frame, progress,
               frame.borders.split(rest, {"border:guide", Edge::left, &preferences.left, size.x,
                                          kMinGuide, kMinStage + (narrow_ ? 0 : kMinColumn)}));
  draw_footer(frame, rest);
  draw_panels(frame, rest);
  frame.borders.draw();
  track_selection(selection);
}

// A selection opens its details, unless it was made by the right click that opens a menu.
void Workbench::track_selection(const Selection& selection) {
  const InspectorSubject picked{selection.node, selection.link_from, selection.link_to,
                                selection.row};
  const bool is_new = std::exchange(picked_, picked) != picked;
  const bool clicked = std::exchange(topology.clicked, false);
  rewinds_details_ |= is_new;
  if (picked == InspectorSubject{}) {
    if (wanted_details_ == Details::selection) close_details();
  } else if ((is_new && !ImGui::IsMouseReleased(1)) || clicked) {
    wanted_details_ = Details::selection;
  }
}

// At once, because it was not a click on the stage that asked for them.
void Workbench::open_details(Details details) {
  details_ = wanted_details_ = details;
  rewinds_details_ = true;
  revealed_ = Panel::inspector;
  if (narrow_) requested_tab_ = Tab::inspector;
}

void Workbench::draw_guide(Frame& frame, const library::LabProgress& progress, Region place) {
  guide.draw_controls = [&] {
    const guide::Direction* const show = direction_of(frame.view);
    if (show == nullptr || show->controls.empty()) return;
    gap(8);
    settings.draw_controls(show->controls, frame.view, frame.actions);
    gap(4);
  };
  if (begin_region("left", place.at, place.size, theme().ground, {0, 0}))
    guide.draw(frame.view, progress, frame.selection, frame.actions);
  ImGui::EndChild();
  guide.draw_controls = nullptr;
}

void Workbench::draw_topology(const RunView& view, Selection& selection, ActionQueue& actions,
                              ImVec2 at, ImVec2 size) {
  add_test_probe("region:stage", at, {at.x + size.x, at.y + size.y});
  topology.shows_insides = subjects.empty();
  if (!subjects.empty()) {
    Box cluster{to_point(at), to_point(at) + to_point(size)};
    const Box boards = subjects.take_room(view, cluster);
    if (begin_region("subject", to_imvec(boards.least), {boards.width(), boards.height()},
                     theme().sunken, {0, 0}))
      subjects.draw(view, selection);
    ImGui::EndChild();
    is_settling_ |= subjects.is_reading();
    size = {cluster.width(), cluster.height()};
  }
  if (begin_region("topology", at, size, theme().sunken, {0, 0}))
    topology.draw(view, selection, actions);
  draw_slow_motion_chip(view, veiled_, actions);
  draw_lag_chip(view);
  ImGui::EndChild();
  legend.draw(view, at, size);
}

// The one place for the settings and the details of whatever is selected.
void Workbench::draw_details(Frame& frame, Region header) {
  const RunView& view = frame.view;
  const bool has_settings = !hides_settings(view);
  const Details details =
      details_ == Details::system && has_settings ? Details::system : Details::selection;
  const Region body = header.cut(Edge::bottom, std::max(1.0f, header.size.y - px(64)));
  draw_details_header(frame, details, header);
  const auto draw_settings = [&] {
    if (has_settings) settings.draw(view, frame.selection, frame.actions);
    gap(12);
    divider();
    gap(10);
  };
  if (begin_region("details", body.at, body.size, theme().ground, px(18, 6), true)) {
    if (std::exchange(rewinds_details_, false)) ImGui::SetScrollY(0);
    if (details == Details::system) {
      gateways.draw(view, frame.actions);
      settings.draw_system(view, frame.actions);
    } else if (veiled_) {
      draw_settings();
      paragraph("The details are shown after your prediction. Lock it in, or skip it.",
                theme().muted);
    } else {
      inspector.draw(view, frame.selection, frame.actions, draw_settings);
    }
  }
  ImGui::EndChild();
  add_test_probe("region:details", body.at, {body.at.x + body.size.x, body.at.y + body.size.y});
}

void Workbench::draw_details_header(Frame& frame, Details details, Region place) {
  const RunView& view = frame.view;
  const SelectionTitle title =
      details == Details::system
          ? SelectionTitle{"System", strings::format_count(view.run.header().nodes.size(), "node") +
                                         " \u00b7 seed " + std::to_string(view.seed)}
          : title_of_selection(view, frame.selection);
  if (begin_region("details header", place.at, place.size, theme().ground, px(18, 12))) {
    const float width = ImGui::GetContentRegionAvail().x - ImGui::GetFrameHeight();
    fitted_text(title.name, width, theme().text, ui().fonts.title);
    ImGui::SetCursorPosY(px(38));
    fitted_text(title.description, width, theme().muted, ui().fonts.small);
    ImGui::SetCursorPos({px(24) + width, px(10)});
    if (icon_button(Icon::close, "Close details", {}, "Close  Esc"))
      frame.actions.enqueue(ClearSelection{});
  }
  ImGui::EndChild();
}

void Workbench::draw_tab(Frame& frame, Region place) {
  const RunView& view = frame.view;
  Selection& selection = frame.selection;
  ActionQueue& actions = frame.actions;
  if (tab_ == Tab::cluster) return draw_topology(view, selection, actions, place.at, place.size);
  if (tab_ == Tab::plots) return draw_plots(frame, place, Edge::right);
  if (tab_ == Tab::inspector) return draw_details(frame, place);
  if (begin_region("tab", place.at, place.size, theme().ground, {0, 0})) {
    if (tab_ == Tab::space_time) space_time.draw(view, selection, actions);
    else if (tab_ == Tab::bookmarks) bookmarks.draw(view, actions);
    else if (tab_ == Tab::editors) editors.draw(view, selection, actions);
    // The others could tell the answer to an open prediction.
    else if (veiled_) empty("This tab is shown after your prediction. Lock it in, or skip it.");
    else if (tab_ == Tab::requests) requests.draw(view, selection, actions);
    else if (tab_ == Tab::events) events.draw(view, selection, actions);
    else if (tab_ == Tab::checks) checks.draw(view, selection, actions);
    else questions.draw(view, actions);
  }
  ImGui::EndChild();
}

void Workbench::draw_single_panel(const RunView& view, const library::LabProgress& progress,
                                  Selection& selection, ActionQueue& actions) {
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const bool padded = only_ == "settings" || only_ == "inspector" || only_ == "scrubber";
  const bool is_selected = selection.node != core::kNobody || selection.link_from != core::kNobody;
  if (begin_region("only", at, size, only_ == "topology" ? theme().sunken : theme().ground,
                   padded ? px(20, 18) : ImVec2(0, 0), padded)) {
    if (only_ == "topology") topology.draw(view, selection, actions);
    else if (only_ == "plots") plots.draw(view, selection, actions);
    else if (only_ == "space-time") space_time.draw(view, selection, actions);
    else if (only_ == "requests") requests.draw(view, selection, actions);
    else if (only_ == "events") events.draw(view, selection, actions);
    else if (only_ == "inspector") inspector.draw(view, selection, actions);
    else if (only_ == "guide") guide.draw(view, progress, selection, actions);
    else if (only_ == "settings" && is_selected) settings.draw(view, selection, actions);
    else if (only_ == "settings") settings.draw_system(view, actions);
    else if (only_ == "checks") checks.draw(view, selection, actions);
    else if (only_ == "bookmarks") bookmarks.draw(view, actions);
    else if (only_ == "sql") questions.draw(view, actions);
    else if (only_ == "scrubber") scrubber.draw(view, selection, actions);
    else empty("There is no panel with that name.");
  }
  ImGui::EndChild();
}

bool Workbench::show_panel(const std::string& panel) {
  if (panel == "free-play") return free_play = true;
  if (panel == "legend") legend.open();
  const Tab tab = panel == "legend" ? Tab::cluster : tab_named(panel);
  if (tab == Tab::none) return false;
  if (tab == Tab::inspector) {
    open_details(Details::selection);
  } else if (tab == Tab::cluster) {
    revealed_ = Panel::stage;
    if (low_) requested_tab_ = tab;
  } else if (tab == Tab::plots) {
    revealed_ = Panel::plots;
    close_details();
    if (narrow_) requested_tab_ = tab;
  } else {
    revealed_ = Panel::tabs;
    requested_tab_ = tab;
  }
  return true;
}

void Workbench::clear_state() {
  topology = {};
  legend = {};
  plots = {};
  space_time = {};
  events = {};
  inspector = {};
  guide = {};
  settings = {};
  checks = {};
  bookmarks = {};
  questions = {};
  requests = {};
  editors = {};
  scrubber = {};
  step_plots_ = {};
  scene_.reset();
  picked_ = {};
  close_details();
}

}  // namespace window
