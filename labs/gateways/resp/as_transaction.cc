#include "labs/gateways/resp/as_transaction.h"

#include "labs/analysis/check/edn.h"
#include "labs/analysis/check/read_history.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace gateways {

std::optional<clients::KvOperation> as_transaction(const clients::KvOperation& single) {
  using enum core::Function;
  const bool compares = single.function == cas || single.function == create;
  std::vector<clients::Access> accesses;
  if (single.function == get) accesses.push_back({false, single.key, {}});
  if (compares) accesses.push_back({false, single.key, {}, single.expected});
  if (compares || single.function == put || single.function == del)
    accesses.push_back({true, single.key, single.value});
  if (accesses.empty()) return std::nullopt;
  return clients::KvOperation{txn, "", clients::format_accesses(accesses), ""};
}

std::optional<std::string> extract_read_value(const std::string& result) {
  try {
    const check::Edn steps = check::EdnReader(result).read_top_level();
    if (steps.items.empty() || steps.items[0].items.size() != 3) return std::nullopt;
    const check::Edn* const value = steps.items[0].items[2].find("is");
    return value == nullptr ? std::nullopt : std::optional(value->text);
  } catch (const check::BadHistory&) {
    return std::nullopt;
  }
}

}  // namespace gateways
