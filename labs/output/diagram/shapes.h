// The two shapes of a system's diagram: a frame for each group, and a line for each connection. Color
// means health: blue is normal, amber degraded and red failing. All lengths are in pixels.
#pragma once
#include <string>
#include <vector>

#include "labs/engine/outcome/outcome.h"
#include "labs/output/charts/painter.h"
#include "labs/output/diagram/geometry.h"
#include "mechanisms/core/descriptor.h"

namespace diagram {

using outcome::Health;

// At scale 1. A frame shows as much as its height allows.
inline constexpr float kHeaderHeight = 32, kCardHeight = 90, kStripHeight = 48, kTagHeight = 28;
inline constexpr float kTallCardHeight = 106;  // From here on, its figures are large.
inline constexpr float kFramePadding = 12, kTagPadding = 8, kIconWidth = 22;

struct Figure {
  std::string value, caption;  // "92 %", "succeed"
  Health health = Health::normal;
};

struct Frame {
  Box box{};
  char32_t icon = 0;
  std::string name{};
  std::string note{};  // At the right of its name, if there is room: "3 nodes".
  float reserved = 0;  // This much of the header, at its right, is left for its companions.
  // An open frame shows only its header, and leaves the rest to its nodes.
  bool is_open = false;
  bool is_container = false;      // A region or a cell, which is open and holds other frames.
  std::string subtitle{};         // What kind of thing it is. Figures take its place.
  std::vector<Figure> figures{};  // At most two.
  std::string status{};           // Its last line: a problem, or a summary of its settings.
  Health status_health = Health::normal;
  Health health = Health::normal;
  bool is_selected = false, is_hovered = false;
};

struct Line : Route {
  Health health = Health::normal;
  float width = 1.6f;             // At scale 1.
  bool carries_messages = false;  // To or from a topic: dotted. Otherwise the caller waits.
  bool is_broken = false;         // Nothing gets through: dashed.
  bool is_idle = false;           // Nothing is sent: gray.
  bool is_highlighted = false;
  bool has_arrow = true;
};

// From what the kind declares. It is a character of the icon font, Font Awesome 4.
char32_t icon_of(const core::Descriptor& kind);
charts::Color color_of(Health health, charts::Color normal, const charts::Theme& theme);
// With an ellipsis if it is too long.
std::string fit_text(const charts::Painter& painter, std::string text, float width,
                     charts::Font font);

void paint_frame(charts::Painter& painter, const Frame& frame);
void paint_line(charts::Painter& painter, const Line& line);

}  // namespace diagram
