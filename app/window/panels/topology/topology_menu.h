// The context menu: every fault command that applies to a node, link, cut or the cluster. Each row
// shows its command, so users learn the command language.
#pragma once
#include <map>
#include <string>

#include "app/window/panels/settings/controls.h"
#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/panels/topology/overload.h"
#include "app/window/panels/topology/tools/active_faults.h"
#include "app/window/shell/view.h"

namespace window {

class TopologyMenu {
 public:
  enum class Target : unsigned char { ground, nodes, link, cut, place, release, amount };
  void open_for_background();
  void open_for_nodes(Ids nodes);
  void open_for_link(Ids from, Ids to);  // For collapsed groups: all their nodes.
  void open_for_cut(Cut cut);
  void open_for_place(core::Location place);
  void open_for_amount(SliderSpec slider, double present);  // Of one active fault.
  bool is_open() const { return open_; }

  // Requests for the panel itself.
  struct PanelRequests {
    bool fit = false;
    core::NodeId collapse = core::kNobody;  // Toggle this node's group.
    Ids inside{};                           // One node to open, or two to compare.
  };
  // Call once per frame.
  PanelRequests draw(const RunView& view, const ClusterLayout& places, ActionQueue& actions);

 private:
  void begin(Target about);
  void draw_cluster_items(const RunView& view, ActionQueue& actions, PanelRequests& asked);
  void draw_node_items(const RunView& view, const ClusterLayout& places, ActionQueue& actions,
                       PanelRequests& asked);
  void draw_node_choice(const RunView& view, const ClusterLayout& places);
  void draw_open_insides_items(const RunView& view, const ClusterLayout& places,
                               PanelRequests& asked);
  void draw_lifecycle_items(const RunView& view, const ClusterLayout& places, ActionQueue& actions);
  void draw_clock_fault_items(const RunView& view, ActionQueue& actions);
  void draw_disk_fault_items(const RunView& view, ActionQueue& actions);
  void draw_byzantine_items(const RunView& view, ActionQueue& actions);
  void draw_admin_command_items(const RunView& view, const ClusterLayout& places,
                                ActionQueue& actions);
  void draw_far_end_items(const RunView& view, const ClusterLayout& places, ActionQueue& actions);
  void draw_link_fault_items(const RunView& view, ActionQueue& actions);
  void draw_delay_distribution_items(const std::string& delay, const std::string& now,
                                     ActionQueue& actions);
  void draw_place_items(const RunView& view, const ClusterLayout& places, ActionQueue& actions);
  void draw_existing_cut_items(const RunView& view, ActionQueue& actions);

  // The command is run on release, or when `off` is pressed. `present`: the current value.
  void draw_amount_slider(const SliderSpec& spec, double present, ActionQueue& actions);

  Target about_ = Target::ground;
  Ids nodes_, to_;
  std::optional<Ids> choosing_;  // Replaces `nodes_` when the user is done.
  Cut cut_;
  core::Location place_;
  SliderSpec slider_{};
  double amount_ = 0;
  bool wanted_ = false, open_ = false;
  std::size_t tab_ = 0, direction_ = 0;
  // Values of sliders moved since the menu opened, by label.
  std::map<std::string, double> drafts_;
  std::string input_text_;  // The text field's content.
  SettingsTracker settings_;
  ActiveEdit holding_;
  std::optional<OverloadCommand> overload_;  // Worked out once, so that it holds still.
};

}  // namespace window
