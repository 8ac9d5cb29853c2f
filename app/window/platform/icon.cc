#include "app/window/platform/icon.h"

#define STB_IMAGE_STATIC
#define STB_IMAGE_IMPLEMENTATION
#define STBI_ONLY_PNG
#define STBI_NO_STDIO
#include "stb_image.h"

// The PNG files are embedded in the program: see fonts.S.
extern "C" {
extern const unsigned char faultline_icon_48_begin[], faultline_icon_48_end[];
extern const unsigned char faultline_icon_128_begin[], faultline_icon_128_end[];
}

namespace window {
namespace {

Picture decode_png(const unsigned char* begin, const unsigned char* end) {
  Picture picture;
  unsigned char* const pixels = stbi_load_from_memory(begin, static_cast<int>(end - begin),
                                                      &picture.width, &picture.height, nullptr, 4);
  picture.rgba.assign(pixels, pixels + picture.width * picture.height * 4);
  stbi_image_free(pixels);
  return picture;
}

}  // namespace

std::vector<Picture> load_window_icons() {
  return {decode_png(faultline_icon_48_begin, faultline_icon_48_end),
          decode_png(faultline_icon_128_begin, faultline_icon_128_end)};
}

}  // namespace window
