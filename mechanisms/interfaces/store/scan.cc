#include "mechanisms/interfaces/store/scan.h"

#include <algorithm>

#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

ScanRows scan(const Rows& rows, const std::string& from, const std::string& until,
              const storage::InitialData::Filter& owns) {
  ScanRows found;
  for (auto row = rows.written().lower_bound(from);
       row != rows.written().end() && row->first < until && found.size() < kMaxScanRows; ++row)
    if (owns(row->first)) found.emplace_back(*row);
  const auto is_untouched = [&](const std::string& key) {
    return owns(key) && !rows.written().contains(key) && !rows.deleted().contains(key);
  };
  for (std::string& key : rows.initial().keys_between(from, until, kMaxScanRows, is_untouched))
    found.emplace_back(std::move(key), rows.initial().value);
  finish_scan(found);
  return found;
}

void finish_scan(ScanRows& rows) {
  std::sort(rows.begin(), rows.end());
  if (rows.size() > kMaxScanRows) rows.resize(kMaxScanRows);
}

std::string format_rows(const ScanRows& rows) {
  std::string text;
  for (const auto& [key, value] : rows)
    text += (text.empty() ? "" : " ") + quote_word(key) + " " + quote_word(value);
  return text;
}

ScanRows parse_rows(std::string_view text) {
  std::vector<std::string> words = parse_words(text);
  ScanRows rows;
  for (std::size_t i = 0; i + 1 < words.size(); i += 2)
    rows.emplace_back(std::move(words[i]), std::move(words[i + 1]));
  return rows;
}

}  // namespace clients
