#include "mechanisms/interfaces/store/key_facts.h"

namespace clients {

storage::Change current_row(const Rows& data, const std::string& key, storage::Version version,
                            storage::Origin origin) {
  storage::Change row{.key = key, .version = version, .origin = origin};
  if (const std::string* const value = data.find(key)) row.value = *value;
  return row;
}

void report_replaced(core::Step& step, const Rows& before, const Rows& after,
                     storage::Version version, const storage::InitialData::Filter& owns) {
  // Of a large store, only the first differences are recorded.
  constexpr std::size_t kMaxFacts = 1000;
  for (const std::string& key : before.differences(after)) {
    if (step.facts.size() < kMaxFacts) step.report_stored(key, value_of(after, key));
    if (!storage::is_in_use(step)) continue;
    if (owns(key)) storage::commit(step, current_row(after, key, version, storage::Origin::copied));
    else storage::reload(step);
  }
}

void list_rows(const Rows& data, storage::Version version, storage::Listing& rows) {
  for (const auto& [key, value] : data.written())
    rows.push_back(current_row(data, key, version, storage::Origin::copied));
  for (const std::string& key : data.deleted())
    rows.push_back(current_row(data, key, version, storage::Origin::copied));
}

}  // namespace clients
