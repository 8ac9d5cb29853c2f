// A message's colour: labs/output/charts picks the series, and the theme maps it to a colour.
#pragma once
#include "app/window/widgets/charts.h"
#include "app/window/widgets/theme.h"

namespace window {

inline Colour colour_of(const MessageStyle& style, const Theme& theme) { return theme.series[style.series]; }

}  // namespace window
