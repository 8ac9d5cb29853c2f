#include "app/library/recent_items.h"

#include "app/library/atomic_file.h"

namespace library {
namespace {

using nlohmann::json;

constexpr std::size_t kMaxRecentItems = 12;

}  // namespace

std::vector<RecentItem> read_recent_items(const json& document) {
  std::vector<RecentItem> list;
  const auto opened = document.find("opened");
  if (opened == document.end() || !opened->is_array()) return list;
  for (const auto& item : *opened)
    if (const auto path = json_member_or<std::string>(item, "path", "");
        !path.empty() && list.size() < kMaxRecentItems)
      list.push_back({path, json_member_or<bool>(item, "run", false),
                      json_member_or<std::string>(item, "name", path)});
  return list;
}

void add_recent_item(json& document, const RecentItem& item) {
  std::vector<RecentItem> list = read_recent_items(document);
  std::erase_if(list, [&](const RecentItem& recent_item) { return recent_item.path == item.path; });
  list.insert(list.begin(), item);
  if (list.size() > kMaxRecentItems) list.resize(kMaxRecentItems);
  document["opened"] = json::array();
  for (const auto& element : list)
    document["opened"].push_back(
        {{"path", element.path}, {"run", element.is_run}, {"name", element.name}});
}

}  // namespace library
