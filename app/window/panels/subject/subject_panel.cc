#include "app/window/panels/subject/subject_panel.h"

#include <algorithm>
#include <cmath>

#include "app/window/panels/subject/paint_board.h"
#include "app/window/panels/topology/paint/paint.h"
#include "app/window/shell/step_milestones.h"
#include "app/window/widgets/widgets.h"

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

}  // namespace

void SubjectPanel::show(const std::vector<guide::Direction::Item>& subjects, const RunView& view) {
  if (subjects == subjects_ && line_ == view.line.unique_id()) return;
  subjects_ = subjects;
  line_ = view.line.unique_id();
  boards_.clear();
  for (const guide::Direction::Item& item : subjects)
    boards_.push_back({subject::BoardReader(subject::parse_subject(item.what), view.line)});
  if (!subjects.empty()) cluster_ = place_lab(view.run.header().nodes, view.lab, {});
}

Box SubjectPanel::take_room(Box& stage) const {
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
  const bool is_below = above.height() >= px(290) && zoom_in(above) > zoom_in(left);
  stage = is_below ? above : left;
  return {is_below ? Point{whole.least.x, y} : Point{x, whole.least.y}, whole.greatest};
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
}

bool SubjectPanel::is_reading() const {
  return std::ranges::any_of(boards_,
                             [](const ShownBoard& shown) { return shown.board.is_partial; });
}

}  // namespace window
