// The metrics of an editor.
#pragma once
#include "mechanisms/core/metric.h"

namespace editing {

inline constexpr core::Metric kLength{
    .name = "editor_characters", .unit = "characters", .help = "The length of the text."};
inline constexpr core::Metric kMissing{
    .name = "editor_missing_characters",
    .unit = "characters",
    .help = "Characters that have arrived and that nobody has deleted, but that the text lacks.",
    .better = core::BetterDirection::lower,
    .trouble = "missing % characters"};
inline constexpr core::Metric kUnsent{
    .name = "editor_unsent_edits",
    .unit = "edits",
    .help = "Overdue edits that no other editor has acknowledged.",
    .better = core::BetterDirection::lower,
    .trouble = "edits not sent"};
inline constexpr core::Metric kTombstones{.name = "editor_tombstones",
                                          .unit = "characters",
                                          .help = "Deleted characters that Fugue still keeps.",
                                          .better = core::BetterDirection::lower};

}  // namespace editing
