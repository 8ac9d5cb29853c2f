#include "app/window/panels/subject/subject_panel.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/subject/paint_board.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/panels/topology/system/frame_layout.h"
#include "app/window/panels/topology/tools/tool_bar.h"
#include "app/window/shell/step_milestones.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/world/attacker/capture.h"
#include "mechanisms/interfaces/identity.h"

namespace window {
namespace {

// When the act began, in the step that the moment lies in. After the last step, its picture stays.
core::Time start_of_shown_step(const RunView& view) {
  const session::GuideStatus& status = view.status.guide;
  if (status.step < view.lab.steps.size())
    for (const core::Time start : {step_action_time(status), status.began})
      if (view.at >= start) return start;
  core::Time start{};
  for (std::size_t i = 0; i + 1 < status.done_at.size() && i + 1 < status.step; ++i)
    if (status.done_at[i] && *status.done_at[i] < view.at) start = *status.done_at[i];
  return start;
}

bool starts_attack(const std::string& text) try {
  const world::Command command = world::parse_command(text);
  if (const auto* const link = std::get_if<world::LinkFaultCommand>(&command))
    return link->fault == world::LinkFault::attack &&
           static_cast<world::LinkAttack>(link->amount) != world::LinkAttack::off;
  const auto* const steal = std::get_if<world::StealCommand>(&command);
  return steal != nullptr && steal->what != core::name_of(interfaces::Theft::off);
} catch (const world::BadCommand&) {
  return false;  // The run may come from elsewhere.
}

}  // namespace

void SubjectPanel::show(std::vector<guide::Direction::Item> subjects, const RunView& view) {
  is_uninvited_ = has_attacker(view.line) && subjects.empty() && !is_dismissed(view);
  if (is_uninvited_) subjects.push_back({.what = "attacker", .words = "The attacker"});
  if (subjects == subjects_ && line_ == view.line.unique_id()) return;
  subjects_ = subjects;
  line_ = view.line.unique_id();
  boards_.clear();
  for (const guide::Direction::Item& item : subjects)
    boards_.push_back({subject::BoardReader(subject::parse_subject(item.what), view.line)});
  compared_ = {};
  if (subjects.empty()) return;
  cluster_ = place_nodes(view.run.header().nodes, view.lab.system.groups, {});
  is_system_ = is_system(view.run.header().nodes, view.lab.system);
}

bool SubjectPanel::has_attacker(const timeline::Timeline& line) {
  if (line_ != line.unique_id()) first_capture_ = dismissed_at_ = 0;
  const auto& series = line.series();
  while (first_capture_ < series.size() &&
         line.recording().name(series[first_capture_]->name) != world::kCaptures.name)
    ++first_capture_;
  return first_capture_ < series.size();
}

// Until the next attack.
bool SubjectPanel::is_dismissed(const RunView& view) {
  const auto& marks = view.line.marks();
  while (dismissed_at_ > 0 && dismissed_at_ < marks.size()) {
    const timeline::Mark& mark = marks[dismissed_at_++];
    if (mark.kind != timeline::Mark::Kind::command) continue;
    const auto row = view.run.at(mark.row);
    if (starts_attack({row.body.begin(), row.body.end()})) dismissed_at_ = 0;
  }
  return dismissed_at_ > 0;
}

Box SubjectPanel::take_room(const RunView& view, Box& stage) {
  std::size_t rows = 0;
  for (const ShownBoard& shown : boards_) rows = std::max(rows, shown.reader.usual_rows());
  const Box whole = stage;
  const float height = board_height(rows) + px(16);
  const float x = std::floor(whole.greatest.x - whole.width() * 0.46f),
              y = std::floor(whole.greatest.y - height);
  const Box left{whole.least, {x, whole.greatest.y}}, above{whole.least, {whole.greatest.x, y}};
  const auto zoom_in = [&](const Box& box) {
    return fitted_camera(cluster_, box, ui().scale, false).zoom;
  };
  const auto area_in = [&](const Box& box) {
    const Point tools{ToolBar::width(view, box.greatest - box.least), 0};
    const Box room = room_for_frames({box.least + tools, box.greatest}, ui().scale);
    return framed_area(view.run.header().nodes, view.lab,
                       (room.greatest - room.least) * (1 / ui().scale));
  };
  // A wide board is easier to read, so a system must gain much by having it at its side.
  constexpr float kClearGain = 1.6f;
  const std::pair sizes{left.greatest - left.least, above.greatest - above.least};
  if (std::exchange(compared_, sizes) != sizes)
    is_below_ =
        above.height() >= px(290) && (is_system_ ? kClearGain * area_in(above) >= area_in(left)
                                                 : zoom_in(above) > zoom_in(left));
  stage = is_below_ ? above : left;
  return {is_below_ ? Point{whole.least.x, y} : Point{x, whole.least.y}, whole.greatest};
}

void SubjectPanel::draw(const RunView& view, Selection& selection) {
  const Box room{to_point(region_min()) + Point{px(18), px(12)},
                 to_point(region_max()) - Point{px(18), px(4)}};
  const bool is_side_by_side = room.width() > 2.5f * room.height();
  const float space = px(is_side_by_side ? 24 : 6), count = static_cast<float>(boards_.size());
  float wanted = 0;
  for (const ShownBoard& shown : boards_) wanted += board_height(shown.reader.usual_rows());
  const float stretch = std::min(1.3f, (room.height() - space * (count - 1)) / wanted);
  Point at = room.least;
  if (!is_side_by_side)
    at.y += std::floor(std::max(0.0f, room.height() - wanted * stretch - space) / 2);
  const core::Time since = start_of_shown_step(view);
  for (std::size_t i = 0; i < boards_.size(); ++i) {
    ShownBoard& shown = boards_[i];
    if (shown.rows != view.moment.rows || since != since_ || shown.board.is_partial)
      shown.board = shown.reader.board_at(view.moment, since);
    shown.rows = view.moment.rows;
    const std::size_t rows = shown.reader.usual_rows();
    const Point size = is_side_by_side
                           ? Point{(room.width() + space) / count - space, room.height()}
                           : Point{room.width(), std::floor(board_height(rows) * stretch)};
    const core::NodeId hovered =
        paint_board(shown.board, subjects_[i].words, {at, at + size}, rows);
    if (hovered != core::kNobody && ImGui::IsMouseClicked(0)) selection.node = hovered;
    at = at + (is_side_by_side ? Point{size.x + space, 0} : Point{0, size.y + space});
  }
  since_ = since;
  if (!is_uninvited_) return;
  ImGui::SetCursorScreenPos({room.greatest.x - px(36), room.least.y});
  if (flat_button("Hide", "Until the next attack")) dismissed_at_ = view.line.marks().size();
}

bool SubjectPanel::is_reading() const {
  return std::ranges::any_of(boards_,
                             [](const ShownBoard& shown) { return shown.board.is_partial; });
}

}  // namespace window
