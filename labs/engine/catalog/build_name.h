// Which sources this program was built from: "3f2a9c1d" for a commit, "3f2a9c1d+5e0b77aa" for one with changes, and
// "+5e0b77aa" outside a repository. The part after the plus is a hash of the sources. build_name.cmake defines it.
#pragma once
#include <string_view>

namespace catalog {

std::string_view build_name();

}  // namespace catalog
