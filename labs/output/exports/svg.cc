#include "labs/output/exports/svg.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

namespace exports {
namespace {

using charts::Theme;

struct ColorClass {
  const char* name;
  charts::Color Theme::*color;
};
constexpr ColorClass kColorClasses[] = {
    {"ground", &Theme::sunken},      {"raised", &Theme::raised}, {"line", &Theme::line},
    {"strong", &Theme::strong_line}, {"text", &Theme::text},     {"muted", &Theme::muted},
    {"faint", &Theme::faint},        {"accent", &Theme::accent}, {"good", &Theme::good},
    {"warn", &Theme::warn},          {"bad", &Theme::bad},       {"inverse", &Theme::on_accent}};
constexpr std::size_t kNamedClasses = std::size(kColorClasses);  // The series follow: c0 to c7.

std::string color_class(std::size_t index) {
  return index < kNamedClasses ? kColorClasses[index].name
                               : "c" + std::to_string(index - kNamedClasses);
}

// Each color holds the index of its class in place of RGB, so that one picture serves a light and a
// dark page.
constexpr Theme kClassTheme = [] {
  constexpr charts::Color kOpaque = charts::rgb(0);
  Theme theme{};
  for (charts::Color i = 0; i < kNamedClasses; ++i) theme.*kColorClasses[i].color = kOpaque | i;
  for (std::size_t i = 0; i < theme.series.size(); ++i)
    theme.series[i] = kOpaque | static_cast<charts::Color>(kNamedClasses + i);
  theme.ground = theme.sunken;
  return theme;
}();

float font_size(charts::Font font) {
  if (font == charts::Font::large) return 20;
  return font == charts::Font::strong ? 13 : 11;
}

void append_one_decimal(std::string& out, float number) {
  const auto tenths = static_cast<std::int64_t>(std::llround(static_cast<double>(number) * 10));
  if (tenths < 0) out += '-';
  put_number(out, std::abs(tenths) / 10);
  if (tenths % 10 != 0) put_number(out += '.', std::abs(tenths) % 10);
}

}  // namespace

std::string css_color(charts::Color color) {
  char hex[8];
  std::snprintf(hex, sizeof hex, "#%02x%02x%02x", color & 0xffu, color >> 8 & 0xffu,
                color >> 16 & 0xffu);
  return hex;
}

std::string palette_css(const Theme& theme) {
  std::string out;
  for (std::size_t i = 0; i < kNamedClasses + theme.series.size(); ++i) {
    const std::string hex = css_color(i < kNamedClasses ? theme.*kColorClasses[i].color
                                                        : theme.series[i - kNamedClasses]);
    out += "." + color_class(i) + "{color:" + hex + ";fill:" + hex + "}";
  }
  return out;
}

SvgPainter::SvgPainter(std::string_view title) : Painter(kClassTheme, 1, true), title_(title) {}

void SvgPainter::append_attribute(std::string_view name, float number) {
  ((body_ += ' ') += name) += "=\"";
  append_one_decimal(body_, number);
  body_ += '"';
}

void SvgPainter::rect_attributes(const Area& area) {
  append_attribute("x", area.left);
  append_attribute("y", area.top);
  append_attribute("width", std::max(0.0f, area.right - area.left));
  append_attribute("height", std::max(0.0f, area.bottom - area.top));
}

void SvgPainter::color_attributes(Color color) {
  body_ += " class=\"" + color_class(color & 0xffu) + '"';
  const unsigned percent = ((color >> 24) * 100 + 127) / 255;
  if (percent < 100)
    body_ += (percent < 10 ? " opacity=\".0" : " opacity=\".") + std::to_string(percent) + '"';
}

void SvgPainter::append_path_point(bool first, Corner point) {
  append_one_decimal(body_ += first ? 'M' : 'L', point.x);
  append_one_decimal(body_ += ' ', point.y);
}

void SvgPainter::finish_element(Color color, float stroke) {
  color_attributes(color);
  if (stroke > 0) {
    body_ += " style=\"fill:none\" stroke=\"currentColor\"";
    append_attribute("stroke-width", stroke);
  }
  body_ += "/>";
}

void SvgPainter::line(Corner from, Corner to, Color color, float width, charts::DashPattern dash) {
  body_ += "<line";
  append_attribute("x1", from.x);
  append_attribute("y1", from.y);
  append_attribute("x2", to.x);
  append_attribute("y2", to.y);
  if (dash.off > 0) {
    append_one_decimal(body_ += " stroke-dasharray=\"", dash.on);
    append_one_decimal(body_ += ' ', dash.off);
    body_ += '"';
  }
  finish_element(color, width);
}

void SvgPainter::segments(std::span<const charts::Segment> batch) {
  for (const charts::Segment& segment : batch) line(segment.from, segment.to, segment.color, 1);
}

void SvgPainter::dotted_vertical_line(float x, float top, float bottom, Color color) {
  line({x, top}, {x, bottom}, color, 1.5f, {2, 2});
}

void SvgPainter::polyline(const charts::Polyline& shape, Color color, float width) {
  body_ += "<path d=\"";
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s], end = s + 1 < shape.begins.size()
                                                         ? shape.begins[s + 1]
                                                         : shape.corners.size();
    for (std::size_t i = begin; i < end; ++i) append_path_point(i == begin, shape.corners[i]);
    if (end - begin == 1) body_ += "h1";  // An isolated point must still be visible.
  }
  body_ += "\" stroke-linejoin=\"round\" stroke-linecap=\"round\"";
  finish_element(color, width);
}

void SvgPainter::fill_ribbon(const charts::Ribbon& shape, Color color) {
  body_ += "<path d=\"";
  for (std::size_t s = 0; s < shape.begins.size(); ++s) {
    const std::size_t begin = shape.begins[s],
                      end = s + 1 < shape.begins.size() ? shape.begins[s + 1] : shape.ribs.size();
    for (std::size_t i = begin; i < end; ++i)
      append_path_point(i == begin, {shape.ribs[i].x, shape.ribs[i].top});
    for (std::size_t i = end; i > begin; --i)
      append_path_point(false, {shape.ribs[i - 1].x, shape.ribs[i - 1].bottom});
    body_ += 'Z';
  }
  body_ += '"';
  finish_element(color);
}

void SvgPainter::rect(const Area& area, Color color, float rounding) {
  body_ += "<rect";
  rect_attributes(area);
  if (rounding > 0) append_attribute("rx", rounding);
  finish_element(color);
}

void SvgPainter::polygon(std::initializer_list<Corner> convex, Color color) {
  body_ += "<path d=\"";
  for (const Corner& corner : convex) append_path_point(&corner == convex.begin(), corner);
  body_ += "Z\"";
  finish_element(color);
}

void SvgPainter::circle(Corner center, float radius, Color color, int /*sides*/, float outline) {
  body_ += "<circle";
  append_attribute("cx", center.x);
  append_attribute("cy", center.y);
  append_attribute("r", radius);
  finish_element(color, outline);
}

void SvgPainter::text(Corner at, std::string_view content, Color color, Font font, float align) {
  body_ += "<text";
  append_attribute("x", at.x);
  append_attribute("y", at.y + font_size(font) - 0.5f);  // The baseline.
  append_attribute("font-size", font_size(font));
  if (align > 0) body_ += align < 1 ? " text-anchor=\"middle\"" : " text-anchor=\"end\"";
  color_attributes(color);
  put_xml_escaped(body_ += '>', content);
  body_ += "</text>\n";
}

charts::Vertex SvgPainter::measure_text(std::string_view content, Font font) const {
  const auto letters = std::count_if(content.begin(), content.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xc0) != 0x80;
  });
  return {static_cast<float>(letters) * font_size(font) * 0.59f, font_size(font) + 2};
}

void SvgPainter::push_clip(const Area& area) {
  // Named after its geometry, so that ids of different pictures on a page never refer to different
  // areas.
  std::string id = "clip";
  for (const float edge : {area.left, area.top, area.right, area.bottom})
    append_one_decimal(id += '_', edge);
  body_ += "<clipPath id=\"" + id + "\"><rect";
  rect_attributes(area);
  body_ += "/></clipPath><g clip-path=\"url(#" + id + ")\">\n";
}

void SvgPainter::begin_group(std::string_view name, std::string_view tooltip) {
  put_xml_escaped(body_ += "<g class=\"", name);
  body_ += "\">";
  if (tooltip.empty()) return;
  put_xml_escaped(body_ += "<title>", tooltip);
  body_ += "</title>";
}

std::string SvgPainter::to_document(float height, bool alone, float width) const {
  std::string out = alone ? "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" : "";
  out += "<svg xmlns=\"http://www.w3.org/2000/svg\" version=\"1.1\" role=\"img\" viewBox=\"0 0 ";
  append_one_decimal(out, width);
  append_one_decimal(out += ' ', height);
  out += "\"";
  if (alone) {
    append_one_decimal(out += " width=\"", width);
    append_one_decimal(out += "\" height=\"", height);
    out += '"';
  }
  out += " font-family=\"Inter, 'DejaVu Sans', Helvetica, Arial, sans-serif\">\n";
  put_xml_escaped(out += "<title>", title_);
  out += "</title>\n";
  if (alone)
    ((out += "<style>") += palette_css(charts::light_theme())) +=
        "</style>\n<rect class=\"ground\" width=\"100%\" height=\"100%\"/>\n";
  return (out += body_) += "</svg>\n";
}

std::string ellipsize(std::string_view text, std::size_t letters) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    if ((static_cast<unsigned char>(text[i]) & 0xc0) != 0x80 && count++ == letters)
      return std::string(text.substr(0, i)) + "\u2026";
  return std::string(text);
}

MarkLabelLayout::MarkLabelLayout(const SvgPainter& svg, const timeline::Timeline& line,
                                 const charts::TimeAxis& time)
    : line_(line), marks_(charts::labeled_marks(line, time, 3)) {
  using Kind = timeline::Mark::Kind;
  log_.catch_up(line);
  const auto& all = actions();
  for (const auto& [glyph, label] : marks_) {
    const auto first = std::ranges::lower_bound(all, glyph.first, {}, &charts::Action::first);
    const auto end =
        std::ranges::lower_bound(all, glyph.first + glyph.count, {}, &charts::Action::first);
    const charts::ActionMark mark{glyph.x, static_cast<std::size_t>(first - all.begin()),
                                  static_cast<std::size_t>(end - first)};
    const bool is_trouble = glyph.kind == Kind::violation || glyph.kind == Kind::alert;
    // The later commands of a gesture have no label of their own.
    if (mark.count == 0 && !is_trouble) continue;
    std::string text = ellipsize(label, 40);
    if (mark.count > 0) {
      const std::string action = charts::mark_number(mark) + " " +
                                 ellipsize(charts::label_of(all, mark).texts.front(), 70);
      text = glyph.kind == Kind::violation ? action + ": " + text : action;
    }
    const float width = svg.measure_text(text).x + 8;
    const float x = std::max(time.left, std::min(glyph.x, time.right - width));
    std::size_t row = 0;
    while (row < row_ends_.size() && row_ends_[row] > x) ++row;
    if (row == kMaxRows) {
      ++omitted_;
      continue;
    }
    if (row == row_ends_.size()) row_ends_.emplace_back();
    row_ends_[row] = x + width;
    labels_.push_back({glyph, std::move(text), x, row});
  }
}

std::string MarkLabelLayout::overflow_note() const {
  if (omitted_ == 0) return "";
  return std::to_string(omitted_) + (omitted_ == 1 ? " command has" : " commands have") +
         " no room for a label.";
}

void MarkLabelLayout::paint(SvgPainter& svg, float top) const {
  for (const Label& label : labels_) {
    const float y = top - 3 - static_cast<float>(label.row) * kRow;
    const charts::Color color =
        label.glyph.kind == timeline::Mark::Kind::violation ? svg.theme.bad : svg.theme.warn;
    const charts::ScopedGroup group(svg, "label",
                                    [&] { return charts::glyph_text(line_, label.glyph, 12); });
    svg.line({label.glyph.x, y}, {label.glyph.x, top}, charts::faded(color, 0.45f), 1);
    svg.text({label.x, y - 13}, label.text, color);
  }
}

}  // namespace exports
