#include "app/window/panels/space_time/bands.h"

#include <algorithm>
#include <cmath>

#include "app/window/widgets/widgets.h"

namespace window {
namespace {

using charts::StateIndicator;
using charts::StateSlice;
using Slices = std::vector<const StateSlice*>;

constexpr float kBandGap = 3;  // Between the band and the line.

const StateIndicator& lane_state_in_slice(const StateSlice& slice, const Lane& lane) {
  return slice.nodes[lane.nodes.front() - 1].reading;
}

// Counts are scaled to the range that they cover in the view. The nodes of a group share it, so
// that one that lags stands out.
struct CountScale {
  double least = 1e300, greatest = 0;
  float fraction(const StateIndicator& reading, double amount) const {
    constexpr double kFloor = 0.15;
    if (!reading.count || amount <= 0) return static_cast<float>(amount);
    return static_cast<float>(kFloor +
                              (1 - kFloor) * (amount - least) / std::max(greatest - least, 4.0));
  }
};
CountScale scale_of_group(const Lanes& lanes, const std::string& group, const Slices& slices) {
  CountScale scale;
  for (const Lane& lane : lanes.all) {
    if (lane.group != group) continue;
    for (const StateSlice* slice : slices)
      if (const StateIndicator& reading = lane_state_in_slice(*slice, lane); reading.count) {
        scale.least = std::min(scale.least, reading.settled);
        scale.greatest = std::max(scale.greatest, reading.amount);
      }
  }
  return scale;
}

Color severity_color(StateIndicator::Severity tone) {
  return tone == StateIndicator::Severity::trouble   ? theme().bad
         : tone == StateIndicator::Severity::warning ? theme().warn
                                                     : theme().muted;
}

class BandPainter {
 public:
  BandPainter(ImDrawList& list, const SpaceTimePaintInput& picture, const Lane& lane)
      : list_(list),
        p_(picture),
        slices_(*picture.insides),
        lane_(lane),
        bottom_(std::floor(lane.y - px(kBandGap))),
        tall_(band_height(lane) - px(kBandGap)) {}

  // Neighboring slices that look the same are drawn as one.
  void paint(const CountScale& scale) const {
    const auto look_of = [&](std::size_t i) {
      const StateIndicator& reading = lane_state_in_slice(*slices_[i], lane_);
      const auto height = [&](double amount) {
        return std::ceil(tall_ * scale.fraction(reading, amount));
      };
      return std::tuple(reading.tone, height(reading.settled), height(reading.amount));
    };
    for (std::size_t begin = 0, end = 0; begin < slices_.size(); begin = end) {
      const auto same = look_of(begin);
      for (++end; end < slices_.size() && look_of(end) == same;) ++end;
      const auto [tone, settled, total] = same;
      const float x0 = left_of(begin), x1 = right_of(end - 1),
                  strength = tone == StateIndicator::Severity::usual ? 0.22f : 0.4f;
      if (settled > 0)
        list_.AddRectFilled({x0, bottom_ - settled}, {x1, bottom_},
                            faded(severity_color(tone), strength));
      if (total > settled)
        list_.AddRectFilled({x0, bottom_ - total}, {x1, bottom_ - settled},
                            faded(theme().warn, 0.16f));
    }
  }

  // Names each state where it begins, if it lasts long enough. The usual state is named only once.
  void paint_state_labels(LabelPlacer& space) const {
    ImFont* const font = ui().fonts.small;
    bool named = false;
    for (std::size_t begin = 0, end = 0; begin < slices_.size(); begin = end) {
      const StateIndicator& reading = lane_state_in_slice(*slices_[begin], lane_);
      bool any = false;
      for (;
           end < slices_.size() && lane_state_in_slice(*slices_[end], lane_).label == reading.label;
           ++end)
        any = any || lane_state_in_slice(*slices_[end], lane_).amount > 0;
      if (!any) continue;
      const float x0 = left_of(begin), x1 = right_of(end - 1);
      if (ui().probes != nullptr)
        add_test_probe("insides:" + lane_.name + ":" + std::string(reading.label),
                       {x0, bottom_ - tall_}, {x1, bottom_});
      const bool usual = reading.tone == StateIndicator::Severity::usual;
      if (tall_ < font->FontSize - px(2) || x1 - x0 < px(30) ||
          text_size(reading.label, font).x + px(6) > x1 - x0)
        continue;
      if (usual && std::exchange(named, true)) continue;
      const ImVec2 at{x0 + px(4), bottom_ - font->FontSize - px(1)};
      const charts::Area box{at.x - px(2), at.y, at.x + text_size(reading.label, font).x + px(2),
                             bottom_};
      if (!space.try_reserve(box)) continue;
      list_.AddRectFilled({box.left, box.top}, {box.right, box.bottom}, theme().ground, px(2));
      draw_text(list_, at, reading.label, usual ? theme().muted : theme().text, font);
    }
  }

 private:
  float x_of(core::Time at) const {
    return std::floor(safe_clamp(p_.time.x(at), p_.time.left, p_.time.right));
  }
  float left_of(std::size_t slice) const { return x_of(slices_[slice]->from); }
  float right_of(std::size_t slice) const {
    return x_of(std::min(slices_[slice]->to, p_.view.end));
  }

  ImDrawList& list_;
  const SpaceTimePaintInput& p_;
  const Slices& slices_;
  const Lane& lane_;
  const float bottom_, tall_;
};

bool has_visible_band(const Lane& lane, const SpaceTimePaintInput& picture) {
  return band_height(lane) > 0 && lane.y >= picture.top &&
         lane.y - band_height(lane) <= picture.bottom;
}

}  // namespace

float band_height(const Lane& lane) {
  return lane.folded || lane.thin ? 0
                                  : std::floor(std::min(lane.height * 0.48f, px(kBandGap + 20)));
}

void paint_insides_bands(ImDrawList& list, const SpaceTimePaintInput& picture) {
  const std::string* group = nullptr;
  CountScale scale;
  for (const Lane& lane : picture.lanes.all) {
    if (!has_visible_band(lane, picture)) continue;
    if (group == nullptr || *group != lane.group) {
      group = &lane.group;
      scale = scale_of_group(picture.lanes, *group, *picture.insides);
    }
    BandPainter(list, picture, lane).paint(scale);
  }
}

void label_insides_bands(ImDrawList& list, const SpaceTimePaintInput& picture, LabelPlacer& space) {
  for (const Lane& lane : picture.lanes.all)
    if (has_visible_band(lane, picture)) BandPainter(list, picture, lane).paint_state_labels(space);
}

}  // namespace window
