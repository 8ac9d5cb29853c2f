#include "mechanisms/replication/crdt/counter.h"

namespace crdt {
namespace {

Counter::Share share_of(const Counter& counter, ReplicaId replica) {
  const auto it = counter.shares.find(replica);
  return it == counter.shares.end() ? Counter::Share{} : it->second;
}

// Without adds, if the counter does not hold it.
Counter::Share share_named(const Counter& counter, Dot dot) {
  const Counter::Share share = share_of(counter, dot.replica);
  return share.first == dot.number ? share : Counter::Share{.first = dot.number};
}

bool is_ahead(const Counter::Share& a, const Counter::Share& b) {
  return std::pair(a.first, a.adds) > std::pair(b.first, b.adds);
}

void drop_removed_shares(Counter& counter, const Counter& other, const CausalContext& other_saw) {
  std::erase_if(counter.shares, [&](const auto& entry) {
    const Dot dot{.replica = entry.first, .number = entry.second.first};
    return other_saw.contains(dot) && share_named(other, dot).adds == 0;
  });
}

std::uint64_t wrapping(std::int64_t number) { return static_cast<std::uint64_t>(number); }

}  // namespace

std::uint64_t Counter::open_share(ReplicaId replica, const Counter& base) const {
  const Share own = share_of(*this, replica);
  return is_ahead(own, share_of(base, replica)) ? own.first : 0;
}

Counter Counter::add(Dot share, std::int64_t amount) const {
  Share own = share_named(*this, share);
  ++own.adds;
  own.sum = static_cast<std::int64_t>(wrapping(own.sum) + wrapping(amount));
  return {.shares = {{share.replica, own}}};
}

void Counter::join(const Counter& other) {
  for (const auto& [replica, share] : other.shares)
    if (is_ahead(share, share_of(*this, replica))) shares[replica] = share;
}

void Counter::join(Counter other, JoinContexts seen) {
  drop_removed_shares(*this, other, seen.theirs);
  drop_removed_shares(other, *this, seen.ours);
  join(other);
}

std::optional<std::int64_t> Counter::sum_since(const Counter& base) const {
  std::optional<std::int64_t> sum;
  for (const auto& [replica, share] : shares) {
    if (!is_ahead(share, share_of(base, replica))) continue;
    const Share before = share_named(base, {.replica = replica, .number = share.first});
    sum = static_cast<std::int64_t>(wrapping(sum.value_or(0)) + wrapping(share.sum) -
                                    wrapping(before.sum));
  }
  return sum;
}

}  // namespace crdt
