// The beginning of a report's page, which follows the reader's dark or light preference.
#pragma once
#include <string>
#include <string_view>

namespace exports {

// Up to and including `<body>`.
void put_page_head(std::string& out, std::string_view title, std::string_view more_css = {});

}  // namespace exports
