// The start page: all labs by family with their progress, and recent runs.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "app/library/library.h"
#include "app/library/progress.h"
#include "app/window/pages/gallery/emblem.h"
#include "app/window/pages/gallery/lab_search.h"
#include "app/window/shell/view.h"
#include "app/window/widgets/ui_context.h"

namespace window {

// A lab as the gallery shows it.
struct LabCard {
  std::string name, title, summary, family;
  std::string note;  // `9 min · beginner`
  std::size_t steps = 0, done = 0, hints = 0;
  bool begun = false, finished = false;
  bool own = false;    // The user's own lab: its name is its path, and it can be deleted.
  bool first = false;  // Suggested to newcomers who have not started any lab.
  std::vector<EmblemShape> emblem;
};
std::string duration_and_level_text(const guide::Lab& lab);
// Grouped by family.
std::vector<LabCard> lab_cards(const std::vector<guide::Lab>& labs,
                               const std::map<std::string, library::LabProgress>& progress);
// Those with these names, in that order.
std::vector<LabCard> found_cards(const std::vector<LabCard>& cards,
                                 const std::vector<std::string>& names);
// Each card's row in its family's grid. Moving up or down keeps the column if possible.
struct CardGrid {
  std::size_t columns = 1;
  std::vector<std::size_t> families;  // The family of each card.
  std::size_t neighbor_index(std::size_t from, int right, int down) const;
};

// Notices about the previous session, shown above the labs.
struct StartupNotices {
  // The run to continue; null if none, or if a run is already open.
  const library::LastView* last = nullptr;
  std::string report;  // A crash report; empty if none or dismissed.
};

// How far the build is of what a lab needs.
struct LabBuildStatus {
  std::string text;  // `Building, 40 %`
  double part = 0;
  bool failed = false;
};

struct Gallery {
  std::map<std::string, LabBuildStatus> builds;  // For each lab that is not ready.

  void draw(const std::vector<guide::Lab>& labs,
            const std::map<std::string, library::LabProgress>& progress,
            const std::vector<library::RunEntry>& runs, ActionQueue& actions,
            const StartupNotices& offers = {});

 private:
  void draw_header(ActionQueue& actions);
  void draw_review_question(const std::vector<guide::Lab>& labs,
                            const std::map<std::string, library::LabProgress>& progress,
                            ActionQueue& actions);
  void draw_undo_delete(ActionQueue& actions);
  void delete_lab(const LabCard& card, ActionQueue& actions);
  void draw_labs(const std::vector<LabCard>& cards, ActionQueue& actions);
  void draw_card(const LabCard& card, std::size_t index, ImVec2 at, ImVec2 size,
                 ActionQueue& actions);
  void draw_recent_runs(const std::vector<library::RunEntry>& runs, ActionQueue& actions);
  void handle_arrow_keys(const std::vector<LabCard>& cards, const CardGrid& grid,
                         ActionQueue& actions);

  std::string search_;
  LabSearch index_;
  std::size_t view_ = 0;  // Cards, or the map.
  // The prediction under review, the current choice, and whether it was dismissed for this session.
  std::optional<library::DueReview> review_;
  std::optional<std::size_t> picked_;
  bool answered_ = false, put_away_ = false;
  LabCard deleted_;            // The last deleted lab, which can be restored
  double deleted_at_ = 0;      // for a while.
  std::size_t focused_ = 0;    // The card that Enter opens.
  bool keys_used_ = false;     // Focus is shown only after keyboard use.
  bool scroll_to_it_ = false;  // Scroll the focused card into view in this frame.
};

}  // namespace window
