#include "labs/engine/world/effects/initial_value.h"

#include "labs/engine/world/groups/groups.h"

namespace world {

std::optional<std::string> initial_value(const Group& store, const std::string& key) {
  if (store.initial_data().contains(key)) return store.preload_value;
  std::uint32_t number = 0;
  const core::DataSettings& names = store.kind->descriptor.data;
  const bool is_account = !names.accounts.empty() && key.starts_with('a') &&
                          core::parse(key.substr(1), number) && number >= 1 &&
                          number <= number_of(store, names.accounts);
  if (!is_account) return std::nullopt;
  return std::to_string(static_cast<std::int64_t>(number_of(store, names.balance)));
}

}  // namespace world
