// A message's color: labs/output/charts picks the series, and the theme maps it to a color.
#pragma once
#include "app/window/widgets/charts.h"
#include "app/window/widgets/theme.h"

namespace window {

inline Color color_of(const MessageStyle& style, const Theme& theme) {
  return theme.series[style.series];
}

}  // namespace window
