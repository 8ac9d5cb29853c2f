#include "mechanisms/traffic/clients/transaction_mix.h"

#include "mechanisms/core/text.h"

namespace clients {
namespace {

workload::KeySettings with_count(workload::KeySettings keys, std::uint32_t count) {
  keys.count = count;
  return keys;
}

// Counts from 0.
std::uint64_t pick_index(workload::KeyGenerator& keys, core::Rng& rng) {
  std::uint64_t number = 0;
  core::parse(keys.pick(rng).substr(1), number);
  return number % keys.count();
}

}  // namespace

TransactionMix::TransactionMix(const TransactionSettings& settings,
                               const workload::KeySettings& keys)
    : settings_(settings),
      accounts_(with_count(keys, settings.accounts), false),
      lists_(keys, false) {}

std::string TransactionMix::draw(core::Rng& rng, OperationGenerator& source, const Lists& lists) {
  const double at = rng.uniform01() * settings_.total_share();
  if (at < settings_.lists) return draw_list_steps(rng, source, lists);
  return at < settings_.lists + settings_.audits ? audit() : draw_transfer(rng);
}

// The payer follows the shape of the load; the payee is any other account.
std::string TransactionMix::draw_transfer(core::Rng& rng) {
  const std::uint64_t from = pick_index(accounts_, rng);
  const std::uint64_t to = (from + 1 + rng.below(settings_.accounts - 1)) % settings_.accounts;
  const std::string payer = "a" + std::to_string(from + 1), payee = "a" + std::to_string(to + 1);
  const std::string amount = std::to_string(1 + rng.below(9));
  const std::string update(core::name_of(settings_.update));
  const std::string reads =
      settings_.update == UpdateStyle::change ? "get " + payer + " get " + payee + " " : "";
  return reads + update + " " + payer + " -" + amount + " " + update + " " + payee + " " + amount;
}

std::string TransactionMix::audit() const {
  std::string text;
  for (std::uint32_t i = 1; i <= settings_.accounts; ++i) text += " get a" + std::to_string(i);
  return text;
}

// A list is read as a whole, so the load moves on to new ones after some time.
std::string TransactionMix::draw_list_steps(core::Rng& rng, OperationGenerator& source,
                                            const Lists& lists) {
  constexpr std::uint64_t kRoundsWithAList = 20;
  const std::uint64_t first = 1 + lists.rounds / kRoundsWithAList * lists_.count();
  std::string text;
  for (std::uint64_t left = 1 + rng.below(3); left > 0; --left) {
    const std::string key = "l" + std::to_string(first + pick_index(lists_, rng));
    text += rng.chance(lists.reads)
                ? " list " + key
                : " append " + key + " " + source.value(lists.life, lists.value_bytes);
  }
  return text;
}

}  // namespace clients
