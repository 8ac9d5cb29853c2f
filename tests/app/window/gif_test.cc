// The GIF encoder, read back by stb_image.
#include "app/window/platform/gif.h"

#include <gtest/gtest.h>

#include <random>

#define STB_IMAGE_IMPLEMENTATION
#define STBI_ONLY_GIF
#include "stb_image.h"

namespace window {
namespace {

Picture noise_picture(int width, int height, unsigned colors) {
  std::minstd_rand random(colors);
  Picture picture{width, height, {}};
  for (int i = 0; i < width * height; ++i) {
    const auto color = static_cast<unsigned>(random() % colors);
    for (const unsigned channel : {color % 256, color / 256 * 8, 40u, 255u})
      picture.rgba.push_back(static_cast<std::uint8_t>(channel));
  }
  return picture;
}

// The largest error in any channel; -1 if the file does not have these frames.
int gif_round_trip_error(const std::vector<Picture>& frames) {
  GifEncoder encoder;
  std::string file;
  for (const Picture& frame : frames) file += encoder.encode_frame(frame, 5);
  file += GifEncoder::kTrailer;
  int width = 0, height = 0, count = 0, channels = 0;
  const std::unique_ptr<stbi_uc, void (*)(void*)> pixels(
      stbi_load_gif_from_memory(reinterpret_cast<const stbi_uc*>(file.data()),
                                static_cast<int>(file.size()), nullptr, &width, &height, &count,
                                &channels, 4),
      stbi_image_free);
  if (!pixels || count != std::ssize(frames) || width != frames[0].width ||
      height != frames[0].height)
    return -1;
  int error = 0;
  const stbi_uc* decoded = pixels.get();
  for (const Picture& frame : frames)
    for (const std::uint8_t channel : frame.rgba)
      error = std::max(error, std::abs(channel - *decoded++));
  return error;
}

TEST(Gif, IsExactUpTo255ColorsAcrossFullCodeTablesAndUnchangedFrames) {
  const Picture many = noise_picture(300, 100, 255), few = noise_picture(300, 100, 3);
  EXPECT_EQ(gif_round_trip_error({many, few, few, noise_picture(300, 100, 2)}), 0);
}

TEST(Gif, MayEndJustAsItsCodesWiden) {
  for (int width = 250; width < 262; ++width)
    EXPECT_EQ(gif_round_trip_error({noise_picture(width, 1, 255)}), 0) << width;
}

TEST(Gif, ApproximatesMoreColors) {
  const int error = gif_round_trip_error({noise_picture(100, 100, 2048)});
  EXPECT_GT(error, 0);
  EXPECT_LT(error, 10);
}

}  // namespace
}  // namespace window
