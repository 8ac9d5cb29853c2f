// The field in which the query of a node that searches its logs is typed.
#pragma once
#include <string>

#include "app/window/panels/settings/values.h"

namespace window {

class SearchField {
 public:
  // Draws nothing for a node that has no query.
  void draw(const RunView& view, const record::NodeInfo& node, ActionQueue& actions);

 private:
  SettingsTracker settings_;
  core::NodeId node_ = core::kNobody;
  std::string query_;  // The node's. When it changes, it replaces what is typed.
  std::string typed_, error_;
};

}  // namespace window
