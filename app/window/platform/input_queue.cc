#include "app/window/platform/input_queue.h"

#include <algorithm>
#include <cfloat>
#include <iterator>

namespace window {

void InputQueue::update_key(int key, bool down) {
  if (key < 0 || key >= kKeyCount || down_[key] == down) return;
  down_[key] = down;
  set_key(key, down);
  set_modifiers(down_[kCtrl] || down_[kRightCtrl], down_[kShift] || down_[kRightShift],
                down_[kAlt] || down_[kRightAlt], down_[kSuper] || down_[kRightSuper]);
}

void InputQueue::feed_imgui() {
  ImGuiIO& io = ImGui::GetIO();
  io.MouseWheel = io.MouseWheelH = 0;
  bool pressed_something = false, moved = false, edited = false;
  while (!events_.empty()) {
    const Event e = events_.front();
    // After a button or key change, defer the next change and the next move to a later frame.
    const bool changes = e.what == Event::Kind::button || e.what == Event::Kind::key ||
                         e.what == Event::Kind::release;
    if (changes && pressed_something) return;
    if (e.what == Event::Kind::move && pressed_something) return;
    // A character is delivered with its own key, but after any edit made by another key or a click.
    if (e.what == Event::Kind::character && edited) return;
    // If the mouse has just moved, defer the press: ImGui must see the new position first, or
    // nothing would be hovered.
    if (e.what == Event::Kind::button && moved) return;
    events_.pop_front();
    switch (e.what) {
      case Event::Kind::move:
        io.MousePos = {e.x, e.y};
        moved = true;
        break;
      case Event::Kind::leave:
        io.MousePos = {-FLT_MAX, -FLT_MAX};
        break;
      case Event::Kind::wheel:
        io.MouseWheelH += e.x;
        io.MouseWheel += e.y;
        break;
      case Event::Kind::character:
        io.AddInputCharacter(static_cast<unsigned int>(e.which));
        break;
      case Event::Kind::button:
        if (e.which >= 0 && e.which < IM_ARRAYSIZE(io.MouseDown)) io.MouseDown[e.which] = e.down;
        break;
      case Event::Kind::key:
        update_key(e.which, e.down);
        break;
      case Event::Kind::release:
        std::fill(std::begin(io.MouseDown), std::end(io.MouseDown), false);
        for (int key = 0; key < kKeyCount; ++key) update_key(key, false);
        break;
    }
    pressed_something = pressed_something || changes;
    edited = edited || (changes && !(e.what == Event::Kind::key && e.which < kEscape));
  }
}

}  // namespace window
