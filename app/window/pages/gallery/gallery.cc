#include "app/window/pages/gallery/gallery.h"

#include <algorithm>
#include <cmath>
#include <span>
#include <utility>

#include "app/window/pages/gallery/reference_view.h"
#include "app/window/panels/guide/guide.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "labs/engine/catalog/labs.h"
#include "labs/engine/catalog/templates.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr float kSidebarWidth = 220, kMaxSectionWidth = 1320;

void begin_gallery_column(const char* id, float width, ImVec2 padding) {
  ImGui::PushStyleVar(ImGuiStyleVar_WindowPadding, padding);
  ImGui::BeginChild(id, {width, 0}, false, ImGuiWindowFlags_AlwaysUseWindowPadding);
  ImGui::PopStyleVar();
}

void draw_definition(const guide::Term& term) {
  {
    const Card card;
    text(term.name, theme().text, ui().fonts.strong);
    add_test_probe("definition:" + term.name, ImGui::GetItemRectMin(), ImGui::GetItemRectMax());
    draw_markdown(term.text);
  }
  gap(12);
}

void draw_challenge_tiles(const guide::Lab& lab, const library::LabProgress& progress,
                          TileGrid& grid, ActionQueue& actions) {
  for (std::size_t i = 0; i < lab.challenges.size(); ++i) {
    const guide::Challenge& challenge = lab.challenges[i];
    const Tile tile = grid.add("challenge:" + lab.name + ":" + std::to_string(i));
    tile.draw_label(strings::capitalize(challenge.title), lab.title);
    const std::string best = format_best_score(challenge, progress);
    tile.draw_line(55, best.empty() ? "not tried yet" : best,
                   library::has_won(challenge, progress) ? theme().good : theme().faint,
                   ui().fonts.small);
    if (tile.pressed)
      actions.enqueue(OpenLab{.lab = lab.name, .seed = {}, .settings = {}, .challenge = i});
  }
}

// A result of the search that is no lab.
struct SearchHit {
  std::string id, title, note;
  UiAction open;
};

std::vector<SearchHit> pages_and_templates(const std::vector<std::string>& ids) {
  std::vector<SearchHit> hits;
  for (const std::string& id : ids) {
    for (const reference::Page& page : reference::pages())
      if (id == kReferenceResult + page.name)
        hits.push_back({id, page.title, "Reference · " + page.summary, OpenReference{page.name}});
    for (const catalog::Template& item : catalog::templates())
      if (const std::string name(item.name); id == kTemplateResult + name)
        hits.push_back({id, std::string(item.title), "Template · " + std::string(item.help),
                        OpenLab{.lab = name, .seed = {}, .settings = {}}});
  }
  return hits;
}

void draw_search_hits(std::span<const SearchHit> hits, ActionQueue& actions) {
  TileGrid grid(280, 64);
  for (const SearchHit& hit : hits) {
    const Tile tile = grid.add(hit.id);
    tile.draw_label(hit.title, hit.note);
    if (tile.pressed) actions.enqueue(hit.open);
  }
}

}  // namespace

Gallery::Gallery() : syllabus_(guide::parse_syllabus(catalog::syllabus_toml())) {}

void Gallery::draw(const std::vector<guide::Lab>& labs, const ProgressByLab& progress,
                   const std::vector<library::RunEntry>& runs, ActionQueue& actions,
                   const StartupNotices& offers) {
  const auto cut = std::ranges::find(runs, true, &library::RunEntry::cut_off);
  const Frame frame{labs,
                    progress,
                    offers,
                    actions,
                    lab_cards(labs, progress),
                    cut == runs.end() ? nullptr : &*cut};
  add_own_subjects(labs);
  const ImVec2 at = ImGui::GetCursorScreenPos(), size = ImGui::GetContentRegionAvail();
  const float side = std::floor(std::min(px(kSidebarWidth), size.x * 0.3f));
  ImGui::GetWindowDrawList()->AddLine({at.x + side, at.y}, {at.x + side, at.y + size.y},
                                      theme().line);
  begin_gallery_column("sidebar", side, px(12, 16));
  draw_sidebar(frame);
  ImGui::EndChild();
  ImGui::SameLine(0, 0);

  const float margin =
      std::max(std::min(px(34), size.x * 0.03f), (size.x - side - px(kMaxSectionWidth)) / 2);
  begin_gallery_column("section", 0, {std::floor(margin), px(22)});
  if (std::exchange(scroll_to_top_, false)) ImGui::SetScrollY(0);
  draw_search_box();
  draw_undo_delete(actions);
  if (strings::trim(search_).empty()) {
    if (section_.kind == Section::Kind::start) draw_startup_notices(frame);
    draw_section(frame);
  } else {
    draw_search_results(frame);
  }
  ImGui::EndChild();
}

void Gallery::show_reference(const std::string& page) {
  go_to({Section::Kind::reference});
  if (const reference::Page* const found = reference::find_page(page))
    reference_ = std::make_shared<ReferenceView>(*found);
}

bool Gallery::busy() const { return reference_ && search_.empty() && reference_->busy(); }

void Gallery::go_to(Section section) {
  section_ = section;
  search_.clear();
  review_ = {};
  reference_.reset();
  focused_ = 0;
  keys_used_ = false;
  scroll_to_top_ = true;
}

// The user's labs may name any family.
void Gallery::add_own_subjects(const std::vector<guide::Lab>& labs) {
  for (const guide::Lab& lab : labs)
    if (std::ranges::count(syllabus_.subjects, lab.family, &guide::Syllabus::Subject::family) == 0)
      syllabus_.subjects.push_back(
          {.family = lab.family, .title = strings::capitalize(lab.family), .summary = ""});
}

void Gallery::draw_search_box() {
  const ImVec2 at = ImGui::GetCursorScreenPos();
  ImGui::PushStyleVar(ImGuiStyleVar_FramePadding, px(42, 13));
  ImGui::PushStyleVar(ImGuiStyleVar_FrameRounding, px(10));
  if (text_field(
          "search labs", search_,
          "Search by subject, product or question: \u201chow does Kafka lose messages?\u201d"))
    focused_ = 0;
  ImGui::PopStyleVar(2);
  draw_icon(*ImGui::GetWindowDrawList(), Icon::search, {at.x + px(23), at.y + px(21)}, px(15),
            theme().muted);
  gap(12);
}

void Gallery::draw_search_results(const Frame& frame) {
  if (const guide::Term* const term = guide::find_term(catalog::glossary(), strings::trim(search_)))
    draw_definition(*term);
  const std::vector<std::string>& found = index_.find(frame.labs, search_);
  if (found.empty()) muted_text("No lab matches. Try fewer words.");
  // More than one row of these would push the labs out of sight.
  const std::vector<SearchHit> hits = pages_and_templates(found);
  const std::size_t above = std::min<std::size_t>(hits.size(), 3);
  draw_search_hits(std::span(hits).first(above), frame.actions);
  draw_labs(cards_named(frame.cards, found), frame.actions);
  draw_search_hits(std::span(hits).subspan(above), frame.actions);
}

void Gallery::draw_section(const Frame& frame) {
  switch (section_.kind) {
    case Section::Kind::start:
      draw_entries(frame);
      draw_continue(frame);
      return draw_paths(frame);
    case Section::Kind::subject: {
      const guide::Syllabus::Subject& subject = syllabus_.subjects[section_.index];
      draw_gallery_heading(subject.title, subject.summary);
      return draw_labs(cards_of_family(frame.cards, subject.family), frame.actions);
    }
    case Section::Kind::path: {
      const guide::Syllabus::Path& path = syllabus_.paths[section_.index];
      draw_gallery_heading(path.title, path.summary);
      LabCards cards = cards_named(frame.cards, path.labs);
      for (LabCard& card : cards) card.first = !card.finished && card.lab == next_card(cards).lab;
      return draw_labs(cards, frame.actions);
    }
    case Section::Kind::challenges:
      draw_gallery_heading("Challenges", "A goal, a budget and a score to beat. No instructions.");
      return draw_challenges(frame);
    case Section::Kind::reference:
      return reference_ ? reference_->draw(frame.actions) : draw_reference_index(frame.actions);
    case Section::Kind::review:
      draw_gallery_heading("Review mistakes",
                           "Wrong predictions stay here until you get them right.");
      return review_.draw(frame.labs, frame.progress, frame.actions);
  }
}

void Gallery::draw_challenges(const Frame& frame) const {
  const library::LabProgress untried;
  for (const guide::Syllabus::Subject& subject : syllabus_.subjects) {
    LabCards cards = cards_of_family(frame.cards, subject.family);
    std::erase_if(cards, [](const LabCard& card) { return card.lab->challenges.empty(); });
    if (cards.empty()) continue;
    section_heading(subject.title);
    TileGrid grid(280, 84);
    for (const LabCard& card : cards) {
      const auto saved = frame.progress.find(card.lab->name);
      draw_challenge_tiles(*card.lab, saved == frame.progress.end() ? untried : saved->second, grid,
                           frame.actions);
    }
    gap(8);
  }
}

}  // namespace window
