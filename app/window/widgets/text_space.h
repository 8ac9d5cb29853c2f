// Keeps text from covering other text in a picture whose parts are placed independently. While a
// TextSpace exists, it notes where draw_text() writes. Captions, which the picture can do without,
// wait until its end and are left out if their place has been taken.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "app/window/widgets/ui_context.h"

namespace window {

class TextSpace {
 public:
  explicit TextSpace(ImDrawList& list);
  ~TextSpace();
  TextSpace(const TextSpace&) = delete;
  TextSpace& operator=(const TextSpace&) = delete;

  // These use the innermost TextSpace. Without one, every place is free.
  static void take(ImVec2 least, ImVec2 greatest);
  static bool is_free(ImVec2 least, ImVec2 greatest);
  // The arguments are those of draw_text().
  static void caption(ImDrawList& list, ImVec2 at, std::string_view text, Color color, ImFont* font,
                      float align = 0);

 private:
  struct Caption {
    ImVec2 at;
    std::string text;
    Color color;
    ImFont* font;
  };
  ImDrawList& list_;
  TextSpace* outer_;
  std::vector<std::pair<ImVec2, ImVec2>> taken_;
  std::vector<Caption> captions_;
};

}  // namespace window
