// Decides which value is better when two runs differ in a figure.
#pragma once
#include <string>

#include "mechanisms/core/metric.h"

namespace compare {

// As declared by the mechanism's metric, or with the run's own figures (labs/guide/figures.h). If
// undeclared, as in a run from another version of the program, neither direction is better.
core::BetterDirection preferred_direction(const std::string& figure);

// Whether a value is better (1) or worse (-1) than another; 0: neither, or the difference is
// negligible.
int improvement_sign(core::BetterDirection better, double was, double is);

}  // namespace compare
