#include "mechanisms/traffic/clients/clients.h"

#include "mechanisms/core/containers/sized_value.h"
#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

using core::Function;

bool parse_operation(const std::vector<std::string>& words, KvOperation& into) {
  constexpr std::size_t kWords[] = {2, 3, 3, 4, 2, 3, 3, 3};
  if (!words.empty() && words[0] == "txn") {
    std::string all;
    for (std::size_t i = 1; i < words.size(); ++i) all += core::text(words[i]) + " ";
    const auto accesses = parse_accesses(all);
    into.function = Function::txn;
    into.value = format_accesses(accesses);
    return !accesses.empty();
  }
  if (words.empty() || !core::parse(words[0], into.function) ||
      !core::is_store_function(into.function))
    return false;
  if (words.size() != kWords[static_cast<std::size_t>(into.function)]) return false;
  into.key = words[1];
  if (into.function == Function::cas) into.expected = words[2];
  if (words.size() > 2) into.value = words.back();
  return true;
}

std::string format_expected_commands(std::span<const core::AdminCommand> forms) {
  std::string all;
  for (const auto& tell : forms)
    all += (all.empty() ? "expected one of: " : ", ") + std::string(tell.form);
  return all;
}

core::Duration next_arrival_delay(core::Rng& rng, double rate) {
  return rng.exponential(core::Duration(static_cast<core::Duration::rep>(1e9 / rate)));
}

std::string OperationGenerator::value(std::uint64_t life, std::uint32_t bytes) {
  return core::padded_value(
      std::to_string(id_) + "." + std::to_string(life) + "." + std::to_string(++values_), bytes);
}

KvOperation OperationGenerator::draw_transaction(core::Rng& rng, workload::KeyGenerator& keys,
                                                 double reads, std::uint64_t life,
                                                 std::uint32_t bytes) {
  const std::string one = keys.pick(rng);
  std::string other = keys.pick(rng);
  if (one == other) other = keys.name(keys.count());
  const bool only_reads = rng.chance(reads);
  Access last{!only_reads, other, only_reads ? std::nullopt : std::optional(value(life, bytes))};
  return {Function::txn, "", format_accesses({{false, one, {}}, std::move(last)}), ""};
}

Function OperationGenerator::draw_data_type(core::Rng& rng, double counters, double sets,
                                            std::string& key) {
  const bool counter = rng.chance(counters), set = !counter && rng.chance(sets);
  if (counter || set) key[0] = counter ? 'c' : 's';
  return counter ? Function::add : set ? Function::insert : Function::put;
}

KvOperation OperationGenerator::make_operation(core::Rng& rng, Function function, std::string key,
                                               std::uint64_t life, std::uint32_t bytes) {
  KvOperation kv_operation{function, std::move(key), "", ""};
  if (function == Function::get || function == Function::del) return kv_operation;
  kv_operation.value =
      function == Function::add ? std::to_string(1 + rng.below(9)) : value(life, bytes);
  if (function == Function::append) kv_operation.value += ";";
  return kv_operation;
}

}  // namespace clients
