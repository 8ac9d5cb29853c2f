// The canvas's drawing area: a box for each group, and a line from each caller to its callee.
//
// Dragging a box moves it, dragging the background pans, and the wheel zooms.
// Dragging from a box's port draws a line; dropping it on empty space offers groups to connect.
// A click selects, and a right click opens a menu.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "app/window/pages/canvas/troubles.h"
#include "app/window/widgets/look.h"

namespace window {

class Diagram {
 public:
  struct Chosen {
    std::size_t box = kNoGroup;
    std::size_t to = kNoGroup;  // Selects the line from `box` to this group.
    friend bool operator==(const Chosen&, const Chosen&) = default;
  };
  struct Fact {  // A short summary shown in a group's box.
    std::string words;
    Colour ink = 0;
  };

  // Fills the current region, allowing for the height that is covered at the bottom.
  void draw(Draft& draft, const std::vector<Trouble>& troubles, const std::vector<Fact>& facts, float covered);
  void fit() { fits_ = true; }
  // Call when switching to another draft.
  void forget() { chosen = {}, gesture_ = {}, fits_ = true, touched_ = false; }
  bool remove_chosen(Draft& draft);
  bool holds(ImVec2 on_screen) const;
  Spot spot_at(ImVec2 on_screen) const;
  Spot middle() const { return spot_at({(least_.x + greatest_.x) / 2, (least_.y + greatest_.y) / 2}); }
  ImVec2 place_of(Spot spot) const;                    // In screen coordinates.
  float unit() const { return look().scale * zoom_; }  // Pixels per sheet unit.

  Chosen chosen;

 private:
  struct Under {
    enum class What : unsigned char { ground, box, out, in, line } what = What::ground;
    std::size_t box = kNoGroup, to = kNoGroup;
  };
  struct Gesture {
    int button = -1;  // -1: none is held.
    Under on;
    ImVec2 pressed{};
    Spot grabbed;  // The box's original position.
    bool moved = false;
  };

  void fit_now(const Draft& draft, float covered);
  void keep_sane(const Draft& draft);

  // Mouse input (diagram_input.cc).
  void handle(Draft& draft);
  Under find(const Draft& draft, ImVec2 mouse) const;
  void press(const Draft& draft, ImVec2 mouse);
  void drag(Draft& draft, ImVec2 mouse);
  void release(Draft& draft, ImVec2 mouse);
  void zoom_at(ImVec2 mouse, float factor);
  bool pulls() const;  // A line is being dragged.
  void draw_menu(Draft& draft);
  void draw_offers(Draft& draft);

  // Painting (diagram_paint.cc).
  void paint_ground(ImDrawList& list) const;
  void paint_lines(ImDrawList& list, const Draft& draft, const std::vector<Trouble>& troubles) const;
  void paint_box(ImDrawList& list, const Draft& draft, std::size_t which, bool trouble, const Fact& fact) const;
  void paint_pulled(ImDrawList& list, const Draft& draft) const;
  void write(ImDrawList& list, ImVec2 at, std::string_view words, Colour ink, ImFont* font, float room, float align = 0) const;
  ImVec2 port(const Draft& draft, std::size_t which, bool out) const;

  ImVec2 least_{}, greatest_{};  // The region's bounds.
  ImVec2 shift_{};               // The sheet's origin within the region.
  float zoom_ = 1;
  bool fits_ = true, touched_ = false;
  Under under_;
  Gesture gesture_;
  struct {  // A line dropped on empty space.
    std::size_t box = kNoGroup;
    bool out = true;
    Spot spot;
  } open_end_;
};

// Points along the line between two ports.
std::vector<ImVec2> curve(ImVec2 from, ImVec2 to, float unit);

}  // namespace window
