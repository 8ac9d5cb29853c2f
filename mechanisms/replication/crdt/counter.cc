#include "mechanisms/replication/crdt/counter.h"

namespace crdt {
namespace {

Counter::Share share_of(const Counter& counter, ReplicaId replica) {
  const auto it = counter.shares.find(replica);
  return it == counter.shares.end() ? Counter::Share{} : it->second;
}

std::uint64_t wrapping(std::int64_t number) { return static_cast<std::uint64_t>(number); }

}  // namespace

Counter Counter::add(ReplicaId replica, std::int64_t amount) const {
  const Share own = share_of(*this, replica);
  Counter delta;
  delta.shares[replica] = {.adds = own.adds + 1,
                           .sum = static_cast<std::int64_t>(wrapping(own.sum) + wrapping(amount))};
  return delta;
}

void Counter::join(const Counter& other) {
  for (const auto& [replica, share] : other.shares)
    if (share.adds > share_of(*this, replica).adds) shares[replica] = share;
}

std::optional<std::int64_t> Counter::sum_since(const Counter& base) const {
  std::optional<std::int64_t> sum;
  for (const auto& [replica, share] : shares) {
    const Share before = share_of(base, replica);
    if (share.adds <= before.adds) continue;
    sum = static_cast<std::int64_t>(wrapping(sum.value_or(0)) + wrapping(share.sum) -
                                    wrapping(before.sum));
  }
  return sum;
}

}  // namespace crdt
