#include "mechanisms/traffic/clients/clients.h"

#include "mechanisms/core/text.h"
#include "mechanisms/interfaces/store/transaction.h"

namespace clients {

using core::Function;

bool read_operation(const std::vector<std::string>& words, KvOperation& into) {
  constexpr std::size_t kWords[] = {2, 3, 3, 4, 2, 3, 3, 3};
  if (!words.empty() && words[0] == "txn") {
    std::string all;
    for (std::size_t i = 1; i < words.size(); ++i) all += core::text(words[i]) + " ";
    const auto accesses = read_accesses(all);
    into.function = Function::txn;
    into.value = in_words(accesses);
    return !accesses.empty();
  }
  if (words.empty() || !core::parse(words[0], into.function) || !core::is_store_function(into.function)) return false;
  if (words.size() != kWords[static_cast<std::size_t>(into.function)]) return false;
  into.key = words[1];
  if (into.function == Function::cas) into.expected = words[2];
  if (words.size() > 2) into.value = words.back();
  return true;
}

std::string expected_one_of(std::span<const core::AdminCommand> forms) {
  std::string all;
  for (const auto& tell : forms) all += (all.empty() ? "expected one of: " : ", ") + std::string(tell.form);
  return all;
}

core::Duration until_arrival(core::Rng& rng, double rate) {
  return rng.exponential(core::Duration(static_cast<core::Duration::rep>(1e9 / rate)));
}

core::Duration until_arrival(core::Step& step, const Load& load, core::Time began) {
  // Arrivals would draw a second random number here, and recorded runs would no longer replay.
  if (load.arrive == workload::ArrivalSettings{}) return until_arrival(*step.rng, load.rate);
  return workload::Arrivals(load.arrive, load.rate, began).until_next(*step.rng, step.now);
}

workload::Keys& Source::keys_of(const Load& load) {
  if (const auto wanted = load.key_settings(); !keys_ || keys_->settings() != wanted) keys_.emplace(wanted, false);
  return *keys_;
}

std::string Source::key(core::Rng& rng, const Load& load) { return keys_of(load).pick(rng); }

std::string Source::numbered(std::uint64_t life, std::uint64_t number, std::uint32_t bytes) const {
  std::string value = std::to_string(id_) + "." + std::to_string(life) + "." + std::to_string(number);
  if (value.size() < bytes) value.resize(bytes, '-');
  return value;
}

std::string Source::value(std::uint64_t life, std::uint32_t bytes) { return numbered(life, ++values_, bytes); }

KvOperation Source::transaction(core::Rng& rng, workload::Keys& keys, double reads, std::uint64_t life, std::uint32_t bytes) {
  const std::string one = keys.pick(rng);
  std::string other = keys.pick(rng);
  if (one == other) other = keys.name(keys.count());
  const bool only_reads = rng.chance(reads);
  Access last{!only_reads, other, only_reads ? std::nullopt : std::optional(value(life, bytes))};
  return {Function::txn, "", in_words({{false, one, {}}, std::move(last)}), ""};
}

Function Source::draw_type(core::Rng& rng, double counters, double sets, std::string& key) {
  const bool counter = rng.chance(counters), set = !counter && rng.chance(sets);
  if (counter || set) key[0] = counter ? 'c' : 's';
  return counter ? Function::add : set ? Function::insert : Function::put;
}

KvOperation Source::operation(core::Rng& rng, Function function, std::string key, std::uint64_t life, std::uint32_t bytes) {
  KvOperation one{function, std::move(key), "", ""};
  if (function == Function::get || function == Function::del) return one;
  one.value = function == Function::add ? std::to_string(1 + rng.below(9)) : value(life, bytes);
  if (function == Function::append) one.value += ";";
  // Expect one of its own recent values, so that the cas sometimes succeeds.
  if (function == Function::cas) one.expected = numbered(life, values_ > 4 ? values_ - 1 - rng.below(4) : 1, bytes);
  return one;
}

KvOperation Source::draw(core::Rng& rng, const Load& load, const Changes& changes, std::uint64_t life) {
  if (rng.chance(changes.transactions)) return transaction(rng, keys_of(load), load.reads, life, load.value_bytes);
  std::string name = key(rng, load);
  Function function = draw_type(rng, changes.counters, changes.sets, name);
  if (rng.chance(load.reads)) function = Function::get;
  const double kind = function == Function::put || function == Function::insert ? rng.unit() : 0;
  if (function == Function::put) {
    if (kind < changes.appends) function = Function::append;
    else if (kind < changes.appends + changes.cas) function = Function::cas;
    else if (kind < changes.appends + changes.cas + load.deletes) function = Function::del, ++values_;
  }
  return operation(rng, function, std::move(name), life, load.value_bytes);
}

}  // namespace clients
