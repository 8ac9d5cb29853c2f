// Runs that the user never named or annotated. Half an hour of recording takes a gigabyte, so they
// have a size budget.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "app/library/library.h"

namespace library {

// See Library::limit_unnamed. `runs`: all runs, newest first; deleted ones are removed from it.
std::size_t delete_unnamed(std::vector<RunEntry>& runs, std::uint64_t limit,
                           const std::vector<std::string>& open);

}  // namespace library
