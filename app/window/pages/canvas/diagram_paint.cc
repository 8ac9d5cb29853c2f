// Paints the sheet.
#include <algorithm>
#include <cmath>

#include "app/window/pages/canvas/diagram.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/padlock.h"
#include "app/window/widgets/painter.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/world/mesh/mesh.h"
#include "labs/engine/world/wiring.h"
#include "labs/output/diagram/system_graph.h"

namespace window {
namespace {

constexpr float kDots = 28;  // Spacing of the background dots.
constexpr float kMinText = 12;

bool encrypts(const world::System& system, const world::Group& group) {
  const world::Group* const controller = world::transport_controller(system);
  if (controller == nullptr) {  // One may join it when the draft runs.
    const std::string_view name = group.kind->descriptor.companion.kind;
    const world::Kind* const companion = name.empty() ? nullptr : catalog::find_kind(name);
    return companion != nullptr && companion->transport != nullptr;
  }
  const std::string* const mode = find_setting_override(
      controller->settings, std::string(controller->kind->descriptor.transport_setting));
  return (mode == nullptr || *mode != "off") && world::has_transport(system, group);
}

// What counts is the hop between machines, which sidecars may make.
bool is_line_encrypted(const world::System& system, const world::Group& from,
                       const world::Group& to) {
  if (only_attaches(*from.kind)) return false;
  const world::Group& hop = world::next_hop(system, from, to);
  const world::Group& sender = &hop == world::sidecar_of(system, from) ? hop : from;
  return encrypts(system, sender) && encrypts(system, world::next_hop(system, sender, to));
}

}  // namespace

// An authority without lines covers every box.
void Diagram::paint_coverage(ImDrawList& list, const Draft& draft) const {
  const world::Group* const controller = world::transport_controller(draft.system);
  if (controller == nullptr) return;
  const auto center_of = [&](const world::Group& group) {
    const auto index = static_cast<std::size_t>(&group - draft.system.groups.data());
    return boxes_[index].center();
  };
  for (const world::Group& group : draft.system.groups)
    if (world::has_transport(draft.system, group) &&
        std::ranges::count(controller->to, group.name) == 0)
      paint_dashed(list, center_of(*controller), center_of(group), coverage_color(), px(1));
}

void Diagram::paint_background(ImDrawList& list) const {
  const float step = kDots * pixels_per_unit();
  if (step < px(14)) return;
  const Color ink = faded(theme().strong_line, 0.5f);
  const float left = top_left_.x + std::fmod(std::fmod(shift_.x, step) + step, step);
  const float top = top_left_.y + std::fmod(std::fmod(shift_.y, step) + step, step);
  for (float y = top; y < greatest_.y; y += step)
    for (float x = left; x < greatest_.x; x += step)
      list.AddRectFilled({std::floor(x), std::floor(y)},
                         {std::floor(x) + px(1), std::floor(y) + px(1)}, ink);
}

void Diagram::paint_connections(ImDrawList& list, const Draft& draft,
                                const std::vector<Diagnostic>& troubles) const {
  if (!is_on_stage_) paint_coverage(list, draft);
  DrawListPainter painter(list);
  for (const Connection& connection : connections_) {
    const std::size_t from = connection.from, to = connection.to;
    const world::Group &source = draft.system.groups[from], &target = draft.system.groups[to];
    diagram::Line line{connection.route};
    line.is_broken = std::ranges::any_of(troubles, [&](const Diagnostic& diagnostic) {
      return diagnostic.from == from && diagnostic.to == to;
    });
    line.health = line.is_broken ? diagram::Health::failing : diagram::Health::normal;
    line.carries_messages = diagram::carries_messages(source, target);
    line.is_highlighted =
        chosen == SelectedItem{from, to} ||
        (under_.what == HitTarget::Kind::line && under_.box == from && under_.to == to);
    line.is_idle = is_on_stage_;
    if (connection.is_running && !line.is_broken && !line.is_highlighted) continue;
    diagram::paint_line(painter, line);
    const ImVec2 middle = to_imvec(line.at(0.5f));
    if (!line.is_broken && is_line_encrypted(draft.system, source, target))
      paint_padlock(list, middle, source.name + ">" + target.name);
    add_test_probe("line:" + source.name + ">" + target.name, {middle.x - 3, middle.y - 3},
                   {middle.x + 3, middle.y + 3});
  }
}

// Draws text that scales with the sheet, down to a readable minimum.
void Diagram::paint_label(ImDrawList& list, ImVec2 at, std::string_view text, Color ink,
                          ImFont* font, float room, float align) const {
  const float size = std::max(font->FontSize * zoom_, std::min(font->FontSize, px(kMinText)));
  const std::string shown = ellipsize_to_width(text, room * font->FontSize / size, font);
  const ImVec2 extent =
      font->CalcTextSizeA(size, FLT_MAX, 0, shown.data(), shown.data() + shown.size());
  at = {std::floor(at.x - extent.x * align), std::floor(at.y)};
  list.AddText(font, size, at, ink, shown.data(), shown.data() + shown.size());
  const ImVec2 end{at.x + extent.x, at.y + extent.y};
  if (!shown.empty() && at.x >= top_left_.x && end.x <= greatest_.x && at.y >= top_left_.y &&
      end.y <= greatest_.y)
    add_test_probe("text:" + shown, at, end);
}

void Diagram::paint_boxes(ImDrawList& list, const Draft& draft,
                          const std::vector<Diagnostic>& troubles,
                          const std::vector<BoxSummary>& facts) const {
  for (std::size_t i = 0; i < boxes_.size(); ++i) {
    const bool trouble = std::ranges::any_of(troubles, [&](const Diagnostic& diagnostic) {
      return diagnostic.to == i && !diagnostic.is_warning;
    });
    if (boxes_[i].width() <= 0) continue;
    add_test_probe("box:" + draft.system.groups[i].name, to_imvec(boxes_[i].least),
                   to_imvec(boxes_[i].greatest));
    if (!is_running_[i]) {
      paint_box(list, draft, i, trouble, i < facts.size() ? facts[i] : BoxSummary{});
    } else if (trouble || chosen == SelectedItem{i}) {
      const Box around = grown(boxes_[i], px(2));
      list.AddRect(to_imvec(around.least), to_imvec(around.greatest),
                   trouble ? theme().bad : theme().accent, px(11), 0, px(2));
    }
    paint_ports(list, draft.system.groups[i], i);
  }
  if (is_dragging_line()) paint_dragged_line(list, draft);
}

void Diagram::paint_box(ImDrawList& list, const Draft& draft, std::size_t which, bool trouble,
                        const BoxSummary& fact) const {
  diagram::Frame frame = diagram::frame_of(draft.system.groups[which]);
  frame.box = boxes_[which];
  if (is_on_stage_) frame.subtitle = "not running yet";
  frame.status = fact.words;
  frame.status_health = fact.health;
  frame.health = trouble ? diagram::Health::failing : diagram::Health::normal;
  frame.is_selected = chosen == SelectedItem{which};
  frame.is_hovered = under_.box == which && under_.what != HitTarget::Kind::line;
  // A box that reaches beyond the sheet fits its text to the part that can be seen.
  const float beyond = px(diagram::kFramePadding - 1);
  frame.box.least.x = std::max(frame.box.least.x, top_left_.x - beyond);
  frame.box.greatest.x = std::min(frame.box.greatest.x, greatest_.x + beyond);
  if (frame.box.width() <= 2 * px(diagram::kFramePadding)) return;
  DrawListPainter painter(list);
  diagram::paint_frame(painter, frame);
}

void Diagram::paint_ports(ImDrawList& list, const world::Group& group, std::size_t which) const {
  const Theme& t = theme();
  const float u = is_on_stage_ ? px(1) : pixels_per_unit();
  for (const bool out : {false, true}) {
    if (out ? !has_out_port(*group.kind) : !is_callable(*group.kind)) continue;
    const ImVec2 at = port_position(which, out);
    const bool here =
        under_.box == which && under_.what == (out ? HitTarget::Kind::out : HitTarget::Kind::in);
    list.AddCircleFilled(at, (here ? 6.5f : 4.5f) * u, here ? t.accent : t.sunken);
    list.AddCircle(at, (here ? 6.5f : 4.5f) * u, t.accent, 0, px(1.5f));
    add_test_probe((out ? "out:" : "in:") + group.name, {at.x - 4 * u, at.y - 4 * u},
                   {at.x + 4 * u, at.y + 4 * u});
  }
}

// Paints the line being dragged and highlights compatible targets.
void Diagram::paint_dragged_line(ImDrawList& list, const Draft& draft) const {
  const bool out = gesture_.on.what == HitTarget::Kind::out;
  const std::size_t source_box = gesture_.on.box;
  const auto& groups = draft.system.groups;
  bool bad = false;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (i == source_box) continue;
    const bool fit = out ? can_connect(*groups[source_box].kind, *groups[i].kind)
                         : can_connect(*groups[i].kind, *groups[source_box].kind);
    const ImVec2 least = to_imvec(boxes_[i].least), greatest = to_imvec(boxes_[i].greatest);
    if (fit) list.AddRect(least, greatest, theme().good, 8 * pixels_per_unit(), 0, px(2));
    else list.AddRectFilled(least, greatest, faded(theme().sunken, 0.6f), 8 * pixels_per_unit());
    if (under_.box == i && under_.what != HitTarget::Kind::line) bad = !fit;
  }
  const Point mouse = to_point(ImGui::GetIO().MousePos);
  const Point port = to_point(port_position(source_box, out));
  diagram::Line line{out ? diagram::gentle_curve(port, mouse) : diagram::gentle_curve(mouse, port)};
  line.health = bad ? diagram::Health::failing : diagram::Health::normal;
  line.is_broken = bad;
  DrawListPainter painter(list);
  diagram::paint_line(painter, line);
}

}  // namespace window
