// Mouse and keyboard events, in order, at most one change of a key or button per frame. ImGui 1.86
// reads states, not events: a key that goes down and up between two frames would be lost, and a
// click would land where the mouse is by that time. This queue defers whatever does not fit into
// one frame to the next. Tests feed the same queue.
#pragma once
#include <array>
#include <deque>

#include "app/window/shell/keys.h"

namespace window {

class InputQueue {
 public:
  void move(float x, float y) { events_.push_back({Event::Kind::move, 0, false, x, y}); }
  void button(int which, bool down) { events_.push_back({Event::Kind::button, which, down, 0, 0}); }
  void wheel(float x, float y) { events_.push_back({Event::Kind::wheel, 0, false, x, y}); }
  void key(int which, bool down) { events_.push_back({Event::Kind::key, which, down, 0, 0}); }
  void push_character(unsigned int code) {
    events_.push_back({Event::Kind::character, static_cast<int>(code), false, 0, 0});
  }
  void mouse_exited() { events_.push_back({Event::Kind::leave, 0, false, 0, 0}); }
  // Releases all keys and buttons; for focus loss.
  void release_all() { events_.push_back({Event::Kind::release, 0, false, 0, 0}); }

  bool has_pending() const { return !events_.empty(); }
  // Feeds one frame's worth of events to the current ImGui context.
  void feed_imgui();

 private:
  struct Event {
    enum class Kind : unsigned char { move, button, wheel, key, character, leave, release } what;
    int which;
    bool down;
    float x, y;
  };
  void update_key(int key, bool down);

  std::deque<Event> events_;
  std::array<bool, kKeyCount> down_{};
};

}  // namespace window
