// The list of recently opened labs and runs, in its JSON form: newest first, at most 12.
#pragma once
#include <nlohmann/json.hpp>
#include <vector>

#include "app/library/library.h"

namespace library {

std::vector<RecentItem> read_recent_items(const nlohmann::json& document);
void add_recent_item(nlohmann::json& document, const RecentItem& item);

}  // namespace library
