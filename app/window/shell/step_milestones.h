// What happened in a lab's steps, in words: the moments that slow time down, and the events that an
// explanation links to. All of it follows from the steps' conditions, so a lab file doesn't have to
// name them.
#pragma once
#include <string>
#include <vector>

#include "app/window/shell/slow_motion.h"
#include "labs/engine/session/session.h"

namespace window {

// The decisive moments of the steps that are later than `after`, and the first broken promise.
std::vector<SlowMotionCue> slow_motion_cues(const guide::Lab& lab, const session::Status& status,
                                            const record::Recording& run, core::Time after);

// `crash leader`, `first message lost at a partition`, `2 nodes are leaders`
std::string describe_milestone(const guide::Lab& lab, const session::StepMilestone& moment);

// The row of the event behind a moment; timeline::kNone if no single event stands for it.
std::size_t milestone_event(const guide::Lab& lab, const session::StepMilestone& moment,
                            const record::Recording& run);

// When the current step's first command was given, or else when it began.
core::Time step_action_time(const session::GuideStatus& status);

}  // namespace window
