#include "app/window/platform/icon.h"

#include <gtest/gtest.h>

namespace {

int opacity(const window::Picture& picture, int x, int y) {
  return picture.rgba[static_cast<std::size_t>(4 * (y * picture.width + x) + 3)];
}

TEST(Icon, IsASquareTileWithRoundCornersInTwoSizes) {
  const auto sizes = window::load_window_icons();
  ASSERT_EQ(sizes.size(), 2u);
  EXPECT_EQ(sizes[0].width, 48);
  EXPECT_EQ(sizes[1].width, 128);
  for (const auto& picture : sizes) {
    ASSERT_EQ(picture.width, picture.height);
    EXPECT_EQ(opacity(picture, 0, 0), 0);
    EXPECT_EQ(opacity(picture, picture.width / 2, picture.height / 2), 255);
  }
}

}  // namespace
