// The style of each message type. Color and shape (or dash) derive from its position among its
// mechanism's messages, so they are the same in every run and every view, whatever is hidden.
#pragma once
#include <string_view>

#include "labs/output/charts/line_geometry.h"

namespace charts {

enum class Glyph : unsigned char { disc, square, diamond, triangle, ring };

struct MessageStyle {
  std::size_t series = 0;  // One of eight series colors. Never red, which is reserved for failures.
  Glyph glyph{};
};

// By message name; unknown names get a style derived from their characters.
MessageStyle style_of_message(std::string_view name);
// The dash pattern of its arrow. Follows its shape in other views, and differs between requests and
// replies. `off` 0: a solid line.
DashPattern dash_of_message(std::string_view name);

}  // namespace charts
