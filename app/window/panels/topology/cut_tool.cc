#include "app/window/panels/topology/cut_tool.h"

#include <algorithm>
#include <set>

#include "app/window/platform/input_queue.h"
#include "app/window/widgets/charts.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"

namespace window {
namespace {

constexpr float kLineStep = 5;  // Spacing between the points of a drawn line.
constexpr float kHealWide = 44;
constexpr std::size_t kMaxLabeledPairs = 3;

Point mouse_position() { return to_point(ImGui::GetIO().MousePos); }

// In whole seconds, so that the label does not jitter.
std::string age_text(core::Duration age) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(age).count();
  return seconds < 1 ? "just now" : std::to_string(seconds) + " s ago";
}

// The best place for a label: near its curve, but clear of it and of what is `taken`, and away from
// the `ring`'s center, where the links are.
Box place_label(const std::vector<Point>& curve, Point half, Point ring,
                const std::vector<Box>& taken, const Viewport& lens,
                const std::vector<DrawnFrame>& frames) {
  // The text in frames cannot give way, as captions beside a ring do.
  const float per_covered_area = (frames.empty() ? 1 : 20) / px(2);
  Box best;
  float least = 1e30f;
  for (const Point end : {curve.front(), curve[curve.size() / 2], curve.back()})
    for (const float across : {0.0f, 1.1f, -1.1f, 1.6f, -1.6f, 2.5f, -2.5f, 4.0f, -4.0f})
      for (const float down : {0.0f, 1.0f, -1.0f, 2.0f, -2.0f, 4.0f, -4.0f, 6.0f, -6.0f}) {
        const Point at = clamp_to_window(end + Point{across * half.x, down * half.y}, half,
                                         lens.window, lens.scale);
        const Box box{at - half, at + half};
        const Point nearest{std::clamp(end.x, box.least.x, box.greatest.x),
                            std::clamp(end.y, box.least.y, box.greatest.y)};
        float cost = distance(end, nearest) - 0.25f * std::min(distance(at, ring), px(300));
        for (const Box& other : taken) cost += shared_area(box, other) * per_covered_area;
        for (const Point p : curve) cost += box.contains(p) ? px(20) : 0;
        for (const DrawnFrame& frame : frames) cost += straddles(box, frame.box) ? px(40) : 0;
        if (cost < least - 1) {
          least = cost;
          best = box;
        }
      }
  return best;
}

void paint_curve(ImDrawList& list, const std::vector<Point>& curve, float halo, float strength) {
  std::vector<ImVec2> points;
  for (const Point p : curve) points.push_back(to_imvec(p));
  list.AddPolyline(points.data(), static_cast<int>(points.size()), faded(theme().bad, strength), 0,
                   px(halo));
  list.AddPolyline(points.data(), static_cast<int>(points.size()), theme().bad, 0, px(2.6f));
}

// For a one-way cut: arrows that stop at the curve. A curve goes around its first side, left to
// right when facing outwards.
void paint_one_way_arrows(ImDrawList& list, const std::vector<Point>& curve, bool outwards) {
  for (std::size_t i = curve.size() / 6; i + 1 < curve.size();
       i += std::max<std::size_t>(1, curve.size() / 4)) {
    const Point here = curve[i], along = normalized(curve[i + 1] - curve[i - (i > 0 ? 1 : 0)]);
    const Point way = Point{along.y, -along.x} * (outwards ? 1.0f : -1.0f);
    list.AddLine(to_imvec(here - way * px(15)), to_imvec(here - way * px(3)), theme().bad,
                 px(1.6f));
    paint_chevron(list, here - way * px(3), way, px(4.5f), theme().bad, px(1.6f));
  }
}

void paint_label(ImDrawList& list, const DrawnCut& cut, bool hovered, bool healing) {
  const Theme& t = theme();
  ImFont* const font = ui().fonts.small;
  const Box& box = cut.label;
  if (!cut.curve.empty()) {  // Connect it to its curve.
    const Point end = *std::min_element(cut.curve.begin(), cut.curve.end(), [&](Point a, Point b) {
      return distance(a, box.center()) < distance(b, box.center());
    });
    const float round = box.height() / 2;
    list.AddLine(to_imvec(end),
                 {std::clamp(end.x, box.least.x + round, box.greatest.x - round), box.center().y},
                 faded(t.bad, 0.6f), px(1.2f));
  }
  paint_pill(list, box, hovered ? t.raised : t.sunken, t.bad);
  const float y = box.center().y - text_size("M", font).y / 2;
  draw_text(list, {box.least.x + px(11), y}, cut.words, t.text, font);
  draw_text(list, {cut.heal.least.x + px(7), y}, "Heal", healing ? t.text : t.accent, font);
}

}  // namespace

// --- Layout.

std::vector<std::vector<Point>> CutTool::update(const RunView& view, const ClusterLayout& places,
                                                const Viewport& lens) {
  nodes_ = &view.run.header().nodes;
  places_ = &places;
  lens_ = &lens;
  cuts_ = active_cuts(places, view.moment.links);
  if (hover_.cut >= cuts_.size()) hover_ = {};
  const auto pairs = static_cast<std::size_t>(
      std::count_if(cuts_.begin(), cuts_.end(), [](const Cut& c) { return !c.sides; }));
  drawn_.clear();
  std::vector<std::vector<Point>> curves;
  for (const Cut& cut : cuts_) {
    DrawnCut& drawn = drawn_.emplace_back();
    const bool carried =
        drag_.what == Drag::Kind::cut && drag_.moved && drag_.cut.key(*nodes_) == cut.key(*nodes_);
    for (const Point p : cut_curve(places, cut, carried ? drag_offset() : Point{}))
      drawn.curve.push_back(lens.camera.to_screen(p));
    drawn.words =
        (cut.a_to_b && cut.b_to_a ? "cut " : "one-way cut ") + age_text(view.at - cut.since);
    drawn.quiet = !cut.sides && pairs > kMaxLabeledPairs;
    curves.push_back(drawn.curve);
  }
  return curves;
}

std::vector<Box> CutTool::place_labels(const Drawing& drawing) {
  if (cuts_.empty()) return {};
  std::vector<Box> taken = occupied_by_nodes(drawing, lens_->window), labels;
  for (std::size_t i = 0; i < cuts_.size(); ++i) {
    DrawnCut& drawn = drawn_[i];
    if ((drawn.quiet && hover_.cut != i) || cuts_[i].a.empty() || cuts_[i].b.empty()) continue;
    const Point half{(text_size(drawn.words, ui().fonts.small).x + px(kHealWide + 15)) / 2, px(12)};
    // A cut within a collapsed group has no curve.
    const std::vector<Point> node{lens_->camera.to_screen(places_->site_for(cuts_[i].a[0]).at)};
    const Point ring = lens_->camera.to_screen(places_->group_of(cuts_[i].b[0]).center);
    drawn.label = place_label(drawn.curve.empty() ? node : drawn.curve, half, ring, taken, *lens_,
                              drawing.frames);
    drawn.heal = {{drawn.label.greatest.x - px(kHealWide), drawn.label.least.y},
                  drawn.label.greatest};
    labels.push_back(drawn.label);
    // Covering another label costs more than covering a node, because it hides a button.
    taken.insert(
        taken.end(), 4,
        {drawn.label.least - Point{px(3), px(3)}, drawn.label.greatest + Point{px(3), px(3)}});
  }
  return labels;
}

// --- The mouse.

CutTool::Hover CutTool::find(Point mouse, HitResult under) const {
  using What = HitResult::Kind;
  if (under.what == What::legend) return {};
  for (std::size_t i = 0; i < drawn_.size(); ++i)
    if (!drawn_[i].quiet && drawn_[i].label.contains(mouse))
      return {i, drawn_[i].heal.contains(mouse)};
  if (under.what == What::node || under.what == What::dot || under.what == What::lost) return {};
  for (std::size_t i = 0; i < drawn_.size(); ++i)
    if (distance_to_polyline(mouse, drawn_[i].curve) < px(8)) return {i, false};
  return {};
}

bool CutTool::handle_mouse(bool free, HitResult under, TopologyMenu& menu, ActionQueue& actions) {
  const Point mouse = mouse_position();
  if (!is_dragging()) {
    if (!menu.is_open()) hover_ = free ? find(mouse, under) : Hover{};
    return free && on_press(under, menu, actions);
  }
  const bool mouse_down = ImGui::GetIO().MouseDown[0], cancelled = key_down(kEscape);
  drag_.moved = drag_.moved || (mouse_down && distance(mouse, drag_.pressed) >= px(kClickSlack));
  // A click on the background is the panel's.
  const bool mine = drag_.moved || drag_.what == Drag::Kind::cut || drag_.what == Drag::Kind::heal;
  if (drag_.what == Drag::Kind::line &&
      distance(lens_->camera.to_screen(drag_.line.back()), mouse) >= px(kLineStep))
    drag_.line.push_back(lens_->camera.to_plane(mouse));
  if (!mouse_down && !cancelled) on_release(menu, actions);
  if (!mouse_down || cancelled) drag_ = {};
  return mine;
}

bool CutTool::on_press(HitResult under, TopologyMenu& menu, ActionQueue& actions) {
  const Point mouse = mouse_position();
  const bool on_cut = hover_.cut < cuts_.size();
  if (on_cut && ImGui::IsMouseReleased(1)) menu.open_for_cut(cuts_[hover_.cut]);
  if (!ImGui::IsMouseClicked(0)) return on_cut && !ImGui::IsMouseClicked(2);
  if (undo_.contains(mouse)) {
    done_.clear();
    actions.enqueue(Undo{});
    return true;
  }
  if (on_cut)
    drag_ = {hover_.heal ? Drag::Kind::heal : Drag::Kind::cut, false, mouse, {}, cuts_[hover_.cut]};
  else if (under.what != HitResult::Kind::node && under.what != HitResult::Kind::legend &&
           under.what != HitResult::Kind::header)
    drag_ = {ImGui::GetIO().KeyShift ? Drag::Kind::band : Drag::Kind::line,
             false,
             mouse,
             {lens_->camera.to_plane(mouse)},
             {}};
  return on_cut;
}

void CutTool::on_release(TopologyMenu& menu, ActionQueue& actions) {
  if (drag_.what == Drag::Kind::heal)
    return actions.issue_command(heal_command(*nodes_, drag_.cut));
  if (!drag_.moved && drag_.what == Drag::Kind::cut) menu.open_for_cut(drag_.cut);
  if (!drag_.moved) return;
  std::vector<std::string> commands = pending_drag_commands();
  if (commands.empty()) return;
  done_.clear();
  done_at_ = ui().clock;
  for (const auto& command : commands) done_ += (done_.empty() ? "" : "  ") + command;
  actions.issue_command(std::move(commands));
}

Point CutTool::drag_offset() const {
  return (mouse_position() - drag_.pressed) * (1 / lens_->camera.zoom);
}

std::vector<Point> CutTool::drawn_line() const {
  std::vector<Point> points = drag_.line;
  points.push_back(lens_->camera.to_plane(mouse_position()));
  return points;
}

std::vector<std::string> CutTool::pending_drag_commands() const {
  if (drag_.what == Drag::Kind::cut) return move_cut_commands();
  if (drag_.what == Drag::Kind::band)
    return isolate_box_commands(*nodes_, *places_,
                                box_around(drag_.line.front(), drawn_line().back()));
  return cut_commands(*nodes_, *places_,
                      links_to_cut(*places_, crossed_links(*places_, drawn_line())));
}

std::vector<std::string> CutTool::move_cut_commands() const {
  const Cut& was = drag_.cut;
  if (distance(mouse_position(), drag_.pressed) < px(12)) return {};
  // A cut within a group stays within it, even when dragged across client links.
  auto crossed = crossed_links(*places_, cut_curve(*places_, was, drag_offset()));
  std::set<std::size_t> groups;
  for (const auto* side : {&was.a, &was.b})
    for (const auto id : *side) groups.insert(places_->site_for(id).group);
  std::erase_if(crossed, [&](const auto& pair) {
    return groups.count(places_->site_for(pair.first).group) == 0 ||
           groups.count(places_->site_for(pair.second).group) == 0;
  });
  std::vector<std::string> commands = cut_commands(*nodes_, *places_, crossed);
  // Moved, but still across the same links: nothing changes.
  const std::string same = "partition " + format_node_list(*nodes_, std::min(was.a, was.b)) +
                           " | " + format_node_list(*nodes_, std::max(was.a, was.b));
  if (commands.size() == 1 && commands[0] == same) return {};
  commands.insert(commands.begin(), heal_command(*nodes_, was));
  return commands;
}

std::string CutTool::tooltip_text() const {
  if (hover_.cut >= cuts_.size()) return "";
  const Cut& cut = cuts_[hover_.cut];
  if (hover_.heal) return heal_command(*nodes_, cut);
  return "These links have been cut since " + strings::format_time(cut.since) + " (" +
         cut_direction_command(*nodes_, cut, cut.a_to_b, cut.b_to_a) +
         ").\nClick for options, or drag the cut to other links.";
}

// --- Painting.

void CutTool::paint_curves(ImDrawList& list) const {
  for (std::size_t i = 0; i < cuts_.size(); ++i) {
    const std::vector<Point>& curve = drawn_[i].curve;
    if (curve.size() >= 2) paint_curve(list, curve, 17, hover_.cut == i ? 0.24f : 0.13f);
    if (curve.size() >= 3 && cuts_[i].a_to_b != cuts_[i].b_to_a)
      paint_one_way_arrows(list, curve, cuts_[i].a_to_b);
  }
}

void CutTool::paint_overlay(ImDrawList& list, bool can_undo) {
  for (std::size_t i = 0; i < drawn_.size(); ++i) {
    const DrawnCut& cut = drawn_[i];
    if (cut.label.width() <= 0) continue;
    paint_label(list, cut, hover_.cut == i, hover_.cut == i && hover_.heal);
    add_test_probe("cut:" + std::to_string(i), to_imvec(cut.label.least),
                   {cut.heal.least.x, cut.label.greatest.y});
    add_test_probe("heal:" + std::to_string(i), to_imvec(cut.heal.least),
                   to_imvec(cut.heal.greatest));
  }
  if (drag_.moved && drag_.what != Drag::Kind::heal) paint_preview(list);
  undo_ = {};
  if (can_undo && !done_.empty()) paint_undo_prompt(list);
}

// During a drag: the line or band, the links that it would cut, and the resulting commands.
void CutTool::paint_preview(ImDrawList& list) const {
  const Theme& t = theme();
  const Camera& camera = lens_->camera;
  const Point mouse = mouse_position();
  std::string text = "to other links";
  if (drag_.what == Drag::Kind::line) {
    std::vector<Point> drawn = drawn_line();
    for (const auto& [a, b] : links_to_cut(*places_, crossed_links(*places_, drawn))) {
      link_route(*places_, places_->site_for(a), places_->site_for(b), *lens_)
          .for_each_leg(
              [&](Point from, Point to) { paint_dashed(list, from, to, t.bad, px(1.6f)); });
    }
    for (Point& p : drawn) p = camera.to_screen(p);
    paint_curve(list, drawn, 13, 0.16f);
    text = "draw across links to cut them";
  }
  if (drag_.what == Drag::Kind::band) {
    const Box band = box_around(drag_.pressed, mouse);
    list.AddRectFilled(to_imvec(band.least), to_imvec(band.greatest), faded(t.bad, 0.1f), px(6));
    list.AddRect(to_imvec(band.least), to_imvec(band.greatest), t.bad, px(6), 0, px(1.5f));
    text = "enclose nodes to isolate";
  }
  const auto commands = pending_drag_commands();
  if (!commands.empty()) text.clear();
  for (const auto& command : commands)
    text += (text.empty() ? "" : "\n") + ellipsize_to_width(command, px(420), ui().fonts.mono);
  if (commands.size() > 6)
    text = std::to_string(commands.size()) + " commands: " + commands.front() + " ...";
  add_test_probe("preview:" + text, to_imvec(mouse), to_imvec(mouse));
  paint_note(list, mouse + Point{px(16), px(16)}, text, commands.empty() ? t.strong_line : t.bad,
             lens_->window, ui().fonts.mono);
}

// A cut may be accidental, so briefly show what was done and how to undo it.
void CutTool::paint_undo_prompt(ImDrawList& list) {
  constexpr double kOffered = 8;  // Seconds.
  if (ui().clock - done_at_ > kOffered) return done_.clear();
  const Fonts& f = ui().fonts;
  const Box& window = lens_->window;
  const std::string text = ellipsize_to_width(done_, window.width() * 0.5f, f.mono);
  const float text_width = text_size(text, f.mono).x, undo = text_size("Undo", f.strong).x;
  const Point half{(text_width + undo + px(42)) / 2, px(15)},
      middle{window.center().x, window.greatest.y - px(58)};
  const Box box{middle - half, middle + half};
  paint_pill(list, box, theme().raised, theme().strong_line);
  draw_text(list, {box.least.x + px(14), middle.y - px(8)}, text, theme().muted, f.mono);
  undo_ = {{box.greatest.x - undo - px(24), box.least.y}, box.greatest};
  draw_text(list, {undo_.least.x + px(8), middle.y - px(8)}, "Undo", theme().accent, f.strong);
  add_test_probe("undo:" + done_, to_imvec(undo_.least), to_imvec(undo_.greatest));
}

}  // namespace window
