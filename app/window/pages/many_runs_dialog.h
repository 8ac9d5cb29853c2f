// Starts a sweep of the current lab, or a search for bugs in its system, here or on other machines.
// The work goes on while the dialog is hidden.
#pragma once
#include <memory>

#include "app/window/pages/setting_picker.h"
#include "labs/analysis/sweep/grid.h"

namespace cluster {
class Experiment;
}

namespace window {

class ManyRunsDialog {
 public:
  ManyRunsDialog();
  ~ManyRunsDialog();

  // While there is an experiment, it shows that. Results go below `data_folder`.
  void open(const RunView& view, const std::string& data_folder, std::function<void()> wake);
  bool is_open() const { return open_; }
  void draw(ActionQueue& actions);

 private:
  enum Mode : std::size_t { kSweep, kSearch };
  enum Where : std::size_t { kHere, kSlurm, kSsh };

  void draw_form();
  void draw_axes();
  void draw_picker();
  void draw_machines();
  void draw_progress();
  void draw_outcome(ActionQueue& actions);
  void draw_close_button(const char* label);
  sweep::Grid make_grid() const;
  void start();
  void poll(ActionQueue& actions);

  bool open_ = false, is_picking_ = false, is_running_ = false;
  std::size_t mode_ = kSweep, where_ = kHere;
  sweep::Grid base_;  // The lab, with an axis of one value for each setting that its run overrides.
  SettingPicker picker_;
  std::vector<std::pair<std::string, std::string>> axes_;  // Settings, and their values as typed.
  std::string title_, seeds_ = "1..20", length_, hosts_, folder_, error_;
  std::function<void()> wake_;
  std::unique_ptr<cluster::Experiment> experiment_;
};

}  // namespace window
