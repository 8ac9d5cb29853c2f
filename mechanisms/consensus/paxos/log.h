// An acceptor's slots: the proposal accepted in each (possibly with gaps), after those replaced by
// a snapshot.
#pragma once
#include <utility>
#include <vector>

#include "mechanisms/consensus/paxos/messages.h"
#include "mechanisms/core/check.h"

namespace paxos {

class Log {
 public:
  Index base() const { return base_; }  // The last slot replaced by a snapshot; 0: none.
  // The last slot with an accepted proposal.
  Index last() const { return base_ + proposals_.size(); }
  bool has_entry(Index i) const { return i > base_ && i <= last() && at(i).ballot != 0; }
  const Proposal& at(Index i) const {
    CHECK(i > base_ && i <= last());
    return proposals_[i - base_ - 1];
  }
  // The proposals from `first` on; gaps have ballot 0.
  std::vector<Proposal> proposals_from(Index first) const {
    return first > last() ? std::vector<Proposal>{}
                          : std::vector<Proposal>(
                                proposals_.begin() + static_cast<std::ptrdiff_t>(first - base_ - 1),
                                proposals_.end());
  }

  void put(Index i, Proposal proposal) {
    CHECK(i > base_);
    if (i > last()) proposals_.resize(i - base_);
    proposals_[i - base_ - 1] = std::move(proposal);
  }
  // Drops proposals from the end while they are after slot `chosen` and from before this
  // generation.
  void drop_stale_tail(Index chosen, Generation generation) {
    while (!proposals_.empty() && last() > chosen &&
           generation_of(proposals_.back().ballot) < generation)
      proposals_.pop_back();
  }
  void compact(Index index) {
    if (index <= base_) return;
    const auto gone = std::min<std::uint64_t>(index - base_, proposals_.size());
    proposals_.erase(proposals_.begin(), proposals_.begin() + static_cast<std::ptrdiff_t>(gone));
    base_ = index;
  }
  friend bool operator==(const Log&, const Log&) = default;

 private:
  Index base_ = 0;
  std::vector<Proposal> proposals_;
};

}  // namespace paxos
