#include "labs/output/exports/svg.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace exports {
namespace {

using charts::Theme;

struct ColourClass {
  const char* name;
  charts::Colour Theme::*colour;
};
constexpr ColourClass kColourClasses[] = {
    {"ground", &Theme::sunken}, {"raised", &Theme::raised}, {"line", &Theme::line},   {"strong", &Theme::strong_line},
    {"text", &Theme::text},     {"muted", &Theme::muted},   {"faint", &Theme::faint}, {"accent", &Theme::accent},
    {"good", &Theme::good},     {"warn", &Theme::warn},     {"bad", &Theme::bad},     {"inverse", &Theme::on_accent}};
constexpr std::size_t kNamedClasses = std::size(kColourClasses);  // The series follow: c0 to c7.

std::string colour_class(std::size_t index) {
  return index < kNamedClasses ? kColourClasses[index].name : "c" + std::to_string(index - kNamedClasses);
}

// Each colour holds the index of its class in place of RGB, so that one picture serves a light and a dark page.
constexpr Theme kClassTheme = [] {
  constexpr charts::Colour kOpaque = charts::rgb(0);
  Theme theme{};
  for (charts::Colour i = 0; i < kNamedClasses; ++i) theme.*kColourClasses[i].colour = kOpaque | i;
  for (std::size_t i = 0; i < theme.series.size(); ++i)
    theme.series[i] = kOpaque | static_cast<charts::Colour>(kNamedClasses + i);
  theme.ground = theme.sunken;
  return theme;
}();

float font_size(charts::Font font) { return font == charts::Font::strong ? 13 : 11; }

void put_tenths(std::string& out, float number) {
  const auto tenths = static_cast<std::int64_t>(std::llround(static_cast<double>(number) * 10));
  if (tenths < 0) out += '-';
  put_number(out, std::abs(tenths) / 10);
  if (tenths % 10 != 0) put_number(out += '.', std::abs(tenths) % 10);
}

}  // namespace

std::string css_colour(charts::Colour colour) {
  char hex[8];
  std::snprintf(hex, sizeof hex, "#%02x%02x%02x", colour & 0xffu, colour >> 8 & 0xffu, colour >> 16 & 0xffu);
  return hex;
}

std::string style_of(const Theme& theme) {
  std::string out;
  for (std::size_t i = 0; i < kNamedClasses + theme.series.size(); ++i) {
    const std::string hex = css_colour(i < kNamedClasses ? theme.*kColourClasses[i].colour : theme.series[i - kNamedClasses]);
    out += "." + colour_class(i) + "{color:" + hex + ";fill:" + hex + "}";
  }
  return out;
}

Svg::Svg(std::string_view title) : Painter(kClassTheme, 1, true), title_(title) {}

void Svg::attribute(std::string_view name, float number) {
  ((body_ += ' ') += name) += "=\"";
  put_tenths(body_, number);
  body_ += '"';
}

void Svg::rect_attributes(const Area& area) {
  attribute("x", area.left);
  attribute("y", area.top);
  attribute("width", std::max(0.0f, area.right - area.left));
  attribute("height", std::max(0.0f, area.bottom - area.top));
}

void Svg::colour_attributes(Colour colour) {
  body_ += " class=\"" + colour_class(colour & 0xffu) + '"';
  const unsigned percent = ((colour >> 24) * 100 + 127) / 255;
  if (percent < 100) body_ += (percent < 10 ? " opacity=\".0" : " opacity=\".") + std::to_string(percent) + '"';
}

void Svg::path_point(bool first, Corner point) {
  put_tenths(body_ += first ? 'M' : 'L', point.x);
  put_tenths(body_ += ' ', point.y);
}

void Svg::close_shape(Colour colour, float stroke) {
  colour_attributes(colour);
  if (stroke > 0) {
    body_ += " style=\"fill:none\" stroke=\"currentColor\"";
    attribute("stroke-width", stroke);
  }
  body_ += "/>";
}

void Svg::line(Corner from, Corner to, Colour colour, float width, charts::Dash dash) {
  body_ += "<line";
  attribute("x1", from.x);
  attribute("y1", from.y);
  attribute("x2", to.x);
  attribute("y2", to.y);
  if (dash.off > 0) {
    put_tenths(body_ += " stroke-dasharray=\"", dash.on);
    put_tenths(body_ += ' ', dash.off);
    body_ += '"';
  }
  close_shape(colour, width);
}

void Svg::segments(std::span<const charts::Segment> batch) {
  for (const charts::Segment& segment : batch) line(segment.from, segment.to, segment.colour, 1);
}

void Svg::dotted_vertical(float x, float top, float bottom, Colour colour) { line({x, top}, {x, bottom}, colour, 1.5f, {2, 2}); }

void Svg::polyline(const charts::Polyline& shape, Colour colour, float width) {
  body_ += "<path d=\"";
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s], end = s + 1 < shape.begins.size() ? shape.begins[s + 1] : shape.corners.size();
    for (std::size_t i = begin; i < end; ++i) path_point(i == begin, shape.corners[i]);
    if (end - begin == 1) body_ += "h1";  // An isolated point must still be visible.
  }
  body_ += "\" stroke-linejoin=\"round\" stroke-linecap=\"round\"";
  close_shape(colour, width);
}

void Svg::ribbon(const charts::Ribbon& shape, Colour colour) {
  body_ += "<path d=\"";
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s], end = s + 1 < shape.begins.size() ? shape.begins[s + 1] : shape.ribs.size();
    for (std::size_t i = begin; i < end; ++i) path_point(i == begin, {shape.ribs[i].x, shape.ribs[i].top});
    for (std::size_t i = end; i > begin; --i) path_point(false, {shape.ribs[i - 1].x, shape.ribs[i - 1].bottom});
    body_ += 'Z';
  }
  body_ += '"';
  close_shape(colour);
}

void Svg::rect(const Area& area, Colour colour, float rounding) {
  body_ += "<rect";
  rect_attributes(area);
  if (rounding > 0) attribute("rx", rounding);
  close_shape(colour);
}

void Svg::polygon(std::initializer_list<Corner> convex, Colour colour) {
  body_ += "<path d=\"";
  for (const Corner& corner : convex) path_point(&corner == convex.begin(), corner);
  body_ += "Z\"";
  close_shape(colour);
}

void Svg::circle(Corner centre, float radius, Colour colour, int /*sides*/, float outline) {
  body_ += "<circle";
  attribute("cx", centre.x);
  attribute("cy", centre.y);
  attribute("r", radius);
  close_shape(colour, outline);
}

void Svg::text(Corner at, std::string_view content, Colour colour, Font font, float align) {
  body_ += "<text";
  attribute("x", at.x);
  attribute("y", at.y + font_size(font) - 0.5f);  // The baseline.
  attribute("font-size", font_size(font));
  if (align > 0) body_ += align < 1 ? " text-anchor=\"middle\"" : " text-anchor=\"end\"";
  colour_attributes(colour);
  put_xml(body_ += '>', content);
  body_ += "</text>\n";
}

charts::Corner Svg::measure(std::string_view content, Font font) const {
  const auto letters =
      std::count_if(content.begin(), content.end(), [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; });
  return {static_cast<float>(letters) * font_size(font) * 0.59f, font_size(font) + 2};
}

void Svg::push_clip(const Area& area) {
  // Named after its geometry, so that ids of different pictures on a page never refer to different areas.
  std::string id = "clip";
  for (const float edge : {area.left, area.top, area.right, area.bottom}) put_tenths(id += '_', edge);
  body_ += "<clipPath id=\"" + id + "\"><rect";
  rect_attributes(area);
  body_ += "/></clipPath><g clip-path=\"url(#" + id + ")\">\n";
}

void Svg::begin_group(std::string_view name, std::string_view tooltip) {
  put_xml(body_ += "<g class=\"", name);
  body_ += "\">";
  if (tooltip.empty()) return;
  put_xml(body_ += "<title>", tooltip);
  body_ += "</title>";
}

std::string Svg::finished(float height, bool alone) const {
  std::string out = alone ? "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" : "";
  out += "<svg xmlns=\"http://www.w3.org/2000/svg\" version=\"1.1\" role=\"img\" viewBox=\"0 0 ";
  put_tenths(out, kPictureWidth);
  put_tenths(out += ' ', height);
  out += "\"";
  if (alone) {
    put_tenths(out += " width=\"", kPictureWidth);
    put_tenths(out += "\" height=\"", height);
    out += '"';
  }
  out += " font-family=\"Inter, 'DejaVu Sans', Helvetica, Arial, sans-serif\">\n";
  put_xml(out += "<title>", title_);
  out += "</title>\n";
  if (alone)
    ((out += "<style>") += style_of(charts::light_theme())) +=
        "</style>\n<rect class=\"ground\" width=\"100%\" height=\"100%\"/>\n";
  return (out += body_) += "</svg>\n";
}

std::string shortened(std::string_view words, std::size_t letters) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < words.size(); ++i)
    if ((static_cast<unsigned char>(words[i]) & 0xc0) != 0x80 && count++ == letters)
      return std::string(words.substr(0, i)) + "\u2026";
  return std::string(words);
}

MarkRows::MarkRows(const Svg& svg, const timeline::Timeline& line, const charts::TimeAxis& time)
    : line_(line), marks_(charts::labeled_marks(line, time, 3)) {
  using Kind = timeline::Mark::Kind;
  for (const auto& [glyph, label] : marks_) {
    std::string text = shortened(label, 40);
    const auto commands =
        std::ranges::count(std::span(line.marks()).subspan(glyph.first, glyph.count), Kind::command, &timeline::Mark::kind);
    if (glyph.kind != Kind::violation && commands > 1) text += " +" + std::to_string(commands - 1);
    const float width = svg.measure(text).x + 8;
    const float x = std::max(time.left, std::min(glyph.x, time.right - width));
    std::size_t row = 0;
    while (row < row_ends_.size() && row_ends_[row] > x) ++row;
    if (row == kMaxRows) continue;
    if (row == row_ends_.size()) row_ends_.emplace_back();
    row_ends_[row] = x + width;
    labels_.push_back({glyph, std::move(text), x, row});
  }
}

std::string MarkRows::note() const {
  const std::size_t omitted = marks_.size() - labels_.size();
  if (omitted == 0) return "";
  return std::to_string(omitted) + (omitted == 1 ? " command has" : " commands have") + " no room for a label.";
}

void MarkRows::paint(Svg& svg, float top) const {
  for (const Label& label : labels_) {
    const float y = top - 3 - static_cast<float>(label.row) * kRow;
    const charts::Colour colour = label.glyph.kind == timeline::Mark::Kind::violation ? svg.theme.bad : svg.theme.warn;
    const charts::Group group(svg, "label", [&] { return charts::glyph_text(line_, label.glyph, 12); });
    svg.line({label.glyph.x, y}, {label.glyph.x, top}, charts::faded(colour, 0.45f), 1);
    svg.text({label.x, y - 13}, label.text, colour);
  }
}

}  // namespace exports
