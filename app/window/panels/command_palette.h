// The Ctrl+K palette: fuzzy search over labs, runs, actions, commands, nodes, metrics, settings and
// times.
#pragma once
#include <deque>
#include <string>
#include <vector>

#include "app/library/library.h"
#include "app/window/shell/action_list.h"
#include "imgui.h"

namespace window {

// A search result. If `fill` is set, choosing it only completes the input.
struct PaletteEntry {
  std::string title, detail, keys;
  UiAction action;
  std::string fill;
  int score = 0;
};

// Scores a fuzzy match of `typed` in `words`, favoring adjacent characters, word starts and early
// matches. 0: no match.
int fuzzy_match_score(std::string_view typed, std::string_view text);

// Results, best first. `runs`: the library's runs. `recent`: recently chosen titles, listed first
// when the input is empty.
std::vector<PaletteEntry> find(const std::string& typed, const RunView* view,
                               const std::vector<guide::Lab>& labs,
                               const std::vector<library::RunEntry>& runs,
                               const std::vector<ActionEntry>& menu_actions,
                               const std::deque<std::string>& recent);

class CommandPalette {
 public:
  void open(const std::string& typed = {});
  bool is_open() const { return open_; }
  void draw(const RunView* view, const std::vector<guide::Lab>& labs,
            const std::vector<library::RunEntry>& runs,
            const std::vector<ActionEntry>& menu_actions, ActionQueue& actions);

 private:
  void activate_entry(const PaletteEntry& found, ActionQueue& actions);
  void draw_list(ImVec2 at, ImVec2 size, ActionQueue& actions);

  bool open_ = false, just_opened_ = false;
  std::string typed_, searched_;
  std::vector<PaletteEntry> found_;
  std::size_t picked_ = 0;
  std::deque<std::string> recent_;
};

}  // namespace window
