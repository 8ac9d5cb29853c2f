// Encodes pictures as a looping GIF89a. A frame holds only the pixels that changed, with a palette
// of its own.
#pragma once
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "app/window/platform/raster.h"

namespace window {

class GifEncoder {
 public:
  // Returns the next bytes of the file. All pictures must have the same size.
  std::string encode_frame(const Picture& picture, int centiseconds);
  static constexpr std::string_view kTrailer = ";";  // Ends the file.

 private:
  std::vector<std::uint32_t> previous_;  // The last picture's colors.
};

}  // namespace window
