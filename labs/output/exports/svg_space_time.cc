// The space-time diagram as a static picture: one lane per node, time to the right, messages as
// arrows.
#include <algorithm>
#include <set>

#include "labs/output/exports/svg.h"
#include "labs/output/exports/writers.h"
#include "labs/text/format.h"

namespace exports {
namespace {

// Beyond four fifths of this many events, arrows cannot be told apart.
constexpr std::size_t kMaxDrawn = 5000;
constexpr float kSpaceTimeLeft = 96, kSpaceTimeRight = 16, kLaneLeast = 34, kLaneMost = 64;

std::string exact_time_text(core::Time at) {
  std::string out;
  put_time(out, at, 1'000'000'000);
  return out + " s";
}

class SpaceTimeRenderer {
 public:
  SpaceTimeRenderer(const ExportContext& e, const timeline::Timeline& line,
                    const charts::TimeRange& shown)
      : e_(e),
        run_(e.run),
        line_(line),
        time_{shown, kSpaceTimeLeft, kPictureWidth - kSpaceTimeRight},
        svg_(run_.header().lab + ": messages between nodes, " + exact_time_text(shown.from) +
             " to " + exact_time_text(shown.to)),
        marks_(svg_, line, time_) {
    top_ = 34 + marks_.height();
    lanes_ = charts::make_lanes(run_.header().nodes, {}, top_, 560, kLaneLeast, kLaneMost);
    bottom_ = top_ + std::max(lanes_.height, kLaneLeast) + 8;
    charts::SpaceTimeQuery ask{line, lanes_, time_, nullptr, nullptr, {}, kMaxDrawn, 1};
    charts::layout_space_time(ask, shapes_);
    crowded_ = shapes_.detail < 1;
    if (crowded_) shapes_.detail = 0;  // No cross-fade in a still picture.
  }

  Picture draw(bool alone) {
    svg_.text({8, 6},
              ellipsize(run_.header().lab, 60) + ", seed " + std::to_string(run_.header().seed) +
                  ": " + exact_time_text(time_.shown.from) + " to " +
                  exact_time_text(time_.shown.to),
              svg_.theme.text, charts::Font::strong);
    draw_diagram();
    marks_.paint(svg_, top_);
    float y = draw_legend(bottom_ + 32) + 8;
    Picture picture;
    if (crowded_)
      picture.note = strings::format_count(static_cast<double>(shapes_.events)) +
                     " events are too many for single arrows, so this shows the activity at each "
                     "node. Select a shorter range to "
                     "see each message (--from, --to).";
    if (const std::string note = marks_.overflow_note(); !note.empty())
      picture.note += (crowded_ ? " " : "") + note;
    if (!picture.note.empty()) {
      svg_.text({8, y}, picture.note, svg_.theme.muted);
      y += 16;
    }
    picture.svg = svg_.to_document(y + 4, alone);
    return picture;
  }

 private:
  std::string node_name(core::NodeId id) const {
    const auto* node = run_.node(id);
    return node != nullptr ? node->name : "nobody";
  }

  void draw_diagram() {
    charts::FaultTracker faults;
    faults.catch_up(line_);
    const auto bands = charts::only_network_faults(faults.bands(line_, time_, line_.end()));
    charts::SpaceTimeChart chart{.line = line_,
                                 .lanes = lanes_,
                                 .shapes = shapes_,
                                 .bands = bands,
                                 .marks = marks_.marks(),
                                 .time = time_,
                                 .end = line_.end(),
                                 .top = top_,
                                 .bottom = bottom_,
                                 .clip_top = top_ - 6};
    const auto tooltip = [this](const auto& shape) { return shape_tooltip(shape); };
    chart.tooltips = {tooltip, tooltip, tooltip};
    chart.on_role = [this](const auto& row, const auto& bar, const charts::Area& at) {
      label_role(row, bar, at);
    };
    charts::paint_space_time(svg_, chart);
    for (const auto& lane : lanes_.all) {
      const charts::ScopedGroup group(svg_, "lane", [&] {
        return lane.name + (lane.group.empty() ? "" : " of " + lane.group);
      });
      svg_.text({time_.left - 10, lane.y - 7}, ellipsize(lane.name, 13), svg_.theme.text,
                charts::Font::small, 1);
    }
  }

  void label_role(const charts::RoleRow& row, const charts::RoleBar& bar, const charts::Area& at) {
    using Bar = charts::RoleBar::Kind;
    if (bar.kind == Bar::usual || bar.kind == Bar::changing) return;
    std::string label = bar.role;
    if (bar.kind == Bar::down || bar.kind == Bar::paused)
      label = bar.kind == Bar::down ? "down" : "paused";
    else if (bar.epoch > 0) label += ", " + row.epoch_word + " " + charts::value_text(bar.epoch);
    if (svg_.measure_text(label).x < at.right - at.left - 4)
      svg_.text({at.left + 3, at.top - 14}, label, svg_.theme.muted);
  }

  std::string shape_tooltip(const charts::Arrow& arrow) const {
    using End = charts::Arrow::Delivery;
    const std::string type = run_.name(arrow.type);
    const bool lost = arrow.ends == End::lost;
    const auto sent = run_.at(arrow.send);
    std::string text = type + " " + node_name(sent.event.node) + " \u2192 " +
                       node_name(sent.event.peer) + "\nsent " + exact_time_text(sent.event.at);
    if (arrow.end != charts::kNoRow) {
      const auto end = run_.at(arrow.end);
      text += lost ? ", lost " : ", arrives ";
      text += exact_time_text(end.event.at) + " (" +
              strings::format_duration(end.event.at - sent.event.at) + ")";
      if (lost) text += ": " + run_.name(end.event.type);
    } else {
      text += ", still in flight";
    }
    if (const std::string body_text = e_.format_body(sent.event, sent.body); !body_text.empty())
      text += "\n" + ellipsize(body_text, 300);
    return text;
  }

  std::string shape_tooltip(const charts::OperationBar& operation) const {
    const std::uint32_t row =
        operation.invoke != charts::kNoRow ? operation.invoke : operation.complete;
    const auto at = run_.at(row);
    std::string text = e_.format_body(at.event, at.body) + "\n" +
                       (operation.invoke != charts::kNoRow ? "asked " : "answered ") +
                       exact_time_text(at.event.at);
    if (operation.invoke != charts::kNoRow && operation.complete != charts::kNoRow) {
      const auto end = run_.at(operation.complete);
      text += ", " + run_.name(end.event.type) + " " + exact_time_text(end.event.at) + " (" +
              strings::format_duration(end.event.at - at.event.at) + ")";
    } else if (operation.invoke != charts::kNoRow) {
      text += ", no response in this range";
    }
    return text;
  }

  std::string shape_tooltip(const charts::EventMarker& sign) const {
    const auto row = run_.at(sign.row);
    const auto& event = row.event;
    std::string text = node_name(event.node) + ": " + std::string(core::name_of(event.kind));
    if (event.type != 0) text += " " + run_.name(event.type);
    text += "\n" + exact_time_text(event.at);
    if (const std::string body_text = e_.format_body(event, row.body); !body_text.empty())
      text += "\n" + ellipsize(body_text, 300);
    return text;
  }

  // Lists each symbol in the picture once. Returns the middle of its last row.
  float draw_legend(float y) {
    float x = 8;
    const auto entry = [&](const std::string& label, const auto& paint_symbol) {
      const float width = 40 + svg_.measure_text(label).x + 14;
      if (x + width > kPictureWidth - 8 && x > 8) {
        x = 8;
        y += 18;
      }
      paint_symbol();
      svg_.text({x + 36, y - 7}, label, svg_.theme.muted);
      x += width;
    };
    if (crowded_) {
      entry("number of events", [&] {
        svg_.rect({x + 4, y - 5, x + 30, y + 4}, charts::faded(svg_.theme.accent, 0.3f));
      });
      return y;
    }
    std::set<std::string> types;
    bool lost = false;
    for (const auto& arrow : shapes_.arrows) {
      types.insert(run_.name(arrow.type));
      lost = lost || arrow.ends == charts::Arrow::Delivery::lost;
    }
    for (const auto& type : types) {
      const charts::ArrowStyle style = charts::arrow_style(svg_.theme, type);
      entry(ellipsize(type, 40), [&] {
        svg_.line({x, y}, {x + 30, y}, style.color, 1.6f, style.dash);
      });
    }
    if (lost)
      entry("lost", [&] {
        svg_.line({x, y}, {x + 26, y}, svg_.theme.bad, 1);
        charts::paint_cross(svg_, {x + 26, y}, 3.5f, svg_.theme.bad, 1.6f);
      });
    constexpr const char* kSignNames[] = {
        "a timer fires", "a durable write", "a note",
        "a refusal",     "a crash",         "a start",
        "a pause",       "a resumption",    "a guarantee is broken"};
    using What = charts::EventMarker::Kind;
    std::set<What> signs;
    for (const auto& sign : shapes_.signs) signs.insert(sign.what);
    for (const What sign_kind : signs) {
      const float offset = sign_kind == What::persist ? -6
                           : sign_kind == What::note || sign_kind == What::refuse
                               ? 8
                               : 0;  // These sit off the lane.
      entry(kSignNames[static_cast<std::size_t>(sign_kind)], [&] {
        charts::paint_event_marker(svg_, {sign_kind, x + 22, y + offset}, 1);
      });
    }
    return y;
  }

  const ExportContext& e_;
  const record::Recording& run_;
  const timeline::Timeline& line_;
  charts::TimeAxis time_;
  SvgPainter svg_;
  MarkLabelLayout marks_;
  charts::Lanes lanes_;
  charts::SpaceTimeShapes shapes_;
  float top_ = 0, bottom_ = 0;
  bool crowded_ = false;
};

}  // namespace

Picture space_time_picture(const ExportContext& e, const timeline::Timeline& line,
                           const charts::TimeRange& shown, bool alone) {
  return SpaceTimeRenderer(e, line, shown).draw(alone);
}

void write_svg(ExportContext& e) {
  const auto line = e.build_timeline();
  const Picture picture = space_time_picture(e, *line, e.export_time_range(), true);
  e.warning = picture.note;
  e.out.write(picture.svg);
}

}  // namespace exports
