// Pictures of panels for manual review: build/pictures/NAME.png.
#pragma once
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "app/window/platform/headless_ui.h"
#include "tests/support/paths.h"

namespace window {

inline void save_picture(const HeadlessUi& stage, const std::string& name) {
  std::error_code ignored;
  std::filesystem::create_directories(source_path("build/pictures"), ignored);
  EXPECT_TRUE(write_png(stage.picture(), source_path("build/pictures/") + name + ".png"));
}

}  // namespace window
