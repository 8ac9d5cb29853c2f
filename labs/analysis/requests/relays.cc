#include "labs/analysis/requests/relays.h"

#include <algorithm>

#include "labs/analysis/requests/focus.h"
#include "labs/engine/timeline/chunk_cache.h"

namespace requests {
namespace {

using record::EventKind;
using timeline::kNone;

constexpr std::size_t kMaxRelays = 64;  // Gossip and all-to-all rounds would go on for ever.
// A step's effects follow it within this many rows, even if it waits for the disk.
constexpr std::size_t kStepRows = 20'000;

class RelayHopFinder {
 public:
  RelayHopFinder(const timeline::Timeline& line, Trace& trace)
      : line_(line),
        run_(line.recording()),
        chunks_(run_),
        trace_(trace),
        hops_(trace.hops),
        calls_(trace.hops.size()) {}

  void find(const MessageRoute* carried) {
    if (carried != nullptr) add_route_hops(*carried);
    else
      for (std::size_t i = 0; i < calls_; ++i) add_caused_hops(i);
    for (std::size_t i = 0; i < calls_; ++i) add_awaited_hops(i);
  }

 private:
  record::Event event_at(std::size_t row) {
    return chunks_.chunk_for(row).event(timeline::index_in_chunk(row));
  }
  bool is_call(std::size_t row) {
    const record::Event sent = event_at(row);
    return decode_call_ids(run_, sent,
                           chunks_.chunk_for(row).body_of(timeline::index_in_chunk(row)))
        .has_value();
  }

  // The messages that the receiver of this one sent while handling it.
  std::vector<std::size_t> sent_in_response(std::size_t send) {
    std::vector<std::size_t> sends;
    const std::size_t delivery = line_.delivery_or_drop_row(send);
    if (delivery >= line_.rows() || event_at(delivery).kind != EventKind::deliver) return sends;
    const record::Event step = event_at(delivery);
    for (std::size_t row = delivery + 1; row < std::min(line_.rows(), delivery + kStepRows);
         ++row) {
      const record::Event e = event_at(row);
      const bool effect =
          e.node == step.node && (e.kind == EventKind::send || e.kind == EventKind::arm);
      // A step's sends are recorded together, before its timers; steps are recorded in order.
      if (effect && e.kind == EventKind::send && e.ref == step.id) sends.push_back(row);
      else if ((effect && e.ref >= step.id) || (!sends.empty() && e.kind != EventKind::drop)) break;
    }
    return sends;
  }

  // The messages of the same type that were sent in the same step as this one, including itself.
  std::vector<std::size_t> sends_in_same_broadcast(std::size_t send) {
    const record::Event event = event_at(send);
    const auto in_step = [&](std::size_t row) {
      const record::Event e = event_at(row);
      return e.node == event.node &&
             (e.kind == EventKind::drop || (e.kind == EventKind::send && e.ref == event.ref));
    };
    std::size_t row = send;
    while (row > 0 && in_step(row - 1)) --row;
    std::vector<std::size_t> sends;
    for (; row < line_.rows() && in_step(row); ++row)
      if (const record::Event e = event_at(row); e.kind == EventKind::send &&
                                                 e.type == event.type &&
                                                 (e.peer != event.peer || row == send))
        sends.push_back(row);
    return sends;
  }
  bool is_reply(std::size_t send, const Hop& hop) {
    return event_at(send).peer == hop.from && sends_in_same_broadcast(send).size() == 1;
  }

  // The message that caused this one; kNone if a timer or a command did.
  std::size_t cause_of(std::size_t send) {
    const std::size_t step = line_.row_of(event_at(send).ref);
    if (step >= send || event_at(step).kind != EventKind::deliver) return kNone;
    const std::size_t cause = line_.row_of(event_at(step).ref);
    return cause < step && event_at(cause).kind == EventKind::send ? cause : kNone;
  }

  std::size_t hop_of(std::size_t send) const {
    const auto found =
        std::find_if(hops_.begin(), hops_.end(), [&](const Hop& hop) { return hop.row == send; });
    return found == hops_.end() ? kNone : static_cast<std::size_t>(found - hops_.begin());
  }

  // Returns the new hop, or kNone if there is no room for it.
  std::size_t add_hop(std::size_t send, std::size_t parent) {
    const record::Event sent = event_at(send);
    if (hops_.size() >= calls_ + kMaxRelays || run_.node(sent.node) == nullptr ||
        run_.node(sent.peer) == nullptr)
      return kNone;
    Hop hop;
    hop.from = sent.node;
    hop.to = sent.peer;
    hop.row = send;
    hop.asked = sent.at;
    hop.message = run_.name(sent.type);
    hop.parent = parent;
    hop.depth = parent == kNone ? 0 : hops_[parent].depth + 1;
    hop.arrived = hop.replied = kNever;
    hop.ended = line_.end();
    if (const std::size_t end = line_.delivery_or_drop_row(send); end < line_.rows()) {
      const bool delivered = event_at(end).kind == EventKind::deliver;
      hop.ended = event_at(end).at;
      hop.end = delivered ? Hop::HopOutcome::delivered : Hop::HopOutcome::lost;
      if (delivered) hop.arrived = hop.replied = hop.ended;
    }
    hops_.push_back(std::move(hop));
    return hops_.size() - 1;
  }
  void set_reply(Hop& hop, std::size_t send) {
    if (hop.reply != kNone) return;
    hop.reply = send;
    hop.replied = hop.ended = event_at(send).at;
    if (const std::size_t end = line_.delivery_or_drop_row(send); end < line_.rows()) {
      hop.ended = event_at(end).at;
      hop.end = event_at(end).kind == EventKind::deliver ? Hop::HopOutcome::answered
                                                         : Hop::HopOutcome::lost;
    }
  }

  // What a hop's arrival made its receiver send. Replies are not followed further: they also
  // trigger work for other requests.
  void add_caused_hops(std::size_t first) {
    for (std::vector<std::size_t> open{first}; !open.empty(); open.erase(open.begin())) {
      const std::size_t i = open.front();
      for (const std::size_t send : sent_in_response(hops_[i].row)) {
        if (is_call(send) || hop_of(send) != kNone) continue;
        if (is_reply(send, hops_[i])) {
          if (i >= calls_) set_reply(hops_[i], send);
        } else if (const std::size_t added = add_hop(send, i); added != kNone) {
          open.push_back(added);
        }
      }
    }
  }

  // The chain of messages that led to a call's reply. It may have been started by a timer or by
  // another request, as when entries are replicated in batches.
  void add_awaited_hops(std::size_t call) {
    if (hops_[call].reply == kNone) return;
    std::vector<std::size_t> chain;
    for (std::size_t send = cause_of(hops_[call].reply);
         send != kNone && event_at(send).at >= hops_[call].arrived && !is_call(send) &&
         chain.size() < kMaxRelays;
         send = cause_of(send))
      chain.push_back(send);
    std::size_t current = call;
    for (auto send = chain.rbegin(); send != chain.rend(); ++send) {
      if (event_at(*send).node != hops_[current].to) continue;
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
    for (const std::size_t copy : sends_in_same_broadcast(send))
      if (hop_of(copy) == kNone)
        if (const std::size_t added = add_hop(copy, parent); added != kNone) add_caused_hops(added);
  }

  void add_route_hops(const MessageRoute& carried) {
    std::vector<MessageRoute::Poll> polls = carried.polls;
    for (const std::size_t send : carried.sends) {
      const record::Event sent = event_at(send);
      std::size_t parent = kNone;
      for (std::size_t i = 0; i < hops_.size(); ++i)
        if (hops_[i].to == sent.node && hops_[i].arrived <= sent.at) parent = i;
      if (sent.node == trace_.client) parent = kNone;
      if (hop_of(send) != kNone || (parent == kNone && sent.node != trace_.client) ||
          add_hop(send, parent) == kNone)
        continue;
      Hop& hop = hops_.back();
      count_attempts(hop);
      const auto poll =
          std::find_if(polls.begin(), polls.end(), [&](const MessageRoute::Poll& item) {
            return item.node == hop.to && item.began >= hop.arrived;
          });
      if (poll != polls.end()) {
        hop.waited = poll->began - hop.arrived;
        hop.replied = hop.ended = poll->ended;
        hop.end = poll->ok ? Hop::HopOutcome::processed : Hop::HopOutcome::failed;
        polls.erase(poll);
        continue;
      }
      for (const std::size_t reply : sent_in_response(send))
        if (is_reply(reply, hop)) set_reply(hop, reply);
    }
  }
  // A message is handed out again after a failure, or to the same node. It was stored since it
  // arrived, or since that attempt.
  void count_attempts(Hop& hop) const {
    core::Time since = hop.parent == kNone ? hop.asked : hops_[hop.parent].arrived;
    for (const Hop& earlier : hops_) {
      if (&earlier == &hop || earlier.from != hop.from || earlier.message != hop.message) continue;
      if (earlier.to == hop.to || earlier.end == Hop::HopOutcome::failed) {
        ++hop.attempt;
        since = std::max(since, earlier.ended);
      }
    }
    hop.held = std::max(hop.asked - since, core::Duration{});
  }

  const timeline::Timeline& line_;
  const record::Recording& run_;
  timeline::ChunkCache chunks_;
  Trace& trace_;
  std::vector<Hop>& hops_;
  const std::size_t calls_;  // The first hops are the calls.
};

}  // namespace

void add_relay_hops(const timeline::Timeline& line, Trace& trace, const MessageRoute* carried) {
  RelayHopFinder(line, trace).find(carried);
}

}  // namespace requests
