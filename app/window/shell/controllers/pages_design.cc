// The ways between the Design page, the canvas, and the run behind a figure.
#include "app/window/pages/design/design_page.h"
#include "app/window/pages/design/figures.h"
#include "app/window/shell/controllers/pages.h"
#include "app/window/shell/panel_layout.h"

namespace window {

// A design and its draft have the same id, and each follows the other.
void Pages::connect_design_and_canvas() {
  design->on_edit = [this] { edit_design(); };
  design->work.on_kept = [this] {
    canvas.follow_design(design->work.id(), design->work.text(), context_.actions);
  };
  canvas.draw_brief = [this] { design->draw_brief(canvas.draft); };
  canvas.on_review = [this] {
    review_draft();
    context_.actions.enqueue(GoToPage{Page::design});
  };
}

void Pages::show_design(const std::string& name) {
  try {
    name.empty() ? design->work.close() : design->work.open_named(name);
    go_to(Page::design);
  } catch (const guide::BadLab& bad) {
    context_.actions.enqueue(ShowToast{bad.what(), true});
  }
}

void Pages::review_draft() {
  design->work.open(canvas.draft.id, design_text_of(canvas.draft));
  design->work.keep();
}

// The review is of what the canvas shows, however the user has left it.
void Pages::take_over_canvas_edits() {
  if (!design->work.is_open() || canvas.draft.id != design->work.id()) return;
  canvas.close();
  if (design_text_of(canvas.draft) == canvas.draft.source) return;
  if (validation_error(canvas.draft).empty()) review_draft();
  else if (page_ == Page::workbench)
    context_.actions.enqueue(
        ShowToast{"Your draft cannot run yet, so it was not reviewed. Edit design returns to it."});
}

void Pages::show_evidence_bar(const review::Evidence& run, Page origin) {
  std::string caption = design->work.finding_of(run);
  if (caption.empty()) caption = run.title + ".";
  if (run.is_estimate()) caption = reports::scale_note(run) + " " + caption;
  evidence_ = {plain_sentence(caption), origin};
}

void Pages::draw_evidence_bar() {
  if (!evidence_) return;
  const ImVec2 at = ImGui::GetCursorScreenPos(), size{ImGui::GetContentRegionAvail().x, px(40)};
  begin_region("evidence", at, size, faded(theme().accent, 0.1f), px(14, 6));
  if (button(evidence_->origin == Page::design ? "\u2190 Back to the review" : "\u2190 Back",
             {.primary = true}))
    context_.actions.enqueue(GoToPage{evidence_->origin});
  ImGui::SetCursorScreenPos({ImGui::GetItemRectMax().x + px(14), at.y + px(12)});
  fitted_text(evidence_->caption, ImGui::GetContentRegionAvail().x);
  ImGui::EndChild();
  ImGui::SetCursorScreenPos({at.x, at.y + size.y});
}

}  // namespace window
