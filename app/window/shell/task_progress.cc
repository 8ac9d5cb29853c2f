#include "app/window/shell/task_progress.h"

#include "app/window/widgets/widgets.h"

namespace window {

void draw_task_progress(library::Task& task, double elapsed) {
  muted_text(std::to_string(static_cast<int>(task.progress() * 100)) + " % \u00b7 for " +
             std::to_string(static_cast<int>(elapsed)) + " s");
  gap(10);
  progress_bar(task.progress(), ImGui::GetContentRegionAvail().x);
  gap(14);
  ButtonStyle how;
  how.enabled = !task.cancelled();
  if (button("Cancel", how)) task.cancel();
}

}  // namespace window
