#include "app/window/panels/topology/regions/frames.h"

#include "app/window/panels/topology/paint/paint.h"
#include "app/window/widgets/text_space.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

void paint_solid_frame(ImDrawList& list, const Box& box, Color outline) {
  list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), theme().ground, px(9));
  list.AddRect(to_imvec(box.least), to_imvec(box.greatest), outline, px(9), 0, px(1.3f));
}

void paint_region_frame(ImDrawList& list, const PlaceFrame& frame, const Box& box, float header) {
  paint_solid_frame(list, box, theme().line);
  ImFont* const font = header >= px(20) ? ui().fonts.strong : ui().fonts.small;
  const float room = box.width() - px(18), y = box.least.y + (header - font->FontSize) / 2;
  const std::string title = ellipsize_to_width(location_title(frame.place), room, font);
  TextSpace::caption(list, {box.least.x + px(9), y}, title, theme().text, font);
  const std::string note = core::location_text(frame.place);
  if (text_size(title, font).x + text_size(note, ui().fonts.small).x + px(8) <= room)
    TextSpace::caption(list, {box.greatest.x - px(9), y + px(1)}, note, theme().faint,
                       ui().fonts.small, 1);
}

void paint_zone_frame(ImDrawList& list, const PlaceFrame& frame, const Box& box) {
  const Route outline{box.least,
                      box.least,
                      {{box.greatest.x, box.least.y}, box.greatest, {box.least.x, box.greatest.y}}};
  outline.for_each_leg(
      [&](Point a, Point b) { paint_dashed(list, a, b, faded(theme().strong_line, 0.6f), 1, 3); });
  if (box.width() < px(14)) return;
  const std::string label =
      (box.width() >= px(48) ? "zone " : "") + std::string(core::name_of(frame.place.zone));
  TextSpace::caption(list, to_imvec(box.least + Point{px(5), px(1)}), label, theme().faint,
                     ui().fonts.small);
}

}  // namespace

Point RegionShape::size() const {
  Point whole{kPadding, header + zone_height + kPadding};
  for (const float width : zone_widths) whole.x += width + kPadding;
  return whole;
}

void RegionShape::add_frames(core::Region region, Point corner, PlaceFrames& frames) const {
  frames.push_back({{.region = region}, {corner, corner + size()}});
  Point at = corner + Point{kPadding, header};
  for (std::size_t i = 0; i < zone_widths.size(); ++i) {
    frames.push_back({{region, core::kZones[i]}, {at, at + Point{zone_widths[i], zone_height}}});
    at.x += zone_widths[i] + kPadding;
  }
}

core::Location place_at(const PlaceFrames& frames, Point point) {
  core::Location found;
  for (const PlaceFrame& frame : frames)
    if (frame.box.contains(point)) found = frame.place;
  return found;
}

std::string location_title(core::Location place) {
  const std::string region(core::title_of(place.region));
  return place.zone == core::Zone::any
             ? region
             : region + ", zone " + std::string(core::name_of(place.zone));
}

std::string round_trip_text(core::Location a, core::Location b) {
  return std::to_string(std::lround(core::to_ms(core::round_trip(a, b)))) + " ms";
}

std::string round_trips_from(core::Region region, const PlaceFrames& frames) {
  std::string lines;
  for (const PlaceFrame& other : frames)
    if (other.is_region() && other.place.region != region)
      lines += "A round trip to " + location_title(other.place) + " takes " +
               round_trip_text({.region = region}, other.place) + ".\n";
  return lines;
}

void paint_frames(ImDrawList& list, const PlaceFrames& frames, const Camera& camera,
                  core::Location lit) {
  for (std::size_t i = 0; i < frames.size(); ++i) {
    const PlaceFrame& frame = frames[i];
    const Box box{camera.to_screen(frame.box.least), camera.to_screen(frame.box.greatest)};
    Box handle = box;  // The part that belongs to no other frame.
    if (frame.is_region()) {
      handle.greatest.y = camera.to_screen(frames[i + 1].box.least).y;
      paint_region_frame(list, frame, box, handle.height());
    } else {
      paint_zone_frame(list, frame, box);
    }
    if (frame.place == lit)
      list.AddRectFilled(to_imvec(box.least), to_imvec(box.greatest), faded(theme().accent, 0.18f),
                         px(4));
    add_test_probe("frame:" + core::location_text(frame.place) + ":", to_imvec(handle.least),
                   to_imvec(handle.greatest));
  }
}

}  // namespace window
