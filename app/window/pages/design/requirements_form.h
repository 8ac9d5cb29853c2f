// The fields for a design's requirements, and the table of its assumptions. An edit takes effect when
// its field is left.
#pragma once
#include "app/window/pages/design/design_frame.h"

namespace window {

class RequirementsForm {
 public:
  void draw(DesignFrame& frame);
  void draw_assumptions(DesignFrame& frame);

  bool shows_assumptions = false;

 private:
  void load(const std::string& text);
  void validate(bool needs_load);
  void commit(DesignFrame& frame) const;
  void draw_field(const review::RequirementField& field, DesignFrame& frame);
  void draw_assumption(const core::SettingInfo& info, DesignFrame& frame);
  bool is_wrong(std::string_view key) const { return error_ && error_->key == key; }

  std::string loaded_;  // The text that the entries come from.
  review::Entries requirements_, assumptions_;
  std::optional<review::BadRequirement> error_;
};

// Not to be edited.
void draw_requirement_list(const review::Entries& requirements);

}  // namespace window
