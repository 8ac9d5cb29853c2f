// Makes a design of anything that has a system. All of these throw guide::BadLab.
#pragma once
#include <string>
#include <string_view>

namespace library {

// A comment in the system block says where a box is on the canvas: `# box users at 0 -54`.
inline constexpr std::string_view kBoxComment = "# box ";

// Of an exercise, a template, a lab or a file. It needs no family. An exercise that has the name
// of a template is `exercise:NAME`.
std::string load_design_text(const std::string& name_or_path);
bool has_requirements(std::string_view text);
// A system without requirements must hold the load of its own users.
std::string with_default_requirements(const std::string& text);
// Also with its assumptions.
std::string with_requirements_of(std::string_view other, std::string text);
// The boxes stay in their places. A lab's steps are left out if they no longer fit.
std::string with_new_system(std::string_view text, std::string_view system);
bool same_system(std::string_view a, std::string_view b);
std::string design_title(std::string_view text);

}  // namespace library
