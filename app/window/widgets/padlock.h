// The mark of an encrypted link, on the canvas and on the stage.
#pragma once
#include "app/window/widgets/ui_context.h"

namespace window {

inline constexpr float kPadlockRadius = 9;

inline void paint_padlock(ImDrawList& list, ImVec2 center, const std::string& name) {
  const auto at = [&](float x, float y) { return ImVec2{center.x + px(x), center.y + px(y)}; };
  list.AddCircleFilled(center, px(kPadlockRadius), theme().sunken);
  list.AddRect(at(-3, -6), at(3, 3), theme().good, px(3), 0, px(1.3f));
  list.AddRectFilled(at(-4.5f, -1.5f), at(4.5f, 5), theme().good, px(1.5f));
  add_test_probe("padlock:" + name, at(-5, -6), at(5, 5));
}

// Of the dashes from an authority to the groups that it covers.
inline Color coverage_color() { return faded(theme().good, 0.4f); }

}  // namespace window
