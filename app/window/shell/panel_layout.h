// The parts of the workbench that a person arranges: borders to drag, and panels to hide or enlarge.
// All of it is kept in the preferences.
#pragma once
#include <vector>

#include "app/library/library.h"
#include "app/window/widgets/ui_context.h"

namespace window {

enum class Edge : std::uint8_t { left, right, bottom };

struct Region {
  ImVec2 at, size;
  // Returns a strip along that edge, and keeps the rest.
  Region cut(Edge edge, float length);
};

// Begins a child window with its own background. Returns false if it is not visible.
bool begin_region(const char* id, ImVec2 at, ImVec2 size, Color ground, ImVec2 padding,
                  bool scrolls = false);

// The draggable borders of one frame.
class Borders {
 public:
  struct Split {
    const char* name;
    Edge edge;
    float* share;  // The strip's part of `whole`. Dragging changes it.
    float whole;
    float min_strip, min_rest;  // At scale 1.
  };
  // As Region::cut(), with a border between the two.
  Region split(Region& region, const Split& how);
  // Call it after the panels, so that the borders get the mouse first.
  void draw();

 private:
  struct Border {
    Split split;
    Region strip;
    float shortest, longest;
  };
  static void draw_border(const Border& border);
  std::vector<Border> borders_;
};

enum class Panel : std::uint8_t { guide, stage, plots, inspector, tabs };
bool is_shown(const library::Preferences& preferences, Panel panel);
bool is_enlarged(const library::Preferences& preferences, Panel panel);
void reveal_panel(library::Preferences& preferences, Panel panel);
// The Panels button and its menu, after Restore while a panel is enlarged.
void draw_panels_menu(library::Preferences& preferences);

}  // namespace window
