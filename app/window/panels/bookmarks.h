// Bookmarked moments and their notes. They are stored in the run file, so anyone who gets the file
// sees them, and the author can choose where the run opens.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"

namespace window {

struct BookmarksPanel {
  void draw(const RunView& view, ActionQueue& actions);

 private:
  void draw_bookmark(const RunView& view, std::size_t which, ActionQueue& actions);
  void sync_with_run(const RunView& view);

  std::shared_ptr<const record::Bookmarks> bookmarks_;  // As saved.
  std::vector<std::string> notes_;                      // As being edited.
};

// A bookmark's short label: its note, or its time.
std::string bookmark_text(const record::Bookmark& bookmark);
// Draws the flag with its pole at `at.x`.
void paint_bookmark_flag(ImDrawList& list, ImVec2 at, bool opens);

}  // namespace window
