// An overview as HTML that needs no network. Its one script moves the diagrams through the moments; without it, and on
// paper, they show the worst.
#pragma once
#include <string>

#include "labs/output/overview/overview.h"

namespace exports {

// From the start of the page to the end of the overview, so that a report can go on.
std::string overview_html(const overview::Overview& overview);
// Only the diagram with its slider, and what happened, for a page that has overview_style().
std::string moments_html(const overview::Overview& overview);
std::string_view overview_style();
// A whole page.
std::string comparison_html(const overview::Overview& overview);

}  // namespace exports
