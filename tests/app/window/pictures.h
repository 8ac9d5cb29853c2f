// Pictures of panels for manual review: build/pictures/NAME.png.
#pragma once
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "app/window/platform/headless_ui.h"
#include "labs/output/exports/atomic_output.h"
#include "tests/support/paths.h"

namespace window {

inline void save_picture(const HeadlessUi& stage, const std::string& name) {
  std::error_code ignored;
  std::filesystem::create_directories(source_path("build/pictures"), ignored);
  exports::write_file(source_path("build/pictures/") + name + ".png", encode_png(stage.picture()),
                      {.replace = true, .is_durable = false});
}

}  // namespace window
