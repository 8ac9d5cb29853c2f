// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kBoard{
    .name = "board",
    .title = "Message board",
    .summary =
        "A message board of questions and answers. Every post carries timestamps from four clocks.",
    .purpose = core::NodeCategory::time,
    .nodes = 3,
    .guarantees = {"Every post reaches every board"},
    .main_settings = {"sort_by", "wait_for_causes", "question_every"},
    .key_metrics = {{{.name = "board_misplaced_answers",
                      .title = "Answers before their question",
                      .caption = "misplaced",
                      .limit = 1}}},
    .stands_alone = true,
};

}  // namespace descriptors
