#include "app/window/shell/controllers/dialogs.h"

#include <utility>

#include "app/window/shell/action_list.h"
#include "app/window/widgets/markdown.h"
#include "app/window/widgets/widgets.h"

namespace window {
namespace {

// Dims everything behind a dialog and blocks its input; a click outside only closes the dialog.
void draw_backdrop() {
  ImGui::SetNextWindowPos({0, 0});
  ImGui::SetNextWindowSize(ImGui::GetIO().DisplaySize);
  ImGui::PushStyleColor(ImGuiCol_WindowBg, faded(rgb(0x000000), theme().dark ? 0.45f : 0.2f));
  ImGui::PushStyleVar(ImGuiStyleVar_WindowRounding, 0);
  ImGui::PushStyleVar(ImGuiStyleVar_WindowBorderSize, 0);
  ImGui::Begin("shade", nullptr,
               ImGuiWindowFlags_NoDecoration | ImGuiWindowFlags_NoMove |
                   ImGuiWindowFlags_NoSavedSettings | ImGuiWindowFlags_NoFocusOnAppearing |
                   ImGuiWindowFlags_NoNav);
  ImGui::End();
  ImGui::PopStyleVar(2);
  ImGui::PopStyleColor();
}

}  // namespace

void Dialogs::open(const std::string& name) {
  if (name == "palette") palette_.open();
  if (name == "open") palette_.open("~/");
  if (name == "export") open_export("");
  if (name == "chance" && run_.player())
    chance_.open({run_.player()->session().shared_recording(), run_.player()->view().lab.title},
                 context_.platform.wake);
  if (name == "what if" && run_.player()) {
    run_.pause();  // The other run must end where this one does.
    what_if_.open(run_.player()->view());
  }
  if (name == "sweep" && !run_.player())
    context_.actions.enqueue(ShowToast{"First open the lab or the system to run."});
  if (name == "sweep" && run_.player()) {
    run_.pause();
    many_runs_.open(run_.player()->view(), context_.platform.folders.data, context_.platform.wake);
  }
  if (name == "help") help_.open = true;
  if (name == "glossary") glossary_.open();
  if (name == "preferences") preferences_dialog_.open = true;
}

// `path`: a run in the library; empty: the current run.
void Dialogs::open_export(const std::string& path) {
  ExportDialog::Source source;
  if (!path.empty()) {
    source.path = path;
    source.name = context_.library.display_name(path);
  } else if (run_.player()) {
    const RunView view = run_.player()->view();
    source.run = run_.player()->session().shared_recording();
    source.path = run_.path();
    source.name = view.lab.name;
    source.shown = {run_.selection.from, run_.selection.to};
    source.marked = run_.selection.range;
    source.step.show.messages = run_.workbench.topology.messages.types;
    source.step.show.subjects = run_.workbench.subjects.shown_subjects();
    source.step.status = view.status.guide;
  } else {
    return context_.actions.enqueue(ShowToast{"No run is open."});
  }
  export_dialog_.open(std::move(source), context_.platform.wake);
}

bool Dialogs::any_open() const {
  return palette_.is_open() || help_.open || preferences_dialog_.open || export_dialog_.is_open() ||
         chance_.is_open() || what_if_.is_open() || many_runs_.is_open() || glossary_.is_open();
}

void Dialogs::draw(Page page, double seconds) {
  if (any_open()) draw_backdrop();
  const std::optional<RunView> view = run_.view();
  if (palette_.is_open())
    palette_.draw(view ? &*view : nullptr, labs_.all(), context_.library.runs(),
                  available_actions(view ? &*view : nullptr, page, ui().scale), context_.actions);
  help_.draw();
  if (const std::string term = take_clicked_term(); !term.empty()) glossary_.open(term);
  glossary_.draw(seconds, view && run_.workbench.hides_spoilers() ? view->lab.name : "",
                 context_.actions);
  const bool preferring = preferences_dialog_.open;
  preferences_dialog_.draw(context_.preferences, context_.actions);
  // Apply a new limit now.
  if (preferring && !preferences_dialog_.open) context_.library.rescan_runs();
  export_dialog_.draw(context_.actions);
  many_runs_.draw(context_.actions);
  chance_.draw(seconds);
  if (view) what_if_.draw(*view, context_.actions);
}

}  // namespace window
