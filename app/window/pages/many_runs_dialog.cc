#include "app/window/pages/many_runs_dialog.h"

#include "app/library/cluster/experiment.h"
#include "app/version.h"
#include "app/window/platform/input_queue.h"
#include "app/window/widgets/card.h"
#include "app/window/widgets/widgets.h"
#include "labs/text/format.h"
#include "labs/text/strings.h"

namespace window {
namespace {

constexpr std::size_t kMaxAxes = 3;

void begin_form_row(const std::string& label) {
  constexpr float kLabelWidth = 200;
  gap(6);
  const ImVec2 at = ImGui::GetCursorPos();
  ImGui::SetCursorPosY(at.y + px(6));
  fitted_text(label, px(kLabelWidth - 10));
  ImGui::SetCursorPos({at.x + px(kLabelWidth), at.y});
}

void form_field(const std::string& label, std::string& value, std::string_view hint,
                float margin = 0) {
  begin_form_row(label);
  text_field(label, value, hint, ImGui::GetContentRegionAvail().x - margin);
}

// Its value now, and a second one where that is obvious.
std::string first_values(const SettingPicker::Setting& setting) {
  if (setting.info.type == core::SettingInfo::Type::toggle) return "off, on";
  return strings::join(strings::split<std::string>(setting.value, ','), "\\,") + ", ";
}

void set_axis(sweep::Grid& grid, sweep::Axis axis) {
  std::erase_if(grid.axes, [&](const sweep::Axis& other) { return other.setting == axis.setting; });
  grid.axes.push_back(std::move(axis));
}

}  // namespace

ManyRunsDialog::ManyRunsDialog() = default;
ManyRunsDialog::~ManyRunsDialog() = default;

void ManyRunsDialog::open(const RunView& view, const std::string& data_folder,
                          std::function<void()> wake) {
  open_ = true;
  if (experiment_) return;
  if (base_.lab_text != view.lab.text) {
    axes_.clear();
    error_.clear();
    length_ = view.lab.steps.empty() ? "10s" : "";
  }
  base_ = {.program = app::program_version(),
           .lab = view.lab.name,
           .lab_text = view.lab.text,
           .axes = {}};
  for (const std::string& given : view.run.header().settings)
    set_axis(base_, {given.substr(0, given.find('=')), {given.substr(given.find('=') + 1)}});
  title_ = view.lab.title;
  picker_ = SettingPicker(view);
  wake_ = std::move(wake);
  if (folder_.empty() && !data_folder.empty()) folder_ = data_folder + "/sweeps";
}

void ManyRunsDialog::draw(ActionQueue& actions) {
  poll(actions);
  if (!open_) return;
  const Dialog dialog("many runs", {.width = 640, .at = 0.06f});
  fitted_text("Many runs: " + title_, ImGui::GetContentRegionAvail().x, theme().text,
              ui().fonts.title);
  gap(8);
  if (is_running_) draw_progress();
  else if (experiment_) draw_outcome(actions);
  else if (is_picking_) draw_picker();
  else draw_form();
}

void ManyRunsDialog::poll(ActionQueue& actions) {
  if (!is_running_ || !experiment_->task().done()) return;
  is_running_ = false;
  error_ = experiment_->task().error();
  if (!open_)
    actions.enqueue(error_.empty() ? ShowToast{"The runs have ended: see What if, Many runs."}
                                   : ShowToast{error_, true});
  if (!error_.empty()) experiment_.reset();
}

void ManyRunsDialog::draw_close_button(const char* label) {
  ImGui::SameLine(0, px(8));
  const bool escape = key_pressed(kEscape, false) && !ImGui::GetIO().WantTextInput;
  if (button(label, {}, "Esc") || escape) open_ = false;
}

// --- Before the start.

void ManyRunsDialog::draw_form() {
  if (segmented_control("mode", {"Sweep settings", "Search for bugs"}, mode_)) {
    axes_.clear();
    error_.clear();
  }
  gap(6);
  paragraph(mode_ == kSweep
                ? "Plays the lab's own commands with every combination of values and every seed."
                : "Gives each seed other random faults, checks the invariants and guarantees, and "
                  "shrinks the first failure to a short lab.",
            theme().muted);
  draw_axes();
  form_field("Seeds", seeds_, "1..100");
  if (mode_ == kSweep)
    form_field("End each run at", length_, "the lab's last step, or a time such as 30s");
  draw_machines();
  gap(8);
  if (!error_.empty()) paragraph(error_, theme().bad);
  gap(6);
  if (button("Start the runs", {.primary = true})) start();
  draw_close_button("Close");
}

void ManyRunsDialog::draw_axes() {
  for (auto axis = axes_.begin(); axis != axes_.end();) {
    form_field(axis->first, axis->second, "values, separated by commas", px(40));
    ImGui::SameLine(0, px(6));
    axis = icon_button(Icon::close, "Remove " + axis->first) ? axes_.erase(axis) : axis + 1;
  }
  if (axes_.size() == kMaxAxes) return;
  begin_form_row(axes_.empty() ? "Settings" : " ");
  is_picking_ = button(mode_ == kSweep ? "Vary a setting \u2026" : "Change a setting \u2026", {},
                       "The others stay as they were when this run began");
}

void ManyRunsDialog::draw_picker() {
  if (picker_.draw()) {
    const SettingPicker::Setting& setting = *picker_.chosen();
    std::erase_if(axes_, [&](const auto& axis) { return axis.first == setting.name; });
    axes_.emplace_back(setting.name, mode_ == kSweep     ? first_values(setting)
                                     : setting.info.flaw ? "on"
                                                         : setting.value);
    is_picking_ = false;
  }
  gap(10);
  if (button("Back") || key_pressed(kEscape, false)) is_picking_ = false;
}

void ManyRunsDialog::draw_machines() {
  begin_form_row("Run on");
  segmented_control("where", {"This machine", "Slurm", "SSH"}, where_);
  if (where_ == kSsh) form_field("Hosts", hosts_, "node1, user@node2");
  form_field("Results in", folder_, "a folder");
  if (where_ == kHere) return;
  gap(6);
  paragraph(
      where_ == kSlurm
          ? "Submits a job array with sbatch. The nodes need Faultline, and must share this folder."
          : "Uses GNU parallel. The hosts need Faultline, and a login without a password.",
      theme().muted);
}

sweep::Grid ManyRunsDialog::make_grid() const {
  sweep::Grid grid = base_;
  if (!sweep::parse_seed_range(seeds_, grid.first_seed, grid.last_seed))
    throw sweep::BadSweep("The seeds are a range such as 1..100.");
  if (mode_ == kSweep && !length_.empty() &&
      !(core::parse(length_, grid.until) && grid.until > core::Duration{}))
    throw sweep::BadSweep("A run ends at a time such as 30s.");
  for (const auto& [setting, values] : axes_) {
    sweep::Axis axis = sweep::parse_axis(setting + "=" + std::string(strings::trim(values, ", ")));
    for (std::string& value : axis.values) value = std::string(strings::trim(value));
    if (mode_ == kSearch && axis.values.size() > 1)
      throw sweep::BadSweep("A search takes one value for " + setting + ".");
    set_axis(grid, std::move(axis));
  }
  return grid;
}

void ManyRunsDialog::start() {
  try {
    if (folder_.empty()) throw sweep::BadSweep("The results need a folder.");
    const std::string machines = where_ == kSsh     ? "ssh:" + hosts_
                                 : where_ == kSlurm ? "slurm"
                                                    : "local";
    const cluster::Experiment::Request request{.grid = make_grid(),
                                               .is_search = mode_ == kSearch,
                                               .machines = cluster::parse_machines(machines),
                                               .folder = folder_};
    experiment_ = std::make_unique<cluster::Experiment>(request, wake_);
    is_running_ = true;
  } catch (const std::runtime_error& error) {
    error_ = error.what();
  }
}

// --- After it.

void ManyRunsDialog::draw_progress() {
  const auto [progress, notice] = experiment_->status();
  text(strings::format_integer(progress.done) + " of " +
       strings::format_count(progress.wanted, "run") + ", " +
       strings::format_integer(progress.failed) + " failed");
  gap(10);
  progress_bar(static_cast<double>(progress.done) /
                   static_cast<double>(std::max<std::uint64_t>(progress.wanted, 1)),
               ImGui::GetContentRegionAvail().x);
  gap(10);
  for (const std::string_view line : strings::split_nonempty(notice, '\n'))
    paragraph(line, theme().muted);
  gap(10);
  if (button("Cancel", {.enabled = !experiment_->task().cancelled()})) experiment_->task().cancel();
  draw_close_button("Hide");
}

void ManyRunsDialog::draw_outcome(ActionQueue& actions) {
  const cluster::Experiment::Outcome* const outcome = experiment_->task().result();
  const bool keeps_results = mode_ == kSweep || where_ != kHere;
  paragraph(outcome != nullptr ? outcome->summary
            : keeps_results    ? "Cancelled. The finished runs are kept."
                               : "Cancelled.",
            theme().text);
  gap(14);
  if (outcome == nullptr) {
    if (button(keeps_results ? "Resume" : "Start again", {.primary = true})) return start();
    ImGui::SameLine(0, px(8));
  } else if (!outcome->path.empty()) {
    if (button(mode_ == kSweep ? "Show the results" : "Show the bug", {.primary = true},
               outcome->path)) {
      actions.enqueue(OpenRun{outcome->path});
      open_ = false;
    }
    ImGui::SameLine(0, px(8));
  }
  const bool goes_back = button("Back");
  draw_close_button("Close");
  if (goes_back || !open_) experiment_.reset();
}

}  // namespace window
