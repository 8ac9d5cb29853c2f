// The first stage of help for a step whose lab gives no hint: where in the window its commands are
// found, but not their values.
#pragma once
#include <string>

#include "labs/guide/lab.h"

namespace window {

// Markdown. Empty if the step has no commands.
std::string default_hint(const guide::LabStep& step);

}  // namespace window
