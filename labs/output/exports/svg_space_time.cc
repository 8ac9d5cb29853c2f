// The space-time diagram as a static picture: one lane per node, time to the right, messages as arrows.
#include <algorithm>
#include <set>

#include "labs/output/exports/svg.h"
#include "labs/output/exports/writers.h"
#include "labs/text/format.h"

namespace exports {
namespace {

constexpr std::size_t kMostDrawn = 5000;  // Beyond four fifths of this many events, arrows cannot be told apart.
constexpr float kSpaceTimeLeft = 96, kSpaceTimeRight = 16, kLaneLeast = 34, kLaneMost = 64;

std::string exactly(core::Time at) {
  std::string out;
  put_time(out, at, 1'000'000'000);
  return out + " s";
}

class SpaceTimeDrawing {
 public:
  SpaceTimeDrawing(const Export& e, const timeline::Timeline& line, const charts::Stretch& shown)
      : e_(e),
        run_(e.run),
        line_(line),
        time_{shown, kSpaceTimeLeft, kPictureWidth - kSpaceTimeRight},
        svg_(run_.header().lab + ": messages between nodes, " + exactly(shown.from) + " to " + exactly(shown.to)),
        marks_(svg_, line, time_) {
    top_ = 34 + marks_.height();
    lanes_ = charts::make_lanes(run_.header().nodes, {}, top_, 560, kLaneLeast, kLaneMost);
    bottom_ = top_ + std::max(lanes_.height, kLaneLeast) + 8;
    charts::SpaceTimeQuery ask{line, lanes_, time_, nullptr, nullptr, {}, kMostDrawn, 1};
    charts::shape_space_time(ask, shapes_);
    crowded_ = shapes_.detail < 1;
    if (crowded_) shapes_.detail = 0;  // No cross-fade in a still picture.
  }

  Picture draw(bool alone) {
    svg_.text({8, 6},
              shortened(run_.header().lab, 60) + ", seed " + std::to_string(run_.header().seed) + ": " +
                  exactly(time_.shown.from) + " to " + exactly(time_.shown.to),
              svg_.theme.text, charts::Font::strong);
    diagram();
    marks_.paint(svg_, top_);
    float y = legend(bottom_ + 32) + 8;
    Picture picture;
    if (crowded_)
      picture.note = strings::format_count(static_cast<double>(shapes_.events)) +
                     " events are too many for single arrows, so this shows the activity at each node. Select a shorter range to "
                     "see each message (--from, --to).";
    if (const std::string note = marks_.note(); !note.empty()) picture.note += (crowded_ ? " " : "") + note;
    if (!picture.note.empty()) {
      svg_.text({8, y}, picture.note, svg_.theme.muted);
      y += 16;
    }
    picture.svg = svg_.finished(y + 4, alone);
    return picture;
  }

 private:
  std::string name(core::NodeId id) const {
    const auto* node = run_.node(id);
    return node != nullptr ? node->name : "nobody";
  }

  void diagram() {
    charts::Faults faults;
    faults.read(line_);
    const auto bands = charts::network_bands(faults.bands(line_, time_, line_.end()));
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
    const auto tooltip = [this](const auto& shape) { return describe(shape); };
    chart.tooltips = {tooltip, tooltip, tooltip};
    chart.on_role = [this](const auto& row, const auto& bar, const charts::Area& at) { label_role(row, bar, at); };
    charts::paint_space_time(svg_, chart);
    for (const auto& lane : lanes_.all) {
      const charts::Group group(svg_, "lane", [&] { return lane.name + (lane.group.empty() ? "" : " of " + lane.group); });
      svg_.text({time_.left - 10, lane.y - 7}, shortened(lane.name, 13), svg_.theme.text, charts::Font::small, 1);
    }
  }

  void label_role(const charts::RoleRow& row, const charts::RoleBar& bar, const charts::Area& at) {
    using Bar = charts::RoleBar::Kind;
    if (bar.kind == Bar::usual || bar.kind == Bar::changing) return;
    std::string label = bar.role;
    if (bar.kind == Bar::down || bar.kind == Bar::paused) label = bar.kind == Bar::down ? "down" : "paused";
    else if (bar.epoch > 0) label += ", " + row.epoch_word + " " + charts::value_text(bar.epoch);
    if (svg_.measure(label).x < at.right - at.left - 4) svg_.text({at.left + 3, at.top - 14}, label, svg_.theme.muted);
  }

  std::string describe(const charts::Arrow& arrow) const {
    using End = charts::Arrow::End;
    const std::string type = run_.name(arrow.type);
    const bool lost = arrow.ends == End::lost;
    const auto sent = run_.at(arrow.send);
    std::string words =
        type + " " + name(sent.event.node) + " \u2192 " + name(sent.event.peer) + "\nsent " + exactly(sent.event.at);
    if (arrow.end != charts::kNoRow) {
      const auto end = run_.at(arrow.end);
      words += lost ? ", lost " : ", arrives ";
      words += exactly(end.event.at) + " (" + strings::format_duration(end.event.at - sent.event.at) + ")";
      if (lost) words += ": " + run_.name(end.event.type);
    } else {
      words += ", still in flight";
    }
    if (const std::string said = e_.body(sent.event, sent.body); !said.empty()) words += "\n" + shortened(said, 300);
    return words;
  }

  std::string describe(const charts::Operation& one) const {
    const std::uint32_t row = one.invoke != charts::kNoRow ? one.invoke : one.complete;
    const auto at = run_.at(row);
    std::string words =
        e_.body(at.event, at.body) + "\n" + (one.invoke != charts::kNoRow ? "asked " : "answered ") + exactly(at.event.at);
    if (one.invoke != charts::kNoRow && one.complete != charts::kNoRow) {
      const auto end = run_.at(one.complete);
      words += ", " + run_.name(end.event.type) + " " + exactly(end.event.at) + " (" +
               strings::format_duration(end.event.at - at.event.at) + ")";
    } else if (one.invoke != charts::kNoRow) {
      words += ", no response in this range";
    }
    return words;
  }

  std::string describe(const charts::Sign& sign) const {
    const auto row = run_.at(sign.row);
    const auto& event = row.event;
    std::string words = name(event.node) + ": " + std::string(core::name_of(event.kind));
    if (event.type != 0) words += " " + run_.name(event.type);
    words += "\n" + exactly(event.at);
    if (const std::string said = e_.body(event, row.body); !said.empty()) words += "\n" + shortened(said, 300);
    return words;
  }

  // Lists each symbol in the picture once. Returns the middle of its last row.
  float legend(float y) {
    float x = 8;
    const auto entry = [&](const std::string& label, const auto& paint_symbol) {
      const float width = 40 + svg_.measure(label).x + 14;
      if (x + width > kPictureWidth - 8 && x > 8) {
        x = 8;
        y += 18;
      }
      paint_symbol();
      svg_.text({x + 36, y - 7}, label, svg_.theme.muted);
      x += width;
    };
    if (crowded_) {
      entry("number of events", [&] { svg_.rect({x + 4, y - 5, x + 30, y + 4}, charts::faded(svg_.theme.accent, 0.3f)); });
      return y;
    }
    std::set<std::string> types;
    bool lost = false;
    for (const auto& arrow : shapes_.arrows) {
      types.insert(run_.name(arrow.type));
      lost = lost || arrow.ends == charts::Arrow::End::lost;
    }
    for (const auto& type : types) {
      const charts::ArrowStyle style = charts::arrow_style(svg_.theme, type);
      entry(shortened(type, 40), [&] { svg_.line({x, y}, {x + 30, y}, style.colour, 1.6f, style.dash); });
    }
    if (lost)
      entry("lost", [&] {
        svg_.line({x, y}, {x + 26, y}, svg_.theme.bad, 1);
        charts::paint_cross(svg_, {x + 26, y}, 3.5f, svg_.theme.bad, 1.6f);
      });
    constexpr const char* kSignNames[] = {"a timer fires", "a durable write", "a note",       "a refusal",          "a crash",
                                          "a start",       "a pause",         "a resumption", "a promise is broken"};
    using What = charts::Sign::What;
    std::set<What> signs;
    for (const auto& sign : shapes_.signs) signs.insert(sign.what);
    for (const What what : signs) {
      const float offset = what == What::persist                        ? -6
                           : what == What::note || what == What::refuse ? 8
                                                                        : 0;  // These sit off the lane.
      entry(kSignNames[static_cast<std::size_t>(what)], [&] { charts::paint_sign(svg_, {what, x + 22, y + offset}, 1); });
    }
    return y;
  }

  const Export& e_;
  const record::Recording& run_;
  const timeline::Timeline& line_;
  charts::TimeAxis time_;
  Svg svg_;
  MarkRows marks_;
  charts::Lanes lanes_;
  charts::SpaceTimeShapes shapes_;
  float top_ = 0, bottom_ = 0;
  bool crowded_ = false;
};

}  // namespace

Picture space_time_picture(const Export& e, const timeline::Timeline& line, const charts::Stretch& shown, bool alone) {
  return SpaceTimeDrawing(e, line, shown).draw(alone);
}

void write_svg(Export& e) {
  const auto line = e.index();
  const Picture picture = space_time_picture(e, *line, e.shown(), true);
  e.warning = picture.note;
  e.out.write(picture.svg);
}

}  // namespace exports
