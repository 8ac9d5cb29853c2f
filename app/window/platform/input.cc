#include "app/window/platform/input.h"

#include <algorithm>
#include <cfloat>
#include <iterator>

namespace window {

void Input::set(int key, bool down) {
  if (key < 0 || key >= kKeyCount || down_[key] == down) return;
  down_[key] = down;
  set_key(key, down);
  set_modifiers(down_[kCtrl] || down_[kRightCtrl], down_[kShift] || down_[kRightShift], down_[kAlt] || down_[kRightAlt],
                down_[kSuper] || down_[kRightSuper]);
}

void Input::feed() {
  ImGuiIO& io = ImGui::GetIO();
  io.MouseWheel = io.MouseWheelH = 0;
  bool pressed_something = false, moved = false, edited = false;
  while (!events_.empty()) {
    const Event e = events_.front();
    // After a button or key change, defer the next change and the next move to a later frame.
    const bool changes = e.what == Event::What::button || e.what == Event::What::key || e.what == Event::What::release;
    if (changes && pressed_something) return;
    if (e.what == Event::What::move && pressed_something) return;
    // A character is delivered with its own key, but after any edit made by another key or a click.
    if (e.what == Event::What::character && edited) return;
    // If the mouse has just moved, defer the press: ImGui must see the new position first, or nothing would be hovered.
    if (e.what == Event::What::button && moved) return;
    events_.pop_front();
    switch (e.what) {
      case Event::What::move:
        io.MousePos = {e.x, e.y}, moved = true;
        break;
      case Event::What::leave:
        io.MousePos = {-FLT_MAX, -FLT_MAX};
        break;
      case Event::What::wheel:
        io.MouseWheelH += e.x, io.MouseWheel += e.y;
        break;
      case Event::What::character:
        io.AddInputCharacter(static_cast<unsigned int>(e.which));
        break;
      case Event::What::button:
        if (e.which >= 0 && e.which < IM_ARRAYSIZE(io.MouseDown)) io.MouseDown[e.which] = e.down;
        break;
      case Event::What::key:
        set(e.which, e.down);
        break;
      case Event::What::release:
        std::fill(std::begin(io.MouseDown), std::end(io.MouseDown), false);
        for (int key = 0; key < kKeyCount; ++key) set(key, false);
        break;
    }
    pressed_something = pressed_something || changes;
    edited = edited || (changes && !(e.what == Event::What::key && e.which < kEscape));
  }
}

}  // namespace window
