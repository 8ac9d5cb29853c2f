// Moves the keyboard focus, with every version of Dear ImGui that Debian has.
#pragma once
#include "imgui.h"
#include "imgui_internal.h"

namespace window {

// The next text field takes the keyboard.
inline void focus_next_field() {
  ImGui::SetKeyboardFocusHere();
#if IMGUI_VERSION_NUM >= 19010
  // Version 1.90.1 looks for the field only in the window that had the focus before.
  GImGui->NavFocusScopeId = GImGui->CurrentFocusScopeId;
#endif
}

}  // namespace window
