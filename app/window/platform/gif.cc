#include "app/window/platform/gif.h"

#include <algorithm>
#include <bit>
#include <unordered_map>

namespace window {
namespace {

using GifColors = std::vector<std::uint32_t>;  // 0xBBGGRR

constexpr std::uint8_t kTransparentIndex = 255;
constexpr std::uint32_t kNoGifColor = 0xffffffff;

void append_little_endian(std::string& out, std::uint32_t value, int bytes) {
  for (int i = 0; i < bytes; ++i) out += static_cast<char>(value >> (8 * i));
}

int color_distance(std::uint32_t a, std::uint32_t b) {
  const auto channel = [&](int shift) {
    const int difference = static_cast<int>(a >> shift & 255) - static_cast<int>(b >> shift & 255);
    return difference * difference;
  };
  return channel(0) + channel(8) + channel(16);
}

// The most frequent colors fill areas, and stay exact. The others are smoothed edges, and are
// thinned out until they fit.
GifColors choose_palette(const std::unordered_map<std::uint32_t, int>& counts) {
  constexpr std::size_t kExact = 32;
  std::vector<std::pair<int, std::uint32_t>> ranked;
  for (const auto& [color, count] : counts) ranked.emplace_back(-count, color);
  std::ranges::sort(ranked);
  for (int tolerance = 0;; tolerance = tolerance * 2 + 12) {
    GifColors palette;
    for (std::size_t i = 0; i < ranked.size() && palette.size() <= kTransparentIndex; ++i) {
      const std::uint32_t color = ranked[i].second;
      const auto is_close = [&](std::uint32_t other) {
        return color_distance(color, other) <= tolerance;
      };
      if (i < kExact || std::ranges::none_of(palette, is_close)) palette.push_back(color);
    }
    if (palette.size() <= kTransparentIndex) return palette;
  }
}

std::uint8_t nearest_palette_index(const GifColors& palette, std::uint32_t color) {
  const auto distance = [&](std::uint32_t other) { return color_distance(color, other); };
  return static_cast<std::uint8_t>(std::ranges::min_element(palette, {}, distance) -
                                   palette.begin());
}

// GIF89a, appendix F: codes grow from 9 to 12 bits, and a full table is cleared.
std::string compress_lzw(const std::vector<std::uint8_t>& indices) {
  constexpr std::uint32_t kClearCode = 256, kEndCode = 257, kLastCode = 4095;
  std::vector<std::uint16_t> longer((kLastCode + 1) * 256);  // By index and prefix; 0: no code.
  std::uint32_t last_code = kEndCode, bits = 0;
  int bit_count = 0;
  std::string out;
  const auto emit = [&](std::uint32_t code) {
    bits |= code << bit_count;
    for (bit_count += static_cast<int>(std::bit_width(last_code)); bit_count >= 8; bit_count -= 8) {
      out += static_cast<char>(bits);
      bits >>= 8;
    }
  };
  emit(kClearCode);
  std::uint32_t prefix = indices.front();
  for (std::size_t i = 1; i < indices.size(); ++i) {
    std::uint16_t& code = longer[indices[i] * (kLastCode + 1) + prefix];
    if (code != 0) {
      prefix = code;
      continue;
    }
    emit(prefix);
    prefix = indices[i];
    code = static_cast<std::uint16_t>(++last_code);
    if (last_code < kLastCode) continue;
    emit(kClearCode);
    longer.assign(longer.size(), 0);
    last_code = kEndCode;
  }
  emit(prefix);
  ++last_code;  // The decoder's table grows with that code too, which may widen the next.
  emit(kEndCode);
  if (bit_count > 0) out += static_cast<char>(bits);
  return out;
}

std::string gif_header(const Picture& picture) {
  using namespace std::string_view_literals;
  std::string out = "GIF89a";
  append_little_endian(out, picture.width, 2);
  append_little_endian(out, picture.height, 2);
  out += "\x70\0\0"sv;                            // No global palette.
  out += "!\xff\x0bNETSCAPE2.0\x03\x01\0\0\0"sv;  // Loop forever.
  return out;
}

std::string gif_frame(const Picture& picture, int centiseconds, GifColors palette,
                      const std::string& compressed) {
  std::string out = "!\xf9\x04\x05";  // It has transparent pixels, and stays under the next frame.
  append_little_endian(out, centiseconds, 2);
  append_little_endian(out, kTransparentIndex, 2);
  out += ',';
  for (const int value : {0, 0, picture.width, picture.height}) append_little_endian(out, value, 2);
  out += '\x87';  // A palette of 256 colors follows.
  palette.resize(256);
  for (const std::uint32_t color : palette) append_little_endian(out, color, 3);
  out += '\x08';  // Bits per index.
  for (std::size_t at = 0; at < compressed.size(); at += 255) {
    const std::string block = compressed.substr(at, 255);
    out += static_cast<char>(block.size());
    out += block;
  }
  return out + '\0';
}

}  // namespace

std::string GifEncoder::encode_frame(const Picture& picture, int centiseconds) {
  const std::string header = previous_.empty() ? gif_header(picture) : "";
  previous_.resize(picture.rgba.size() / 4, kNoGifColor);
  std::vector<std::size_t> changed;
  std::unordered_map<std::uint32_t, int> counts;
  for (std::size_t i = 0; i < previous_.size(); ++i) {
    const std::uint8_t* const pixel = &picture.rgba[4 * i];
    const std::uint32_t color = pixel[0] | pixel[1] << 8 | pixel[2] << 16;
    if (color == previous_[i]) continue;
    previous_[i] = color;
    changed.push_back(i);
    ++counts[color];
  }
  const GifColors palette = choose_palette(counts);
  std::unordered_map<std::uint32_t, std::uint8_t> nearest;
  for (const auto& [color, count] : counts) nearest[color] = nearest_palette_index(palette, color);
  std::vector<std::uint8_t> indices(previous_.size(), kTransparentIndex);
  for (const std::size_t i : changed) indices[i] = nearest[previous_[i]];
  return header + gif_frame(picture, centiseconds, palette, compress_lzw(indices));
}

}  // namespace window
