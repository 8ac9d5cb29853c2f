#include "app/window/widgets/ui_context.h"

#include <utility>

#include "imgui_freetype.h"
#include "labs/output/charts/icons.h"

// The fonts are embedded in the program: see fonts.S.
extern "C" {
extern const char faultline_inter_begin[], faultline_inter_end[];
extern const char faultline_inter_strong_begin[], faultline_inter_strong_end[];
extern const char faultline_mono_begin[], faultline_mono_end[];
extern const char faultline_icons_begin[], faultline_icons_end[];
}

namespace window {
namespace {

const UiContext* present = nullptr;

// Latin, Greek for units, punctuation, arrows, and the few symbols that the window uses.
constexpr ImWchar kGlyphs[] = {0x20,   0x7e,   0xa0,   0x17f,  0x394,  0x394,  0x3bb,
                               0x3bc,  0x2010, 0x2027, 0x2030, 0x203a, 0x2190, 0x2195,
                               0x21bb, 0x21bb, 0x2212, 0x2212, 0x2248, 0x2248, 0x2260,
                               0x2265, 0x25b2, 0x25cf, 0x2713, 0x2717, 0};

// A range for each icon, after one for the space, which ImGui draws in place of a missing glyph.
constexpr auto kIconGlyphs = [] {
  std::array<ImWchar, 2 * charts::icons::kAll.size() + 3> ranges{' ', ' '};
  for (std::size_t i = 0; i < 2 * charts::icons::kAll.size(); ++i)
    ranges[i + 2] = static_cast<ImWchar>(charts::icons::kAll[i / 2]);
  return ranges;
}();

ImFont* add_font(ImFontAtlas& atlas, const char* begin, const char* end, float size, float scale,
                 const ImWchar* glyphs = kGlyphs) {
  ImFontConfig config;
  config.FontDataOwnedByAtlas = false;
  config.OversampleH = config.OversampleV = 1;
  config.PixelSnapH = true;
  config.GlyphRanges = glyphs;
  // The atlas takes a non-const pointer, but is told not to free it.
  return atlas.AddFontFromMemoryTTF(const_cast<char*>(begin), static_cast<int>(end - begin),
                                    size * scale, &config);
}

// ImGui sizes fonts by line height rather than by em. These are the fonts' line heights in ems.
constexpr float kInterLine = 1.21f, kMonoLine = 1.32f;

ImVec4 to_imvec4(Color c) { return ImGui::ColorConvertU32ToFloat4(c); }

}  // namespace

const UiContext& ui() { return *present; }
void set_ui_context(const UiContext& now) { present = &now; }

Fonts build_fonts(ImFontAtlas& atlas, float scale) {
  atlas.Clear();
  atlas.FontBuilderIO = ImGuiFreeType::GetBuilderForFreeType();
  atlas.FontBuilderFlags = ImGuiFreeTypeBuilderFlags_LightHinting;
  atlas.TexDesiredWidth = scale > 1.4f ? 2048 : 1024;
  atlas.Flags |= ImFontAtlasFlags_NoMouseCursors;
  Fonts fonts;
  // Sizes are in ems; 12 is the smallest that is easy to read, even for numbers.
  const auto inter = [&](float em) {
    return add_font(atlas, faultline_inter_begin, faultline_inter_end, em * kInterLine, scale);
  };
  const auto strong = [&](float em) {
    return add_font(atlas, faultline_inter_strong_begin, faultline_inter_strong_end,
                    em * kInterLine, scale);
  };
  fonts.body = inter(13);
  fonts.small = inter(12);
  fonts.strong = strong(13);
  fonts.title = strong(18);
  fonts.mono = fonts.small_mono =
      add_font(atlas, faultline_mono_begin, faultline_mono_end, 12 * kMonoLine, scale);
  fonts.icons =
      add_font(atlas, faultline_icons_begin, faultline_icons_end, 15, scale, kIconGlyphs.data());
  atlas.Build();
  return fonts;
}

void set_style(const Theme& t, float scale) {
  ImGuiStyle style;
  style.WindowPadding = {16, 14};
  style.FramePadding = {10, 6};
  style.ItemSpacing = {10, 8};
  style.CellPadding = {8, 4};
  style.ItemInnerSpacing = {8, 6};
  style.IndentSpacing = 16;
  style.ScrollbarSize = 10;
  style.GrabMinSize = 12;
  style.WindowRounding = 8;
  style.ChildRounding = 0;
  style.FrameRounding = 5;
  style.PopupRounding = 8;
  style.ScrollbarRounding = 5;
  style.GrabRounding = 6;
  style.TabRounding = 5;
  style.WindowBorderSize = 1;
  style.ChildBorderSize = 0;
  style.PopupBorderSize = 1;
  style.FrameBorderSize = 0;
  style.WindowTitleAlign = {0, 0.5f};
  style.AntiAliasedLinesUseTex = false;  // The software rasterizer only draws plain triangles.
  style.ScaleAllSizes(scale);
  style.WindowBorderSize = style.PopupBorderSize = 1;
  const std::pair<int, Color> colors[] = {{ImGuiCol_Text, t.text},
                                          {ImGuiCol_TextDisabled, t.faint},
                                          {ImGuiCol_WindowBg, t.ground},
                                          {ImGuiCol_ChildBg, 0},
                                          {ImGuiCol_PopupBg, t.ground},
                                          {ImGuiCol_Border, t.line},
                                          {ImGuiCol_BorderShadow, 0},
                                          {ImGuiCol_FrameBg, t.raised},
                                          {ImGuiCol_FrameBgHovered, t.hovered},
                                          {ImGuiCol_FrameBgActive, t.pressed},
                                          {ImGuiCol_TitleBg, t.ground},
                                          {ImGuiCol_TitleBgActive, t.ground},
                                          {ImGuiCol_ScrollbarBg, 0},
                                          {ImGuiCol_ScrollbarGrab, t.raised},
                                          {ImGuiCol_ScrollbarGrabHovered, t.hovered},
                                          {ImGuiCol_ScrollbarGrabActive, t.pressed},
                                          {ImGuiCol_CheckMark, t.accent},
                                          {ImGuiCol_SliderGrab, t.text},
                                          {ImGuiCol_SliderGrabActive, t.accent},
                                          {ImGuiCol_Button, t.raised},
                                          {ImGuiCol_ButtonHovered, t.hovered},
                                          {ImGuiCol_ButtonActive, t.pressed},
                                          {ImGuiCol_Header, t.raised},
                                          {ImGuiCol_HeaderHovered, t.hovered},
                                          {ImGuiCol_HeaderActive, t.pressed},
                                          {ImGuiCol_Separator, t.line},
                                          {ImGuiCol_SeparatorHovered, t.accent},
                                          {ImGuiCol_SeparatorActive, t.accent},
                                          {ImGuiCol_Tab, 0},
                                          {ImGuiCol_TableHeaderBg, t.ground},
                                          {ImGuiCol_TableBorderStrong, t.line},
                                          {ImGuiCol_TableBorderLight, t.line},
                                          {ImGuiCol_TableRowBg, 0},
                                          {ImGuiCol_TableRowBgAlt, 0},
                                          {ImGuiCol_TextSelectedBg, faded(t.accent, 0.35f)},
                                          {ImGuiCol_NavHighlight, t.accent},
                                          {ImGuiCol_ModalWindowDimBg, rgb(0x000000) & 0x80ffffffu}};
  for (const auto& [slot, color] : colors) style.Colors[slot] = to_imvec4(color);
  ImGui::GetStyle() = style;
}

void add_test_probe(std::string name, ImVec2 least, ImVec2 greatest, bool clipped) {
  if (present->probes != nullptr)
    present->probes->push_back({std::move(name), least, greatest, clipped});
}

}  // namespace window
