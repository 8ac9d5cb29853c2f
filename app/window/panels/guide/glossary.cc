#include "app/window/panels/guide/glossary.h"

#include <algorithm>

#include "app/window/panels/guide/live_example.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"
#include "labs/engine/catalog/kinds.h"
#include "labs/engine/catalog/labs.h"
#include "labs/text/strings.h"

namespace window {

GlossaryDialog::GlossaryDialog() = default;
GlossaryDialog::~GlossaryDialog() = default;

void GlossaryDialog::open(const std::string& term) {
  open_ = true;
  search_.clear();
  show(term);
}

void GlossaryDialog::close() {
  open_ = false;
  example_.reset();
}

bool GlossaryDialog::busy() const { return example_ && example_->busy(); }

void GlossaryDialog::show(const std::string& name) {
  term_ = name;
  example_.reset();
  const guide::Term* const term = guide::find_term(catalog::glossary(), term_);
  if (term == nullptr || term->lab.empty()) return;
  // No example until it is built.
  if (!catalog::missing_families(catalog::load_outline(term->lab).kinds).empty()) return;
  const guide::Lab lab = catalog::load_lab(term->lab);
  if (usable_as_example(lab))
    example_ = std::make_unique<LiveExample>(lab, best_step_for_term(lab, *term), closer_);
}

void GlossaryDialog::draw(double seconds, const std::string& predicting, ActionQueue& actions) {
  if (!open_) return;
  const guide::Term* const term = guide::find_term(catalog::glossary(), term_);
  const bool waits = term != nullptr && !predicting.empty() && term->lab == predicting;
  if (waits) example_.reset();
  const Dialog dialog("glossary",
                      {.width = example_ ? 660.0f : 460.0f, .at = example_ ? 0.1f : 0.22f});
  if (term == nullptr) {
    text("Glossary", theme().text, ui().fonts.title);
    gap(8);
    text_field("search terms", search_, "Find a term", ImGui::GetContentRegionAvail().x);
    gap(8);
    draw_list();
  } else {
    text(term->name, theme().text, ui().fonts.title);
    gap(6);
    draw_markdown(term->text, theme().text);
    if (example_) {
      gap(6);
      example_->draw(seconds);
    }
    if (waits) {
      gap(6);
      paragraph("The example comes from this lab. It is shown after your prediction.");
    }
    gap(12);
    if (!term->lab.empty() && !waits) {
      if (button("Open the lab", {}, catalog::lab_title(term->lab))) {
        actions.enqueue(OpenLab{term->lab, {}, false, {}});
        close();
      }
      ImGui::SameLine(0, px(8));
    }
    if (button("All terms")) show("");
    ImGui::SameLine(0, px(8));
    if (button("Close", {}, "Esc")) close();
  }
  const bool elsewhere =
      ImGui::IsMouseClicked(0) && !ImGui::IsWindowHovered(ImGuiHoveredFlags_ChildWindows);
  if (key_pressed(kEscape, false) || (elsewhere && !ImGui::IsWindowAppearing())) close();
}

void GlossaryDialog::draw_list() {
  ImGui::BeginChild("terms", {0, px(360)});
  bool any = false;
  for (const auto& term : catalog::glossary()) {
    const bool fits =
        std::any_of(term.forms.begin(), term.forms.end(), [&](const std::string& form) {
          return std::search(form.begin(), form.end(), search_.begin(), search_.end(),
                             [](char a, char b) { return a == strings::to_lower(b); }) !=
                 form.end();
        });
    if (!fits) continue;
    any = true;
    if (flat_button(term.name, term.text)) show(term.name);
  }
  if (!any) muted_text("No term matches.");
  ImGui::EndChild();
}

}  // namespace window
