// The program's icon for title bars and task switchers: assets/desktop/faultline.svg in two sizes.
#pragma once
#include <vector>

#include "app/window/platform/raster.h"

namespace window {

std::vector<Picture> load_window_icons();

}  // namespace window
