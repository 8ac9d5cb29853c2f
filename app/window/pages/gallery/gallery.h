// The Labs page: a sidebar of subjects, a search field, and the section that the user has chosen.
// What it offers is data: see labs/guide/syllabus.h.
#pragma once
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "app/window/pages/gallery/cards.h"
#include "app/window/pages/gallery/lab_search.h"
#include "app/window/pages/gallery/review.h"
#include "app/window/pages/gallery/tiles.h"
#include "labs/guide/syllabus.h"

namespace window {

class ReferenceView;

// What is left from earlier work.
struct StartupNotices {
  // The run to continue; null if none, or if a run is already open.
  const library::LastView* last = nullptr;
  std::string report;   // A crash report; empty if none or dismissed.
  std::string draft{};  // The title of the canvas's latest draft, if any.
};

// How far the build is of what a lab needs.
struct LabBuildStatus {
  std::string text;  // `Building, 40 %`
  double part = 0;
  bool failed = false;
};

class Gallery {
 public:
  Gallery();
  void draw(const std::vector<guide::Lab>& labs, const ProgressByLab& progress,
            const std::vector<library::RunEntry>& runs, ActionQueue& actions,
            const StartupNotices& offers = {});
  void show_reference(const std::string& page);
  bool busy() const;  // A reference page is being measured.

  std::map<std::string, LabBuildStatus> builds;  // For each lab that is not ready.

 private:
  struct Section {
    enum class Kind : std::uint8_t { start, subject, path, challenges, review, reference } kind{};
    std::size_t index = 0;  // Of the subject or path.
    bool operator==(const Section&) const = default;
  };
  // What one frame is drawn from.
  struct Frame {
    const std::vector<guide::Lab>& labs;
    const ProgressByLab& progress;
    const StartupNotices& offers;
    ActionQueue& actions;
    LabCards cards;
    const library::RunEntry* interrupted;  // Null if no run was.

    bool last_run_was_interrupted() const {
      return interrupted != nullptr && offers.last != nullptr &&
             offers.last->run == interrupted->path;
    }
  };

  void go_to(Section section);
  void add_own_subjects(const std::vector<guide::Lab>& labs);
  void draw_search_box();
  void draw_search_results(const Frame& frame);
  void draw_section(const Frame& frame);
  void draw_challenges(const Frame& frame) const;
  // sidebar.cc
  void draw_sidebar(const Frame& frame);
  void draw_subject_links(const Frame& frame, bool practice);
  void draw_link(const std::string& title, Section section, std::size_t done, std::size_t total);
  // start.cc
  void draw_entries(const Frame& frame) const;
  void draw_paths(const Frame& frame);
  void draw_continue(const Frame& frame);
  // notices.cc
  static void draw_startup_notices(const Frame& frame);
  void draw_undo_delete(ActionQueue& actions);
  void delete_lab(const guide::Lab& lab, ActionQueue& actions);
  // lab_grid.cc
  void draw_labs(const LabCards& cards, ActionQueue& actions);
  void draw_card(const LabCard& card, const Tile& tile, ActionQueue& actions);
  void handle_arrow_keys(const LabCards& cards, std::size_t columns, ActionQueue& actions);

  guide::Syllabus syllabus_;
  Section section_;
  std::string search_;  // Its results cover the section.
  LabSearch index_;
  MistakeReview review_;
  std::shared_ptr<ReferenceView> reference_;  // Null: the section lists the pages.
  struct DeletedLab {
    std::string path, title;
    double at = 0;
  };
  std::optional<DeletedLab> deleted_;  // While its undo is offered.
  std::size_t focused_ = 0;            // The card that Enter opens.
  bool keys_used_ = false;             // Focus is shown only after keyboard use.
  bool scroll_to_focus_ = false, scroll_to_top_ = false;
};

}  // namespace window
