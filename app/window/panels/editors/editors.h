// The copies of one document side by side (core::Document), to type into. A keystroke is a command
// to its node, so it is recorded, undone and replayed like any other.
#pragma once
#include "app/window/panels/insides/insides_cache.h"
#include "app/window/panels/settings/values.h"

namespace window {

class EditorsPanel {
 public:
  bool has_documents(const RunView& view);
  // Shows the group of the selected node or, if that has no document, the first that has one.
  void draw(const RunView& view, const Selection& selection, ActionQueue& actions);

 private:
  struct Copy {
    const record::NodeInfo* node;
    core::Document document;
    bool is_running;
  };

  std::vector<Copy> copies_to_show(const RunView& view, core::NodeId selected);
  void draw_header(const RunView& view, const std::vector<Copy>& copies, ActionQueue& actions);
  void draw_merge_rules(const RunView& view, const Copy& copy, ActionQueue& actions);
  void draw_card(const RunView& view, const Copy& copy, const std::vector<Copy>& all,
                 ActionQueue& actions);
  void draw_text_area(const RunView& view, const Copy& copy, ActionQueue& actions);
  static std::string comparison(const Copy& copy, const std::vector<Copy>& all);

  InsidesCache insides_;
  SettingsTracker settings_;
  std::map<std::string, bool> has_document_;  // By kind, once a node of it has shown its insides.
  core::NodeId focused_ = core::kNobody;
  std::uint64_t followed_cursor_ = 0;  // The last one that was scrolled into view.
};

}  // namespace window
