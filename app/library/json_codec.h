// JSON formats for progress and preferences. The input may have been edited by hand or by a newer
// version: unrecognized values keep their defaults, and numbers stay within their bounds.
#pragma once
#include <nlohmann/json.hpp>

#include "app/library/library.h"

namespace library {

nlohmann::json encode_json(const LabProgress& progress);
LabProgress progress_from_json(const nlohmann::json& json);
nlohmann::json encode_json(const Preferences& preferences);
Preferences preferences_from_json(const nlohmann::json& json);

}  // namespace library
