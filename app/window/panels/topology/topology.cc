#include "app/window/panels/topology/topology.h"

#include <cmath>

#include "app/window/panels/topology/guide_overlay.h"
#include "app/window/panels/topology/status_line.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/event_text.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/body_text.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {

void Topology::draw(const RunView& view, Selection& selection, ActionQueue& actions) {
  const auto& nodes = view.run.header().nodes;
  if (nodes.empty()) return empty("This run has no nodes.");
  if (view.moment.nodes.size() != nodes.size()) return empty("Reading the run\u2026");
  names_.catch_up(view.run, view.moment.rows);
  update_positions(view);
  update_viewport(view);
  lens_.barriers = cuts_.update(view, places_, lens_);
  build_drawing(view, selection, places_, names_, lens_, drawing_);
  if (veiled) hide_numbers(drawing_);
  layout_ = lay_out(drawing_, lens_.window, cuts_.place_labels(drawing_));
  const bool hovered = update_hover();
  if (cuts_.handle_mouse(hovered && gesture_.what == Gesture::Kind::none, under_, menu_, actions)) {
    gesture_ = {};
    under_ = {};
  } else handle_mouse(hovered, selection);
  ImDrawList& list = *ImGui::GetWindowDrawList();
  list.PushClipRect(to_imvec(lens_.window.least), to_imvec(lens_.window.greatest), true);
  cuts_.paint_curves(list);
  paint_topology(list, drawing_, layout_, names_, lens_.flow, view.playing ? ui().clock : 0,
                 under_);
  if (!veiled) {
    auto problems = build_status_line(view, places_, names_, small_, drawing_, cuts_.all());
    diagnosis_.add_to(problems, view);
    paint_status_line(list, problems, lens_.window);
  }
  paint_guide_overlay(list, view, veiled, places_, drawing_, layout_);
  paint_hint();
  cuts_.paint_overlay(list, view.can_undo);
  list.PopClipRect();
  if (!veiled) draw_insides_popup(view, selection, actions);
  publish_hover(view, selection);
  const auto asked = menu_.draw(view, places_, actions);
  if (!asked.inside.empty()) open_insides(asked.inside);
  if (asked.fit) request_fit();
  if (asked.collapse && under_.what == HitResult::Kind::node)
    toggle_group(drawing_.nodes[under_.index].group);
}

// Nodes keep their default positions until the user moves them.
void Topology::update_positions(const RunView& view) {
  if (!placed_) {
    places_ = place_lab(view.run.header().nodes, view.lab, opened_);
    for (auto& site : places_.sites)
      if (const auto it = moved_.find({site.group, site.node}); it != moved_.end())
        site.at = it->second;
    placed_ = true;
  }
}

void Topology::update_viewport(const RunView& view) {
  lens_.window = {to_point(region_min()), to_point(region_max())};
  lens_.scale = ui().scale;
  lens_.hidden = &hidden_;
  lens_.messages = &messages;
  lens_.picked = &picked_;
  lens_.insides = &small_;
  if (fitted_ && !gesture_in_progress())
    lens_.camera = fitted_camera(places_, lens_.window, lens_.scale);
  lens_.tip_for = under_.what == HitResult::Kind::node ? under_.index : timeline::kNone;
  // Crossfade between messages and flows. When paused, switch immediately, since no later frame
  // would finish the fade.
  const float goal = should_draw_flows(view, places_, lens_) ? 1 : 0;
  const float step = view.playing && !first_ ? ImGui::GetIO().DeltaTime / 0.25f : 1;
  lens_.flow =
      lens_.flow < goal ? std::min(goal, lens_.flow + step) : std::max(goal, lens_.flow - step);
  first_ = false;
}

void Topology::move_site(std::size_t site, Point to) {
  places_.sites[site].at = to;
  places_.detours.clear();
  moved_[{places_.sites[site].group, places_.sites[site].node}] = to;
}

void Topology::toggle_group(std::size_t group) {
  const GroupLayout& place = places_.groups[group];
  if (!place.can_collapse) return;
  if (place.collapsed) opened_.insert(place.name);
  else opened_.erase(place.name);
  placed_ = false;
  fitted_ = true;
}

void Topology::paint_hint() const {
  if (gesture_.what != Gesture::Kind::none && gesture_.what != Gesture::Kind::press) return;
  if (lens_.window.height() < px(kHintFrom)) return;
  ImFont* const font = ui().fonts.small;
  ImDrawList& list = *ImGui::GetWindowDrawList();
  const std::string text =
      drawing_.nodes.size() != places_.site_of.size()
          ? "double-click opens a group \u00b7 draw across links to cut \u00b7 right-click for "
            "faults"
          : "double-click: insides \u00b7 draw across links to cut \u00b7 right-click for faults";
  const Point at{lens_.window.greatest.x - px(18), lens_.window.greatest.y - px(28)};
  const float room = lens_.window.width() - px(36);
  constexpr std::size_t kCrowd = 25;  // Names and states then need that space too.
  const Box place{{at.x - text_size(text, font).x, at.y - px(3)}, lens_.window.greatest};
  const bool covered =
      std::any_of(layout_.titles.begin(), layout_.titles.end(),
                  [&](const Box& title) { return title.width() > 0 && overlap(title, place); });
  if (drawing_.nodes.size() < kCrowd && !covered)
    draw_text(list, to_imvec(at), ellipsize_to_width(text, room, font), theme().faint, font, 1);
  if (drawing_.in_flight == 0) return;
  const std::string count = strings::format_count(drawing_.in_flight, "message") + " in flight" +
                            (lens_.flow > 0.5f ? " \u00b7 shown as flow" : "");
  if (text_size(text, font).x + text_size(count, font).x + px(24) > room) return;
  draw_text(list, {lens_.window.least.x + px(20), at.y}, count, theme().faint, font);
}

// --- Tooltips.

namespace {

std::string name_of(const RunView& view, core::NodeId id) {
  const auto* info = view.run.node(id);
  return info != nullptr ? info->name : "?";
}

std::string message_tooltip(const RunView& view, std::size_t send_row) {
  const auto row = view.run.at(send_row);
  std::string text = view.run.name(row.event.type) + "  " + name_of(view, row.event.node) +
                     " \u2192 " + name_of(view, row.event.peer) + "\nsent at " +
                     strings::format_time(row.event.at) + ", " +
                     strings::format_duration(view.at - row.event.at) + " ago";
  const std::size_t end = view.line.delivery_or_drop_row(send_row);
  if (end < view.run.size()) {
    const auto ended = view.run.at(end).event;
    text += ended.kind == record::EventKind::drop
                ? ", dropped: " + view.run.name(ended.type)
                : ", arrives after " + strings::format_duration(ended.at - row.event.at);
  }
  text += wall_time_tooltip(view.run, row.event.at);
  constexpr std::size_t kMaxBodyBytes = 700;
  if (!row.body.empty())
    text += "\n" + strings::truncate(catalog::body_text(view.run, row.event, row.body),
                                     kMaxBodyBytes, "\u2026\nclick: full text in the inspector");
  return text;
}

}  // namespace

std::string Topology::hover_tooltip(const RunView& view) const {
  using What = HitResult::Kind;
  const std::size_t i = under_.index;
  std::string text;
  switch (under_.what) {
    case What::ground:
      return cuts_.tooltip_text();
    case What::node:
      for (const auto& line : drawing_.nodes[i].tip) text += (text.empty() ? "" : "\n") + line;
      break;
    case What::dot:
      return message_tooltip(view, drawing_.dots[i].row);
    case What::lost: {
      const auto& lost = drawing_.crosses[i];
      const auto event = view.run.at(lost.row).event;
      return strings::format_integer(lost.count, "message") + " lost: " + view.run.name(lost.why) +
             "\n" + name_of(view, lost.from) + " \u2192 " + name_of(view, lost.to) +
             ", in the last " + strings::format_duration(fade_duration(view)) +
             "\nlatest: " + view.run.name(lost.type) + " at " + strings::format_time(event.at);
    }
    case What::link: {
      const auto& link = drawing_.links[i];
      text = name_of(view, link.from) + " \u2194 " + name_of(view, link.to) +
             (link.cut_there && link.cut_back ? ": cut" : "");
      if (link.cut_there != link.cut_back)
        text += ": cut from " + name_of(view, link.cut_there ? link.from : link.to) + " to " +
                name_of(view, link.cut_there ? link.to : link.from);
      if (link.faulty) text += "\n" + link.words;
      return text + "\nat " + strings::format_time(view.at);
    }
    case What::flow: {
      const auto& flow = drawing_.flows[i];
      text = name_of(view, flow.from) + " \u2192 " + name_of(view, flow.to) + ": " +
             strings::format_count(flow.rate) + " messages/s, mostly " + view.run.name(flow.most);
      if (flow.again > 0)
        text += "\nretries: " + strings::format_count(std::round(flow.again)) + "/s";
      if (flow.failed > 0)
        text += "\nfailed: " + strings::format_count(std::round(flow.failed)) + "/s";
      if (flow.lost > 0)
        text +=
            std::string(flow.both ? "\nfailed: " : "\nlost: ") + strings::format_count(flow.lost) +
            "/s, " +
            strings::format_count(std::round(1000 * flow.lost / std::max(flow.rate, 1e-9)) / 10) +
            " %";
      return text + "\nin the half second before " + strings::format_time(view.at);
    }
    case What::legend:
      return i < drawing_.legend.size()
                 ? "click: " + std::string(drawing_.legend[i].hidden ? "show " : "hide ") +
                       drawing_.legend[i].name
                 : "Lost messages, and where they were dropped";
  }
  return text;
}

void Topology::publish_hover(const RunView& view, Selection& selection) {
  const core::NodeId node =
      under_.what == HitResult::Kind::node ? drawing_.nodes[under_.index].node : core::kNobody;
  std::size_t row = timeline::kNone;
  if (under_.what == HitResult::Kind::dot) row = drawing_.dots[under_.index].row;
  if (under_.what == HitResult::Kind::lost) row = drawing_.crosses[under_.index].row;
  // Other panels may have set the hover state, so clear only what this panel set.
  if (node != core::kNobody || selection.hovered_node == published_node_)
    selection.hovered_node = node;
  if (row != timeline::kNone || selection.hovered_row == published_row_)
    selection.hovered_row = row;
  published_node_ = node;
  published_row_ = row;
  if (gesture_in_progress() || menu_.is_open() || (veiled && under_.what == HitResult::Kind::flow))
    return;
  const std::string full_text = hover_tooltip(view);
  if (full_text.empty()) return;
  // A message may hold a whole log.
  const std::string text = truncate_for_tooltip(full_text);
  add_test_probe("tooltip:" + text, to_imvec(lens_.window.least), to_imvec(lens_.window.least));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, px(10, 7));
  ImGui::BeginTooltip();
  ImGui::PushTextWrapPos(px(420));
  ImGui::TextUnformatted(text.data(), text.data() + text.size());
  ImGui::PopTextWrapPos();
  ImGui::EndTooltip();
  ImGui::PopStyleVar();
}

}  // namespace window
