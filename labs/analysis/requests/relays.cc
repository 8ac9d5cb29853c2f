#include "labs/analysis/requests/relays.h"

#include <algorithm>

#include "labs/analysis/requests/subject.h"
#include "labs/engine/timeline/chunks.h"

namespace requests {
namespace {

using record::EventKind;
using timeline::kNone;

constexpr std::size_t kMostRelays = 64;    // Gossip and all-to-all rounds would go on for ever.
constexpr std::size_t kStepRows = 20'000;  // A step's effects follow it within this many rows, even if it waits for the disk.

class RelayFinder {
 public:
  RelayFinder(const timeline::Timeline& line, Trace& trace)
      : line_(line), run_(line.recording()), chunks_(run_), trace_(trace), hops_(trace.hops), calls_(trace.hops.size()) {}

  void find(const Carried* carried) {
    if (carried != nullptr) add_carried(*carried);
    else
      for (std::size_t i = 0; i < calls_; ++i) add_effects(i);
    for (std::size_t i = 0; i < calls_; ++i) add_awaited(i);
  }

 private:
  record::Event at(std::size_t row) { return chunks_.of(row).event(timeline::in_chunk(row)); }
  bool is_call(std::size_t row) {
    const record::Event sent = at(row);
    return call_of(run_, sent, chunks_.of(row).body_of(timeline::in_chunk(row))).has_value();
  }

  // The messages that the receiver of this one sent while handling it.
  std::vector<std::size_t> sent_in_response(std::size_t send) {
    std::vector<std::size_t> sends;
    const std::size_t delivery = line_.end_of(send);
    if (delivery >= line_.rows() || at(delivery).kind != EventKind::deliver) return sends;
    const record::Event step = at(delivery);
    for (std::size_t row = delivery + 1; row < std::min(line_.rows(), delivery + kStepRows); ++row) {
      const record::Event e = at(row);
      const bool effect = e.node == step.node && (e.kind == EventKind::send || e.kind == EventKind::arm);
      // A step's sends are recorded together, before its timers; steps are recorded in order.
      if (effect && e.kind == EventKind::send && e.ref == step.id) sends.push_back(row);
      else if ((effect && e.ref >= step.id) || (!sends.empty() && e.kind != EventKind::drop)) break;
    }
    return sends;
  }

  // The messages of the same type that were sent in the same step as this one, including itself.
  std::vector<std::size_t> broadcast_of(std::size_t send) {
    const record::Event one = at(send);
    const auto in_step = [&](std::size_t row) {
      const record::Event e = at(row);
      return e.node == one.node && (e.kind == EventKind::drop || (e.kind == EventKind::send && e.ref == one.ref));
    };
    std::size_t row = send;
    while (row > 0 && in_step(row - 1)) --row;
    std::vector<std::size_t> sends;
    for (; row < line_.rows() && in_step(row); ++row)
      if (const record::Event e = at(row); e.kind == EventKind::send && e.type == one.type && (e.peer != one.peer || row == send))
        sends.push_back(row);
    return sends;
  }
  bool is_reply(std::size_t send, const Hop& hop) { return at(send).peer == hop.from && broadcast_of(send).size() == 1; }

  // The message that caused this one; kNone if a timer or a command did.
  std::size_t cause_of(std::size_t send) {
    const std::size_t step = line_.row_of(at(send).ref);
    if (step >= send || at(step).kind != EventKind::deliver) return kNone;
    const std::size_t cause = line_.row_of(at(step).ref);
    return cause < step && at(cause).kind == EventKind::send ? cause : kNone;
  }

  std::size_t hop_of(std::size_t send) const {
    const auto found = std::find_if(hops_.begin(), hops_.end(), [&](const Hop& hop) { return hop.row == send; });
    return found == hops_.end() ? kNone : static_cast<std::size_t>(found - hops_.begin());
  }

  // Returns the new hop, or kNone if there is no room for it.
  std::size_t add(std::size_t send, std::size_t parent) {
    const record::Event sent = at(send);
    if (hops_.size() >= calls_ + kMostRelays || run_.node(sent.node) == nullptr || run_.node(sent.peer) == nullptr) return kNone;
    Hop hop;
    hop.from = sent.node, hop.to = sent.peer, hop.row = send, hop.asked = sent.at, hop.message = run_.name(sent.type);
    hop.parent = parent, hop.depth = parent == kNone ? 0 : hops_[parent].depth + 1;
    hop.arrived = hop.replied = kNever, hop.ended = line_.end();
    if (const std::size_t end = line_.end_of(send); end < line_.rows()) {
      const bool delivered = at(end).kind == EventKind::deliver;
      hop.ended = at(end).at, hop.end = delivered ? Hop::End::delivered : Hop::End::lost;
      if (delivered) hop.arrived = hop.replied = hop.ended;
    }
    hops_.push_back(std::move(hop));
    return hops_.size() - 1;
  }
  void set_reply(Hop& hop, std::size_t send) {
    if (hop.reply != kNone) return;
    hop.reply = send, hop.replied = hop.ended = at(send).at;
    if (const std::size_t end = line_.end_of(send); end < line_.rows())
      hop.ended = at(end).at, hop.end = at(end).kind == EventKind::deliver ? Hop::End::answered : Hop::End::lost;
  }

  // What a hop's arrival made its receiver send. Replies are not followed further: they also trigger work for other requests.
  void add_effects(std::size_t first) {
    for (std::vector<std::size_t> open{first}; !open.empty(); open.erase(open.begin())) {
      const std::size_t i = open.front();
      for (const std::size_t send : sent_in_response(hops_[i].row)) {
        if (is_call(send) || hop_of(send) != kNone) continue;
        if (is_reply(send, hops_[i])) {
          if (i >= calls_) set_reply(hops_[i], send);
        } else if (const std::size_t added = add(send, i); added != kNone) {
          open.push_back(added);
        }
      }
    }
  }

  // The chain of messages that led to a call's reply. It may have been started by a timer or by another request, as when
  // entries are replicated in batches.
  void add_awaited(std::size_t call) {
    if (hops_[call].reply == kNone) return;
    std::vector<std::size_t> chain;
    for (std::size_t send = cause_of(hops_[call].reply);
         send != kNone && at(send).at >= hops_[call].arrived && !is_call(send) && chain.size() < kMostRelays;
         send = cause_of(send))
      chain.push_back(send);
    std::size_t current = call;
    for (auto send = chain.rbegin(); send != chain.rend(); ++send) {
      if (at(*send).node != hops_[current].to) continue;
      if (current != call && is_reply(*send, hops_[current])) {
        set_reply(hops_[current], *send);
        current = hops_[current].parent;
      } else {
        add_broadcast(*send, current);
        current = hop_of(*send);
        if (current != kNone) hops_[current].awaited = true;
      }
      if (current == kNone) return;
    }
  }
  void add_broadcast(std::size_t send, std::size_t parent) {
    if (hop_of(send) != kNone) return;
    for (const std::size_t copy : broadcast_of(send))
      if (hop_of(copy) == kNone)
        if (const std::size_t added = add(copy, parent); added != kNone) add_effects(added);
  }

  void add_carried(const Carried& carried) {
    std::vector<Carried::Poll> polls = carried.polls;
    for (const std::size_t send : carried.sends) {
      const record::Event sent = at(send);
      std::size_t parent = kNone;
      for (std::size_t i = 0; i < hops_.size(); ++i)
        if (hops_[i].to == sent.node && hops_[i].arrived <= sent.at) parent = i;
      if (sent.node == trace_.client) parent = kNone;
      if (hop_of(send) != kNone || (parent == kNone && sent.node != trace_.client) || add(send, parent) == kNone) continue;
      Hop& hop = hops_.back();
      count_attempts(hop);
      const auto poll = std::find_if(polls.begin(), polls.end(),
                                     [&](const Carried::Poll& one) { return one.node == hop.to && one.began >= hop.arrived; });
      if (poll != polls.end()) {
        hop.waited = poll->began - hop.arrived, hop.replied = hop.ended = poll->ended;
        hop.end = poll->ok ? Hop::End::processed : Hop::End::failed;
        polls.erase(poll);
        continue;
      }
      for (const std::size_t reply : sent_in_response(send))
        if (is_reply(reply, hop)) set_reply(hop, reply);
    }
  }
  // A message is handed out again after a failure, or to the same node. It was stored since it arrived, or since that attempt.
  void count_attempts(Hop& hop) const {
    core::Time since = hop.parent == kNone ? hop.asked : hops_[hop.parent].arrived;
    for (const Hop& earlier : hops_) {
      if (&earlier == &hop || earlier.from != hop.from || earlier.message != hop.message) continue;
      if (earlier.to == hop.to || earlier.end == Hop::End::failed) ++hop.attempt, since = std::max(since, earlier.ended);
    }
    hop.held = std::max(hop.asked - since, core::Duration{});
  }

  const timeline::Timeline& line_;
  const record::Recording& run_;
  timeline::Chunks chunks_;
  Trace& trace_;
  std::vector<Hop>& hops_;
  const std::size_t calls_;  // The first hops are the calls.
};

}  // namespace

void add_relays(const timeline::Timeline& line, Trace& trace, const Carried* carried) { RelayFinder(line, trace).find(carried); }

}  // namespace requests
