// Imports the themes, which the window shares with exported pictures.
#pragma once
#include "labs/output/charts/theme.h"

namespace window {

using charts::Color;
using charts::contrast;
using charts::dark_theme;
using charts::faded;
using charts::find_theme;
using charts::high_contrast_theme;
using charts::light_theme;
using charts::rgb;
using charts::Theme;

}  // namespace window
