#include "app/window/platform/state_file.h"

#include <sstream>

#include "app/window/shell/shell.h"
#include "labs/engine/record/run_file.h"
#include "labs/output/exports/atomic_output.h"

namespace window {

// place 1
// at 1250000000            ns; also end, playing, live, branches, step, rows
// mouse 100 200
// probe 10 20 90 44 button:Fork here
void StateFile::write(Shell& shell, const std::vector<TestProbe>& probes) {
  ++frames_;
  std::ostringstream out;
  out << "place " << static_cast<int>(shell.current_page()) << "\ntheme " << shell.preferences.theme
      << "\n";
  if (Player* const player = shell.player()) {
    const RunView view = player->view();
    out << "lab " << view.lab.name << "\nat " << view.at.time_since_epoch().count() << "\nend "
        << view.end.time_since_epoch().count() << "\nplaying " << view.playing << "\nlive "
        << view.live << "\nbranches " << view.branches.size() << "\nbranch " << view.branch
        << "\nstep " << view.status.guide.step << "\nstep_done " << view.status.guide.step_done
        << "\ncommands " << view.status.own_commands << "\nrows " << view.run.size() << "\nstored "
        << view.status.stored << "\nrebuilding " << (view.status.rebuilding < 1) << "\nrun "
        << player->session().config().path << "\n";
    for (const auto& info : view.run.header().nodes) {
      const auto& spell = view.moment.nodes[info.id - 1].spell;
      out << "node-" << info.name << " " << (spell.up ? view.run.name(spell.role) : "down") << " "
          << spell.epoch << "\n";
    }
  }
  const ImGuiIO& io = ImGui::GetIO();
  out << "width " << static_cast<int>(io.DisplaySize.x) << "\n";
  out << "height " << static_cast<int>(io.DisplaySize.y) << "\n";
  out << "mouse " << static_cast<int>(io.MousePos.x) << " " << static_cast<int>(io.MousePos.y)
      << "\ndown " << io.MouseDown[0] << io.MouseDown[1] << "\n";
  for (const auto& probe : probes) {
    out << "probe " << static_cast<int>(probe.least.x) << " " << static_cast<int>(probe.least.y)
        << " " << static_cast<int>(probe.greatest.x) << " " << static_cast<int>(probe.greatest.y)
        << " ";
    for (const char c : probe.name) out << (c == '\n' ? ' ' : c);
    out << "\n";
  }
  std::string now = out.str();
  if (now == last_) return;
  try {
    exports::write_file(path_, "frame " + std::to_string(frames_) + "\n" + now,
                        {.replace = true, .is_durable = false});
  } catch (const record::StoreError&) {
    return;  // The next frame tries again.
  }
  last_ = std::move(now);
}

}  // namespace window
