// The canvas's left panel: templates, and all mechanisms grouped by purpose. Click an item to add
// it, or drag it into place.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/window/pages/canvas/draft.h"
#include "app/window/widgets/ui_context.h"
#include "labs/engine/catalog/templates.h"

namespace window {

// The kinds that a name, a product or a feature stands for, the best match first.
std::vector<const world::Kind*> find_kinds(std::string_view search);

class MechanismShelf {
 public:
  struct PickedItem {
    const world::Kind* kind = nullptr;         // A mechanism,
    const catalog::Template* start = nullptr;  // Or a template; neither: an empty canvas.
    std::optional<ImVec2> at{};                // The drop position; empty for a click.
    const Draft* draft = nullptr;              // Instead of a template.
  };
  // Draws in the current region. `open`: the id of the draft on the canvas. `note`: shown above the
  // mechanisms.
  std::optional<PickedItem> draw(const std::vector<Draft>& drafts, const std::string& open,
                                 std::string_view note = {});

 private:
  std::optional<PickedItem> draw_item(const std::string& title, std::string_view help,
                                      const PickedItem& item);

  std::string search_;
  bool dragged_ = false, templates_shown_ = false, drafts_shown_ = false, others_shown_ = false;
};

}  // namespace window
