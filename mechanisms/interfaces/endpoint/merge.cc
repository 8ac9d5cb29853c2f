#include "mechanisms/interfaces/endpoint/merge.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "mechanisms/core/text.h"

namespace handlers {
namespace {

std::string unite_lists(const std::vector<std::string_view>& lists, char separator) {
  std::string united;
  std::set<std::string_view> items;
  for (std::string_view rest : lists)
    while (!rest.empty()) {
      const std::string_view item = rest.substr(0, rest.find(separator));
      rest.remove_prefix(std::min(item.size() + 1, rest.size()));
      if (item.empty() || !items.insert(item).second) continue;
      if (!united.empty()) united += separator;
      united += item;
    }
  return united;
}

std::tuple<bool, std::int64_t, std::string_view> sort_key(std::string_view value) {
  std::int64_t number = 0;
  if (core::parse(value, number)) return {true, number, value};
  return {false, 0, value};
}

}  // namespace

std::string Merge::apply(const std::string& newest, const std::vector<std::string>& older) const {
  if (rule == Rule::newest) return newest;
  std::vector<std::string_view> values(older.rbegin(), older.rend());
  values.push_back(newest);
  if (rule == Rule::unite) return unite_lists(values, separator);
  const auto [least, greatest] = std::ranges::minmax(values, {}, sort_key);
  return std::string(rule == Rule::max ? greatest : least);
}

}  // namespace handlers
