#include "labs/analysis/requests/queue_waits.h"

#include <algorithm>
#include <map>
#include <set>

#include "labs/analysis/requests/armed_timers.h"
#include "labs/analysis/requests/focus.h"
#include "labs/engine/catalog/kinds.h"
#include "mechanisms/core/codec.h"
#include "mechanisms/resilience/shedding_queue.h"

namespace requests {
namespace {

// A worker may continue after the client has stopped waiting.
constexpr std::size_t kRowsAfterwards = 100'000;
// Nodes measure waits in fractional milliseconds, which are inexact.
constexpr core::Duration kInexact = std::chrono::microseconds(2);

class QueueWaitFinder {
 public:
  QueueWaitFinder(const timeline::Timeline& line, Trace& trace)
      : line_(line), run_(line.recording()), trace_(trace) {
    for (std::size_t i = 0; i < trace.hops.size(); ++i) {
      const Hop& hop = trace.hops[i];
      const bool is_handled = hop.is_delivery && hop.end != Hop::HopOutcome::delivered;
      if ((!hop.message.empty() && !is_handled) || run_.node(hop.to) == nullptr) continue;
      const auto* const kind = catalog::find_kind(run_.node(hop.to)->kind);
      if (kind == nullptr || !kind->works || hop.arrived == kNever) continue;
      open_.insert(i);
      nodes_.insert(hop.to);
      if (!hop.is_delivery) arrivals_[run_.at(line.delivery_or_drop_row(hop.row)).event.id] = i;
    }
  }

  void find() {
    const std::size_t end =
        trace_.request.end == timeline::kNone ? line_.rows() : trace_.request.end + kRowsAfterwards;
    constexpr std::size_t kPiece = 4096;
    for (std::size_t row = trace_.request.row; row < std::min(end, line_.rows()) && !open_.empty();
         row += kPiece) {
      std::size_t here = row;
      run_.visit(
          row, std::min({row + kPiece, end, line_.rows()}),
          [&](const record::Event& e, core::BytesView body) { process_event(here++, e, body); });
    }
    // No worker was seen to finish these. One that started at once is still being worked on; the
    // others are waiting.
    for (const std::size_t i : open_)
      if (at_once_.count(i) == 0) set_wait(trace_.hops[i], kNever);
  }

 private:
  void process_event(std::size_t row, const record::Event& e, core::BytesView body) {
    if (nodes_.count(e.node) == 0) return;
    if (e.kind == record::EventKind::arm) on_timer_set(e, body);
    if (e.kind == record::EventKind::timer)
      if (const auto timer = armed_.take(e)) rang_[e.id] = timer->arm.at;
    if (e.kind == record::EventKind::metric && run_.name(e.type) == resilience::kQueueDelay.name)
      on_work_started(e);
    if (e.kind == record::EventKind::send) on_send(row, e, body);
  }

  // A queue measures the wait of the request that leaves it, which identifies that request. Its
  // result may be sent much later, and triggered by something else, as in a store that first asks a
  // majority.
  void on_work_started(const record::Event& e) {
    const core::Time came = e.at - core::Duration(static_cast<std::int64_t>(e.value * 1e6));
    const auto of = std::find_if(open_.begin(), open_.end(), [&](std::size_t i) {
      const Hop& hop = trace_.hops[i];
      return hop.to == e.node && came - hop.arrived <= kInexact && hop.arrived - came <= kInexact;
    });
    if (of == open_.end()) return;
    set_wait(trace_.hops[*of], e.at);
    open_.erase(of);
  }

  void on_timer_set(const record::Event& e, core::BytesView body) {
    try {
      armed_.note(e, body);
      if (core::decode<record::TimerSetting>(body).due == core::kStart) return;
      if (const auto arrival = arrivals_.find(e.ref); arrival != arrivals_.end())
        at_once_.insert(arrival->second);
    } catch (const core::Malformed&) {}
  }

  // A node's first message on behalf of a request ends its worker's work on it.
  void on_send(std::size_t row, const record::Event& e, core::BytesView body) {
    const auto of = std::find_if(open_.begin(), open_.end(), [&](std::size_t i) {
      const Hop& hop = trace_.hops[i];
      if (hop.to != e.node || hop.arrived > e.at) return false;
      const auto asks = [&](const Hop& next) { return next.row == row && next.parent == i; };
      if (std::any_of(trace_.hops.begin(), trace_.hops.end(), asks)) return true;
      if (hop.from != e.peer) return false;
      const auto call = decode_call_ids(run_, e, body);
      return call && call->answer && call->number == hop.number;
    });
    const auto rang = rang_.find(e.ref);
    if (of == open_.end()) {
      // The same worker's next message is about another request.
      if (rang != rang_.end() && decode_call_ids(run_, e, body)) rang_.erase(rang);
      return;
    }
    Hop& hop = trace_.hops[*of];
    const bool refused = e.value == static_cast<double>(core::TrafficClass::failed);
    if (rang != rang_.end()) {
      set_wait(hop, rang->second);
      rang_.erase(rang);
    } else if (refused) set_wait(hop, kNever);
    open_.erase(of);
  }

  static void set_wait(Hop& hop, core::Time began) {
    const core::Time left = std::max(hop.arrived, std::min(hop.replied, hop.ended));
    hop.waited = std::clamp(began, hop.arrived, left) - hop.arrived;
  }

  const timeline::Timeline& line_;
  const record::Recording& run_;
  Trace& trace_;
  std::set<std::size_t> open_;                     // Hops whose wait is not known yet.
  std::set<core::NodeId> nodes_;                   // Theirs.
  std::map<std::uint64_t, std::size_t> arrivals_;  // Hops, by their delivery event.
  std::set<std::size_t> at_once_;                  // Hops whose work started on arrival.
  ArmedTimers armed_;
  std::map<std::uint64_t, core::Time> rang_;  // The same for timers that fired, by that event.
};

}  // namespace

void find_queue_waits(const timeline::Timeline& line, Trace& trace) {
  QueueWaitFinder(line, trace).find();
}

}  // namespace requests
