// The kinds of nodes in this folder.
#pragma once
#include "mechanisms/core/descriptor.h"

namespace descriptors {

inline constexpr core::Descriptor kEditor{
    .name = "editor",
    .title = "Shared text",
    .summary = "A copy of a text that several people edit at once, also while they are offline.",
    .products = "Google Docs, Yjs, Automerge, Loro",
    .purpose = core::NodeCategory::data,
    .nodes = 3,
    .guarantees = {"Editors that have all edits show the same text",
                   "With Fugue, words typed at one place stay whole"},
    .usual_role = "editor",
    .main_settings = {"merge", "sync"},
    .key_metrics = {{{.name = "editor_unsent_edits",
                      .title = "Unsent edits",
                      .caption = "unsent edits",
                      .limit = 1,
                      .aggregation = core::KeyMetric::Aggregation::sum}}},
    .provides = {core::Interface::endpoint},
    .operations = {core::Function::call},
    .properties = {core::Property::durable},
};

}  // namespace descriptors
