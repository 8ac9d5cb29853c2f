// The name, note and tags that the user gave a run, as one JSON object per run. Empty values are
// removed and long ones are cut.
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "app/library/library.h"

namespace library {

void set_run_name(nlohmann::json& labels, const std::string& name);
void set_run_note(nlohmann::json& labels, const std::string& note);
void set_run_tags(nlohmann::json& labels, const std::vector<std::string>& tags);
void copy_labels_to_entry(const nlohmann::json& labels, RunEntry& entry);

}  // namespace library
