#include "tests/app/window/letters.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "imgui_internal.h"

namespace window {
namespace {

Color pixel(const Picture& picture, int x, int y) {
  const std::uint8_t* const p =
      &picture
           .rgba[(static_cast<std::size_t>(y) * static_cast<std::size_t>(picture.width) + x) * 4];
  return 0xff000000u | static_cast<Color>(p[2]) << 16 | static_cast<Color>(p[1]) << 8 | p[0];
}

Color over(Color ink, Color ground) {
  const double part = (ink >> 24) / 255.0;
  Color all = 0xff000000u;
  for (const int shift : {0, 8, 16}) {
    const double mixed = (ink >> shift & 255u) * part + (ground >> shift & 255u) * (1 - part);
    all |= static_cast<Color>(std::lround(mixed)) << shift;
  }
  return all;
}

// Letters are quads whose texture area has a width and a height. Lines and shapes use a single row
// or point of the texture.
struct Quad {
  ImDrawVert* corners = nullptr;
  ImVec4 clip;
};

// Whether the edge of a window in front runs through this letter of the nth draw list. What shows
// of it lies on that edge. A framed child window is opaque, so it hides the letter altogether.
bool is_cut_by_a_window(const ImDrawData& data, int n, const ImRect& letter) {
  for (const ImGuiWindow* window : GImGui->Windows) {
    const bool in_front = std::count(&data.CmdLists[n] + 1, &data.CmdLists[0] + data.CmdListsCount,
                                     window->DrawList) > 0;
    const bool is_opaque =
        (window->Flags & ImGuiWindowFlags_ChildWindow) != 0 && window->WindowBorderSize > 0;
    if (in_front && window->Rect().Overlaps(letter) &&
        (is_opaque || !window->Rect().Contains(letter)))
      return true;
  }
  return false;
}

std::vector<Quad> quads_of(const ImDrawData& data) {
  std::vector<Quad> quads;
  for (int n = 0; n < data.CmdListsCount; ++n) {
    ImDrawList& list = *data.CmdLists[n];
    for (const ImDrawCmd& command : list.CmdBuffer)
      for (unsigned int i = 0; i + 5 < command.ElemCount;) {
        const ImDrawIdx* const index = list.IdxBuffer.Data + command.IdxOffset + i;
        ImDrawVert* const v = list.VtxBuffer.Data + command.VtxOffset + index[0];
        const bool quad = index[1] == index[0] + 1 && index[2] == index[0] + 2 &&
                          index[3] == index[0] && index[4] == index[0] + 2 &&
                          index[5] == index[0] + 3 && v[0].uv.y == v[1].uv.y &&
                          v[0].uv.x == v[3].uv.x && v[1].uv.x > v[0].uv.x &&
                          v[2].uv.y > v[1].uv.y && v[0].pos.y == v[1].pos.y;
        if (quad && !is_cut_by_a_window(data, n, {v[0].pos, v[2].pos}))
          quads.push_back({v, command.ClipRect});
        i += quad ? 6 : 3;
      }
  }
  return quads;
}

// Maps a glyph's position in the texture to the height of its font and its own height.
std::map<std::pair<float, float>, std::pair<float, float>> heights() {
  std::map<std::pair<float, float>, std::pair<float, float>> all;
  for (const ImFont* font : ImGui::GetIO().Fonts->Fonts)
    for (const ImFontGlyph& glyph : font->Glyphs)
      all[{glyph.U0, glyph.V0}] = {font->FontSize, glyph.Y1 - glyph.Y0};
  return all;
}

std::string smallest_around(const std::vector<TestProbe>& probes, ImVec2 at) {
  const TestProbe* found = nullptr;
  const auto area = [](const TestProbe& p) {
    return (p.greatest.x - p.least.x) * (p.greatest.y - p.least.y);
  };
  for (const TestProbe& probe : probes)
    if (at.x >= probe.least.x && at.x <= probe.greatest.x && at.y >= probe.least.y &&
        at.y <= probe.greatest.y && (found == nullptr || area(probe) < area(*found)))
      found = &probe;
  return found != nullptr ? found->name : "";
}

// Returns false if it is not visible at all.
bool look_below(const Picture& whole, const Picture& without, const Quad& quad, Letter& letter) {
  const int left = std::max({0, static_cast<int>(letter.least.x), static_cast<int>(quad.clip.x)}),
            right = std::min({whole.width, static_cast<int>(std::ceil(letter.greatest.x)),
                              static_cast<int>(quad.clip.z)}),
            top = std::max({0, static_cast<int>(letter.least.y), static_cast<int>(quad.clip.y)}),
            bottom = std::min({whole.height, static_cast<int>(std::ceil(letter.greatest.y)),
                               static_cast<int>(quad.clip.w)});
  std::map<Color, int> grounds;
  bool seen = false;
  for (int y = top; y < bottom; ++y)
    for (int x = left; x < right; ++x) {
      const Color ground = pixel(without, x, y);
      seen = seen || pixel(whole, x, y) != ground;
      ++grounds[ground];
    }
  if (!seen) return false;
  letter.ground =
      std::max_element(grounds.begin(), grounds.end(), [](const auto& a, const auto& b) {
        return a.second < b.second;
      })->first;
  return true;
}

}  // namespace

std::vector<Letter> letters_of(const HeadlessUi& stage) {
  const Picture whole = stage.picture();
  const std::vector<Quad> quads = quads_of(*ImGui::GetDrawData());
  std::vector<Color> inks;
  for (const Quad& quad : quads) {
    inks.push_back(quad.corners[0].col);
    for (int i = 0; i < 4; ++i) quad.corners[i].col &= 0x00ffffffu;
  }
  const Picture without = stage.picture();
  const auto known = heights();
  std::vector<Letter> letters;
  for (std::size_t i = 0; i < quads.size(); ++i) {
    ImDrawVert* const corners = quads[i].corners;
    for (int k = 0; k < 4; ++k) corners[k].col = inks[i];
    Letter letter;
    letter.least = corners[0].pos;
    letter.greatest = corners[2].pos;
    if (!look_below(whole, without, quads[i], letter)) continue;
    letter.ink = over(inks[i], letter.ground);
    if (const auto of = known.find({corners[0].uv.x, corners[0].uv.y});
        of != known.end() && of->second.second > 0)
      letter.size = of->second.first * (letter.greatest.y - letter.least.y) / of->second.second;
    letter.part_of = smallest_around(stage.probes(), {(letter.least.x + letter.greatest.x) / 2,
                                                      (letter.least.y + letter.greatest.y) / 2});
    letters.push_back(std::move(letter));
  }
  return letters;
}

}  // namespace window
