// Key handling that works with any supported Dear ImGui version. 1.86 (Debian 12) uses the
// backend's key codes; 1.87 and later (Debian 13 has 1.90) accept only ImGuiKey. Only this file
// deals with the difference.
#pragma once
#include <array>
#include <cstddef>

#include "imgui.h"

namespace window {

// The values are GLFW's. A key is named after the character printed on it, whatever the layout.
enum Key : int {
  kSpace = 32,
  kApostrophe = 39,
  kComma = 44,
  kMinus = 45,
  kPeriod = 46,
  kSlash = 47,
  k0 = 48,
  k1,
  k2,
  k3,
  k4,
  k5,
  k6,
  k7,
  k8,
  k9,
  kEqual = 61,
  kA = 65,
  kB,
  kC,
  kD,
  kE,
  kF,
  kG,
  kH,
  kI,
  kJ,
  kK,
  kL,
  kM,
  kN,
  kO,
  kP,
  kQ,
  kR,
  kS,
  kT,
  kU,
  kV,
  kW,
  kX,
  kY,
  kZ,
  kEscape = 256,
  kEnter,
  kTab,
  kBackspace,
  kInsert,
  kDelete,
  kRight,
  kLeft,
  kDown,
  kUp,
  kPageUp,
  kPageDown,
  kHome,
  kEnd,
  kF1 = 290,
  kF2,
  kF3,
  kF4,
  kF5,
  kF6,
  kF7,
  kF8,
  kF9,
  kF10,
  kF11,
  kF12,
  kKeypadEnter = 335,
  kShift = 340,
  kCtrl,
  kAlt,
  kSuper,
  kRightShift,
  kRightCtrl,
  kRightAlt,
  kRightSuper,
};
constexpr int kKeyCount = kRightSuper + 1;

struct KeyMapping {
  Key key;
  ImGuiKey imgui;
};
// The keys that Dear ImGui itself needs, for example to move a text cursor.
inline constexpr std::array kEditingKeys{
    KeyMapping{kTab, ImGuiKey_Tab},           KeyMapping{kLeft, ImGuiKey_LeftArrow},
    KeyMapping{kRight, ImGuiKey_RightArrow},  KeyMapping{kUp, ImGuiKey_UpArrow},
    KeyMapping{kDown, ImGuiKey_DownArrow},    KeyMapping{kPageUp, ImGuiKey_PageUp},
    KeyMapping{kPageDown, ImGuiKey_PageDown}, KeyMapping{kHome, ImGuiKey_Home},
    KeyMapping{kEnd, ImGuiKey_End},           KeyMapping{kInsert, ImGuiKey_Insert},
    KeyMapping{kDelete, ImGuiKey_Delete},     KeyMapping{kBackspace, ImGuiKey_Backspace},
    KeyMapping{kSpace, ImGuiKey_Space},       KeyMapping{kEnter, ImGuiKey_Enter},
    KeyMapping{kEscape, ImGuiKey_Escape}};

#if IMGUI_VERSION_NUM < 18700

constexpr int imgui_key(int key) { return key; }

// Call once per ImGui context.
inline void set_up_keys() {
  int* const map = ImGui::GetIO().KeyMap;
  for (const auto& [key, imgui] : kEditingKeys) map[imgui] = key;
  map[ImGuiKey_KeyPadEnter] = kKeypadEnter;
  constexpr KeyMapping kShortcuts[] = {{kA, ImGuiKey_A}, {kC, ImGuiKey_C}, {kV, ImGuiKey_V},
                                       {kX, ImGuiKey_X}, {kY, ImGuiKey_Y}, {kZ, ImGuiKey_Z}};
  for (const auto& [key, imgui] : kShortcuts) map[imgui] = key;
}

inline void set_key(int key, bool down) { ImGui::GetIO().KeysDown[key] = down; }

inline void set_modifiers(bool ctrl, bool shift, bool alt, bool super) {
  ImGuiIO& io = ImGui::GetIO();
  io.KeyCtrl = ctrl;
  io.KeyShift = shift;
  io.KeyAlt = alt;
  io.KeySuper = super;
}

// How long ImGui's i-th key has been down, in seconds; negative while it is up.
inline float& key_down_duration(std::size_t i) { return ImGui::GetIO().KeysDownDuration[i]; }
inline constexpr std::size_t kHeldCount = IM_ARRAYSIZE(ImGuiIO::KeysDownDuration);

#else

constexpr ImGuiKey imgui_key(int key) {
  const auto counted = [key](ImGuiKey first, int from) {
    return static_cast<ImGuiKey>(first + (key - from));
  };
  if (key >= kA && key <= kZ) return counted(ImGuiKey_A, kA);
  if (key >= k0 && key <= k9) return counted(ImGuiKey_0, k0);
  if (key >= kF1 && key <= kF12) return counted(ImGuiKey_F1, kF1);
  for (const auto& [editing_key, imgui] : kEditingKeys)
    if (editing_key == key) return imgui;
  switch (key) {
    case kApostrophe:
      return ImGuiKey_Apostrophe;
    case kComma:
      return ImGuiKey_Comma;
    case kMinus:
      return ImGuiKey_Minus;
    case kPeriod:
      return ImGuiKey_Period;
    case kSlash:
      return ImGuiKey_Slash;
    case kEqual:
      return ImGuiKey_Equal;
    case kKeypadEnter:
      return ImGuiKey_KeypadEnter;
    case kShift:
      return ImGuiKey_LeftShift;
    case kCtrl:
      return ImGuiKey_LeftCtrl;
    case kAlt:
      return ImGuiKey_LeftAlt;
    case kSuper:
      return ImGuiKey_LeftSuper;
    case kRightShift:
      return ImGuiKey_RightShift;
    case kRightCtrl:
      return ImGuiKey_RightCtrl;
    case kRightAlt:
      return ImGuiKey_RightAlt;
    case kRightSuper:
      return ImGuiKey_RightSuper;
    default:
      return ImGuiKey_None;
  }
}

// `Input` already spreads events over frames, so ImGui must not do it again.
inline void set_up_keys() { ImGui::GetIO().ConfigInputTrickleEventQueue = false; }

inline void set_key(int key, bool down) {
  if (const ImGuiKey mapped = imgui_key(key); mapped != ImGuiKey_None)
    ImGui::GetIO().AddKeyEvent(mapped, down);
}

inline void set_modifiers(bool ctrl, bool shift, bool alt, bool super) {
  ImGuiIO& io = ImGui::GetIO();
  io.AddKeyEvent(ImGuiMod_Ctrl, ctrl);
  io.AddKeyEvent(ImGuiMod_Shift, shift);
  io.AddKeyEvent(ImGuiMod_Alt, alt);
  io.AddKeyEvent(ImGuiMod_Super, super);
}

inline float& key_down_duration(std::size_t i) { return ImGui::GetIO().KeysData[i].DownDuration; }
inline constexpr std::size_t kHeldCount = ImGuiKey_KeysData_SIZE;

#endif

inline bool key_down(int key) {
  const auto mapped = imgui_key(key);
  return mapped != 0 && ImGui::IsKeyDown(mapped);
}
// True in the frame in which the key goes down and, with `repeat`, on each auto-repeat.
inline bool key_pressed(int key, bool repeat = true) {
  const auto mapped = imgui_key(key);
  return mapped != 0 && ImGui::IsKeyPressed(mapped, repeat);
}

}  // namespace window
