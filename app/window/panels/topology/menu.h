// The context menu: every fault command that applies to a node, link, cut or the cluster. Each row shows its command, so users
// learn the command language.
#pragma once
#include <map>
#include <string>

#include "app/window/panels/settings/values.h"
#include "app/window/panels/topology/cuts.h"
#include "app/window/shell/view.h"

namespace window {

class TopologyMenu {
 public:
  enum class About : unsigned char { ground, nodes, link, cut };
  void open_ground();
  void open_nodes(Ids nodes);
  void open_link(Ids from, Ids to);  // For collapsed groups: all their nodes.
  void open_cut(Cut cut);
  bool is_open() const { return open_; }

  // Requests for the panel itself.
  struct Asked {
    bool fit = false, collapse = false;  // `collapse`: toggle the target nodes' group.
    Ids inside{};                        // One node to open, or two to compare.
  };
  // Call once per frame.
  Asked draw(const View& view, const Places& places, ActionQueue& actions);

 private:
  void begin(About about);
  void draw_ground(const View& view, ActionQueue& actions, Asked& asked);
  void draw_nodes(const View& view, const Places& places, ActionQueue& actions, Asked& asked);
  void draw_insides(const View& view, const Places& places, Asked& asked);
  void draw_life(const View& view, const Places& places, ActionQueue& actions);
  void draw_clock(const View& view, ActionQueue& actions);
  void draw_disk(const View& view, ActionQueue& actions);
  void draw_lies(const View& view, ActionQueue& actions);
  void draw_requests(const View& view, const Places& places, ActionQueue& actions);
  void draw_link(const View& view, ActionQueue& actions);
  void draw_distribution(const std::string& delay, const std::string& now, ActionQueue& actions);
  void draw_cut(const View& view, ActionQueue& actions);

  // A value set by a slider. The command is `before` + the value + `after`, and is run on release or when `off` is pressed.
  // `present`: the current value.
  struct Amount {
    std::string label, before;
    double least, greatest;
    enum class Unit : unsigned char { ms, signed_ms, percent, signed_percent, bytes, rate } unit;
    bool can_be_off = true;
    std::string at_zero{};  // The label for 0, if not `off`.
  };
  void amount(const Amount& what, double present, ActionQueue& actions);

  About about_ = About::ground;
  Ids nodes_, to_;
  Cut cut_;
  bool wanted_ = false, open_ = false;
  std::size_t tab_ = 0, way_ = 0;
  std::map<std::string, double> drafts_;  // Values of sliders moved since the menu opened, by label.
  std::string words_;                     // The text field's content.
  SettingsTracker settings_;
};

}  // namespace window
