// The course that the labs form: which lab builds on which.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "labs/guide/lab.h"

namespace guide {

// Everything that a lab builds on, transitively. Includes the lab itself only if there is a cycle.
std::set<std::string> all_prerequisites(const std::vector<Lab>& labs, const std::string& name);
// The problems with the course, one sentence each.
std::vector<std::string> validate_course(const std::vector<Lab>& labs);

}  // namespace guide
